//! Replaces large values with small ids.

use std::collections::HashMap;
use std::hash::Hash;

/// Assigns consecutive ids to distinct values, so that a state can store an id instead of a value.
///
/// ```
/// let mut words = testbed::Interner::default();
/// assert_eq!([words.id("a"), words.id("b"), words.id("a")], [0, 1, 0]);
/// assert_eq!(words.get(1), &"b");
/// ```
#[derive(Debug, Clone)]
pub struct Interner<T> {
    ids: HashMap<T, usize>,
    values: Vec<T>,
}

impl<T> Default for Interner<T> {
    fn default() -> Self {
        Self {
            ids: HashMap::new(),
            values: Vec::new(),
        }
    }
}

impl<T: Clone + Eq + Hash> Interner<T> {
    /// Returns the id of `value`, assigning a new one if necessary.
    pub fn id(&mut self, value: T) -> usize {
        if let Some(&id) = self.ids.get(&value) {
            return id;
        }
        self.values.push(value.clone());
        self.ids.insert(value, self.values.len() - 1);
        self.values.len() - 1
    }

    /// Returns the value with this `id`.
    ///
    /// # Panics
    ///
    /// If the id has not been assigned.
    #[must_use]
    pub fn get(&self, id: usize) -> &T {
        &self.values[id]
    }
}
