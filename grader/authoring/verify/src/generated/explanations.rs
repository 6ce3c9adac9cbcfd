//! The author's explanations of the generated mutants that survive, and whether the tests reject
//! enough of the rest.

use std::collections::BTreeSet;

use course::Exercise;
use mutation::mutant::{SURVIVORS_FILE as FILE, Survivor, SurvivorKind as Kind};
use mutation::optional_file;

/// The percentage of mutants that the tests must reject.
const MIN_REJECTED_PERCENT: usize = 95;
/// A shorter quotation would be found in any handout.
const MIN_QUOTED_WORDS: usize = 3;

pub(super) struct Explanations {
    lines: String,
    handout: String,
}

#[derive(Debug, Default)]
pub(super) struct Tally {
    pub(super) numbers: String,
    /// What the author has to correct.
    pub(super) problems: Vec<String>,
}

impl Explanations {
    /// Reads the file. A missing one explains nothing.
    pub(super) fn read(exercise: &Exercise) -> Result<Self, String> {
        let lines = optional_file::read(&exercise.folder.join(FILE));
        let lines = lines
            .map_err(|error| error.to_string())?
            .unwrap_or_default();
        // Another check reports a handout that cannot be read.
        let handout = plain(&formats::text::read(&exercise.handout_path()).unwrap_or_default());
        Ok(Self { lines, handout })
    }

    /// Returns the lines that are neither blank nor comments, with their numbers.
    fn entries(&self) -> impl Iterator<Item = (usize, &str)> {
        let lines = (1..).zip(self.lines.lines().map(str::trim));
        lines.filter(|(_, line)| !line.is_empty() && !line.starts_with('#'))
    }

    pub(super) fn listed(&self) -> impl Iterator<Item = Survivor<'_>> {
        self.entries().filter_map(|(_, line)| Survivor::parse(line))
    }

    pub(super) fn explains(&self, name: &str) -> bool {
        self.listed().any(|survivor| survivor.name == name)
    }

    /// Says what is wrong with the lines, assuming that the mutants which they name do survive.
    pub(super) fn faulty_lines(&self) -> Vec<String> {
        let (_, problems) = self.match_lines(self.listed().map(|it| it.name).collect());
        problems
    }

    /// Returns the kinds of the valid lines, and the problems of the others. Each of the `survivors`
    /// may have one line.
    fn match_lines(&self, mut survivors: BTreeSet<&str>) -> (Vec<Kind>, Vec<String>) {
        let mut kinds = Vec::new();
        let mut problems = Vec::new();
        for (number, line) in self.entries() {
            match take_survivor(line, &self.handout, &mut survivors) {
                Ok(kind) => kinds.push(kind),
                Err(problem) => problems.push(format!("{FILE}:{number}: {problem}")),
            }
        }
        (kinds, problems)
    }

    pub(super) fn tally(&self, viable: usize, survivors: &[String]) -> Tally {
        let rejected = viable.saturating_sub(survivors.len());
        let (kinds, mut problems) = self.match_lines(survivors.iter().map(|it| &**it).collect());
        if viable == 0 {
            problems.push("no generated mutant compiles, so nothing was tested".to_owned());
        }
        let unexplained: Vec<&String> = survivors.iter().filter(|it| !self.explains(it)).collect();
        let missed = unexplained.len();
        if let Some(first) = unexplained.first() {
            problems.push(format!(
                "survivors without a line in {FILE}: {missed}, such as {first}; add a test or a \
                 line for each"
            ));
        }

        // Only gaps count against the tests, since the other survivors do not break the handout.
        let count = |kind| kinds.iter().filter(|it| **it == kind).count();
        let equivalent = count(Kind::Equivalent);
        let unspecified = count(Kind::Unspecified);
        let gaps = count(Kind::Gap);
        if rejected * 100 < (rejected + gaps) * MIN_REJECTED_PERCENT {
            problems.push(format!(
                "the tests reject {rejected} of the {} mutants that break the handout, expected \
                 {MIN_REJECTED_PERCENT}%; add tests for the gaps",
                rejected + gaps
            ));
        }
        let numbers = format!(
            "{rejected} rejected, {equivalent} equivalent, {unspecified} unspecified, {gaps} in \
             gaps"
        );
        Tally { numbers, problems }
    }
}

/// Removes the survivor that `line` explains from `open`, and returns its kind. An error says what
/// is wrong with the line.
fn take_survivor(line: &str, handout: &str, open: &mut BTreeSet<&str>) -> Result<Kind, String> {
    let Survivor { name, kind, reason } = Survivor::parse(line).ok_or(
        "expected `MUTANT: KIND: REASON`, with the kind `equivalent`, `unspecified` or `gap`",
    )?;
    if !open.remove(name) {
        return Err(format!(
            "{name} does not survive, or is already listed above; remove this line. If the change \
             is harmless, correct the test that rejects it"
        ));
    }
    if kind == Kind::Unspecified {
        let quoted = reason
            .strip_prefix('"')
            .and_then(|rest| rest.split_once("\": "));
        let (words, _) = quoted
            .filter(|(words, _)| words.split_whitespace().count() >= MIN_QUOTED_WORDS)
            .ok_or("expected `unspecified: \"three or more words of the handout\": REASON`")?;
        if !handout.contains(&plain(words)) {
            return Err(format!(
                "the handout does not say \"{words}\"; quote what leaves the change open, or call \
                 it a gap"
            ));
        }
    }
    Ok(kind)
}

/// Joins `text` into one line, and removes the markup for emphasis and code.
fn plain(text: &str) -> String {
    let unmarked = text.replace(['*', '`'], "");
    unmarked.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::{Explanations, Tally, plain};

    const LINES: &str = "# A comment.\r\nf: a: equivalent: the same count\r\n\r\n\
        f: a (2): unspecified: \"ids in any order\": reversed\r\ng: b: gap: no test asks\r\n";

    fn survivors() -> [String; 3] {
        ["f: a", "f: a (2)", "g: b"].map(str::to_owned)
    }

    fn tally(lines: &str, viable: usize) -> Tally {
        let lines = lines.to_owned();
        let handout = plain("It lists the `ids` in\n  **any** order.");
        Explanations { lines, handout }.tally(viable, &survivors())
    }

    #[test]
    fn the_share_leaves_out_equivalent_and_unspecified_mutants() {
        let enough = tally(LINES, 22);
        assert_eq!(
            enough.numbers,
            "19 rejected, 1 equivalent, 1 unspecified, 1 in gaps"
        );
        assert_eq!(enough.problems, [""; 0]);
        assert!(tally(LINES, 21).problems[0].starts_with("the tests reject 18 of the 19 mutants"));
    }

    #[test]
    fn a_faulty_explanation_is_reported_with_its_line() {
        for (from, to, expected) in [
            (
                "any order",
                "no order",
                ":4: the handout does not say \"ids in no order\"",
            ),
            ("ids in any", "any", ":4: expected `unspecified: "),
            ("gap: ", "", ":5: expected `MUTANT: KIND: REASON`"),
            ("g: b", "g: c", ":5: g: c does not survive"),
            (
                "a (2)",
                "a",
                ":4: f: a does not survive, or is already listed above",
            ),
            ("f: a (2)", "#", ": 1, such as f: a (2);"),
        ] {
            let problems = tally(&LINES.replace(from, to), 100).problems;
            assert!(
                problems[0].contains(expected),
                "{problems:?}, expected {expected}"
            );
        }
    }
}
