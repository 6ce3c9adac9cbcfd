//! Whose each hand-in is.

use std::collections::{BTreeSet, HashMap, HashSet};

use super::lookup::Lookup;
use super::{Enrolled, Roster};
use crate::download::{Download, HandIn, Replaced};
use crate::person::{Id, IdKind, Person};

/// A class and its hand-ins.
#[derive(Debug, Clone, Default)]
pub struct Attribution {
    /// Hand-ins of known people, with all ids that the download and the roster tell. Where somebody
    /// handed in several times, [`HandIn::replaced`] tells which does not count.
    pub hand_ins: Vec<HandIn>,
    /// Hand-ins that nobody can be named for.
    pub unclear: Vec<Unclear>,
    /// Hand-ins of students whose names the platform hides, also from the roster.
    pub hidden: Vec<String>,
    /// Hand-ins of groups of which only those members are known who uploaded something.
    pub open_groups: Vec<String>,
    /// Hand-ins that were saved on the platform, but never submitted.
    pub drafts: Vec<HandIn>,
    /// People on the roster without a hand-in.
    pub missing: Vec<Enrolled>,
}

/// A hand-in that nobody can be named for.
#[derive(Debug, Clone)]
pub struct Unclear {
    /// The hand-in, as the download has it.
    pub hand_in: HandIn,
    /// Why, in one line.
    pub why: String,
}

/// Names those who handed in. People are told apart by their ids, never by their names.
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

fn with_members(
    mut hand_in: HandIn,
    roster: &Roster,
    members: &BTreeSet<usize>,
    unknown: Vec<Person>,
) -> HandIn {
    let known: Vec<&Enrolled> = members.iter().map(|&at| &roster.people[at]).collect();
    // What only the download knows of somebody stays with them.
    let told = std::mem::replace(&mut hand_in.members, unknown);
    let complete = |enrolled: &&Enrolled| {
        let mut person = enrolled.person.clone();
        let same = told.iter().filter(|told| told.goes_by(&person.ids));
        let more: Vec<Id> = same.flat_map(|told| told.ids.clone()).collect();
        for id in more {
            if person.id(id.kind).is_none() && id.kind != IdKind::Folder {
                person.ids.push(id);
            }
        }
        person
    };
    hand_in.members.splice(0..0, known.iter().map(complete));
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

/// Finds who handed in several times. The newest counts; where the times do not tell, all of them are
/// unclear.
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
            for &(at, member) in places
                .iter()
                .filter(|&&(at, _)| time(at) != newest)
                .collect::<Vec<_>>()
            {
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
                "{name} submitted {} times ({}), and it is unknown which submission is the latest; keep only one of them",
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

/// Each person's name with their hand-ins, and their place among the members of each.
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
