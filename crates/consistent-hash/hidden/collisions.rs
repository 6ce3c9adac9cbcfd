//! Criterion "collisions": two nodes at one position, with a pair of ids that really collide.

use super::rings::{Shown, agree_with_the_reference, collisions, is_right};

#[test]
fn shared_positions_agree_with_the_reference() {
    agree_with_the_reference("collisions", 150, collisions, &[Shown::Primary]);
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
