//! The resource that the lock protects. It knows nothing of leases, and compares only tokens.

use stories::list;
use stories::picture::{Item, Mark};

use super::message::Grant;
use super::promises::Violation;

pub(super) const FENCING: &str =
    "a write of an earlier lease never overwrites one of a later lease";

#[derive(Default)]
pub(crate) struct Store {
    pub(super) last: Option<(Grant, String)>,
    /// For the picture.
    pub(super) writes: Vec<Item>,
    pub(super) violation: Option<Violation>,
}

impl Store {
    /// Returns whether the write was accepted.
    pub(super) fn write(&mut self, grant: Grant, value: String) -> bool {
        let note = format!("token {}, lease {}", grant.token, grant.number);
        let mut write = Item::new(&value).colour(grant.number as u64).note(note);
        if let Some((last, old)) = &self.last {
            if grant.token < last.token {
                self.writes.push(write.mark(Mark::Refused));
                return false;
            }
            if grant.number < last.number {
                write = write.mark(Mark::Wrong);
                self.violation = Some((FENCING, format!("`{value}` has overwritten `{old}`")));
            }
        }
        self.writes.push(write);
        self.last = Some((grant, value));
        true
    }

    pub(super) fn facts(&self) -> Vec<(&'static str, String)> {
        vec![
            (
                "token",
                list(self.last.iter().map(|(grant, _)| grant.token)),
            ),
            ("value", list(self.last.iter().map(|(_, value)| value))),
        ]
    }
}
