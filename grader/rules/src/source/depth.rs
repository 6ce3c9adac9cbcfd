//! How deeply a text is nested, told from its tokens before any parser sees it.
//!
//! A parser goes one call deeper for each level of a text, and so does everything that visits,
//! clones or drops its syntax. Brackets are only one form: `!!!!x`, `a + b + c`, `a.b().c()`,
//! `if … else if …`, `A<B<C>>` and `|a| |b| c` make one level with each link. So every token that
//! can open a level counts as one, until something ends all that it could have opened: a `;`, a
//! match arm's `=>`, or a block with a new statement or item behind it. What is counted may be more
//! than there is, and is never less.

use std::str::FromStr;

use proc_macro2::token_stream::IntoIter;
use proc_macro2::{Delimiter, LexError, Spacing, Span, TokenStream, TokenTree};

/// The deepest text that is parsed. People stay below a tenth of it.
pub const DEEPEST: usize = 3_000;

/// How many levels a module in a module counts, or a segment of a path that branches as in
/// `a::{b, c}`: what is below is often told with the whole path to it.
const BRANCHING: usize = 150;

/// The words after which an operand follows, so that they can stand in a row or between blocks.
const OPERATORS: [&str; 31] = [
    "as", "async", "become", "box", "break", "const", "continue", "do", "dyn", "else", "extern",
    "fn", "for", "if", "impl", "in", "let", "loop", "match", "move", "mut", "raw", "ref", "return",
    "static", "try", "typeof", "unsafe", "where", "while", "yield",
];

/// The words that go on with what a block stands in, where any other begins something new.
const GO_ON: [&str; 3] = ["as", "else", "in"];

/// The tokens of a text that is no deeper than [`DEEPEST`], or the first place that is.
pub(super) fn tokens(text: &str) -> Result<Result<TokenStream, Span>, LexError> {
    let tokens = TokenStream::from_str(text)?;
    Ok(match first_too_deep(&tokens) {
        Some(place) => Err(place),
        None => Ok(tokens),
    })
}

/// The line and column of the first bracket that lies deeper than [`DEEPEST`], in a text that has no [`tokens`]. There is no
/// telling where its strings and comments end, so their brackets count too.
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
    // Not a recursion, for the reason that this module is there.
    let mut open = vec![Level::new(tokens.clone(), 0)];
    while let Some(level) = open.last_mut() {
        let Some(token) = level.tokens.next() else {
            open.pop();
            continue;
        };
        let inside = level.take(&token);
        if level.depth.max(inside) > DEEPEST {
            return Some(token.span());
        }
        if let TokenTree::Group(group) = token {
            open.push(Level::new(group.stream(), inside));
        }
    }
    None
}

/// What stands before a token.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Before {
    /// Something that wants an operand, or nothing.
    Operator,
    /// An operand.
    Operand,
    /// A group in braces.
    Block,
}

/// The tokens of a text, or of a group in it, and how deep they are so far.
struct Level {
    tokens: IntoIter,
    /// How deep the whole of it lies.
    bottom: usize,
    /// How deep the next operand lies.
    depth: usize,
    /// How deep what follows a comma lies: in each `<` that is open, the outermost first.
    after_comma: Vec<usize>,
    before: Before,
    /// The character before, if it is joined to the next one.
    joined: Option<char>,
    /// Whether a `#` stands before, which begins an attribute.
    attribute: bool,
    /// Whether `mod` stands before, and its block is still to come.
    module: bool,
    /// How many `::` the path before has, and whether the last one is all that stands since.
    separators: usize,
    after_separator: bool,
}

impl Level {
    fn new(tokens: TokenStream, bottom: usize) -> Self {
        Self {
            tokens: tokens.into_iter(),
            bottom,
            depth: bottom,
            after_comma: vec![bottom],
            before: Before::Operator,
            joined: None,
            attribute: false,
            module: false,
            separators: 0,
            after_separator: false,
        }
    }

    /// Counts a token. Returns how deep it is inside, if it is a group.
    fn take(&mut self, token: &TokenTree) -> usize {
        let joined = self.joined.take();
        let after_separator = std::mem::take(&mut self.after_separator);
        match token {
            TokenTree::Ident(word) => self.word(&word.to_string(), joined == Some('\'')),
            TokenTree::Literal(_) => self.before = Before::Operand,
            TokenTree::Punct(punct) => {
                self.punctuation(punct.as_char(), joined);
                self.joined = (punct.spacing() == Spacing::Joint).then_some(punct.as_char());
            }
            TokenTree::Group(_) if std::mem::take(&mut self.attribute) => {}
            TokenTree::Group(group) if group.delimiter() == Delimiter::Brace => {
                let path = if after_separator { self.separators } else { 0 };
                let branches = path + usize::from(std::mem::take(&mut self.module));
                self.before = Before::Block;
                return self.depth + 1 + branches * BRANCHING;
            }
            TokenTree::Group(_) => {
                // A call, or an index, of all that stands before.
                self.depth += usize::from(self.before != Before::Operator);
                self.before = Before::Operand;
            }
        }
        self.depth + 1
    }

    fn word(&mut self, word: &str, is_lifetime: bool) {
        self.attribute = false;
        if self.before == Before::Block && !GO_ON.contains(&word) {
            self.begin_anew();
        }
        self.module |= word == "mod";
        if OPERATORS.contains(&word) {
            self.depth += 1;
            self.before = Before::Operator;
        } else if !is_lifetime {
            self.before = Before::Operand;
        }
    }

    fn punctuation(&mut self, character: char, joined: Option<char>) {
        if character != ':' {
            self.separators = 0;
        }
        match (joined, character) {
            (_, ';') | (Some('='), '>') => self.begin_anew(),
            (_, ',') => {
                self.depth = self.after_comma.last().copied().unwrap_or(self.bottom);
                self.before = Before::Operator;
            }
            (_, '#') => self.attribute = true,
            // An inner attribute.
            (_, '!') if self.attribute => {}
            (_, '\'') => {
                if self.before == Before::Block {
                    self.begin_anew();
                }
                self.before = Before::Operator;
            }
            // The arrow before a result.
            (Some('-'), '>') => self.before = Before::Operator,
            // Only paths nest by colons, and theirs are two.
            (Some(':'), ':') => {
                self.separators += 1;
                self.after_separator = true;
                self.operator(':');
            }
            (_, ':') => self.before = Before::Operator,
            (_, '?') if self.before != Before::Operator => {
                self.depth += 1;
                self.before = Before::Operand;
            }
            (_, character) => self.operator(character),
        }
        self.attribute &= matches!(character, '#' | '!');
    }

    fn operator(&mut self, character: char) {
        self.depth += 1;
        match character {
            '<' => self.after_comma.push(self.depth),
            '>' if self.after_comma.len() > 1 => drop(self.after_comma.pop()),
            // It begins a closure, whose commas end nothing.
            '|' if self.before != Before::Operand => {
                if let Some(after_comma) = self.after_comma.last_mut() {
                    *after_comma = self.depth;
                }
            }
            _ => {}
        }
        self.before = Before::Operator;
    }

    /// Nothing that stands before goes on.
    fn begin_anew(&mut self) {
        self.depth = self.bottom;
        self.after_comma.truncate(1);
        self.after_comma[0] = self.bottom;
        self.before = Before::Operator;
        self.module = false;
    }
}

#[cfg(test)]
pub(crate) mod tests;
