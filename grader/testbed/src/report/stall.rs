//! The steps of a run that stalls. Such a run ends with a long series of retries, so the cause is
//! in the steps before those.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::network::LATENCY;
use crate::process::{NO_NODE, NodeId};
use crate::report::event::{Event, What};

/// The space in a report for the steps before the retries.
const MAX_EARLIER_CHARS: usize = 2_200;
/// The space in a report for the retries.
const MAX_RETRY_CHARS: usize = 1_000;
/// A shorter line counts as this long, because a report also limits the number of lines.
const MIN_LINE_CHARS: usize = 70;
/// A longer step of a `Sim` is cut off, so that it leaves room for others.
const MAX_SIM_STEP_CHARS: usize = 400;

/// One line of the report of a stall.
#[derive(Debug)]
pub struct Step {
    at: Duration,
    /// The nodes that take part, as in `group 1 to group 2`.
    nodes: String,
    text: String,
}

impl Step {
    /// Makes a step in which `nodes` do what `text` says.
    #[must_use]
    pub fn new(at: Duration, nodes: String, text: String) -> Self {
        Self { at, nodes, text }
    }

    /// Describes the arrival or the loss of a message. A message that took longer than `max_delay`
    /// says when it was sent.
    pub fn of_message(
        event: &Event,
        name: impl Fn(NodeId) -> String,
        max_delay: Duration,
    ) -> Option<Self> {
        let link = |from: NodeId, to: NodeId| {
            if from == to {
                name(from)
            } else {
                format!("{} to {}", name(from), name(to))
            }
        };
        let (nodes, message) = match &event.what {
            What::Received {
                from,
                sent_at,
                message,
            } if event.at > *sent_at + max_delay => {
                let link = link(*from, event.node);
                let sent_at = sent_at.as_millis();
                (format!("{link} (sent at {sent_at} ms)"), message)
            }
            What::Received { from, message, .. } => (link(*from, event.node), message),
            What::Lost { to, message, .. } => {
                (format!("{} (lost)", link(event.node, *to)), message)
            }
            _ => return None,
        };
        Some(Self::new(event.at, nodes, message.clone()))
    }

    /// Returns the text without its numbers, because some designs count their retries.
    fn shape(&self) -> String {
        self.text
            .replace(|letter: char| letter.is_ascii_digit(), "")
    }

    fn line(&self) -> String {
        let at = self.at.as_millis();
        format!("  {at:>5} ms, {}: {}\n", self.nodes, self.text)
    }
}

/// Lists the last steps before the endless retries began, and then each kind of retry once. A step
/// counts as an endless retry if a step like it happens after `window_start`.
#[must_use]
pub fn describe(steps: &[Step], window_start: Duration) -> String {
    let kind = |step: &Step| (step.nodes.clone(), step.shape());
    let in_window = steps.iter().filter(|step| step.at > window_start);
    let endless: BTreeSet<_> = in_window.map(kind).collect();
    let last_other = steps
        .iter()
        .rposition(|step| !endless.contains(&kind(step)));
    let (earlier, retries) = steps.split_at(last_other.map_or(0, |place| place + 1));

    let mut seen = BTreeSet::new();
    let mut distinct: Vec<_> = earlier.iter().collect();
    distinct.retain(|step| seen.insert((&step.nodes, &step.text)));
    let mut earlier_lines = lines_that_fit(distinct.into_iter().rev(), MAX_EARLIER_CHARS);
    earlier_lines.reverse();
    let mut text = String::new();
    let mut since = "From the start";
    if !earlier_lines.is_empty() {
        text = format!(
            "The last steps that did something new:\n{}",
            earlier_lines.concat()
        );
        since = "After that";
    }

    let mut seen = BTreeSet::new();
    let distinct = retries.iter().filter(|step| seen.insert(step.shape()));
    let retry_text = lines_that_fit(distinct, MAX_RETRY_CHARS).concat();
    if retry_text.is_empty() {
        text += &format!("{since}, no node sends anything.\n");
    } else {
        text += &format!("{since}, only steps like these repeat:\n{retry_text}");
    }
    text
}

/// Returns the lines of as many `steps` as fit into `max_chars`. A last line says how many steps
/// are left out.
fn lines_that_fit<'a>(steps: impl Iterator<Item = &'a Step>, max_chars: usize) -> Vec<String> {
    let mut lines: Vec<_> = steps.map(Step::line).collect();
    let mut chars = 0;
    let first_too_many = lines.iter().position(|line| {
        chars += line.chars().count().max(MIN_LINE_CHARS);
        chars > max_chars
    });
    if let Some(place) = first_too_many {
        let remark = format!("  … {} more\n", lines.len() - place);
        lines.splice(place.., [remark]);
    }
    lines
}

/// Describes a stalled run of a [`Sim`](crate::sim::Sim) by its messages, requests, faults and
/// facts.
pub(crate) fn describe_sim(schedule: &[Event]) -> String {
    let name = |node| match node {
        NO_NODE => "the network".to_owned(),
        node => format!("node {node}"),
    };
    let mut steps = Vec::new();
    let mut late = BTreeSet::new();
    for event in schedule {
        match &event.what {
            What::TimerFired { .. } | What::Broken { .. } | What::Started { restarts: 0 } => {}
            What::Late { .. } | What::Delayed { .. } => {}
            // A burst or a pause may hold back a hundred equal heartbeats.
            What::Received {
                from,
                sent_at,
                message,
            } if event.at > *sent_at + LATENCY && !late.insert((from, event.node, message)) => {}
            what => {
                let other = || Step::new(event.at, name(event.node), what.to_string());
                let mut step = Step::of_message(event, name, LATENCY).unwrap_or_else(other);
                if let Some((end, _)) = step.text.char_indices().nth(MAX_SIM_STEP_CHARS) {
                    step.text.replace_range(end.., "…");
                }
                steps.push(step);
            }
        }
    }
    // The second half of the run is long after the last fault and request.
    let end = schedule.last().map_or(Duration::ZERO, |event| event.at);
    describe(&steps, end / 2)
}
