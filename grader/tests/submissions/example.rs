//! Checks that the example report in the manual is up to date.

use test_support::files::{Folder, copy_texts};
use verdict::report::render_brief;

use super::trials::verdict_on;
use crate::support::{PLAIN, course};

/// Set this environment variable to update the report in the manual.
const UPDATE: &str = "SPLITBRAIN_UPDATE_MANUAL";
/// The submission's path in the manual's example.
const SHOWN_AT: &str = "submissions/ada";

pub fn the_manual_shows_todays_verdict() -> Result<(), String> {
    let mut verdict = verdict_on(submission().path());
    verdict.folder = Some(SHOWN_AT.to_owned());
    let found = render_brief(&[verdict], &PLAIN);
    let found = found.trim_end();

    let path = course().root().join("docs/reference/grading.md");
    let manual = std::fs::read_to_string(&path).map_err(|error| error.to_string())?;
    let command = format!("$ cargo xtask grade vector-clock --submission {SHOWN_AT}\n");
    let (before, rest) = manual
        .rsplit_once(&command)
        .ok_or("the manual has no verdict")?;
    let (shown, after) = rest.split_once("\n```").ok_or("the verdict has no end")?;
    if stable_lines(shown) == stable_lines(found) {
        return Ok(());
    }
    if std::env::var_os(UPDATE).is_some() {
        let updated = format!("{before}{command}{found}\n```{after}");
        return std::fs::write(&path, updated).map_err(|error| error.to_string());
    }
    Err(format!(
        "the manual shows another verdict; run this test again with {UPDATE}=1. Today's is\n{found}"
    ))
}

/// Returns the report's lines, except those with the date and the timings.
fn stable_lines(verdict: &str) -> Vec<&str> {
    let lines = verdict.lines().map(str::trim_end);
    lines
        .filter(|line| !line.starts_with("      graded ") && !line.contains("s in all ("))
        .collect()
}

/// Returns a copy of the reference in which `happened_before` is true for equal clocks.
fn submission() -> Folder {
    let folder = Folder::empty();
    let sources = course().folder_of("vector-clock").join("src");
    copy_texts(&sources, folder.path(), &|text| {
        text.replace(
            "self.compare(other) == CausalOrder::Before",
            "matches!(self.compare(other), CausalOrder::Before | CausalOrder::Equal)",
        )
    });
    folder
}
