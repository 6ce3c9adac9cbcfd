//! Reads what a simulation prints after its runs.

use super::END_MARK;

/// What a simulation states about its result. `testbed::rerun::Fact` is the counterpart.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Facts {
    /// The seed that repeats the first failed run.
    pub seed: Option<String>,
    /// The stories that fail, starting with the one that the report explains.
    pub failed_stories: Vec<String>,
    /// Whether the first of those stories got far enough to show that its rule is broken.
    pub shows_rule: bool,
}

/// The output of a simulation that follows its [`END_MARK`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Conclusion {
    /// The result as data.
    pub facts: Facts,
    /// The result as a report for the student.
    pub report: String,
}

impl Conclusion {
    /// Reads the conclusion from a simulation's whole `output`. If the simulation did not get that
    /// far, the report is all that it printed.
    pub fn of_output(output: &str) -> Self {
        let mark = format!("\n{END_MARK}\n");
        Self::read(output.rsplit(&mark).next().unwrap_or_default().lines())
    }

    pub(super) fn read<'a>(lines: impl Iterator<Item = &'a str>) -> Self {
        let mut lines = lines.peekable();
        let mut facts = Facts::default();
        while let Some(line) = lines.next_if(|line| line.starts_with(END_MARK)) {
            let fact = &line[END_MARK.len()..];
            match fact.split_once(' ').unwrap_or((fact, "")) {
                ("seed", seed) if facts.seed.is_none() => facts.seed = Some(seed.to_owned()),
                ("story", name) => facts.failed_stories.push(name.to_owned()),
                ("shows-rule", _) => facts.shows_rule = true,
                _ => {}
            }
        }
        let report = lines.collect::<Vec<_>>().join("\n");
        Self { facts, report }
    }
}

#[cfg(test)]
mod tests {
    use super::{Conclusion, Facts};

    #[test]
    fn facts_count_only_directly_after_the_runs() {
        let output = "■story printed\n■\n■seed 0x1\n■seed 0x2\n■story my game\n■shows-rule\n\
                      it fails\n■story quoted\n";
        let facts = Facts {
            seed: Some("0x1".to_owned()),
            failed_stories: vec!["my game".to_owned()],
            shows_rule: true,
        };
        let report = "it fails\n■story quoted".to_owned();
        assert_eq!(Conclusion::of_output(output), Conclusion { facts, report });
    }
}
