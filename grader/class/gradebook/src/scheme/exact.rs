//! Numbers without rounding errors. In floating point, a mark of exactly 80 can end up just below
//! its letter.

use std::fmt;
use std::iter::Sum;
use std::ops::{Add, Div, Mul, Sub};

use num_rational::BigRational;
use num_traits::{Signed, ToPrimitive, Zero};
use platforms::number::Number;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer};
use verdict::score::Points;

use super::Rounding;

/// How many decimals are displayed.
const DECIMALS: usize = 4;

/// A fraction. It is displayed as a decimal, which ends in `...` if it is cut off.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Exact(BigRational);

impl Exact {
    /// Reads a number that is not negative, in any spelling that [`Number`] accepts, such as `17.5`
    /// or `17,5`.
    pub fn parse(text: &str) -> Option<Self> {
        let number: Number = text.parse().ok()?;
        (!number.is_negative()).then(|| Self::from(&number))
    }

    fn ratio(numerator: usize, denominator: usize) -> Self {
        Self(BigRational::new(numerator.into(), denominator.into()))
    }

    /// Returns full marks, in per cent.
    pub fn hundred() -> Self {
        Self::from(100)
    }

    pub(super) fn hundredth() -> Self {
        Self::ratio(1, 100)
    }

    /// Returns whether this number is 0.
    pub fn is_zero(&self) -> bool {
        self.0.is_zero()
    }

    pub(super) fn is_multiple_of(&self, step: &Self) -> bool {
        (self / step).0.is_integer()
    }

    pub(super) fn rounded(&self, step: &Self, rounding: Rounding) -> Self {
        let steps = self / step;
        let steps = match rounding {
            Rounding::Down => steps.0.floor(),
            Rounding::Nearest => (steps + Self::ratio(1, 2)).0.floor(),
            Rounding::Up => steps.0.ceil(),
        };
        Self(steps * &step.0)
    }

    /// Rounds down to the two decimals of a table, so that the number is never shown as more than
    /// it is.
    pub fn to_hundredths(&self) -> Self {
        self.rounded(&Self::hundredth(), Rounding::Down)
    }

    /// Returns the nearest floating-point number.
    pub fn to_f64(&self) -> f64 {
        self.0.to_f64().unwrap_or(f64::NAN)
    }
}

impl From<usize> for Exact {
    fn from(number: usize) -> Self {
        Self(BigRational::from_integer(number.into()))
    }
}

impl From<&Number> for Exact {
    fn from(number: &Number) -> Self {
        let (whole, fraction) = number.digits();
        let sign = if number.is_negative() { "-" } else { "" };
        let numerator = format!("{sign}0{whole}{fraction}").parse();
        let denominator = num_traits::pow(10.into(), fraction.len());
        Self(BigRational::new(
            numerator.expect("these are digits"),
            denominator,
        ))
    }
}

impl From<Points> for Exact {
    fn from(points: Points) -> Self {
        Self::ratio((f64::from(points) * 100.0).round() as usize, 100)
    }
}

/// Reads the decimal as it was written, and not the floating-point number that is nearest to it.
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
        if self.0.is_negative() {
            return write!(formatter, "-{}", Self(self.0.abs()));
        }
        let scaled = (self * &Self::from(10_usize.pow(DECIMALS as u32))).0;
        let digits = format!("{:0width$}", scaled.to_integer(), width = DECIMALS + 1);
        let (units, decimals) = digits.split_at(digits.len() - DECIMALS);
        match decimals.trim_end_matches('0') {
            _ if !scaled.is_integer() => write!(formatter, "{units}.{decimals}..."),
            "" => formatter.write_str(units),
            decimals => write!(formatter, "{units}.{decimals}"),
        }
    }
}

macro_rules! operator {
    ($name:ident, $method:ident) => {
        impl $name for Exact {
            type Output = Self;

            fn $method(self, other: Self) -> Self {
                Self(self.0.$method(other.0))
            }
        }

        impl $name for &Exact {
            type Output = Exact;

            fn $method(self, other: Self) -> Exact {
                Exact((&self.0).$method(&other.0))
            }
        }
    };
}

operator!(Add, add);
operator!(Sub, sub);
operator!(Mul, mul);
operator!(Div, div);

impl Sum for Exact {
    fn sum<I: Iterator<Item = Self>>(numbers: I) -> Self {
        numbers.fold(Self::default(), Add::add)
    }
}

#[cfg(test)]
mod tests {
    use super::{Exact, Rounding};

    #[test]
    fn arithmetic_has_no_rounding_errors() {
        let number = |text| Exact::parse(text).unwrap();
        assert_eq!(number("0.1") + number("0,2"), number("0.3"));
        assert_eq!(number("80") / 3.into() * 3.into(), number("80"));
        assert_eq!((number("0.1") - number("0.35")).to_string(), "-0.25");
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
        for text in ["", ".", "-1", "1.2.3", "1e999", &"9".repeat(401)] {
            assert_eq!(Exact::parse(text), None, "{text}");
        }
    }
}
