//! Compiles a solution, its generated mutants and suites of tests into one binary.

use std::collections::{BTreeMap, BTreeSet};

use mutation::mutant::{self, Candidate, Fit, Generation};
use sandbox::Profile;
use source::{Files, SourceTree};
use verdict::compile::{Diagnostic, Side};
use verdict::grade::{BuildContext, BuildError, BuildRequest, Built};
use verdict::stage::{Names, Suite};

use crate::reach::{self, PROBED};

/// Mutants, by the number that selects each in the binary.
pub type Numbered<'a> = BTreeMap<u32, &'a Candidate>;

/// Builds the binary, removing mutants from `viable` until the rest compile. It gives
/// [`Built::Rejected`] only for errors that no mutant explains.
///
/// Fails if the machine or the grader does.
pub fn build(
    kit: &BuildContext,
    suites: &[(&str, &Suite)],
    tree: &SourceTree,
    generation: &Generation,
    viable: &mut Numbered<'_>,
    profile: Profile,
) -> Result<Built, BuildError> {
    let names = Names::fresh();
    let mut fits: BTreeMap<u32, &Fit> = viable
        .iter()
        .map(|(number, candidate)| (*number, &candidate.mutant.fit))
        .chain([(PROBED, &generation.probed)])
        .collect();
    loop {
        let folded: Vec<_> = fits.iter().map(|(number, fit)| (*number, *fit)).collect();
        let mut files = mutant::fold(tree, &folded, &names.mutant_selector());
        reach::add_probe(&mut files, generation.sites);
        let request = BuildRequest::new(&files, suites, &names);
        let built = verdict::grade::build(kit, &request, profile)?;

        let Built::Rejected(errors) = &built else {
            return Ok(built);
        };
        let wrong = errors.iter().filter_map(|error| number_at(&files, error));
        let wrong: BTreeSet<u32> = wrong.filter(|number| fits.contains_key(number)).collect();
        if wrong.is_empty() {
            return Ok(built);
        }
        fits.retain(|number, _| !wrong.contains(number));
        viable.retain(|number, _| !wrong.contains(number));
    }
}

/// Returns the number of the mutant that caused a compiler error.
fn number_at(files: &Files, error: &Diagnostic) -> Option<u32> {
    let Side::Student { place, .. } = &error.side else {
        return None;
    };
    mutant::number_at_line(files.get(&place.file)?, place.line as usize)
}
