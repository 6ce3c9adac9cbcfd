//! Criterion "registers": a register shows each write that no other write has seen.

use testbed::check_eq;

use super::replicas::agree;
use super::sides::{reference_side, submission_side};
use crate::{Causal, MVReg, StateCrdt, VectorClock};

#[test]
fn registers_agree_with_the_reference_and_ignore_overwritten_writes() {
    agree::<reference_side::Register, submission_side::Register>("registers");
    overwritten_writes_may_arrive_last();
}

fn overwritten_writes_may_arrive_last() {
    let mut writer = MVReg::new();
    let mut writes = Vec::new();
    for (value, actor) in [1, 2, 1].into_iter().enumerate() {
        let mut clock = writer.seen();
        clock.inc(actor);
        writer.set(value, clock.clone());
        writes.push(clock);
    }

    let mut late = MVReg::new();
    for write in [2, 0, 1] {
        late.set(write, writes[write].clone());
    }
    check_eq(
        "`read` after writes 2, 0 and 1 have arrived by `set`",
        late.read(),
        vec![&2],
        "Write 2 had already seen writes 0 and 1, so write 2 replaces both, in whatever order the \
         three writes arrive. (1.5)",
    );
}

const REPLACED: &str = "The write of `new` had already seen `old`, so it replaces `old`, even if \
    `old` arrives again later. (1.5)";

/// A clock with one change of each of these actors.
fn clock(actors: &[u64]) -> VectorClock {
    let mut clock = VectorClock::new();
    for &actor in actors {
        clock.inc(actor);
    }
    clock
}

#[track_caller]
fn check_read(register: &MVReg<&'static str>, after: &str, expected: &[&str], rule: &str) {
    let mut values: Vec<&str> = register.read().into_iter().copied().collect();
    values.sort_unstable();
    check_eq(
        &format!("`read` after {after}"),
        &values[..],
        expected,
        rule,
    );
}

#[test]
fn a_write_that_arrives_again_changes_nothing() {
    let mut register = MVReg::new();
    register.set("old", clock(&[1]));
    let before = register.clone();
    register.set("new", clock(&[1, 2]));

    register.set("old", clock(&[1]));
    check_read(&register, "old, new, and old again", &["new"], REPLACED);

    register.set("new", clock(&[1, 2]));
    let rule = "A register must show each write only once, even if that write arrives again. (1.5)";
    check_read(&register, "new, and new again", &["new"], rule);

    register.merge(&before);
    check_read(
        &register,
        "merging the state before new",
        &["new"],
        REPLACED,
    );

    register.set("other", clock(&[3]));
    let rule = "A register must keep concurrent writes. Neither `new` nor `other` had seen the \
        other write, so both stay. (1.5)";
    check_read(
        &register,
        "`set` of new, and of other with a concurrent clock",
        &["new", "other"],
        rule,
    );

    register.set("old", clock(&[1]));
    register.merge(&register.clone());
    let rule = "A write that the register has already seen must change nothing when it arrives \
        again, whether through `set` or through a merge. (1.5)";
    check_read(
        &register,
        "`old` again, and after merging a copy of the register",
        &["new", "other"],
        rule,
    );
}
