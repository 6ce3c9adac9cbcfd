//! How ILIAS names what it packs: a folder `Example_Ada_aexample_6021` for each person, for team work
//! inside a folder such as `Team 12`.

use super::claim::Claim;
use crate::names::is_number;
use crate::person::IdKind;

/// What ILIAS writes in front of the names of late files, in some languages and without accents.
const LATE: [&str; 3] = ["Late Submission", "Verspaetete Abgabe", "Verspatete Abgabe"];

pub(super) fn read(name: &str, is_folder: bool) -> Option<Claim> {
    let (owner, number) = name.rsplit_once('_')?;
    // Browsers and ILIAS number folders of equal names.
    let number = number.split(" (").next().unwrap_or(number);
    let parts: Vec<&str> = owner.split('_').collect();
    if !is_folder || !is_number(number) || parts.len() < 3 {
        return None;
    }
    let login = parts[parts.len() - 1];
    let (last, first) = (parts[0], parts[1..parts.len() - 1].join(" "));
    let mut claim = Claim::of(name, &format!("{first} {last}"), (IdKind::Username, login));
    claim.ends_in_username = Some(owner.to_owned());
    Some(claim)
}

/// The name that a file had before ILIAS marked it as late.
pub(super) fn without_late(name: &str) -> Option<&str> {
    let (mark, own_name) = name.split_once(" - ")?;
    LATE.iter()
        .any(|late| late.eq_ignore_ascii_case(mark))
        .then_some(own_name)
}

/// The name that a file had when it was uploaded, and which of several uploads it is. ILIAS keeps all as
/// `lib.rs`, `lib (1).rs` and so on, and calls a kind of file that it does not allow `librs.sec`.
pub(super) fn upload(name: &str) -> (String, u32) {
    let allowed = name.strip_suffix("rs.sec").map(|stem| format!("{stem}.rs"));
    let name = allowed.as_deref().unwrap_or(name);
    let numbered = || {
        let (stem, ending) = name.split_once('.')?;
        let (stem, number) = stem.strip_suffix(')')?.rsplit_once(" (")?;
        Some((format!("{stem}.{ending}"), number.parse().ok()?))
    };
    numbered().unwrap_or_else(|| (name.to_owned(), 0))
}
