//! Protects text from being reinterpreted by a spreadsheet.
//!
//! Text that begins with `=` is run as a formula, `00123` loses its zeros, and `3-4` becomes a
//! date. A leading apostrophe prevents all of these.

use std::borrow::Cow;

/// The longest number that Excel saves to CSV with all its digits.
const EXACT_DIGITS: usize = 11;

/// Prefixes `text` with an apostrophe if a spreadsheet would otherwise change it.
pub(crate) fn guarded(text: &str) -> Cow<'_, str> {
    if needs_guard(text) {
        Cow::Owned(format!("'{text}"))
    } else {
        Cow::Borrowed(text)
    }
}

/// Reverses [`guarded`].
pub(crate) fn unguarded(text: &str) -> &str {
    text.strip_prefix('\'')
        .filter(|text| needs_guard(text))
        .unwrap_or(text)
}

/// Checks whether a spreadsheet would evaluate `text`. Negative numbers and a lone dash are safe.
pub(crate) fn is_formula(text: &str) -> bool {
    let bare = text.trim_start();
    let is_amount = |rest: &str| {
        let is_part = |char: char| char.is_ascii_digit() || matches!(char, '.' | ',');
        rest.trim_end().chars().all(is_part)
    };
    match bare.strip_prefix('-') {
        Some(rest) => !is_amount(rest),
        None => bare.starts_with(['=', '+', '@', '＝', '＋', '－', '＠']),
    }
}

fn needs_guard(text: &str) -> bool {
    // Text that already looks guarded needs a second apostrophe, because `unguarded` removes one.
    let text = text.trim_start_matches('\'');
    match text.trim_start_matches(' ').chars().next() {
        _ if is_formula(text) => true,
        Some('\t' | '\r' | '\n') => true,
        Some('-') => !text.strip_prefix('-').is_some_and(is_kept_number),
        Some('0'..='9') => {
            let may_be_number = |char: char| !char.is_alphabetic() || matches!(char, 'e' | 'E');
            text.chars().all(may_be_number) && !is_kept_number(text) && !is_iso_date(text)
        }
        _ => false,
    }
}

/// Checks whether `text` starts with an ISO date, which spreadsheets read correctly.
fn is_iso_date(text: &str) -> bool {
    text.get(..10)
        .is_some_and(|date| date.parse::<jiff::civil::Date>().is_ok())
}

/// Whether this is a number that looks the same once a spreadsheet has stored it.
fn is_kept_number(text: &str) -> bool {
    let (whole, part) = text.split_once([',', '.']).unwrap_or((text, ""));
    let is_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    is_digits(whole)
        && is_digits(part)
        && !whole.is_empty()
        && whole.len() + part.len() <= EXACT_DIGITS
        && (whole == "0" || !whole.starts_with('0'))
        && !part.ends_with('0')
        && !text.ends_with([',', '.'])
}

#[cfg(test)]
mod tests {
    use super::{guarded, unguarded};

    #[test]
    fn every_text_comes_back_from_its_guard() {
        for text in [
            "", "'", "=1", "'=1", "''=1", "007", "'007", "'t Hooft", "- fine", "-3",
        ] {
            assert_eq!(unguarded(&guarded(text)), text);
        }
    }
}
