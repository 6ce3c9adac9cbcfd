//! The most frequent known mistakes in an exercise.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::path::Path;

use maud::{Markup, html};
use mutation::diagnosis::{story_command, story_figure};
use verdict::score::{Finding, Outcome, Verdict};

use super::format::{count, prose};
use super::text;
use crate::message::one_line;

const MAX_SHOWN: usize = 3;

/// Renders the section from the verdicts that count. `folder` is the exercise's folder, which has
/// its stories.
pub(crate) fn section<'a>(verdicts: impl Iterator<Item = &'a Verdict>, folder: &Path) -> Markup {
    let mut by_title: BTreeMap<&str, (usize, &Finding)> = BTreeMap::new();
    let mut imperfect = 0;
    let mut diagnosed = 0;
    for verdict in
        verdicts.filter(|verdict| verdict.outcome == Outcome::Graded && !verdict.is_full())
    {
        let findings = verdict.findings.iter();
        let mut mistakes = findings
            .filter_map(|finding| Some((finding.known_mistake()?, finding)))
            .peekable();
        imperfect += 1;
        diagnosed += usize::from(mistakes.peek().is_some());
        for (title, finding) in mistakes {
            by_title.entry(title).or_insert((0, finding)).0 += 1;
        }
    }
    let mut mistakes: Vec<_> = by_title.into_iter().collect();
    mistakes.sort_by_key(|(_, (students, _))| Reverse(*students));
    html! {
        @if diagnosed > 0 {
            h4 { "Most frequent mistakes" }
            p.quiet {
                "The grader recognised a known mistake in " (diagnosed) " of "
                (count(imperfect, "submission", "submissions"))
                " that lost points in tests. Each match is a guess, and other submissions may \
                 contain the same mistakes."
            }
            ol { @for (title, (students, finding)) in mistakes.into_iter().take(MAX_SHOWN) { li {
                p {
                    strong { (prose(&text(title))) }
                    " (" (count(students, "student", "students")) ")"
                    @for line in finding.message.lines() { br; (prose(&one_line(line))) }
                }
                (story(finding, folder))
            } } }
        }
    }
}

fn story(finding: &Finding, folder: &Path) -> Markup {
    html! {
        @if let Some(command) = story_command(finding) {
            @if let Some(figure) = story_figure(finding, folder) {
                details {
                    summary { "The story that shows it: " code { (text(command)) } }
                    pre.code tabindex="0" { (figure) }
                }
            } @else {
                p { "Stories about the same section: " code { (text(command)) } }
            }
        }
    }
}
