//! Registers and sets.

use crate::{Causal, MVReg, Orswot, StateCrdt};

/// Section 1.5.
#[test_kit::test]
fn concurrent_writes_both_show() {
    let (mut here, mut there) = (MVReg::new(), MVReg::new());
    for (register, actor) in [(&mut here, 1), (&mut there, 2)] {
        let mut clock = register.seen();
        clock.inc(actor);
        register.set(actor, clock);
    }
    here.merge(&there);
    let mut values = here.read();
    values.sort();
    assert_eq!(
        values,
        [&1, &2],
        "the register should show both values, once each: neither write has seen the other"
    );
}

/// Section 1.3, no hint.
#[test_kit::test]
fn a_removed_element_does_not_come_back() {
    let mut here = Orswot::new();
    here.add("milk", 1);
    let mut there = here.clone();
    there.remove(&"milk");
    here.merge(&there);
    there.merge(&here);
    assert!(
        !here.contains(&"milk") && !there.contains(&"milk"),
        "neither replica should have the milk: the removal has seen its only addition; got \
         {here:?} and {there:?}"
    );
}

/// Section 1.6.
#[test_kit::test]
fn a_removal_leaves_what_it_has_not_seen() {
    let mut here = Orswot::new();
    here.add("milk", 1);
    let mut there = here.clone();
    there.remove(&"milk");
    here.add("milk", 1);
    there.merge(&here);
    assert!(
        there.contains(&"milk"),
        "the milk should be there: the removal has not seen its second addition"
    );
}

/// Section 1.3, no hint.
#[test_kit::test]
fn an_element_learned_by_merging_can_be_removed() {
    let (mut phone, mut laptop) = (Orswot::new(), Orswot::new());
    phone.add("milk", 1);
    laptop.merge(&phone);
    laptop.remove(&"milk");
    laptop.merge(&phone);
    assert!(
        !laptop.contains(&"milk"),
        "the milk should stay removed: the laptop saw its addition in the first merge; got \
         {laptop:?}"
    );
}

/// Section 1.3, no hint.
#[test_kit::test]
fn a_set_forgets_removed_elements() {
    let mut set = Orswot::new();
    for number in 1_000..1_300 {
        set.add(number, 1);
        set.remove(&number);
    }
    let length = format!("{set:?}").len();
    assert!(
        length <= 1_000,
        "after 300 removals, the debug text of an empty set should have at most 1,000 characters, \
         but it has {length}: does the set keep tombstones?"
    );
}

/// Section 1.5.
#[test_kit::test]
fn a_write_replaces_the_writes_that_it_has_seen() {
    let write = |register: &mut MVReg<_>, value, actor| {
        let mut clock = register.seen();
        clock.inc(actor);
        register.set(value, clock);
    };
    let mut phone = MVReg::new();
    write(&mut phone, "Friday", 1);
    let mut laptop = phone.clone();
    write(&mut laptop, "Sunday", 2);
    for merges in 1..=2 {
        phone.merge(&laptop);
        assert_eq!(
            phone.read(),
            [&"Sunday"],
            "after merge {merges}, the register should show Sunday once: its writer had seen Friday"
        );
    }
}
