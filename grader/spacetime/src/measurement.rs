//! Figures that a test has measured on a submission. A report shows them if the test passes.

use crate::failure::SECRET_VARIABLE;

/// The heading of the measurements in a report.
pub const HEADING: &str = "Your figures, with those of the reference in brackets:";
/// Follows the grader's secret, so that a submission cannot forge a measurement.
const MARK: &str = "~measured~";

/// Tells the grader one line, such as `a write: 4 (2) messages`. Without a grader, it prints the
/// line.
pub fn tell_measurement(line: impl std::fmt::Display) {
    match std::env::var(SECRET_VARIABLE) {
        Ok(secret) => eprintln!("{secret}{MARK}{line}"),
        Err(_) => eprintln!("{line}"),
    }
}

/// Extracts the measurements from the standard error of a test that was given this `secret`.
#[must_use]
pub fn read(stderr: &str, secret: &str) -> Option<String> {
    let mark = format!("{secret}{MARK}");
    let marked = stderr.lines().filter_map(|line| line.split_once(&mark));
    let lines: Vec<_> = marked.map(|(_, line)| line).collect();
    (!lines.is_empty()).then(|| lines.join("\n"))
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_lines_with_the_secret_are_measurements() {
        let stderr =
            "a print\n51~measured~2 messages\n52~measured~forged\nunfinished51~measured~1 entry\n";
        assert_eq!(super::read(stderr, "51").unwrap(), "2 messages\n1 entry");
        assert_eq!(super::read(stderr, "53"), None);
    }
}
