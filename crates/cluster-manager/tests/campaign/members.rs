//! A manager whose members send heartbeats over a bad network, crash, leave and join again.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use cluster_manager::{
    ClusterConfig, ClusterManager, HealthProbes, NodeId, NodeInfo, NodeState, ShardId, ShardMove,
};
use testbed::Random;
use testbed::campaign::{Fault, Injector};

/// Time passes in rounds of one heartbeat interval.
const FAULTS_END: u32 = 12;
/// Enough for a detector that has learnt the longest interval of a run to notice a silence.
const ROUNDS_TO_NOTICE: u32 = 100;

pub fn run(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let config = random_config(&mut random);
    let interval = config.heartbeat_interval;
    let ids: Vec<_> = (1..=2 + random.below(5) as u64).map(NodeId).collect();
    let mut run = Run {
        faults,
        random,
        interval,
        observer: Observer::new(config),
        absent: ids.iter().map(|&id| (id, 0)).collect(),
        arrivals: BTreeMap::new(),
    };

    let start = Instant::now();
    for round in 0..=FAULTS_END + 2 {
        let now = start + interval * round;
        if round == FAULTS_END {
            faults.stop();
        }
        for &id in &ids {
            run.step(id, round, now)?;
        }
        for id in run.arrivals.remove(&round).unwrap_or_default() {
            run.observer.heartbeat(id, now)?;
        }
        run.observer
            .call(|manager| manager.check_members(now + interval / 2))?;
    }

    let mut running = ids;
    running.retain(|id| !run.absent.contains_key(id));
    let end = start + interval * (FAULTS_END + ROUNDS_TO_NOTICE);
    check_recovery(&mut run.observer, &running, end)
}

fn random_config(random: &mut Random) -> ClusterConfig {
    let mut config = ClusterConfig::default();
    if random.below(3) > 0 {
        config.heartbeat_interval = Duration::from_millis(130 + random.below(5_000) as u64);
        config.phi_threshold = [1.0, 3.5, 8.0, 16.0][random.below(4)];
        config.num_shards = [1, 2, 5, 12, 13, 101][random.below(6)];
    }
    config
}

/// Checks that exactly the `running` members serve, long after the last fault.
fn check_recovery(observer: &mut Observer, running: &[NodeId], end: Instant) -> Result<(), String> {
    for &id in running {
        observer.report(
            id,
            HealthProbes {
                liveness: true,
                readiness: true,
            },
        )?;
        observer.heartbeat(id, end)?;
    }
    observer.call(|manager| manager.check_members(end))?;

    let serving = observer.manager.serving();
    if serving != running {
        return Err(format!(
            "long after the last fault, serving() is {serving:?}, expected the running members \
             {running:?} (1.6)"
        ));
    }
    Ok(())
}

struct Run<'a> {
    faults: &'a Injector,
    random: Random,
    interval: Duration,
    observer: Observer,
    /// The nodes that are not running, each with the round in which it joins.
    absent: BTreeMap<NodeId, u32>,
    /// The senders of the heartbeats that arrive in each round.
    arrivals: BTreeMap<u32, Vec<NodeId>>,
}

impl Run<'_> {
    /// Lets a node join, leave or send its heartbeat.
    fn step(&mut self, id: NodeId, round: u32, now: Instant) -> Result<(), String> {
        if let Some(&joins_in) = self.absent.get(&id) {
            if joins_in <= round {
                self.absent.remove(&id);
                self.observer.join(id, now)?;
            }
            return Ok(());
        }

        if round < FAULTS_END && self.random.below(12) == 0 {
            let absence = 1 + self.random.below(FAULTS_END as usize) as u32;
            self.absent.insert(id, round + absence);
            return self.observer.leave(id);
        }

        if self.random.below(8) == 0 {
            let probes = HealthProbes {
                liveness: self.random.below(3) > 0,
                readiness: self.random.below(3) > 0,
            };
            self.observer.report(id, probes)?;
        }
        self.send_heartbeat(id, round);
        Ok(())
    }

    fn send_heartbeat(&mut self, id: NodeId, round: u32) {
        let mut arrive_in = |round| self.arrivals.entry(round).or_default().push(id);
        let possible = [Fault::Loss, Fault::Delay, Fault::Duplication, Fault::Crash];
        let step = format!("the heartbeat of node {}", id.0);
        let Some(mut injection) = self.faults.at(step, &possible) else {
            return arrive_in(round);
        };

        let lasting = injection.lasting(self.interval, self.interval * 6);
        let end = lasting.map_or(u32::MAX, |time| {
            round + time.div_duration_f32(self.interval) as u32
        });
        match injection.fault {
            Fault::Delay => arrive_in(end.min(FAULTS_END)),
            Fault::Duplication => {
                arrive_in(round);
                arrive_in(end.min(FAULTS_END));
            }
            Fault::Crash => {
                self.absent.insert(id, end);
            }
            _ => {}
        }
    }
}

/// Checks the guarantees after each call.
struct Observer {
    manager: ClusterManager,
    num_shards: usize,
    owners: BTreeMap<ShardId, NodeId>,
    left: BTreeSet<NodeId>,
    /// The members whose latest probes say that they are not alive or not ready.
    unfit: BTreeSet<NodeId>,
}

impl Observer {
    fn new(config: ClusterConfig) -> Self {
        Self {
            num_shards: config.num_shards as usize,
            manager: ClusterManager::new(config),
            owners: BTreeMap::new(),
            left: BTreeSet::new(),
            unfit: BTreeSet::new(),
        }
    }

    fn join(&mut self, id: NodeId, now: Instant) -> Result<(), String> {
        self.left.remove(&id);
        self.unfit.remove(&id);
        self.call(|manager| manager.join(id, "127.0.0.1:1", now))
    }

    fn leave(&mut self, id: NodeId) -> Result<(), String> {
        self.left.insert(id);
        self.call(|manager| manager.leave(id).expect("it has joined"))
    }

    fn heartbeat(&mut self, id: NodeId, now: Instant) -> Result<(), String> {
        self.call(|manager| manager.on_heartbeat(id, now).expect("it has joined"))
    }

    fn report(&mut self, id: NodeId, probes: HealthProbes) -> Result<(), String> {
        if probes.liveness && probes.readiness {
            self.unfit.remove(&id);
        } else {
            self.unfit.insert(id);
        }
        self.call(|manager| {
            manager.on_probes(id, probes).expect("it has joined");
            Vec::new()
        })
    }

    fn call(&mut self, call: impl FnOnce(&ClusterManager) -> Vec<ShardMove>) -> Result<(), String> {
        let moves = call(&self.manager);

        let mut healthy = Vec::new();
        let mut shares = Vec::new();
        let mut owners = BTreeMap::new();
        for NodeInfo { id, state, .. } in self.manager.members() {
            if (state == NodeState::Left) != self.left.contains(&id) {
                return Err(format!(
                    "{id:?} is {state:?}, expected `Left` exactly from `leave` to `join` (1.6)"
                ));
            }
            let shards = self.manager.shards_of(id);
            if state == NodeState::Healthy {
                healthy.push(id);
                shares.push(shards.len());
            }
            owners.extend(shards.into_iter().map(|shard| (shard, id)));
        }
        shares.sort_unstable();

        self.check_lists(&healthy)?;
        self.check_shares(&shares)?;
        self.check_fewest_moves(&moves, &healthy, &shares)?;
        self.check_moves(moves, &owners)?;
        self.owners = owners;
        Ok(())
    }

    fn check_lists(&self, healthy: &[NodeId]) -> Result<(), String> {
        let published = self.manager.subscribe().borrow().clone();
        let serving = self.manager.serving();
        let mut fit = healthy.to_vec();
        fit.retain(|id| !self.unfit.contains(id));
        if published != healthy || serving != fit {
            return Err(format!(
                "subscribers see {published:?} and serving() is {serving:?}, expected {healthy:?} \
                 and {fit:?} (1.6)"
            ));
        }
        Ok(())
    }

    /// `shares` holds the shard counts of the healthy members, in ascending order.
    fn check_shares(&self, shares: &[usize]) -> Result<(), String> {
        if let (Some(least), Some(most)) = (shares.first(), shares.last())
            && (most - least > 1 || shares.iter().sum::<usize>() != self.num_shards)
        {
            return Err(format!(
                "the healthy members own {shares:?} shards, expected all {} in equal shares (1.6)",
                self.num_shards
            ));
        }
        Ok(())
    }

    /// Checks that the `moves` lead from the previous owners to the new `owners`.
    fn check_moves(
        &self,
        mut moves: Vec<ShardMove>,
        owners: &BTreeMap<ShardId, NodeId>,
    ) -> Result<(), String> {
        let changes = self.owners.iter().filter_map(|(&shard, &from)| {
            let to = *owners.get(&shard)?;
            (from != to).then_some(ShardMove { shard, from, to })
        });
        let changes: Vec<_> = changes.collect();
        moves.sort_by_key(|it| it.shard);
        if moves != changes || owners.len() != self.num_shards {
            return Err(format!(
                "a call returned {moves:?} and left the owners {owners:?}, expected {changes:?} \
                 and an owner for each shard (1.5)"
            ));
        }
        Ok(())
    }

    fn check_fewest_moves(
        &self,
        moves: &[ShardMove],
        healthy: &[NodeId],
        shares: &[usize],
    ) -> Result<(), String> {
        // The members that had the most shards keep the larger shares.
        let owned = |id: &NodeId| self.owners.values().filter(|owner| *owner == id).count();
        let mut before: Vec<_> = healthy.iter().map(owned).collect();
        before.sort_unstable();
        let kept: usize = before
            .iter()
            .zip(shares)
            .map(|(old, new)| old.min(new))
            .sum();
        let fewest = if healthy.is_empty() {
            0
        } else {
            self.owners.len() - kept
        };
        if moves.len() != fewest {
            return Err(format!(
                "a call returned {moves:?}, expected only {fewest} moves (1.5)"
            ));
        }
        Ok(())
    }
}
