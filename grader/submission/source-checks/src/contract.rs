//! The contract: the types, functions and traits that a submission must provide, with their
//! signatures.
//!
//! `spec/<exercise>/contract.rs` is the prototype that the handout shows. It is Rust in which
//! functions end in `;`. We use it in three ways.
//!
//! [`check`] compares it with a submission's syntax, so that a student gets a clear message instead
//! of a compiler error. It reports nothing where syntax alone cannot decide.
//!
//! [`probes`] covers those cases. It generates *conformance probes*: code that compiles only if
//! every item matches, even through aliases and re-exports.
//!
//! [`differences`] compares the contract with the syllabus's prototype, for the errata.

use std::path::{Path, PathBuf};

mod aliases;
mod check;
mod differences;
mod instance;
mod model;
mod modules;
mod parse;
mod probe;
mod resolve;
mod shadowing;
mod shape;
mod spelling;
mod survey;

pub use check::{Breach, check};
pub use differences::differences;
pub(crate) use model::DERIVED_ONLY;
pub use model::{Contract, Data, Function, Implementation, Item, Methods};
pub use probe::{Probe, Probes, probes};
pub(crate) use resolve::PRIMITIVES;
pub use shadowing::{hide_shadowing_methods, shadows_trait_methods};

/// The error for an invalid contract file. The exercise's author has to fix it, not a student.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}:{line}: {fault}", path.display())]
pub struct ContractError {
    /// The contract's file.
    pub path: PathBuf,
    /// The line, counted from 1.
    pub line: usize,
    /// What is wrong, and how to fix it.
    pub fault: String,
}

impl Contract {
    /// Reads a contract.
    ///
    /// Fails if the file cannot be read or is not a valid contract.
    pub fn load(path: &Path) -> Result<Self, ContractError> {
        let text = formats::text::read(path).map_err(|error| ContractError {
            path: path.to_owned(),
            line: 1,
            fault: format!("cannot be read: {error}; every exercise needs a contract"),
        })?;
        Self::parse(&text, path)
    }

    /// Parses a contract. `path` is used only in error messages.
    ///
    /// Fails if the text is not a valid contract.
    pub fn parse(text: &str, path: &Path) -> Result<Self, ContractError> {
        parse::parse_contract(text).map_err(|error| ContractError {
            path: path.to_owned(),
            line: error.span().start().line,
            fault: error.to_string(),
        })
    }
}

#[cfg(test)]
mod tests;
