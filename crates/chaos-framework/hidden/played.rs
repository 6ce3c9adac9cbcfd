//! Random nested scenarios, for comparing their actions, violations and events with the reference.
//!
//! The handout leaves the order of events at one instant open, so concurrent events must not
//! coincide. Waits and sleeps take whole multiples of `TICK`, and everything else is shifted by
//! an offset of its own:
//!
//! | Event | Offset |
//! |---|---|
//! | the branches of an outer `Parallel` | 1, 2 or 3 ms |
//! | the branches of an inner `Parallel` | 1, 2 or 3 µs |
//! | the end of a fault | 5 ms, plus 100, 200 or 300 µs |
//! | a transient violation | 8 ms, plus 500 or 600 µs |
//!
//! Later steps inherit the offsets of branches, so the milliseconds can add up to any value. The
//! hundreds of microseconds keep the last two rows apart from the steps even then.

use std::fmt;
use std::time::Duration;

use testbed::strategy::{BoxedStrategy, Just, Strategy, option, prop_oneof, select, vec};

use super::{DAY_MS, ms};

pub(super) const INVARIANTS: [&str; 2] = ["balance", "total"];
pub(super) const FAULTS: [&str; 3] = ["crash-1", "crash-2", "crash-3"];
/// The durations of the `Sleep` actions, in milliseconds.
pub(super) const SLEEPS: [u64; 3] = [0, 20, 3_600_000];

const TICK: Duration = Duration::from_millis(10);
/// The offset between two branches at each level of nesting, starting with the outermost.
const BRANCH_OFFSETS: [Duration; 2] = [Duration::from_millis(1), Duration::from_micros(1)];
const FAULT_END_OFFSETS_US: [u64; FAULTS.len()] = [5_100, 5_200, 5_300];
const VIOLATION_OFFSETS_US: [u64; INVARIANTS.len()] = [8_500, 8_600];

/// A step of a scenario. `invariant` and `fault` are indices into `INVARIANTS` and `FAULTS`.
#[derive(Clone)]
pub(super) enum Step {
    Wait(Duration),
    /// An action that sleeps on the clock.
    Sleep {
        ms: u64,
    },
    /// An action after which this invariant does not hold.
    Break {
        invariant: usize,
    },
    /// An action after which this invariant holds again.
    Restore {
        invariant: usize,
    },
    /// An action that returns an error.
    Fail,
    CheckInvariant {
        invariant: usize,
    },
    /// Node a crashes.
    InjectFault {
        fault: usize,
        duration: Option<Duration>,
    },
    RemoveFault {
        fault: usize,
    },
    /// The condition is whether node a runs.
    If {
        then: Vec<Step>,
        else_: Vec<Step>,
    },
    /// The condition is whether an even number of actions has finished in this run.
    IfEven {
        then: Vec<Step>,
        else_: Vec<Step>,
    },
    Loop {
        count: u32,
        steps: Vec<Step>,
    },
    Parallel(Vec<Vec<Step>>),
}

/// Whether these steps need no node and no invariant.
fn are_plain(steps: &[Step]) -> bool {
    steps.iter().all(|step| match step {
        Step::Wait(_) | Step::Sleep { .. } | Step::Fail => true,
        Step::IfEven { then, else_ } => are_plain(then) && are_plain(else_),
        Step::Loop { steps, .. } => are_plain(steps),
        Step::Parallel(branches) => branches.iter().all(|steps| are_plain(steps)),
        _ => false,
    })
}

impl fmt::Debug for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Step::Wait(time) => write!(f, "Wait({time:?})"),
            Step::Sleep { ms } => write!(f, "Action(sleep {ms} ms)"),
            Step::Break { invariant } => write!(f, "Action(break {})", INVARIANTS[*invariant]),
            Step::Restore { invariant } => write!(f, "Action(restore {})", INVARIANTS[*invariant]),
            Step::Fail => f.write_str("Action(return an error)"),
            Step::CheckInvariant { invariant } => {
                write!(f, "CheckInvariant({})", INVARIANTS[*invariant])
            }
            Step::InjectFault { fault, duration } => {
                write!(
                    f,
                    "InjectFault({} of node a, duration {duration:?})",
                    FAULTS[*fault]
                )
            }
            Step::RemoveFault { fault } => write!(f, "RemoveFault({})", FAULTS[*fault]),
            Step::If { then, else_ } => write!(f, "If(node a runs, then {then:?}, else {else_:?})"),
            Step::IfEven { then, else_ } => write!(
                f,
                "If(an even number of actions has finished, then {then:?}, else {else_:?})"
            ),
            Step::Loop { count, steps } => write!(f, "Loop({count} times {steps:?})"),
            Step::Parallel(branches) => write!(f, "Parallel({branches:?})"),
        }
    }
}

/// A task outside the scenario: it breaks an invariant, and restores it a millisecond later.
#[derive(Debug, Clone)]
pub(super) struct TransientViolation {
    pub(super) invariant: usize,
    pub(super) after: Duration,
}

/// One case of the comparison.
#[derive(Clone)]
pub(super) struct Case {
    pub(super) check_invariants: bool,
    /// The violations that tasks outside the scenario cause.
    pub(super) slips: Vec<TransientViolation>,
    pub(super) steps: Vec<Step>,
}

impl Case {
    fn is_plain(&self) -> bool {
        !self.check_invariants && self.slips.is_empty() && are_plain(&self.steps)
    }
}

impl fmt::Debug for Case {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let steps = &self.steps;
        let checks = self.check_invariants;
        write!(
            f,
            "two runs of {steps:?} on one runner, with check_invariants {checks}"
        )?;
        for TransientViolation { invariant, after } in &self.slips {
            write!(
                f,
                "; a task breaks {} at {after:?} for 1 ms",
                INVARIANTS[*invariant]
            )?;
        }
        Ok(())
    }
}

testbed::sides!(pub(super) "played_side.rs");

/// What a comparison is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Topic {
    /// Which actions finish at which times, and how the run ends.
    Steps,
    /// The violations in the report.
    Violations,
    /// The events in the report.
    Events,
}

/// Which kinds of steps a scenario may have.
#[derive(Clone, Copy, PartialEq)]
enum Kinds {
    Plain,
    All,
}

/// Generates `true` in `times` of `out_of` cases.
fn sometimes(times: usize, out_of: usize) -> BoxedStrategy<bool> {
    select((0..out_of).map(|index| index < times).collect::<Vec<_>>())
}

/// Generates one case. It is in a list because `testbed::compare` expects a sequence of calls.
pub(super) fn cases(topic: Topic) -> BoxedStrategy<Vec<Case>> {
    let violation = (0..INVARIANTS.len(), 0..30_u64).prop_map(|(invariant, ticks)| {
        let offset = Duration::from_micros(VIOLATION_OFFSETS_US[invariant]);
        TransientViolation {
            invariant,
            after: TICK * ticks as u32 + offset,
        }
    });
    let violations = match topic {
        Topic::Violations => vec(violation, 0..3).boxed(),
        _ => Just(Vec::new()).boxed(),
    };
    let check_invariants = match topic {
        Topic::Steps => Just(false).boxed(),
        Topic::Violations => sometimes(3, 4),
        Topic::Events => sometimes(1, 3),
    };

    let case = (
        check_invariants,
        violations,
        steps(topic, Kinds::All, &BRANCH_OFFSETS),
    );
    let case = case.prop_map(|(check_invariants, violations, steps)| Case {
        check_invariants,
        slips: violations,
        steps,
    });
    vec(case, 1..=1)
}

fn plain_cases(topic: Topic) -> BoxedStrategy<Vec<Case>> {
    steps(topic, Kinds::Plain, &BRANCH_OFFSETS).prop_map(|steps| {
        vec![Case {
            check_invariants: false,
            slips: Vec::new(),
            steps,
        }]
    })
}

/// Generates steps with one level of nesting for each of the `branch_offsets`.
fn steps(topic: Topic, kinds: Kinds, branch_offsets: &[Duration]) -> BoxedStrategy<Vec<Step>> {
    let invariant = || 0..INVARIANTS.len();
    let fault = || 0..FAULTS.len();
    let wait = select(vec![0, 10, 20, 50, DAY_MS]).prop_map(|time| Step::Wait(ms(time)));
    let ticks = option::weighted(0.7, select(vec![0_u32, 2, 4]));
    let inject = (fault(), ticks).prop_map(|(fault, ticks)| {
        let offset = Duration::from_micros(FAULT_END_OFFSETS_US[fault]);
        Step::InjectFault {
            fault,
            duration: ticks.map(|ticks| TICK * ticks + offset),
        }
    });

    // A failed run has no report, so it would leave no violations or events to compare.
    let (break_weight, fail_weight) = match topic {
        Topic::Steps => (1, 1),
        Topic::Violations | Topic::Events => (4, 0),
    };
    let unless_plain = |weight| if kinds == Kinds::Plain { 0 } else { weight };
    let break_weight = unless_plain(break_weight);
    let simple = prop_oneof![
        5 => wait,
        2 => select(SLEEPS.to_vec()).prop_map(|millis| Step::Sleep { ms: millis }),
        break_weight => invariant().prop_map(|invariant| Step::Break { invariant }),
        break_weight => invariant().prop_map(|invariant| Step::Restore { invariant }),
        unless_plain(1) => invariant().prop_map(|invariant| Step::CheckInvariant { invariant }),
        unless_plain(2) => inject,
        unless_plain(1) => fault().prop_map(|fault| Step::RemoveFault { fault }),
        fail_weight => Just(Step::Fail),
    ];
    let Some((&offset, inner_offsets)) = branch_offsets.split_first() else {
        return vec(simple, 0..4).boxed();
    };

    let inner = || steps(topic, kinds, inner_offsets);
    let branches = vec(inner(), 0..4).prop_map(move |mut branches| {
        for (branch, number) in branches.iter_mut().zip(1..) {
            branch.insert(0, Step::Wait(offset * number));
        }
        Step::Parallel(branches)
    });
    let choice = (inner(), inner()).prop_map(move |(then, else_)| match kinds {
        Kinds::Plain => Step::IfEven { then, else_ },
        Kinds::All => Step::If { then, else_ },
    });
    let step = prop_oneof![
        12 => simple,
        2 => choice,
        2 => (0..3_u32, inner()).prop_map(|(count, steps)| Step::Loop { count, steps }),
        2 => branches,
    ];
    vec(step, 0..8).boxed()
}

/// Whether these steps inject the fault anywhere. If not, the effect of removing it is unspecified.
pub(super) fn injects(steps: &[Step], fault: usize) -> bool {
    steps.iter().any(|step| match step {
        Step::InjectFault { fault: other, .. } => *other == fault,
        Step::If { then, else_ } => injects(then, fault) || injects(else_, fault),
        Step::Loop { steps, .. } => injects(steps, fault),
        Step::Parallel(branches) => branches.iter().any(|steps| injects(steps, fault)),
        _ => false,
    })
}

/// Runs random scenarios on both sides, and compares what the topic is about.
pub(super) fn compare_with_reference(name: &'static str, sequences: u32, topic: Topic) {
    compare(name, sequences, topic, cases);
}

/// Like `compare_with_reference`, but the scenarios have no nodes, faults or invariants.
pub(super) fn compare_plain_steps(name: &'static str, sequences: u32, topic: Topic) {
    compare(name, sequences, topic, plain_cases);
}

fn compare(
    name: &'static str,
    sequences: u32,
    topic: Topic,
    cases: fn(Topic) -> BoxedStrategy<Vec<Case>>,
) {
    testbed::compare(
        name,
        sequences,
        move || cases(topic),
        move |cases| {
            let mut reference = reference_side::Player { topic };
            let mut submission = submission_side::Player { topic };
            testbed::lockstep(cases, &mut reference, &mut submission)
        },
    );
}
