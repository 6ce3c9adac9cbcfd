//! All mutants of an exercise.

use std::path::{Path, PathBuf};

use super::error::MutantError;
use super::name::letter_of;
use super::read::{Mistake, Mutant, is_patch};

/// Reads the `.patch` and `.rs` files in `folder`, and returns the valid mutants and the errors.
///
/// Patches are sorted by name. Mutants in `.rs` files follow, sorted by letter (`z` before `aa`).
pub fn load_folder(folder: &Path) -> (Vec<Mutant>, Vec<MutantError>) {
    let mut mutants: Vec<Mutant> = Vec::new();
    let mut errors = Vec::new();
    let paths = paths_in(folder).unwrap_or_else(|error| {
        errors.push(MutantError::Unreadable {
            path: folder.to_owned(),
            error: error.to_string(),
        });
        Vec::new()
    });
    for path in paths {
        match Mutant::load(&path) {
            Ok(mutant) => {
                let same_letter = |other: &&Mutant| letter(other) == letter(&mutant);
                if letter(&mutant).is_some()
                    && let Some(other) = mutants.iter().find(same_letter)
                {
                    errors.push(MutantError::Letter {
                        path,
                        other: other.name.clone(),
                    });
                }
                mutants.push(mutant);
            }
            Err(error) => errors.push(error),
        }
    }
    let place = |mutant: &Mutant| letter(mutant).map_or(0, str::len);
    mutants.sort_by(|a, b| (place(a), &a.name).cmp(&(place(b), &b.name)));
    (mutants, errors)
}

fn paths_in(folder: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in std::fs::read_dir(folder)? {
        let path = entry?.path();
        if is_patch(&path) || path.extension().is_some_and(|end| end == "rs") {
            paths.push(path);
        }
    }
    paths.sort();
    Ok(paths)
}

/// Returns the letter prefix of a mutant in the `.rs` format.
fn letter(mutant: &Mutant) -> Option<&str> {
    match mutant.mistake {
        Mistake::Items(_) => letter_of(&mutant.name),
        Mistake::Patch(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::load_folder;

    const HEADER: &str = "//! # T\n//!\n//! What is wrong: w\n//! Why people write it: y\n//!\n\
                          //! Killed by: a::b\n";

    #[test]
    fn a_folder_is_read_in_the_order_of_letters_and_every_fault_is_reported() {
        let folder = tempfile::tempdir().unwrap();
        let write = |name: &str, text: &str| std::fs::write(folder.path().join(name), text);
        let good = format!("{HEADER}\nfn f() {{}}\n");
        for name in ["aa-last.rs", "b-second.rs", "a-first.rs", "notes.md"] {
            write(name, &good).unwrap();
        }
        let (mutants, errors) = load_folder(folder.path());
        let names: Vec<_> = mutants.iter().map(|mutant| mutant.name.as_str()).collect();
        assert_eq!(names, ["a-first", "b-second", "aa-last"]);
        assert!(errors.is_empty(), "{errors:?}");

        let patch = format!(
            "{}\n--- a/src/lib.rs\n+++ b/src/lib.rs\n@@ -1 +1 @@\n-a\n+b\n",
            HEADER.replace("//! ", "").replace("//!", "")
        );
        write("a-patch.patch", &patch).unwrap();
        let (mutants, errors) = load_folder(folder.path());
        assert_eq!((mutants[0].name.as_str(), errors.len()), ("a-patch", 0));
        std::fs::remove_file(folder.path().join("a-patch.patch")).unwrap();

        write("a-again.rs", &good).unwrap();
        write("c-empty.rs", HEADER).unwrap();
        write("wrong.rs", &good).unwrap();
        let (mutants, errors) = load_folder(folder.path());
        assert_eq!((mutants.len(), errors.len()), (4, 3));
    }
}
