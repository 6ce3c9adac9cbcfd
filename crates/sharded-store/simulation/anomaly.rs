//! Cycles among transactions, with the names from A. Adya, "Weak Consistency", 1999.

use super::evidence::Evidence;
pub(crate) use super::evidence::{Edge, Reason};
use super::history::{Operation, label};
use super::violation::{Outcome, SERIALIZABLE, Violation};

impl Edge {
    /// The lightest cycle shows the most basic anomaly.
    fn weight(self) -> u64 {
        match self.reason {
            Reason::WriteWrite(..) => 1,
            Reason::WriteRead(..) => 100,
            Reason::ReadWrite(..) => 10_000,
            Reason::RealTime => 1_000_000,
        }
    }

    fn explain(self) -> String {
        let (from, to) = (label(self.from), label(self.to));
        match self.reason {
            Reason::WriteWrite(key, version) => {
                format!("{from} wrote v{version} of key {key}, and {to} overwrote it")
            }
            Reason::WriteRead(key, version) => {
                format!("{from} wrote v{version} of key {key}, and {to} read it")
            }
            Reason::ReadWrite(key, version) => {
                format!("{from} read v{version} of key {key}, and {to} wrote a later version")
            }
            Reason::RealTime => format!("{from} was answered before {to} began"),
        }
    }
}

/// Checks that the operations have an order that follows all `edges`, and real time.
pub(crate) fn check_order(operations: &[Operation], mut edges: Vec<Edge>) -> Outcome {
    let stuck = unordered(operations, &edges);
    if stuck.is_empty() {
        return Ok(());
    }
    for &from in &stuck {
        let later = |to: &&usize| operations[from].ended() < operations[**to].started;
        let reason = Reason::RealTime;
        let to_later = stuck.iter().filter(later);
        edges.extend(to_later.map(|&to| Edge { from, to, reason }));
    }
    let cycle = lightest_cycle(&stuck, operations.len(), &edges);
    Err(draw(name(&cycle), &cycle))
}

/// Takes away operations that nothing has to precede, and returns those that are left.
fn unordered(operations: &[Operation], edges: &[Edge]) -> Vec<usize> {
    let mut predecessors = vec![0; operations.len()];
    let mut successors = vec![Vec::new(); operations.len()];
    for edge in edges {
        predecessors[edge.to] += 1;
        successors[edge.from].push(edge.to);
    }
    let mut left = Vec::from_iter(0..operations.len());
    loop {
        let first_end = left.iter().map(|place| operations[*place].ended()).min();
        let is_free = |place: &usize| {
            predecessors[*place] == 0 && Some(operations[*place].started) <= first_end
        };
        let Some(free) = left.iter().position(is_free) else {
            return left;
        };
        for next in &successors[left.remove(free)] {
            predecessors[*next] -= 1;
        }
    }
}

/// Floyd and Warshall's algorithm, on `nodes` that have a cycle.
fn lightest_cycle(nodes: &[usize], count: usize, edges: &[Edge]) -> Vec<Edge> {
    // The weight and the first edge of the lightest path from one operation to another.
    let mut paths: Vec<Vec<Option<(u64, Edge)>>> = vec![vec![None; count]; count];
    let offer = |path: &mut Option<(u64, Edge)>, weight, first| {
        if path.is_none_or(|(known, _)| weight < known) {
            *path = Some((weight, first));
        }
    };
    for &edge in edges {
        offer(&mut paths[edge.from][edge.to], edge.weight(), edge);
    }
    for &via in nodes {
        for &from in nodes {
            let Some((head, first)) = paths[from][via] else {
                continue;
            };
            for &to in nodes {
                if let Some((tail, _)) = paths[via][to] {
                    offer(&mut paths[from][to], head + tail, first);
                }
            }
        }
    }
    let cycles = nodes.iter().filter_map(|&node| paths[node][node]);
    let lightest = cycles.min_by_key(|(weight, _)| *weight);
    let mut edge = lightest.expect("these nodes have a cycle").1;
    let start = edge.from;
    let mut cycle = vec![edge];
    while edge.to != start {
        edge = paths[edge.to][start].expect("the cycle leads back").1;
        cycle.push(edge);
    }
    cycle
}

fn name(cycle: &[Edge]) -> &'static str {
    let (mut reads, mut overwritten_reads, mut real_time) = (0, 0, 0);
    for edge in cycle {
        match edge.reason {
            Reason::WriteWrite(..) => {}
            Reason::WriteRead(..) => reads += 1,
            Reason::ReadWrite(..) => overwritten_reads += 1,
            Reason::RealTime => real_time += 1,
        }
    }
    match (real_time, overwritten_reads, reads) {
        (0, 0, 0) => "a write cycle (G0)",
        (0, 0, _) => "circular information flow (G1c)",
        (0, 1, _) => "read skew (G-single)",
        (0, ..) => "write skew (G2)",
        (_, 0, _) => "a read from the future",
        _ => "a stale read, or a lost write",
    }
}

pub(crate) fn draw(name: &'static str, cycle: &[Edge]) -> Violation {
    let mut text =
        format!("{name}: each of these must come before the next, which no order allows");
    for (place, edge) in cycle.iter().enumerate() {
        let margin = if place == 0 { "┌─▶" } else { "│  " };
        text += &format!("\n{margin} {:<3} {}", label(edge.from), edge.explain());
    }
    text += "\n└───┘";
    let operations = Vec::from_iter(cycle.iter().map(|edge| edge.from));
    Violation::new(SERIALIZABLE, text, &operations).with_evidence(Evidence::Cycle {
        anomaly: name,
        edges: cycle.to_vec(),
        witnesses: Vec::new(),
    })
}
