//! Criterion "content": data that is found by its hash, while some nodes lie.

use super::lookups::answer_with;
use super::run;
use super::world::submission_side::World;
use crate::{Dht, DhtError, KademliaMessage, KademliaNode, Key, NodeAddr, NodeId};
use std::fmt;
use std::sync::Arc;
use testbed::strategy::{BoxedStrategy, Strategy, any, prop_oneof, vec};
use testbed::{check, check_eq, forge};

/// The other nodes, by the first byte of their ids.
const MEMBERS: [u8; 10] = [0x11, 0x2F, 0x3C, 0x55, 0x78, 0x9A, 0xB1, 0xD3, 0xEE, 0xF0];

#[derive(Clone)]
enum Call {
    Store(u8),
    /// `liars`: from now on, the three nodes that are nearest to the data lie, and no others.
    Fetch {
        data: u8,
        liars: bool,
    },
    /// A node asks the writer to store `value` under the key of `data`.
    StoreMessage {
        data: u8,
        value: u8,
    },
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Store(data) => write!(f, "the writer calls store([{data}])"),
            Self::Fetch { data, liars } => {
                let lies = if *liars {
                    "of ten nodes, the nearest returns [9], the next names nodes that do not exist, and the third has no data"
                } else {
                    "no node lies"
                };
                write!(f, "another node fetches the key of [{data}], while {lies}")
            }
            Self::StoreMessage { data, value } => {
                write!(
                    f,
                    "the writer gets a Store of [{value}] under the key of [{data}]"
                )
            }
        }
    }
}

testbed::sides!("content_side.rs", with world);

fn calls() -> BoxedStrategy<Vec<Call>> {
    let data = || 0..3_u8;
    let call = prop_oneof![
        4 => data().prop_map(Call::Store),
        6 => (data(), any::<bool>()).prop_map(|(data, liars)| Call::Fetch { data, liars }),
        2 => (data(), data()).prop_map(|(data, value)| Call::StoreMessage { data, value }),
    ];
    vec(call, 1..10)
}

#[test]
fn content_agrees_with_the_reference() {
    testbed::compare_sides!("content", 30, calls, Network::new());
}

#[test]
fn wrong_data_is_not_stored_and_does_not_end_a_fetch() {
    for (what, key, value) in forgeries() {
        let (mut dht, _) = dht_among(0, |_, _| None);
        let answer = dht.handle_message(addr(1), KademliaMessage::Store { key, value });
        let kept = dht
            .node()
            .handle_message(addr(1), KademliaMessage::FindValue { key });
        check_eq(
            &format!("the answer to a `Store` of {what}, and whether `FindValue` finds it"),
            (
                answer,
                matches!(kept, Some(KademliaMessage::ValueFound { .. })),
            ),
            (None, false),
            "A `Dht` must refuse a `Store` whose value does not hash to its key: it returns `None` and stores nothing. (1.9)",
        );
    }

    // The first 25 nodes that are asked lie, and the next four have no data.
    let (key, mut asked) = (Key::from_bytes(b""), 0);
    let (mut dht, world) = dht_among(30, move |_, request| {
        asked += 1;
        Some(match asked {
            ..=25 => KademliaMessage::ValueFound { value: vec![9] },
            30 => KademliaMessage::ValueFound { value: Vec::new() },
            _ => answer_with(request, Vec::new()),
        })
    });
    dht.node().handle_message(
        addr(1),
        KademliaMessage::Store {
            key,
            value: vec![9],
        },
    );
    let action = "`fetch` of empty data, while the node itself and 25 others have wrong data, four have none, and one has it";
    check_eq(
        action,
        run(dht.fetch(&key)),
        Ok(Vec::new()),
        "`fetch` must ignore data that does not hash to the key, and continue the search. This also applies to \
         the node's own copy. (1.9)",
    );
    let requests = world.requests();
    let mut copies = requests[30..].iter().map(|copy| {
        (
            copy.message.clone(),
            requests[25..29].iter().any(|request| request.to == copy.to),
        )
    });
    check_eq(
        &format!("{action}; the next request, and whether it goes to one of the four"),
        copies.next(),
        Some((
            KademliaMessage::Store {
                key,
                value: Vec::new(),
            },
            true,
        )),
        "After a lookup finds a value, the nearest node that answered `ValueNotFound` must be sent a copy. (1.8)",
    );
}

#[test]
fn fetch_and_store_fail_when_no_node_answers() {
    let (mut dht, _) = dht_among(2, |_, _| None);
    let key = Key::from_bytes(b"");
    let results = (run(dht.fetch(&key)), run(dht.store(b"a page")));
    check(
        matches!(
            results,
            (Err(DhtError::Network(_)), Err(DhtError::Network(_)))
        ),
        "`fetch` and `store` while no known node answers",
        &results,
        "a `Network` error from both, because the node knows other nodes and none of them answers (1.8)",
    );
}

#[test]
fn by_default_k_is_20_and_alpha_is_3() {
    let (mut dht, world) = dht_among(30, |_, request| Some(answer_with(request, Vec::new())));
    let found = run(dht.node().find_node(addr(1).id)).len();
    check_eq(
        "`known_peers` of a `Dht` among 30 nodes, the number of nodes that it finds, and the most requests that \
         it has open at once",
        (dht.known_peers(), found, world.most_open()),
        (30, 20, 3),
        "A `Dht` must use k = 20 and α = 3, so a lookup returns 20 nodes and has 3 requests open at a time. (1.2)",
    );
    let mut node = KademliaNode::new(addr(0).id);
    (128..160).for_each(|id| _ = node.handle_message(addr(id), KademliaMessage::Ping));
    check_eq(
        "the nodes that `KademliaNode::new` keeps of 32 in one bucket",
        node.routing_table().all_nodes().len(),
        20,
        "`KademliaNode::new` must use k = 20, so a bucket holds 20 nodes. (1.2)",
    );
}

fn addr(id: u8) -> NodeAddr {
    NodeAddr {
        id: NodeId([id; 32]),
        addresses: Vec::new(),
    }
}

fn dht_among(
    others: u8,
    script: impl FnMut(NodeId, &KademliaMessage) -> Option<KademliaMessage> + Send + 'static,
) -> (Dht, World) {
    let world = World::new(script);
    let mut dht = Dht::with_transport(addr(0), Arc::new(world.clone()));
    (1..=others).for_each(|id| _ = dht.handle_message(addr(id), KademliaMessage::Ping));
    (dht, world)
}

/// Keys with data that almost belongs to them.
fn forgeries() -> Vec<(String, Key, Vec<u8>)> {
    let key = Key::from_bytes(b"a page");
    let mut forged = Vec::new();
    for (what, value) in forge::bytes(b"a page") {
        forged.push((format!("changed data ({what})"), key, value));
    }
    for (what, other) in forge::bytes(&key.0) {
        if let Ok(other) = other.try_into() {
            forged.push((
                format!("data whose hash is the key with {what}"),
                Key(other),
                b"a page".to_vec(),
            ));
        }
    }
    forged.push(("the key itself as data".to_owned(), key, key.0.to_vec()));
    forged.push((
        "70,000 bytes with one appended".to_owned(),
        Key::from_bytes(&vec![0; 70_000]),
        vec![0; 70_001],
    ));
    forged
}

#[test]
fn fetch_returns_no_other_data() {
    let expected = "an error, because `fetch` may return only data whose hash is the key (1.9)";
    for (what, key, value) in forgeries() {
        let answer = KademliaMessage::ValueFound {
            value: value.clone(),
        };
        let (mut dht, _) = dht_among(if value.is_empty() { 25 } else { 1 }, move |_, _| {
            Some(answer.clone())
        });
        for holders in ["all other nodes have", "this node and all others have"] {
            let length = run(dht.fetch(&key)).map(|data| data.len());
            check(
                length.is_err(),
                &format!("the length of what `fetch` returns while {holders} {what}"),
                &length,
                expected,
            );
            dht.node().handle_message(
                addr(1),
                KademliaMessage::Store {
                    key,
                    value: value.clone(),
                },
            );
        }
    }

    let (key, mut answers) = (Key::from_bytes(b"a page"), vec![b"a page".to_vec()]);
    let (dht, _) = dht_among(1, move |_, _| {
        Some(KademliaMessage::ValueFound {
            value: answers.pop().unwrap_or(vec![9]),
        })
    });
    check_eq(
        &testbed::in_setup("`fetch` while the only other node has the data"),
        run(dht.fetch(&key)),
        Ok(b"a page".to_vec()),
        "`fetch` must return the data if a node that it asks has data whose hash is the key. (1.9)",
    );
    let (mut alone, _) = dht_among(0, |_, _| None);
    _ = (
        run(alone.store(b"a page")),
        run(alone.fetch(&key)),
        run(alone.node().put(key, vec![9])),
    );
    for (dht, cause) in [
        (dht, "the other node has begun to lie"),
        (alone, "`node().put` has replaced the data"),
    ] {
        let fetched = run(dht.fetch(&key));
        check(
            fetched != Ok(vec![9]),
            &format!("a second `fetch`, after {cause}"),
            &fetched,
            &format!("the right data, or {expected}"),
        );
    }
}

#[test]
fn an_address_is_checked() {
    for (address, is_valid) in [
        ("/ip4/127.0.0.1/tcp/4001", true),
        ("/ip6/::1/tcp/65535", true),
        ("127.0.0.1:4001", false),
        ("/ip4/127.0.0.1", false),
        ("/ip4/::1/tcp/4001", false),
        ("/ip4/127.0.0.1/tcp/70000", false),
        ("", false),
        ("/ip6/127.0.0.1/tcp/4001", false),
        ("/ip5/127.0.0.1/tcp/4001", false),
        ("/dns4/localhost/tcp/4001", false),
        ("/ip4/127.0.0.1/udp/4001", false),
        ("/ip4/127.0.0.256/tcp/4001", false),
        ("/ip4/127.0.0.1/tcp/", false),
        ("/ip4/127.0.0.1/tcp/65536", false),
        ("/ip4/127.0.0.1/tcp/-1", false),
        ("/ip4/127.0.0.1/tcp/4001/x", false),
        ("ip4/127.0.0.1/tcp/4001", false),
        ("x/ip4/127.0.0.1/tcp/4001", false),
        ("/ip4//127.0.0.1/tcp/4001", false),
        ("/ip6/:::/tcp/4001", false),
        ("/ip4é", false),
    ] {
        match run(Dht::new(address)) {
            Ok(dht) => {
                check(
                    is_valid,
                    &format!("`Dht::new({address:?})`"),
                    &format_args!("Ok"),
                    "a `Network` error, because this is not an IP address with a TCP port (1.9)",
                );
                let local = &dht.local_addr().addresses;
                check(
                    local.iter().any(|local| local == address),
                    &format!("the addresses of `local_addr()` after `Dht::new({address:?})`"),
                    local,
                    "a list that includes the address that was passed to `new` (1.2)",
                );
            }
            Err(error) => {
                let is_right = !is_valid && matches!(error, DhtError::Network(_));
                let expected = if is_valid {
                    "`Ok`, because this is an IP address with a TCP port (1.9)"
                } else {
                    "a `Network` error (1.9)"
                };
                check(
                    is_right,
                    &format!("`Dht::new({address:?})`"),
                    &error,
                    expected,
                );
            }
        }
    }
}

#[test]
fn a_node_alone_keeps_its_data() {
    let mut dht =
        run(Dht::new("/ip4/127.0.0.1/tcp/4001")).expect("`Dht::new` should accept a valid address");
    let twin =
        run(Dht::new("/ip4/127.0.0.1/tcp/4001")).expect("`Dht::new` should accept a valid address");
    let id = dht.local_addr().id;
    check(
        id != twin.local_addr().id,
        "the id that two nodes from `Dht::new` both got",
        &id,
        "a different random id for each node (1.2)",
    );
    check_eq(
        "`bucket_index` of the id of `local_addr()`",
        dht.node().routing_table().bucket_index(&id),
        256,
        "The routing table must use the id in `local_addr()` as its local id. The `bucket_index` of the local id is 256. (1.3)",
    );
    for data in [Vec::new(), vec![7; 70_000]] {
        let fetched = run(dht.store(&data)).and_then(|key| run(dht.fetch(&key)));
        check_eq(
            "the length of what `fetch` returns after `store`",
            fetched.map(|data| data.len()),
            Ok(data.len()),
            "`fetch` must return the data that was stored, whether it is empty or very long. (1.9)",
        );
    }
    let key = Key::from_bytes(b"a page");
    let peers = dht.known_peers();
    check_eq(
        "`known_peers` of a new node",
        peers,
        0,
        "`known_peers` must return the number of nodes in the routing table. (1.9)",
    );
    let missing = run(dht.fetch(&key));
    check_eq(
        "`fetch` before `store`, at a node that knows no other",
        missing,
        Err(DhtError::NotFound),
        "`fetch` must fail with `NotFound` if no node has the data. (1.9)",
    );
    let stored = run(dht.store(b"a page"));
    check_eq(
        "`store` at a node that knows no other",
        stored,
        Ok(key),
        "A node that knows no other nodes must store the data itself, and return the data's hash as its key. (1.8, 1.9)",
    );
    let fetched = run(dht.fetch(&key));
    check_eq(
        "`fetch` after `store`, at a node that knows no other",
        fetched,
        Ok(b"a page".to_vec()),
        "A node that knows no other nodes must store a value itself, so that it can find the value again. (1.8)",
    );
    dht.handle_message(addr(2), KademliaMessage::Ping);
    let peers = dht.known_peers();
    check_eq(
        "`known_peers` after a `Ping`",
        peers,
        1,
        "`known_peers` must return the number of nodes in the routing table. (1.9)",
    );
}
