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
    pub(super) at: usize,
    pub(super) end: End,
    /// Whether the path is part of a `use` declaration.
    pub(super) imported: bool,
    /// The name after `as` in a `use` declaration, and the index of its token.
    pub(super) renamed: Option<(String, usize)>,
    /// The index of the first token after the path.
    pub(super) after: usize,
}

impl Path {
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
    pub(super) fn binds(&self) -> Option<&str> {
        match (&self.renamed, self.end) {
            (Some((name, _)), _) => Some(name),
            (None, End::Name) => self.segments.last().map(String::as_str),
            _ => None,
        }
    }
}

/// All paths in `leaves`, in order.
pub(super) fn all(leaves: &TokenList) -> Vec<Path> {
    let mut paths = Vec::new();
    let mut index = 0;
    while index < leaves.len() {
        if leaves.is_keyword(index, "use") && !leaves.is_punct(index + 1, '<') {
            index = tree(leaves, index + 1, &[], true, &mut paths).max(index + 1);
        } else if begins_path(leaves, index) {
            index = tree(leaves, index, &[], false, &mut paths).max(index + 1);
        } else {
            index += 1;
        }
    }
    paths
}

/// Whether a path starts at `index`, which must hold a word that is not a field or method name.
fn begins_path(leaves: &TokenList, index: usize) -> bool {
    leaves.word(index).is_some()
        && !matches!(leaves.before(index), Some(Token::Punct('.')) if !after_range(leaves, index))
}

/// Whether the dot before `index` is part of `..`, which can be followed by a path.
fn after_range(leaves: &TokenList, index: usize) -> bool {
    index >= 2 && leaves.is_punct(index - 2, '.')
}

/// Reads the path or `use` tree at `index` into `paths`, prepending `prefix`. Returns the index of
/// the first token after it.
fn tree(
    leaves: &TokenList,
    mut index: usize,
    prefix: &[String],
    imported: bool,
    paths: &mut Vec<Path>,
) -> usize {
    let mut segments = prefix.to_vec();
    if index >= leaves.len() {
        return index;
    }
    let mut at = index;
    if leaves.is_separator(index) {
        index += 2;
    }
    loop {
        if leaves.is_punct(index, '$') && leaves.word(index + 1) == Some("crate") {
            index += 1;
        }
        if let Some(word) = leaves.word(index) {
            if segments.len() == prefix.len() {
                at = index;
            }
            segments.push(word.to_owned());
            index += 1;
            if continues_at(leaves, index) {
                index += 2;
                continue;
            }
            return name(
                leaves,
                index,
                Read {
                    segments,
                    at,
                    imported,
                },
                paths,
            );
        }
        let read = Read {
            segments,
            at,
            imported,
        };
        return if leaves.is_punct(index, '*') {
            paths.push(read.path(End::Glob, index + 1));
            index + 1
        } else if leaves.is_punct(index, '$') {
            paths.push(read.path(End::Variable, index + 1));
            index + 1
        } else if leaves.opens(index, Delimiter::Brace) {
            group(leaves, index, &read, paths)
        } else {
            index
        };
    }
}

/// Whether the path continues at `index`. A turbofish (`::<`) ends it.
fn continues_at(leaves: &TokenList, index: usize) -> bool {
    leaves.is_separator(index) && !leaves.is_punct(index + 2, '<')
}

struct Read {
    segments: Vec<String>,
    at: usize,
    imported: bool,
}

impl Read {
    fn path(self, end: End, after: usize) -> Path {
        let Self {
            mut segments,
            at,
            imported,
        } = self;
        // `use std::{self}` imports `std`.
        if segments.len() > 1 && segments.last().is_some_and(|last| last == "self") {
            segments.pop();
        }
        Path {
            segments,
            at,
            end,
            imported,
            renamed: None,
            after,
        }
    }
}

fn name(leaves: &TokenList, index: usize, read: Read, paths: &mut Vec<Path>) -> usize {
    let imported = read.imported;
    let mut path = read.path(End::Name, index);
    if imported && leaves.is_keyword(index, "as") {
        if let Some(name) = leaves.word(index + 1) {
            path.renamed = Some((name.to_owned(), index + 1));
        }
        path.after = index + 2;
    }
    let after = path.after;
    paths.push(path);
    after
}

fn group(leaves: &TokenList, open: usize, read: &Read, paths: &mut Vec<Path>) -> usize {
    let close = leaves.closing(open).unwrap_or(open);
    let mut index = open + 1;
    while index < close {
        if leaves.is_punct(index, ',') {
            index += 1;
            continue;
        }
        index = tree(leaves, index, &read.segments, read.imported, paths).max(index + 1);
    }
    close + 1
}
