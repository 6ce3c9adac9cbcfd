//! Splits a suite into the items that depend on the submission and those that do not. The independent items are a library,
//! compiled once for all submissions: models, generators of calls, and the reference's side of each comparison.
//!
//! The analysis knows names, not types. If it misses a dependency, the library does not compile, because it contains no
//! submission; the suite is then used whole.

mod dependencies;
mod flatten;
mod mentions;
mod scopes;
mod texts;

use super::suite::Suite;
use rules::source::Files;
use scopes::Scopes;

/// What stands for the library's name in [`Split::dependent`].
const LIBRARY: &str = "__precompiled_tests";

/// A suite in two parts.
#[derive(Debug)]
pub(crate) struct Split {
    /// The root file of the library.
    pub(super) independent: String,
    /// The other items, as one file; see [`Split::suite`].
    pub(crate) dependent: String,
}

impl Split {
    /// None if a module of the suite has no file.
    pub(crate) fn new(suite: &Suite) -> Option<Self> {
        let text = flatten::flatten(&suite.files)?;
        let file = syn::parse_str::<syn::File>(&text).ok()?;
        let scopes = Scopes::new(&file.items);
        let is_dependent = dependencies::find_dependent_items(&scopes, &text)?;
        Some(Self {
            independent: texts::independent(&scopes, &text, &is_dependent),
            dependent: texts::dependent(&scopes, &text, &is_dependent, LIBRARY),
        })
    }

    /// A suite with the tests of `whole`, made of its `dependent` part, which imports the rest from the crate `library`.
    pub(crate) fn suite(whole: &Suite, dependent: &str, library: &str) -> Suite {
        Suite {
            files: Files::from([("mod.rs".to_owned(), dependent.replace(LIBRARY, library))]),
            tests: whole.tests.clone(),
        }
    }
}

#[cfg(test)]
mod tests;
