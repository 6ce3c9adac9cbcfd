//! Records a server's answers to a script, for comparing a double with the real server.

use libtest_mimic::Failed;

/// Each step with its answer.
#[derive(Default)]
pub struct Transcript(Vec<(String, String)>);

impl Transcript {
    pub fn record(&mut self, step: &str, answer: impl Into<String>) {
        self.0.push((step.to_owned(), answer.into()));
    }

    /// Compares a double's transcript with the `real` one. The error lists every step that differs.
    pub fn compare_with(self, real: Self) -> Result<(), Failed> {
        assert_eq!(self.0.len(), real.0.len(), "the steps on both sides");

        let mut differences = Vec::new();
        for (index, ((step, double), (_, real))) in self.0.iter().zip(&real.0).enumerate() {
            if double != real {
                differences.push(format!("step {}, {step}", index + 1));
                differences.push(format!("    the double:      {double}"));
                differences.push(format!("    the real server: {real}"));
            }
        }
        if differences.is_empty() {
            return Ok(());
        }
        Err(format!(
            "expected the same answers from both:\n{}",
            differences.join("\n")
        )
        .into())
    }
}

/// Returns the lines of `script` that are neither empty nor a comment.
pub fn steps(script: &str) -> impl Iterator<Item = &str> {
    script
        .lines()
        .filter(|line| !line.is_empty() && !line.starts_with('#'))
}
