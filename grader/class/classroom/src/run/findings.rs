//! Records what a download and its roster show besides the attempts: who is in the class, and who may
//! have a submission that was not graded.

use std::collections::{BTreeMap, BTreeSet};

use gradebook::{
    Disputed, Gradebook, GradebookError, Pending, Stray, Student, StudentKey, Ungraded,
};
use jiff::tz::TimeZone;
use platforms::person::{IdKind, Person};
use platforms::roster::{Attribution, Enrolled, Roster, Unclear};

use super::Run;
use super::omitted::teams;
use crate::intake::Keys;
use crate::message::{local_time, truncate};
use crate::people::display_name;
use crate::ungraded;
use crate::worker::Pushes;

/// What a run has found out about a download, besides its attempts.
pub(crate) struct Findings<'a> {
    roster: Option<&'a Roster>,
    /// The name of the download.
    source: String,
    /// Whether the instructor wants this to replace what earlier runs have found.
    is_trusted: bool,
    /// The students who have a submission in the download, whether or not it was graded.
    present: BTreeSet<StudentKey>,
    /// The names of the submissions whose authors are known.
    attributed: BTreeSet<String>,
    pub(crate) pending: BTreeMap<StudentKey, Pending>,
    /// Each student's pushes that do not count, with their exercises.
    uncounted: BTreeMap<StudentKey, Vec<(String, Pending)>>,
    pub(crate) disputed: Vec<Disputed>,
    pub(crate) strays: Vec<Stray>,
}

impl<'a> Findings<'a> {
    pub(crate) fn new(roster: Option<&'a Roster>, source: &str, is_trusted: bool) -> Self {
        Self {
            roster,
            source: source.to_owned(),
            is_trusted,
            present: BTreeSet::new(),
            attributed: BTreeSet::new(),
            pending: BTreeMap::new(),
            uncounted: BTreeMap::new(),
            disputed: Vec::new(),
            strays: Vec::new(),
        }
    }

    /// Adds the findings to the records of an `exercise`. Returns a description of each extension that
    /// was kept although the roster no longer shows it.
    pub(crate) fn record(
        &self,
        gradebook: &mut Gradebook,
        exercise: &str,
        zone: &TimeZone,
    ) -> Result<Vec<String>, GradebookError> {
        let mut strays = gradebook.strays(exercise)?;
        strays.retain(|it| {
            !self.is_trusted && !self.is_from(&it.source) && !self.attributed.contains(&it.label)
        });
        strays.extend(self.strays.iter().cloned());
        gradebook.set_strays(exercise, &strays)?;

        let students = gradebook.students()?;
        let keys = Keys::new(&students);
        let rows = self.roster.iter().flat_map(|roster| &roster.people);
        let rows: BTreeMap<_, _> = rows
            .filter_map(|row| Some((keys.find(&row.person)?, row)))
            .collect();
        // Without a roster, a download that names its students would have had any of the class.
        let mut present = students.iter().filter(|it| self.present.contains(&it.key));
        let covers_all = self.roster.is_none() && present.all(Student::is_named);

        let mut team_of = BTreeMap::new();
        for team in self.roster.iter().flat_map(|roster| teams(roster, &keys)) {
            team_of.extend(team.members.iter().map(|&key| (key, team.members.clone())));
        }

        let mut enrolments = gradebook.enrolments(exercise)?;
        let mut ungraded = gradebook.ungraded(exercise)?;
        let mut kept = Vec::new();
        for student in &students {
            let key = student.key;
            let row = rows.get(&key);
            if row.is_none() && !self.present.contains(&key) && !(covers_all && student.is_named())
            {
                continue;
            }

            let enrolment = enrolments.entry(key).or_default();
            if let Some(row) = row {
                if self.is_trusted {
                    *enrolment = Default::default();
                }
                enrolment.group = row.group.clone().or(enrolment.group.take());
                if row.group.is_some() {
                    enrolment.team = team_of.remove(&key).unwrap_or_default();
                }
                // Only Moodle's worksheet shows extensions.
                if let Some(time) = enrolment.extended_until
                    && row.extended_until < Some(time)
                    && row.person.id(IdKind::MoodleParticipant).is_some()
                {
                    let name = display_name(&student.person);
                    kept.push(format!(
                        "{name}, {exercise}: an extension until {}",
                        local_time(time, zone)
                    ));
                }
                enrolment.extended_until = row.extended_until.max(enrolment.extended_until);
            }

            let own = ungraded.entry(key).or_default();
            own.retain(|earlier| !self.settles(earlier, key, row.copied(), strays.is_empty()));
            let disputed = self
                .disputed
                .iter()
                .filter(|it| it.student == key && it.exercise == exercise);
            let disputed = disputed.map(|it| {
                let label = truncate(&it.label);
                let detail = if it.has_joined {
                    format!(
                        "`{label}` was submitted while an earlier roster had them outside its team"
                    )
                } else {
                    format!("only an earlier roster gave them `{label}`")
                };
                Pending::new(Ungraded::OtherOwner, &detail)
            });
            let uncounted = self.uncounted.get(&key).into_iter().flatten();
            let uncounted = uncounted
                .filter(|(name, _)| name == exercise)
                .map(|(_, it)| it);
            let found = self.pending.get(&key).into_iter().chain(uncounted).cloned();
            for mut pending in found.chain(disputed) {
                pending.source.clone_from(&self.source);
                if !own.contains(&pending) {
                    own.push(pending);
                }
            }
        }
        gradebook.set_ungraded(exercise, &ungraded)?;
        gradebook.keep_enrolments(exercise, &enrolments)?;
        Ok(kept)
    }

    /// Returns whether a record with this `source` may be from an earlier copy of the same download.
    fn is_from(&self, source: &str) -> bool {
        !self.source.is_empty() && (source.is_empty() || source == self.source)
    }

    /// Returns whether these findings replace an `earlier` one about a `student`, who has this `row`
    /// on the roster. Another download, or an older copy of this one, settles nothing.
    fn settles(
        &self,
        earlier: &Pending,
        student: StudentKey,
        row: Option<&Enrolled>,
        are_all_identified: bool,
    ) -> bool {
        let is_present = self.present.contains(&student);
        let is_older = row
            .and_then(|row| row.handed_in_at)
            .zip(earlier.submitted_at);
        let is_older = is_older.is_some_and(|(now, earlier)| now < earlier);
        match earlier.reason {
            _ if self.is_trusted => true,
            // Only the attempts can show that the submission has arrived.
            Ungraded::NotInDownload => is_present && earlier.submitted_at.is_none(),
            Ungraded::NoVerdict => {
                let is_same = earlier.submitted_at.is_some()
                    && row.is_some_and(|row| row.handed_in_at == earlier.submitted_at);
                is_present && (is_same || self.is_from(&earlier.source) && !is_older)
            }
            Ungraded::MaybeUnidentified => are_all_identified || self.is_from(&earlier.source),
            Ungraded::OtherOwner => row.is_some() && self.is_from(&earlier.source),
            Ungraded::OtherShard => is_present,
            _ => is_present || self.is_from(&earlier.source),
        }
    }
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
    // An anonymous roster may list any of them.
    let named = || students.iter().filter(|it| it.is_named()).map(|it| it.key);
    if named().any(|key| on_roster.contains(&key)) {
        run.omitted = named().filter(|key| !on_roster.contains(key)).collect();
    }

    for Unclear { hand_in, why, .. } in &found.unclear {
        findings.strays.push(Stray {
            label: hand_in.label.clone(),
            detail: format!("`{}`: {why}", truncate(&hand_in.label)),
            source: findings.source.clone(),
        });
    }

    let hidden = "is anonymous; show the names on the platform, and download again";
    let hidden = found.hidden.iter().map(|label| (label, hidden));
    let of_group = "seems to be a group's, but only its uploader is known; pass a --roster with \
                    a column `group`";
    let of_group = found.open_groups.iter().map(|label| (label, of_group));
    let incomplete = hidden
        .chain(of_group)
        .map(|(label, problem)| format!("`{}` {problem}", truncate(label)));
    let unidentified = findings
        .strays
        .iter()
        .map(|it| it.detail.clone())
        .chain(incomplete)
        .next();
    for enrolled in &found.missing {
        let pending = ungraded::of_missing(enrolled, &run.left_aside, unidentified.as_deref());
        findings
            .pending
            .extend(keys.find(&enrolled.person).zip(pending));
    }
}

/// Adds the students whose pushes were not all graded, or do not all count. `pushes` has an entry for
/// each submission.
pub(super) fn find_gaps(findings: &mut Findings<'_>, run: &mut Run, pushes: &[Pushes]) {
    for ((upload, owners), pushes) in run.hand_ins.iter().zip(&run.owners).zip(pushes) {
        let Pushes {
            gaps, uncounted, ..
        } = pushes;
        for &owner in owners {
            findings
                .uncounted
                .entry(owner)
                .or_default()
                .extend(uncounted.iter().cloned());
        }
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
        findings.attributed.insert(upload.label.clone());
    }

    let keys = Keys::new(students);
    let mut add = |people: &[Person], pending: Pending| {
        let found: Vec<StudentKey> = people.iter().filter_map(|it| keys.find(it)).collect();
        findings.present.extend(&found);
        findings
            .pending
            .extend(found.iter().map(|&key| (key, pending.clone())));
        !found.is_empty()
    };
    add(in_other_shards, Pending::new(Ungraded::OtherShard, ""));
    let questions = run.questions.iter().map(|question| {
        let label = truncate(&question.label);
        (question, format!("`{label}`: {}", question.text))
    });
    // Many submissions may share a fault, and the summary shows equal texts only once.
    let faults = run.faults.iter().map(|fault| (fault, fault.text.clone()));
    for (question, detail) in questions.chain(faults) {
        let pending = Pending {
            submitted_at: question.submitted_at,
            upload_number: question.upload_number,
            ..Pending::new(Ungraded::NoVerdict, &detail)
        };
        if !add(&question.people, pending) || run.exercises.is_empty() {
            run.ownerless.push(detail);
        }
    }
}
