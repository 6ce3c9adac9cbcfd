use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::timeout;

/// The reply of a participant to a request; `None` if there is no answer.
pub type Reply<T> = Pin<Box<dyn Future<Output = Option<T>> + Send>>;

/// The connection to a participant. Any request may be lost or arrive late, and its reply may never come.
pub trait Participant: Send + Sync {
    /// Asks the participant for its vote.
    fn prepare(&self, txn: &str) -> Reply<ParticipantVote>;

    /// Tells the participant to commit. The reply confirms that it has.
    fn commit(&self, txn: &str) -> Reply<()>;

    /// Tells the participant to abort. The reply confirms that it has.
    fn abort(&self, txn: &str) -> Reply<()>;
}

/// A record in the coordinator's log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TwoPCPhase {
    /// The coordinator is about to ask for votes.
    Prepare,
    /// The coordinator has decided to commit.
    Commit,
    /// The coordinator has decided to abort.
    Abort,
}

/// The coordinator's log on disk.
pub trait TransactionLog: Send + Sync {
    /// Returns `true` once the record is on disk. After `false` the record may or may not be in the log.
    fn log_phase(&self, txn: &str, phase: TwoPCPhase) -> bool;

    /// All records, in the order in which they were written.
    fn records(&self) -> Vec<(String, TwoPCPhase)>;
}

/// Why a transaction has not committed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TwoPCError {
    /// A participant has voted no, or has not answered.
    #[error("the transaction was aborted")]
    Aborted,
    /// The log failed at the decision to commit. `resume` brings the transaction to an outcome.
    #[error("the outcome is not known yet")]
    InDoubt,
}

/// Coordinates transactions by two-phase commit.
pub struct TwoPhaseCoordinator { /* private */ }

impl TwoPhaseCoordinator {
    /// A coordinator that waits up to `timeout` for each answer.
    pub fn new(
        participants: Vec<Arc<dyn Participant>>,
        timeout: Duration,
        log: Arc<dyn TransactionLog>,
    ) -> Self;

    /// Asks all participants for their votes, decides, and sends the decision to each once. `Ok` means committed.
    pub async fn execute(&mut self, txn: &str) -> Result<(), TwoPCError>;

    /// Recovers after a restart: decides transactions that are undecided, and sends every decision in the log again.
    /// Returns whether all participants have confirmed all decisions.
    pub async fn resume(&mut self) -> bool;
}

/// Why a step or a saga has failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SagaError {
    /// The step has done nothing.
    #[error("failed: {0}")]
    Failed(String),
    /// The step may have taken effect.
    #[error("no answer in time")]
    Timeout,
    /// An event could not be written to the log.
    #[error("the event log fails")]
    Log,
}

/// An event of a saga, written to the log before the saga acts on it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SagaEvent {
    StepStarted {
        saga_id: String,
        step: String,
    },
    StepCompleted {
        saga_id: String,
        step: String,
    },
    StepFailed {
        saga_id: String,
        step: String,
        error: String,
    },
    CompensationStarted {
        saga_id: String,
        step: String,
    },
    CompensationCompleted {
        saga_id: String,
        step: String,
    },
}

/// Stores the events of sagas.
pub trait EventLog: Send + Sync {
    /// Returns `Ok` once the event is stored safely.
    fn append(&self, event: SagaEvent) -> Result<(), SagaError>;

    /// All events of all sagas, in the order in which they were appended.
    fn events(&self) -> Vec<SagaEvent>;
}

/// An event log in memory.
#[derive(Debug, Default)]
pub struct SagaEventStore { /* private */ }

impl EventLog for SagaEventStore {
    fn append(&self, event: SagaEvent) -> Result<(), SagaError>;

    fn events(&self) -> Vec<SagaEvent>;
}

/// The state of one saga, according to its events.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct SagaState {
    /// Steps that have taken effect, or may have, in the order in which they were started.
    pub done: Vec<String>,
    /// Whether the saga is being compensated, or has been. Once `true`, it stays so.
    pub is_failed: bool,
    /// Whether it is unknown if the last step has taken effect.
    pub is_in_doubt: bool,
}

/// Derives the state of one saga from a log. Events of other sagas do not count.
pub fn rebuild_state(events: &[SagaEvent], saga_id: &str) -> SagaState;

/// The vote of a participant.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum ParticipantVote {
    /// Yes: the participant waits for the decision.
    VoteCommit,
    /// No: the participant has aborted.
    VoteAbort,
}

/// The state of a participant, which is on disk before each answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum ParticipantState {
    /// It has not been asked yet.
    Working,
    /// It has voted yes, and waits for the decision.
    Ready,
    /// Final: the transaction is committed.
    Committed,
    /// Final: the transaction is aborted.
    Aborted,
}

/// A participant in one transaction.
#[derive(Debug, Clone)]
pub struct TwoPhaseParticipant { /* private */ }

impl TwoPhaseParticipant {
    /// Restores a participant from the state on its disk. Pass `Working` to create a new one.
    pub fn restore(state: ParticipantState) -> Self;

    /// The current state.
    pub fn state(&self) -> ParticipantState;

    /// The coordinator asks for a vote. `able` says whether the work is done and can be committed.
    pub fn prepare(&mut self, able: bool) -> ParticipantVote;

    /// The coordinator sends its decision.
    pub fn decide(&mut self, commit: bool);

    /// The coordinator has been silent for too long. A participant that has voted yes may no longer decide alone.
    pub fn on_timeout(&mut self);
}

/// Runs the steps of one saga.
pub struct SagaOrchestrator { /* private */ }

impl SagaOrchestrator {
    /// A saga without steps, which writes its events to `log`.
    pub fn new(saga_id: &str, log: Arc<dyn EventLog>) -> Self;

    /// Adds a step, and the compensation that undoes it. Names are unique in a saga.
    pub fn add_step<F, C>(&mut self, name: &str, action: F, compensation: C)
    where
        F: Fn() -> Result<(), SagaError> + Send + Sync + 'static,
        C: Fn() -> Result<(), SagaError> + Send + Sync + 'static;

    /// Runs all steps. After a failure it compensates the steps that have taken effect, or may have, and returns the
    /// failure. After `SagaError::Log` the saga has stopped where it was, and `resume` continues it.
    pub async fn execute(&mut self) -> Result<(), SagaError>;

    /// Continues after a crash, from the events in the log. If it is unknown whether the last step has taken effect,
    /// that step and all before it are compensated, and the result is `SagaError::Timeout`.
    pub async fn resume(&mut self) -> Result<(), SagaError>;
}

/// The state of a participant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum ThreePCState {
    /// It has not been asked yet.
    Working,
    /// It has answered that it can commit.
    Ready,
    /// It knows that all others can commit.
    PreCommitted,
    /// Final: the transaction is committed.
    Committed,
    /// Final: the transaction is aborted.
    Aborted,
}

/// A participant in one transaction with three phases.
#[derive(Debug, Clone)]
pub struct ThreePhaseParticipant { /* private */ }

impl ThreePhaseParticipant {
    /// Creates a participant in the given state. Pass `Working` for a new one.
    pub fn restore(state: ThreePCState) -> Self;

    /// The current state.
    pub fn state(&self) -> ThreePCState;

    /// Phase 1: the coordinator asks whether the participant can commit.
    pub fn can_commit(&mut self, able: bool) -> bool;

    /// Phase 2: all participants can commit. Returns whether this one accepts.
    pub fn pre_commit(&mut self) -> bool;

    /// Phase 3: the coordinator tells the participant to commit.
    pub fn do_commit(&mut self);

    /// The coordinator tells the participant to abort.
    pub fn abort(&mut self);

    /// The coordinator has failed. `others` are the states of all other participants that can be reached. Participants
    /// that time out at the same moment reach the same decision.
    pub fn on_timeout(&mut self, others: &[ThreePCState]);
}
