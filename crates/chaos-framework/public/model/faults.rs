//! Builds a scenario together with a model of its active faults, and checks that exactly those
//! faults disturb the nodes.

use std::time::Duration;

use super::symptoms::{Call, Finding};
use crate::FaultType::{
    ClockSkew, CpuThrottle, DiskFull, DiskSlow, MemoryPressure, NetworkDrop, NetworkLatency,
    ProcessCrash, ProcessPause,
};
use crate::PartitionType::{AsymmetricAtoB, AsymmetricBtoA, Bidirectional};
use crate::{ChaosStep, FaultSpec, FaultTarget, FaultType, LatencyConfig};

const SECOND: Duration = Duration::from_secs(1);
/// The name of the action that calls `Cluster::examine`.
pub const EXAMINE: &str = "try every call for 1 s";

/// Every kind of fault, each strong enough to be noticed. The skews differ so much that
/// overlapping ones cannot cancel out, and the throttle is the same whichever share a solution
/// takes away.
pub const KINDS: [FaultType; 13] = [
    FaultType::NetworkPartition(Bidirectional),
    FaultType::NetworkPartition(AsymmetricAtoB),
    FaultType::NetworkPartition(AsymmetricBtoA),
    NetworkLatency(LatencyConfig::Fixed(SECOND)),
    NetworkDrop(1.0),
    ProcessCrash,
    ProcessPause,
    DiskFull,
    DiskSlow(SECOND),
    MemoryPressure(1 << 30),
    CpuThrottle(0.5),
    ClockSkew(5_000),
    ClockSkew(-70_000),
];

pub fn is_partition(kind: &FaultType) -> bool {
    matches!(kind, FaultType::NetworkPartition(_))
}

fn is_target(fault: &FaultSpec, node: &str) -> bool {
    match &fault.target {
        FaultTarget::Node(target) => target == node,
        FaultTarget::Nodes(targets) => targets.iter().any(|target| target == node),
        // A cluster has three nodes.
        FaultTarget::All | FaultTarget::Random { count: 3 } => true,
        FaultTarget::Random { .. } => panic!("the model cannot predict a draw"),
    }
}

fn disturbs(fault: &FaultSpec, node: &str, call: Call) -> bool {
    use Call::{
        Allocate, CanCommunicateWith, Host, Now, Read, Run, SendSizedTo, SendTo, State, Work,
        WriteLongerFile, WriteNewFile,
    };

    let hits_node = is_target(fault, node);
    match (&fault.fault_type, call) {
        (
            FaultType::NetworkPartition(kind),
            SendTo(peer) | SendSizedTo(peer) | CanCommunicateWith(peer),
        ) => match kind {
            Bidirectional => hits_node != is_target(fault, peer),
            AsymmetricAtoB => hits_node && !is_target(fault, peer),
            AsymmetricBtoA => !hits_node && is_target(fault, peer),
        },
        (
            NetworkLatency(_) | NetworkDrop(_) | ProcessCrash | ProcessPause,
            SendTo(peer) | SendSizedTo(peer),
        ) => hits_node || is_target(fault, peer),
        (ProcessCrash | ProcessPause, State | Work | Run | Host | Read)
        | (ProcessCrash | ProcessPause | DiskFull | DiskSlow(_), WriteNewFile | WriteLongerFile)
        | (ProcessCrash | MemoryPressure(_), Allocate)
        | (DiskSlow(_), Read)
        | (CpuThrottle(_), Work)
        | (ClockSkew(_), Now) => hits_node,
        _ => false,
    }
}

/// The model's state at one point of the scenario.
#[derive(Clone, Default)]
pub struct Checkpoint {
    /// The steps that led here, one on each line.
    pub trace: String,
    /// The active faults, each with its remaining duration.
    pub active: Vec<FaultSpec>,
}

impl Checkpoint {
    fn is_stopped(&self, node: &str) -> bool {
        self.active
            .iter()
            .any(|fault| disturbs(fault, node, Call::State))
    }

    pub fn verify(&self, finding: &Finding, setting: &str) {
        let Finding {
            node,
            call,
            symptom,
        } = finding;
        // Calling a stopped node unreachable does not break the essential rule.
        if let Call::CanCommunicateWith(peer) = call
            && (self.is_stopped(node) || self.is_stopped(peer))
        {
            return;
        }

        let cause = self
            .active
            .iter()
            .find(|fault| disturbs(fault, node, *call));
        let expected = match cause {
            Some(fault) => format!("{:?}", fault.fault_type),
            None => "no fault".to_string(),
        };
        assert!(
            symptom.is_some() == cause.is_some(),
            "{call:?} on node {node} {}, but {} should affect it. A fault affects each of its \
             targets, and no other node, as long as it lasts. (1.9)\nThe steps, {setting}:{}",
            symptom.as_deref().unwrap_or("works normally"),
            expected,
            self.trace
        );
    }
}

/// A scenario on a `Cluster`. Its steps run at whole seconds, and faults must end between them.
#[derive(Default)]
pub struct Plan {
    pub steps: Vec<ChaosStep>,
    now: Checkpoint,
    pub examinations: Vec<Checkpoint>,
}

impl Plan {
    pub fn inject(&mut self, fault: FaultSpec) -> &mut Self {
        self.now.active.retain(|active| active.id != fault.id);
        if fault.probability > 0.0 {
            self.now.active.push(fault.clone());
        }
        self.push(ChaosStep::InjectFault(fault))
    }

    pub fn remove(&mut self, name: &str) -> &mut Self {
        self.now.active.retain(|active| active.id != name);
        self.push(ChaosStep::RemoveFault(name.to_string()))
    }

    /// Adds an action that takes no time, and must not change any fault.
    pub fn action(&mut self, name: &str) -> &mut Self {
        self.push(ChaosStep::Action(name.to_string()))
    }

    pub fn wait(&mut self, time: Duration) -> &mut Self {
        self.elapse(time);
        self.push(ChaosStep::Wait(time))
    }

    /// Compares all nodes with the model, which takes one second.
    pub fn examine(&mut self) -> &mut Self {
        self.examinations.push(self.now.clone());
        self.elapse(SECOND);
        self.action(EXAMINE)
    }

    fn push(&mut self, step: ChaosStep) -> &mut Self {
        self.now.trace += &format!("\n  {step:?}");
        self.steps.push(step);
        self
    }

    fn elapse(&mut self, time: Duration) {
        self.now.active.retain_mut(|fault| {
            fault.duration = fault.duration.map(|left| left.saturating_sub(time));
            fault.duration != Some(Duration::ZERO)
        });
    }

    /// Checks what each examination has found. `setting` describes the runner in a failure message.
    pub fn verify(&self, findings: &[Vec<Finding>], setting: &str) {
        for (checkpoint, findings) in self.examinations.iter().zip(findings) {
            for finding in findings {
                checkpoint.verify(finding, setting);
            }
        }
    }
}
