//! Finds settings outside `[final]` that cannot have any effect.
//!
//! A setting that merely spells out its default does what its author wants, so it is not reported.

mod extensions;

use std::collections::BTreeSet;
use std::path::{Component, Path};

use super::Rules;
use super::file::{Late, Terms};
use crate::error::GradebookError;
use crate::ineffective::{Cause, Ineffective, Section};
use crate::store::Gradebook;

const SECONDS_PER_DAY: f64 = 24.0 * 60.0 * 60.0;

impl Rules {
    /// Returns the settings outside `[final]` that have no effect. The class's exercises are those
    /// that are `planned`, graded, or named in these rules.
    pub fn ineffective_settings(
        &self,
        planned: &[&str],
        gradebook: &Gradebook,
    ) -> Result<Vec<Ineffective>, GradebookError> {
        let graded = gradebook.exercises()?;
        let mut exercises: BTreeSet<&str> = self.named_exercises().collect();
        exercises.extend(planned);
        exercises.extend(graded.iter().map(String::as_str));

        let mut found = extensions::check(self, &exercises, gradebook)?;
        found.extend(self.check_defaults(&exercises));
        found.extend(self.check_late_policies(&exercises));
        found.extend(self.check_late_days(&exercises));
        found.extend(self.check_step(&exercises));
        for (submission, folder) in &self.choices {
            if Path::new(folder)
                .components()
                .all(|part| part == Component::CurDir)
            {
                found.push(Section::Choice(submission.clone()).because(Cause::ChoosesEverything));
            }
        }
        Ok(found)
    }

    fn check_defaults(&self, exercises: &BTreeSet<&str>) -> Vec<Ineffective> {
        let mut found = Vec::new();
        let mut check = |section: Section, is_set: fn(&Terms) -> bool| {
            let overrides = |name: &&str| self.exercises.get(*name).is_some_and(is_set);
            if is_set(&self.common) && exercises.iter().all(overrides) {
                found.push(section.because(Cause::AlwaysOverridden));
            }
        };
        check(Section::TopLevel("due"), |terms| terms.due.is_some());
        check(Section::TopLevel("attempt"), |terms| {
            terms.attempt.is_some()
        });
        check(Section::TopLevel("maximum"), |terms| {
            terms.maximum.is_some()
        });
        check(Section::TopLevel("step"), |terms| terms.step.is_some());
        check(Section::Late { exercise: None }, |terms| {
            terms.late.is_some()
        });
        found
    }

    fn check_late_policies(&self, exercises: &BTreeSet<&str>) -> Vec<Ineffective> {
        let mut found = Vec::new();
        let mut check = |exercise: Option<String>, late: Late, has_deadline: bool| {
            let section = Section::Late { exercise };
            let causes = check_late(late, has_deadline);
            found.extend(causes.into_iter().map(|cause| section.because(cause)));
        };
        let own_policy = |name: &str| self.exercises.get(name).and_then(|terms| terms.late);

        // The class's late policy applies only to the exercises that have none of their own.
        let mut inheriting = exercises.clone();
        inheriting.retain(|&name| own_policy(name).is_none());
        if let Some(late) = self.common.late
            && !inheriting.is_empty()
        {
            let has_deadline = inheriting.iter().any(|name| self.due(name).is_some());
            check(None, late, has_deadline);
        }

        for &name in exercises {
            if let Some(late) = own_policy(name) {
                check(Some(name.to_owned()), late, self.due(name).is_some());
            }
        }
        found
    }

    fn check_late_days(&self, exercises: &BTreeSet<&str>) -> Option<Ineffective> {
        if self.late_days == 0 {
            return None;
        }
        let mut has_penalty = false;
        let mut usable_days = 0.0;
        for name in exercises {
            let late = self.setting(name, |terms| terms.late).unwrap_or_default();
            if late.per_day > 0.0 {
                has_penalty |= self.due(name).is_some();
                // An exercise without a deadline counts too, since it may get one later.
                usable_days += max_days_late(late);
            }
        }

        let cause = if !has_penalty {
            Cause::NoPenaltyToWaive
        } else if usable_days <= f64::from(self.late_days) {
            Cause::WaivesEveryPenalty
        } else {
            return None;
        };
        Some(Section::LateDays.because(cause))
    }

    fn check_step(&self, exercises: &BTreeSet<&str>) -> Option<Ineffective> {
        let &name = exercises.iter().find(|name| {
            let scale = self.scale(name);
            self.has_maximum(name) && scale.step > scale.maximum
        })?;
        Some(Section::Scale(name.to_owned()).because(Cause::StepAboveMaximum))
    }
}

/// Returns by how many started days a submission can be late and still be accepted.
fn max_days_late(late: Late) -> f64 {
    late.closes_after.map_or(f64::INFINITY, |closing| {
        (closing.as_secs_f64() / SECONDS_PER_DAY).ceil()
    })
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
        // The epsilon keeps a floating-point error from putting the cap just out of reach.
        let max_penalty = max_days_late(late) * late.per_day + 1e-9;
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
    use crate::tests::{new_gradebook, parsed};

    /// Checks the warnings for a class with the exercises `a` and `b`.
    #[track_caller]
    fn check(rules: &str, expected: &[&str]) {
        let found = parsed(rules)
            .ineffective_settings(&["a", "b"], &new_gradebook())
            .unwrap();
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
            (&["due = 2021-09-30"], &[]),
            (&["due = 2099-01-01"], &[]),
            (&["due = 2021-11-02"], &["long after"]),
            (&["exercise = 'b', due = 2022-01-08"], &["long after"]),
            (
                &["due = 2020-11-02", "exercise = 'a', due = 2020-11-03"],
                &["one until 2020-11-03"],
            ),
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
    fn a_default_is_reported_only_if_every_exercise_overrides_it() {
        for (setting, expected) in [
            ("due = 2020-12-20", "`due`: every exercise"),
            ("attempt = 'last'", "`attempt`: every exercise"),
            ("maximum = 20", "`maximum`: every exercise"),
            ("step = 1", "`step`: every exercise"),
            ("late = {}", "[late]: every exercise"),
        ] {
            let rules = format!("{setting}\nexercises.a.{setting}");
            check(&rules, &[]);
            check(&format!("{rules}\nexercises.b.{setting}"), &[expected]);
        }
    }

    #[test]
    fn an_overridden_deadline_does_not_hide_a_wrong_year() {
        let rules = "due = 2019-12-20\nexercises.a.due = 2020-11-01\nexercises.b.due = 2020-12-20\n\
                     extensions = [{ student = 'ada', due = 2020-01-08 }]";
        check(rules, &["not due until 2020-11-01", "top-level `due`"]);
    }

    #[test]
    fn late_days_that_never_run_out_are_reported() {
        let rules = "exercises.a.due = 2020-12-20\n\
                     late = { per-day = 3.3, at-most = 9.9, closes-after = '3d' }";
        check(&format!("{rules}\nlate-days = 5"), &[]);
        check(&format!("{rules}\nlate-days = 6"), &["never applies"]);
    }

    #[test]
    fn a_step_above_the_maximum_is_reported() {
        check("step = 5\nexercises.b.maximum = 5", &[]);
        check("step = 5\nexercises.b.maximum = 4", &["the scale of b"]);
    }

    #[test]
    fn a_choice_of_the_whole_submission_is_reported() {
        check(
            "choose = { ada = '', bo = './', cy = './v2' }",
            &["`ada`", "`bo`"],
        );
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
            ("grace = '10d', closes-after = '7d'", "shorter than `grace`"),
        ] {
            check(
                &format!("due = 2020-12-20\nlate = {{ {late} }}"),
                &[expected],
            );
        }
    }
}
