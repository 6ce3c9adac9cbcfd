//! Draws the requests that conflict in a history that is not linearizable.
//!
//! ```text
//!   #1 Write(1)  ├──┤            returns 0
//! ✗ #2 Write(2)        ├──┤      returns 1
//! ✗ #3 Read                  ├┤  returns 1
//! ```

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::fmt;

use super::history::Operation;
use super::linearizability::Violation;
use super::service::Service;

/// Requests outside the conflict are drawn as long as there are fewer rows than this.
const MAX_ROWS: usize = 8;
/// A row shows this many retries, and a sentence lists this many responses.
const MAX_ITEMS: usize = 4;
/// The bars are stretched if they then still fit into this many columns.
const MAX_WIDTH: usize = 48;

/// What happens to a request. The order of the variants breaks ties within a step.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Mark {
    Start,
    Retry,
    Response,
}

pub(super) struct Timeline<'a, S: Service> {
    operations: &'a [Operation<S>],
    violation: &'a Violation<S::Response>,
    /// The indices of the operations that are drawn.
    rows: BTreeSet<usize>,
    /// The indices of the operations whose retries are listed.
    detailed: BTreeSet<usize>,
}

impl<'a, S: Service> Timeline<'a, S> {
    pub(super) fn new(
        operations: &'a [Operation<S>],
        violation: &'a Violation<S::Response>,
    ) -> Self {
        let mut rows: BTreeSet<usize> = violation.conflict.iter().copied().collect();

        // The spare rows go to the answered requests first, and of those to the latest.
        let mut others = violation.same_key.clone();
        others.sort_by_key(|index| operations[*index].finished);
        while rows.len() < MAX_ROWS
            && let Some(index) = others.pop()
        {
            rows.insert(index);
        }
        Self {
            operations,
            violation,
            detailed: rows.clone(),
            rows,
        }
    }

    /// Keeps at most [`MAX_ROWS`] rows, and lists retries only for the last requests that conflict.
    pub(super) fn in_brief(mut self) -> Self {
        let conflict = &self.violation.conflict;
        let mut rows: Vec<usize> = self.rows.into_iter().collect();
        rows.sort_by_key(|index| {
            Reverse((
                *index == self.violation.culprit,
                self.operations[*index].finished,
            ))
        });
        rows.truncate(MAX_ROWS);

        let conflicting = rows
            .iter()
            .copied()
            .filter(|index| conflict.contains(index));
        self.detailed = conflicting.take(MAX_ITEMS).collect();
        self.rows = rows.into_iter().collect();
        self
    }

    fn bar(&self, operation: &Operation<S>) -> String {
        // Only the order of events matters, so each gets the same width, however long it took.
        let columns: BTreeSet<(u64, Mark)> = self
            .rows
            .iter()
            .flat_map(|index| marks(&self.operations[*index]))
            .collect();
        let marks = marks(operation);
        let gap = (MAX_WIDTH / columns.len()).clamp(1, 3) - 1;
        let mut bar = String::new();
        let mut line = " ";
        for column @ (_, mark) in &columns {
            bar += match mark {
                _ if !marks.contains(column) => line,
                Mark::Start => {
                    line = "─";
                    "├"
                }
                Mark::Retry => "┼",
                Mark::Response => {
                    line = " ";
                    "┤"
                }
            };
            bar += &line.repeat(gap);
        }
        bar
    }

    fn write_rows(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let label = |index: &usize| format!("{:?}", self.operations[*index]);
        let width = self
            .rows
            .iter()
            .map(|index| label(index).chars().count())
            .max()
            .unwrap_or(0);
        for index in &self.rows {
            let operation = &self.operations[*index];
            let sign = if self.violation.conflict.contains(index) {
                '✗'
            } else {
                ' '
            };
            write!(
                f,
                "  {sign} {:width$}  {} ",
                label(index),
                self.bar(operation)
            )?;
            match &operation.response {
                Some(response) => writeln!(f, "returns {response:?}")?,
                None => writeln!(f, "may or may not have taken effect")?,
            }
        }
        let conflict = self.violation.conflict.iter();
        let marked = conflict.filter(|index| !self.rows.contains(index)).count();
        match self.violation.same_key.len() - self.rows.len() {
            0 => Ok(()),
            more if marked > 0 => writeln!(f, "    and {more} more, {marked} of them marked ✗"),
            more => writeln!(f, "    and {more} more"),
        }
    }
}

impl<S: Service> fmt::Display for Timeline<'_, S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(
            f,
            "each request must take effect within its bar, and no order suits those marked ✗:"
        )?;
        self.write_rows(f)?;
        match self.violation.earlier_responses {
            0 => {}
            1 => writeln!(f, "  The first response is taken as given.")?,
            count => writeln!(f, "  The first {count} responses are taken as given.")?,
        }

        let legal = &self.violation.legal_responses;
        if !legal.is_empty() {
            let id = self.operations[self.violation.culprit].id;
            let responses = join_with(legal.iter().map(|response| format!("{response:?}")), "or");
            writeln!(f, "  #{id} could have returned {responses}.")?;
        }
        for index in &self.detailed {
            write_retries(f, &self.operations[*index])?;
        }
        Ok(())
    }
}

/// Returns the events on an operation's bar.
fn marks<S: Service>(operation: &Operation<S>) -> Vec<(u64, Mark)> {
    let mut marks = vec![(operation.started, Mark::Start)];
    for retry in operation.retries.iter().take(MAX_ITEMS) {
        marks.push((retry.step, Mark::Retry));
    }
    if let Some(step) = operation.finished {
        marks.push((step, Mark::Response));
    }
    marks
}

/// Lists a request's retries, and a response that differs from the one that its client got. Such a
/// response often means that the request was applied twice.
fn write_retries<S: Service>(f: &mut fmt::Formatter<'_>, operation: &Operation<S>) -> fmt::Result {
    let id = operation.id;
    if !operation.retries.is_empty() {
        let nodes = join_with(
            operation
                .retries
                .iter()
                .map(|retry| format!("node {}", retry.node)),
            "and",
        );
        writeln!(f, "  #{id} was retried (┼) at {nodes}.")?;
    }
    let unseen = operation
        .ignored_responses
        .iter()
        .find(|(_, response)| Some(response) != operation.response.as_ref());
    if let Some((node, response)) = unseen {
        writeln!(
            f,
            "  Node {node} answered #{id} with {response:?}, which its client did not see."
        )?;
    }
    Ok(())
}

/// Joins items as in "1, 2 or 3".
fn join_with(items: impl Iterator<Item = String>, conjunction: &str) -> String {
    let mut items: Vec<String> = items.collect();
    if items.len() > MAX_ITEMS {
        items.truncate(MAX_ITEMS);
        items.push("others".to_owned());
    }
    let last = items.pop().unwrap_or_default();
    if items.is_empty() {
        last
    } else {
        format!("{} {conjunction} {last}", items.join(", "))
    }
}
