//! The settings that say where the submissions and the rosters of an exercise are.

use std::path::PathBuf;

use super::Rules;
use super::file::Paths;

/// A download, with what it takes to tell whose submissions it has.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Inputs {
    /// The folder or zip with the submissions.
    pub download: PathBuf,
    /// The rosters, which may be none.
    pub rosters: Vec<PathBuf>,
    /// What precedes the student's name in the name of each submission.
    pub prefix: Option<String>,
}

impl Rules {
    /// Returns the inputs of an exercise, if the rules name its download.
    pub fn inputs(&self, exercise: &str) -> Option<Inputs> {
        Some(Inputs {
            download: self.beside(self.setting(exercise, |terms| terms.download.clone())?),
            rosters: self.rosters(exercise),
            prefix: self.setting(exercise, |terms| terms.prefix.clone()),
        })
    }

    /// Returns the `download` and the `prefix` at the top of the file, if it has both.
    pub fn common_download(&self) -> Option<(PathBuf, &str)> {
        let download = self.beside(self.common.download.as_ref()?);
        Some((download, self.common.prefix.as_deref()?))
    }

    /// Returns the rosters that the rules name for an exercise.
    pub fn rosters(&self, exercise: &str) -> Vec<PathBuf> {
        match self.setting(exercise, |terms| terms.roster.clone()) {
            None => Vec::new(),
            Some(Paths::One(path)) => vec![self.beside(path)],
            Some(Paths::Several(paths)) => paths.iter().map(|path| self.beside(path)).collect(),
        }
    }

    /// Returns the title or number of an exercise's assignment in the platform's gradebook.
    pub fn column(&self, exercise: &str) -> Option<&str> {
        self.exercises.get(exercise)?.column.as_deref()
    }
}
