//! How Canvas names what it packs: `exampleada_LATE_812_99017_lib.rs`, with the user's number, then
//! the file's; `anon_Ab12X_99017_lib.rs` if the assignment is anonymous.

use super::claim::Claim;
use crate::names::is_number;
use crate::person::IdKind;

const LATE: &str = "LATE";
const ANONYMOUS: &str = "anon";

pub(super) fn read(name: &str) -> Option<Claim> {
    anonymous(name).or_else(|| named(name))
}

fn anonymous(name: &str) -> Option<Claim> {
    let late = name.strip_prefix("LATE_");
    let rest = late.unwrap_or(name).strip_prefix("anon_")?;
    let (code, rest) = rest.split_once('_')?;
    // Codes have letters in them; `anon_812_99017_lib.rs` is somebody whose name is so.
    if is_number(code) || !code.bytes().all(|byte| byte.is_ascii_alphanumeric()) {
        return None;
    }
    let label = name.strip_suffix(rest)?.trim_end_matches('_');
    let id = format!("{ANONYMOUS}_{code}");
    let claim = Claim::of(label, &id, (IdKind::Folder, &id));
    with_file(claim, late.is_some(), rest)
}

fn named(name: &str) -> Option<Claim> {
    // The first number behind the name that a file's number or a typed text follows is the user's. The
    // name may be a number too, or empty.
    let mut at = 0;
    for part in name.split('_') {
        let end = at + part.len();
        if at > 0 && is_number(part) {
            let rest = name.get(end + 1..)?;
            let before = name[..at].trim_end_matches('_');
            let late = before.strip_suffix(LATE);
            let title = late.unwrap_or(before).trim_end_matches('_');
            let claim = Claim::of(&name[..end], title, (IdKind::CanvasUser, part));
            if let Some(claim) = with_file(claim, late.is_some(), rest) {
                return Some(claim);
            }
        }
        at = end + 1;
    }
    None
}

/// Adds what follows the user: the file's number and name, or a text that was typed.
fn with_file(claim: Claim, late: bool, rest: &str) -> Option<Claim> {
    let (own_name, no_source) = match rest {
        "text.html" => (
            rest,
            Some("was typed into Canvas's text field and is not a source file"),
        ),
        "link.html" => (rest, Some("is a link to a web page, not a file")),
        _ => {
            let (number, own_name) = rest.split_once('_')?;
            if !is_number(number) || own_name.is_empty() {
                return None;
            }
            (own_name, None)
        }
    };
    Some(Claim {
        late: Some(late),
        own_name: own_name.to_owned(),
        no_source,
        ..claim
    })
}

/// The name that a file had before Canvas numbered it: `lib-1.rs` was `lib.rs`. Archives keep theirs,
/// since nothing refers to them.
pub(super) fn without_number(name: &str) -> Option<String> {
    let (stem, ending) = name.rsplit_once('.')?;
    let (stem, number) = stem.rsplit_once('-')?;
    let refers = matches!(ending, "rs" | "toml");
    (refers && is_number(number) && !stem.is_empty()).then(|| format!("{stem}.{ending}"))
}
