//! The limits of an exhaustive exploration, and the coverage that it achieved.

/// The bounds of an exhaustive exploration. Within them every order is run.
///
/// ```
/// use testbed::Bounds;
///
/// let first_elections = Bounds::new().timers_per_node(1).depth(30).duplicates(1);
/// assert_ne!(first_elections, Bounds::new());
/// ```
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Bounds {
    pub(crate) depth: usize,
    pub(crate) timers_per_node: u32,
    pub(crate) drops: u32,
    pub(crate) duplicates: u32,
    pub(crate) crashes: u32,
    pub(crate) in_order: bool,
    pub(crate) schedules: u64,
    pub(crate) steps: u64,
    pub(crate) reduce: bool,
}

impl Default for Bounds {
    fn default() -> Self {
        Self::new()
    }
}

impl Bounds {
    /// Allows a million schedules of up to 64 steps, with one timer per node and no faults. Links
    /// are unordered, and [reduction](Self::reduce) is on.
    #[must_use]
    pub fn new() -> Self {
        Self {
            depth: 64,
            timers_per_node: 1,
            drops: 0,
            duplicates: 0,
            crashes: 0,
            in_order: false,
            schedules: 1_000_000,
            steps: u64::MAX,
            reduce: true,
        }
    }

    /// Limits the steps in a schedule. Cutting a schedule short makes the coverage incomplete.
    #[must_use]
    pub fn depth(mut self, steps: usize) -> Self {
        self.depth = steps;
        self
    }

    /// Limits how many timers fire on each node in a schedule.
    #[must_use]
    pub fn timers_per_node(mut self, count: u32) -> Self {
        self.timers_per_node = count;
        self
    }

    /// Limits the lost messages in a schedule. Only rules that are checked at the end need this,
    /// because an invariant cannot tell a lost message from a late one.
    #[must_use]
    pub fn drops(mut self, count: u32) -> Self {
        self.drops = count;
        self
    }

    /// Limits the duplicated messages in a schedule. A copy may arrive at any later time.
    #[must_use]
    pub fn duplicates(mut self, count: u32) -> Self {
        self.duplicates = count;
        self
    }

    /// Limits the crashes in a schedule. A node may restart at any later step, unless it crashed
    /// during the preparation.
    #[must_use]
    pub fn crashes(mut self, count: u32) -> Self {
        self.crashes = count;
        self
    }

    /// Whether messages of one link arrive in the order in which they were sent. Such links make
    /// no duplicates.
    #[must_use]
    pub fn in_order(mut self, in_order: bool) -> Self {
        self.in_order = in_order;
        self
    }

    /// Stops the search after `count` schedules, which leaves the coverage incomplete.
    #[must_use]
    pub fn schedules(mut self, count: u64) -> Self {
        self.schedules = count;
        self
    }

    /// Stops the search once it has made `count` steps and finished the current schedule. This
    /// bounds the running time, unlike [`Self::schedules`], which does not count pruned schedules.
    #[must_use]
    pub fn steps(mut self, count: u64) -> Self {
        self.steps = count;
        self
    }

    /// Whether to skip orders that differ from one already run only in neighbouring steps of
    /// different nodes. Such steps commute, so no state of the nodes is missed. Turn it off for a
    /// rule that depends on the order of steps on different nodes (a history of client calls).
    #[must_use]
    pub fn reduce(mut self, reduce: bool) -> Self {
        self.reduce = reduce;
        self
    }
}

/// What an exhaustive exploration covered.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct Coverage {
    /// The number of schedules that ran to their end or to the depth limit. With reduction, each
    /// represents all those that differ only in the order of steps on different nodes.
    pub schedules: u64,
    /// The number of schedules that were abandoned because an equivalent one had been tried.
    pub pruned: u64,
    /// The total number of steps, including those that were repeated to return to a branch.
    pub steps: u64,
    /// The length of the longest schedule.
    pub deepest: usize,
    /// Whether the search finished every schedule that the bounds on timers and faults allow.
    pub complete: bool,
}
