//! Matches submissions to students.

use std::collections::{BTreeSet, HashMap, HashSet};

use super::lookup::Lookup;
use super::{Enrolled, Roster};
use crate::download::{Download, HandIn, Replaced};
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
}

/// Determines the students of each submission. They are matched by id, and never by name.
#[must_use]
pub fn attribute(download: Download, roster: Option<&Roster>) -> Attribution {
    let mut attribution = Attribution::default();
    let mut present: BTreeSet<usize> = BTreeSet::new();
    let lookup = roster.map(|roster| {
        let lookup = Lookup::new(roster, download.platform, &download.hand_ins);
        (roster, lookup)
    });

    for hand_in in download.hand_ins {
        let named = match &lookup {
            Some((roster, lookup)) => match lookup.members(&hand_in) {
                Ok((members, unknown)) => {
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
                    Ok(with_members(hand_in.clone(), roster, &members, unknown))
                }
                Err(why) => Err(why),
            },
            None => without_roster(&hand_in).map(|()| hand_in.clone()),
        };
        match named {
            Ok(hand_in) => attribution.hand_ins.push(hand_in),
            Err(why) => attribution.unclear.push(Unclear { hand_in, why }),
        }
    }
    settle_repeated(&mut attribution);

    if let Some(roster) = roster {
        let people = roster.people.iter().enumerate();
        let missing = people.filter(|(at, _)| !present.contains(at));
        attribution.missing = missing.map(|(_, enrolled)| enrolled.clone()).collect();
    }
    attribution
}

fn without_roster(hand_in: &HandIn) -> Result<(), String> {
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
    for (name, places) in by_person(&attribution.hand_ins) {
        if places.len() < 2 {
            continue;
        }
        let hand_ins = &mut attribution.hand_ins;
        let time = |at: usize| hand_ins[at].handed_in_at;
        let newest = places.iter().map(|&(at, _)| time(at)).max().flatten();
        let is_newest = |&&(at, _): &&(usize, usize)| time(at) == newest;
        let all_known = places.iter().all(|&(at, _)| time(at).is_some());
        if all_known && places.iter().filter(is_newest).count() == 1 {
            let by = places
                .iter()
                .find(is_newest)
                .map(|&(at, _)| hand_ins[at].label.clone());
            let by = by.unwrap_or_default();
            let older: Vec<_> = places.iter().filter(|place| !is_newest(place)).collect();
            for &(at, member) in older {
                hand_ins[at].replaced.push(Replaced {
                    member,
                    by: by.clone(),
                });
            }
        } else {
            let labels: Vec<String> = places
                .iter()
                .map(|&(at, _)| format!("`{}`", hand_ins[at].label))
                .collect();
            let why = format!(
                "{name} submitted {} times ({}), and it is unknown which submission is the \
                 latest; keep only one of them",
                places.len(),
                labels.join(", ")
            );
            unclear.extend(places.iter().map(|&(at, _)| (at, why.clone())));
        }
    }

    let hand_ins = std::mem::take(&mut attribution.hand_ins);
    for (at, hand_in) in hand_ins.into_iter().enumerate() {
        match unclear.remove(&at) {
            Some(why) => attribution.unclear.push(Unclear { hand_in, why }),
            None => attribution.hand_ins.push(hand_in),
        }
    }
}

/// Returns each student's name with their submissions, as pairs of an index into `hand_ins` and an
/// index into that submission's members.
fn by_person(hand_ins: &[HandIn]) -> Vec<(String, Vec<(usize, usize)>)> {
    let mut people: Vec<(String, Vec<(usize, usize)>)> = Vec::new();
    let mut known: HashMap<&Id, usize> = HashMap::new();
    for (at, hand_in) in hand_ins.iter().enumerate() {
        let mut here = HashSet::new();
        for (member, person) in hand_in.members.iter().enumerate() {
            let same = person.ids.iter().find_map(|id| known.get(id).copied());
            let who = same.unwrap_or_else(|| {
                people.push((person.name.clone(), Vec::new()));
                people.len() - 1
            });
            known.extend(person.ids.iter().map(|id| (id, who)));
            if here.insert(who) {
                people[who].1.push((at, member));
            }
        }
    }
    people
}
