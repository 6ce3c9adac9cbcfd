//! Malformed and oversized values for headers, both random and systematic.

use testbed::MANY;
use testbed::strategy::{BoxedStrategy, Just, Strategy, from_proptest, prop_oneof, vec};

use super::header_inputs::{SPAN, TRACE, damaged, parent_header};

/// Control characters, characters of several bytes, escapes and separators. U+212A, the Kelvin
/// sign, becomes shorter in lower case.
const PIECES: [&str; 21] = [
    "", "\r", "\n", "\t", "\0", "\u{7f}", "é", "\u{85}", "\u{212a}", "🦀", "%", "%0A", "%ff",
    "%4é", "=", ",", ";", "-", "+", " ", "\"",
];

/// A little more than the 8,192 bytes that a `baggage` header may have.
const OVERLONG: usize = 8_400;

/// Checks that `holds` accepts every hostile text.
#[track_caller]
pub(super) fn for_each_text(test: &str, holds: fn(&str) -> Result<(), String>) {
    for text in short_texts().into_iter().chain(long_texts()) {
        if let Err(error) = holds(&text) {
            let start: String = text.chars().take(80).collect();
            panic!(
                "{error}\nThe text (length {}) begins with {start:?}",
                text.len()
            );
        }
    }
    testbed::property(test, 200, random_texts(), |text| holds(&text));
}

/// Puts each piece at each position of a valid value. The piece is inserted, overwrites as many
/// bytes as it has, or replaces the whole rest.
fn short_texts() -> Vec<String> {
    let mut texts = Vec::new();
    let later_version = format!("01-{TRACE}-{SPAN}-01-");
    for (valid, pieces) in [
        ("k", &PIECES[..]),
        ("a=1,b@c=2", &PIECES),
        ("a=%41,b=2;p=3;q", &PIECES),
        (&parent_header("01"), &["", "é", "€", "g", "A"]),
        (&later_version, &["", "é", "\n"]),
    ] {
        for position in 0..=valid.len() {
            let (start, rest) = valid.split_at(position);
            for piece in pieces {
                let ends = [rest, rest.get(piece.len()..).unwrap_or_default(), ""];
                texts.extend(ends.map(|end| format!("{start}{piece}{end}")));
            }
        }
    }

    // Add each control character, and values that are well-formed but unusual.
    for control in '\0'..' ' {
        texts.extend([format!("a{control}b"), format!("a=1{control}2")]);
    }
    texts.extend([
        parent_header("ff"),
        format!("ff-{TRACE}-{SPAN}-01"),
        format!("00-{:032}-{SPAN}-01", 0),
        format!("00-{TRACE}-{:016}-01", 0),
        "a=1,a=2".to_string(),
    ]);

    // Try the shortest first, since the first failure is the one that is reported.
    texts.sort_by_cached_key(|text| (text.len(), text.clone()));
    texts.dedup();
    texts
}

/// Values that exceed the limits on the lengths of headers and on their numbers of members.
fn long_texts() -> Vec<String> {
    // The longest member that W3C allows, and one whose length overflows a `u16`.
    let mut texts = vec![
        format!("{0}={0}", "x".repeat(256)),
        format!("a={}", "x".repeat(70_000)),
    ];

    // With `z`, these lists are at, just above and far above the limit of 32 members.
    for count in [31, 32, MANY / 10] {
        let members: String = (0..count).map(|number| format!("m{number}=1,")).collect();
        texts.extend([format!("{members}z=1"), format!("{members}z=1\n2")]);
    }

    // Wherever a header is cut off, one of these starts puts the cut inside a character.
    for start in ["a=", "ab="] {
        for part in ["é", "%41", ",", ";p", "x"] {
            texts.push(format!("{start}{}\n=1", part.repeat(OVERLONG / part.len())));
        }
    }
    texts
}

fn random_texts() -> BoxedStrategy<String> {
    let traceparents = texts(
        "[0-9a-fA-F+é-]{0,60}",
        "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
        &["é", "🦀", "-", "", "+"],
    );
    let tracestates = texts(
        "[a-cA=, \t@é*\r\n]{0,40}",
        "rojo=00f067aa0ba902b7, ,congo@us=t61rcWkgMzE,a=1",
        &["é", "\r\n", "=", ",", "\u{7f}", ""],
    );
    let baggage = texts(
        "[a-c=,; \t%4é\"\r\n]{0,40}",
        "user=Am%C3%A9lie;ttl=60, day = 1,x=%F0%9F%A6%80;y=%0D%0A",
        &["%é", "é", "%", "\r\n", "=", ";", ",", "", "%0a"],
    );
    prop_oneof![5 => traceparents, 7 => tracestates, 7 => baggage, 1 => long_lists()]
}

/// Generates arbitrary text, text that matches the pattern `characters`, or a damaged `example`.
/// Some are repeated to form a long list.
fn texts(
    characters: &'static str,
    example: &'static str,
    insert: &'static [&'static str],
) -> BoxedStrategy<String> {
    let text = prop_oneof![
        1 => from_proptest(".{0,80}"),
        1 => from_proptest(characters),
        4 => damaged(Just(example.to_string()), insert),
    ];
    let times = prop_oneof![9 => Just(1_usize), 1 => 2..70_usize];
    (text, times).prop_map(|(text, times)| vec![text; times].join(","))
}

/// Valid members with different keys, often more or longer ones than services usually send.
fn long_lists() -> BoxedStrategy<String> {
    vec(1..200_usize, 1..40).prop_map(|lengths| {
        let members = lengths.iter().enumerate();
        let members = members.map(|(number, length)| format!("m{number}={}", "x".repeat(*length)));
        members.collect::<Vec<_>>().join(",")
    })
}
