//! Works out whose submissions a download covers, and who may have one that was not graded.

use std::collections::{BTreeMap, BTreeSet};

use gradebook::{Directory, Gradebook, GradebookError, Pending, Student, StudentKey, Ungraded};
use jiff::Timestamp;
use platforms::download::LeftAside;
use platforms::person::{IdKind, Person};
use platforms::roster::{Attribution, Roster, Unclear};

use super::Run;
use crate::intake::Keys;
use crate::message::truncate;
use crate::people::display_name;
use crate::ungraded;
use crate::worker::Gap;

/// What a run has found out about a download, besides its attempts.
pub(crate) struct Findings<'a> {
    pub(crate) roster: Option<&'a Roster>,
    pub(crate) saved_at: Timestamp,
    /// The students who have a submission in the download, whether or not it was graded.
    pub(crate) present: BTreeSet<StudentKey>,
    pub(crate) pending: BTreeMap<StudentKey, Pending>,
    /// Descriptions of the submissions that match no student.
    pub(crate) strays: Vec<String>,
}

impl Findings<'_> {
    /// Stores the findings for an `exercise`, along with the extensions and groups of the roster.
    ///
    /// A download settles nothing about the students of other sections, or about what a newer
    /// download has shown. If it is only a selection, it covers only those who are in it.
    pub(crate) fn record(
        &self,
        gradebook: &mut Gradebook,
        exercise: &str,
    ) -> Result<(), GradebookError> {
        let students = gradebook.students()?;
        let keys = Keys::new(&students);
        let rows = self.roster.iter().flat_map(|roster| &roster.people);
        let rows: BTreeMap<_, _> = rows
            .filter_map(|row| Some((keys.find(&row.person)?, row)))
            .collect();
        let is_addressed = |key: &StudentKey| self.roster.is_none() || rows.contains_key(key);

        let mut submitters = gradebook.submitters(exercise)?;
        submitters.retain(is_addressed);
        let absent = submitters.difference(&self.present).count();
        let is_complete = absent == 0 || absent * 2 < submitters.len();

        let saved_at = Some(self.saved_at);
        let common_download = gradebook.downloaded_at(exercise)?;
        let mut enrolments = gradebook.enrolments(exercise)?;
        let earlier = gradebook.ungraded(exercise)?;
        let mut ungraded = BTreeMap::new();
        for key in students.iter().map(|student| student.key) {
            let mut enrolment = enrolments.remove(&key).unwrap_or_default();
            let last_download = enrolment.downloaded_at.or(common_download);
            let is_named = self.present.contains(&key) || is_complete && rows.contains_key(&key);
            let is_implied =
                is_complete && self.roster.is_none() && enrolment.downloaded_at.is_none();

            let pending = self.pending.get(&key).cloned();
            let is_replaced = match earlier.get(&key) {
                Some(earlier) => {
                    (is_named || is_implied) && earlier.downloaded_at <= saved_at
                        || pending.as_ref().is_some_and(|it| outweighs(it, earlier))
                }
                None => pending.is_some(),
            };
            if is_replaced {
                ungraded.insert(
                    key,
                    pending.map(|it| Pending {
                        downloaded_at: saved_at,
                        ..it
                    }),
                );
            }

            if let Some(row) = rows.get(&key) {
                // Only Moodle's worksheet shows extensions, so no other roster can withdraw one,
                // and neither can an old download. The same goes for the group, through which a
                // student can have an extension.
                if last_download <= saved_at && row.person.id(IdKind::MoodleParticipant).is_some() {
                    enrolment.group = None;
                    enrolment.extended_until = None;
                }
                enrolment.group = row.group.clone().or(enrolment.group);
                enrolment.extended_until = row.extended_until.max(enrolment.extended_until);
            }
            if is_named {
                enrolment.downloaded_at = last_download.max(saved_at);
            }
            if is_named || rows.contains_key(&key) {
                enrolments.insert(key, enrolment);
            }
        }

        gradebook.set_ungraded(exercise, &ungraded)?;
        gradebook.keep_enrolments(exercise, &enrolments)?;
        if self.roster.is_none() && is_complete {
            gradebook.keep_download(exercise, self.saved_at)?;
        }
        let roster: Vec<StudentKey> = rows.into_keys().collect();
        gradebook.set_strays(exercise, &self.strays, &roster, self.saved_at, is_complete)
    }
}

/// Returns whether a `new` entry matters more than an `earlier` one, whichever download it is from.
fn outweighs(new: &Pending, earlier: &Pending) -> bool {
    earlier.reason != Ungraded::NoVerdict
        && (new.reason == Ungraded::NoVerdict || new.submitted_at > earlier.submitted_at)
}

/// Adds the submissions that match no student, and what may explain why students have none.
pub(super) fn find_absent(
    findings: &mut Findings<'_>,
    run: &mut Run,
    found: &Attribution,
    students: &[Student],
) {
    let keys = Keys::new(students);
    let rows = findings.roster.iter().flat_map(|roster| &roster.people);
    let on_roster: BTreeSet<StudentKey> = rows.filter_map(|row| keys.find(&row.person)).collect();
    if findings.roster.is_some() {
        let listed = students.iter().filter(|it| it.is_listed && it.is_named());
        run.in_other_sections = listed.filter(|it| !on_roster.contains(&it.key)).count();
    }

    let directory = Directory::new(students);
    for Unclear { hand_in, why, .. } in &found.unclear {
        match ungraded::find_author(hand_in, &directory) {
            Some(author) if findings.roster.is_some() && !on_roster.contains(&author.key) => {
                run.left_aside.push(LeftAside {
                    path: hand_in.label.clone(),
                    why: format!(
                        "is by {}, who is not on this roster",
                        display_name(&author.person)
                    ),
                });
            }
            _ => findings
                .strays
                .push(format!("`{}`: {why}", truncate(&hand_in.label))),
        }
    }

    let hidden = "is anonymous; show the names on the platform, and download again";
    let hidden = found.hidden.iter().map(|label| (label, hidden));
    let of_group = "seems to be a group's, but only its uploader is known; pass a --roster with \
                    a column `group`";
    let of_group = found.open_groups.iter().map(|label| (label, of_group));
    let incomplete = hidden
        .chain(of_group)
        .map(|(label, problem)| format!("`{}` {problem}", truncate(label)));
    let unidentified = findings.strays.iter().cloned().chain(incomplete).next();
    for enrolled in &found.missing {
        let pending = ungraded::of_missing(enrolled, &run.left_aside, unidentified.as_deref());
        if pending
            .as_ref()
            .is_none_or(|it| it.reason != Ungraded::LeftAside)
        {
            run.missing.push(enrolled.person.clone());
        }
        findings
            .pending
            .extend(keys.find(&enrolled.person).zip(pending));
    }
}

/// Adds the students whose pushes were not all graded. `gaps` has an entry for each submission.
pub(super) fn find_gaps(findings: &mut Findings<'_>, run: &mut Run, gaps: &[Vec<Gap>]) {
    for ((upload, owners), gaps) in run.hand_ins.iter().zip(&run.owners).zip(gaps) {
        let Some(first) = gaps.iter().min_by_key(|gap| gap.since) else {
            continue;
        };
        let mut detail = format!("`{}`: {}", truncate(&upload.label), first.text);
        if gaps.len() > 1 {
            detail += &format!(" (and {} more)", gaps.len() - 1);
        }
        let pending = Pending {
            submitted_at: first.since,
            ..Pending::new(Ungraded::UnreadPush, &detail)
        };
        findings
            .pending
            .extend(owners.iter().map(|&key| (key, pending.clone())));
        if run.exercises.is_empty() {
            run.ownerless.push(detail);
        }
    }
}

/// Adds the students who have a submission in the download, and why any of these does not count.
pub(super) fn find_present(
    findings: &mut Findings<'_>,
    run: &mut Run,
    in_other_shards: &[Person],
    students: &[Student],
) {
    for (upload, owners) in run.hand_ins.iter().zip(&run.owners) {
        findings.present.extend(owners);
        // A download cannot contain what was submitted after it was saved.
        if upload.history.is_none() && upload.handed_in_at > Some(findings.saved_at) {
            let pending = ungraded::not_in_download(upload.handed_in_at);
            findings
                .pending
                .extend(owners.iter().map(|&key| (key, pending.clone())));
        }
    }

    let keys = Keys::new(students);
    let mut add = |people: &[Person], reason, detail: &str| {
        let found: Vec<StudentKey> = people.iter().filter_map(|it| keys.find(it)).collect();
        findings.present.extend(&found);
        findings
            .pending
            .extend(found.iter().map(|&key| (key, Pending::new(reason, detail))));
        !found.is_empty()
    };
    add(in_other_shards, Ungraded::OtherShard, "");
    let questions = run.questions.iter().map(|question| {
        let label = truncate(&question.label);
        (question, format!("`{label}`: {}", question.text))
    });
    // Many submissions may share a fault, and the summary shows equal texts only once.
    let faults = run.faults.iter().map(|fault| (fault, fault.text.clone()));
    for (question, detail) in questions.chain(faults) {
        if !add(&question.people, Ungraded::NoVerdict, &detail) || run.exercises.is_empty() {
            run.ownerless.push(detail);
        }
    }
}
