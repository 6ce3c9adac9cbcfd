// Former names, which the grader adds to this module for older overlays.

pub(crate) use super::random::random_plan as storm;

pub(crate) fn workload(stage: Stage, layout: Layout, seed: u64, span: usize) -> Plan {
    super::workload::workload(stage, layout, seed, span as u64)
}

/// Draws a plan whose faults last so long that timeouts expire.
pub(crate) fn slow_storm(stage: Stage, seed: u64) -> Plan {
    let mut random = testbed::Random::from_seed(seed);
    loop {
        let seed = random.next();
        if super::random::is_long(seed) {
            return storm(stage, seed);
        }
    }
}

/// Draws a plan with moves, in which the clients also ask for the owners.
pub(crate) fn storm_with_questions(seed: u64) -> Plan {
    let mut plan = storm(Stage::Moves, seed);
    for call in plan.calls.iter_mut().step_by(2) {
        if matches!(call.request, Request::Transact { .. }) {
            call.request = Request::Owners;
        }
    }
    plan
}
