//! Criterion "content": data that is found by its hash, while some nodes lie.

use std::fmt;
use std::sync::Arc;

use testbed::strategy::{BoxedStrategy, Strategy, any, prop_oneof, vec};
use testbed::{check, check_eq, forge};

use self::submission_side::LIE;
use super::peers::answer_with;
use super::run;
use super::world::submission_side::World;
use crate::{Dht, DhtError, KademliaMessage, KademliaNode, Key, NodeAddr, NodeId};

const VALID_ADDRESS: &str = "/ip4/127.0.0.1/tcp/4001";

const EXPECTED_ERROR: &str =
    "an error, because `fetch` may return only data whose hash is the key (1.9)";
const KNOWN_PEERS: &str =
    "`known_peers` must return the number of nodes in the routing table. (1.9)";

/// The other nodes, by the first byte of their ids.
const MEMBERS: [u8; 10] = [0x11, 0x2F, 0x3C, 0x55, 0x78, 0x9A, 0xB1, 0xD3, 0xEE, 0xF0];

#[derive(Clone)]
enum Call {
    Store(u8),
    Fetch {
        data: u8,
        /// Whether the three nodes nearest to the data lie, from now until the next `Fetch`.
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
                    "of ten nodes, the nearest returns [9], the next names nodes that do not \
                     exist, and the third has no data"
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
    a_store_of_wrong_data_is_refused();
    a_fetch_continues_past_wrong_data();
}

fn a_store_of_wrong_data_is_refused() {
    for Forgery { what, key, value } in forgeries() {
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
            "A `Dht` must refuse a `Store` whose value does not hash to its key: it returns `None` \
             and stores nothing. (1.9)",
        );
    }
}

fn a_fetch_continues_past_wrong_data() {
    const LIARS: usize = 25;
    const NODES: usize = 30;

    // The first nodes that are asked lie, and only the last one has the data.
    let key = Key::from_bytes(b"");
    let mut asked = 0;
    let (mut dht, world) = dht_among(NODES as u8, move |_, request| {
        asked += 1;
        Some(match asked {
            ..=LIARS => KademliaMessage::ValueFound {
                value: LIE.to_vec(),
            },
            NODES => KademliaMessage::ValueFound { value: Vec::new() },
            _ => answer_with(request, Vec::new()),
        })
    });
    store_unchecked(&mut dht, key, LIE.to_vec());

    let action = "`fetch` of empty data, while the node itself and 25 others have wrong data, four \
        have none, and one has it";
    check_eq(
        action,
        run(dht.fetch(&key)),
        Ok(Vec::new()),
        "`fetch` must ignore data that does not hash to the key, and continue the search. This \
         also applies to the node's own copy. (1.9)",
    );

    let requests = world.requests();
    let without_data = &requests[LIARS..NODES - 1];
    let next_request = requests.get(NODES).map(|next| {
        let lacked_data = without_data.iter().any(|request| request.to == next.to);
        (next.message.clone(), lacked_data)
    });
    let copy = KademliaMessage::Store {
        key,
        value: Vec::new(),
    };
    check_eq(
        &format!("{action}; the next request, and whether it goes to one of the four"),
        next_request,
        Some((copy, true)),
        "After a lookup finds a value, the nearest node that answered `ValueNotFound` must be sent \
         a copy. (1.8)",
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
        "a `Network` error from both, because the node knows other nodes and none of them answers \
         (1.8)",
    );
}

#[test]
fn by_default_k_is_20_and_alpha_is_3() {
    let (mut dht, world) = dht_among(30, |_, request| Some(answer_with(request, Vec::new())));
    let found = run(dht.node().find_node(addr(1).id)).len();
    check_eq(
        "`known_peers` of a `Dht` among 30 nodes, the number of nodes that it finds, and the most \
         requests that it has open at once",
        (dht.known_peers(), found, world.most_open()),
        (30, 20, 3),
        "A `Dht` must use k = 20 and α = 3, so a lookup returns 20 nodes and has 3 requests open \
         at a time. (1.2)",
    );

    let mut node = KademliaNode::new(addr(0).id);
    for id in 128..160 {
        node.handle_message(addr(id), KademliaMessage::Ping);
    }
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

/// Creates node 0, which knows the nodes 1 to `others`. They answer as `script` says.
fn dht_among(
    others: u8,
    script: impl FnMut(NodeId, &KademliaMessage) -> Option<KademliaMessage> + Send + 'static,
) -> (Dht, World) {
    let world = World::new(script);
    let mut dht = Dht::with_transport(addr(0), Arc::new(world.clone()));
    for id in 1..=others {
        dht.handle_message(addr(id), KademliaMessage::Ping);
    }
    (dht, world)
}

/// Stores a value at the underlying node, which does not check its hash.
fn store_unchecked(dht: &mut Dht, key: Key, value: Vec<u8>) {
    dht.node()
        .handle_message(addr(1), KademliaMessage::Store { key, value });
}

/// A key, and a value that almost belongs to it.
struct Forgery {
    what: String,
    key: Key,
    value: Vec<u8>,
}

fn forgeries() -> Vec<Forgery> {
    let key = Key::from_bytes(b"a page");
    let mut forged = Vec::new();
    let mut add = |what, key, value| forged.push(Forgery { what, key, value });

    for (what, value) in forge::bytes(b"a page") {
        add(format!("changed data ({what})"), key, value);
    }
    for (what, other) in forge::bytes(&key.0) {
        if let Ok(other) = other.try_into() {
            let what = format!("data whose hash is the key with {what}");
            add(what, Key(other), b"a page".to_vec());
        }
    }
    add("the key itself as data".to_owned(), key, key.0.to_vec());
    add(
        "70,000 bytes with one appended".to_owned(),
        Key::from_bytes(&vec![0; 70_000]),
        vec![0; 70_001],
    );
    forged
}

#[test]
fn fetch_returns_no_other_data() {
    for forgery in forgeries() {
        a_forgery_is_not_returned(forgery);
    }
    a_second_fetch_checks_the_other_node_again();
    a_second_fetch_checks_the_local_copy_again();
}

fn a_forgery_is_not_returned(Forgery { what, key, value }: Forgery) {
    let check_fetch_fails = |dht: &Dht, holders: &str| {
        let length = run(dht.fetch(&key)).map(|data| data.len());
        check(
            length.is_err(),
            &format!("the length of what `fetch` returns while {holders} {what}"),
            &length,
            EXPECTED_ERROR,
        );
    };

    // It is enough to try one of the forgeries with more than k liars.
    let liars = if value.is_empty() { 25 } else { 1 };
    let answer = KademliaMessage::ValueFound {
        value: value.clone(),
    };
    let (mut dht, _) = dht_among(liars, move |_, _| Some(answer.clone()));
    check_fetch_fails(&dht, "all other nodes have");

    store_unchecked(&mut dht, key, value);
    check_fetch_fails(&dht, "this node and all others have");
}

fn a_second_fetch_checks_the_other_node_again() {
    let key = Key::from_bytes(b"a page");
    let mut first_answer = Some(b"a page".to_vec());
    let (dht, _) = dht_among(1, move |_, _| {
        let value = first_answer.take().unwrap_or(LIE.to_vec());
        Some(KademliaMessage::ValueFound { value })
    });
    check_eq(
        &testbed::in_setup("`fetch` while the only other node has the data"),
        run(dht.fetch(&key)),
        Ok(b"a page".to_vec()),
        "`fetch` must return the data if a node that it asks has data whose hash is the key. (1.9)",
    );
    check_second_fetch(&dht, key, "the other node has begun to lie");
}

fn a_second_fetch_checks_the_local_copy_again() {
    let key = Key::from_bytes(b"a page");
    let (mut alone, _) = dht_among(0, |_, _| None);
    _ = run(alone.store(b"a page"));
    _ = run(alone.fetch(&key));
    _ = run(alone.node().put(key, LIE.to_vec()));
    check_second_fetch(&alone, key, "`node().put` has replaced the data");
}

fn check_second_fetch(dht: &Dht, key: Key, cause: &str) {
    let fetched = run(dht.fetch(&key));
    check(
        fetched != Ok(LIE.to_vec()),
        &format!("a second `fetch`, after {cause}"),
        &fetched,
        &format!("the right data, or {EXPECTED_ERROR}"),
    );
}

const INVALID_ADDRESSES: &[&str] = &[
    "127.0.0.1:4001",
    "/ip4/127.0.0.1",
    "/ip4/::1/tcp/4001",
    "/ip4/127.0.0.1/tcp/70000",
    "",
    "/ip6/127.0.0.1/tcp/4001",
    "/ip5/127.0.0.1/tcp/4001",
    "/dns4/localhost/tcp/4001",
    "/ip4/127.0.0.1/udp/4001",
    "/ip4/127.0.0.256/tcp/4001",
    "/ip4/127.0.0.1/tcp/",
    "/ip4/127.0.0.1/tcp/65536",
    "/ip4/127.0.0.1/tcp/-1",
    "/ip4/127.0.0.1/tcp/4001/x",
    "ip4/127.0.0.1/tcp/4001",
    "x/ip4/127.0.0.1/tcp/4001",
    "/ip4//127.0.0.1/tcp/4001",
    "/ip6/:::/tcp/4001",
    "/ip4é",
];

#[test]
fn an_address_is_checked() {
    let addresses_of =
        |address| run(Dht::new(address)).map(|dht| dht.local_addr().addresses.clone());

    for address in [VALID_ADDRESS, "/ip6/::1/tcp/65535"] {
        let result = addresses_of(address);
        check(
            result.is_ok(),
            &format!("`Dht::new({address:?})`"),
            &result,
            "`Ok`, because this is an IP address with a TCP port (1.9)",
        );
        let local = &result.unwrap_or_default();
        check(
            local.iter().any(|local| local == address),
            &format!("the addresses of `local_addr()` after `Dht::new({address:?})`"),
            local,
            "a list that includes the address that was passed to `new` (1.2)",
        );
    }

    for &address in INVALID_ADDRESSES {
        let result = addresses_of(address);
        check(
            matches!(result, Err(DhtError::Network(_))),
            &format!("`Dht::new({address:?})`"),
            &result,
            "a `Network` error, because this is not an IP address with a TCP port (1.9)",
        );
    }
}

fn new_dht() -> Dht {
    run(Dht::new(VALID_ADDRESS)).expect("`Dht::new` should accept a valid address")
}

#[test]
fn a_node_alone_keeps_its_data() {
    let mut dht = new_dht();
    a_new_node_has_an_id_of_its_own(&mut dht);
    empty_and_long_data_are_kept(&mut dht);
    check_eq(
        "`known_peers` of a new node",
        dht.known_peers(),
        0,
        KNOWN_PEERS,
    );
    data_is_found_only_once_it_is_stored(&mut dht);

    dht.handle_message(addr(2), KademliaMessage::Ping);
    check_eq(
        "`known_peers` after a `Ping`",
        dht.known_peers(),
        1,
        KNOWN_PEERS,
    );
}

fn a_new_node_has_an_id_of_its_own(dht: &mut Dht) {
    let twin = new_dht();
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
        "The routing table must use the id in `local_addr()` as its local id. The `bucket_index` \
         of the local id is 256. (1.3)",
    );
}

fn empty_and_long_data_are_kept(dht: &mut Dht) {
    for data in [Vec::new(), vec![7; 70_000]] {
        let fetched = run(dht.store(&data)).and_then(|key| run(dht.fetch(&key)));
        check_eq(
            "the length of what `fetch` returns after `store`",
            fetched.map(|data| data.len()),
            Ok(data.len()),
            "`fetch` must return the data that was stored, whether it is empty or very long. (1.9)",
        );
    }
}

fn data_is_found_only_once_it_is_stored(dht: &mut Dht) {
    let key = Key::from_bytes(b"a page");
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
        "A node that knows no other nodes must store the data itself, and return the data's hash \
         as its key. (1.8, 1.9)",
    );

    let fetched = run(dht.fetch(&key));
    check_eq(
        "`fetch` after `store`, at a node that knows no other",
        fetched,
        Ok(b"a page".to_vec()),
        "A node that knows no other nodes must store a value itself, so that it can find the value \
         again. (1.8)",
    );
}
