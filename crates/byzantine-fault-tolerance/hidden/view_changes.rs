//! Criterion "view_changes": a new primary repeats whatever may have been committed.

use testbed::{check_eq, check_items};

use super::drafts::{
    self, Draft, Kind, STATE, ViewChange, checkpoints, commit, deliver, take_over,
};
use super::replica_calls::{reference_side, submission_side, view_change_calls};
use crate::{PbftMessage, PbftReplica, digest};

#[test]
fn replicas_agree_with_the_reference_when_the_primary_changes() {
    testbed::compare_sides!(
        "view changes",
        120,
        view_change_calls,
        OneReplica::default()
    );
    a_newer_proof_replaces_an_older_one();
    a_primary_sends_its_new_view_once();
    a_report_begins_after_the_stable_checkpoint();
}

fn a_report_begins_after_the_stable_checkpoint() {
    let mut replica = PbftReplica::new(1, 4);
    for seq in [1, 2] {
        commit(&mut replica, seq);
        replica.execute();
        replica.on_checkpoint(&replica.checkpoint(STATE));
        for checkpoint in checkpoints(seq, [0, 2, 3].into_iter()) {
            replica.on_checkpoint(&checkpoint);
        }
    }

    let reported = match replica.start_view_change(1) {
        Some(PbftMessage::ViewChange { prepared, .. }) => Some(prepared.len()),
        _ => None,
    };
    check_eq(
        "the length of `prepared` in the ViewChange of a replica whose stable checkpoint covers \
         all its requests",
        reported,
        Some(0),
        "A `ViewChange` reports only the sequence numbers after the last stable checkpoint. (1.5)",
    );
}

fn a_newer_proof_replaces_an_older_one() {
    let mut replica = PbftReplica::new(1, 4);
    commit(&mut replica, 1);
    take_over(&mut replica, 1);
    for from in [0, 2, 3] {
        Draft::new(Kind::Prepare, 1, 1, from).deliver(&mut replica);
    }

    let prepared = match replica.start_view_change(2) {
        Some(PbftMessage::ViewChange { prepared, .. }) => prepared,
        _ => Vec::new(),
    };
    let views = prepared.iter().filter_map(|message| match message {
        PbftMessage::PrePrepare { view, .. } => Some(*view),
        _ => None,
    });
    check_eq(
        "the views of the pre-prepares in the ViewChange of a replica that has prepared sequence \
         number 1 in the views 0 and 1",
        views.collect(),
        vec![1],
        "A `ViewChange` holds one pre-prepare for each prepared sequence number, namely the one \
         from the latest view. (1.5)",
    );
}

fn a_primary_sends_its_new_view_once() {
    let mut primary = PbftReplica::new(1, 4);
    take_over(&mut primary, 1);

    // All view-changes arrive again, and then replica 0 alone asks for the next view.
    for (view, from) in [(1, 1), (1, 2), (1, 3), (2, 0)] {
        let answer = primary.on_view_change(&ViewChange::new(view, from).message());
        let action = format!(
            "whether a primary that has started view 1 returns another NewView when it gets a \
             ViewChange of replica {from} for view {view}"
        );
        let is_new_view = matches!(answer, Some(PbftMessage::NewView { .. }));
        let rule = "A new primary sends its `NewView` once. (1.8)";
        check_eq(&action, is_new_view, false, rule);
    }
}

fn request(timestamp: u64) -> PbftMessage {
    PbftMessage::Request {
        client_id: 7,
        operation: b"x".to_vec(),
        timestamp,
    }
}

/// Sends the primary a request, and returns the sequence number that it assigns.
fn order(primary: &mut PbftReplica, request: &PbftMessage) -> Option<u64> {
    let (_, seq, _) = primary.on_request(request)?.ballot()?;
    Some(seq)
}

/// A view-change of replica 3 for view 1, which proves `request` at sequence number 1 of view 0.
fn view_change_with(request: &PbftMessage) -> PbftMessage {
    let request = request.request_bytes().expect("it is a request");
    let digest = digest(&request);
    let pre_prepare = PbftMessage::PrePrepare {
        view: 0,
        seq: 1,
        digest,
        request,
        signature: Vec::new(),
    };
    let prepare = |replica_id| {
        let message = PbftMessage::Prepare {
            view: 0,
            seq: 1,
            digest,
            replica_id,
            signature: Vec::new(),
        };
        message.signed(replica_id)
    };

    let message = PbftMessage::ViewChange {
        new_view: 1,
        replica_id: 3,
        checkpoints: Vec::new(),
        prepared: vec![pre_prepare.signed(0), prepare(2), prepare(3)],
        signature: Vec::new(),
    };
    message.signed(3)
}

#[test]
fn a_new_primary_does_not_number_again_what_it_has_repeated() {
    let mut primary = PbftReplica::new(1, 4);
    let mut votes = vec![ViewChange::new(1, 0).message()];
    votes.extend(primary.start_view_change(1));
    votes.push(view_change_with(&request(5)));

    let mut answers = Vec::new();
    for vote in &votes {
        answers.extend(primary.on_view_change(vote));
    }
    for new_view in &answers {
        primary.on_new_view(new_view);
    }

    let numbers = [5, 6].map(|timestamp| order(&mut primary, &request(timestamp)));
    check_eq(
        "the sequence numbers for the timestamps 5 and 6, at a primary whose NewView has repeated \
         the timestamp 5 as sequence number 1",
        numbers,
        [None, Some(2)],
        "A request that the `NewView` repeats already has its sequence number, so the primary \
         must not give it another one. The next request gets the next number. (1.4)",
    );
}

/// The sequence numbers at which a `NewView` for `view` has the request that [`commit`] put there.
fn repeated_numbers(new_view: Option<PbftMessage>, view: u64) -> Vec<u64> {
    let Some(PbftMessage::NewView { pre_prepares, .. }) = new_view else {
        return Vec::new();
    };
    let original = |seq| Draft::new(Kind::Prepare, view, seq, 0).message().ballot();
    let ballots = pre_prepares.iter().filter_map(PbftMessage::ballot);
    ballots
        .filter_map(|ballot @ (_, seq, _)| (original(seq) == Some(ballot)).then_some(seq))
        .collect()
}

#[test]
fn a_new_view_repeats_a_full_log_after_a_late_checkpoint() {
    let mut replica = PbftReplica::new(1, 4);
    for batch in [1..=30, 31..=60] {
        for seq in batch {
            commit(&mut replica, seq);
        }
        replica.execute();
        replica.on_checkpoint(&replica.checkpoint(STATE));
    }
    // Only the first of the two checkpoints becomes stable.
    for checkpoint in checkpoints(30, [0, 2, 3].into_iter()) {
        replica.on_checkpoint(&checkpoint);
    }

    // Fill the log, but leave a gap at 61, so that the later requests cannot be executed.
    let mut expected: Vec<_> = (31..=60).collect();
    for seq in 62..=130 {
        if Draft::new(Kind::PrePrepare, 0, seq, 0).deliver(&mut replica) {
            commit(&mut replica, seq);
            expected.push(seq);
        }
    }

    for view in [1, (1 << 32) + 1] {
        let mut repeated = repeated_numbers(take_over(&mut replica, view), view);
        repeated.retain(|seq| *seq > 30);
        let action = format!(
            "a replica has executed 60 requests when checkpoint 30 becomes stable. It then \
             commits 62 to 130, and starts view {view} as its primary. The sequence numbers whose \
             requests its NewView repeats"
        );
        check_items(
            &action,
            &repeated,
            &expected,
            "A `NewView` must repeat every request that was prepared after the last stable \
             checkpoint, including those that were already executed. (1.5)",
        );
    }
}

#[test]
fn a_returning_primary_orders_again_only_what_was_lost() {
    let mut primary = PbftReplica::new(0, 4);
    commit(&mut primary, 1);
    primary.execute();
    for checkpoint in checkpoints(1, 0..4) {
        primary.on_checkpoint(&checkpoint);
    }
    for number in [2, 3] {
        deliver(&mut primary, &drafts::request(number));
    }

    let new_view = take_over(&mut primary, 4);
    let numbers = [1, 3].map(|number| order(&mut primary, &drafts::request(number)));
    let action = "a primary has a stable checkpoint after request 1, orders the requests 2 and 3, \
                  which are never prepared, and then leads view 4. The sequence numbers that it \
                  gives to the requests 1 and 3 there";
    check_eq(
        action,
        numbers,
        [None, Some(2)],
        "A primary ignores a request that it has already executed. A request that was lost in an \
         earlier view gets a new sequence number. (1.4)",
    );

    if let Some(new_view) = &new_view {
        primary.on_new_view(new_view);
    }
    let number = order(&mut primary, &drafts::request(2));
    check_eq(
        "the next sequence number that the primary assigns after its own NewView has arrived a \
         second time",
        number,
        Some(3),
        "A replica accepts a `NewView` only for a view later than its current view. A duplicate \
         `NewView` must therefore not reset the replica's sequence numbers. (1.5)",
    );
}
