//! What is to be graded, and how.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::Duration;

use gradebook::Rules;
use grader::course::{Course, Exercise};
use grader::grade::Options;
use platforms::download::{self, Download};
use platforms::roster::Roster;

use crate::error::ClassError;
use crate::people;

/// A class to grade.
#[derive(Debug)]
pub struct Order<'a> {
    /// The course.
    pub course: &'a Course,
    /// The exercises, by package or number; those that each hand-in is named after, if there are none.
    pub exercises: &'a [String],
    /// What the platform handed out: a folder or a zip.
    pub class: &'a Path,
    /// Who is who.
    pub rosters: &'a [PathBuf],
    /// Whether the lists win where their ids contradict those in the gradebook.
    pub trust_rosters: bool,
    /// Deadlines, what being late costs, the platform's scale.
    pub rules: &'a Rules,
    /// What the names of hand-ins begin with, if that is no part of a student's name.
    pub prefix: Option<&'a str>,
    /// The part of the class to grade.
    pub part: Part,
    /// How long all tests of one hand-in may take together.
    pub limit: Option<Duration>,
    /// How to grade; `jobs` is how many hand-ins are graded at the same time.
    pub options: Options,
}

impl<'a> Order<'a> {
    pub(crate) fn as_class(&self) -> Class<'a> {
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

/// What it takes to find the submissions of a class.
#[derive(Debug)]
pub struct Class<'a> {
    /// The course.
    pub course: &'a Course,
    /// The exercises, by package or number; those that each hand-in is named after, if there are none.
    pub exercises: &'a [String],
    /// What the platform handed out: a folder or a zip.
    pub path: &'a Path,
    /// The lists of participants.
    pub rosters: &'a [PathBuf],
    /// The time zone, and the folders that the instructor has chosen.
    pub rules: &'a Rules,
    /// What the names of hand-ins begin with, if that is no part of a student's name.
    pub prefix: Option<&'a str>,
}

impl Class<'_> {
    /// The exercises that may be in a hand-in, in course self.
    pub(crate) fn named_exercises(&self) -> Result<Vec<Exercise>, ClassError> {
        let course: &Course = self.course;
        let written = course.written();
        check_names(self.rules, course)?;
        let mut wanted = BTreeSet::new();
        for name in self.exercises {
            wanted.insert(course.package_of(name)?);
        }
        let meant = written
            .into_iter()
            .filter(|name| wanted.is_empty() || wanted.contains(name));
        Ok(meant
            .map(|name| course.exercise(name))
            .collect::<Result<_, _>>()?)
    }

    /// The lists as one, and the download.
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
            students: listed
                .iter()
                .flat_map(|enrolled| &enrolled.person.ids)
                .map(|id| id.text.clone())
                .collect(),
        };
        let download = download::open(self.path, &options)?;
        Ok((roster, download))
    }
}

/// Fails if `rules` name an exercise that `course` lacks.
pub(crate) fn check_names(rules: &Rules, course: &Course) -> Result<(), ClassError> {
    let unknown = rules.unknown_exercises(&course.written());
    let unknown: Vec<String> = unknown
        .iter()
        .map(|name| format!("`{}`", name.escape_debug()))
        .collect();
    match unknown.is_empty() {
        true => Ok(()),
        false => Err(ClassError::UnknownExercises(unknown.join(", "))),
    }
}

/// A part of a class: every `of`-th hand-in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Part {
    /// Which one, from 1.
    pub number: u32,
    /// How many parts there are.
    pub of: u32,
}

impl Part {
    /// All of it.
    pub const ALL: Self = Self { number: 1, of: 1 };

    /// Whether the hand-in with this index, from 0, belongs to it.
    pub(crate) fn holds(self, index: usize) -> bool {
        index % self.of as usize == self.number as usize - 1
    }
}
