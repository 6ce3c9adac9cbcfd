//! Criterion "servers": a minority of wrong servers does not change the result.

use std::ops::Range;
use std::sync::Arc;

use testbed::strategy::BoxedStrategy;
use testbed::{in_setup, no_progress};

use super::client_calls::{self, Call, DRIFT_PPM};
use super::world::{Forgery, Reply, World};
use super::{check, outside};
use crate::{NTPClient, NTPError};

/// The tolerance for a client's bounds, in seconds. Correct solutions differ slightly, because a
/// sample's age may count from either its request or its reply.
const TOLERANCE: f64 = 1e-3;

/// How many seconds the machine's clock is ahead in the scripted scenarios.
const CLOCK_AHEAD: f64 = 7.0;

testbed::sides!("client_side.rs");

#[test]
fn intersect_keeps_every_offset_that_a_majority_allows() {
    let calls = client_calls::intersections;
    testbed::compare_sides!("intersections", 150, calls, Intersections);
}

#[test]
fn the_client_agrees_with_the_reference() {
    let calls = client_calls::with_all_replies;
    testbed::compare_sides!("servers", 250, calls, Machine::default());
}

/// Checks only that the true time stays within the bounds.
fn check_random_bounds(name: &str, runs: u32, calls: fn() -> BoxedStrategy<Vec<Call>>) {
    testbed::compare_bounds!(name, runs, calls, Machine::showing_only_bounds());
}

fn new_client(servers: usize) -> (Arc<World>, NTPClient) {
    let world = World::new(CLOCK_AHEAD);
    let names = (0..servers).map(|server| server.to_string()).collect();
    let client = NTPClient::new(names, world.clone(), world.clone());
    (world, client)
}

/// Returns a new client's bounds after one `sync`, in seconds relative to the true time.
fn first_bounds(replies: &[Reply]) -> Option<(f64, f64)> {
    let (world, mut client) = new_client(replies.len());
    world.now().replies = replies.to_vec();
    // Only the bounds count here.
    let _ = world.sync(client.sync());
    let (earliest, latest) = client.bounds()?;
    Some((world.error_of(earliest), world.error_of(latest)))
}

#[track_caller]
fn check_first_bounds(replies: &[Reply], situation: &str) {
    let errors = first_bounds(replies);
    let action = in_setup(format!("bounds() {situation}"));
    check(
        errors.is_some(),
        &action,
        &errors,
        "`Some`, because a majority of the servers agrees (1.4)",
    );
    check(
        errors.is_some_and(|errors| outside(errors, 0.0) == 0.0),
        &format!("bounds() minus the true time, in seconds, {situation}"),
        &errors,
        "a range that includes 0, because the true time must lie within the bounds (1.3, 1.4)",
    );
}

#[test]
fn the_bounds_hold_the_truth_and_grow_with_time() {
    check_first_bounds(
        &[Reply::Right],
        "after a reply from a server that has the true time",
    );
    the_bounds_come_from_the_measurement();
    the_future_has_not_passed();
    check_random_bounds("bounds", 200, client_calls::with_drift);
    check_random_bounds("failed syncs", 40, client_calls::with_a_failed_sync);
    for (servers, silent) in [(1, 0..0), (3, 0..1), (3, 2..3), (4, 1..2), (7, 0..3)] {
        commit_wait_ends_once_a_majority_replies(servers, silent);
    }
}

/// Very wide bounds contain the true time trivially. A client that ignores the reply needs bounds
/// that are at least as wide as its clock is wrong.
fn the_bounds_come_from_the_measurement() {
    let width = first_bounds(&[Reply::Right]).map_or(0.0, |(earliest, latest)| latest - earliest);
    check(
        width < CLOCK_AHEAD,
        "the width of bounds() in seconds, after a quick reply from a server that has the true \
         time",
        &width,
        "a fraction of a second. The bounds must come from the measurement, so they are about as \
         wide as its delay. (1.3, 1.4)",
    );
}

/// Checks that `has_passed` is false for a future time. Otherwise, commit wait would confirm a
/// write while other nodes can still hand out earlier timestamps.
fn the_future_has_not_passed() {
    let (world, mut client) = new_client(1);
    let check_after = |client: &NTPClient, situation: &str| {
        let has_passed = client.has_passed(world.in_seconds(TOLERANCE));
        check(
            !has_passed,
            &format!("has_passed() of the true time plus 1 ms, {situation}"),
            &has_passed,
            "false, because `has_passed(time)` is true only once the earliest possible time, \
             `bounds().0`, is later than `time` (1.3, 1.4)",
        );
    };
    check_after(&client, "before the first sync, with a clock 7 s ahead");

    world.now().replies = vec![Reply::Slow {
        there: 1.0,
        back: 0.0,
    }];
    let _ = world.sync(client.sync());
    check_after(&client, "after a request that was delayed by 1 s");

    world.now().drift_ppm = DRIFT_PPM;
    world.pass(1e6);
    check_after(
        &client,
        "when the clock has then gained 14 ppm for 1,000,000 s",
    );
}

/// A client that always answers `false` is safe, but no write that waits for it is ever confirmed.
fn commit_wait_ends_once_a_majority_replies(servers: usize, silent: Range<usize>) {
    let (world, mut client) = new_client(servers);
    let written = world.in_seconds(0.0);
    for reply in [Reply::Missing, Reply::Right] {
        let mut replies = vec![reply; servers];
        replies[silent.clone()].fill(Reply::Missing);
        world.now().replies = replies;
        for _ in 0..10 {
            world.pass(3600.0);
            let _ = world.sync(client.sync());
        }
    }

    let has_passed = client.has_passed(written);
    check(
        has_passed,
        &no_progress(format!(
            "has_passed() of a time 20 hours ago, after ten calls of sync() without a reply, and \
             ten in which {} of {servers} servers reply with the true time",
            servers - silent.len()
        )),
        &has_passed,
        "true, because `has_passed(time)` is true once the earliest possible time, `bounds().0`, \
         is later than `time` (1.3, 1.4)",
    );
}

#[test]
fn a_client_finds_the_true_time_among_liars() {
    for (servers, wrong) in [(3, 0..1), (301, 0..150), (301, 151..301)] {
        let situation = format!("when {} of {servers} servers are wrong", wrong.len());
        let mut replies = vec![Reply::Right; servers];
        replies[wrong].fill(Reply::Wrong(-30.0));
        check_first_bounds(&replies, &situation);
    }

    check_random_bounds("majority", 220, client_calls::with_wrong_servers);
    check_random_bounds("silence", 1, client_calls::with_a_silent_majority);
}

#[test]
fn a_slow_reply_counts_but_one_to_another_request_does_not() {
    a_slow_reply_counts();
    replies_with_another_origin_are_ignored();
}

fn a_slow_reply_counts() {
    let errors = first_bounds(&[Reply::Slow {
        there: 100.0,
        back: 0.0,
    }]);
    check(
        errors.is_some(),
        "bounds() after a reply that took 100 s",
        &errors,
        "`Some`, because a valid reply counts however slow it is (1.4)",
    );
}

fn replies_with_another_origin_are_ignored() {
    let (world, mut client) = new_client(3);
    world.now().replies = vec![Reply::Forged(Forgery::OneLess), Reply::Late, Reply::Right];
    let (synced, _) = world.sync(client.sync());
    check(
        matches!(synced, Ok(offset) if (offset + CLOCK_AHEAD).abs() < 0.1),
        "sync of a clock that is 7 s ahead, with two replies whose `origin` is not the time in \
         the request, and a valid one",
        &synced,
        "about -7, the offset from the valid reply, because a reply with another `origin` does not \
         count (1.4)",
    );

    world.now().replies = vec![Reply::Forged(Forgery::OneLess), Reply::Late];
    let (synced, _) = world.sync(client.sync());
    check(
        synced == Err(NTPError::NoReply),
        "sync with a forged reply and a reply to the previous request",
        &synced,
        "`NoReply`, because no server has replied to this request (1.4)",
    );
}
