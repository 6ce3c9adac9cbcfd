//! Recorded stories, which `why`, the lessons and the book can show without running any code.

mod highlight;
mod migrate;
mod svg;
mod text;
mod trace;

use serde::{Deserialize, Serialize};

#[doc(hidden)]
pub use highlight::{Fate, Highlight};
pub use svg::{narrow_svg, svg};
pub use text::{table, wrap};
pub use trace::{Step, Trace, Variations};

/// The folder of an exercise that holds its `.story` files.
pub const FOLDER: &str = "stories";
/// The folder inside [`FOLDER`] that holds a [`Recording`] of each story, as `NAME.json`.
pub const RECORDED: &str = "recorded";

/// A story, with its run on a mutant and its run on the reference.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Recording {
    /// The texts that accompany both runs.
    pub narration: Narration,
    /// The mutant's run: a frame for each scene.
    pub without_rule: Vec<Frame>,
    /// The reference's run: a frame for each scene.
    pub with_rule: Vec<Frame>,
}

/// The texts of a story. A game that a student has saved has only a name.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Narration {
    /// The file's name, without `.story`.
    pub name: String,
    /// The story's title.
    pub title: String,
    /// The handout's sections, such as `1.9`. The first states the rule.
    pub sections: Vec<String>,
    /// What the code does without the rule, as a sentence.
    pub mistake: String,
    /// The rule, as a sentence.
    pub rule: String,
    /// The scenes, in the order in which they are played.
    pub scenes: Vec<Scene>,
}

/// The texts of one scene.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Scene {
    /// What happens, in words that are true with the rule and without it.
    pub text: String,
    /// What the reader should predict before seeing this scene without the rule; empty in most
    /// scenes.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub question: String,
    /// What happens in this scene without the rule. It answers the question, if there is one.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub answer: String,
    /// What happens in this scene with the rule; empty in most scenes but the last.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub with_rule: String,
    /// The selectors of the scene's `show:` lines.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub shows: Vec<String>,
}

impl Narration {
    /// Returns how the run with the rule ends, if the author has said so.
    #[doc(hidden)]
    #[must_use]
    pub fn ending(&self) -> Option<&str> {
        let ending = self.scenes.last()?.with_rule.as_str();
        (!ending.is_empty()).then_some(ending)
    }
}

/// What happened in one scene or move, and the state afterwards.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Frame {
    /// The events, in the order in which they happened.
    pub events: Vec<Event>,
    /// All nodes. Events refer to them by index.
    pub nodes: Vec<Node>,
    /// What went wrong, in order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub findings: Vec<Finding>,
    /// What the scene's `show:` lines select. If there is any, a drawing leaves out the events.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub highlights: Vec<Highlight>,
    /// The parties that take part in highlights, but that the player cannot steer.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub outsiders: Vec<Node>,
}

/// One step of a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Event {
    /// The sender, the receiver and the text of a message that arrived.
    Delivered(usize, usize, String),
    /// The sender, receiver and text of a message that was dropped, or whose receiver was down.
    Lost(usize, usize, String),
    /// A timer, an input, a crash or a restart at a node.
    Local(usize, String),
    /// The clock moved by this many milliseconds.
    Waited(u64),
}

/// The state of a node.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Node {
    /// The node's name in the story.
    pub name: String,
    /// Whether the node has crashed. Its facts are then those from before the crash.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_down: bool,
    /// Names and values, such as `role` and `Leader`.
    pub facts: Vec<(String, String)>,
}

/// A way in which a story fails.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Finding {
    /// A guarantee of the protocol is broken. The run goes on, to show the consequences.
    #[serde(deserialize_with = "migrate::broken")]
    Broken {
        /// The name of the guarantee.
        guarantee: String,
        /// How the run breaks it, without a full stop.
        details: String,
    },
    /// An `expect` is false. The run goes on.
    Unmet(String),
    /// A step that only sets the scene has failed, so the run says nothing about the story's rule.
    Stalled(String),
    /// The code has panicked. The text includes the source location.
    Panicked(String),
}

impl Finding {
    /// Whether this finding stops the run.
    #[must_use]
    pub fn ends_the_run(&self) -> bool {
        matches!(self, Self::Stalled(_) | Self::Panicked(_))
    }

    /// Whether it is [`Finding::Broken`].
    #[must_use]
    pub fn is_broken_guarantee(&self) -> bool {
        matches!(self, Self::Broken { .. })
    }

    /// Returns the name of the broken guarantee, if the finding is about one.
    pub fn guarantee(&self) -> Option<&str> {
        match self {
            Self::Broken { guarantee, .. } => Some(guarantee),
            _ => None,
        }
    }
}

/// Returns the first broken guarantee, or else the first finding. A passing run has none.
#[must_use]
pub fn main_finding(frames: &[Frame]) -> Option<&Finding> {
    let all = || frames.iter().flat_map(|frame| &frame.findings);
    all()
        .find(|finding| finding.is_broken_guarantee())
        .or_else(|| all().next())
}

impl Node {
    /// Returns the node's name, followed by `(down)` if it has crashed.
    #[must_use]
    pub fn label(&self) -> String {
        format!("{}{}", self.name, if self.is_down { " (down)" } else { "" })
    }
}
