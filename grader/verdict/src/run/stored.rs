//! How a `TestResult` keeps the record of its failure: in `output`, behind what was printed. JSON has a field for each.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use spacetime::failure::Record;

/// Precedes the record. What was printed never has it.
const SEPARATOR: char = '\u{1e}';

#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(super) struct Parts {
    /// The last part of what the code printed; only for tests that did not pass.
    pub(super) output: Option<String>,
    /// How it failed. The message says the same in sentences.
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
