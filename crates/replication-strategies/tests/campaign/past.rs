//! Works out which values a node should have, without relying on version vectors.

use crate::Values;

/// The values whose writes a node or a record includes, and those that these writes have replaced.
#[derive(Clone, Default)]
pub(crate) struct Past {
    /// The steps of all writes, including deletes.
    pub(crate) writes: Values,
    values: Values,
    replaced: Values,
}

impl Past {
    pub(crate) fn merge(&mut self, other: &Self) {
        self.writes.extend(&other.writes);
        self.values.extend(&other.values);
        self.replaced.extend(&other.replaced);
    }

    /// Adds a write whose client has seen `context`.
    pub(crate) fn add_write(&mut self, step: u64, value: Option<u64>, context: &Self) {
        self.merge(context);
        self.replaced.extend(&context.values);
        self.writes.insert(step);
        self.values.extend(value);
    }

    pub(crate) fn check(&self, node: &str, found: &Values) -> Result<(), String> {
        let expected = &self.values - &self.replaced;
        if *found != expected {
            return Err(format!(
                "node {node} has the values {found:?}, expected {expected:?} (1.3)"
            ));
        }
        Ok(())
    }
}
