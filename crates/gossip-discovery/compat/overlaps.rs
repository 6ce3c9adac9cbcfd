// Former names, which the grader adds to this module for older overlays.

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Demand {
    End,
    Result,
}

pub(super) fn of_averages(demand: Demand) {
    match demand {
        Demand::End => super::average_races::all_calls_return(),
        Demand::Result => super::average_races::the_sum_is_kept(),
    }
}

pub(super) fn of_keys(demand: Demand) {
    match demand {
        Demand::End => super::key_races::all_calls_return(),
        Demand::Result => super::key_races::copies_keep(super::rules::Guarantee::NothingSkipped),
    }
}

pub(super) fn of_members(demand: Demand) {
    match demand {
        Demand::End => super::member_races::all_calls_return(),
        Demand::Result => super::member_races::no_heartbeat_is_lost(),
    }
}
