//! Estimates how deeply code is nested from its tokens alone, so that the parser cannot overflow
//! the stack.
//!
//! The parser recurses once for each level of nesting, and so does any code that visits, clones or
//! drops the syntax tree. Brackets are not the only way to nest: `!!!!x`, `a + b + c`, `a.b().c()`,
//! `if … else if …`, `A<B<C>>` and `|a| |b| c` all add a level with each repetition.
//!
//! We therefore count every token that could open a level. The count resets at a token that must
//! close all of those levels: a `;`, a match arm's `=>`, or the start of a new statement or item
//! after a block. The estimate may be too high, but it is never too low.

use std::str::FromStr;

use proc_macro2::token_stream::IntoIter;
use proc_macro2::{Delimiter, LexError, Spacing, Span, TokenStream, TokenTree};

/// The maximum nesting depth that we parse. Ordinary code stays below a tenth of it.
pub const DEEPEST: usize = 3_000;

/// The number of levels charged for a nested module, or for each segment before a branching path
/// such as `a::{b, c}`. These cost more because each item inside is often stored with its full
/// path.
const BRANCH_COST: usize = 150;

/// The keywords that can be followed by an operand, and so can be chained or can connect blocks.
const OPERATORS: [&str; 31] = [
    "as", "async", "become", "box", "break", "const", "continue", "do", "dyn", "else", "extern",
    "fn", "for", "if", "impl", "in", "let", "loop", "match", "move", "mut", "raw", "ref", "return",
    "static", "try", "typeof", "unsafe", "where", "while", "yield",
];

/// The keywords that continue an expression after a block. Any other word starts a new statement or
/// item.
const CONTINUATIONS: [&str; 3] = ["as", "else", "in"];

/// The reason why [`tokenise`] refused a text.
#[derive(Debug)]
pub(super) enum TokeniseError {
    Invalid(LexError),
    /// The nesting first exceeds [`DEEPEST`] at this position.
    TooDeep(Span),
}

/// Tokenises `text`, and checks that the tokens are safe to parse.
pub(super) fn tokenise(text: &str) -> Result<TokenStream, TokeniseError> {
    let tokens = TokenStream::from_str(text).map_err(TokeniseError::Invalid)?;
    match first_too_deep(&tokens) {
        Some(place) => Err(TokeniseError::TooDeep(place)),
        None => Ok(tokens),
    }
}

/// Finds the line and column of the first bracket nested deeper than [`DEEPEST`], for a text with
/// invalid tokens. We cannot know where its strings and comments end, so their brackets count too.
pub(super) fn first_bracket_too_deep(text: &str) -> Option<(usize, usize)> {
    let mut depth = 0_usize;
    for (number, line) in (1..).zip(text.lines()) {
        for (column, character) in (1..).zip(line.chars()) {
            match character {
                '(' | '[' | '{' => depth += 1,
                ')' | ']' | '}' => depth = depth.saturating_sub(1),
                _ => {}
            }
            if depth > DEEPEST {
                return Some((number, column));
            }
        }
    }
    None
}

fn first_too_deep(tokens: &TokenStream) -> Option<Span> {
    // Use an explicit stack, since recursion could overflow on exactly the input that we look for.
    let mut open = vec![Level::new(tokens.clone(), 0)];
    while let Some(level) = open.last_mut() {
        let Some(token) = level.tokens.next() else {
            open.pop();
            continue;
        };
        let inner_depth = level.advance(&token);
        if level.depth.max(inner_depth) > DEEPEST {
            return Some(token.span());
        }
        if let TokenTree::Group(group) = token {
            open.push(Level::new(group.stream(), inner_depth));
        }
    }
    None
}

/// The kind of the previous token.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Previous {
    /// A token that expects an operand, or no token at all.
    Operator,
    Operand,
    /// A group in braces.
    Block,
}

/// The remaining tokens of a file or a bracketed group, and the nesting depth reached so far.
struct Level {
    tokens: IntoIter,
    /// The depth of the group itself.
    base_depth: usize,
    /// The depth of the next operand.
    depth: usize,
    /// The depth to return to after a comma: first for the group itself, then for each open `<`.
    after_comma: Vec<usize>,
    previous: Previous,
    /// The previous character, if it is joined to the next one, as the `=` in `=>` is.
    joined: Option<char>,
    /// Whether the previous token was the `#` of an attribute.
    after_hash: bool,
    /// Whether we have seen `mod` but not yet its block.
    after_mod: bool,
    /// The number of `::` in the current path. `after_separator` says whether the previous token
    /// was one.
    separators: usize,
    after_separator: bool,
}

impl Level {
    fn new(tokens: TokenStream, base_depth: usize) -> Self {
        Self {
            tokens: tokens.into_iter(),
            base_depth,
            depth: base_depth,
            after_comma: vec![base_depth],
            previous: Previous::Operator,
            joined: None,
            after_hash: false,
            after_mod: false,
            separators: 0,
            after_separator: false,
        }
    }

    /// Updates the depth for `token`. If the token is a group, the result is the depth inside it.
    fn advance(&mut self, token: &TokenTree) -> usize {
        let joined = self.joined.take();
        let after_separator = std::mem::take(&mut self.after_separator);
        match token {
            TokenTree::Ident(word) => self.count_word(&word.to_string(), joined == Some('\'')),
            TokenTree::Literal(_) => self.previous = Previous::Operand,
            TokenTree::Punct(punct) => {
                self.count_punctuation(punct.as_char(), joined);
                self.joined = (punct.spacing() == Spacing::Joint).then_some(punct.as_char());
            }
            TokenTree::Group(_) if std::mem::take(&mut self.after_hash) => {}
            TokenTree::Group(group) if group.delimiter() == Delimiter::Brace => {
                let path = if after_separator { self.separators } else { 0 };
                let branches = path + usize::from(std::mem::take(&mut self.after_mod));
                self.previous = Previous::Block;
                return self.depth + 1 + branches * BRANCH_COST;
            }
            TokenTree::Group(_) => {
                // After an operand, this group is a call or an index, which adds a level.
                self.depth += usize::from(self.previous != Previous::Operator);
                self.previous = Previous::Operand;
            }
        }
        self.depth + 1
    }

    fn count_word(&mut self, word: &str, is_lifetime: bool) {
        self.after_hash = false;
        if self.previous == Previous::Block && !CONTINUATIONS.contains(&word) {
            self.reset_depth();
        }
        self.after_mod |= word == "mod";
        if OPERATORS.contains(&word) {
            self.depth += 1;
            self.previous = Previous::Operator;
        } else if !is_lifetime {
            self.previous = Previous::Operand;
        }
    }

    fn count_punctuation(&mut self, character: char, joined: Option<char>) {
        if character != ':' {
            self.separators = 0;
        }
        match (joined, character) {
            (_, ';') | (Some('='), '>') => self.reset_depth(),
            (_, ',') => {
                self.depth = self.after_comma.last().copied().unwrap_or(self.base_depth);
                self.previous = Previous::Operator;
            }
            (_, '#') => self.after_hash = true,
            // This is the `!` of an inner attribute.
            (_, '!') if self.after_hash => {}
            (_, '\'') => {
                if self.previous == Previous::Block {
                    self.reset_depth();
                }
                self.previous = Previous::Operator;
            }
            // This is the `->` before a return type.
            (Some('-'), '>') => self.previous = Previous::Operator,
            // A `::` adds a level, but a single colon does not.
            (Some(':'), ':') => {
                self.separators += 1;
                self.after_separator = true;
                self.count_operator(':');
            }
            (_, ':') => self.previous = Previous::Operator,
            (_, '?') if self.previous != Previous::Operator => {
                self.depth += 1;
                self.previous = Previous::Operand;
            }
            (_, character) => self.count_operator(character),
        }
        self.after_hash &= matches!(character, '#' | '!');
    }

    fn count_operator(&mut self, character: char) {
        self.depth += 1;
        match character {
            '<' => self.after_comma.push(self.depth),
            '>' if self.after_comma.len() > 1 => drop(self.after_comma.pop()),
            // This `|` starts a closure, and the commas between its parameters close no level.
            '|' if self.previous != Previous::Operand => {
                if let Some(after_comma) = self.after_comma.last_mut() {
                    *after_comma = self.depth;
                }
            }
            _ => {}
        }
        self.previous = Previous::Operator;
    }

    /// Resets the depth at the start of a new statement, item or match arm body.
    fn reset_depth(&mut self) {
        self.depth = self.base_depth;
        self.after_comma.truncate(1);
        self.after_comma[0] = self.base_depth;
        self.previous = Previous::Operator;
        self.after_mod = false;
    }
}

#[cfg(test)]
mod forms;
#[cfg(test)]
mod tests;
