//! How Blackboard names what it packs: `HW1_aexample_attempt_2026-10-05-14-03-22_lib.rs`, and beside
//! each attempt a text of the same name without a file's, which tells who it was.

use jiff::civil::DateTime;
use jiff::tz::TimeZone;

use super::claim::Claim;
use super::zone::instant;
use crate::person::IdKind;

const ATTEMPT: &str = "_attempt_";
/// As long as `2026-10-05-14-03-22`.
const TIME: usize = 19;

pub(super) fn read(name: &str, zone: &TimeZone) -> Option<Claim> {
    let (owner, rest) = name.split_once(ATTEMPT)?;
    let time = rest.get(..TIME)?;
    let handed_in_at = instant(DateTime::strptime("%Y-%m-%d-%H-%M-%S", time).ok()?, zone);
    let label = &name[..owner.len() + ATTEMPT.len() + TIME];
    // The assignment's name and the username may both hold the character between them.
    let username = owner.rsplit('_').next().unwrap_or(owner);
    let mut claim = Claim::of(label, username, (IdKind::Username, username));
    claim.ends_in_username = Some(owner.to_owned());
    claim.handed_in_at = handed_in_at;
    claim.own_name = match &rest[TIME..] {
        "" | ".txt" => String::new(),
        own_name => own_name.strip_prefix('_')?.to_owned(),
    };
    Some(claim)
}

/// Name and username from the first line of the text beside an attempt, whatever the language of
/// `Name: Ada Example (aexample)`. `owner` is what the file's name says, and must agree.
pub(super) fn who(text: &str, owner: &str) -> Option<(String, String)> {
    let line = text.trim_start_matches('\u{feff}').lines().next()?.trim();
    let (name, username) = line.strip_suffix(')')?.rsplit_once('(')?;
    let before = owner.strip_suffix(username)?;
    if username.is_empty() || !(before.is_empty() || before.ends_with('_')) {
        return None;
    }
    let name = name.split_once([':', '：']).map_or(name, |(_, name)| name);
    Some((name.trim().to_owned(), username.to_owned()))
}
