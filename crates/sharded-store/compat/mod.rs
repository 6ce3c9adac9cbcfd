// Former names, which the grader adds to this module for older overlays.

#[track_caller]
fn check_storms(test: &str, count: usize, stage: Stage) {
    let plans = draw(test, count, |seed| scenarios::storm(stage, seed));
    check_seeded(&plans, &|run| run.finish());
}

#[track_caller]
fn check_slow_storms(test: &str, count: usize, stage: Stage) {
    let plans = draw(test, count, |seed| scenarios::slow_storm(stage, seed));
    // A long run takes as many steps as ten others, and the steps of a search are limited.
    for plans in plans.chunks(RUNS_OF_A_SEARCH / 10) {
        check_seeded(plans, &|run| run.finish());
    }
}
