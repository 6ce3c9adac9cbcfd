//! How Moodle names what it packs:
//! `Ada Example_4711_assignsubmission_file/src/lib.rs`, or the same with `_lib.rs` in place of the
//! folder. Groups stand there like persons, with the group's number.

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
    let (plugin, own_name) = part.split_at(letters.unwrap_or(part.len()));
    if plugin.is_empty() {
        return None;
    }
    let label = &name[..name.len() - own_name.len()];
    let mut claim = match owner.rsplit_once('_').filter(|(_, id)| is_number(id)) {
        Some((title, id)) => Claim::of(label, title, (IdKind::MoodleParticipant, id)),
        // Those without a group hand in together, and there is no number.
        None => Claim {
            label: label.to_owned(),
            title: owner.to_owned(),
            group: Some(owner.to_owned()),
            ..Claim::default()
        },
    };
    // One person may have folders of several kinds.
    claim.key = owner.to_owned();
    claim.own_name = own_name.strip_prefix('_').unwrap_or(own_name).to_owned();
    claim.no_source = match plugin {
        _ if is_feedback => Some("is feedback, not a submission"),
        "onlinetext" => Some("was typed into Moodle's text field and is not a source file"),
        "comments" => Some("holds comments, not source files"),
        _ => None,
    };
    Some(claim)
}
