//! Renders the pauses, questions and figures of a slide as HTML.
//!
//! A figure is followed by its *key frames*: still pages that replace it on paper, and wherever it
//! cannot run. Each shows the nodes' recorded states, until `assets/slides.js` has drawn the live
//! figure's own picture in their place.

use formats::spec::Question;
use spacetime::story::{Frame, Recording};

use super::super::markdown::escaped;
use super::super::story::{WITH, WITHOUT, escape_html, paragraph};
use super::super::unit::Unit;
use super::html;
use super::references::{Reference, ReferenceError, Runs};

/// What the comments of one slide add to it.
#[derive(Default)]
pub(super) struct Content {
    /// The live figure if the book has live figures, followed by its key frames.
    pub(super) pages: Vec<String>,
    /// Markdown to append to the speaker's notes.
    pub(super) notes: String,
}

impl Content {
    /// Adds what a comment refers to, and returns the HTML that replaces the comment itself.
    pub(super) fn add(&mut self, reference: Reference<'_>) -> Result<String, ReferenceError> {
        match reference {
            Reference::Pause => return Ok("<span class=\"step\"></span>".to_owned()),
            Reference::Quiz(question) => {
                self.notes += &format!("{}\n\n", explained_answer(&question));
                return Ok(question_html(&question));
            }
            Reference::Story(..) | Reference::Playground(_) if !self.pages.is_empty() => {
                return Err(ReferenceError {
                    message: "this is the slide's second figure".to_owned(),
                    remedy: "put a line with `---` before it".to_owned(),
                });
            }
            Reference::Story(unit, story, runs) => self.add_story(unit, story, runs),
            Reference::Playground(unit) => self.add_playground(unit),
        }
        Ok(String::new())
    }

    fn add_story(&mut self, unit: &Unit, story: &Recording, runs: Runs) {
        let name = escape_html(&story.narration.name);
        let (shown, key_frames) = match runs {
            Runs::WithoutRule => (WITHOUT, key_frames_without_rule(story)),
            Runs::WithRule => (WITH, key_frames_with_rule(story, true)),
            Runs::Both => {
                let mut key_frames = key_frames_without_rule(story);
                key_frames.extend(key_frames_with_rule(story, true).pop());
                ("both", key_frames)
            }
        };
        self.add_live_figure(unit, &format!("data-run=\"{name}\" data-shows=\"{shown}\""));
        self.pages.extend(key_frames);

        // On the slide, this would give away the rule that the class is meant to find.
        let mistake = escaped(&story.narration.mistake);
        self.notes += &format!("**The mistake:** {mistake}\n\n");
    }

    /// A playground has no recording, so the exercise's first story provides its key frames.
    fn add_playground(&mut self, unit: &Unit) {
        self.add_live_figure(unit, &format!("data-playground=\"{}\"", unit.name()));
        self.pages
            .extend(key_frames_with_rule(&unit.stories[0], false));
    }

    fn add_live_figure(&mut self, unit: &Unit, attributes: &str) {
        if unit.live_hunts.is_some() {
            let name = unit.name();
            let figure = format!("<figure data-cluster=\"{name}\" {attributes}></figure>");
            self.pages.push(figure);
        }
    }
}

/// Returns the letter of the right choice and its explanation, as Markdown.
pub(super) fn explained_answer(question: &Question) -> String {
    let letter = ('A'..='Z').nth(question.answer).unwrap_or('?');
    let explanation = escaped(&question.explanation);
    format!("**The answer is {letter}.** {explanation}")
}

fn question_html(question: &Question) -> String {
    let sentence = |text| html::text(&escaped(text), &|_| None);
    let mut html = sentence(&question.question) + "<ol class=\"choices step\">";
    for (index, choice) in question.choices.iter().enumerate() {
        let is_right = index == question.answer;
        html += &format!("<li data-right=\"{is_right}\">{}</li>", sentence(choice));
    }
    html + "</ol>"
}

/// Returns a key frame for each scene. A scene's question appears on the frame before it.
fn key_frames_without_rule(story: &Recording) -> Vec<String> {
    let scenes = &story.narration.scenes;
    let mut pages = Vec::new();
    let mut is_answer = false;
    for (index, (scene, frame)) in scenes.iter().zip(&story.without_rule).enumerate() {
        is_answer |= !scene.question.is_empty();
        let mut text = paragraph("scene", &format!("Scene {}", index + 1), &scene.text);
        if !scene.answer.is_empty() {
            let label = if scene.question.is_empty() {
                "Without the rule"
            } else {
                "Answer"
            };
            text += &paragraph("answer", label, &scene.answer);
        }
        if let Some(next) = scenes.get(index + 1)
            && !next.question.is_empty()
        {
            let question = format!("{} {}", next.text, next.question);
            text += &paragraph("question", "Predict", &question);
        }
        pages.push(key_frame(WITHOUT, index, frame, &text, is_answer));
    }
    pages
}

/// Returns a key frame for each scene. If `answers_question`, the last one, which states the rule,
/// is left out when the deck is printed without answers.
fn key_frames_with_rule(story: &Recording, answers_question: bool) -> Vec<String> {
    let scenes = &story.narration.scenes;
    let mut pages = Vec::new();
    for (index, (scene, frame)) in scenes.iter().zip(&story.with_rule).enumerate() {
        let is_last = index + 1 == scenes.len();
        let mut text = paragraph("scene", &format!("Scene {}", index + 1), &scene.text);
        if is_last {
            // A slide has no room for the scene's text as well as the ending and the rule.
            if let Some(ending) = story.narration.ending() {
                text = paragraph("scene", "In the end", ending);
            }
            text += &paragraph("rule", "With the rule", &story.narration.rule);
        } else if !scene.with_rule.is_empty() {
            text += &paragraph("outcome", "With the rule", &scene.with_rule);
        }
        let is_answer = answers_question && is_last;
        pages.push(key_frame(WITH, index, frame, &text, is_answer));
    }
    pages
}

fn key_frame(run: &str, scene: usize, frame: &Frame, text: &str, is_answer: bool) -> String {
    // Printed pages are read one at a time, so each must say whether it shows correct code.
    let label = if run == WITH {
        "The rule is on."
    } else {
        "The rule is off: this run shows code with a mistake."
    };
    format!(
        "<div class=\"key-frame {run}\" data-scene=\"{scene}\" data-answer=\"{is_answer}\">\
         <div class=\"still\">{}</div><div class=\"words\">{text}</div>\
         <p class=\"version\">{label}</p></div>",
        node_cards(frame)
    )
}

fn node_cards(frame: &Frame) -> String {
    let mut html = String::new();
    for node in &frame.nodes {
        html += &format!(
            "<div class=\"card\"><b>{}</b><dl>",
            escape_html(&node.label())
        );
        for (fact, value) in &node.facts {
            html += &format!(
                "<dt>{}</dt><dd>{}</dd>",
                escape_html(fact),
                escape_html(value)
            );
        }
        html += "</dl></div>";
    }
    html
}
