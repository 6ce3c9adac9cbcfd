//! A story's run as a sequence diagram.

use super::{Event, Fate, Frame, Highlight, Node};

const WIDTH: usize = 660;
const NARROW_WIDTH: usize = 360;
/// Each node's state is shown on a card. Cards that do not fit side by side take several rows.
const MIN_CARD_WIDTH: usize = 110;
const MARGIN: usize = 10;
const LINE_HEIGHT: usize = 16;
/// An upper estimate of a character's width, since the viewer chooses the font.
const CHAR_WIDTH: usize = 7;
const INK: &str = "#1f2328";
const GREY: &str = "#656d76";
const BLUE: &str = "#0969da";
const RED: &str = "#cf222e";
const AMBER: &str = "#9a6700";

/// Draws the events of `frames` from top to bottom, and the nodes' states after each frame. A frame
/// may have a caption. The drawing has its own background and uses no style sheet, so it works as a
/// file and inside any page.
#[must_use]
pub fn svg<'a>(frames: impl IntoIterator<Item = (&'a str, &'a Frame)>) -> String {
    draw(WIDTH, frames)
}

/// Like [`svg`], but for a phone. The text keeps its size, and the lanes move closer together.
#[must_use]
pub fn narrow_svg<'a>(frames: impl IntoIterator<Item = (&'a str, &'a Frame)>) -> String {
    draw(NARROW_WIDTH, frames)
}

fn draw<'a>(width: usize, frames: impl IntoIterator<Item = (&'a str, &'a Frame)>) -> String {
    let mut canvas = Canvas {
        width,
        body: String::new(),
        y: MARGIN,
        lane_width: width,
    };
    for (index, (caption, frame)) in frames.into_iter().enumerate() {
        let parties = [frame.nodes.as_slice(), &frame.outsiders].concat();
        canvas.lane_width = (width - 2 * MARGIN) / parties.len().max(1);
        canvas.paragraph(caption, INK);
        if index == 0 {
            canvas.names(&parties);
        }
        canvas.events(frame);
        canvas.states(&parties);
        for finding in frame.findings.iter().filter(|it| it.is_broken_guarantee()) {
            canvas.paragraph(&finding.to_string(), RED);
        }
    }

    let Canvas {
        body, y: height, ..
    } = canvas;
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" \
         width=\"{width}\" height=\"{height}\" \
         font-family=\"system-ui, Helvetica, Arial, sans-serif\" \
         font-size=\"12.5\" text-anchor=\"middle\">\n\
         <rect width=\"100%\" height=\"100%\" rx=\"8\" fill=\"#fff\"/>\n{body}</svg>\n"
    )
}

struct Canvas {
    width: usize,
    body: String,
    /// The top of the free space.
    y: usize,
    lane_width: usize,
}

impl Canvas {
    fn lane(&self, node: usize) -> usize {
        MARGIN + self.lane_width * node + self.lane_width / 2
    }

    /// Writes wrapped text, centred on `x` as far as the edges allow, and moves below it.
    fn text(&mut self, x: usize, width: usize, text: &str, attributes: &str) {
        for line in textwrap::wrap(text, width / CHAR_WIDTH) {
            let half = (line.chars().count() * CHAR_WIDTH / 2).min(self.width / 2);
            let x = x.clamp(half, self.width - half);
            let line = html_escape::encode_text_minimal(&line).replace(char::is_control, " ");
            self.y += LINE_HEIGHT;
            self.body += &format!(
                "<text x=\"{x}\" y=\"{}\" {attributes}>{line}</text>\n",
                self.y - 4
            );
        }
    }

    /// Writes text with a white outline, which hides the lanes behind it.
    fn label(&mut self, x: usize, text: &str, colour: &str) {
        let halo =
            "stroke=\"#fff\" stroke-width=\"5\" stroke-linejoin=\"round\" paint-order=\"stroke\"";
        self.text(
            x,
            self.width - 2 * MARGIN,
            text,
            &format!("fill=\"{colour}\" {halo}"),
        );
    }

    fn paragraph(&mut self, text: &str, colour: &str) {
        if !text.is_empty() {
            self.text(
                self.width / 2,
                self.width - 6 * MARGIN,
                text,
                &format!("fill=\"{colour}\" font-weight=\"600\""),
            );
            self.y += MARGIN;
        }
    }

    fn names(&mut self, nodes: &[Node]) {
        let top = self.y;
        for (index, node) in nodes.iter().enumerate() {
            self.y = top;
            self.text(
                self.lane(index),
                self.width,
                &node.name,
                &format!("fill=\"{INK}\" font-weight=\"600\""),
            );
        }
    }

    fn events(&mut self, frame: &Frame) {
        let top = self.y;
        let background_index = self.body.len();
        if frame.highlights.is_empty() {
            frame.events.iter().for_each(|event| self.event(event));
        }
        for highlight in &frame.highlights {
            self.highlight(highlight);
        }
        self.y += MARGIN;

        // The length of the lanes is known only now, but they belong behind the events.
        for node in 0..frame.nodes.len() + frame.outsiders.len() {
            let line = format!(
                "<path d=\"M{} {top}V{}\" stroke=\"#d0d7de\" stroke-width=\"2\"/>\n",
                self.lane(node),
                self.y
            );
            self.body.insert_str(background_index, &line);
        }
    }

    fn event(&mut self, event: &Event) {
        self.y += 4;
        match event {
            Event::Delivered(from, to, text) => self.message(*from, *to, text, Fate::Delivered),
            Event::Lost(from, to, text) => self.message(*from, *to, text, Fate::Lost),
            Event::Local(node, text) => self.label(self.lane(*node), text, INK),
            Event::Waited(millis) => self.label(self.width / 2, &format!("{millis} ms pass"), GREY),
        }
    }

    fn highlight(&mut self, it: &Highlight) {
        self.y += 4;
        if it.fate == Fate::Local {
            let colour = if it.label.starts_with('✗') {
                RED
            } else {
                INK
            };
            self.label(self.lane(it.from), &it.label, colour);
        } else {
            self.message(it.from, it.to, &it.label, it.fate);
        }
    }

    fn message(&mut self, from: usize, to: usize, text: &str, fate: Fate) {
        let start = self.lane(from);
        let mut end = self.lane(to);
        let (prefix, colour) = match fate {
            Fate::Delivered | Fate::Local => ("", BLUE),
            Fate::InFlight => ("on its way: ", BLUE),
            Fate::Slow => ("slow: ", AMBER),
            Fate::Late => ("late: ", AMBER),
            Fate::Lost => ("lost: ", RED),
            Fate::Refused => ("refused: ", RED),
        };
        self.label(start.midpoint(end), &format!("{prefix}{text}"), colour);
        if matches!(fate, Fate::InFlight | Fate::Slow) {
            end = start.midpoint(end);
        }
        self.y += 6;
        let y = self.y - 2;
        let arrowhead_dx = if start < end { -7 } else { 7 };
        let path = if matches!(fate, Fate::Lost | Fate::Refused) {
            format!("M{start} {y}H{}m-4 -4l8 8m0 -8l-8 8", (start + 5 * end) / 6)
        } else {
            format!("M{start} {y}H{end}l{arrowhead_dx} -4M{end} {y}l{arrowhead_dx} 4")
        };
        self.body += &format!(
            "<path d=\"{path}\" fill=\"none\" stroke=\"{colour}\" stroke-width=\"1.4\"/>\n"
        );
    }

    fn states(&mut self, nodes: &[Node]) {
        let room = self.width - 2 * MARGIN;
        let rows = nodes.len().div_ceil(room / MIN_CARD_WIDTH).max(1);
        let columns = nodes.len().div_ceil(rows).max(1);
        self.lane_width = room / columns;
        if rows > 1 {
            // A lane must not lead into the card of another node.
            self.y += LINE_HEIGHT;
        }
        for row in nodes.chunks(columns) {
            self.cards(row);
        }
    }

    fn cards(&mut self, nodes: &[Node]) {
        let top = self.y;
        let background_index = self.body.len();
        let width = self.lane_width.saturating_sub(8);
        let mut bottom = top;
        for (index, node) in nodes.iter().enumerate() {
            let x = self.lane(index);
            let fill = format!("fill=\"{}\"", if node.is_down { GREY } else { INK });
            self.y = top + 4;
            self.text(
                x,
                width,
                &node.label(),
                &format!("{fill} font-weight=\"600\""),
            );
            for (name, value) in &node.facts {
                self.text(x, width, &format!("{name}: {value}"), &fill);
            }
            bottom = bottom.max(self.y + 4);
        }

        // Put a card of the same height behind the text of each node.
        for index in 0..nodes.len() {
            let x = self.lane(index) - width / 2;
            let height = bottom - top;
            let card = format!(
                "<rect x=\"{x}\" y=\"{top}\" width=\"{width}\" height=\"{height}\" rx=\"6\" \
                 fill=\"#f6f8fa\" stroke=\"#d0d7de\"/>\n"
            );
            self.body.insert_str(background_index, &card);
        }
        self.y = bottom + MARGIN;
    }
}

#[cfg(test)]
mod tests {
    use super::{Frame, Node, narrow_svg, svg};

    #[test]
    fn cards_that_do_not_fit_side_by_side_take_two_rows() {
        let frame = Frame {
            nodes: vec![Node::default(); 4],
            ..Frame::default()
        };
        let left_edges = |drawing: String| -> Vec<usize> {
            let cards = drawing.split("<rect x=\"").skip(1);
            cards
                .filter_map(|card| card.split('"').next()?.parse().ok())
                .collect()
        };
        assert_eq!(left_edges(svg([("", &frame)])), [494, 334, 174, 14]);
        assert_eq!(left_edges(narrow_svg([("", &frame)])), [184, 14, 184, 14]);
    }
}
