// Included once for the submission and once for the reference. `api` names the crate under test.

use super::{Answer, Input, Message, Node};
use api::{ElectionMessage, LeaderElection, LeaderElectionAlgorithm, NodeId};

#[derive(Clone)]
pub struct Elector(LeaderElection);

impl Node for Elector {
    fn new(id: u64, is_ring: bool) -> Self {
        let algorithm = if is_ring {
            LeaderElectionAlgorithm::Ring
        } else {
            LeaderElectionAlgorithm::Bully
        };
        Self(LeaderElection::new(NodeId(id), algorithm))
    }

    fn handle(&mut self, input: &Input) -> Answer {
        let messages = match input {
            Input::Peers(peers) => {
                let peers: Vec<NodeId> = peers.iter().copied().map(NodeId).collect();
                self.0 = self.0.clone().with_peers(&peers);
                Vec::new()
            }
            Input::Start => self.0.start_election(),
            Input::Timeout => self.0.on_timeout(),
            Input::Message { from, message } => {
                self.0.handle_message(NodeId(*from), to_api(message))?
            }
        };
        let messages = messages
            .into_iter()
            .map(|(to, message)| (to.0, from_api(message)));
        let mut messages: Vec<_> = messages.collect();
        messages.sort();
        messages.dedup();
        Some(messages)
    }

    fn leader(&self) -> (Option<u64>, bool) {
        (self.0.leader().map(|leader| leader.0), self.0.is_leader())
    }
}

fn to_api(message: &Message) -> ElectionMessage {
    match message {
        Message::Election { from } => ElectionMessage::Election {
            from: NodeId(*from),
        },
        Message::Ok { from } => ElectionMessage::Ok {
            from: NodeId(*from),
        },
        Message::Coordinator { leader } => ElectionMessage::Coordinator {
            leader: NodeId(*leader),
        },
        Message::Token { candidates } => ElectionMessage::Token {
            candidates: candidates.iter().copied().map(NodeId).collect(),
        },
        Message::Elected { leader } => ElectionMessage::Elected {
            leader: NodeId(*leader),
        },
    }
}

fn from_api(message: ElectionMessage) -> Message {
    match message {
        ElectionMessage::Election { from } => Message::Election { from: from.0 },
        ElectionMessage::Ok { from } => Message::Ok { from: from.0 },
        ElectionMessage::Coordinator { leader } => Message::Coordinator { leader: leader.0 },
        ElectionMessage::Token { candidates } => Message::Token {
            candidates: candidates
                .into_iter()
                .map(|candidate| candidate.0)
                .collect(),
        },
        ElectionMessage::Elected { leader } => Message::Elected { leader: leader.0 },
    }
}
