/// Keeps its promise and the value that it accepted last.
#[derive(Debug, Clone)]
pub struct Acceptor { /* private */ }

impl Acceptor {
    /// An acceptor that has promised nothing.
    pub fn new(id: u64) -> Self;

    /// An acceptor after a restart, with the state from its disk.
    pub fn restore(
        id: u64,
        promised: Option<ProposalNumber>,
        accepted: Option<(ProposalNumber, Value)>,
    ) -> Self;

    /// The id that was given to it.
    pub fn id(&self) -> u64;

    /// The greatest number that it has promised or accepted. It must be on disk before each answer is sent.
    pub fn promised(&self) -> Option<ProposalNumber>;

    /// The value that it has accepted last, with its number. It must be on disk before each answer is sent.
    pub fn accepted(&self) -> Option<(ProposalNumber, Value)>;

    /// Answers a `Prepare` with a `Promise` or a `Nack`.
    pub fn receive_prepare(&mut self, proposal: ProposalNumber) -> Phase1Message;

    /// Answers an `Accept` with `Accepted` or `Rejected`.
    pub fn receive_accept(&mut self, proposal: ProposalNumber, value: Value) -> Phase2Message;
}

/// One instance of Paxos, with its proposers, acceptors and learners.
#[derive(Debug)]
pub struct PaxosInstance { /* private */ }

/// The result of a proposal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ConsensusResult {
    /// This value is chosen, and stays chosen. It may be another proposer's.
    Chosen(Value),
    /// Too few acceptors answer.
    NoQuorum,
    /// Too few acceptors gave a promise, because this greater number was promised before. Try
    /// again.
    Conflict(ProposalNumber),
}

impl PaxosInstance {
    /// An instance whose acceptors have the ids 0 to `num_acceptors` - 1. All of them are up.
    pub fn new(proposer_id: u64, num_acceptors: usize, num_learners: usize) -> Self;

    /// Proposes a value once, as the proposer that was given to `new`.
    pub async fn propose(&mut self, value: Value) -> ConsensusResult;

    /// Proposes a value once, as any proposer. Each proposer keeps its own rounds.
    pub async fn propose_as(&mut self, proposer_id: u64, value: Value) -> ConsensusResult;

    /// Makes an acceptor fail: it no longer answers.
    pub fn fail_acceptor(&mut self, id: u64);

    /// Makes an acceptor recover, with the state that it had on disk.
    pub fn recover_acceptor(&mut self, id: u64);

    /// The value that the learner with this id knows to be chosen.
    pub fn learned(&self, learner: usize) -> Option<Value>;
}

/// Finds out which value was chosen.
#[derive(Debug, Clone)]
pub struct Learner { /* private */ }

impl Learner {
    /// A learner that knows of no accepted proposal.
    pub fn new(id: u64) -> Self;

    /// The id that was given to it.
    pub fn id(&self) -> u64;

    /// Records that the acceptor `from` has accepted a proposal.
    pub fn learn(&mut self, proposal: ProposalNumber, value: Value, from: u64);

    /// The value that more than half of `total` acceptors have accepted under one number.
    pub fn learned_value(&self, total: usize) -> Option<Value>;
}

/// A log of chosen values, kept by acceptors and written by one leader at a time.
#[derive(Debug)]
pub struct PaxosLog { /* private */ }

impl PaxosLog {
    /// An empty log without a leader. Acceptors have the ids 0 to `num_acceptors` - 1.
    pub fn new(num_acceptors: usize) -> Self;

    /// Makes a proposer the leader: runs phase 1 once for all slots, and finishes every slot that the answering
    /// acceptors know of. Returns whether a majority has answered.
    pub fn lead(&mut self, proposer_id: u64) -> bool;

    /// Appends a value in one round trip, and returns its slot. The first slot is 0. Returns `None`
    /// if there is no leader or no majority; in the latter case, the value may still be chosen.
    pub fn append(&mut self, value: Value) -> Option<u64>;

    /// The value of a slot, if the log knows that one was chosen. An empty value fills a gap.
    pub fn chosen(&self, slot: u64) -> Option<Value>;

    /// The number of requests to the acceptors that a leader has waited for.
    pub fn round_trips(&self) -> u64;

    /// Makes an acceptor fail: it no longer answers.
    pub fn fail_acceptor(&mut self, id: u64);

    /// Makes an acceptor recover, with the state that it had on disk.
    pub fn recover_acceptor(&mut self, id: u64);
}

/// The number of a proposal. No two proposals share a number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ProposalNumber {
    /// The round, which is compared first.
    pub round: u64,
    /// The proposer that made the proposal.
    pub proposer_id: u64,
}

/// A value that can be chosen.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Value(pub Vec<u8>);

/// The messages of phase 1, in which a proposer asks for promises.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Phase1Message {
    /// The request of a proposer to all acceptors.
    Prepare {
        /// The number of the proposal.
        proposal: ProposalNumber,
    },
    /// The acceptor promises to accept nothing with a smaller number.
    Promise {
        /// The number of the proposal.
        proposal: ProposalNumber,
        /// The value that this acceptor has accepted last, with its number.
        accepted: Option<(ProposalNumber, Value)>,
    },
    /// The acceptor refuses, because it has promised or accepted a greater number.
    Nack {
        /// The number of the refused proposal.
        proposal: ProposalNumber,
        /// The greatest number that the acceptor has promised or accepted.
        highest_seen: ProposalNumber,
    },
}

/// The messages of phase 2, in which a proposer asks the acceptors to accept a value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Phase2Message {
    /// The request of a proposer to all acceptors.
    Accept {
        /// The number of the proposal.
        proposal: ProposalNumber,
        /// The value to accept.
        value: Value,
    },
    /// The acceptor has accepted the value.
    Accepted {
        /// The number of the proposal.
        proposal: ProposalNumber,
    },
    /// The acceptor refuses, because it has promised or accepted a greater number.
    Rejected {
        /// The number of the refused proposal.
        proposal: ProposalNumber,
    },
}

/// Makes proposals, one after the other.
#[derive(Debug, Clone)]
pub struct Proposer { /* private */ }

impl Proposer {
    /// A proposer that has proposed nothing.
    pub fn new(id: u64) -> Self;

    /// A proposer after a restart, which has used rounds up to `last_round`.
    pub fn restore(id: u64, last_round: u64) -> Self;

    /// Starts a new proposal. Its number must be on disk before the message is sent.
    pub fn prepare(&mut self) -> Phase1Message;

    /// Handles the answer of the acceptor `from` to a `Prepare`, perhaps to an earlier one.
    pub fn receive_promise(&mut self, from: u64, msg: Phase1Message);

    /// Whether more than half of `total` acceptors have promised the current proposal.
    pub fn has_promise_quorum(&self, total: usize) -> bool;

    /// Returns the `Accept` to send, or `None` if no quorum has promised. The message carries the
    /// value `own` only if no promise reports a value.
    pub fn accept(&self, own: Value, total: usize) -> Option<Phase2Message>;
}
