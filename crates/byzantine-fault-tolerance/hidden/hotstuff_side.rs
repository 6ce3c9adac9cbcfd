// One side of the comparison of HotStuff replicas: `api` is the reference or the submission.

use api::{Authenticator, HotStuffMessage, HotStuffPhase, HotStuffReplica, QuorumCertificate};
use testbed::{Side, View};

use super::super::hotstuff_calls::{COMMIT, DECIDE, PRE_COMMIT, PREPARE};
use super::{Ballot, Block, Call, PARENTS, extends, text};

const OWN_ID: u64 = 3;
const PHASES: [HotStuffPhase; 4] = [
    HotStuffPhase::Prepare,
    HotStuffPhase::PreCommit,
    HotStuffPhase::Commit,
    HotStuffPhase::Decide,
];

pub(super) struct OneReplica {
    replica: HotStuffReplica,
    /// View and block of the last vote in `Commit`.
    locked: Option<(u64, Block)>,
    /// The view and the phase of the last vote.
    voted: Option<(u64, usize)>,
}

impl Default for OneReplica {
    fn default() -> Self {
        let mut replica = HotStuffReplica::new(OWN_ID);
        for (block, &parent) in PARENTS.iter().enumerate().skip(1) {
            replica.add_block(hash(block), hash(parent));
        }
        Self {
            replica,
            locked: None,
            voted: None,
        }
    }
}

/// The hashes differ only in their last byte, so a solution must compare all of them.
fn hash(block: Block) -> [u8; 32] {
    let mut hash = [0; 32];
    hash[31] = block as u8;
    hash
}

fn ballot(certificate: &QuorumCertificate) -> Ballot {
    let phase = PHASES.iter().position(|phase| *phase == certificate.phase);
    (
        phase.unwrap_or_default(),
        certificate.view,
        certificate.node[31].into(),
    )
}

impl OneReplica {
    pub(super) fn lock(&self) -> Option<(u64, Block)> {
        self.locked
    }

    pub(super) fn vote(&mut self, call: &Call) -> Option<HotStuffMessage> {
        let (phase, view, block) = call.opens;
        let justify = call.certificate.map(|(phase, view, block)| {
            let content = (PHASES[phase], view, hash(block));
            let sign = |&id: &u64| (id, Authenticator::new(id).sign(&content));
            QuorumCertificate {
                phase: PHASES[phase],
                view,
                node: hash(block),
                signatures: call.signers.iter().map(sign).collect(),
            }
        });
        let vote = self.replica.process(HotStuffMessage {
            phase: PHASES[phase],
            view,
            node: hash(block),
            justify,
        });

        if vote.is_some() {
            self.voted = Some((view, phase));
            if phase == COMMIT {
                self.locked = Some((view, block));
            }
        }
        vote
    }

    /// The rule that decides whether the replica votes in this call.
    fn voting_rule(&self, call: &Call) -> &'static str {
        let (phase, view, block) = call.opens;
        let fits = match call.certificate {
            None => phase == PREPARE,
            Some((PREPARE, earlier, base)) if phase == PREPARE => {
                earlier < view && extends(block, base)
            }
            Some(ballot) => phase > PREPARE && ballot == (phase - 1, view, block),
        };
        let leaves_lock = self
            .locked
            .is_some_and(|(_, locked)| !extends(block, locked));
        match phase {
            DECIDE => "A replica never votes for a `Decide`. (1.6)",
            _ if self.voted >= Some((view, phase)) => {
                "A replica votes once in each phase of a view, and never after it has voted in a \
                 later phase or view. (1.6)"
            }
            _ if call.certificate.is_some() && call.signers != [0, 1, 2] => {
                "A certificate needs the signatures of a quorum, which here is three different \
                 replicas with ids from 0 to 3. (1.6)"
            }
            PREPARE if !fits => {
                "A `Prepare` must be justified by a `Prepare` certificate from an earlier view, \
                 and the proposed block must extend that certificate's block. (1.6)"
            }
            PREPARE if leaves_lock => {
                "This block does not extend the locked block. A replica votes for such a block \
                 only if the certificate is from a later view than the lock. (1.6)"
            }
            PREPARE => {
                "A replica votes for a justified `Prepare` if it has no lock or the block extends \
                 the locked block. The vote carries a certificate with only the replica's own \
                 signature. (1.6)"
            }
            PRE_COMMIT => {
                "A replica votes for a `PreCommit` when it is justified by the `Prepare` \
                 certificate for the same view and block, and not otherwise. (1.6)"
            }
            _ => {
                "A replica votes for a `Commit` when it is justified by the `PreCommit` \
                 certificate for the same view and block, and not otherwise. (1.6)"
            }
        }
    }
}

impl Side<Call> for OneReplica {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let rule = self.voting_rule(call);
        let vote = self.vote(call).map(|vote| {
            let content = (vote.phase, vote.view, vote.node);
            let own = [(OWN_ID, Authenticator::new(OWN_ID).sign(&content))];
            let is_signed = vote
                .justify
                .is_some_and(|it| (it.phase, it.view, it.node) == content && it.signatures == own);
            let signed = if is_signed { "with" } else { "without" };
            format!(
                "{:?} of block {} in view {}, {signed} a certificate of its own signature",
                vote.phase, vote.node[31], vote.view
            )
        });
        let none = || "None".to_owned();
        view.text(
            "the vote of replica 3 of 4",
            vote.unwrap_or_else(none),
            rule,
        );

        let shown = |certificate: Option<&QuorumCertificate>| {
            certificate.map(ballot).map_or_else(none, text)
        };
        let rule = "`prepare_qc()` is the certificate from the last `PreCommit` message that the \
                    replica voted for. (1.6)";
        view.text("prepare_qc()", shown(self.replica.prepare_qc()), rule);
        let rule = "`locked_qc()` is the certificate from the last `Commit` message that the \
                    replica voted for. (1.6)";
        view.text("locked_qc()", shown(self.replica.locked_qc()), rule);

        let decided = self.replica.decided();
        let decided = decided.map_or_else(none, |node| format!("block {}", node[31]));
        let rule = "A `Decide` counts only if a quorum has signed the `Commit` certificate for \
                    the same view and block. `decided()` returns the decided block of the latest \
                    view. (1.6)";
        view.text("decided()", decided, rule);
    }
}
