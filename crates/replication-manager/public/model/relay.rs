//! Two managers that talk TCP through a relay, which can delay an answer beyond any deadline.
//!
//! The relay only copies bytes, so it works with any encoding. Real sockets need a running clock,
//! which the scenarios move forward instead of waiting for a timeout.

use std::io;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{advance, pause, resume, sleep, timeout};

use crate::{
    AppendRequest, Epoch, LogEntry, Lsn, NodeId, ReplicationConfig, ReplicationManager, WalRecord,
};

const ELECTION_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a call may take in real time.
const PATIENCE: Duration = Duration::from_secs(3);
/// The real time in which bytes cross the loopback interface, and tasks react to them.
const MOMENT: Duration = Duration::from_millis(10);

#[derive(Clone, Copy, PartialEq)]
enum Gate {
    Open,
    /// The gate closes before the first answer that the receiver gives in this epoch or later.
    ClosesIn(Epoch),
    Closed,
}

/// Node 2, which is not started, reaches node 3 through the relay. Node 1 is down.
pub(crate) struct Relayed {
    caller: ReplicationManager,
    receiver: Arc<ReplicationManager>,
    gate: watch::Sender<Gate>,
    _relay: JoinSet<()>,
}

impl Relayed {
    /// Takes the configuration of three voters, at whose addresses nothing listens yet.
    pub(crate) async fn new(mut config: ReplicationConfig) -> Self {
        config.heartbeat_interval = ELECTION_TIMEOUT / 4;
        config.election_timeout = ELECTION_TIMEOUT;
        config.node_id = NodeId(3);
        let receiver = ReplicationManager::new(config.clone()).await;
        let receiver = Arc::new(receiver.expect("`new` should accept a valid configuration"));
        let started = timeout(PATIENCE, receiver.start()).await;
        let is_started = matches!(started, Ok(Ok(())));
        assert!(is_started, "`start` should bind a free address (1.13)");

        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let relay_address = listener.local_addr().expect("an address").to_string();
        let address = std::mem::replace(&mut config.nodes[2].address, relay_address);
        let gate = watch::Sender::new(Gate::Open);
        let mut relay = JoinSet::new();
        relay.spawn(serve(listener, address, receiver.clone(), gate.clone()));

        config.node_id = NodeId(2);
        let caller = ReplicationManager::new(config).await;
        Self {
            caller: caller.expect("`new` should accept a valid configuration"),
            receiver,
            gate,
            _relay: relay,
        }
    }

    /// Delays node 3's vote. Node 3 then acknowledges a record from node 1, and node 2 stands again
    /// without it. Returns whether node 2 wins that election.
    pub(crate) async fn elects_by_a_late_vote(&self) -> bool {
        // The heartbeats before an election raise no epoch, so the answer in epoch 1 is the vote.
        let election = self.caller.start_election();
        self.delay_answer(Epoch(1), election).await;
        if self.caller.is_confirmed().await {
            // The election ended before the vote was delayed, or was still open when it arrived.
            return false;
        }

        let epoch = Epoch(self.receiver.epoch().await.0 + 1);
        let record = record(1);
        let append = AppendRequest {
            primary: NodeId(1),
            epoch,
            prev_lsn: Lsn(0),
            prev_epoch: Epoch(0),
            entries: vec![LogEntry { epoch, record }],
        };
        let is_acknowledged = self.receiver.on_append(append).await.accepted;
        skip(ELECTION_TIMEOUT * 2).await;

        let _ = timeout(PATIENCE, self.caller.start_election()).await;
        is_acknowledged && self.caller.is_confirmed().await && self.caller.epoch().await > epoch
    }

    /// Delays the answer to one heartbeat. Node 3 then gets a record before each further heartbeat.
    /// Returns whether node 2 ever learns its current LSN.
    pub(crate) async fn recovers_from_a_late_heartbeat(&self) -> bool {
        let heartbeat = self.caller.send_heartbeat();
        self.delay_answer(Epoch(0), heartbeat).await;

        for lsn in 1..=10 {
            let applied = self.receiver.apply(record(lsn)).await;
            applied.expect("a replica should apply the next record (1.6)");
            skip(ELECTION_TIMEOUT).await;
            let _ = timeout(PATIENCE, self.caller.send_heartbeat()).await;
            // Let node 3 answer before its next record, even if the caller has not waited for that.
            sleep(MOMENT).await;
            let states = self.caller.replica_states().await;
            if states.iter().any(|state| state.applied_lsn == Lsn(lsn)) {
                return true;
            }
        }
        false
    }

    pub(crate) async fn shut_down(self) {
        let _ = timeout(PATIENCE, self.receiver.shutdown()).await;
    }

    /// Makes a `call`, and holds node 3's first answer in `epoch` back until the call has given up.
    async fn delay_answer(&self, epoch: Epoch, call: impl Future) {
        self.gate.send_replace(Gate::ClosesIn(epoch));
        let mut gate = self.gate.subscribe();
        let mut call = pin!(call);
        let is_held = tokio::select! {
            _ = &mut call => false,
            () = sleep(PATIENCE) => false,
            _ = gate.wait_for(|&gate| gate == Gate::Closed) => true,
        };
        if is_held {
            for _ in 0..10 {
                skip(ELECTION_TIMEOUT).await;
                if timeout(MOMENT, &mut call).await.is_ok() {
                    break;
                }
            }
        }
        self.gate.send_replace(Gate::Open);
        sleep(MOMENT).await;
    }
}

fn record(lsn: u64) -> WalRecord {
    WalRecord {
        lsn: Lsn(lsn),
        data: vec![7],
        timestamp: 0,
    }
}

/// Moves the running clock forward.
async fn skip(time: Duration) {
    pause();
    advance(time).await;
    resume();
}

/// Connects each caller to the `receiver`, which listens at `address`.
async fn serve(
    listener: TcpListener,
    address: String,
    receiver: Arc<ReplicationManager>,
    gate: watch::Sender<Gate>,
) {
    let mut connections = JoinSet::new();
    while let Ok((near, _)) = listener.accept().await {
        if let Ok(far) = TcpStream::connect(&address).await {
            connections.spawn(relay(near, far, receiver.clone(), gate.clone()));
        }
    }
}

/// Copies requests from `near` to `far`, and answers back through the `gate`.
async fn relay(
    mut near: TcpStream,
    mut far: TcpStream,
    receiver: Arc<ReplicationManager>,
    gate: watch::Sender<Gate>,
) -> io::Result<((), ())> {
    let (mut from_caller, mut to_caller) = near.split();
    let (mut from_receiver, mut to_receiver) = far.split();
    let requests = async {
        tokio::io::copy(&mut from_caller, &mut to_receiver).await?;
        to_receiver.shutdown().await
    };
    let answers = async {
        let mut bytes = Vec::new();
        while from_receiver.read_buf(&mut bytes).await? > 0 {
            let epoch = receiver.epoch().await;
            if matches!(*gate.borrow(), Gate::ClosesIn(first) if epoch >= first) {
                gate.send_replace(Gate::Closed);
            }
            let _ = gate.subscribe().wait_for(|&it| it != Gate::Closed).await;
            to_caller.write_all(&bytes).await?;
            bytes.clear();
        }
        to_caller.shutdown().await
    };
    tokio::try_join!(requests, answers)
}
