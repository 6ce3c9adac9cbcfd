//! The steps under "Catching up" in section 1.5 of the handout. They are not graded, but the
//! reference takes them.

mod group;

use byzantine_fault_tolerance::{Checkpoint, LOG_SIZE, PbftMessage, PbftReplica};
use group::{after_requests, broadcast, receive, request};

/// All replicas ask for `view`. Returns the `NewView`, which only its primary has received.
fn start_view(replicas: &mut [PbftReplica], view: u64) -> PbftMessage {
    let mut asks = Vec::new();
    for replica in &mut *replicas {
        asks.extend(replica.start_view_change(view));
    }

    let primary = &mut replicas[view as usize % 4];
    let new_view = asks.iter().find_map(|it| primary.on_view_change(it));
    let new_view = new_view.expect("the primary has view-changes from a quorum");
    primary.on_new_view(&new_view);
    new_view
}

fn receive_checkpoints(replica: &mut PbftReplica, seq: u64) {
    for id in 0..4 {
        replica.on_checkpoint(&Checkpoint::signed(seq, [1; 32], id));
    }
}

/// The sequence number of the stable checkpoint that the replica would report.
fn stable_checkpoint(replica: &PbftReplica) -> Option<u64> {
    match replica.clone().start_view_change(u64::MAX) {
        Some(PbftMessage::ViewChange { checkpoints, .. }) => Some(checkpoints.first()?.seq),
        other => panic!("got {other:?}, expected a `ViewChange`"),
    }
}

#[test]
fn a_pre_prepare_that_overtakes_its_new_view_is_prepared() {
    let mut replicas = after_requests(0);
    let new_view = start_view(&mut replicas, 1);
    let pre_prepare = receive(&mut replicas[1], &request(1)).remove(0);
    broadcast(&mut replicas, pre_prepare);
    assert_eq!(replicas[1].execute(), [], "no backup is in view 1 yet");
    broadcast(&mut replicas, new_view);
    for replica in &mut replicas {
        assert_eq!(replica.execute(), [(1, request(1))]);
    }
}

#[test]
fn a_pre_prepare_of_a_distant_view_displaces_no_other() {
    let mut replicas = after_requests(0);
    let mut later = replicas.clone();
    let new_views = [start_view(&mut replicas, 1), start_view(&mut later, 7)];
    let backup = &mut after_requests(0)[2];
    for primary in [&mut replicas[1], &mut later[3]] {
        assert_eq!(receive(backup, &receive(primary, &request(1))[0]), []);
    }

    let prepared = new_views.map(|new_view| {
        let prepares = backup.on_new_view(&new_view);
        let ballots = prepares.iter().filter_map(PbftMessage::ballot);
        ballots.map(|(view, ..)| view).collect::<Vec<_>>()
    });
    assert_eq!(prepared, [[1], [7]], "the views of the backup's prepares");
}

#[test]
fn a_new_view_passes_on_its_checkpoint() {
    let mut replicas = after_requests(LOG_SIZE);
    receive_checkpoints(&mut replicas[0], LOG_SIZE);
    let new_view = start_view(&mut replicas, 1);
    broadcast(&mut replicas, new_view);
    let next = LOG_SIZE + 1;
    broadcast(&mut replicas, request(next));
    for replica in &mut replicas {
        assert_eq!(replica.execute(), [(next, request(next))]);
    }
}

#[test]
fn a_replica_adopts_only_a_later_checkpoint_that_it_has_reached() {
    let mut replicas = after_requests(3);
    receive_checkpoints(&mut replicas[0], 2);
    let new_view = start_view(&mut replicas, 1);
    for (executed, own, expected) in [
        (1, 0, None),
        (2, 0, Some(2)),
        (3, 1, Some(2)),
        (3, 3, Some(3)),
    ] {
        let replica = &mut after_requests(executed)[3];
        receive_checkpoints(replica, own);
        replica.on_new_view(&new_view);
        assert_eq!(
            stable_checkpoint(replica),
            expected,
            "a replica with {executed} executed requests and checkpoint {own} gets the proof of \
             checkpoint 2"
        );
    }
}
