//! PBFT with the caller that the handout describes: timers that double, checkpoints, and clients
//! that wait for their replies.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use byzantine_fault_tolerance::{
    Checkpoint, LOG_SIZE, PbftMessage, PbftReplica, accepted_result, digest,
};
use testbed::campaign::Injector;

use crate::group;
use crate::network::Network;

const CLIENTS: u64 = 2;
const FAULTY_TIME: u64 = 36;
const FIRST_TIMEOUT: u64 = 6;
/// The clients must have their results by this view. After the faults, a view fails only if its
/// primary is faulty or the timeouts are still too short.
const LAST_VIEW: u64 = 24;
/// The number of choices that a faulty replica has for each message. See [`Run::forge`].
const FORGERIES: usize = 60;

#[derive(Clone)]
enum Message {
    Pbft(PbftMessage),
    Checkpoint(Checkpoint),
}

impl Message {
    /// The index of this kind of message in `Run::latencies`.
    fn kind(&self) -> usize {
        match self {
            Self::Pbft(PbftMessage::PrePrepare { .. }) => 0,
            Self::Pbft(PbftMessage::Prepare { .. }) => 1,
            Self::Pbft(PbftMessage::Commit { .. }) => 2,
            Self::Pbft(PbftMessage::NewView { .. }) => 3,
            Self::Pbft(_) => 4,
            Self::Checkpoint(_) => 5,
        }
    }
}

struct Server {
    replica: PbftReplica,
    /// The state machine: all executed requests with their sequence numbers.
    executed: Vec<(u64, PbftMessage)>,
    /// The last view that it has asked for or entered.
    view: u64,
    deadline: u64,
    /// The sequence number of the last checkpoint that `on_checkpoint` has called stable.
    stable: u64,
}

impl Server {
    fn checkpoint(&self) -> Checkpoint {
        let state = digest(format!("{:?}", self.executed).as_bytes());
        self.replica.checkpoint(state)
    }
}

struct Run<'a> {
    network: Network<'a, Message>,
    servers: Vec<Server>,
    /// The request that each client is waiting for. All replicas know it.
    pending: BTreeMap<u64, PbftMessage>,
    requests: Vec<PbftMessage>,
    replies: Vec<PbftMessage>,
    has_checkpoints: bool,
    /// How long each kind of message takes, also after the last fault. A fast kind always overtakes
    /// a slow one.
    latencies: [u64; 6],
    are_faulty_silent: bool,
}

impl<'a> Run<'a> {
    fn new(mut network: Network<'a, Message>, replicas: Vec<PbftReplica>) -> Self {
        let servers = replicas.into_iter().map(|replica| Server {
            replica,
            executed: Vec::new(),
            view: 0,
            deadline: FIRST_TIMEOUT,
            stable: 0,
        });
        Self {
            servers: servers.collect(),
            has_checkpoints: network.random.below(3) > 0,
            latencies: [(); 6].map(|()| [1, 1, 2, 3][network.random.below(4)]),
            network,
            pending: BTreeMap::new(),
            requests: Vec::new(),
            replies: Vec::new(),
            are_faulty_silent: false,
        }
    }

    fn server(&mut self, id: u64) -> &mut Server {
        &mut self.servers[id as usize]
    }

    /// Restarts a replica's timer, after raising its view to `view` if that is later.
    fn restart_timer(&mut self, id: u64, view: u64) {
        let now = self.network.now;
        let server = self.server(id);
        server.view = server.view.max(view);
        server.deadline = now + (FIRST_TIMEOUT << server.view);
    }

    fn broadcast(&mut self, from: u64, message: Message) {
        if let Message::Pbft(PbftMessage::ViewChange { new_view, .. }) = message {
            let note = format!("replica {from} asks for view {new_view}");
            self.network.faults.note(note);
            self.restart_timer(from, new_view);
            let checkpoint = self.server(from).checkpoint();
            if self.has_checkpoints && checkpoint.seq > self.server(from).stable {
                self.broadcast(from, Message::Checkpoint(checkpoint));
            }
        }

        if !(self.are_faulty_silent && self.network.faulty.contains(&from)) {
            self.send_to_others(from, &message);
        }
        self.receive(from, message);
    }

    fn send_to_others(&mut self, from: u64, message: &Message) {
        let mut forgery = self.network.forges(from, "sends a message");
        for to in self.network.ids().filter(|to| *to != from) {
            let mut messages = vec![message.clone()];
            if let Some(forgery) = &mut forgery
                && forgery.below(3) > 0
            {
                messages = self.forge(from, message, forgery.below(FORGERIES));
            }
            for message in messages {
                let latency = self.latencies[message.kind()];
                self.network.send_with_latency(from, to, message, latency);
            }
        }
    }

    /// What a faulty replica sends in place of `message`. It has only its own key, and proposes
    /// only requests of clients.
    fn forge(&self, id: u64, message: &Message, choice: usize) -> Vec<Message> {
        let mut message = match message.clone() {
            Message::Pbft(message) => message,
            Message::Checkpoint(own) => {
                let seq = own.seq + choice as u64 % 3;
                return vec![Message::Checkpoint(Checkpoint::signed(seq, [0; 32], id))];
            }
        };

        let other = self.requests[choice % self.requests.len()].request_bytes();
        let other = other.unwrap_or_default();
        let other_digest = digest(&other);
        match &mut message {
            // It leaves a gap, or orders the request in the next view that it leads.
            PbftMessage::PrePrepare { seq, .. } if choice < FORGERIES / 6 => *seq += 1,
            PbftMessage::PrePrepare { view, .. } if choice < FORGERIES / 3 => {
                *view += self.network.total
            }
            PbftMessage::PrePrepare {
                digest, request, ..
            } => {
                *digest = other_digest;
                *request = other;
            }
            PbftMessage::Prepare { digest, .. } | PbftMessage::Commit { digest, .. } => {
                *digest = other_digest;
            }
            // It hides all that it has prepared, or a part of the proof.
            PbftMessage::ViewChange { prepared, .. } => prepared.truncate(choice % 3),
            PbftMessage::NewView { pre_prepares, .. } => pre_prepares.truncate(choice % 3),
            _ => {}
        }

        let mut messages = vec![message];
        if let Some((view, seq, digest)) = messages[0].ballot() {
            // It supports its lie with votes, also in the names of the others.
            for replica_id in self.network.ids() {
                messages.push(PbftMessage::Prepare {
                    view,
                    seq,
                    digest,
                    replica_id,
                    signature: Vec::new(),
                });
                messages.push(PbftMessage::Commit {
                    view,
                    seq,
                    digest,
                    replica_id,
                    signature: Vec::new(),
                });
            }
        }
        let signed = messages.into_iter().map(|message| message.signed(id));
        signed.map(Message::Pbft).collect()
    }

    fn receive(&mut self, id: u64, message: Message) {
        let Server {
            replica, stable, ..
        } = self.server(id);
        let view = replica.view();
        let answers = match &message {
            Message::Checkpoint(checkpoint) => {
                if replica.on_checkpoint(checkpoint) {
                    *stable = checkpoint.seq;
                }
                Vec::new()
            }
            Message::Pbft(message) => group::receive(replica, message),
        };
        let new_view = replica.view();

        for answer in answers {
            self.broadcast(id, Message::Pbft(answer));
        }
        if new_view > view {
            self.restart_timer(id, new_view);
            for request in self.pending.clone().into_values() {
                self.receive(id, Message::Pbft(request));
            }
        }
        self.execute(id);
    }

    fn execute(&mut self, id: u64) {
        let batch = self.server(id).replica.execute();
        let Some(&(last, _)) = batch.last() else {
            return;
        };
        for (seq, request) in batch {
            let note = format!("replica {id} executes {seq}: {request:?}");
            self.network.faults.note(note);
            if let PbftMessage::Request {
                client_id,
                timestamp,
                ..
            } = request
            {
                let lies = self.network.forges(id, "replies").is_some();
                self.replies.push(PbftMessage::Reply {
                    view: 0,
                    timestamp,
                    client_id,
                    replica_id: id,
                    result: vec![if lies { 0 } else { seq as u8 }],
                });
            }
            self.server(id).executed.push((seq, request));
        }

        self.restart_timer(id, 0);
        if self.has_checkpoints && last % 2 == 0 {
            let checkpoint = self.server(id).checkpoint();
            self.broadcast(id, Message::Checkpoint(checkpoint));
        }
    }

    /// Ends a client's wait if it accepts a result, which a correct replica must have computed.
    fn collect_result(&mut self, client_id: u64) -> Result<(), String> {
        if let Some(request) = self.pending.get(&client_id)
            && let Some(result) = accepted_result(request, &self.replies, self.network.total as u32)
        {
            let is_source = |(seq, it): &(u64, _)| it == request && result == [*seq as u8];
            if !self
                .correct_servers()
                .any(|it| it.executed.iter().any(is_source))
            {
                return Err(format!(
                    "the client of {request:?} accepts {result:?}, expected the result of a \
                     correct replica (1.3)"
                ));
            }
            self.pending.remove(&client_id);
        }
        Ok(())
    }

    /// Collects the results. With `may_begin`, each client that is not waiting sends a new request.
    fn serve_clients(&mut self, may_begin: bool) -> Result<(), String> {
        for client_id in 0..CLIENTS {
            self.collect_result(client_id)?;
            if may_begin && !self.pending.contains_key(&client_id) {
                let request = PbftMessage::Request {
                    client_id,
                    operation: Vec::new(),
                    timestamp: self.requests.len() as u64,
                };
                self.requests.push(request.clone());
                self.pending.insert(client_id, request.clone());
                for id in self.network.ids() {
                    self.receive(id, Message::Pbft(request.clone()));
                }
            }
        }
        Ok(())
    }

    fn correct_servers(&self) -> impl Iterator<Item = &Server> {
        let ids = self.network.correct().into_iter();
        ids.map(|id| &self.servers[id as usize])
    }

    /// Delivers the messages up to `time`, and then fires the timers that are due.
    fn advance_to(&mut self, time: u64) {
        while let Some((to, message)) = self.network.receive_until(time) {
            self.receive(to, message);
        }

        for id in self.network.ids() {
            let server = &mut self.servers[id as usize];
            if server.deadline > time {
                continue;
            }
            let is_done =
                |request: &PbftMessage| server.executed.iter().any(|(_, done)| done == request);
            let view_change = if self.pending.values().all(is_done) {
                None
            } else {
                server.replica.start_view_change(server.view + 1)
            };
            match view_change {
                Some(message) => self.broadcast(id, Message::Pbft(message)),
                None => self.restart_timer(id, 0),
            }
        }
    }

    fn check_order(&self) -> Result<(), String> {
        let logs: Vec<_> = self.correct_servers().map(|it| &it.executed).collect();
        let longest = logs.iter().max_by_key(|it| it.len()).expect("a replica");
        if let Some(other) = logs.iter().find(|it| !longest.starts_with(it)) {
            return Err(format!(
                "two correct replicas have executed {other:?} and {longest:?}, expected one order \
                 (1.5)"
            ));
        }

        let count =
            |request: &PbftMessage| longest.iter().filter(|(_, done)| done == request).count();
        match self.requests.iter().find(|request| count(request) > 1) {
            Some(request) => Err(format!(
                "{request:?} is executed twice, expected once (1.4)"
            )),
            None => Ok(()),
        }
    }

    /// Runs until all clients have their results. A replica may stay behind, since there is no
    /// state transfer.
    fn finish_requests(&mut self) -> Result<(), String> {
        while !self.pending.is_empty() {
            if self.correct_servers().any(|it| it.view > LAST_VIEW) {
                return Err(format!(
                    "after the last fault, views up to {LAST_VIEW} bring no result for {:?}, \
                     expected one for each (1.1)",
                    self.pending
                ));
            }
            let next_timer = self.servers.iter().map(|it| it.deadline).min();
            self.advance_to(next_timer.unwrap_or_default());
            self.check_order()?;
            self.serve_clients(false)?;
        }
        Ok(())
    }

    /// Serves the clients under faults, and then checks that they get their results without faults.
    fn play(mut self) -> Result<(), String> {
        for time in 1..FAULTY_TIME {
            let may_begin = self.network.random.below(5) == 0;
            self.serve_clients(may_begin)?;
            self.advance_to(time);
        }
        self.check_order()?;

        self.network.end_faults();
        self.are_faulty_silent = true;
        self.finish_requests()?;
        self.serve_clients(true)?;
        self.finish_requests()
    }
}

pub(crate) fn run(faults: &Injector) -> Result<(), String> {
    let network = Network::new(faults);
    let replicas = group::replicas(network.total);
    Run::new(network, replicas).play()
}

/// Four replicas have reached the end of their log windows, and each has missed the checkpoints
/// there or not. The faulty replica has crashed, so every quorum needs all the others, and none of
/// them can be left behind.
pub(crate) fn run_with_full_log(faults: &Injector) -> Result<(), String> {
    static REPLICAS: LazyLock<Vec<PbftReplica>> = LazyLock::new(|| group::after_requests(LOG_SIZE));
    let mut run = Run::new(Network::with_sizes(faults, &[4]), REPLICAS.clone());
    run.has_checkpoints = true;
    run.are_faulty_silent = true;

    let checkpoints: Vec<_> = run.servers.iter().map(Server::checkpoint).collect();
    for id in run.network.ids() {
        if run.network.random.below(2) == 0 {
            faults.note(format_args!("replica {id} has missed the checkpoints"));
            continue;
        }
        for checkpoint in &checkpoints {
            run.receive(id, Message::Checkpoint(checkpoint.clone()));
        }
    }
    run.play()
}
