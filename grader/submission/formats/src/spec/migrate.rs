//! Reads the policy's settings from a spec that has them as tags, as releases up to 0.6.0 did.

use super::Spec;

pub(super) fn move_tags_to_fields(spec: &mut Spec) {
    for (tag, field) in [
        ("shared-nothing", &mut spec.shared_nothing),
        ("thread-names", &mut spec.thread_names),
    ] {
        *field |= spec.tags.iter().any(|other| other == tag);
        spec.tags.retain(|other| other != tag);
    }
}
