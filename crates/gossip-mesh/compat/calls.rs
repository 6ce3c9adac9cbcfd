// Former names, which the grader adds to this module for older overlays.

pub(super) fn weights(topic: Topic) -> [u32; 12] {
    let weights = Weights::of(topic);
    [
        weights.hear,
        weights.ticks,
        weights.silent,
        weights.answer,
        weights.timer,
        weights.help,
        weights.helped,
        weights.ping,
        weights.sync_request,
        weights.metadata,
        weights.bootstrap,
        weights.leave,
    ]
}
