//! The register of Attiya, Bar-Noy and Dolev: ask a majority for its latest value, and then store a
//! value at a majority.

use std::collections::{BTreeMap, VecDeque};

use testbed::sim::{Boot, Io, NodeId, RequestId, Service};

use super::{QUORUM, Request};

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Mistake {
    NoWriteBack,
    NoTieBreak,
    StoresOlderValues,
    CountsRepeatedReplies,
    AcksBeforeSync,
}

pub const MISTAKES: &[Mistake] = &[
    Mistake::NoWriteBack,
    Mistake::NoTieBreak,
    Mistake::StoresOlderValues,
    Mistake::CountsRepeatedReplies,
    Mistake::AcksBeforeSync,
];

#[derive(Debug, Clone, Copy, Default)]
pub struct Tagged {
    /// Orders the values by a counter, with the id of the write as a tie-break.
    tag: (u64, RequestId),
    value: u64,
}

#[derive(Debug, Clone)]
pub enum Message {
    Query(RequestId),
    Latest(RequestId, Tagged),
    Store(RequestId, Tagged),
    Stored(RequestId),
}

struct Operation {
    request: Request,
    latest: Tagged,
    /// Whether the operation is in its second phase, which stores `latest` at a majority.
    is_storing: bool,
    /// The nodes that have replied in the current phase.
    replies: Vec<NodeId>,
}

#[derive(Default)]
pub struct Node {
    mistake: Option<Mistake>,
    stored: Tagged,
    operations: BTreeMap<RequestId, Operation>,
    unsynced_acks: VecDeque<(NodeId, RequestId)>,
}

impl Node {
    pub fn boot(mut boot: Boot<Vec<Tagged>>, mistake: Option<Mistake>) -> Self {
        Self {
            mistake,
            stored: boot.durable.pop().unwrap_or_default(),
            ..Self::default()
        }
    }

    /// Handles a reply. Only a reply to a query has a value.
    fn on_reply(
        &mut self,
        from: NodeId,
        id: RequestId,
        reply: Option<Tagged>,
        io: &mut Io<'_, Self>,
    ) {
        let makes = |mistake| self.mistake == Some(mistake);
        let Some(operation) = self.operations.get_mut(&id) else {
            return;
        };
        let is_repeated =
            operation.replies.contains(&from) && !makes(Mistake::CountsRepeatedReplies);
        let is_for_other_phase = operation.is_storing == reply.is_some();
        if is_repeated || is_for_other_phase {
            return;
        }

        if let Some(reply) = reply
            && reply.tag > operation.latest.tag
        {
            operation.latest = reply;
        }
        operation.replies.push(from);
        if operation.replies.len() < QUORUM {
            return;
        }

        // A majority has replied, so the current phase is over.
        let skips_write_back = operation.request == Request::Read && makes(Mistake::NoWriteBack);
        if operation.is_storing || skips_write_back {
            io.respond(id, operation.latest.value);
            self.operations.remove(&id);
            return;
        }

        // In the second phase, a write stores its own value under a higher tag, and a read writes
        // back the value that it found.
        if let Request::Write(value) = operation.request {
            let writer = if makes(Mistake::NoTieBreak) { 0 } else { id };
            operation.latest = Tagged {
                tag: (operation.latest.tag.0 + 1, writer),
                value,
            };
        }
        operation.is_storing = true;
        operation.replies.clear();
        for node in 1..=io.nodes() {
            io.send(node, Message::Store(id, operation.latest));
        }
    }
}

impl Service for Node {
    type Request = Request;
    type Response = u64;
    type Message = Message;
    type Timer = ();
    type Record = Tagged;

    fn on_request(&mut self, id: RequestId, request: Request, io: &mut Io<'_, Self>) {
        let operation = Operation {
            request,
            latest: Tagged::default(),
            is_storing: false,
            replies: Vec::new(),
        };
        self.operations.insert(id, operation);
        for node in 1..=io.nodes() {
            io.send(node, Message::Query(id));
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, io: &mut Io<'_, Self>) {
        match message {
            Message::Query(id) => io.send(from, Message::Latest(id, self.stored)),
            Message::Latest(id, latest) => self.on_reply(from, id, Some(latest), io),
            Message::Stored(id) => self.on_reply(from, id, None, io),
            Message::Store(id, new) => {
                if new.tag > self.stored.tag || self.mistake == Some(Mistake::StoresOlderValues) {
                    self.stored = new;
                    io.write(new);
                }
                io.sync(());
                if self.mistake == Some(Mistake::AcksBeforeSync) {
                    io.send(from, Message::Stored(id));
                } else {
                    self.unsynced_acks.push_back((from, id));
                }
            }
        }
    }

    fn on_timer(&mut self, (): (), io: &mut Io<'_, Self>) {
        if let Some((to, id)) = self.unsynced_acks.pop_front() {
            io.send(to, Message::Stored(id));
        }
    }
}
