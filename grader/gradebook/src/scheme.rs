//! How exercises and other results make the final mark: the table `[final]` of `class.toml`.

mod exact;
mod lint;
mod mark;
mod resolve;

use std::collections::BTreeMap;
use std::path::PathBuf;

use serde::Deserialize;

pub use exact::Exact;
pub use mark::{GroupResult, Mark, Score};
pub use resolve::{Group, Item, Weighting};

/// The scheme as it is written. [`Scheme::resolve`] checks it against the course.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
#[non_exhaustive]
pub struct Scheme {
    /// The mark for 100 per cent.
    #[serde(default = "Exact::hundred")]
    pub maximum: Exact,
    /// What marks are multiples of.
    #[serde(default = "Exact::hundredth")]
    pub step: Exact,
    /// How a mark gets to a multiple of `step`.
    #[serde(default)]
    pub rounding: Rounding,
    /// The lowest mark of each letter.
    #[serde(default)]
    pub letters: BTreeMap<String, Exact>,
    /// The mark that a student must reach without the bonus groups, for these to count.
    #[serde(default)]
    pub bonus_needs: Exact,
    #[serde(default)]
    groups: Vec<WrittenGroup>,
    /// Results from elsewhere, by the name that groups use.
    #[serde(default)]
    pub columns: BTreeMap<String, Column>,
    /// What does not count for some students.
    #[serde(default)]
    pub excused: Vec<Excuse>,
}

/// How the one rounding of a mark goes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Rounding {
    /// As the grades of exercises are rounded.
    #[default]
    Down,
    /// Halves go up.
    Nearest,
    /// In the student's favour.
    Up,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
struct WrittenGroup {
    name: Option<String>,
    weight: Option<Exact>,
    plan: Option<String>,
    #[serde(default)]
    items: Vec<String>,
    #[serde(default)]
    weights: BTreeMap<String, Exact>,
    best: Option<usize>,
    drop_lowest: Option<usize>,
    at_least: Option<Exact>,
    #[serde(default)]
    bonus: bool,
}

/// A column of a table that was made elsewhere, such as the points of an exam.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
#[non_exhaustive]
pub struct Column {
    /// The table, from the folder of `class.toml`; none while there are no results.
    pub file: Option<PathBuf>,
    /// The column's header, if it is not the name in the scheme.
    pub header: Option<String>,
    /// What full marks are worth in it.
    pub maximum: Exact,
    /// How many points a student can have above the maximum.
    #[serde(default)]
    pub bonus_points: Exact,
    /// Whether a student without a row or a value was absent. Otherwise the instructor has to say so.
    #[serde(default)]
    pub blank_is_missing: bool,
}

/// Items that do not count for one student.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
#[non_exhaustive]
pub struct Excuse {
    /// Any id of the student.
    pub student: String,
    /// Exercises, columns or whole groups.
    pub from: Vec<String>,
    /// For the instructor's own record; it is in no table.
    #[serde(default, rename = "reason")]
    _reason: String,
}

#[cfg(test)]
mod tests;
