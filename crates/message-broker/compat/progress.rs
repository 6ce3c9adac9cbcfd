// Former names, which the grader adds to this module for older overlays.

pub(super) use self::check_essential as keeps;
pub(super) use super::random_calls::{
    clean_up, fall_silent, join, leave, pass, pass_and_join, pass_and_poll, poll, publish,
    publish_id, read_dead_letters, rebalance, report, seek, work,
};
