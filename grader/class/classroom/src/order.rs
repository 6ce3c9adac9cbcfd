//! The inputs and options of a class run.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::Duration;

use course::{Course, Exercise};
use gradebook::Rules;
use platforms::download::{self, Download};
use platforms::roster::Roster;
use verdict::grade::Options;

use crate::error::ClassError;
use crate::people;

/// A class to grade.
#[derive(Debug)]
pub struct Order<'a> {
    /// The course.
    pub course: &'a Course,
    /// The exercises, by package or number. If empty, they are inferred from each submission's
    /// folders.
    pub exercises: &'a [String],
    /// The platform's download, as a folder or a zip.
    pub class: &'a Path,
    /// The paths of the rosters.
    pub rosters: &'a [PathBuf],
    /// Whether the rosters override conflicting ids in the gradebook.
    pub trust_rosters: bool,
    /// The rules from `class.toml`.
    pub rules: &'a Rules,
    /// A prefix to strip from the names of submissions.
    pub prefix: Option<&'a str>,
    /// The shard to grade.
    pub part: Part,
    /// How long all tests of one submission may take together.
    pub limit: Option<Duration>,
    /// How to grade; `jobs` is how many submissions are graded at the same time.
    pub options: Options,
}

impl<'a> Order<'a> {
    /// Returns the inputs that are needed to find the submissions.
    pub fn as_class(&self) -> Class<'a> {
        Class {
            course: self.course,
            exercises: self.exercises,
            path: self.class,
            rosters: self.rosters,
            rules: self.rules,
            prefix: self.prefix,
        }
    }
}

/// The inputs that are needed to find a class's submissions.
#[derive(Debug)]
pub struct Class<'a> {
    /// The course.
    pub course: &'a Course,
    /// The exercises, by package or number. If empty, they are inferred from each submission's
    /// folders.
    pub exercises: &'a [String],
    /// The platform's download, as a folder or a zip.
    pub path: &'a Path,
    /// The paths of the rosters.
    pub rosters: &'a [PathBuf],
    /// The time zone, and the folders that the instructor has chosen.
    pub rules: &'a Rules,
    /// A prefix to strip from the names of submissions.
    pub prefix: Option<&'a str>,
}

impl Class<'_> {
    /// Returns the exercises to look for, in course order.
    pub(crate) fn named_exercises(&self) -> Result<Vec<Exercise>, ClassError> {
        let course: &Course = self.course;
        let written = course.written();
        check_names(self.rules, course)?;
        let mut wanted = BTreeSet::new();
        for name in self.exercises {
            wanted.insert(course.package_of(name)?);
        }
        let names = written
            .into_iter()
            .filter(|name| wanted.is_empty() || wanted.contains(name));
        Ok(names
            .map(|name| course.exercise(name))
            .collect::<Result<_, _>>()?)
    }

    /// Reads and merges the rosters, and opens the download.
    pub(crate) fn open(&self) -> Result<(Option<Roster>, Download), ClassError> {
        let roster = people::roster(self.rosters, &self.rules.zone())?;
        let entries = self.course.entries().iter();
        let listed = roster.as_ref().map_or(&[][..], |roster| &roster.people);
        let options = download::Options {
            prefix: self.prefix.map(str::to_owned),
            time_zone: self.rules.zone(),
            exercises: entries
                .flat_map(|entry| [entry.id.clone(), entry.package.clone()])
                .collect(),
            students: listed.iter().map(|row| row.person.clone()).collect(),
            pushes: self.rules.push_log(),
        };
        let download = download::open(self.path, &options)?;
        Ok((roster, download))
    }
}

/// Checks the names of the exercises in `rules`.
///
/// Fails if `course` lacks one of them.
pub fn check_names(rules: &Rules, course: &Course) -> Result<(), ClassError> {
    let unknown = rules.unknown_exercises(&course.written());
    let unknown: Vec<String> = unknown
        .iter()
        .map(|name| format!("`{}`", name.escape_debug()))
        .collect();
    if unknown.is_empty() {
        Ok(())
    } else {
        Err(ClassError::UnknownExercises(unknown.join(", ")))
    }
}

/// A shard of a class, which consists of every `of`-th submission.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Part {
    /// The shard's number, starting at 1.
    pub number: u32,
    /// The total number of shards.
    pub of: u32,
}

impl Part {
    /// The whole class.
    pub const ALL: Self = Self { number: 1, of: 1 };

    /// Returns whether the submission at this zero-based index is in the shard.
    pub(crate) fn holds(self, index: usize) -> bool {
        index % self.of as usize == self.number as usize - 1
    }
}
