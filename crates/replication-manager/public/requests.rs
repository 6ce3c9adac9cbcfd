//! One voter gets random requests, which may be late, repeated or out of order.
//!
//! A log is written as the epochs of its entries, such as `[1, 1, 3]`. Each record carries its
//! epoch as its timestamp, so that `records_from` shows it.

use std::collections::BTreeSet;
use std::sync::Arc;

use test_kit::Run;

use super::model::heartbeat;
use super::network::config;
use super::seeded::{for_seeds, wait};
use crate::{
    AppendRequest, BallotRequest, Epoch, LogEntry, Lsn, MockReplicationClient, NodeId, NodeRole,
    ReplicationManager, ReplicationMode, WalRecord,
};

/// The other voters. Ids may be any numbers.
const PEERS: [u64; 3] = [1, 0, u64::MAX];
/// The number of requests in a run. Each can raise the epoch by one.
const STEPS: u64 = 14;
/// Longer than the election timeout, so that the voter no longer knows a living primary.
const SILENCE_MS: u64 = 600;
/// Takes the place of the epoch in a record that the voter wrote without being elected.
const UNELECTED: u64 = 0;

fn primary_of(epoch: u64) -> u64 {
    PEERS[epoch as usize % PEERS.len()]
}

fn entry(lsn: u64, epoch: u64) -> LogEntry {
    let record = WalRecord {
        lsn: Lsn(lsn),
        data: vec![7],
        timestamp: epoch,
    };
    LogEntry {
        epoch: Epoch(epoch),
        record,
    }
}

struct Voter {
    node: ReplicationManager,
    /// The log of each epoch's primary, which continues a part of an earlier primary's log.
    primary_logs: Vec<Vec<u64>>,
    /// The epochs in which the node has voted, or has followed a primary.
    spent: BTreeSet<u64>,
}

impl Voter {
    async fn new(run: &Run) -> Self {
        let mut config = config(4, &[100, 90, 80, 70], ReplicationMode::Asynchronous);
        for (node, id) in config.nodes.iter_mut().zip(PEERS) {
            node.id = NodeId(id);
        }
        let node = ReplicationManager::with_client(config, Arc::new(MockReplicationClient::new()));
        let node = node.await.expect("the configuration is valid");

        let mut primary_logs = vec![Vec::new()];
        for epoch in 1..=STEPS {
            // Keep a prefix of one of the two previous logs, and add a few entries.
            let mut log = primary_logs[epoch.saturating_sub(run.draw(1..=2)) as usize].clone();
            log.truncate(run.draw(0..=4) as usize);
            log.extend(vec![epoch; run.draw(1..=4) as usize]);
            primary_logs.push(log);
        }
        Self {
            node,
            primary_logs,
            spent: BTreeSet::new(),
        }
    }

    async fn log(&self) -> Vec<u64> {
        let records = self.node.records_from(Lsn(1)).await;
        records.iter().map(|record| record.timestamp).collect()
    }

    /// The log without the records that the node wrote itself.
    async fn replicated_log(&self) -> Vec<u64> {
        let mut log = self.log().await;
        log.retain(|&epoch| epoch != UNELECTED);
        log
    }

    /// The node's epoch, or a newer one that it must have adopted.
    async fn epoch(&self) -> u64 {
        let reported = self.node.epoch().await.0;
        reported.max(self.spent.last().copied().unwrap_or(0))
    }

    /// Draws the node's epoch, or one next to it.
    async fn draw_epoch(&self, run: &Run) -> u64 {
        let now = self.epoch().await;
        run.pick(&[now.saturating_sub(1), now, now, now + 1])
            .clamp(1, STEPS)
    }

    /// Draws a part of a primary's log, from which an entry is sometimes missing.
    async fn draw_append(&self, run: &Run) -> AppendRequest {
        let epoch = self.draw_epoch(run).await;
        let log = &self.primary_logs[epoch as usize];
        let len = log.len() as u64;
        let prev = run.pick(&[0, run.draw(0..=len)]);
        let lsns = prev + 1..=run.draw(prev..=len);
        let mut entries: Vec<_> = lsns.map(|lsn| entry(lsn, log[lsn as usize - 1])).collect();
        if entries.len() > 1 && run.chance(15) {
            // Leave a gap before the last entry.
            entries.remove(entries.len() - 2);
        }
        let lsns: Vec<u64> = entries.iter().map(|entry| entry.record.lsn.0).collect();
        run.step(format!(
            "append of epoch {epoch}: LSNs {lsns:?} after {prev}, from {log:?}"
        ));
        AppendRequest {
            primary: NodeId(primary_of(epoch)),
            epoch: Epoch(epoch),
            prev_lsn: Lsn(prev),
            prev_epoch: Epoch(log[..prev as usize].last().copied().unwrap_or(0)),
            entries,
        }
    }

    /// Sends a random append, and checks the reply and the resulting log.
    async fn check_append(&mut self, run: &Run) {
        let request = self.draw_append(run).await;
        let epoch = request.epoch.0;
        let source = &self.primary_logs[epoch as usize];
        let prev = request.prev_lsn.0 as usize;
        let end = prev + request.entries.len();
        let has_gap = request
            .entries
            .iter()
            .any(|entry| entry.record.lsn.0 > end as u64);
        let own_epoch = self.epoch().await;
        let before = self.replicated_log().await;

        let reply = self.node.on_append(request).await;
        let after = self.log().await;
        assert_eq!(
            reply.accepted,
            epoch >= own_epoch && before.starts_with(&source[..prev]) && !has_gap,
            "a node in epoch {own_epoch} with the log {before:?} should accept an append exactly \
             if it is not older, matches the log, and leaves no gap (1.4, 1.6){run}"
        );

        if reply.accepted {
            self.spent.insert(epoch);
            let sent = &source[..end];
            let expected = if before.starts_with(sent) {
                &before
            } else {
                sent
            };
            assert_eq!(
                (&after[..], reply.lsn),
                (expected, Lsn(end as u64)),
                "the log {before:?} should be cut only where epochs differ, keep no unelected \
                 write (shown as 0), and be acknowledged up to the append's end (1.4, 1.5){run}"
            );
        } else {
            // A current primary's append may remove conflicting entries even if it is refused.
            let pairs = before.iter().zip(source);
            let common = pairs.take_while(|(own, sent)| own == sent).count();
            let kept = if epoch < own_epoch {
                &before
            } else {
                &before[..common]
            };
            assert!(
                after.starts_with(kept),
                "a refused append should leave {kept:?} in the log; got {after:?} (1.4){run}"
            );
        }
    }

    /// Asks for a vote, and checks that it is not a forbidden one. A refusal is always safe.
    async fn check_ballot(&mut self, run: &Run) {
        let own_epoch = self.epoch().await;
        let log = self.replicated_log().await;
        let own_last_epoch = log.last().copied().unwrap_or(0);
        let own_end = (own_last_epoch, log.len() as u64);
        let candidate = NodeId(run.pick(&PEERS));
        let mut epoch = self.draw_epoch(run).await;
        let mut last_epoch = run.draw(epoch.saturating_sub(2)..=epoch - 1);
        let last_lsn = Lsn(if last_epoch == 0 { 0 } else { run.draw(1..=5) });

        let is_granted = if run.chance(20) {
            // `vote` carries no epochs, and implies these two (1.7).
            epoch = own_epoch + 1;
            last_epoch = own_last_epoch;
            run.step(format!("vote({candidate:?}, {last_lsn:?})"));
            self.node.vote(candidate, last_lsn).await
        } else {
            let request = BallotRequest {
                candidate,
                epoch: Epoch(epoch),
                last_epoch: Epoch(last_epoch),
                last_lsn,
            };
            run.step(format!("{request:?}"));
            self.node.on_ballot(request).await.granted
        };

        if is_granted {
            run.step("the vote is granted");
            let is_first_vote = self.spent.insert(epoch);
            assert!(
                epoch >= own_epoch && is_first_vote,
                "the vote should be refused: the node has already voted in epoch {epoch}, \
                 followed its primary, or seen a newer epoch (1.7){run}"
            );
            assert!(
                // Logs are compared by their last epoch first, as these tuples are.
                (last_epoch, last_lsn.0) >= own_end,
                "the vote should be refused: the candidate is behind the log {log:?} (1.7){run}"
            );
        }
    }

    /// Does something that must neither cost the node a record nor give it another vote.
    async fn disturb(&mut self, run: &Run) {
        let before = self.replicated_log().await;
        match run.draw(1..=7) {
            1 | 2 => {
                let epoch = self.draw_epoch(run).await;
                let role = run.pick(&[NodeRole::Primary, NodeRole::Replica]);
                if role == NodeRole::Primary && epoch >= self.epoch().await {
                    self.spent.insert(epoch);
                }
                run.step(format!("heartbeat of a {role:?} in epoch {epoch}"));
                self.node
                    .on_heartbeat(heartbeat(primary_of(epoch), role, epoch))
                    .await;
            }
            3 => {
                wait(run, SILENCE_MS).await;
                run.step("promote() and replicate(), while no other node answers");
                let _ = self.node.promote().await;
                let lsn = self.node.current_lsn().await.0 + 1;
                let _ = self.node.replicate(entry(lsn, UNELECTED).record).await;
            }
            4 => {
                run.step("demote()");
                let _ = self.node.demote().await;
            }
            5 if !before.is_empty() => {
                run.step("apply() of the first record again");
                let _ = self.node.apply(entry(1, before[0]).record).await;
            }
            _ => wait(run, SILENCE_MS).await,
        }
        let after = self.replicated_log().await;
        assert_eq!(
            after, before,
            "only a conflicting append should remove records (1.4){run}"
        );
    }
}

/// Section 1.4, hint 2.
#[test_kit::test]
fn appends_in_any_order_remove_only_conflicting_records() {
    for_seeds(150, async |run| {
        let mut voter = Voter::new(run).await;
        for _ in 0..STEPS {
            match run.draw(1..=3) {
                1 => voter.disturb(run).await,
                _ => voter.check_append(run).await,
            }
        }
    });
}

/// Section 1.7, hint 1.
#[test_kit::test]
fn no_order_of_requests_yields_a_forbidden_vote() {
    for_seeds(300, async |run| {
        let mut voter = Voter::new(run).await;
        for _ in 0..STEPS {
            match run.draw(1..=7) {
                1 => voter.check_append(run).await,
                2..=4 => voter.disturb(run).await,
                _ => voter.check_ballot(run).await,
            }
        }
    });
}
