//! Criterion "collisions": two nodes at one position, with a pair of ids that really collide.

use testbed::strategy::{Strategy, prop_oneof, select};

use super::reference::hash_vnode;
use super::rings::{Call, Shown, agree_with_the_reference, on_a_ring};

/// The virtual nodes 0 of the first two have the same hash: found by trying 2^32 ids.
const IDS: [&str; 3] = ["node-48493b8c24e2efef", "node-ef3145663cbe4414", "other"];

#[test]
fn shared_positions_agree_with_the_reference() {
    let calls = || {
        let id = || select(&IDS[..]).prop_map(str::to_owned);
        let hash = select(vec![hash_vnode(IDS[0], 0) - 1, 0]);
        let call = prop_oneof![
            3 => (id(), 0..3_u32).prop_map(|(id, weight)| Call::Add { id, weight, address: 1 }),
            1 => id().prop_map(|id| Call::Remove { id }),
            3 => hash.prop_map(|hash| Call::LookupHash { hash }),
        ];
        on_a_ring(1..3_usize, 1..4_usize, call)
    };
    let shown = &[Shown::Positions, Shown::Copies];
    agree_with_the_reference("collisions", 150, calls, shown);
}
