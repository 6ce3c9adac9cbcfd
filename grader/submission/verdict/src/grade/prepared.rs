//! Loads everything that is needed to grade an exercise, once for all of its submissions.

use course::{Course, CourseError, Exercise};
use formats::spec::Spec;
use source_checks::contract::{self, Contract, ContractError};
use source_checks::policy::Rules;

use super::build_context::BuildContext;
use crate::compile::{CompileError, Recipe};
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
    /// Fails if the exercise's files are invalid or contradict its spec, if its dependencies do not
    /// build, or if the temporary folder cannot be created.
    pub fn of(course: &Course, exercise: &Exercise) -> Result<Self, PreparedError> {
        let hidden = read_hidden_tests(exercise)?;
        if let Some(mismatch) = exercise.mismatch(&hidden.names().collect()) {
            return Err(CourseError::Tests(mismatch).into());
        }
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
            is_for_own_code: course.is_for_own_code(),
        };
        Ok(Self {
            kit: context,
            contract,
            rules,
        })
    }

    /// Returns the exercise's spec.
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
