//! Tells a student what their push means for their grade. It says nothing about marks by hand, about a
//! partner, or about the rest of the class.

use gradebook::calculation::Lateness;
use gradebook::rules::{Counting, Git, OnPush};
use gradebook::standing::lateness_of;
use gradebook::{Attempt, Gradebook, GradebookError, HandedIn, short_commit};
use platforms::download::Role;
use verdict::report::{self, Style};
use verdict::score::{Outcome, Points, Verdict};

use crate::explanation::{deadline, describe_delay, format_time};
use crate::message::{count, one_line};
use crate::results::{Entry, Standings};
use crate::run::{Tested, TestedPush};
use crate::verdicts::current_verdict;

/// Returns the answer to a push, with as much of the tests' results as `git` allows.
pub fn text(
    push: &TestedPush,
    git: &Git,
    gradebook: &Gradebook,
    style: &Style,
) -> Result<String, GradebookError> {
    let tested = match push {
        TestedPush::NotGraded => return Ok("This repository is not graded.\n".to_owned()),
        TestedPush::Unidentified => {
            return Ok(
                "This repository matches no student, so it does not count yet. Please tell \
                       your instructor.\n"
                    .to_owned(),
            );
        }
        TestedPush::Tested(tested) => tested,
    };
    let commit = short_commit(&tested.push.commit);
    if !tested.push.role.counts() {
        let why = match tested.push.role {
            Role::ByOutsider => "the account that pushed it is not on the roster",
            _ => "your instructor has left it out",
        };
        return Ok(format!("Commit {commit} does not count, because {why}.\n"));
    }

    let mut text = String::new();
    for problem in &tested.problems {
        text += &format!("Commit {commit} cannot be graded: {}.\n", one_line(problem));
    }
    let is_new = |attempt: &&HandedIn| {
        attempt.handed_in_at == tested.push.time
            && attempt
                .push
                .as_ref()
                .is_some_and(|it| it.commit == tested.push.commit)
    };
    for attempt in tested.attempts.iter().filter(is_new) {
        let Some(standings) = tested.results.of(&attempt.exercise) else {
            continue;
        };
        // Another student may have submitted the same code first, so the names are replaced.
        let own = &attempt.verdict;
        let whole = gradebook
            .result(&attempt.fingerprint)?
            .map(|cached| Verdict {
                submission: own.submission.clone(),
                folder: own.folder.clone(),
                ignored: own.ignored.clone(),
                ..cached
            });
        let mut verdict = current_verdict(&standings.exercise, whole.as_ref().unwrap_or(own));
        verdict.address_to(formats::reader::Reader::Student);
        let answer = Answer {
            tested,
            standings,
            attempt,
            verdict,
            git,
        };
        text += &answer.text(style);
    }
    if text.is_empty() {
        let names: Vec<&str> = tested.exercises.iter().map(|it| &*it.name).collect();
        text = format!(
            "Commit {commit} changes the code of no exercise. This repository is graded for {}.\n",
            names.join(", ")
        );
    }
    Ok(text)
}

/// The answer about one exercise whose code the push has changed.
struct Answer<'a> {
    tested: &'a Tested,
    standings: &'a Standings,
    attempt: &'a HandedIn,
    verdict: Verdict,
    git: &'a Git,
}

/// What a push means for one student.
#[derive(PartialEq)]
struct Meaning {
    lines: Vec<String>,
    /// Whether the push counts, with all of its tests' points.
    counts_in_full: bool,
}

impl Answer<'_> {
    fn text(&self, style: &Style) -> String {
        let is_shown = self.verdict.outcome != Outcome::Graded || self.is_within_limit();
        let meaning = self.meaning_for_pusher(is_shown);
        let result = match self.verdict.points {
            _ if !is_shown => format!(
                "it is submitted, but the tests' results are shown for only {} a day",
                count(self.git.results_per_day.map_or(0, usize::from), "attempt")
            ),
            Some(points) if self.verdict.passed && !meaning.counts_in_full => {
                format!("the tests give {points} of 100 points")
            }
            _ => report::headline(&self.verdict),
        };
        let commit = short_commit(&self.tested.push.commit);
        let mut text = format!("\n{}: {result} (commit {commit})\n", self.verdict.exercise);
        for line in meaning.lines {
            text += &format!("  {line}\n");
        }

        // If no test has run, the reason reveals nothing about the tests.
        let has_run = matches!(self.verdict.outcome, Outcome::Graded | Outcome::Forged);
        if !has_run || is_shown && self.git.on_push == OnPush::Report {
            text += &format!("\n{}", report::render_details(&self.verdict, style));
        }
        text
    }

    /// Returns whether no more attempts were tested on the day of this one than may be shown.
    fn is_within_limit(&self) -> bool {
        let day = |attempt: &HandedIn| {
            Some(
                attempt
                    .handed_in_at?
                    .to_zoned_datetime(self.standings.zone.clone())
                    .date(),
            )
        };
        let same_day = self.tested.attempts.iter().filter(|it| {
            it.exercise == self.attempt.exercise
                && it.verdict.outcome == Outcome::Graded
                && day(it) == day(self.attempt)
        });
        self.git
            .results_per_day
            .is_none_or(|limit| same_day.count() <= limit.get())
    }

    /// Returns the meaning for the member who has pushed or, if that is unknown, for all members alike.
    fn meaning_for_pusher(&self, is_shown: bool) -> Meaning {
        let owners = self.standings.entries.iter();
        let mut owners: Vec<&Entry> = owners
            .filter(|it| self.tested.owners.contains(&it.student.key))
            .collect();
        let has_pushed = |entry: &&Entry| {
            let by = self.tested.push.by.as_deref();
            entry
                .student
                .ids()
                .any(|id| by.is_some_and(|by| id.text.eq_ignore_ascii_case(by)))
        };
        if owners.iter().any(has_pushed) {
            owners.retain(has_pushed);
        } else if owners.iter().any(|it| !it.has_left) {
            owners.retain(|it| !it.has_left);
        }

        let mut meanings = owners
            .into_iter()
            .map(|entry| self.meaning_for(entry, is_shown));
        match meanings.next() {
            Some(first) if meanings.all(|other| other == first) => first,
            _ => Meaning {
                lines: vec![
                    "The server does not say who has pushed, so it cannot show your own deadline."
                        .to_owned(),
                ],
                counts_in_full: false,
            },
        }
    }

    fn meaning_for(&self, entry: &Entry, is_shown: bool) -> Meaning {
        let conditions = &entry.conditions;
        let mut lines = Vec::new();
        lines.extend(deadline(self.standings, entry).map(|text| format!("Deadline: {text}")));

        // Without the marks by hand, a penalty that depends on the points cannot reveal them. Code that
        // was pushed before keeps its first time.
        let same = self
            .tested
            .attempts
            .iter()
            .filter(|it| it.content == self.attempt.content);
        let first = same.filter_map(|it| it.handed_in_at).min();
        let own = Attempt::supposed(
            entry.student.key,
            &self.standings.exercise,
            self.verdict.clone(),
            first,
        );
        let lateness = lateness_of(&own, conditions);
        let is_relative = conditions.late.is_some_and(|late| late.of_earned);
        let cost = match lateness {
            Lateness::Closed(_) => ", so it earns no points".to_owned(),
            Lateness::Late(..) if is_relative && !is_shown => String::new(),
            Lateness::Late(_, Points::ZERO) => ", which costs no points".to_owned(),
            Lateness::Late(_, cost) => format!(", which costs {cost} of 100 points"),
            _ => String::new(),
        };
        lines.extend(describe_delay(lateness).map(|delay| format!("This push is {delay}{cost}.")));

        // Which attempt is the best says something about the points that are not shown.
        let is_secret = !is_shown && conditions.attempt == Counting::Best;
        let counted = entry.standing().map(|it| &it.attempt);
        let counts = counted.is_some_and(|it| it.content == self.attempt.content)
            && !matches!(lateness, Lateness::Closed(_));
        let is_overruled = !entry.is_expected() || entry.calculation.correction().is_some();
        lines.extend(match counted {
            _ if !entry.is_expected() => Some("This exercise does not count for you.".to_owned()),
            _ if is_overruled => Some(
                "Your instructor has set your points, so this push does not change them."
                    .to_owned(),
            ),
            _ if is_secret => Some("Your best attempt counts.".to_owned()),
            _ if counts => Some("This push is now the attempt that counts.".to_owned()),
            Some(other) if other.content != self.attempt.content => {
                let commit = other
                    .commit
                    .as_deref()
                    .map(|it| format!("commit {}", short_commit(it)));
                let when = other
                    .handed_in_at
                    .map(|time| format!(" from {}", format_time(self.standings, time)));
                Some(format!(
                    "This push does not count. The attempt that counts is {}{}.",
                    commit.as_deref().unwrap_or("the one"),
                    when.unwrap_or_default()
                ))
            }
            _ => None,
        });

        if let Some(left) = self.tested.results.late_days_left.get(&entry.student.key)
            && !is_secret
        {
            lines.push(format!("Free late days left: {left}"));
        }
        let is_penalised = matches!(lateness, Lateness::Late(_, cost) if cost > Points::ZERO);
        Meaning {
            lines,
            counts_in_full: counts && !is_overruled && !is_penalised,
        }
    }
}
