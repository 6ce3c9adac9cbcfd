//! Checks that the course's exercises can be loaded.

use course::Course;

use super::finding::{Finding, State};

pub(super) fn examine(course: &Course) -> Vec<Finding> {
    let written = course.written();
    let problems: Vec<Finding> = written
        .iter()
        .filter_map(|name| course.exercise(name).err().map(|error| (name, error)))
        .map(|(name, error)| {
            Finding::bad(
                &format!("exercise {name}"),
                State::Missing,
                error.to_string(),
                "fix the exercise, or use a fresh checkout",
            )
        })
        .collect();
    if !problems.is_empty() {
        return problems;
    }
    if written.is_empty() {
        return vec![Finding::bad(
            "course",
            State::Missing,
            "the course has no exercises",
            "use a complete checkout, or write an exercise with `cargo xtask new`",
        )];
    }
    let planned = course.entries().len();
    let said = format!(
        "{} of {planned} exercises are written, and every spec is valid",
        written.len()
    );
    vec![Finding::good("course", said)]
}
