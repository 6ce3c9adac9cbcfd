//! Criterion "offsets": which offset an acknowledgement and a commit name.

use super::Call::{
    Acknowledge, Cleanup, Commit, Create, Delete, Join, Leave, Nack, Poll, Publish, Seek,
};
use super::call::Offsets;
use super::model::client::if_implemented;
use super::model::rules;
use super::progress::{self, Essential, Scene};
use super::random_calls::{self, MaxPartitions};
use super::reasons;
use super::{Bench, Call, WEEKS, check_rule, config};
use crate::{BrokerConfig, DeliverySemantics, Offset};

#[test]
fn what_is_committed_never_goes_back() {
    let name = "offsets::what_is_committed_never_goes_back";
    let settings = BrokerConfig {
        max_delivery_attempts: 1,
        retention_ms: 500,
        ..config()
    };
    let runs = 60;
    progress::check_essential(name, runs, settings, Essential::NeverBack, || {
        vec![
            (1, random_calls::pauses()),
            (1, random_calls::cleanups()),
            (3, random_calls::publishes()),
            (4, random_calls::polls()),
            (4, random_calls::acks(MaxPartitions(2))),
            (4, random_calls::commits(MaxPartitions(2))),
            (1, random_calls::nacks(MaxPartitions(1))),
            (2, random_calls::seeks()),
            (1, random_calls::joins()),
        ]
    });

    for semantics in [
        DeliverySemantics::AtLeastOnce,
        DeliverySemantics::AtMostOnce,
    ] {
        a_commit_survives_a_seek_back(semantics);
        a_commit_survives_an_empty_group(semantics);
        a_commit_survives_the_deletion_of_another_topic(semantics);
        a_commit_survives_the_death_of_its_consumer(semantics);
    }
}

fn a_commit_survives_a_seek_back(semantics: DeliverySemantics) {
    Committed::new(semantics)
        .survives(Seek("c", "t:0", 0))
        .survives(Poll("c", 2))
        .survives(Nack("c", &[("t:0", 0)]))
        .survives(Acknowledge("c", &[("t:0", 1)]))
        .survives(Join("c", &["t"]));
}

fn a_commit_survives_an_empty_group(semantics: DeliverySemantics) {
    Committed::new(semantics)
        .survives(Leave("c"))
        .survives_weeks()
        .survives(Cleanup)
        .survives(Join("c", &["t"]));
}

/// The other topic has the empty name, which is a prefix of every name.
fn a_commit_survives_the_deletion_of_another_topic(semantics: DeliverySemantics) {
    Committed::new(semantics)
        .survives(Create("", 1))
        .survives(Join("c", &[""]))
        .survives(Delete(""))
        .survives(Join("c", &["t"]));
}

fn a_commit_survives_the_death_of_its_consumer(semantics: DeliverySemantics) {
    Committed::new(semantics)
        .survives_weeks()
        .survives(Poll("c", 1))
        .survives(Join("c", &["t"]));
}

/// A broker in which c has committed an offset of t:0, which no later event may lower.
struct Committed {
    bench: Bench,
    offset: Offset,
}

impl Committed {
    fn new(semantics: DeliverySemantics) -> Self {
        let settings = BrokerConfig {
            max_delivery_attempts: 1,
            session_timeout_ms: 300,
            ..config()
        };
        let mut bench = Bench::with(settings, 1, &[]);
        bench.semantics = semantics;
        bench.attempt(Join("c", &["t"]));
        bench.attempt(Publish("t", 5));
        bench.attempt(Poll("c", 5));
        bench.attempt(Commit("c", &[("t:0", 4)]));
        let offset = bench.committed(0);
        Self { bench, offset }
    }

    fn survives(mut self, call: Call<'_>) -> Self {
        self.bench.attempt_if_implemented(call);
        self.check();
        self
    }

    fn survives_weeks(mut self) -> Self {
        self.bench.pass(WEEKS);
        self.check();
        self
    }

    fn check(&self) {
        let semantics = self.bench.semantics;
        let actual = self.bench.committed(0);
        // A cleanup or a dead letter may raise the offset.
        if actual > self.offset {
            return;
        }
        self.bench.check(
            &format!("the committed offset of t:0 with {semantics:?}"),
            actual,
            self.offset,
            "The committed offset must never decrease. (1.8)",
        );
    }
}

#[test]
fn what_was_not_delivered_cannot_be_committed() {
    let name = "offsets::what_was_not_delivered_cannot_be_committed";
    let runs = 60;
    progress::check_essential(name, runs, config(), Essential::NeverAhead, || {
        vec![
            (3, random_calls::publishes()),
            (2, random_calls::polls()),
            (4, random_calls::acks(MaxPartitions(2))),
            (4, random_calls::commits(MaxPartitions(2))),
            (1, random_calls::nacks(MaxPartitions(1))),
            (1, random_calls::joins()),
        ]
    });
}

#[test]
fn commits_stay_in_range_while_members_come_and_go() {
    // A broker that delivers nothing would keep the rule too.
    let mut bench = Bench::with(config(), 1, &["c"]);
    bench.run(Publish("t", 1));
    let delivered = bench.drain("c", 10);
    let what = testbed::no_progress("offsets delivered");
    let rule = "A poll must deliver the messages that are waiting. (1.5)";
    bench.check(&what, delivered, "t:0 [0]", rule);

    check_rule(&rules::COMMITS);
}

/// A call is refused if it names an unknown topic, partition or offset.
#[test]
fn a_place_that_does_not_exist_is_named() {
    let mut bench = Bench::with(config(), 2, &["c"]);
    bench.run(Publish("t", 10));
    bench.run(Poll("c", 100));

    // A broker may return any error that applies.
    let bad_partition = [
        "PartitionNotFound",
        "ConsumerNotRegistered",
        "InvalidOffset",
    ];
    let bad_topic = [&["TopicNotFound"], &bad_partition[..]].concat();

    let rule = "Topic x does not exist, so the broker must refuse the call. (1.15)";
    check_reports_refused(&mut bench, &[("x:0", 0)], &bad_topic, rule);

    let rule = "Partition t:2 does not exist, so the broker must refuse the call. (1.15)";
    check_reports_refused(&mut bench, &[("t:2", 0)], &bad_partition, rule);

    let rule = "A message that was not delivered, such as t:0 [7], cannot be acknowledged, \
                committed or nacked. (1.8, 1.9)";
    check_reports_refused(&mut bench, &[("t:0", 7)], &["InvalidOffset"], rule);
}

#[track_caller]
fn check_reports_refused(bench: &mut Bench, offsets: Offsets<'_>, errors: &[&str], rule: &str) {
    for report in [Acknowledge, Commit] {
        bench.expect_one_of(report("c", offsets), errors, rule);
    }
    if_implemented(|| bench.expect_one_of(Nack("c", offsets), errors, rule));
}

#[test]
fn every_report_is_answered_and_committed_as_by_the_reference() {
    let scene = Scene {
        compares_answers: true,
        compares_committed: true,
        ..Scene::solo(config())
    };
    let name = "offsets::every_report_is_answered_and_committed_as_by_the_reference";
    let runs = 150;
    progress::compare(name, runs, scene, || {
        vec![
            (3, random_calls::publishes()),
            (4, random_calls::polls()),
            (4, random_calls::acks(MaxPartitions(3))),
            (4, random_calls::commits(MaxPartitions(3))),
        ]
    });
}

#[test]
fn a_partly_valid_report_changes_nothing() {
    // The broker may copy the offsets into a `HashMap` of its own, whose order is random. It then
    // meets the valid one first in only half of the calls.
    const REPETITIONS: usize = 8;

    let valid = ("t:0", 1);
    let undelivered = ("t:1", 9);
    let not_owned = ("u:0", 1);
    let unknown = ("x:0", 0);
    for invalid in [undelivered, not_owned, unknown] {
        for offsets in [[valid, invalid], [invalid, valid]].repeat(REPETITIONS) {
            check_changes_nothing(Commit("c", &offsets));
            check_changes_nothing(Acknowledge("c", &offsets));
            if_implemented(|| check_changes_nothing(Nack("c", &offsets)));
        }
    }
}

fn check_changes_nothing(refused: Call<'_>) {
    let mut bench = Bench::with(config(), 2, &["c"]);
    bench.run(Create("u", 1));
    bench.run(Publish("t", 4));
    bench.drain("c", 10);

    let is_refused = bench.try_call(refused).is_err();
    let rule = "A call is refused if any of its partitions or offsets is invalid. (1.8, 1.15)";
    bench.check("whether the last call was refused", is_refused, true, rule);

    let rule = reasons::REFUSAL_CHANGES_NOTHING;
    bench.check(
        "the committed offset of t:0 after the refused call",
        bench.committed(0),
        0,
        rule,
    );
    bench.expect(Poll("c", 10), "nothing", rule);
}
