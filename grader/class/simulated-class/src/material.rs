//! Loads the parts of an exercise from which submissions are generated.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

use course::Exercise;
use formats::spec::Spec;
use mutation::mutant::{self, DiesBy};
use source::{Edit, Files, SourceTree, apply};
use source_checks::contract::Contract;
use starter::derive::{self, Kept, PublicTests};
use verdict::score::{self, Points, Status, TestResult};

use crate::error::SimulationError;
use crate::functions::{self, Function};
use crate::text;

/// The minimum number of functions to choose from. With fewer, all unfinished submissions would
/// look alike.
const MIN_FUNCTIONS: usize = 3;

pub(crate) struct Material {
    pub(crate) spec: Spec,
    /// The reference solution without its tests and authoring markers.
    pub(crate) reference: Files,
    pub(crate) mutants: Vec<Mutant>,
    /// Functions, each with the tests that are known to call it. Only the contract's functions are
    /// included, unless there are too few.
    pub(crate) tested: Vec<(Function, BTreeSet<String>)>,
    /// The methods that the contract requires. Free functions are excluded, because removing one
    /// would also break its `use`.
    pub(crate) promised: Vec<Function>,
    /// The texts that the functions were found in.
    sources: Files,
    hidden: Files,
    tree: SourceTree,
    kept: Kept,
    /// The starter. It is derived lazily, because that is slow and few students submit it.
    starter: OnceCell<Option<Files>>,
}

/// A wrong version of the reference.
pub(crate) struct Mutant {
    pub(crate) name: String,
    /// The tests that fail on it.
    pub(crate) fails: BTreeSet<String>,
    /// Whether they fail because it never returns.
    pub(crate) hangs: bool,
    /// The files that differ from the reference.
    changed: Files,
}

impl Material {
    pub(crate) fn load(exercise: &Exercise) -> Result<Self, SimulationError> {
        let contract = Contract::load(&exercise.contract_path())?;
        let reference = exercise.reference()?;
        let tree = reference.without_tests();
        let sources = tree.texts();
        let functions = functions::find_all(&tree);
        let mutants = load_mutants(exercise, &reference, &tree)?;
        let promised: BTreeSet<String> = contract.paths().into_iter().collect();
        let tested = infer_tested_functions(&functions, &mutants, &sources);
        let is_given = |(function, _): &&(Function, _)| promised.contains(&function.path());
        let given: Vec<_> = tested.iter().filter(is_given).cloned().collect();
        let is_promised = |function: &&Function| {
            !function.in_trait_impl
                && function.owner.is_some()
                && promised.contains(&function.path())
        };
        Ok(Self {
            spec: exercise.spec.clone(),
            reference: text::tidy_all(&sources),
            tested: if given.len() < MIN_FUNCTIONS {
                tested
            } else {
                given
            },
            promised: functions.iter().filter(is_promised).cloned().collect(),
            mutants,
            sources,
            hidden: exercise.hidden_files()?,
            kept: Kept::of(&contract),
            tree,
            starter: OnceCell::new(),
        })
    }

    /// Returns the starter, or `None` if it cannot be derived.
    pub(crate) fn starter(&self) -> Option<&Files> {
        let derive = || derive::starter(&self.tree, &self.kept, PublicTests::Removed).ok();
        self.starter.get_or_init(derive).as_ref()
    }

    /// Returns the reference with `mutant` applied.
    pub(crate) fn mutated(&self, mutant: &Mutant) -> Files {
        let mut files = self.reference.clone();
        let changed = mutant.changed.iter();
        files.extend(changed.map(|(path, text)| (path.clone(), text::tidy(text))));
        files
    }

    /// Returns the reference with these edits to its functions.
    pub(crate) fn edited(&self, edits: Vec<(&Function, Edit)>) -> Files {
        let mut by_file: BTreeMap<&str, Vec<Edit>> = BTreeMap::new();
        for (function, edit) in edits {
            by_file.entry(&function.file).or_default().push(edit);
        }
        let mut files = self.reference.clone();
        for (path, edits) in by_file {
            let text = apply(&self.sources[path], edits);
            files.insert(path.to_owned(), text::tidy(&text));
        }
        files
    }

    /// How often the tests and the other functions mention `function`.
    pub(crate) fn mentions(&self, function: &Function) -> usize {
        let call = format!("{}(", function.name);
        let texts = self.hidden.values().chain(self.sources.values());
        texts.map(|text| text.matches(&call).count()).sum()
    }

    /// Returns the highest possible score for a submission that fails `tests`.
    pub(crate) fn max_points(&self, tests: &BTreeSet<String>) -> Points {
        let results: BTreeMap<String, TestResult> = self
            .spec
            .tests()
            .into_iter()
            .map(|name| {
                let mut result = TestResult::not_run(name);
                if !tests.contains(name) {
                    result.status = Status::Passed;
                }
                (name.to_owned(), result)
            })
            .collect();
        score::points_of(&self.spec, &results)
    }
}

/// Applies each mutant to `tree`, which is the `reference` without its tests.
fn load_mutants(
    exercise: &Exercise,
    reference: &SourceTree,
    tree: &SourceTree,
) -> Result<Vec<Mutant>, SimulationError> {
    let mutants = mutant::fit_folder(&exercise.folder.join("mutants"), reference)?;
    let known = exercise.spec.tests();
    let applied = mutants.iter().map(|(mutant, fit)| {
        let before = |path: &str| tree.file(path).map(|file| file.text.as_str());
        let changed = mutant::splice(tree, fit)
            .into_iter()
            .filter(|(path, text)| before(path) != Some(text));
        Mutant {
            name: mutant.name.clone(),
            fails: mutant.kills_by().iter().cloned().collect(),
            hangs: mutant.dies_by == DiesBy::Timeout,
            changed: changed.collect(),
        }
    });
    Ok(applied
        .filter(|mutant| !mutant.fails.is_empty())
        .filter(|mutant| mutant.fails.iter().all(|test| known.contains(&**test)))
        .collect())
}

/// Infers which tests call which functions. A test that rejects a mutant of a single function must
/// call that function, so it also fails if the body is a stub.
fn infer_tested_functions(
    functions: &[Function],
    mutants: &[Mutant],
    sources: &Files,
) -> Vec<(Function, BTreeSet<String>)> {
    let mut tests: BTreeMap<usize, BTreeSet<String>> = BTreeMap::new();
    for mutant in mutants {
        let mut changed = mutant.changed.iter();
        if let (Some((path, after)), None) = (changed.next(), changed.next())
            && let Some(function) = functions::changed(functions, path, &sources[path], after)
        {
            let index = functions.iter().position(|other| other == function);
            let index = index.expect("it is one of them");
            tests.entry(index).or_default().extend(mutant.fails.clone());
        }
    }
    tests
        .into_iter()
        .map(|(index, tests)| (functions[index].clone(), tests))
        .collect()
}
