//! How Brightspace names what it packs:
//! `13394-80551 - Ada Example - Oct 5, 2026 1203 PM - lib.rs`, or a folder without the file's name.

use jiff::civil::DateTime;
use jiff::tz::TimeZone;

use super::claim::Claim;
use super::zone::instant;
use crate::names::is_number;
use crate::person::IdKind;

const BETWEEN: &str = " - ";

pub(super) fn read(name: &str, is_folder: bool, zone: &TimeZone) -> Option<Claim> {
    let (pair, rest) = name.split_once(BETWEEN)?;
    let (one, other) = pair.split_once('-')?;
    if !is_number(one) || !is_number(other) {
        return None;
    }
    // Names of persons and files may hold the separator too: the date shows where the one ends and
    // the other begins.
    let ends: Vec<usize> = rest.match_indices(BETWEEN).map(|(at, _)| at).collect();
    let splits = ends.iter().filter_map(|&at| {
        let (title, after) = (&rest[..at], &rest[at + BETWEEN.len()..]);
        match after.split_once(BETWEEN) {
            Some((date, own_name)) if !is_folder => Some((title, date, own_name)),
            None if is_folder => Some((title, after, "")),
            _ => None,
        }
    });
    let known = splits
        .clone()
        .find(|(_, date, _)| read_time(date).is_some());
    let (title, date, own_name) =
        known.or_else(|| splits.clone().find(|(_, date, _)| is_date(date)))?;
    let label = name[..name.len() - own_name.len()].trim_end_matches(BETWEEN);
    let mut claim = Claim::of(label, title, (IdKind::Folder, pair));
    claim.handed_in_at = read_time(date).and_then(|time| instant(time, zone));
    claim.own_name = own_name.to_owned();
    Some(claim)
}

/// Whether a text can be a date with a time: dates are written in the site's language, but a day, a year
/// and a time are in all of them.
fn is_date(text: &str) -> bool {
    let numbers = text.split(|letter: char| !letter.is_ascii_digit());
    let numbers: Vec<&str> = numbers.filter(|number| !number.is_empty()).collect();
    let is_year = |number: &&str| number.len() == 4 && number.starts_with("20");
    numbers.len() > 2 && numbers.iter().any(is_year)
}

/// Reads `Oct 5, 2026 1203 PM`; other languages have no time here.
fn read_time(text: &str) -> Option<DateTime> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let [month, day, year, clock, half] = words[..] else {
        return None;
    };
    // The hour has one digit or two, and nothing stands between it and the minutes.
    let clock = clock.replace(':', "");
    let (hour, minute) = clock.split_at_checked(clock.len().checked_sub(2)?)?;
    let plain = format!("{month} {day} {year} {hour}:{minute} {half}");
    DateTime::strptime("%b %d, %Y %I:%M %p", plain).ok()
}
