//! The detailed runs that an exercise's simulation produces for exam sheets.

use serde::{Deserialize, Serialize};

use super::{Event, Finding, Narration, Node};

/// The stories of an exercise, each changed at random in many ways.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Variations {
    /// How to read a run of this exercise.
    pub legend: String,
    /// Each story with its scripts. The first script is the story unchanged.
    pub stories: Vec<(Narration, Vec<String>)>,
}

/// One script, run on one version of an exercise.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Trace {
    /// The nodes before the first step.
    pub start: Vec<Node>,
    /// The steps in order. Losing a message does not count as a step.
    pub steps: Vec<Step>,
    /// How the run failed, or `None` if it passed.
    pub finding: Option<Finding>,
}

/// An event, and the reaction to it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Step {
    /// The event that triggered the step, which is never [`Event::Lost`].
    pub event: Event,
    /// The index of the step that sent the message which arrives here.
    pub sent_in: Option<usize>,
    /// The receiver and the text of each message that this step sends.
    pub sent: Vec<(usize, String)>,
    /// The index and the new state of each node that has changed.
    pub changed: Vec<(usize, Node)>,
}

impl Step {
    /// Creates a step that sends and changes nothing.
    #[must_use]
    pub fn new(event: Event) -> Self {
        Self {
            event,
            sent_in: None,
            sent: Vec::new(),
            changed: Vec::new(),
        }
    }

    /// Returns the node that makes the step, or `None` if only time passes.
    #[must_use]
    pub fn node(&self) -> Option<usize> {
        match self.event {
            Event::Delivered(_, node, _) | Event::Local(node, _) => Some(node),
            Event::Lost(..) | Event::Waited(_) => None,
        }
    }
}

impl Trace {
    /// The states of all nodes before the step with this index.
    #[must_use]
    pub fn before(&self, step: usize) -> Vec<&Node> {
        let mut nodes: Vec<_> = self.start.iter().collect();
        for (index, node) in self.steps[..step].iter().flat_map(|it| &it.changed) {
            nodes[*index] = node;
        }
        nodes
    }
}
