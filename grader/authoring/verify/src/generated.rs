//! Runs the hidden tests on generated mutants. The survivors point to behaviour that is untested.

mod explanations;
mod test_order;
mod timed_tests;
mod trial;

use builds::report::{Check, ExerciseReport};
use builds::under_test::{ExerciseUnderTest, Options};
use course::{Course, CourseError, Exercise};
use explanations::{Explanations, Tally};
use mutation::mutant::{self, GeneratedMutant, SURVIVORS_FILE, SurvivorKind};
use source::SourceTree;
use trial::Fate;

use super::opening::resolve_names;

/// The results for the generated mutants of one exercise.
#[derive(Debug)]
pub struct Generated {
    /// The exercise's name.
    pub exercise: String,
    /// How many mutants the rules made.
    pub made: usize,
    /// How many of them compile.
    pub viable: usize,
    /// The mutants that pass every hidden test without an explanation, each with its name.
    unexplained: Vec<(String, GeneratedMutant)>,
    /// The error that kept the mutants from running, if any.
    pub trouble: Option<String>,
    tally: Tally,
}

impl Generated {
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
        for (name, mutant) in &self.unexplained {
            text.push_str(&format!("  {}:{}  {name}\n", mutant.file, mutant.line));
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

/// Which of the survivors that `survivors.txt` lists are assumed to survive still. They would take
/// most of the time, since each runs with every test that reaches it. Keeping them can only
/// understate what the tests reject.
#[derive(Debug, Clone, Copy)]
pub enum Survivors {
    /// Runs all of them again.
    Retry,
    /// Runs none of them.
    Keep,
    /// Runs only the gaps, which a new test may close.
    KeepHarmless,
}

/// Generates mutants for the exercises in `names`, and runs the hidden tests on them.
///
/// # Errors
///
/// Fails if an exercise name is unknown.
pub fn try_generated(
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

/// Checks the form of `survivors.txt` and its quotations, without running a mutant.
pub(super) fn check_explanations(exercise: &Exercise, report: &mut ExerciseReport) {
    let problems = match Explanations::read(exercise) {
        Ok(explanations) => explanations.faulty_lines(),
        Err(error) => vec![error],
    };
    for problem in problems {
        report.breach(Check::Generated, SURVIVORS_FILE, problem);
    }
}

pub(super) fn try_exercise(
    course: &Course,
    name: &str,
    options: &Options,
    survivors: Survivors,
) -> Generated {
    let mut report = ExerciseReport::new(name);
    let exercise = ExerciseUnderTest::open(course, name, options, &mut report);
    let mut generated = Generated {
        exercise: name.to_owned(),
        made: 0,
        viable: 0,
        unexplained: Vec::new(),
        trouble: report.fault.take(),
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
    let mut generation = mutant::generate(&tree);
    generation
        .candidates
        .retain(|it| !is_given(exercise, &it.mutant));
    generated.made = generation.candidates.len();
    let kept = explanations.listed().filter(|it| match survivors {
        Survivors::Retry => false,
        Survivors::Keep => true,
        Survivors::KeepHarmless => it.kind != SurvivorKind::Gap,
    });
    let kept: Vec<String> = kept.map(|it| it.name.to_owned()).collect();

    let fates = trial::try_all(exercise, &tree, &generation, &kept)?;
    generated.viable = fates.len();
    let mut names = Vec::new();
    for candidate in generation.candidates {
        if fates.get(&candidate.name) == Some(&Fate::Survives) {
            names.push(candidate.name.clone());
            if !explanations.explains(&candidate.name) {
                generated
                    .unexplained
                    .push((candidate.name, candidate.mutant));
            }
        }
    }
    generated.tally = explanations.tally(generated.viable, &names);
    Ok(())
}

/// Whether the starter already contains the mutated function, so that students do not write it.
fn is_given(exercise: &ExerciseUnderTest, mutant: &GeneratedMutant) -> bool {
    let starter = exercise.derived.starter.as_ref();
    let starter = starter.and_then(|files| files.get(&mutant.file));
    starter.is_some_and(|starter| starter.contains(&mutant.body))
}
