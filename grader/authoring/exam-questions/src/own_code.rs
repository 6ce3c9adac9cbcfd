//! Questions about a student's own code: what would break after one small change?
//!
//! A sample of changes is compiled into one binary with the exercise's tests. The public ones show
//! whether the ordinary case still works and which rule breaks, and the hidden ones must confirm
//! both. All of this runs the student's code, so the options must name a sandbox.

mod check;
mod excerpt;
mod harm;
mod mistakes;
mod sample;
mod search;

use std::error::Error;
use std::sync::Mutex;
use std::time::Instant;

use builds::generated::{self, Numbered};
use builds::under_test::PUBLIC;
use course::{Course, Exercise};
use mutation::mutant;
use serde::{Deserialize, Serialize};
use source::{Files, SourceTree};
use starter::derive::{self, Kept, PublicTests};
use verdict::grade::{Built, HIDDEN, Options, Prepared, PreparedError, admit};
use verdict::stage::Suite;

pub use check::Check;
pub use excerpt::{Excerpt, Line};
use harm::Tests;
use mistakes::Mistakes;
use search::Search;
pub use search::Sheets;

/// How many questions a student gets.
pub const QUESTIONS: usize = 3;
/// A function with a longer body, or with a longer line, is not asked about.
const MAX_BODY_BYTES: usize = 12_000;
const MAX_LINE_BYTES: usize = 250;

/// A question about a student's code, with the checks that prove its answer.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct CodeQuestion {
    /// Identifies the question, whatever the code's names, comments and formatting.
    pub name: String,
    pub subject: Subject,
}

/// The fault that a question is about.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum Subject {
    /// The student's code passes the checks, but would fail them after this change.
    Change {
        excerpt: Excerpt,
        /// What takes the place of the marked code, or `None` if that is removed.
        replacement: Option<String>,
        /// The checks that fail, starting with one of the rule that the change breaks directly.
        checks: Vec<Check>,
    },
    /// The student's code fails the check as it is.
    OwnBug {
        check: Check,
        /// The titles of mutants that fail the same test.
        hints: Vec<String>,
    },
}

impl CodeQuestion {
    /// How many rows the code or the run takes on a sheet.
    pub fn rows(&self) -> usize {
        match &self.subject {
            Subject::Change { excerpt, .. } => excerpt.rows(),
            Subject::OwnBug { check, .. } => check.rows(),
        }
    }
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
    public: Suite,
    mistakes: Mistakes,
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
        let folder = exercise.version_folder().join(PUBLIC);
        let public = Suite::read(&exercise.public_files()?, &folder);
        Ok(Self {
            prepared,
            public: public.map_err(PreparedError::Suite)?,
            starter: starter.unwrap_or_default(),
            mistakes: Mistakes::of(exercise),
            options: options.clone(),
        })
    }

    /// Finds up to three questions for each of several `students` who submitted the same `files`,
    /// and passes them to `deliver`. As far as possible, each differs from the sheets of the `class`.
    pub fn ask<S>(
        &self,
        files: &Files,
        seed: &str,
        students: &[S],
        class: &Mutex<Sheets>,
        mut deliver: impl FnMut(&S, Vec<CodeQuestion>),
    ) -> Result<(), NoQuestions> {
        let began = Instant::now();
        let refused = || NoQuestions::Unusable("the grader refuses the submission");
        let admitted = admit(&self.prepared, files, &self.options).map_err(|_| refused())?;
        let tree = SourceTree::parse(&admitted).map_err(|_| refused())?;
        let generation = mutant::generate_subtle(&tree, |body| self.may_ask_about(body));
        let mut changes = sample::draw(&generation.candidates, &admitted, seed);
        let mut viable: Numbered<'_> = changes.iter().map(|it| (it.number, it.candidate)).collect();

        let kit = &self.prepared.kit;
        let suites = [(HIDDEN, &kit.hidden), (PUBLIC, &self.public)];
        let built = generated::build(
            kit,
            &suites,
            &tree,
            &generation,
            &mut viable,
            self.options.profile,
        );
        let built = built.map_err(|error| NoQuestions::Machine(error.to_string()))?;
        let Built::Ready(binary) = built else {
            return Err(NoQuestions::Unusable("the submission does not compile"));
        };
        let tests = Tests::measure(kit, binary, &self.options, &self.mistakes, began);
        changes.retain(|change| viable.contains_key(&change.number));
        let search = tests.and_then(|tests| Search::new(tests, &admitted, changes));
        let mut search = search.map_err(NoQuestions::Machine)?;
        for student in students {
            deliver(
                student,
                search.questions(class).map_err(NoQuestions::Machine)?,
            );
        }
        Ok(())
    }

    fn may_ask_about(&self, body: &str) -> bool {
        body.len() <= MAX_BODY_BYTES
            && body.lines().all(|line| line.len() <= MAX_LINE_BYTES)
            && !self.starter.values().any(|file| file.contains(body))
    }
}
