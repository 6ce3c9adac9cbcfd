// One side of the comparison of HotStuff replicas: `api` is the reference or the submission.

use api::{Authenticator, HotStuffMessage, HotStuffPhase, HotStuffReplica, QuorumCertificate};
use testbed::{Side, View};

use super::{Ballot, Block, Call, PARENTS, text};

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
}

impl Default for OneReplica {
    fn default() -> Self {
        let mut replica = HotStuffReplica::new(3);
        for (block, &parent) in PARENTS.iter().enumerate().skip(1) {
            replica.add_block(hash(block), hash(parent));
        }
        Self {
            replica,
            locked: None,
        }
    }
}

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
                phase: content.0,
                view,
                node: content.2,
                signatures: call.signers.iter().map(sign).collect(),
            }
        });
        let vote = self.replica.process(HotStuffMessage {
            phase: PHASES[phase],
            view,
            node: hash(block),
            justify,
        });
        if vote.is_some() && phase == 2 {
            self.locked = Some((view, block));
        }
        vote
    }
}

impl Side<Call> for OneReplica {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let vote = self.vote(call).map(|vote| {
            let content = (vote.phase, vote.view, vote.node);
            let own = [(3, Authenticator::new(3).sign(&content))];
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
        let rule = match call.opens.0 {
            0 => {
                "A replica votes for a `Prepare` only if the certificate is valid, and either the block extends \
                 the locked block or the certificate is from a later view than the lock. The replica must not \
                 have voted in this view or a later one. (1.6)"
            }
            3 => "A replica never votes for a `Decide`. (1.6)",
            _ => {
                "A replica votes for a `PreCommit` or `Commit` only if the message has a valid certificate of \
                 the previous phase for the same view and block. Each vote must be in a later view or phase than \
                 the replica's last vote. (1.6)"
            }
        };
        view.text(
            "the vote of replica 3 of 4",
            vote.unwrap_or_else(none),
            rule,
        );
        let shown = |certificate: Option<&QuorumCertificate>| {
            certificate.map(ballot).map_or_else(none, text)
        };
        let rule = "`prepare_qc()` is the certificate from the last `PreCommit` message that the replica voted for. (1.6)";
        view.text("prepare_qc()", shown(self.replica.prepare_qc()), rule);
        let rule = "`locked_qc()` is the certificate from the last `Commit` message that the replica voted for. (1.6)";
        view.text("locked_qc()", shown(self.replica.locked_qc()), rule);
        let decided = self.replica.decided();
        let decided = decided.map_or_else(none, |node| format!("block {}", node[31]));
        let rule = "`decided()` returns the block of the `Decide` with the latest view, among those that had a \
                    valid `Commit` certificate. (1.6)";
        view.text("decided()", decided, rule);
    }
}
