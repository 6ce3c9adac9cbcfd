//! The tests that come with the exercise: enough to start with, not enough to be sure. `cargo xtask
//! replay sharded-store` tries many more faults.

// generated: modules
mod across_groups;
mod budgets;
mod cluster;
mod moves;
mod one_group;
// end generated

use crate::{GroupId, Key, Reply, Request, Shard, Version};

fn transact(reads: &[Key], expects: &[(Key, Version)], writes: &[(Key, &str)]) -> Request {
    Request::Transact {
        reads: reads.iter().copied().collect(),
        expects: expects.iter().copied().collect(),
        writes: writes
            .iter()
            .map(|(key, value)| (*key, value.to_string()))
            .collect(),
    }
}

fn read(keys: &[Key]) -> Request {
    transact(keys, &[], &[])
}

fn write(values: &[(Key, &str)]) -> Request {
    transact(&[], &[], values)
}

fn move_shards(targets: &[(Shard, GroupId)]) -> Request {
    Request::Move(targets.iter().copied().collect())
}

fn done(committed: bool, before: &[(Key, Version, &str)]) -> Reply {
    let entry =
        |(key, version, value): &(Key, Version, &str)| (*key, (*version, value.to_string()));
    let before = before.iter().map(entry).collect();
    Reply::Done { committed, before }
}

/// The answer of a transaction that has committed.
fn found(before: &[(Key, Version, &str)]) -> Reply {
    done(true, before)
}
