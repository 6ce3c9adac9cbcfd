//! Random nested scenarios, for comparing their actions, violations and events with the reference.

use std::fmt;
use std::time::Duration;

use testbed::strategy::{BoxedStrategy, Just, Strategy, option, prop_oneof, select, vec};

use super::ms;

pub(super) const INVARIANTS: [&str; 2] = ["balance", "total"];
pub(super) const FAULTS: [&str; 3] = ["crash-1", "crash-2", "crash-3"];
/// The durations of the `Sleep` actions, in milliseconds.
pub(super) const SLEEPS: [u64; 3] = [0, 20, 3_600_000];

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
    Loop {
        count: u32,
        steps: Vec<Step>,
    },
    Parallel(Vec<Vec<Step>>),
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
            Step::Loop { count, steps } => write!(f, "Loop({count} times {steps:?})"),
            Step::Parallel(branches) => write!(f, "Parallel({branches:?})"),
        }
    }
}

/// A task outside the scenario: it breaks an invariant, and restores it a millisecond later.
#[derive(Debug, Clone)]
pub(super) struct Slip {
    pub(super) invariant: usize,
    pub(super) after: Duration,
}

/// One case of the comparison.
#[derive(Clone)]
pub(super) struct Play {
    pub(super) check_invariants: bool,
    pub(super) slips: Vec<Slip>,
    pub(super) steps: Vec<Step>,
}

impl fmt::Debug for Play {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let steps = &self.steps;
        let checks = self.check_invariants;
        write!(
            f,
            "two runs of {steps:?} on one runner, with check_invariants {checks}"
        )?;
        for Slip { invariant, after } in &self.slips {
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
    Steps,
    Violations,
    Events,
}

/// Generates one scenario. The order of events at one instant is unspecified, so odd microseconds
/// keep the tasks and the ends of faults apart from the steps.
pub(super) fn plays(topic: Topic) -> BoxedStrategy<Vec<Play>> {
    let slip = (0..INVARIANTS.len(), 0..30_u64).prop_map(|(invariant, tens)| Slip {
        invariant,
        after: ms(tens * 10 + 8) + Duration::from_micros(500 + 100 * invariant as u64),
    });
    let slips = match topic {
        Topic::Violations => vec(slip, 0..3).boxed(),
        _ => Just(Vec::new()).boxed(),
    };
    let check_invariants = match topic {
        Topic::Steps => Just(false).boxed(),
        Topic::Violations => select(vec![true, true, true, false]).boxed(),
        Topic::Events => select(vec![true, false, false]).boxed(),
    };

    let play = (check_invariants, slips, steps(topic, 2));
    let play = play.prop_map(|(check_invariants, slips, steps)| Play {
        check_invariants,
        slips,
        steps,
    });
    vec(play, 1..=1)
}

/// Generates steps that are nested up to this depth.
fn steps(topic: Topic, depth: u32) -> BoxedStrategy<Vec<Step>> {
    let invariant = || 0..INVARIANTS.len();
    let fault = || 0..FAULTS.len();
    let wait = select(vec![0, 10, 20, 50, 86_400_000]).prop_map(|time| Step::Wait(ms(time)));
    let inject = (fault(), option::weighted(0.7, select(vec![5, 25, 45])));
    let inject = inject.prop_map(|(fault, duration)| Step::InjectFault {
        fault,
        duration: duration.map(|time| ms(time) + Duration::from_micros(100 + 100 * fault as u64)),
    });

    let (break_weight, fail_weight) = match topic {
        Topic::Steps => (1, 1),
        Topic::Violations | Topic::Events => (4, 0),
    };
    let simple = prop_oneof![
        5 => wait,
        2 => select(SLEEPS.to_vec()).prop_map(|ms| Step::Sleep { ms }),
        break_weight => invariant().prop_map(|invariant| Step::Break { invariant }),
        break_weight => invariant().prop_map(|invariant| Step::Restore { invariant }),
        1 => invariant().prop_map(|invariant| Step::CheckInvariant { invariant }),
        2 => inject,
        1 => fault().prop_map(|fault| Step::RemoveFault { fault }),
        fail_weight => Just(Step::Fail),
    ];
    if depth == 0 {
        return vec(simple, 0..4).boxed();
    }

    let inner = || steps(topic, depth - 1);
    // Each branch starts at its own offset, so that no two of them act at the same instant.
    let offset = match depth {
        1 => Duration::from_micros(1),
        _ => ms(1),
    };
    let branches = vec(inner(), 0..4).prop_map(move |mut branches| {
        for (branch, number) in branches.iter_mut().zip(1..) {
            branch.insert(0, Step::Wait(offset * number));
        }
        Step::Parallel(branches)
    });
    let step = prop_oneof![
        12 => simple,
        2 => (inner(), inner()).prop_map(|(then, else_)| Step::If { then, else_ }),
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
pub(super) fn agrees(name: &'static str, sequences: u32, topic: Topic) {
    testbed::compare(
        name,
        sequences,
        move || plays(topic),
        move |plays| {
            let mut reference = reference_side::Player { topic };
            let mut submission = submission_side::Player { topic };
            testbed::lockstep(plays, &mut reference, &mut submission)
        },
    );
}
