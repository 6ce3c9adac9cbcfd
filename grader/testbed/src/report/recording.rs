//! Diagrams for tests that drive their nodes without a [`Cluster`](crate::Cluster).

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::fmt;

use spacetime::{Lane, Row, Run};

use crate::process::NodeId;
use crate::report::picture::{self, MAX_FAULTS, MAX_ROWS};

/// The limit on rows and faults together, because a report cuts a message off after 40 lines.
const MAX_LINES: usize = 26;
/// More nodes than this do not fit side by side.
const MAX_NODES: usize = 7;

/// A run that a test records by hand. `Display` draws the steps that led to the marked ones, and
/// belongs at the end of a panic message.
///
/// ```
/// let mut run = testbed::Recording::default();
/// run.name(0, "coordinator");
/// run.name(1, "participant 0");
/// run.step(0, "a timeout");
/// run.send(0, "Abort");
/// run.receive(1, 0, "Abort");
/// run.set_state(1, "Committed");
/// run.mark(1);
/// assert!(run.to_string().contains("2. │══▶✗   C to P0: Abort: Committed (breaks the rule)"));
/// ```
#[derive(Debug, Clone, Default)]
pub struct Recording {
    names: BTreeMap<NodeId, String>,
    rows: Vec<Row>,
    /// For each row, the row before it on the same node.
    previous: Vec<Option<usize>>,
    /// The latest row of each node.
    last: HashMap<NodeId, usize>,
    /// The row in which a node last sent a message.
    sent: HashMap<(NodeId, String), usize>,
    /// The faults since the last row.
    faults: Vec<String>,
}

impl Recording {
    /// Names a node by its role and its number in that role, in 16 letters at most: `acceptor 2`.
    /// Nodes are drawn in the order of their ids.
    pub fn name(&mut self, node: NodeId, name: impl Into<String>) {
        self.names.insert(node, name.into());
    }

    /// Adds a step that was triggered by a call or a timer.
    pub fn step(&mut self, node: NodeId, cause: impl Into<String>) {
        self.push(node, None, cause.into());
    }

    /// Notes that the node's last step sent a message, to any number of nodes.
    pub fn send(&mut self, node: NodeId, message: impl Into<String>) {
        if let Some(&row) = self.last.get(&node) {
            self.sent.insert((node, message.into()), row);
        }
    }

    /// Adds the step in which a message arrives. Its arrow begins where `from` last sent the same
    /// text.
    pub fn receive(&mut self, node: NodeId, from: NodeId, message: impl Into<String>) {
        self.push(node, Some(from), message.into());
    }

    /// Sets the node's state after its last step. A web report shows it up to the first `, `, in a
    /// box that fits about 18 characters.
    pub fn set_state(&mut self, node: NodeId, state: impl Into<String>) {
        if let Some(&row) = self.last.get(&node) {
            self.rows[row].state = Some(state.into());
        }
    }

    /// Adds a crash, a lost message or a change of the links, which is drawn above the next step.
    pub fn fault(&mut self, fault: impl Into<String>) {
        self.faults.push(fault.into());
    }

    /// Marks the node's last step as one that the broken rule is about.
    pub fn mark(&mut self, node: NodeId) {
        if let Some(&row) = self.last.get(&node) {
            self.rows[row].is_marked = true;
        }
    }

    /// Marks every step so far for which `is_meant` returns `true`.
    pub fn mark_where(&mut self, mut is_meant: impl FnMut(&Row) -> bool) {
        for row in &mut self.rows {
            row.is_marked |= is_meant(row);
        }
    }

    fn push(&mut self, node: NodeId, from: Option<NodeId>, cause: String) {
        let sent_in = from.and_then(|from| self.sent.get(&(from, cause.clone())).copied());
        self.previous.push(self.last.insert(node, self.rows.len()));
        self.rows.push(Row {
            step: self.rows.len() as u64 + 1,
            node,
            from,
            sent_in,
            cause,
            faults: std::mem::take(&mut self.faults),
            ..Row::default()
        });
    }

    /// The rows to draw, the most important first: the marked ones, the chains of messages that led
    /// to them, then what the same nodes did before, the nearest first. Rows that cannot have
    /// influenced a marked one are drawn only in a run that fits whole.
    fn ranking(&self) -> Vec<usize> {
        // Walk backwards, and count the changes of state between each row and a marked one.
        let mut distances = vec![None; self.rows.len()];
        for (index, row) in self.rows.iter().enumerate().rev() {
            if row.is_marked {
                distances[index] = Some(0);
            }
            let Some(distance) = distances[index] else {
                continue;
            };
            // A step without a new state belongs to the next one, as each vote does to the
            // decision.
            let previous = self.previous[index]
                .map(|index| (index, usize::from(self.rows[index].state.is_some())));
            let sender = row.sent_in.map(|index| (index, 0));
            for (earlier, length) in sender.into_iter().chain(previous) {
                let known = distances[earlier].unwrap_or(usize::MAX);
                distances[earlier] = Some(known.min(distance + length));
            }
        }

        let mut indices: Vec<usize> = (0..self.rows.len()).collect();
        if indices.len() > MAX_ROWS && distances.iter().any(Option::is_some) {
            indices.retain(|&index| distances[index].is_some());
        }
        indices.sort_by_key(|&index| {
            let distance = distances[index].unwrap_or(usize::MAX);
            (!self.rows[index].is_marked, distance, Reverse(index))
        });
        indices
    }

    /// Builds a diagram from the most important rows that fit.
    fn diagram(&self) -> Run {
        let mut nodes = BTreeSet::new();
        let mut kept = Vec::new();
        for index in self.ranking() {
            let row = &self.rows[index];
            let mut needed_nodes = nodes.clone();
            needed_nodes.insert(row.node);
            needed_nodes.extend(row.from);
            if needed_nodes.len() <= MAX_NODES {
                nodes = needed_nodes;
                kept.push(index);
            }
            if kept.len() == MAX_ROWS {
                break;
            }
        }

        // Faults take up lines too, so drop the least important rows until everything fits.
        loop {
            let run = self.diagram_of_rows(kept.clone());
            let lines: usize = run.rows.iter().map(|row| 1 + row.faults.len()).sum();
            if lines <= MAX_LINES {
                return run;
            }
            kept.pop();
        }
    }

    fn diagram_of_rows(&self, mut kept: Vec<usize>) -> Run {
        kept.sort_unstable();
        let mut run = Run {
            steps: self.rows.len() as u64,
            ..Run::default()
        };
        let mut next = 0;
        for &index in &kept {
            let since = self.rows[next..=index].iter().flat_map(|row| &row.faults);
            let mut faults: Vec<String> = since.rev().take(MAX_FAULTS).cloned().collect();
            faults.reverse();
            let row = self.rows[index].clone();
            let sent_in = row.sent_in.and_then(|sent| kept.binary_search(&sent).ok());
            run.rows.push(Row {
                sent_in,
                faults,
                ..row
            });
            next = index + 1;
        }
        let lane = |node| {
            Some(Lane {
                node,
                name: self.names.get(&node)?.clone(),
            })
        };
        run.lanes = run.nodes().into_iter().filter_map(lane).collect();
        run
    }
}

impl fmt::Display for Recording {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.rows.is_empty() {
            return Ok(());
        }
        picture::write(&self.diagram(), f)
    }
}

#[cfg(test)]
mod tests {
    use super::Recording;

    /// The coordinator, node 0, aborts; then `between` happens; then participant 1 receives the
    /// decision and commits.
    fn ignored_abort(between: impl FnOnce(&mut Recording)) -> Recording {
        let mut run = Recording::default();
        run.name(0, "coordinator");
        (1..100).for_each(|node| run.name(node, format!("participant {node}")));
        run.step(0, "a timeout");
        run.send(0, "Abort");
        between(&mut run);
        run.receive(1, 0, "Abort");
        run.set_state(1, "Committed");
        run.mark(1);
        run
    }

    #[test]
    fn a_short_run_is_drawn_whole() {
        let run = ignored_abort(|run| {
            run.step(2, "a timeout");
            run.fault("participant 2 crashes");
        });
        let expected = "
       C: coordinator, P: participant
node   C   P1  P2
    1. ○   │   │   at C: a timeout
    2. │   │   ○   at P2: a timeout
       │   │   │   participant 2 crashes
    3. │══▶✗   │   C to P1: Abort: Committed (breaks the rule)
3 of 3 steps led there. ✗: the rule breaks here. ●: a new state.";
        assert_eq!(format!("\n{}", run.diagram().text()), expected);
    }

    #[test]
    fn a_long_run_keeps_the_causes_of_the_marked_step() {
        let run = ignored_abort(|run| {
            for n in 0..30 {
                run.step(1, "a timeout");
                run.set_state(1, format!("has waited {n}"));
                run.step(2, "unrelated");
            }
        });
        let rows = run.diagram().rows;
        let steps: Vec<u64> = rows.iter().map(|row| row.step).collect();
        let last_timeouts = (22..=60).step_by(2);
        assert_eq!(steps, [vec![1], last_timeouts.collect(), vec![62]].concat());
        assert_eq!(rows[21].sent_in, Some(0));
    }

    #[test]
    fn many_nodes_and_faults_still_fit_a_report() {
        let crowd = ignored_abort(|run| {
            for node in 2..100 {
                run.receive(node, 0, "Abort");
                run.mark(node);
            }
        });
        assert_eq!(crowd.diagram().nodes(), [0, 1, 95, 96, 97, 98, 99]);
        let faulty = ignored_abort(|run| {
            for _ in 0..50 {
                run.fault("a message is lost");
                run.step(1, "a timeout");
                run.set_state(1, "Ready");
            }
        });
        let run = faulty.diagram();
        let faults: usize = run.rows.iter().map(|row| row.faults.len()).sum();
        assert_eq!((run.rows.len(), faults), (13, 13));
    }
}
