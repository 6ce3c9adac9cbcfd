//! Reads numbers as people, spreadsheets and learning platforms write them, in any locale.

use std::str::FromStr;

/// The largest number of digits, which is enough to write any `f64` without an exponent.
const MAX_DIGITS: usize = 400;

/// The digit zero of each script in which some locale writes its numbers. The other nine digits
/// follow it.
const ZEROS: [char; 14] = [
    '0', '\u{660}', '\u{6f0}', '\u{966}', '\u{9e6}', '\u{a66}', '\u{ae6}', '\u{be6}', '\u{e50}',
    '\u{ed0}', '\u{f20}', '\u{1040}', '\u{17e0}', '\u{ff10}',
];

/// A decimal number that was read from text, such as `1,080.50`, `1 080,5`, `1'080.5` or
/// `1.0805E+03`.
///
/// A single point or comma is always read as the decimal separator. [`Number::as_thousands`] gives
/// the other reading of a spelling that has two.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Number {
    is_negative: bool,
    whole: String,
    fraction: String,
    is_ambiguous: bool,
}

/// Why a text is not a [`Number`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum NumberError {
    /// The text has no digits, or has characters that no number has.
    #[error("it is not a number")]
    NotANumber,
    /// The text has separators in places where no locale puts them, as in `1,08.5` or `4 5`.
    #[error("its separators do not divide the digits into thousands")]
    Grouping,
    /// The number has hundreds of digits.
    #[error("it has too many digits")]
    TooLong,
}

impl Number {
    /// Returns whether the number is below zero.
    pub fn is_negative(&self) -> bool {
        self.is_negative
    }

    /// Returns the ASCII digits before and after the decimal separator. Either part may be empty,
    /// and trailing zeros are kept.
    pub fn digits(&self) -> (&str, &str) {
        (&self.whole, &self.fraction)
    }

    /// Returns the nearest floating-point number.
    pub fn to_f64(&self) -> f64 {
        let sign = if self.is_negative { "-" } else { "" };
        let text = format!("{sign}0{}.{}0", self.whole, self.fraction);
        text.parse().expect("the text is a plain decimal")
    }

    /// Returns the number that the text means if its only separator stands for thousands, as it can
    /// in `1,080` and `1.080`. Returns `None` if the text has only one meaning.
    pub fn as_thousands(&self) -> Option<Self> {
        self.is_ambiguous.then(|| Self {
            is_negative: self.is_negative,
            whole: format!("{}{}", self.whole, self.fraction),
            fraction: String::new(),
            is_ambiguous: false,
        })
    }
}

impl FromStr for Number {
    type Err = NumberError;

    fn from_str(text: &str) -> Result<Self, NumberError> {
        // Split off the sign and the exponent.
        let text: String = text.chars().filter_map(to_ascii).collect();
        let text = text.trim();
        let unsigned = text.trim_prefix(['+', '-']).trim_start();
        let (mantissa, exponent) = match unsigned.split_once('e') {
            Some((mantissa, exponent)) => {
                let exponent = exponent.parse::<i16>();
                (mantissa, Some(exponent.or(Err(NumberError::NotANumber))?))
            }
            None => (unsigned, None),
        };
        let is_known = |char: char| char.is_ascii_digit() || ".,;' ".contains(char);
        if !mantissa.chars().all(is_known) || !mantissa.contains(|char: char| char.is_ascii_digit())
        {
            return Err(NumberError::NotANumber);
        }

        // Find the decimal separator, and remove the others.
        let (whole, fraction) = split_at_decimals(mantissa);
        let is_ambiguous = exponent.is_none()
            && !mantissa.contains([';', '\'', ' '])
            && fraction.len() == 3
            && is_first_group(whole, 3);
        let mut number = Self {
            is_negative: text.starts_with('-')
                && mantissa.contains(|char| matches!(char, '1'..='9')),
            whole: without_thousands(whole).ok_or(NumberError::Grouping)?,
            fraction: without_spaces(fraction).ok_or(NumberError::Grouping)?,
            is_ambiguous,
        };

        // Apply the exponent by moving digits across the decimal separator.
        let exponent = exponent.unwrap_or_default();
        let places = usize::from(exponent.unsigned_abs());
        if number.whole.len() + number.fraction.len() + places > MAX_DIGITS {
            return Err(NumberError::TooLong);
        }
        if exponent > 0 {
            let digits = format!("{:0<places$}", number.fraction);
            number.whole += &digits[..places];
            number.fraction = digits[places..].to_owned();
        } else if exponent < 0 {
            let mut digits = format!("{:0>places$}", number.whole);
            number.fraction = digits.split_off(digits.len() - places) + &number.fraction;
            number.whole = digits;
        }
        Ok(number)
    }
}

/// Maps the digits, signs and separators of all locales to ASCII, and drops marks for the writing
/// direction. The Arabic decimal separator becomes `;`, because unlike a point or a comma it never
/// stands for thousands.
fn to_ascii(char: char) -> Option<char> {
    let digit = |zero: char| char::from_digit(u32::from(char).checked_sub(zero.into())?, 10);
    Some(match char {
        '\u{200b}'..='\u{200f}' | '\u{61c}' | '\u{feff}' => return None,
        '\u{66b}' => ';',
        ';' => char::REPLACEMENT_CHARACTER,
        '\u{ff0e}' => '.',
        '\u{ff0c}' => ',',
        '\u{2018}' | '\u{2019}' | '\u{2bc}' | '\u{66c}' | '_' => '\'',
        '\u{2212}' | '\u{2013}' | '\u{ff0d}' => '-',
        '\u{ff0b}' => '+',
        'E' => 'e',
        _ if char.is_whitespace() => ' ',
        _ => ZEROS.into_iter().find_map(digit).unwrap_or(char),
    })
}

/// Splits at the decimal separator, which is the last point or comma unless the same character also
/// appears earlier.
fn split_at_decimals(mantissa: &str) -> (&str, &str) {
    match mantissa.rsplit_once(['.', ',', ';']) {
        Some((whole, fraction)) if !whole.contains(&mantissa[whole.len()..=whole.len()]) => {
            (whole, fraction)
        }
        _ => (mantissa, ""),
    }
}

/// Removes the thousands separators, if they are all alike and in the right places. India groups by
/// two digits above 1,000.
fn without_thousands(whole: &str) -> Option<String> {
    let Some(separator) = whole.chars().find(|char| !char.is_ascii_digit()) else {
        return Some(whole.to_owned());
    };
    let groups: Vec<&str> = whole.split(separator).collect();
    let [first, middle @ .., last] = &groups[..] else {
        return None;
    };
    let is_grouped_by =
        |len: usize| is_first_group(first, len) && middle.iter().all(|group| is_group(group, len));
    (separator != ';' && is_group(last, 3) && (is_grouped_by(3) || is_grouped_by(2)))
        .then(|| groups.concat())
}

/// Removes the spaces with which scientific texts group decimals in threes.
fn without_spaces(fraction: &str) -> Option<String> {
    let groups: Vec<&str> = fraction.split(' ').collect();
    let (last, others) = groups.split_last()?;
    let is_grouped = others.iter().all(|group| is_group(group, 3)) && is_group(last, last.len());
    is_grouped.then(|| groups.concat())
}

fn is_group(text: &str, len: usize) -> bool {
    text.len() == len && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn is_first_group(text: &str, max_len: usize) -> bool {
    (1..=max_len).any(|len| is_group(text, len)) && !text.starts_with('0')
}

/// Reads the number in a cell, in any spelling that [`Number`] accepts. A single point or comma is
/// the decimal separator.
pub fn parse_number(text: &str) -> Option<f64> {
    Some(text.parse::<Number>().ok()?.to_f64())
}
