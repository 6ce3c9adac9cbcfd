//! Chooses the faults of each run, among those that the `Sim` allows.

use std::fmt;

use testbed::sim::{NodeId, Settings};

use crate::cut::name_nodes;

/// In one round, each node is killed alone, and then all are killed at once. The busiest node is cut
/// off three times.
const ROUNDS: usize = 3;
/// A fault needs about this many requests around it to have a visible effect.
pub(crate) const REQUESTS_PER_FAULT: usize = 12;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Fault {
    /// The nodes are killed at once, and then restarted.
    Crash(Vec<NodeId>),
    /// The node is killed, and stays down.
    Stop(NodeId),
    /// The nodes are cut off from the others for a while.
    Cut(Vec<NodeId>),
    /// The node that has lately sent the most messages is cut off. That is usually the leader,
    /// which cuts in a fixed order can keep missing, because a node that rejoins often takes over.
    CutBusiest(Clients),
}

/// What the clients do during a cut.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Clients {
    /// They send any request to either side, and their retries cross the cut.
    Roam,
    /// They stay on their side, and those of the node that is cut off begin by only reading. A
    /// leader that holds an unfinished write often stops answering reads, which would hide that
    /// they are stale.
    Stay,
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Crash(ids) => write!(f, "kill {}", name_nodes(ids)),
            Self::Stop(id) => write!(f, "kill node {id} for good"),
            Self::Cut(ids) => write!(f, "cut off {}", name_nodes(ids)),
            Self::CutBusiest(Clients::Roam) => write!(f, "cut off the busiest node"),
            Self::CutBusiest(Clients::Stay) => {
                write!(f, "cut off the busiest node and its clients")
            }
        }
    }
}

/// Returns the faults of each run.
pub(crate) fn plan(settings: &Settings, nodes: u64) -> Vec<Vec<Fault>> {
    let per_run = (settings.max_requests / REQUESTS_PER_FAULT).max(1);
    let crashable = &settings.crashable;

    let mut kills = Vec::new();
    for _ in 0..ROUNDS {
        if settings.max_stopped.is_some() {
            kills.extend(crashable.iter().map(|id| Fault::Stop(*id)));
        } else if !crashable.is_empty() {
            kills.extend(crashable.iter().map(|id| Fault::Crash(vec![*id])));
            kills.push(Fault::Crash(crashable.clone()));
        }
    }

    let mut cuts = Vec::new();
    if settings.allows_partitions {
        let round = [Clients::Stay, Clients::Roam, Clients::Stay].map(Fault::CutBusiest);
        for _ in 0..ROUNDS {
            cuts.extend(round.clone());
        }
        for first in 0..nodes {
            let minority = (first..first + nodes / 2).map(|index| index % nodes + 1);
            cuts.push(Fault::Cut(minority.collect()));
        }
    }

    // No node can stop twice in a run, and one has to be left to answer.
    let kills_per_run = match settings.max_stopped {
        Some(max) => max.min(crashable.len()).min(nodes as usize - 1),
        None => per_run,
    };
    let mut runs = Vec::new();
    if kills_per_run > 0 {
        runs.extend(kills.chunks(kills_per_run.min(per_run)).map(Vec::from));
    }
    runs.extend(cuts.chunks(per_run).map(Vec::from));
    if runs.is_empty() {
        runs.resize(ROUNDS, Vec::new());
    }
    runs
}

#[cfg(test)]
mod tests {
    use testbed::sim::{Fault as Kind, Io, NodeId, RequestId, Service, Sim};

    use super::{Fault, plan};

    struct Idle;

    impl Service for Idle {
        type Request = ();
        type Response = ();
        type Message = ();
        type Timer = ();
        type Record = ();

        fn on_request(&mut self, _: RequestId, (): (), _: &mut Io<'_, Self>) {}
        fn on_message(&mut self, _: NodeId, (): (), _: &mut Io<'_, Self>) {}
    }

    #[test]
    fn a_run_has_only_the_faults_that_the_sim_allows() {
        let sim = |kind| Sim::new(3, |_| Idle).faults([kind]).never_crash(1);
        let crash = |ids: &[NodeId]| Fault::Crash(ids.to_vec());
        let stop = Fault::Stop;
        for (sim, round) in [
            (sim(Kind::Delay).crash_stop(1), vec![vec![]]),
            (sim(Kind::Crash).crash_stop(0), vec![vec![]]),
            (
                sim(Kind::Crash),
                vec![vec![crash(&[2]), crash(&[3]), crash(&[2, 3])]],
            ),
            (
                sim(Kind::Crash).crash_stop(1),
                vec![vec![stop(2)], vec![stop(3)]],
            ),
            (sim(Kind::Crash).crash_stop(3), vec![vec![stop(2), stop(3)]]),
        ] {
            assert_eq!(plan(&sim.settings(), 3), [&round[..]; 3].concat());
        }

        let is_cut = |fault: &Fault| matches!(fault, Fault::Cut(_) | Fault::CutBusiest(_));
        let faults = plan(&sim(Kind::Partition).settings(), 3).concat();
        assert!(
            !faults.is_empty() && faults.iter().all(is_cut),
            "{faults:?}"
        );
    }
}
