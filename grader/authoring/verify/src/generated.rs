//! Runs the hidden tests on generated mutants. The survivors point to behaviour that is untested.

mod explanations;
pub(super) mod record;
mod test_order;
mod timed_tests;
mod trial;

use std::io;
use std::path::PathBuf;

use builds::report::ExerciseReport;
use builds::under_test::{ExerciseUnderTest, Options};
use course::{Course, CourseError};
use explanations::{Explanations, Tally};
use mutation::mutant::{self, GeneratedMutant};
use record::Record;
use source::SourceTree;
use trial::Fate;

use super::opening::{open, resolve_names};

/// The results for the generated mutants of one exercise.
#[derive(Debug)]
pub struct Generated {
    /// The exercise's name.
    pub exercise: String,
    /// How many mutants the rules made.
    pub made: usize,
    /// How many of them compile.
    pub viable: usize,
    /// The mutants that pass every hidden test, each with the author's explanation if there is one.
    pub survivors: Vec<(GeneratedMutant, Option<String>)>,
    /// The error that kept the mutants from running, if any.
    pub trouble: Option<String>,
    /// The record for `verify`, if the run was complete.
    record: Option<Record>,
    tally: Tally,
}

impl Generated {
    /// The survivors without a reason.
    pub fn unexplained(&self) -> impl Iterator<Item = &GeneratedMutant> {
        let survivors = self.survivors.iter();
        survivors.filter_map(|(mutant, reason)| reason.is_none().then_some(mutant))
    }

    /// Whether the tests reject, or the author explains, enough of them.
    pub fn is_enough(&self) -> bool {
        self.trouble.is_none() && self.tally.problems.is_empty()
    }

    /// The result as text: the numbers, the survivors without an explanation, and what the author
    /// has to do.
    pub fn render(&self) -> String {
        let mut text = format!(
            "{}: {} mutants made, {} compile, {}\n",
            self.exercise, self.made, self.viable, self.tally.numbers
        );
        let names = self.record.iter().flat_map(|record| &record.survivors);
        for (name, (mutant, reason)) in names.zip(&self.survivors) {
            if reason.is_none() {
                text.push_str(&format!("  {}:{}  {name}\n", mutant.file, mutant.line));
            }
        }
        for error in &self.tally.problems {
            text.push_str(&format!("  {error}\n"));
        }
        if let Some(trouble) = &self.trouble {
            text.push_str(&format!("  not tried: {trouble}\n"));
        }
        text
    }
}

/// Generates mutants for the exercises in `names`, and runs the hidden tests on them.
///
/// Fails if an exercise name is unknown.
pub fn try_generated(
    course: &Course,
    names: &[String],
    options: &Options,
) -> Result<Vec<Generated>, CourseError> {
    try_exercises(course, names, options, Survivors::Retry)
}

/// Works like [`try_generated`], but assumes that the recorded survivors still survive. They would
/// take most of the time, since each runs with every test that reaches it. The result can only
/// understate what the tests reject.
///
/// Fails if an exercise name is unknown.
pub fn try_generated_keeping_survivors(
    course: &Course,
    names: &[String],
    options: &Options,
) -> Result<Vec<Generated>, CourseError> {
    try_exercises(course, names, options, Survivors::Keep)
}

#[derive(Clone, Copy)]
pub(super) enum Survivors {
    Retry,
    Keep,
    /// Keeps those that the author has explained, except for gaps, which a new test may close.
    KeepHarmless,
}

fn try_exercises(
    course: &Course,
    names: &[String],
    options: &Options,
    survivors: Survivors,
) -> Result<Vec<Generated>, CourseError> {
    let names = resolve_names(course, names)?;
    Ok(names
        .iter()
        .map(|name| try_exercise(course, name, options, survivors))
        .collect())
}

/// Stores the results in the exercise's folder for `verify`. Returns the file's path if it changed.
pub fn write_record(course: &Course, generated: &Generated) -> io::Result<Option<PathBuf>> {
    match (&generated.record, course.exercise(&generated.exercise)) {
        (Some(record), Ok(exercise)) => record.write(&exercise.folder),
        _ => Ok(None),
    }
}

pub(super) fn try_exercise(
    course: &Course,
    name: &str,
    options: &Options,
    survivors: Survivors,
) -> Generated {
    let mut report = ExerciseReport::new(name);
    let exercise = open(course, name, options, &mut report);
    let mut generated = Generated {
        exercise: name.to_owned(),
        made: 0,
        viable: 0,
        survivors: Vec::new(),
        trouble: report.fault.take(),
        record: None,
        tally: Tally::default(),
    };
    let Some(exercise) = exercise else {
        let first = report.breaches.first().map(|breach| breach.message.clone());
        generated.trouble = generated.trouble.or(first);
        return generated;
    };
    if let Err(trouble) = try_mutants(&exercise, survivors, &mut generated) {
        generated.trouble = Some(trouble);
    }
    generated
}

fn try_mutants(
    exercise: &ExerciseUnderTest,
    survivors: Survivors,
    generated: &mut Generated,
) -> Result<(), String> {
    let explanations = Explanations::read(&exercise.kit.exercise)?;
    let tree = SourceTree::parse(&exercise.sources).expect("it was parsed before");
    let mut generation = mutant::generate_by(explanations.rule_set(), &tree);
    generation
        .candidates
        .retain(|it| !is_given(exercise, &it.mutant));
    generated.made = generation.candidates.len();
    let kept = match survivors {
        Survivors::Retry => Vec::new(),
        Survivors::Keep => match Record::read(&exercise.kit.exercise) {
            Ok(record) => record.survivors,
            Err(error) => return Err(format!("there are no survivors to keep: {error}")),
        },
        Survivors::KeepHarmless => {
            let record = Record::read(&exercise.kit.exercise);
            let mut names = record.map_or(Vec::new(), |record| record.survivors);
            names.retain(|it| {
                explanations
                    .reason(it)
                    .is_some_and(|why| !why.starts_with("gap:"))
            });
            names
        }
    };

    let fates = trial::try_all(exercise, &tree, &generation, &kept)?;
    generated.viable = fates.len();
    let mut names = Vec::new();
    for candidate in generation.candidates {
        if fates.get(&candidate.name) == Some(&Fate::Survives) {
            let reason = explanations.reason(&candidate.name).map(str::to_owned);
            generated.survivors.push((candidate.mutant, reason));
            names.push(candidate.name);
        }
    }
    generated.tally = explanations.tally(generated.viable, &names);
    generated.record = Some(Record::new(
        exercise,
        explanations.rule_set(),
        generated.viable,
        names,
    ));
    Ok(())
}

/// Whether the starter already contains the mutated function, so that students do not write it.
fn is_given(exercise: &ExerciseUnderTest, mutant: &GeneratedMutant) -> bool {
    let starter = exercise.derived.starter.as_ref();
    let starter = starter.and_then(|files| files.get(&mutant.file));
    starter.is_some_and(|starter| starter.contains(&mutant.body))
}
