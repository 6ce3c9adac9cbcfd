//! The structure of `class.toml`, as serde reads it.

use std::collections::BTreeMap;
use std::path::PathBuf;

use jiff::SignedDuration;
use platforms::note::excerpt;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer};

use super::COURSE_MAXIMUM;
use super::by_hand::{self, RequiredCheck};
use super::git::Git;
use crate::scheme::Scheme;
use crate::whole_number;
use crate::worth::HandCriterion;

/// The top level of the file, which includes the default [`Terms`].
#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub(super) struct File {
    pub(super) time_zone: Option<String>,
    pub(super) due: Option<toml::value::Datetime>,
    pub(super) attempt: Option<Counting>,
    pub(super) maximum: Option<f64>,
    pub(super) step: Option<f64>,
    pub(super) late: Option<Late>,
    pub(super) assume_on_time: Option<bool>,
    pub(super) due_on_platform: Option<bool>,
    pub(super) syllabus: Option<bool>,
    pub(super) download: Option<PathBuf>,
    pub(super) roster: Option<Paths>,
    pub(super) prefix: Option<String>,
    pub(super) overlay: Option<PathBuf>,
    #[serde(default, deserialize_with = "by_hand::markers")]
    pub(super) markers: Option<Vec<String>>,
    #[serde(default)]
    pub(super) left: Vec<String>,
    #[serde(default, deserialize_with = "whole_number::deserialize")]
    pub(super) late_days: Option<u32>,
    #[serde(default)]
    pub(super) exercises: BTreeMap<String, Terms>,
    #[serde(default)]
    pub(super) extensions: Vec<Extension>,
    #[serde(default)]
    pub(super) choose: BTreeMap<String, String>,
    #[serde(default)]
    pub(super) checks: BTreeMap<String, RequiredCheck>,
    pub(super) git: Option<Git>,
    #[serde(rename = "final")]
    pub(super) scheme: Option<Scheme>,
}

/// Rules that can differ from exercise to exercise.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub(super) struct Terms {
    pub(super) due: Option<toml::value::Datetime>,
    pub(super) attempt: Option<Counting>,
    pub(super) maximum: Option<f64>,
    pub(super) step: Option<f64>,
    pub(super) late: Option<Late>,
    /// Whether a submission counts as it is when its time is unknown or in doubt.
    pub(super) assume_on_time: Option<bool>,
    /// Whether the platform has a deadline, and so can tell that a submission is on time.
    pub(super) due_on_platform: Option<bool>,
    /// The instructor's spec, relative to the file's folder. It has no default.
    pub(super) spec: Option<PathBuf>,
    /// Whether the class takes the exercise's syllabus version.
    pub(super) syllabus: Option<bool>,
    /// The folder with the instructor's own tests and specs.
    pub(super) overlay: Option<PathBuf>,
    /// The folder or zip with the submissions.
    pub(super) download: Option<PathBuf>,
    pub(super) roster: Option<Paths>,
    /// What precedes the student's name in the name of each submission.
    pub(super) prefix: Option<String>,
    /// The assignment in a platform's exported gradebook. It has no default.
    pub(super) column: Option<String>,
    /// The criteria that are marked by hand. They have no default.
    #[serde(default, deserialize_with = "by_hand::criteria")]
    pub(super) by_hand: Vec<HandCriterion>,
    /// The people among whom the marking is divided.
    #[serde(default, deserialize_with = "by_hand::markers")]
    pub(super) markers: Option<Vec<String>>,
}

/// One path, or a list of them.
#[derive(Debug, Clone, Deserialize)]
#[serde(untagged, expecting = "expected a path in quotes, or a list of paths")]
pub(super) enum Paths {
    One(PathBuf),
    Several(Vec<PathBuf>),
}

/// Which attempt counts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Counting {
    /// The attempt with the most points after late penalties.
    #[default]
    Best,
    /// The last one.
    Last,
}

/// A policy for late submissions.
#[derive(Debug, Clone, Copy, Default, PartialEq, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case", default)]
pub struct Late {
    /// How late a submission may be without a penalty.
    #[serde(deserialize_with = "duration")]
    pub grace: SignedDuration,
    /// The penalty for each started day, in points out of 100.
    pub per_day: f64,
    /// Whether `per_day` and `at_most` are percentages of the points earned.
    pub of_earned: bool,
    /// The largest penalty.
    pub at_most: Option<f64>,
    /// How long after the deadline submissions are still accepted.
    #[serde(deserialize_with = "closing_time")]
    pub closes_after: Option<SignedDuration>,
}

impl Late {
    /// Returns whether being late can cost points.
    pub fn has_penalty(&self) -> bool {
        self.per_day > 0.0 || self.closes_after.is_some()
    }
}

/// A later deadline for one student.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub(super) struct Extension {
    /// Any id of the student.
    pub(super) student: String,
    /// The exercise whose deadline is extended, or `None` for all exercises.
    pub(super) exercise: Option<String>,
    pub(super) due: toml::value::Datetime,
    /// A note for the instructor's own records.
    #[serde(default, rename = "reason")]
    _reason: String,
}

impl Extension {
    pub(super) fn covers(&self, exercise: &str) -> bool {
        self.exercise.as_deref().is_none_or(|name| name == exercise)
    }
}

/// Deserializes a time span such as `10m`, `36h` or `7d`.
fn duration<'de, D: Deserializer<'de>>(deserializer: D) -> Result<SignedDuration, D::Error> {
    parse_duration(&String::deserialize(deserializer)?).map_err(D::Error::custom)
}

/// Deserializes `closes-after`, for which both a few minutes and a few months are plausible.
fn closing_time<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<SignedDuration>, D::Error> {
    let text = String::deserialize(deserializer)?;
    let number = text.trim().strip_suffix('m').map(|it| it.trim().parse());
    if let Some(Ok(number @ 1..=12_u8)) = number {
        return Err(D::Error::custom(format!(
            "`{number}m` could mean minutes or months; write {number}min, or a number of days \
             such as 30d"
        )));
    }
    parse_duration(&text).map(Some).map_err(D::Error::custom)
}

fn parse_duration(text: &str) -> Result<SignedDuration, String> {
    // `humantime` takes `M` for months and `ms` for milliseconds, where people mean minutes.
    let mut units = text.split(|char: char| !char.is_alphabetic());
    let is_misleading = units.any(|unit| ["M", "ms"].contains(&unit));
    let duration = humantime::parse_duration(text).ok();
    match duration.map(SignedDuration::try_from) {
        Some(Ok(duration)) if !is_misleading => Ok(duration),
        _ => Err(format!(
            "`{}` is not a time span; write it like 10m, 36h or 7d",
            excerpt(text)
        )),
    }
}

/// Checks that the numbers are in range. `place` names the table in the error.
pub(super) fn check(terms: &Terms, place: &str) -> Result<(), String> {
    let positive = |name: &str, value: Option<f64>| match value {
        Some(value) if !(value > 0.0 && value.is_finite()) => Err(format!(
            "`{name}` in {place} is {value}, but must be more than 0"
        )),
        _ => Ok(()),
    };
    positive("maximum", terms.maximum)?;
    positive("step", terms.step)?;
    let Some(late) = terms.late else {
        return Ok(());
    };
    for (name, points) in [("per-day", Some(late.per_day)), ("at-most", late.at_most)] {
        if let Some(points) = points.filter(|points| !(0.0..=COURSE_MAXIMUM).contains(points)) {
            return Err(format!(
                "`{name}` in {place} is {points}, but must be between 0 and 100"
            ));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::Late;

    #[test]
    fn minutes_are_never_taken_for_months_or_the_reverse() {
        let read = |line: &str| toml::from_str::<Late>(line).map_err(|error| error.to_string());
        assert_eq!(read("grace = '10m'").unwrap().grace.as_mins(), 10);
        for (text, minutes) in [("1min", 1), ("0m", 0), ("30m", 30), ("1h 5m", 65)] {
            let late = read(&format!("closes-after = '{text}'")).unwrap();
            assert_eq!(late.closes_after.unwrap().as_mins(), minutes);
        }
        for (line, expected) in [
            ("grace = '10M'", "`10M` is not a time span"),
            ("grace = '1h 30M'", "`1h 30M` is not a time span"),
            ("grace = '10ms'", "`10ms` is not a time span"),
            ("closes-after = '1M'", "`1M` is not a time span"),
            ("closes-after = '1m'", "could mean minutes or months"),
        ] {
            let error = read(line).unwrap_err();
            assert!(error.contains(expected), "{error}");
        }
    }
}
