//! Packs a test's output and its failure record into the single field `TestResult::output`. In
//! JSON, they are separate fields.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use spacetime::failure::Record;

/// Separates the output from the record. It is escaped wherever it occurs in the output.
const SEPARATOR: char = '\u{1e}';

#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(super) struct Parts {
    /// The end of the test's output. Only tests that did not pass have it.
    pub(super) output: Option<String>,
    /// The failure as structured data. The message has the same information as text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) failure: Option<Record>,
}

pub(super) fn join(printed: Option<String>, record: Option<Record>) -> Option<String> {
    let mut joined = printed.map(|text| text.replace(SEPARATOR, "\\u{1e}"));
    if let Some(record) = record {
        let json = serde_json::to_string(&record).expect("a record is JSON");
        *joined.get_or_insert_default() += &format!("{SEPARATOR}{json}");
    }
    joined
}

pub(super) fn split(joined: &Option<String>) -> Parts {
    let Some((printed, json)) = joined.as_ref().and_then(|text| text.split_once(SEPARATOR)) else {
        return Parts {
            output: joined.clone(),
            failure: None,
        };
    };
    Parts {
        output: (!printed.is_empty()).then(|| printed.to_owned()),
        failure: serde_json::from_str(json).ok(),
    }
}

pub(super) fn serialize<S: Serializer>(joined: &Option<String>, to: S) -> Result<S::Ok, S::Error> {
    split(joined).serialize(to)
}

pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Option<String>, D::Error> {
    Parts::deserialize(from).map(|parts| join(parts.output, parts.failure))
}

pub(super) fn printed(joined: &Option<String>) -> &str {
    let joined = joined.as_deref().unwrap_or_default();
    joined.split(SEPARATOR).next().unwrap_or_default()
}
