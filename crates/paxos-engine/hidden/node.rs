//! A proposer or an acceptor, as a process of the simulator.

use std::fmt;

use testbed::{Boot, Effects, Process};

use super::diagram::{accept_text, answer_text, prepare_text};
use super::explore::text;
use crate::{Acceptor, Phase1Message, Phase2Message, ProposalNumber, Proposer, Value};

/// The id of the first acceptor. Nodes with lower ids are proposers.
pub(super) const FIRST_ACCEPTOR: u64 = 4;

#[derive(Clone)]
pub(super) enum Message {
    Prepare(ProposalNumber),
    Answer(Phase1Message),
    Accept(ProposalNumber, Value),
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&match self {
            Self::Prepare(proposal) => prepare_text(*proposal),
            Self::Answer(answer) => answer_text(answer),
            Self::Accept(proposal, value) => accept_text(*proposal, value),
        })
    }
}

#[derive(Debug, Clone)]
pub(super) enum Request {
    Prepare,
    /// Starts phase 2. With the number 3, the proposer's own value is `v3`.
    Propose(usize),
}

/// A node has both roles, but its id decides which of them is used.
pub(super) struct Node {
    acceptor: Acceptor,
    proposer: Proposer,
    last_round: Option<u64>,
    /// Whether the acceptor granted the last `Accept` that it received.
    pub(super) has_accepted: bool,
}

#[derive(Default)]
pub(super) struct Disk {
    promised: Option<ProposalNumber>,
    accepted: Option<(ProposalNumber, Value)>,
    last_round: Option<u64>,
}

impl Node {
    pub(super) fn boot(boot: Boot<Disk>) -> Self {
        let disk = boot.durable;
        let acceptor_id = boot.id.saturating_sub(FIRST_ACCEPTOR);
        Self {
            acceptor: Acceptor::restore(acceptor_id, disk.promised, disk.accepted),
            proposer: match disk.last_round {
                Some(round) => Proposer::restore(boot.id, round),
                None => Proposer::new(boot.id),
            },
            last_round: disk.last_round,
            has_accepted: false,
        }
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Input = Request;
    type Durable = Disk;

    fn on_input(&mut self, request: Request, fx: &mut Effects<Self>) {
        let acceptors = FIRST_ACCEPTOR..=fx.nodes();
        let message = match request {
            Request::Prepare => {
                let Phase1Message::Prepare { proposal } = self.proposer.prepare() else {
                    return;
                };
                self.last_round = Some(proposal.round);
                Message::Prepare(proposal)
            }
            Request::Propose(own) => {
                let accept = self
                    .proposer
                    .accept(Value(format!("v{own}").into()), acceptors.clone().count());
                let Some(Phase2Message::Accept { proposal, value }) = accept else {
                    return;
                };
                Message::Accept(proposal, value)
            }
        };
        fx.note(|| format!("{message:?}"));
        acceptors.for_each(|to| fx.send(to, message.clone()));
    }

    fn on_message(&mut self, from: u64, message: Message, fx: &mut Effects<Self>) {
        match message {
            Message::Prepare(proposal) => {
                let answer = self.acceptor.receive_prepare(proposal);
                fx.send(from, Message::Answer(answer));
            }
            Message::Answer(answer) => self.proposer.receive_promise(from - FIRST_ACCEPTOR, answer),
            Message::Accept(proposal, value) => {
                let answer = self.acceptor.receive_accept(proposal, value.clone());
                self.has_accepted = matches!(answer, Phase2Message::Accepted { .. });
                fx.note(|| match self.has_accepted {
                    true => format!("accepts {}", text(&value)),
                    false => "refuses".to_owned(),
                });
            }
        }
    }

    fn persist(self) -> Disk {
        Disk {
            promised: self.acceptor.promised(),
            accepted: self.acceptor.accepted(),
            last_round: self.last_round,
        }
    }
}
