//! The diff of a mutant: how it is read, and how it is applied to the reference.

mod comments;

use std::borrow::Cow;
use std::collections::BTreeMap;

use diffy::patch_set::{FileOperation, ParseOptions, PatchKind, PatchSet};
use diffy::{Line, Patch};
use source::{Edit, SourceTree};

use super::changes::Change;
use super::header::{ParseError, starts_diff};

/// A hunk that does not fit the reference.
#[derive(Debug)]
pub(super) struct HunkError {
    /// The line of the patch, counted from 1.
    pub(super) line: usize,
    /// Identifies the hunk, as in `hunk 1 of src/lib.rs`.
    pub(super) hunk: String,
    pub(super) message: String,
}

/// The hunks for one file.
struct FilePatch<'a> {
    path: String,
    patch: Patch<'a, str>,
}

/// Checks that the text of a patch holds a diff that changes files and can be read.
///
/// Fails if the diff is missing, empty or malformed.
pub(super) fn check(text: &str) -> Result<(), ParseError> {
    let start = text.lines().position(starts_diff);
    let refused = |message: String| ParseError {
        line: start.unwrap_or(0) + 1,
        message,
        remedy: "make the mistake in the reference, then run `cargo xtask mutants EXERCISE \
                 --record NAME` to write the patch"
            .to_owned(),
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
                    "the diff adds, removes or renames `{path}`, but a mutant may only change \
                     existing files of the reference"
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

/// Skips the header, whose free text could confuse the diff parser.
fn diff_of(text: &str) -> &str {
    let lines = text.split_inclusive('\n');
    let header = lines.take_while(|line| !starts_diff(line));
    &text[header.map(str::len).sum()..]
}

/// Makes a path relative to the exercise's folder, even if the diff was made at the checkout's
/// root.
fn path_in_crate(path: &str) -> String {
    match path.rfind("/src/") {
        Some(at) => path[at + 1..].to_owned(),
        None => path.trim_start_matches("a/").to_owned(),
    }
}

/// Converts a patch to edits of the `reference`, following lines that have moved.
///
/// Returns every hunk that matches nowhere, or in several places.
pub(super) fn changes(text: &str, reference: &SourceTree) -> Result<Vec<Change>, Vec<HunkError>> {
    let files = parse(text).expect("it was checked when it was read");
    let mut changes = Vec::new();
    let mut rejected = Vec::new();
    for file in &files {
        let made = changes_of_file(file, reference)
            .or_else(|why| changes_ignoring_comments(file, reference).ok_or(why))
            .or_else(|why| changes_with_less_context(file, reference).ok_or(why));
        match made {
            Ok(made) => changes.extend(made),
            Err(why) => rejected.extend(why.into_iter().map(|(hunk, message)| HunkError {
                line: line_of_hunk(text, file, hunk),
                hunk: format!("hunk {} of {}", hunk + 1, file.path),
                message,
            })),
        }
    }
    if rejected.is_empty() {
        Ok(changes)
    } else {
        Err(rejected)
    }
}

/// Converts one file's hunks to edits. An error gives the index of each failed hunk, and the
/// reason.
fn changes_of_file(
    file: &FilePatch<'_>,
    reference: &SourceTree,
) -> Result<Vec<Change>, Vec<(usize, String)>> {
    let (path, before) = target_file(file, reference)?;
    // Each hunk has a place of its own, so only an overlap can be wrong.
    let after = diffy::apply(before, &file.patch).map_err(|error| vec![(0, error.to_string())])?;
    Ok(changes_between(path, before, &after))
}

fn changes_between(path: &str, before: &str, after: &str) -> Vec<Change> {
    let change = |edit| Change {
        path: path.to_owned(),
        edit,
    };
    edits(before, after).into_iter().map(change).collect()
}

/// Like [`changes_of_file`], but tolerates changes in the comments, even those that it replaces.
fn changes_ignoring_comments(file: &FilePatch<'_>, reference: &SourceTree) -> Option<Vec<Change>> {
    let before = &reference.file(&file.path)?.text;
    let after = comments::apply_ignoring_comments(&file.patch, before)?;
    Some(changes_between(&file.path, before, &after))
}

/// Like [`changes_of_file`], but tolerates changes in the context lines.
fn changes_with_less_context(file: &FilePatch<'_>, reference: &SourceTree) -> Option<Vec<Change>> {
    let text = without_lost_context(file, reference)?;
    let files = parse(&text).ok()?;
    changes_of_file(files.first()?, reference).ok()
}

/// Trims each hunk's context to the lines that the reference still has, so that editing a nearby
/// line does not break the patch.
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
        let from = from.map_or(0, |missing| missing + 1);
        let to = lines[last..].iter().position(|line| !has(line));
        let to = to.map_or(lines.len(), |missing| last + missing);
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

/// Returns the path and text of the file to patch. That is the file which the patch names, unless
/// the code has moved to exactly one other file.
fn target_file<'t>(
    file: &FilePatch<'_>,
    reference: &'t SourceTree,
) -> Result<(&'t str, &'t str), Vec<(usize, String)>> {
    let named = reference.file(&file.path);
    let why = match named {
        Some(named) => misplaced_hunks(&file.patch, &named.text),
        None => vec![(0, format!("the reference has no file `{}`", file.path))],
    };
    if let Some(named) = named
        && why.is_empty()
    {
        return Ok((&named.path, &named.text));
    }
    let mut others = reference
        .files()
        .filter(|other| misplaced_hunks(&file.patch, &other.text).is_empty());
    match (others.next(), others.next()) {
        (Some(other), None) => Ok((&other.path, &other.text)),
        _ => Err(why),
    }
}

/// The hunks that do not fit `text` in exactly one place, each with the reason.
fn misplaced_hunks(patch: &Patch<'_, str>, text: &str) -> Vec<(usize, String)> {
    let lines: Vec<&str> = text.split_inclusive('\n').collect();
    let mut found = Vec::new();
    for (index, hunk) in patch.hunks().iter().enumerate() {
        let before: Vec<&str> = hunk.lines().iter().filter_map(old_text).collect();
        let is_at = |at: usize| lines[at..].starts_with(&before);
        let recorded = hunk.old_range().start().saturating_sub(1);
        if recorded <= lines.len() && is_at(recorded) {
            continue;
        }
        let places: Vec<usize> = (0..lines.len()).filter(|at| is_at(*at)).collect();
        match places[..] {
            [_] => {}
            [] => found.push((index, explain_missing(&before, &lines))),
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
fn old_text<'a>(line: &Line<'a, str>) -> Option<&'a str> {
    match line {
        Line::Context(text) | Line::Delete(text) => Some(text),
        Line::Insert(_) => None,
    }
}

/// Explains why the lines of a hunk were not found.
fn explain_missing(before: &[&str], lines: &[&str]) -> String {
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

/// Returns the line edits that turn `before` into `after`.
fn edits(before: &str, after: &str) -> Vec<Edit> {
    let lines: Vec<&str> = before.split_inclusive('\n').collect();
    let start_of = |line: usize| lines[..line].iter().map(|line| line.len()).sum::<usize>();
    let patch = diffy::DiffOptions::new()
        .set_context_len(0)
        .create_patch(before, after);
    let edit = |hunk: &diffy::Hunk<'_, str>| {
        let old = hunk.old_range();
        // Lines count from 1, and an empty range names the line before it.
        let first = old.start() - usize::from(!old.is_empty());
        let inserted = hunk.lines().iter().filter_map(|line| match line {
            Line::Insert(text) => Some(*text),
            _ => None,
        });
        let text: String = inserted.collect();
        Edit::replace(start_of(first)..start_of(first + old.len()), text)
    };
    patch.hunks().iter().map(edit).collect()
}

/// Writes a unified diff of each file's old and new text. As in `git diff`, every hunk names its
/// enclosing item.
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

/// Returns the nearest line above line `number` that starts a function or another item.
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

    use source::{SourceTree, apply};
    use test_support::fixtures::tree;

    use super::{between, changes};

    const OLD: &str =
        "fn a() {\n    one();\n    two();\n    three();\n}\n\nfn b() {\n    four();\n}\n";

    /// Returns the diff that replaces `from` with `to` in [`OLD`].
    fn diff(from: &str, to: &str) -> String {
        let new = OLD.replace(from, to);
        assert_ne!(new, OLD);
        let versions = ("src/lib.rs".to_owned(), (OLD.to_owned(), new));
        between(&BTreeMap::from([versions]))
    }

    /// Applies a patch of a single file, and returns that file's path and new text.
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
    fn a_changed_line_beside_the_change_does_no_harm() {
        let changed = OLD.replace("one();", "first();");
        let (_, text) = applied(&diff("two();", "2;"), &tree(&[("src/lib.rs", &changed)]));
        assert_eq!(text, changed.replace("two();", "2;"));
    }

    #[test]
    fn comments_may_be_reworded_added_and_removed() {
        let with = |first: &str, second: &str| {
            format!("fn a() {{\n{first}    one();\n{second}    two();\n    three();\n}}\n")
        };
        let without_two = |first: &str| with(first, "").replace("    two();\n", "");
        let versions = (with("// A.\n", "// B.\n"), without_two("// A.\n"));
        let patch = between(&BTreeMap::from([("src/lib.rs".to_owned(), versions)]));
        assert!(patch.contains("\n-// B.\n"), "{patch}");

        for (first, second) in [
            ("// A.\n", "// C.\n"),
            ("// C,\n// D.\n", "// E,\n// F.\n"),
            ("", ""),
        ] {
            let (_, text) = applied(&patch, &tree(&[("src/lib.rs", &with(first, second))]));
            assert_eq!(text, without_two(first));
        }
        let remarked = with("", "").replace("two();", "two(); // B.");
        let (_, text) = applied(&patch, &tree(&[("src/lib.rs", &remarked)]));
        assert_eq!(text, without_two(""));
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
    fn a_hunk_that_moved_and_fits_two_nearby_places_is_not_guessed() {
        let patch = diff("two();", "2;");
        let twice = format!("\n{OLD}\n{OLD}");
        let why = changes(&patch, &tree(&[("src/lib.rs", &twice)])).unwrap_err();
        assert!(
            why[0].message.ends_with("now match at lines 2 and 12"),
            "{why:?}"
        );

        let far_apart = format!("\n{OLD}{}{OLD}", "\n".repeat(30));
        let (_, text) = applied(&patch, &tree(&[("src/lib.rs", &far_apart)]));
        assert_eq!(text, far_apart.replacen("two();", "2;", 1));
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
