//! Loads everything that is needed to grade an exercise, once for all of its submissions.

use std::collections::BTreeSet;

use rules::contract::{self, Contract, ContractError};
use rules::policy::Rules;
use rules::spec::Spec;

use super::build_context::BuildContext;
use crate::compile::{CompileError, Recipe};
use crate::course::{Course, CourseError, Exercise};
use crate::stage::{Suite, SuiteError};
use crate::workplace::{Workplace, WorkplaceError};

/// An exercise that has been loaded and is ready for grading.
#[derive(Debug)]
pub struct Prepared {
    /// The data needed to build and run the exercise's code.
    pub kit: BuildContext,
    /// The public items that every submission must provide.
    pub contract: Contract,
    /// The policy rules, which say what a submission may not do.
    pub rules: Rules,
}

/// The reason why an exercise cannot be graded. The cause is in the course or the machine, never in
/// a submission.
#[derive(Debug, thiserror::Error)]
pub enum PreparedError {
    /// A file of the exercise cannot be read.
    #[error(transparent)]
    Course(#[from] CourseError),
    /// The exercise's contract cannot be parsed.
    #[error(transparent)]
    Contract(#[from] ContractError),
    /// The exercise's hidden tests break the rules for tests.
    #[error("{}", .0.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n"))]
    Suite(Vec<SuiteError>),
    /// The spec names a test that does not exist, or leaves one out.
    #[error("{0}")]
    Tests(String),
    /// The spec lists a crate that the exercise is not compiled against.
    #[error(
        "the spec of `{exercise}` lists the crate `{name}`, but the exercise does not depend on \
         it; add it to crates/{exercise}/Cargo.toml, or remove it from the spec"
    )]
    NotLinked {
        /// The name of the exercise.
        exercise: String,
        /// The name of the crate that the spec lists.
        name: String,
    },
    /// The grader cannot create its temporary folder.
    #[error(transparent)]
    Workplace(#[from] WorkplaceError),
    /// The exercise's dependencies cannot be built.
    #[error(transparent)]
    Compile(#[from] CompileError),
}

impl Prepared {
    /// Loads everything that is needed to grade `exercise`. The first call also builds the
    /// exercise's dependencies.
    ///
    /// # Errors
    ///
    /// Fails if the exercise's files are invalid or contradict its spec, if its dependencies do not
    /// build, or if the temporary folder cannot be created.
    pub fn of(course: &Course, exercise: &Exercise) -> Result<Self, PreparedError> {
        let hidden = read_hidden_tests(exercise)?;
        check_tests_match_spec(course, exercise, &hidden)?;
        let contract = Contract::load(&exercise.contract_path())?;
        let probes = contract::probes(&contract);
        let recipe = Recipe::of(course, exercise)?;
        let rules = Rules::new(&exercise.spec, recipe.extern_names());
        let linked = |name: &&String| recipe.extern_names().any(|other| other == *name);
        if let Some(name) = rules.dependencies.iter().find(|name| !linked(name)) {
            return Err(PreparedError::NotLinked {
                exercise: exercise.name.clone(),
                name: name.clone(),
            });
        }

        let work_folder = course.work_folder();
        let workplace = Workplace::open(&work_folder)?;
        let context = BuildContext {
            exercise: exercise.clone(),
            recipe,
            hidden,
            probes,
            work_folder,
            workplace,
        };
        Ok(Self {
            kit: context,
            contract,
            rules,
        })
    }

    /// Returns the exercise's spec.
    #[must_use]
    pub fn spec(&self) -> &Spec {
        self.kit.spec()
    }
}

fn read_hidden_tests(exercise: &Exercise) -> Result<Suite, PreparedError> {
    let folder = exercise.version_folder().join("hidden");
    Suite::read(&exercise.hidden_files()?, &folder).map_err(|mut errors| {
        // The suite assumes that all files are in `folder`, but some may come from an overlay.
        for error in &mut errors {
            if exercise.overlay_origin().is_some()
                && let Ok(file) = error.file.strip_prefix(&folder)
            {
                error.file = exercise.place_of_hidden(&file.to_string_lossy()).into();
            }
        }
        PreparedError::Suite(errors)
    })
}

/// Checks that every test in the spec exists, and that every hidden test is in the spec.
fn check_tests_match_spec(
    course: &Course,
    exercise: &Exercise,
    hidden: &Suite,
) -> Result<(), PreparedError> {
    let spec = &exercise.spec;
    let path = exercise.spec_path();
    let file = path.strip_prefix(course.root()).unwrap_or(&path).display();
    if let Some(criterion) = spec.criteria.iter().find(|it| it.tests.is_empty()) {
        return Err(PreparedError::Tests(format!(
            "criterion `{}` of {file} has no tests: write them in crates/{}/hidden/{}.rs, or name \
             their files in its `tests`",
            criterion.name,
            spec.package,
            criterion.own_file()
        )));
    }

    let named = spec.tests();
    let existing: BTreeSet<&str> = hidden.names().collect();
    if let Some(test) = named.difference(&existing).next() {
        let hint = rules::text::nearest(test, existing.iter().copied())
            .map_or(String::new(), |near| format!("; did you mean `{near}`?"));
        return Err(PreparedError::Tests(format!(
            "{file} names the test `{test}`, which crates/{}/hidden does not have{hint}",
            spec.package
        )));
    }
    let mut essential = spec.essential_rules.iter().flat_map(|rule| &rule.tests);
    if let Some(test) = essential.find(|test| !existing.contains(test.as_str())) {
        return Err(PreparedError::Tests(format!(
            "{file} names the test `{test}` for an essential rule, but crates/{}/hidden does not \
             have it",
            spec.package
        )));
    }
    if let Some(test) = existing.difference(&named).next() {
        let copy = match exercise.overlay_origin() {
            Some(overlay) if path.starts_with(course.spec_folder()) => {
                format!(", as a copy in {}", overlay.display())
            }
            _ => String::new(),
        };
        return Err(PreparedError::Tests(format!(
            "the hidden test `{test}` of `{}` earns no points: list it under a criterion of \
             {file}{copy}. To leave a criterion out, keep it and give it 0 points",
            spec.package
        )));
    }
    Ok(())
}
