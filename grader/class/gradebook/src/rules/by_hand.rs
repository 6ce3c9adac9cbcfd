//! The settings for what people assess: criteria that are marked by hand, and required checks.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use platforms::note::excerpt;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer};
use toml::Spanned;

use super::Rules;
use crate::check::Check;
use crate::worth::HandCriterion;

/// A table under `[checks]`.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub(super) struct RequiredCheck {
    pub(super) exercises: Vec<String>,
    /// The table of results, relative to the rules' folder.
    file: Option<PathBuf>,
    /// The column's header, if it is not the check's name.
    header: Option<String>,
    #[serde(default, deserialize_with = "crate::whole_number::deserialize")]
    cap: Option<u32>,
}

impl RequiredCheck {
    pub(super) fn validate(&self, name: &str) -> Result<(), String> {
        let place = format!("[checks.{}]", excerpt(name));
        if self.exercises.is_empty() {
            return Err(format!(
                "{place} applies to nothing; list the `exercises` that require it"
            ));
        }
        match self.cap {
            Some(cap @ 100..) => Err(format!("`cap` in {place} is {cap}, but must be below 100")),
            _ => Ok(()),
        }
    }
}

/// Where the results of a check are.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CheckColumn<'a> {
    /// The check's name.
    pub name: &'a str,
    /// The path of the table.
    pub file: PathBuf,
    /// The header of the column with the results.
    pub header: &'a str,
}

/// Deserializes `by-hand`, and keeps its criteria in the order in which they are written.
pub(super) fn criteria<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Vec<HandCriterion>, D::Error> {
    let written = BTreeMap::<String, Spanned<f64>>::deserialize(deserializer)?;
    let mut written: Vec<_> = written.into_iter().collect();
    written.sort_by_key(|(_, points)| points.span().start);

    let mut names = BTreeSet::new();
    let mut criteria = Vec::new();
    for (name, points) in written {
        let name = name.trim().to_owned();
        let points = points.into_inner();
        let problem = if name.contains(char::is_control) || !name.contains(char::is_alphabetic) {
            "needs a name with letters, on one line"
        } else if !names.insert(name.to_lowercase()) {
            "is named twice"
        } else if points.fract() != 0.0 || !(1.0..100.0).contains(&points) {
            "needs a whole number of points from 1 to 99"
        } else {
            let points = points as u32;
            criteria.push(HandCriterion { name, points });
            continue;
        };
        let name = excerpt(&name);
        return Err(D::Error::custom(format!(
            "the criterion `{name}` {problem}"
        )));
    }
    match criteria.iter().map(|it| it.points).sum::<u32>() {
        sum @ 100.. => Err(D::Error::custom(format!(
            "these criteria have {sum} points, but must leave some of the 100 to the tests"
        ))),
        _ => Ok(criteria),
    }
}

/// Deserializes `markers`, whose names become a part of the names of files.
pub(super) fn markers<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<Vec<String>>, D::Error> {
    let markers = Vec::<String>::deserialize(deserializer)?;
    let mut names = BTreeSet::new();
    for name in &markers {
        let is_allowed = |char: char| char.is_alphanumeric() || matches!(char, ' ' | '-' | '_');
        let problem = if !name.starts_with(char::is_alphabetic)
            || !name.chars().all(is_allowed)
            || name.len() > 60
        {
            "needs a short name that suits a file, such as `kim`"
        } else if !names.insert(name.to_lowercase()) {
            "is named twice"
        } else {
            continue;
        };
        let name = excerpt(name);
        return Err(D::Error::custom(format!("the marker `{name}` {problem}")));
    }
    Ok(Some(markers))
}

impl Rules {
    /// Returns the criteria of an exercise that are marked by hand.
    pub fn by_hand(&self, exercise: &str) -> &[HandCriterion] {
        let terms = self.exercises.get(exercise);
        terms.map_or(&[], |terms| &terms.by_hand)
    }

    /// Returns the checks that an exercise requires, without results.
    pub fn checks(&self, exercise: &str) -> Vec<Check> {
        let checks = self.checks.iter();
        checks
            .filter(|(_, check)| check.exercises.iter().any(|name| name == exercise))
            .map(|(name, check)| Check {
                name: name.clone(),
                cap: check.cap.unwrap_or_default(),
                result: None,
            })
            .collect()
    }

    /// Returns the exercises that have criteria which are marked by hand.
    pub fn marked_by_hand(&self) -> impl Iterator<Item = &str> {
        self.listed_exercises()
            .filter(|name| !self.by_hand(name).is_empty())
    }

    /// Returns the people among whom the marking of an exercise is divided.
    pub fn markers(&self, exercise: &str) -> Vec<String> {
        self.setting(exercise, |terms| terms.markers.clone())
            .unwrap_or_default()
    }

    /// Returns where the results of each check are.
    pub fn check_columns(&self) -> impl Iterator<Item = CheckColumn<'_>> {
        self.checks.iter().map(move |(name, check)| CheckColumn {
            name,
            file: match &check.file {
                Some(file) => self.beside(file),
                None => self.beside(format!("{name}.csv")),
            },
            header: check.header.as_deref().unwrap_or(name),
        })
    }
}

#[cfg(test)]
mod tests {
    use crate::tests::{parsed, refusal};

    #[test]
    fn criteria_keep_their_order() {
        let rules = parsed("exercises.a.by-hand = { style = 10, design = 20 }");
        let names: Vec<_> = rules.by_hand("a").iter().map(|it| &it.name).collect();
        assert_eq!(names, ["style", "design"]);
    }

    #[test]
    fn impossible_settings_are_refused() {
        for (rules, expected) in [
            (
                "exercises.a.by-hand = { x = 60, y = 40 }",
                "have 100 points",
            ),
            ("exercises.a.by-hand = { x = 0 }", "from 1 to 99"),
            ("exercises.a.by-hand = { x = 7.5 }", "a whole number"),
            ("exercises.a.by-hand = { x = 5, X = 5 }", "named twice"),
            ("exercises.a.by-hand = { '' = 5 }", "needs a name"),
            ("markers = ['../kim']", "a short name that suits a file"),
            ("exercises.a.markers = ['kim', 'Kim']", "named twice"),
            ("checks.oral.exercises = []", "applies to nothing"),
            (
                "checks.oral = { exercises = ['a'], cap = 100 }",
                "below 100",
            ),
        ] {
            let error = refusal(rules);
            assert!(error.contains(expected), "{rules}\n{error}");
        }
    }
}
