//! Parses ILIAS's names. Each student has a folder such as `Example_Ada_aexample_6021`, which for
//! team work is inside a folder such as `Team 12`.

use super::claim::Claim;
use crate::names::is_number;
use crate::person::IdKind;

/// The prefixes with which ILIAS marks late files, in English and in transliterated German.
const LATE: [&str; 3] = ["Late Submission", "Verspaetete Abgabe", "Verspatete Abgabe"];

pub(super) fn read(name: &str, is_folder: bool) -> Option<Claim> {
    let (owner, number) = name.rsplit_once('_')?;
    // Browsers and ILIAS append ` (1)` to duplicate folder names.
    let number = number.split(" (").next().unwrap_or(number);
    let parts: Vec<&str> = owner.split('_').collect();
    if !is_folder || !is_number(number) || parts.len() < 3 {
        return None;
    }
    let login = parts[parts.len() - 1];
    let last = parts[0];
    let first = parts[1..parts.len() - 1].join(" ");
    let mut claim = Claim::individual(name, &format!("{first} {last}"), (IdKind::Username, login));
    claim.ends_in_username = Some(owner.to_owned());
    Some(claim)
}

/// Strips the prefix of a late file. Returns `None` if there is none.
pub(super) fn without_late(name: &str) -> Option<&str> {
    let (mark, original_name) = name.split_once(" - ")?;
    LATE.iter()
        .any(|late| late.eq_ignore_ascii_case(mark))
        .then_some(original_name)
}

/// Returns a file's original name and the number of its upload. ILIAS keeps repeated uploads as
/// `lib.rs`, `lib (1).rs` and so on. If it does not allow the file type, it uses `librs.sec`.
pub(super) fn upload(name: &str) -> (String, u32) {
    let allowed = name.strip_suffix("rs.sec").map(|stem| format!("{stem}.rs"));
    let name = allowed.as_deref().unwrap_or(name);
    let numbered = || {
        let (stem, extension) = name.split_once('.')?;
        let (stem, number) = stem.strip_suffix(')')?.rsplit_once(" (")?;
        Some((format!("{stem}.{extension}"), number.parse().ok()?))
    };
    numbered().unwrap_or_else(|| (name.to_owned(), 0))
}
