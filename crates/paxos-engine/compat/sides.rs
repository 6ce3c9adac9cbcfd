//! The former home of the comparisons' sides, for older overlays.

pub(crate) mod reference_side {
    pub(crate) use super::super::acceptors::reference_side::OneAcceptor;
    pub(crate) use super::super::instances::reference_side::Instance;
    pub(crate) use super::super::learners::reference_side::Learners;
    pub(crate) use super::super::logs::reference_side::Log;
    pub(crate) use super::super::proposers::reference_side::OneProposer;
}

pub(crate) mod submission_side {
    pub(crate) use super::super::acceptors::submission_side::OneAcceptor;
    pub(crate) use super::super::instances::submission_side::Instance;
    pub(crate) use super::super::learners::submission_side::Learners;
    pub(crate) use super::super::logs::submission_side::Log;
    pub(crate) use super::super::proposers::submission_side::OneProposer;
}
