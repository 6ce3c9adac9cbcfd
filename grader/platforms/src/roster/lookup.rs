//! Finding people on a roster by their ids, and groups by their names.

use std::collections::{BTreeSet, HashMap};

use super::columns::{in_words, plain};
use super::groups::Groups;
use super::{Enrolled, Roster};
use crate::download::{HandIn, Platform};
use crate::names::{disagree, one_form};
use crate::person::{Id, IdKind, Person};

/// A roster, sorted for questions.
pub(super) struct Lookup<'a> {
    roster: &'a Roster,
    by_id: HashMap<&'a Id, BTreeSet<usize>>,
    /// By any id, for names of folders: what these are, nobody says.
    by_text: HashMap<String, BTreeSet<usize>>,
    groups: Groups,
    platform: Platform,
    /// Whether the names in the download are those of groups, and the numbers beside them too.
    is_group_work: bool,
    /// Names that stand for everybody, as in anonymous assignments.
    anonymous: BTreeSet<String>,
    /// Usernames begin here or before: all that stands in front of them is the assignment's name.
    usernames_begin: usize,
}

impl<'a> Lookup<'a> {
    pub(super) fn new(roster: &'a Roster, platform: Platform, hand_ins: &[HandIn]) -> Self {
        let mut by_id: HashMap<&Id, BTreeSet<usize>> = HashMap::new();
        let mut by_text: HashMap<String, BTreeSet<usize>> = HashMap::new();
        let mut groups = Groups::default();
        for (at, enrolled) in roster.people.iter().enumerate() {
            for id in &enrolled.person.ids {
                by_id.entry(id).or_default().insert(at);
                // Platforms' own numbers are no names for folders, and may be somebody's else.
                if !matches!(id.kind, IdKind::MoodleParticipant | IdKind::CanvasUser) {
                    let text = id.text.to_lowercase();
                    by_text.entry(text).or_default().insert(at);
                }
            }
            if let Some(group) = &enrolled.group {
                groups.add(group, at);
            }
        }
        let mut titles: HashMap<String, usize> = HashMap::new();
        for hand_in in hand_ins {
            *titles.entry(plain(&hand_in.title)).or_default() += 1;
        }
        let named = titles.keys().filter(|title| groups.has(title));
        let is_group_work = platform == Platform::Moodle && named.count() * 2 > titles.len();
        let repeated = titles.into_iter().filter(|(_, times)| *times > 1);
        let word = roster.participant.as_deref().map(plain);
        Self {
            roster,
            by_id,
            by_text,
            groups,
            platform,
            is_group_work,
            anonymous: repeated.map(|(title, _)| title).chain(word).collect(),
            usernames_begin: match platform {
                Platform::Blackboard => same_begin(hand_ins),
                _ => usize::MAX,
            },
        }
    }

    /// Who handed in, by their places on the roster, and those whom it does not know.
    pub(super) fn members(
        &self,
        hand_in: &HandIn,
    ) -> Result<(BTreeSet<usize>, Vec<Person>), String> {
        if self.is_group_work || hand_in.group.is_some() {
            let group = hand_in.group.as_deref().unwrap_or(&hand_in.title);
            if let Some(members) = self.groups.members(group) {
                return Ok((members.clone(), Vec::new()));
            }
            if hand_in.members.is_empty() || self.is_group_work {
                return Err(format!(
                    "no student on the roster is in the group `{group}`"
                ));
            }
        }
        let mut found = BTreeSet::new();
        let mut unknown = Vec::new();
        let mut reasons = Vec::new();
        let place = Person {
            name: hand_in.label.clone(),
            ids: vec![Id::new(IdKind::Folder, &hand_in.label)],
        };
        let members = match &*hand_in.members {
            [] => std::slice::from_ref(&place),
            members => members,
        };
        for member in members {
            match self.find(member, hand_in) {
                Ok(people) => found.extend(people),
                Err(why) => {
                    reasons.push(why);
                    unknown.push(member.clone());
                }
            }
        }
        if found.is_empty() && self.is_hidden(hand_in) {
            return Ok((found, unknown));
        }
        if found.is_empty() {
            return Err(reasons.swap_remove(0));
        }
        self.with_group(&mut found, hand_in);
        Ok((found, unknown))
    }

    /// Whether Canvas hides whose hand-in this is, also from the roster.
    fn is_hidden(&self, hand_in: &HandIn) -> bool {
        self.platform == Platform::Canvas
            && hand_in
                .members
                .iter()
                .flat_map(|member| &member.ids)
                .all(|id| id.kind == IdKind::Folder)
    }

    /// Whether this is a group's hand-in, and the roster does not say who is in the group.
    pub(super) fn misses_members(&self, hand_in: &HandIn, members: &BTreeSet<usize>) -> bool {
        let people = || members.iter().map(|&at| &self.roster.people[at]);
        if people().any(|enrolled| enrolled.group.is_some()) || members.len() > 1 {
            return false;
        }
        let is_name = |name: &str| {
            // `exampleada` is Ada Example; accents may be left out.
            let letters = |text: &str, keep: &dyn Fn(&char) -> bool| {
                let mut letters: Vec<char> = plain(text).chars().filter(keep).collect();
                letters.sort_unstable();
                letters
            };
            [
                &(|_: &char| true) as &dyn Fn(&char) -> bool,
                &char::is_ascii,
            ]
            .iter()
            .any(|keep| letters(name, keep) == letters(&hand_in.title, keep))
        };
        match self.platform {
            Platform::Canvas => people().any(|enrolled| {
                let name = &enrolled.person.name;
                disagree(&hand_in.title, name) && !is_name(name)
            }),
            Platform::Ilias => hand_in.group.is_some(),
            _ => false,
        }
    }

    /// Adds the group of somebody whose group's name the download gives in place of their own.
    fn with_group(&self, found: &mut BTreeSet<usize>, hand_in: &HandIn) {
        let title = plain(&hand_in.title);
        let first = found.first().map(|&at| &self.roster.people[at]);
        let is_group = first.is_some_and(|first| {
            let group = first.group.as_deref().map(plain);
            group.is_some_and(|group| group == title) && plain(&first.person.name) != title
        });
        if is_group && let Some(group) = self.groups.members(&hand_in.title) {
            found.extend(group);
        } else if hand_in.group.is_some()
            // The platform's own name for a team: the roster has another.
            && let Some(group) = first.and_then(|first| first.group.as_deref())
            && let Some(group) = self.groups.members(group)
        {
            found.extend(group);
        }
    }

    fn find(&self, member: &Person, hand_in: &HandIn) -> Result<BTreeSet<usize>, String> {
        let mut found = BTreeSet::new();
        for id in &member.ids {
            found.extend(self.with_id(id, hand_in.ends_in_username.as_deref()));
        }
        let Some(&first) = found.first() else {
            return Err(self.nobody(member));
        };
        let names = || -> Vec<String> {
            let people = found.iter().map(|&at| &self.roster.people[at].person);
            people.map(|person| person.name.clone()).collect()
        };
        let shares = member.ids.iter().any(|id| self.is_of_group(id, &found));
        if found.len() > 1 && !shares {
            let ids: Vec<String> = member.ids.iter().map(|id| format!("`{id}`")).collect();
            let names = names().join(" and ");
            return Err(format!("{} matches {names}", ids.join(", ")));
        }
        let person = &self.roster.people[first].person;
        if self.platform == Platform::Moodle && self.disagree(&hand_in.title, &person.name) {
            return Err(format!(
                "the download says `{}`, and the roster says that participant {} is {}: if this is group \
                 work, a column `group` must name the group; otherwise the roster belongs to another \
                 assignment",
                hand_in.title, member.ids[0], person.name
            ));
        }
        Ok(found)
    }

    /// Whether an id stands for several people: a folder that is listed for each of them, or a group.
    fn is_of_group(&self, id: &Id, people: &BTreeSet<usize>) -> bool {
        let is = |found: Option<&BTreeSet<usize>>| found == Some(people);
        match id.kind {
            IdKind::Folder => is(self.by_id.get(id)) || is(self.groups.members(&id.text)),
            IdKind::GitLogin => is(self.groups.members(&id.text)),
            _ => false,
        }
    }

    fn with_id(&self, id: &Id, ends_in_username: Option<&str>) -> BTreeSet<usize> {
        let exact = |id: &Id| self.by_id.get(id).cloned().unwrap_or_default();
        match (id.kind, ends_in_username) {
            (IdKind::Username, Some(text)) => {
                let separators = text.match_indices('_').map(|(at, _)| at + 1);
                std::iter::once(0)
                    .chain(separators)
                    .filter(|at| *at <= self.usernames_begin)
                    .flat_map(|at| self.with_id(&Id::new(IdKind::Username, &text[at..]), None))
                    .collect()
            }
            (IdKind::Username, None) => {
                let found = exact(id);
                // Many universities let people log in with their number.
                let number = Id::new(IdKind::StudentNumber, &id.text);
                if found.is_empty() {
                    exact(&number)
                } else {
                    found
                }
            }
            (IdKind::Folder, _) => {
                let found = exact(id);
                let text = one_form(&id.text).to_lowercase();
                // Gradescope's list has the number alone.
                let number = text.strip_prefix("submission_").unwrap_or(&text);
                let found = if found.is_empty() {
                    exact(&Id::new(IdKind::Folder, number))
                } else {
                    found
                };
                if !found.is_empty() {
                    return found;
                }
                let by_text = self
                    .by_text
                    .get(&text)
                    .or_else(|| self.groups.members(&text));
                by_text.cloned().unwrap_or_default()
            }
            (IdKind::GitLogin, _) => {
                // A repository may be a group's, and is then named after it.
                let found = exact(id);
                let group = || self.groups.members(&id.text).cloned();
                if found.is_empty() {
                    group().unwrap_or_default()
                } else {
                    found
                }
            }
            _ => exact(id),
        }
    }

    /// Whether the download and the roster name two different persons.
    fn disagree(&self, title: &str, name: &str) -> bool {
        !self.anonymous.contains(&plain(title)) && disagree(title, name)
    }

    /// Why nobody was found, with the most likely mistake.
    fn nobody(&self, member: &Person) -> String {
        let ids: Vec<String> = member
            .ids
            .iter()
            .map(|id| format!("the {} `{id}`", in_words(id.kind)))
            .collect();
        let why = format!("no student on the roster has {}", ids.join(" or "));
        let zeros = |text: &str| text.trim_start_matches('0').to_owned();
        let without_zeros = member.ids.iter().find_map(|id| {
            let people = self
                .roster
                .people
                .iter()
                .flat_map(|enrolled| &enrolled.person.ids);
            let mut same =
                people.filter(|other| other.kind == id.kind || id.kind == IdKind::Folder);
            same.find(|other| other.text != id.text && zeros(&other.text) == zeros(&id.text))
        });
        if let Some(other) = without_zeros {
            return format!(
                "{why}, but one has `{other}`: has a spreadsheet dropped the leading zeros?"
            );
        }
        let id = member.ids.first();
        let kind = id.map(|id| id.kind);
        let of_kind =
            |enrolled: &Enrolled| enrolled.person.ids.iter().any(|id| Some(id.kind) == kind);
        if kind == Some(IdKind::Folder) || self.roster.people.iter().any(of_kind) {
            let same = plain(&member.name);
            let mut named = self.roster.people.iter();
            if let Some(same) = named.find(|enrolled| plain(&enrolled.person.name) == same) {
                let name = &same.person.name;
                return format!(
                    "{why}; if the submission is from {name}, enter its folder's name in a column `folder` of the roster"
                );
            }
            return why;
        }
        match kind {
            Some(IdKind::MoodleParticipant) => format!(
                "{why}: only the assignment's grading worksheet has these numbers; download it from Moodle"
            ),
            Some(IdKind::CanvasUser) => {
                format!(
                    "{why}: only Canvas's own gradebook has these numbers; export it from there"
                )
            }
            _ => format!("{why}: it has no column `{}`", kind.map_or("id", in_words)),
        }
    }
}

/// How long the part is that all names have in common, up to a separator.
fn same_begin(hand_ins: &[HandIn]) -> usize {
    let mut texts = hand_ins
        .iter()
        .filter_map(|hand_in| hand_in.ends_in_username.as_deref());
    let first = texts.next().unwrap_or_default();
    let same = texts.fold(first.len(), |same, text| {
        let pairs = first.bytes().zip(text.bytes());
        same.min(pairs.take_while(|(one, other)| one == other).count())
    });
    if same == first.len() {
        return same;
    }
    first.as_bytes()[..same]
        .iter()
        .rposition(|byte| *byte == b'_')
        .map_or(0, |at| at + 1)
}
