//! Random faults of nodes and links over a window of time.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::faults::instance::{FaultKind, PlannedFault};
use crate::process::NodeId;
use crate::random::draws::{Draws, Purpose, below};
use crate::time::{Time, micros, ms};

/// A fixed number of faults of each kind within a window of time. The run's seed decides their
/// nodes, times and durations, independently for each kind.
///
/// ```
/// use testbed::{Chaos, ms};
///
/// let chaos = Chaos::new(ms(5_000)).crashes(2).partitions(2).cuts(1).lasting(ms(100), ms(900));
/// assert_eq!(chaos.faults(), 5);
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Chaos {
    window: Duration,
    lasting: (Duration, Duration),
    counts: BTreeMap<Purpose, u32>,
}

impl Chaos {
    /// Creates an empty plan for a `window` that begins with [`World::chaos`](crate::World::chaos).
    /// By default a fault lasts 50 ms to 1 s, and it may outlast the window.
    #[must_use]
    pub fn new(window: Duration) -> Self {
        Self {
            window,
            lasting: (ms(50), ms(1_000)),
            counts: BTreeMap::new(),
        }
    }

    /// Sets the range from which the duration of each fault is drawn uniformly.
    ///
    /// # Panics
    ///
    /// If `shortest` is longer than `longest`.
    #[must_use]
    #[track_caller]
    pub fn lasting(mut self, shortest: Duration, longest: Duration) -> Self {
        assert!(
            shortest <= longest,
            "the shortest fault, {shortest:?}, must not be longer than the longest, {longest:?}"
        );
        self.lasting = (shortest, longest);
        self
    }

    /// Sets how often a node crashes and later restarts from its disk.
    #[must_use]
    pub fn crashes(self, count: u32) -> Self {
        self.with_count(Purpose::Crash, count)
    }

    /// Sets how often the cluster splits in two.
    #[must_use]
    pub fn partitions(self, count: u32) -> Self {
        self.with_count(Purpose::Partition, count)
    }

    /// Sets how often a link fails in one direction.
    #[must_use]
    pub fn cuts(self, count: u32) -> Self {
        self.with_count(Purpose::Cut, count)
    }

    /// Sets how often a node is paused.
    #[must_use]
    pub fn pauses(self, count: u32) -> Self {
        self.with_count(Purpose::Pause, count)
    }

    /// Sets how often a clock jumps, by up to a second.
    #[must_use]
    pub fn skews(self, count: u32) -> Self {
        self.with_count(Purpose::Skew, count)
    }

    /// Sets how often a clock drifts, by up to 10% in either direction.
    #[must_use]
    pub fn drifts(self, count: u32) -> Self {
        self.with_count(Purpose::Drift, count)
    }

    /// Returns the total number of faults.
    #[must_use]
    pub fn faults(&self) -> u32 {
        self.counts.values().sum()
    }

    fn with_count(mut self, kind: Purpose, count: u32) -> Self {
        self.counts.insert(kind, count);
        self.counts.retain(|_, count| *count > 0);
        self
    }

    /// Draws the faults of a window that begins `now`. Each `batch` of a run gets different ones.
    /// Their indices are left for the engine to fill in.
    pub(crate) fn plan(
        &self,
        draws: &Draws,
        nodes: u64,
        now: Time,
        batch: u64,
    ) -> Vec<PlannedFault> {
        let mut plan = Vec::new();
        for (&purpose, &count) in &self.counts {
            for nth in 0..count {
                let random = FaultDraws {
                    draws,
                    purpose,
                    batch,
                    nth,
                };
                plan.push(self.draw_fault(&random, nodes, now));
            }
        }
        plan
    }

    fn draw_fault(&self, random: &FaultDraws<'_>, nodes: u64, now: Time) -> PlannedFault {
        let begins = now.after(random.draw(Parameter::Start, micros(self.window)));
        let shortest = micros(self.lasting.0);
        let longest = micros(self.lasting.1);
        let ends = begins.after(shortest + random.draw(Parameter::Length, longest - shortest + 1));
        PlannedFault::new(begins.since_start(), ends.since_start(), random.kind(nodes))
    }
}

/// What a draw decides about a fault.
#[derive(Clone, Copy)]
enum Parameter {
    Start,
    Length,
    Node,
    OtherNode,
    ClockError,
    /// Which side of a partition this node is on.
    SideOf(NodeId),
}

impl Parameter {
    /// Returns the number of the parameter's draw. Stored seeds depend on these numbers.
    fn number(self) -> u64 {
        match self {
            Self::Start => 0,
            Self::Length => 1,
            Self::Node => 2,
            Self::OtherNode => 3,
            Self::ClockError => 4,
            Self::SideOf(node) => 9 + node,
        }
    }
}

/// The random numbers that determine one fault.
struct FaultDraws<'a> {
    draws: &'a Draws,
    purpose: Purpose,
    batch: u64,
    nth: u32,
}

impl FaultDraws<'_> {
    /// Draws a number in `0..bound`. The same parameter always gets the same random bits.
    fn draw(&self, parameter: Parameter, bound: u64) -> u64 {
        let position = u64::from(self.nth) << 32 | parameter.number();
        below(self.draws.at(self.purpose, self.batch, position), bound)
    }

    fn node(&self, nodes: u64) -> NodeId {
        1 + self.draw(Parameter::Node, nodes)
    }

    fn kind(&self, nodes: u64) -> FaultKind {
        let node = self.node(nodes);
        match self.purpose {
            Purpose::Partition => FaultKind::Partition(self.partition_side(nodes)),
            Purpose::Cut => FaultKind::Cut(node, self.other_node(node, nodes)),
            Purpose::Pause => FaultKind::Pause(node),
            Purpose::Skew => FaultKind::Skew(node, self.clock_error(1_000)),
            Purpose::Drift => FaultKind::Drift(node, self.clock_error(100_000)),
            _ => FaultKind::Crash(node),
        }
    }

    /// Draws one side of a partition. Neither side is empty, unless there is only one node.
    fn partition_side(&self, nodes: u64) -> Vec<NodeId> {
        let alone = self.node(nodes);
        let apart = self.other_node(alone, nodes);
        let joins = |id: &NodeId| {
            *id == alone || (*id != apart && self.draw(Parameter::SideOf(*id), 2) == 1)
        };
        (1..=nodes).filter(joins).collect()
    }

    /// Draws a node other than `node`, unless the cluster has no other.
    fn other_node(&self, node: NodeId, nodes: u64) -> NodeId {
        let step = 1 + self.draw(Parameter::OtherNode, nodes.saturating_sub(1));
        1 + (node - 1 + step) % nodes
    }

    fn clock_error(&self, max: u64) -> i64 {
        self.draw(Parameter::ClockError, 2 * max + 1) as i64 - max as i64
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::time::Duration;

    use super::Chaos;
    use crate::faults::instance::{FaultKind, PlannedFault};
    use crate::random::draws::Draws;
    use crate::time::{Time, ms};

    fn plan(chaos: &Chaos, seed: u64) -> Vec<PlannedFault> {
        chaos.plan(&Draws::new(seed), 5, Time::ZERO.after(2_000_000), 0)
    }

    fn all_kinds(count: u32) -> Chaos {
        let chaos = Chaos::new(ms(4_000))
            .lasting(ms(10), ms(20))
            .crashes(count)
            .partitions(count);
        chaos.cuts(count).pauses(count).skews(count).drifts(count)
    }

    #[test]
    fn faults_begin_within_the_window_and_last_as_long_as_they_should() {
        let plan = plan(&all_kinds(300), 1);
        assert_eq!(plan.len(), 1_800);
        let mut begins: Vec<_> = plan.iter().map(|fault| fault.begins).collect();
        begins.sort();
        assert!(begins[0] >= ms(2_000) && begins[0] < ms(2_050));
        assert!(begins[1_799] < ms(6_000) && begins[1_799] > ms(5_950));
        let mut lasting: Vec<_> = plan.iter().map(|fault| fault.ends - fault.begins).collect();
        lasting.sort();
        assert!(lasting[0] >= ms(10) && lasting[1_799] <= ms(20) && lasting[1_799] > ms(19));
    }

    #[test]
    fn every_node_is_struck_and_no_side_is_empty() {
        let mut crashed = BTreeSet::new();
        let mut cut = BTreeSet::new();
        let mut sides = BTreeSet::new();
        for fault in plan(&all_kinds(300), 2) {
            match fault.kind {
                FaultKind::Crash(node) => _ = crashed.insert(node),
                FaultKind::Cut(from, to) => _ = cut.insert((from, to)),
                FaultKind::Partition(side) => _ = sides.insert(side),
                FaultKind::Skew(_, by) => assert!((-1_000..=1_000).contains(&by)),
                FaultKind::Drift(_, by) => assert!((-100_000..=100_000).contains(&by)),
                FaultKind::Pause(node) => assert!((1..=5).contains(&node)),
                other => panic!("`Chaos` has no method for {other:?}"),
            }
        }
        assert_eq!(crashed, [1, 2, 3, 4, 5].into());
        assert_eq!(cut.len(), 20, "every ordered pair of two nodes: {cut:?}");
        assert!(
            cut.iter()
                .all(|(from, to)| from != to && (1..=5).contains(to))
        );
        assert!(sides.iter().all(|side| (1..=4).contains(&side.len())));
        assert_eq!(sides.len(), 30, "every subset but nobody and everybody");
    }

    #[test]
    fn clocks_are_wrong_in_both_directions() {
        let plan = plan(&Chaos::new(ms(10)).skews(50).drifts(50), 3);
        let wrong = |fault: &PlannedFault| match fault.kind {
            FaultKind::Skew(_, by) | FaultKind::Drift(_, by) => by,
            _ => 0,
        };
        assert!(plan.iter().take(50).any(|f| wrong(f) > 500));
        assert!(plan.iter().take(50).any(|f| wrong(f) < -500));
        assert!(plan.iter().skip(50).any(|f| wrong(f) > 50_000));
        assert!(plan.iter().skip(50).any(|f| wrong(f) < -50_000));
    }

    #[test]
    fn adding_a_kind_does_not_change_the_other_faults() {
        let bare = |plan: Vec<PlannedFault>| -> Vec<_> {
            let partitions = plan
                .into_iter()
                .filter(|fault| matches!(fault.kind, FaultKind::Partition(_)));
            partitions
                .map(|fault| (fault.begins, fault.ends, fault.kind))
                .collect()
        };
        let alone = bare(plan(&Chaos::new(ms(900)).partitions(5), 4));
        let among = bare(plan(
            &Chaos::new(ms(900)).partitions(5).crashes(7).cuts(1),
            4,
        ));
        assert_eq!(alone, among);
    }

    #[test]
    fn the_plan_depends_on_the_seed_and_the_batch() {
        let chaos = all_kinds(3);
        let now = Time::ZERO;
        let of = |seed, batch| chaos.plan(&Draws::new(seed), 5, now, batch);
        assert_eq!(of(1, 0), of(1, 0));
        assert_ne!(of(1, 0), of(2, 0));
        assert_ne!(of(1, 0), of(1, 1));
    }

    #[test]
    fn both_ends_of_a_length_are_drawn() {
        let chaos = Chaos::new(ms(1))
            .crashes(50)
            .lasting(ms(0), Duration::from_micros(1));
        let plan = plan(&chaos, 5);
        assert!(plan.iter().any(|fault| fault.begins == fault.ends));
        assert!(plan.iter().any(|fault| fault.begins != fault.ends));
    }

    #[test]
    fn a_cluster_of_one_can_be_struck_too() {
        assert_eq!(
            all_kinds(2).plan(&Draws::new(1), 1, Time::ZERO, 0).len(),
            12
        );
    }
}
