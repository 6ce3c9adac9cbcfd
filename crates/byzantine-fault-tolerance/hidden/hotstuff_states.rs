//! All states of three correct replicas of HotStuff and a faulty replica that leads each view, with
//! two blocks of which at most one may be decided.

use testbed::Steps;

use super::cast::{CORRECT, Cast, Table};
use crate::{Authenticator, HotStuffMessage, HotStuffPhase, HotStuffReplica, QuorumCertificate};

pub(super) const BLOCKS: [(&str, [u8; 32]); 2] = [("x", [1; 32]), ("y", [2; 32])];
/// The phases in which replicas vote.
const PHASES: [HotStuffPhase; 3] = [
    HotStuffPhase::Prepare,
    HotStuffPhase::PreCommit,
    HotStuffPhase::Commit,
];
// Indices of `PHASES`.
const PREPARE: usize = 0;
const COMMIT: usize = 2;
const MAX_VIEWS: usize = 3;

/// The indices of a phase, a view and a block. View 1 has the index 0.
type Ballot = (usize, usize, usize);

/// The members that have voted, as bits, by phase, view and block.
type Voters = [[[u8; BLOCKS.len()]; MAX_VIEWS]; PHASES.len()];

/// A certificate as the faulty leader can build it. If too few have voted, it pads the signatures.
#[derive(Debug, Clone, Copy)]
struct Claim {
    ballot: Ballot,
    has_quorum: bool,
}

/// A message of the leader.
#[derive(Debug, Clone, Copy)]
struct Input {
    opens: Ballot,
    certificate: Option<Claim>,
}

#[derive(Debug, Clone, Copy, Hash)]
pub(super) struct State {
    members: [usize; CORRECT],
    /// The block that a correct replica has decided.
    decided: Option<usize>,
}

pub(super) struct HotStuff {
    views: usize,
    is_symmetric: bool,
    cast: Cast<HotStuffReplica, Ballot>,
    decisions: Table<bool>,
}

impl HotStuff {
    /// Prepares a search of the first `views` views. With `is_symmetric`, states that differ only
    /// by swapping replicas, or by swapping x and y, count as one.
    pub(super) fn new(views: usize, is_symmetric: bool) -> (Self, State) {
        let mut replica = HotStuffReplica::new(1);
        for (_, block) in BLOCKS {
            replica.add_block(block, [0; 32]);
        }
        let hotstuff = Self {
            views,
            is_symmetric,
            cast: Cast::new(replica),
            decisions: Table::default(),
        };
        let start = State {
            members: [0; CORRECT],
            decided: None,
        };
        (hotstuff, start)
    }

    /// The blocks that correct replicas have decided, or can decide now.
    pub(super) fn decided(&mut self, state: &State) -> Vec<usize> {
        let mut decided = Vec::from_iter(state.decided);
        let voters = self.voters(state);
        for view in 0..self.views {
            for block in 0..BLOCKS.len() {
                let claim = Claim::new(&voters, (COMMIT, view, block));
                for member in state.members {
                    let decides = self.decides(member, claim);
                    if decides && !decided.contains(&block) {
                        decided.push(block);
                    }
                }
            }
        }
        decided
    }

    /// Whether a member accepts a `Decide` with this certificate.
    fn decides(&mut self, member: usize, claim: Claim) -> bool {
        self.decisions.get(member, claim.number(), || {
            let certificate = claim.certificate();
            let QuorumCertificate { view, node, .. } = certificate;
            let mut replica = self.cast.replica(member).clone();
            replica.process(HotStuffMessage {
                phase: HotStuffPhase::Decide,
                view,
                node,
                justify: Some(certificate),
            });
            replica.decided() == Some(node)
        })
    }

    /// Whether a quorum has voted for the block in the `Commit` of some view.
    pub(super) fn is_certified(&self, state: &State, block: usize) -> bool {
        let voters = self.voters(state);
        (0..self.views).any(|view| Claim::new(&voters, (COMMIT, view, block)).has_quorum)
    }

    /// Adds all possible next steps. `decided` is what `decided` returns for this state.
    pub(super) fn next(&mut self, state: &State, decided: Option<usize>, steps: &mut Steps<State>) {
        let state = State { decided, ..*state };
        let voters = self.voters(&state);
        // Before the first vote, the two blocks are interchangeable.
        let is_first = self.is_symmetric && voters == Voters::default();
        let blocks = if is_first { 1 } else { BLOCKS.len() };

        for view in 0..self.views {
            for block in 0..blocks {
                self.send(&state, (PREPARE, view, block), None, steps);
                for earlier in 0..view {
                    for proven in 0..BLOCKS.len() {
                        let claim = Claim::new(&voters, (PREPARE, earlier, proven));
                        self.send(&state, (PREPARE, view, block), Some(claim), steps);
                    }
                }
                for phase in 1..PHASES.len() {
                    let claim = Claim::new(&voters, (phase - 1, view, block));
                    self.send(&state, (phase, view, block), Some(claim), steps);
                }
            }
        }
    }

    /// Adds a step for each replica that would vote for this message.
    fn send(
        &mut self,
        state: &State,
        opens: Ballot,
        certificate: Option<Claim>,
        steps: &mut Steps<State>,
    ) {
        let input = Input { opens, certificate };
        for (at, before) in state.members.into_iter().enumerate() {
            let react = |replica: &HotStuffReplica| react(replica, input);
            let after = self.cast.react(before, input.number(), react);
            if after == before {
                continue;
            }

            let mut next = *state;
            next.members[at] = after;
            if self.is_symmetric {
                next.members.sort_unstable();
            }
            steps.add(next, || {
                let past = self.cast.past(before).iter().map(|&ballot| text(ballot));
                let past = past.collect::<Vec<_>>().join(", ");
                let certificate = match certificate {
                    Some(claim) if claim.has_quorum => {
                        format!("a certificate for {}", text(claim.ballot))
                    }
                    Some(claim) => format!("too few signatures for {}", text(claim.ballot)),
                    None => "no certificate".to_owned(),
                };
                let opens = text(opens);
                format!(
                    "a replica that has voted for [{past}] votes for {opens}, with {certificate}"
                )
            });
        }
    }

    fn voters(&self, state: &State) -> Voters {
        let mut voters = Voters::default();
        for (at, &member) in state.members.iter().enumerate() {
            for &(phase, view, block) in self.cast.past(member) {
                voters[phase][view][block] |= 1 << at;
            }
        }
        voters
    }
}

impl Claim {
    fn new(voters: &Voters, ballot: Ballot) -> Self {
        let (phase, view, block) = ballot;
        // The faulty replica adds the third vote.
        let has_quorum = voters[phase][view][block].count_ones() >= 2;
        Self { ballot, has_quorum }
    }

    fn number(self) -> usize {
        2 * number(self.ballot) + usize::from(self.has_quorum)
    }

    fn certificate(self) -> QuorumCertificate {
        let (phase, view, block) = self.ballot;
        let phase = PHASES[phase];
        let view = view as u64 + 1;
        let (_, node) = BLOCKS[block];
        let signers = if self.has_quorum {
            [0, 1, 2]
        } else {
            [0, 0, 1]
        };
        let sign = |id| (id, Authenticator::new(id).sign(&(phase, view, node)));
        QuorumCertificate {
            phase,
            view,
            node,
            signatures: signers.map(sign).to_vec(),
        }
    }
}

impl Input {
    /// A small number that differs for each input, as the key of the cache.
    fn number(self) -> usize {
        let certificate = self.certificate.map_or(0, |claim| 1 + claim.number());
        let certificates = 1 + 2 * PHASES.len() * MAX_VIEWS * BLOCKS.len();
        number(self.opens) * certificates + certificate
    }
}

fn react(replica: &HotStuffReplica, input: Input) -> Option<(HotStuffReplica, Vec<Ballot>)> {
    let mut after = replica.clone();
    let (phase, view, block) = input.opens;
    let (_, node) = BLOCKS[block];
    let vote = after.process(HotStuffMessage {
        phase: PHASES[phase],
        view: view as u64 + 1,
        node,
        justify: input.certificate.map(Claim::certificate),
    })?;

    let phase = PHASES.into_iter().position(|phase| phase == vote.phase)?;
    let view = usize::try_from(vote.view).ok()? - 1;
    let block = BLOCKS.into_iter().position(|(_, node)| node == vote.node)?;
    Some((after, vec![(phase, view, block)]))
}

fn number((phase, view, block): Ballot) -> usize {
    (phase * MAX_VIEWS + view) * BLOCKS.len() + block
}

fn text((phase, view, block): Ballot) -> String {
    let (name, _) = BLOCKS[block];
    format!("{name} in {:?} of view {}", PHASES[phase], view + 1)
}
