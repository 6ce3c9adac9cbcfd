//! Random calls on vector clocks, which several criteria use to compare with the reference.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::panic::catch_unwind;

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};

/// Node names, deliberately unsorted.
pub(super) const NODES: [&str; 13] = [
    "b",
    "a",
    "node-9",
    "node-10",
    "B",
    "zwölf",
    "\"",
    "back\\slash",
    "",
    "a ",
    "\u{1}\n:0,}",
    "🦀",
    "～",
];

/// A call on one of three clocks.
#[derive(Clone)]
pub(super) enum Call {
    /// Ticks the clock once for each of `nodes`.
    Tick { clock: usize, nodes: Vec<String> },
    Merge {
        clock: usize,
        other: usize,
        local_node: String,
    },
    /// Replaces the clock with a clone of clock number `of`.
    Clone { clock: usize, of: usize },
    /// Replaces the clock with the result of parsing `json`, unless parsing fails.
    Read { clock: usize, json: String },
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Tick { clock, nodes } => {
                let ticks = nodes
                    .iter()
                    .map(|node| format!("clock{clock}.tick({node:?})"));
                f.write_str(&ticks.collect::<Vec<_>>().join("; "))
            }
            Self::Merge {
                clock,
                other,
                local_node,
            } => write!(f, "clock{clock}.merge(&clock{other}, {local_node:?})"),
            Self::Clone { clock, of } => write!(f, "clock{clock} = clock{of}.clone()"),
            Self::Read { clock, json } => {
                let json = json.replace('\n', "\\n").replace('\r', "\\r");
                write!(f, "clock{clock} = from_bytes({json})")
            }
        }
    }
}

/// Takes the place of a call when the clocks are compared before any call was made.
#[derive(Clone)]
pub(super) struct NewClocks;

impl fmt::Debug for NewClocks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("three new clocks")
    }
}

/// What is compared after each call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Shown {
    Counts,
    Nodes,
    Order,
    Bytes,
}

testbed::sides!("clocks_side.rs");

/// Makes the calls on the reference and the submission, and compares the `shown` properties of
/// their clocks after each one.
#[track_caller]
pub(super) fn agree_with_the_reference(
    name: &str,
    sequences: u32,
    calls: impl FnOnce() -> BoxedStrategy<Vec<Call>> + Send + 'static,
    shown: &'static [Shown],
) {
    // If new clocks already show a mistake, the report should not list a random call that plays no
    // part in it.
    let no_calls = || Just(vec![NewClocks]).boxed();
    testbed::compare_sides!(name, 1, no_calls, Clocks::new(shown));
    testbed::compare_sides!(name, sequences, calls, Clocks::new(shown));
}

/// Returns whether the submission gets what is `shown` right for clocks that have only ticked.
pub(super) fn is_right(shown: &'static [Shown]) -> bool {
    let tick = |clock, nodes: &[&str]| Call::Tick {
        clock,
        nodes: nodes.iter().map(|node| node.to_string()).collect(),
    };
    let calls = [tick(0, &NODES), tick(1, &NODES), tick(2, &["a", "a"])];
    let mut reference = reference_side::Clocks::new(shown);
    let mut submission = submission_side::Clocks::new(shown);
    testbed::lockstep(&calls, &mut reference, &mut submission).is_ok()
}

/// Reads a clock whose counts are too large to reach by ticks. Returns `None` if the submission
/// cannot read it, because the wire format has its own tests.
pub(super) fn clock_with(counts: &[(&str, u64)]) -> Option<crate::VectorClock> {
    let json = serde_json::to_vec(&counts.iter().copied().collect::<BTreeMap<_, _>>()).ok()?;
    let clock = catch_unwind(|| crate::VectorClock::from_bytes(&json).ok()).ok()??;
    let is_exact = |(node, count): &(&str, u64)| clock.get(&node.to_string()) == *count;
    counts.iter().all(is_exact).then_some(clock)
}

/// Generates a node name. The first three are favoured, so that calls often share a node.
fn name() -> BoxedStrategy<&'static str> {
    prop_oneof![select(&NODES[..3]), select(&NODES[..])]
}

/// Returns a clock with a count of 1 for each of `nodes` nodes, named `n0000`, `n0001` and so on.
pub(super) fn large_clock(nodes: usize) -> crate::VectorClock {
    let mut clock = crate::VectorClock::new();
    (0..nodes).for_each(|number| clock.tick(&format!("n{number:04}")));
    clock
}

pub(super) fn node() -> BoxedStrategy<String> {
    name().prop_map(str::to_owned)
}

pub(super) fn tick() -> BoxedStrategy<Call> {
    // Multiplying by 37 shuffles the 70 names.
    let many = (0..70).map(|number| format!("node-{}", number * 37 % 70));
    let nodes = prop_oneof![30 => vec(node(), 1..4), 1 => Just(many.collect())];
    (0..3_usize, nodes).prop_map(|(clock, nodes)| Call::Tick { clock, nodes })
}

pub(super) fn merge() -> BoxedStrategy<Call> {
    (0..3_usize, 0..3_usize, node()).prop_filter_map(
        "no clock sends to itself",
        |(clock, other, local_node)| {
            (clock != other).then_some(Call::Merge {
                clock,
                other,
                local_node,
            })
        },
    )
}

pub(super) fn clone() -> BoxedStrategy<Call> {
    (0..3_usize, 1..3_usize).prop_map(|(clock, by)| Call::Clone {
        clock,
        of: (clock + by) % 3,
    })
}

/// Generates a call that parses a valid clock, whose counts are drawn from `counts`.
pub(super) fn read(counts: Vec<u64>) -> BoxedStrategy<Call> {
    (0..3_usize, entries(counts), gap()).prop_map(|(clock, mut entries, gap)| {
        let mut named = BTreeSet::new();
        entries.retain(|(node, ..)| named.insert(*node));
        let json = object(&entries, gap);
        Call::Read { clock, json }
    })
}

/// A node, its count, and whether the name is written with escapes.
pub(super) type Entry = (&'static str, u64, bool);

pub(super) fn entries(counts: Vec<u64>) -> BoxedStrategy<Vec<Entry>> {
    vec((name(), select(counts), any::<bool>()), 0..5)
}

/// The white space between the parts of an object.
pub(super) fn gap() -> BoxedStrategy<&'static str> {
    select(vec!["", " ", "\r\n", "\t"])
}

/// Writes the entries as a JSON object in the given order, with `gap` around each token.
pub(super) fn object(entries: &[Entry], gap: &str) -> String {
    let entries = entries.iter().map(|(node, count, is_escaped)| {
        let name = match is_escaped {
            true => {
                let units = node.encode_utf16().map(|unit| format!("\\u{unit:04x}"));
                format!("\"{}\"", units.collect::<String>())
            }
            false => serde_json::Value::from(*node).to_string(),
        };
        format!("{gap}{name}{gap}:{gap}{count}{gap}")
    });
    let entries = entries.collect::<Vec<_>>().join(",");
    format!("{gap}{{{entries}{gap}}}{gap}")
}

/// Removes unnecessary escapes from the strings in `json`, because the handout does not say which
/// characters to escape.
fn with_plain_names(json: &str) -> String {
    let (mut plain, mut rest) = (String::new(), json);
    while let Some(quote) = rest.find('"') {
        let mut strings = serde_json::Deserializer::from_str(&rest[quote..]).into_iter::<String>();
        let Some(Ok(name)) = strings.next() else {
            break;
        };
        plain += &rest[..quote];
        plain += &serde_json::Value::String(name).to_string();
        rest = &rest[quote + strings.byte_offset()..];
    }
    plain + rest
}
