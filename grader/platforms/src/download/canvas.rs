//! Parses Canvas's file names. In `exampleada_LATE_812_99017_lib.rs`, the first number identifies
//! the user and the second the file. Anonymous assignments use `anon_Ab12X_99017_lib.rs`.

use super::claim::Claim;
use crate::names::is_number;
use crate::person::IdKind;

const LATE: &str = "LATE";
const ANONYMOUS: &str = "anon";

pub(super) fn read(name: &str) -> Option<Claim> {
    read_anonymous(name).or_else(|| read_named(name))
}

fn read_anonymous(name: &str) -> Option<Claim> {
    let late = name.strip_prefix("LATE_");
    let rest = late.unwrap_or(name).strip_prefix("anon_")?;
    let (code, rest) = rest.split_once('_')?;
    // A code contains letters, so `anon_812_99017_lib.rs` belongs to a student called "anon".
    if is_number(code) || !code.bytes().all(|byte| byte.is_ascii_alphanumeric()) {
        return None;
    }
    let label = name.strip_suffix(rest)?.trim_end_matches('_');
    let id = format!("{ANONYMOUS}_{code}");
    let claim = Claim::individual(label, &id, (IdKind::Folder, &id));
    with_file(claim, late.is_some(), rest)
}

fn read_named(name: &str) -> Option<Claim> {
    // The student's name may be empty or contain numbers. The user id is the first number after it
    // that is followed by a valid file part.
    let mut at = 0;
    for part in name.split('_') {
        let end = at + part.len();
        if at > 0 && is_number(part) {
            let rest = name.get(end + 1..)?;
            let before = name[..at].trim_end_matches('_');
            let late = before.strip_suffix(LATE);
            let title = late.unwrap_or(before).trim_end_matches('_');
            let claim = Claim::individual(&name[..end], title, (IdKind::CanvasUser, part));
            if let Some(claim) = with_file(claim, late.is_some(), rest) {
                return Some(claim);
            }
        }
        at = end + 1;
    }
    None
}

/// Parses the part after the user id: either a file's number and name, or a text or link entry.
fn with_file(claim: Claim, late: bool, rest: &str) -> Option<Claim> {
    let (original_name, skip_reason) = match rest {
        "text.html" => (
            rest,
            Some("was typed into Canvas's text field and is not a source file"),
        ),
        "link.html" => (rest, Some("is a link to a web page, not a file")),
        _ => {
            let (number, original_name) = rest.split_once('_')?;
            if !is_number(number) || original_name.is_empty() {
                return None;
            }
            (original_name, None)
        }
    };
    Some(Claim {
        late: Some(late),
        original_name: original_name.to_owned(),
        skip_reason,
        ..claim
    })
}

/// Removes the number that Canvas adds to a resubmitted file, turning `lib-1.rs` into `lib.rs`.
/// Only the names of sources and manifests matter, so other files give `None`.
pub(super) fn without_number(name: &str) -> Option<String> {
    let (stem, extension) = name.rsplit_once('.')?;
    let (stem, number) = stem.rsplit_once('-')?;
    let name_matters = matches!(extension, "rs" | "toml");
    (name_matters && is_number(number) && !stem.is_empty()).then(|| format!("{stem}.{extension}"))
}
