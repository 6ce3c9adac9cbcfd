//! Random calls on a registry of failpoints, for the comparison with the reference.

use std::collections::{HashMap, HashSet};

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, option, prop_oneof, select, vec};

const NAMES: [&str; 3] = ["disk", "Disk", ""];

#[derive(Debug, Clone)]
pub(super) enum Call {
    Register {
        name: &'static str,
        action: Action,
        condition: Option<Condition>,
        count: Option<u32>,
    },
    Set {
        name: &'static str,
        action: Action,
    },
    Disable {
        name: &'static str,
    },
    Check {
        name: &'static str,
        times: u32,
    },
    ResetCounts,
    RealTimePasses {
        ms: u64,
    },
}

#[derive(Debug, Clone)]
pub(super) enum Action {
    Off,
    Return,
    Panic,
    Sleep { ms: u64 },
    Callback { fails: bool },
    Probability { percent: u8, action: Box<Action> },
    Counted { remaining: u32, action: Box<Action> },
    Sequence(Vec<Action>),
}

/// A `FailpointCondition`, whose times count from the registration.
#[derive(Debug, Clone)]
pub(super) enum Condition {
    Always,
    WithProbability(f64),
    AfterCount(u32),
    BeforeCount(u32),
    TimeWindow { start_ms: u64, end_ms: u64 },
}

testbed::sides!(pub(super) "failpoints_side.rs");

/// Generates nested actions. Their probabilities are 0 or 100%, so that both sides act at the same
/// hits.
fn actions() -> BoxedStrategy<Action> {
    let simple = || {
        prop_oneof![
            3 => Just(Action::Return),
            1 => Just(Action::Panic),
            1 => select(vec![10, 250]).prop_map(|ms| Action::Sleep { ms }),
            1 => any::<bool>().prop_map(|fails| Action::Callback { fails }),
        ]
    };
    let percent = || select(vec![0_u8, 100]);
    let counted = |min: u32| {
        let list = vec(simple(), 1..4).prop_map(Action::Sequence);
        (min..5, prop_oneof![simple(), list]).prop_map(|(remaining, action)| {
            let action = Box::new(action);
            Action::Counted { remaining, action }
        })
    };
    let with_probability = |action: BoxedStrategy<Action>| {
        (percent(), action).prop_map(|(percent, action)| {
            let action = Box::new(action);
            Action::Probability { percent, action }
        })
    };

    let step = prop_oneof![
        4 => simple(),
        1 => Just(Action::Off),
        1 => counted(1),
        1 => with_probability(simple().boxed()),
    ];
    let sequence = vec(step, 0..5).prop_map(Action::Sequence).boxed();
    prop_oneof![
        3 => simple(),
        1 => Just(Action::Off),
        2 => counted(0),
        3 => sequence.clone(),
        2 => with_probability(prop_oneof![simple(), counted(0), sequence].boxed()),
    ]
}

pub(super) fn calls() -> BoxedStrategy<Vec<Call>> {
    let condition = prop_oneof![
        1 => Just(Condition::Always),
        1 => select(vec![0.0, 1.0]).prop_map(Condition::WithProbability),
        4 => select(vec![0, 1, 2, 3, 5, 70, u32::MAX]).prop_map(Condition::AfterCount),
        2 => select(vec![0, 1, 2, 5, 70, u32::MAX]).prop_map(Condition::BeforeCount),
        // Hits happen at multiples of 10 ms, so none falls on the edge of a window.
        2 => (0..4_u64, 0..30_u64).prop_map(|(start, length)| Condition::TimeWindow {
            start_ms: start * 20 + 5,
            end_ms: (start * 20 + length * 10) + 5,
        }),
    ];
    let count = option::weighted(0.5, select(vec![0, 1, 2, 3, 5, 70, u32::MAX]));
    let name = || select(NAMES.to_vec());
    let register = (name(), actions(), option::of(condition), count);
    let register = register.prop_map(|(name, action, condition, count)| Call::Register {
        name,
        count: if has_idle_step(&action) { None } else { count },
        action,
        condition,
    });

    let call = prop_oneof![
        4 => register,
        1 => (name(), actions()).prop_map(|(name, action)| Call::Set { name, action }),
        1 => name().prop_map(|name| Call::Disable { name }),
        8 => (name(), select(vec![1, 2, 3, 6, 80]))
            .prop_map(|(name, times)| Call::Check { name, times }),
        1 => Just(Call::ResetCounts),
        1 => select(vec![10, 50, 100]).prop_map(|ms| Call::RealTimePasses { ms }),
    ];
    vec(call, 1..25).prop_map(avoid_unspecified)
}

/// Whether a hit may do nothing. The handout does not say if such a hit uses up `count`.
fn has_idle_step(action: &Action) -> bool {
    match action {
        Action::Off | Action::Probability { percent: 0, .. } => true,
        Action::Probability { action, .. } | Action::Counted { action, .. } => {
            has_idle_step(action)
        }
        Action::Sequence(actions) => actions.iter().any(has_idle_step),
        _ => false,
    }
}

/// Drops each `set` of an unknown or disabled failpoint, whose effect is unspecified. `register`
/// and `set` may or may not keep the earlier counts of a name, so this adds `reset_counts` after
/// them.
fn avoid_unspecified(drawn: Vec<Call>) -> Vec<Call> {
    let mut calls = Vec::new();
    let mut used = HashSet::new();
    let mut limits = HashMap::new();
    for call in drawn {
        let needs_reset = match &call {
            Call::Register { name, count, .. } => {
                limits.insert(*name, *count);
                !used.insert(*name)
            }
            Call::Set { name, action } => match limits.get(name) {
                Some(count) if count.is_none() || !has_idle_step(action) => true,
                _ => continue,
            },
            Call::Disable { name } => {
                limits.remove(name);
                used.insert(*name);
                false
            }
            Call::Check { name, .. } => {
                used.insert(*name);
                false
            }
            Call::ResetCounts | Call::RealTimePasses { .. } => false,
        };
        calls.push(call);
        if needs_reset {
            calls.push(Call::ResetCounts);
        }
    }
    calls
}
