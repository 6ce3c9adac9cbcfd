//! Criterion "replacing": `add_node` with the id of a member.

use testbed::strategy::{Just, Strategy, prop_oneof, select};

use super::rings::{Call, Shown, agree_with_the_reference, lookup, on_a_ring};

#[test]
fn replacements_agree_with_the_reference() {
    let calls = || {
        let add = (select(vec!["n1", "n2"]), 0..5_u32, 1..4_u16);
        let add = add.prop_map(|(id, weight, address)| Call::Add {
            id: id.to_owned(),
            weight,
            address,
        });
        on_a_ring(1..4_usize, Just(2), prop_oneof![add, lookup()])
    };
    let shown = &[Shown::Members, Shown::Positions, Shown::Copies];
    agree_with_the_reference("replacements", 80, calls, shown);
}
