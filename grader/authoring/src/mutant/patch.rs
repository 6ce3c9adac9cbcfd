//! The diff of a mutant: how it is read, and how it is applied to the reference.

use std::borrow::Cow;
use std::collections::BTreeMap;

use diffy::patch_set::{FileOperation, ParseOptions, PatchKind, PatchSet};
use diffy::{Line, Patch};
use similar::{Algorithm, DiffOp, capture_diff_slices};

use rules::source::{Edit, SourceTree};

use super::changes::Change;
use super::header::{Fault, starts_diff};

/// A hunk that does not fit the reference.
#[derive(Debug)]
pub(super) struct Rejected {
    /// The line of the patch, counted from 1.
    pub(super) line: usize,
    /// Which hunk of which file.
    pub(super) hunk: String,
    pub(super) message: String,
}

/// What one file of a patch asks for.
struct FilePatch<'a> {
    path: String,
    patch: Patch<'a, str>,
}

/// Checks that the text of a patch holds a diff that changes files and can be read.
///
/// # Errors
///
/// What is wrong with it.
pub(super) fn check(text: &str) -> Result<(), Fault> {
    let start = text.lines().position(starts_diff);
    let refused = |message: String| {
        Fault {
        line: start.unwrap_or(0) + 1,
        message,
        remedy: "make the mistake in the reference, then run `cargo xtask mutants EXERCISE --record NAME` to write the patch"
            .to_owned(),
    }
    };
    if start.is_none() {
        return Err(refused("the patch has no diff".to_owned()));
    }
    match parse(text) {
        Ok(files) if files.iter().all(|file| file.patch.hunks().is_empty()) => {
            Err(refused("the diff changes nothing".to_owned()))
        }
        Ok(_) => Ok(()),
        Err(message) => Err(refused(message)),
    }
}

fn parse(text: &str) -> Result<Vec<FilePatch<'_>>, String> {
    let mut files = Vec::new();
    for file in PatchSet::parse(diff_of(text), ParseOptions::unidiff()) {
        let file = file.map_err(|error| format!("the diff cannot be read: {error}"))?;
        let path = match file.operation() {
            FileOperation::Modify { original, .. } => path_in_crate(original),
            FileOperation::Create(path)
            | FileOperation::Delete(path)
            | FileOperation::Rename { from: path, .. }
            | FileOperation::Copy { from: path, .. } => {
                return Err(format!(
                    "the diff adds, removes or renames `{path}`, but a mutant may only change existing files of the reference"
                ));
            }
        };
        match file.into_patch() {
            PatchKind::Text(patch) => files.push(FilePatch { path, patch }),
            PatchKind::Binary(_) => return Err(format!("the diff of `{path}` is binary")),
        }
    }
    Ok(files)
}

/// The text without the header, in which anything may stand.
fn diff_of(text: &str) -> &str {
    let lines = text.split_inclusive('\n');
    let header = lines.take_while(|line| !starts_diff(line));
    &text[header.map(str::len).sum()..]
}

/// The path below the exercise's folder: also of a diff that was made at the checkout's root.
fn path_in_crate(path: &str) -> String {
    match path.rfind("/src/") {
        Some(at) => path[at + 1..].to_owned(),
        None => path.trim_start_matches("a/").to_owned(),
    }
}

/// The changes that a patch makes in `reference`, wherever the lines stand now.
///
/// # Errors
///
/// Every hunk that has no place, or more than one.
pub(super) fn changes(text: &str, reference: &SourceTree) -> Result<Vec<Change>, Vec<Rejected>> {
    let files = parse(text).expect("it was checked when it was read");
    let mut changes = Vec::new();
    let mut rejected = Vec::new();
    for file in &files {
        let made = changes_of_file(file, reference)
            .or_else(|why| changes_with_less_context(file, reference).ok_or(why));
        match made {
            Ok(made) => changes.extend(made),
            Err(why) => rejected.extend(why.into_iter().map(|(hunk, message)| Rejected {
                line: line_of_hunk(text, file, hunk),
                hunk: format!("hunk {} of {}", hunk + 1, file.path),
                message,
            })),
        }
    }
    match rejected.is_empty() {
        true => Ok(changes),
        false => Err(rejected),
    }
}

/// The changes that the patch of one file makes, or why some of its hunks make none.
fn changes_of_file(
    file: &FilePatch<'_>,
    reference: &SourceTree,
) -> Result<Vec<Change>, Vec<(usize, String)>> {
    let (path, before) = home(file, reference)?;
    // Each hunk has a place of its own, so only an overlap can be wrong.
    let after = diffy::apply(before, &file.patch).map_err(|error| vec![(0, error.to_string())])?;
    let change = |edit| Change {
        path: path.to_owned(),
        edit,
    };
    Ok(edits(before, &after).map(change).collect())
}

/// As [`changes_of_file`], where lines beside the changed ones are no longer the same.
fn changes_with_less_context(file: &FilePatch<'_>, reference: &SourceTree) -> Option<Vec<Change>> {
    let text = without_lost_context(file, reference)?;
    let files = parse(&text).ok()?;
    changes_of_file(files.first()?, reference).ok()
}

/// The patch without the context at the edges of its hunks that the reference no longer has: most often
/// a comment that was reworded. None if it has lost other lines.
fn without_lost_context(file: &FilePatch<'_>, reference: &SourceTree) -> Option<String> {
    let text = &reference.file(&file.path)?.text;
    let has = |line: &Line<'_, str>| match line {
        Line::Context(line) => text.contains(line),
        _ => true,
    };
    let is_change = |line: &Line<'_, str>| !matches!(line, Line::Context(_));
    let mut patch = format!("--- a/{0}\n+++ b/{0}\n", file.path);
    for hunk in file.patch.hunks() {
        let lines = hunk.lines();
        let first = lines.iter().position(is_change)?;
        let last = lines.iter().rposition(is_change)?;
        let from = lines[..first].iter().rposition(|line| !has(line));
        let from = from.map_or(0, |lost| lost + 1);
        let to = lines[last..].iter().position(|line| !has(line));
        let to = to.map_or(lines.len(), |lost| last + lost);
        let kept = &lines[from..to];
        let count =
            |skipped: fn(&Line<'_, str>) -> bool| kept.iter().filter(|line| !skipped(line)).count();
        let old = count(|line| matches!(line, Line::Insert(_)));
        let new = count(|line| matches!(line, Line::Delete(_)));
        let start = hunk.old_range().start() + from;
        let moved = hunk.new_range().start() + from;
        patch.push_str(&format!("@@ -{start},{old} +{moved},{new} @@\n"));
        for line in kept {
            let (mark, line) = match line {
                Line::Context(line) => (' ', line),
                Line::Delete(line) => ('-', line),
                Line::Insert(line) => ('+', line),
            };
            patch.push(mark);
            patch.push_str(line);
        }
    }
    Some(patch)
}

/// The file of the reference that the patch fits: the one that it names, or the only other one, if
/// the lines have moved there. Otherwise why each hunk fits none.
fn home<'t>(
    file: &FilePatch<'_>,
    reference: &'t SourceTree,
) -> Result<(&'t str, &'t str), Vec<(usize, String)>> {
    let named = reference.file(&file.path);
    let why = match named {
        Some(named) => misplaced(&file.patch, &named.text),
        None => vec![(0, format!("the reference has no file `{}`", file.path))],
    };
    if let Some(named) = named.filter(|_| why.is_empty()) {
        return Ok((&named.path, &named.text));
    }
    let mut others = reference
        .files()
        .filter(|other| misplaced(&file.patch, &other.text).is_empty());
    match (others.next(), others.next()) {
        (Some(other), None) => Ok((&other.path, &other.text)),
        _ => Err(why),
    }
}

/// The hunks that do not fit `text` in exactly one place, each with the reason.
fn misplaced(patch: &Patch<'_, str>, text: &str) -> Vec<(usize, String)> {
    let lines: Vec<&str> = text.split_inclusive('\n').collect();
    let mut found = Vec::new();
    for (index, hunk) in patch.hunks().iter().enumerate() {
        let before: Vec<&str> = hunk.lines().iter().filter_map(before).collect();
        let is_at = |at: usize| lines[at..].starts_with(&before);
        let recorded = hunk.old_range().start().saturating_sub(1);
        if recorded <= lines.len() && is_at(recorded) {
            continue;
        }
        let places: Vec<usize> = (0..lines.len()).filter(|at| is_at(*at)).collect();
        match places[..] {
            [_] => {}
            [] => found.push((index, lost(&before, &lines))),
            _ => {
                let places: Vec<String> = places.iter().map(|at| (at + 1).to_string()).collect();
                let places = places.join(" and ");
                found.push((
                    index,
                    format!("its lines have moved, and now match at lines {places}"),
                ));
            }
        }
    }
    found
}

/// The reference's side of a line of a hunk.
fn before<'a>(line: &Line<'a, str>) -> Option<&'a str> {
    match line {
        Line::Context(text) | Line::Delete(text) => Some(text),
        Line::Insert(_) => None,
    }
}

/// Why lines that stood together in the reference are not found there.
fn lost(before: &[&str], lines: &[&str]) -> String {
    match before.iter().find(|line| !lines.contains(line)) {
        Some(line) => format!("the reference no longer has the line `{}`", line.trim()),
        None => "its lines no longer follow each other in the reference".to_owned(),
    }
}

/// The line of the patch's text on which a hunk starts.
fn line_of_hunk(text: &str, file: &FilePatch<'_>, hunk: usize) -> usize {
    let name = |line: &str| line.strip_prefix("--- ").map(path_in_crate);
    let lines = || text.lines().enumerate();
    let start = lines().position(|(_, line)| name(line).is_some_and(|path| path == file.path));
    let mut hunks = lines()
        .skip(start.unwrap_or(0))
        .filter(|(_, line)| line.starts_with("@@ "));
    hunks.nth(hunk).map_or(1, |(index, _)| index + 1)
}

/// The edits that make `after` of `before`, line by line.
fn edits<'t>(before: &'t str, after: &'t str) -> impl Iterator<Item = Edit> + 't {
    let old: Vec<&str> = before.split_inclusive('\n').collect();
    let new: Vec<&str> = after.split_inclusive('\n').collect();
    let starts: Vec<usize> = std::iter::once(0)
        .chain(old.iter().scan(0, |at, line| {
            *at += line.len();
            Some(*at)
        }))
        .collect();
    capture_diff_slices(Algorithm::Myers, &old, &new)
        .into_iter()
        .filter(|op| !matches!(op, DiffOp::Equal { .. }))
        .map(move |op| {
            let range = op.old_range();
            Edit::replace(
                starts[range.start]..starts[range.end],
                new[op.new_range()].concat(),
            )
        })
}

/// The diff between two versions of some files, each hunk with the function that it stands in, as
/// `git diff` writes it.
pub(super) fn between(versions: &BTreeMap<String, (String, String)>) -> String {
    let mut out = String::new();
    for (path, (old, new)) in versions.iter().filter(|(_, (old, new))| old != new) {
        let mut options = diffy::DiffOptions::new();
        options.set_original_filename(Cow::from(format!("a/{path}")));
        options.set_modified_filename(Cow::from(format!("b/{path}")));
        let patch = options.create_patch(old, new);
        let text = patch.to_string();
        let mut hunks = patch.hunks().iter();
        for line in text.lines() {
            out.push_str(line);
            if line.starts_with("@@ ")
                && let Some(hunk) = hunks.next()
                && let Some(function) = function_above(old, hunk.old_range().start())
            {
                out.push(' ');
                out.push_str(function);
            }
            out.push('\n');
        }
    }
    out
}

/// The head of the function, or other item, that the line `number` stands in.
fn function_above(text: &str, number: usize) -> Option<&str> {
    let words = [
        "fn ", "impl ", "impl<", "struct ", "enum ", "trait ", "mod ",
    ];
    let lines: Vec<&str> = text.lines().take(number.saturating_sub(1)).collect();
    let is_head = |line: &&&str| {
        let line = line.trim_start();
        !line.starts_with("//")
            && words.iter().any(|word| line.contains(word))
            && !line.ends_with(';')
    };
    lines.iter().rev().find(is_head).map(|line| line.trim())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::{between, changes};
    use crate::fixtures::tree;
    use rules::source::{SourceTree, apply};

    const OLD: &str =
        "fn a() {\n    one();\n    two();\n    three();\n}\n\nfn b() {\n    four();\n}\n";

    /// The diff that makes `to` of `from` in [`OLD`].
    fn diff(from: &str, to: &str) -> String {
        let new = OLD.replace(from, to);
        assert_ne!(new, OLD);
        let versions = ("src/lib.rs".to_owned(), (OLD.to_owned(), new));
        between(&BTreeMap::from([versions]))
    }

    /// What the only file that a patch changes becomes.
    fn applied(patch: &str, reference: &SourceTree) -> (String, String) {
        let changes = changes(patch, reference).unwrap_or_else(|why| panic!("{why:?}"));
        let path = changes[0].path.clone();
        let edits = changes.into_iter().map(|change| change.edit).collect();
        let text = apply(&reference.file(&path).unwrap().text, edits);
        (path, text)
    }

    #[test]
    fn a_diff_names_the_function_and_makes_the_change() {
        let patch = diff("two();", "2;");
        assert_eq!(
            patch,
            "--- a/src/lib.rs\n+++ b/src/lib.rs\n@@ -1,6 +1,6 @@\n fn a() {\n     one();\n\
             -    two();\n+    2;\n     three();\n }\n\n"
        );
        assert!(diff("four();", "4;").contains("@@ -5,5 +5,5 @@ fn a() {"));
        let (path, text) = applied(&patch, &tree(&[("src/lib.rs", OLD)]));
        assert_eq!(
            (&*path, &*text),
            ("src/lib.rs", &*OLD.replace("two();", "2;"))
        );
    }

    #[test]
    fn lines_that_moved_are_found_also_in_another_file() {
        let patch = diff("two();", "2;");
        let moved = format!("//! Moved.\n\nuse x::y;\n\n{OLD}");
        let (_, text) = applied(&patch, &tree(&[("src/lib.rs", &moved)]));
        assert_eq!(text, moved.replace("two();", "2;"));
        let elsewhere = tree(&[("src/lib.rs", "mod a;\n"), ("src/a.rs", OLD)]);
        assert_eq!(applied(&patch, &elsewhere).0, "src/a.rs");
    }

    #[test]
    fn a_reworded_comment_beside_the_change_does_no_harm() {
        let old = OLD.replace("    one();", "    // One.\n    one();");
        let versions = (old.clone(), old.replace("two();", "2;"));
        let patch = between(&BTreeMap::from([("src/lib.rs".to_owned(), versions)]));
        assert!(patch.contains("\n     // One.\n"), "{patch}");
        let reworded = old.replace("// One.", "// The first.");
        let (_, text) = applied(&patch, &tree(&[("src/lib.rs", &reworded)]));
        assert_eq!(text, reworded.replace("two();", "2;"));
    }

    #[test]
    fn a_hunk_without_a_place_is_named_with_the_line_that_is_gone() {
        let patch = format!("# T\n\n{}", diff("two();", "2;"));
        let changed = OLD.replace("two();", "3;");
        let why = changes(&patch, &tree(&[("src/lib.rs", &changed)])).unwrap_err();
        assert_eq!((why.len(), why[0].line), (1, 5));
        assert_eq!(why[0].hunk, "hunk 1 of src/lib.rs");
        assert_eq!(
            why[0].message,
            "the reference no longer has the line `two();`"
        );
    }

    #[test]
    fn a_hunk_that_moved_and_fits_two_places_is_not_guessed() {
        let patch = diff("two();", "2;");
        let twice = format!("\n{OLD}\n{OLD}");
        let why = changes(&patch, &tree(&[("src/lib.rs", &twice)])).unwrap_err();
        assert!(
            why[0].message.ends_with("now match at lines 2 and 12"),
            "{why:?}"
        );
    }

    #[test]
    fn a_diff_that_git_made_at_the_root_is_read() {
        let patch = diff("two();", "2;").replace("/src/lib.rs", "/crates/raft-core/src/lib.rs");
        let patch = format!(
            "diff --git a/crates/raft-core/src/lib.rs b/crates/raft-core/src/lib.rs\n\
             index 1a2b3c4..5d6e7f8 100644\n{patch}"
        );
        assert_eq!(
            applied(&patch, &tree(&[("src/lib.rs", OLD)])).0,
            "src/lib.rs"
        );
    }
}
