//! The main events of a run, which the page reports while the cluster runs.

use std::collections::VecDeque;

use super::run::Action;
use crate::caption::{Caption, sentences};
use crate::sentence::capitalised;

/// The maximum number of events that the page lists.
const MAX_ITEMS: usize = 3;

/// The latest main events, each with its millisecond.
pub(super) struct News {
    items: VecDeque<(u64, String)>,
    /// What a sentence calls the node with a given name.
    title: fn(&str) -> String,
}

impl News {
    pub(super) fn new(title: fn(&str) -> String) -> Self {
        Self {
            items: VecDeque::new(),
            title,
        }
    }

    pub(super) fn latest(&self) -> Vec<(u64, String)> {
        self.items.iter().cloned().collect()
    }

    /// Reports something that the visitor has done.
    pub(super) fn note_action(&mut self, at: u64, action: Action, names: &[String]) {
        let title = |node: usize| (self.title)(&names[node]);
        let link = |one, other| format!("the link between {} and {}", title(one), title(other));
        let text = match action {
            Action::Kill(node) => format!("you kill {}.", title(node)),
            Action::Revive(node) => format!("you revive {}.", title(node)),
            Action::Cut(one, other) => format!("you cut {}.", link(one, other)),
            Action::Heal(one, other) => format!("you heal {}.", link(one, other)),
            Action::SetRandomFaults(true) => "bad weather begins.".to_owned(),
            Action::SetRandomFaults(false) => {
                "the bad weather ends, and every node and link is back.".to_owned()
            }
        };
        self.push(at, capitalised(&text));
    }

    /// Reports those captions of one event that are main events.
    pub(super) fn note_captions(&mut self, at: u64, captions: &[Caption]) {
        let main = sentences(
            &captions
                .iter()
                .filter_map(Caption::main_event)
                .collect::<Vec<_>>(),
        );
        if !main.is_empty() {
            self.push(at, main.join(" "));
        }
    }

    fn push(&mut self, at: u64, text: String) {
        if self.items.len() == MAX_ITEMS {
            self.items.pop_front();
        }
        self.items.push_back((at, text));
    }
}
