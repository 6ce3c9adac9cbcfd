//! Builds the data for the class page from the standings.

use std::collections::BTreeMap;

use gradebook::{Gradebook, GradebookError, Pending, StudentKey, Ungraded};
use jiff::Timestamp;
use verdict::score::{Outcome, Row, Status, Verdict};

use crate::doubt::Kind;
use crate::frequent_mistakes::Mistakes;
use crate::message::local_time;
use crate::page::{self, Overview};
use crate::people::key;
use crate::results::{Entry, Results, Standings};
use crate::run::Run;
use crate::{explanation, notices};

/// Builds the overview of all graded exercises. `report` gives the HTML for the attempt that counts,
/// from the indices of its exercise and its entry.
pub(crate) fn build(
    title: &str,
    gradebook: &Gradebook,
    results: &Results,
    report: impl Fn(usize, usize) -> String,
) -> Result<Overview, GradebookError> {
    let mut exercises = Vec::new();
    for (index, standings) in results.exercises.iter().enumerate() {
        if standings.is_graded {
            exercises.push(exercise(standings, gradebook, |entry| {
                report(index, entry)
            })?);
        }
    }

    // A shard's page leaves out the students all of whose work is in other shards.
    let is_elsewhere = |index: usize| {
        let entries = || results.graded().map(|it| &it.entries[index]);
        entries().all(|it| it.standing().is_none()) && entries().any(is_in_other_shard)
    };
    let students = results.students.iter().enumerate();
    let students = students
        .filter(|(index, student)| !results.left.contains(&student.key) && !is_elsewhere(*index))
        .map(|(_, student)| page::Student {
            key: key(&student.person),
            ids: student.ids().map(|id| id.text.clone()).collect(),
            name: student.person.name.clone(),
        });
    let now = results
        .exercises
        .first()
        .map(|it| local_time(Timestamp::now(), &it.zone));
    Ok(Overview {
        title: title.to_owned(),
        made_at: now,
        students: students.collect(),
        exercises,
        ..Overview::default()
    })
}

fn is_in_other_shard(entry: &Entry) -> bool {
    entry.open_because().any(|kind| kind == Kind::OtherShard)
}

/// Returns what the summary of these `runs` lists about the submissions, for the overview.
pub fn to_review(runs: &[Run], results: &Results) -> Vec<page::ReviewGroup> {
    let standings: Vec<&Standings> = results.graded().collect();
    let students = results.students.iter();
    let keys: BTreeMap<_, _> = students.map(|it| (it.key, key(&it.person))).collect();
    let item = |students: &[StudentKey], exercise: &str, text: &str| page::ReviewItem {
        students: students
            .iter()
            .filter_map(|it| keys.get(it))
            .cloned()
            .collect(),
        exercise: standings.iter().position(|it| it.exercise.name == exercise),
        text: text.to_owned(),
    };
    let mut groups = Vec::new();
    let mut add = |heading: String, advice: &str, items: Vec<page::ReviewItem>| {
        if !items.is_empty() {
            groups.push(page::ReviewGroup {
                heading,
                advice: advice.to_owned(),
                items,
            });
        }
    };

    for of_kind in results
        .doubts()
        .by_kind(runs.iter().any(|run| run.is_shard))
    {
        let doubts = of_kind.doubts.iter();
        add(
            format!("Needs your attention: {}", of_kind.kind.reason()),
            &of_kind.advice.unwrap_or_default(),
            doubts
                .map(|(doubt, students)| item(students, &doubt.item, &doubt.detail))
                .collect(),
        );
    }
    let information = |heading| format!("For your information: {heading}");
    for notice in notices::find(&standings) {
        let items = notice
            .submissions
            .iter()
            .map(|(results, entry, text)| item(&[entry.student.key], &results.exercise.name, text));
        add(information(notice.heading), notice.advice, items.collect());
    }
    let left_aside = runs.iter().flat_map(|run| &run.left_aside);
    let left_aside = left_aside.map(|it| item(&[], "", &it.to_string()));
    add(information("not graded"), "", left_aside.collect());
    groups
}

/// Summarises one exercise, loading one whole verdict at a time.
fn exercise(
    standings: &Standings,
    gradebook: &Gradebook,
    report: impl Fn(usize) -> String,
) -> Result<page::Exercise, GradebookError> {
    let spec = &standings.exercise.spec;
    let mut submissions = Vec::new();
    let mut tally = Tally::default();
    let mut last: Option<Timestamp> = None;
    for (index, entry) in standings.entries.iter().enumerate() {
        let mut submission = page::HandIn {
            points: standings.grade(entry),
            passed: standings.has_passed(entry),
            is_open: entry.is_open(),
            is_late: entry.is_late(),
            is_corrected: entry.calculation.correction().is_some(),
            remark: remark(entry),
            calculation: explanation::of_entry(standings, entry),
            ..page::HandIn::without_verdict(key(&entry.student.person))
        };
        let has_nothing = submission.points.is_none()
            && (submission.remark.is_none() || is_in_other_shard(entry));
        if entry.has_left || has_nothing {
            continue;
        }
        if let Some(standing) = entry.standing() {
            let verdict = standings.report(gradebook, &standing.attempt)?;
            if verdict.outcome == Outcome::Graded {
                tally.add(&verdict);
            }
            let provenance = verdict.provenance.as_ref();
            last = last.max(provenance.and_then(|provenance| provenance.graded_at.parse().ok()));
            submission.seconds = Some(verdict.times.total_ms / 1000.0);
            submission.report = report(index);
        }
        submissions.push(submission);
    }

    Ok(page::Exercise {
        id: spec.id.clone(),
        title: spec.title.clone(),
        scale: page::Scale {
            maximum: standings.scale.maximum,
            passing: standings.scale.threshold(f64::from(spec.passing_score)),
        },
        graded_at: last.map(|time| time.strftime("%Y-%m-%d %H:%M:%S UTC").to_string()),
        hand_ins: submissions,
        totals: standings.totals(),
        mistakes: Mistakes::count(standings),
        criteria: tally.criteria(),
        tests: tally.tests,
    })
}

/// Says why a student's points are open or missing.
fn remark(entry: &Entry) -> Option<String> {
    let pending = entry
        .pending
        .as_ref()
        .filter(|_| entry.standing().is_none());
    Some(match (entry.open_because().next(), pending) {
        (Some(kind), Some(Pending { detail, .. })) if !detail.is_empty() => {
            format!("The points are open, because {}: {detail}", kind.reason())
        }
        (Some(kind), _) => format!("The points are open, because {}.", kind.reason()),
        (None, Some(pending)) if pending.reason == Ungraded::LeftAside => {
            "This submission is a draft or contains only text, so it is not graded.".to_owned()
        }
        (None, _) => return None,
    })
}

/// Accumulates the class's results by criterion and by test. The first verdict determines the rows.
#[derive(Default)]
struct Tally {
    graded: usize,
    /// The `average` fields hold sums until `criteria` divides them.
    sums: Vec<page::Criterion>,
    tests: Vec<page::Test>,
}

impl Tally {
    fn add(&mut self, verdict: &Verdict) {
        if self.graded == 0 {
            verdict
                .graded_criteria()
                .for_each(|row| self.add_criterion(row));
        }
        self.graded += 1;
        for (sum, row) in self.sums.iter_mut().zip(verdict.graded_criteria()) {
            sum.average += f64::from(row.points);
            sum.full += usize::from(row.points.reaches(row.max));
        }
        let results = verdict.criteria.iter().flat_map(|row| &row.tests);
        for result in results.filter(|result| result.status != Status::NotRun) {
            let tests = self.tests.iter_mut();
            for test in tests.filter(|test| test.name == result.name) {
                test.ran += 1;
                test.passed += usize::from(result.status == Status::Passed);
            }
        }
    }

    fn add_criterion(&mut self, row: &Row) {
        self.sums.push(page::Criterion {
            name: row.name.clone(),
            maximum: f64::from(row.max),
            average: 0.0,
            full: 0,
            graded: 0,
        });
        self.tests.extend(row.tests.iter().map(|test| page::Test {
            name: test.name.clone(),
            criterion: row.name.clone(),
            passed: 0,
            ran: 0,
        }));
    }

    fn criteria(&self) -> Vec<page::Criterion> {
        let averaged = |sum: &page::Criterion| page::Criterion {
            average: sum.average / self.graded as f64,
            graded: self.graded,
            ..sum.clone()
        };
        self.sums.iter().map(averaged).collect()
    }
}
