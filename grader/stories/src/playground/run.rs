//! The description of a playground's run, and of its failure.

use serde::{Deserialize, Serialize};
use spacetime::story::Finding;
use testbed::Broken;

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Run {
    /// The names of the nodes, separated by spaces, if they differ from the playground's default.
    pub(super) nodes: Option<String>,
    pub(super) seed: u32,
    /// The visitor's actions, sorted by their time in milliseconds. An action comes after the
    /// events of the same millisecond.
    pub(super) actions: Vec<(u64, Action)>,
}

/// Something that a visitor or a random fault does to the cluster. Nodes are given by index.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Action {
    Kill(usize),
    Revive(usize),
    Cut(usize, usize),
    Heal(usize, usize),
    /// Turns random faults on or off. Turning them off heals all links and revives all nodes.
    #[serde(rename = "bad_weather")]
    SetRandomFaults(bool),
}

impl Action {
    /// Whether the action makes sense in a cluster with this many nodes.
    pub(super) fn fits(self, nodes: usize) -> bool {
        match self {
            Self::Kill(node) | Self::Revive(node) => node < nodes,
            Self::Cut(one, other) | Self::Heal(one, other) => {
                one != other && one.max(other) < nodes
            }
            Self::SetRandomFaults(_) => true,
        }
    }
}

/// Why a run has failed.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(super) struct Failure {
    /// The name of the broken guarantee, or `None` if the code panicked.
    pub(super) guarantee: Option<String>,
    pub(super) text: String,
    #[serde(skip)]
    pub(super) finding: Finding,
}

impl Failure {
    pub(super) fn from_panic(place: String) -> Self {
        let finding = Finding::Panicked(place);
        Self {
            guarantee: None,
            text: finding.to_string(),
            finding,
        }
    }
}

impl From<Broken> for Failure {
    fn from(broken: Broken) -> Self {
        let finding = crate::words::finding_of(&broken);
        Self {
            guarantee: Some(broken.rule().to_owned()),
            text: finding.to_string(),
            finding,
        }
    }
}
