//! Caches verdicts by fingerprint, so that identical submissions are graded only once.

use formats::version::Version;
use rusqlite::{Connection, params};
use verdict::report::{Format, Style, json, render};
use verdict::score::Verdict;

use crate::error::GradebookError;
use crate::identity::StudentKey;
use crate::store::Gradebook;
use crate::variant::variant_name;
use crate::versions::GradedAs;

/// How many results of another gradebook are in memory at a time.
const IMPORT_BATCH_SIZE: usize = 100;

impl Gradebook {
    /// Returns the cached verdict for a fingerprint.
    pub fn result(&self, fingerprint: &str) -> Result<Option<Verdict>, GradebookError> {
        if self.distrusted.contains(fingerprint) {
            return Ok(None);
        }
        let sql = "SELECT report FROM result WHERE fingerprint = ?";
        let reports: Vec<String> = self.select(sql, [fingerprint], |row| row.get(0))?;
        reports
            .first()
            .map(|report| self.verdict(report))
            .transpose()
    }

    /// Ignores the cached results of a student's attempts, so that they are tested again. Each one
    /// stays in the file until [`keep_result`](Self::keep_result) replaces it.
    pub fn distrust_results_of(&mut self, student: StudentKey) -> Result<(), GradebookError> {
        let sql = "SELECT fingerprint FROM attempt WHERE student = ?";
        let fingerprints: Vec<String> = self.select(sql, [student], |row| row.get(0))?;
        self.distrusted.extend(fingerprints);
        Ok(())
    }

    /// Whether any result of this exercise is stored.
    pub fn has_results(&self, exercise: &str) -> Result<bool, GradebookError> {
        self.exists("SELECT 1 FROM result WHERE exercise = ?", exercise)
    }

    /// Caches a verdict, unless the fingerprint already has one.
    pub fn keep_result(
        &mut self,
        fingerprint: &str,
        verdict: &Verdict,
        graded_as: GradedAs,
    ) -> Result<(), GradebookError> {
        let replaces = self.distrusted.remove(fingerprint);
        self.transaction(|tx| {
            if replaces {
                // Attempts refer to the result, which is back before the transaction ends.
                tx.pragma_update(None, "defer_foreign_keys", true)?;
                tx.execute("DELETE FROM result WHERE fingerprint = ?", [fingerprint])?;
            }
            keep(tx, fingerprint, verdict, graded_as)
        })
    }

    /// Imports the cached results of another gradebook, such as a shard's, and returns their
    /// number. Attempts and grades are not imported.
    ///
    /// Fails if one of the files cannot be used. Results that were already imported are kept.
    pub fn take_results_of(&mut self, other: &Self) -> Result<usize, GradebookError> {
        let mut query = other
            .connection
            .prepare("SELECT fingerprint, report, is_syllabus, is_for_other_version FROM result")
            .map_err(|error| other.wrap_error(error))?;
        let rows = query.query_map([], |row| {
            let graded_as = GradedAs {
                version: Version::syllabus_if(row.get(2)?),
                is_for_other_version: row.get(3)?,
            };
            Ok((
                row.get::<_, String>(0)?,
                row.get::<_, String>(1)?,
                graded_as,
            ))
        });
        let mut verdicts = rows.map_err(|error| other.wrap_error(error))?.map(|row| {
            let (fingerprint, report, graded_as) = row.map_err(|error| other.wrap_error(error))?;
            Ok((fingerprint, other.verdict(&report)?, graded_as))
        });
        let mut taken = 0;
        loop {
            let batch = verdicts.by_ref().take(IMPORT_BATCH_SIZE);
            let batch = batch.collect::<Result<Vec<_>, GradebookError>>()?;
            if batch.is_empty() {
                return Ok(taken);
            }
            self.transaction(|tx| {
                let mut results = batch.iter();
                results.try_for_each(|(fingerprint, verdict, graded_as)| {
                    keep(tx, fingerprint, verdict, *graded_as)
                })
            })?;
            taken += batch.len();
        }
    }

    pub(crate) fn verdict(&self, report: &str) -> Result<Verdict, GradebookError> {
        let mut verdicts = json::parse(report).map_err(|error| self.damaged(error))?;
        match verdicts.len() {
            1 => Ok(verdicts.remove(0)),
            count => Err(self.damaged(format!("it holds {count} verdicts instead of one"))),
        }
    }
}

pub(crate) fn keep(
    tx: &Connection,
    fingerprint: &str,
    verdict: &Verdict,
    graded_as: GradedAs,
) -> rusqlite::Result<()> {
    let provenance = verdict.provenance.as_ref();
    let report = render(
        std::slice::from_ref(verdict),
        Format::Json,
        &Style::default(),
    );
    let added = tx
        .prepare_cached(
            "INSERT OR IGNORE INTO result \
             (fingerprint, exercise, outcome, course, toolchain, graded_at, seconds, report, \
             is_syllabus, is_for_other_version) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
        )?
        .execute(params![
            fingerprint,
            verdict.exercise,
            variant_name(verdict.outcome),
            provenance.map_or("", |provenance| &provenance.course),
            provenance.map_or("", |provenance| &provenance.toolchain),
            provenance.map_or("", |provenance| &provenance.graded_at),
            verdict.times.total_ms / 1000.0,
            report,
            graded_as.version == Version::Syllabus,
            graded_as.is_for_other_version,
        ])?;
    if added == 0 {
        return Ok(());
    }

    let mut insert = tx.prepare_cached(
        "INSERT OR IGNORE INTO test_outcome (fingerprint, test, status) VALUES (?, ?, ?)",
    )?;
    for test in verdict.criteria.iter().flat_map(|row| &row.tests) {
        insert.execute(params![fingerprint, test.name, variant_name(test.status)])?;
    }
    Ok(())
}
