//! Applies a patch that was written for release 0.3.0 to that release's reference, if the course
//! has since rewritten the lines or renamed the functions that it uses. The old reference comes from
//! the git history.

use rules::source::{Edit, Files, SourceTree, apply};
use verdict::course::files::run_git;

use crate::mutant::changes::{Change, Fit};
use crate::mutant::patch;
use crate::mutant::read::Mutant;

pub(in crate::mutant) const RELEASE: &str = "0d11321c";

/// Fits `mutant` to the reference of the commit `release`. Returns `None` if it works with the
/// `current` reference, or with neither.
pub(in crate::mutant) fn fit(mutant: &Mutant, current: &SourceTree, release: &str) -> Option<Fit> {
    let text = mutant.patch()?;
    let applies = patch::changes(text, current).is_ok();
    let mut unknown = added_calls(text);
    unknown.retain(|name| {
        current
            .files()
            .all(|file| !mentions_function(&file.text, name))
    });
    if applies && unknown.is_empty() {
        return None;
    }

    // An unknown function usually belongs to a library, or to the mutant itself.
    let files = read_reference(mutant, release)?;
    let was_defined = |name: &&str| files.values().any(|text| defines(text, name));
    if applies && !unknown.iter().any(was_defined) {
        return None;
    }

    let released = SourceTree::parse(&files).ok()?;
    let mistake = patch::changes(text, &released).ok()?;
    let mut changes = Vec::new();
    for (path, text) in released.without_tests().texts() {
        let in_file = mistake.iter().filter(|change| change.path == path);
        let edits: Vec<Edit> = in_file.map(|change| change.edit.clone()).collect();
        let edit = Edit::replace(0..current.file(&path)?.text.len(), apply(&text, edits));
        changes.push(Change { path, edit });
    }
    Some(Fit {
        name: mutant.name.clone(),
        changes,
        bodies: Err("it was written for an earlier release".to_owned()),
    })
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

fn defines(code: &str, name: &str) -> bool {
    code.contains(&format!("fn {name}("))
}

/// Reads the sources of the mutant's exercise as they were at `commit`.
fn read_reference(mutant: &Mutant, commit: &str) -> Option<Files> {
    let folder = mutant.path.parent()?.parent()?;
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
    use super::{Mutant, fit, patch, run_git};
    use crate::fixtures::{folder_with, library, real_course};
    use crate::mutant::{load_folder, splice};

    const RELEASED: &str = "fn end() {}\npub fn run() {\n    let x = 1;\n}\n";
    const PATCH: &str = "# Ends early\n\nWhat is wrong: It ends.\nWhy people write it: Haste.\n\n\
        --- a/src/lib.rs\n+++ b/src/lib.rs\n@@ -3,1 +3,1 @@\n-    let x = 1;\n+    end();\n";

    #[test]
    fn the_released_reference_is_used_only_if_the_patch_needs_it() {
        let folder = folder_with(&[("src/lib.rs", RELEASED)]);
        for command in ["init", "add ."] {
            run_git(folder.path(), &command.split(' ').collect::<Vec<_>>()).unwrap();
        }
        let release = run_git(folder.path(), &["write-tree"]).unwrap();
        let mutant = Mutant::parse(&folder.path().join("mutants/ends.patch"), PATCH).unwrap();

        let mutated = RELEASED.replace("let x = 1;", "end();");
        for (old, new, expected) in [
            ("let x", "let count", Some(&mutated)),
            ("fn end", "fn append", Some(&mutated)),
            ("fn run", "fn start", None),
        ] {
            let current = library(&RELEASED.replace(old, new));
            let files = fit(&mutant, &current, release.trim()).map(|fit| splice(&current, &fit));
            assert_eq!(
                files.as_ref().map(|files| &files["src/lib.rs"]),
                expected,
                "{new}"
            );
        }
    }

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
