//! Searches for a run that breaks a rule.
//!
//! Start with `cluster`, which tries random seeds and passes a failing run to `shrink`. The
//! systematic searches are `exhaust`, over orders of events, and `states`, over reachable states.

pub(crate) mod cluster;
pub(crate) mod description;
pub(crate) mod exhaust;
pub(crate) mod interner;
pub(crate) mod replay;
pub(crate) mod shrink;
pub(crate) mod states;
