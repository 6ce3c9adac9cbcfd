//! Formats numbers and text for the page.

use std::time::Duration;

use maud::{Html, html};

use crate::message::time;

/// Formats a number with at most two decimals and no trailing zeros.
pub(super) fn number(value: f64) -> String {
    if !value.is_finite() {
        return "–".to_owned();
    }
    let text = format!("{value:.2}");
    let text = text.trim_end_matches('0').trim_end_matches('.');
    match text {
        "-0" | "" => "0".to_owned(),
        text => text.to_owned(),
    }
}

/// Formats a count with the singular or plural of its noun.
pub(super) fn count(count: usize, one: &str, several: &str) -> String {
    format!("{count} {}", if count == 1 { one } else { several })
}

/// Formats `part` as a percentage of `whole`.
pub(super) fn percent(part: f64, whole: f64) -> String {
    if whole <= 0.0 {
        return "–".to_owned();
    }
    format!("{:.0} %", 100.0 * part / whole)
}

pub(super) fn duration(seconds: f64) -> String {
    time(Duration::try_from_secs_f64(seconds).unwrap_or_default())
}

/// Renders text between backticks as code.
pub(super) fn prose(text: &str) -> Html {
    html! {
        @for (index, part) in text.split('`').enumerate() {
            @if index % 2 == 1 { code { (part) } } @else { (part) }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{duration, number, percent};

    #[test]
    fn numbers_have_no_trailing_zeros() {
        let shown = [100.0, 87.5, 33.333, 0.0, -0.001].map(number);
        assert_eq!(shown, ["100", "87.5", "33.33", "0", "0"]);
    }

    #[test]
    fn times_have_the_units_that_fit() {
        let shown = [4.21, 59.96, 61.0, 3_725.0].map(duration);
        assert_eq!(shown, ["4.2 s", "59 s", "1 min 1 s", "1 h 2 min"]);
    }

    #[test]
    fn a_percentage_of_zero_is_a_dash() {
        assert_eq!(percent(0.0, 0.0), "–");
        assert_eq!(percent(1.0, 3.0), "33 %");
    }
}
