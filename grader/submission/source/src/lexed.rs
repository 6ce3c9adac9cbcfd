//! Locates the tokens of Rust source code, and the comments that `syn` discards.
//!
//! Comments are found in the gaps between tokens, so text inside a string is never taken for one.

use std::ops::Range;
use std::str::FromStr;

use proc_macro2::{Delimiter, TokenStream, TokenTree};

/// Rust source code, with the byte ranges of its tokens and comments.
#[derive(Debug, Clone)]
pub struct Lexed<'a> {
    text: &'a str,
    tokens: Vec<Token>,
    comments: Vec<Range<usize>>,
    line_starts: Vec<usize>,
}

/// A token. Unlike in `syn`, a doc comment is a single token.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Token {
    /// The token's byte range in the source.
    pub range: Range<usize>,
    /// What sort of token it is.
    pub kind: TokenKind,
}

/// A coarse classification of tokens.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TokenKind {
    /// An identifier or keyword.
    Word,
    /// A literal.
    Literal,
    /// Punctuation, delimiters included.
    Punctuation,
    /// A doc comment.
    Doc,
}

impl<'a> Lexed<'a> {
    /// Splits `text` into tokens and comments.
    ///
    /// Panics if `text` does not consist of valid Rust tokens. Parse it first to rule that out.
    pub fn new(text: &'a str) -> Self {
        let stream = TokenStream::from_str(text).expect("the text was parsed before");
        let mut tokens = Vec::new();
        flatten(stream, text, &mut tokens);
        let comments = comments_between(text, &tokens);
        let line_starts = std::iter::once(0)
            .chain(text.match_indices('\n').map(|(at, _)| at + 1))
            .collect();
        Self {
            text,
            tokens,
            comments,
            line_starts,
        }
    }

    /// Returns the source code.
    pub fn text(&self) -> &'a str {
        self.text
    }

    /// All tokens in order.
    pub fn tokens(&self) -> &[Token] {
        &self.tokens
    }

    /// The tokens that lie inside `range`.
    pub fn tokens_in(&self, range: &Range<usize>) -> &[Token] {
        let from = self
            .tokens
            .partition_point(|token| token.range.start < range.start);
        let to = self
            .tokens
            .partition_point(|token| token.range.end <= range.end);
        &self.tokens[from..to.max(from)]
    }

    /// The tokens that start at or after `offset`.
    pub fn tokens_from(&self, offset: usize) -> impl Iterator<Item = &Token> {
        let from = self
            .tokens
            .partition_point(|token| token.range.start < offset);
        self.tokens[from..].iter()
    }

    /// The comments that are not documentation, in order, delimiters included.
    pub fn comments(&self) -> &[Range<usize>] {
        &self.comments
    }

    /// The line of the byte at `offset`, counted from 1.
    pub fn line(&self, offset: usize) -> usize {
        self.line_starts.partition_point(|start| *start <= offset)
    }

    /// Returns the start of the line that contains `offset`.
    pub fn line_start(&self, offset: usize) -> usize {
        self.line_starts[self.line(offset) - 1]
    }

    /// Returns the end of the line that contains `offset`, before the line break.
    pub fn line_end(&self, offset: usize) -> usize {
        self.text[offset..]
            .find('\n')
            .map_or(self.text.len(), |length| offset + length)
    }

    /// Returns the start of the first token at or after `offset`.
    pub fn next_token(&self, offset: usize) -> Option<usize> {
        self.tokens_from(offset)
            .next()
            .map(|token| token.range.start)
    }

    /// Returns the last token that ends at or before `offset`, skipping doc comments.
    pub fn code_before(&self, offset: usize) -> Option<&Token> {
        let end = self
            .tokens
            .partition_point(|token| token.range.end <= offset);
        self.tokens[..end]
            .iter()
            .rev()
            .find(|token| token.kind != TokenKind::Doc)
    }
}

fn flatten(stream: TokenStream, text: &str, tokens: &mut Vec<Token>) {
    for tree in stream {
        let (span, kind) = match tree {
            TokenTree::Ident(word) => (word.span(), TokenKind::Word),
            TokenTree::Literal(literal) => (literal.span(), TokenKind::Literal),
            TokenTree::Punct(punct) => (punct.span(), TokenKind::Punctuation),
            TokenTree::Group(group) if group.delimiter() == Delimiter::None => {
                flatten(group.stream(), text, tokens);
                continue;
            }
            TokenTree::Group(group) => {
                let open = group.span_open().byte_range();
                push(open, TokenKind::Punctuation, text, tokens);
                flatten(group.stream(), text, tokens);
                (group.span_close(), TokenKind::Punctuation)
            }
        };
        push(span.byte_range(), kind, text, tokens);
    }
}

/// Adds a token. The lexer expands a doc comment into several overlapping tokens, of which we keep
/// only the first.
fn push(range: Range<usize>, kind: TokenKind, text: &str, tokens: &mut Vec<Token>) {
    let inside_doc = tokens
        .last()
        .is_some_and(|last| last.kind == TokenKind::Doc && range.start < last.range.end);
    if inside_doc {
        return;
    }
    let slice = &text[range.clone()];
    let doc = slice.starts_with("//") || slice.starts_with("/*");
    tokens.push(Token {
        range,
        kind: if doc { TokenKind::Doc } else { kind },
    });
}

fn comments_between(text: &str, tokens: &[Token]) -> Vec<Range<usize>> {
    let mut comments = Vec::new();
    let mut from = 0;
    for token in tokens {
        comments_in(text, from..token.range.start, &mut comments);
        from = token.range.end;
    }
    comments_in(text, from..text.len(), &mut comments);
    comments
}

/// Collects the comments in the gap between two tokens.
fn comments_in(text: &str, gap: Range<usize>, comments: &mut Vec<Range<usize>>) {
    let mut at = gap.start;
    while let Some(offset) = text.get(at..gap.end).and_then(|rest| rest.find('/')) {
        let start = at + offset;
        let rest = &text[start..gap.end];
        let length = if rest.starts_with("/*") {
            block_comment_length(rest)
        } else {
            rest.find('\n').unwrap_or(rest.len())
        };
        comments.push(start..start + length);
        at = start + length;
    }
}

/// Returns the length of the block comment that `text` begins with, including nested ones.
fn block_comment_length(text: &str) -> usize {
    let mut depth = 0_usize;
    let mut at = 0;
    while at < text.len() {
        if text[at..].starts_with("/*") {
            depth += 1;
            at += 2;
        } else if text[at..].starts_with("*/") {
            depth -= 1;
            at += 2;
            if depth == 0 {
                return at;
            }
        } else {
            at += text[at..].chars().next().map_or(1, char::len_utf8);
        }
    }
    text.len()
}

#[cfg(test)]
mod tests {
    use super::{Lexed, TokenKind};

    fn check(text: &str, tokens: &[&str], comments: &[&str]) {
        let lexed = Lexed::new(text);
        let found = lexed.tokens().iter().map(|it| &text[it.range.clone()]);
        assert_eq!(found.collect::<Vec<_>>(), tokens);
        let found = lexed.comments().iter().map(|range| &text[range.clone()]);
        assert_eq!(found.collect::<Vec<_>>(), comments);
    }

    #[test]
    fn comments_are_found_between_tokens_only() {
        check(
            "let s = \"// no\"; // yes\n/* a /* b */ c */ x",
            &["let", "s", "=", "\"// no\"", ";", "x"],
            &["// yes", "/* a /* b */ c */"],
        );
    }

    #[test]
    fn a_doc_comment_is_one_token_and_no_comment() {
        check(
            "/// é doc\nfn f() {}",
            &["/// é doc", "fn", "f", "(", ")", "{", "}"],
            &[],
        );
        assert_eq!(Lexed::new("//! d\n").tokens()[0].kind, TokenKind::Doc);
    }

    #[test]
    fn lines_are_counted_from_one() {
        let lexed = Lexed::new("a\nb\n");
        assert_eq!(
            (lexed.line(0), lexed.line(2), lexed.line_start(2)),
            (1, 2, 2)
        );
        assert_eq!(lexed.line_end(2), 3);
    }
}
