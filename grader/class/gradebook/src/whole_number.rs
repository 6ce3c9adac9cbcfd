//! Reads the counts in `class.toml`, which may be written as `2` or as `2.0`.

use serde::de::{Deserialize, Deserializer, Error, Unexpected};

pub(crate) fn deserialize<'de, D, T>(deserializer: D) -> Result<Option<T>, D::Error>
where
    D: Deserializer<'de>,
    T: TryFrom<u64>,
{
    let number = f64::deserialize(deserializer)?;
    let is_whole = number >= 0.0 && number.fract() == 0.0;
    match T::try_from(number as u64) {
        Ok(count) if is_whole => Ok(Some(count)),
        _ => Err(Error::invalid_value(
            Unexpected::Float(number),
            &"a whole number",
        )),
    }
}

#[cfg(test)]
mod tests {
    use crate::tests::parsed;

    #[test]
    fn a_count_may_have_a_decimal_point() {
        let text = "late-days = 2.0\nfinal.groups = [\n\
                    { items = ['a', 'b'], weight = 50, best = 1.0 },\n\
                    { items = ['c', 'd'], weight = 50, drop-lowest = 1.00 }]";
        assert_eq!(parsed(text).conditions("a", &[]).late_days, 2);
    }
}
