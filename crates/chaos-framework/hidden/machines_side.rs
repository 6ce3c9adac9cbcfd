// Runs the workloads of `machines.rs`. This file is included twice, with `api` as the reference and
// as the submission.

use std::fmt::Debug;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::{Side, View, lock};

use super::super::{PausedTime, give_turns};
use super::{
    CLIENT_OFFSETS_MS, Case, DISK_CAPACITY, Kind, MEMORY_LIMIT, NODES, Request, SLOT_MS, Step,
};
use api::{
    ClockSimulator, FaultSpec, FaultTarget, FaultType, NetworkError, NetworkSimulator, NodeError,
    NodeSpec, ScenarioBuilder, SimNode,
};

include!("simulation_side.rs");

/// Two small machines and a third one without faults, created again for each scenario.
pub struct Machines;

/// A request that has returned. Times count from `START`.
struct Completed {
    reply: Reply,
    start_ms: f64,
    end_ms: f64,
}

type Results = Arc<Mutex<Vec<Completed>>>;

/// Allows for rounding, but is less than the 1 ms that a slow disk adds.
const TOLERANCE_MS: f64 = 0.6;
const SLEEP_RULE: &str = "`sleep(d)` must return as soon as the clock has moved by `d`. (1.5)";

impl Completed {
    fn show(&self, client: usize, request: &Request, view: &mut View) {
        let Completed {
            reply,
            start_ms,
            end_ms,
        } = self;
        let name = format!("{request:?}, which client {client} calls at {start_ms} ms,");
        let rule = rule_for_result(request, reply.status);
        view.text(format!("the result of {name}"), reply.text.clone(), rule);
        if reply.status != Status::Timeout {
            let rule = rule_for_end(request, reply.status);
            view.near(
                format!("the end in ms of {name}"),
                *end_ms,
                TOLERANCE_MS,
                rule,
            );
        }
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Status {
    Ok,
    Crashed,
    /// The handout leaves open when a message fails, so a client stops there.
    Timeout,
    OtherError,
}

/// The result of a request.
struct Reply {
    status: Status,
    text: String,
}

impl Reply {
    fn ok(text: String) -> Self {
        Self {
            status: Status::Ok,
            text,
        }
    }

    fn of_node(result: Result<impl Debug, NodeError>) -> Self {
        let status = match result {
            Ok(_) => Status::Ok,
            Err(NodeError::Crashed) => Status::Crashed,
            Err(_) => Status::OtherError,
        };
        let text = format!("{result:?}");
        Self { status, text }
    }

    fn of_network(result: Result<impl Debug, NetworkError>) -> Self {
        let status = match result {
            Ok(_) => Status::Ok,
            Err(NetworkError::Timeout) => Status::Timeout,
            Err(_) => Status::OtherError,
        };
        let text = format!("{result:?}");
        Self { status, text }
    }
}

impl Side<Case> for Machines {
    fn apply(&mut self, case: &Case, view: &mut View) {
        let runtime = PausedTime::new();
        let outcome = runtime.run(run(case));
        for (index, requests) in case.clients.iter().enumerate() {
            for (request, completed) in requests.iter().zip(lock(&outcome.results[index]).iter()) {
                completed.show(index + 1, request, view);
            }
        }

        let rule = "A hosted process must start again after each crash, and must not be polled \
                    while its node is paused. (1.7)";
        let name = "the times in ms at which a process that is hosted on node a starts";
        view.equal(name, outcome.host_starts, rule);

        for (node, Usage { disk, memory }) in NODES.iter().zip(outcome.usage) {
            let rule = "`disk_used` is the size of all files together. Files survive a crash, and \
                        a write that fails changes nothing. (1.7)";
            view.equal(format!("{node}.disk_used() after the run"), disk, rule);
            let rule = "`memory_used` is what was allocated and not freed. A crash frees all of a \
                        node's memory. (1.7)";
            view.equal(format!("{node}.memory_used() after the run"), memory, rule);
        }
    }
}

/// The rule that gives the request this result.
fn rule_for_result(request: &Request, status: Status) -> &'static str {
    match request {
        _ if status == Status::Crashed => {
            "A call on a node must fail with `Crashed` if the node is crashed when the call \
             begins, or crashes before the call ends. (1.7)"
        }
        _ if status == Status::Timeout => {
            "A message from or to a crashed node must fail with `Timeout`. (1.6)"
        }
        Request::Sleep(_) => SLEEP_RULE,
        Request::Work { .. } | Request::Run { .. } => {
            "`work` and `run` must succeed unless the node crashes. A pause only delays them. (1.7)"
        }
        Request::Write { .. } if status == Status::OtherError => {
            "A write must fail with `DiskFull` if the files would exceed `disk_capacity`, or if it \
             needs more room while a `DiskFull` fault is active. (1.7, 1.9)"
        }
        Request::Write { .. } => {
            "A write replaces the file, so it must succeed if the new contents fit beside the \
             other files. A `DiskFull` fault refuses only writes that need more room. (1.7, 1.9)"
        }
        Request::Read { .. } => {
            "A read returns what the last successful write stored in the file. Files survive a \
             crash, and a write that fails changes nothing. (1.7)"
        }
        Request::Allocate { .. } | Request::Free { .. } | Request::Room { .. } => {
            "A node can allocate its `memory_limit`, minus what is allocated already, minus what \
             `MemoryPressure` faults take. A crash frees all allocated memory, and a node that is \
             still crashed can allocate none. (1.7, 1.9)"
        }
        Request::SendToA | Request::SendFromA => {
            "A message must arrive unless its sender or receiver has crashed. A pause only delays \
             it. (1.6)"
        }
        Request::Now { .. } => {
            "A node's clock is ahead by the sum of the `ClockSkew` faults that are active on it. \
             (1.9)"
        }
    }
}

/// The rule that decides when the request ends with this result.
fn rule_for_end(request: &Request, status: Status) -> &'static str {
    match request {
        _ if status == Status::Crashed => {
            "A call must fail at the instant at which its node crashes, or at once if the node is \
             already crashed. (1.7)"
        }
        Request::Sleep(_) => SLEEP_RULE,
        Request::Work { .. } => {
            "`work` makes no progress while the node is paused, and continues afterwards with what \
             is left. Each active `CpuThrottle` fault multiplies its speed by the fault's share. \
             (1.7, 1.9)"
        }
        Request::Run { .. } => {
            "`run` must not poll its future while the node is paused, and must return as soon as \
             the future is done. (1.7)"
        }
        Request::Write { .. } | Request::Read { .. } => {
            "A read or a write waits while the node is paused. It takes no other time, except that \
             each active `DiskSlow` fault adds its delay. (1.7, 1.9)"
        }
        Request::SendToA | Request::SendFromA => {
            "A message takes 1 ms here. A paused node sends and receives only when it resumes. \
             (1.6)"
        }
        _ => {
            "Calls that use the node's memory or read its clock must return at once, even while \
             the node is paused. (1.7)"
        }
    }
}

struct Usage {
    disk: u64,
    memory: u64,
}

struct Outcome {
    /// The completed requests of each client.
    results: [Results; 2],
    /// The times in ms at which the process that node a hosts has started.
    host_starts: Vec<f64>,
    /// The bytes that each node uses after the run.
    usage: Vec<Usage>,
}

async fn run(case: &Case) -> Outcome {
    let (runner, network, clock) = simulation();
    let mut nodes = Vec::new();
    for node in NODES {
        let spec = NodeSpec {
            disk_capacity: DISK_CAPACITY,
            memory_limit: MEMORY_LIMIT,
        };
        nodes.push(runner.register_node(node, spec).await);
    }
    runner.register_node("c", NodeSpec::default()).await;
    let starts = Arc::new(Mutex::new(Vec::new()));
    host(&nodes[0], &clock, &starts);

    let results = [Results::default(), Results::default()];
    let allocated = Arc::new(Mutex::new([0; NODES.len()]));
    for (number, (requests, results)) in case.clients.iter().zip(&results).enumerate() {
        let client = Client {
            offset_ms: CLIENT_OFFSETS_MS[number],
            nodes: nodes.clone(),
            network: Arc::clone(&network),
            clock: Arc::clone(&clock),
            allocated: Arc::clone(&allocated),
            results: Arc::clone(results),
        };
        tokio::spawn(client.run(requests.clone()));
    }
    // Let the clients begin their first sleep before the run starts.
    give_turns().await;

    let _ = runner.run(scenario(case).build()).await;
    // A second run, without faults, gives the clients the time to finish.
    let rest = ScenarioBuilder::new("rest").wait(Duration::from_secs(10));
    let _ = runner.run(rest.build()).await;

    let usage = nodes.iter().map(|node| Usage {
        disk: node.disk_used(),
        memory: node.memory_used(),
    });
    Outcome {
        results,
        host_starts: lock(&starts).clone(),
        usage: usage.collect(),
    }
}

fn scenario(case: &Case) -> ScenarioBuilder {
    let mut scenario = ScenarioBuilder::new("machines");
    for step in &case.steps {
        scenario = match *step {
            Step::InjectFault {
                id,
                fault_type: kind,
                duration,
            } => scenario.inject(FaultSpec {
                id: id.to_owned(),
                fault_type: fault_type(kind),
                target: FaultTarget::Node(NODES[0].to_owned()),
                duration,
                probability: 1.0,
            }),
            Step::RemoveFault(id) => scenario.remove_fault(id),
            Step::Wait(time) => scenario.wait(time),
        };
    }
    scenario
}

/// Hosts a process that notes when it starts, and never ends.
fn host(node: &SimNode, clock: &Arc<ClockSimulator>, starts: &Arc<Mutex<Vec<f64>>>) {
    let clock = Arc::clone(clock);
    let starts = Arc::clone(starts);
    node.host(move || {
        let clock = Arc::clone(&clock);
        let starts = Arc::clone(&starts);
        async move {
            let time = since_start(&clock).await;
            lock(&starts).push(time);
            std::future::pending::<()>().await;
        }
    });
}

fn fault_type(kind: Kind) -> FaultType {
    match kind {
        Kind::ProcessCrash => FaultType::ProcessCrash,
        Kind::ProcessPause => FaultType::ProcessPause,
        Kind::DiskFull => FaultType::DiskFull,
        Kind::DiskSlow(time) => FaultType::DiskSlow(time),
        Kind::MemoryPressure(bytes) => FaultType::MemoryPressure(bytes),
        Kind::CpuThrottle(share) => FaultType::CpuThrottle(share),
        Kind::ClockSkew(ms) => FaultType::ClockSkew(ms),
    }
}

struct Client {
    /// Each request begins this long after a multiple of 10 ms. The number also identifies the
    /// client.
    offset_ms: u64,
    nodes: Vec<SimNode>,
    network: Arc<NetworkSimulator>,
    clock: Arc<ClockSimulator>,
    /// The memory that both clients hold on each node. `memory_used` may also count what faults
    /// take.
    allocated: Arc<Mutex<[u64; NODES.len()]>>,
    results: Results,
}

impl Client {
    async fn run(self, requests: Vec<Request>) {
        for request in requests {
            let start_ms = self.wait_for_next_slot().await;
            let reply = self.perform(request).await;
            let end_ms = since_start(&self.clock).await;
            let status = reply.status;
            lock(&self.results).push(Completed {
                reply,
                start_ms,
                end_ms,
            });
            if status == Status::Timeout {
                return;
            }
        }
    }

    /// Sleeps until the client may begin another request, and returns that time in ms.
    async fn wait_for_next_slot(&self) -> f64 {
        let now = self.clock.now().await.saturating_sub(ClockSimulator::START);
        let slot = (now.as_millis() as u64 + SLOT_MS - self.offset_ms) / SLOT_MS;
        let start = Duration::from_millis(slot * SLOT_MS + self.offset_ms);
        self.clock.sleep(start.saturating_sub(now)).await;
        start.as_millis() as f64
    }

    async fn perform(&self, request: Request) -> Reply {
        let a = NODES[0].to_owned();
        let c = "c".to_owned();
        match request {
            Request::Sleep(time) => {
                self.clock.sleep(time).await;
                Reply::ok("()".to_owned())
            }
            Request::Work { node, time } => Reply::of_node(self.nodes[node].work(time).await),
            Request::Run { node, time } => {
                // The sleep begins when the process is first polled.
                let process = async { self.clock.sleep(time).await };
                Reply::of_node(self.nodes[node].run(process).await)
            }
            Request::Write { node, file, bytes } => {
                let file = format!("{file} of {}", self.offset_ms);
                let data = vec![self.offset_ms as u8; bytes];
                Reply::of_node(self.nodes[node].write(&file, &data).await)
            }
            Request::Read { node, file } => {
                let file = format!("{file} of {}", self.offset_ms);
                Reply::of_node(self.nodes[node].read(&file).await)
            }
            Request::Allocate { node, bytes } => {
                let result = self.nodes[node].allocate(bytes);
                let held = &mut lock(&self.allocated)[node];
                *held = held.saturating_add(result.map_or(0, |()| bytes));
                Reply::of_node(result)
            }
            Request::Free { node, bytes } => {
                let held = &mut lock(&self.allocated)[node];
                let bytes = bytes.min(*held);
                *held -= bytes;
                self.nodes[node].free(bytes);
                Reply::ok("()".to_owned())
            }
            Request::Room { node } => {
                let largest = largest_allocation(&self.nodes[node]);
                Reply::ok(format!("room for {largest} bytes"))
            }
            Request::SendToA => Reply::of_network(self.network.send(&c, &a, 7).await),
            Request::SendFromA => Reply::of_network(self.network.send(&a, &c, 7).await),
            Request::Now { node } => {
                let own = self.nodes[node].now().await.as_millis() as i128;
                let ahead = own - self.clock.now().await.as_millis() as i128;
                Reply::ok(format!("{ahead} ms ahead"))
            }
        }
    }
}

/// Returns the largest multiple of 10 bytes that the node can allocate.
fn largest_allocation(node: &SimNode) -> u64 {
    for bytes in (1..=MEMORY_LIMIT).rev().step_by(10) {
        if node.allocate(bytes).is_ok() {
            node.free(bytes);
            return bytes;
        }
    }
    0
}

async fn since_start(clock: &ClockSimulator) -> f64 {
    let time = clock.now().await.saturating_sub(ClockSimulator::START);
    time.as_secs_f64() * 1_000.0
}
