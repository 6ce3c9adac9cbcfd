//! Detects the platform from the names in a download.

use std::io;

use super::claim::Claim;
use super::item::{Item, Listing};
use super::{Options, Platform, blackboard, brightspace, canvas, gradescope, ilias, moodle};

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
pub(super) fn read(platform: Platform, item: &Item, options: &Options) -> Option<Claim> {
    let name = &*item.name;
    let zone = &options.time_zone;
    match platform {
        Platform::Moodle => moodle::read(name),
        Platform::Canvas => canvas::read(name, &options.students),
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
pub(super) fn detect_platform(items: &[Item], options: &Options) -> Option<Platform> {
    let count = |platform| {
        let agrees =
            |item: &&Item| read(platform, item, options).is_some() || is_team(platform, item);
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
        .filter(|item| may_be_submission(item) && read(platform, item, options).is_none())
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
    let members = list_ilias_folder(item);
    !members.is_empty() && members.iter().all(is_ilias_member)
}

/// Lists a folder of an ILIAS download, with the team members whose names begin with a dot.
pub(super) fn list_ilias_folder(folder: &Item) -> Vec<Item> {
    let listing = folder.list_with(|item| item.is_folder && is_ilias_member(item));
    listing.unwrap_or_default().items
}

pub(super) fn is_ilias_member(item: &Item) -> bool {
    ilias::read(&item.name, true).is_some()
}

/// Lists a folder that may hold submissions. Their names begin with the students', so one may look
/// like a hidden file: a student with a single name often has `.` as the other.
pub(super) fn list_submissions(folder: &Item, options: &Options) -> io::Result<Listing> {
    folder.list_with(|item| {
        let name = &item.name;
        // macOS, editors and office programs keep such files beside the real ones.
        let is_companion = name.starts_with("._")
            || name.starts_with("~$") && stem(name).is_none()
            || name.ends_with('#')
            || [".swp", ".icloud"].iter().any(|end| name.ends_with(end));
        if is_companion && !item.is_folder {
            return false;
        }
        options.names_student(name)
            || SCHEMES.iter().any(|&it| read(it, item, options).is_some())
            || name.starts_with('.') && has_sources(item, 2)
    })
}

/// Checks for a source file or an archive, at most `depth` folders down or in a folder `src`.
pub(super) fn has_sources(item: &Item, depth: usize) -> bool {
    if !item.is_folder {
        return stem(&item.name).is_some();
    }
    let inside = || item.list().unwrap_or_default().items;
    item.name == "src" || depth > 0 && inside().iter().any(|it| has_sources(it, depth - 1))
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
