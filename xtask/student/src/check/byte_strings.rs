//! Shows lists of bytes in a failure as the text that the public tests have written.
//!
//! `assert_eq!` prints the bytes of `"y"` as `[121]`, just like a list of numbers, so only the
//! tests' sources can tell which of the two is meant.

use source::Files;

/// Rewrites lists such as `[121]` in `message` as `b"y"`, if the tests spell one of them as a
/// string. `given` has the exercise's original files.
pub fn show_as_text(message: &str, given: &Files) -> String {
    let mut parts = message.split('[');
    let mut shown = parts.next().unwrap_or_default().to_owned();
    let mut has_text_of_a_test = false;
    for part in parts {
        let (list, rest) = part.split_once(']').unwrap_or_default();
        match printable_text(list) {
            Some(text) => {
                has_text_of_a_test |= is_spelled_as_text(list, &text, given);
                shown += &format!("b{text:?}{rest}");
            }
            None => shown += &format!("[{part}"),
        }
    }

    let has_bytes = given.values().any(|text| text.contains("Vec<u8>"));
    if has_bytes && has_text_of_a_test {
        shown
    } else {
        message.to_owned()
    }
}

/// Decodes a `list` such as `104, 105`, if it has only printable ASCII characters.
fn printable_text(list: &str) -> Option<String> {
    let decode = |number: &str| {
        let character = char::from(number.parse::<u8>().ok()?);
        (character == ' ' || character.is_ascii_graphic()).then_some(character)
    };
    list.split(", ").map(decode).collect()
}

/// Whether the public tests have the string `text`, and do not write its `list` in numbers.
fn is_spelled_as_text(list: &str, text: &str, given: &Files) -> bool {
    let tests_contain = |wanted: &str| {
        let mut files = given.iter();
        files.any(|(path, source)| path.starts_with("public/") && source.contains(wanted))
    };
    tests_contain(&format!("{text:?}")) && !tests_contain(list)
}

#[cfg(test)]
mod tests {
    use super::{Files, show_as_text};

    fn exercise(field: &str) -> Files {
        let test = r#"put("y"); put("d"); put(b"a \"b"); advance(100);"#;
        Files::from([
            ("src/lib.rs".to_owned(), format!("struct Value({field});")),
            ("public/mod.rs".to_owned(), test.to_owned()),
        ])
    }

    #[test]
    fn both_sides_become_text_if_the_tests_name_one() {
        for (message, expected) in [
            (
                "got: [Value([122])], expected: [Value([121])] from [1, 2]",
                r#"got: [Value(b"z")], expected: [Value(b"y")] from [1, 2]"#,
            ),
            (
                "[97, 32, 34, 98] [] [121, 0] [121",
                r#"b"a \"b" [] [121, 0] [121"#,
            ),
        ] {
            assert_eq!(show_as_text(message, &exercise("Vec<u8>")), expected);
        }
    }

    #[test]
    fn lists_that_may_be_numbers_stay_as_they_are() {
        for (message, field) in [
            ("got: [122]", "Vec<u8>"),
            ("got: [100]", "Vec<u8>"),
            ("got: [121]", "Vec<u64>"),
        ] {
            assert_eq!(show_as_text(message, &exercise(field)), message);
        }
    }
}
