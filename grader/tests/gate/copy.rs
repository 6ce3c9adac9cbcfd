//! Copies of the tiny course, which tests may change.

use std::path::Path;

use test_support::files;

/// A copy of the tiny course in a folder of its own.
pub struct Copy {
    folder: tempfile::TempDir,
}

impl Copy {
    /// A copy of the course as it is checked in, without its generated files.
    pub fn without_generated_files() -> Self {
        let checkout = Path::new(env!("CARGO_MANIFEST_DIR")).parent();
        let checkout = checkout.expect("each crate lies in the checkout");
        Self::of(&checkout.join("grader/tests/gate/course"))
    }

    /// Another copy. It knows how its exercise is compiled from the first one, if that was
    /// verified: nothing is built twice.
    pub fn again(&self) -> Self {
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

    /// Replaces `from`, which stands in the file at `path` once, by `to`. An empty `from` stands for
    /// the whole file, which need not exist.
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
            count => Err(format!("{path} has {count} times {from:?}")),
        }
    }
}
