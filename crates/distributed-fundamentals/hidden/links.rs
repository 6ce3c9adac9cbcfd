//! Criterion "links": transfer costs, changing addresses, seals and protocol versions.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, edge, prop_oneof, select, vec};
use testbed::{MANY, check_eq};

use crate::{Link, Sealed};

#[derive(Clone)]
enum Call {
    /// Calls `wire_bytes` and `transfer_time` on a link with the default costs.
    Transfer { message: u64 },
    /// Calls `wire_bytes` and `transfer_time` on a link with the given costs.
    TransferOver { message: u64, costs: Costs },
    Rebind {
        link: usize,
        node: &'static str,
        address: &'static str,
    },
    Open {
        payload: String,
        sealed_with: &'static str,
        opened_with: &'static str,
        change: Change,
    },
    /// Each pair holds the oldest and the newest version that one end speaks.
    CommonVersion {
        ours: (u32, u32),
        theirs: (u32, u32),
    },
}

#[derive(Debug, Clone, Copy)]
struct Costs {
    latency_ms: u64,
    bandwidth: u64,
    mtu: u64,
    header: u64,
}

/// How a sealed message is tampered with in transit. The numbers select a bit or a length.
#[derive(Debug, Clone, Copy)]
enum Change {
    None,
    PayloadBitFlipped(usize),
    PayloadByteAppended,
    PayloadCut,
    SealBitFlipped(usize),
    SealByteAppended,
    SealCutTo(usize),
    /// The seal is replaced with the seal of another message.
    SealOfAnother,
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Transfer { message } => write!(
                f,
                "a message of {message} bytes over a new link, which must have latency 10 ms, \
                 bandwidth 1000000, mtu 1460 and header 40"
            ),
            Self::TransferOver { message, costs } => write!(
                f,
                "a message of {message} bytes over a link with latency {} ms, bandwidth {}, mtu {} \
                 and header {}",
                costs.latency_ms, costs.bandwidth, costs.mtu, costs.header,
            ),
            Self::Rebind {
                link,
                node,
                address,
            } => write!(f, "link {link}: rebind({node:?}, {address:?})"),
            Self::Open {
                payload,
                sealed_with,
                opened_with,
                change,
            } => {
                let change = match change {
                    Change::None => "nothing is changed",
                    Change::PayloadBitFlipped(_) => "a bit of the payload is changed",
                    Change::PayloadByteAppended => "the payload gets one more byte",
                    Change::PayloadCut => "the payload loses its last byte",
                    Change::SealBitFlipped(_) => "a bit of the seal is changed",
                    Change::SealByteAppended => "the seal gets one more byte",
                    Change::SealCutTo(_) => "the seal is cut short",
                    Change::SealOfAnother => "the seal is replaced by that of another message",
                };
                write!(
                    f,
                    "seal({payload:?}) with the key {sealed_with:?}; {change}; open() with the key \
                     {opened_with:?}"
                )
            }
            Self::CommonVersion { ours, theirs } => {
                let [ours, theirs] = [ours, theirs].map(|&(oldest, newest)| oldest..=newest);
                write!(f, "common_version({ours:?}, {theirs:?})")
            }
        }
    }
}

testbed::sides!("links_side.rs");

fn agree<S>(name: &str, sequences: u32, call: impl FnOnce() -> S + Send + 'static)
where
    S: Strategy<Value = Call>,
{
    let calls = || vec(call(), 1..12);
    testbed::compare_sides!(name, sequences, calls, Links::default());
}

fn transfers() -> BoxedStrategy<Call> {
    let costs = (
        select(vec![0, 1, 200, 3_600_000]),
        select(vec![1_000, 1_000_000, 1_000_003, 50_000_000_000]),
        select(vec![100, 1_460, 9_000, 65_535, 1 << 32]),
        select(vec![0, 1, 40, 1_000]),
    );
    let costs = costs.prop_map(|(latency_ms, bandwidth, mtu, header)| Costs {
        latency_ms,
        bandwidth,
        mtu,
        header,
    });

    // Most sizes are near a packet boundary, but some go up to a terabyte.
    let message = |mtu: u64| {
        let around = (0..4_u64, 0..3_u64)
            .prop_map(move |(packets, more)| (packets * mtu + more).saturating_sub(1));
        prop_oneof![3 => around, 1 => 0..100_000_u64, 1 => 0..1_000_000_000_000_u64]
    };
    prop_oneof![
        1 => message(1_460).prop_map(|message| Call::Transfer { message }),
        3 => costs.prop_flat_map(move |costs| {
            let message = message(costs.mtu);
            message.prop_map(move |message| Call::TransferOver { message, costs })
        }),
    ]
}

#[test]
fn a_message_takes_latency_and_bandwidth_and_a_header_for_each_packet() {
    agree("transfers", 200, transfers);

    check_eq(
        "the bandwidth of a new link",
        Link::new(b"key").bandwidth,
        1_000_000,
        "`Link::new` creates a link with a bandwidth of 1,000,000 bytes per second. (1.2)",
    );
}

#[test]
fn a_node_may_be_elsewhere_at_the_next_call() {
    many_nodes_keep_their_addresses();
    agree("addresses", 100, || {
        let node = select(vec!["shop", "sho", "bank", ""]);
        let address = select(vec!["10.0.0.1:80", "10.0.0.9:80", "[::1]:80", "", " É"]);
        (0..2_usize, node, address).prop_map(|(link, node, address)| Call::Rebind {
            link,
            node,
            address,
        })
    });
}

fn many_nodes_keep_their_addresses() {
    let mut link = Link::new(b"key");
    let mut nodes = edge::TEXTS.map(str::to_owned).to_vec();
    nodes.extend((0..MANY).map(|number| number.to_string()));
    for node in &nodes {
        link.rebind(node, node);
    }

    for node in &nodes {
        check_eq(
            &format!("resolve({node:?}) among {MANY} nodes"),
            link.resolve(node),
            Some(node),
            "`resolve(name)` returns the address that the latest `rebind` gave to that name. (1.3)",
        );
    }
}

/// Two keys of 80 bytes that differ in the last bit.
const LONG_KEY: &str =
    "01234567890123456789012345678901234567890123456789012345678901234567890123456788";
const OTHER_LONG_KEY: &str =
    "01234567890123456789012345678901234567890123456789012345678901234567890123456789";

#[test]
fn only_who_has_the_key_is_believed() {
    for length in [3, 70_001] {
        forgeries_of_a_binary_message_are_rejected(length);
    }
    agree("seals", 150, sealed_messages);
}

/// Returns changed copies of a message of 0xff bytes, each with a description of the change.
fn forgeries(sealed: &Sealed) -> [(Sealed, &'static str); 4] {
    let mut flipped = sealed.clone();
    flipped.payload.pop();
    flipped.payload.push(0xfe);

    let mut extended = sealed.clone();
    extended.payload.push(0);

    // The last two fool a comparison that combines the seal's bytes with XOR.
    let mut reversed = sealed.clone();
    reversed.seal.reverse();

    let mut flipped_twice = sealed.clone();
    for byte in flipped_twice.seal.iter_mut().take(2) {
        *byte ^= 1;
    }

    [
        (flipped, "the last bit changed"),
        (extended, "a zero appended"),
        (reversed, "the seal reversed"),
        (flipped_twice, "two bits of the seal changed"),
    ]
}

/// Neither 0xff nor 0xfe is valid UTF-8, so a lossy conversion to text would make them equal.
fn forgeries_of_a_binary_message_are_rejected(length: usize) {
    let rule = "`open` must reject a message that was changed in any bit, and a message that was \
                sealed with a different key. (1.3)";
    let link = Link::new(b"\xff");
    let sealed = link.seal(&vec![0xff; length]);

    for (forged, change) in &forgeries(&sealed) {
        check_eq(
            &format!("whether open() returns a sealed message of {length} bytes of 0xff unchanged"),
            link.open(&sealed) == Some(vec![0xff; length]),
            true,
            "`open` must return the payload of an unchanged message that was sealed with the same \
             key, however often the message arrives. (1.3)",
        );
        check_eq(
            &format!(
                "whether open() accepts a sealed message of {length} bytes of 0xff with {change}"
            ),
            link.open(forged).is_some(),
            false,
            rule,
        );
    }

    check_eq(
        "whether a link with the key 0xfe opens a message that was sealed with the key 0xff",
        Link::new(b"\xfe").open(&sealed).is_some(),
        false,
        rule,
    );
}

fn sealed_messages() -> BoxedStrategy<Call> {
    let key = || {
        select(vec![
            "key",
            "kex",
            "ke",
            "yek",
            "",
            "Key",
            "key ",
            LONG_KEY,
            OTHER_LONG_KEY,
        ])
    };
    let keys = prop_oneof![
        2 => key().prop_map(|key| (key, key)),
        1 => (key(), key()),
    ];
    let payload = prop_oneof![
        select(vec!["", "pay 10 to Ada", "pay 10 to Ada, and 20 to Bob"]).prop_map(str::to_owned),
        (0..300_usize).prop_map(|length| "x".repeat(length)),
    ];
    let change = prop_oneof![
        3 => Just(Change::None),
        1 => any::<usize>().prop_map(Change::PayloadBitFlipped),
        1 => Just(Change::PayloadByteAppended),
        1 => Just(Change::PayloadCut),
        2 => any::<usize>().prop_map(Change::SealBitFlipped),
        1 => Just(Change::SealByteAppended),
        1 => any::<usize>().prop_map(Change::SealCutTo),
        1 => Just(Change::SealCutTo(0)),
        1 => Just(Change::SealOfAnother),
    ];

    (payload, keys, change).prop_map(|(payload, (sealed_with, opened_with), change)| Call::Open {
        payload,
        sealed_with,
        opened_with,
        change,
    })
}

#[test]
fn both_ends_speak_the_latest_version_that_both_know() {
    agree("versions", 200, || {
        // Keep the ranges short, since a submission may loop over them.
        let versions = || {
            let first = prop_oneof![4 => 0..6_u32, 1 => Just(u32::MAX - 5)];
            (first, 0..6_u32).prop_map(|(first, more)| (first, first + more))
        };
        (versions(), versions()).prop_map(|(ours, theirs)| Call::CommonVersion { ours, theirs })
    });
}
