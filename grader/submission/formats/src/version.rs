//! The two versions in which some exercises can be taken.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

/// The version of each exercise, by package name.
pub type Versions = BTreeMap<String, Version>;

/// A version of an exercise.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Version {
    /// The exercise with everything that the course has added.
    #[default]
    Full,
    /// The exercise as the syllabus prints it.
    Syllabus,
}

impl Version {
    /// The file beside an exercise's `src/` that tells the grader which version a submission was
    /// written for. It never decides which version is graded, because a student can edit it.
    pub const FILE: &str = "exercise-version.txt";

    /// Returns the version that a setting such as `syllabus = true` stands for.
    pub fn syllabus_if(is_syllabus: bool) -> Self {
        if is_syllabus {
            Self::Syllabus
        } else {
            Self::Full
        }
    }

    /// Reads the word that [`Display`](fmt::Display) writes, as in [`Version::FILE`].
    pub fn parse(text: &str) -> Option<Self> {
        let mut all = [Self::Full, Self::Syllabus].into_iter();
        all.find(|version| version.to_string() == text.trim())
    }
}

impl fmt::Display for Version {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Full => "full",
            Self::Syllabus => "syllabus",
        })
    }
}
