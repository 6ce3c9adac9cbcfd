//! Extracts the paths from a file's tokens, and flattens the trees in `use` declarations.

use proc_macro2::Delimiter;

use super::tokens::{Token, TokenList};

/// What follows the last segment of a path.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum End {
    /// Nothing follows, so the path ends in a name.
    Name,
    /// The path ends in `::*`.
    Glob,
    /// The path ends in `::$name`, which a macro fills in.
    Variable,
}

/// A path in the source code.
#[derive(Debug, Clone)]
pub(super) struct Path {
    /// The segments. There is at least one, unless the path starts with a macro variable.
    pub(super) segments: Vec<String>,
    /// The index of the path's first token, not counting a prefix shared in a `use` tree.
    pub(super) start_index: usize,
    pub(super) end: End,
    /// Whether the path is part of a `use` declaration.
    pub(super) imported: bool,
    pub(super) renamed: Option<Rename>,
    /// The index of the first token after the path.
    pub(super) next_index: usize,
}

/// The `as name` that follows a path in a `use` declaration.
#[derive(Debug, Clone)]
pub(super) struct Rename {
    pub(super) name: String,
    /// The index of the name's token.
    pub(super) index: usize,
}

impl Path {
    /// Records that the parser has reached the path's `end`.
    fn finish(&mut self, end: End, next_index: usize) {
        // `use std::{self}` imports `std`.
        if self.segments.len() > 1 {
            self.segments.pop_if(|last| last == "self");
        }
        self.end = end;
        self.next_index = next_index;
    }

    /// Formats the path as Rust code.
    pub(super) fn text(&self) -> String {
        let text = self.segments.join("::");
        match self.end {
            End::Name => text,
            End::Glob => format!("{text}::*"),
            End::Variable => format!("{text}::$…"),
        }
    }

    /// The name that an import brings into scope.
    pub(super) fn bound_name(&self) -> Option<&str> {
        match (&self.renamed, self.end) {
            (Some(rename), _) => Some(&rename.name),
            (None, End::Name) => self.segments.last().map(String::as_str),
            _ => None,
        }
    }
}

/// Returns all paths in `tokens`, in order. A single word counts as a path too.
pub(super) fn parse_paths(tokens: &TokenList) -> Vec<Path> {
    let mut paths = Vec::new();
    let mut index = 0;
    while index < tokens.len() {
        if tokens.is_keyword(index, "use") && !tokens.is_punct(index + 1, '<') {
            index = parse_tree(tokens, index + 1, &[], true, &mut paths).max(index + 1);
        } else if begins_path(tokens, index) {
            index = parse_tree(tokens, index, &[], false, &mut paths).max(index + 1);
        } else {
            index += 1;
        }
    }
    paths
}

/// Whether a path starts at `index`, which must hold a word that is not a field or method name.
fn begins_path(tokens: &TokenList, index: usize) -> bool {
    let follows_dot = tokens.before(index) == Some(&Token::Punct('.'));
    tokens.word(index).is_some() && (!follows_dot || follows_range_operator(tokens, index))
}

/// Whether the dot before `index` is part of `..`, which can be followed by a path.
fn follows_range_operator(tokens: &TokenList, index: usize) -> bool {
    index >= 2 && tokens.is_punct(index - 2, '.')
}

/// Reads the path or `use` tree at `index` into `paths`, prepending `prefix`. Returns the index of
/// the first token after it.
fn parse_tree(
    tokens: &TokenList,
    mut index: usize,
    prefix: &[String],
    imported: bool,
    paths: &mut Vec<Path>,
) -> usize {
    if index >= tokens.len() {
        return index;
    }
    let mut path = Path {
        segments: prefix.to_vec(),
        start_index: index,
        end: End::Name,
        imported,
        renamed: None,
        next_index: index,
    };
    if tokens.is_path_separator(index) {
        index += 2;
    }

    loop {
        if tokens.is_punct(index, '$') && tokens.word(index + 1) == Some("crate") {
            index += 1;
        }
        let Some(word) = tokens.word(index) else {
            break;
        };
        if path.segments.len() == prefix.len() {
            path.start_index = index;
        }
        path.segments.push(word.to_owned());
        index += 1;
        if !continues_at(tokens, index) {
            path.finish(End::Name, index);
            parse_rename(tokens, &mut path);
            let next_index = path.next_index;
            paths.push(path);
            return next_index;
        }
        index += 2;
    }

    // The path ends in something other than a name.
    if tokens.is_punct(index, '*') {
        path.finish(End::Glob, index + 1);
    } else if tokens.is_punct(index, '$') {
        path.finish(End::Variable, index + 1);
    } else if tokens.opens(index, Delimiter::Brace) {
        return parse_group(tokens, index, &path, paths);
    } else {
        return index;
    }
    paths.push(path);
    index + 1
}

/// Whether the path continues at `index`. A turbofish (`::<`) ends it.
fn continues_at(tokens: &TokenList, index: usize) -> bool {
    tokens.is_path_separator(index) && !tokens.is_punct(index + 2, '<')
}

/// Extends an imported `path` with the `as name` that follows it, if there is one.
fn parse_rename(tokens: &TokenList, path: &mut Path) {
    if path.imported && tokens.is_keyword(path.next_index, "as") {
        let index = path.next_index + 1;
        path.renamed = tokens.word(index).map(|name| Rename {
            name: name.to_owned(),
            index,
        });
        path.next_index = index + 1;
    }
}

/// Reads each tree in the braces that start at index `open` into `paths`. Returns the index of the
/// first token after the braces.
fn parse_group(tokens: &TokenList, open: usize, prefix: &Path, paths: &mut Vec<Path>) -> usize {
    let close = tokens.closing_index(open).unwrap_or(open);
    let mut index = open + 1;
    while index < close {
        if tokens.is_punct(index, ',') {
            index += 1;
            continue;
        }
        index = parse_tree(tokens, index, &prefix.segments, prefix.imported, paths).max(index + 1);
    }
    close + 1
}
