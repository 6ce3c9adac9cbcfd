//! Compares a submission with the reference, by making the same calls on both and checking what a
//! caller can observe after each one.
//!
//! Generic functions are compiled again for each test of each submission, so the ones here do
//! little more than convert their arguments to trait objects.

mod cases;
mod coverage;
pub(crate) mod property;
mod search;
mod sides;
pub(crate) mod until_broken;

use std::fmt::Debug;
use std::panic::{AssertUnwindSafe, catch_unwind};

use proptest::strategy::Strategy;
use spacetime::failure::{Kind, Record};

use crate::compare::cases::{Draw, Drawn};
use crate::panics::panic_message;
use crate::report::recording::Recording;
pub(crate) use search::record_progress;

/// What a caller sees after a call. Both sides must show the same names in the same order.
#[derive(Debug, Default)]
pub struct View {
    seen: Vec<Observation>,
}

/// A named value in a [`View`], with the rule of the handout that settles it.
#[derive(Debug)]
struct Observation {
    name: String,
    value: Seen,
    rule: &'static str,
}

/// How the submission's value must relate to the reference's.
#[derive(Debug, Clone, PartialEq)]
enum Seen {
    Equal(String),
    Near { value: f64, within: f64 },
    AtMost(f64),
    Holds(bool),
    Open,
}

impl View {
    /// Records a value that must be equal on both sides. `rule` quotes the handout, with its
    /// section.
    pub fn equal(&mut self, name: impl Into<String>, value: impl Debug, rule: &'static str) {
        let value = format!("{value:?}");
        self.add(name.into(), Seen::Equal(value), rule);
    }

    /// Like [`equal`](Self::equal), but for text that is shown without quotation marks.
    pub fn text(&mut self, name: impl Into<String>, value: String, rule: &'static str) {
        self.add(name.into(), Seen::Equal(value), rule);
    }

    /// Records a number that may differ from the reference's by up to `within`.
    pub fn near(&mut self, name: impl Into<String>, value: f64, within: f64, rule: &'static str) {
        self.add(name.into(), Seen::Near { value, within }, rule);
    }

    /// Records a number that must not exceed the reference's. [`lockstep_bounds`] checks it too.
    pub fn at_most(&mut self, name: impl Into<String>, value: f64, rule: &'static str) {
        self.add(name.into(), Seen::AtMost(value), rule);
    }

    /// Records a condition that must hold, for rules that allow several results.
    /// [`lockstep_bounds`] checks it too. A failure message quotes the `statement`.
    pub fn holds(&mut self, statement: impl Into<String>, holds: bool, rule: &'static str) {
        let name = format!("\"{}\"", statement.into());
        self.add(name, Seen::Holds(holds), rule);
    }

    /// Records a value that is not compared, because the handout leaves it unspecified here.
    pub fn open(&mut self, name: impl Into<String>) {
        self.add(name.into(), Seen::Open, "");
    }

    fn add(&mut self, name: String, value: Seen, rule: &'static str) {
        self.seen.push(Observation { name, value, rule });
    }

    fn names(&self) -> Vec<String> {
        self.seen.iter().map(|seen| seen.name.clone()).collect()
    }
}

impl Seen {
    fn allows(&self, found: &Self) -> bool {
        match (self, found) {
            (Self::Open, _) | (_, Self::Open) => true,
            (Self::Near { value, within }, Self::Near { value: found, .. }) => {
                (found - value).abs() <= *within
            }
            (Self::AtMost(wanted), Self::AtMost(found)) => found <= wanted,
            (Self::Holds(_), Self::Holds(found)) => *found,
            _ => self == found,
        }
    }

    fn text(&self) -> String {
        match self {
            Self::Equal(text) if text.trim().is_empty() => "empty".to_owned(),
            Self::Equal(text) => text.clone(),
            Self::Near { value, .. } | Self::AtMost(value) => value.to_string(),
            Self::Holds(holds) => holds.to_string(),
            Self::Open => "open".to_owned(),
        }
    }
}

/// The first difference between the submission and the reference.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Difference {
    /// The number of calls after which the difference appears.
    pub after: usize,
    /// What the submission shows, what is expected, and the rule.
    pub message: String,
}

/// Adapts the reference or the submission for a comparison.
pub trait Side<Call> {
    /// Makes the call, and adds to `view` what a caller can see then.
    fn apply(&mut self, call: &Call, view: &mut View);
}

/// Makes each call on both sides until they differ.
///
/// # Errors
///
/// Returns the first [`Difference`], which may be a panic of the submission. If the reference
/// panics, the behaviour is unspecified, and the remaining calls are skipped.
pub fn lockstep<C>(
    calls: &[C],
    reference: &mut impl Side<C>,
    submission: &mut impl Side<C>,
) -> Result<(), Difference> {
    run_steps(calls.len(), &mut |index, wanted, found| {
        if panics(&mut || reference.apply(&calls[index], wanted)) {
            return Step::Open;
        }
        submission.apply(&calls[index], found);
        Step::Compare
    })
}

fn panics(work: &mut dyn FnMut()) -> bool {
    catch_unwind(AssertUnwindSafe(work)).is_err()
}

/// Like [`lockstep`], but checks only the [`View::at_most`] and [`View::holds`] values that both
/// sides record. Use it for essential rules, whose tests must not fail for unrelated mistakes. A
/// panic of the submission merely skips the remaining calls, but [`compare`] fails if almost all
/// calls are skipped.
///
/// # Errors
///
/// The first [`Difference`] in a bound.
pub fn lockstep_bounds<C>(
    calls: &[C],
    reference: &mut impl Side<C>,
    submission: &mut impl Side<C>,
) -> Result<(), Difference> {
    run_steps(calls.len(), &mut |index, wanted, found| {
        if panics(&mut || reference.apply(&calls[index], wanted)) {
            return Step::Open;
        }
        let apply = &mut || submission.apply(&calls[index], found);
        if coverage::catch_panic(calls.len() - index, apply) {
            return Step::Open;
        }
        keep_common_bounds(wanted, found);
        if !wanted.seen.is_empty() {
            coverage::record_compared_step();
        }
        Step::Compare
    })
}

fn keep_common_bounds(wanted: &mut View, found: &mut View) {
    for view in [&mut *wanted, &mut *found] {
        view.seen
            .retain(|seen| matches!(seen.value, Seen::AtMost(_) | Seen::Holds(_)));
    }
    // An unrelated mistake may have left a value out on one side.
    let wanted_names = wanted.names();
    let found_names = found.names();
    wanted.seen.retain(|seen| found_names.contains(&seen.name));
    found.seen.retain(|seen| wanted_names.contains(&seen.name));
}

/// Tells [`lockstep_with`] how to continue after a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Step {
    /// The two views must agree.
    Compare,
    /// The handout leaves this call unspecified, so the comparison of this list ends.
    Open,
}

/// Like [`lockstep`], but for comparisons that must do something between the calls: `both` makes a
/// call on the reference, which fills the first view, and on the submission, which fills the
/// second.
///
/// # Errors
///
/// The first [`Difference`].
pub fn lockstep_with<C>(
    calls: &[C],
    mut both: impl FnMut(&C, &mut View, &mut View) -> Step,
) -> Result<(), Difference> {
    run_steps(calls.len(), &mut |index, wanted, found| {
        both(&calls[index], wanted, found)
    })
}

pub(crate) fn run_steps(
    count: usize,
    both: &mut dyn FnMut(usize, &mut View, &mut View) -> Step,
) -> Result<(), Difference> {
    for index in 0..count {
        let after = index + 1;
        record_progress(after, count);
        let mut wanted = View::default();
        let mut found = View::default();
        let step = catch_unwind(AssertUnwindSafe(|| both(index, &mut wanted, &mut found)));
        let step = step.map_err(|panic| Difference {
            after,
            message: Kind::Panic.mark(panic_message(&*panic)),
        })?;
        if step == Step::Open {
            return Ok(());
        }
        if let Some(record) = first_difference(&wanted, &found) {
            let message = record.to_string();
            return Err(Difference { after, message });
        }
    }
    Ok(())
}

fn first_difference(wanted: &View, found: &View) -> Option<Record> {
    for (index, observation) in wanted.seen.iter().enumerate() {
        let Observation {
            name,
            value: expected,
            rule,
        } = observation;
        let unmet_condition = |words| {
            let mut record = Record::new(Kind::WrongValue, format_args!("{name} {words}"));
            record.rule = Some((*rule).to_owned());
            Some(record)
        };
        if *expected == Seen::Holds(false) {
            return unmet_condition("is false for the reference too");
        }

        let shown = found
            .seen
            .get(index)
            .filter(|seen| seen.name == *name)
            .map(|seen| &seen.value);
        if shown == Some(&Seen::Holds(false)) && *expected != Seen::Open {
            return unmet_condition("does not hold");
        }
        if !shown.is_some_and(|shown| expected.allows(shown)) {
            let shown = shown.map_or("missing".to_owned(), Seen::text);
            let expected = match expected {
                Seen::AtMost(bound) => format!("at most {bound}"),
                expected => expected.text(),
            };
            return Some(Record::mismatch(name, shown, expected, rule));
        }
    }

    // The submission may also show more values than the reference.
    let Observation { name, value, .. } = found.seen.get(wanted.seen.len())?;
    Some(Record::mismatch(name, value.text(), "nothing".into(), ""))
}

/// Passes if any of the comparisons does. If a rule has several valid readings, this lets a
/// submission follow whichever it likes, as long as it is consistent.
///
/// # Errors
///
/// If all readings fail, returns the difference that appeared latest.
pub fn any_reading(
    readings: impl IntoIterator<Item = Result<(), Difference>>,
) -> Result<(), Difference> {
    let mut differences = Vec::new();
    for reading in readings {
        match reading {
            Ok(()) => return Ok(()),
            Err(difference) => differences.push(difference),
        }
    }
    let latest = differences
        .into_iter()
        .max_by_key(|difference| difference.after);
    latest.map_or(Ok(()), Err)
}

/// Compares the submission with the reference on `sequences` lists of calls, drawn from `calls` by
/// the seed of the test `name`. `differs` makes the calls of one list, most often with
/// [`lockstep`].
///
/// A third as many swarm runs follow. Each leaves out a random subset of the choices of every
/// [`prop_oneof!`](crate::prop_oneof), and favours the ends of some ranges.
///
/// # Panics
///
/// If the two sides differ, or a call does not return. The message lists the shrunk calls.
#[track_caller]
pub fn compare<S, C>(
    name: &str,
    sequences: u32,
    calls: impl FnOnce() -> S + Send + 'static,
    differs: impl Fn(&[C]) -> Result<(), Difference> + Send + 'static,
) where
    S: Strategy<Value = Vec<C>>,
    C: Clone + Debug + Send + 'static,
{
    let calls: StrategySource<C> = Box::new(|run| run(&calls()));
    compare_boxed(name, sequences, calls, Box::new(differs), None);
}

/// Like [`compare`], but adds a diagram to a failure. `record` repeats the shrunk calls, and
/// returns a recording if they fail again.
///
/// # Panics
///
/// In the same cases as [`compare`].
#[track_caller]
pub fn compare_with_picture<S, C>(
    name: &str,
    sequences: u32,
    calls: impl FnOnce() -> S + Send + 'static,
    differs: impl Fn(&[C]) -> Result<(), Difference> + Send + 'static,
    record: fn(&[C]) -> Option<Recording>,
) where
    S: Strategy<Value = Vec<C>>,
    C: Clone + Debug + Send + 'static,
{
    let calls: StrategySource<C> = Box::new(|run| run(&calls()));
    compare_boxed(name, sequences, calls, Box::new(differs), Some(record));
}

type StrategySource<C> = Box<dyn FnOnce(&mut dyn FnMut(&dyn Draw<Vec<C>>)) + Send>;
type Differs<C> = Box<dyn Fn(&[C]) -> Result<(), Difference> + Send>;
type Recorder<C> = fn(&[C]) -> Option<Recording>;

/// Runs a comparison. Its arguments are boxed, so that it is compiled only once for each type of
/// call.
#[track_caller]
fn compare_boxed<C: Clone + Debug + Send + 'static>(
    name: &str,
    sequences: u32,
    calls: StrategySource<C>,
    differs: Differs<C>,
    record: Option<Recorder<C>>,
) {
    search::run(
        name,
        sequences,
        search::Comparison {
            calls: Box::new(|run| calls(&mut |draw| run(&Drawn(draw).prop_map(search::erased)))),
            differs: Box::new(move |calls| differs(search::typed(calls))),
            record: Box::new(move |calls| record?(search::typed(calls))),
        },
    );
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::{Just, any};

    use super::{
        Difference, Side, Step, View, any_reading, compare, lockstep, lockstep_bounds,
        lockstep_with,
    };
    use crate::panics::outcome_of;

    /// A counter that saturates at `limit`, and hangs when asked to add `hangs_at`.
    struct Counter {
        value: u32,
        limit: u32,
        hangs_at: Option<u8>,
    }

    impl Counter {
        fn new(limit: u32) -> Self {
            Self {
                value: 0,
                limit,
                hangs_at: None,
            }
        }
    }

    impl Side<u8> for Counter {
        fn apply(&mut self, add: &u8, view: &mut View) {
            assert!(*add < 250, "too much");
            while self.hangs_at == Some(*add) {
                std::thread::park();
            }
            self.value = (self.value + u32::from(*add)).min(self.limit);
            view.equal("value", self.value, "it adds up (1.3)");
        }
    }

    fn compared(submission: fn() -> Counter) -> Result<(), String> {
        let differs =
            move |calls: &[u8]| lockstep(calls, &mut Counter::new(u32::MAX), &mut submission());
        outcome_of(|| compare("counters", 200, || vec(any::<u8>(), 1..20), differs))
    }

    #[test]
    fn equal_sides_agree_and_what_the_reference_refuses_is_open() {
        assert_eq!(compared(|| Counter::new(u32::MAX)), Ok(()));
    }

    #[test]
    fn a_difference_is_shrunk_to_the_simplest_calls_that_show_it() {
        let failure = compared(|| Counter::new(249)).unwrap_err();
        let expected = "value\n  got:      249\n  expected: 250\n  why:      it adds up (1.3)";
        assert!(failure.ends_with(expected), "{failure}");
        assert!(failure.lines().count() <= 7, "two calls at most: {failure}");
    }

    #[test]
    fn calls_after_the_first_difference_are_not_shown() {
        let calls = || Just(vec![100, 100, 100, 7, 8]);
        let differs =
            |calls: &[u8]| lockstep(calls, &mut Counter::new(u32::MAX), &mut Counter::new(249));
        let message = outcome_of(|| compare("counters", 1, calls, differs)).unwrap_err();
        let expected = "after these calls:\n  100\n  100\n  100\nvalue\n";
        assert!(message.starts_with(expected), "{message}");
    }

    #[test]
    fn an_empty_text_is_called_empty() {
        let differs = lockstep_with(&[()], |(), wanted, found| {
            wanted.text("the list of sleepers", String::new(), "it wakes (1.5)");
            found.text("the list of sleepers", "a".to_owned(), "it wakes (1.5)");
            Step::Compare
        });
        let expected =
            "the list of sleepers\n  got:      a\n  expected: empty\n  why:      it wakes (1.5)";
        assert_eq!(differs.unwrap_err().message, expected);
    }

    #[test]
    fn only_the_expected_value_is_called_a_bound() {
        let differs = lockstep_with(&[()], |(), wanted, found| {
            wanted.at_most("the number of tries", 3.0, "it gives up (1.2)");
            found.at_most("the number of tries", 7.0, "it gives up (1.2)");
            Step::Compare
        });
        let expected = "the number of tries\n  got:      7\n  expected: at most \
            3\n  why:      it gives up (1.2)";
        assert_eq!(differs.unwrap_err().message, expected);
    }

    #[test]
    fn a_call_that_does_not_return_is_named() {
        let hangs = || Counter {
            hangs_at: Some(7),
            ..Counter::new(u32::MAX)
        };
        let failure = compared(hangs).unwrap_err();
        let expected =
            "  7\nthe last call, or a query that the test makes after it, has not returned";
        assert!(failure.contains(expected), "{failure}");
    }

    #[test]
    fn only_a_broken_bound_breaks_an_essential_rule() {
        struct Clock(u32);
        impl Side<u32> for Clock {
            fn apply(&mut self, _: &u32, view: &mut View) {
                view.equal("time", self.0, "it is exact (1.3)");
                view.holds("time is not 0", self.0 > 0, "time has begun (1.4)");
            }
        }
        assert!(lockstep(&[1], &mut Clock(1), &mut Clock(2)).is_err());
        assert_eq!(lockstep_bounds(&[1], &mut Clock(1), &mut Clock(2)), Ok(()));
        let broken = lockstep_bounds(&[1], &mut Clock(1), &mut Clock(0)).unwrap_err();
        let expected = "\"time is not 0\" does not hold\n  why:      time has begun (1.4)";
        assert_eq!(broken.message, expected);
    }

    /// Panics at calls of `panics_from` and above, and otherwise keeps its bound.
    struct Fragile {
        panics_from: u8,
    }

    impl Side<u8> for Fragile {
        fn apply(&mut self, call: &u8, view: &mut View) {
            assert!(*call < self.panics_from, "not written yet");
            view.holds("nothing is lost", true, "writes last (1.4)");
        }
    }

    fn bounds_compared(panics_from: u8) -> Result<(), String> {
        let differs = move |calls: &[u8]| {
            let mut reference = Fragile { panics_from: 100 };
            lockstep_bounds(calls, &mut reference, &mut Fragile { panics_from })
        };
        outcome_of(|| compare("fragile", 200, || vec(0..100_u8, 1..20), differs))
    }

    #[test]
    fn a_panic_now_and_then_breaks_no_bound() {
        assert_eq!(bounds_compared(80), Ok(()));
    }

    #[test]
    fn bounds_that_panics_keep_from_being_compared_do_not_hold() {
        for panics_from in [0, 10] {
            let expected = format!(
                "after these calls:\n  {panics_from}\nthe submission panics: not written yet\n\
                 It panics so often that this rule could not be checked."
            );
            assert_eq!(bounds_compared(panics_from), Err(expected));
        }
    }

    #[test]
    fn a_submission_may_follow_any_reading_but_only_one() {
        let differs = |after| {
            let message = format!("after {after}");
            Err(Difference { after, message })
        };
        assert!(any_reading([differs(2), Ok(())]).is_ok());
        assert_eq!(any_reading([differs(2), differs(5)]), differs(5));
    }
}
