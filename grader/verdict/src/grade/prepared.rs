//! What grading an exercise needs, read once and used for every submission.

use super::build_context::BuildContext;
use crate::compile::{CompileFault, Recipe};
use crate::course::{Course, CourseFault, Exercise};
use crate::stage::{Suite, SuiteFault};
use crate::workplace::{Workplace, WorkplaceFault};
use rules::contract::{self, Contract, ContractFault};
use rules::policy::Rules;
use rules::spec::Spec;

/// An exercise, ready to grade.
#[derive(Debug)]
pub struct Prepared {
    /// What building and running needs.
    pub kit: BuildContext,
    /// The contract.
    pub contract: Contract,
    /// What its submissions may not do.
    pub rules: Rules,
}

/// Why an exercise cannot be graded: the author's or the machine's to mend.
#[derive(Debug, thiserror::Error)]
pub enum PreparedFault {
    /// A part of it cannot be read.
    #[error(transparent)]
    Course(#[from] CourseFault),
    /// Its contract cannot be understood.
    #[error(transparent)]
    Contract(#[from] ContractFault),
    /// Its hidden tests break the rules for tests.
    #[error("{}", .0.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n"))]
    Suite(Vec<SuiteFault>),
    /// The spec names a test that does not exist, or leaves one out.
    #[error("{0}")]
    Tests(String),
    /// The spec lists a crate that the exercise is not compiled against.
    #[error(
        "the spec of `{exercise}` lists the crate `{name}`, which no submission can use: add it to \
         crates/{exercise}/Cargo.toml, or take it off the list"
    )]
    NotLinked {
        /// The exercise.
        exercise: String,
        /// The crate.
        name: String,
    },
    /// There is nowhere to work on it.
    #[error(transparent)]
    Workplace(#[from] WorkplaceFault),
    /// It cannot be compiled.
    #[error(transparent)]
    Compile(#[from] CompileFault),
}

impl Prepared {
    /// Reads everything that grading `exercise` needs; the first time, this builds its
    /// dependencies.
    ///
    /// # Errors
    ///
    /// [`PreparedFault`], which names the file and the remedy.
    pub fn of(course: &Course, exercise: &Exercise) -> Result<Self, PreparedFault> {
        let folder = exercise.folder.join("hidden");
        let hidden =
            Suite::read(&exercise.hidden_files()?, &folder).map_err(PreparedFault::Suite)?;
        agree(course, exercise, &hidden)?;
        let contract = Contract::load(&exercise.contract_path())?;
        let probes = contract::probes(&contract);
        let recipe = Recipe::of(course, exercise)?;
        let rules = Rules::new(&exercise.spec, recipe.extern_names());
        let linked = |name: &&String| recipe.extern_names().any(|other| other == *name);
        if let Some(name) = rules.dependencies.iter().find(|name| !linked(name)) {
            return Err(PreparedFault::NotLinked {
                exercise: exercise.name.clone(),
                name: name.clone(),
            });
        }
        let work_folder = course.work_folder();
        let workplace = Workplace::open(&work_folder)?;
        let kit = BuildContext {
            exercise: exercise.clone(),
            recipe,
            hidden,
            probes,
            work_folder,
            workplace,
        };
        Ok(Self {
            kit,
            contract,
            rules,
        })
    }

    /// The exercise's spec.
    #[must_use]
    pub fn spec(&self) -> &Spec {
        self.kit.spec()
    }
}

/// Every test that the spec names exists, and every test that exists is in the spec.
fn agree(course: &Course, exercise: &Exercise, hidden: &Suite) -> Result<(), PreparedFault> {
    let spec = &exercise.spec;
    let path = exercise.spec_path();
    let file = path.strip_prefix(course.root()).unwrap_or(&path).display();
    if let Some(row) = spec.criteria.iter().find(|row| row.tests.is_empty()) {
        return Err(PreparedFault::Tests(format!(
            "criterion `{}` of {file} has no tests: write them in crates/{}/hidden/{}.rs, or name \
             their files in its `tests`",
            row.name,
            spec.package,
            row.own_file()
        )));
    }
    let named = spec.tests();
    let there: std::collections::BTreeSet<&str> = hidden.names().collect();
    if let Some(test) = named.difference(&there).next() {
        let hint = rules::text::nearest(test, there.iter().copied())
            .map_or(String::new(), |near| format!("; did you mean `{near}`?"));
        return Err(PreparedFault::Tests(format!(
            "{file} names the test `{test}`, which crates/{}/hidden does not have{hint}",
            spec.package
        )));
    }
    let mut essential = spec.essential_rules.iter().flat_map(|rule| &rule.tests);
    if let Some(test) = essential.find(|test| !there.contains(test.as_str())) {
        return Err(PreparedFault::Tests(format!(
            "{file} names the test `{test}` for an essential rule, but crates/{}/hidden does not \
             have it",
            spec.package
        )));
    }
    if let Some(test) = there.difference(&named).next() {
        let overlay = exercise
            .overlay_origin()
            .filter(|_| path.starts_with(course.spec_folder()));
        let copy = overlay.map_or(String::new(), |overlay| {
            format!(", as a copy in {}", overlay.display())
        });
        return Err(PreparedFault::Tests(format!(
            "the hidden test `{test}` of `{}` earns no points: list it under a criterion of {file}{copy}",
            spec.package
        )));
    }
    Ok(())
}
