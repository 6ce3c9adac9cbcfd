//! Criterion "hashing": the positions that all clients agree on.

use testbed::Step;
use testbed::strategy::{BoxedStrategy, Strategy, prop_oneof, select, vec};

use super::{hex, reference};
use crate::{hash_key, hash_vnode};

#[derive(Debug, Clone)]
enum Call {
    HashKey(String),
    HashVnode(String, usize),
}

fn text() -> BoxedStrategy<String> {
    let parts = vec![
        "user:42", "a", "A", "é", " ", "\n", "\0", "#", "1", "12", "🦀",
    ];
    vec(select(parts), 0..4).prop_map(|parts| parts.concat())
}

#[test]
fn positions_of_keys_agree_with_the_reference() {
    compare_hashes(|| {
        let long = select(vec![55, 56, 64, 300, 4_200]).prop_map(|length| "k".repeat(length));
        prop_oneof![long, text()].prop_map(Call::HashKey)
    });
}

#[test]
fn positions_agree_with_the_reference() {
    compare_hashes(|| {
        let indices = vec![0, 1, 2, 12, 149, 255, 256, 65_536, 1 << 32, usize::MAX];
        prop_oneof![
            select(vec![31, 63, 300]).prop_map(|length| Call::HashVnode("n".repeat(length), 149)),
            (text(), select(indices)).prop_map(|(id, index)| Call::HashVnode(id, index)),
        ]
    });
}

fn compare_hashes(call: fn() -> BoxedStrategy<Call>) {
    testbed::compare(
        "hashing",
        150,
        move || vec(call(), 1),
        |calls| {
            testbed::lockstep_with(calls, |call, right, found| {
                let rule = "`hash_key` must return the first eight bytes of the key's SHA-256 digest, \
                        read big-endian. The key is hashed exactly as it is. (1.3)";
                match call {
                    Call::HashKey(key) => {
                        right.equal(
                            "the hash",
                            format_args!("{}", hex(reference::hash_key(key))),
                            rule,
                        );
                        found.equal("the hash", format_args!("{}", hex(hash_key(key))), rule);
                    }
                    Call::HashVnode(id, index) => {
                        let rule = "`hash_vnode(id, index)` must return the `hash_key` of the text \
                                `{id}#{index}`. (1.3)";
                        let expected = hex(reference::hash_vnode(id, *index));
                        right.equal("the position", format_args!("{expected}"), rule);
                        let position = hex(hash_vnode(id, *index));
                        found.equal("the position", format_args!("{position}"), rule);
                    }
                }
                Step::Compare
            })
        },
    );
}
