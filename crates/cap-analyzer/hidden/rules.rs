//! The rules of the handout that more than one check quotes in its failure message.

pub(crate) const AP_ACCEPTS_WRITES: &str =
    "An AP system must accept every write, even during a partition. (1.5)";
pub(crate) const EVENTUAL_READS_ARE_LOCAL: &str =
    "An `Eventual` read returns whatever the client's own node has, and is never refused. (1.6)";
