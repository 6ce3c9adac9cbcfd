//! Draws the steps that led to a broken rule as a space-time diagram. Time runs downwards, and each
//! node has a vertical line. A table below the diagram lists the same steps as text.
//!
//! The diagram has no ids, so a page can contain any number of them. Its labels come from a test's
//! process and are untrusted. All sizes are in pixels.

use spacetime::{Row, Run};

use super::placement::{Area, Occupied, Point};
use crate::report::markup::{add, text};

/// The width of the left margin, which holds the step numbers.
const LEFT_MARGIN: f64 = 40.0;
/// The total width available for the nodes.
const NODES_WIDTH: f64 = 660.0;
/// The maximum distance between two neighbouring nodes.
const MAX_NODE_GAP: f64 = 212.0;
/// The vertical distance between two steps.
const STEP_HEIGHT: f64 = 46.0;
/// The height of a line that names a fault.
const FAULT_HEIGHT: f64 = 20.0;
/// Half the width of a state's box, if there is enough room.
const STATE_HALF_WIDTH: f64 = 62.0;
/// The width of an average letter.
const CHAR_WIDTH: f64 = 6.4;
const LABEL_HEIGHT: f64 = 13.0;
/// The maximum number of characters in a label. Hovering over the step shows the full text.
const MAX_LABEL_CHARS: usize = 32;

/// Adds the diagram. On a narrow page it shrinks to 400 pixels, and below that it scrolls.
pub(super) fn picture(html: &mut String, run: &Run) {
    let drawing = Drawing::lay_out(run);
    let labels = drawing.labels();
    let ends = labels
        .iter()
        .map(|label| label.area.left + label.area.width);
    add!(
        html,
        "<div class=\"wide\" tabindex=\"0\"><svg class=\"run\" role=\"img\" width=\"{w}\" \
         height=\"{h}\" viewBox=\"0 0 {w} {h}\">",
        w = ends.fold(drawing.width(), f64::max).ceil(),
        h = drawing.height
    );
    add!(
        html,
        "<title>Diagram of the steps that led to the broken rule. The table below has the same \
         steps.</title>"
    );
    drawing.draw_lanes(html);
    // Draw the arrows first, so that they never cover a state.
    for place in 0..run.rows.len() {
        drawing.draw_arrow(html, place);
    }
    for (place, label) in labels.iter().enumerate() {
        drawing.draw_step(html, place, label);
    }
    add!(html, "</svg></div>");
    let marked = run.rows.iter().filter(|row| row.is_marked);
    let marked: Vec<_> = marked.map(|row| format!("step {}", row.step)).collect();
    let place = match marked.join(" and ") {
        steps if steps.is_empty() => steps,
        steps => {
            format!(" The rule breaks in {steps} (red); the mistake may be in an earlier step.")
        }
    };
    add!(
        html,
        "<p class=\"quiet\">{} of {} steps led there.{place}</p>",
        run.rows.len(),
        run.steps
    );
    add_table(html, run);
    add_last_states(html, run);
}

fn name(run: &Run, node: u64) -> String {
    text(run.name(node).unwrap_or(&format!("node {node}")))
}

/// Adds a table of the diagram's steps, with the messages and states in full.
fn add_table(html: &mut String, run: &Run) {
    html.push_str(
        "<details><summary>The steps as a table</summary><div class=\"wide\" tabindex=\"0\">\
         <table class=\"steps\">\n\
         <thead><tr><th scope=\"col\">Step</th><th scope=\"col\">Node</th>\
         <th scope=\"col\">Event</th>\
         <th scope=\"col\">New state</th></tr></thead>\n<tbody>\n",
    );
    for row in &run.rows {
        for fault in &row.faults {
            add!(
                html,
                "<tr><th scope=\"row\">Fault</th><td colspan=\"3\">{}</td></tr>",
                text(fault)
            );
        }
        let mut event = text(&row.cause);
        if let Some(from) = row.from {
            event += &format!(" from {}", name(run, from));
        }
        if let Some(sent) = row.sent_in.and_then(|index| run.rows.get(index)) {
            event += &format!(", sent in step {}", sent.step);
        }
        let mut state = text(row.state.as_deref().unwrap_or("unchanged"));
        if row.is_marked {
            state += " <strong class=\"bad\">(breaks the rule)</strong>";
        }
        add!(
            html,
            "<tr><th scope=\"row\">{}</th><td>{}</td><td>{event}</td><td>{state}</td></tr>",
            row.step,
            name(run, row.node)
        );
    }
    html.push_str("</tbody>\n</table></div></details>\n");
}

/// Adds the last state of each node in full. The diagram has room only for a node's role, and the
/// rest of its state often explains the failure.
fn add_last_states(html: &mut String, run: &Run) {
    let last_state = |node: u64| {
        let mut own = run.rows.iter().rev().filter(|row| row.node == node);
        let (step, state) = own.find_map(|row| Some((row.step, row.state.as_deref()?)))?;
        let name = name(run, node);
        let state = text(state);
        Some(format!("{name} after step {step}: {state}\n"))
    };
    if run
        .rows
        .iter()
        .any(|row| row.state.as_deref() != row.state_in_brief())
    {
        let states: String = run.nodes().into_iter().filter_map(last_state).collect();
        add!(html, "<pre>{}</pre>", states.trim_end());
    }
}

/// A short description of the event that triggered a step, and its position.
struct Label {
    text: String,
    area: Area,
    /// The x coordinate and the SVG text anchor. The side that faces the step stays fixed, whatever
    /// the width of the font.
    anchor: (f64, &'static str),
}

impl Label {
    fn write(&self, html: &mut String) {
        let left = self.area.left;
        let top = self.area.top;
        let width = self.area.width;
        let (x, side) = self.anchor;
        let cause = text(&self.text);
        add!(
            html,
            "<rect class=\"label\" x=\"{left:.0}\" y=\"{top:.0}\" width=\"{width:.0}\" \
                 height=\"{LABEL_HEIGHT}\"/>\
                 <text x=\"{x:.0}\" y=\"{:.0}\" text-anchor=\"{side}\">{cause}</text>",
            top + 10.0
        );
    }
}

struct Drawing<'a> {
    run: &'a Run,
    nodes: Vec<u64>,
    /// The y coordinate of each step.
    step_ys: Vec<f64>,
    height: f64,
    node_gap: f64,
    /// Half the width of a state's box.
    half_width: f64,
}

impl<'a> Drawing<'a> {
    fn lay_out(run: &'a Run) -> Self {
        let mut height = 30.0;
        let mut step_ys = Vec::new();
        for row in &run.rows {
            height += FAULT_HEIGHT * row.faults.len() as f64 + STEP_HEIGHT;
            step_ys.push(height - STEP_HEIGHT / 2.0);
        }
        let nodes = run.nodes();
        // If there are many nodes, move them as close together as their names and states allow.
        let names = nodes.iter().filter_map(|&node| run.name(node));
        let texts = names.chain(run.rows.iter().filter_map(Row::state_in_brief));
        let letters = texts.map(|text| text.chars().count()).max().unwrap_or(0);
        let least = (CHAR_WIDTH * letters as f64 / 2.0 + 4.0)
            .clamp(STATE_HALF_WIDTH / 2.0, STATE_HALF_WIDTH);
        let share = (NODES_WIDTH / nodes.len() as f64).min(MAX_NODE_GAP);
        let half_width = (share / 2.0 - 4.0).clamp(least, STATE_HALF_WIDTH).floor();
        Self {
            run,
            node_gap: share.floor().max(2.0 * half_width + 4.0),
            half_width,
            nodes,
            step_ys,
            height: height + 4.0,
        }
    }

    fn width(&self) -> f64 {
        LEFT_MARGIN + self.node_gap * self.nodes.len() as f64
    }

    fn column(&self, node: u64) -> f64 {
        let lane = self.nodes.iter().position(|other| *other == node);
        LEFT_MARGIN + self.node_gap * (lane.unwrap_or(0) as f64 + 0.5)
    }

    fn draw_lanes(&self, html: &mut String) {
        for &node in &self.nodes {
            let x = self.column(node);
            let name = name(self.run, node);
            add!(
                html,
                "<text class=\"node\" x=\"{x}\" y=\"16\">{name}</text>"
            );
            add!(html, "<path class=\"lane\" d=\"M{x} 24V{}\"/>", self.height);
        }
    }

    /// Returns half the width of a step, which is drawn as a state's box or as a dot.
    fn half_width_of(&self, row: &Row) -> f64 {
        if row.state.is_some() {
            self.half_width
        } else {
            7.0
        }
    }

    /// Returns the start and end points of the message that triggered a step.
    fn arrow_ends(&self, place: usize) -> Option<(Point, Point)> {
        let row = &self.run.rows[place];
        let to = self.column(row.node);
        let down = self.step_ys[place];
        let start = self.column(row.from?);
        let way = (to - start).signum();
        let end = to - way * self.half_width_of(row);
        // The step that sent the message may not be in the diagram.
        let start = match row.sent_in {
            Some(sent) => (
                start + way * self.half_width_of(&self.run.rows[sent]),
                self.step_ys[sent],
            ),
            None => (end - way * 40.0, down - 8.0),
        };
        Some((start, (end, down)))
    }

    /// Returns the space taken by everything except the steps' labels.
    fn occupied(&self) -> Occupied {
        let mut areas = Vec::new();
        for (row, &y) in self.run.rows.iter().zip(&self.step_ys) {
            let half_width = self.half_width_of(row);
            let area = |left, width| Area {
                left,
                top: y - 12.0,
                width,
                height: 24.0,
            };
            let faults = FAULT_HEIGHT * row.faults.len() as f64;
            areas.push(area(0.0, LEFT_MARGIN));
            areas.push(area(self.column(row.node) - half_width, 2.0 * half_width));
            if !row.faults.is_empty() {
                areas.push(Area {
                    top: y - STEP_HEIGHT / 2.0 - 5.0 - faults,
                    height: faults,
                    ..area(0.0, self.width())
                });
            }
        }
        let places = 0..self.run.rows.len();
        Occupied {
            width: self.width().max(LEFT_MARGIN + NODES_WIDTH),
            arrows: places.filter_map(|place| self.arrow_ends(place)).collect(),
            areas,
        }
    }

    /// Draws the message that triggered a step.
    fn draw_arrow(&self, html: &mut String, place: usize) {
        let row = &self.run.rows[place];
        let Some(((start, up), (end, down))) = self.arrow_ends(place) else {
            return;
        };
        let turn = (down - up).atan2(end - start).to_degrees();
        let tone = if row.is_marked { " class=\"bad\"" } else { "" };
        add!(
            html,
            "<g{tone}><path d=\"M{start:.0} {up:.0}L{end:.0} {down:.0}\"/>\
                 <path class=\"head\" d=\"M0 0L-10 -4.5V4.5z\" \
                 transform=\"translate({end:.0} {down:.0}) rotate({turn:.1})\"/></g>"
        );
    }

    fn draw_step(&self, html: &mut String, place: usize, label: &Label) {
        let row = &self.run.rows[place];
        let (x, y) = (self.column(row.node), self.step_ys[place]);
        for (nth, fault) in row.faults.iter().rev().enumerate() {
            // Leave room for the label above the step.
            let y = y - STEP_HEIGHT / 2.0 - 7.0 - FAULT_HEIGHT * nth as f64;
            add!(
                html,
                "<path class=\"fault\" d=\"M0 {y}H{}\"/>",
                self.width()
            );
            add!(
                html,
                "<text class=\"fault\" x=\"2\" y=\"{}\">{}</text>",
                y - 5.0,
                text(fault)
            );
        }
        let tone = if row.is_marked || self.run.is_decisive(place) {
            " class=\"bad\""
        } else {
            ""
        };
        let all = match &row.state {
            Some(state) => format!("{}: {state}", row.cause),
            None => row.cause.clone(),
        };
        add!(html, "<g{tone}><title>{}</title>", text(&all));
        add!(
            html,
            "<text class=\"number\" x=\"{}\" y=\"{}\">{}</text>",
            LEFT_MARGIN - 8.0,
            y + 4.0,
            row.step
        );
        match row.state_in_brief() {
            Some(state) => {
                let left = x - self.half_width;
                let top = y - 12.0;
                let width = 2.0 * self.half_width;
                add!(
                    html,
                    "<rect x=\"{left}\" y=\"{top}\" width=\"{width}\" height=\"24\" rx=\"5\"/>"
                );
                add!(
                    html,
                    "<text class=\"state\" x=\"{x}\" y=\"{}\">{}</text>",
                    y + 4.0,
                    text(state)
                );
            }
            None => add!(html, "<circle cx=\"{x}\" cy=\"{y}\" r=\"6\"/>"),
        }
        label.write(html);
        add!(html, "</g>");
    }

    fn labels(&self) -> Vec<Label> {
        let mut occupied = self.occupied();
        let rows = self.run.rows.iter().zip(&self.step_ys);
        rows.map(|(row, &y)| self.label(row, y, &mut occupied))
            .collect()
    }

    /// Places a step's label below the arrow's end. If other arrows pass there, it goes on the
    /// other side of the step or above it.
    fn label(&self, row: &Row, y: f64, occupied: &mut Occupied) -> Label {
        let x = self.column(row.node);
        let mut cause = row.cause_in_brief();
        if cause.chars().count() > MAX_LABEL_CHARS {
            cause = cause
                .chars()
                .take(MAX_LABEL_CHARS - 1)
                .chain(['…'])
                .collect();
        }
        let width = CHAR_WIDTH * cause.chars().count() as f64;
        let at = |left, top| Area {
            left,
            top,
            width,
            height: LABEL_HEIGHT,
        };
        let away = self.half_width_of(row) + 6.0;
        let (before, behind) = (x - away - width, x + away);
        let above = at(x - width / 2.0, y - 15.0 - LABEL_HEIGHT);
        let level = y - LABEL_HEIGHT / 2.0;
        let area = match row.from.map(|from| self.column(from) < x) {
            Some(true) => occupied.take([at(before, y + 5.0), at(behind, level), above]),
            Some(false) => occupied.take([at(behind, y + 5.0), at(before, level), above]),
            None => occupied.take([above, at(behind, level), at(before, level)]),
        };
        let anchor = match area.left {
            left if left == before => (left + width, "end"),
            left if left == behind => (left, "start"),
            _ => (x, "middle"),
        };
        Label {
            text: cause,
            area,
            anchor,
        }
    }
}
