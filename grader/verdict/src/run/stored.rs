//! The [`Details`] of a test's result. In JSON, they are separate fields. But other programs
//! construct a [`TestResult`], so it cannot gain fields, and has them all packed into `output`.
//! Nothing outside this module reads or writes that field.

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use spacetime::failure::Record;

use super::result::TestResult;

/// Separates the parts. It is escaped wherever it occurs in the output.
const SEPARATOR: char = '\u{1e}';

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

impl TestResult {
    /// Returns the end of the test's output. This is empty for a test that passed.
    #[must_use]
    pub fn printed(&self) -> &str {
        let joined = self.output.as_deref().unwrap_or_default();
        joined.split(SEPARATOR).next().unwrap_or_default()
    }

    pub(crate) fn details(&self) -> Details {
        split(&self.output)
    }

    pub(crate) fn update_details(&mut self, update: impl FnOnce(&mut Details)) {
        let mut details = self.details();
        update(&mut details);
        self.output = join(details);
    }

    /// Changes the record of the test's failure, if it has one.
    pub(crate) fn update_failure(&mut self, update: impl FnOnce(&mut Record)) {
        self.update_details(|details| {
            if let Some(record) = &mut details.failure {
                update(record);
            }
        });
    }
}

fn join(parts: Details) -> Option<String> {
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

fn split(joined: &Option<String>) -> Details {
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
