//! Parses Blackboard's file names, such as `HW1_aexample_attempt_2026-10-05-14-03-22_lib.rs`.
//!
//! Each attempt also has a receipt that identifies the student. Its name ends in `.txt`, directly
//! after the time.

use jiff::civil::DateTime;
use jiff::tz::TimeZone;

use super::claim::Claim;
use super::zone::instant;
use crate::person::IdKind;

const ATTEMPT: &str = "_attempt_";
const TIME_LEN: usize = "2026-10-05-14-03-22".len();

pub(super) fn read(name: &str, zone: &TimeZone) -> Option<Claim> {
    let (owner, rest) = name.split_once(ATTEMPT)?;
    let time = rest.get(..TIME_LEN)?;
    let handed_in_at = instant(DateTime::strptime("%Y-%m-%d-%H-%M-%S", time).ok()?, zone);
    let label = &name[..owner.len() + ATTEMPT.len() + TIME_LEN];
    // This is only a guess, because both the assignment's name and the username may contain `_`.
    let username = owner.rsplit('_').next().unwrap_or(owner);
    let mut claim = Claim::individual(label, username, (IdKind::Username, username));
    claim.ends_in_username = Some(owner.to_owned());
    claim.handed_in_at = handed_in_at;
    claim.original_name = match &rest[TIME_LEN..] {
        "" | ".txt" => String::new(),
        original_name => original_name.strip_prefix('_')?.to_owned(),
    };
    Some(claim)
}

/// Parses the name and username from a receipt's first line, which is
/// `Name: Ada Example (aexample)` in English. Returns `None` unless `owner`, the start of the file
/// name, ends in that username.
pub(super) fn parse_receipt(text: &str, owner: &str) -> Option<(String, String)> {
    let line = text.trim_start_matches('\u{feff}').lines().next()?.trim();
    let (name, username) = line.strip_suffix(')')?.rsplit_once('(')?;
    let before = owner.strip_suffix(username)?;
    if username.is_empty() || !(before.is_empty() || before.ends_with('_')) {
        return None;
    }
    let name = name.split_once([':', '：']).map_or(name, |(_, name)| name);
    Some((name.trim().to_owned(), username.to_owned()))
}
