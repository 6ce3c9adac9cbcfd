//! Compares one node of the submission with one of the reference, wherever the handout says what a
//! node must do.

use super::election_node::{
    Answer, Input, Message, Node, last_lines, reference_side, submission_side,
};

/// A node of each side. Both get the same inputs, and only the reference's messages are sent.
///
/// The handout's rule for `Ok` has two readings. A node waits either for any node that answers
/// `Ok`, or, with `ONLY_GREATER`, only for one that is greater than its previous leader.
pub(super) struct Pair<const ONLY_GREATER: bool> {
    id: u64,
    is_ring: bool,
    reference: reference_side::Elector,
    submission: submission_side::Elector,
    /// Whether the handout leaves the result of `leader` open at the moment.
    is_leader_open: bool,
    is_alone: bool,
    /// Whether the submission may be defending itself against a late announcement. The handout
    /// accepts any defence, so the reference no longer says what this node does. The tests of the
    /// guarantee judge it.
    may_diverge: bool,
    inputs: Vec<Input>,
    /// Describes the first difference.
    pub(super) difference: Option<String>,
}

impl<const ONLY_GREATER: bool> Pair<ONLY_GREATER> {
    fn record_difference(&mut self, input: &Input, actual: &str, expected: &str) {
        if self.difference.is_none() && !self.may_diverge {
            let id = self.id;
            let rule = self.rule(input);
            let inputs = last_lines(self.inputs.iter().map(Input::to_string));
            self.difference = Some(format!(
                "at {input}, node {id} {actual}, expected {expected}. {rule}\nThe last calls of \
                 node {id}:{inputs}"
            ));
        }
    }

    /// Whether an election is in progress, which shows in how a copy of the node reacts to a
    /// timeout.
    fn is_electing(&self) -> bool {
        self.reference.clone().handle(&Input::Timeout) != Some(Vec::new())
    }

    /// Whether a defence against late announcements may react to this input.
    fn may_defend(&self, input: &Input) -> bool {
        match input.message() {
            Some(Message::Coordinator { leader }) => *leader > self.id,
            _ => matches!(input, Input::Timeout) && !self.is_electing(),
        }
    }

    /// Whether the input replaces a known leader. A defence may react to that without a visible
    /// sign.
    fn replaces_leader(&self, input: &Input) -> bool {
        match (input.message(), self.known_leader()) {
            (Some(Message::Coordinator { leader }), Some(known)) => {
                *leader > self.id && *leader != known
            }
            _ => false,
        }
    }

    fn known_leader(&self) -> Option<u64> {
        let (leader, _) = self.reference.leader();
        leader
    }

    /// The leader is open during a bully election. In a ring, it is open after the node has got new
    /// peers, started an election or sent the result.
    fn is_leader_open_after(&self, input: &Input) -> bool {
        match (input, input.message()) {
            _ if self.is_alone => true,
            (_, Some(Message::Token { candidates })) => candidates.contains(&self.id),
            (Input::Peers(_) | Input::Start, _) if self.is_ring => true,
            _ => !self.is_ring && self.is_electing(),
        }
    }

    fn call_reference(&mut self, input: &Input) -> Answer {
        match input.message() {
            Some(Message::Ok { from }) if ONLY_GREATER && self.known_leader() >= Some(*from) => {
                None
            }
            _ => self.reference.handle(input),
        }
    }

    fn call_submission(&mut self, input: &Input) -> Answer {
        let mut actual = self.submission.handle(input);
        // The node that starts an election need not put its own id into the token.
        if let (Input::Start, Some([(_, Message::Token { candidates })])) =
            (input, actual.as_deref_mut())
            && candidates.is_empty()
        {
            candidates.push(self.id);
        }
        actual
    }

    fn rule(&self, input: &Input) -> &'static str {
        match input {
            Input::Peers(_) => "`with_peers` only tells a node which other nodes exist. (1.2)",
            Input::Start if self.is_ring => {
                "A node starts a ring election by sending a token to the node with the next \
                 greater id. The node with the greatest id sends its token to the node with the \
                 smallest id. (1.4)"
            }
            Input::Start => {
                "A node starts an election by sending `Election` to all nodes with a greater id. \
                 If there are none, it becomes the leader and sends `Coordinator` to all nodes, \
                 including itself. (1.4)"
            }
            Input::Timeout => {
                "A timeout matters only during an election. A node that has received no `Ok` \
                 becomes the leader, and a node that has received an `Ok` starts a new election. \
                 (1.4)"
            }
            Input::Message { message, .. } => match message {
                Message::Election { .. } => {
                    "A node that gets `Election` from a node with a smaller id answers `Ok`. It \
                     also starts an election of its own, unless it has one in progress. (1.4)"
                }
                Message::Ok { .. } => {
                    "A node that gets `Ok` sends nothing, and waits for the greater node to \
                     announce a leader. (1.4)"
                }
                Message::Coordinator { leader } if *leader == self.id => {
                    "A node that gets its own `Coordinator` message takes itself as the leader, \
                     unless it already follows a node with a greater id. (1.4)"
                }
                Message::Coordinator { leader } if *leader > self.id => {
                    "A node that gets a `Coordinator` from a node with a greater id follows that \
                     node. (1.4)"
                }
                Message::Coordinator { .. } => {
                    "A node that gets a `Coordinator` from a node with a smaller id starts an \
                     election. (1.4)"
                }
                Message::Token { candidates } if candidates.contains(&self.id) => {
                    "A token that already has the receiver's id has been round the ring. The \
                     receiver then sends `Elected` with the greatest id in the token. (1.4)"
                }
                Message::Token { .. } => {
                    "A node that gets a token without its own id adds that id, forgets its leader, \
                     and passes the token on. (1.4)"
                }
                Message::Elected { .. } => {
                    "A node that gets `Elected` follows that leader and passes the message on, \
                     unless it was already following that leader. (1.4)"
                }
            },
        }
    }
}

impl<const ONLY_GREATER: bool> Node for Pair<ONLY_GREATER> {
    fn new(id: u64, is_ring: bool) -> Self {
        Self {
            id,
            is_ring,
            reference: Node::new(id, is_ring),
            submission: Node::new(id, is_ring),
            is_leader_open: false,
            is_alone: false,
            may_diverge: false,
            inputs: Vec::new(),
            difference: None,
        }
    }

    fn handle(&mut self, input: &Input) -> Answer {
        let may_defend = self.may_defend(input);
        self.may_diverge |= self.replaces_leader(input);
        if let Input::Peers(peers) = input {
            self.is_alone = peers.is_empty();
        }
        // A ring of one node may send nothing, and the answer to `Elected` depends on the leader.
        let is_elected = matches!(input.message(), Some(Message::Elected { .. }));
        let is_answer_open = self.is_alone || (self.is_leader_open && is_elected);

        let expected = self.call_reference(input);
        let actual = self.call_submission(input);
        self.inputs.push(input.clone());
        self.is_leader_open = self.is_leader_open_after(input);

        let leaders_differ = self.submission.leader() != self.reference.leader();
        let has_sent = actual.as_ref().is_some_and(|messages| !messages.is_empty());
        self.may_diverge |= may_defend && (has_sent || leaders_differ);

        if !is_answer_open && actual != expected {
            self.record_difference(
                input,
                &format!("returns {}", describe(&actual)),
                &describe(&expected),
            );
        }
        if !self.is_leader_open && leaders_differ {
            let [actual, expected] = [self.submission.leader(), self.reference.leader()]
                .map(|(leader, leads)| format!("leader() {leader:?} and is_leader() {leads}"));
            self.record_difference(input, &format!("has {actual}"), &expected);
        }
        expected
    }

    fn leader(&self) -> (Option<u64>, bool) {
        self.reference.leader()
    }

    fn is_unspecified(&self, input: &Input) -> bool {
        let is_electing = !self.is_ring && self.is_electing();
        match (input, input.message()) {
            // No election has been held yet.
            (Input::Timeout, _) => !is_electing && self.known_leader().is_none(),
            // The election that it answers is over.
            (_, Some(Message::Ok { .. })) => !is_electing,
            // It was sent before this election.
            (_, Some(Message::Coordinator { leader })) => is_electing && *leader <= self.id,
            _ => false,
        }
    }
}

fn describe(answer: &Answer) -> String {
    let Some(messages) = answer else {
        return "None".to_owned();
    };
    let messages = messages
        .iter()
        .map(|(to, message)| format!("{message:?} to {to}"));
    format!("[{}]", messages.collect::<Vec<_>>().join(", "))
}
