//! Compares a submission's syntax with the contract, to give clearer messages than the compiler
//! would.
//!
//! A wrong message is worse than none, so these checks report only what is certain. Where aliases,
//! imports or macros leave doubt, the conformance probes decide.

use crate::source::SourceTree;

use super::model::{Contract, Item};
use super::resolve::own_name;

mod breach;
mod checker;
mod data;
mod functions;
mod root;
mod traits;

pub use breach::Breach;

use checker::Checker;

/// Lists the certain differences between `tree` and `contract`. The tree's own tests must already
/// have been removed. Aliases come first, followed by the other items in the contract's order.
#[must_use]
pub fn check(tree: &SourceTree, contract: &Contract) -> Vec<Breach> {
    let mut checker = Checker::new(tree, contract);
    // Check aliases first, so that a wrong alias is reported once instead of at every use.
    let (aliases, others): (Vec<&Item>, Vec<&Item>) = contract
        .items
        .iter()
        .partition(|item| matches!(item, Item::Alias(_)));
    for item in aliases.into_iter().chain(others) {
        checker.item(item);
    }
    checker.breaches
}

impl Checker {
    fn item(&mut self, item: &Item) {
        if let Some(name) = own_name(item)
            && !self.root_offers(&name, item)
        {
            self.settled.insert(name.clone());
            self.missing.insert(name);
            return;
        }
        match item {
            Item::Data(item) => self.data(item),
            Item::Alias(item) => self.alias(item),
            Item::Const(item) => self.constant(item),
            Item::Function(item) => self.free_function(item),
            Item::Methods(item) => self.methods(item),
            Item::Trait(item) => self.trait_(item),
            Item::Implementation(item) => self.implementation(item),
        }
    }
}
