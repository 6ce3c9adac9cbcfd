//! All mutants of an exercise.

use std::path::{Path, PathBuf};

use super::error::MutantError;
use super::read::Mutant;

/// Reads the patches in `folder`, and returns the valid mutants, sorted by name, and the errors.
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
            Ok(mutant) => mutants.push(mutant),
            Err(error) => errors.push(error),
        }
    }
    mutants.sort_by(|a, b| a.name.cmp(&b.name));
    (mutants, errors)
}

/// Lists the files that are meant as mutants. That includes Rust files, which are then refused.
fn paths_in(folder: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in std::fs::read_dir(folder)? {
        let path = entry?.path();
        if path
            .extension()
            .is_some_and(|it| it == "patch" || it == "rs")
        {
            paths.push(path);
        }
    }
    paths.sort();
    Ok(paths)
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use test_support::files::Folder;

    use super::{MutantError, load_folder};

    const PATCH: &str = "# T\n\nWhat is wrong: w\nWhy people write it: y\n\n\
                         --- a/src/lib.rs\n+++ b/src/lib.rs\n@@ -1 +1 @@\n-a\n+b\n";

    #[test]
    fn patches_are_sorted_by_name_and_every_invalid_file_is_reported() {
        let folder = Folder::with(&[
            ("late-vote.patch", PATCH),
            ("late.patch", PATCH),
            ("empty.patch", ""),
            ("items.rs", "fn f() {}"),
            ("notes.md", ""),
        ]);
        let (mutants, errors) = load_folder(folder.path());
        let names: Vec<_> = mutants.iter().map(|mutant| mutant.name.as_str()).collect();
        assert_eq!(names, ["late", "late-vote"]);
        assert_matches!(
            errors[..],
            [MutantError::Header { .. }, MutantError::NotAPatch { .. }],
            "{errors:?}"
        );
    }
}
