//! Numbers that stand for larger things.

use std::collections::HashMap;
use std::hash::Hash;

/// Gives equal things one number, from 0 on, so that a state can hold the number.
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
    /// The number of `value`.
    pub fn id(&mut self, value: T) -> usize {
        if let Some(&id) = self.ids.get(&value) {
            return id;
        }
        self.values.push(value.clone());
        self.ids.insert(value, self.values.len() - 1);
        self.values.len() - 1
    }

    /// The thing with this number.
    ///
    /// # Panics
    ///
    /// If none has it.
    #[must_use]
    pub fn get(&self, id: usize) -> &T {
        &self.values[id]
    }
}
