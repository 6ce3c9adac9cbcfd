//! Computes final marks according to the `[final]` table of `class.toml`.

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
pub struct Scheme {
    /// The mark for 100 per cent.
    #[serde(default = "Exact::hundred")]
    pub maximum: Exact,
    /// Marks are rounded to a multiple of this.
    #[serde(default = "Exact::hundredth")]
    pub step: Exact,
    /// The direction in which marks are rounded.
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
    /// External results, such as an exam's, by the name that groups use for them.
    #[serde(default)]
    pub columns: BTreeMap<String, Column>,
    /// The items from which individual students are excused.
    #[serde(default)]
    pub excused: Vec<Excuse>,
}

/// The direction in which a mark is rounded. Intermediate results are never rounded.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Rounding {
    /// Rounds down, like the grades of exercises.
    #[default]
    Down,
    /// Rounds to the nearest step, and halves up.
    Nearest,
    /// Rounds up, in the student's favour.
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
    #[serde(default, deserialize_with = "crate::whole_number::deserialize")]
    best: Option<usize>,
    #[serde(default, deserialize_with = "crate::whole_number::deserialize")]
    drop_lowest: Option<usize>,
    at_least: Option<Exact>,
    #[serde(default)]
    bonus: bool,
}

/// A column of a table that was made elsewhere, such as the points of an exam.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Column {
    /// The table's path relative to `class.toml`, or `None` until there are results.
    pub file: Option<PathBuf>,
    /// The column's header, if it is not the name in the scheme.
    pub header: Option<String>,
    /// The number of points that counts as 100%.
    pub maximum: Exact,
    /// How many points a student can have above the maximum.
    #[serde(default)]
    pub bonus_points: Exact,
    /// Whether a student without a row or a value was absent. Otherwise the instructor has to say
    /// so.
    #[serde(default)]
    pub blank_is_missing: bool,
}

/// Items that do not count for one student.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Excuse {
    /// Any id of the student.
    pub student: String,
    /// Exercises, columns or whole groups.
    pub from: Vec<String>,
    /// A note for the instructor's own records, which appears in no output.
    #[serde(default, rename = "reason")]
    _reason: String,
}

#[cfg(test)]
mod tests;
