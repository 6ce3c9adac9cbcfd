//! Locates an exercise's files in `spec/` or in an overlay. There are two layouts: one folder for
//! each exercise (`raft-core/spec.json`), and a flat one (`raft-core.json`).

use std::path::{Path, PathBuf};

use super::CourseError;

/// The names that one kind of file has in the two layouts.
#[derive(Clone, Copy)]
pub(super) struct SpecFile {
    in_folder: &'static str,
    /// What may follow `<exercise>.` in the flat layout. A new file gets the first ending. If
    /// several files exist, the one with the last ending is used.
    flat_endings: &'static [&'static str],
}

pub(super) const SPEC: SpecFile = SpecFile {
    in_folder: "spec.json",
    flat_endings: &["json"],
};
pub(super) const CONTRACT: SpecFile = SpecFile {
    in_folder: "contract.rs",
    flat_endings: &["contract.rs"],
};
pub(super) const SYLLABUS: SpecFile = SpecFile {
    in_folder: "syllabus.rs",
    flat_endings: &["syllabus.rs", "seed.rs"],
};

impl SpecFile {
    /// Returns this file's path below `specs`. If the file does not exist yet, the path follows the
    /// layout of the exercise's spec.
    pub(super) fn path(self, specs: &Path, exercise: &str) -> PathBuf {
        let in_folder = self.path_in_folder(specs, exercise);
        match self.find_flat(specs, exercise) {
            Some(flat) => flat,
            None if in_folder.exists() || SPEC.find_flat(specs, exercise).is_none() => in_folder,
            None => specs.join(format!("{exercise}.{}", self.flat_endings[0])),
        }
    }

    fn path_in_folder(self, specs: &Path, exercise: &str) -> PathBuf {
        specs.join(exercise).join(self.in_folder)
    }

    fn find_flat(self, specs: &Path, exercise: &str) -> Option<PathBuf> {
        self.flat_endings
            .iter()
            .rev()
            .map(|ending| specs.join(format!("{exercise}.{ending}")))
            .find(|path| path.exists())
    }
}

/// Refuses a file that exists in both layouts, since one of the two would be ignored.
pub(super) fn check_unambiguous(specs: &Path, exercise: &str) -> Result<(), CourseError> {
    for file in [SPEC, CONTRACT, SYLLABUS] {
        let in_folder = file.path_in_folder(specs, exercise);
        if let Some(flat) = file.find_flat(specs, exercise)
            && in_folder.exists()
        {
            return Err(CourseError::Unreadable {
                path: flat,
                fault: format!(
                    "and {} are two versions of one file; keep the one that should count, and \
                     remove the other",
                    in_folder.display()
                ),
            });
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::{CONTRACT, SPEC, SYLLABUS, check_unambiguous};

    #[test]
    fn both_layouts_are_found_and_a_file_in_both_is_refused() {
        let folder = tempfile::tempdir().unwrap();
        let specs = folder.path();
        std::fs::create_dir(specs.join("clock")).unwrap();
        for file in ["clock/spec.json", "lease.json", "lease.seed.rs"] {
            std::fs::write(specs.join(file), "").unwrap();
        }
        for (file, exercise, expected) in [
            (SPEC, "clock", "clock/spec.json"),
            (CONTRACT, "clock", "clock/contract.rs"),
            (SPEC, "lease", "lease.json"),
            (CONTRACT, "lease", "lease.contract.rs"),
            (SYLLABUS, "lease", "lease.seed.rs"),
            (SPEC, "unwritten", "unwritten/spec.json"),
        ] {
            assert_eq!(file.path(specs, exercise), specs.join(expected));
            assert_eq!(check_unambiguous(specs, exercise), Ok(()));
        }

        std::fs::write(specs.join("clock.json"), "").unwrap();
        let message = check_unambiguous(specs, "clock").unwrap_err().to_string();
        assert!(
            message.contains("clock.json and") && message.contains("spec.json are two versions"),
            "{message}"
        );
    }
}
