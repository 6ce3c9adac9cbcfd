//! Runs the hidden tests on a changed solution, to see which rules the change breaks.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use builds::reach::Reach;
use builds::under_test::UNSWITCHED;
use verdict::grade::{self, BuildContext, Case, NegativeControls, Options, TestBinary};
use verdict::score::{FailureKind, TestResult};

use super::check::{self, Check};
use super::mistakes::{Mistakes, Rank};
use super::sample::Change;
use super::{CodeQuestion, Subject};

/// The slowest tests are left out, until a first look at a change takes at most this share of a grade.
const LOOKS_PER_GRADE: u32 = 60;
/// The same for a full trial.
const TRIALS_PER_GRADE: u32 = 8;
/// This many tests of each rule that is in question are kept in any case.
const MIN_TESTS: usize = 2;
/// Fewer failures do not suggest that the ordinary case is broken, even if few tests reach a change.
const MIN_BROAD_FAILURES: usize = 5;
/// A test that takes this many times longer on a change than on the solution counts as hung.
const MAX_SLOWDOWN: u32 = 4;
const MIN_DEADLINE: Duration = Duration::from_millis(400);
/// Without this floor, a single hang could use up the time for a small exercise.
const MIN_TIME_OF_A_GRADE: Duration = Duration::from_secs(2);
/// How many tests of each kind are repeated, in search of the shortest run.
const MAX_REPEATED_TESTS: usize = 4;
/// A run with this many steps is no particular situation.
const ORDINARY_STEPS: usize = 2;
const MAX_HINTS: usize = 3;

/// What a change breaks, if it leaves the ordinary case working.
pub(super) struct Harm {
    /// The essential rule that the change is mainly about.
    pub(super) rule: Option<Rank>,
    /// The check that shows the fault most directly.
    pub(super) lead: Check,
    /// All checks that failed.
    pub(super) checks: Vec<Check>,
    /// How far a question about it falls short of the ideal.
    pub(super) flaws: usize,
}

/// The checks that a change fails, and the number of tests that it makes panic, stall or fail in
/// their preparations.
type Failures = (Vec<Check>, usize);

struct Test {
    /// The test's index in the binary.
    index: usize,
    /// How long it takes on the unchanged code, or a guess if that fails it.
    time: Duration,
    rule: Option<Rank>,
}

/// The hidden tests of a solution, in a binary that also has its changes.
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
        let name = |index: usize| &binary.tests[index].name;
        let graded = (0..binary.tests.len()).filter(|it| !kit.spec().leaves_out(name(*it)));
        let (mut passed, mut failed): (Vec<_>, Vec<_>) = graded
            .map(|index| Test {
                index,
                time: times.get(&index).copied().unwrap_or(MIN_DEADLINE),
                rule: mistakes.rule_of(name(index)),
            })
            .partition(|test| times.contains_key(&test.index));
        let worth = |test: &Test| 1 + mistakes.rejected_by(name(test.index)).count() as u32;
        passed.sort_by_cached_key(|test| test.time / worth(test));
        failed.retain(|test| test.rule.is_some());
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

    /// Returns as many tests at a `site` as can run this many `times` during a grade, and at least a
    /// few for each of the `rules`. The rule `None` stands for the ordinary tests.
    fn tests_at(&self, site: usize, rules: &[Option<Rank>], times: u32) -> Vec<&Test> {
        let reaching = self.reach.tests_at(site);
        let mut tests: Vec<&Test> = Vec::new();
        let mut total = Duration::ZERO;
        for test in self.passed.iter().filter(|it| reaching.contains(&it.index)) {
            let alike = tests.iter().filter(|it| it.rule == test.rule).count();
            let is_needed = alike < MIN_TESTS && rules.contains(&test.rule);
            let fits = (total + test.time) * times <= self.time_of_a_grade;
            if is_needed || fits && (test.rule.is_some() || rules.contains(&None)) {
                total += test.time;
                tests.push(test);
            }
        }
        tests
    }

    /// Runs `tests` on the change with this `number`. Only a run that is to be shrunk gets the
    /// test's whole deadline.
    fn run(&self, number: u32, tests: &[&Test], shrink: bool) -> Result<Vec<TestResult>, String> {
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
        grade::run(self.kit, &self.binary, &cases, controls, &options).map_err(|it| it.to_string())
    }

    /// Returns `None` as soon as the code hangs, or fails so many tests that its ordinary case must
    /// be broken.
    fn failures(&self, number: u32, tests: &[&Test]) -> Result<Option<Failures>, String> {
        let mut checks = Vec::new();
        let mut others = 0;
        // Each batch opens a sandbox. The batches start small, so that a hang costs little.
        let mut done = 0;
        while done < tests.len() {
            let batch = &tests[done..tests.len().min(2 * done + 1)];
            done += batch.len();
            for result in self.run(number, batch, false)? {
                match result.failure_kind() {
                    None | Some(FailureKind::Assertion) => checks.extend(Check::of(&result)),
                    Some(FailureKind::Hang | FailureKind::Other) => return Ok(None),
                    Some(_) => others += 1,
                }
            }
            if checks.len() + others > self.passed.len().div_ceil(3) {
                return Ok(None);
            }
        }
        Ok((others <= checks.len()).then_some((checks, others)))
    }

    /// Returns the essential rules that the quickest tests see a change break, or `None` if it is
    /// useless.
    pub(super) fn look_at(&self, change: &Change<'_>) -> Result<Option<Vec<Rank>>, String> {
        let rules: Vec<_> = change.guess.into_iter().map(Some).collect();
        let tests = self.tests_at(change.candidate.site, &rules, LOOKS_PER_GRADE);
        let failures = self.failures(change.number, &tests)?;
        Ok(failures.map(|(checks, _)| self.mistakes.broken_rules(&checks)))
    }

    /// Tries a change in full. Returns `None` if it is not worth a question, or if its failures do
    /// not settle which rule it breaks.
    pub(super) fn try_change(&self, change: &Change<'_>) -> Result<Option<Harm>, String> {
        let mistakes = self.mistakes;
        let rules: Vec<_> = (0..mistakes.rules.len()).map(Some).chain([None]).collect();
        let tests = self.tests_at(change.candidate.site, &rules, TRIALS_PER_GRADE);
        let Some((checks, others)) = self.failures(change.number, &tests)? else {
            return Ok(None);
        };
        let broken = mistakes.broken_rules(&checks);
        let is_familiar = mistakes.known.iter().any(|it| it.is_shown_by(&checks));
        if broken.is_empty() && !is_familiar && !mistakes.rules.is_empty() {
            return Ok(None);
        }

        // Find the shortest run. A run that shrinks to a side effect does not count.
        let leads = mistakes.leads(&change.candidate.mutant, &checks);
        let mut shrunk = self.repeat(change.number, &leads)?;
        shrunk.retain(|check| leads.iter().any(|lead| lead.agrees_with(check)));
        let Some(lead) = check::most_direct(&shrunk, &checks) else {
            return Ok(None);
        };
        let is_broad = checks.len() + others >= MIN_BROAD_FAILURES.max(tests.len() / 2 + 1);
        if is_broad && lead.steps.is_none_or(|steps| steps <= ORDINARY_STEPS) {
            return Ok(None);
        }

        // A scripted test words its rule for the mistake that it expects, so it needs a second opinion.
        let rule = mistakes.rule_of(&lead.test).or(change.guess);
        let has_rival = change.guess != rule && change.guess.is_some_and(|it| broken.contains(&it));
        if lead.steps.is_none() && has_rival || !self.repeat(UNSWITCHED, &[lead])?.is_empty() {
            return Ok(None);
        }
        let flaws = [
            (3, is_broad),
            (2, others > 0),
            (1, !is_familiar),
            (4, change.candidate.mutant.is_blunt()),
            (4, lead.steps == Some(1)),
            (1, lead.steps == Some(2)),
            (4, lead.rows() > check::SHORT_RUN_ROWS),
            (4, lead.rule.is_none()),
        ];
        Ok(Some(Harm {
            rule: mistakes.main_rule(lead, &checks, change.guess),
            lead: lead.clone(),
            flaws: flaws.iter().filter(|it| it.1).map(|it| it.0).sum(),
            checks,
        }))
    }

    /// Repeats the tests of the first few `checks` on the change with this `number`, and shrinks their
    /// runs. Returns the checks that fail.
    fn repeat(&self, number: u32, checks: &[&Check]) -> Result<Vec<Check>, String> {
        let is_listed = |check: &&&Check| check.steps.is_some();
        let listed = checks.iter().filter(is_listed).take(MAX_REPEATED_TESTS);
        let described = checks.iter().filter(|it| !is_listed(it));
        let chosen: Vec<_> = listed.chain(described.take(MAX_REPEATED_TESTS)).collect();
        let is_chosen = |test: &&Test| {
            chosen
                .iter()
                .any(|it| it.test == self.binary.tests[test.index].name)
        };
        let tests: Vec<_> = self
            .passed
            .iter()
            .chain(&self.failed)
            .filter(is_chosen)
            .collect();
        let results = self.run(number, &tests, true)?;
        Ok(results.iter().filter_map(Check::of).collect())
    }

    /// Returns a question about an essential rule that the unchanged code breaks, with that rule.
    pub(super) fn own_bug(&self) -> Result<Option<(Rank, CodeQuestion)>, String> {
        let began = Instant::now();
        let mut failed = Vec::new();
        for test in &self.failed {
            if began.elapsed() < self.time_of_a_grade {
                failed.extend(Check::of(&self.run(UNSWITCHED, &[test], false)?[0]));
            }
        }
        // A simulation shows no run until it is shrunk, and must not crowd out a test that does.
        failed.sort_by_key(|check| check.is_raw);
        let mut shrunk = self.repeat(UNSWITCHED, &failed.iter().collect::<Vec<_>>())?;
        shrunk.retain(|check| !check.is_raw && check.rows() <= check::MAX_RUN_ROWS);
        let check = shrunk.into_iter().min_by_key(Check::length);
        Ok(check.and_then(|check| {
            let rule = self.mistakes.main_rule(&check, &failed, None)?;
            let alike = self.mistakes.rejected_by(&check.test);
            let alike = alike.filter(|it| it.is_shown_by(&failed)).take(MAX_HINTS);
            let hints = alike.map(|it| it.title.clone()).collect();
            let question = CodeQuestion {
                name: check.run.concat(),
                subject: Subject::OwnBug { hints },
                essential_rule: Some(self.mistakes.rules[rule].rule.clone()),
                check,
            };
            Some((rule, question))
        }))
    }
}
