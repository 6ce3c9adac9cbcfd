//! Runs the tests on a changed solution, to see whether its ordinary case works, and which rules it
//! breaks.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use builds::reach::Reach;
use builds::under_test::{PUBLIC, UNSWITCHED};
use verdict::grade::{self, BuildContext, Case, NegativeControls, Options, TestBinary};
use verdict::score::{FailureKind, TestResult, sentence};

use super::check::{self, Check, MAX_RUN_ROWS};
use super::mistakes::{Mistakes, Rank};
use super::sample::Change;
use super::{CodeQuestion, Subject};

/// The public tests that play the syllabus's scenarios, which are an exercise's ordinary cases.
const SCENARIOS: &str = "syllabus::";
/// Of the public tests that run a weakened check, one in this many may fail, and at least one.
const TESTS_PER_FAILED_CHECK: usize = 4;
/// The same for a missing step. With fewer tests, nothing shows that the ordinary case works.
const TESTS_PER_FAILED_STEP: usize = 8;
/// A change that fails more public tests than this needs no particular situation.
const MAX_PUBLIC_FAILURES: usize = 3;
/// Of the hidden tests that run a change, half may fail, or this many if that is more.
const FEW_HIDDEN_FAILURES: usize = 5;
/// The slowest public tests are left out, until the rest take at most this share of a grade.
const LOOKS_PER_GRADE: u32 = 40;
/// The same for each kind of test, when a change is tried in earnest.
const TRIALS_PER_GRADE: u32 = 12;
/// A test that takes this many times longer on a change than on the solution counts as hung.
const MAX_SLOWDOWN: u32 = 4;
const MIN_DEADLINE: Duration = Duration::from_millis(400);
/// Without this floor, a single hang could use up the time for a small exercise.
const MIN_TIME_OF_A_GRADE: Duration = Duration::from_secs(2);
/// How many failed tests are repeated, in search of the shortest runs.
const MAX_REPEATED_TESTS: usize = 6;
const MAX_HINTS: usize = 3;

/// What a change breaks.
pub(super) struct Harm {
    /// The first essential rule among the `checks`.
    pub(super) rule: Option<Rank>,
    /// The checks that the key shows, starting with the rule that the change breaks directly.
    pub(super) checks: Vec<Check>,
    /// The names of all tests that failed.
    pub(super) tests: BTreeSet<String>,
}

#[derive(Clone, Copy, PartialEq)]
enum Role {
    Scenario,
    Public,
    /// A hidden test, with the essential rule that it belongs to.
    Hidden(Option<Rank>),
}

struct Test {
    /// The test's index in the binary.
    index: usize,
    /// How long it takes on the unchanged code, or a guess if that fails it.
    time: Duration,
    role: Role,
}

/// A test with the result of a run that it did not pass.
type Failure<'a> = (&'a Test, TestResult);

/// The tests of a solution, in a binary that also has its changes.
pub(super) struct Tests<'a> {
    kit: &'a BuildContext,
    binary: TestBinary,
    options: &'a Options,
    pub(super) mistakes: &'a Mistakes,
    reach: Reach,
    /// The tests that the solution passes, starting with those that reject the most mutants in the
    /// least time.
    passed: Vec<Test>,
    /// The essential tests that it fails.
    failed: Vec<Test>,
    /// How long it took to build the binary and run each test once.
    pub(super) time_of_a_grade: Duration,
}

impl<'a> Tests<'a> {
    pub(super) fn measure(
        kit: &'a BuildContext,
        binary: TestBinary,
        options: &'a Options,
        mistakes: &'a Mistakes,
        began: Instant,
    ) -> Result<Self, String> {
        let unshrunk = Options {
            shrink: false,
            ..options.clone()
        };
        let reach = Reach::measure(kit, &binary, &unshrunk)?;
        let times: BTreeMap<usize, Duration> = reach.passed().collect();
        let mut passed = Vec::new();
        let mut failed = Vec::new();
        for (index, test) in binary.tests.iter().enumerate() {
            let role = match &*test.suite {
                PUBLIC if test.name.starts_with(SCENARIOS) => Role::Scenario,
                PUBLIC => Role::Public,
                _ if kit.spec().leaves_out(&test.name) => continue,
                _ => Role::Hidden(mistakes.rule_of(&test.name)),
            };
            let time = times.get(&index).copied().unwrap_or(MIN_DEADLINE);
            if times.contains_key(&index) {
                passed.push(Test { index, time, role });
            } else if let Role::Hidden(Some(_)) = role {
                failed.push(Test { index, time, role });
            }
        }
        passed.sort_by_cached_key(|test| {
            let mutants = mistakes.rejected_by(&binary.tests[test.index].name);
            test.time / (1 + mutants.count() as u32)
        });
        Ok(Self {
            kit,
            binary,
            options,
            mistakes,
            reach,
            passed,
            failed,
            time_of_a_grade: began.elapsed().max(MIN_TIME_OF_A_GRADE),
        })
    }

    /// Returns the tests that reach a `change` and have a wanted role, as far as they can run this
    /// many `times` during a grade. The scenarios and one test of each role are kept in any case.
    fn at(&self, change: &Change<'_>, times: u32, is_wanted: fn(Role) -> bool) -> Vec<&Test> {
        let reaching = self.reach.tests_at(change.candidate.site);
        let mut tests: Vec<&Test> = Vec::new();
        let mut total = Duration::ZERO;
        for test in self.passed.iter().filter(|it| is_wanted(it.role)) {
            let fits = (total + test.time) * times <= self.time_of_a_grade;
            let is_needed =
                test.role == Role::Scenario || tests.iter().all(|it| it.role != test.role);
            if reaching.contains(&test.index) && (fits || is_needed) {
                total += test.time;
                tests.push(test);
            }
        }
        tests
    }

    /// Runs `tests` on the change with this `number`, and returns those that fail. Only a run that
    /// is to be shrunk gets the test's whole deadline.
    fn run<'t>(
        &self,
        number: u32,
        tests: &[&'t Test],
        shrink: bool,
    ) -> Result<Vec<Failure<'t>>, String> {
        let case = |test: &&Test| {
            let mut case = self.kit.case(&self.binary.tests[test.index], number);
            if !shrink {
                case.deadline = (test.time * MAX_SLOWDOWN).max(MIN_DEADLINE);
            }
            case
        };
        let cases: Vec<Case> = tests.iter().map(case).collect();
        let options = Options {
            shrink,
            ..self.options.clone()
        };
        let controls = NegativeControls::None;
        let results = grade::run(self.kit, &self.binary, &cases, controls, &options);
        let results = tests
            .iter()
            .copied()
            .zip(results.map_err(|it| it.to_string())?);
        Ok(results.filter(|(_, result)| !result.passed()).collect())
    }

    /// Returns the `tests` that a `change` fails, or `None` as soon as it hangs, fails a scenario or
    /// the setup of a test, or has more than `max` failures.
    fn failures<'t>(
        &self,
        change: &Change<'_>,
        tests: &[&'t Test],
        max: usize,
    ) -> Result<Option<Vec<Failure<'t>>>, String> {
        let is_fatal = |(test, result): &Failure<'_>| {
            let kind = result.failure_kind();
            test.role == Role::Scenario
                || matches!(
                    kind,
                    Some(FailureKind::Hang | FailureKind::Setup | FailureKind::Other)
                )
        };
        // Each batch opens a sandbox. The batches start small, so that a hang costs little.
        let mut failures = Vec::new();
        let mut done = 0;
        while done < tests.len() {
            let batch = &tests[done..tests.len().min(3 * done + 2)];
            done += batch.len();
            failures.extend(self.run(change.number, batch, false)?);
            if failures.len() > max || failures.iter().any(is_fatal) {
                return Ok(None);
            }
        }
        Ok(Some(failures))
    }

    /// Returns the names of the public tests that a `change` fails, or `None` unless they show
    /// that the ordinary case still works.
    pub(super) fn look_at(&self, change: &Change<'_>) -> Result<Option<Vec<String>>, String> {
        let is_public = |role| matches!(role, Role::Scenario | Role::Public);
        let reaching = self.at(change, 0, is_public).len();
        let max = match change.removes_step {
            true => reaching / TESTS_PER_FAILED_STEP,
            false => (reaching / TESTS_PER_FAILED_CHECK).max(1),
        };
        if max == 0 {
            return Ok(None);
        }
        let mut tests = self.at(change, LOOKS_PER_GRADE, is_public);
        tests.sort_by_key(|test| test.role != Role::Scenario);
        let failures = self.failures(change, &tests, max.min(MAX_PUBLIC_FAILURES))?;
        Ok(failures.map(|failures| failures.into_iter().map(|it| it.1.name).collect()))
    }

    /// Runs the hidden tests on a `change`, and the public ones again. Returns `None` unless a short
    /// run shows that it breaks an essential rule, or any rule if the exercise has no essential ones.
    /// Most of the tests must still pass, and the failures must settle which rule breaks.
    pub(super) fn try_change(&self, change: &Change<'_>) -> Result<Option<Harm>, String> {
        let needs_essential = !self.mistakes.rules.is_empty();
        let at = |is_wanted| self.at(change, TRIALS_PER_GRADE, is_wanted);
        let essential = at(|it| matches!(it, Role::Hidden(Some(_))));
        let ordinary = at(|it| it == Role::Hidden(None));
        let is_hidden = |it: &&Test| matches!(it.role, Role::Hidden(_));
        let third_of_all = self.passed.iter().filter(is_hidden).count().div_ceil(3);
        let half_of_these = (essential.len() + ordinary.len()) / 2;
        let max = third_of_all.min(half_of_these.max(FEW_HIDDEN_FAILURES));
        let mut failures = Vec::new();
        for tests in [essential, ordinary] {
            let Some(found) = self.failures(change, &tests, max - failures.len())? else {
                return Ok(None);
            };
            failures.extend(found);
            if needs_essential && failures.is_empty() {
                return Ok(None);
            }
        }

        // This includes slower public tests than the first look did.
        let public = at(|it| it == Role::Public);
        let Some(public) = self.failures(change, &public, MAX_PUBLIC_FAILURES)? else {
            return Ok(None);
        };
        failures.splice(..0, public);
        let unshrunk: Vec<Check> = failures.iter().filter_map(|it| self.check(it)).collect();
        let Some(section) = check::settled_section(&unshrunk) else {
            return Ok(None);
        };

        // An ordinary hidden test tends to state the rule of the value that it compares, and not the
        // one that the change breaks. So it has a vote, but does not appear in the key.
        let tests = failures.iter().map(|it| it.1.name.clone()).collect();
        failures.retain(|(test, _)| test.role != Role::Hidden(None) || !needs_essential);
        let checks = check::for_the_key(self.shrink(change.number, &failures)?, section);
        let rule = checks.iter().find_map(|it| self.mistakes.rule_of(&it.test));
        if checks.is_empty() || needs_essential && rule.is_none() {
            return Ok(None);
        }

        // A test that fails now and then proves nothing about the change.
        let shown = failures
            .iter()
            .filter(|(_, result)| checks.iter().any(|it| it.test == result.name));
        let shown: Vec<&Test> = shown.map(|it| it.0).collect();
        if !self.run(UNSWITCHED, &shown, true)?.is_empty() {
            return Ok(None);
        }
        Ok(Some(Harm {
            rule,
            checks,
            tests,
        }))
    }

    fn check(&self, (test, result): &Failure<'_>) -> Option<Check> {
        let mut check = Check::of(result)?;
        if let Role::Hidden(rule) = test.role {
            check.essential_rule = rule.map(|it| self.mistakes.rules[it].rule.clone());
        } else if check.sections.is_empty()
            && let Some(section) = self.mistakes.section_of(&check.test)
        {
            // The check cites no rule, but the name of such a public test is one.
            check.rule = Some(format!("{} ({section}).", sentence(&check.test)));
            check.sections.push(section.to_owned());
            check.is_aimed = true;
        }
        Some(check)
    }

    /// Repeats some `failures` of the change with this `number`, and shrinks their runs. Each rule
    /// gets a turn before any gets a second one.
    fn shrink(&self, number: u32, failures: &[Failure<'_>]) -> Result<Vec<Check>, String> {
        let checks = failures
            .iter()
            .filter_map(|it| Some((it.0, self.check(it)?)));
        let mut checks: Vec<(&Test, Check)> = checks.collect();
        checks.sort_by_key(|(_, it)| (!it.is_aimed, it.steps.is_none()));
        let mut turns: BTreeMap<_, usize> = BTreeMap::new();
        checks.sort_by_cached_key(|(_, check)| {
            let rule = (check.essential_rule.clone(), check.sections.clone());
            *turns.entry(rule).and_modify(|turn| *turn += 1).or_default()
        });
        let tests: Vec<&Test> = checks
            .iter()
            .map(|it| it.0)
            .take(MAX_REPEATED_TESTS)
            .collect();
        let shrunk = self.run(number, &tests, true)?;
        let checks = shrunk.iter().filter_map(|it| self.check(it));
        Ok(checks.filter(|it| it.rows() <= MAX_RUN_ROWS).collect())
    }

    /// Returns a question about an essential rule that the unchanged code breaks, with that rule.
    pub(super) fn own_bug(&self) -> Result<Option<(Rank, CodeQuestion)>, String> {
        let began = Instant::now();
        let mut failures = Vec::new();
        for test in &self.failed {
            if began.elapsed() < self.time_of_a_grade {
                failures.extend(self.run(UNSWITCHED, &[test], false)?);
            }
        }
        let checks = self.shrink(UNSWITCHED, &failures)?.into_iter();
        let check = checks.filter(|it| !it.is_raw).min_by_key(Check::length);
        Ok(check.and_then(|check| {
            let rule = self.mistakes.rule_of(&check.test)?;
            let has_failed = |test: &String| failures.iter().any(|it| it.1.name == *test);
            let alike = self.mistakes.rejected_by(&check.test);
            let alike = alike.filter(|it| it.tests.iter().all(has_failed));
            let hints = alike.take(MAX_HINTS).map(|it| it.title.clone()).collect();
            let question = CodeQuestion {
                name: check.run.concat(),
                subject: Subject::OwnBug { check, hints },
            };
            Some((rule, question))
        }))
    }
}
