//! Warns about features that the next breaking release will remove.

use verdict::course::Course;

use crate::report::Report;

/// One note for the whole run, if the exercises of `report` have mutants in the format of release
/// 0.1.0.
#[must_use]
pub fn deprecation_note(course: &Course, report: &Report) -> Option<String> {
    let has_old_mutants = |name: &&str| {
        let entries = std::fs::read_dir(course.folder_of(name).join("mutants"));
        let mut paths = entries.into_iter().flatten().flatten().map(|it| it.path());
        paths.any(|path| path.extension().is_some_and(|end| end == "rs"))
    };
    let names = report.exercises.iter().map(|it| it.exercise.as_str());
    let names: Vec<_> = names.filter(has_old_mutants).collect();
    (!names.is_empty()).then(|| {
        format!(
            "mutants in `.rs` files are deprecated, and the next breaking release will no longer \
             read them; run `cargo xtask mutants --convert {}` to turn them into patches",
            names.join(" ")
        )
    })
}
