//! Brings an instructor's spec from an earlier release into today's form.

use serde_json::{Map, Value, json};

/// Release 0.5.0 also read the cap from a tag that starts like this.
const CAP_TAG: &str = "essential_cap=";

/// Rewrites the `fields` of a spec, before anything else reads them.
pub(super) fn spec(fields: &mut Map<String, Value>) {
    let cap_in = |tag: &Value| tag.as_str()?.strip_prefix(CAP_TAG)?.parse::<u32>().ok();
    if let Some(Value::Array(tags)) = fields.get_mut("tags")
        && let Some(cap) = tags.iter().find_map(cap_in)
    {
        tags.retain(|tag| cap_in(tag).is_none());
        fields.entry("essential_cap").or_insert(json!(cap));
    }
}
