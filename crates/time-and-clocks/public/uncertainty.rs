//! The true time stays within the bounds although servers are wrong and clocks drift.

use std::time::Duration;

use super::machine::{Machine, seconds_between};
use crate::{NTPClient, NTPError, intersect};

const HOUR: Duration = Duration::from_secs(3600);

#[track_caller]
fn assert_bounds_hold(client: &NTPClient, machine: &Machine, when: &str) {
    let (earliest, latest) = client
        .bounds()
        .expect("`bounds` should be `Some` once a `sync` has succeeded");
    let [from, to] = [earliest, latest].map(|bound| seconds_between(machine.true_time(), bound));
    assert!(
        from <= 0.0 && 0.0 <= to,
        "{when}, the bounds should include the true time; measured from the true time, they \
         reach from {from:+.4} s to {to:+.4} s"
    );
}

/// Section 1.4, hint 1. The true offset is 0, and the last two servers are wrong.
#[test_kit::test]
fn every_offset_that_a_majority_allows_is_kept() {
    let intervals = [
        (-10.0, 10.0),
        (-20.0, 40.0),
        (-10.0, 50.0),
        (20.0, 60.0),
        (30.0, 60.0),
    ];
    assert_eq!(
        intersect(&intervals),
        Some((-10.0, 50.0)),
        "-10 is the least and 50 the greatest offset that three of {intervals:?} allow"
    );
    assert_eq!(
        intersect(&[(0.0, 1.0), (0.0, 1.0), (5.0, 6.0), (5.0, 6.0)]),
        None,
        "two against two: no offset is allowed by more than half of the intervals"
    );
}

/// Section 1.4, hints 1 and 6.
#[test_kit::test]
async fn one_wrong_server_is_outvoted() {
    for servers in [
        [("a", 0), ("b", 0), ("wrong", 3600)],
        [("wrong", -3600), ("a", 0), ("b", 0)],
    ] {
        let machine = Machine::new(0);
        let mut client = machine.client(&servers);
        client
            .sync()
            .await
            .expect("`sync` should succeed, because two of three servers agree");
        assert_bounds_hold(&client, &machine, "with one of three servers an hour off");

        machine.disconnect("a");
        machine.disconnect("b");
        for _ in 0..20 {
            client.sync().await.expect(
                "`sync` should succeed, because one server replies and the earlier samples of the \
                 other two still agree",
            );
            assert_bounds_hold(
                &client,
                &machine,
                "when only the wrong server replies, but the others' earlier samples still count",
            );
        }
    }
}

/// Section 1.4, hint 4. The machine gains or loses 14 ppm, which is 50 ms in an hour.
#[test_kit::test]
async fn the_bounds_widen_while_the_clock_drifts() {
    for ppm in [14, -14] {
        let machine = Machine::new(ppm);
        let mut client = machine.client(&[("a", 0), ("b", 0)]);
        machine.disconnect("b");
        client
            .sync()
            .await
            .expect("`sync` should succeed, because server a replies");
        machine.advance(HOUR);
        assert_bounds_hold(
            &client,
            &machine,
            &format!("an hour after the last `sync`, with a clock that drifts by {ppm} ppm"),
        );
        let width = client.bounds().map(|(from, to)| seconds_between(from, to));
        assert!(
            width.is_some_and(|width| (width - 0.118).abs() < 0.001),
            "the bounds were 10 ms wide, and each side should grow by 15 ppm of the hour, which \
             makes 0.118 s; got {width:?}"
        );

        machine.disconnect("a");
        assert_eq!(
            client.sync().await,
            Err(NTPError::NoReply),
            "`sync` should fail with `NoReply`, because both servers are disconnected"
        );
        assert_bounds_hold(&client, &machine, "after a `sync` that measured nothing");

        machine.connect("b", 3600);
        assert_eq!(
            client.sync().await,
            Err(NTPError::NoMajority),
            "`sync` should fail with `NoMajority`, because b is an hour ahead and contradicts the \
             sample from a"
        );
        assert_bounds_hold(&client, &machine, "after a `sync` without a majority");

        machine.forge_origins();
        assert_eq!(
            client.sync().await,
            Err(NTPError::NoReply),
            "a reply should not count unless its `origin` is the time in the request"
        );
        assert_bounds_hold(&client, &machine, "after a forged reply");
    }
}

/// Section 1.4, hint 4. The second reply is slow, so the first one remains the best sample.
#[test_kit::test]
async fn an_old_sample_is_less_certain_than_it_was() {
    for ppm in [14, -14] {
        let machine = Machine::new(ppm);
        let mut client = machine.client(&[("a", 0)]);
        client
            .sync()
            .await
            .expect("`sync` should succeed, because the server replies");

        machine.advance(HOUR);
        machine.set_one_way(Duration::from_millis(200));
        client
            .sync()
            .await
            .expect("`sync` should succeed, because the server replies again");
        assert_bounds_hold(
            &client,
            &machine,
            &format!("when the best sample is an hour old, and the clock drifts by {ppm} ppm"),
        );
    }
}

/// Section 1.4, hint 5. The client knows the time to within ± 5 ms.
#[test_kit::test]
async fn a_write_waits_out_the_uncertainty() {
    let machine = Machine::new(0);
    let mut client = machine.client(&[("a", 0)]);
    machine.disconnect("a");
    let _ = client.sync().await;
    machine.connect("a", 0);
    client
        .sync()
        .await
        .expect("`sync` should succeed, because the server replies after missing one request");
    let (_, latest) = client
        .bounds()
        .expect("`bounds` should be `Some`, because `sync` has succeeded");

    machine.advance(Duration::from_millis(7));
    assert!(
        !client.has_passed(latest),
        "the bounds were 10 ms wide, so their upper end may still be in the future 7 ms later"
    );
    machine.advance(Duration::from_millis(4));
    assert!(
        client.has_passed(latest),
        "the bounds were 10 ms wide, so their upper end has certainly passed 11 ms later"
    );
}
