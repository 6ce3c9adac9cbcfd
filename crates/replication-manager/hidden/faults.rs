//! Criterion "split_brain": no random sequence of faults loses an acknowledged record (1.5).

use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};

use testbed::Recording;
use testbed::strategy::{Strategy, vec};
use tokio::time::{Duration, timeout};

use super::Run as _;
use super::journal::{Event, Journal, Write};
use super::{Cluster, ELECTION, Link, Watch, record, texts, try_call};
use crate::ReplicationMode;

const RUNS: u32 = 24;
/// How long a client waits for each write.
const WRITE_TIMEOUT: Duration = Duration::from_millis(100);

#[derive(Clone, Copy)]
enum FaultKind {
    Isolate,
    Silence,
    CutOneLink,
    LoseAnswers,
    Promote,
    Demote,
    Heal,
}

/// A fault at one of three nodes.
#[derive(Clone, Copy)]
struct Fault {
    kind: FaultKind,
    node: u64,
    /// How long the cluster runs before the next writes.
    pause: Duration,
}

impl Fault {
    /// Derives all fields from one random byte, so that a fault shrinks as a single number.
    fn from_byte(byte: u8) -> Self {
        // The remainder by 3 selects the node, and the quotient the kind. One in four is a repair.
        let kind = match byte / 3 % 8 {
            0 => FaultKind::Isolate,
            1 => FaultKind::Silence,
            2 => FaultKind::CutOneLink,
            3 => FaultKind::LoseAnswers,
            4 => FaultKind::Promote,
            5 => FaultKind::Demote,
            _ => FaultKind::Heal,
        };
        Self {
            kind,
            node: u64::from(byte % 3) + 1,
            // Up to 2 s, which is four election timeouts.
            pause: Duration::from_millis(u64::from(byte) * 8),
        }
    }

    fn others(self) -> Vec<u64> {
        (1..=3).filter(|&other| other != self.node).collect()
    }

    async fn inject(self, cluster: &Cluster) {
        let board = &cluster.board;
        let node = cluster.node(self.node);
        let others = self.others();
        board.journal.add(|| Event::Fault(self.to_string()));
        match self.kind {
            FaultKind::Isolate => board.part(&[self.node], &others, Link::Cut),
            FaultKind::Silence => board.part(&[self.node], &others, Link::Silent),
            FaultKind::CutOneLink => board.part(&[self.node], &others[..1], Link::Cut),
            FaultKind::LoseAnswers => board.part(&[self.node], &others, Link::LosesAnswers),
            FaultKind::Promote => drop(timeout(ELECTION * 4, try_call(node.promote())).await),
            FaultKind::Demote => drop(timeout(ELECTION * 4, try_call(node.demote())).await),
            FaultKind::Heal => board.heal(),
        }
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let node = self.node;
        match self.kind {
            FaultKind::Isolate => write!(f, "node {node} is cut off"),
            FaultKind::Silence => write!(f, "node {node} is cut off, calls never end"),
            FaultKind::CutOneLink => write!(f, "the link {node}-{} is cut", self.others()[0]),
            FaultKind::LoseAnswers => write!(f, "node {node} loses answers, both ways"),
            FaultKind::Promote => write!(f, "promote() on node {node}"),
            FaultKind::Demote => write!(f, "demote() on node {node}"),
            FaultKind::Heal => write!(f, "all links are restored"),
        }
    }
}

impl fmt::Debug for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}, then {:?} pass", self.pause)
    }
}

/// Writes the next record on node `id`, and returns it if it is acknowledged.
async fn try_write(cluster: &Cluster, id: u64, text: String) -> Option<Write> {
    let journal = &cluster.board.journal;
    let node = cluster.node(id);
    let lsn = node.current_lsn().await.0 + 1;
    let write = Write { lsn, text };
    journal.add(|| Event::Write {
        node: id,
        write: write.clone(),
    });

    let call = node.replicate_sync(record(lsn, &write.text));
    let Ok(Ok(())) = timeout(WRITE_TIMEOUT, call).await else {
        return None;
    };
    journal.add(|| Event::Acknowledged {
        node: id,
        write: write.clone(),
    });
    Some(write)
}

/// Injects the faults, and tries a write on every node after each. Checks that acknowledged records
/// survive, and that no epoch has two primaries.
async fn survive(faults: &[Fault], journal: &Journal) -> Result<(), String> {
    let cluster = Cluster::three_with_journal(ReplicationMode::SemiSync, journal.clone()).await;
    let mut watch = Watch::default();
    let mut acknowledged = Vec::new();
    for (step, &fault) in (1..).zip(faults) {
        fault.inject(&cluster).await;
        watch.over(&cluster, fault.pause).await;
        for id in 1..=3 {
            acknowledged.extend(try_write(&cluster, id, format!("{step} on node {id}")).await);
        }
    }

    journal.add(|| Event::Fault("all links are restored".to_owned()));
    cluster.board.heal();
    watch.over(&cluster, ELECTION * 4).await;
    let primary = cluster.confirmed(&[1, 2, 3]).await;

    let log = texts(&cluster.node(primary)).await;
    for write in acknowledged {
        let Write { lsn, text } = &write;
        let held = log.get(*lsn as usize - 1);
        if held != Some(text) {
            journal.add(|| Event::Lost {
                node: primary,
                write: write.clone(),
                held: held.cloned(),
            });
            return Err(format!(
                "LSN {lsn} in the log of the last primary, node {primary}: got {held:?}, expected \
                 Some({text:?}). The record was acknowledged, so it must survive every failover \
                 (1.5). After the n-th fault, a client writes \"n on node k\" to each node k."
            ));
        }
    }
    Ok(())
}

fn run(faults: &[Fault], journal: &Journal) -> Result<(), String> {
    testbed::paused_runtime!().run(survive(faults, journal))
}

/// The broken rule and its picture, if these faults lose a record or give an epoch two primaries.
fn record_failure(faults: &[Fault]) -> Option<(String, Recording)> {
    let journal = Journal::recording();
    let broken = match catch_unwind(AssertUnwindSafe(|| run(faults, &journal))) {
        Ok(outcome) => outcome.err()?,
        // `Watch` panics at the second primary.
        Err(panic) => *panic.downcast::<String>().ok()?,
    };
    Some((broken, journal.picture()?))
}

/// Repeats a failed run without the faults that it does not need: shrinking keeps at least eight.
fn record_shortest_failure(faults: &[Fault]) -> Option<(String, Recording)> {
    let mut failure = record_failure(faults)?;
    let mut needed = faults.to_vec();
    for index in (0..faults.len()).rev() {
        let mut fewer = needed.clone();
        fewer.remove(index);
        if let Some(shorter) = record_failure(&fewer) {
            needed = fewer;
            failure = shorter;
        }
    }
    Some(failure)
}

#[test]
fn no_sequence_of_faults_loses_an_acknowledged_record() {
    let name = "no_sequence_of_faults_loses_an_acknowledged_record";
    let faults = vec((0u8..=u8::MAX).prop_map(Fault::from_byte), 8..24);
    testbed::property_with_picture(
        name,
        RUNS,
        faults,
        |faults| run(&faults, &Journal::default()),
        |faults| record_shortest_failure(faults),
    );
}
