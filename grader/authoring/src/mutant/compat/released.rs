//! Applies a user's patch to the reference of the release that it was written for, if the course
//! has since rewritten the lines or renamed the functions that it uses. The old reference comes from
//! the git history.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use rules::source::{Edit, Files, SourceTree, apply};
use verdict::course::files::run_git;

use crate::mutant::changes::{Change, FROM_HISTORY, Fit};
use crate::mutant::patch;
use crate::mutant::read::Mutant;

/// The commits of the releases 0.5.0, 0.4.0 and 0.3.0, newest first.
pub(in crate::mutant) const RELEASES: [&str; 3] = ["9f4eb5cab", "754c2637", "0d11321c"];

/// Fits `mutant` to the first of the `releases` that it works with, and prints a note. Returns
/// `None` if it works with the `current` reference or with none, or is one of the course's own.
pub(in crate::mutant) fn fit(
    mutant: &Mutant,
    current: &SourceTree,
    releases: &[&str],
) -> Option<Fit> {
    let text = mutant.patch()?;
    let applies = patch::changes(text, current).is_ok();
    let mut unknown = added_calls(text);
    unknown.retain(|name| {
        current
            .files()
            .all(|file| !mentions_function(&file.text, name))
    });
    if (applies && unknown.is_empty()) || is_in_release(&mutant.path, releases.first()?) {
        return None;
    }

    // An unknown function usually belongs to a library, or to the mutant itself.
    let folder = mutant.path.parent()?.parent()?;
    let references = releases.iter().filter_map(|it| read_reference(folder, it));
    let references: Vec<Files> = references.collect();
    unknown.retain(|name| references.iter().any(|files| defines(files, name)));
    if applies && unknown.is_empty() {
        return None;
    }
    let (released, mistake) = references
        .iter()
        .filter(|files| unknown.iter().all(|name| defines(files, name)))
        .filter_map(|files| SourceTree::parse(files).ok())
        .find_map(|tree| patch::changes(text, &tree).ok().map(|it| (tree, it)))?;

    let mut changes = Vec::new();
    for (path, text) in released.without_tests().texts() {
        let in_file = mistake.iter().filter(|change| change.path == path);
        let edits: Vec<Edit> = in_file.map(|change| change.edit.clone()).collect();
        let length = current.file(&path).map_or(0, |file| file.text.len());
        let edit = Edit::replace(0..length, apply(&text, edits));
        changes.push(Change { path, edit });
    }
    print_note(mutant, &folder.file_name()?.to_string_lossy());
    Some(Fit {
        name: mutant.name.clone(),
        changes,
        bodies: Err(FROM_HISTORY.to_owned()),
    })
}

/// Whether the course itself had a file at `path` in this `release`.
fn is_in_release(path: &Path, release: &str) -> bool {
    let name = path.file_name().unwrap_or_default().display();
    let arguments = ["cat-file", "-e", &format!("{release}:./{name}")];
    path.parent()
        .is_some_and(|folder| run_git(folder, &arguments).is_ok())
}

/// Tells the user how to convert the patch, once per process.
fn print_note(mutant: &Mutant, exercise: &str) {
    static NOTED: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());
    let mut noted = NOTED.lock().unwrap_or_else(PoisonError::into_inner);
    if !noted.insert(mutant.path.clone()) {
        return;
    }
    let last_step = if mutant.is_right() {
        "replace its diff with the output of `git diff`".to_owned()
    } else {
        let name = &mutant.name;
        format!("run `cargo xtask mutants {exercise} --record {name}`")
    };
    eprintln!(
        "note: {} no longer fits the reference, so it was applied to an earlier release from the \
         git history. That fails in a shallow clone, in the installed program and on Gradescope. \
         To convert the patch, make its change in the current reference, and {last_step}",
        mutant.path.display()
    );
}

/// Returns each name that is followed by a parenthesis in the lines that `patch` adds.
fn added_calls(patch: &str) -> Vec<&str> {
    let added = patch.lines().filter_map(|line| line.strip_prefix('+'));
    added.flat_map(names_before_parentheses).collect()
}

fn names_before_parentheses(code: &str) -> impl Iterator<Item = &str> {
    code.split_inclusive(|letter: char| !letter.is_alphanumeric() && letter != '_')
        .filter_map(|word| word.strip_suffix('('))
}

/// Whether `code` defines or calls a function with this name.
fn mentions_function(code: &str, name: &str) -> bool {
    let ends_a_name = |letter: char| letter.is_alphanumeric() || letter == '_';
    let call = format!("{name}(");
    name.is_empty()
        || code
            .match_indices(&call)
            .any(|(at, _)| !code[..at].ends_with(ends_a_name))
}

fn defines(files: &Files, name: &str) -> bool {
    let start = format!("fn {name}(");
    files.values().any(|code| code.contains(&start))
}

/// Reads the sources of the exercise in `folder` as they were at `commit`.
fn read_reference(folder: &Path, commit: &str) -> Option<Files> {
    // This prints every line as `COMMIT:PATH\0LINE`.
    let grep =
        format!("grep --null --no-color --no-line-number --no-full-name ^ {commit} -- src/*.rs");
    let lines = run_git(folder, &grep.split(' ').collect::<Vec<_>>()).ok()?;
    let mut files = Files::new();
    for line in lines.split_inclusive('\n') {
        let (path, line) = line.split_once(':')?.1.split_once('\0')?;
        files.entry(path.to_owned()).or_default().push_str(line);
    }
    Some(files)
}

#[cfg(test)]
mod tests {
    use test_support::files::Folder;

    use super::{Mutant, fit, patch, run_git};
    use crate::fixtures::{library, real_course, write};
    use crate::mutant::{load_folder, splice};

    const RELEASED: &str = "fn end() {}\npub fn run() {\n    let x = 1;\n}\n";
    const PATCH: &str = "# Ends early\n\nWhat is wrong: It ends.\nWhy people write it: Haste.\n\n\
        --- a/src/lib.rs\n+++ b/src/lib.rs\n@@ -3,1 +3,1 @@\n-    let x = 1;\n+    end();\n";

    #[test]
    fn a_released_reference_is_used_only_if_a_users_patch_needs_it() {
        let folder = Folder::with(&[("mutants/own.patch", PATCH), ("src/gone.rs", "// Gone.\n")]);
        run_git(folder.path(), &["init"]).unwrap();
        let release = |reference: &str| {
            write(folder.path(), "src/lib.rs", reference);
            run_git(folder.path(), &["add", "."]).unwrap();
            run_git(folder.path(), &["write-tree"]).unwrap()
        };
        let renamed = RELEASED.replace("fn end", "fn append");
        let older = release(RELEASED);
        let newer = release(&renamed);

        let mutated = RELEASED.replace("let x = 1;", "end();");
        let rewritten = renamed.replace("let x", "let count");
        for (name, current, expected) in [
            ("ours", rewritten.clone(), Some(&mutated)),
            ("ours", renamed, Some(&mutated)),
            ("ours", RELEASED.replace("fn run", "fn start"), None),
            ("own", rewritten, None),
        ] {
            let path = folder.path().join(format!("mutants/{name}.patch"));
            let mutant = Mutant::parse(&path, PATCH).unwrap();
            let tree = library(&current);
            let fit = fit(&mutant, &tree, &[newer.trim(), older.trim()]);
            let files = fit.map(|fit| splice(&tree, &fit));
            let actual = files.as_ref().map(|files| &files["src/lib.rs"]);
            assert_eq!(actual, expected, "{name} on {current}");
            assert!(files.is_none_or(|files| files.contains_key("src/gone.rs")));
        }
    }

    /// No release has the newest patches, so `verify` would take them for a user's.
    #[test]
    fn the_courses_own_patches_apply_to_the_current_references() {
        let course = real_course();
        for name in course.written() {
            let reference = course.exercise(name).unwrap().reference().unwrap();
            for kind in ["mutants", "honest"] {
                let (mutants, _) = load_folder(&course.folder_of(name).join(kind));
                for mutant in mutants {
                    let changes = patch::changes(mutant.patch().unwrap(), &reference);
                    assert!(changes.is_ok(), "{}: {changes:?}", mutant.path.display());
                }
            }
        }
    }
}
