//! Changes one part of a valid PBFT message at a time, and checks that replicas then ignore it.

use testbed::check_eq;
use testbed::forge::{self, Change};

use super::drafts::{Draft, Kind, ViewChange, checkpoints, deliver};
use crate::{Checkpoint, PbftMessage, PbftReplica};

#[derive(Clone, Copy)]
struct Group {
    total: u64,
    quorum: u64,
}

const GROUPS: [Group; 2] = [
    Group {
        total: 4,
        quorum: 3,
    },
    Group {
        total: 5,
        quorum: 4,
    },
];
/// Views that differ by this number have the same primary in both groups.
const SAME_PRIMARY: u64 = 20;
/// The view that the tests start. Replica 1 leads it, as it does view 1.
const NEW_VIEW: u64 = 1 + SAME_PRIMARY;
/// A request that no valid message mentions.
const OTHER_REQUEST: u64 = 7;

/// The changes that make any kind of message invalid.
const COMMON_CHANGES: [Change<'static, Draft>; 3] = [
    ("a later view", &|it| it.view += SAME_PRIMARY),
    ("another digest", &|it| it.digest_of += 7),
    ("a wrong signature", &|it| it.is_forged = true),
];

fn forged_votes(valid: &[Draft], total: u64) -> Vec<(String, Vec<Draft>)> {
    let more: [Change<'_, Draft>; 3] = [
        ("another sequence number", &|it| it.seq += 50),
        ("the first id that does not exist", &|it| it.from = total),
        ("an id that is 2^32 too large", &|it| it.from += 1 << 32),
    ];
    let mut changes = [COMMON_CHANGES, more].concat();
    if valid[0].kind == Kind::Prepare {
        changes.push(("the primary as its sender", &|it| it.from = 0));
    }
    forge::items(valid, &changes)
}

#[test]
fn no_forged_vote_completes_a_quorum() {
    for group in GROUPS {
        let mut replica = PbftReplica::new(1, group.total as u32);
        only_a_valid_pre_prepare_is_accepted(&mut replica);
        // The replica has its own vote, and the pre-prepare stands for the primary's prepare.
        check_forged_votes(&mut replica, group.total, Kind::Prepare, group.quorum - 2);
        check_forged_votes(&mut replica, group.total, Kind::Commit, group.quorum - 1);
    }
}

fn only_a_valid_pre_prepare_is_accepted(replica: &mut PbftReplica) {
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
        "A backup must check that the digest in a pre-prepare matches the request in that \
         pre-prepare. Otherwise votes with the same digest could stand for two different \
         requests. (1.4)",
    );

    let is_prepared = pre_prepare.deliver(replica);
    check_eq(
        &testbed::in_setup("whether a backup prepares a valid pre-prepare"),
        is_prepared,
        true,
        "A backup must answer a valid pre-prepare with a `Prepare`. (1.4)",
    );
}

/// Tries each forgery of the `missing` votes on a copy of the replica, and then delivers valid
/// ones.
fn check_forged_votes(replica: &mut PbftReplica, total: u64, kind: Kind, missing: u64) {
    let rule = "A vote counts only if it is authentic and has the same view, sequence number and \
                digest as the pre-prepare. Each replica counts once. (1.3, 1.4)";
    let vote = |from| Draft::new(kind, 0, 1, from);
    let valid: Vec<_> = (2..2 + missing).map(vote).collect();
    for (change, votes) in forged_votes(&valid, total) {
        let mut replica = replica.clone();
        let mut completes = false;
        for vote in votes {
            completes |= vote.deliver(&mut replica);
        }
        check_eq(
            &format!(
                "one of {total} replicas gets just enough {kind:?} votes, but with {change}: \
                 whether it treats them as a quorum"
            ),
            completes,
            false,
            rule,
        );
    }

    for from in 2..total {
        vote(from).deliver(replica);
    }
}

/// A `NewView` for [`NEW_VIEW`]. Its last view-change reports checkpoint 10, and the requests 11
/// and 12.
#[derive(Clone)]
struct NewView {
    total: u64,
    view_changes: Vec<ViewChange>,
    repeated: Vec<Draft>,
}

impl NewView {
    fn new(Group { total, quorum }: Group) -> Self {
        let mut new_view = Self {
            total,
            view_changes: (1..=quorum)
                .map(|from| ViewChange::new(NEW_VIEW, from))
                .collect(),
            repeated: Vec::new(),
        };
        new_view.report().checkpoints = checkpoints(10, 0..quorum);
        for seq in [11, 12] {
            new_view
                .repeated
                .push(Draft::new(Kind::PrePrepare, NEW_VIEW, seq, 1));
            let prepared = &mut new_view.report().prepared;
            prepared.push(Draft::new(Kind::PrePrepare, 0, seq, 0));
            prepared.extend((2..=quorum).map(|from| Draft::new(Kind::Prepare, 0, seq, from)));
        }
        new_view
    }

    /// The only view-change that reports anything.
    fn report(&mut self) -> &mut ViewChange {
        self.view_changes.last_mut().expect("there is a quorum")
    }

    /// Delivers the message, and returns whether the replica enters the view.
    fn deliver(&self, replica: &mut PbftReplica) -> bool {
        let message = PbftMessage::NewView {
            view: NEW_VIEW,
            view_changes: self.view_changes.iter().map(ViewChange::message).collect(),
            pre_prepares: self.repeated.iter().map(Draft::message).collect(),
            signature: Vec::new(),
        };
        replica.on_new_view(&message.signed(1));
        replica.view() == NEW_VIEW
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
    fn check_refused(&self, defect: &str, change: &dyn Fn(&mut Self)) -> [PbftReplica; 2] {
        let mut forged = self.clone();
        change(&mut forged);
        let mut backups = [PbftReplica::new(0, self.total as u32), self.witness(0)];
        let enters = backups.each_mut().map(|backup| forged.deliver(backup));

        let action = format!(
            "a NewView for {} replicas has {defect}. Whether a backup enters the view, first \
             without and then with having seen the genuine view-changes",
            self.total
        );
        let rule = "A backup must reject a `NewView` unless the message holds view-changes from a \
                    quorum and exactly the pre-prepares that follow from them. Each view-change \
                    must prove the checkpoint and the requests that it reports. (1.5)";
        check_eq(&action, enters, [false; 2], rule);
        backups
    }

    /// Like [`Self::check_refused`], but the backups must accept the valid message afterwards.
    fn check_ignored(&self, defect: &str, change: &dyn Fn(&mut Self)) {
        let backups = self.check_refused(defect, change);
        let enters = backups.map(|mut backup| self.deliver(&mut backup));
        check_eq(
            &format!("whether backups follow a valid NewView after one with {defect}"),
            enters,
            [true; 2],
            "A replica must ignore an invalid `NewView` completely, so that it still accepts a \
             valid one afterwards. (1.4, 1.5)",
        );
    }
}

#[test]
fn no_forged_new_view_replaces_a_request() {
    let mut valid = NewView::new(GROUPS[0]);
    valid.view_changes.push(ViewChange::new(NEW_VIEW, 0));
    let enters = valid.deliver(&mut PbftReplica::new(0, 4));
    check_eq(
        &testbed::in_setup("whether a backup enters a view with a valid NewView"),
        enters,
        true,
        "A backup must enter a later view when the `NewView` holds valid view-changes from a \
         quorum and exactly the pre-prepares that follow from them. (1.5)",
    );

    for group in GROUPS {
        forged_view_changes_are_refused(group);
        forged_checkpoints_are_refused(group);
        forged_prepares_are_refused(group);
        replaced_requests_are_refused(group);
    }
}

fn forged_view_changes_are_refused(group: Group) {
    let new_view = NewView::new(group);
    let changes: [Change<'_, ViewChange>; 3] = [
        ("an earlier view", &|it| it.view = 1),
        ("a wrong signature", &|it| it.is_forged = true),
        ("an id that does not exist", &|it| it.from = group.total),
    ];
    for (defect, forged) in forge::items(&new_view.view_changes, &changes) {
        new_view.check_refused(&format!("view-changes with {defect}"), &|it| {
            it.view_changes.clone_from(&forged)
        });
    }
}

fn forged_checkpoints_are_refused(group: Group) {
    let mut new_view = NewView::new(group);
    let changes: [Change<'_, Checkpoint>; 3] = [
        ("another sequence number", &|it| {
            *it = Checkpoint::signed(9, it.digest, it.replica_id)
        }),
        ("an id that does not exist", &|it| {
            *it = Checkpoint::signed(10, it.digest, group.total)
        }),
        ("no signature", &|it| it.signature.clear()),
    ];
    for (defect, forged) in forge::items(&new_view.report().checkpoints, &changes) {
        new_view.check_refused(&format!("reported checkpoints with {defect}"), &|it| {
            it.report().checkpoints.clone_from(&forged)
        });
    }
}

fn forged_prepares_are_refused(group: Group) {
    let mut new_view = NewView::new(group);
    let proofs = new_view.report().prepared.clone();
    // Each half proves one request, and begins with its pre-prepare.
    let half = proofs.len() / 2;
    for prepares in [1..half, half + 1..2 * half] {
        for (defect, forged) in forged_votes(&proofs[prepares.clone()], group.total) {
            new_view.check_refused(&format!("reported prepares with {defect}"), &|it| {
                it.report()
                    .prepared
                    .splice(prepares.clone(), forged.clone());
            });
        }
    }
}

fn replaced_requests_are_refused(group: Group) {
    let new_view = NewView::new(group);
    let changes: [Change<'_, Draft>; 2] = [
        ("other bytes", &|it| it.bytes_of = OTHER_REQUEST),
        ("another request", &|it| {
            it.bytes_of = OTHER_REQUEST;
            it.digest_of = OTHER_REQUEST;
        }),
    ];
    for (defect, forged) in forge::items(&new_view.repeated, &changes) {
        new_view.check_refused(&format!("pre-prepares with {defect}"), &|it| {
            it.repeated.clone_from(&forged)
        });
    }

    // The repeated pre-prepare has the digest of either the new bytes or the original ones.
    for digest_of in [OTHER_REQUEST, 11] {
        new_view.check_refused(
            "a reported request with other bytes than its digest says",
            &|it| {
                it.report().prepared[0].bytes_of = OTHER_REQUEST;
                it.repeated[0].bytes_of = OTHER_REQUEST;
                it.repeated[0].digest_of = digest_of;
            },
        );
    }
}

#[test]
fn every_part_of_a_view_change_is_checked() {
    for mut new_view in GROUPS.map(NewView::new) {
        for (defect, report) in forged_reports(new_view.report()) {
            new_view.check_ignored(&format!("a report with {defect}"), &|it| {
                *it.report() = report.clone()
            });
            the_primary_ignores_a_report(new_view.clone(), report, &defect);
        }

        for (defect, forged) in forge::items(&new_view.repeated, &COMMON_CHANGES) {
            new_view.check_ignored(&format!("pre-prepares with {defect}"), &|it| {
                it.repeated.clone_from(&forged)
            });
        }
        new_view.check_ignored("one pre-prepare too many", &|it| {
            it.repeated
                .push(Draft::new(Kind::PrePrepare, NEW_VIEW, 13, 1))
        });
        new_view.check_ignored("a view-change for a later view", &|it| {
            it.report().view += SAME_PRIMARY
        });
    }
}

fn forged_reports(valid: &ViewChange) -> Vec<(String, ViewChange)> {
    forge::fields(
        valid,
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
            ("only one checkpoint", &|it| it.checkpoints.truncate(1)),
            ("one prepare twice", &|it| it.prepared[1] = it.prepared[2]),
            ("a commit in place of a prepare", &|it| {
                it.prepared[1].kind = Kind::Commit
            }),
            ("proofs of the new view", &|it| {
                for draft in &mut it.prepared {
                    draft.view = NEW_VIEW;
                    // Replica 1 replaces replica 0 as the signer of the pre-prepares.
                    draft.from = draft.from.max(1);
                }
            }),
        ],
    )
}

fn the_primary_ignores_a_report(mut forged: NewView, report: ViewChange, defect: &str) {
    *forged.report() = report;
    let mut primary = forged.witness(1);
    deliver(&mut primary, &ViewChange::new(NEW_VIEW, 0).message());

    let action = format!(
        "view() of the next primary after a report with {defect}, and valid ones of a quorum"
    );
    check_eq(
        &action,
        primary.view(),
        NEW_VIEW,
        "The next primary must ignore an invalid `ViewChange`. It must start its view as soon as \
         it has valid view-changes from a quorum. (1.5)",
    );
}
