//! The rows and columns of the kill matrix.

use mutation::mutant::{Cost, DiesBy};
use verdict::score::{Points, Status};

/// Which tests kill which mutants.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Matrix {
    /// The exercise's name.
    pub exercise: String,
    /// The hidden tests: the columns.
    pub hidden: Vec<String>,
    /// The mutants: the rows.
    pub rows: Vec<MatrixRow>,
    /// The errors that kept mutants from running, such as a patch that does not apply or compile.
    pub troubles: Vec<String>,
}

/// One mutant's row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MatrixRow {
    /// The mutant's name.
    pub mutant: String,
    /// Whether each hidden test kills the mutant.
    pub kills: Vec<bool>,
    /// How each hidden test ended.
    pub ends: Vec<Status>,
    /// Whether the mutant's header names each hidden test.
    pub named: Vec<bool>,
    /// Whether its header names a test that does not exist.
    pub names_missing_test: bool,
    /// How many public tests fail on it.
    pub public_kills: usize,
    /// The points that it gets.
    pub points: Points,
    /// How its header says that it dies.
    pub dies_by: DiesBy,
    /// The cost that its header claims, or `slight` by default.
    pub costs: Cost,
    /// Whether its header says what it must cost.
    pub says_cost: bool,
}

impl Matrix {
    /// The mutants that no hidden test kills.
    pub fn alive(&self) -> impl Iterator<Item = &str> {
        self.rows
            .iter()
            .filter(|row| !row.kills.contains(&true))
            .map(|row| row.mutant.as_str())
    }

    /// The hidden tests that kill no mutant.
    pub fn idle(&self) -> impl Iterator<Item = &str> {
        self.hidden
            .iter()
            .enumerate()
            .filter(|(column, _)| !self.rows.iter().any(|row| row.kills[*column]))
            .map(|(_, test)| test.as_str())
    }

    /// Whether no row and no column is empty and every mutant was tried.
    pub fn is_sound(&self) -> bool {
        self.troubles.is_empty() && self.alive().next().is_none() && self.idle().next().is_none()
    }
}
