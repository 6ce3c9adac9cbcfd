//! Criterion "normal_case": requests are ordered, prepared, committed and executed.

use testbed::{check_eq, check_items};

use super::drafts::{Draft, Kind, STATE, checkpoints, commit, deliver, request};
use super::replica_calls::{normal_calls, prepare_calls, reference_side, submission_side};
use crate::{Checkpoint, LOG_SIZE, PbftReplica};

#[test]
fn requests_are_ordered_and_prepared() {
    testbed::compare_sides!("prepared", 140, prepare_calls, OneReplica::default());
}

#[test]
fn requests_are_executed_in_order() {
    testbed::compare_sides!("executed", 140, normal_calls, Executions::default());
}

#[test]
fn no_request_is_skipped_or_repeated() {
    for has_checkpoint in [false, true] {
        let mut replica = PbftReplica::new(1, 4);
        commit(&mut replica, 2);
        let action = "execute() when only sequence number 2 is committed";
        let rule = "Requests are executed in the order of their sequence numbers, without a gap, so number 2 \
                    must wait for number 1. (1.4)";
        check_eq(action, replica.execute(), vec![], rule);
        commit(&mut replica, 1);
        let action = "execute() when the sequence numbers 2 and then 1 are committed";
        let expected = vec![(1, request(1)), (2, request(2))];
        let rule = "`execute` returns every committed request that it has not returned yet, in the order of the \
                    sequence numbers, up to the first gap. (1.4)";
        check_eq(action, replica.execute(), expected, rule);
        if has_checkpoint {
            replica.on_checkpoint(&replica.checkpoint(STATE));
            for checkpoint in checkpoints(2, [2, 3].into_iter()) {
                replica.on_checkpoint(&checkpoint);
            }
        }
        for (kind, from) in [
            (Kind::PrePrepare, 0),
            (Kind::Prepare, 2),
            (Kind::Prepare, 3),
            (Kind::Commit, 2),
            (Kind::Commit, 3),
        ] {
            let mut again = Draft::new(kind, 0, 1, from);
            again.seq = 3;
            again.deliver(&mut replica);
        }
        let when = if has_checkpoint {
            ", after a stable checkpoint"
        } else {
            ""
        };
        let action = format!(
            "execute() when the first request is committed again as sequence number 3{when}"
        );
        let rule = "`execute` skips a request unless its timestamp is greater than that of the client's last \
                    executed request. This still holds after a checkpoint. (1.4)";
        check_eq(&action, replica.execute(), vec![], rule);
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
        100,
        "`LOG_SIZE`, the distance between the low and the high water mark, must be 100. (1.2)",
    );
    for (id, end) in [(0, 300), (1, 1_100)] {
        let mut replica = PbftReplica::new(id, 4);
        let is_taken = |replica: &mut PbftReplica, seq| match id {
            0 => deliver(replica, &request(seq)),
            _ => Draft::new(Kind::PrePrepare, 0, seq, 0).deliver(replica),
        };
        for beyond_the_log in checkpoints(200, (0..4).filter(|other| *other != id)) {
            replica.on_checkpoint(&beyond_the_log);
        }
        for high in (100..=end).step_by(100) {
            let window = high - 99..=high;
            // The others are ahead, or one of their checkpoints is missing.
            let early = match high {
                100 => checkpoints(high, (0..4).filter(|other| *other != id)),
                _ => checkpoints(high, [2, 2, 4].into_iter()),
            };
            let forged = Checkpoint {
                replica_id: 3,
                ..Checkpoint::signed(high, STATE, 2)
            };
            let mut is_stable = early
                .iter()
                .chain([&forged])
                .any(|it| replica.on_checkpoint(it));
            window.clone().for_each(|seq| commit(&mut replica, seq));
            let action = format!("replica {id} commits the sequence numbers {window:?}");
            let expected = Vec::from_iter(window.map(|seq| (seq, request(seq))));
            check_items(
                &format!("{action}: execute()"),
                &replica.execute(),
                &expected,
                "`execute` returns every committed request that it has not returned yet, in the order of the \
                 sequence numbers, up to the first gap. (1.4)",
            );
            let mut last = replica.checkpoint(STATE);
            if high > 100 {
                is_stable |= replica.on_checkpoint(&last);
                last = Checkpoint::signed(high, STATE, 3);
            }
            let found = [
                is_stable,
                is_taken(&mut replica, high + 1),
                replica.on_checkpoint(&last),
            ];
            let action = format!(
                "{action}. While a valid checkpoint of replica {} is still missing: whether a checkpoint is \
                 stable, and whether the next sequence number is accepted. Then: what on_checkpoint returns for \
                 the missing one",
                last.replica_id
            );
            let rule = match high {
                200 => {
                    "The water marks move only when a quorum that includes this replica has sent matching \
                     checkpoints. A replica ignores checkpoints above its high water mark. Here the checkpoints \
                     for 200 arrived while that mark was 100. (1.4)"
                }
                _ => {
                    "A checkpoint becomes stable only when a quorum has sent matching, authentic checkpoints. \
                     That quorum must include this replica. Only a stable checkpoint moves the water marks. (1.4)"
                }
            };
            check_eq(&action, found, [false, false, true], rule);
            for old in checkpoints(100, 0..4) {
                replica.on_checkpoint(&old);
            }
            let action = format!(
                "whether replica {id} takes the requests 1 and {high} again after checkpoint {high}"
            );
            check_eq(
                &action,
                [1, high].map(|seq| is_taken(&mut replica, seq)),
                [false; 2],
                "Requests up to the stable checkpoint have been executed and discarded, so a replica must not \
                 order or prepare them again. (1.4)",
            );
        }
        if id == 1 {
            for (kind, from) in [
                (Kind::PrePrepare, 0),
                (Kind::Prepare, 2),
                (Kind::Commit, 2),
                (Kind::Commit, 3),
            ] {
                Draft {
                    seq: end + 1,
                    ..Draft::new(kind, 0, 1, from)
                }
                .deliver(&mut replica);
            }
            let action =
                format!("execute() when the first of {end} clients' requests is committed again");
            check_eq(
                &action,
                replica.execute(),
                vec![],
                "`execute` skips a request unless its timestamp is greater than that of the client's last \
                 executed request. This still holds after a checkpoint. (1.4)",
            );
            let later = Draft::new(Kind::PrePrepare, 4, end + 2, 0).deliver(&mut replica);
            check_eq(
                "whether a backup of view 0 prepares a pre-prepare of view 4",
                later,
                false,
                "A backup accepts a pre-prepare only if it is for the backup's current view. (1.4)",
            );
        }
    }
}
