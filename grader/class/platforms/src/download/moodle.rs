//! Parses Moodle's names, such as `Ada Example_4711_assignsubmission_file/src/lib.rs`. In a
//! download without folders, `_lib.rs` follows `file` directly. For group work, the name and number
//! are the group's.

use super::claim::Claim;
use crate::names::is_number;
use crate::person::IdKind;

const SUBMISSION: &str = "_assignsubmission_";
const FEEDBACK: &str = "_assignfeedback_";

pub(super) fn read(name: &str) -> Option<Claim> {
    let (owner, part, is_feedback) = match (name.split_once(SUBMISSION), name.split_once(FEEDBACK))
    {
        (Some((owner, part)), _) => (owner, part, false),
        (None, Some((owner, part))) => (owner, part, true),
        (None, None) => return None,
    };
    let letters = part.find(|letter: char| !letter.is_ascii_alphanumeric());
    let (plugin, original_name) = part.split_at(letters.unwrap_or(part.len()));
    if plugin.is_empty() {
        return None;
    }

    let label = &name[..name.len() - original_name.len()];
    let mut claim = match owner.rsplit_once('_').filter(|(_, id)| is_number(id)) {
        Some((title, id)) => Claim::individual(label, title, (IdKind::MoodleParticipant, id)),
        // Students without a group share a default group, which has no number.
        None => Claim {
            label: label.to_owned(),
            title: owner.to_owned(),
            group: Some(owner.to_owned()),
            ..Claim::default()
        },
    };
    // A student has a folder for each submission plugin, and they all belong together.
    claim.key = owner.to_owned();
    claim.original_name = original_name.trim_prefix('_').to_owned();
    claim.skip_reason = match plugin {
        _ if is_feedback => Some("is feedback, not a submission"),
        "onlinetext" => Some("was typed into Moodle's text field and is not a source file"),
        "comments" => Some("holds comments, not source files"),
        _ => None,
    };
    Some(claim)
}
