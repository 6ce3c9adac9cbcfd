//! Which platform's form the names of a download have.

use jiff::tz::TimeZone;

use super::claim::Claim;
use super::item::Item;
use super::{Platform, blackboard, brightspace, canvas, gradescope, ilias, moodle};

/// Platforms that are known by their names, the most certain first.
const NAMED: [Platform; 6] = [
    Platform::Moodle,
    Platform::Blackboard,
    Platform::Brightspace,
    Platform::Gradescope,
    Platform::Canvas,
    Platform::Ilias,
];

/// What a platform says with a name. Gradescope's names say nothing but that they are its own.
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

/// The platform that most names agree on, if they are not outnumbered by hand-ins of another form.
pub(super) fn of(items: &[Item], zone: &TimeZone) -> Option<Platform> {
    let count = |platform| {
        let agrees = |item: &&Item| read(platform, item, zone).is_some() || is_team(platform, item);
        items.iter().filter(agrees).count()
    };
    // Of equals the last wins, so the most certain goes last.
    let (platform, agree) = NAMED
        .into_iter()
        .rev()
        .map(|platform| (platform, count(platform)))
        .max_by_key(|(_, agree)| *agree)?;
    let others = items
        .iter()
        .filter(|item| may_be_hand_in(item) && read(platform, item, zone).is_none())
        .filter(|item| !is_team(platform, item))
        .count();
    (agree > 0 && agree >= others).then_some(platform)
}

/// Whether a folder is called like a team of ILIAS and holds folders of its members.
pub(super) fn is_team(platform: Platform, item: &Item) -> bool {
    let has_number = || {
        let number = item.name.rsplit_once(' ').map(|(_, number)| number);
        number.is_some_and(crate::names::is_number)
    };
    platform == Platform::Ilias && item.is_folder && has_number() && {
        let inside = item.inside().unwrap_or_default().items;
        !inside.is_empty()
            && inside
                .iter()
                .all(|item| ilias::read(&item.name, true).is_some())
    }
}

/// The endings of what students hand in as one file. Not all of these can be opened: the grader tells
/// the student so.
const HAND_INS: [&str; 10] = [
    ".rs", ".zip", ".tar", ".tar.gz", ".tgz", ".7z", ".rar", ".tar.xz", ".tar.bz2", ".gz",
];

/// The name without the ending of a hand-in in one file.
pub(super) fn stem(name: &str) -> Option<&str> {
    let lower = name.to_ascii_lowercase();
    let endings = HAND_INS.iter().filter(|ending| lower.ends_with(**ending));
    let longest = endings.map(|ending| ending.len()).max()?;
    name.get(..name.len() - longest)
        .filter(|stem| !stem.is_empty())
}

/// Whether something could be all that one student handed in.
pub(super) fn may_be_hand_in(item: &Item) -> bool {
    item.is_folder || stem(&item.name).is_some()
}

/// What follows the prefix in a name. Code hosts do not tell capitals apart.
pub(super) fn without_prefix<'a>(name: &'a str, prefix: &str) -> Option<&'a str> {
    let begin = name.get(..prefix.len())?;
    let rest = &name[prefix.len()..];
    (begin.eq_ignore_ascii_case(prefix) && !rest.is_empty()).then_some(rest)
}
