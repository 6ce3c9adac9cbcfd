//! Questions about a student's own code: what would break after one small change?
//!
//! A sample of changes is compiled into one binary with the hidden tests, which then supply the
//! answers. All of this runs the student's code, so the options must name a sandbox.

mod excerpt;
mod harm;
mod rule;
mod search;

use std::collections::BTreeMap;
use std::error::Error;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Instant;

use builds::generated::{self, Numbered};
use course::{Course, Exercise};
use mutation::mutant::{self, Candidate};
use serde::{Deserialize, Serialize};
use source::{Files, SourceTree};
use starter::derive::{self, Kept, PublicTests};
use verdict::grade::{Built, Options, Prepared, admit};

pub use excerpt::{Excerpt, Line};
pub use harm::Proof;
use harm::Tests;
pub use rule::Rule;
use search::Search;

/// How many questions a student gets.
pub const QUESTIONS: usize = 3;
/// How many changes are compiled. Each adds a copy of its function to the build.
const MAX_CHANGES: usize = 64;
const MAX_CHANGES_PER_FUNCTION: usize = 10;
/// A function with a longer body, or with a longer line, is not asked about.
const MAX_BODY_BYTES: usize = 12_000;
const MAX_LINE_BYTES: usize = 250;

/// A change to a student's code, with the proof that it breaks a rule.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct CodeQuestion {
    /// Tells this change from all others to the same code.
    pub name: String,
    pub excerpt: Excerpt,
    /// What takes the place of the marked code, or `None` if that is removed.
    pub replacement: Option<String>,
    pub proof: Proof,
}

/// Why there are no questions about a submission.
#[derive(Debug)]
pub enum NoQuestions {
    /// The submission is the cause. The text is a clause for the answer key.
    Unusable(&'static str),
    /// The machine or the grader failed.
    Machine(String),
}

/// Finds questions about submissions of one exercise. It holds syntax trees, so it needs a deep
/// stack and cannot move between threads.
pub struct Questioner {
    prepared: Prepared,
    /// The starter's sources. Students did not write the functions that it has.
    starter: Files,
    options: Options,
}

impl Questioner {
    /// Fails if the exercise cannot be graded.
    pub fn new(
        course: &Course,
        exercise: &Exercise,
        options: &Options,
    ) -> Result<Self, Box<dyn Error>> {
        let mut prepared = Prepared::of(course, exercise)?;
        if options.jobs == 1 {
            prepared.kit.recipe = prepared.kit.recipe.on_one_processor();
        }
        let source = starter::export::starter_source(exercise)?.without_tests();
        let starter = derive::starter(&source, &Kept::of(&prepared.contract), PublicTests::Removed);
        Ok(Self {
            prepared,
            starter: starter.unwrap_or_default(),
            options: options.clone(),
        })
    }

    /// Finds up to three questions for each of several `students` who submitted the same `files`,
    /// and passes them to `deliver`. As far as possible, each gets changes that are not yet `asked`.
    pub fn ask<S>(
        &self,
        files: &Files,
        seed: &str,
        students: &[S],
        mut asked: Vec<String>,
        mut deliver: impl FnMut(&S, Vec<CodeQuestion>),
    ) -> Result<(), NoQuestions> {
        let began = Instant::now();
        let refused = || NoQuestions::Unusable("the grader refuses the submission");
        let admitted = admit(&self.prepared, files, &self.options).map_err(|_| refused())?;
        let tree = SourceTree::parse(&admitted).map_err(|_| refused())?;
        let generation = mutant::generate_subtle(&tree, |body| self.may_ask_about(body));
        let mut viable = sample(&generation.candidates, seed);
        if viable.is_empty() {
            let reason = "the submission has no finished function that could be changed";
            return Err(NoQuestions::Unusable(reason));
        }

        let kit = &self.prepared.kit;
        let built = generated::build(kit, &tree, &generation, &mut viable, self.options.profile);
        let built = built.map_err(|error| NoQuestions::Machine(error.to_string()))?;
        let Built::Ready(binary) = built else {
            return Err(NoQuestions::Unusable("the submission does not compile"));
        };
        let tests = Tests::measure(kit, binary, &self.options, began.elapsed());
        let mut search = Search::new(tests.map_err(NoQuestions::Machine)?, &admitted, viable);
        for student in students {
            let questions = search.questions(&asked).map_err(NoQuestions::Machine)?;
            asked.extend(questions.iter().map(|question| question.name.clone()));
            deliver(student, questions);
        }
        Ok(())
    }

    fn may_ask_about(&self, body: &str) -> bool {
        body.len() <= MAX_BODY_BYTES
            && body.lines().all(|line| line.len() <= MAX_LINE_BYTES)
            && !self.starter.values().any(|file| file.contains(body))
    }
}

/// Draws the changes to compile, and numbers them in random order.
fn sample<'a>(candidates: &'a [Candidate], seed: &str) -> Numbered<'a> {
    let mut shuffled: Vec<&Candidate> = candidates.iter().collect();
    shuffled.sort_by_cached_key(|candidate| {
        let mut hasher = DefaultHasher::new();
        (seed, &candidate.name).hash(&mut hasher);
        hasher.finish()
    });
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    shuffled.retain(|candidate| {
        let count = counts.entry(&candidate.mutant.function).or_default();
        *count += 1;
        *count <= MAX_CHANGES_PER_FUNCTION
    });
    (1..).zip(shuffled).take(MAX_CHANGES).collect()
}
