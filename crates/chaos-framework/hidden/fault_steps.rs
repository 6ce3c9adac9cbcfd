//! Random scenarios of overlapping faults, for the comparison with the reference.

use std::time::Duration;

use testbed::strategy::{
    BoxedStrategy, Just, Strategy, option, prop_oneof, select, subsequence, vec,
};

use super::{DAY_MS, ms};

const NODES: [&str; 3] = ["a", "b", "c"];

#[derive(Debug, Clone)]
pub(super) enum Step {
    InjectFault {
        id: &'static str,
        fault_type: Kind,
        target: Vec<&'static str>,
        duration: Option<Duration>,
    },
    RemoveFault(&'static str),
    Wait(Duration),
    /// An action that notes what each node can do.
    Look,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum Kind {
    Bidirectional,
    AsymmetricAtoB,
    AsymmetricBtoA,
    NetworkLatency(Duration),
    ProcessCrash,
    ProcessPause,
    DiskFull,
    MemoryPressure { mib: u64 },
    ClockSkew(i64),
}

testbed::sides!(pub(super) "faults_side.rs");

/// Generates steps that run at multiples of 10 ms, and faults that end between them.
pub(super) fn steps() -> BoxedStrategy<Vec<Step>> {
    let kind = prop_oneof![
        Just(Kind::Bidirectional),
        Just(Kind::AsymmetricAtoB),
        Just(Kind::AsymmetricBtoA),
        select(vec![ms(10), ms(30)]).prop_map(Kind::NetworkLatency),
        Just(Kind::ProcessCrash),
        Just(Kind::ProcessPause),
        Just(Kind::DiskFull),
        select(vec![300, 600]).prop_map(|mib| Kind::MemoryPressure { mib }),
        select(vec![7_000, -2_000]).prop_map(Kind::ClockSkew),
    ];

    let id = || select(vec!["one", "two", "three"]);
    let duration = option::of(select(vec![5, 15, 35, 105, DAY_MS + 5]));
    let nodes = subsequence(NODES.to_vec(), 1..=NODES.len());
    let inject = (id(), kind, nodes, duration);
    let inject = inject.prop_map(|(id, kind, mut nodes, duration_ms)| {
        // The handout does not say what a partition with all nodes on one side does, or whether a
        // message between two targets is delayed twice.
        nodes.truncate(match kind {
            Kind::NetworkLatency(_) => 1,
            Kind::Bidirectional | Kind::AsymmetricAtoB | Kind::AsymmetricBtoA => NODES.len() - 1,
            _ => NODES.len(),
        });
        Step::InjectFault {
            id,
            fault_type: kind,
            target: nodes,
            duration: duration_ms.map(ms),
        }
    });

    let step = prop_oneof![
        4 => inject,
        1 => id().prop_map(Step::RemoveFault),
        2 => select(vec![10, 20, 100, DAY_MS]).prop_map(|time| Step::Wait(ms(time))),
        4 => Just(Step::Look),
    ];
    vec(step, 1..20)
}
