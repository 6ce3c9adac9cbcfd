//! No two correct replicas execute different requests at one sequence number.

use std::cell::Cell;
use std::ops::Range;

use testbed::Cluster;

use super::diagram::picture;
use super::drafts::{STATE, checkpoints, commit};
use super::faulty::{FaultyReplica, NAMES, Report, VIEWS, X, Y, new_view, report_of};
use super::node::{Node, TWIN};
use super::one_of;
use super::pbft_runs::Simulation;
use super::pbft_states::{Move, Pbft, State};
use crate::{Checkpoint, PbftMessage, PbftReplica};

// Indices of `VIEWS`.
const VIEW_0: usize = 0;
const VIEW_4: usize = 1;
const VIEW_8: usize = 2;

/// The nodes of the four replicas, which take turns at being faulty. One more node, [`TWIN`], runs
/// a second instance of the faulty replica.
const REPLICA_NODES: Range<u64> = 1..TWIN;

/// The view-changes of a quorum, none of which reports a request.
const EMPTY_REPORTS: [(u64, Report); 3] = [
    (0, Report::Nothing),
    (2, Report::Nothing),
    (3, Report::Nothing),
];

/// A valid `NewView` for view 4, which repeats the x of view 0.
fn view_4_with_x() -> PbftMessage {
    let mut reports = EMPTY_REPORTS;
    reports[0] = (0, Report::Prepared(VIEW_0, X));
    new_view(VIEW_4, &reports, Some(X))
}

/// Delivers a request's pre-prepare, and the prepares of all backups. Returns whether the replica
/// answers with a `Commit`.
fn prepare(replica: &mut PbftReplica, view: usize, request: usize) -> bool {
    let faulty = FaultyReplica::new();
    replica.on_pre_prepare(&faulty.pre_prepares[view][request]);
    let answers = [1, 2, 3].map(|id| replica.on_prepare(&faulty.prepares[view][request][id]));
    answers.iter().any(Option::is_some)
}

/// Makes the replica ask for view 8, and returns the `prepared` list of its `ViewChange`.
fn prepared_for_view_8(replica: &mut PbftReplica) -> Vec<PbftMessage> {
    match replica.start_view_change(VIEWS[VIEW_8]) {
        Some(PbftMessage::ViewChange { prepared, .. }) => prepared,
        _ => Vec::new(),
    }
}

fn describe(report: Report) -> String {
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

/// A valid `NewView` for view 4 that repeats nothing, and in which replica 0 reports `proof`.
pub(super) fn view_4_with_checkpoint(proof: Vec<Checkpoint>) -> PbftMessage {
    let mut message = new_view(VIEW_4, &EMPTY_REPORTS, None);
    if let PbftMessage::NewView { view_changes, .. } = &mut message
        && let PbftMessage::ViewChange { checkpoints, .. } = &mut view_changes[0]
    {
        *checkpoints = proof;
        view_changes[0] = view_changes[0].clone().signed(0);
    }
    message.signed(0)
}

/// Prepares a search of the views 0 and 4, in which symmetric states count as one.
fn search_of_two_views() -> (Pbft, State) {
    let is_symmetric = true;
    Pbft::new(2, is_symmetric)
}

/// Searches the states after `start` for a disagreement. A failure's picture begins with the
/// `first` moves, which led to `start`.
#[track_caller]
fn all_execute_the_same(mut pbft: Pbft, start: State, first: &[Move]) {
    let mut count = 0;
    let covered = testbed::try_every_state_with_labels(start, 50_000, |state, steps| {
        let executed = pbft.executed_requests(state);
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
        Err(failure) => panic!(
            "{}. The faulty replica leads views 0 and 4, and also votes for each request; most of \
             its votes are not drawn.\n{}",
            failure.message,
            picture(&mut pbft, &[first, &failure.steps].concat())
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

fn cluster(faulty: u64) -> Cluster<Node> {
    Cluster::new(TWIN, move |boot| Node::new(boot.id, faulty))
}

#[test]
fn no_state_executes_two_requests() {
    let (pbft, start) = search_of_two_views();
    all_execute_the_same(pbft, start, &[]);
}

#[test]
fn no_later_view_replaces_an_executed_request() {
    // A wrong solution often has so many states that the search above ends before it gets here.
    let (mut pbft, start) = search_of_two_views();
    let (start, moves) = pbft.after_execution(start);
    let action = "the requests that are executed once two of four replicas, and the faulty \
                  replica, have committed x";
    let executed: Vec<&str> = pbft
        .executed_requests(&start)
        .into_iter()
        .map(|request| NAMES[request])
        .collect();
    testbed::check_eq(
        &testbed::in_setup(action),
        executed,
        vec!["x"],
        "A replica executes a request once the request is prepared and a quorum has sent matching \
         commits for it. (1.4)",
    );
    all_execute_the_same(pbft, start, &moves);
}

#[test]
fn a_replica_prepares_one_request_at_a_number() {
    let faulty = FaultyReplica::new();
    let mut replica = PbftReplica::new(1, 4);
    let prepares_x = replica.on_pre_prepare(&faulty.pre_prepares[VIEW_0][X]);
    let prepares_y = replica.on_pre_prepare(&faulty.pre_prepares[VIEW_0][Y]);
    let prepares = [prepares_x.is_some(), prepares_y.is_some()];
    let action = "whether a replica prepares x, and then y, at sequence number 1 of one view";
    let rule = "In each view, a backup accepts only the first pre-prepare for a sequence number. \
                If it accepted a second one, two different requests could each get a quorum. (1.4)";
    super::check_steps(action, prepares, [true, false], rule);
}

#[test]
fn only_commits_of_one_view_count_together() {
    let faulty = FaultyReplica::new();
    let mut replica = PbftReplica::new(1, 4);
    replica.on_pre_prepare(&faulty.pre_prepares[VIEW_0][X]);
    replica.on_commit(&faulty.commits[VIEW_0][X][2]);
    replica.on_new_view(&view_4_with_x());
    for id in [1, 2, 3] {
        replica.on_prepare(&faulty.prepares[VIEW_4][X][id]);
    }

    let rule = "A request is committed only when a quorum has sent commits for it in the same \
                view. A commit from an earlier view does not count. (1.4, 1.5)";
    let answers = [1, 0, 3].map(|id| replica.on_commit(&faulty.commits[VIEW_4][X][id]));
    let action = "what on_commit returns for the commits of the replicas 1, 0 and 3 in view 4, \
                  after one of replica 2 in view 0";
    super::check_steps(action, answers, [false, false, true], rule);
}

#[test]
fn a_report_has_what_was_prepared_last() {
    let mut replica = PbftReplica::new(1, 4);
    prepare(&mut replica, VIEW_0, Y);
    replica.on_new_view(&new_view(VIEW_4, &EMPTY_REPORTS, None));
    // A replica that sends no `Commit` for x stalls, but need not report x.
    let last = if prepare(&mut replica, VIEW_4, X) {
        Report::Prepared(VIEW_4, X)
    } else {
        Report::Prepared(VIEW_0, Y)
    };

    // Reporting y as well would be safe, so this test of an essential rule allows it.
    let report = report_of(&prepared_for_view_8(&mut replica));
    let action = "what the ViewChange of a replica reports after it has prepared y in view 0 and \
                  x in view 4";
    let rule = "For each sequence number, a `ViewChange` reports the request that was prepared in \
                the latest view. Here x may have been committed, and y cannot have been. (1.5)";
    testbed::check_text(action, describe(report), describe(last), rule);
}

#[test]
fn a_report_proves_the_last_stable_checkpoint() {
    let mut replica = PbftReplica::new(1, 4);
    for seq in [1, 2] {
        commit(&mut replica, seq);
        replica.execute();
        replica.on_checkpoint(&replica.checkpoint(STATE));
        for checkpoint in checkpoints(seq, [0, 2, 3].into_iter()) {
            replica.on_checkpoint(&checkpoint);
        }
    }

    // Reporting a request instead of the checkpoint that covers it would be safe.
    let mut forgotten = vec![1, 2];
    if let Some(PbftMessage::ViewChange {
        checkpoints,
        prepared,
        ..
    }) = replica.start_view_change(1)
    {
        forgotten.retain(|&seq| checkpoints.iter().all(|proof| proof.seq < seq));
        for (_, reported, _) in prepared.iter().filter_map(PbftMessage::ballot) {
            forgotten.retain(|&seq| seq != reported);
        }
    }
    let action = "the sequence numbers that a ViewChange neither reports nor covers with its \
                  checkpoint, after stable checkpoints at 1 and 2";
    let rule = "A `ViewChange` must include the proof of the replica's last stable checkpoint. \
                The replica has discarded its log up to that checkpoint. With the proof of an \
                older checkpoint, the new view would reuse the discarded sequence numbers. (1.5)";
    testbed::check_eq(action, forgotten, vec![], rule);
}

#[test]
fn a_report_has_what_was_prepared_before_the_last_view() {
    let mut replica = PbftReplica::new(1, 4);
    prepare(&mut replica, VIEW_0, X);
    replica.on_new_view(&view_4_with_x());

    let report = report_of(&prepared_for_view_8(&mut replica));
    let action = "what the ViewChange of a replica reports after it has prepared x in view 0, and \
                  nothing in view 4";
    let rule = "The request x was prepared in view 0 and may have been committed there, so the \
                replica must still report it in later view changes. (1.5)";
    testbed::check_text(
        action,
        describe(report),
        describe(Report::Prepared(VIEW_0, X)),
        rule,
    );
}

#[test]
fn a_replica_enters_no_view_before_the_one_that_it_has_asked_for() {
    let mut replica = PbftReplica::new(1, 4);
    replica.start_view_change(VIEWS[VIEW_8]);
    let views = [VIEW_4, VIEW_8].map(|view| {
        replica.on_new_view(&new_view(view, &EMPTY_REPORTS, None));
        replica.view()
    });

    let action = "the view of a replica that has asked for view 8, after the `NewView` of view 4 \
                  and that of view 8";
    let rule = "After a replica has asked for a view, it must not enter a view before that one. \
                Otherwise it could prepare requests that are missing from the `ViewChange` that \
                it has already sent. (1.5)";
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
        (0, Report::Prepared(VIEW_0, Y)),
        (1, Report::Prepared(VIEW_4, X)),
        (2, Report::Nothing),
    ];
    let views = [Some(Y), None, Some(X)].map(|request| {
        let mut replica = PbftReplica::new(3, 4);
        replica.on_new_view(&new_view(VIEW_8, &reports, request));
        replica.view()
    });

    let action = "y was prepared in view 0 and x in view 4. The view of a replica after a \
                  `NewView` for view 8 that repeats y, after one that repeats nothing, and after \
                  one that repeats x";
    let rule = "A replica accepts a `NewView` only if it repeats the request that was prepared in \
                the latest view. Here x may have been committed, and y cannot have been. (1.5)";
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
    let proof = (0..3).map(|id| Checkpoint::signed(1, [0; 32], id));
    let prepares = [Vec::new(), proof.collect()].map(|proof| {
        let mut replica = PbftReplica::new(1, 4);
        replica.on_new_view(&view_4_with_checkpoint(proof));
        replica
            .on_pre_prepare(&faulty.pre_prepares[VIEW_4][Y])
            .is_some()
    });

    let action = "whether a replica that has executed nothing prepares sequence number 1 in a new \
                  view: first if the NewView proves no checkpoint, and then if it proves a \
                  checkpoint at sequence number 1";
    let rule = "A `NewView` proves a stable checkpoint. In the new view, a replica prepares \
                requests only at sequence numbers after that checkpoint, because other replicas \
                have already executed the earlier numbers. (1.5)";
    super::check_steps(action, prepares, [true, false], rule);
}

#[test]
fn no_storm_executes_two_requests() {
    let executed = Cell::new(0);
    for faulty in REPLICA_NODES {
        let explored = cluster(faulty).try_explore(&format!("agreement {faulty}"), 15, |world| {
            let run = Simulation::run(world, faulty)?;
            executed.set(executed.get() + run.executed.len());
            run.disagreement
                .map_or(Ok(()), |message| Err(message.into()))
        });
        if let Err(mut failure) = explored {
            failure.rule = "correct replicas execute the same requests".to_owned();
            // The run injects its own faults, so the simulator's list of them is empty.
            if failure.repeatable && failure.faults.is_empty() {
                panic!("{}", failure.without_faults());
            }
            panic!("{failure}");
        }
    }

    testbed::check(
        executed.get() > 0,
        &testbed::never_reached("the number of executed requests in all random histories"),
        &executed.get(),
        "more than 0, because three of four replicas are a quorum (1.4)",
    );
}

#[test]
fn all_requests_are_executed_after_a_storm() {
    for faulty in REPLICA_NODES {
        let explored = cluster(faulty).try_explore(&format!("liveness {faulty}"), 8, |world| {
            Simulation::run(world, faulty)?.check_liveness()
        });
        // No single step breaks this rule, so it has no picture.
        if let Err(failure) = explored {
            panic!("{}", failure.message);
        }

        let explored = cluster(faulty).try_explore(&format!("lost {faulty}"), 1, |world| {
            Simulation::lose_in_every_view(world, faulty)?.check_liveness()
        });
        if let Err(failure) = explored {
            panic!(
                "In each of the views 0 to 3, the primary orders the same request, and its \
                 PrePrepare is lost. {}",
                failure.message
            );
        }
    }
}
