//! Draws a run for print, as a space-time diagram with each step's event and reaction beside it.
//! Text is wrapped here instead of in the browser, so that the height is known before a sheet is
//! chosen. Screen readers get the same steps as a table.

use exam_questions::reaction;
use maud::{Html, html};
use spacetime::story::{Event, Node, Trace};

const WIDTH: usize = 740;
const LINE_HEIGHT: usize = 12;
const PADDING: usize = 3;
/// An upper estimate of the mean width of ten characters.
const TEN_CHARACTERS: usize = 53;
const REACTION: &str = "Reaction: new values, and messages sent";
/// What [`reaction`] returns for a step that changes and sends nothing.
pub(crate) const NO_REACTION: &str = "–";
/// Hides an element from all but screen readers. The style is inline because a latecomer's sheet
/// may join a file with an older style sheet.
pub(crate) const VISUALLY_HIDDEN: &str =
    "position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%)";

pub(crate) struct Drawing {
    shapes: Html,
    /// The body of the table for screen readers.
    rows: Vec<Html>,
    pub(crate) height: usize,
}

impl Drawing {
    /// Draws the first `steps` of a run.
    pub(crate) fn of_run(trace: &Trace, steps: usize) -> Self {
        draw(trace, steps, None)
    }

    /// Draws a run up to the event of `step`, and shows the nodes' state instead of the reaction.
    pub(crate) fn up_to(trace: &Trace, step: usize) -> Self {
        draw(trace, step + 1, Some(step))
    }

    /// Renders the diagram. Sheet codes hash the output without a label, so that must never change.
    pub(crate) fn svg(&self, label: Option<&str>) -> Html {
        html! {
            svg.run viewBox={ "0 0 " (WIDTH) " " (self.height) }
                role=[label.and(Some("img"))] aria-label=[label] { (self.shapes) }
        }
    }

    /// Renders the diagram and the table for question `number`.
    pub(crate) fn figure(&self, number: u8) -> Html {
        let label = format!("Diagram of run {number}. The table after it has the same steps.");
        html! {
            (self.svg(Some(&label)))
            div style=(VISUALLY_HIDDEN) { table {
                caption { "Run " (number) }
                tr { @for header in ["Step", "Event", REACTION] { th scope="col" { (header) } } }
                @for row in &self.rows { (row) }
            } }
        }
    }
}

pub(crate) fn event(trace: &Trace, index: usize) -> String {
    let step = &trace.steps[index];
    let name = |node: &usize| &trace.start[*node].name;
    match (&step.event, step.sent_in) {
        (Event::Delivered(_, to, text), Some(sent)) => {
            format!("{} gets “{text}” of step {}", name(to), sent + 1)
        }
        (Event::Delivered(from, to, text), None) => {
            format!("{} gets “{text}” from {}", name(to), name(from))
        }
        (Event::Local(node, text), _) => format!("at {}: {text}", name(node)),
        (Event::Waited(millis), _) => format!("{} s pass", *millis as f64 / 1000.0),
        _ => String::new(),
    }
}

/// Describes the nodes' states, combining neighbours whose state is the same.
fn states(nodes: &[&Node]) -> Vec<String> {
    let groups = nodes
        .chunk_by(|one, other| one.facts == other.facts)
        .map(|group| {
            let facts: Vec<_> = group[0]
                .facts
                .iter()
                .map(|(name, value)| format!("{name} = {value}"))
                .collect();
            let facts = if facts.is_empty() {
                "empty".to_owned()
            } else {
                facts.join(", ")
            };
            let labels: Vec<_> = group.iter().map(|node| node.label()).collect();
            format!("{}: {facts}", labels.join(", "))
        });
    groups.collect()
}

#[derive(Default)]
struct Canvas {
    parts: Vec<Html>,
    rows: Vec<Html>,
    bottom: usize,
}

impl Canvas {
    fn add_states(&mut self, left: usize, when: &str, nodes: &[&Node]) {
        let states = states(nodes);
        self.rows.push(html! {
            tr { th scope="row" { (when) } td colspan="2" { (states.join("; ")) } }
        });
        self.add_row(
            "state",
            &[(left, format!("{when}, {}", states.join("  |  ")))],
        );
    }

    /// Adds a row of `cells`, each given by its left edge and its text. Returns the y coordinate of
    /// the middle of the first line.
    fn add_row(&mut self, class: &str, cells: &[(usize, String)]) -> usize {
        let top = self.bottom;
        for (index, (left, text)) in cells.iter().enumerate() {
            let right = cells.get(index + 1).map_or(WIDTH, |cell| cell.0);
            for (number, line) in
                (1..).zip(textwrap::wrap(text, (right - left) * 10 / TEN_CHARACTERS))
            {
                let y = top + number * LINE_HEIGHT - 1;
                self.parts
                    .push(html! { text class=(class) x=(left) y=(y) { (line) } });
                self.bottom = self.bottom.max(top + number * LINE_HEIGHT + PADDING);
            }
        }
        self.parts
            .push(html! { path.rule d={ "M" (cells[0].0) " " (self.bottom) "H" (WIDTH) } {} });
        top + (LINE_HEIGHT + PADDING) / 2
    }
}

fn draw(trace: &Trace, steps: usize, asked: Option<usize>) -> Drawing {
    let longest_name = trace
        .start
        .iter()
        .map(|node| node.name.len())
        .max()
        .unwrap_or(0);
    let gap = (longest_name * 6).clamp(22, 40);
    let lane = |node: usize| gap / 2 + node * gap;
    let left = trace.start.len() * gap + 4;
    let middle = left + (WIDTH - left) * 46 / 100;
    let cells = |number: String, event: String, reaction: String| {
        [(left, number), (left + 22, event), (middle, reaction)]
    };

    let mut canvas = Canvas::default();
    canvas.add_row(
        "head",
        &cells(String::new(), "Event".into(), REACTION.into()),
    );
    canvas.add_states(left, "At first", &trace.before(0));

    // Add a row for each step, with a dot on its node's lane and an arrow for a delivered message.
    let mut dots: Vec<(usize, usize)> = Vec::new();
    for (index, step) in trace.steps[..steps].iter().enumerate() {
        let text = if asked == Some(index) {
            canvas.add_states(left, "Now", &trace.before(index));
            "?".to_owned()
        } else {
            reaction(trace, index)
        };
        let spoken = match text.as_str() {
            _ if asked == Some(index) => "for you to say",
            NO_REACTION => "none",
            text => text,
        };
        canvas.rows.push(html! {
            tr { th scope="row" { (index + 1) } td { (event(trace, index)) } td { (spoken) } }
        });
        let y = canvas.add_row(
            "step",
            &cells(format!("{}.", index + 1), event(trace, index), text),
        );
        let x = step.node().map_or(0, lane);
        dots.push((x, y));
        canvas.parts.push(html! {
            @if step.node().is_some() { circle cx=(x) cy=(y) r="2.2" {} }
            @if let Some(sent) = step.sent_in {
                path.message d={ "M" (dots[sent].0) " " (dots[sent].1) "L" (x) " " (y) }
                    marker-end="url(#arrow)" {}
            }
        });
    }

    // The lanes come last, because they need the total height.
    let height = canvas.bottom + 1;
    let shapes = html! {
        @for (index, node) in trace.start.iter().enumerate() {
            text x=(lane(index)) y=(LINE_HEIGHT - 1) text-anchor="middle" { (node.name) }
            path.lane d={ "M" (lane(index)) " " (LINE_HEIGHT + PADDING) "V" (height) } {}
        }
        @for part in &canvas.parts { (part) }
    };
    Drawing {
        shapes,
        rows: canvas.rows,
        height,
    }
}
