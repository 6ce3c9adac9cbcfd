//! Writes and reads the command with which a report suggests replaying a hidden test.
//!
//! A workspace learns the test's name from this command, and may be older than the course that
//! wrote the report, so the wording must not change.

const PREFIX: &str = "cargo xtask replay ";

/// Returns the command that replays a `test` of `exercise`.
pub fn format(exercise: &str, test: &str) -> String {
    format!("{PREFIX}{exercise} {test}")
}

/// Returns the exercise and the test, if `text` is a command that replays one.
pub fn parse(text: &str) -> Option<(&str, &str)> {
    text.strip_prefix(PREFIX)?.split_once(' ')
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_exercise_and_the_test_are_read_back() {
        let command = super::format("raft-core", "votes::once");
        assert_eq!(command, "cargo xtask replay raft-core votes::once");
        assert_eq!(super::parse(&command), Some(("raft-core", "votes::once")));
        assert_eq!(super::parse("cargo xtask why raft-core 1.5"), None);
    }
}
