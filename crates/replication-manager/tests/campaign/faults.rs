//! Injects faults into the network of the public tests, at each request and each answer.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::sync::{Arc, Mutex, MutexGuard, Weak};
use std::time::Duration;

use testbed::campaign::Fault::{Crash, Delay, Duplication, Loss, Partition};
use testbed::campaign::{Fault, Injection, Injector};
use testbed::{lock, ms};
use tokio::sync::watch;
use tokio::time::{Instant, timeout};

use crate::network::{Call, Fate, Faults, Kind, Network};

/// Only one in this many heartbeats and their answers can get a fault, or they would use up nearly
/// all faults.
const EXPOSED_HEARTBEAT: u32 = 13;
const UNTIL_THE_END: Duration = Duration::from_secs(3600);

/// Which of a node's links a partition cuts.
#[derive(Debug, Clone, Copy)]
enum Cut {
    All,
    Outgoing,
    Incoming,
    SomePeers,
}

/// The cuts to draw from. A complete one is twice as likely as each other kind.
const CUTS: [Cut; 5] = [
    Cut::All,
    Cut::All,
    Cut::Outgoing,
    Cut::Incoming,
    Cut::SomePeers,
];

#[derive(Default)]
pub struct State {
    /// Each node that has crashed, and the earliest time of its restart.
    pub down: BTreeMap<u64, Instant>,
    /// The nodes that have crashed, and have not caught up yet.
    pub failed: BTreeSet<u64>,
    /// Until when the link from one node to another loses all messages.
    cuts: BTreeMap<(u64, u64), Instant>,
    heartbeats: u32,
    have_faults_ended: bool,
}

pub struct RandomFaults {
    injector: Injector,
    network: Weak<Network>,
    /// The ids of all nodes, and of those that vote.
    pub ids: Vec<u64>,
    pub voters: Vec<u64>,
    began: Instant,
    state: Mutex<State>,
    is_released: watch::Sender<bool>,
}

impl RandomFaults {
    pub fn install(network: &Arc<Network>, injector: &Injector) -> Arc<Self> {
        let nodes = network.config.nodes.iter();
        let voters = nodes.clone().filter(|node| node.priority > 0);
        let faults = Arc::new(Self {
            injector: injector.clone(),
            network: Arc::downgrade(network),
            ids: nodes.map(|node| node.id.0).collect(),
            voters: voters.map(|node| node.id.0).collect(),
            began: Instant::now(),
            state: Mutex::default(),
            is_released: watch::Sender::new(false),
        });
        network.set_faults(faults.clone());
        faults
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    pub fn note(&self, line: impl Display) {
        let time = self.began.elapsed();
        self.injector.note(format_args!("{time:.3?}: {line}"));
    }

    /// Perhaps crashes one of the `nodes`, or cuts some of its links.
    pub fn disturb(&self, step: impl Display, nodes: &[u64]) {
        let Some(mut fault) = self.injector.at(step, &[Crash, Partition]) else {
            return;
        };
        let id = nodes[fault.below(nodes.len())];
        let end = Instant::now() + fault.lasting(ms(20), ms(3000)).unwrap_or(UNTIL_THE_END);
        if fault.fault == Partition {
            self.partition(id, end, &mut fault);
        } else if self.can_spare(id) {
            self.crash(id, end);
        }
    }

    fn partition(&self, id: u64, end: Instant, fault: &mut Injection) {
        let cut = CUTS[fault.below(CUTS.len())];
        let peer_mask = fault.below(1 << self.ids.len());
        self.note(format_args!("node {id} loses links: {cut:?}"));

        for (index, &other) in self.ids.iter().enumerate() {
            let outgoing = (id, other);
            let incoming = (other, id);
            let is_selected = peer_mask & (1 << index) != 0;
            let links = match cut {
                Cut::Outgoing => vec![outgoing],
                Cut::Incoming => vec![incoming],
                Cut::SomePeers if !is_selected => continue,
                Cut::SomePeers | Cut::All => vec![outgoing, incoming],
            };
            for link in links {
                self.state().cuts.insert(link, end);
            }
        }
    }

    fn crash(&self, id: u64, end: Instant) {
        if let Some(node) = self.network.upgrade().and_then(|network| network.crash(id)) {
            self.note(format_args!("node {id} crashes"));
            self.state().down.insert(id, end);
            self.state().failed.insert(id);
            tokio::spawn(async move { node.shutdown().await });
        }
    }

    /// Whether the voters that have not failed are a majority even without this node.
    fn can_spare(&self, id: u64) -> bool {
        let state = self.state();
        let is_left = |voter: &&u64| **voter != id && !state.failed.contains(voter);
        self.voters.iter().filter(is_left).count() > self.voters.len() / 2
    }

    /// Cuts all links of a node until the next [`end_faults`](Self::end_faults), if a majority is
    /// left. Returns whether it did so.
    pub fn cut_off(&self, id: u64) -> bool {
        if !self.can_spare(id) {
            return false;
        }
        self.note(format_args!("node {id} is cut off"));
        let end = Instant::now() + UNTIL_THE_END;
        for &other in &self.ids {
            let links = [(id, other), (other, id)];
            self.state().cuts.extend(links.map(|link| (link, end)));
        }
        true
    }

    /// Stops injecting faults and repairs all links. Crashed nodes stay down.
    pub fn end_faults(&self) {
        self.note("the faults end");
        self.injector.stop();
        let mut state = self.state();
        state.cuts.clear();
        state.have_faults_ended = true;
    }

    pub fn deliver_late_messages(&self) {
        self.note("the late messages arrive");
        self.is_released.send_replace(true);
    }

    fn is_cut(&self, from: u64, to: u64) -> bool {
        let end = self.state().cuts.get(&(from, to)).copied();
        end.is_some_and(|end| Instant::now() < end)
    }

    /// Draws one of the `possible` faults for a `part` of the call, with its delay.
    fn draw(&self, part: &str, call: Call, possible: &[Fault]) -> Option<(Fault, Duration)> {
        let Call { kind, from, to } = call;
        if kind == Kind::Heartbeat {
            let mut state = self.state();
            state.heartbeats += 1;
            if !state.heartbeats.is_multiple_of(EXPOSED_HEARTBEAT) {
                return None;
            }
        }
        let step = format!("{part} {kind:?} from node {from} to node {to}");
        let mut drawn = self.injector.at(step, possible)?;
        if drawn.fault == Loss {
            return Some((Loss, Duration::ZERO));
        }
        let delay = drawn.lasting(ms(5), ms(3000)).unwrap_or(UNTIL_THE_END);
        Some((drawn.fault, delay))
    }
}

#[async_trait::async_trait]
impl Faults for RandomFaults {
    fn fate(&self, call: Call) -> Fate {
        if self.is_cut(call.from, call.to) {
            return Fate::Lost;
        }
        match self.draw("the", call, &[Loss, Delay, Duplication]) {
            None => Fate::Prompt,
            Some((Loss, _)) => Fate::Error,
            Some((Delay, delay)) => Fate::Delayed(delay),
            Some((_, delay)) => Fate::Duplicated(delay),
        }
    }

    fn fate_of_answer(&self, call: Call, _: Fate) -> Fate {
        // Either node may fail before the answer is back.
        let Call { kind, from, to } = call;
        if kind != Kind::Heartbeat {
            let step = format!("after the {kind:?} from node {from} to node {to}");
            self.disturb(step, &[from, to]);
        }
        match self.draw("the answer to the", call, &[Loss, Delay]) {
            _ if self.is_cut(to, from) => Fate::AnswerLost,
            Some((Loss, _)) => Fate::AnswerLost,
            Some((_, delay)) => Fate::AnswerAfter(delay),
            None => Fate::Prompt,
        }
    }

    /// If the faults end meanwhile, the message waits for `deliver_late_messages`.
    async fn hold(&self, delay: Duration) {
        let mut is_released = self.is_released.subscribe();
        let _ = timeout(delay, is_released.wait_for(|&released| released)).await;
        if self.state().have_faults_ended {
            let _ = is_released.wait_for(|&released| released).await;
        }
    }
}
