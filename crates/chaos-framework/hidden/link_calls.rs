//! Random rules and messages on a network, for the comparison with the reference.

use testbed::strategy::{BoxedStrategy, Strategy, option, prop_oneof, select, vec};

const NODES: [&str; 3] = ["a", "b", "c"];

#[derive(Debug, Clone)]
pub(super) enum Call {
    Configure {
        base_latency_ms: u64,
        bandwidth: Option<u64>,
    },
    AddLatency {
        from: Option<&'static str>,
        to: Option<&'static str>,
        latency: Latency,
        probability: f64,
    },
    AddDropRule {
        from: Option<&'static str>,
        to: Option<&'static str>,
        drop_rate: f64,
        corrupt_rate: f64,
    },
    /// Sends this many messages at once on each of these links.
    Send {
        links: Vec<(&'static str, &'static str)>,
        messages: usize,
        bytes: u64,
    },
}

/// A distribution with only one value, so that both sides draw the same latency.
#[derive(Debug, Clone, Copy)]
pub(super) enum Latency {
    Fixed { ms: u64 },
    UniformFromTo { ms: u64 },
    NormalWithoutDeviation { ms: u64 },
}

testbed::sides!(pub(super) "links_side.rs");

/// Generates the rate 1 in `tenths` of ten cases, and otherwise 0.
fn rate(tenths: usize) -> BoxedStrategy<f64> {
    let mut rates = vec![0.0; 10];
    rates[..tenths].fill(1.0);
    select(rates)
}

/// Generates a configuration, followed by rules and messages.
pub(super) fn calls() -> BoxedStrategy<Vec<Call>> {
    let time = || select(vec![0_u64, 20, 100, 700]);
    let bandwidth = option::of(select(vec![1_000_u64, 10_000]));
    let network = (time(), bandwidth).prop_map(|(base_latency_ms, bandwidth)| Call::Configure {
        base_latency_ms,
        bandwidth,
    });

    let latency = prop_oneof![
        time().prop_map(|ms| Latency::Fixed { ms }),
        time().prop_map(|ms| Latency::UniformFromTo { ms }),
        time().prop_map(|ms| Latency::NormalWithoutDeviation { ms }),
    ];
    let endpoint = || option::weighted(0.6, select(NODES.to_vec()));

    let add_latency = (endpoint(), endpoint(), latency, rate(8));
    let add_latency = add_latency.prop_map(|(from, to, latency, probability)| Call::AddLatency {
        from,
        to,
        latency,
        probability,
    });

    let add_drop_rule = (endpoint(), endpoint(), rate(3), rate(3));
    let add_drop_rule =
        add_drop_rule.prop_map(|(from, to, drop_rate, corrupt_rate)| Call::AddDropRule {
            from,
            to,
            drop_rate,
            corrupt_rate,
        });

    let link = select(vec![("a", "b"), ("b", "a"), ("a", "c"), ("c", "b")]);
    let send = (vec(link, 1..4), 1..5_usize, select(vec![0_u64, 100, 500]));
    let send = send.prop_map(|(mut links, messages, bytes)| {
        links.sort_unstable();
        links.dedup();
        Call::Send {
            links,
            messages,
            bytes,
        }
    });

    let calls = vec(
        prop_oneof![3 => add_latency, 1 => add_drop_rule, 5 => send],
        1..12,
    );
    (network, calls).prop_map(|(network, calls)| [vec![network], calls].concat())
}
