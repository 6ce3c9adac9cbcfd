//! A table whose partitions split, merge and move, and queries of all partitions, under the faults
//! of the handout.

use std::collections::BTreeMap;
use std::future::pending;
use std::time::Duration;

use data_partitioner::{
    DynamicPartition, DynamicPartitionScheme, Handover, PartitionMap, PartitionServer, RouteError,
    ScatterGather,
};
use testbed::campaign::{Campaign, Fault, Injector};
use testbed::{Random, ms};
use tokio::time::{sleep, timeout};

const NODES: [&str; 3] = ["node-0", "node-1", "node-2"];
const KEYS: [i64; 8] = [i64::MIN, i64::MIN + 1, -1, 0, 1, 17, i64::MAX - 1, i64::MAX];

/// A move that the coordinator has begun.
#[derive(Debug, Clone)]
struct Move {
    /// The index of the old server.
    from: usize,
    partition: DynamicPartition,
}

#[derive(Debug, Clone)]
enum Message {
    /// The coordinator asks the old server for the rows.
    HandOver(Move),
    /// The old server answers the coordinator.
    Rows(Handover),
    /// The coordinator passes the rows to the new server.
    TakeOver(Handover),
    /// The new server confirms the move with this epoch.
    Done(u64),
    /// The coordinator tells the client of a change.
    Map(DynamicPartition),
}

enum Change {
    MoveTo(&'static str),
    SplitOrMerge,
}

fn covers_each_key_once(partitions: &[DynamicPartition]) -> bool {
    let mut first_uncovered = Some(i64::MIN);
    for partition in partitions {
        let start = partition.range_start;
        if first_uncovered != Some(start) || partition.range_end < start {
            return false;
        }
        first_uncovered = partition.range_end.checked_add(1);
    }
    first_uncovered.is_none()
}

fn index_of(node: &str) -> usize {
    let index = NODES.iter().position(|name| *name == node);
    index.expect("partitions move only among these nodes")
}

struct Table<'a> {
    faults: &'a Injector,
    step: u64,
    scheme: DynamicPartitionScheme,
    /// The moves that the new server has not confirmed yet.
    moves: Vec<Move>,
    servers: [PartitionServer; NODES.len()],
    client: PartitionMap,
    /// The messages in the network, each with the step in which it arrives.
    in_flight: Vec<(u64, Message)>,
    /// The result of all accepted writes.
    rows: BTreeMap<i64, String>,
}

impl Table<'_> {
    fn send(&mut self, name: &str, message: Message) {
        let possible = [Fault::Loss, Fault::Delay, Fault::Duplication];
        let Some(mut strike) = self.faults.at(name, &possible) else {
            self.in_flight.push((self.step, message));
            return;
        };
        if strike.fault == Fault::Duplication {
            self.in_flight.push((self.step, message.clone()));
        }
        if strike.fault != Fault::Loss {
            // A step counts as one second.
            let late = strike.lasting(Duration::from_secs(1), Duration::from_secs(40));
            let due = late.map_or(u64::MAX, |late| self.step + late.as_secs());
            self.in_flight.push((due, message));
        }
    }

    fn deliver(&mut self) -> Result<(), String> {
        while let Some(index) = self.in_flight.iter().position(|&(due, _)| due <= self.step) {
            let (_, message) = self.in_flight.remove(index);
            self.faults.note(format_args!("{message:?} arrives"));
            match message {
                Message::HandOver(Move { from, partition }) => {
                    if let Some(handover) = self.servers[from].hand_over(&partition) {
                        self.send("the answer to hand_over", Message::Rows(handover));
                    }
                }
                Message::Rows(handover) => self.send("take_over", Message::TakeOver(handover)),
                Message::TakeOver(handover) => {
                    let partition = handover.partition.clone();
                    let server = &mut self.servers[index_of(&partition.node)];
                    let is_taken = server.take_over(handover);
                    // A duplicate is confirmed too, in case the first answer was lost.
                    if is_taken || server.get(partition.range_start).is_ok() {
                        self.send("the answer to take_over", Message::Done(partition.epoch));
                    }
                }
                Message::Done(epoch) => self.moves.retain(|moved| moved.partition.epoch != epoch),
                Message::Map(partition) => self.learn(&partition)?,
            }
            self.check_servers()?;
        }
        Ok(())
    }

    /// Tells the client of a partition, and checks that it keeps the greatest epoch of each key.
    fn learn(&mut self, partition: &DynamicPartition) -> Result<(), String> {
        let epochs = |map: &PartitionMap| KEYS.map(|key| map.lookup(key).map(|it| it.epoch));
        let mut expected = epochs(&self.client);
        for (key, epoch) in KEYS.iter().zip(&mut expected) {
            if (partition.range_start..=partition.range_end).contains(key) {
                *epoch = Some(partition.epoch).max(*epoch);
            }
        }

        self.client.learn(partition);
        let found = epochs(&self.client);
        if found != expected {
            return Err(format!(
                "the client has the epochs {found:?} for the keys {KEYS:?}, expected {expected:?} \
                 (1.5)"
            ));
        }
        Ok(())
    }

    fn check_servers(&self) -> Result<(), String> {
        for key in KEYS {
            let answers: Vec<_> = self
                .servers
                .iter()
                .filter_map(|server| server.get(key).ok())
                .collect();
            let expected = self.rows.get(&key).map(String::as_str);
            if !answers.is_empty() && answers != [expected] {
                return Err(format!(
                    "the servers of key {key} answer {answers:?}, expected at most one server, \
                     with {expected:?} (1.6)"
                ));
            }
        }
        Ok(())
    }

    /// Writes or deletes a row, following redirects to newer epochs. Returns whether a server
    /// accepted the write.
    fn write(&mut self, key: i64, value: Option<String>) -> Result<bool, String> {
        while let Some(known) = self.client.lookup(key).cloned() {
            let server = &mut self.servers[index_of(&known.node)];
            let result = match &value {
                Some(value) => server.put(key, value),
                None => server.delete(key),
            };
            let line = format!("{key} = {value:?} at {}: {result:?}", known.node);
            self.faults.note(line);
            match (result, &value) {
                (Err(RouteError::Moved(to)), _) if to.epoch > known.epoch => self.learn(&to)?,
                (Err(_), _) => break,
                (Ok(()), Some(value)) => {
                    self.rows.insert(key, value.clone());
                    self.scheme.insert(key);
                    return Ok(true);
                }
                (Ok(()), None) => {
                    self.rows.remove(&key);
                    self.scheme.remove(key);
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// Splits, merges or moves the partition of `key`, unless that would change one that is on its
    /// way.
    fn reorganise(&mut self, key: i64, change: Change) -> Result<(), String> {
        let old = self.scheme.partition_of(key).clone();
        let mut scheme = self.scheme.clone();
        let has_changed = match change {
            Change::MoveTo(node) => scheme.move_partition(old.id, node),
            Change::SplitOrMerge => match scheme.maybe_split(old.id) {
                Some(_) => true,
                None => scheme.maybe_merge(old.id),
            },
        };
        let is_untouched = |Move { partition, .. }: &Move| {
            scheme.partition_of(partition.range_start).epoch == partition.epoch
        };
        if !has_changed || !self.moves.iter().all(is_untouched) {
            return Ok(());
        }

        let partitions = scheme.partitions();
        if !covers_each_key_once(partitions) {
            return Err(format!(
                "the partitions are {partitions:?}, expected each key in exactly one (1.4)"
            ));
        }

        let new = scheme.partition_of(key).clone();
        self.scheme = scheme;
        if new.node != old.node {
            self.moves.push(Move {
                from: index_of(&old.node),
                partition: new.clone(),
            });
            self.repeat_moves();
        }
        // The coordinator announces only every third change, so the client needs redirects too.
        if new.epoch.is_multiple_of(3) {
            self.send("an update of the map", Message::Map(new));
        }
        Ok(())
    }

    fn repeat_moves(&mut self) {
        for unfinished in self.moves.clone() {
            self.send("hand_over", Message::HandOver(unfinished));
        }
    }
}

fn moving_partitions(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let mut table = Table {
        faults,
        step: 0,
        scheme: DynamicPartitionScheme::new(random.below(7), random.below(5)),
        moves: Vec::new(),
        servers: NODES.map(PartitionServer::new),
        client: PartitionMap::new(),
        in_flight: Vec::new(),
        rows: BTreeMap::new(),
    };
    let partition = table.scheme.partition_of(0).clone();
    table.learn(&partition)?;
    let rows = BTreeMap::new();
    let first = Handover { partition, rows };
    table.servers[0].take_over(first.clone());
    table.send("the first take_over, again", Message::TakeOver(first));

    for step in 0..20 + random.below(60) as u64 {
        table.step = step;
        let key = KEYS[random.below(KEYS.len())];
        match random.below(12) {
            node @ 0..3 => table.reorganise(key, Change::MoveTo(NODES[node]))?,
            3..6 => table.reorganise(key, Change::SplitOrMerge)?,
            6 => table.repeat_moves(),
            7..10 => _ = table.write(key, Some(step.to_string()))?,
            _ => _ = table.write(key, None)?,
        }
        table.check_servers()?;
        table.deliver()?;
    }

    // Once the faults end, every move must finish, and every key must be writable.
    faults.stop();
    table.step = u64::MAX;
    table.deliver()?;
    table.repeat_moves();
    table.deliver()?;
    for key in KEYS {
        let is_accepted = table.write(key, None)?;
        if !is_accepted || !table.moves.is_empty() {
            return Err(format!(
                "all messages have arrived, but the client finds no server for key {key}, or these \
                 moves are unfinished: {:?} (1.6)",
                table.moves
            ));
        }
    }
    Ok(())
}

/// Draws how long a partition takes to answer, or `None` if the answer is lost. The number of
/// milliseconds is odd, so that it never ties with the deadline or the caller's patience.
fn draw_delay(faults: &Injector, partition: u32) -> Option<Duration> {
    let step = format!("partition {partition} answers");
    match faults.at(step, &[Fault::Loss, Fault::Delay]) {
        None => Some(ms(3)),
        Some(strike) if strike.fault == Fault::Loss => None,
        Some(mut strike) => Some(ms(5 + 2 * strike.below(100) as u64)),
    }
}

/// Draws how long the caller waits before it drops a query, as an even number of milliseconds.
fn draw_patience(faults: &Injector) -> Duration {
    match faults.at("the caller waits", &[Fault::Cancellation]) {
        Some(mut strike) => ms(2 + 2 * strike.below(20) as u64),
        None => ms(1_000),
    }
}

/// Asks again and again, either the missing partitions or all of them. An answer is its partition
/// and the round.
async fn repeated_query(faults: &Injector) -> Result<(), String> {
    const ROUNDS: u32 = 4;
    const DEADLINE: Duration = Duration::from_millis(100);

    let mut random = Random::from_seed(faults.seed());
    let all: Vec<u32> = (0..random.below(8) as u32).collect();
    let mut query = ScatterGather::new();
    let mut asked = all.clone();
    let mut answers = BTreeMap::new();
    for round in 1..=ROUNDS {
        if round == ROUNDS {
            faults.stop();
        }
        let mut delays = BTreeMap::new();
        for &partition in &asked {
            delays.insert(partition, draw_delay(faults, partition));
        }
        let patience = draw_patience(faults);

        let ask = |partition| {
            let delay = delays[&partition];
            async move {
                match delay {
                    Some(delay) => sleep(delay).await,
                    None => pending().await,
                }
                (partition, round)
            }
        };
        _ = timeout(patience, query.scatter_until(&asked, ask, sleep(DEADLINE))).await;

        for (&partition, delay) in &delays {
            if delay.is_some_and(|delay| delay < patience.min(DEADLINE)) {
                answers.insert(partition, round);
            }
        }
        let mut missing = all.clone();
        missing.retain(|partition| !answers.contains_key(partition));
        if query.missing() != missing {
            return Err(format!(
                "with the delays {delays:?} and {patience:?} to wait, `missing` is {:?}, expected \
                 {missing:?} (1.8)",
                query.missing()
            ));
        }

        asked = match random.below(3) {
            0 => all.repeat(2),
            _ => missing,
        };
    }

    let found = query.gather();
    let expected: Vec<_> = answers.into_iter().collect();
    if found != expected {
        return Err(format!(
            "`gather` returned {found:?}, expected {expected:?} (1.8)"
        ));
    }
    Ok(())
}

#[test]
fn the_reference_survives_the_faults_of_its_handout() {
    Campaign::new(include_str!("../README.md"))
        .scenario("moving partitions", 300, moving_partitions)
        .scenario("repeated query", 200, |faults| {
            testbed::paused_runtime!().block_on(repeated_query(faults))
        })
        .run();
}
