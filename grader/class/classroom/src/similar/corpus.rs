//! Writes one exercise's sources for the detector, without tests and in numbered folders.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use course::Exercise;
use source::{Files, SourceTree};
use verdict::private;

use super::SimilarError;

/// The file that maps numbers to students. It also marks a folder as ours, and so as safe to
/// replace.
const KEY: &str = "key.json";

pub(super) struct Corpus {
    pub(super) exercise: String,
    pub(super) folder: PathBuf,
    /// The authors of each submission. Index 0 is submission number 1.
    pub(super) owners: Vec<String>,
    /// The number of submissions from this class. They come first in `owners`.
    pub(super) from_class: usize,
}

impl Corpus {
    /// Recreates the exercise's folder in `to`, with the starter as the code to ignore.
    pub(super) fn create(exercise: &Exercise, to: &Path) -> Result<Self, SimilarError> {
        let folder = to.join(&exercise.name);
        if folder.join(KEY).is_file() {
            let removed = std::fs::remove_dir_all(&folder);
            removed.map_err(|error| SimilarError::Write {
                path: folder.clone(),
                error,
            })?;
        } else if std::fs::read_dir(&folder).is_ok_and(|mut entries| entries.next().is_some()) {
            return Err(SimilarError::Occupied(folder));
        }
        // The detector also writes here.
        private::restrict(&folder);
        let corpus = Self {
            exercise: exercise.name.clone(),
            folder,
            owners: Vec::new(),
            from_class: 0,
        };
        corpus.write_key()?;
        corpus.write_sources("base", &starter::export::starter(exercise)?)?;
        Ok(corpus)
    }

    pub(super) fn add_submission(
        &mut self,
        owners: String,
        files: &Files,
    ) -> Result<(), SimilarError> {
        self.from_class += 1;
        self.add_other(owners, files)
    }

    /// Adds work from outside the class. Call this after adding all of the class's submissions.
    pub(super) fn add_other(&mut self, owners: String, files: &Files) -> Result<(), SimilarError> {
        self.owners.push(owners);
        self.write_sources(&format!("submissions/{}", self.owners.len()), files)
    }

    pub(super) fn write_key(&self) -> Result<(), SimilarError> {
        let key: BTreeMap<usize, &String> = (1..).zip(&self.owners).collect();
        write(
            &self.folder.join(KEY),
            &serde_json::to_string_pretty(&key).expect("names are JSON"),
        )
    }

    fn write_sources(&self, inner: &str, files: &Files) -> Result<(), SimilarError> {
        // Code that does not parse can be copied too.
        let files =
            SourceTree::parse(files).map_or(files.clone(), |tree| tree.without_tests().texts());
        files
            .iter()
            .try_for_each(|(path, text)| write(&self.folder.join(inner).join(path), text))
    }
}

pub(super) fn write(path: &Path, text: &str) -> Result<(), SimilarError> {
    let folder = path.parent().expect("it lies in the folder of an exercise");
    let written = private::create_dir_all(folder).and_then(|()| private::write(path, text));
    written.map_err(|error| SimilarError::Write {
        path: path.to_owned(),
        error,
    })
}
