//! Parses times in the many formats that platforms, spreadsheets and people use.
//!
//! A time is a date, then a time of day, and then perhaps a zone. Every word must belong to one of
//! these, because a word that was skipped might have changed the meaning.

mod words;

use jiff::Timestamp;
use jiff::civil::{Date, DateTime, Time};
use jiff::tz::{Offset, TimeZone};

use self::Token::{Digits, Sign, Word};
use self::words::Half;
use crate::download::zone::instant;
use crate::names::normalize;
use crate::number::Number;

/// The order of the numbers in a date such as `05/10/26`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Order {
    Dmy,
    Mdy,
    Ymd,
}

const ORDERS: [Order; 3] = [Order::Dmy, Order::Mdy, Order::Ymd];

/// Why a text is not a time. The messages follow the text in a sentence.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TimeError {
    /// The day, the month and the year could be in several orders.
    #[error("can mean two different days")]
    Ambiguous,
    /// The abbreviation after the time is unknown, or is used for several zones.
    #[error("does not end in an unambiguous time zone")]
    Zone,
    /// The text is not in any known format.
    #[error("is not a date and a time of day that can be read")]
    Invalid,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Token<'a> {
    Digits(&'a str),
    Word(&'a str),
    Sign(&'a str),
}

/// What a text says, before its column and the class's time zone are taken into account.
struct Parsed<'a> {
    dates: Dates,
    time: Time,
    zone: Zone<'a>,
}

enum Dates {
    Certain(Date),
    /// The valid readings of a date whose format does not show its order.
    Possible(Vec<(Order, Date)>),
}

enum Zone<'a> {
    Unstated,
    Fixed(Offset),
    Abbreviated(&'a str),
}

/// Returns the order of a column's dates, if exactly one fits them all.
pub(super) fn order<'a>(values: impl Iterator<Item = &'a str>) -> Option<Order> {
    let mut orders = ORDERS.to_vec();
    for value in values {
        if let Some(Dates::Possible(dates)) = parse(&simplify(value)).map(|parsed| parsed.dates) {
            orders.retain(|order| dates.iter().any(|(fitting, _)| fitting == order));
        }
    }
    match orders[..] {
        [only] => Some(only),
        _ => None,
    }
}

/// Parses a time, which is in `zone` unless it names another. An empty cell or a dash gives
/// `Ok(None)`.
pub(super) fn read(
    text: &str,
    zone: &TimeZone,
    order: Option<Order>,
) -> Result<Option<Timestamp>, TimeError> {
    let text = text.trim();
    if text.is_empty() || text == "-" {
        return Ok(None);
    }
    let local = |time| instant(time, zone).ok_or(TimeError::Invalid);
    if let Some(time) = parse_serial(text) {
        return local(time).map(Some);
    }

    let text = simplify(text);
    let parsed = parse(&text).ok_or(TimeError::Invalid)?;
    let time = parsed.dates.choose(order)?.to_datetime(parsed.time);
    let offset = match parsed.zone {
        Zone::Unstated => return local(time).map(Some),
        Zone::Fixed(offset) => offset,
        Zone::Abbreviated(name) => {
            // `CST` or `IST` is clear enough if it is what the class's own zone is called.
            let own = zone.to_offset_info(local(time)?);
            if own.abbreviation().eq_ignore_ascii_case(name) {
                own.offset()
            } else {
                words::offset_of(name).ok_or(TimeError::Zone)?
            }
        }
    };
    let time = offset.to_timestamp(time);
    time.map(Some).or(Err(TimeError::Invalid))
}

impl Dates {
    fn choose(self, order: Option<Order>) -> Result<Date, TimeError> {
        let mut dates = match self {
            Self::Certain(date) => return Ok(date),
            Self::Possible(dates) => dates,
        };
        dates.retain(|(fitting, _)| order.is_none_or(|order| order == *fitting));
        dates.dedup_by_key(|(_, date)| *date);
        match dates[..] {
            [] => Err(TimeError::Invalid),
            [(_, date)] => Ok(date),
            _ => Err(TimeError::Ambiguous),
        }
    }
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

/// Reduces a text to one spelling of each letter, digit and sign, and of `am` and `pm`.
fn simplify(text: &str) -> String {
    let text = normalize(text).to_lowercase().replace('−', "-");
    let text = text.replace(". m.", ".m.");
    text.replace("a.m.", "am").replace("p.m.", "pm")
}

/// Splits a text into runs of digits, runs of letters and single signs, dropping the spaces.
fn tokenize(text: &str) -> Vec<Token<'_>> {
    let mut tokens = Vec::new();
    let mut rest = text.trim_start();
    while let Some(first) = rest.chars().next() {
        let run = |is_part: fn(char) -> bool| {
            &rest[..rest.find(|char| !is_part(char)).unwrap_or(rest.len())]
        };
        let token = if first.is_ascii_digit() {
            Digits(run(|char| char.is_ascii_digit()))
        } else if first.is_alphabetic() {
            Word(run(char::is_alphabetic))
        } else {
            Sign(&rest[..first.len_utf8()])
        };
        let (Digits(taken) | Word(taken) | Sign(taken)) = token;
        rest = rest[taken.len()..].trim_start();
        tokens.push(token);
    }
    tokens
}

/// Looks for the place at which a complete date is followed by a complete time.
fn parse(text: &str) -> Option<Parsed<'_>> {
    /// No format has nearly this many parts, and the search takes quadratic time.
    const MAX_TOKENS: usize = 40;
    let tokens = tokenize(text);
    if tokens.len() > MAX_TOKENS {
        return None;
    }
    (1..tokens.len()).find_map(|at| {
        let mut date = tokens[..at].to_vec();
        let (time, mut rest) = parse_clock(&tokens[at..])?;
        // `git log` writes the year before the zone, and `date` writes it afterwards.
        let is_year = |token: &Token<'_>| matches!(token, Digits(digits) if digits.len() == 4);
        if let [year, zone @ ..] = rest
            && is_year(year)
        {
            date.push(*year);
            rest = zone;
        } else if let [Word(_), year] = rest
            && is_year(year)
        {
            date.push(*year);
            rest = &rest[..1];
        }
        Some(Parsed {
            zone: parse_zone(rest)?,
            dates: parse_date(&date)?,
            time,
        })
    })
}

/// Reads a time of day such as `14:03:22`, `14.03`, `14h03`, `2 pm` or `下午 2:03` from the start
/// of `tokens`, and returns the rest.
fn parse_clock<'t, 'a>(mut tokens: &'t [Token<'a>]) -> Option<(Time, &'t [Token<'a>])> {
    let mut half = None;
    if let [Word(word), rest @ ..] = tokens {
        half = Some(words::half_of(word)?);
        tokens = rest;
    }
    let [Digits(hour), rest @ ..] = tokens else {
        return None;
    };
    tokens = rest;

    let mut parts = Vec::new();
    while let [Sign(":" | ".") | Word("h"), Digits(part), rest @ ..] = tokens
        && part.len() == 2
        && parts.len() < 2
    {
        parts.push(part.parse().ok()?);
        tokens = rest;
    }
    let mut nanoseconds = 0;
    if let ([_, _], [Sign("." | ","), Digits(fraction), rest @ ..]) = (&parts[..], tokens) {
        nanoseconds = format!("{fraction:0<9.9}").parse().ok()?;
        tokens = rest;
    }

    match tokens {
        [Word(word), rest @ ..] if half.is_none() && words::half_of(word).is_some() => {
            half = words::half_of(word);
            tokens = rest;
        }
        [Word("h" | "hrs" | "uhr" | "uur"), rest @ ..] => tokens = rest,
        // A number by itself is not a time.
        _ if parts.is_empty() => return None,
        _ => {}
    }
    let hour = match (half, hour.parse().ok()?) {
        (Some(Half::Am), 12) => 0,
        (Some(Half::Am), 13..) => return None,
        (Some(Half::Pm), hour @ ..12) => hour + 12,
        (_, hour) => hour,
    };
    let part = |at: usize| parts.get(at).copied().unwrap_or(0);
    Some((Time::new(hour, part(0), part(1), nanoseconds).ok()?, tokens))
}

/// Reads a zone such as `+02:00`, `-0700`, `GMT-4` or `EDT`.
fn parse_zone<'a>(tokens: &[Token<'a>]) -> Option<Zone<'a>> {
    let (sign, offset) = match tokens {
        [] => return Some(Zone::Unstated),
        [Word(name)] | [Sign("("), Word(name), Sign(")")] => return Some(Zone::Abbreviated(name)),
        [Word("utc" | "gmt"), Sign(sign @ ("+" | "-")), offset @ ..]
        | [Sign(sign @ ("+" | "-")), offset @ ..] => (*sign, offset),
        _ => return None,
    };
    let (hours, minutes) = match *offset {
        [Digits(hours), Sign(":"), Digits(minutes)] => (hours, minutes),
        [Digits(both)] if both.len() == 4 => both.split_at(2),
        [Digits(hours)] => (hours, "00"),
        _ => return None,
    };
    // Anything else is more likely the end of a period, as in `18:30-19:15`.
    let hours: i32 = hours.parse().ok().filter(|hours| *hours <= 14)?;
    let minutes: i32 = minutes.parse().ok().filter(|it| [0, 30, 45].contains(it))?;
    let seconds = hours * 3600 + minutes * 60;
    let offset = Offset::from_seconds(if sign == "-" { -seconds } else { seconds });
    offset.ok().map(Zone::Fixed)
}

/// Reads a date such as `Monday, 5 October 2026`, `05.10.2026`, `10/5/26` or `2026年10月5日`.
fn parse_date(tokens: &[Token<'_>]) -> Option<Dates> {
    let mut numbers = Vec::new();
    let mut month = None;
    for token in tokens {
        match *token {
            Digits(digits) => numbers.push(digits),
            Sign("," | "." | "/" | "-" | "(" | ")" | "'" | "@") => {}
            // In Spanish, French and Italian, `mar` is also short for Tuesday.
            Word(word) if words::month_of(word).is_some() && month.is_none_or(|it| it == "mar") => {
                month = Some(word);
            }
            Word(word) if words::is_weekday(word) || words::is_filler(word) => {}
            _ => return None,
        }
    }

    let date = |year: &str, month: i8, day: &str| {
        let year = match (year.len(), year.parse::<i16>().ok()?) {
            (4, year) => year,
            // No class was graded before 2020, so a smaller number is a day or a month.
            (2, year @ 20..) => year + 2000,
            _ => return None,
        };
        Date::new(year, month, day.parse().ok()?).ok()
    };
    match (&numbers[..], month) {
        ([year, day] | [day, year], Some(month)) if year.len() == 4 => {
            date(year, words::month_of(month)?, day).map(Dates::Certain)
        }
        (&[first, second, third], None) => {
            let reading = |order| match order {
                Order::Dmy => date(third, second.parse().ok()?, first),
                Order::Mdy => date(third, first.parse().ok()?, second),
                Order::Ymd => date(first, second.parse().ok()?, third),
            };
            let mut triples = tokens.windows(3);
            if first.len() == 4 {
                reading(Order::Ymd).map(Dates::Certain)
            } else if triples.any(|triple| triple == [Digits(first), Sign("."), Digits(second)]) {
                reading(Order::Dmy).map(Dates::Certain)
            } else {
                let readings = ORDERS.map(|order| Some((order, reading(order)?)));
                Some(Dates::Possible(readings.into_iter().flatten().collect()))
            }
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use jiff::tz::TimeZone;

    use super::{Order, TimeError, order, read};

    #[track_caller]
    fn check(zone: &str, texts: &[&str], expected: Result<&str, TimeError>) {
        let zone = TimeZone::get(zone).unwrap();
        for text in texts {
            let actual = read(text, &zone, None).map(|time| time.unwrap().to_string());
            assert_eq!(actual, expected.map(str::to_owned), "{text}");
        }
    }

    #[test]
    fn local_times_are_read_as_people_and_platforms_write_them() {
        let texts = [
            "2026-10-13 18:30",
            "2026-10-13T18:30:00.000",
            "2026/10/13 18:30",
            "13.10.2026 18.30",
            "13.10.26, 18:30:00 Uhr",
            "13/10/2026 18h30",
            "10/13/26 6:30 p.m.",
            "13/10/2026 6:30:00 p. m.",
            "26-10-13 18:30",
            "13-Oct-2026 18:30",
            "Tuesday, 13 October 2026, 6:30 PM",
            "October 13th, 2026 at 6:30\u{202f}PM",
            "Tue Oct 13 18:30:00 2026",
            "Dienstag, 13. Oktober 2026, 18:30",
            "dinsdag, 13 oktober 2026, 18:30",
            "mar. 13 oct. 2026 à 18:30",
            "martes, 13 de octubre de 2026, 18:30",
            "terça-feira, 13 de outubro de 2026 às 18:30",
            "2026/10/13 下午 6:30",
            "2026年 10月 13日(火曜日) 18:30",
            "2026. 10. 13 오후 6:30:00",
            "46308.7708333333",
        ];
        check("Europe/Berlin", &texts, Ok("2026-10-13T16:30:00Z"));
        let texts = [
            "Mar 13, 2026 at 12am",
            "13/3/2026 12:00 AM",
            "13 mars 2026 0h",
        ];
        check("UTC", &texts, Ok("2026-03-13T00:00:00Z"));
    }

    #[test]
    fn a_stated_zone_overrides_that_of_the_class() {
        let texts = [
            "2026-10-13T22:30:00Z",
            "2026-10-14T00:30:00.000000+02:00",
            "2026/10/13 22:30:00 UTC",
            "2026-10-13 15:30:00 -0700",
            "10/14/2026 04:00:00 +05:30",
            "2026/10/13 6:30:00 PM GMT-4",
            "Oct 13, 2026 6:30 PM EDT",
            "Tue, 13 Oct 2026 22:30:00 GMT",
            "Tue Oct 13 18:30:00 2026 -0400",
            "Tue Oct 13 18:30:00 EDT 2026",
            "14.10.2026 00:30 (MESZ)",
        ];
        check("Asia/Tokyo", &texts, Ok("2026-10-13T22:30:00Z"));
    }

    #[test]
    fn an_abbreviation_of_several_zones_must_be_that_of_the_class() {
        let text = ["2026-12-14 12:00 CST"];
        check("America/Chicago", &text, Ok("2026-12-14T18:00:00Z"));
        check("Asia/Shanghai", &text, Ok("2026-12-14T04:00:00Z"));
        check("Europe/Berlin", &text, Err(TimeError::Zone));
    }

    #[test]
    fn nothing_is_skipped_or_guessed() {
        let invalid = [
            "yesterday",
            "46300",
            "2026-10-13",
            "13 October 2026",
            "2026-13-05 14:03",
            "2026-10-13 1830",
            "2026-10-13 18:30 AM",
            "2026-10-13 18:30-19:15",
            "2026-10-13 6:30 in the evening",
            "2026-10-13 6:30 + 2 days",
            "2026-10-13T18:30[Asia/Tokyo]",
            "before 13 October 2026 18:30",
            "maybe 13 2026 18:30",
            "13 October 2026 November 18:30",
            "5. marraskuuta 2026 14:03",
        ];
        check("UTC", &invalid, Err(TimeError::Invalid));
        let ambiguous = ["05/10/2026 14:03", "05-10-26 14:03", "27/10/26 14:03"];
        check("UTC", &ambiguous, Err(TimeError::Ambiguous));
        check("UTC", &["2026-10-13 6:30 abends"], Err(TimeError::Zone));
    }

    #[test]
    fn one_date_may_show_the_order_of_all() {
        let of = |dates: [&str; 2]| {
            let times = dates.map(|date| format!("{date} 14:03"));
            order(times.iter().map(String::as_str))
        };
        assert_eq!(of(["05/10/2026", "13/10/2026"]), Some(Order::Dmy));
        assert_eq!(of(["05/10/2026", "10/13/2026"]), Some(Order::Mdy));
        assert_eq!(of(["26/10/27", "26/11/02"]), Some(Order::Ymd));
        assert_eq!(of(["05/10/2026", "2026-10-13"]), None);
        assert_eq!(of(["13/10/2026", "10/13/2026"]), None);
    }
}
