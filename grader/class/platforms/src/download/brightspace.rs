//! Parses Brightspace's file names, such as
//! `13394-80551 - Ada Example - Oct 5, 2026 1203 PM - lib.rs`. A folder's name ends after the time.

use jiff::civil::DateTime;
use jiff::tz::TimeZone;

use super::claim::Claim;
use super::zone::instant;
use crate::names::is_number;
use crate::person::IdKind;

const SEPARATOR: &str = " - ";

pub(super) fn read(name: &str, is_folder: bool, zone: &TimeZone) -> Option<Claim> {
    let (pair, rest) = name.split_once(SEPARATOR)?;
    let (one, other) = pair.split_once('-')?;
    if !is_number(one) || !is_number(other) {
        return None;
    }

    // The names of the student and the file may contain the separator too, so look for the split
    // that has a date in the middle.
    let ends: Vec<usize> = rest.match_indices(SEPARATOR).map(|(at, _)| at).collect();
    let splits = ends.iter().filter_map(|&at| {
        let title = &rest[..at];
        let after = &rest[at + SEPARATOR.len()..];
        match after.split_once(SEPARATOR) {
            Some((date, original_name)) if !is_folder => Some((title, date, original_name)),
            None if is_folder => Some((title, after, "")),
            _ => None,
        }
    });
    let known = splits
        .clone()
        .find(|(_, date, _)| read_time(date).is_some());
    let (title, date, original_name) =
        known.or_else(|| splits.clone().find(|(_, date, _)| is_date(date)))?;

    let label = name[..name.len() - original_name.len()].trim_end_matches(SEPARATOR);
    let mut claim = Claim::individual(label, title, (IdKind::Folder, pair));
    claim.handed_in_at = read_time(date).and_then(|time| instant(time, zone));
    claim.original_name = original_name.to_owned();
    Some(claim)
}

/// Checks for a day, a year and a time, which a date has in every language.
fn is_date(text: &str) -> bool {
    let numbers = text.split(|letter: char| !letter.is_ascii_digit());
    let numbers: Vec<&str> = numbers.filter(|number| !number.is_empty()).collect();
    let is_year = |number: &&str| number.len() == 4 && number.starts_with("20");
    numbers.len() > 2 && numbers.iter().any(is_year)
}

/// Parses a time such as `Oct 5, 2026 1203 PM`. Only English is supported.
fn read_time(text: &str) -> Option<DateTime> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let [month, day, year, clock, half] = words[..] else {
        return None;
    };
    // The hour has one or two digits, and the minutes follow without a separator.
    let clock = clock.replace(':', "");
    let (hour, minute) = clock.split_at_checked(clock.len().checked_sub(2)?)?;
    let plain = format!("{month} {day} {year} {hour}:{minute} {half}");
    DateTime::strptime("%b %d, %Y %I:%M %p", plain).ok()
}
