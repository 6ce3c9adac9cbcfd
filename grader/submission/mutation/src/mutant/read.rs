//! Parses a mutant's file.

use std::path::{Path, PathBuf};

use super::error::MutantError;
use super::header::{self, Cost, DiesBy};
use super::name::is_name;
use super::patch;

/// A parsed mutant that has not been applied to a reference yet.
#[derive(Debug, Clone)]
pub struct Mutant {
    /// The mutant's file name without the extension, such as `commits-by-count`.
    pub name: String,
    /// Where it was read from.
    pub path: PathBuf,
    /// The header's title.
    pub title: String,
    /// What is wrong with it.
    pub wrong: String,
    /// Why people write it.
    pub reason: String,
    /// The tests that must fail on it, such as `merge::a_receive_dominates_the_message`.
    pub(super) killed_by: Vec<String>,
    /// How those tests may fail.
    pub dies_by: DiesBy,
    /// The cost that its header claims. `None` counts as `slight`.
    pub costs: Option<Cost>,
    /// Words of the essential rule that it breaks, according to its header.
    pub(super) breaks: Option<String>,
    /// Why it may pass the exercise, although it makes a test time out.
    pub why_it_passes: Option<String>,
    /// Whether it is a correct variant from the folder `honest`.
    pub(super) is_right: bool,
    /// The whole file: a unified diff, with the header above it.
    pub(super) patch: String,
}

impl Mutant {
    /// Reads one mutant.
    ///
    /// Fails if the file cannot be read, or is not a valid mutant.
    pub fn load(path: &Path) -> Result<Self, MutantError> {
        let text = formats::text::read(path).map_err(|error| MutantError::Unreadable {
            path: path.to_owned(),
            error: error.to_string(),
        })?;
        Self::parse(path, &text)
    }

    /// Reads one mutant from the `text` of the file at `path`.
    ///
    /// Fails if the file name, the header or the change is invalid.
    pub fn parse(path: &Path, text: &str) -> Result<Self, MutantError> {
        if path.extension().is_some_and(|end| end == "rs") {
            return Err(MutantError::NotAPatch {
                path: path.to_owned(),
            });
        }
        let name = path
            .file_stem()
            .and_then(|stem| stem.to_str())
            .filter(|stem| is_name(stem))
            .ok_or_else(|| MutantError::Name {
                path: path.to_owned(),
            })?;
        let refused = |error: header::ParseError| MutantError::Header {
            path: path.to_owned(),
            line: error.line,
            message: error.message,
            remedy: error.remedy,
        };
        patch::check(text).map_err(refused)?;
        let header = header::read(text).map_err(refused)?;
        Ok(Self {
            name: name.to_owned(),
            path: path.to_owned(),
            title: header.title,
            wrong: header.wrong,
            reason: header.reason,
            killed_by: header.killed_by,
            dies_by: header.dies_by,
            costs: header.costs,
            breaks: header.breaks,
            why_it_passes: header.why_it_passes,
            is_right: header.is_right,
            patch: text.to_owned(),
        })
    }

    /// Whether this is a correct variant of the reference, which must pass every test.
    pub fn is_right(&self) -> bool {
        self.is_right
    }

    /// The header's `Breaks:` line, which quotes the essential rule that the mutant breaks.
    pub fn breaks(&self) -> Option<&str> {
        self.breaks.as_deref()
    }

    /// The tests that must fail on this mutant, in the order of the header.
    pub fn kills_by(&self) -> &[String] {
        &self.killed_by
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::{Mutant, MutantError};

    const FIELDS: &str = "# T\n\nWhat is wrong: w\nWhy people write it: y\n\nKilled by: a::b\n";
    const DIFF: &str = "--- a/src/lib.rs\n+++ b/src/lib.rs\n@@ -1 +1 @@\n-a\n+b\n";

    #[test]
    fn a_patch_is_read_with_its_header() {
        let text = format!("{FIELDS}\n{DIFF}");
        let mutant = Mutant::parse(Path::new("mutants/half-is-enough.patch"), &text).unwrap();
        assert_eq!(
            (&*mutant.name, &*mutant.title, mutant.kills_by()),
            ("half-is-enough", "T", &["a::b".to_owned()][..])
        );
    }

    #[test]
    fn a_patch_without_a_diff_or_with_a_broken_one_is_refused() {
        let error = Mutant::parse(Path::new("no-diff.patch"), FIELDS).unwrap_err();
        assert!(error.to_string().contains("has no diff"), "{error}");
        let broken = format!("{FIELDS}\n{}", DIFF.replace("-1 +1", "-1,3 +1"));
        let error = Mutant::parse(Path::new("broken-diff.patch"), &broken).unwrap_err();
        assert!(error.to_string().contains("--record"), "{error}");
    }

    #[test]
    fn a_name_is_words_joined_by_hyphens() {
        let text = format!("{FIELDS}\n{DIFF}");
        for wrong in ["Half-is-enough", "half_is_enough", "half--is", "-half"] {
            let error = Mutant::parse(Path::new(&format!("{wrong}.patch")), &text).unwrap_err();
            assert!(matches!(error, MutantError::Name { .. }), "{wrong}");
        }
    }
}
