//! Updates patches after lines of the reference have moved.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use source::{SourceTree, apply};

use super::folder::load_folder;
use super::header::above_diff;
use super::patch;
use super::read::Mutant;

/// Rewrites each patch in `folder` whose lines have moved in the `reference`, and returns the
/// changed paths. A patch that no longer applies is left alone; [`super::fit()`] explains why.
pub fn reanchor(folder: &Path, reference: &SourceTree) -> std::io::Result<Vec<PathBuf>> {
    let (mutants, _) = load_folder(folder);
    let mut written = Vec::new();
    for mutant in mutants {
        if let Some(text) = anchored(&mutant, reference) {
            std::fs::write(&mutant.path, text)?;
            written.push(mutant.path);
        }
    }
    Ok(written)
}

/// Returns the patch with current line numbers and context, if that differs from its text.
fn anchored(mutant: &Mutant, reference: &SourceTree) -> Option<String> {
    let text = &mutant.patch;
    let changes = patch::changes(text, reference).ok()?;
    let mut edits: BTreeMap<String, Vec<_>> = BTreeMap::new();
    for change in changes {
        edits.entry(change.path).or_default().push(change.edit);
    }
    let version = |(path, edits): (String, Vec<_>)| {
        let old = reference.file(&path)?.text.clone();
        let new = apply(&old, edits);
        Some((path, (old, new)))
    };
    let diff = patch::between(&edits.into_iter().filter_map(version).collect());
    let anchored = above_diff(text) + &diff;
    (anchored != *text).then_some(anchored)
}

#[cfg(test)]
mod tests {
    use test_support::fixtures::library;

    use super::reanchor;

    const PATCH: &str = "\
# T

What is wrong: w
Why people write it: y

--- a/src/lib.rs
+++ b/src/lib.rs
@@ -1,3 +1,3 @@
 fn a() {
-    one();
+    two();
 }
";

    #[test]
    fn a_patch_follows_its_lines_and_keeps_its_header() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("two-for-one.patch");
        std::fs::write(&path, PATCH).unwrap();

        let still = library("fn a() {\n    one();\n}\n");
        assert!(reanchor(folder.path(), &still).unwrap().is_empty());
        let moved = library("//! A.\n\nfn a() {\n    one();\n}\n");
        let written = reanchor(folder.path(), &moved).unwrap();
        assert_eq!(written, std::slice::from_ref(&path));
        let text = std::fs::read_to_string(&path).unwrap();
        let anchored = PATCH.replace("@@ -1,3 +1,3 @@\n", "@@ -1,5 +1,5 @@\n //! A.\n\n");
        assert_eq!(text, anchored);
    }
}
