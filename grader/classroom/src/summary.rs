//! Summarises a run for the instructor: a few statistics, and then everything that needs attention.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use gradebook::standing::Lateness;
use gradebook::{Gradebook, GradebookError, Rules, Student, Ungraded};
use grader::course::Course;
use grader::score::{Outcome, Status};
use grader::tools::command;
use platforms::person::{Id, IdKind, Person};

use crate::message::{one_line, truncate};
use crate::page::stats::median;
use crate::run::{Question, Run};
use crate::standings::{Entry, Standings, has_current_tests};
use crate::tables::key;
use crate::{reasons, settings, versions};

/// The maximum number of lines under one heading. The rest are only counted.
const MAX_LISTED: usize = 20;

/// What needs the instructor's attention, besides the results of a run.
#[derive(Debug, Default)]
pub struct Concerns {
    /// The settings that look mistyped or have no effect.
    pub ineffective: Vec<String>,
    mixed_versions: Vec<String>,
    /// Each student and exercise whose submission belongs to the other version, with the reason.
    other_version: Vec<(Student, String, Ungraded)>,
}

impl Concerns {
    /// Looks for them in the `gradebook` and the `rules`, after this `run`.
    ///
    /// # Errors
    ///
    /// The gradebook cannot be read.
    pub fn find(
        run: &Run,
        gradebook: &Gradebook,
        rules: &Rules,
        course: &Course,
    ) -> Result<Self, GradebookError> {
        let students = gradebook.students()?;
        let mut other_version = Vec::new();
        for name in run.exercises.iter().map(|exercise| &exercise.name) {
            let corrections = gradebook.corrections(name)?;
            let mut reasons = gradebook.ungraded(name)?;
            reasons.retain(|key, it| it.is_other_version() && !corrections.contains_key(key));
            other_version.extend(students.iter().filter_map(|student| {
                Some((student.clone(), name.clone(), *reasons.get(&student.key)?))
            }));
        }
        Ok(Self {
            ineffective: settings::ineffective_settings(gradebook, rules, course)?,
            mixed_versions: versions::warnings(gradebook, rules, course)?,
            other_version,
        })
    }
}

/// Formats the summary of a run. `standings` covers the run's exercises, and `all` the whole
/// gradebook.
#[must_use]
pub fn summary_with_concerns(
    run: &Run,
    standings: &[Standings],
    all: &[Standings],
    took: Duration,
    concerns: Concerns,
) -> String {
    let known = match run.known {
        0 => String::new(),
        known => format!(", {known} of them from earlier runs"),
    };
    let mut text = format!(
        "{} submissions ({}): {} verdicts in {}{known}\n\n",
        run.hand_ins.len(),
        run.platform,
        run.verdicts,
        time(took)
    );
    for results in standings {
        text += &statistics_line(results);
    }
    text + "\n" + &attention(attention_groups(run, standings, all, concerns))
}

/// Lists the students who have left the course. The text is empty if there are none.
///
/// # Errors
///
/// The gradebook cannot be read.
pub fn note_on_leavers(gradebook: &Gradebook) -> Result<String, GradebookError> {
    let left = gradebook.leavers()?;
    let mut students = gradebook.students()?;
    students.retain(|student| left.contains(&student.key));
    if students.is_empty() {
        return Ok(String::new());
    }
    let group = Group {
        heading: "these students are not on the last roster, so the class statistics leave them \
                  out; their records are kept",
        lines: students
            .iter()
            .map(|student| display_name(&student.person))
            .collect(),
    };
    Ok(format!("\n{}", group.text()))
}

pub(crate) fn attention(groups: Vec<Group>) -> String {
    if groups.is_empty() {
        return "Nothing needs your attention.\n".to_owned();
    }
    let groups: String = groups.iter().map(Group::text).collect();
    format!("Needs your attention\n{groups}")
}

fn statistics_line(standings: &Standings) -> String {
    let entries = &standings.entries;
    let passed = entries.iter().filter(|entry| entry.standing.passed).count();
    let is_late = |entry: &&Entry| reasons::lateness(entry).is_some();
    let late = match entries.iter().filter(is_late).count() {
        0 => String::new(),
        late => format!("  {late} late"),
    };
    let median = median(entries.iter().map(|entry| entry.grade).collect());
    let median = (median.unwrap_or_default() * 1000.0).round() / 1000.0;
    format!(
        "  {:<28} {:>4} students  {:>4} passed  median {median} of {}{late}\n",
        standings.exercise.name,
        entries.len(),
        passed,
        standings.scale.maximum
    )
}

/// A heading under "Needs your attention", with its lines.
pub(crate) struct Group {
    pub(crate) heading: &'static str,
    pub(crate) lines: Vec<String>,
}

impl Group {
    fn text(&self) -> String {
        let mut text = format!("  {} ({})\n", self.heading, self.lines.len());
        for line in self.lines.iter().take(MAX_LISTED) {
            text += &format!("    {}\n", one_line(line));
        }
        let more = self.lines.len().saturating_sub(MAX_LISTED);
        if more > 0 {
            text += &format!("    … and {more} more\n");
        }
        text
    }
}

fn attention_groups(
    run: &Run,
    standings: &[Standings],
    all: &[Standings],
    concerns: Concerns,
) -> Vec<Group> {
    let question = |question: &Question| {
        let who: Vec<String> = question.people.iter().map(display_name).collect();
        let label = truncate(&question.label);
        match who.as_slice() {
            [] => format!("{label}: {}", question.text),
            who => format!("{label} ({}): {}", who.join(", "), question.text),
        }
    };
    let list_by_exercise = |test: &dyn Fn(&Standings, &Entry) -> Option<String>| -> Vec<String> {
        let mut lines = Vec::new();
        for results in standings {
            for entry in &results.entries {
                if let Some(problem) = test(results, entry) {
                    let name = display_name(&entry.student.person);
                    lines.push(format!("{name}, {}: {problem}", results.exercise.name));
                }
            }
        }
        lines
    };
    let list_students =
        |test: &dyn Fn(&Entry) -> Option<String>| list_by_exercise(&|_, entry| test(entry));
    let other_version = concerns
        .other_version
        .iter()
        .map(|(student, exercise, reason)| {
            let name = display_name(&student.person);
            format!("{name}, {exercise}: {}", reason.outcome())
        });
    let submitted_nothing = submitted_nothing(run, standings, &concerns);

    let groups = [
        (
            "no verdict: the grader, the course or the machine failed",
            match run.faults.as_slice() {
                [first, others @ ..]
                    if !others.is_empty()
                        && others.iter().all(|other| other.text == first.text) =>
                {
                    vec![format!("{} submissions: {}", run.faults.len(), first.text)]
                }
                faults => faults.iter().map(question).collect(),
            },
        ),
        (
            "no verdict: your decision is needed",
            run.questions.iter().map(question).collect(),
        ),
        (versions::HEADING, concerns.mixed_versions),
        (
            "the class takes one version of the exercise, full or syllabus, but these submissions \
             belong to the other; grade them again with the right version, or use `correct`",
            other_version.collect(),
        ),
        (
            "nothing gradable found",
            list_students(&|entry| stopped_with(entry, Outcome::Unusable)),
        ),
        (
            "refused by the policy",
            list_students(&|entry| stopped_with(entry, Outcome::Refused)),
        ),
        (
            "forged results",
            list_students(&|entry| stopped_with(entry, Outcome::Forged)),
        ),
        ("tests that timed out", list_students(&timed_out)),
        (
            "these points come from earlier tests, because the submission is not in this \
             download; grade the download that contains it",
            list_by_exercise(&|results, entry| earlier_tests(run, results, entry)),
        ),
        ("late by an unknown time", list_students(&late_by_unknown)),
        (
            "the deadline was not applied: the submission time is unknown",
            list_students(&time_unknown),
        ),
        (
            "these extensions in the rules do not match exactly one student; check their ids",
            run.extended_strangers.clone(),
        ),
        (settings::HEADING, concerns.ineffective),
        (
            "names are hidden, so these grades cannot be written to any file; show the names on \
             the platform, download again, and repeat the command",
            run.hidden.clone(),
        ),
        (
            "only the member who uploaded is graded; to grade the whole group, pass a --roster \
             with a column `group`",
            run.open_groups.clone(),
        ),
        ("points changed since the last run", changes(all)),
        (
            "not graded",
            run.left_aside.iter().map(ToString::to_string).collect(),
        ),
        ("submitted nothing", submitted_nothing),
    ];
    groups
        .into_iter()
        .map(|(heading, lines)| Group { heading, lines })
        .filter(|group| !group.lines.is_empty())
        .collect()
}

/// Returns a person's name, with an id to tell namesakes apart.
pub(crate) fn display_name(person: &Person) -> String {
    let id = truncate(&key(person));
    match truncate(&person.name).as_str() {
        "" => id,
        name if is_anonymous(person) => name.to_owned(),
        name => format!("{name} ({id})"),
    }
}

/// Whether Moodle hides the name, which is then a word and the participant's number.
fn is_anonymous(person: &Person) -> bool {
    let number = person.id(IdKind::MoodleParticipant);
    number.is_some_and(|number| number.text == key(person) && person.name.ends_with(&number.text))
}

/// Lists the students who have no submission in this download or an earlier one.
fn submitted_nothing(run: &Run, standings: &[Standings], concerns: &Concerns) -> Vec<String> {
    // Any of them might own an anonymous submission.
    if !run.hidden.is_empty() {
        return Vec::new();
    }
    let entries = standings.iter().flat_map(|results| &results.entries);
    let others = concerns.other_version.iter().map(|(student, ..)| student);
    let students = entries.map(|entry| &entry.student).chain(others);
    let present: BTreeSet<&Id> = students
        .flat_map(|student| student.person.lasting_ids())
        .collect();
    let has_earlier = |person: &Person| person.ids.iter().any(|id| present.contains(id));
    let missing = run.missing.iter().filter(|person| !has_earlier(person));
    missing.map(display_name).collect()
}

fn stopped_with(entry: &Entry, outcome: Outcome) -> Option<String> {
    let verdict = &entry.standing.attempt.verdict;
    (verdict.outcome == outcome).then(|| {
        let first = verdict
            .findings
            .first()
            .map(|finding| finding.message.as_str());
        first.unwrap_or(&verdict.summary).to_owned()
    })
}

fn timed_out(entry: &Entry) -> Option<String> {
    let rows = &entry.standing.attempt.verdict.criteria;
    let tests = rows.iter().flat_map(|row| &row.tests);
    let count = tests.filter(|test| test.status == Status::TimedOut).count();
    let tests = if count == 1 { "test" } else { "tests" };
    (count > 0).then(|| {
        format!("{count} {tests}; the code may have an endless loop (`--retest` tests it again)")
    })
}

/// Says how to regrade a submission whose points come from an older version of the tests.
fn earlier_tests(run: &Run, standings: &Standings, entry: &Entry) -> Option<String> {
    let attempt = &entry.standing.attempt;
    let verdict = &attempt.verdict;
    let now = run.tests.get(&verdict.exercise)?;
    let tests_differ = match &attempt.tests {
        Some(digest) => digest != now,
        // Format 1 stored no digest of the tests, so compare their names instead.
        None => !has_current_tests(&standings.exercise, verdict),
    };
    if verdict.outcome != Outcome::Graded || attempt.is_current || !tests_differ {
        return None;
    }
    Some(format!(
        "grade `{}` again with `{} grade {} --class DOWNLOAD`",
        truncate(&verdict.submission),
        command(),
        verdict.exercise
    ))
}

fn late_by_unknown(entry: &Entry) -> Option<String> {
    (entry.standing.lateness == Lateness::LateByUnknown)
        .then(|| "no points were deducted".to_owned())
}

fn time_unknown(entry: &Entry) -> Option<String> {
    (entry.standing.lateness == Lateness::TimeUnknown)
        .then(|| "pass a --roster that contains the submission times".to_owned())
}

fn changes(standings: &[Standings]) -> Vec<String> {
    let mut lines = Vec::new();
    for results in standings {
        let absent = results.absent.iter().map(|absent| &absent.student);
        let students = results
            .entries
            .iter()
            .map(|entry| &entry.student)
            .chain(absent);
        let students: BTreeMap<_, _> = students.map(|student| (student.key, student)).collect();
        let failed = results
            .entries
            .iter()
            .filter(|entry| !entry.standing.passed);
        let failed: BTreeSet<_> = failed.map(|entry| entry.student.key).collect();
        for change in &results.changes {
            let student = students.get(&change.student);
            let name = student.map_or(String::new(), |student| display_name(&student.person));
            let result = if failed.contains(&change.student) {
                " (not passed)"
            } else {
                ""
            };
            lines.push(format!(
                "{name}, {}: {} of 100 before, now {}{result}",
                results.exercise.name, change.before, change.now
            ));
        }
    }
    lines
}

/// Formats a time span in at most two units.
#[must_use]
pub fn time(span: Duration) -> String {
    let seconds = span.as_secs();
    match seconds {
        0..10 => format!("{:.1} s", span.as_secs_f64()),
        10..60 => format!("{seconds} s"),
        60..3600 => format!("{} min {} s", seconds / 60, seconds % 60),
        _ => format!("{} h {} min", seconds / 3600, seconds / 60 % 60),
    }
}

#[cfg(test)]
mod tests {
    use super::{Group, Person, attention, display_name};

    #[test]
    fn quoted_text_is_shortened_and_escaped_but_advice_is_complete() {
        let advice = "check that the roster belongs to this assignment; ".repeat(8) + "then retry";
        let person = Person::new(&"N".repeat(9_000), []);
        for quoted in ["Ada\n\u{1b}[2J", &display_name(&person), &person.name] {
            let lines = vec![format!("{quoted}: {advice}")];
            let text = attention(vec![Group {
                heading: "ask",
                lines,
            }]);
            assert!(text.contains(&advice), "{text}");
            assert!(text.len() < 2_200 && !text.contains('\u{1b}'), "{text}");
            assert_eq!(text.lines().count(), 3);
        }
    }
}
