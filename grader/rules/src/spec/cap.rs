//! The field `essential_cap`, which limits the points of a submission that breaks an essential
//! rule.
//!
//! Programs build a [`Spec`] with a struct literal, so it cannot gain a field. In memory, the cap
//! therefore follows the spec's tags, where every copy of the spec has it. In JSON, it is a field
//! of its own. Release 0.5.0 wrote it among the tags, so that form is still read.

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::Spec;

/// The start of the tag that holds the cap.
const TAG: &str = "essential_cap=";

impl Spec {
    /// Returns the spec's `essential_cap`, if it sets one.
    #[must_use]
    pub fn essential_cap(&self) -> Option<u32> {
        self.tags.iter().find_map(|tag| cap_in(tag))
    }

    /// Returns the most points that a submission can get if it breaks an essential rule. This is
    /// the [`essential_cap`](Self::essential_cap), or else one point below the passing score.
    #[doc(hidden)]
    #[must_use]
    pub fn max_points_with_broken_rule(&self) -> u32 {
        let highest = self.passing_score.saturating_sub(1);
        self.essential_cap().unwrap_or(highest).min(highest)
    }
}

fn cap_in(tag: &str) -> Option<u32> {
    tag.strip_prefix(TAG)?.parse().ok()
}

#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(super) struct Fields {
    /// Keywords that describe the exercise. The tag `shared-nothing` also makes the policy refuse
    /// `static`.
    #[serde(default)]
    tags: Vec<String>,
    /// The most points that a submission can get if it breaks an essential rule. It must be below
    /// `passing_score`, and is one point below it by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(range(max = 99)))]
    essential_cap: Option<u32>,
}

pub(super) fn serialize<S: Serializer>(tags: &[String], to: S) -> Result<S::Ok, S::Error> {
    let keywords = tags.iter().filter(|tag| cap_in(tag).is_none());
    let fields = Fields {
        tags: keywords.cloned().collect(),
        essential_cap: tags.iter().find_map(|tag| cap_in(tag)),
    };
    fields.serialize(to)
}

pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<String>, D::Error> {
    let mut fields = Fields::deserialize(from)?;
    if let Some(cap) = fields.essential_cap {
        fields.tags.retain(|tag| cap_in(tag).is_none());
        fields.tags.push(format!("{TAG}{cap}"));
    }
    Ok(fields.tags)
}

/// Describes what is wrong with the spec's cap, if anything.
pub(super) fn problem(spec: &Spec) -> Option<String> {
    let passing = spec.passing_score;
    let cap = spec.essential_cap().filter(|cap| *cap >= passing)?;
    Some(format!(
        "has an `essential_cap` of {cap}; it must be below the `passing_score` of {passing}, \
         because a submission that breaks an essential rule does not pass"
    ))
}
