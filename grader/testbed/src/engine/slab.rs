//! Storage for the payloads of pending events.

use crate::engine::queue::Tag;

/// A vector whose slots are reused. Each value is stored with its event's tag, so that a stale
/// ticket cannot reach the next occupant of its slot.
#[derive(Debug)]
pub(crate) struct Slab<T> {
    slots: Vec<Option<(Tag, T)>>,
    free: Vec<u32>,
}

impl<T> Slab<T> {
    pub(crate) fn new() -> Self {
        Self {
            slots: Vec::new(),
            free: Vec::new(),
        }
    }

    pub(crate) fn put(&mut self, tag: Tag, value: T) -> u32 {
        if let Some(slot) = self.free.pop() {
            self.slots[slot as usize] = Some((tag, value));
            return slot;
        }
        self.slots.push(Some((tag, value)));
        (self.slots.len() - 1) as u32
    }

    pub(crate) fn len(&self) -> usize {
        self.slots.len() - self.free.len()
    }

    /// Returns the value in `slot`, if it still belongs to `tag`.
    pub(crate) fn get(&self, slot: u32, tag: Tag) -> Option<&T> {
        match self.slots.get(slot as usize) {
            Some(Some((owner, value))) if *owner == tag => Some(value),
            _ => None,
        }
    }

    /// Iterates over the slot, tag and value of each entry.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (u32, Tag, &T)> {
        let entries = (0..).zip(&self.slots);
        entries.filter_map(|(slot, entry)| entry.as_ref().map(|(tag, value)| (slot, *tag, value)))
    }

    /// Removes the value in `slot`, if it still belongs to `tag`.
    pub(crate) fn take(&mut self, slot: u32, tag: Tag) -> Option<T> {
        self.get(slot, tag)?;
        self.free.push(slot);
        self.slots[slot as usize].take().map(|(_, value)| value)
    }
}

#[cfg(test)]
mod tests {
    use super::Slab;
    use crate::engine::queue::Tag;

    #[test]
    fn a_value_is_taken_once_and_its_place_used_again() {
        let first = Tag::local(1, 1);
        let second = Tag::local(1, 2);
        let mut slab = Slab::new();
        let slot = slab.put(first, 'a');
        assert_eq!(slab.get(slot, first), Some(&'a'));
        assert_eq!(slab.get(slot, second), None);
        assert_eq!(slab.take(slot, first), Some('a'));
        assert_eq!(slab.take(slot, first), None);
        assert_eq!(slab.put(second, 'b'), slot);
        assert_eq!(slab.take(slot, first), None);
        assert_ne!(slab.put(first, 'c'), slot);
        assert_eq!(slab.len(), 2);
        assert_eq!(slab.take(slot, second), Some('b'));
        assert_eq!(slab.len(), 1);
    }
}
