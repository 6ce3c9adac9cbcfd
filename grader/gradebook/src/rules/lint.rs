//! Finds extensions and late policies that cannot have any effect.

use jiff::Zoned;

use super::file::{Extension, Late, Terms};
use super::{Rules, end_of_minute};
use crate::ineffective::{Cause, Ineffective, Section};

const SECONDS_PER_DAY: f64 = 24.0 * 60.0 * 60.0;

impl Rules {
    /// Returns the extensions and late settings that have no effect, whatever students submit.
    #[doc(hidden)]
    #[must_use]
    pub fn ineffective_settings(&self) -> Vec<Ineffective> {
        let mut found: Vec<_> = (0..self.extensions.len())
            .filter_map(|index| self.check_extension(index))
            .collect();

        // An exercise's own late policy replaces that of the class as a whole.
        let mut policies = Vec::new();
        if let Some(late) = self.common.late {
            let inherits = |terms: &Terms| terms.due.is_some() && terms.late.is_none();
            let has_deadline = self.common.due.is_some() || self.exercises.values().any(inherits);
            policies.push((None, late, has_deadline));
        }
        for (name, terms) in &self.exercises {
            if let Some(late) = terms.late {
                policies.push((Some(name.clone()), late, self.due(name).is_some()));
            }
        }

        let mut has_penalty = false;
        for (exercise, late, has_deadline) in policies {
            has_penalty |= has_deadline && late.per_day > 0.0;
            let section = Section::Late { exercise };
            let causes = check_late(late, has_deadline);
            found.extend(causes.into_iter().map(|cause| section.because(cause)));
        }
        if self.late_days > 0 && !has_penalty {
            found.push(Section::LateDays.because(Cause::NoPenaltyToWaive));
        }
        found
    }

    fn check_extension(&self, index: usize) -> Option<Ineffective> {
        let extension = &self.extensions[index];
        let until = self.end_of_extension(extension)?;
        let deadline = match &extension.exercise {
            Some(exercise) => self.due(exercise),
            None => self.earliest_deadline(),
        };
        let cause = match deadline {
            None => Cause::NothingToExtend,
            Some(due) if until <= end_of_minute(&due) => Cause::NotAfterDeadline {
                exercise: extension.exercise.clone(),
                due,
            },
            Some(_) => Cause::Superseded {
                until: self.superseded_until(index, &until)?,
            },
        };
        let student = extension.student.clone();
        Some(Section::Extension { student, until }.because(cause))
    }

    /// Returns the end of another extension that covers the one at `index`, which lasts `until`.
    fn superseded_until(&self, index: usize, until: &Zoned) -> Option<Zoned> {
        let extension = &self.extensions[index];
        let same_student = &self.extensions_of[&extension.student.trim().to_lowercase()];
        same_student.iter().find_map(|&other_index| {
            let other = &self.extensions[other_index];
            let end = self.end_of_extension(other)?;
            let covers = if other.exercise == extension.exercise {
                // Of two identical extensions, report only the first.
                (&end, other_index) > (until, index)
            } else {
                other.exercise.is_none() && end >= *until
            };
            covers.then_some(end)
        })
    }

    fn end_of_extension(&self, extension: &Extension) -> Option<Zoned> {
        Some(end_of_minute(&self.resolve_time(&extension.due).ok()?))
    }

    fn earliest_deadline(&self) -> Option<Zoned> {
        self.exercises
            .values()
            .chain([&self.common])
            .filter_map(|terms| self.resolve_time(&terms.due?).ok())
            .min()
    }
}

fn check_late(late: Late, has_deadline: bool) -> Vec<Cause> {
    let mut causes = Vec::new();
    // An empty table is meaningful: it says that the platform's late policy is not in use.
    if !has_deadline && late != Late::default() {
        causes.push(Cause::NoDeadline);
    }
    if late
        .closes_after
        .is_some_and(|closing| closing < late.grace)
    {
        causes.push(Cause::ClosesWithinGrace);
    }

    if late.per_day == 0.0 {
        if late.at_most.is_some() {
            causes.push(Cause::NeedsPerDay { key: "at-most" });
        }
        if late.of_earned {
            causes.push(Cause::NeedsPerDay { key: "of-earned" });
        }
    } else if late.at_most == Some(0.0) {
        causes.push(Cause::CappedAtZero);
    } else if let Some(closing) = late.closes_after {
        let max_penalty = (closing.as_secs_f64() / SECONDS_PER_DAY).ceil() * late.per_day;
        if closing <= late.grace {
            causes.push(Cause::ClosesBeforePenalty);
        } else if late.at_most.is_some_and(|cap| cap > max_penalty) {
            causes.push(Cause::CapNeverReached);
        }
    }
    causes
}

#[cfg(test)]
mod tests {
    use crate::tests::parsed;

    #[track_caller]
    fn check(rules: &str, expected: &[&str]) {
        let found = parsed(rules).ineffective_settings();
        assert_eq!(found.len(), expected.len(), "{rules}\n{found:?}");
        for (setting, expected) in found.iter().zip(expected) {
            assert!(setting.to_string().contains(expected), "{rules}\n{setting}");
        }
    }

    #[test]
    fn an_extension_that_extends_nothing_is_reported() {
        let cases: &[(&[&str], &[&str])] = &[
            (&["exercise = 'b', due = 2021-01-08"], &[]),
            (
                &["exercise = 'b', due = 2020-01-08"],
                &["b is not due until 2020-12-20"],
            ),
            (&["exercise = 'b', due = 2020-12-20"], &["b is not due"]),
            (&["exercise = 'c', due = 2021-01-08"], &["no deadline"]),
            (&["due = 2020-11-02"], &[]),
            (&["due = 2020-01-08"], &["not due until 2020-11-01"]),
            (&["due = 2021-01-08", "due = 2021-01-08"], &["another one"]),
            (
                &["due = 2021-01-09", "exercise = 'b', due = 2021-01-08"],
                &["one until 2021-01-09"],
            ),
            (
                &["due = 2021-01-07", "exercise = 'b', due = 2021-01-08"],
                &[],
            ),
        ];
        for (extensions, expected) in cases {
            let rules = format!(
                "exercises.a.due = 2020-11-01\nexercises.b.due = 2020-12-20T23:59:00\n\
                 extensions = [{{ student = 'Ada', {} }}]",
                extensions.join(" }, { student = 'ada', ")
            );
            check(&rules, expected);
        }
    }

    #[test]
    fn a_late_setting_that_never_applies_is_reported() {
        check("[late]", &[]);
        check("late.per-day = 10", &["set `due`"]);
        check("exercises.a.late.grace = '1h'", &["[exercises.a.late]"]);
        check("due = 2020-12-20\nlate-days = 2", &["`late-days`"]);
        check(
            "late.per-day = 10\n[exercises.a]\ndue = 2020-12-20\nlate.at-most = 20",
            &["[late]: it applies to no", "`at-most` needs `per-day`"],
        );
        for (late, expected) in [
            ("of-earned = true", "`of-earned` needs"),
            ("per-day = 10, at-most = 0", "cancels"),
            (
                "per-day = 0.1, at-most = 50, closes-after = '7d'",
                "reaches",
            ),
            ("per-day = 10, closes-after = '0d'", "before `per-day`"),
            ("grace = '10M', closes-after = '7d'", "shorter than `grace`"),
        ] {
            check(
                &format!("due = 2020-12-20\nlate = {{ {late} }}"),
                &[expected],
            );
        }
    }
}
