//! The field `essential_cap`, which limits the points of a submission that breaks an essential
//! rule.
//!
//! Programs build a [`Spec`] with a struct literal, so it cannot gain a field. The value is
//! therefore kept among the spec's tags, where every copy of the spec has it. Only this module
//! knows that.

use std::io;

use serde_json::{Map, Value};

use super::Spec;

/// The start of the tag, which the field's value follows as JSON.
const TAG: &str = "essential_cap=";

impl Spec {
    /// The name of the cap's field in a spec file.
    #[doc(hidden)]
    pub const CAP_FIELD: &str = "essential_cap";

    /// Returns the spec's `essential_cap`, if it sets one.
    #[must_use]
    pub fn essential_cap(&self) -> Option<u32> {
        written_cap(self)?.parse().ok()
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

fn written_cap(spec: &Spec) -> Option<&str> {
    spec.tags.iter().find_map(|tag| tag.strip_prefix(TAG))
}

/// Parses a spec file, which may have the field.
pub(super) fn parse_spec(text: &str) -> io::Result<Spec> {
    let mut fields: Map<String, Value> = crate::json::from_str(text).unwrap_or_default();
    let Some(cap) = fields.remove(Spec::CAP_FIELD) else {
        return crate::json::from_str(text);
    };
    let mut spec: Spec = serde_json::from_value(fields.into())?;
    spec.tags.retain(|tag| !tag.starts_with(TAG));
    if !cap.is_null() {
        spec.tags.push(format!("{TAG}{cap}"));
    }
    Ok(spec)
}

/// Describes what is wrong with the spec's cap, if anything.
pub(super) fn problem(spec: &Spec) -> Option<String> {
    let written = written_cap(spec)?;
    let passing = spec.passing_score;
    let is_valid = spec.essential_cap().is_some_and(|cap| cap < passing);
    (!is_valid).then(|| {
        format!(
            "has an `essential_cap` of {written}; it must be a whole number below the \
             `passing_score` of {passing}, because a submission that breaks an essential rule \
             does not pass"
        )
    })
}

/// Adds the field to the schema that was derived from [`Spec`].
#[cfg(feature = "schema")]
pub(super) fn add_to_schema(schema: &mut schemars::Schema) {
    let properties = schema.get_mut("properties").expect("a spec has fields");
    properties[Spec::CAP_FIELD] = serde_json::json!({
        "description": "The most points that a submission can get if it breaks an essential rule. \
                        It must be below `passing_score`, and is one point below it by default.",
        "type": ["integer", "null"],
        "minimum": 0,
        "maximum": 99
    });
}
