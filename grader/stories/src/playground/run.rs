//! All that decides how a playground runs, and how a run fails.

use serde::{Deserialize, Serialize};
use spacetime::story::Finding;
use testbed::Broken;

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Run {
    /// Names in place of the playground's own, separated by spaces.
    pub(super) nodes: Option<String>,
    pub(super) seed: u32,
    /// Each with its millisecond, in that order. An action follows the events of its millisecond.
    pub(super) actions: Vec<(u64, Action)>,
}

/// What a visitor can do. Nodes are indices.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Action {
    Kill(usize),
    Revive(usize),
    Cut(usize, usize),
    Heal(usize, usize),
    /// When bad weather ends, all links heal and all nodes come back.
    BadWeather(bool),
}

impl Action {
    pub(super) fn fits(self, nodes: usize) -> bool {
        match self {
            Self::Kill(node) | Self::Revive(node) => node < nodes,
            Self::Cut(one, other) | Self::Heal(one, other) => {
                one != other && one.max(other) < nodes
            }
            Self::BadWeather(_) => true,
        }
    }
}

/// Why a run has stopped.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub(super) struct Failure {
    /// None after a panic.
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
        let finding = crate::finding_text::finding_of(&broken);
        Self {
            guarantee: Some(broken.rule().to_owned()),
            text: finding.to_string(),
            finding,
        }
    }
}
