//! The table of results, and the targets that they must meet.

use std::fmt;

use crate::search::{Finding, Outcome};

/// The number of the one bug that must always be found, which is etcd's stale read.
const REQUIRED_BUG: usize = 6;
/// The maximum number of faults in a report that counts as short.
const MAX_FAULTS: usize = 6;

pub const HEADING: &str = "\
| Bug                                     | Found | Median runs | Median time | Short reports | Other failures | Control |
|-----------------------------------------|------:|------------:|------------:|--------------:|---------------:|---------|";

/// The searches for one bug, and those of its control. Each seed has one search.
pub struct Row {
    pub number: usize,
    pub title: &'static str,
    pub searches: Vec<Outcome>,
    pub controls: Vec<Outcome>,
}

impl Row {
    fn findings(&self) -> impl Iterator<Item = &Finding> {
        self.searches.iter().flat_map(|search| &search.finding)
    }

    fn short_reports(&self) -> usize {
        self.findings()
            .filter(|finding| finding.faults <= MAX_FAULTS)
            .count()
    }

    /// Whether at least eight in ten searches found the bug.
    fn is_found(&self) -> bool {
        10 * self.findings().count() >= 8 * self.searches.len()
    }

    fn control_fails(&self) -> bool {
        self.controls
            .iter()
            .any(|control| control.finding.is_some() || control.other_failures > 0)
    }

    /// Returns the upper median over all seeds. A search that found nothing counts as longer than
    /// all others.
    fn median<T: Ord + Copy>(&self, measure: fn(&Outcome) -> T) -> Option<T> {
        let mut values: Vec<T> = self
            .searches
            .iter()
            .filter(|search| search.finding.is_some())
            .map(measure)
            .collect();
        values.sort();
        values.get(self.searches.len() / 2).copied()
    }
}

impl fmt::Display for Row {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let count = self.findings().count();
        let found = format!("{count}/{}", self.searches.len());
        let short = format!("{}/{count}", self.short_reports());
        let others: u32 = self
            .searches
            .iter()
            .map(|search| search.other_failures)
            .sum();

        let runs = match self.median(|search| search.runs) {
            Some(runs) => runs.to_string(),
            None => "-".to_owned(),
        };
        let time = match self.median(|search| search.time) {
            Some(time) => format!("{:.2} s", time.as_secs_f64()),
            None => "-".to_owned(),
        };

        let control_runs: u32 = self.controls.iter().map(|control| control.runs).sum();
        let control = match control_runs {
            0 => "not run".to_owned(),
            _ if self.control_fails() => "FAILS".to_owned(),
            runs => format!("passes {runs} runs"),
        };

        let Self { number, title, .. } = self;
        write!(
            f,
            "| {number}. {title:36} | {found:>5} | {runs:>11} | {time:>11} | {short:>13} | \
             {others:>14} | {control} |"
        )
    }
}

/// Describes each target that the rows miss. Up to `max_missed` bugs may go unfound, but not etcd's
/// stale read.
pub fn missed_targets(rows: &[Row], max_missed: usize) -> Vec<String> {
    let mut targets = Vec::new();
    let missed = rows.iter().filter(|row| !row.is_found()).count();
    for row in rows {
        let number = row.number;
        if !row.is_found() && (missed > max_missed || number == REQUIRED_BUG) {
            targets.push(format!(
                "Bug {number} was found with fewer than eight in ten seeds."
            ));
        }
        if row.control_fails() {
            targets.push(format!("The control of bug {number} failed."));
        }
    }

    let reports = rows.iter().flat_map(Row::findings).count();
    let short_reports: usize = rows.iter().map(Row::short_reports).sum();
    if 10 * short_reports < 9 * reports {
        targets.push(format!(
            "More than one report in ten has more than {MAX_FAULTS} faults."
        ));
    }
    targets
}

#[cfg(test)]
mod tests {
    use super::{Finding, Outcome, Row, missed_targets};

    fn outcome(runs: u32, faults: Option<usize>) -> Outcome {
        let finding = faults.map(|faults| Finding {
            faults,
            report: String::new(),
        });
        Outcome {
            runs,
            finding,
            ..Outcome::default()
        }
    }

    /// Makes a row of ten searches, of which the first `found` end with a report of this many
    /// faults.
    fn row(number: usize, found: u32, faults: usize) -> Row {
        let search = |seed| outcome(seed, (seed <= found).then_some(faults));
        Row {
            number,
            title: "",
            searches: (1..=10).map(search).collect(),
            controls: vec![outcome(10, None)],
        }
    }

    #[test]
    fn one_bug_may_be_missed_unless_it_is_the_stale_read() {
        let count = |rows: &[Row]| missed_targets(rows, 1).len();
        assert_eq!(count(&[row(1, 7, 6), row(6, 8, 6)]), 0);
        assert_eq!(count(&[row(1, 8, 6), row(6, 7, 6)]), 1);
        assert_eq!(count(&[row(1, 7, 6), row(2, 7, 6)]), 2);
    }

    #[test]
    fn a_failing_control_or_long_reports_miss_a_target() {
        let mut rows = [row(1, 10, 6)];
        rows[0].searches[0] = outcome(1, Some(7));
        assert_eq!(missed_targets(&rows, 0), Vec::<String>::new());

        rows[0].searches[1] = outcome(1, Some(7));
        rows[0].controls.push(outcome(1, Some(1)));
        let expected = [
            "The control of bug 1 failed.",
            "More than one report in ten has more than 6 faults.",
        ];
        assert_eq!(missed_targets(&rows, 0), expected);
    }

    #[test]
    fn the_median_includes_the_searches_that_found_nothing() {
        assert_eq!(row(1, 6, 1).median(|search| search.runs), Some(6));
        assert_eq!(row(1, 5, 1).median(|search| search.runs), None);
    }
}
