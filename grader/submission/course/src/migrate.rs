//! Brings an instructor's spec from an earlier release into today's form.

use formats::spec::Spec;
use serde_json::{Map, Value, json};

/// Release 0.5.0 also read the cap from a tag that starts like this.
const CAP_TAG: &str = "essential_cap=";
/// Up to release 0.6.0, this test of the syllabus's replication manager had a criterion of its own.
const TCP_TEST: &str = "managers::the_manager_uses_tcp";
const TCP_CRITERION: &str = "tcp";

/// Rewrites the `fields` of a spec that changes the `course`'s, before anything else reads them.
pub(super) fn spec(fields: &mut Map<String, Value>, course: &Spec) {
    move_cap(fields);
    if course.criterion_of(TCP_TEST).is_some()
        && let Some(criteria) = fields.get_mut("criteria")
    {
        settle_tcp(criteria);
    }
}

fn move_cap(fields: &mut Map<String, Value>) {
    let cap_in = |tag: &Value| tag.as_str()?.strip_prefix(CAP_TAG)?.parse::<u32>().ok();
    if let Some(Value::Array(tags)) = fields.get_mut("tags")
        && let Some(cap) = tags.iter().find_map(cap_in)
    {
        tags.retain(|tag| cap_in(tag).is_none());
        fields.entry("essential_cap").or_insert(json!(cap));
    }
}

/// Completes a criterion `tcp` that has points, so that it keeps them. One without points is
/// removed, because that was the default, and must not waive what is now an essential rule.
fn settle_tcp(criteria: &mut Value) {
    match criteria {
        Value::Object(changes) => {
            changes.retain(|name, change| name != TCP_CRITERION || complete_tcp(change));
        }
        Value::Array(list) => list.retain_mut(|it| it["name"] != TCP_CRITERION || complete_tcp(it)),
        _ => {}
    }
}

/// Fills in the fields that a `change` of `tcp` leaves out. Returns whether it has points.
fn complete_tcp(change: &mut Value) -> bool {
    let mut criterion = json!({
        "points": 0,
        "category": "Core",
        "given": "A started node, with a listener at the address of its peer.",
        "expect": "The node connects to its peer.",
        "hints": ["Implement `ReplicationClient` over TCP."],
        "passage": "1.1 Reaching the other nodes",
        "concepts": [],
        "credit": "proportional",
        "tests": [TCP_TEST],
    });
    match change.take() {
        Value::Object(fields) => {
            for (field, value) in fields {
                criterion[field] = value;
            }
        }
        points => criterion["points"] = points,
    }
    *change = criterion;
    change["points"] != 0
}
