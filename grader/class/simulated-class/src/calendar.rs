//! Generates deadlines and submission times, and formats them as Moodle does.

use jiff::ToSpan;
use jiff::civil::{DateTime, date};

use crate::random::Random;

/// The number of weeks from the first deadline to the last. The term must be over, because work
/// from the future cannot be marked, and the output must not depend on today's date.
const TERM_WEEKS: u8 = 9;

/// Returns the deadline of the course's exercise at `index`. One is due each week, at 23:59, and
/// all that remain are due at the end of the term.
pub(crate) fn due(index: usize) -> DateTime {
    let weeks = u8::try_from(index).map_or(TERM_WEEKS, |weeks| weeks.min(TERM_WEEKS));
    date(2026, 10, 12).at(23, 59, 0, 0) + i64::from(weeks).weeks()
}

/// Draws a submission time, which is never exactly `due`. Most students submit on the last day, and
/// one in ten is late.
pub(crate) fn draw_submission_time(due: DateTime, random: &mut Random) -> DateTime {
    let late = random.happens(10);
    // The whole hours between the submission and the deadline. Repeated values are more likely.
    let hours = if late {
        *random.one_of(&[0, 0, 1, 3, 9, 30, 60])
    } else {
        *random.one_of(&[0, 0, 0, 1, 1, 2, 3, 5, 9, 20, 30, 50, 90])
    };
    let seconds = (hours * 3600 + 1 + random.below(3599)) as i64;
    if late {
        due + seconds.seconds()
    } else {
        due - seconds.seconds()
    }
}

/// Formats a time as Moodle does: `Monday, 5 October 2026, 2:03 PM`.
pub(crate) fn format_time(moment: DateTime) -> String {
    moment.strftime("%A, %-d %B %Y, %-I:%M %p").to_string()
}

/// Formats a time span as Moodle does, in its two largest units.
pub(crate) fn time_between(from: DateTime, to: DateTime) -> String {
    let seconds = from.duration_until(to).as_secs();
    let units = [
        (86_400, "day", "days"),
        (3600, "hour", "hours"),
        (60, "min", "mins"),
        (1, "sec", "secs"),
    ];
    let first = units
        .iter()
        .position(|(size, ..)| seconds >= *size)
        .unwrap_or(units.len() - 1);
    let mut rest = seconds;
    let mut words = Vec::new();
    for (size, one, many) in units.iter().skip(first).take(2) {
        let count = rest / size;
        rest %= size;
        if count > 0 {
            words.push(format!("{count} {}", if count == 1 { one } else { many }));
        }
    }
    words.join(" ")
}

#[cfg(test)]
mod tests {
    use jiff::ToSpan;
    use jiff::civil::date;

    use super::{Random, draw_submission_time, due, format_time, time_between};

    #[test]
    fn times_are_formatted_as_in_moodle() {
        let start = date(2026, 10, 5).at(14, 3, 0, 0);
        assert_eq!(format_time(start), "Monday, 5 October 2026, 2:03 PM");
        assert_eq!(
            time_between(start, start + 7_500.seconds()),
            "2 hours 5 mins"
        );
        assert_eq!(
            time_between(start, start + 90_000.seconds()),
            "1 day 1 hour"
        );
        assert_eq!(time_between(start, start + 7_200.seconds()), "2 hours");
        assert_eq!(time_between(start, start + 61.seconds()), "1 min 1 sec");
    }

    #[test]
    fn the_term_is_over_however_many_exercises_the_course_has() {
        let mut random = Random::new(1, &["term"]);
        let end_of_term = date(2026, 12, 18).at(0, 0, 0, 0);
        for index in (0..300).chain([usize::MAX]) {
            let submitted = draw_submission_time(due(index), &mut random);
            assert!(due(index).max(submitted) < end_of_term, "exercise {index}");
        }
    }

    #[test]
    fn about_one_submission_in_ten_is_late() {
        let mut random = Random::new(1, &["late"]);
        let drawn: Vec<_> = (0..200)
            .map(|_| draw_submission_time(due(3), &mut random))
            .collect();
        assert!(!drawn.contains(&due(3)));
        let late = drawn.iter().filter(|at| **at > due(3)).count();
        assert!((5..50).contains(&late), "{late} of 200 are late");
    }
}
