//! The values and locks of a group, in a `State` of any design.
//!
//! The fields of a `State` are private, and differ from one design to the next. So a new client
//! sends transactions to a copy of the group, which is cut off from all other nodes. A key counts
//! as locked if a write to it gets no answer, although the group answers for another key of the
//! same shard. The game itself notices none of this.

use std::collections::VecDeque;

use testbed::NodeId;

use super::marker;
use crate::simulation::node::Node;
use crate::{
    Action, Address, CONTROLLER, Client, ClientId, GroupId, Key, Message, Reply, Request, Server,
    Setup, Shard, State, Step, Version,
};

/// Neither a player nor the writer of the markers has this id.
const CLIENT: ClientId = 5;
/// Some designs collect requests, and propose them at the next tick.
const MAX_TICKS: usize = 2;
/// Some designs ask again as soon as they are refused.
const MAX_MESSAGES_PER_TICK: usize = 20;

/// What a group reveals about the one key of a shard that players use.
pub(super) enum KeyState {
    Free((Version, String)),
    /// The value is known only if the group answers a read in spite of the lock.
    Locked(Option<(Version, String)>),
    /// The shard is being handed over or is locked as a whole, or this design cannot answer without
    /// the other nodes.
    Unanswered,
}

pub(super) struct Probe<'a> {
    pub(super) group: GroupId,
    pub(super) state: &'a State,
    pub(super) setup: &'a Setup,
}

/// Returns the keys that are locked in this node, which are none unless it is a group.
pub(super) fn locked_keys(node: &Node, id: NodeId) -> Vec<Shard> {
    let (Some(state), Address::Group(group)) = (node.state(), node.layout.address(id)) else {
        return Vec::new();
    };
    let setup = &node.layout.setup;
    let probe = Probe {
        group,
        state,
        setup,
    };
    let mut keys = marker::shards_in(state);
    keys.retain(|key| matches!(probe.key_state(*key), KeyState::Locked(_)));
    keys
}

impl Probe<'_> {
    pub(super) fn key_state(&self, shard: Shard) -> KeyState {
        let key = shard as Key;
        let write = |key| self.transact(key, Some("probe"));
        match write(key) {
            Some(found) => KeyState::Free(found),
            None if write(marker::key(shard)).is_none() => KeyState::Unanswered,
            None => KeyState::Locked(self.transact(key, None)),
        }
    }

    /// Returns what a transaction on this key finds, if the group answers it.
    fn transact(&self, key: Key, new_value: Option<&str>) -> Option<(Version, String)> {
        let mut copy = IsolatedGroup {
            id: self.group,
            state: self.state.clone(),
            server: Server::new(self.group, self.setup, 0),
            client: Client::new(CLIENT, self.setup, 0),
            in_flight: VecDeque::new(),
            reply: None,
        };
        let reply = copy.run(Request::Transact {
            reads: [key].into(),
            expects: [].into(),
            writes: (new_value.iter().map(|value| (key, (*value).to_owned()))).collect(),
        });
        match reply? {
            Reply::Done { mut before, .. } => before.remove(&key),
            _ => None,
        }
    }
}

/// One group and one client. Messages to any other node are lost.
struct IsolatedGroup {
    id: GroupId,
    state: State,
    server: Server,
    client: Client,
    /// Each message has its sender and its receiver.
    in_flight: VecDeque<(Address, Address, Message)>,
    reply: Option<Reply>,
}

impl IsolatedGroup {
    fn run(&mut self, request: Request) -> Option<Reply> {
        let steps = self.client.start(request);
        self.perform_steps(steps);
        for _ in 0..=MAX_TICKS {
            for _ in 0..MAX_MESSAGES_PER_TICK {
                self.deliver_one();
            }
            if self.reply.is_some() {
                break;
            }
            let actions = self.server.on_tick(&self.state);
            self.perform_actions(actions);
        }
        self.reply.take()
    }

    fn deliver_one(&mut self) {
        match self.in_flight.pop_front() {
            Some((_, Address::Client(CLIENT), message)) => {
                let steps = self.client.on_message(self.id, message);
                self.perform_steps(steps);
            }
            Some((from, to, message)) if to == Address::Group(self.id) => {
                let actions = self.server.on_message(&self.state, from, message);
                self.perform_actions(actions);
            }
            _ => {}
        }
    }

    fn perform_steps(&mut self, steps: Vec<Step>) {
        for step in steps {
            match step {
                Step::Send(CONTROLLER, _) => {}
                // A new client knows only the first owners, and the shard may have moved here
                // since.
                Step::Send(_, message) => {
                    let from = Address::Client(CLIENT);
                    let to = Address::Group(self.id);
                    self.in_flight.push_back((from, to, message));
                }
                Step::Finish(reply) => self.reply = Some(reply),
            }
        }
    }

    fn perform_actions(&mut self, actions: Vec<Action>) {
        let from = Address::Group(self.id);
        for action in actions {
            let messages = match action {
                Action::Send(to, message) => vec![(to, message)],
                Action::Propose(command) => self.state.apply(command),
            };
            for (to, message) in messages {
                self.in_flight.push_back((from, to, message));
            }
        }
    }
}
