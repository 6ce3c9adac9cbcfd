//! Valid messages of PBFT with one thing changed.

use testbed::check_eq;
use testbed::forge::{self, Change};

use super::drafts::{Draft, Kind, ViewChange, checkpoints, deliver};
use crate::{Checkpoint, PbftMessage, PbftReplica};

/// Replicas, and their quorum.
const GROUPS: [(u64, u64); 2] = [(4, 3), (5, 4)];

/// Views that differ by 20 have the same primary in both groups.
const OF_ANY: [Change<'static, Draft>; 3] = [
    ("a later view", &|it| it.view += 20),
    ("another digest", &|it| it.digest_of += 7),
    ("a wrong signature", &|it| it.is_forged = true),
];

fn forged_votes(valid: &[Draft], total: u64) -> Vec<(String, Vec<Draft>)> {
    let more: [Change<'_, Draft>; 3] = [
        ("another sequence number", &|it| it.seq += 50),
        ("the first id that does not exist", &|it| it.from = total),
        ("an id that is 2^32 too large", &|it| it.from += 1 << 32),
    ];
    let mut changes = [OF_ANY, more].concat();
    if valid[0].kind == Kind::Prepare {
        changes.push(("the primary as its sender", &|it| it.from = 0));
    }
    forge::items(valid, &changes)
}

#[test]
fn no_forged_vote_completes_a_quorum() {
    let rule = "A vote counts only if it is authentic and has the same view, sequence number and digest as the \
                pre-prepare. Each replica counts once. (1.3, 1.4)";
    for (total, quorum) in GROUPS {
        let mut replica = PbftReplica::new(1, total as u32);
        let pre_prepare = Draft::new(Kind::PrePrepare, 0, 1, 0);
        let other_bytes = Draft {
            bytes_of: 2,
            ..pre_prepare
        };
        let action =
            "whether a backup prepares a pre-prepare whose digest belongs to a different request";
        check_eq(
            action,
            other_bytes.deliver(&mut replica.clone()),
            false,
            "A backup must check that the digest in a pre-prepare matches the request in that pre-prepare. \
             Otherwise votes with the same digest could stand for two different requests. (1.4)",
        );
        let is_prepared = pre_prepare.deliver(&mut replica);
        check_eq(
            &testbed::in_setup("whether a backup prepares a valid pre-prepare"),
            is_prepared,
            true,
            "A backup must answer a valid pre-prepare with a `Prepare`. (1.4)",
        );
        for (kind, end) in [(Kind::Prepare, quorum), (Kind::Commit, quorum + 1)] {
            let vote = |from| Draft::new(kind, 0, 1, from);
            for (change, votes) in forged_votes(&Vec::from_iter((2..end).map(vote)), total) {
                let mut replica = replica.clone();
                let completes = votes.iter().any(|vote| vote.deliver(&mut replica));
                check_eq(
                    &format!(
                        "one of {total} replicas gets just enough {kind:?} votes, but with {change}: whether it \
                         treats them as a quorum"
                    ),
                    completes,
                    false,
                    rule,
                );
            }
            for from in 2..total {
                vote(from).deliver(&mut replica);
            }
        }
    }
}

/// The start of view 21, which replica 1 leads. The last view-change has checkpoint 10, and the requests 11 and 12.
#[derive(Clone)]
struct Start {
    total: u64,
    view_changes: Vec<ViewChange>,
    repeated: Vec<Draft>,
}

impl Start {
    fn new((total, quorum): (u64, u64)) -> Self {
        let mut start = Self {
            total,
            view_changes: (1..=quorum).map(|from| ViewChange::new(21, from)).collect(),
            repeated: Vec::new(),
        };
        start.report().checkpoints = checkpoints(10, 0..quorum);
        for seq in [11, 12] {
            start
                .repeated
                .push(Draft::new(Kind::PrePrepare, 21, seq, 1));
            let prepared = &mut start.report().prepared;
            prepared.push(Draft::new(Kind::PrePrepare, 0, seq, 0));
            prepared.extend((2..=quorum).map(|from| Draft::new(Kind::Prepare, 0, seq, from)));
        }
        start
    }

    fn report(&mut self) -> &mut ViewChange {
        self.view_changes.last_mut().expect("there is a quorum")
    }

    fn is_entered_by(&self, replica: &mut PbftReplica) -> bool {
        let message = PbftMessage::NewView {
            view: 21,
            view_changes: self.view_changes.iter().map(ViewChange::message).collect(),
            pre_prepares: self.repeated.iter().map(Draft::message).collect(),
            signature: Vec::new(),
        };
        replica.on_new_view(&message.signed(1));
        replica.view() == 21
    }

    /// A replica that has got the view-changes of the others.
    fn witness(&self, id: u64) -> PbftReplica {
        let mut replica = PbftReplica::new(id, self.total as u32);
        for view_change in self.view_changes.iter().filter(|it| it.from != id) {
            deliver(&mut replica, &view_change.message());
        }
        replica
    }

    /// Checks that no backup enters the view after `change`, and returns the backups.
    #[track_caller]
    fn check_refused(&self, words: &str, change: &dyn Fn(&mut Self)) -> [PbftReplica; 2] {
        let mut forged = self.clone();
        change(&mut forged);
        let mut backups = [PbftReplica::new(0, self.total as u32), self.witness(0)];
        let action = format!(
            "a NewView for {} replicas has {words}. Whether a backup enters the view, first without and then \
             with having seen the genuine view-changes",
            self.total
        );
        let rule = "A backup must reject a `NewView` unless the message holds view-changes from a quorum and \
                    exactly the pre-prepares that follow from them. Each view-change must prove the checkpoint \
                    and the requests that it reports. (1.5)";
        check_eq(
            &action,
            backups
                .each_mut()
                .map(|backup| forged.is_entered_by(backup)),
            [false; 2],
            rule,
        );
        backups
    }
}

#[test]
fn no_forged_new_view_replaces_a_request() {
    let mut valid = Start::new(GROUPS[0]);
    valid.view_changes.push(ViewChange::new(21, 0));
    let enters = valid.is_entered_by(&mut PbftReplica::new(0, 4));
    check_eq(
        &testbed::in_setup("whether a backup enters a view with a valid NewView"),
        enters,
        true,
        "A backup must enter a later view when the `NewView` holds valid view-changes from a quorum and exactly \
         the pre-prepares that follow from them. (1.5)",
    );
    for mut start in GROUPS.map(Start::new) {
        let total = start.total;
        let changes: [Change<'_, ViewChange>; 3] = [
            ("an earlier view", &|it| it.view = 1),
            ("a wrong signature", &|it| it.is_forged = true),
            ("an id that does not exist", &|it| it.from = total),
        ];
        for (words, forged) in forge::items(&start.view_changes, &changes) {
            start.check_refused(&format!("view-changes with {words}"), &|it| {
                it.view_changes.clone_from(&forged)
            });
        }
        let changes: [Change<'_, Checkpoint>; 4] = [
            ("another sequence number", &|it| {
                *it = Checkpoint::signed(9, it.digest, it.replica_id)
            }),
            ("another digest", &|it| {
                *it = Checkpoint::signed(10, [2; 32], it.replica_id)
            }),
            ("an id that does not exist", &|it| {
                *it = Checkpoint::signed(10, it.digest, total)
            }),
            ("no signature", &|it| it.signature.clear()),
        ];
        for (words, forged) in forge::items(&start.report().checkpoints, &changes) {
            start.check_refused(&format!("reported checkpoints with {words}"), &|it| {
                it.report().checkpoints.clone_from(&forged)
            });
        }
        let proofs = start.report().prepared.clone();
        let half = proofs.len() / 2;
        for prepares in [1..half, half + 1..2 * half] {
            for (words, forged) in forged_votes(&proofs[prepares.clone()], total) {
                start.check_refused(&format!("reported prepares with {words}"), &|it| {
                    it.report()
                        .prepared
                        .splice(prepares.clone(), forged.clone());
                });
            }
        }
        let changes: [Change<'_, Draft>; 2] = [
            ("other bytes", &|it| it.bytes_of = 7),
            ("another request", &|it| {
                (it.bytes_of, it.digest_of) = (7, 7)
            }),
        ];
        for (words, forged) in forge::items(&start.repeated, &changes) {
            start.check_refused(&format!("pre-prepares with {words}"), &|it| {
                it.repeated.clone_from(&forged)
            });
        }
        for digest_of in [7, 11] {
            start.check_refused(
                "a reported request with other bytes than its digest says",
                &|it| {
                    it.report().prepared[0].bytes_of = 7;
                    (it.repeated[0].bytes_of, it.repeated[0].digest_of) = (7, digest_of);
                },
            );
        }
    }
}

#[test]
fn every_part_of_a_view_change_is_checked() {
    for mut start in GROUPS.map(Start::new) {
        let report = start.report().clone();
        let check = |words: &str, change: &dyn Fn(&mut Start)| {
            let enters = start
                .check_refused(words, change)
                .map(|mut backup| start.is_entered_by(&mut backup));
            check_eq(
                &format!("whether backups follow a valid NewView after one with {words}"),
                enters,
                [true; 2],
                "A replica must ignore an invalid `NewView` completely, so that it still accepts a valid one \
                 afterwards. (1.4, 1.5)",
            );
        };
        let reports = forge::fields(
            &report,
            &[
                ("a pre-prepare with a wrong signature", &|it| {
                    it.prepared[0].is_forged = true
                }),
                ("a prepare with a wrong signature", &|it| {
                    it.prepared[1].is_forged = true
                }),
                ("one checkpoint twice", &|it| {
                    it.checkpoints[1] = it.checkpoints[2].clone()
                }),
                ("one prepare twice", &|it| it.prepared[1] = it.prepared[2]),
                ("a commit in place of a prepare", &|it| {
                    it.prepared[1].kind = Kind::Commit
                }),
                ("proofs of the new view", &|it| {
                    for draft in &mut it.prepared {
                        (draft.view, draft.from) = (21, draft.from.max(1));
                    }
                }),
            ],
        );
        for (words, report) in reports {
            check(&format!("a report with {words}"), &|it| {
                *it.report() = report.clone()
            });
            let mut forged = start.clone();
            *forged.report() = report;
            let mut primary = forged.witness(1);
            deliver(&mut primary, &ViewChange::new(21, 0).message());
            let action = format!(
                "view() of the next primary after a report with {words}, and valid ones of a quorum"
            );
            check_eq(
                &action,
                primary.view(),
                21,
                "The next primary must ignore an invalid `ViewChange`. It must start its view as soon as it has \
                 valid view-changes from a quorum. (1.5)",
            );
        }
        for (words, forged) in forge::items(&start.repeated, &OF_ANY) {
            check(&format!("pre-prepares with {words}"), &|it| {
                it.repeated.clone_from(&forged)
            });
        }
        check("one pre-prepare too many", &|it| {
            it.repeated.push(Draft::new(Kind::PrePrepare, 21, 13, 1))
        });
        check("a view-change for a later view", &|it| {
            it.report().view = 41
        });
    }
}
