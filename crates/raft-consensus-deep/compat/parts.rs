//! The former home of the comparisons' calls, for older overlays.

pub(super) use super::election_calls::{ElectionCall as Vote, election_calls as votes};
pub(super) use super::log_calls::{LogCall as Store, log_calls as stores, logs_differ};
pub(super) use super::membership_calls::{
    Ids, MembershipCall as Change, ids, membership_calls as changes,
};
