//! Copies of the tiny course, which tests may change.

use std::path::Path;

use test_support::files;

/// A copy of the tiny course in a folder of its own.
pub struct Copy {
    folder: tempfile::TempDir,
}

impl Copy {
    /// Copies the course as it is checked in, without its generated files.
    pub fn without_generated_files() -> Self {
        let checkout = Path::new(env!("CARGO_MANIFEST_DIR")).parent();
        let checkout = checkout.expect("each crate is inside the checkout");
        Self::of(&checkout.join("grader/tests/gate/course"))
    }

    /// Copies this copy, including its cached build recipes, so that dependencies are built only
    /// once.
    pub fn duplicate(&self) -> Self {
        Self::of(self.folder.path())
    }

    fn of(from: &Path) -> Self {
        let folder = tempfile::tempdir().expect("there is room for a temporary folder");
        files::copy(from, folder.path(), |inner| {
            inner.parent() != Some(Path::new("target/grader")) || inner.ends_with("recipes")
        });
        Self { folder }
    }

    /// The copy's folder.
    pub fn root(&self) -> &Path {
        self.folder.path()
    }

    /// Replaces `from` with `to` in the file at `path`, where it must occur exactly once. If `from`
    /// is empty, this creates or overwrites the whole file.
    pub fn change(&self, path: &str, from: &str, to: &str) -> Result<(), String> {
        let file = self.root().join(path);
        if from.is_empty() {
            files::write(&file, to);
            return Ok(());
        }
        let text = std::fs::read_to_string(&file).map_err(|error| format!("{path}: {error}"))?;
        match text.matches(from).count() {
            1 => std::fs::write(&file, text.replace(from, to))
                .map_err(|error| format!("{path}: {error}")),
            count => Err(format!("{path} contains {from:?} {count} times")),
        }
    }
}
