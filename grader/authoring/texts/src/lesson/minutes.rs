//! Checks that the times of a lesson's steps agree with the hours in the handout.

use formats::outline::Hours;

/// Returns a message if the times in the "Your turn" headings do not add up to `hours`. Reading may
/// take a quarter of the lower estimate. A lesson need not state any times.
pub fn mismatch(lesson: &str, hours: Hours) -> Option<String> {
    let total: u64 = lesson.lines().filter_map(minutes_of_step).sum();
    let min = u64::from(hours.0) * 45;
    let max = u64::from(hours.1) * 60;
    (total > 0 && !(min..=max).contains(&total)).then(|| {
        format!(
            "has steps of {total} minutes in all, but the handout says {hours}; make the \"Your \
             turn\" headings add up to between {min} and {max} minutes, or change `hours` in \
             spec/course.json"
        )
    })
}

/// Reads a heading such as `### Your turn (45 minutes)` or `### Your turn (1 hour)`.
fn minutes_of_step(line: &str) -> Option<u64> {
    let (number, unit) = line.strip_prefix("### Your turn (")?.split_once(' ')?;
    let factor = if unit.starts_with("hour") { 60 } else { 1 };
    Some(u64::from(number.parse::<u16>().ok()?) * factor)
}

#[cfg(test)]
mod tests {
    use super::{Hours, mismatch};

    #[test]
    fn the_steps_must_fit_between_the_estimates() {
        let lesson = "### Your turn (2 hours)\n### Your turn (60 minutes)\n### Your turn\n";
        assert_eq!(mismatch(lesson, Hours(4, 8)), None);
        assert_eq!(mismatch("### Your turn\n", Hours(4, 8)), None);
        for hours in [Hours(5, 8), Hours(1, 2)] {
            assert!(mismatch(lesson, hours).unwrap().contains("180 minutes"));
        }
    }
}
