//! Random names for the hidden side, which a submission cannot guess.

use serde::{Deserialize, Serialize};

/// The random names of one staged submission.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Names {
    /// The folder of the hidden side. Its paths are remapped to begin with this name.
    pub folder: String,
    /// The module that holds the tests and the harness.
    pub module: String,
    /// The module with the harness, inside [`Names::module`].
    pub harness: String,
    /// The module with the conformance probes, inside [`Names::module`].
    pub probe: String,
    /// The crate name under which the hidden tests link the reference.
    pub reference: String,
}

impl Names {
    /// Generates a new set of random names.
    pub fn fresh() -> Self {
        Self {
            folder: random(),
            module: random(),
            harness: random(),
            probe: random(),
            reference: random(),
        }
    }

    /// Returns whether `text` contains any of the names.
    pub(crate) fn appear_in(&self, text: &str) -> bool {
        let Self {
            folder,
            module,
            harness,
            probe,
            reference,
        } = self;
        let names = [folder, module, harness, probe, reference];
        names.into_iter().any(|name| text.contains(name))
    }

    /// Returns a Rust expression that evaluates to the number of the mutant to run, or `0` for the
    /// reference.
    pub fn mutant_selector(&self) -> String {
        format!("crate::{}::{}::mutant()", self.module, self.harness)
    }
}

fn random() -> String {
    // Start with a letter, so that the name is a valid identifier.
    format!("m{}", uuid::Uuid::new_v4().simple())
}
