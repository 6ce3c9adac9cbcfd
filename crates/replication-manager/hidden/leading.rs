//! Compares started nodes under faults. Their peers never stand for election, so a node should lead
//! whenever a majority answers it.

use testbed::{Difference, Step, View};
use tokio::time::{Duration, Instant};

use super::nodes::{Mode, ReferenceNode, SYNCHRONOUS, Subject, SubmittedNode};
use super::reference::Lsn;
pub(super) use super::rounds::{Act, Call, Topic};
use super::rounds::{PEERS, VOTERS, calls};
use super::started_node::{HEARTBEAT, NODE, SYNC, StartedNode, Written, settings};

/// The longest time that counts as "at once".
const AT_ONCE: Duration = Duration::from_millis(10);
/// The handout asks for a primary within ten election timeouts.
const RECOVERY: Duration = Duration::from_secs(6);
/// The time within which a node must notice a failed peer, or the loss of its majority.
const DETECTION: Duration = Duration::from_millis(1100);

const NOT_PRIMARY: &str = "A primary that loses contact with a majority steps down. Its new \
                           writes and its waiting calls then return `NotPrimary`. (1.5, 1.9)";

/// When the lags are observed.
#[derive(PartialEq)]
enum Moment {
    AfterWrite,
    Settled,
}

impl<N: Subject> StartedNode<N> {
    fn play_round(&mut self, call: &Call, view: &mut View) {
        // Repair links and restart a peer, and let the cluster recover.
        self.repair_links(&call.links);
        if let Some(peer) = call.restarted {
            self.world
                .run(async |world| world.peers.restart(PEERS[peer]).await);
        }
        let old_epoch = self.shown().epoch;
        self.settle(RECOVERY);
        self.update_located();
        let had_majority = self.has_majority();
        self.observe(had_majority, old_epoch, view);

        // Break links, and write before the node can notice.
        self.set_links(&call.links);
        self.write(call.act, view);
        let old_epoch = self.shown().epoch;
        self.settle(DETECTION);
        self.update_located();
        self.observe(had_majority, old_epoch, view);
    }

    fn write(&mut self, act: Act, view: &mut View) {
        let (count, bytes) = match act {
            Act::Replicate { count, bytes } => (count, bytes),
            Act::ReplicateSync { bytes } => (1, bytes),
            Act::WaitForSync | Act::Misplaced { .. } => (1, 0),
            Act::Nothing => return,
        };
        for _ in 0..count {
            self.write_count += 1;
            let text = format!("{:0bytes$}", self.write_count);
            let now = self.world.run(async |_| Instant::now());
            for peer in PEERS {
                if !self.is_open(peer) {
                    self.behind_since.entry(peer).or_insert(now);
                }
            }

            let may_be_refused = self.topic == Topic::LagLimit && self.sends_late();
            let written = self.try_write(act, &text);
            let name = format!("the result of write {}", self.write_count);
            match self.topic {
                Topic::Writes => self.observe_waiting_write(act, &written, name, view),
                Topic::Lags | Topic::LagTimes => self.observe_lags(Moment::AfterWrite, view),
                Topic::LagLimit if may_be_refused => view.open(name),
                Topic::LagLimit => observe_lag_limit(&written, name, view),
                Topic::Logs => observe_async_write(&written, name, view),
                Topic::Failures | Topic::Quorum => {}
            }
        }
    }

    /// Records a waiting write. The essential rules use `View::holds`, which `Scope::Bounds`
    /// checks.
    fn observe_waiting_write(&self, act: Act, written: &Written, name: String, view: &mut View) {
        let needed = match (act, self.mode) {
            (Act::WaitForSync, _) | (_, SYNCHRONOUS) => VOTERS.len(),
            (Act::ReplicateSync { .. }, _) => 1,
            (_, Some(count)) => count as usize,
        };
        let is_ok = written.outcome.is_ok();
        // The handout does not say what `wait_for_sync` does on a replica, or for the empty log.
        let is_unspecified = act == Act::WaitForSync && (!written.was_elected || written.was_empty);

        // The call must not succeed too early.
        let rule = match act {
            Act::WaitForSync => {
                "`wait_for_sync` may return `Ok` only when all voting replicas hold the log up to \
                 that LSN. (1.5)"
            }
            _ if needed == VOTERS.len() => {
                "A `Synchronous` write may return `Ok` only when all voting replicas hold the \
                 record, including those that are down. (1.5)"
            }
            _ => {
                "A `SemiSync` write or a call of `replicate_sync` may return `Ok` only when a \
                 voting replica holds the record. An observer does not count. (1.5)"
            }
        };
        let is_held = is_unspecified || !is_ok || written.holders >= needed;
        let statement =
            format!("if the call returns Ok, {needed} of the voting replicas hold the record");
        view.holds(statement, is_held, rule);

        // It must succeed if enough replicas have acknowledged it.
        let can_succeed = act != Act::WaitForSync && self.open_voters() >= needed;
        // Without a majority, the lead may end before the node has sent the record.
        let is_race = can_succeed && needed > 0 && !self.has_majority();
        if can_succeed && !is_race && needed > 0 {
            let statement =
                format!("the write returns Ok if {needed} of the voting replicas acknowledge it");
            let rule = "A write must succeed as soon as the replicas that its mode requires have \
                        acknowledged it. It must not wait for any others. (1.5)";
            let is_acknowledged = written.was_elected && written.acknowledgements >= needed;
            view.holds(statement, is_ok || !is_acknowledged, rule);
        }

        let rule = "A call that waits must return `SyncTimeout` after `sync_timeout`, even if its \
                    calls to the replicas never end. (1.5)";
        let is_in_time = written.took <= SYNC + HEARTBEAT;
        view.holds("the call returns within sync_timeout", is_in_time, rule);

        if is_unspecified || is_race {
            view.open(name);
        } else {
            let rule = match written.error() {
                Some("NotPrimary") => NOT_PRIMARY,
                Some("SyncTimeout") => {
                    "A call that waits returns `SyncTimeout` if too few voting replicas \
                     acknowledge the record in time. Acknowledgements from before this primary's \
                     election do not count. (1.5)"
                }
                _ => {
                    "A call returns `Ok` as soon as the replicas that it waits for have \
                     acknowledged the record. (1.5)"
                }
            };
            view.text(name, written.text(), rule);
        }
    }

    /// Records the lags. A primary may send records at any time, so the lag of a reachable peer is
    /// compared only once the cluster has settled.
    fn observe_lags(&self, moment: Moment, view: &mut View) {
        let is_settled = moment == Moment::Settled;
        let is_known = |id: &u64| self.located.contains(id) && (is_settled || !self.is_open(*id));
        let now = self.world.run(async |_| Instant::now());
        for known in self.known().into_iter().filter(|known| is_known(&known.id)) {
            let id = known.id;
            if self.topic == Topic::Lags {
                let rule = "A replica's `lag_bytes` is the number of data bytes in the primary's \
                            log after that replica's `applied_lsn`. The primary must send every \
                            reachable replica the whole log, which brings the lag to 0. (1.6, \
                            1.11)";
                view.equal(format!("lag_bytes of node {id}"), known.lag_bytes, rule);
            } else if let Some(&since) = self.behind_since.get(&id) {
                let name = format!(
                    "lag_time of node {id} minus the time since the first write that it missed, \
                     in s,"
                );
                let error =
                    (known.lag_time.as_millis() as f64 - (now - since).as_millis() as f64) / 1000.0;
                let rule = "`lag_time` is how long a node has been behind, measured from the \
                            first write that it missed. (1.11)";
                view.near(name, error, HEARTBEAT.as_secs_f64(), rule);
            } else {
                let rule = "A node that answers gets the whole log, and its `lag_time` is zero \
                            once it has caught up. (1.6, 1.11)";
                view.equal(format!("lag_time of node {id}"), known.lag_time, rule);
            }
        }

        // A peer that does not answer lags at least as much as one that does.
        if self.topic == Topic::Lags
            && self.located.len() == PEERS.len()
            && PEERS.iter().any(is_known)
        {
            let highest = self.world.run(async |world| world.node.highest_lag().await);
            let rule = "`max_lag()` returns the highest `lag_bytes` of all other nodes, including \
                        observers. (1.11)";
            view.equal("max_lag()", highest, rule);
        }
    }

    /// Records the state that belongs to the topic, once the cluster has settled.
    fn observe(&self, had_majority: bool, old_epoch: u64, view: &mut View) {
        match self.topic {
            Topic::Quorum => self.observe_role(had_majority, old_epoch, view),
            Topic::Failures => self.observe_failures(view),
            Topic::Logs if self.has_majority() => self.observe_logs(view),
            Topic::Lags | Topic::LagTimes => self.observe_lags(Moment::Settled, view),
            Topic::Logs | Topic::Writes | Topic::LagLimit => {}
        }
    }

    fn observe_role(&self, had_majority: bool, old_epoch: u64, view: &mut View) {
        let shown = self.shown();

        let rule = if self.has_majority() {
            "While a majority of the voters answers, this node must be the elected primary. If it \
             has stepped down, it must stand for election again. (1.8)"
        } else {
            "A primary must step down when it has not heard from a majority of the voters for \
             `election_timeout`. (1.9)"
        };
        let role = format!("({}, {})", shown.role, shown.is_elected);
        view.text("(role(), is_confirmed())", role, rule);
        if !had_majority && !self.has_majority() {
            let rule = "A node must not start a new epoch unless a majority answers its \
                        heartbeats. Otherwise the newer epoch would later depose a healthy \
                        primary. (1.7)";
            view.equal(
                "whether epoch() is unchanged",
                old_epoch == shown.epoch,
                rule,
            );
        }
    }

    fn observe_failures(&self, view: &mut View) {
        let rule = "A running manager marks a node as `Failed` after `election_timeout` of \
                    silence, and as `Healthy` when it answers again. (1.10)";
        for id in PEERS {
            let name = format!("whether node {id} is Failed in replica_states()");
            view.equal(name, self.has_failed(id), rule);
        }
    }

    fn observe_logs(&self, view: &mut View) {
        for id in PEERS.into_iter().filter(|&id| self.is_open(id)) {
            let peer = self.world.peers.get(id).expect("the peer was made");
            let log = self.world.run(async |_| peer.records_from(Lsn(1)).await);
            let log = log
                .into_iter()
                .map(|record| String::from_utf8_lossy(&record.data).into_owned());
            let log: Vec<_> = log.collect();
            let rule = "The primary must send its whole log to every node that it can reach, \
                        including observers. (1.6)";
            view.equal(format!("the log of node {id}"), log, rule);
        }
    }
}

fn observe_lag_limit(written: &Written, name: String, view: &mut View) {
    let rule = match written.error() {
        Some("NotPrimary") => NOT_PRIMARY,
        Some("LagTooHigh") => {
            "An asynchronous write returns `LagTooHigh` if every voting replica lags by more than \
             `max_lag_bytes`, which is 6 here. (1.11)"
        }
        _ => {
            "A primary accepts an asynchronous write if at least one voting replica lags by no \
             more than `max_lag_bytes`, which is 6 here. (1.11)"
        }
    };
    view.text(name, written.text(), rule);
}

fn observe_async_write(written: &Written, name: String, view: &mut View) {
    let rule = match written.error() {
        Some("NotPrimary") => NOT_PRIMARY,
        _ => {
            "A primary accepts a record whose LSN is the next one in its log. Any other LSN gets \
             a `Wal` error. (1.6)"
        }
    };
    view.text(name, written.text(), rule);
    let rule = "An asynchronous write returns at once, without waiting for any replica. (1.6)";
    view.holds(
        "the write returns within 10 ms",
        written.took <= AT_ONCE,
        rule,
    );
}

impl<N: Subject> testbed::Side<Call> for StartedNode<N> {
    fn apply(&mut self, call: &Call, view: &mut View) {
        self.play_round(call, view);
    }
}

/// Which differences fail a comparison.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    Everything,
    /// Only violations of `View::holds`.
    Bounds,
}

/// Checks that the submission agrees with the reference on `topic`, in each of the `modes`.
#[track_caller]
pub(super) fn agree(name: &str, topic: Topic, modes: &[Mode], scope: Scope) {
    // Waiting writes are slow, because many of them run into their timeout.
    let sequences = match topic {
        Topic::Writes => 6,
        _ => 40,
    };
    for &mode in modes {
        let differs = move |calls: &[Call]| -> Result<(), Difference> {
            let mut reference = StartedNode::<ReferenceNode>::new(mode, topic);
            let mut submission = StartedNode::<SubmittedNode>::new(mode, topic);
            let compared = match scope {
                Scope::Everything => testbed::lockstep_with(calls, |call, expected, actual| {
                    // A primary that has not stepped down loses only the points for the quorum.
                    let is_overdue = !submission.has_majority() && submission.shown().is_elected;
                    if is_overdue && topic != Topic::Quorum {
                        return Step::Open;
                    }
                    reference.play_round(call, expected);
                    submission.play_round(call, actual);
                    Step::Compare
                }),
                Scope::Bounds => testbed::lockstep_bounds(calls, &mut reference, &mut submission),
            };
            compared.map_err(|Difference { after, message }| Difference {
                after,
                message: format!(
                    "{message}\n  {} Only node {NODE} is started, and the other nodes just answer \
                     it. At the start of each step, all links that the step does not name work \
                     again, and the cluster has time to recover. Then the step's faults begin, \
                     node {NODE} gets the calls, and more time passes.",
                    settings(mode, topic)
                ),
            })
        };
        let name = format!("{name} {mode:?}");
        testbed::compare(&name, sequences, move || calls(topic), differs);
    }
}
