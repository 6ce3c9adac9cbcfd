use std::hash::Hash;

/// The smallest number of nodes that tolerates `max_faults` faulty ones, or `u32::MAX` if that
/// number overflows.
pub fn minimum_nodes_for_faults(max_faults: u32) -> u32;

/// How many of `total_nodes` may be faulty.
pub fn max_faults_for_nodes(total_nodes: u32) -> u32;

pub fn accepted_result(
    request: &PbftMessage,
    replies: &[PbftMessage],
    total_nodes: u32,
) -> Option<Vec<u8>>;

#[derive(Debug, Clone)]
pub struct ViewChangeManager { /* private */ }

impl ViewChangeManager {
    pub fn new(quorum: u32) -> Self;

    pub fn request_view_change(&mut self, new_view: u64, replica_id: u64);

    pub fn is_view_change_complete(&self, new_view: u64) -> bool;

    pub fn complete_view_change(&mut self, new_view: u64) -> bool;
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum PbftMessage {
    Request {
        client_id: u64,
        operation: Vec<u8>,
        timestamp: u64,
    },
    PrePrepare {
        /// The view of the primary, which is the replica `view % total_nodes`.
        view: u64,
        /// The sequence number, counting from 1.
        seq: u64,
        /// `digest(&request)`.
        digest: [u8; 32],
        /// The request as bytes; empty for the null request.
        request: Vec<u8>,
        signature: Vec<u8>,
    },
    Prepare {
        view: u64,
        seq: u64,
        digest: [u8; 32],
        replica_id: u64,
        signature: Vec<u8>,
    },
    Commit {
        view: u64,
        seq: u64,
        digest: [u8; 32],
        replica_id: u64,
        signature: Vec<u8>,
    },
    Reply {
        view: u64,
        timestamp: u64,
        client_id: u64,
        replica_id: u64,
        result: Vec<u8>,
    },
    ViewChange {
        new_view: u64,
        replica_id: u64,
        /// The proof of the sender's last stable checkpoint. It is empty if there is none.
        checkpoints: Vec<Checkpoint>,
        /// The pre-prepare and the prepares of each request that the sender has prepared above that
        /// checkpoint.
        prepared: Vec<PbftMessage>,
        signature: Vec<u8>,
    },
    NewView {
        view: u64,
        /// The view-changes of a quorum.
        view_changes: Vec<PbftMessage>,
        /// The pre-prepares that follow from `view_changes`, ordered by sequence number.
        pre_prepares: Vec<PbftMessage>,
        signature: Vec<u8>,
    },
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Checkpoint {
    pub seq: u64,
    /// The digest of the state after executing all requests up to `seq`.
    pub digest: [u8; 32],
    pub replica_id: u64,
    pub signature: Vec<u8>,
}

/// The SHA-256 of a request or a state.
pub fn digest(bytes: &[u8]) -> [u8; 32];

impl PbftMessage {
    /// The message with the signature of this replica.
    pub fn signed(self, replica_id: u64) -> Self;

    /// Whether the replica that the message names has signed it, and is one of `total_nodes`. This
    /// does not check the messages nested inside it.
    pub fn is_authentic(&self, total_nodes: u32) -> bool;

    /// View, sequence number and digest of a pre-prepare, a prepare or a commit.
    pub fn ballot(&self) -> Option<(u64, u64, [u8; 32])>;

    /// Encodes a `Request` as bytes for a pre-prepare. Returns `None` for other messages.
    pub fn request_bytes(&self) -> Option<Vec<u8>>;

    /// Decodes a `Request`. Returns `None` for the null request, and for bytes that are not a
    /// request.
    pub fn from_request_bytes(bytes: &[u8]) -> Option<Self>;
}

impl Checkpoint {
    pub fn signed(seq: u64, digest: [u8; 32], replica_id: u64) -> Self;

    pub fn is_authentic(&self, total_nodes: u32) -> bool;
}

/// The distance between the low and the high water mark.
pub const LOG_SIZE: u64 = 100;

/// A replica of PBFT. The caller delivers each message that it returns to all replicas, starting
/// with this one.
#[derive(Debug, Clone)]
pub struct PbftReplica { /* private */ }

impl PbftReplica {
    /// A replica in view 0 with an empty log. The replicas have the ids 0 to `total_nodes` - 1.
    pub fn new(id: u64, total_nodes: u32) -> Self;

    pub fn view(&self) -> u64;

    pub fn is_primary(&self) -> bool;

    pub fn quorum_size(&self) -> u32;

    pub fn on_request(&mut self, msg: &PbftMessage) -> Option<PbftMessage>;

    pub fn on_pre_prepare(&mut self, msg: &PbftMessage) -> Option<PbftMessage>;

    pub fn on_prepare(&mut self, msg: &PbftMessage) -> Option<PbftMessage>;

    pub fn on_commit(&mut self, msg: &PbftMessage) -> bool;

    pub fn execute(&mut self) -> Vec<(u64, PbftMessage)>;

    /// Returns a checkpoint that covers everything that `execute` has returned. `digest` is the
    /// digest of the caller's state.
    pub fn checkpoint(&self, digest: [u8; 32]) -> Checkpoint;

    pub fn on_checkpoint(&mut self, checkpoint: &Checkpoint) -> bool;

    pub fn start_view_change(&mut self, new_view: u64) -> Option<PbftMessage>;

    pub fn on_view_change(&mut self, msg: &PbftMessage) -> Option<PbftMessage>;

    pub fn on_new_view(&mut self, msg: &PbftMessage) -> Vec<PbftMessage>;
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum HotStuffPhase {
    Prepare,
    PreCommit,
    Commit,
    Decide,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HotStuffMessage {
    pub phase: HotStuffPhase,
    /// The view, counting from 1.
    pub view: u64,
    pub node: [u8; 32],
    /// The certificate that justifies the message. In a vote, it holds only the voter's signature.
    pub justify: Option<QuorumCertificate>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QuorumCertificate {
    pub phase: HotStuffPhase,
    pub view: u64,
    pub node: [u8; 32],
    /// Replicas with their signatures for `(phase, view, node)`.
    pub signatures: Vec<(u64, Vec<u8>)>,
}

#[derive(Debug, Clone)]
pub struct HotStuffReplica { /* private */ }

impl HotStuffReplica {
    /// Creates one of four replicas.
    pub fn new(id: u64) -> Self;

    pub fn with_total_nodes(id: u64, total_nodes: u32) -> Self;

    pub fn add_block(&mut self, node: [u8; 32], parent: [u8; 32]);

    pub fn process(&mut self, msg: HotStuffMessage) -> Option<HotStuffMessage>;

    pub fn prepare_qc(&self) -> Option<&QuorumCertificate>;

    pub fn locked_qc(&self) -> Option<&QuorumCertificate>;

    pub fn decided(&self) -> Option<[u8; 32]>;
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum TendermintPhase {
    Propose,
    Prevote,
    Precommit,
    Commit,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct TendermintVote {
    pub height: u64,
    pub round: u32,
    /// `Prevote` or `Precommit`.
    pub phase: TendermintPhase,
    /// The value voted for. `None` is a vote for no value, which the paper calls nil.
    pub value: Option<Vec<u8>>,
    pub replica_id: u64,
}

/// A replica of Tendermint. The caller delivers each vote that it returns to all replicas, starting
/// with this one.
#[derive(Debug, Clone)]
pub struct TendermintReplica {
    pub height: u64,
    pub round: u32,
    pub phase: TendermintPhase,
    pub locked_value: Option<Vec<u8>>,
    /// The round in which `locked_value` was locked.
    pub locked_round: Option<u32>,
    /* private */
}

impl TendermintReplica {
    /// Creates one of four replicas.
    pub fn new(id: u64) -> Self;

    pub fn with_total_nodes(id: u64, total_nodes: u32) -> Self;

    pub fn on_proposal(
        &mut self,
        value: Vec<u8>,
        valid_round: Option<u32>,
    ) -> Option<TendermintVote>;

    pub fn on_vote(&mut self, vote: &TendermintVote) -> Option<TendermintVote>;

    pub fn decided(&self) -> Option<Vec<u8>>;

    pub fn advance_round(&mut self);

    pub fn commit(&mut self, value: Vec<u8>);
}

#[derive(Debug, Clone)]
pub struct Authenticator { /* private */ }

impl Authenticator {
    pub fn new(replica_id: u64) -> Self;

    pub fn sign<T: Hash>(&self, content: &T) -> Vec<u8>;

    pub fn verify<T: Hash>(replica_id: u64, content: &T, signature: &[u8]) -> bool;
}
