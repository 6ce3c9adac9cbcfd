//! Detects whether two versions of a file differ only in comments.

use std::str::FromStr;

use proc_macro2::{TokenStream, TokenTree};

/// The only comment that has a meaning in a contract. It says that a struct may have more fields.
const PRIVATE_FIELDS: &str = "/* private";

/// Whether two Rust texts are the same apart from comments, doc comments and white space.
pub fn is_same_code(one: &str, other: &str) -> bool {
    code_tokens(one).is_some_and(|tokens| Some(tokens) == code_tokens(other))
}

/// Returns the tokens without doc comments, or `None` if the text cannot be tokenised.
fn code_tokens(text: &str) -> Option<Vec<String>> {
    let text = text.replace(PRIVATE_FIELDS, "private_fields /*");
    let mut words: Vec<String> = Vec::new();
    let mut open_groups = vec![TokenStream::from_str(&text).ok()?.into_iter()];
    while let Some(level) = open_groups.last_mut() {
        match level.next() {
            Some(TokenTree::Group(group)) => {
                // A doc comment arrives as `#[doc = …]` or `#![doc = …]`, so its `#` is one of the
                // last two words.
                let distance_to_hash = words.iter().rev().take(2).position(|word| word == "#");
                match distance_to_hash {
                    Some(distance) if is_doc_attribute(group.stream()) => {
                        words.truncate(words.len() - distance - 1);
                    }
                    _ => {
                        words.push(format!("open {:?}", group.delimiter()));
                        open_groups.push(group.stream().into_iter());
                    }
                }
            }
            Some(token) => words.push(token.to_string()),
            None => {
                words.push("close group".to_owned());
                open_groups.pop();
            }
        }
    }
    Some(words)
}

fn is_doc_attribute(inside: TokenStream) -> bool {
    matches!(inside.into_iter().next(), Some(TokenTree::Ident(name)) if name == "doc")
}

#[cfg(test)]
mod tests {
    use super::is_same_code;

    #[test]
    fn only_comments_and_white_space_do_not_count() {
        let text = "#[derive(Debug)] pub struct A { pub b: u8 } const C: &str = \"// d\";";
        for (from, to, expected) in [
            ("pub b", "\n/// Doc.\n// Remark.\npub  b", true),
            ("#[derive", "//! Module.\n/** Doc. */ #[derive", true),
            ("u8", "u16", false),
            ("Debug", "Clone", false),
            ("// d", "// e", false),
            ("u8", "u8 /* private fields */", false),
            ("}", "", false),
        ] {
            let changed = text.replace(from, to);
            assert_eq!(is_same_code(text, &changed), expected, "{changed}");
        }
    }
}
