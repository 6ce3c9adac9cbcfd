//! Criterion "rebalancing": which member owns which partitions, and when that changes.

use super::Call::{
    Acknowledge, Commit, Create, Delete, Join, Leave, Nack, Poll, Publish, Rebalance, Seek,
};
use super::brokers::{Report, Target, both, compare, with_setup};
use super::membership::{Heartbeat, SESSION_MS, SETUP, World, changes};
use super::model::client::if_implemented;
use super::{Bench, WEEKS, config, id};
use crate::{BrokerConfig, DeliverySemantics};

fn settings() -> BrokerConfig {
    BrokerConfig {
        session_timeout_ms: SESSION_MS,
        ..config()
    }
}

#[test]
fn each_partition_has_exactly_one_owner() {
    members_come_and_go();
    a_large_group_shares_hundreds_of_partitions();
}

fn members_come_and_go() {
    let name = "rebalancing::each_partition_has_exactly_one_owner";
    let changes = || changes(vec![Heartbeat::Poll]);
    let runs = 60;
    testbed::compare(name, runs, changes, |changes| {
        let (mut reference, mut submission) = both(&settings(), World::new);
        with_setup(
            testbed::lockstep_bounds(changes, &mut reference, &mut submission),
            SETUP,
        )
    });
}

/// The group has more than 256 partitions and 64 members, and each name is a prefix of the next.
fn a_large_group_shares_hundreds_of_partitions() {
    let mut bench = Bench::with(settings(), 300, &[]);
    let names: Vec<String> = (0..70).map(|length| "c".repeat(length)).collect();
    for name in &names {
        bench.run(Join(name, &["t"]));
    }

    let mut all: Vec<String> = (0..300).map(|partition| format!("t:{partition}")).collect();
    all.sort_unstable();
    let mut owned: Vec<String> = names.iter().flat_map(|name| bench.owned(name)).collect();
    owned.sort_unstable();
    let rule = "Each partition must be owned by exactly one live member of the group. (1.6)";
    testbed::check_items("the assignments of 70 members", &owned, &all, rule);

    bench.pass(2 * SESSION_MS);
    bench.run(Join("z", &["t"]));
    testbed::check_items(
        "the assignment of a member that joins when 70 others are dead",
        &bench.owned("z"),
        &all,
        rule,
    );
}

#[test]
fn members_shares_and_generations_are_as_for_the_reference() {
    a_leave_gives_nothing_to_a_dead_member();
    random_changes_match_the_reference();
}

fn random_changes_match_the_reference() {
    let name = "rebalancing::members_shares_and_generations_are_as_for_the_reference";
    let changes = || {
        changes(vec![
            Heartbeat::Poll,
            Heartbeat::Report(Report::Acknowledge),
            Heartbeat::Report(Report::Commit),
            Heartbeat::Report(Report::Nack),
            Heartbeat::EmptyPoll,
            Heartbeat::EmptyReport(Report::Acknowledge),
            Heartbeat::EmptyReport(Report::Commit),
            Heartbeat::EmptyReport(Report::Nack),
            Heartbeat::Seek(Target::End),
            Heartbeat::Seek(Target::Beginning),
            Heartbeat::Seek(Target::Offset(0)),
            Heartbeat::Join,
        ])
    };
    let runs = 150;
    compare(name, runs, settings(), SETUP, changes, World::new);
}

fn a_leave_gives_nothing_to_a_dead_member() {
    let mut bench = Bench::with(settings(), 3, &["a", "b", "c"]);
    bench.pass(200);
    bench.run(Poll("a", 1));
    bench.run(Poll("b", 1));
    bench.pass(200);
    bench.run(Leave("a"));

    bench.check(
        "the assignment of b",
        bench.owned("b").join(", "),
        "t:0, t:1, t:2",
        "Every partition needs a live owner, and `leave_group` checks for dead members too. Member \
         c has made no call for `session_timeout_ms`, here 300. (1.6)",
    );
}

#[test]
fn who_and_what_is_unknown_is_refused() {
    a_non_member_is_refused();
    an_unknown_group_is_refused();
}

fn a_non_member_is_refused() {
    let mut bench = Bench::with(config(), 1, &["a"]);
    bench.expect(
        Join("b", &["t", "x"]),
        "TopicNotFound",
        "The broker must refuse a join that names an unknown topic. (1.15)",
    );
    bench.expect(
        Poll("b", 1),
        "ConsumerNotRegistered",
        "The broker must refuse a poll from b, which is not a member because its join was refused. \
         (1.15)",
    );

    bench.run(Leave("a"));
    bench.expect(
        Poll("a", 1),
        "ConsumerNotRegistered",
        "The broker must refuse a poll from a consumer that has left the group. (1.15)",
    );
}

fn an_unknown_group_is_refused() {
    let mut bench = Bench::with(config(), 1, &["a"]);
    bench.group = "h";
    let rule = "A group exists only from its first join on. No consumer has joined group h, so \
                calls that name it must be refused. (1.15)";
    bench.expect(Rebalance, "GroupNotFound", rule);
    bench.expect_one_of(
        Poll("a", 1),
        &["GroupNotFound", "ConsumerNotRegistered"],
        rule,
    );
    let unknown = bench
        .broker
        .generation(&id("h"))
        .map_err(|error| error.to_string());
    testbed::check_eq(
        "generation(h)",
        unknown,
        Err(id("Consumer group not found: h")),
        rule,
    );
}

#[test]
fn the_first_to_join_decides_what_the_group_is_promised() {
    let mut bench = Bench::new(config());
    bench.run(Create("t", 2));
    bench.semantics = DeliverySemantics::AtMostOnce;
    bench.run(Join("a", &["t"]));
    bench.semantics = DeliverySemantics::AtLeastOnce;
    bench.run(Join("b", &["t"]));
    bench.run(Publish("t", 2));
    bench.run(Poll("a", 10));
    bench.run(Poll("b", 10));
    for partition in [0, 1] {
        bench.check(
            &format!("the committed offset of t:{partition}"),
            bench.committed(partition),
            1,
            "The first member sets the semantics of the whole group. Member a joined with \
             `AtMostOnce`, so the polls of b commit too. (1.6)",
        );
    }

    bench.run(Leave("a"));
    bench.run(Join("b", &["t"]));
    bench.run(Publish("t", 2));
    bench.run(Poll("b", 10));
    bench.check(
        "the committed offset of t:0",
        bench.committed(0),
        2,
        "A group keeps the semantics of its first member, here `AtMostOnce`, even after that \
         member has left. (1.6)",
    );
}

/// The generation grows with every rebalance, but never with a refused call.
#[test]
fn a_refused_call_renews_the_session_and_changes_nothing_else() {
    every_rebalance_begins_a_generation();
    refused_calls_keep_a_member_alive();
}

fn every_rebalance_begins_a_generation() {
    let mut bench = Bench::with(config(), 1, &["a"]);
    // This many generations overflow an 8-bit counter.
    for _ in 0..300 {
        let before = bench.generation();
        bench.run(Rebalance);
        bench.check(
            "whether generation() has grown",
            bench.generation() > before,
            true,
            "Every call of `rebalance_group` must increase the group's generation. (1.6)",
        );
    }
}

fn refused_calls_keep_a_member_alive() {
    let settings = BrokerConfig {
        session_timeout_ms: WEEKS,
        ack_timeout_ms: 20 * WEEKS,
        max_unacked_messages: 2,
        max_delivery_attempts: 1,
        ..config()
    };
    let mut bench = Bench::with(settings, 1, &["a"]);
    bench.run(Publish("t", 2));
    bench.run(Poll("a", 2));
    let generation = bench.generation();

    let rule = format!(
        "An invalid call must be refused. It renews the caller's session, here {WEEKS} ms long, \
         and changes nothing else. (1.6, 1.15)"
    );
    let offsets = [("x:0", 0)];
    for call in [
        Poll("a", 1),
        Join("a", &["t", "x"]),
        Acknowledge("a", &offsets),
        Commit("a", &offsets),
        Nack("a", &offsets),
        Seek("a", "t:0", 9),
        Poll("a", 1),
    ] {
        // The member survives this pause only if its previous call has renewed the session.
        bench.pass(WEEKS - 50);
        for refused in [call, Leave("b"), Create("t", 2), Delete("x")] {
            let Some(is_refused) = if_implemented(|| bench.try_call(refused).is_err()) else {
                bench.attempt(Poll("a", 1));
                continue;
            };
            // Whether a poll is refused is checked after the loop.
            if !matches!(refused, Poll(..)) {
                bench.check("whether the last call was refused", is_refused, true, &rule);
            }
            bench.check("the generation", bench.generation(), generation, &rule);
            bench.check("the committed offset of t:0", bench.committed(0), 0, &rule);
        }
    }

    bench.expect_one_of(
        Poll("a", 1),
        &["TooManyUnacked", "nothing"],
        "Refused calls change nothing, so offsets 0 and 1 are still in flight. (1.15)",
    );
}
