//! The hidden tests check each type with scripted merges, and with three kinds of random runs:
//!
//! - `replicas` makes the same changes and merges on the submission and on the reference.
//! - `driver` plays the syllabus version's histories, with the settings in `version`. They draw the
//!   names of the replicas, and some are very long or have many replicas or keys.
//! - `world` adds clocks that jump, clones and restarts. It checks each replica against the value
//!   that `model` computes from the changes it has seen.
//!
//! Each of the other modules tests one criterion, except for `racing`, which adds tests with
//! threads to those of `clocks` and `tags`. This file builds small states and formats their
//! contents.

// generated: modules
mod both_ways;
mod clocks;
mod convergence;
mod cost;
mod growing;
mod laws;
mod map;
mod memory;
mod model;
mod racing;
mod register;
mod replicas;
mod set;
mod set_merges;
mod sharing;
mod tags;
mod timestamps;
mod version;
mod world;
// end generated

#[allow(
    clippy::duplicate_mod,
    reason = "the syllabus version uses this driver too"
)]
#[path = "../syllabus/public/driver/mod.rs"]
mod driver;

use std::fmt::Display;
use std::sync::Arc;

use ::crdt_registry as reference;
use testbed::check_text as check;
use testbed::strategy::edge::TEXTS;

use crate::{CRDT, LWWMap, LWWRegister, ManualClock, ORSet};

fn id(replica: &str) -> String {
    replica.to_string()
}

/// Returns replica names that are easy to confuse, in ascending order.
fn similar_names() -> Vec<String> {
    let mut names = TEXTS.map(id).to_vec();
    names.extend(
        ["10", "9"].map(|end| format!("a-replica-with-a-name-of-more-than-32-bytes-{end}")),
    );
    names.sort();
    names
}

fn many_names(count: usize) -> impl Iterator<Item = String> {
    similar_names()
        .into_iter()
        .chain((0..).map(|number| format!("r{number}")))
        .take(count)
}

/// Formats items as a sorted set, such as "{1, 2}".
fn braces<T: Ord + Display>(items: impl IntoIterator<Item = T>) -> String {
    let mut items: Vec<T> = items.into_iter().collect();
    items.sort();
    let items: Vec<String> = items.iter().map(T::to_string).collect();
    format!("{{{}}}", items.join(", "))
}

/// A register of `replica` whose clock shows `now`.
fn register_replica(replica: &str, now: u64) -> LWWRegister<u32> {
    LWWRegister::with_clock(id(replica), Arc::new(ManualClock::new(now)))
}

/// A register of `replica` in which `value` was written at `now`.
fn written(replica: &str, now: u64, value: u32) -> LWWRegister<u32> {
    let mut register = register_replica(replica, now);
    register.set(value);
    register
}

/// Formats a register's content, such as "7 written at 100 by a".
fn content(register: &LWWRegister<u32>) -> String {
    let timestamp = register.timestamp();
    match register.get() {
        Some(value) => format!(
            "{value} written at {} by {}",
            timestamp.time, timestamp.replica
        ),
        None => "nothing".to_string(),
    }
}

fn value(register: &LWWRegister<u32>) -> String {
    register.get().map_or("nothing".to_owned(), u32::to_string)
}

/// A map of `replica` whose clock shows `now`.
fn map_replica(replica: &str, now: u64) -> LWWMap<u32, u32> {
    LWWMap::with_clock(id(replica), Arc::new(ManualClock::new(now)))
}

/// Creates a map whose clock shows `now`, and inserts `pairs` in order.
fn filled(replica: &str, now: u64, pairs: &[(u32, u32)]) -> LWWMap<u32, u32> {
    let mut map = map_replica(replica, now);
    for (key, value) in pairs {
        map.insert(*key, *value);
    }
    map
}

/// Formats a map's keys and values, such as "{1:10, 2:20}". Skips listed keys without a value.
fn pairs(map: &LWWMap<u32, u32>) -> String {
    let keys = map.keys().into_iter();
    braces(keys.filter_map(|key| Some(format!("{key}:{}", map.get(key)?))))
}

/// A set of `replica` with these values in it.
fn set(replica: &str, values: &[u32]) -> ORSet<u32> {
    let mut set = ORSet::new(id(replica));
    for value in values {
        set.insert(*value);
    }
    set
}

fn values(set: &ORSet<u32>) -> String {
    braces(set.values())
}

/// Returns a clone of `left` that has merged `right`.
fn merged<C: CRDT>(left: &C, right: &C) -> C {
    let mut left = left.clone();
    left.merge(right);
    left
}

/// Merges two states in both directions, and checks that `show` returns `want` for each result.
#[track_caller]
fn check_both_ways<C: CRDT>(
    what: &str,
    [left, right]: [&C; 2],
    show: fn(&C) -> String,
    want: &str,
    rule: &str,
) {
    check(
        &format!("two states: {what}; the first merges the second"),
        show(&merged(left, right)),
        want,
        rule,
    );
    check(
        &format!("two states: {what}; the second merges the first"),
        show(&merged(right, left)),
        want,
        rule,
    );
}
