use super::progress::{self, Call, Weighted};

#[test]
fn generators_keep_their_weights() {
    let kinds: [Weighted; 2] = [progress::publish(3), progress::poll(4)];
    assert_eq!(kinds.map(|(weight, _)| weight), [3, 4]);
}
