//! Lists and operations.

use crate::{CrdtList, OpCrdt, StateCrdt};

fn text(list: &CrdtList<char>) -> String {
    list.iter().collect()
}

/// Section 1.8.
#[test_kit::test]
fn words_typed_into_the_same_list_stay_whole() {
    let (mut here, mut there) = (CrdtList::new(), CrdtList::new());
    for (index, letter) in "cat".chars().enumerate() {
        here.insert(index, letter, 1);
    }
    // This types "dog" backwards.
    for letter in "god".chars() {
        there.insert(0, letter, 2);
    }

    let before = here.clone();
    here.merge(&there);
    there.merge(&before);
    let merged = text(&here);
    assert!(
        ["catdog", "dogcat"].contains(&merged.as_str()),
        "expected \"catdog\" or \"dogcat\": what an actor types at one place stays together; got \
         {merged:?}"
    );
    assert_eq!(
        text(&here),
        text(&there),
        "both replicas should show the same text: they have seen the same changes"
    );
}

/// Section 1.9.
#[test_kit::test]
fn list_operations_may_arrive_in_any_order() {
    let (mut here, mut there) = (CrdtList::new(), CrdtList::new());
    let insertion = here.prepare_insert(0, 'a', 1);
    here.apply(insertion.clone());
    let deletion = here
        .prepare_delete(0)
        .expect("`prepare_delete` should return an operation: there is an item at index 0");
    here.apply(deletion.clone());
    there.apply(deletion);
    there.apply(insertion);
    assert_eq!(
        (text(&here), text(&there)),
        (String::new(), String::new()),
        "both lists should be empty, including the one that got the deletion before the insertion"
    );
}

/// Section 1.8, hint 1.
#[test_kit::test]
fn an_insertion_and_a_deletion_both_survive_a_merge() {
    let mut phone = CrdtList::new();
    for (index, letter) in "cat".chars().enumerate() {
        phone.insert(index, letter, 1);
    }
    let mut laptop = phone.clone();
    phone.insert(2, 'r', 1);
    laptop.delete(0);
    let before = phone.clone();
    phone.merge(&laptop);
    laptop.merge(&before);
    assert_eq!(
        [text(&phone), text(&laptop)],
        ["art", "art"],
        "one replica made \"cat\" into \"cart\" while the other deleted the c: both edits should \
         show"
    );
}

/// Section 1.9.
#[test_kit::test]
fn a_late_operation_is_not_a_repeated_one() {
    let (mut phone, mut laptop) = (CrdtList::new(), CrdtList::new());
    let [c, a, t] = [(0, 'c'), (1, 'a'), (2, 't')].map(|(index, letter)| {
        let insertion = phone.prepare_insert(index, letter, 1);
        phone.apply(insertion.clone());
        insertion
    });
    for insertion in [c.clone(), t, a] {
        laptop.apply(insertion);
    }
    assert_eq!(
        text(&laptop),
        "cat",
        "the a should be in its place, although it arrived after the t"
    );
    laptop.delete(0);
    laptop.apply(c);
    assert_eq!(
        text(&laptop),
        "at",
        "the deleted c should not come back when its insertion arrives again"
    );
}
