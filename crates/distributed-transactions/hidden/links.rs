//! The participants and the log that a coordinator is given: each passes its calls on to the
//! network.

use std::sync::Arc;

use super::fate::Request;
use super::network::Network;
use crate::{Participant, ParticipantVote, Reply, TransactionLog, TwoPCPhase, TwoPhaseCoordinator};

struct Link {
    network: Arc<Network>,
    to: usize,
}

impl Link {
    fn send(&self, txn: &str, request: Request) -> impl Future<Output = Option<bool>> + use<> {
        self.network.clone().send(self.to, txn.to_owned(), request)
    }
}

impl Participant for Link {
    fn prepare(&self, txn: &str) -> Reply<ParticipantVote> {
        let reply = self.send(txn, Request::Prepare);
        Box::pin(async {
            let is_yes = reply.await?;
            Some(if is_yes {
                ParticipantVote::VoteCommit
            } else {
                ParticipantVote::VoteAbort
            })
        })
    }

    fn commit(&self, txn: &str) -> Reply<()> {
        let reply = self.send(txn, Request::Commit);
        Box::pin(async { reply.await.map(|_| ()) })
    }

    fn abort(&self, txn: &str) -> Reply<()> {
        let reply = self.send(txn, Request::Abort);
        Box::pin(async { reply.await.map(|_| ()) })
    }
}

struct Disk(Arc<Network>);

impl TransactionLog for Disk {
    fn log_phase(&self, txn: &str, phase: TwoPCPhase) -> bool {
        self.0.log(txn, phase)
    }

    fn records(&self) -> Vec<(String, TwoPCPhase)> {
        self.0.records()
    }
}

pub(super) fn coordinator(network: &Arc<Network>) -> TwoPhaseCoordinator {
    let link = |to| {
        let network = network.clone();
        Arc::new(Link { network, to }) as Arc<dyn Participant>
    };
    let participants = (0..network.participants).map(link).collect();
    let log = Arc::new(Disk(network.clone()));
    TwoPhaseCoordinator::new(participants, network.timeout, log)
}
