//! Example headers, generators of valid and damaged ones, and a carrier to put them in.

use testbed::strategy::{
    BoxedStrategy, Index, Just, Strategy, any, option, prop_oneof, select, vec,
};

use crate::{SpanId, TraceContext, TraceFlags, TraceId};

// The ids of the example in W3C Trace Context.
pub(super) const TRACE: &str = "4bf92f3577b34da6a3ce929d0e0e4736";
pub(super) const SPAN: &str = "00f067aa0ba902b7";

/// Every combination of the sampled flag and the random flag.
pub(super) const ALL_FLAGS: [u8; 4] = [0x00, 0x01, 0x02, 0x03];

/// The example `traceparent`, with these flags.
pub(super) fn parent_header(flags: &str) -> String {
    format!("00-{TRACE}-{SPAN}-{flags}")
}

/// Parses a valid `traceparent` with the submission's code.
#[track_caller]
pub(super) fn context(header: &str) -> TraceContext {
    match TraceContext::from_traceparent(header) {
        Some(context) => context,
        None => panic!(
            "from_traceparent({header:?}): got None, expected a context: the header is \
            valid (1.4)"
        ),
    }
}

/// The context of a span in another service, built without the submission's parser. Different
/// flags give different ids.
pub(super) fn remote_context(flags: u8) -> TraceContext {
    TraceContext {
        trace_id: TraceId(0xabc0 + u128::from(flags)),
        span_id: SpanId(0xdef0 + u64::from(flags)),
        parent_span_id: None,
        flags: TraceFlags::from_bits(flags),
        trace_state: "rojo=1,congo=2".to_string(),
    }
}

/// A case-sensitive carrier that keeps its names and values in order. `doubles_side.rs` implements
/// `Carrier` for it.
pub(super) struct Headers(pub(super) Vec<(String, String)>);

impl Headers {
    pub(super) fn of(fields: &[(&str, &str)]) -> Self {
        let owned = |&(name, value): &(&str, &str)| (name.to_string(), value.to_string());
        Self(fields.iter().map(owned).collect())
    }
}

/// Generates numbers of `count` hexadecimal digits, often with leading zeros.
pub(super) fn digits(count: usize) -> BoxedStrategy<String> {
    let number = (any::<u128>(), 0..4 * count);
    number.prop_map(move |(number, zeros)| {
        let bits = 128 - 4 * count + zeros;
        format!("{:0count$x}", number >> bits)
    })
}

/// Generates `tracestate` headers with distinct keys. About a third have a malformed member.
pub(super) fn tracestates(max_members: usize) -> BoxedStrategy<String> {
    // Each of these is the end of a key, and a value. Long lists may be cut, so they are short.
    let ends = vec!["=1", "=t61rcWkgMzE", "=a:b/c;d", "@v=a b", "_-*/=%41+~"];
    let values = vec(select(ends), 1..=max_members);
    let broken = select(vec![
        "b",
        "=2",
        "b=",
        "b=é",
        "b=1\n2",
        "b=1\t2",
        "b=1\u{7f}",
        "\u{1}b=1",
        "é=1",
    ]);
    (values, option::weighted(0.3, (broken, any::<Index>()))).prop_map(|(values, broken)| {
        let members = values.iter().enumerate();
        let mut members: Vec<String> = members
            .map(|(number, end)| format!("m{number}{end}"))
            .collect();
        if let Some((broken, at)) = broken {
            *at.get_mut(&mut members) = broken.to_string();
        }
        members.join(",")
    })
}

/// Damages half of the `texts`, by replacing up to two characters with one of `insert`.
pub(super) fn damaged(
    texts: impl Strategy<Value = String>,
    insert: &'static [&'static str],
) -> BoxedStrategy<String> {
    // `None` selects the start of the text, where parsers often accept a sign or a prefix.
    let place = prop_oneof![2 => any::<Index>().prop_map(Some), 1 => Just(None)];
    let damage = (select(insert), place, 0..3_usize);
    (texts, any::<bool>(), damage).prop_map(|(text, is_damaged, (insert, at, cut))| {
        if !is_damaged {
            return text;
        }
        let mut characters: Vec<char> = text.chars().collect();
        let at = at.map_or(0, |at: Index| at.index(characters.len() + 1));
        let end = (at + cut).min(characters.len());
        characters.splice(at..end, insert.chars());
        characters.into_iter().collect()
    })
}
