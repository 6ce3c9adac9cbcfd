//! Criterion "sets": a removal takes away what it has seen, and is then forgotten.

use testbed::{MANY, check, check_eq, check_items};

use super::explore::Sets;
use super::replicas::agree;
use super::sides::{reference_side, submission_side};
use super::{SIZE_MAX, size};
use crate::{Orswot, StateCrdt};

#[test]
fn a_removal_takes_away_what_it_has_seen_in_every_state() {
    let adds_per_replica = 1;
    let looks_inside = true;
    let (mut sets, start) = Sets::new(adds_per_replica, looks_inside);
    let covered = testbed::every_state(start, 20_000, |state, steps| {
        sets.check(state)?;
        sets.next(state, steps);
        Ok(())
    });
    println!("{covered}");
}

#[test]
fn sets_agree_with_the_reference_and_large_sets_merge_removals() {
    agree::<reference_side::Set, submission_side::Set>("sets");
    a_large_set_merges_removals();
}

fn a_large_set_merges_removals() {
    let (mut here, mut there) = (Orswot::new(), Orswot::new());
    (0..MANY).for_each(|item| here.add(item, item.min(300) as u64));
    there.merge(&here);
    (0..MANY).step_by(2).for_each(|item| there.remove(&item));
    here.merge(&there);

    let mut items: Vec<usize> = here.iter().copied().collect();
    items.sort_unstable();
    let odd: Vec<usize> = (1..MANY).step_by(2).collect();
    check_items(
        "301 actors add 0 to 4,199; after merging a replica that has removed the even ones",
        &items,
        &odd,
        "A removal must take away the additions that it has seen, and no others. (1.6)",
    );
}

#[test]
fn a_set_keeps_nothing_of_what_was_removed() {
    let mut here = Orswot::new();
    let mut there = Orswot::new();
    for number in 1_000..1_300_u32 {
        here.add(7, 1);
        here.add(number, 1);
        there.merge(&here);
        there.add(number, 2);
        there.remove(&number);
        here.merge(&there);
    }

    let mut alone = here.clone();
    for number in 2_000..2_300 {
        alone.add(7, 1);
        alone.add(number, 1);
        alone.remove(&number);
    }

    for set in [&here, &there, &alone] {
        let items: Vec<&u32> = set.iter().take(5).collect();
        check_eq(
            "up to five elements, after 300 were added at two replicas and removed at one, with \
             merges between",
            items,
            vec![&7],
            "A removed element must stay removed after a merge. Here every element except 7 was \
             removed. (1.6)",
        );
        check(
            size(set) <= SIZE_MAX,
            "the number of characters in the debug text of a set with one element, after 300 \
             removals",
            &size(set),
            "at most 1,000, because a set may keep only its elements and one number for each actor \
             (1.3)",
        );
    }
}

#[test]
fn removed_elements_leave_no_tombstones() {
    let mut set = Orswot::new();
    set.add(7, 1);
    for number in 1_000..1_300_u32 {
        set.add(number, 1);
        set.remove(&number);
    }

    check_eq(
        &testbed::in_setup(
            "whether the set contains 7, after 300 other elements were added and removed",
        ),
        set.contains(&7),
        true,
        "An element stays in the set until it is removed. (1.6)",
    );
    check(
        size(&set) <= SIZE_MAX,
        "the number of characters in the debug text of a set with one element, after 300 others \
         were added and removed",
        &size(&set),
        "at most 1,000, because a set must keep nothing of a removed element (1.3)",
    );
}
