//! Detects the platform from the names in a download.

use jiff::tz::TimeZone;

use super::claim::Claim;
use super::item::Item;
use super::{Platform, blackboard, brightspace, canvas, gradescope, ilias, moodle};

/// The platforms that have a naming scheme, with the most distinctive scheme first.
const SCHEMES: [Platform; 6] = [
    Platform::Moodle,
    Platform::Blackboard,
    Platform::Brightspace,
    Platform::Gradescope,
    Platform::Canvas,
    Platform::Ilias,
];

/// Parses an item's name by the scheme of `platform`. Gradescope's names yield only a label.
pub(super) fn read(platform: Platform, item: &Item, zone: &TimeZone) -> Option<Claim> {
    let name = &*item.name;
    match platform {
        Platform::Moodle => moodle::read(name),
        Platform::Canvas => canvas::read(name),
        Platform::Blackboard => blackboard::read(name, zone),
        Platform::Brightspace => brightspace::read(name, item.is_folder, zone),
        Platform::Ilias => ilias::read(name, item.is_folder),
        Platform::Gradescope if item.is_folder && gradescope::is_submission(name) => Some(Claim {
            label: name.to_owned(),
            key: name.to_owned(),
            ..Claim::default()
        }),
        Platform::Gradescope | Platform::Checkouts | Platform::Plain => None,
    }
}

/// Returns the platform whose scheme matches the most names, unless even more items look like
/// submissions without matching it.
pub(super) fn detect_platform(items: &[Item], zone: &TimeZone) -> Option<Platform> {
    let count = |platform| {
        let agrees = |item: &&Item| read(platform, item, zone).is_some() || is_team(platform, item);
        items.iter().filter(agrees).count()
    };
    // `max_by_key` returns the last maximum, so reversing lets the most distinctive scheme win a
    // tie.
    let (platform, agree) = SCHEMES
        .into_iter()
        .rev()
        .map(|platform| (platform, count(platform)))
        .max_by_key(|(_, agree)| *agree)?;
    let others = items
        .iter()
        .filter(|item| may_be_submission(item) && read(platform, item, zone).is_none())
        .filter(|item| !is_team(platform, item))
        .count();
    (agree > 0 && agree >= others).then_some(platform)
}

/// Checks whether `item` is an ILIAS team folder, such as `Team 12`, with its members' folders.
pub(super) fn is_team(platform: Platform, item: &Item) -> bool {
    let has_number = || {
        let number = item.name.rsplit_once(' ').map(|(_, number)| number);
        number.is_some_and(crate::names::is_number)
    };
    if platform != Platform::Ilias || !item.is_folder || !has_number() {
        return false;
    }
    let members = item.list().unwrap_or_default().items;
    let is_member = |item: &Item| ilias::read(&item.name, true).is_some();
    !members.is_empty() && members.iter().all(is_member)
}

/// The extensions of single-file submissions. Unsupported archives are included so that the grader
/// can tell the student what is wrong.
const EXTENSIONS: [&str; 10] = [
    ".rs", ".zip", ".tar", ".tar.gz", ".tgz", ".7z", ".rar", ".tar.xz", ".tar.bz2", ".gz",
];

/// Strips the extension of a single-file submission. Returns `None` for any other file name.
pub(super) fn stem(name: &str) -> Option<&str> {
    let lower = name.to_ascii_lowercase();
    let extensions = EXTENSIONS
        .iter()
        .filter(|extension| lower.ends_with(**extension));
    let longest = extensions.map(|extension| extension.len()).max()?;
    name.get(..name.len() - longest)
        .filter(|stem| !stem.is_empty())
}

/// Checks whether `item` could be a complete submission.
pub(super) fn may_be_submission(item: &Item) -> bool {
    item.is_folder || stem(&item.name).is_some()
}

/// Strips `prefix` from `name`, ignoring case as code hosts do.
pub(super) fn without_prefix<'a>(name: &'a str, prefix: &str) -> Option<&'a str> {
    let head = name.get(..prefix.len())?;
    let rest = &name[prefix.len()..];
    (head.eq_ignore_ascii_case(prefix) && !rest.is_empty()).then_some(rest)
}
