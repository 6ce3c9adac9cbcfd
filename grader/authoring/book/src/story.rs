//! Renders recorded stories as drawings. The markup holds every step of both runs, and `course.js`
//! shows one at a time. A book with live figures still needs the drawings for printing, and for
//! readers without JavaScript.

use source::Files;
use spacetime::story::{Event, Finding, Frame, Recording, narrow_svg, svg};
use starter::markdown::replaced;
use texts::lesson::stories::embedded;

use super::unit::Unit;

pub(super) const WITHOUT: &str = "without";
pub(super) const WITH: &str = "with";
/// How a lesson begins a paragraph that explains the tables of its text figures.
pub(super) const ABOUT_TABLES: &str = "In the tables,";

/// Replaces the text figure of each story in `lesson` with its drawings.
pub(super) fn embed(lesson: &str, unit: &Unit) -> String {
    let edits = embedded(lesson).filter_map(|shown| {
        let story = unit
            .stories
            .iter()
            .find(|story| story.narration.name == shown.name)?;
        let caption = format!(
            "<figcaption>{}</figcaption>",
            sentence_html(&story.narration.title)
        );
        Some((shown.place?, figure(unit, story, &caption)))
    });
    let page = replaced(lesson, edits.collect());
    match unit.live_hunts {
        Some(_) => with_folded_legends(&page),
        None => page,
    }
}

/// A live figure shows a picture and folds its table, so the paragraphs about tables are folded too.
fn with_folded_legends(page: &str) -> String {
    const SUMMARY: &str = "How to read the table under “Show every state and event”";
    let paragraphs = page.split("\n\n").map(|paragraph| {
        if paragraph.starts_with(ABOUT_TABLES) {
            format!("<details><summary>{SUMMARY}</summary>\n\n{paragraph}\n\n</details>")
        } else {
            paragraph.to_owned()
        }
    });
    paragraphs.collect::<Vec<_>>().join("\n\n")
}

/// Renders the page with all stories of an exercise.
pub(super) fn page(unit: &Unit) -> String {
    let exercise = unit.name();
    let topic = sentence_html(&unit.topic);
    let mut page = format!(
        "# {topic}: stories\n\nEach story takes one rule away, and shows what goes wrong. Both \
         of its runs come from real code.\n"
    );
    for story @ Recording { narration, .. } in &unit.stories {
        let sections = narration
            .sections
            .iter()
            .map(|section| unit.section_link(section));
        page += &format!(
            "\n## {} {{#{name}}}\n\nIn the handout: {}. In a terminal: `cargo xtask why \
             {exercise} {name}`.\n\n{}",
            sentence_html(&narration.title),
            sections.collect::<Vec<_>>().join(", "),
            figure(unit, story, ""),
            name = narration.name
        );
    }
    page
}

/// Renders the page with a figure for each hunt. It does not say which story a hunt comes from.
pub(super) fn hunts_page(unit: &Unit, count: usize) -> String {
    let topic = sentence_html(&unit.topic);
    let mut page = format!(
        "# {topic}: hunts\n\nIn each hunt, the nodes run a solution with one mistake. You are \
         the network: make them break a guarantee of the [handout]({}), and then say which rule \
         is missing. Par is the length of the shortest winning run that the course knows, and \
         you can make each of its moves with a button.\n",
        unit.handout_page()
    );
    let links = escape_html(&unit.handout_links().to_string());
    for number in 1..=count {
        page += &format!(
            "\n## Hunt {number}\n\n<figure class=\"story hunt\"{} data-handout=\"{links}\">\
             <noscript>A hunt needs JavaScript.</noscript></figure>\n",
            live_attributes(unit, &format!("hunt-{number}"))
        );
    }
    page
}

/// Returns the attributes that tell `course.js` what to run, if the exercise has live figures.
fn live_attributes(unit: &Unit, run: &str) -> String {
    if unit.live_hunts.is_none() {
        return String::new();
    }
    format!(
        " data-cluster=\"{}\" data-run=\"{}\"",
        unit.name(),
        escape_html(run)
    )
}

/// Returns two SVG files for each scene: a wide one, and a narrow one for phones.
pub(super) fn drawings(unit: &Unit) -> Files {
    let mut files = Files::new();
    for story in &unit.stories {
        for (run, frames) in runs(story) {
            for (number, frame) in (1..).zip(frames) {
                let stem = drawing_stem(unit, story, run, number);
                files.insert(format!("{stem}.svg"), svg([("", frame)]));
                files.insert(format!("{stem}-narrow.svg"), narrow_svg([("", frame)]));
            }
        }
    }
    files
}

fn runs(story: &Recording) -> [(&str, &[Frame]); 2] {
    [(WITHOUT, &story.without_rule), (WITH, &story.with_rule)]
}

fn drawing_stem(unit: &Unit, story: &Recording, run: &str, scene: usize) -> String {
    format!(
        "drawings/{}/{}-{run}-{scene}",
        unit.name(),
        story.narration.name
    )
}

/// Renders a story as one block of HTML. It must have no empty line, after which Markdown would
/// resume.
fn figure(unit: &Unit, story: &Recording, caption: &str) -> String {
    let narration = &story.narration;
    let mut pairs = story.without_rule.iter().zip(&story.with_rule);
    let first_difference = pairs.position(|(one, other)| one != other).unwrap_or(0) + 1;
    let live = live_attributes(unit, &narration.name);
    let mut text =
        format!("<figure class=\"story\" data-fork=\"{first_difference}\"{live}>{caption}\n");

    for ((run, frames), (label, premise)) in runs(story).into_iter().zip([
        ("Without the rule", &narration.mistake),
        ("With the rule", &narration.rule),
    ]) {
        text += &format!(
            "<div class=\"run {run}\">{}\n",
            paragraph("premise", label, premise)
        );
        let mut drawing = String::new();
        for (number, (scene, frame)) in (1..).zip(narration.scenes.iter().zip(frames)) {
            let label = format!("Scene {number} of {}", frames.len());
            let plot = paragraph("plot", &label, &scene.text);
            let step = |class, body| {
                format!("<div class=\"{class}\" data-scene=\"{number}\">{plot}{body}</div>\n")
            };

            // A question gets a step of its own, which repeats the previous scene's drawing.
            if run == WITHOUT && !scene.question.is_empty() {
                let mut question = paragraph("question", "Before you go on", &scene.question);
                if number > 1 {
                    question += &format!(
                        "<div class=\"earlier\"><p>Here is the previous scene \
                         again:</p>{drawing}</div>"
                    );
                }
                text += &step("step asks", question);
            }

            let mut answer = String::new();
            if run == WITHOUT && !scene.answer.is_empty() {
                let question = sentence_html(&scene.question);
                let reply = sentence_html(&scene.answer);
                answer = format!("<p class=\"answer\"><b>{question}</b> {reply}</p>");
            }
            if run == WITH && !scene.with_rule.is_empty() {
                answer = paragraph("outcome", "With the rule", &scene.with_rule);
            }

            drawing = picture(&drawing_stem(unit, story, run, number), frame);
            text += &step("step", answer + &drawing);
        }
        text += "</div>\n";
    }
    text + "</figure>\n"
}

pub(super) fn paragraph(class: &str, label: &str, text: &str) -> String {
    format!(
        "<p class=\"{class}\"><b>{label}:</b> {}</p>",
        sentence_html(text)
    )
}

fn picture(stem: &str, frame: &Frame) -> String {
    format!(
        "<picture><source media=\"(max-width: 560px)\" srcset=\"{stem}-narrow.svg\"><img \
         src=\"{stem}.svg\" alt=\"{}\"></picture>",
        escape_html(&in_words(frame))
    )
}

/// Describes a drawing in sentences. A screen reader reads them as one line, so they use neither
/// arrows nor columns.
fn in_words(frame: &Frame) -> String {
    let name = |index: &usize| frame.nodes.get(*index).map_or("?", |node| &node.name);
    let events = frame.events.iter().map(|event| match event {
        Event::Delivered(from, to, text) => format!("From {} to {}: {text}", name(from), name(to)),
        Event::Lost(from, to, text) => {
            format!("Lost between {} and {}: {text}", name(from), name(to))
        }
        Event::Local(node, text) => format!("At {}: {text}", name(node)),
        Event::Waited(millis) => format!("{millis} ms pass"),
        _ => String::new(),
    });
    let states = frame.nodes.iter().map(|node| {
        let facts: Vec<_> = node
            .facts
            .iter()
            .map(|(name, value)| format!("{name} = {value}"))
            .collect();
        format!("State of {}: {}", node.label(), facts.join(", "))
    });
    let broken = frame
        .findings
        .iter()
        .filter(|finding| finding.is_broken_guarantee());
    let sentences: Vec<_> = events
        .chain(states)
        .chain(broken.map(Finding::to_string))
        .collect();
    sentences.join(". ")
}

/// Converts a story's sentence, in which backticks mark code, to HTML.
fn sentence_html(text: &str) -> String {
    let parts = text.split('`').map(escape_html).enumerate();
    parts
        .map(|(index, part)| {
            if index % 2 == 0 {
                part
            } else {
                format!("<code>{part}</code>")
            }
        })
        .collect()
}

pub(super) fn escape_html(text: &str) -> String {
    html_escape::encode_double_quoted_attribute(text).replace('\n', "&#10;")
}
