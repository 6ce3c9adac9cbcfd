//! No two correct replicas execute different requests at one sequence number.

use std::cell::Cell;

use testbed::Cluster;

use super::diagram::picture;
use super::faulty::{FaultyReplica, NAMES, Report, VIEWS, new_view, report_of};
use super::node::{Node, TWIN};
use super::one_of;
use super::pbft_states::{Move, Pbft, State};
use super::replica_calls::{Call, submission_side};
use super::storm::Simulation;
use crate::{Checkpoint, PbftMessage, PbftReplica};

#[test]
fn no_state_executes_two_requests() {
    let (pbft, start) = Pbft::new(2, true);
    all_execute_the_same(pbft, start, &[]);
}

#[test]
fn no_later_view_replaces_an_executed_request() {
    // The search above rarely gets so far within its limit if a replica has a mistake.
    let (mut pbft, start) = Pbft::new(2, true);
    let (start, moves) = pbft.after_execution(start);
    let action = "the requests that are executed once two of four replicas, and the faulty replica, have committed x";
    let executed: Vec<&str> = pbft
        .executed(&start)
        .into_iter()
        .map(|at| NAMES[at])
        .collect();
    testbed::check_eq(
        &testbed::in_setup(action),
        executed,
        vec!["x"],
        "A replica executes a request once the request is prepared and a quorum has sent matching commits for it. (1.4)",
    );
    all_execute_the_same(pbft, start, &moves);
}

#[test]
fn a_replica_prepares_one_request_at_a_number() {
    let faulty = FaultyReplica::new();
    let mut replica = PbftReplica::new(1, 4);
    let prepares = [0, 1].map(|at| {
        replica
            .on_pre_prepare(&faulty.pre_prepares[0][at])
            .is_some()
    });
    let action = "whether a replica prepares x, and then y, at sequence number 1 of one view";
    let rule = "In each view, a backup accepts only the first pre-prepare for a sequence number. If it accepted \
                a second one, two different requests could each get a quorum. (1.4)";
    super::check_steps(action, prepares, [true, false], rule);
}

#[test]
fn only_commits_of_one_view_count_together() {
    let faulty = FaultyReplica::new();
    let mut replica = PbftReplica::new(1, 4);
    replica.on_pre_prepare(&faulty.pre_prepares[0][0]);
    replica.on_commit(&faulty.commits[0][0][2]);
    let reports = [
        (0, Report::Prepared(0, 0)),
        (2, Report::Nothing),
        (3, Report::Nothing),
    ];
    replica.on_new_view(&new_view(1, &reports, Some(0)));
    for id in [1, 2, 3] {
        replica.on_prepare(&faulty.prepares[1][0][id]);
    }
    let rule = "A request is committed only when a quorum has sent commits for it in the same view. A commit \
                from an earlier view does not count. (1.4, 1.5)";
    let answers = [1, 0, 3].map(|id| replica.on_commit(&faulty.commits[1][0][id]));
    let action = "what on_commit returns for the commits of the replicas 1, 0 and 3 in view 4, after one of replica \
                  2 in view 0";
    super::check_steps(action, answers, [false, false, true], rule);
}

fn text(report: Report) -> String {
    let (view, request, prepares) = match report {
        Report::Nothing => return "nothing".to_owned(),
        Report::Prepared(view, request) => (view, request, "its"),
        Report::Forged(view, request) => (view, request, "too few"),
    };
    format!(
        "{} of view {}, with {prepares} prepares",
        NAMES[request], VIEWS[view]
    )
}

#[test]
fn a_report_has_what_was_prepared_last() {
    let faulty = FaultyReplica::new();
    let mut replica = PbftReplica::new(1, 4);
    for (view, request) in [(0, 1), (1, 0)] {
        if view > 0 {
            let reports = [0, 2, 3].map(|id| (id, Report::Nothing));
            replica.on_new_view(&new_view(view, &reports, None));
        }
        replica.on_pre_prepare(&faulty.pre_prepares[view][request]);
        for id in [1, 2, 3] {
            replica.on_prepare(&faulty.prepares[view][request][id]);
        }
    }
    let view_change = replica.start_view_change(VIEWS[2]);
    let report = match &view_change {
        Some(PbftMessage::ViewChange { prepared, .. }) => report_of(prepared),
        _ => Report::Nothing,
    };
    let action = "what the ViewChange of a replica reports after it has prepared y in view 0 and x in view 4";
    let rule = "For each sequence number, a `ViewChange` reports the request that was prepared in the latest \
                view. Here x may have been committed, and y cannot have been. (1.5)";
    testbed::check_text(action, text(report), text(Report::Prepared(1, 0)), rule);
    let count = match &view_change {
        Some(PbftMessage::ViewChange { prepared, .. }) => {
            let is_one = |it: &&PbftMessage| matches!(it, PbftMessage::PrePrepare { .. });
            prepared.iter().filter(is_one).count()
        }
        _ => 0,
    };
    testbed::check_eq(
        "the number of pre-prepares in the ViewChange of a replica that has prepared sequence number 1 in two views",
        count,
        1,
        "A `ViewChange` holds one pre-prepare for each prepared sequence number, namely the one from the latest view. (1.5)",
    );
}

#[test]
fn a_report_proves_the_last_stable_checkpoint() {
    let mut replica = submission_side::OneReplica::default();
    let start = Call::Start {
        id: 1,
        total_nodes: 4,
    };
    replica.answers(&start);
    for seq in [1, 2] {
        replica.answers(&Call::Commit { seq, request: seq });
        replica.answers(&Call::Execute);
        let from = vec![0, 2, 3];
        let is_same = true;
        replica.answers(&Call::Checkpoint { from, is_same });
    }
    let report = replica
        .answers(&Call::StartViewChange(1))
        .into_iter()
        .next();
    let expected = "ViewChange(view 1, of replica 1, checkpoint 2, prepared nothing)";
    let action =
        "the ViewChange of a replica with stable checkpoints after the sequence numbers 1 and 2";
    let rule = "A `ViewChange` must include the proof of the replica's last stable checkpoint. The replica has \
                discarded its log up to that checkpoint. With the proof of an older checkpoint, the new view \
                would reuse the discarded sequence numbers. (1.5)";
    testbed::check_text(
        action,
        report.as_deref().unwrap_or("no ViewChange"),
        expected,
        rule,
    );
}

#[test]
fn a_report_has_what_was_prepared_before_the_last_view() {
    let faulty = FaultyReplica::new();
    let mut replica = PbftReplica::new(1, 4);
    replica.on_pre_prepare(&faulty.pre_prepares[0][0]);
    for id in [1, 2, 3] {
        replica.on_prepare(&faulty.prepares[0][0][id]);
    }
    let reports = [
        (0, Report::Prepared(0, 0)),
        (2, Report::Nothing),
        (3, Report::Nothing),
    ];
    replica.on_new_view(&new_view(1, &reports, Some(0)));
    let report = match replica.start_view_change(VIEWS[2]) {
        Some(PbftMessage::ViewChange { prepared, .. }) => report_of(&prepared),
        _ => Report::Nothing,
    };
    let action = "what the ViewChange of a replica reports after it has prepared x in view 0, and nothing in view 4";
    let rule = "The request x was prepared in view 0 and may have been committed there, so the replica must \
                still report it in later view changes. (1.5)";
    testbed::check_text(action, text(report), text(Report::Prepared(0, 0)), rule);
}

#[test]
fn a_replica_enters_no_view_before_the_one_that_it_has_asked_for() {
    let mut replica = PbftReplica::new(1, 4);
    replica.start_view_change(VIEWS[2]);
    let reports = [0, 2, 3].map(|id| (id, Report::Nothing));
    let views = [1, 2].map(|view| {
        replica.on_new_view(&new_view(view, &reports, None));
        replica.view()
    });
    let action = "the view of a replica that has asked for view 8, after the `NewView` of view 4 and that of view 8";
    let rule = "After a replica has asked for a view, it must not enter a view before that one. Otherwise it \
                could prepare requests that are missing from the `ViewChange` that it has already sent. (1.5)";
    testbed::check(
        views != [0, 0],
        &testbed::no_progress(action),
        &views,
        "[0, 8], because the replica must enter the view that it has asked for (1.5)",
    );
    testbed::check_eq(action, views, [0, 8], rule);
}

#[test]
fn a_new_view_repeats_what_was_prepared_last() {
    let reports = [
        Report::Prepared(0, 1),
        Report::Prepared(1, 0),
        Report::Nothing,
    ];
    let reports = [(0, reports[0]), (1, reports[1]), (2, reports[2])];
    let views = [Some(1), None, Some(0)].map(|request| {
        let mut replica = PbftReplica::new(3, 4);
        replica.on_new_view(&new_view(2, &reports, request));
        replica.view()
    });
    let action = "y was prepared in view 0 and x in view 4. The view of a replica after a `NewView` for view 8 \
                  that repeats y, after one that repeats nothing, and after one that repeats x";
    let rule = "A replica accepts a `NewView` only if it repeats the request that was prepared in the latest \
                view. Here x may have been committed, and y cannot have been. (1.5)";
    testbed::check(
        views != [0; 3],
        &testbed::no_progress(action),
        &views,
        "[0, 0, 8], because the replica must accept the `NewView` that repeats x (1.5)",
    );
    testbed::check_eq(action, views, [0, 0, 8], rule);
}

#[test]
fn a_number_before_a_proven_checkpoint_is_not_given_again() {
    let faulty = FaultyReplica::new();
    let checkpoints = |seq| {
        (0..3)
            .map(|id| Checkpoint::signed(seq, [0; 32], id))
            .collect()
    };
    let prepares = [0, 1].map(|proven| {
        let mut message = new_view(1, &[0, 2, 3].map(|id| (id, Report::Nothing)), None);
        if let PbftMessage::NewView { view_changes, .. } = &mut message
            && let Some(PbftMessage::ViewChange {
                checkpoints: proof, ..
            }) = view_changes.first_mut()
            && proven > 0
        {
            *proof = checkpoints(proven);
            view_changes[0] = view_changes[0].clone().signed(0);
        }
        let mut replica = PbftReplica::new(1, 4);
        replica.on_new_view(&message.signed(0));
        replica.on_pre_prepare(&faulty.pre_prepares[1][1]).is_some()
    });
    let action = "whether a replica that has executed nothing prepares sequence number 1 in a new view: first if \
                  the NewView proves no checkpoint, and then if it proves a checkpoint at sequence number 1";
    let rule = "A `NewView` proves a stable checkpoint. In the new view, a replica prepares requests only at \
                sequence numbers after that checkpoint, because other replicas have already executed the earlier \
                numbers. (1.5)";
    super::check_steps(action, prepares, [true, false], rule);
}

/// `first` are the moves that have led to `start`.
#[track_caller]
fn all_execute_the_same(mut pbft: Pbft, start: State, first: &[Move]) {
    let mut count = 0;
    let covered = testbed::try_every_state_with_labels(start, 50_000, |state, steps| {
        let executed = pbft.executed(state);
        one_of(
            &executed,
            &NAMES,
            "requests that correct replicas execute at sequence number 1",
        )?;
        count += usize::from(!executed.is_empty());
        pbft.next(state, executed.first().copied(), steps);
        Ok(())
    });
    let covered = match covered {
        Ok(covered) => covered,
        Err(way) => panic!(
            "{}. The faulty replica leads views 0 and 4, and also votes for each request; most of its votes are not \
             drawn.\n{}",
            way.message,
            picture(&mut pbft, &[first, &way.steps].concat())
        ),
    };
    println!("{covered}; {count} of them with an executed request");
    testbed::check(
        count > 0,
        &testbed::never_reached("the number of states with an executed request"),
        &count,
        "more than 0, because three of four replicas are a quorum (1.4)",
    );
}

#[test]
fn no_storm_executes_two_requests() {
    let executed = Cell::new(0);
    for faulty in 1..TWIN {
        let explored = cluster(faulty).try_explore(&format!("agreement {faulty}"), 15, |world| {
            let storm = Simulation::run(world, faulty)?;
            executed.set(executed.get() + storm.executed.len());
            storm
                .disagreement
                .map_or(Ok(()), |message| Err(message.into()))
        });
        if let Err(mut failure) = explored {
            failure.rule = "correct replicas execute the same requests".to_owned();
            // The storm makes the faults, so the simulator's list of them says nothing.
            if failure.repeatable && failure.faults.is_empty() {
                panic!("{}", failure.without_faults());
            }
            panic!("{failure}");
        }
    }
    testbed::check(
        executed.get() > 0,
        &testbed::never_reached("the number of requests that are executed in 60 random histories"),
        &executed.get(),
        "more than 0, because three of four replicas are a quorum (1.4)",
    );
}

#[test]
fn all_requests_are_executed_after_a_storm() {
    for faulty in 1..TWIN {
        let explored = cluster(faulty).try_explore(&format!("liveness {faulty}"), 8, |world| {
            Simulation::run(world, faulty)?.check_liveness()
        });
        // No single step breaks this rule, so it has no picture.
        if let Err(failure) = explored {
            panic!("{}", failure.message);
        }
    }
}

fn cluster(faulty: u64) -> Cluster<Node> {
    Cluster::new(TWIN, move |boot| Node::new(boot.id, faulty))
}
