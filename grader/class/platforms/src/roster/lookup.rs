//! Finds the students of a submission on the roster.

use std::collections::{BTreeSet, HashMap};

use super::Roster;
use super::columns::{kind_name, simplify};
use super::groups::Groups;
use crate::download::{HandIn, Platform};
use crate::names::{disagree, is_number, normalize};
use crate::person::{Id, IdKind, Person};

/// An index of a roster for one download. Students are represented by their roster positions.
pub(super) struct Lookup<'a> {
    roster: &'a Roster,
    by_id: HashMap<&'a Id, BTreeSet<usize>>,
    /// The ids regardless of kind, because a folder may be named after any of them.
    by_text: HashMap<String, BTreeSet<usize>>,
    /// The owners of the folders and repositories that the roster names, in lower case.
    by_place: HashMap<String, BTreeSet<usize>>,
    /// The ids by their text without leading zeros.
    by_unpadded: HashMap<&'a str, Vec<&'a Id>>,
    /// The students' names by their simplified spelling, which only messages use.
    names: HashMap<String, &'a str>,
    /// The kinds of id that the roster has.
    kinds: BTreeSet<IdKind>,
    groups: Groups,
    platform: Platform,
    /// Whether the names and numbers in the download belong to groups.
    is_group_work: bool,
    /// The placeholder names that many students share, as in anonymous assignments.
    anonymous: BTreeSet<String>,
    /// The last offset at which a username can start. In Blackboard's file names, only the
    /// assignment's name precedes it.
    max_username_start: usize,
}

impl<'a> Lookup<'a> {
    pub(super) fn new(roster: &'a Roster, platform: Platform, submissions: &[HandIn]) -> Self {
        let mut by_id: HashMap<&Id, BTreeSet<usize>> = HashMap::new();
        let mut by_text: HashMap<String, BTreeSet<usize>> = HashMap::new();
        let mut by_place: HashMap<String, BTreeSet<usize>> = HashMap::new();
        let mut by_unpadded: HashMap<&str, Vec<&Id>> = HashMap::new();
        let mut names: HashMap<String, &str> = HashMap::new();
        let mut kinds = BTreeSet::new();
        let mut groups = Groups::default();
        for (at, enrolled) in roster.people.iter().enumerate() {
            let name = enrolled.person.name.as_str();
            names.entry(simplify(name)).or_insert(name);
            let folder = enrolled.person.id(IdKind::Folder).map(|id| &id.text);
            for place in folder.into_iter().chain(&enrolled.repository) {
                by_place.entry(place.to_lowercase()).or_default().insert(at);
            }
            for id in &enrolled.person.ids {
                by_id.entry(id).or_default().insert(at);
                let unpadded = id.text.trim_start_matches('0');
                by_unpadded.entry(unpadded).or_default().push(id);
                kinds.insert(id.kind);
                // Folders are not named after a platform's internal numbers, which could also
                // collide with another student's id.
                if !matches!(id.kind, IdKind::MoodleParticipant | IdKind::CanvasUser) {
                    let text = id.text.to_lowercase();
                    by_text.entry(text).or_default().insert(at);
                }
            }
            if let Some(group) = &enrolled.group {
                groups.add(group, at);
            }
        }

        // The names in the download show whether the assignment is for groups, or anonymous.
        let mut titles: HashMap<String, usize> = HashMap::new();
        for submission in submissions {
            *titles.entry(simplify(&submission.title)).or_default() += 1;
        }
        titles.remove("");
        let named = titles.keys().filter(|title| groups.has(title));
        let is_group_work = platform == Platform::Moodle && named.count() * 2 > titles.len();
        let repeated = titles.into_iter().filter(|(_, times)| *times > 1);
        let word = roster.participant.as_deref().map(simplify);
        Self {
            roster,
            by_id,
            by_text,
            by_place,
            by_unpadded,
            names,
            kinds,
            groups,
            platform,
            is_group_work,
            anonymous: repeated.map(|(title, _)| title).chain(word).collect(),
            max_username_start: match platform {
                Platform::Blackboard => common_prefix_len(submissions),
                _ => usize::MAX,
            },
        }
    }

    /// Returns the roster positions of a submission's members, and the members who are not on the
    /// roster. The error explains why none could be identified.
    pub(super) fn members(
        &self,
        submission: &HandIn,
    ) -> Result<(BTreeSet<usize>, Vec<Person>), String> {
        if let Some(owners) = self.stated_owners(submission) {
            return Ok((owners.clone(), Vec::new()));
        }
        if self.is_group_work && !submission.title.is_empty() || submission.group.is_some() {
            let group = submission.group.as_deref().unwrap_or(&submission.title);
            if let Some(members) = self.groups.members(group) {
                return Ok((members.clone(), Vec::new()));
            }
            if submission.members.is_empty() || self.is_group_work {
                return Err(format!(
                    "no student on the roster is in the group `{group}`"
                ));
            }
        }

        // Look up each member. If the download names none, try the folder's name as an id.
        let mut found = BTreeSet::new();
        let mut unknown = Vec::new();
        let mut reasons = Vec::new();
        let folder_owner = Person {
            name: submission.stem().to_owned(),
            ids: vec![Id::new(IdKind::Folder, submission.stem())],
        };
        let members = match &*submission.members {
            [] => std::slice::from_ref(&folder_owner),
            members => members,
        };
        for member in members {
            match self.find(member, submission) {
                Ok(people) => found.extend(people),
                Err(why) => {
                    reasons.push(why);
                    unknown.push(member.clone());
                }
            }
        }

        if found.is_empty() && self.is_hidden(submission) {
            return Ok((found, unknown));
        }
        if found.is_empty() {
            return Err(reasons.swap_remove(0));
        }
        self.add_group_members(&mut found, submission);
        Ok((found, unknown))
    }

    /// Returns the students for whom the roster names this very folder or repository.
    pub(super) fn stated_owners(&self, submission: &HandIn) -> Option<&BTreeSet<usize>> {
        let names = [&submission.label, submission.stem()];
        let mut names = names.iter().map(|name| normalize(name).to_lowercase());
        names.find_map(|name| self.by_place.get(&name))
    }

    /// Returns the students whose second repository this may be. If `hw1-ada` exists already,
    /// some tools create `hw1-ada-1`.
    pub(super) fn owners_without_number(&self, submission: &HandIn) -> BTreeSet<usize> {
        let ids = submission.members.iter().flat_map(|member| &member.ids);
        let logins = ids.filter(|id| matches!(id.kind, IdKind::GitLogin | IdKind::Folder));
        let logins = logins.filter_map(|id| id.text.rsplit_once('-'));
        logins
            .filter(|(_, number)| is_number(number))
            .flat_map(|(login, _)| self.with_id(&Id::new(IdKind::GitLogin, login), None))
            .collect()
    }

    /// Checks for an anonymous Canvas submission, which has a code instead of a user number.
    fn is_hidden(&self, submission: &HandIn) -> bool {
        self.platform == Platform::Canvas
            && !submission.members.is_empty()
            && submission
                .members
                .iter()
                .flat_map(|member| &member.ids)
                .all(|id| id.kind == IdKind::Folder)
    }

    /// Whether this is a group's submission, and the roster does not say who is in the group.
    pub(super) fn misses_members(&self, submission: &HandIn, members: &BTreeSet<usize>) -> bool {
        let people = || members.iter().map(|&at| &self.roster.people[at]);
        if people().any(|enrolled| enrolled.group.is_some()) || members.len() > 1 {
            return false;
        }
        let is_name = |name: &str| {
            // Canvas writes Ada Example as `exampleada`, and may drop accented letters.
            let letters = |text: &str| {
                let mut letters: Vec<char> =
                    simplify(text).chars().filter(char::is_ascii).collect();
                letters.sort_unstable();
                letters
            };
            letters(name) == letters(&submission.title)
        };
        match self.platform {
            Platform::Canvas => people().any(|enrolled| {
                let name = &enrolled.person.name;
                disagree(&submission.title, name) && !is_name(name)
            }),
            Platform::Ilias => submission.group.is_some(),
            _ => false,
        }
    }

    /// Adds the rest of a student's group to `found`, if the download shows that this is group
    /// work.
    fn add_group_members(&self, found: &mut BTreeSet<usize>, submission: &HandIn) {
        let title = simplify(&submission.title);
        let first = found.first().map(|&at| &self.roster.people[at]);
        let is_group = first.is_some_and(|first| {
            let group = first.group.as_deref().map(simplify);
            group.is_some_and(|group| group == title) && simplify(&first.person.name) != title
        });
        if is_group && let Some(group) = self.groups.members(&submission.title) {
            found.extend(group);
        } else if submission.group.is_some()
            // The platform and the roster have different names for the team.
            && let Some(group) = first.and_then(|first| first.group.as_deref())
            && let Some(group) = self.groups.members(group)
        {
            found.extend(group);
        }
    }

    /// Finds one member on the roster. The result has several students if the id is a group's.
    fn find(&self, member: &Person, submission: &HandIn) -> Result<BTreeSet<usize>, String> {
        let mut found = BTreeSet::new();
        for id in &member.ids {
            found.extend(self.with_id(id, submission.ends_in_username.as_deref()));
        }
        let Some(&first) = found.first() else {
            return Err(self.explain_no_match(member));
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

        // Participant numbers differ between assignments, so check that the name fits as well.
        let person = &self.roster.people[first].person;
        if self.platform == Platform::Moodle && self.disagree(&submission.title, &person.name) {
            return Err(format!(
                "the download says `{}`, and the roster says that participant {} is {}: if this \
                 is group work, a column `group` must name the group; otherwise the roster \
                 belongs to another assignment",
                submission.title, member.ids[0], person.name
            ));
        }
        Ok(found)
    }

    /// Whether an id stands for several people: a folder that is listed for each of them, or a
    /// group.
    fn is_of_group(&self, id: &Id, people: &BTreeSet<usize>) -> bool {
        let is = |found: Option<&BTreeSet<usize>>| found == Some(people);
        match id.kind {
            IdKind::Folder => is(self.by_id.get(id)) || is(self.groups.members(&id.text)),
            IdKind::GitLogin => is(self.groups.members(&id.text)),
            _ => false,
        }
    }

    fn with_id(&self, id: &Id, ends_in_username: Option<&str>) -> BTreeSet<usize> {
        let exact = self.by_id.get(id);
        let other = |kind, text: &str| self.by_id.get(&Id::new(kind, text));
        let found = match (id.kind, ends_in_username) {
            (IdKind::Username, Some(text)) => {
                // The username may begin after any underscore, so try each of them.
                let separators = text.match_indices('_').map(|(at, _)| at + 1);
                return std::iter::once(0)
                    .chain(separators)
                    .filter(|at| *at <= self.max_username_start)
                    .flat_map(|at| self.with_id(&Id::new(IdKind::Username, &text[at..]), None))
                    .collect();
            }
            // Many universities let people log in with their number.
            (IdKind::Username, None) => exact.or_else(|| other(IdKind::StudentNumber, &id.text)),
            (IdKind::Folder, _) => {
                let text = normalize(&id.text).to_lowercase();
                // Gradescope's roster has the submission's number without the prefix.
                let number = text.trim_prefix("submission_");
                exact
                    .or_else(|| other(IdKind::Folder, number))
                    .or_else(|| self.by_text.get(&text))
                    .or_else(|| self.groups.members(&text))
            }
            // A repository may be a group's, and is then named after it.
            (IdKind::GitLogin, _) => {
                exact.or_else(|| self.groups.members(&id.text)).or_else(|| {
                    // Any other id will do, unless the roster says that its student has another login.
                    let lacks_login = |at: &usize| {
                        self.roster.people[*at]
                            .person
                            .id(IdKind::GitLogin)
                            .is_none()
                    };
                    let found = self.by_text.get(&normalize(&id.text).to_lowercase());
                    found.filter(|people| people.iter().all(lacks_login))
                })
            }
            _ => exact,
        };
        found.cloned().unwrap_or_default()
    }

    /// Checks whether the download and the roster clearly name different people.
    fn disagree(&self, title: &str, name: &str) -> bool {
        !self.anonymous.contains(&simplify(title)) && disagree(title, name)
    }

    /// Explains why `member` is not on the roster, and suggests the most likely cause.
    fn explain_no_match(&self, member: &Person) -> String {
        let ids: Vec<String> = member
            .ids
            .iter()
            .map(|id| format!("the {} `{id}`", kind_name(id.kind)))
            .collect();
        let why = format!("no student on the roster has {}", ids.join(" or "));

        let without_zeros = member.ids.iter().find_map(|id| {
            let alike = self.by_unpadded.get(id.text.trim_start_matches('0'))?;
            alike.iter().copied().find(|other| {
                other.text != id.text && (other.kind == id.kind || id.kind == IdKind::Folder)
            })
        });
        if let Some(other) = without_zeros {
            return format!(
                "{why}, but one has `{other}`: has a spreadsheet dropped the leading zeros?"
            );
        }

        // If the roster has the right kind of id, the student may be listed under a different one.
        let kind = member.ids.first().map(|id| id.kind);
        if kind == Some(IdKind::Folder) || kind.is_some_and(|kind| self.kinds.contains(&kind)) {
            if let Some(name) = self.names.get(&simplify(&member.name)) {
                return format!(
                    "{why}; if the submission is from {name}, enter its folder's name in a column \
                     `folder` of the roster"
                );
            }
            if kind == Some(IdKind::Folder) {
                return format!(
                    "{why}; rename it to one of the student's ids, such as their email address, or \
                     enter its name in a column `folder` of the roster"
                );
            }
            return why;
        }

        // Otherwise, the roster lacks a whole column.
        match kind {
            Some(IdKind::MoodleParticipant) => format!(
                "{why}: only the assignment's grading worksheet has these numbers; download it \
                 from Moodle"
            ),
            Some(IdKind::CanvasUser) => {
                format!(
                    "{why}: only Canvas's own gradebook has these numbers; export it from there"
                )
            }
            _ => format!("{why}: it has no column `{}`", kind.map_or("id", kind_name)),
        }
    }
}

/// Returns the length of the prefix that all names share, cut back to an underscore.
fn common_prefix_len(submissions: &[HandIn]) -> usize {
    let mut texts = submissions
        .iter()
        .filter_map(|submission| submission.ends_in_username.as_deref());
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
