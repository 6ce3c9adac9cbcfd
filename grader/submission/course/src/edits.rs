//! Finds the reference solutions that have been changed since the last commit.
//!
//! The installed program's build script includes this file too.

use std::path::Path;

use proc_macro2::TokenStream;

use super::files::run_git;

/// Returns the files in `crates/*/src` whose code differs from the last commit, relative to `root`.
/// Without git or a repository, there is nothing to compare with, and so there are none.
pub(crate) fn edited_sources(root: &Path) -> Vec<String> {
    // Added files do not count, because a new exercise has no earlier version.
    let diff = "diff --name-only -z --relative --no-renames --diff-filter=a HEAD -- \
                :(glob)crates/*/src/**/*.rs";
    let changed = run_git(root, &diff.split(' ').collect::<Vec<_>>()).unwrap_or_default();
    let is_edited = |path: &&str| {
        let committed = run_git(root, &["show", &format!("HEAD:./{path}")]);
        let current = std::fs::read_to_string(root.join(path));
        committed.ok().and_then(code) != current.ok().and_then(code)
    };
    let changed = changed.split_terminator('\0');
    changed.filter(is_edited).map(str::to_owned).collect()
}

/// Returns the tokens of a file, without its layout and its ordinary comments.
fn code(text: String) -> Option<String> {
    let tokens: TokenStream = text.replace("\r\n", "\n").parse().ok()?;
    Some(tokens.to_string())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::{edited_sources, run_git};

    const LIBRARY: &str = "crates/quorum/src/lib.rs";

    #[test]
    fn only_a_change_to_committed_code_is_an_edit() {
        let folder = tempfile::tempdir().unwrap();
        let root = folder.path();
        let write = |file, text| fs::write(root.join(file), text).unwrap();
        let git = |words: &str| {
            let words = format!("-c user.name=Ada -c user.email=ada@example.org {words}");
            run_git(root, &words.split(' ').collect::<Vec<_>>()).unwrap();
        };
        fs::create_dir_all(root.join("crates/quorum/src")).unwrap();
        write(LIBRARY, "fn majority() { 2 }\n");
        write("crates/quorum/README.md", "old");
        assert_eq!(edited_sources(root), [""; 0], "there is no repository");

        git("init");
        git("add --all");
        git("commit --no-gpg-sign -m start");
        write("crates/quorum/README.md", "new");
        write("crates/quorum/src/new.rs", "fn added() {}");
        write(
            LIBRARY,
            "// A reader's note.\r\nfn majority() {\r\n2\r\n}\r\n",
        );
        git("add --all");
        assert_eq!(edited_sources(root), [""; 0], "the code is the same");

        for edit in ["fn majority() { 1 }", "fn majority() {"] {
            write(LIBRARY, edit);
            assert_eq!(edited_sources(root), [LIBRARY], "{edit}");
        }
        fs::remove_file(root.join(LIBRARY)).unwrap();
        git("add --all");
        assert_eq!(edited_sources(root), [LIBRARY], "a staged deletion");

        git("commit --no-gpg-sign -m fork");
        assert_eq!(edited_sources(root), [""; 0], "a commit is deliberate");
    }
}
