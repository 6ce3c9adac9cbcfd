use super::cluster::storms;
use super::simulation::properties::LOG_MATCHING;
use super::simulation::storm::{followed, scenario};

#[test]
fn the_logs_of_three_members_match() {
    storms("three_members", 3, 5, &LOG_MATCHING);
}
