use super::simulation::layout::Layout;
use super::simulation::scenarios::{Stage, storm_with_questions, workload};
use super::{check, check_slow_storms, check_storms, draw};

#[test]
fn the_store_survives_random_faults() {
    check_storms("short", 5, Stage::Both);
    check_slow_storms("long", 2, Stage::Both);
    check(&draw("questions", 5, storm_with_questions));
    check(&[workload(Stage::Both, Layout::standard(), 1, 400_usize)]);
}
