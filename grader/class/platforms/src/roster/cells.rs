//! Interprets individual cells of a roster.

use jiff::Timestamp;
use jiff::tz::TimeZone;

use super::time::{self, TimeError};
use crate::names::{is_number, normalize};
use crate::number::Number;

/// Trims a cell, and removes the `="…"` or apostrophe that protects leading zeros in a spreadsheet.
pub(super) fn clean(text: &str) -> String {
    let text = normalize(text);
    let text = text.trim();
    let formula = text
        .strip_prefix("=\"")
        .and_then(|text| text.strip_suffix('"'));
    let bare = formula.unwrap_or(text).trim_start_matches('\'');
    bare.trim().to_owned()
}

/// Removes the `.0` that some programs append to integers.
pub(super) fn strip_zero_fraction(text: &str) -> &str {
    let whole = text.strip_suffix(".0");
    whole.filter(|whole| is_number(whole)).unwrap_or(text)
}

/// Checks for a cell without real data: a blank, a placeholder or an error.
pub(super) fn is_placeholder(text: &str) -> bool {
    !text.contains(char::is_alphanumeric)
        || is_formula_error(text)
        || text.eq_ignore_ascii_case("n/a")
        || is_null(text)
}

/// Checks for the words that programs write for a missing value.
pub(super) fn is_null(text: &str) -> bool {
    const WORDS: [&str; 3] = ["nan", "null", "none"];
    WORDS.iter().any(|word| text.eq_ignore_ascii_case(word))
}

/// Whether a cell shows a formula that failed, in any language, such as `#DIV/0!`, `#¿NOMBRE?` or
/// `Err:502`.
pub fn is_formula_error(text: &str) -> bool {
    const WITHOUT_SIGN: [&str; 5] = [
        "#NV",
        "#YOK",
        "#HIÁNYZIK",
        "#NENÍ_K_DISPOZICI",
        "#NEDOSTUPNÝ",
    ];
    const BEFORE_NUMBER: [&str; 7] = ["Err", "Error", "Fehler", "Erreur", "Errore", "Erro", "Fout"];
    if let Some((word, number)) = text.split_once(':') {
        return BEFORE_NUMBER.contains(&word.trim()) && number.len() == 3 && is_number(number);
    }
    text.starts_with('#')
        && text.contains(char::is_alphabetic)
        && !text.contains(|it: char| it.is_whitespace() || it.is_lowercase())
        && (text.ends_with(['!', '?']) || text.contains('/') || WITHOUT_SIGN.contains(&text))
}

/// Whether a cell is the label of a row that sums up the others, such as `Total:` or
/// `Average (27)`.
pub(super) fn is_total(text: &str) -> bool {
    const WORDS: &[&str] = &[
        "points possible",
        "possible points",
        "max points",
        "maximum points",
        "maximum",
        "minimum",
        "class average",
        "group average",
        "overall average",
        "gesamtdurchschnitt",
        "total",
        "totals",
        "subtotal",
        "grand total",
        "median",
        "durchschnitt",
        "gesamtergebnis",
        "sum",
        "average",
        "mean",
        "summe",
        "gesamt",
        "mittelwert",
        "moyenne",
        "totale",
        "promedio",
    ];
    let label = text.split([':', '(']).next().unwrap_or_default().trim();
    WORDS.iter().any(|word| label.eq_ignore_ascii_case(word))
}

pub(super) fn is_email(text: &str) -> bool {
    let parts = text.trim().split_once('@');
    parts.is_some_and(|(name, host)| !name.is_empty() && host.contains('.') && !host.contains(' '))
}

/// Checks for a long number that a spreadsheet has rounded, such as `4.71151E+11`.
pub(super) fn is_rounded(text: &str) -> bool {
    let parts = text.split_once(['E', 'e']);
    parts.is_some_and(|(digits, power)| {
        is_number(power.trim_prefix('+'))
            && is_number(&digits.replace(['.', ','], ""))
            && digits.contains(['.', ','])
    })
}

/// Parses a cell that says whether a submission was late, or by how much.
pub(super) fn says_late(text: &str) -> Option<bool> {
    match &*text.to_lowercase() {
        "yes" | "y" | "true" | "x" | "late" | "ja" | "oui" | "sí" | "si" | "sì" | "wahr" => {
            Some(true)
        }
        "no" | "n" | "false" | "on time" | "nein" | "non" | "nee" | "falsch" => Some(false),
        time if time.contains(':') => Some(time.bytes().any(|byte| matches!(byte, b'1'..=b'9'))),
        number => Some(number.parse::<Number>().ok()?.to_f64() > 0.0),
    }
}

/// Whether Moodle's status says that a submission was saved but not submitted.
pub(super) fn says_draft(text: &str) -> bool {
    const WORDS: [&str; 8] = [
        "draft",
        "entwurf",
        "brouillon",
        "borrador",
        "bozza",
        "concept",
        "rascunho",
        "esborrany",
    ];
    begins_with_any(text, &WORDS)
}

/// Whether Moodle's status says that a new attempt was opened, and nothing is saved in it yet.
pub(super) fn says_reopened(text: &str) -> bool {
    const WORDS: [&str; 9] = [
        "reopened",
        "erneut geöffnet",
        "rouvert",
        "réouvert",
        "reabiert",
        "riapert",
        "heropend",
        "reabert",
        "reobert",
    ];
    begins_with_any(text, &WORDS)
}

/// Whether a row of Moodle's worksheet shows a submission. In any language, its `time` does, unless
/// the `status` calls it a draft or a reopened attempt.
pub(super) fn says_submitted(status: &str, time: Option<&str>) -> bool {
    let has_time = time.is_some_and(|time| !is_placeholder(time));
    let is_unsubmitted =
        says_draft(status) || says_reopened(status) || begins_with_any(status, &["no submission"]);
    begins_with_any(status, &["submitted"]) || has_time && !is_unsubmitted
}

fn begins_with_any(text: &str, words: &[&str]) -> bool {
    let text = text.trim().to_lowercase();
    words.iter().any(|word| text.starts_with(word))
}

/// Reads the time in `Submitted for grading - Extension granted until: Friday, 18 December 2026,
/// 11:59 PM`. In every language, only this part of a status has a time.
pub(super) fn extended_until(text: &str, zone: &TimeZone) -> Result<Option<Timestamp>, TimeError> {
    // A delay, as in `overdue by: 2 days 3 hours`, has no year.
    let has_year = |time: &str| {
        let mut numbers = time.split(|char: char| !char.is_numeric());
        numbers.any(|number| number.len() == 4)
    };
    let mut latest = None;
    for part in text.split(" - ") {
        if let Some((_, time)) = part.split_once([':', '：'])
            && has_year(time)
        {
            latest = latest.max(time::read(time, zone, None)?);
        }
    }
    Ok(latest)
}

/// Checks for a delay in a Moodle status such as `Submitted for grading - 2 hours 5 mins late -
/// Graded`. In every language, the delay is the only part that has digits but no colon.
pub(super) fn status_says_late(text: &str) -> Option<bool> {
    let text = text.replace(['–', '—'], "-");
    let mut parts = text.split(" - ").filter(|part| !part.trim().is_empty());
    parts.next()?;
    let is_delay = |part: &str| {
        part.contains(|letter: char| letter.is_ascii_digit()) && !part.contains([':', '：'])
    };
    Some(parts.any(is_delay))
}

/// Checks for the phrases with which Blackboard and Moodle's quizzes mark ungraded work. Blackboard
/// may append the points of an earlier attempt, as in `Needs Grading(45.00)`.
pub(super) fn says_pending(text: &str) -> bool {
    const WORDS: [&str; 4] = [
        "needs grading",
        "in progress",
        "not yet graded",
        "requires grading",
    ];
    let start = |word: &str| text.get(..word.len());
    WORDS
        .iter()
        .any(|word| start(word).is_some_and(|start| start.eq_ignore_ascii_case(word)))
}
