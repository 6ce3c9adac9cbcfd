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
    things: Vec<T>,
}

impl<T> Default for Interner<T> {
    fn default() -> Self {
        Self {
            ids: HashMap::new(),
            things: Vec::new(),
        }
    }
}

impl<T: Clone + Eq + Hash> Interner<T> {
    /// The number of `thing`.
    pub fn id(&mut self, thing: T) -> usize {
        if let Some(&id) = self.ids.get(&thing) {
            return id;
        }
        self.things.push(thing.clone());
        self.ids.insert(thing, self.things.len() - 1);
        self.things.len() - 1
    }

    /// The thing with this number.
    ///
    /// # Panics
    ///
    /// If none has it.
    #[must_use]
    pub fn get(&self, id: usize) -> &T {
        &self.things[id]
    }
}
