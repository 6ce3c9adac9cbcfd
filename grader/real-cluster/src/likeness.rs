//! Compares two values by their text, which may be in `Debug` form or in RON.
//!
//! A `HashMap` and its copy list their entries in different orders, so some orders are ignored.

/// Whether the texts are equal, apart from the order of the items between the `unordered` brackets.
pub(crate) fn are_alike(one: &str, other: &str, unordered: &[char]) -> bool {
    one == other || sorted(one, unordered) == sorted(other, unordered)
}

/// A pair of brackets that has been opened.
struct Group {
    bracket: char,
    items: Vec<String>,
}

/// Sorts the items between the `unordered` brackets, and drops the spaces outside of quotes.
fn sorted(text: &str, unordered: &[char]) -> String {
    let mut groups: Vec<Group> = Vec::new();
    let mut item = String::new();
    let mut letters = text.chars();
    while let Some(letter) = letters.next() {
        match (letter, groups.last_mut()) {
            ('"' | '\'', _) => copy_literal(letter, &mut letters, &mut item),
            (' ' | '\n', _) => {}
            // A group's first item is the text before its bracket.
            ('(' | '[' | '{', _) => groups.push(Group {
                bracket: letter,
                items: vec![std::mem::take(&mut item)],
            }),
            (',', Some(group)) => group.items.push(std::mem::take(&mut item)),
            (')' | ']' | '}', Some(Group { bracket, items })) => {
                items.push(item);
                if unordered.contains(bracket) {
                    items[1..].sort_unstable();
                }
                item = format!("{}{bracket}{}{letter}", items[0], items[1..].join(","));
                groups.pop();
            }
            _ => item.push(letter),
        }
    }

    // A hand-written `Debug` may leave brackets open.
    let unclosed = groups.into_iter().flat_map(|group| group.items);
    unclosed.chain([item]).collect()
}

/// Copies a string or a character, whose opening `quote` has just been read.
fn copy_literal(quote: char, letters: &mut impl Iterator<Item = char>, copy: &mut String) {
    copy.push(quote);
    while let Some(letter) = letters.next() {
        copy.push(letter);
        if letter == '\\' {
            copy.extend(letters.next());
        } else if letter == quote {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::are_alike;

    #[test]
    fn only_the_order_between_the_given_brackets_is_ignored() {
        for (one, other, expected) in [
            ("A({1: {2, 3}, 4: {}})", "A({4: {}, 1: {3, 2}})", true),
            (r#"{"}\"", '{', "a, b"}"#, r#"{"a, b", "}\"", '{'}"#, true),
            ("[1, 2]", "[2, 1]", false),
            ("{1: 2, 3: 4}", "{1: 4, 3: 2}", false),
            ("{12, 3}", "{21, 3}", false),
            (r#""{a, b}""#, r#""{b, a}""#, false),
            (r#""a b""#, r#""ab""#, false),
            ("1) {2, 3", "1) {2, 4", false),
        ] {
            assert_eq!(are_alike(one, other, &['{']), expected, "{one} and {other}");
        }
    }
}
