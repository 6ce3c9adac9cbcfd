//! Drives one side of the comparison in `leading`: a started node, its peers and their links.

use std::collections::{BTreeMap, BTreeSet};

use tokio::time::{Duration, Instant, sleep, timeout};

use super::nodes::{Known, Mode, Settings, Shown, Subject, Way, World, entry, result_text};
use super::reference::Lsn;
use super::rounds::{Act, OBSERVER, PEERS, Topic, VOTERS};
use super::try_call;

/// The node that is compared.
pub(super) const NODE: u64 = 5;

pub(super) const HEARTBEAT: Duration = Duration::from_millis(200);
const ELECTION: Duration = Duration::from_millis(600);
pub(super) const SYNC: Duration = Duration::from_secs(3);
/// `max_lag_bytes` in the comparison of lags.
const MAX_LAG: u64 = 6;

/// How often a state that may not last is looked for within one heartbeat interval.
const POLLS_PER_HEARTBEAT: u32 = 20;
/// The pause after each write.
const WRITE_INTERVAL: Duration = Duration::from_millis(20);

/// The outcome of a write, and the state in which it was made.
pub(super) struct Written {
    pub(super) outcome: Result<(), String>,
    pub(super) took: Duration,
    pub(super) was_elected: bool,
    pub(super) was_empty: bool,
    /// How many voting peers have the record.
    pub(super) holders: usize,
    /// How many of those could also answer.
    pub(super) acknowledgements: usize,
}

impl Written {
    pub(super) fn error(&self) -> Option<&str> {
        self.outcome.as_ref().err().map(String::as_str)
    }

    pub(super) fn text(&self) -> String {
        result_text(self.outcome.clone().map(|()| "()".to_owned()))
    }
}

/// One side of the comparison: a node, its peers, and the faults between them.
pub(super) struct StartedNode<N> {
    pub(super) world: World<N>,
    links: Vec<Way>,
    pub(super) mode: Mode,
    pub(super) topic: Topic,
    /// The peers whose position the node has learned in its present lead.
    pub(super) located: BTreeSet<u64>,
    /// When each peer that does not answer missed its first write.
    pub(super) behind_since: BTreeMap<u64, Instant>,
    pub(super) write_count: usize,
}

pub(super) fn settings(mode: Mode, topic: Topic) -> Settings {
    let voters = VOTERS.into_iter().zip([80, 80, 70]);
    Settings {
        id: NODE,
        nodes: voters.chain([(OBSERVER, 0), (NODE, 100)]).collect(),
        voters_to_wait_for: mode,
        heartbeat: HEARTBEAT,
        election: ELECTION,
        sync: SYNC,
        max_lag_bytes: if topic == Topic::LagLimit {
            MAX_LAG
        } else {
            1 << 20
        },
    }
}

impl<N: Subject> StartedNode<N> {
    pub(super) fn new(mode: Mode, topic: Topic) -> Self {
        let side = Self {
            world: World::new(&settings(mode, topic), &PEERS),
            links: vec![Way::Open; PEERS.len()],
            mode,
            topic,
            located: BTreeSet::new(),
            behind_since: BTreeMap::new(),
            write_count: 0,
        };
        side.world.run(async |world| {
            // If this fails, the first write reports it.
            let _ = world.node.start_node().await;
        });
        side
    }

    pub(super) fn open_voters(&self) -> usize {
        let voters = &self.links[..VOTERS.len()];
        voters.iter().filter(|&&way| way == Way::Open).count()
    }

    pub(super) fn has_majority(&self) -> bool {
        1 + self.open_voters() > VOTERS.len().div_ceil(2)
    }

    pub(super) fn is_open(&self, id: u64) -> bool {
        let mut links = PEERS.iter().zip(&self.links);
        links.any(|(&peer, way)| peer == id && *way == Way::Open)
    }

    /// Waits up to `limit` for the node to react to the state of its links.
    pub(super) fn settle(&self, limit: Duration) {
        self.world.run(async |world| {
            let start = Instant::now();
            if try_call(world.node.knows()).await.is_none() {
                // Without `replica_states`, there is no telling when the node has reacted.
                sleep(limit).await;
            }
            while start.elapsed() < limit && !self.is_settled(world).await {
                sleep(HEARTBEAT / 4).await;
            }
            sleep(HEARTBEAT / 4).await;
        });
    }

    /// Whether the node's role, its view of the peers, and their logs all match the links.
    async fn is_settled(&self, World { node, peers, .. }: &World<N>) -> bool {
        let shown = node.shows().await;
        if shown.is_elected != self.has_majority() {
            return false;
        }
        for known in node.knows().await {
            let is_open = self.is_open(known.id);
            let is_right = if is_open {
                known.is_healthy
            } else {
                known.has_failed
            };
            if !is_right {
                return false;
            }
            let log = match peers.get(known.id) {
                Some(peer) if is_open && shown.is_elected => peer.current_lsn().await.0,
                _ => continue,
            };
            if log != shown.log.len() as u64 || known.applied != log {
                return false;
            }
        }
        true
    }

    pub(super) fn set_links(&mut self, links: &[Way]) {
        self.links = links.to_vec();
        for (&peer, &way) in PEERS.iter().zip(links) {
            self.world.peers.set(peer, way);
        }
    }

    /// Opens the links that are open in `links`, and leaves the others as they are.
    pub(super) fn repair_links(&mut self, links: &[Way]) {
        for (index, &way) in links.iter().enumerate() {
            if way == Way::Open {
                self.links[index] = way;
                self.world.peers.set(PEERS[index], way);
            }
        }
    }

    pub(super) fn shown(&self) -> Shown {
        self.world.run(async |world| world.node.shows().await)
    }

    pub(super) fn known(&self) -> Vec<Known> {
        self.world.run(async |world| world.node.knows().await)
    }

    /// Records the peers whose position the node must have learned by now.
    pub(super) fn update_located(&mut self) {
        if !self.has_majority() {
            self.located.clear();
            return;
        }
        let open = PEERS.into_iter().filter(|&id| self.is_open(id));
        let open: Vec<u64> = open.collect();
        self.behind_since.retain(|id, _| !open.contains(id));
        self.located.extend(open);
    }

    /// Whether voters answer, but the node has not yet sent them enough to keep their lag within
    /// the limit.
    pub(super) fn sends_late(&self) -> bool {
        let known = self.known();
        let mut answering = known
            .iter()
            .filter(|known| known.id != OBSERVER && self.is_open(known.id));
        self.open_voters() > 0 && answering.all(|known| known.lag_bytes > MAX_LAG)
    }

    /// Makes one call, and counts the voters that hold its record when it returns.
    pub(super) fn try_write(&self, act: Act, text: &str) -> Written {
        self.world.run(async |World { node, peers, .. }| {
            let shown = node.shows().await;
            let last = shown.log.len() as u64;
            let (lsn, waits) = match act {
                Act::Misplaced { ahead } => (last + ahead, false),
                _ => (last + 1, matches!(act, Act::ReplicateSync { .. })),
            };
            let start = Instant::now();
            let outcome = timeout(SYNC * 2, async {
                match act {
                    Act::WaitForSync => node.wait_for(last).await,
                    _ => node.write(entry(0, lsn, text), waits).await,
                }
            });
            let outcome = outcome
                .await
                .unwrap_or(Err("no result within twice the sync_timeout".to_owned()));
            let took = start.elapsed();

            let mut holders = 0;
            let mut acknowledgements = 0;
            for id in VOTERS {
                let peer = peers.get(id).expect("the peer was made");
                let records = peer.records_from(Lsn(last)).await;
                let is_held = match act {
                    Act::WaitForSync => last == 0 || !records.is_empty(),
                    _ => records.iter().any(|record| record.data == text.as_bytes()),
                };
                holders += usize::from(is_held);
                acknowledgements += usize::from(is_held && self.is_open(id));
            }
            sleep(WRITE_INTERVAL).await;
            Written {
                outcome,
                took,
                was_elected: shown.is_elected,
                was_empty: last == 0,
                holders,
                acknowledgements,
            }
        })
    }

    /// Whether the node shows the peer as `Failed`. A call that fails may change that until the
    /// next failure detection.
    pub(super) fn has_failed(&self, id: u64) -> bool {
        let has_failed = || {
            self.known()
                .iter()
                .any(|known| known.id == id && known.has_failed)
        };
        if self.is_open(id) {
            return has_failed();
        }
        for _ in 0..POLLS_PER_HEARTBEAT {
            if has_failed() {
                return true;
            }
            self.world
                .run(async |_| sleep(HEARTBEAT / POLLS_PER_HEARTBEAT).await);
        }
        has_failed()
    }
}
