//! Runs the reference under the faults of the handout, with clients that move between nodes. The
//! hidden tests' models check their sessions and the registers, and this file checks who is served.

#[allow(dead_code, reason = "the hidden tests use more of their helpers")]
#[path = "../hidden"]
mod hidden {
    pub mod calls;
    pub mod observed;
    pub mod register;
    mod rules;
    pub mod session_model;
    mod sides;
    pub mod submission;

    use cap_analyzer as reference;

    fn name(node: u32) -> String {
        format!("node-{node}")
    }
}

use cap_analyzer::CapClassification::{AP, CA, CP};
use cap_analyzer::ConsistencyLevel::{Causal, Eventual, Linearizable, Sequential, Session};
use cap_analyzer::*;
use testbed::campaign::{Campaign, Fault, Injector};
use testbed::{BrokenRule, Random, ms};

use hidden::calls::{Call, Client};
use hidden::observed::{Observed, State, record_at, records_of};
use hidden::register::Registers;
use hidden::session_model::{Clients, no_lost_write, no_needless_refusal, no_stale_read};
use hidden::submission::Submission;

/// The number of reads and writes before the faults end.
const CALLS: usize = 14;
const CLIENTS: [Client; 3] = [Client::Ada, Client::Bob, Client::Own];
const KEYS: [&str; 2] = ["photo", "comment"];
const LEVELS: [ConsistencyLevel; 5] = [Eventual, Session, Causal, Sequential, Linearizable];

/// Whether enough nodes answer for a strong operation whose own quorum has this `size`.
fn has_quorum(state: &State, size: u32) -> bool {
    let (w, _) = state.quorums();
    let needed = match state.classification {
        CP => size.max(state.nodes - w + 1),
        AP | CA => state.nodes,
    };
    state.reachable().len() >= needed as usize
}

fn check_model(violation: Option<BrokenRule>) -> Result<(), String> {
    violation.map_or(Ok(()), |it| Err(format!("{}. {}", it.expected, it.rule)))
}

/// Checks that `heal_partition` has given every node the newest record of each key.
fn check_healing(step: &Observed<'_>) -> Result<(), String> {
    for key in KEYS {
        let newest = records_of(&step.before.replicas, key).max_by_key(|record| record.version);
        for node in 1..=step.before.nodes {
            let found = record_at(step.replicas, node, key);
            if found != newest {
                return Err(format!("{newest:?} at node {node}, not {found:?} (1.5)"));
            }
        }
    }
    Ok(())
}

/// What the clients may see. An error of its checks says what was expected.
#[derive(Default)]
struct Model {
    clients: Clients,
    registers: Registers,
}

impl Model {
    fn check(&mut self, step: &Observed<'_>, crashes: bool) -> Result<(), String> {
        match *step.call {
            Call::Write { .. } => self.check_write(step, crashes),
            Call::Read { client, key, level } => match step.outcome.success() {
                Some(found) => self.check_read(step, key, level, found),
                None if crashes && level != Eventual => Ok(()),
                None => self.check_refusal(step, client, key, level),
            },
            Call::HealPartition => check_healing(step),
            // This tells the model about a new session.
            _ => check_model(no_stale_read(&mut self.clients, step)),
        }
    }

    fn check_write(&mut self, step: &Observed<'_>, crashes: bool) -> Result<(), String> {
        let (w, _) = step.before.quorums();
        let is_ap = step.before.classification == AP;
        let has_quorum = has_quorum(step.before, w);
        let is_allowed = match step.outcome.version() {
            Some(version) => (is_ap || has_quorum) && Some(version) == step.stored_version(),
            None => !is_ap && (crashes || !has_quorum),
        };
        if !is_allowed {
            return Err("the stored version if enough nodes answer, else an error (1.4)".into());
        }
        check_model(self.registers.apply(step))?;
        check_model(no_lost_write(&mut self.clients, step))
    }

    fn check_read(
        &mut self,
        step: &Observed<'_>,
        key: &str,
        level: ConsistencyLevel,
        found: &ReadResult,
    ) -> Result<(), String> {
        let stored = records_of(&step.before.replicas, key)
            .find(|record| Some(&record.value) == found.value.as_ref());
        if found.version != stored.map(|record| record.version) {
            return Err("a value that a node has stored, with its version (1.4)".into());
        }
        if level >= Sequential {
            let (_, r) = step.before.quorums();
            if !has_quorum(step.before, r) {
                return Err("an error (1.4, 1.5)".into());
            }
            check_model(self.registers.apply(step))?;
        }
        check_model(no_stale_read(&mut self.clients, step))
    }

    /// A strong read may be refused if too few nodes answer it or its write-back. Otherwise it must
    /// be served whenever a causal read would be.
    fn check_refusal(
        &mut self,
        step: &Observed<'_>,
        client: Client,
        key: &'static str,
        level: ConsistencyLevel,
    ) -> Result<(), String> {
        let (w, r) = step.before.quorums();
        if level >= Sequential && !has_quorum(step.before, r.max(w)) {
            return Ok(());
        }
        let weaker = Observed {
            call: &Call::read(client, key, level.min(Causal)),
            ..*step
        };
        check_model(no_needless_refusal(&mut self.clients, &weaker))
    }
}

struct Partition {
    nodes: Vec<u32>,
    calls_left: usize,
}

struct Run<'a> {
    faults: &'a Injector,
    nodes: u32,
    system: Submission,
    model: Model,
    partitions: Vec<Partition>,
}

impl Run<'_> {
    /// Makes a call and checks it. A client may crash during a read or a write.
    fn make(&mut self, call: Call) -> Result<(), String> {
        let crashes = call.client().is_some() && self.inject_crash(&call)?;
        self.faults.note(format_args!("{call:?}"));
        self.system.observe(&call, |step| {
            self.model.check(step, crashes).map_err(|expected| {
                let quorums = step.before.quorums_text();
                let outcome = step.outcome;
                format!("{call:?}, {quorums}: got {outcome:?}, expected {expected}")
            })
        })
    }

    fn set_up(
        &mut self,
        classification: CapClassification,
        random: &mut Random,
    ) -> Result<(), String> {
        let nodes = self.nodes;
        let [w, r] = [(); 2].map(|()| 1 + random.below(nodes as usize) as u32);
        self.make(Call::New {
            nodes,
            classification,
            quorums: random.pick(&[None, None, Some((w, r))]),
        })?;

        // With equal delays of 0, other nodes answer as soon as the client's own.
        let delay = ms(random.pick(&[0, 1]));
        (1..=nodes).try_for_each(|node| self.make(Call::Delay(node, delay)))?;

        for client in [Client::Ada, Client::Bob] {
            let guarantees = SessionGuarantees {
                read_your_writes: random.below(3) > 0,
                monotonic_reads: random.below(3) > 0,
                monotonic_writes: random.below(3) > 0,
            };
            self.make(Call::NewSession(client, guarantees))?;
        }
        Ok(())
    }

    /// May start a partition or slow down a node, and ends the partitions that have expired.
    fn inject_network_fault(&mut self, number: usize) -> Result<(), String> {
        let step = format!("before call {number}");
        if let Some(mut strike) = self.faults.at(step, &[Fault::Partition, Fault::Delay]) {
            let first = strike.below(self.nodes as usize) as u32 + 1;
            let second = strike.below(self.nodes as usize) as u32 + 1;
            if strike.fault == Fault::Partition {
                let nodes = match strike.below(2) {
                    0 => vec![first, second],
                    _ => vec![second],
                };
                let calls_left = 1 + strike.below(6);
                self.partitions.push(Partition { nodes, calls_left });
            } else {
                self.make(Call::Delay(first, strike.duration(ms(2), ms(60_000))))?;
            }
        }

        let mut calls = vec![Call::Reconnect];
        self.partitions.retain(|partition| partition.calls_left > 0);
        for partition in &mut self.partitions {
            calls.push(Call::Cut(partition.nodes.clone()));
            partition.calls_left -= 1;
        }
        calls.into_iter().try_for_each(|call| self.make(call))
    }

    /// May schedule a crash of the client during this call, and returns whether it did.
    fn inject_crash(&mut self, call: &Call) -> Result<bool, String> {
        let Some(mut crash) = self.faults.at(format_args!("{call:?}"), &[Fault::Crash]) else {
            return Ok(false);
        };
        // Half of the crashes come right after the first round, when few nodes have the record.
        let round = 2 * (self.nodes as usize - 1);
        let messages = match crash.below(2) {
            0 => crash.below(2 * round + 1),
            _ => round + crash.below(2),
        };
        self.make(Call::CrashAfter(messages as u32))?;
        Ok(true)
    }

    fn make_at(&mut self, node: u32, call: Call) -> Result<(), String> {
        self.make(Call::ClientAt(node))?;
        self.make(call)
    }

    /// After the faults, the replicas agree, and every node serves every client.
    fn check_progress(&mut self) -> Result<(), String> {
        self.faults.stop();
        self.make(Call::HealPartition)?;
        for key in KEYS {
            for (node, client) in (1..=self.nodes).zip(CLIENTS.into_iter().cycle()) {
                self.make_at(node, Call::read(client, key, Linearizable))?;
            }
            self.make_at(1, write(Client::Ada, key, format!("last {key}")))?;
            self.make_at(self.nodes, Call::read(Client::Bob, key, Linearizable))?;
        }
        Ok(())
    }
}

/// The models need each write to have a `value` of its own.
fn write(client: Client, key: &'static str, value: String) -> Call {
    Call::Write { client, key, value }
}

fn moving_clients(
    faults: &Injector,
    clients: &[Client],
    kinds: &[CapClassification],
    levels: &[ConsistencyLevel],
    keys: &[&'static str],
) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let any_size = 1 + random.below(7) as u32;
    let mut run = Run {
        faults,
        nodes: random.pick(&[3, any_size]),
        system: Submission::default(),
        model: Model::default(),
        partitions: Vec::new(),
    };
    run.set_up(random.pick(kinds), &mut random)?;

    for number in 0..CALLS {
        run.inject_network_fault(number)?;
        let client = random.pick(clients);
        let key = random.pick(keys);
        let call = match random.below(3) {
            0 => write(client, key, format!("v{number}")),
            _ => Call::read(client, key, random.pick(levels)),
        };
        run.make_at(1 + random.below(run.nodes as usize) as u32, call)?;
    }
    run.check_progress()
}

#[test]
fn the_reference_survives_the_faults_of_its_handout() {
    Campaign::new(include_str!("../README.md"))
        .scenario("one register", 700, |faults| {
            let strong = [Sequential, Linearizable];
            moving_clients(faults, &CLIENTS, &[CP], &strong, &KEYS[..1])
        })
        .scenario("sessions", 700, |faults| {
            moving_clients(faults, &CLIENTS, &[CP, AP, CA], &LEVELS, &KEYS)
        })
        .scenario("one session", 400, |faults| {
            moving_clients(faults, &[Client::Ada], &[CP, AP], &LEVELS, &KEYS[..1])
        })
        .run();
}
