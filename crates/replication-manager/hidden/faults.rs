//! Random sequences of faults, through which no acknowledged record may be lost.

use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};

use testbed::Recording;
use testbed::strategy::{Strategy, vec};
use tokio::time::Duration;

use super::Run as _;
use super::journal::{Event, Journal, Write};
use super::{Cluster, ELECTION, Link, Watch, record, texts};
use crate::ReplicationMode;

/// A fault of one node or link, and how long the cluster then runs on.
#[derive(Clone, Copy)]
struct Fault(u8);

impl Fault {
    fn node(self) -> u64 {
        u64::from(self.0 % 3) + 1
    }

    fn kind(self) -> u8 {
        self.0 / 3 % 8
    }

    fn time(self) -> Duration {
        Duration::from_millis(u64::from(self.0) * 8)
    }

    fn others(self) -> Vec<u64> {
        (1..=3).filter(|&other| other != self.node()).collect()
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (node, others) = (self.node(), self.others());
        match self.kind() {
            0 => write!(f, "node {node} is cut off"),
            1 => write!(f, "node {node} is cut off, calls never end"),
            2 => write!(f, "the link {node}-{} is cut", others[0]),
            3 => write!(f, "node {node} loses answers, both ways"),
            4 => write!(f, "promote() on node {node}"),
            5 => write!(f, "demote() on node {node}"),
            _ => write!(f, "all links are restored"),
        }
    }
}

impl fmt::Debug for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}, then {:?} pass", self.time())
    }
}

/// Runs these faults, with a write on each node after each. Acknowledged records must stay, and an
/// epoch must have at most one primary.
async fn survive(faults: &[Fault], journal: &Journal) -> Result<(), String> {
    let cluster = Cluster::three_with_journal(ReplicationMode::SemiSync, journal.clone()).await;
    let mut watch = Watch::default();
    let mut acknowledged = Vec::new();
    for (step, &fault) in (1..).zip(faults) {
        let (id, others) = (fault.node(), fault.others());
        let node = cluster.node(id);
        journal.add(|| Event::Fault(fault.to_string()));
        match fault.kind() {
            0 => cluster.board.part(&[id], &others, Link::Cut),
            1 => cluster.board.part(&[id], &others, Link::Silent),
            2 => cluster.board.part(&[id], &others[..1], Link::Cut),
            3 => cluster.board.part(&[id], &others, Link::LosesAnswers),
            4 => drop(tokio::time::timeout(ELECTION * 4, node.promote()).await),
            5 => drop(tokio::time::timeout(ELECTION * 4, node.demote()).await),
            _ => cluster.board.heal(),
        }
        watch.over(&cluster, fault.time()).await;
        for id in 1..=3 {
            let node = cluster.node(id);
            let text = format!("{step} on node {id}");
            let lsn = node.current_lsn().await.0 + 1;
            let write = Write { lsn, text };
            journal.add(|| Event::Write {
                node: id,
                write: write.clone(),
            });
            let outcome = node.replicate_sync(record(lsn, &write.text));
            let outcome = tokio::time::timeout(Duration::from_millis(100), outcome).await;
            if matches!(outcome, Ok(Ok(()))) {
                journal.add(|| Event::Acknowledged {
                    node: id,
                    write: write.clone(),
                });
                acknowledged.push(write);
            }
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
                 Some({text:?}). The record was acknowledged, so it must survive every failover (1.5). After the \
                 n-th fault, a client writes \"n on node k\" to each node k."
            ));
        }
    }
    Ok(())
}

fn run(faults: &[Fault], journal: &Journal) -> Result<(), String> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .start_paused(true)
        .build();
    runtime
        .map_err(|error| error.to_string())?
        .run(survive(faults, journal))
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
    for place in (0..faults.len()).rev() {
        let mut fewer = needed.clone();
        fewer.remove(place);
        if let Some(shorter) = record_failure(&fewer) {
            (needed, failure) = (fewer, shorter);
        }
    }
    Some(failure)
}

#[test]
fn no_sequence_of_faults_loses_an_acknowledged_record() {
    let name = "no_sequence_of_faults_loses_an_acknowledged_record";
    let faults = vec((0u8..=u8::MAX).prop_map(Fault), 8..24);
    testbed::property_with_picture(
        name,
        24,
        faults,
        |faults| run(&faults, &Journal::default()),
        |faults| record_shortest_failure(faults),
    );
}
