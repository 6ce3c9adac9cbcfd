//! Criterion "normal_case": requests are ordered, prepared, committed and executed.

use std::panic::catch_unwind;

use testbed::strategy::{BoxedStrategy, Strategy};
use testbed::{check_eq, check_items};

use super::drafts::{Draft, Kind, STATE, checkpoints, commit, propose, request};
use super::replica_calls::{Call, normal_calls, prepare_calls, reference_side, submission_side};
use crate::{Checkpoint, LOG_SIZE, PbftReplica};

const IN_ORDER: &str = "`execute` returns every committed request that it has not returned yet, \
                        in the order of the sequence numbers, up to the first gap. (1.4)";
const ONLY_ONCE: &str = "`execute` skips a request unless its timestamp is greater than that of \
                         the client's last executed request. This still holds after a checkpoint. \
                         (1.4)";

/// The `LOG_SIZE` that the handout requires.
const WINDOW: u64 = 100;
const PRIMARY: u64 = 0;
const BACKUP: u64 = 1;

#[test]
fn requests_are_ordered_and_prepared() {
    testbed::compare_sides!("prepared", 140, prepare_calls, OneReplica::default());
}

/// Whether the submission has checkpoints yet. The lesson adds them after `execute`.
fn has_checkpoints() -> bool {
    let take_checkpoint = || {
        let mut replica = PbftReplica::new(BACKUP, 4);
        replica.on_checkpoint(&replica.checkpoint(STATE))
    };
    catch_unwind(take_checkpoint).is_ok()
}

fn execution_calls() -> BoxedStrategy<Vec<Call>> {
    if has_checkpoints() {
        return normal_calls();
    }
    normal_calls().prop_map(|mut calls| {
        calls.retain(|call| !matches!(call, Call::Checkpoint { .. }));
        calls
    })
}

#[test]
fn requests_are_executed_in_order() {
    testbed::compare_sides!("executed", 140, execution_calls, Executions::default());
}

#[test]
fn no_request_is_skipped_or_repeated() {
    let action = "execute() when the first request is committed again as sequence number 3";
    let mut replica = execute_two_out_of_order();
    commit_first_request_again(&mut replica, 3, &[2, 3]);
    check_eq(action, replica.execute(), vec![], ONLY_ONCE);
    if !has_checkpoints() {
        return;
    }

    let mut replica = execute_two_out_of_order();
    replica.on_checkpoint(&replica.checkpoint(STATE));
    for checkpoint in checkpoints(2, [2, 3].into_iter()) {
        replica.on_checkpoint(&checkpoint);
    }
    commit_first_request_again(&mut replica, 3, &[2, 3]);
    let action = format!("{action}, after a stable checkpoint");
    check_eq(&action, replica.execute(), vec![], ONLY_ONCE);
}

/// Commits the sequence numbers 2 and 1 at a backup, and checks that it executes them in order.
fn execute_two_out_of_order() -> PbftReplica {
    let mut replica = PbftReplica::new(BACKUP, 4);
    commit(&mut replica, 2);
    let action = "execute() when only sequence number 2 is committed";
    let rule = "Requests are executed in the order of their sequence numbers, without a gap, so \
                number 2 must wait for number 1. (1.4)";
    check_eq(action, replica.execute(), vec![], rule);

    commit(&mut replica, 1);
    let action = "execute() when the sequence numbers 2 and then 1 are committed";
    let expected = vec![(1, request(1)), (2, request(2))];
    // Returning one request at a time would skip none.
    let executed = [replica.execute(), replica.execute()].concat();
    check_eq(action, executed, expected, IN_ORDER);
    replica
}

/// Commits request 1 at the sequence number `seq`, with prepares from these other `backups`.
fn commit_first_request_again(replica: &mut PbftReplica, seq: u64, backups: &[u64]) {
    let draft = |kind, from| Draft {
        seq,
        ..Draft::new(kind, 0, 1, from)
    };
    draft(Kind::PrePrepare, PRIMARY).deliver(replica);
    for &from in backups {
        draft(Kind::Prepare, from).deliver(replica);
    }
    for from in [2, 3] {
        draft(Kind::Commit, from).deliver(replica);
    }
}

#[test]
fn commits_and_checkpoints_are_counted_as_by_the_reference() {
    testbed::compare_sides!("committed", 140, normal_calls, OneReplica::default());
}

#[test]
fn the_water_marks_follow_the_stable_checkpoints() {
    check_eq(
        "LOG_SIZE",
        LOG_SIZE,
        WINDOW,
        "`LOG_SIZE`, the distance between the low and the high water mark, must be 100. (1.2)",
    );
    early_checkpoints_outlast_an_older_stable_one();
    a_later_view_reopens_no_discarded_number();
    pass_windows(PRIMARY, 3 * WINDOW);

    // Each request has its own client, so the backup must remember more than 1,024 of them.
    let end = 11 * WINDOW;
    let mut replica = pass_windows(BACKUP, end);
    commit_first_request_again(&mut replica, end + 1, &[2]);
    let action = format!("execute() when the first of {end} clients' requests is committed again");
    check_eq(&action, replica.execute(), vec![], ONLY_ONCE);

    let later = Draft::new(Kind::PrePrepare, 4, end + 2, 0).deliver(&mut replica);
    check_eq(
        "whether a backup of view 0 prepares a pre-prepare of view 4",
        later,
        false,
        "A backup accepts a pre-prepare only if it is for the backup's current view. (1.4)",
    );
}

/// A backup whose checkpoint 1 is stable, and which had the others' checkpoints for 2 before that.
fn backup_that_lags_behind() -> PbftReplica {
    let mut replica = PbftReplica::new(BACKUP, 4);
    commit(&mut replica, 1);
    replica.execute();
    for seq in [1, 2] {
        for checkpoint in checkpoints_of_others(BACKUP, seq) {
            replica.on_checkpoint(&checkpoint);
        }
    }
    replica.on_checkpoint(&replica.checkpoint(STATE));
    replica
}

fn early_checkpoints_outlast_an_older_stable_one() {
    let mut replica = backup_that_lags_behind();
    commit(&mut replica, 2);
    replica.execute();

    let is_stable = replica.on_checkpoint(&replica.checkpoint(STATE));
    check_eq(
        "on_checkpoint for a replica's own checkpoint 2, if those of all others arrived before \
         checkpoint 1 became stable",
        is_stable,
        true,
        "A checkpoint is stable once a quorum, this replica included, has sent an equal one. A \
         stable checkpoint discards nothing after its own sequence number. (1.4)",
    );
}

fn a_later_view_reopens_no_discarded_number() {
    let mut replica = backup_that_lags_behind();
    Draft::new(Kind::PrePrepare, 4, 1, PRIMARY).deliver(&mut replica);

    let is_prepared = propose(&mut replica, 1);
    check_eq(
        "whether a backup with the stable checkpoint 1 prepares sequence number 1 again in view \
         0, after a pre-prepare for that number in view 4",
        is_prepared,
        false,
        "A replica accepts only sequence numbers after its last stable checkpoint. (1.4)",
    );
}

fn checkpoints_of_others(id: u64, seq: u64) -> Vec<Checkpoint> {
    checkpoints(seq, (0..4).filter(|other| *other != id))
}

/// Takes a new replica through one full log after another, up to the sequence number `end`.
fn pass_windows(id: u64, end: u64) -> PbftReplica {
    let mut replica = PbftReplica::new(id, 4);
    for beyond_the_log in checkpoints_of_others(id, 2 * WINDOW) {
        replica.on_checkpoint(&beyond_the_log);
    }
    for high in (WINDOW..=end).step_by(WINDOW as usize) {
        only_a_stable_checkpoint_moves_the_marks(&mut replica, id, high);
        old_numbers_stay_closed(&mut replica, id, high);
    }
    replica
}

/// Fills the log up to the `high` water mark, where one checkpoint is missing until the end. In the
/// first window that is the replica's own, and later that of replica 3.
fn only_a_stable_checkpoint_moves_the_marks(replica: &mut PbftReplica, id: u64, high: u64) {
    let is_first = high == WINDOW;
    let early = if is_first {
        checkpoints_of_others(id, high)
    } else {
        checkpoints(high, [2, 2, 4].into_iter())
    };
    let forged = Checkpoint {
        replica_id: 3,
        ..Checkpoint::signed(high, STATE, 2)
    };
    let mut is_stable = false;
    for checkpoint in early.iter().chain([&forged]) {
        is_stable |= replica.on_checkpoint(checkpoint);
    }

    let window = high - WINDOW + 1..=high;
    for seq in window.clone() {
        commit(replica, seq);
    }
    let action = format!("replica {id} commits the sequence numbers {window:?}");
    let expected: Vec<_> = window.map(|seq| (seq, request(seq))).collect();
    check_items(
        &format!("{action}: execute()"),
        &replica.execute(),
        &expected,
        IN_ORDER,
    );

    let mut last = replica.checkpoint(STATE);
    if !is_first {
        is_stable |= replica.on_checkpoint(&last);
        last = Checkpoint::signed(high, STATE, 3);
    }
    let accepts_next = propose(replica, high + 1);
    let becomes_stable = replica.on_checkpoint(&last);

    let action = format!(
        "{action}. While a valid checkpoint of replica {} is still missing: whether a checkpoint \
         is stable, and whether the next sequence number is accepted. Then: what on_checkpoint \
         returns for the missing one",
        last.replica_id
    );
    let rule = if high == 2 * WINDOW {
        "The water marks move only when a quorum that includes this replica has sent matching \
         checkpoints. A replica ignores checkpoints above its high water mark. Here the \
         checkpoints for 200 arrived while that mark was 100. (1.4)"
    } else {
        "A checkpoint becomes stable only when a quorum has sent matching, authentic checkpoints. \
         That quorum must include this replica. Only a stable checkpoint moves the water marks. \
         (1.4)"
    };
    let found = [is_stable, accepts_next, becomes_stable];
    check_eq(&action, found, [false, false, true], rule);
}

fn old_numbers_stay_closed(replica: &mut PbftReplica, id: u64, high: u64) {
    for old in checkpoints(WINDOW, 0..4) {
        replica.on_checkpoint(&old);
    }
    let action = format!(
        "whether replica {id} takes the requests 1 and {high} again after checkpoint {high}"
    );
    check_eq(
        &action,
        [propose(replica, 1), propose(replica, high)],
        [false; 2],
        "Requests up to the stable checkpoint have been executed and discarded, so a replica must \
         not order or prepare them again. (1.4)",
    );
}
