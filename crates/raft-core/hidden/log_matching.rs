//! Criterion "log matching" (Figure 3): logs that hold an entry of the same index and term are
//! identical up to it.

use super::cluster::random_runs;
use super::driver::{self, Rule};
use super::simulation::properties::LOG_MATCHING;

#[test]
fn the_logs_of_four_members_match() {
    random_runs("the_logs_of_four_members_match", 4, 150, &LOG_MATCHING);
}

#[test]
fn the_logs_of_five_members_match() {
    random_runs("the_logs_of_five_members_match", 5, 150, &LOG_MATCHING);
    driver::check(Rule::LogsMatch, 59);
}
