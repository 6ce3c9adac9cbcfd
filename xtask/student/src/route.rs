//! Tells a learner who follows a route what they have at each of its stops.

use formats::catalogue::Exercise;
use formats::outline::Stop;

use crate::history::History;
use crate::state::State;
use crate::terminal::{GOOD, wrap};
use crate::workspace::Workspace;

/// Returns the stops in an exercise. A syllabus version has no steps, and therefore no stops.
fn stops_in<'a>(workspace: &'a Workspace, exercise: &Exercise) -> Vec<&'a Stop> {
    match workspace.plan() {
        Some(plan) if !workspace.is_of_syllabus(exercise) => {
            let stops = workspace.outline().stops_of(plan).iter();
            let package = &exercise.spec.package;
            stops.filter(|stop| stop.exercise == *package).collect()
        }
        _ => Vec::new(),
    }
}

/// Lists all stops, and marks those that the learner has reached.
pub fn overview(workspace: &Workspace, state: &State) -> String {
    let mut text = String::new();
    for exercise in workspace.planned_exercises() {
        let is_finished = workspace.is_ready(exercise, state) || workspace.is_done(exercise, state);
        let step = History::load(workspace, exercise).step().unwrap_or(1);
        for stop in stops_in(workspace, exercise) {
            text += &if is_finished || stop.step < step {
                format!("  {GOOD}✓{GOOD:#} You have {}.\n", stop.result)
            } else {
                let Stop { step, exercise, .. } = stop;
                format!("  · After step {step} of {exercise}: {}\n", stop.result)
            };
        }
    }
    if text.is_empty() {
        text
    } else {
        format!("Your route\n{text}")
    }
}

/// Names the next stop of a learner who is working on this `step`, if the exercise has one left.
pub fn next_stop(workspace: &Workspace, exercise: &Exercise, step: usize) -> String {
    let mut stops = stops_in(workspace, exercise).into_iter();
    match stops.find(|stop| stop.step >= step) {
        Some(stop) => format!("After step {}: {}\n", stop.step, stop.result),
        None => String::new(),
    }
}

/// Says what the learner has after finishing this `step` and how to see it, if the step is a stop.
pub fn arrival(workspace: &Workspace, exercise: &Exercise, step: usize) -> String {
    let mut stops = stops_in(workspace, exercise).into_iter();
    match stops.find(|stop| stop.step == step) {
        Some(stop) => {
            let sentence = format!("You now have {}. To see it:", stop.result);
            format!("{}    {}\n", wrap(&sentence, ""), stop.command)
        }
        None => String::new(),
    }
}
