//! The generated probes, with a description of what each line checks.

use proc_macro2::TokenStream;

/// A generated module that compiles only if a submission matches the contract.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Probes {
    /// The module's items as source code, without a surrounding `mod` block.
    pub code: String,
    /// The probes in `code`, in order.
    pub items: Vec<Probe>,
}

/// One conformance probe: its lines in the generated code, and what it checks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Probe {
    /// The probe's first line, counted from 1.
    pub first_line: usize,
    /// The probe's last line.
    pub last_line: usize,
    /// The contract's item, such as `VectorClock::merge`.
    pub item: String,
    /// What the contract requires of the item, as a sentence for the student.
    pub claim: String,
}

impl Probes {
    /// Finds the probe at the `line` of a compiler error. Returns `None` if the line belongs to a
    /// helper.
    pub fn explain(&self, line: usize) -> Option<&Probe> {
        self.items
            .iter()
            .find(|item| (item.first_line..=item.last_line).contains(&line))
    }

    /// Appends a probe whose `code` checks that `claim` is true of `item`.
    pub(super) fn add(&mut self, item: impl ToString, claim: &str, code: &TokenStream) {
        let line = self.next_line();
        self.code.push_str(&code.to_string());
        self.code.push('\n');
        self.items.push(Probe {
            first_line: line,
            last_line: self.next_line() - 1,
            item: item.to_string(),
            claim: claim.to_owned(),
        });
    }

    fn next_line(&self) -> usize {
        self.code.lines().count() + 1
    }
}
