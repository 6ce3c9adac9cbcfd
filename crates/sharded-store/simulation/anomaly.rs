//! Cycles among transactions, with the names from A. Adya, "Weak Consistency", 1999.

use super::evidence::Evidence;
pub(crate) use super::evidence::{Edge, Reason};
use super::history::{Operation, label};
use super::violation::{Outcome, SERIALIZABLE, Violation};

impl Edge {
    /// Ranks the kinds of edge so that the lightest cycle shows the most basic anomaly.
    fn weight(self) -> u64 {
        match self.reason {
            Reason::WriteWrite(..) => 1,
            Reason::WriteRead(..) => 100,
            Reason::ReadWrite(..) => 10_000,
            Reason::RealTime => 1_000_000,
        }
    }

    fn explain(self) -> String {
        let from = label(self.from);
        let to = label(self.to);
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

    // There is a cycle. Finding it needs the real-time order as explicit edges.
    for &from in &stuck {
        for &to in &stuck {
            if operations[from].ended() < operations[to].started {
                let reason = Reason::RealTime;
                edges.push(Edge { from, to, reason });
            }
        }
    }
    let cycle = lightest_cycle(&stuck, operations.len(), &edges);
    Err(draw(name(&cycle), &cycle))
}

/// Sorts the operations topologically, and returns those that are left because they are in or after
/// a cycle.
fn unordered(operations: &[Operation], edges: &[Edge]) -> Vec<usize> {
    let mut predecessors = vec![0; operations.len()];
    let mut successors = vec![Vec::new(); operations.len()];
    for edge in edges {
        predecessors[edge.to] += 1;
        successors[edge.from].push(edge.to);
    }

    let mut left: Vec<usize> = (0..operations.len()).collect();
    loop {
        let first_end = left.iter().map(|index| operations[*index].ended()).min();
        let is_free = |index: &usize| {
            predecessors[*index] == 0 && Some(operations[*index].started) <= first_end
        };
        let Some(free) = left.iter().position(is_free) else {
            return left;
        };
        let sorted = left.remove(free);
        for next in &successors[sorted] {
            predecessors[*next] -= 1;
        }
    }
}

/// The lightest known path from one operation to another.
#[derive(Clone, Copy)]
struct Path {
    weight: u64,
    first_edge: Edge,
}

/// Finds the lightest cycle among `nodes`, which must have one, with the Floyd-Warshall algorithm.
/// `count` is the length of the history.
fn lightest_cycle(nodes: &[usize], count: usize, edges: &[Edge]) -> Vec<Edge> {
    let mut paths: Vec<Vec<Option<Path>>> = vec![vec![None; count]; count];
    let relax = |path: &mut Option<Path>, weight, first_edge| {
        if path.is_none_or(|known| weight < known.weight) {
            *path = Some(Path { weight, first_edge });
        }
    };
    for &edge in edges {
        relax(&mut paths[edge.from][edge.to], edge.weight(), edge);
    }
    for &via in nodes {
        for &from in nodes {
            let Some(head) = paths[from][via] else {
                continue;
            };
            for &to in nodes {
                if let Some(tail) = paths[via][to] {
                    relax(
                        &mut paths[from][to],
                        head.weight + tail.weight,
                        head.first_edge,
                    );
                }
            }
        }
    }

    // A cycle is a path from a node to itself.
    let cycles = nodes.iter().filter_map(|&node| paths[node][node]);
    let lightest = cycles.min_by_key(|path| path.weight);
    let mut edge = lightest.expect("these nodes have a cycle").first_edge;
    let start = edge.from;
    let mut cycle = vec![edge];
    while edge.to != start {
        edge = paths[edge.to][start]
            .expect("the cycle leads back")
            .first_edge;
        cycle.push(edge);
    }
    cycle
}

/// Names the anomaly by the kinds of edge in its cycle.
fn name(cycle: &[Edge]) -> &'static str {
    let mut reads = 0;
    let mut overwritten_reads = 0;
    let mut real_time = 0;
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

/// Returns a violation whose text shows the cycle, with one edge on each line.
pub(crate) fn draw(name: &'static str, cycle: &[Edge]) -> Violation {
    let mut text =
        format!("{name}: each of these must come before the next, which no order allows");
    for (index, edge) in cycle.iter().enumerate() {
        let margin = if index == 0 { "┌─▶" } else { "│  " };
        text += &format!("\n{margin} {:<3} {}", label(edge.from), edge.explain());
    }
    text += "\n└───┘";
    let operations: Vec<_> = cycle.iter().map(|edge| edge.from).collect();
    Violation::new(SERIALIZABLE, text, &operations).with_evidence(Evidence::Cycle {
        anomaly: name,
        edges: cycle.to_vec(),
        witnesses: Vec::new(),
    })
}
