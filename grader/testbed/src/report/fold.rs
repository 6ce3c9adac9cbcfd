//! Makes the report of a `Sim` fit two screens.
//!
//! A mistake usually shows near a fault or near the step that breaks the rule, while the protocol
//! does its routine work in between. So the further a row of the diagram is from those, the sooner
//! it is cut down to one line, and then left out. A row shows only the facts that it changes, so
//! the changes of a row that is left out move to the next visible row of its node.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use spacetime::{Row, Run};

use crate::report::change::Change;

/// A report has at most this many lines, unless it is printed with `{:#}`.
pub(crate) const MAX_REPORT_LINES: usize = 100;
/// A terminal is assumed to wrap lines that are longer than this.
const SCREEN_WIDTH: usize = 120;
/// A folded report cuts lines that are longer than this.
const MAX_LINE_CHARS: usize = 2 * SCREEN_WIDTH;
/// A folded diagram has at most this many lines between two rows.
const MAX_LINES_BETWEEN_ROWS: usize = 5;
/// If at least this many rows in sequence are left out, a line names them.
const MIN_NAMED_ROWS: usize = 4;
/// A fact that moves to a later row is cut to this length.
const MAX_CARRIED_CHARS: usize = 40;

/// What a step contributes to a failure.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    /// The failure does not need the step.
    Context,
    /// A node hears from itself or from a timer, and its facts stay the same.
    Local,
    /// A node gets a message, and its facts stay the same.
    Message,
    /// The facts of a node change.
    Change,
    /// A node gets a request or answers it.
    Client,
    /// A node restarts, or gets a late or repeated message.
    Fault,
}

impl Role {
    /// At the same distance from a fault, rows with a higher number are folded first.
    fn dispensability(self) -> usize {
        match self {
            Self::Context => 64,
            Self::Local => 32,
            Self::Message => 8,
            Self::Change => 4,
            Self::Client | Self::Fault => 1,
        }
    }
}

/// How much of a row is drawn, from most to least.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Form {
    Whole,
    OneLine,
    Hidden,
}

/// What folding needs to know about a row.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct RowDetails {
    pub(crate) role: Role,
    pub(crate) change: Option<Change>,
    pub(crate) is_boot: bool,
}

/// The diagram of a `Sim`, with the details of each row.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Diagram {
    pub(crate) run: Run,
    pub(crate) details: Vec<RowDetails>,
}

impl Diagram {
    /// Folds the diagram until its wide text fits into `max_lines`. The marked rows always stay.
    pub(crate) fn fold_to(&self, max_lines: usize) -> Run {
        let mut forms = vec![Form::Whole; self.details.len()];
        let mut run = self.fold(&forms);
        for (index, form) in self.folding_order() {
            if run.wide_text().lines().count() <= max_lines {
                break;
            }
            forms[index] = forms[index].max(form);
            run = self.fold(&forms);
        }
        run
    }

    /// Lists the changes to the rows, beginning with those that cost the reader least.
    fn folding_order(&self) -> Vec<(usize, Form)> {
        let rows = &self.run.rows;
        let landmarks: Vec<usize> = (0..rows.len())
            .filter(|&index| {
                let row = &rows[index];
                row.is_marked || !row.faults.is_empty() || self.details[index].role == Role::Fault
            })
            .collect();

        let last_changes = self.last_changes();
        let mut changes = Vec::new();
        for index in (0..rows.len()).filter(|index| !rows[*index].is_marked) {
            let distances = landmarks.iter().map(|landmark| landmark.abs_diff(index));
            // Without the offset, the rows at a landmark would all have the rank 0.
            let distance = distances.min().unwrap_or(0) + 2;
            let dispensability = if last_changes.contains(&index) {
                0
            } else {
                self.details[index].role.dispensability()
            };
            changes.push((distance * dispensability, index, Form::Hidden));
            // Cutting a row costs the reader about as little as losing a local step.
            changes.push((
                distance * Role::Local.dispensability(),
                index,
                Form::OneLine,
            ));
        }
        changes.sort_by_key(|(rank, ..)| Reverse(*rank));
        changes
            .into_iter()
            .map(|(_, index, form)| (index, form))
            .collect()
    }

    /// Returns the rows with a node's last change before it crashes, or before the run ends. They
    /// are hidden last, because no later row could show their facts.
    fn last_changes(&self) -> BTreeSet<usize> {
        let mut before_crashes = BTreeSet::new();
        let mut latest = BTreeMap::new();
        for (index, (row, details)) in self.run.rows.iter().zip(&self.details).enumerate() {
            if details.is_boot {
                before_crashes.extend(latest.remove(&row.node));
            } else if let Some(change) = &details.change
                && change.before != change.after
            {
                latest.insert(row.node, index);
            }
        }
        before_crashes
            .into_iter()
            .chain(latest.into_values())
            .collect()
    }

    /// Gives each row its form. The faults above a hidden row move down to the next visible one.
    fn fold(&self, forms: &[Form]) -> Run {
        let width = self.run.wide_caption_width();
        let mut rows = Vec::new();
        let mut between = Vec::new();
        let mut hidden = Vec::new();
        // For each node, the sum of the changes that were hidden since its last visible row.
        let mut unseen: BTreeMap<u64, Change> = BTreeMap::new();
        for ((row, details), form) in self.run.rows.iter().zip(&self.details).zip(forms) {
            if *form != Form::Hidden || !row.faults.is_empty() {
                between.extend(name_steps(&std::mem::take(&mut hidden)));
            }
            between.extend(row.faults.iter().cloned());
            let mut row = match form {
                Form::Whole => row.clone(),
                Form::OneLine => on_one_line(row, width),
                Form::Hidden => {
                    hidden.push(row);
                    if let Some(change) = &details.change {
                        let sum = unseen.entry(row.node).or_insert_with(|| change.clone());
                        sum.after.clone_from(&change.after);
                    }
                    continue;
                }
            };
            if let Some(earlier) = unseen.remove(&row.node)
                && !details.is_boot
            {
                add_earlier_facts(&mut row, details.change.as_ref(), earlier);
            }
            let lines = pack(std::mem::take(&mut between), width);
            row.faults = keep_ends(lines, MAX_LINES_BETWEEN_ROWS);
            rows.push(row);
        }
        Run {
            steps: self.run.steps,
            rows,
            lanes: Vec::new(),
        }
    }
}

/// Adds to a row those `earlier` changes of hidden rows that its `own` change has not replaced.
fn add_earlier_facts(row: &mut Row, own: Option<&Change>, mut earlier: Change) {
    let mut shown = Vec::new();
    if let Some(own) = own {
        earlier.after.clone_from(&own.after);
        shown = own.changed_facts();
    }
    let mut facts = earlier.changed_facts();
    facts.retain(|fact| !shown.contains(fact));
    if !facts.is_empty() {
        let facts: Vec<String> = facts.iter().map(|it| cut(it, MAX_CARRIED_CHARS)).collect();
        let own_state = row
            .state
            .take()
            .map(|state| state + " ")
            .unwrap_or_default();
        row.state = Some(format!("{own_state}(earlier: {})", facts.join(", ")));
    }
}

/// Describes a long series of hidden rows by the names of their messages and timers.
fn name_steps(rows: &[&Row]) -> Option<String> {
    if rows.len() < MIN_NAMED_ROWS {
        return None;
    }
    let mut names = Vec::new();
    for row in rows {
        let name = row.cause.split(['(', '{', ':']).next()?.trim();
        if !name.is_empty() && !names.contains(&name) {
            names.push(name);
        }
    }
    Some(format!("⋮ {} steps: {}", rows.len(), names.join(", ")))
}

/// Cuts the cause and the state of a row, so that its caption is at most `width` characters long.
fn on_one_line(row: &Row, width: usize) -> Row {
    let room = width - "10 to 11: : ".len();
    let state_room = room.saturating_sub(row.cause.chars().count()).max(room / 2);
    let state = row.state.as_ref().map(|state| cut(state, state_room));
    let state_chars = state.as_ref().map_or(0, |state| state.chars().count());
    Row {
        cause: cut(&row.cause, room - state_chars),
        state,
        ..row.clone()
    }
}

/// Joins sentences into lines of at most `width` characters, and cuts any that is too long.
fn pack(sentences: Vec<String>, width: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for sentence in sentences {
        match lines.last_mut() {
            Some(line) if line.chars().count() + "; ".len() + sentence.chars().count() <= width => {
                *line += &format!("; {sentence}");
            }
            _ => lines.push(cut(&sentence, width)),
        }
    }
    lines
}

/// Whether a report fits two screens as it is.
pub(crate) fn fits(report: &str) -> bool {
    let height = |line: &str| line.chars().count().div_ceil(SCREEN_WIDTH).max(1);
    report.lines().map(height).sum::<usize>() <= MAX_REPORT_LINES
}

/// Cuts a part of a report down to `max_lines`, none of which is very long.
pub(crate) fn shorten(text: &str, max_lines: usize) -> String {
    let lines = text.lines().map(|line| cut(line, MAX_LINE_CHARS)).collect();
    keep_ends(lines, max_lines)
        .into_iter()
        .map(|line| line + "\n")
        .collect()
}

/// If there are more than `max` lines, replaces those in the middle by their number.
fn keep_ends(mut lines: Vec<String>, max: usize) -> Vec<String> {
    if lines.len() > max {
        let start = max / 2;
        let count = lines.len() + 1 - max;
        lines.splice(start..start + count, [format!("  … {count} more lines")]);
    }
    lines
}

/// If `text` has more than `max` characters, replaces some before its end by an ellipsis.
fn cut(text: &str, max: usize) -> String {
    let mut letters: Vec<char> = text.chars().collect();
    if letters.len() > max {
        // The first fields of a message usually say the most.
        let start = max * 2 / 3;
        let excess = letters.len() - max;
        letters.splice(start..=start + excess, ['…']);
    }
    letters.into_iter().collect()
}

#[cfg(test)]
mod tests {
    use spacetime::{Row, Run};

    use super::{Change, Diagram, Role, RowDetails};

    #[test]
    fn a_hidden_change_is_shown_before_its_node_crashes() {
        // In each of its two lives, the node makes a promise in one step, and counts in all.
        let mut rows = Vec::new();
        let mut details = Vec::new();
        let mut before = Vec::new();
        for step in 0..60 {
            let age = step % 30;
            let promise = if age < 10 { 0 } else { 1 + step / 30 };
            let after = vec![("age", age.to_string()), ("promise", promise.to_string())];
            let change = Change {
                before: std::mem::replace(&mut before, after.clone()),
                after,
                answers: Vec::new(),
            };
            rows.push(Row {
                step,
                node: 1,
                state: change.describe(),
                is_marked: step == 59,
                ..Row::default()
            });
            details.push(RowDetails {
                role: Role::Change,
                change: Some(change),
                is_boot: age == 0,
            });
        }
        let run = Run {
            steps: 60,
            rows,
            lanes: Vec::new(),
        };

        let text = Diagram { run, details }.fold_to(12).wide_text();
        assert!(text.contains("age 29 (earlier: promise 1)"), "{text}");
        assert_eq!(text.matches("(earlier: promise 2)").count(), 1, "{text}");
    }
}
