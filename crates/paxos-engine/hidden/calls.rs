//! The calls that the tests make on both the reference and the submission.

use std::fmt::{self, Debug, Formatter};

/// A proposal number (round, proposer) that both sides can use. It prints as in the handout:
/// `(3,1)`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Number(pub(crate) u64, pub(crate) u64);

impl Number {
    /// Returns the bytes of the value that is proposed under this number. The values of proposer 0
    /// are empty, and those of proposer 2 are not UTF-8.
    pub(crate) fn value(self) -> Vec<u8> {
        let text = format!("the value of {self:?}");
        match self {
            Self(_, 0) => Vec::new(),
            Self(_, 2) => [text.as_bytes(), b"\xff\0"].concat(),
            _ => text.into_bytes(),
        }
    }
}

/// Formats the bytes of a value, so that the values of both sides can be compared.
pub(crate) fn escaped(bytes: &[u8]) -> String {
    bytes.escape_ascii().to_string()
}

#[derive(Clone)]
pub(crate) enum AcceptorCall {
    Prepare(Number),
    /// Sends an `Accept`, whose value is derived from its number.
    Accept(Number),
    /// The acceptor restarts with what `promised` and `accepted` return.
    Restart,
}

/// A call on a proposer. `to` selects the proposal being answered: 0 is the latest, 1 the one
/// before it, and so on.
#[derive(Clone)]
pub(crate) enum ProposerCall {
    Prepare,
    Promise {
        to: usize,
        from: u64,
        /// The accepted proposal that the promise reports. It is ignored unless its number is below
        /// the one being promised.
        reports: Option<Number>,
    },
    /// A refusal whose `highest_seen` is `above` rounds higher than the proposal.
    Nack {
        to: usize,
        from: u64,
        above: u64,
    },
    /// The proposer restarts with the round that it has used last.
    Restart,
}

#[derive(Clone)]
pub(crate) enum InstanceCall {
    New {
        acceptors: u64,
        learners: usize,
    },
    Fail(u64),
    Recover(u64),
    /// Recovers this acceptor, and fails all the others.
    RecoverOnly(u64),
    RecoverAll,
    /// Calls `propose_as` with this proposer, or `propose` if it is `None`.
    Propose(Option<u64>),
}

#[derive(Clone)]
pub(crate) enum LogCall {
    /// Creates a log with this many acceptors.
    New(u64),
    Fail(u64),
    Recover(u64),
    Lead(u64),
    Append,
}

/// Tells a learner that acceptor `by` has accepted proposal `of`.
#[derive(Clone)]
pub(crate) struct Accepted {
    pub(crate) of: Number,
    pub(crate) by: u64,
}

impl Debug for Number {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "({},{})", self.0, self.1)
    }
}

impl Debug for AcceptorCall {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Prepare(number) => write!(f, "receive_prepare({number:?})"),
            Self::Accept(number) => {
                write!(f, "receive_accept({number:?}, the value of {number:?})")
            }
            Self::Restart => f.write_str("restore(7, promised(), accepted())"),
        }
    }
}

impl Debug for ProposerCall {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let proposal = |to: &usize| ["last", "second last", "third last"][*to];
        match self {
            Self::Prepare => f.write_str("prepare()"),
            Self::Promise { to, from, reports } => {
                write!(
                    f,
                    "a Promise of acceptor {from} for the {} proposal",
                    proposal(to)
                )?;
                if let Some(number) = reports {
                    write!(
                        f,
                        ", with the value of {number:?} if that number is smaller"
                    )?;
                }
                Ok(())
            }
            Self::Nack { to, from, above } => write!(
                f,
                "a Nack of acceptor {from} for the {} proposal, which names proposer 2 and \
                 that proposal's round + {above}",
                proposal(to)
            ),
            Self::Restart => f.write_str("restore(1, the round of the last prepare())"),
        }
    }
}

impl Debug for InstanceCall {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::New {
                acceptors,
                learners,
            } => write!(f, "PaxosInstance::new(1, {acceptors}, {learners})"),
            Self::Fail(id) => write!(f, "fail_acceptor({id})"),
            Self::Recover(id) => write!(f, "recover_acceptor({id})"),
            Self::RecoverOnly(id) => write!(f, "all acceptors fail, and {id} recovers"),
            Self::RecoverAll => f.write_str("all acceptors recover"),
            Self::Propose(Some(id)) => write!(f, "propose_as({id}, a new value)"),
            Self::Propose(None) => f.write_str("propose(a new value)"),
        }
    }
}

impl Debug for LogCall {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::New(acceptors) => write!(f, "PaxosLog::new({acceptors})"),
            Self::Fail(id) => write!(f, "fail_acceptor({id})"),
            Self::Recover(id) => write!(f, "recover_acceptor({id})"),
            Self::Lead(id) => write!(f, "lead({id})"),
            Self::Append => f.write_str("append(a value)"),
        }
    }
}

impl Accepted {
    /// Returns a proposal's value. There are only two, so that different proposals often share one.
    pub(crate) fn value_of(Number(round, proposer_id): Number) -> &'static str {
        if (round + proposer_id) % 2 == 0 {
            "x"
        } else {
            ""
        }
    }
}

impl Debug for Accepted {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "learn({:?}, {:?}, {})",
            self.of,
            Self::value_of(self.of),
            self.by
        )
    }
}
