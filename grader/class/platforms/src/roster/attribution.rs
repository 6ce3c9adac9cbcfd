//! Matches submissions to students.

use std::collections::{BTreeSet, HashMap, HashSet};

use super::lookup::Lookup;
use super::repositories::{Doubtful, Repositories};
use super::{Enrolled, Roster};
use crate::download::{Download, HandIn, LeftAside, Replaced};
use crate::person::{Id, IdKind, Person};

/// The result of matching a download against a roster.
#[derive(Debug, Clone, Default)]
pub struct Attribution {
    /// The submissions of known students, with all ids from the download and the roster. If a
    /// student submitted several times, [`HandIn::replaced`] marks the earlier submissions.
    pub hand_ins: Vec<HandIn>,
    /// The submissions that could not be attributed.
    pub unclear: Vec<Unclear>,
    /// The labels of anonymous submissions that even the roster cannot identify.
    pub hidden: Vec<String>,
    /// The labels of group submissions for which only the members who uploaded files are known.
    pub open_groups: Vec<String>,
    /// Submissions that were saved on the platform, but never submitted.
    pub drafts: Vec<HandIn>,
    /// The repositories whose owners have submitted another one, according to the roster.
    pub abandoned: Vec<LeftAside>,
    /// People on the roster without a submission.
    pub missing: Vec<Enrolled>,
}

/// A submission that could not be attributed to a student.
#[derive(Debug, Clone)]
pub struct Unclear {
    /// The submission, as the download has it.
    pub hand_in: HandIn,
    /// The reason, in one line.
    pub why: String,
    /// Whether its authors are known, although it cannot be graded for them.
    pub has_known_authors: bool,
}

/// Determines the students of each submission. They are matched by id, and never by name.
pub fn attribute(download: Download, roster: Option<&Roster>) -> Attribution {
    let mut attribution = Attribution::default();
    let Some(roster) = roster else {
        for hand_in in download.hand_ins {
            match check_has_members(&hand_in) {
                Ok(()) => attribution.hand_ins.push(hand_in),
                Err(why) => attribution.unclear.push(Unclear {
                    hand_in,
                    why,
                    has_known_authors: false,
                }),
            }
        }
        settle_repeated(&mut attribution);
        download.others.assign(&mut attribution.hand_ins, &[]);
        return attribution;
    };

    let mut present: BTreeSet<usize> = BTreeSet::new();
    let lookup = Lookup::new(roster, download.platform, &download.hand_ins);
    let repositories = Repositories::new(roster, &lookup, &download.hand_ins);
    for hand_in in download.hand_ins {
        match repositories.judge(&hand_in) {
            Some(Doubtful::Abandoned(why)) => {
                let path = hand_in.label;
                attribution.abandoned.push(LeftAside { path, why });
                continue;
            }
            Some(Doubtful::Undecided { owners, why }) => {
                present.extend(&owners);
                let hand_in = with_members(hand_in, roster, &owners, Vec::new());
                attribution.unclear.push(Unclear {
                    hand_in,
                    why,
                    has_known_authors: true,
                });
                continue;
            }
            None => {}
        }

        let (members, unknown) = match lookup.members(&hand_in) {
            Ok(found) => found,
            Err(why) => {
                attribution.unclear.push(Unclear {
                    hand_in,
                    why,
                    has_known_authors: false,
                });
                continue;
            }
        };
        if unknown.is_empty() && members.iter().all(|&at| roster.people[at].is_draft) {
            attribution.drafts.push(hand_in);
            continue;
        }
        if members.is_empty() {
            attribution.hidden.push(hand_in.label.clone());
        }
        if lookup.misses_members(&hand_in, &members) {
            attribution.open_groups.push(hand_in.label.clone());
        }
        present.extend(&members);
        let hand_in = with_members(hand_in, roster, &members, unknown);
        attribution.hand_ins.push(hand_in);
    }
    settle_repeated(&mut attribution);

    let people = roster.people.iter().enumerate();
    let missing = people.filter(|(at, _)| !present.contains(at));
    attribution.missing = missing.map(|(_, enrolled)| enrolled.clone()).collect();
    let missing = attribution
        .missing
        .iter()
        .map(|it| (&it.person, it.group.as_ref()));
    download
        .others
        .assign(&mut attribution.hand_ins, &missing.collect::<Vec<_>>());
    attribution
}

fn check_has_members(hand_in: &HandIn) -> Result<(), String> {
    match (&*hand_in.members, &hand_in.group) {
        ([], Some(group)) => Err(format!(
            "the members of the group `{group}` are unknown; pass a roster that lists them"
        )),
        ([], None) => Err("the download does not name the student".to_owned()),
        _ => Ok(()),
    }
}

/// Completes a submission with the roster's details. `members` are indices into the roster, and
/// `unknown` are the members who are not on it.
fn with_members(
    mut hand_in: HandIn,
    roster: &Roster,
    members: &BTreeSet<usize>,
    unknown: Vec<Person>,
) -> HandIn {
    let known: Vec<&Enrolled> = members.iter().map(|&at| &roster.people[at]).collect();

    // Keep any ids that only the download has.
    let downloaded = std::mem::replace(&mut hand_in.members, unknown);
    let complete = |enrolled: &&Enrolled| {
        let mut person = enrolled.person.clone();
        let same = downloaded
            .iter()
            .filter(|downloaded| downloaded.goes_by(&person.ids));
        let more: Vec<Id> = same.flat_map(|downloaded| downloaded.ids.clone()).collect();
        for id in more {
            if person.id(id.kind).is_none() && id.kind != IdKind::Folder {
                person.ids.push(id);
            }
        }
        person
    };
    hand_in.members.splice(0..0, known.iter().map(complete));

    // The roster fills in the details that the download lacks.
    let first = known.first();
    if hand_in.group.is_none() && known.len() > 1 {
        hand_in.group = first.and_then(|first| first.group.clone());
    }
    hand_in.late = hand_in
        .late
        .or_else(|| known.iter().find_map(|known| known.late));
    let extensions = known.iter().filter_map(|known| known.extended_until);
    hand_in.extended_until = extensions.max();
    let times = known.iter().filter_map(|known| known.handed_in_at);
    hand_in.handed_in_at = hand_in.handed_in_at.or_else(|| times.max());
    hand_in
}

/// Marks all but the newest submission of each student as replaced. If the times do not show which
/// is the newest, all of that student's submissions become unclear.
fn settle_repeated(attribution: &mut Attribution) {
    let mut unclear: HashMap<usize, String> = HashMap::new();
    for Submitter { name, memberships } in submitters(&attribution.hand_ins) {
        if memberships.len() < 2 {
            continue;
        }
        let submissions = &mut attribution.hand_ins;
        let indices: Vec<usize> = memberships
            .iter()
            .map(|membership| membership.submission)
            .collect();
        if let Some(newest) = find_newest(submissions, &indices) {
            for Membership { submission, member } in memberships {
                if submission != newest {
                    let by = submissions[newest].label.clone();
                    submissions[submission]
                        .replaced
                        .push(Replaced { member, by });
                }
            }
        } else {
            let labels: Vec<String> = indices
                .iter()
                .map(|&at| format!("`{}`", submissions[at].label))
                .collect();
            let why = format!(
                "{name} submitted {} times ({}), and it is unknown which submission is the \
                 latest; keep only one of them",
                indices.len(),
                labels.join(", ")
            );
            unclear.extend(indices.iter().map(|&at| (at, why.clone())));
        }
    }

    let hand_ins = std::mem::take(&mut attribution.hand_ins);
    for (at, hand_in) in hand_ins.into_iter().enumerate() {
        match unclear.remove(&at) {
            Some(why) => attribution.unclear.push(Unclear {
                hand_in,
                why,
                has_known_authors: true,
            }),
            None => attribution.hand_ins.push(hand_in),
        }
    }
}

/// Returns the one of `indices` whose submission is the newest, unless there is a tie or a time is
/// unknown.
fn find_newest(submissions: &[HandIn], indices: &[usize]) -> Option<usize> {
    let time = |at: usize| submissions[at].handed_in_at;
    let newest = indices.iter().copied().max_by_key(|&at| time(at))?;
    for &other in indices {
        if other != newest && time(other)? == time(newest)? {
            return None;
        }
    }
    Some(newest)
}

/// A student, and the submissions that they are a member of.
struct Submitter {
    name: String,
    memberships: Vec<Membership>,
}

struct Membership {
    /// The index of the submission.
    submission: usize,
    /// The student's index among its members.
    member: usize,
}

/// Lists the students of all `submissions`. Members who share an id are the same student.
fn submitters(submissions: &[HandIn]) -> Vec<Submitter> {
    let mut submitters = Vec::new();
    let mut index_by_id: HashMap<&Id, usize> = HashMap::new();
    for (submission, HandIn { members, .. }) in submissions.iter().enumerate() {
        let mut seen = HashSet::new();
        for (member, person) in members.iter().enumerate() {
            let known = person
                .ids
                .iter()
                .find_map(|id| index_by_id.get(id).copied());
            let index = known.unwrap_or_else(|| {
                submitters.push(Submitter {
                    name: person.name.clone(),
                    memberships: Vec::new(),
                });
                submitters.len() - 1
            });
            index_by_id.extend(person.ids.iter().map(|id| (id, index)));
            if seen.insert(index) {
                submitters[index]
                    .memberships
                    .push(Membership { submission, member });
            }
        }
    }
    submitters
}
