//! The choices at which an exhaustive exploration branches.

use crate::engine::queue::Tag;
use crate::process::NodeId;

/// A possible next step. It has the same value in every schedule in which it is enabled.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Choice {
    /// Delivers a message or an input, or fires a timer.
    Take(Tag),
    /// Delivers a message, and leaves a copy pending.
    Duplicate(Tag),
    /// Loses a message.
    Drop(Tag),
    Crash(NodeId),
    Restart(NodeId),
}

impl Choice {
    /// Encodes the choice for `replay`, which reads it with [`Choice::from_word`].
    pub(crate) fn to_word(self) -> String {
        match self {
            Choice::Take(Tag(tag)) => format!("t{tag} "),
            Choice::Duplicate(Tag(tag)) => format!("u{tag} "),
            Choice::Drop(Tag(tag)) => format!("d{tag} "),
            Choice::Crash(node) => format!("c{node} "),
            Choice::Restart(node) => format!("r{node} "),
        }
    }

    pub(crate) fn from_word(word: &str) -> Option<Self> {
        let (kind, number) = word.split_at_checked(1)?;
        let number = number.parse().ok()?;
        Some(match kind {
            "t" => Choice::Take(Tag(number)),
            "u" => Choice::Duplicate(Tag(number)),
            "d" => Choice::Drop(Tag(number)),
            "c" => Choice::Crash(number),
            _ => Choice::Restart(number),
        })
    }

    /// The node whose state it changes.
    fn node(self) -> NodeId {
        match self {
            Choice::Take(tag) | Choice::Duplicate(tag) | Choice::Drop(tag) => tag.node(),
            Choice::Crash(node) | Choice::Restart(node) => node,
        }
    }

    /// Whether this choice counts against a limit that all nodes share.
    fn uses_fault_budget(self) -> bool {
        matches!(
            self,
            Choice::Duplicate(_) | Choice::Drop(_) | Choice::Crash(_)
        )
    }

    /// Whether both orders of the choices are possible and lead to the same state. That is so if
    /// they affect different nodes and do not compete for a limit.
    pub(crate) fn commutes_with(self, other: Choice) -> bool {
        self.node() != other.node() && !(self.uses_fault_budget() && other.uses_fault_budget())
    }
}

#[cfg(test)]
mod tests {
    use super::Choice;
    use crate::engine::queue::Tag;

    #[test]
    fn steps_of_different_nodes_commute_unless_they_share_a_bound() {
        let a = Tag::message(3, 1, 1);
        let b = Tag::message(3, 2, 1);
        assert!(Choice::Take(a).commutes_with(Choice::Take(b)));
        assert!(!Choice::Take(a).commutes_with(Choice::Take(Tag::message(2, 1, 1))));
        assert!(Choice::Drop(a).commutes_with(Choice::Take(b)));
        assert!(!Choice::Drop(a).commutes_with(Choice::Drop(b)));
        assert!(!Choice::Duplicate(a).commutes_with(Choice::Crash(2)));
        assert!(Choice::Crash(1).commutes_with(Choice::Restart(2)));
        assert!(!Choice::Restart(2).commutes_with(Choice::Take(b)));
    }
}
