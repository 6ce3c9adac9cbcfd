//! The syllabus's two checks of the given enums.

use std::collections::HashSet;
use std::mem::discriminant;
use std::time::Duration;

use crate::{ChaosEventType, FaultType, LatencyConfig, PartitionType};

fn count_variants<T>(values: &[T]) -> usize {
    values
        .iter()
        .map(discriminant)
        .collect::<HashSet<_>>()
        .len()
}

/// Section 1.9, hint 7.
#[test_kit::test]
fn there_are_ten_kinds_of_faults() {
    use FaultType as Fault;

    let millis = Duration::from_millis;
    let kinds = count_variants(&[
        Fault::NetworkPartition(PartitionType::Bidirectional),
        Fault::NetworkLatency(LatencyConfig::Fixed(millis(100))),
        Fault::NetworkDrop(0.5),
        Fault::ProcessCrash,
        Fault::ProcessPause,
        Fault::DiskFull,
        Fault::DiskSlow(millis(50)),
        Fault::MemoryPressure(100 << 20),
        Fault::CpuThrottle(0.5),
        Fault::ClockSkew(5000),
    ]);
    assert_eq!(
        kinds, 10,
        "`FaultType` should have the ten kinds of the prototype"
    );
}

/// Section 1.11, hint 4.
#[test_kit::test]
fn there_are_seven_kinds_of_events() {
    use ChaosEventType as Event;

    let kinds = count_variants(&[
        Event::ScenarioStarted,
        Event::StepExecuted,
        Event::FaultInjected,
        Event::FaultRemoved,
        Event::InvariantChecked,
        Event::InvariantViolated,
        Event::ScenarioCompleted,
    ]);
    assert_eq!(
        kinds, 7,
        "`ChaosEventType` should have the seven kinds of the prototype"
    );
}
