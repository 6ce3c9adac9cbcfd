//! Numbers without rounding errors: a binary fraction can put a mark of exactly 80 just below its letter.

use std::cmp::Ordering;
use std::fmt;
use std::iter::Sum;
use std::ops::{Add, Div, Mul, Sub};

use grader::score::Points;
use num_rational::BigRational;
use num_traits::ToPrimitive;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer};

use super::Rounding;

/// The decimals that are displayed.
const DECIMALS: usize = 4;
/// No `f64` is written with more digits.
const MOST_DIGITS: usize = 400;

/// A fraction. It is displayed as a decimal, which ends in `...` if it is cut off.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Exact(Fraction);

/// Each number has one form: in lowest terms, with a positive denominator, and `Big` only if it is too large for `Small`.
/// Nearly all numbers of a mark are small, and in a debug build `BigRational` takes fifty times as long for them.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Fraction {
    Small(i64, i64),
    Big(BigRational),
}

impl Exact {
    /// The number in a text such as `17`, `17.5` or `17,5`.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let (whole, part) = text.split_once(['.', ',']).unwrap_or((text, ""));
        let digits = format!("{whole}{part}");
        if digits.len() > MOST_DIGITS || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
            return None;
        }
        match (digits.parse(), 10_i128.checked_pow(part.len() as u32)) {
            (Ok(numerator), Some(denominator)) => Some(Self::reduced(numerator, denominator)),
            _ => {
                let fraction = format!("{digits}/1{}", "0".repeat(part.len()));
                fraction.parse().ok().map(Self::of_big)
            }
        }
    }

    fn reduced(numerator: i128, denominator: i128) -> Self {
        assert!(denominator != 0, "division by zero");
        let mut divisor = numerator.unsigned_abs();
        let mut rest = denominator.unsigned_abs();
        while rest != 0 {
            (divisor, rest) = (rest, divisor % rest);
        }
        let divisor = divisor as i128 * denominator.signum();
        let (numerator, denominator) = (numerator / divisor, denominator / divisor);
        Self(match (numerator.try_into(), denominator.try_into()) {
            (Ok(numerator), Ok(denominator)) => Fraction::Small(numerator, denominator),
            _ => Fraction::Big(BigRational::new_raw(numerator.into(), denominator.into())),
        })
    }

    fn of_big(number: BigRational) -> Self {
        Self(match (number.numer().to_i64(), number.denom().to_i64()) {
            (Some(numerator), Some(denominator)) => Fraction::Small(numerator, denominator),
            _ => Fraction::Big(number),
        })
    }

    fn big(&self) -> BigRational {
        match &self.0 {
            &Fraction::Small(numerator, denominator) => {
                BigRational::new_raw(numerator.into(), denominator.into())
            }
            Fraction::Big(number) => number.clone(),
        }
    }

    /// `[a, b, c, d]` for `a/b` and `c/d`, if both are small. A sum of two products of these cannot overflow.
    fn terms(&self, other: &Self) -> Option<[i128; 4]> {
        match (&self.0, &other.0) {
            (&Fraction::Small(a, b), &Fraction::Small(c, d)) => {
                Some([a.into(), b.into(), c.into(), d.into()])
            }
            _ => None,
        }
    }

    /// Full marks, in per cent.
    #[must_use]
    pub fn hundred() -> Self {
        Self(Fraction::Small(100, 1))
    }

    pub(super) fn hundredth() -> Self {
        Self(Fraction::Small(1, 100))
    }

    /// Whether this is 0.
    #[must_use]
    pub fn is_zero(&self) -> bool {
        matches!(self.0, Fraction::Small(0, _))
    }

    fn floor(&self) -> Self {
        match &self.0 {
            Fraction::Small(numerator, denominator) => {
                Self(Fraction::Small(numerator.div_euclid(*denominator), 1))
            }
            Fraction::Big(number) => Self::of_big(number.floor()),
        }
    }

    pub(super) fn is_multiple_of(&self, step: &Self) -> bool {
        self.rounded(step, Rounding::Down) == *self
    }

    pub(super) fn rounded(&self, step: &Self, rounding: Rounding) -> Self {
        let steps = self / step;
        let steps = match rounding {
            Rounding::Down => steps.floor(),
            Rounding::Nearest => (steps + Self(Fraction::Small(1, 2))).floor(),
            Rounding::Up => Self::default() - (Self::default() - steps).floor(),
        };
        &steps * step
    }

    /// Rounded down to the two decimals of a table, so that it is never shown as more than it is.
    #[must_use]
    pub fn to_hundredths(&self) -> Self {
        self.rounded(&Self::hundredth(), Rounding::Down)
    }

    /// The nearest binary fraction, for a table.
    #[must_use]
    pub fn to_f64(&self) -> f64 {
        /// Up to here, `f64` has every whole number.
        const WHOLE: u64 = 1 << f64::MANTISSA_DIGITS;
        match self.0 {
            Fraction::Small(numerator, denominator)
                if numerator.unsigned_abs().max(denominator.unsigned_abs()) <= WHOLE =>
            {
                numerator as f64 / denominator as f64
            }
            _ => self.big().to_f64().unwrap_or(f64::NAN),
        }
    }
}

impl Default for Exact {
    fn default() -> Self {
        Self(Fraction::Small(0, 1))
    }
}

impl Ord for Exact {
    fn cmp(&self, other: &Self) -> Ordering {
        match self.terms(other) {
            Some([a, b, c, d]) => (a * d).cmp(&(c * b)),
            None => self.big().cmp(&other.big()),
        }
    }
}

impl PartialOrd for Exact {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl From<usize> for Exact {
    fn from(number: usize) -> Self {
        Self::reduced(number as i128, 1)
    }
}

impl From<Points> for Exact {
    fn from(points: Points) -> Self {
        Self::parse(&points.to_string()).expect("points are displayed as a decimal")
    }
}

/// The decimal that was written, and not the binary fraction that is nearest to it.
impl<'de> Deserialize<'de> for Exact {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let no_number = |_| D::Error::custom("expected a number such as 60 or 7.5, without quotes");
        let text = f64::deserialize(deserializer)
            .map_err(no_number)?
            .to_string();
        Self::parse(&text)
            .ok_or_else(|| D::Error::custom(format!("expected 0 or more, found {text}")))
    }
}

impl fmt::Display for Exact {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let zero = Self::default();
        if *self < zero {
            return write!(formatter, "-{}", &zero - self);
        }
        let scaled = self * &Self::from(10_usize.pow(DECIMALS as u32));
        let whole = scaled.floor();
        let digits = match &whole.0 {
            Fraction::Small(number, _) => format!("{number:0width$}", width = DECIMALS + 1),
            Fraction::Big(number) => number.to_string(),
        };
        let (units, decimals) = digits.split_at(digits.len() - DECIMALS);
        match decimals.trim_end_matches('0') {
            _ if whole != scaled => write!(formatter, "{units}.{decimals}..."),
            "" => formatter.write_str(units),
            decimals => write!(formatter, "{units}.{decimals}"),
        }
    }
}

macro_rules! operator {
    ($name:ident, $method:ident, |$terms:pat_param| $numerator:expr, $denominator:expr) => {
        impl $name for Exact {
            type Output = Self;

            fn $method(self, other: Self) -> Self {
                (&self).$method(&other)
            }
        }

        impl $name for &Exact {
            type Output = Exact;

            fn $method(self, other: Self) -> Exact {
                match self.terms(other) {
                    Some($terms) => Exact::reduced($numerator, $denominator),
                    None => Exact::of_big(self.big().$method(other.big())),
                }
            }
        }
    };
}

operator!(Add, add, |[a, b, c, d]| a * d + c * b, b * d);
operator!(Sub, sub, |[a, b, c, d]| a * d - c * b, b * d);
operator!(Mul, mul, |[a, b, c, d]| a * c, b * d);
operator!(Div, div, |[a, b, c, d]| a * d, b * c);

impl Sum for Exact {
    fn sum<I: Iterator<Item = Self>>(numbers: I) -> Self {
        numbers.fold(Self::default(), Add::add)
    }
}

#[cfg(test)]
mod tests {
    use super::{Exact, Rounding};

    /// Small and big numbers, and those at the border between them.
    fn numbers() -> Vec<Exact> {
        let texts = [
            "0",
            "1",
            "0.1",
            "45,5",
            "45.333333333333336",
            "9223372036854775807",
            "9223372036854775808",
            "0.0000000000000000000000000000000000000003",
        ];
        let numbers = texts.map(|text| Exact::parse(text).unwrap());
        let third = |number: &Exact| number / &Exact::from(3);
        let negative = |number: &Exact| &Exact::default() - number;
        let kinds = numbers
            .iter()
            .map(|it| [it.clone(), third(it), negative(it)]);
        kinds.flatten().collect()
    }

    #[test]
    fn small_numbers_give_the_results_of_big_ones() {
        let numbers = numbers();
        for one in &numbers {
            assert_eq!(one.floor(), Exact::of_big(one.big().floor()), "{one:?}");
            for other in &numbers {
                let (a, b) = (one.big(), other.big());
                let case = format!("{one:?} and {other:?}");
                assert_eq!(one + other, Exact::of_big(&a + &b), "{case}");
                assert_eq!(one - other, Exact::of_big(&a - &b), "{case}");
                assert_eq!(one * other, Exact::of_big(&a * &b), "{case}");
                assert_eq!(one.cmp(other), a.cmp(&b), "{case}");
                if !other.is_zero() {
                    assert_eq!(one / other, Exact::of_big(&a / &b), "{case}");
                }
            }
        }
    }

    #[test]
    fn a_number_is_displayed_and_rounded_as_it_is() {
        for (text, shown, nearest, up) in [
            ("0", "0", "0", "0"),
            ("0.050", "0.05", "0", "1"),
            ("69,5", "69.5", "70", "70"),
            ("70.00001", "70.0000...", "70", "71"),
            (
                "12345678901234567890.25",
                "12345678901234567890.25",
                "12345678901234567890",
                "12345678901234567891",
            ),
        ] {
            let number = Exact::parse(text).unwrap();
            let rounded = |rounding| number.rounded(&1.into(), rounding).to_string();
            assert_eq!(number.to_string(), shown);
            assert_eq!(
                [rounded(Rounding::Nearest), rounded(Rounding::Up)],
                [nearest, up]
            );
        }
        for text in ["", ".", "-1", "1.2.3", "1e3", &"9".repeat(401)] {
            assert_eq!(Exact::parse(text), None, "{text}");
        }
    }
}
