//! The report for machines.

use std::fmt::Write;

use serde::{Deserialize, Serialize};

use super::sanitize;
use crate::score::Verdict;

/// The version of the format. It changes when a reader of the old one would misread the new one.
pub const SCHEMA_VERSION: u32 = 1;

/// The most characters of one text; the rest is cut with a note.
const LONGEST_TEXT: usize = 16_384;

/// The whole report.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
struct Report {
    /// The version of this format.
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = 1)))]
    schema_version: u32,
    /// What came of each submission.
    verdicts: Vec<Verdict>,
}

/// Why a text is not a report.
#[derive(Debug, thiserror::Error)]
pub enum NotAReport {
    /// It is not JSON of this shape.
    #[error("this is not a report of the grader: {0}")]
    Malformed(#[from] serde_json::Error),
    /// It is of another version.
    #[error(
        "this report has schema version {0}, but this grader reads version {SCHEMA_VERSION}; \
         grade again, or use the grader that wrote it"
    )]
    OtherVersion(u32),
}

/// The verdicts as JSON, pretty, and safe to print.
pub(super) fn render(verdicts: &[Verdict]) -> String {
    let report = Report {
        schema_version: SCHEMA_VERSION,
        verdicts: verdicts.iter().map(bounded).collect(),
    };
    let mut text = serde_json::to_string_pretty(&report).expect("a verdict is JSON");
    text.push('\n');
    printable(&text)
}

/// The verdicts of a report that [`super::render`] wrote.
///
/// # Errors
///
/// The text is not such a report, or is one of another version.
pub fn parse(text: &str) -> Result<Vec<Verdict>, NotAReport> {
    let report: Report = serde_json::from_str(text)?;
    if report.schema_version != SCHEMA_VERSION {
        return Err(NotAReport::OtherVersion(report.schema_version));
    }
    Ok(report.verdicts)
}

/// The JSON schema of a report, pretty, as checked in at `spec/report.schema.json`.
#[cfg(feature = "schema")]
#[must_use]
pub fn schema_text() -> String {
    let schema = schemars::schema_for!(Report);
    let mut text = serde_json::to_string_pretty(&schema).expect("a schema is JSON");
    text.push('\n');
    text
}

/// `verdict` with every text that a submission had a hand in cut to a bearable length.
fn bounded(verdict: &Verdict) -> Verdict {
    let mut verdict = verdict.clone();
    let mut texts = vec![&mut verdict.submission, &mut verdict.summary];
    texts.extend(verdict.folder.iter_mut().chain(&mut verdict.ignored));
    for it in &mut verdict.findings {
        texts.extend([&mut it.subject, &mut it.message]);
        texts.extend(it.remedy.iter_mut().chain(&mut it.source_line));
        texts.extend(it.place.iter_mut().map(|place| &mut place.file));
    }
    for it in verdict.criteria.iter_mut().flat_map(|row| &mut row.tests) {
        it.map_printed(|text| sanitize::bounded(&text, LONGEST_TEXT));
        texts.extend(&mut it.message);
        texts.extend(it.place.iter_mut().map(|place| &mut place.file));
    }
    for text in texts {
        *text = sanitize::bounded(text, LONGEST_TEXT);
    }
    verdict
}

/// The same JSON, with everything that a terminal or build server would obey written as `\u`.
///
/// Such characters stand only inside strings, so the data stays the same. No line can begin with
/// `::`, since every line begins with white space, a bracket or a quote.
pub(super) fn printable(json: &str) -> String {
    let json = json.replace("##", "#\\u0023");
    let mut text = String::with_capacity(json.len());
    for character in json.chars() {
        if character != '\n' && sanitize::is_treacherous(character) {
            for unit in character.encode_utf16(&mut [0; 2]) {
                write!(text, "\\u{unit:04x}").expect("a string takes all");
            }
        } else {
            text.push(character);
        }
    }
    text
}
