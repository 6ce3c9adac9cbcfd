//! Criterion "registers": each write that no other write has seen.

use testbed::check_eq;

use super::replicas::agree;
use super::sides::{reference_side, submission_side};
use crate::{Causal, MVReg, StateCrdt, VectorClock};

#[test]
fn registers_agree_with_the_reference_and_ignore_overwritten_writes() {
    agree::<reference_side::Register, submission_side::Register>("registers");

    let mut writer = MVReg::new();
    let mut writes = Vec::new();
    for actor in [1, 2, 1] {
        let mut clock = writer.seen();
        clock.inc(actor);
        writer.set(writes.len(), clock.clone());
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
        "Write 2 had already seen writes 0 and 1, so write 2 replaces both, in whatever order the three writes arrive. (1.5)",
    );
}

#[test]
fn a_write_that_arrives_again_changes_nothing() {
    let mut first = VectorClock::new();
    first.inc(1);
    let mut second = first.clone();
    second.inc(2);
    let mut register = MVReg::new();
    register.set("old", first.clone());
    let before = register.clone();
    register.set("new", second.clone());
    register.set("old", first.clone());
    let rule = "The write of `new` had already seen `old`, so it replaces `old`, even if `old` arrives again later. (1.5)";
    check_eq(
        "`read` after old, new, and old again",
        register.read(),
        vec![&"new"],
        rule,
    );
    register.set("new", second);
    let rule = "A register must show each write only once, even if that write arrives again. (1.5)";
    check_eq(
        "`read` after new, and new again",
        register.read(),
        vec![&"new"],
        rule,
    );
    register.merge(&before);
    let rule = "The write of `new` had already seen `old`, so it replaces `old`, even if `old` arrives again later. (1.5)";
    check_eq(
        "`read` after merging the state before new",
        register.read(),
        vec![&"new"],
        rule,
    );
    let mut third = VectorClock::new();
    third.inc(3);
    register.set("other", third);
    let mut values = register.read();
    values.sort();
    let rule = "A register must keep concurrent writes. Neither `new` nor `other` had seen the other write, so both stay. (1.5)";
    check_eq(
        "`read` after `set` of new, and of other with a concurrent clock",
        values,
        vec![&"new", &"other"],
        rule,
    );
    register.set("old", first);
    register.merge(&register.clone());
    let mut values = register.read();
    values.sort();
    let rule = "A write that the register has already seen must change nothing when it arrives again, whether through \
         `set` or through a merge. (1.5)";
    check_eq(
        "`read` after `old` again, and after merging a copy of the register",
        values,
        vec![&"new", &"other"],
        rule,
    );
}
