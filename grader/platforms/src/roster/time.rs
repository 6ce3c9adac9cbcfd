//! Parses times in the many formats that platforms, spreadsheets and people use.

use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;

use crate::download::zone::instant;
use crate::number::Number;

/// Which number of `05/10/2026` is the day.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Order {
    DayFirst,
    MonthFirst,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ParseTimeError {
    /// The day and the month could be swapped.
    Ambiguous,
    /// The text is not a valid time in any known format.
    Invalid,
}

/// The prefixes of each month's name in English, German, French, Spanish, Italian, Dutch and
/// Portuguese. No prefix belongs to two months.
const MONTHS: [&[&str]; 12] = [
    &["jan", "jän", "ene", "gen"],
    &["feb", "fév", "fev"],
    &["mar", "mär", "maa", "mrt", "mrz"],
    &["apr", "avr", "abr"],
    &["may", "mai", "mag", "mei"],
    &["jun", "juin", "giu"],
    &["jul", "juil", "lug"],
    &["aug", "aoû", "aou", "ago"],
    &["sep", "set"],
    &["oct", "okt", "ott", "out"],
    &["nov"],
    &["dec", "dez", "déc", "dic"],
];

/// Infers the order of day and month from a column's unambiguous dates, provided that they agree.
pub(super) fn order<'a>(values: impl Iterator<Item = &'a str>) -> Option<Order> {
    let mut orders = values.filter_map(|value| match &*numbers(value.split(' ').next()?) {
        [first, second, _] if value.contains(['/', '-']) => match (first, second) {
            (13..=31, 1..=12) => Some(Order::DayFirst),
            (1..=12, 13..=31) => Some(Order::MonthFirst),
            _ => None,
        },
        _ => None,
    });
    let first = orders.next()?;
    orders.all(|order| order == first).then_some(first)
}

/// Parses a time. An empty cell or a dash gives `Ok(None)`.
pub(super) fn read(
    text: &str,
    zone: &TimeZone,
    order: Option<Order>,
) -> Result<Option<Timestamp>, ParseTimeError> {
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    if text.is_empty() || text == "-" {
        return Ok(None);
    }
    if let Some(time) = parse_with_zone(&text) {
        return Ok(Some(time));
    }
    let known = text.parse().ok().or_else(|| parse_serial(&text));
    let time = match known.or_else(|| parse_with_month_name(&text)) {
        Some(time) => time,
        None => parse_numeric(&text, order)?,
    };
    instant(time, zone).map(Some).ok_or(ParseTimeError::Invalid)
}

fn parse_with_zone(text: &str) -> Option<Timestamp> {
    let joined = match text.rsplit_once(' ') {
        Some((time, "UTC" | "Z")) => format!("{time}Z"),
        Some((time, zone)) if zone.starts_with(['+', '-']) => format!("{time}{zone}"),
        _ => text.to_owned(),
    };
    joined.parse().ok()
}

/// Parses a spreadsheet's serial date, such as `46300.5854166667`, which counts the days since the
/// end of 1899.
fn parse_serial(text: &str) -> Option<DateTime> {
    const EPOCH: DateTime = DateTime::constant(1899, 12, 30, 0, 0, 0, 0);
    let number: Number = text.parse().ok()?;
    let days = number.to_f64();
    // To avoid misreading other numbers, require a time of day and a year from 1982 to 2064.
    if !(30_000.0..60_000.0).contains(&days) || number.digits().1.is_empty() {
        return None;
    }
    let seconds = (days * 86_400.0).round() as i64;
    EPOCH
        .checked_add(jiff::SignedDuration::from_secs(seconds))
        .ok()
}

/// Reads times with a month's name, such as `Monday, 5 October 2026, 2:03 PM`.
fn parse_with_month_name(text: &str) -> Option<DateTime> {
    let lower = text.to_lowercase();
    let words = lower.split([' ', ',', '.']).filter(|word| !word.is_empty());
    let mut day = None;
    let mut month = None;
    let mut year = None;
    for word in words.clone() {
        if let Ok(number) = word.parse::<i16>() {
            let place = if number > 31 { &mut year } else { &mut day };
            if place.replace(number).is_some() {
                return None;
            }
        } else if let Some(at) = month_of(word)
            && month.replace(at).is_some()
        {
            return None;
        }
    }
    date_time(year?, month?, day?, &lower)
}

fn month_of(word: &str) -> Option<i16> {
    let begins = |names: &&[&str]| names.iter().any(|name| word.starts_with(name));
    let at = MONTHS.iter().position(begins)?;
    // These only begin like March: `martes` and `mardi` mean Tuesday, the Dutch `maandag` means
    // Monday, and the Finnish `marraskuu` means November.
    if ["mart", "mard", "maan", "marr"]
        .iter()
        .any(|prefix| word.starts_with(prefix))
    {
        return None;
    }
    i16::try_from(at + 1).ok()
}

/// Reads times such as `05.10.2026 14:03`, `10/5/2026 2:03 PM` and `2026/10/05 14:03`.
fn parse_numeric(text: &str, order: Option<Order>) -> Result<DateTime, ParseTimeError> {
    let date = text.split([' ', ',', 'T']).next().unwrap_or_default();
    let [first, second, third] = numbers(date)[..] else {
        return Err(ParseTimeError::Invalid);
    };
    let (year, month, day) = if first > 31 {
        (first, second, third)
    } else if date.contains('.') {
        (third, second, first)
    } else {
        match (first, second, order) {
            (13.., _, _) | (_, _, Some(Order::DayFirst)) => (third, second, first),
            (_, 13.., _) | (_, _, Some(Order::MonthFirst)) => (third, first, second),
            _ if first == second => (third, first, second),
            _ => return Err(ParseTimeError::Ambiguous),
        }
    };
    let year = if year < 100 { year + 2000 } else { year };
    date_time(year, month, day, &text[date.len()..].to_lowercase()).ok_or(ParseTimeError::Invalid)
}

/// Splits a date into its numbers. The result is empty if any part is not a number.
fn numbers(date: &str) -> Vec<i16> {
    let parts = date.split(['.', '/', '-']).filter(|part| !part.is_empty());
    let numbers: Result<Vec<i16>, _> = parts.map(str::parse).collect();
    numbers.unwrap_or_default()
}

/// Combines a date with the time of day in `text`, or with midnight if there is none.
fn date_time(year: i16, month: i16, day: i16, text: &str) -> Option<DateTime> {
    let clock = text
        .split([' ', ','])
        .find(|word| word.contains(':'))
        .unwrap_or("0:00");
    let digits = clock.trim_end_matches(|letter: char| !letter.is_ascii_digit());
    let mut parts = digits.split(':').map(|part| part.parse::<i8>().ok());
    let hour = parts.next()??;
    let minute = parts.next()??;
    let second = parts.next().flatten().unwrap_or(0);

    let letters: String = text
        .chars()
        .filter(|letter| letter.is_ascii_alphabetic())
        .collect();
    let hour = match (letters.ends_with("am"), letters.ends_with("pm"), hour) {
        (true, _, 12) => 0,
        (_, true, 1..=11) => hour + 12,
        _ => hour,
    };
    let small = |number: i16| i8::try_from(number).ok();
    DateTime::new(year, small(month)?, small(day)?, hour, minute, second, 0).ok()
}

#[cfg(test)]
mod tests {
    use jiff::tz::TimeZone;

    use super::{Order, ParseTimeError, order, read};

    #[track_caller]
    fn check(text: &str, expected: Result<&str, ParseTimeError>) {
        let zone = TimeZone::get("Europe/Berlin").unwrap();
        let found = read(text, &zone, None).map(|time| time.unwrap().to_string());
        assert_eq!(found, expected.map(str::to_owned), "{text}");
    }

    #[test]
    fn times_are_read_as_people_and_platforms_write_them() {
        for text in [
            "2026-10-05T12:03:00Z",
            "2026-10-05 12:03:00 UTC",
            "2026-10-05 05:03:00 -0700",
            "2026-10-05 14:03:00 +02:00",
            "2026-10-05 14:03",
            "2026-10-05T14:03:00",
            "2026/10/05 14:03",
            "05.10.2026 14:03",
            "5.10.26, 14:03:00",
            "Monday, 5 October 2026, 2:03 PM",
            "October 5, 2026 2:03\u{202f}PM",
            "Montag, 5. Oktober 2026, 14:03",
            "maandag, 5 oktober 2026, 14:03",
            "lundi 5 octobre 2026, 14:03",
            "lunes, 5 de octubre de 2026, 14:03",
            "46300.5854166667",
        ] {
            check(text, Ok("2026-10-05T12:03:00Z"));
        }
        check(
            "martes, 6 de octubre de 2026, 0:15",
            Ok("2026-10-05T22:15:00Z"),
        );
        check("13/10/2026 12:15 AM", Ok("2026-10-12T22:15:00Z"));
        check("05/10/2026 14:03", Err(ParseTimeError::Ambiguous));
        check("5. marraskuuta 2026", Err(ParseTimeError::Invalid));
        check("yesterday", Err(ParseTimeError::Invalid));
        check("46300", Err(ParseTimeError::Invalid));
        check("2026-13-05 14:03", Err(ParseTimeError::Invalid));
    }

    #[test]
    fn one_date_may_show_the_order_of_all() {
        let of = |dates: &[&str]| order(dates.iter().copied());
        assert_eq!(
            of(&["05/10/2026", "13/10/2026 1:00"]),
            Some(Order::DayFirst)
        );
        assert_eq!(of(&["05/10/2026", "10/13/2026"]), Some(Order::MonthFirst));
        assert_eq!(of(&["05/10/2026"]), None);
        assert_eq!(of(&["13/10/2026", "10/13/2026"]), None);
    }
}
