//! Previews show a slide's question or figure to people who read a deck as plain Markdown.
//!
//! A deck asks for one with a pair of markers after the comment that names the question or figure.
//! `cargo xtask generate` fills them in, and the book ignores what is between them.

use std::ops::Range;

use course::Course;
use formats::spec::Question;
use pulldown_cmark::{Event, Parser, Tag};
use spacetime::story::{Frame, Recording, table, wrap};
use starter::markdown::replaced;

use super::super::markdown::escaped;
use super::super::unit::Unit;
use super::content::explained_answer;
use super::references::{self, Reference, Runs};

const START: &str = "generated: preview";
const END: &str = "end generated";

/// The place of a preview in a deck.
struct Slot<'a> {
    /// The text of the comment before the markers.
    comment: &'a str,
    /// The bytes between the markers.
    range: Range<usize>,
}

/// Returns `deck` with its previews up to date. A preview whose comment has a mistake stays as it
/// is, since building the book reports that mistake.
pub(super) fn update(deck: &str, course: &Course, units: &[Unit]) -> String {
    let edits = slots(deck).into_iter().filter_map(|slot| {
        let preview = match references::parse(slot.comment, course, units).ok()?? {
            Reference::Pause => return None,
            Reference::Story(_, story, runs) => story_preview(story, runs),
            Reference::Playground(unit) => playground_preview(unit),
            Reference::Quiz(question) => question_preview(&question),
        };
        Some((slot.range, format!("\n{preview}\n")))
    });
    replaced(deck, edits.collect())
}

/// Replaces each preview with empty lines, so that errors still have the right line numbers.
pub(super) fn blank_out(deck: &str) -> String {
    let edits = slots(deck).into_iter().map(|Slot { range, .. }| {
        let newlines = deck[range.clone()].matches('\n').collect();
        (range, newlines)
    });
    replaced(deck, edits.collect())
}

fn slots(deck: &str) -> Vec<Slot<'_>> {
    let mut comments = Vec::new();
    for (event, range) in Parser::new(deck).into_offset_iter() {
        if event == Event::Start(Tag::HtmlBlock)
            && let Some(rest) = deck[range.clone()].trim().strip_prefix("<!--")
            && let Some(comment) = rest.strip_suffix("-->")
        {
            comments.push((comment.trim(), range));
        }
    }

    // The markers must be neighbours, or a forgotten end marker would swallow the next slides.
    let slots = comments.array_windows().filter_map(|window| match window {
        [(comment, _), (START, start), (END, end)] => Some(Slot {
            comment,
            range: start.end..end.start,
        }),
        _ => None,
    });
    slots.collect()
}

fn question_preview(question: &Question) -> String {
    let mut text = format!("{}\n\n", escaped(&question.question));
    for (letter, choice) in ('A'..='Z').zip(&question.choices) {
        text += &format!("- **{letter}.** {}\n", escaped(choice));
    }
    text + &folded_answer(&format!("{}\n", explained_answer(question)))
}

/// Shows the story up to its first question, and folds the rest away.
fn story_preview(story: &Recording, runs: Runs) -> String {
    let scenes = &story.narration.scenes;
    let mut rule = format!("\n**With the rule:** {}\n", escaped(&story.narration.rule));
    if let Some(ending) = story.narration.ending() {
        rule += &format!("\n{}\n", escaped(ending));
    }
    if runs == Runs::WithRule {
        return figure(story, &story.with_rule, 0..scenes.len()) + &rule;
    }
    let Some(asked) = scenes.iter().position(|it| !it.question.is_empty()) else {
        return figure(story, &story.without_rule, 0..scenes.len());
    };

    let scene = &scenes[asked];
    let mut text = figure(story, &story.without_rule, 0..asked);
    text += &format!(
        "\n**Predict, with the rule off:** {}\n{}\n",
        escaped(&scene.text),
        escaped(&scene.question)
    );

    let mut answer = format!("{}\n\n", escaped(&scene.answer));
    answer += &figure(story, &story.without_rule, asked..scenes.len());
    if runs == Runs::Both {
        answer += &rule;
    }
    text + &folded_answer(&answer)
}

fn playground_preview(unit: &Unit) -> String {
    let mut text = format!(
        "A cluster of `{}` runs on this slide. You can kill its nodes, cut its links, or turn off \
         one of these rules:\n\n",
        unit.name()
    );
    for story in &unit.stories {
        text += &format!("- {}\n", escaped(&story.narration.rule));
    }
    text
}

/// Returns a text figure that lists the given scenes, and the nodes' states after the last of them.
fn figure(story: &Recording, frames: &[Frame], scenes: Range<usize>) -> String {
    let Some(last) = frames.get(scenes.clone()).and_then(<[Frame]>::last) else {
        return String::new();
    };
    let plot: String = scenes
        .map(|index| {
            wrap(
                &format!("{}. ", index + 1),
                &story.narration.scenes[index].text,
            )
        })
        .collect();
    format!("```text\n{plot}\n{}```\n", table(&last.nodes))
}

fn folded_answer(answer: &str) -> String {
    format!("\n<details><summary>Answer</summary>\n\n{answer}\n</details>\n")
}
