//! Random workloads on two machines under random faults, for comparisons with the reference.
//!
//! The handout leaves the order of events at one instant open. So time is divided into slots of
//! 10 ms: steps run at the start of a slot, faults expire in its middle, and each client begins
//! its requests 1 ms after one of these two instants.

use std::fmt;
use std::time::Duration;

use testbed::strategy::{BoxedStrategy, Just, Strategy, option, prop_oneof, select, vec};

use super::ms;

pub(super) const NODES: [&str; 2] = ["a", "b"];
pub(super) const FAULTS: [&str; 3] = ["one", "two", "three"];

const SLOT_MS: u64 = 10;
const CLIENT_OFFSETS_MS: [u64; 2] = [1, SLOT_MS / 2 + 1];
const DISK_CAPACITY: u64 = 8;
const MEMORY_LIMIT: u64 = 100;

/// What a fault does to node a.
#[derive(Debug, Clone, Copy)]
pub(super) enum Kind {
    ProcessCrash,
    ProcessPause,
    DiskFull,
    DiskSlow(Duration),
    MemoryPressure(u64),
    CpuThrottle(f64),
    ClockSkew(i64),
}

/// A step of the scenario.
#[derive(Debug, Clone)]
pub(super) enum Step {
    InjectFault {
        id: &'static str,
        fault_type: Kind,
        duration: Option<Duration>,
    },
    RemoveFault(&'static str),
    Wait(Duration),
}

/// A client's call. `node` is an index into `NODES`. No request begins, and no work ends, at the
/// instant of a step.
#[derive(Clone, Copy)]
pub(super) enum Request {
    /// The client does nothing.
    Sleep(Duration),
    Work {
        node: usize,
        time: Duration,
    },
    /// Runs a process that sleeps.
    Run {
        node: usize,
        time: Duration,
    },
    /// Each client has files of its own.
    Write {
        node: usize,
        file: u8,
        bytes: usize,
    },
    Read {
        node: usize,
        file: u8,
    },
    Allocate {
        node: usize,
        bytes: u64,
    },
    Free {
        node: usize,
        bytes: u64,
    },
    /// Finds out how much memory can be allocated.
    Room {
        node: usize,
    },
    SendToA,
    SendFromA,
    /// Measures how far the node's clock is ahead.
    Now {
        node: usize,
    },
}

impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (node, call) = match *self {
            Request::Sleep(time) => return write!(f, "clock.sleep({time:?})"),
            Request::SendToA => return f.write_str("send(c, a)"),
            Request::SendFromA => return f.write_str("send(a, c)"),
            Request::Work { node, time } => (node, format!("work({time:?})")),
            Request::Run { node, time } => (node, format!("run(clock.sleep({time:?}))")),
            Request::Write { node, file, bytes } => {
                (node, format!("write(file {file}, {bytes} bytes)"))
            }
            Request::Read { node, file } => (node, format!("read(file {file})")),
            Request::Allocate { node, bytes } => (node, format!("allocate({bytes})")),
            Request::Free { node, bytes } => (node, format!("free(up to {bytes})")),
            Request::Room { node } => {
                (node, "allocate(100, 90, ... until one succeeds)".to_owned())
            }
            Request::Now { node } => (node, "now()".to_owned()),
        };
        write!(f, "{}.{call}", NODES[node])
    }
}

/// One case of the comparison.
#[derive(Clone)]
pub(super) struct Case {
    pub(super) steps: Vec<Step>,
    /// The requests of two clients, which run concurrently with the scenario.
    pub(super) clients: [Vec<Request>; 2],
}

impl fmt::Debug for Case {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let steps = &self.steps;
        let [one, two] = &self.clients;
        write!(
            f,
            "a run of {steps:?} with faults on a, while client 1 calls {one:?} and client 2 calls \
             {two:?}; each client has its own files, and each node {DISK_CAPACITY} bytes of disk \
             and {MEMORY_LIMIT} of memory"
        )
    }
}

testbed::sides!(pub(super) "machines_side.rs");

/// What a comparison is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Topic {
    /// Crashes and pauses.
    Processes,
    /// The limits of disk and memory.
    Storage,
    /// Slow disks, throttled processors and skewed clocks.
    Speed,
}

fn kinds(topic: Topic) -> BoxedStrategy<Kind> {
    match topic {
        Topic::Processes => select(vec![Kind::ProcessCrash, Kind::ProcessPause]).boxed(),
        Topic::Storage => prop_oneof![
            1 => Just(Kind::DiskFull),
            2 => select(vec![30, 30, 50, 50, u64::MAX]).prop_map(Kind::MemoryPressure),
        ]
        .boxed(),
        Topic::Speed => prop_oneof![
            Just(Kind::DiskSlow(ms(1))),
            select(vec![0.5, 0.25, 1.0]).prop_map(Kind::CpuThrottle),
            select(vec![500, -50, 86_400_000]).prop_map(Kind::ClockSkew),
        ]
        .boxed(),
    }
}

fn requests(topic: Topic) -> BoxedStrategy<Request> {
    // Most requests go to node a, which has the faults.
    let node = || select(vec![0_usize, 0, 0, 1]);
    // The extra 0.1 ms keeps work from ending at the instant of a crash or a pause.
    let time = || {
        select(
            [10_100, 30_100, 100_100]
                .map(Duration::from_micros)
                .to_vec(),
        )
    };
    // Writes that waited for a pause resume in any order, so all of them must fit.
    let capacity = DISK_CAPACITY as usize;
    let sizes = match topic {
        Topic::Storage => vec![0, 1, capacity / 2, capacity / 2 + 1, capacity, capacity + 1],
        Topic::Processes | Topic::Speed => vec![0, 1, 2],
    };

    let write = (node(), 0..2_u8, select(sizes));
    let write = write.prop_map(|(node, file, bytes)| Request::Write { node, file, bytes });
    let read = (node(), 0..2_u8).prop_map(|(node, file)| Request::Read { node, file });
    let sleep = time().prop_map(Request::Sleep);
    let work = (node(), time()).prop_map(|(node, time)| Request::Work { node, time });
    let too_much = MEMORY_LIMIT + 1;
    let amount = select(vec![
        10,
        20,
        20,
        40,
        40,
        60,
        MEMORY_LIMIT,
        too_much,
        u64::MAX,
    ]);
    let allocate = (node(), amount).prop_map(|(node, bytes)| Request::Allocate { node, bytes });
    let free = (node(), select(vec![10, 50, 200]));
    let free = free.prop_map(|(node, bytes)| Request::Free { node, bytes });

    match topic {
        Topic::Processes => prop_oneof![
            1 => sleep,
            3 => work,
            3 => (node(), time()).prop_map(|(node, time)| Request::Run { node, time }),
            1 => write,
            1 => read,
            3 => allocate,
            1 => Just(Request::SendToA),
            1 => Just(Request::SendFromA),
        ]
        .boxed(),
        Topic::Storage => prop_oneof![
            1 => sleep,
            4 => write,
            1 => read,
            2 => allocate,
            1 => free,
            3 => node().prop_map(|node| Request::Room { node }),
        ]
        .boxed(),
        Topic::Speed => prop_oneof![
            1 => sleep,
            3 => work,
            1 => write,
            1 => read,
            2 => node().prop_map(|node| Request::Now { node }),
        ]
        .boxed(),
    }
}

/// Generates one case. It is in a list because a comparison expects a sequence of calls.
fn cases(topic: Topic) -> BoxedStrategy<Vec<Case>> {
    // Storage requests take no time, so it takes more of them to span several faults.
    let (waits, max_requests) = match topic {
        Topic::Storage => (vec![10, 10, 20], 14),
        Topic::Processes | Topic::Speed => (vec![10, 20, 30, 100], 7),
    };

    let id = || select(FAULTS.to_vec());
    let duration = option::weighted(0.6, select(vec![5, 15, 35, 105]));
    let inject = (id(), kinds(topic), duration);
    let inject = inject.prop_map(|(id, fault_type, duration)| Step::InjectFault {
        id,
        fault_type,
        duration: duration.map(ms),
    });
    let step = prop_oneof![3 => inject, 1 => id().prop_map(Step::RemoveFault)];
    let steps =
        vec((step, select(waits)), 0..8).prop_map(move |steps| avoid_unspecified(topic, steps));

    let client = || vec(requests(topic), 0..max_requests);
    let case = (steps, client(), client()).prop_map(|(steps, one, other)| Case {
        steps,
        clients: [one, other],
    });
    vec(case, 1..=1)
}

/// Follows each step with its wait in ms, and avoids two unspecified cases: removing a fault that
/// was never injected, and replacing a crash or a pause, during which a process may or may not get
/// a turn.
fn avoid_unspecified(topic: Topic, drawn: Vec<(Step, u64)>) -> Vec<Step> {
    let mut steps = Vec::new();
    let mut injected = Vec::new();
    for (step, wait) in drawn {
        match step {
            Step::RemoveFault(id) if !injected.contains(&id) => {}
            Step::InjectFault { id, .. } => {
                if topic == Topic::Processes && injected.contains(&id) {
                    steps.extend([Step::RemoveFault(id), Step::Wait(ms(SLOT_MS))]);
                }
                injected.push(id);
                steps.push(step);
            }
            _ => steps.push(step),
        }
        steps.push(Step::Wait(ms(wait)));
    }
    steps
}

/// Runs random work on both sides, and compares each result and its time.
pub(super) fn compare_with_reference(name: &'static str, sequences: u32, topic: Topic) {
    testbed::compare_sides!(name, sequences, move || cases(topic), Machines);
}
