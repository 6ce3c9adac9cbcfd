//! Compares a submission's syntax with the contract, to give clearer messages than the compiler
//! would.
//!
//! A wrong message is worse than none, so these checks report only what is certain. Where aliases,
//! imports or macros leave doubt, the conformance probes decide.

use source::SourceTree;

use super::model::{Contract, Item};
use super::resolve::exported_name;
use super::survey::Survey;

mod breach;
mod checker;
mod data;
mod functions;
mod root;
mod traits;

use checker::Checker;

pub use breach::Breach;

/// Lists the certain differences between `tree` and `contract`. The tree's own tests must already
/// have been removed. Aliases come first, followed by the other items in the contract's order.
pub fn check(tree: &SourceTree, contract: &Contract) -> Vec<Breach> {
    let survey = Survey::new(tree);
    let mut checker = Checker::new(&survey, contract);
    // Check aliases first, so that a wrong alias is reported once instead of at every use.
    let (aliases, others): (Vec<&Item>, Vec<&Item>) = contract
        .items
        .iter()
        .partition(|item| matches!(item, Item::Alias(_)));
    for item in aliases.into_iter().chain(others) {
        checker.check_item(item);
    }
    checker.breaches
}

impl Checker<'_> {
    fn check_item(&mut self, item: &Item) {
        if let Some(name) = exported_name(item)
            && !self.check_exported(&name, item)
        {
            self.reported.insert(name.clone());
            self.missing.insert(name);
            return;
        }
        match item {
            Item::Data(item) => self.check_data(item),
            Item::Alias(item) => self.check_alias(item),
            Item::Const(item) => self.check_constant(item),
            Item::Function(item) => self.check_free_function(item),
            Item::Methods(item) => self.check_methods(item),
            Item::Trait(item) => self.check_trait(item),
            Item::Implementation(item) => self.check_implementation(item),
        }
    }
}
