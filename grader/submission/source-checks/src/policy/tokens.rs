//! Flattens a file's tokens into a list, so that rules can look ahead and back.

use proc_macro2::{Delimiter, Span, TokenStream, TokenTree};

/// A line and a column, both counted from 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Place {
    pub(super) line: usize,
    pub(super) column: usize,
}

impl Place {
    pub(super) fn start_of(span: Span) -> Self {
        let start = span.start();
        Self {
            line: start.line,
            column: start.column + 1,
        }
    }
}

/// One token. A bracketed group becomes an `Open`, its contents, and a `Close`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Token {
    /// An identifier or keyword. A raw identifier is stored without its `r#`.
    Word {
        text: String,
        raw: bool,
    },
    /// The name of a lifetime or label.
    Lifetime,
    Punct(char),
    Literal(String),
    /// An opening bracket, with the index of the matching closing bracket.
    Open(Delimiter, usize),
    Close,
}

/// A flat list of a file's tokens.
#[derive(Debug, Default)]
pub(super) struct TokenList {
    tokens: Vec<(Token, Span)>,
    /// If the tokens come from a string literal, its position, which is reported for all of them.
    place: Option<Place>,
}

impl TokenList {
    /// Tokenises `text`. The list is empty if that fails.
    pub(super) fn from_text(text: &str) -> Self {
        Self::from_stream(text.parse().unwrap_or_default())
    }

    /// Flattens the tokens of a file or a macro call.
    pub(super) fn from_stream(stream: TokenStream) -> Self {
        let mut list = Self::default();
        list.append(stream);
        list
    }

    /// Tokenises the code in a string literal. Every token is reported at `place`.
    pub(super) fn from_literal(text: &str, place: Place) -> Self {
        Self {
            place: Some(place),
            ..Self::from_text(text)
        }
    }

    fn append(&mut self, stream: TokenStream) {
        let mut after_quote = false;
        for tree in stream {
            let span = tree.span();
            let quoted = std::mem::take(&mut after_quote);
            let token = match tree {
                TokenTree::Ident(_) if quoted => Token::Lifetime,
                TokenTree::Ident(ident) => {
                    let written = ident.to_string();
                    Token::Word {
                        text: written.trim_start_matches("r#").to_owned(),
                        raw: written.starts_with("r#"),
                    }
                }
                TokenTree::Punct(punct) if punct.as_char() == '\'' => {
                    after_quote = true;
                    continue;
                }
                TokenTree::Punct(punct) => Token::Punct(punct.as_char()),
                TokenTree::Literal(literal) => Token::Literal(literal.to_string()),
                TokenTree::Group(group) => {
                    self.append_group(&group);
                    continue;
                }
            };
            self.tokens.push((token, span));
        }
    }

    fn append_group(&mut self, group: &proc_macro2::Group) {
        let open = self.tokens.len();
        self.tokens
            .push((Token::Open(group.delimiter(), 0), group.span_open()));
        self.append(group.stream());
        let close = self.tokens.len();
        self.tokens[open].0 = Token::Open(group.delimiter(), close);
        self.tokens.push((Token::Close, group.span_close()));
    }

    pub(super) fn len(&self) -> usize {
        self.tokens.len()
    }

    pub(super) fn get(&self, index: usize) -> Option<&Token> {
        self.tokens.get(index).map(|(token, _)| token)
    }

    pub(super) fn before(&self, index: usize) -> Option<&Token> {
        index.checked_sub(1).and_then(|index| self.get(index))
    }

    pub(super) fn place(&self, index: usize) -> Place {
        self.place
            .unwrap_or_else(|| Place::start_of(self.tokens[index].1))
    }

    /// The identifier or keyword at `index`.
    pub(super) fn word(&self, index: usize) -> Option<&str> {
        match self.get(index) {
            Some(Token::Word { text, .. }) => Some(text),
            _ => None,
        }
    }

    /// Whether `index` holds `keyword` as a keyword, not as `r#keyword`.
    pub(super) fn is_keyword(&self, index: usize, keyword: &str) -> bool {
        matches!(self.get(index), Some(Token::Word { text, raw: false }) if text == keyword)
    }

    pub(super) fn is_punct(&self, index: usize, punct: char) -> bool {
        self.get(index) == Some(&Token::Punct(punct))
    }

    /// Whether a `::` begins at `index`.
    pub(super) fn is_path_separator(&self, index: usize) -> bool {
        self.is_punct(index, ':') && self.is_punct(index + 1, ':')
    }

    /// Returns the index of the bracket that closes the one at `index`.
    pub(super) fn closing_index(&self, index: usize) -> Option<usize> {
        match self.get(index) {
            Some(Token::Open(_, close)) => Some(*close),
            _ => None,
        }
    }

    pub(super) fn opens(&self, index: usize, delimiter: Delimiter) -> bool {
        matches!(self.get(index), Some(Token::Open(found, _)) if *found == delimiter)
    }
}
