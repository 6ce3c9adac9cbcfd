//! The versions of an exercise on which students' tests run, compiled once as libraries.

use builds::under_test::{ExerciseUnderTest, PreparedMutant};
use processes::parallel;
use source::Files;
use verdict::compile::{Binary, CompiledCrate, CrateCompiler};

use super::public_finds::{self, unusable};

/// The library with the reference, and with all mutants and variants that change only function
/// bodies.
pub(super) const FOLDED: usize = 0;
pub(super) const REFERENCE: Version = Version {
    library: FOLDED,
    number: 0,
};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Version {
    /// An index into [`Versions::libraries`].
    pub(super) library: usize,
    /// The number that selects this version within its library.
    pub(super) number: u32,
}

pub(super) struct Versions {
    pub(super) libraries: Vec<Binary>,
    pub(super) variants: Vec<Version>,
    /// The mutants that earn points, each with its index among the exercise's mutants.
    pub(super) mutants: Vec<(Version, usize)>,
    /// A separate build of the reference, which exposes tests that recognise a binary instead of a
    /// bug. It is needed only if some mutants have their own library.
    pub(super) rebuilt_reference: Option<Version>,
}

impl Versions {
    pub(super) fn build(exercise: &ExerciseUnderTest, fingerprint: &str) -> Result<Self, String> {
        let given_away = public_finds::rejected_mutants(exercise, fingerprint)?;
        let mutants = exercise.mutants.iter().enumerate();
        let mutants: Vec<_> = mutants
            .filter(|(_, it)| !given_away.contains(&it.name))
            .collect();
        if mutants.is_empty() {
            return Err(unusable(
                exercise,
                "it has no mutant that passes the public tests",
            ));
        }
        let folded_mutants = || mutants.iter().map(|(_, mutant)| *mutant);
        // A variant may compile only on its own, so try again without the variants if necessary.
        let with_variants = compile(
            exercise,
            &exercise.fold(folded_mutants().chain(&exercise.variants)),
        );
        let are_variants_folded = with_variants.is_ok();
        let folded =
            with_variants.or_else(|_| compile(exercise, &exercise.fold(folded_mutants())))?;

        // Every version that is not in the folded library gets a library of its own.
        let mut separate: Vec<Files> = Vec::new();
        let mut version = |files: &Files, number: Option<u32>| match number {
            Some(number) => Version {
                number,
                ..REFERENCE
            },
            None => {
                separate.push(files.clone());
                Version {
                    library: separate.len(),
                    number: 0,
                }
            }
        };
        let variant = |it: &PreparedMutant| {
            let number = if are_variants_folded { it.number } else { None };
            version(&it.files, number)
        };
        let variants = exercise.variants.iter().map(variant).collect();
        let mutants = mutants
            .iter()
            .map(|(index, it)| (version(&it.files, it.number), *index));
        let mutants: Vec<(Version, usize)> = mutants.collect();
        let are_some_apart = mutants.iter().any(|(version, _)| version.library != FOLDED);
        let rebuilt_reference = are_some_apart.then(|| version(&exercise.sources, None));

        let jobs = exercise.options.grading.jobs;
        let separate = parallel::map(jobs, &separate, |files| compile(exercise, files));
        Ok(Self {
            libraries: [Ok(folded)]
                .into_iter()
                .chain(separate)
                .collect::<Result<_, _>>()?,
            variants,
            mutants,
            rebuilt_reference,
        })
    }

    /// Returns all correct versions, starting with the reference.
    pub(super) fn correct(&self) -> impl Iterator<Item = Version> {
        let references = [REFERENCE].into_iter().chain(self.rebuilt_reference);
        references.chain(self.variants.iter().copied())
    }
}

pub(super) fn compiler(exercise: &ExerciseUnderTest) -> CrateCompiler<'_> {
    CrateCompiler {
        recipe: &exercise.kit.recipe,
        profile: exercise.options.grading.profile,
        work_folder: exercise.kit.workplace.folder(),
    }
}

fn compile(exercise: &ExerciseUnderTest, files: &Files) -> Result<Binary, String> {
    let compiled = compiler(exercise).library(files, &exercise.names);
    match compiled.map_err(|error| error.to_string())? {
        CompiledCrate::Binary(library) => Ok(library),
        CompiledCrate::Stopped(why) => Err(why),
        CompiledCrate::Rejected(errors) => {
            let why = format!(
                "a mutant or a variant does not compile: {}",
                errors[0].message
            );
            Err(unusable(exercise, &why))
        }
    }
}
