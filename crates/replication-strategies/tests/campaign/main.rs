//! The three kinds of cluster, and nodes on their own, under the faults of the handout.

mod leaderless;
mod multi_leader;
mod past;
mod records;
mod single_leader;

use std::collections::BTreeSet;
use std::time::Duration;

use chrono::{DateTime, TimeDelta, Utc};
use replication_strategies::Record;
use testbed::campaign::{Campaign, Fault, Injector};

const NODES: [&str; 8] = ["e", "b", "c", "a", "f", "d", "h", "g"];
const KEY: &str = "cart";
/// The number of random steps before the faults end.
const STEPS: u64 = 24;

/// Each write has the number of its step as its value.
type Values = BTreeSet<u64>;

fn parse_value(text: &str) -> u64 {
    text.parse().expect("only numbers were written")
}

fn values_of(record: &Record) -> Values {
    let values = record.values.iter();
    values.map(|value| parse_value(&value.value)).collect()
}

/// What the clock of the writer in this step shows.
fn read_clock(faults: &Injector, step: u64) -> DateTime<Utc> {
    let jump = faults.at("a writer reads its clock", &[Fault::ClockJump]);
    let error = jump.map_or(0, |mut jump| [-3_600, -1, 3_600][jump.below(3)]);
    DateTime::UNIX_EPOCH + TimeDelta::seconds(10_000 + step as i64 + error)
}

/// For each node, the step at which its latest outage ends.
struct Outages(Vec<u64>);

impl Outages {
    fn new(nodes: usize) -> Self {
        Self(vec![0; nodes])
    }

    /// Lets nodes crash or return before this step, and returns those that answer.
    fn advance(
        &mut self,
        faults: &Injector,
        step: u64,
        set_available: impl Fn(&str, bool),
    ) -> Vec<usize> {
        for (id, end) in NODES.iter().zip(&mut self.0) {
            if let Some(mut crash) = faults.at(format_args!("node {id}"), &[Fault::Crash]) {
                let steps = crash.lasting(Duration::from_secs(1), Duration::from_secs(12));
                *end = steps.map_or(u64::MAX, |steps| step + steps.as_secs());
            }
            set_available(id, *end <= step);
        }

        let answering: Vec<_> = (0..self.0.len())
            .filter(|&node| self.0[node] <= step)
            .collect();
        let names: Vec<_> = answering.iter().map(|&node| NODES[node]).collect();
        faults.note(format_args!("step {step}: {names:?} answer"));
        answering
    }
}

#[test]
fn the_reference_survives_the_faults_of_its_handout() {
    Campaign::new(include_str!("../../README.md"))
        .scenario("no leader", 200, leaderless::run)
        .scenario("one leader", 300, single_leader::run)
        .scenario("several leaders", 60, multi_leader::run)
        .scenario("nodes", 200, records::run)
        .run();
}
