//! The questions from which exam sheets are drawn.

mod decisions;
mod open;
mod oral;
mod runs;
mod scope;

use std::collections::BTreeMap;
use std::error::Error;

use spacetime::story::{Narration, Trace};
use verdict::course::{Course, Exercise};

use crate::mutant::{self, Fit};
use crate::simulation::{Workspace, patches};
pub use open::OpenQuestion;
pub use oral::Place;
pub use runs::{Case, reaction};
pub use scope::Scope;

/// All questions of one exercise for one seed.
#[derive(Default)]
#[non_exhaustive]
pub struct Pool {
    /// Explains the notation of the runs to students.
    pub legend: String,
    /// A topic for each story that is examined.
    pub topics: Vec<Topic>,
    /// The lesson's open questions. A [`Scope`] says which of them a class can answer.
    pub open_questions: Vec<OpenQuestion>,
    landmarks: Vec<oral::Landmark>,
}

/// The runs about one rule.
#[derive(Default)]
#[non_exhaustive]
pub struct Topic {
    /// The rule, the mistake and the sections.
    pub narration: Narration,
    /// Runs in which the story's mutant takes a step that is not allowed.
    pub breaches: Vec<Case>,
    /// Runs with a similar step in which the mistake does not show. Without them, "it refuses"
    /// would always be right.
    pub near_misses: Vec<Case>,
}

impl Pool {
    /// Varies each story, and runs it on its mutant, on the reference and on every correct variant.
    ///
    /// # Errors
    ///
    /// Fails if a mutant does not apply, or the simulation cannot be built or run.
    pub fn build(course: &Course, exercise: &Exercise, seed: u64) -> Result<Self, Box<dyn Error>> {
        let complete = exercise.reference()?;
        let reference = complete.without_tests();
        let variants = patches::fit_variants(exercise, &complete)?;
        let mut mutants = BTreeMap::new();
        for (story, name) in patches::mutant_names(exercise)? {
            mutants.insert(story, patches::fit_mutant(exercise, &name, &complete)?);
        }

        // Build one simulation with all versions that can share a binary.
        let foldable = mutants
            .values()
            .chain(&variants)
            .filter(|fit| fit.is_body_only());
        let folded: Vec<(u32, &Fit)> = (1..).zip(foldable).collect();
        let workspace = Workspace::open(exercise, &course.work_folder())?
            .fold(|selector| mutant::fold(&reference, &folded, selector))?;
        let version = |fit: &Fit| {
            let number = folded
                .iter()
                .find(|(_, other)| std::ptr::eq(*other, fit))
                .map(|(number, _)| *number);
            workspace.version(number, &mutant::splice(&reference, fit))
        };

        // Vary the stories, and trace every variation on the correct versions.
        let variations = workspace.reference().vary(seed)?;
        let scripts: Vec<_> = variations
            .stories
            .iter()
            .flat_map(|(_, scripts)| scripts.clone())
            .collect();
        let mut correct = vec![workspace.reference().trace(&scripts)?.into_iter()];
        for variant in &variants {
            correct.push(version(variant)?.trace(&scripts)?.into_iter());
        }

        // Trace each story's variations on its mutant, and keep those that make fair questions.
        let mut pool = Self {
            legend: variations.legend,
            ..Self::default()
        };
        for (narration, scripts) in variations.stories {
            let fit = mutants.get(&narration.name);
            let fit = fit.ok_or_else(|| {
                format!(
                    "{} lacks the story `{}`",
                    mutant::STORIES_FILE,
                    narration.name
                )
            })?;
            let with_correct = |wrong: Trace| {
                (
                    wrong,
                    correct.iter_mut().filter_map(Iterator::next).collect(),
                )
            };
            let traces = version(fit)?.trace(&scripts)?.into_iter().map(with_correct);
            let (breaches, near_misses) = runs::select(traces.collect());
            pool.landmarks.push(oral::Landmark::new(
                &narration,
                &reference.texts(),
                &mutant::splice(&reference, fit),
            ));
            pool.topics.push(Topic {
                narration,
                breaches,
                near_misses,
            });
        }
        let lesson = exercise.folder.join(crate::lesson::FILE);
        if lesson.exists() {
            pool.open_questions = open::read(&rules::text::read(&lesson)?);
        }
        Ok(pool)
    }

    /// Picks up to three functions of a submission to ask about. It parses the code, so call it on
    /// a deep stack.
    #[must_use]
    pub fn places_in(&self, submission: &rules::source::Files) -> Vec<Place> {
        oral::places(&self.landmarks, submission)
    }
}
