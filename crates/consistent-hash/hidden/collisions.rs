//! Criterion "collisions": two nodes at one position, with a pair of ids that really collide.

use testbed::strategy::Strategy;

use super::rings::{Call, Shown, agree_with_the_reference, collisions, is_right};

#[test]
fn the_smaller_id_is_the_primary_at_a_shared_position() {
    let until_a_removal = || {
        collisions().prop_map(|calls| {
            let is_kept = |call: &Call| !matches!(call, Call::Remove { .. });
            calls.into_iter().take_while(is_kept).collect()
        })
    };
    agree_with_the_reference("colliding joins", 100, until_a_removal, &[Shown::Primary]);
}

#[test]
fn shared_positions_agree_with_the_reference() {
    agree_with_the_reference("collisions", 100, collisions, &[Shown::Primary]);
    let views = &[
        Shown::Moved,
        Shown::Copies,
        Shown::Positions,
        Shown::Forecast,
        Shown::Statistics,
    ];
    for shown in views.chunks(1).filter(|shown| is_right(shown)) {
        agree_with_the_reference("collisions", 50, collisions, shown);
    }
}
