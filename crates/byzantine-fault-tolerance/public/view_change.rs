//! A view change carries what was prepared into the next view.

use super::messages::{pre_prepare, prepare, view_change};
use crate::{PbftMessage, PbftReplica, digest};

/// Section 1.5, hint 1.
#[test_kit::test]
fn a_prepared_request_is_reported() {
    let mut primary = PbftReplica::new(0, 4);
    let request = PbftMessage::Request {
        client_id: 7,
        operation: b"pay".to_vec(),
        timestamp: 1,
    };
    let pre_prepare = primary
        .on_request(&request)
        .expect("the primary should answer a new request with a pre-prepare");
    let prepares = [1, 2].map(|id| PbftReplica::new(id, 4).on_pre_prepare(&pre_prepare));
    let mut backup = PbftReplica::new(3, 4);
    backup.on_pre_prepare(&pre_prepare);
    for prepare in prepares.iter().flatten() {
        backup.on_prepare(prepare);
    }
    let Some(PbftMessage::ViewChange { prepared, .. }) = backup.start_view_change(1) else {
        panic!("`start_view_change` should return a `ViewChange` for a later view");
    };
    assert!(
        prepared.contains(&pre_prepare),
        "the view-change should report the pre-prepare of the prepared request, which may be \
         committed elsewhere; it reports {prepared:?}"
    );
}

/// The proof that a request of view 0 or 1 was prepared.
fn certificate(order: PbftMessage) -> Vec<PbftMessage> {
    vec![order.clone(), prepare(&order, 2), prepare(&order, 3)]
}

/// Section 1.5, no hint.
#[test_kit::test]
fn a_replica_that_has_reported_stops_voting() {
    let mut backup = PbftReplica::new(2, 4);
    backup.start_view_change(1);
    assert_eq!(
        backup.on_pre_prepare(&pre_prepare(0, 1, b'x')),
        None,
        "the backup has asked for view 1, so it should not vote in view 0"
    );
}

/// Section 1.5, hint 1.
#[test_kit::test]
fn the_new_primary_repeats_the_latest_certificate() {
    let mut primary = PbftReplica::new(2, 4);
    let own = primary
        .start_view_change(2)
        .expect("`start_view_change` should accept view 2, which is later than view 0");
    primary.on_view_change(&own);
    let older = view_change(2, 0, certificate(pre_prepare(0, 2, b'y')));
    assert!(
        primary.on_view_change(&older).is_none(),
        "two view-changes are no quorum, so view 2 should not start yet"
    );
    let newer = view_change(2, 3, certificate(pre_prepare(1, 2, b'x')));
    let Some(PbftMessage::NewView { pre_prepares, .. }) = primary.on_view_change(&newer) else {
        panic!("with three view-changes, the primary of view 2 should return a `NewView`");
    };
    assert_eq!(
        pre_prepares.last(),
        Some(&pre_prepare(2, 2, b'x')),
        "at sequence number 2, y was prepared in view 0 and x in view 1, so view 2 should order x"
    );
    assert_eq!(
        pre_prepares[0].ballot(),
        Some((2, 1, digest(&[]))),
        "no report has sequence number 1, so it should get the null request"
    );
}

/// Section 1.5, hint 2.
#[test_kit::test]
fn a_backup_checks_the_new_primary() {
    let proof = certificate(pre_prepare(0, 1, b'x'));
    for (report, letter, view, reason) in [
        (&proof[..], b'x', 1, "orders the x that a report proves"),
        (&proof[..], b'y', 0, "orders y although a report proves x"),
        (&proof[..1], b'x', 0, "has a report without prepares"),
    ] {
        let new_view = PbftMessage::NewView {
            view: 1,
            view_changes: vec![
                view_change(1, 0, Vec::new()),
                view_change(1, 1, report.to_vec()),
                view_change(1, 2, Vec::new()),
            ],
            pre_prepares: vec![pre_prepare(1, 1, letter)],
            signature: Vec::new(),
        };
        let mut backup = PbftReplica::new(3, 4);
        backup.on_new_view(&new_view.signed(1));
        assert_eq!(
            backup.view(),
            view,
            "the backup should be in view {view} after a `NewView` for view 1 that {reason}"
        );
    }
}
