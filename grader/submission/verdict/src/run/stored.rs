//! The [`Details`] of a test's result. In JSON, they are separate fields. But other programs
//! construct a `TestResult`, so it cannot gain fields, and has them all packed into `output`.
//! The grader reads and writes that field only through the methods of `TestResult`.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use spacetime::failure::Record;

/// Separates the parts. It is escaped wherever it occurs in the output.
pub(super) const SEPARATOR: char = '\u{1e}';

#[derive(Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct Details {
    /// The end of the test's output. Only tests that did not pass have it.
    pub(crate) output: Option<String>,
    /// The failure as structured data. The message has the same information as text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) failure: Option<Record>,
    /// The essential rules that could not be shown to hold, because this test did not finish its
    /// checks. A rule in the verdict's `broken_rules` is not listed. For a test that failed
    /// because of unfinished work, or a submission without points, rules are listed only if the cap
    /// lowers the points.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) unproven_rules: Vec<String>,
}

pub(super) fn join(parts: Details) -> Option<String> {
    let mut joined = parts.output.map(|text| text.replace(SEPARATOR, "\\u{1e}"));
    if parts.failure.is_some() || !parts.unproven_rules.is_empty() {
        let json = serde_json::to_string(&parts.failure).expect("a record is JSON");
        *joined.get_or_insert_default() += &format!("{SEPARATOR}{json}");
    }
    if !parts.unproven_rules.is_empty() {
        let json = serde_json::to_string(&parts.unproven_rules).expect("texts are JSON");
        *joined.get_or_insert_default() += &format!("{SEPARATOR}{json}");
    }
    joined
}

pub(super) fn split(joined: &Option<String>) -> Details {
    let Some((printed, json)) = joined.as_ref().and_then(|text| text.split_once(SEPARATOR)) else {
        return Details {
            output: joined.clone(),
            ..Details::default()
        };
    };
    let (failure, rules) = json.split_once(SEPARATOR).unwrap_or((json, "[]"));
    Details {
        output: (!printed.is_empty()).then(|| printed.to_owned()),
        failure: serde_json::from_str(failure).ok(),
        unproven_rules: serde_json::from_str(rules).unwrap_or_default(),
    }
}

pub(super) fn serialize<S: Serializer>(joined: &Option<String>, to: S) -> Result<S::Ok, S::Error> {
    split(joined).serialize(to)
}

pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Option<String>, D::Error> {
    Details::deserialize(from).map(join)
}
