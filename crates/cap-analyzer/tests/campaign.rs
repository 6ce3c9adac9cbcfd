//! Runs the reference under the faults of the handout, with clients that move between nodes, and
//! checks every result against a model of their sessions and of a single register.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use cap_analyzer::CapClassification::{self, AP, CA, CP};
use cap_analyzer::ConsistencyLevel::{self, Causal, Eventual, Linearizable, Sequential, Session};
use cap_analyzer::{
    CapError, CapSimulator, ClientSession, QuorumConfig, ReadResult, SessionGuarantees, Version,
};
use testbed::campaign::{Campaign, Fault, Injector};
use testbed::{Random, block_on};

const CLIENTS: usize = 3;
/// The calls of a run. A write uses the number of its call as its value.
const CALLS: u8 = 14;
/// The first value that is written after the faults. It is above all earlier ones.
const FINAL_VALUE: u8 = 200;
const KEYS: [&str; 2] = ["photo", "comment"];
const LEVELS: [ConsistencyLevel; 5] = [Eventual, Session, Causal, Sequential, Linearizable];

/// The newest version of each key.
type Versions = BTreeMap<&'static str, Version>;

fn raise(versions: &mut Versions, key: &'static str, version: Version) {
    let known = versions.entry(key).or_insert(version);
    *known = version.max(*known);
}

/// A session, and what its calls have returned.
struct Client {
    session: ClientSession,
    guarantees: SessionGuarantees,
    written: Versions,
    read: Versions,
    /// Everything in `written` and `read`, and the causes of what the client has read.
    seen: Versions,
    /// The versions that the client's next write must exceed.
    write_floor: Versions,
}

impl Client {
    fn new(random: &mut Random) -> Self {
        let guarantees = SessionGuarantees {
            read_your_writes: random.below(3) > 0,
            monotonic_reads: random.below(3) > 0,
            monotonic_writes: random.below(3) > 0,
        };
        Self {
            session: ClientSession::new(guarantees),
            guarantees,
            written: Versions::new(),
            read: Versions::new(),
            seen: Versions::new(),
            write_floor: Versions::new(),
        }
    }

    /// The oldest version that section 1.6 allows.
    fn floor(&self, key: &str, level: ConsistencyLevel) -> Option<Version> {
        match level {
            Eventual => None,
            Session => {
                let mut floor = None;
                if self.guarantees.read_your_writes {
                    floor = self.written.get(key);
                }
                if self.guarantees.monotonic_reads {
                    floor = floor.max(self.read.get(key));
                }
                floor.copied()
            }
            _ => self.seen.get(key).copied(),
        }
    }

    fn record_read(&mut self, write: &Write, version: Version) {
        raise(&mut self.read, write.key, version);
        for (key, version) in write.causes.iter().chain([(&write.key, &version)]) {
            raise(&mut self.seen, key, *version);
            raise(&mut self.write_floor, key, *version);
        }
    }
}

/// What a single register could hold. Each write has a value of its own.
#[derive(Default)]
struct Register {
    value: Option<u8>,
    /// Writes with an unknown outcome. Each may take effect once, at any later time.
    pending: BTreeSet<u8>,
}

impl Register {
    /// Applies a strong read, or returns what was expected instead.
    fn read(&mut self, found: Option<u8>) -> Result<(), String> {
        match found {
            _ if found == self.value => Ok(()),
            Some(value) if self.pending.contains(&value) => {
                self.pending.remove(&value);
                self.value = found;
                Ok(())
            }
            _ => Err(format!(
                "{:?}, or one of the unfinished writes {:?} (1.4)",
                self.value, self.pending
            )),
        }
    }
}

/// A write that was not refused, and may therefore be read.
struct Write {
    key: &'static str,
    causes: Versions,
}

struct Partition {
    nodes: Vec<u32>,
    calls_left: usize,
}

/// The system under test, and the model of what its clients may see.
struct Run<'a> {
    faults: &'a Injector,
    system: CapSimulator,
    kind: CapClassification,
    quorum: QuorumConfig,
    partitions: Vec<Partition>,
    clients: [Client; CLIENTS],
    registers: BTreeMap<&'static str, Register>,
    /// The write of each value.
    writes: BTreeMap<u8, Write>,
    /// The newest confirmed write of each key.
    confirmed: Versions,
}

impl<'a> Run<'a> {
    fn new(faults: &'a Injector, random: &mut Random, kinds: &[CapClassification]) -> Self {
        let any_size = 1 + random.below(7) as u32;
        let n = if random.below(2) == 0 { 3 } else { any_size };
        let kind = kinds[random.below(kinds.len())];
        let mut system = CapSimulator::new(n, kind);
        let mut quorum = match kind {
            CP => QuorumConfig::strong(n),
            AP => QuorumConfig::available(n),
            CA => QuorumConfig { n, w: n, r: 1 },
        };
        if random.below(3) == 0 {
            quorum.w = random.below(n as usize) as u32 + 1;
            quorum.r = random.below(n as usize) as u32 + 1;
            system = system.with_quorum(quorum);
        }

        // With equal delays of 0, other nodes answer as soon as the client's own.
        let delay = Duration::from_millis(random.below(2) as u64);
        for node in 1..=n {
            system.network().delay(node, delay);
        }

        faults.note(format_args!("{kind:?}, {quorum:?}, delays of {delay:?}"));
        Self {
            faults,
            system,
            kind,
            quorum,
            partitions: Vec::new(),
            clients: std::array::from_fn(|_| Client::new(random)),
            registers: BTreeMap::new(),
            writes: BTreeMap::new(),
            confirmed: Versions::new(),
        }
    }

    /// May start a partition or slow down a node, and ends the partitions that have expired.
    fn inject_network_fault(&mut self, call: u8) {
        let faults = self.faults;
        let network = self.system.network();
        let step = format!("before call {call}");
        if let Some(mut strike) = faults.at(step, &[Fault::Partition, Fault::Delay]) {
            let first = strike.below(self.quorum.n as usize) as u32 + 1;
            let second = strike.below(self.quorum.n as usize) as u32 + 1;
            if strike.fault == Fault::Partition {
                let nodes = match strike.below(2) {
                    0 => vec![first, second],
                    _ => vec![second],
                };
                let calls_left = 1 + strike.below(6);
                self.partitions.push(Partition { nodes, calls_left });
            } else {
                let delay = strike.duration(Duration::from_millis(2), Duration::from_secs(60));
                faults.note(format_args!("node {first} takes {delay:?}"));
                network.delay(first, delay);
            }
        }

        // Unlike `heal_partition`, this copies no records.
        network.heal();
        self.partitions.retain(|partition| partition.calls_left > 0);
        for partition in &mut self.partitions {
            faults.note(format_args!("the nodes {:?} are cut off", partition.nodes));
            network.cut(partition.nodes.iter().copied());
            partition.calls_left -= 1;
        }
    }

    /// Moves the client to a node, and returns the nodes that answer it.
    fn move_to(&mut self, node: u32) -> Vec<u32> {
        self.system.client_at(&format!("node-{node}"));
        let network = self.system.network();
        let answers = |other: &u32| network.ask(node, *other, "").is_some();
        (1..=self.quorum.n).filter(answers).collect()
    }

    /// May schedule a crash of the client during this call, and returns whether it did.
    fn inject_crash(&mut self, call: &str) -> bool {
        self.faults.note(call);
        let messages = self.faults.at(call, &[Fault::Crash]).map(|mut crash| {
            // Half of the crashes come right after the first round, when few nodes have the record.
            let round = 2 * (self.quorum.n as usize - 1);
            let anywhere = crash.below(2 * round + 1) as u32;
            let after_first_round = (round + crash.below(2)) as u32;
            if crash.below(2) == 0 {
                anywhere
            } else {
                after_first_round
            }
        });
        self.system.network().stop_after(messages);
        messages.is_some()
    }

    /// The answers that a strong operation needs, if its own quorum has this `size`.
    fn needed(&self, size: u32) -> usize {
        let QuorumConfig { n, w, .. } = self.quorum;
        match self.kind {
            CP => size.max(n - w + 1) as usize,
            AP | CA => n as usize,
        }
    }

    /// Writes as client `id` at `node`, and checks the result.
    fn write(&mut self, id: usize, node: u32, key: &'static str, value: u8) -> Result<(), String> {
        let reached = self.move_to(node).len();
        let has_quorum = reached >= self.needed(self.quorum.w);
        let call = format!("client {id} at node {node} writes {key} = {value}");
        let crashes = self.inject_crash(&call);
        let client = &mut self.clients[id];
        let result = block_on(self.system.write_in(&mut client.session, key, vec![value]));
        self.system.network().stop_after(None);
        self.faults.note(format_args!("  {result:?}"));

        let may_succeed = self.kind == AP || has_quorum;
        let may_fail = self.kind != AP && (crashes || !has_quorum);
        if (result.is_ok() && !may_succeed) || (result.is_err() && !may_fail) {
            return Err(format!(
                "{call}: got {result:?}, but {reached} nodes answer (1.4, 1.5)"
            ));
        }

        let network = self.system.network();
        let mut records = network.nodes().filter_map(|node| network.look(node, key));
        let stored = records.find(|it| it.value == [value]).map(|it| it.version);
        if let Err(CapError::QuorumNotMet { .. }) = result {
            if stored.is_some() {
                return Err(format!(
                    "{call}: got {result:?}, but a node has stored the value (1.4)"
                ));
            }
            return Ok(());
        }

        // An unconfirmed write has a version too, if a node has stored it.
        let confirmed = result.ok().map(|written| written.version);
        if let Some(version) = confirmed.or(stored) {
            if let Some(floor) = client.write_floor.get(key)
                && version <= *floor
            {
                return Err(format!(
                    "{call}: got {version:?}, expected a version above {floor:?} (1.6)"
                ));
            }
            if client.guarantees.monotonic_writes {
                raise(&mut client.write_floor, key, version);
            }
        }
        self.record_write(id, key, value, confirmed);
        Ok(())
    }

    fn record_write(
        &mut self,
        id: usize,
        key: &'static str,
        value: u8,
        confirmed: Option<Version>,
    ) {
        let client = &mut self.clients[id];
        let mut causes = client.seen.clone();
        causes.remove(key);
        self.writes.insert(value, Write { key, causes });

        let register = self.registers.entry(key).or_default();
        if let Some(version) = confirmed {
            register.value = Some(value);
            for versions in [&mut client.written, &mut client.seen, &mut self.confirmed] {
                raise(versions, key, version);
            }
        } else {
            register.pending.insert(value);
        }
    }

    /// Reads as client `id` at `node`, and checks the result.
    fn read(
        &mut self,
        id: usize,
        node: u32,
        key: &'static str,
        level: ConsistencyLevel,
    ) -> Result<(), String> {
        let reached = self.move_to(node);
        let is_strong = level >= Sequential;
        let floor = self.clients[id].floor(key, level);
        let has_quorum = !is_strong || reached.len() >= self.needed(self.quorum.r);
        // A write-back needs W nodes.
        let can_store = !is_strong || reached.len() >= self.needed(self.quorum.w);
        let network = self.system.network();
        let has_floor = |node: &u32| network.look(*node, key).map(|it| it.version) >= floor;
        let can_be_served = has_quorum && can_store && reached.iter().any(has_floor);

        let call = format!("client {id} at node {node} reads {key} at {level:?}");
        let crashes = self.inject_crash(&call);
        let client = &mut self.clients[id];
        let result = block_on(self.system.read_in(&mut client.session, key, level));
        self.system.network().stop_after(None);
        self.faults.note(format_args!("  {result:?}"));

        let verdict = match &result {
            Ok(_) if !has_quorum => Err(format!("an error: only {reached:?} answer (1.4, 1.5)")),
            Ok(found) if found.version < floor => {
                Err(format!("at least {floor:?}, which it has seen (1.6)"))
            }
            Ok(found) => self.apply_read(id, key, level, found),
            Err(_) if level != Eventual && (crashes || !can_be_served) => Ok(()),
            Err(_) => Err(format!("a value: the nodes {reached:?} answer (1.5, 1.6)")),
        };
        verdict.map_err(|expected| format!("{call}: got {result:?}, expected {expected}"))
    }

    /// Applies a successful read to the model, or returns what was expected instead.
    fn apply_read(
        &mut self,
        id: usize,
        key: &'static str,
        level: ConsistencyLevel,
        found: &ReadResult,
    ) -> Result<(), String> {
        let value = found.value.as_ref().map(|bytes| bytes[0]);
        if let (Some(value), Some(version)) = (value, found.version) {
            let Some(write) = self.writes.get(&value).filter(|write| write.key == key) else {
                return Err("a value whose write was not refused (1.4)".to_owned());
            };
            self.clients[id].record_read(write, version);
        }
        if level < Sequential {
            return Ok(());
        }

        let newest = self.confirmed.get(key).copied();
        match self.kind {
            AP if found.version == newest => Ok(()),
            AP => Err(format!("{newest:?}, the newest write of any node (1.5)")),
            CP | CA => self.registers.entry(key).or_default().read(value),
        }
    }

    /// After the faults, the replicas agree, and every node serves every client.
    fn check_progress(&mut self) -> Result<(), String> {
        self.faults.stop();
        let network = self.system.network();
        let newest = KEYS.map(|key| {
            let records = network.nodes().filter_map(|node| network.look(node, key));
            records.max_by_key(|record| record.version).cloned()
        });

        block_on(self.system.heal_partition());
        for ((key, newest), value) in KEYS.into_iter().zip(newest).zip(FINAL_VALUE..) {
            let network = self.system.network();
            let records: Vec<_> = network
                .nodes()
                .map(|node| network.look(node, key))
                .collect();
            if records.iter().any(|record| *record != newest.as_ref()) {
                return Err(format!(
                    "after heal_partition, the records of {key} are {records:?}, expected \
                     {newest:?} everywhere (1.5)"
                ));
            }
            for node in 1..=self.quorum.n {
                self.read(node as usize % CLIENTS, node, key, Linearizable)?;
            }
            self.write(0, 1, key, value)?;
            self.read(1, self.quorum.n, key, Linearizable)?;
        }
        Ok(())
    }
}

fn moving_clients(
    faults: &Injector,
    kinds: &[CapClassification],
    levels: &[ConsistencyLevel],
    keys: &[&'static str],
) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let mut run = Run::new(faults, &mut random, kinds);
    for call in 0..CALLS {
        run.inject_network_fault(call);

        let id = random.below(CLIENTS);
        let node = random.below(run.quorum.n as usize) as u32 + 1;
        let key = keys[random.below(keys.len())];
        // About a third of the draws fall beyond the levels, and become writes.
        match levels.get(random.below(levels.len() * 3 / 2)) {
            Some(&level) => run.read(id, node, key, level)?,
            None => run.write(id, node, key, call)?,
        }
    }
    run.check_progress()
}

#[test]
fn the_reference_survives_the_faults_of_its_handout() {
    Campaign::new(include_str!("../README.md"))
        .scenario("one register", 700, |faults| {
            moving_clients(faults, &[CP], &[Sequential, Linearizable], &KEYS[..1])
        })
        .scenario("sessions", 700, |faults| {
            moving_clients(faults, &[CP, AP, CA], &LEVELS, &KEYS)
        })
        .run();
}
