//! The JSON report, for other programs to read.

use std::fmt::Write;

use serde::{Deserialize, Serialize};

use super::{migrate, sanitize};
use crate::score::Verdict;

/// The version of the format. It changes whenever a program written for the old format would
/// misread the new one.
pub const SCHEMA_VERSION: u32 = 1;

/// The maximum number of characters in a text field. A note replaces the rest.
const MAX_TEXT_CHARS: usize = 16_384;

/// A grading report, which holds any number of verdicts.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
struct Report {
    /// The version of this format.
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = 1)))]
    schema_version: u32,
    /// One verdict for each submission and exercise that was graded.
    verdicts: Vec<Verdict>,
}

/// The reason why a text cannot be parsed as a report.
#[derive(Debug, thiserror::Error)]
pub enum NotAReport {
    /// The text is not JSON, or does not have the structure of a report.
    #[error("this is not a report of the grader: {0}")]
    Malformed(#[from] serde_json::Error),
    /// The report has a different schema version.
    #[error(
        "this report has schema version {0}, but this grader reads version {SCHEMA_VERSION}; \
         grade again, or use the grader that wrote it"
    )]
    OtherVersion(u32),
}

/// Renders the verdicts as pretty-printed JSON that is safe to print to a terminal.
pub(super) fn render(verdicts: &[Verdict]) -> String {
    let report = Report {
        schema_version: SCHEMA_VERSION,
        verdicts: verdicts.iter().map(bounded).collect(),
    };
    let mut text = serde_json::to_string_pretty(&report).expect("a verdict is JSON");
    text.push('\n');
    printable(&text)
}

/// Parses the verdicts from a JSON report that [`super::render`] wrote. Unknown fields are ignored,
/// because a later release may add fields without changing the schema version.
///
/// Fails if the text is not a report, or has a different schema version.
pub fn parse(text: &str) -> Result<Vec<Verdict>, NotAReport> {
    let mut report: Report = serde_json::from_str(text)?;
    if report.schema_version != SCHEMA_VERSION {
        return Err(NotAReport::OtherVersion(report.schema_version));
    }
    report.verdicts.iter_mut().for_each(migrate::fill_in);
    Ok(report.verdicts)
}

/// Returns the JSON schema of a report, exactly as it appears in `spec/report.schema.json`.
#[cfg(feature = "schema")]
pub fn schema_text() -> String {
    let schema = schemars::schema_for!(Report);
    let mut text = serde_json::to_string_pretty(&schema).expect("a schema is JSON");
    text.push('\n');
    text
}

/// Returns a copy of `verdict` in which every text that the submission can influence is limited in
/// length.
fn bounded(verdict: &Verdict) -> Verdict {
    let shorten = |text: &mut String| *text = sanitize::bounded(text, MAX_TEXT_CHARS);
    let mut verdict = verdict.clone();
    let mut texts = vec![&mut verdict.submission, &mut verdict.summary];
    texts.extend(verdict.folder.iter_mut().chain(&mut verdict.ignored));
    for finding in &mut verdict.findings {
        texts.extend([&mut finding.subject, &mut finding.message]);
        texts.extend(finding.remedy.iter_mut().chain(&mut finding.source_line));
        texts.extend(&mut finding.command);
        texts.extend(finding.place.iter_mut().map(|place| &mut place.file));
    }
    for test in verdict.criteria.iter_mut().flat_map(|row| &mut row.tests) {
        texts.extend(test.message.iter_mut().chain(&mut test.output));
        texts.extend(test.place.iter_mut().map(|place| &mut place.file));
    }
    texts.into_iter().for_each(shorten);
    verdict
}

/// Escapes everything in `json` that a terminal or a build server could interpret, using `\u`
/// escapes.
///
/// Such characters occur only inside strings, so the data does not change. No line can begin with
/// `::`, since every line begins with whitespace, a bracket or a quote.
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
