//! Reads the rules of a class from `class.toml`: deadlines, late penalties, which attempt counts,
//! the instructor's specs, and the platform's scale. Every setting is optional.

mod by_hand;
mod error;
mod file;
mod git;
mod inputs;
mod lint;
mod typos;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use course::Course;
use formats::version::{Version, Versions};
use jiff::civil::{Date, DateTime, Time};
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan, ZonedDateTime};

pub use by_hand::CheckColumn;
use by_hand::RequiredCheck;
pub use error::RulesError;
pub use file::{Counting, Late};
use file::{Extension, File, Terms, check};
pub use git::{Git, OnPush};
pub use inputs::Inputs;

use crate::check::Check;
use crate::scheme::Scheme;
use crate::zone::{self, TimeKinds};

/// The points of every exercise before they are put on the platform's scale.
pub const COURSE_MAXIMUM: f64 = 100.0;

/// Enough for some 10,000 extensions and excuses.
const MAX_FILE_MB: u64 = 1;

/// The rules of a class.
#[derive(Debug, Clone, Default)]
pub struct Rules {
    /// The file, which need not exist.
    path: PathBuf,
    /// The ids of the students who have left the course.
    left: Vec<String>,
    /// The defaults for all exercises.
    common: Terms,
    /// Overrides of the defaults, by package name.
    exercises: BTreeMap<String, Terms>,
    extensions: Vec<Extension>,
    /// Indices into `extensions`, by the student's id in lower case.
    extensions_of: BTreeMap<String, Vec<usize>>,
    /// The folder to grade, by the submission's name.
    choices: BTreeMap<String, String>,
    /// The checks that exercises require, by name.
    checks: BTreeMap<String, RequiredCheck>,
    /// Days that each student may be late without a penalty, in all exercises together.
    late_days: u32,
    /// The zone that the file names for times that have none.
    zone: Option<TimeZone>,
    git: Option<Git>,
    scheme: Option<Scheme>,
}

/// The rules for one student and exercise.
#[derive(Debug, Clone, PartialEq)]
pub struct Conditions {
    /// The deadline, in the class's time zone so that late days follow daylight saving time.
    pub due: Option<ZonedDateTime>,
    /// Which attempt counts.
    pub attempt: Counting,
    /// The late policy. Without one, late work has no penalty.
    pub late: Option<Late>,
    /// The free late days that the student has left.
    pub late_days: u32,
    /// The checks that the exercise requires, with the student's results.
    pub checks: Vec<Check>,
}

/// The platform's scale for an exercise.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Scale {
    /// The grade for 100 points.
    pub maximum: f64,
    /// Grades are rounded down to a multiple of this.
    pub step: f64,
}

impl Rules {
    /// Reads and validates the file at `path`.
    ///
    /// Fails if the file cannot be read, is not valid TOML, or has an unknown or invalid setting.
    pub fn read(path: &Path) -> Result<Self, RulesError> {
        Self::parse(&Self::read_text(path)?, path)
    }

    /// Reads the text of the file at `path`, in whatever encoding it was saved.
    pub fn read_text(path: &Path) -> Result<String, RulesError> {
        let bytes = formats::text::read_at_most(path, MAX_FILE_MB).map_err(|error| {
            RulesError::Unreadable {
                path: path.to_owned(),
                fault: error,
            }
        })?;
        Ok(platforms::table::text_of(&bytes).to_string())
    }

    /// Parses and validates `text`. `path` is the file that it comes from.
    pub fn parse(text: &str, path: &Path) -> Result<Self, RulesError> {
        let mut file: File = toml::from_str(text).map_err(|error| RulesError::NotUnderstood {
            path: path.to_owned(),
            fault: error,
        })?;
        if let Some(git) = &mut file.git {
            git.pushes = path.with_file_name("").join(&git.pushes);
        }
        Self::of(file, path).map_err(|error| RulesError::Impossible {
            path: path.to_owned(),
            fault: error,
        })
    }

    fn of(file: File, path: &Path) -> Result<Self, String> {
        let zone = file.time_zone.map(|name| {
            zone::named(&name).ok_or_else(|| {
                // Escaping reveals a non-breaking space in a name that looks correct.
                let name = name.escape_debug();
                format!("there is no time zone `{name}`; write it like `Europe/Berlin`")
            })
        });
        let mut extensions_of: BTreeMap<String, Vec<usize>> = BTreeMap::new();
        for (index, extension) in file.extensions.iter().enumerate() {
            let student = extension.student.trim().to_lowercase();
            extensions_of.entry(student).or_default().push(index);
        }
        let rules = Self {
            path: path.to_owned(),
            left: file.left,
            extensions_of,
            common: Terms {
                due: file.due,
                attempt: file.attempt,
                maximum: file.maximum,
                step: file.step,
                late: file.late,
                assume_on_time: file.assume_on_time,
                due_on_platform: file.due_on_platform,
                spec: None,
                syllabus: file.syllabus,
                overlay: file.overlay,
                download: file.download,
                roster: file.roster,
                prefix: file.prefix,
                column: None,
                by_hand: Vec::new(),
                markers: file.markers,
            },
            exercises: file.exercises,
            extensions: file.extensions,
            choices: file.choose,
            checks: file.checks,
            late_days: file.late_days.unwrap_or_default(),
            zone: zone.transpose()?,
            git: file.git,
            scheme: file.scheme,
        };

        check(&rules.common, "the top-level settings")?;
        for (name, terms) in &rules.exercises {
            check(terms, &format!("[exercises.{name}]"))?;
        }
        for (name, check) in &rules.checks {
            check.validate(name)?;
        }
        for due in rules.deadlines() {
            rules.resolve_time(due)?;
        }
        rules.decisions()?;
        Ok(rules)
    }

    /// Returns all deadlines in the file, including those of extensions.
    fn deadlines(&self) -> impl Iterator<Item = &toml::value::Datetime> {
        let terms = self.exercises.values().chain([&self.common]);
        let dues = terms.filter_map(|terms| terms.due.as_ref());
        dues.chain(self.extensions.iter().map(|extension| &extension.due))
    }

    /// Returns which kinds of time the deadlines are.
    pub fn kinds_of_deadline(&self) -> TimeKinds {
        TimeKinds {
            local: self.deadlines().any(|due| due.offset.is_none()),
            zoned: self.deadlines().any(|due| due.offset.is_some()),
        }
    }

    /// Returns the exercises that the file mentions but that are not `known`.
    pub fn unknown_exercises<'a>(&'a self, known: &[&str]) -> Vec<&'a str> {
        let mut names: Vec<&str> = self
            .named_exercises()
            .filter(|name| !known.contains(name))
            .collect();
        names.sort_unstable();
        names.dedup();
        names
    }

    /// Returns the exercises that have a section of their own.
    pub fn listed_exercises(&self) -> impl Iterator<Item = &str> {
        self.exercises.keys().map(String::as_str)
    }

    /// Returns how many free late days each student has for the term.
    pub fn late_days(&self) -> u32 {
        self.late_days
    }

    /// Returns the settings for git repositories.
    pub fn git(&self) -> Option<&Git> {
        self.git.as_ref()
    }

    fn named_exercises(&self) -> impl Iterator<Item = &str> {
        let extended = self
            .extensions
            .iter()
            .filter_map(|extension| extension.exercise.as_deref());
        let checked = self.checks.values().flat_map(|check| &check.exercises);
        self.exercises
            .keys()
            .chain(checked)
            .map(String::as_str)
            .chain(extended)
    }

    /// Returns the versions that the rules choose. The top-level setting applies only to those
    /// exercises of the `course` that have two.
    pub fn versions(&self, course: &Course) -> Versions {
        let with_two = course.syllabus_exercises().into_iter();
        let common = with_two.filter_map(|name| Some((name, self.common.syllabus?)));
        let exercises = self.exercises.iter();
        let own = exercises.filter_map(|(name, terms)| Some((name.clone(), terms.syllabus?)));
        common
            .chain(own)
            .map(|(name, is_syllabus)| (name, Version::syllabus_if(is_syllabus)))
            .collect()
    }

    /// Returns the path of the rules' own file.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Resolves a path from the file, which starts at the file's folder.
    pub fn beside(&self, path: impl AsRef<Path>) -> PathBuf {
        self.path.with_file_name("").join(path)
    }

    /// Returns the path of each spec that the rules name, by exercise.
    pub fn specs(&self) -> BTreeMap<String, PathBuf> {
        let exercises = self.exercises.iter();
        exercises
            .filter_map(|(name, terms)| Some((name.clone(), self.beside(terms.spec.as_ref()?))))
            .collect()
    }

    /// Returns the folder with the instructor's own tests and spec for an exercise.
    pub fn overlay(&self, exercise: &str) -> Option<PathBuf> {
        let folder = self.setting(exercise, |terms| terms.overlay.clone())?;
        Some(self.beside(folder))
    }

    /// Returns the ids of the students who have left the course.
    pub fn left(&self) -> &[String] {
        &self.left
    }

    /// Returns the student id or group name of each extension.
    pub fn students_with_extensions(&self) -> impl Iterator<Item = &str> {
        self.extensions
            .iter()
            .map(|extension| extension.student.as_str())
    }

    /// Returns whether an extension for the student id or group `name` applies to `exercise`.
    pub fn is_extended(&self, name: &str, exercise: &str) -> bool {
        let places = self.extensions_of.get(&name.trim().to_lowercase());
        let mut extensions = places.into_iter().flatten();
        extensions.any(|&index| self.extensions[index].covers(exercise))
    }

    /// Returns whether a submission counts as it is when its time is unknown or in doubt.
    pub fn assumes_on_time(&self, exercise: &str) -> bool {
        self.setting(exercise, |terms| terms.assume_on_time) == Some(true)
    }

    /// Returns whether the platform has a deadline for the exercise, as it does unless the rules deny it.
    pub fn is_due_on_platform(&self, exercise: &str) -> bool {
        self.setting(exercise, |terms| terms.due_on_platform) != Some(false)
    }

    /// Returns the conditions in `exercise` for the student with these `ids`.
    pub fn conditions(&self, exercise: &str, ids: &[&str]) -> Conditions {
        let due = self.setting(exercise, |terms| terms.due);
        let places = ids
            .iter()
            .filter_map(|id| self.extensions_of.get(&id.trim().to_lowercase()));
        let extensions = places
            .flatten()
            .map(|&index| &self.extensions[index])
            .filter(|extension| extension.covers(exercise));
        // The class's deadline may have been moved after an extension was given.
        let dues = extensions.map(|extension| extension.due).chain(due);
        Conditions {
            due: dues.filter_map(|due| self.resolve_time(&due).ok()).max(),
            attempt: self
                .setting(exercise, |terms| terms.attempt)
                .unwrap_or_default(),
            late: self.setting(exercise, |terms| terms.late),
            late_days: self.late_days,
            checks: self.checks(exercise),
        }
    }

    /// Returns an exercise's deadline without extensions.
    pub fn due(&self, exercise: &str) -> Option<ZonedDateTime> {
        self.conditions(exercise, &[]).due
    }

    /// The platform's scale for an exercise.
    pub fn scale(&self, exercise: &str) -> Scale {
        let maximum = self.setting(exercise, |terms| terms.maximum);
        let step = self.setting(exercise, |terms| terms.step);
        Scale {
            maximum: maximum.unwrap_or(COURSE_MAXIMUM),
            step: step.unwrap_or(0.01),
        }
    }

    /// The folder that the instructor chose in a submission with several versions.
    pub fn choice(&self, hand_in: &str) -> Option<&str> {
        self.choices.get(hand_in).map(String::as_str)
    }

    /// Returns the names of the submissions that are listed under `[choose]`.
    pub fn submissions_with_choices(&self) -> impl Iterator<Item = &str> {
        self.choices.keys().map(String::as_str)
    }

    /// Returns whether the rules set a `maximum` for the exercise.
    pub fn has_maximum(&self, exercise: &str) -> bool {
        self.setting(exercise, |terms| terms.maximum).is_some()
    }

    /// Returns the `maximum` that an exercise inherits from the top of the file, if it does.
    pub fn inherited_maximum(&self, exercise: &str) -> Option<f64> {
        match self.exercises.get(exercise).and_then(|terms| terms.maximum) {
            Some(_) => None,
            None => self.common.maximum,
        }
    }

    /// Returns the exercise's value for a setting, falling back to the default for the class.
    fn setting<T>(&self, exercise: &str, read: impl Fn(&Terms) -> Option<T>) -> Option<T> {
        let own = self.exercises.get(exercise);
        own.and_then(&read).or(read(&self.common))
    }

    /// Returns the marking scheme, if the file has a `[final]` table.
    pub fn scheme(&self) -> Option<&Scheme> {
        self.scheme.as_ref()
    }

    /// Returns the time zone of the class or, until the file names one, that of the computer.
    pub fn zone(&self) -> TimeZone {
        self.zone.clone().unwrap_or_else(zone::of_computer)
    }

    /// Returns whether the file names a time zone.
    pub fn names_zone(&self) -> bool {
        self.zone.is_some()
    }

    /// Resolves a time from the file. A date without a time means the end of that day.
    fn resolve_time(&self, written: &toml::value::Datetime) -> Result<ZonedDateTime, String> {
        let wrong = |_| format!("`{written}` is not a time; write it like 2026-10-05T23:59:00");
        let text = written.to_string();
        if written.offset.is_some() {
            let time: Timestamp = text.parse().map_err(wrong)?;
            return Ok(time.to_zoned_datetime(self.zone()));
        }
        let local = match (written.date, written.time) {
            (Some(_), Some(_)) => text.parse::<DateTime>().map_err(wrong)?,
            (Some(_), None) => {
                let last = Time::constant(23, 59, 59, 0);
                text.parse::<Date>().map_err(wrong)?.to_datetime(last)
            }
            _ => {
                return Err(format!(
                    "`{written}` has no date; write it like 2026-10-05T23:59:00"
                ));
            }
        };
        local.to_zoned_datetime(self.zone()).map_err(wrong)
    }
}

/// Moves a deadline to the end of its minute, because a student's clock shows 23:59 until then.
pub fn end_of_minute(due: &ZonedDateTime) -> ZonedDateTime {
    match due.second() {
        0 => due.saturating_add(59.seconds()),
        _ => due.clone(),
    }
}

impl Scale {
    /// Returns the lowest grade that only students with at least these `points` can get.
    pub fn threshold(self, points: f64) -> f64 {
        let grade = self.of(points);
        // Points have two decimals.
        if points > 0.0 && self.of(points - 0.01) == grade {
            (((grade + self.step) * 1e9).round() / 1e9).min(self.maximum)
        } else {
            grade
        }
    }

    /// Converts points out of 100 to this scale. It rounds down, so that rounding never turns a
    /// fail into a pass.
    pub fn of(self, points: f64) -> f64 {
        let steps = points / COURSE_MAXIMUM * self.maximum / self.step;
        // The epsilon keeps a floating-point error from costing a whole step.
        let rounded = ((steps + 1e-6).floor() * self.step * 1e9).round() / 1e9;
        rounded.min(self.maximum)
    }
}
