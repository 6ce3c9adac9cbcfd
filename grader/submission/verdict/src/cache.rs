//! Caches expensive results on disk between runs. Each result is stored with a fingerprint of
//! everything that it depends on.

use std::io::{self, Write};
use std::path::{Path, PathBuf};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// A cache for one kind of result, with one file for each exercise. Several grader processes may
/// use it at once.
#[derive(Debug, Clone)]
pub struct Cache {
    folder: PathBuf,
}

#[derive(Serialize, Deserialize)]
struct Entry<T> {
    fingerprint: String,
    answer: T,
}

impl Cache {
    /// Opens the cache for one `kind` of result, such as `recipes`, in the grader's work folder.
    pub fn new(work_folder: &Path, kind: &str) -> Self {
        Self {
            folder: work_folder.join(kind),
        }
    }

    /// Returns the cached result for an exercise, if it was stored with the same `fingerprint`.
    pub fn get<T: DeserializeOwned>(&self, exercise: &str, fingerprint: &str) -> Option<T> {
        let text = std::fs::read_to_string(self.path(exercise)).ok()?;
        let entry: Entry<T> = serde_json::from_str(&text).ok()?;
        (entry.fingerprint == fingerprint).then_some(entry.answer)
    }

    /// Stores a result, replacing any earlier one for the exercise.
    ///
    /// Fails if the file cannot be written. The result then has to be computed again next time.
    pub fn put<T: Serialize>(
        &self,
        exercise: &str,
        fingerprint: &str,
        answer: T,
    ) -> io::Result<()> {
        let entry = Entry {
            fingerprint: fingerprint.to_owned(),
            answer,
        };
        let text = serde_json::to_string_pretty(&entry)?;
        std::fs::create_dir_all(&self.folder)?;
        // Replace the file atomically, so that another grader reads either the old file or the new
        // one.
        let mut file = tempfile::NamedTempFile::new_in(&self.folder)?;
        file.write_all(text.as_bytes())?;
        file.persist(self.path(exercise))?;
        Ok(())
    }

    /// Returns the path of an exercise's cache file.
    pub(crate) fn path(&self, exercise: &str) -> PathBuf {
        self.folder.join(format!("{exercise}.json"))
    }
}

#[cfg(test)]
mod tests {
    use super::Cache;

    #[test]
    fn an_answer_holds_for_its_fingerprint_and_the_next_one_replaces_it() {
        let folder = tempfile::tempdir().unwrap();
        let cache = Cache::new(folder.path(), "answers");
        assert_eq!(cache.get::<u8>("raft-core", "a"), None);
        cache.put("raft-core", "a", 1_u8).unwrap();
        assert_eq!(cache.get::<u8>("raft-core", "a"), Some(1));
        assert_eq!(cache.get::<u8>("raft-core", "b"), None);
        cache.put("raft-core", "b", 2_u8).unwrap();
        assert_eq!(cache.get::<u8>("raft-core", "b"), Some(2));
        let files = std::fs::read_dir(folder.path().join("answers")).unwrap();
        assert_eq!(files.count(), 1, "nothing is left beside it");
    }
}
