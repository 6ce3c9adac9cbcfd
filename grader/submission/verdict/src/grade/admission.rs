//! Checks a submission against the policy and the contract before it is compiled.

use source::{Files, SourceTree};
use source_checks::contract::{self, Contract};
use source_checks::policy::{self, Rules};

use super::stopped::Stopped;
use super::wording;

/// Returns the sources as the compiler should see them, or the reason why they may not be compiled.
pub(super) fn sources(rules: &Rules, contract: &Contract, files: &Files) -> Result<Files, Stopped> {
    let tree = SourceTree::parse(files).map_err(|errors| wording::unparsed(&errors, files))?;
    let tree = tree.without_tests();
    let refusals = policy::inspect(&tree, rules);
    if !refusals.is_empty() {
        return Err(wording::refused(&refusals, files));
    }
    let breaches = contract::check(&tree, contract);
    if !breaches.is_empty() {
        return Err(wording::contract_broken(&breaches, files));
    }
    let admitted = policy::neutralise(&tree);
    if !contract::shadows_trait_methods(&tree, contract) {
        return Ok(admitted);
    }
    let tree = SourceTree::parse(&admitted).map_err(|errors| wording::unparsed(&errors, files))?;
    Ok(contract::hide_shadowing_methods(&tree, contract))
}
