// Former names, which the grader adds to this module for older overlays.

pub(super) fn clean_up(weight: u32) -> Weighted {
    (weight, cleanups())
}

pub(super) fn fall_silent(weight: u32) -> Weighted {
    (weight, silences())
}

pub(super) fn join(weight: u32) -> Weighted {
    (weight, joins())
}

pub(super) fn leave(weight: u32) -> Weighted {
    (weight, leaves())
}

pub(super) fn pass(weight: u32) -> Weighted {
    (weight, pauses())
}

pub(super) fn pass_and_join(weight: u32) -> Weighted {
    (weight, pauses_then_joins())
}

pub(super) fn pass_and_poll(weight: u32) -> Weighted {
    (weight, pauses_then_polls())
}

pub(super) fn poll(weight: u32) -> Weighted {
    (weight, polls())
}

pub(super) fn publish(weight: u32) -> Weighted {
    (weight, publishes())
}

pub(super) fn publish_id(weight: u32) -> Weighted {
    (weight, publishes_with_few_ids())
}

pub(super) fn read_dead_letters(weight: u32) -> Weighted {
    (weight, dead_letter_reads())
}

pub(super) fn rebalance(weight: u32) -> Weighted {
    (weight, rebalances())
}

pub(super) fn seek(weight: u32) -> Weighted {
    (weight, seeks())
}

pub(super) fn work(weight: u32) -> Weighted {
    (weight, rounds_of_work())
}

pub(super) fn report(weight: u32, call: Report, max_places: usize) -> Weighted {
    (weight, reports(call, MaxPartitions(max_places)))
}
