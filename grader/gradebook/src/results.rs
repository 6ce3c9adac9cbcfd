//! What the tests showed, kept for whoever hands in the same again.

use grader::report::{Format, Style, json, render};
use grader::score::Verdict;
use rusqlite::{Connection, OptionalExtension, params};

use crate::error::GradebookError;
use crate::store::{Gradebook, word};

/// How many results of another gradebook are in memory at a time.
const RESULTS_AT_ONCE: usize = 100;

impl Gradebook {
    /// The verdict that a fingerprint got, if it was graded before.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn result(&self, fingerprint: &str) -> Result<Option<Verdict>, GradebookError> {
        let report: Option<String> = self
            .connection
            .prepare_cached("SELECT report FROM result WHERE fingerprint = ?")
            .and_then(|mut query| query.query_row([fingerprint], |row| row.get(0)).optional())
            .map_err(|error| self.fault(error))?;
        report.map(|report| self.verdict(&report)).transpose()
    }

    /// Whether any result of this exercise is stored.
    ///
    /// # Errors
    ///
    /// The file cannot be read.
    pub fn has_results(&self, exercise: &str) -> Result<bool, GradebookError> {
        self.connection
            .prepare_cached("SELECT 1 FROM result WHERE exercise = ?")
            .and_then(|mut query| query.exists([exercise]))
            .map_err(|error| self.fault(error))
    }

    /// Keeps a verdict under its fingerprint. Whoever kept one before was first.
    ///
    /// # Errors
    ///
    /// The file cannot be written.
    pub fn keep_result(
        &mut self,
        fingerprint: &str,
        verdict: &Verdict,
    ) -> Result<(), GradebookError> {
        self.in_one_step(|step| keep(step, fingerprint, verdict))
    }

    /// Takes over all results of another gradebook, such as the one of another machine that graded a
    /// part of the class; gives their number. Nobody's attempts or grades come with them.
    ///
    /// # Errors
    ///
    /// One of the files cannot be used. The results that were taken until then stay.
    pub fn take_results_of(&mut self, other: &Self) -> Result<usize, GradebookError> {
        let mut query = other
            .connection
            .prepare("SELECT fingerprint, report FROM result")
            .map_err(|error| other.fault(error))?;
        let mut verdicts = query
            .query_map([], |row| Ok((row.get(0)?, row.get(1)?)))
            .map_err(|error| other.fault(error))?
            .map(|row| {
                let (fingerprint, report): (String, String) =
                    row.map_err(|error| other.fault(error))?;
                Ok((fingerprint, other.verdict(&report)?))
            });
        let mut taken = 0;
        loop {
            let batch = verdicts.by_ref().take(RESULTS_AT_ONCE);
            let batch = batch.collect::<Result<Vec<_>, GradebookError>>()?;
            if batch.is_empty() {
                return Ok(taken);
            }
            self.in_one_step(|step| {
                let mut results = batch.iter();
                results.try_for_each(|(fingerprint, verdict)| keep(step, fingerprint, verdict))
            })?;
            taken += batch.len();
        }
    }

    pub(crate) fn verdict(&self, report: &str) -> Result<Verdict, GradebookError> {
        let fault = |fault: String| GradebookError::Damaged {
            path: self.path().to_owned(),
            fault,
        };
        let mut verdicts = json::parse(report).map_err(|error| fault(error.to_string()))?;
        if verdicts.len() != 1 {
            return Err(fault(format!(
                "it holds {} verdicts instead of one",
                verdicts.len()
            )));
        }
        Ok(verdicts.remove(0))
    }
}

pub(crate) fn keep(
    step: &Connection,
    fingerprint: &str,
    verdict: &Verdict,
) -> rusqlite::Result<()> {
    let provenance = verdict.provenance.as_ref();
    let report = render(
        std::slice::from_ref(verdict),
        Format::Json,
        &Style::default(),
    );
    let added = step
        .prepare_cached(
            "INSERT OR IGNORE INTO result \
             (fingerprint, exercise, outcome, course, toolchain, graded_at, seconds, report) \
             VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
        )?
        .execute(params![
            fingerprint,
            verdict.exercise,
            word(verdict.outcome),
            provenance.map_or("", |provenance| &provenance.course),
            provenance.map_or("", |provenance| &provenance.toolchain),
            provenance.map_or("", |provenance| &provenance.graded_at),
            verdict.times.total_ms / 1000.0,
            report,
        ])?;
    if added == 0 {
        return Ok(());
    }
    let mut insert = step.prepare_cached(
        "INSERT OR IGNORE INTO test_outcome (fingerprint, test, status) VALUES (?, ?, ?)",
    )?;
    for test in verdict.criteria.iter().flat_map(|row| &row.tests) {
        insert.execute(params![fingerprint, test.name, word(test.status)])?;
    }
    Ok(())
}
