//! Checks that several criteria share.

use std::collections::HashSet;
use std::time::Duration;

use testbed::no_progress_if;

use super::check;
use super::cluster::{Answer, LIMIT};

/// Checks the status of a valid request to a node that can reach a majority.
#[track_caller]
pub(crate) fn check_served(request: &str, answer: &Answer, status: u16) {
    let expected = format!("{status}, since this node can reach a majority (1.4, 1.8)");
    // A refusal breaks no safety rule, whereas 404 means that a product is lost.
    let action = no_progress_if(answer.status() != 404, request);
    check(answer.status() == status, &action, answer, &expected);
}

/// Checks that the cluster has recovered within the handout's time limit.
#[track_caller]
pub(crate) fn check_in_time(action: &str, took: Duration) {
    check(
        took <= LIMIT,
        action,
        &took,
        "at most 2 s. A majority must accept writes within that time, and every reachable node \
         must catch up within that time. (1.4)",
    );
}

/// Fails unless all `confirmed` names are `listed`.
pub(crate) fn check_kept(confirmed: &[String], listed: &[String], after: &str) {
    let listed: HashSet<_> = listed.iter().collect();
    let lost = confirmed.iter().find(|name| !listed.contains(name));
    let action = format!(
        "the first missing product, out of {} that were acknowledged, after {after}",
        confirmed.len()
    );
    check(
        lost.is_none(),
        &action,
        &lost,
        "none. A product is acknowledged only after a majority has stored it, so it must never be \
         lost. (1.3)",
    );
}
