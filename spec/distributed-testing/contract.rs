use std::fmt;

/// A kind of step. Each argument ranges from 0 to its limit, inclusive.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Action {
    pub name: &'static str,
    pub limits: Vec<u64>,
}

impl Action {
    pub fn new(name: &'static str, limits: &[u64]) -> Self;
}

/// An action with a value for each argument. It prints as `add(0, 7)`.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Step {
    pub name: &'static str,
    pub args: Vec<u64>,
}

impl Step {
    pub fn new(name: &'static str, args: &[u64]) -> Self;
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result;
}

/// A system under test, with its properties.
pub trait System {
    /// Returns the system's actions, which are the same in every state.
    fn actions(&self) -> Vec<Action>;

    /// Whether this step is possible now.
    fn allows(&self, step: &Step) -> bool {
        true
    }

    fn apply(&mut self, step: &Step);

    /// Whether all properties hold now. The error names the broken one.
    fn check(&self) -> Result<(), String>;
}

/// How a run ends.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    Passed,
    Failed(Failure),
    /// The system did not allow the step with this index, counted from 0.
    NotAllowed(usize),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Failure {
    /// The history up to and including the step that broke the property.
    pub steps: Vec<Step>,
    pub message: String,
    /// Whether the same steps ended differently when they ran again.
    pub flaky: bool,
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result;
}

/// Runs a history on a new system.
pub fn run<S: System>(make: impl Fn() -> S, steps: &[Step]) -> Outcome;

/// Runs up to `runs` histories, and returns the first one that fails.
pub fn find<S: System>(make: impl Fn() -> S, seed: u64, runs: usize) -> Option<Failure>;

/// Makes a failing history small.
pub fn shrink<S: System>(make: impl Fn() -> S, failure: &Failure) -> Failure;

/// Reads a printed failure, or a history that a person has written.
pub fn parse(text: &str, actions: &[Action]) -> Result<Vec<Step>, ParseError>;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ParseError {
    /// The number of the line, counted from 1.
    pub line: usize,
    pub problem: Problem,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Problem {
    Syntax,
    UnknownAction,
    ArgumentCount,
    AboveLimit,
}

/// A replicated data type, as one node stores it.
pub trait Replicated: Clone {
    fn update(&mut self, node: u64, update: Update);

    /// Merges in all updates that another node has seen.
    fn merge(&mut self, other: &Self);

    /// Returns a counter's total, a set's elements in ascending order, or a register's value. A
    /// register without a value returns an empty vector.
    fn read(&self) -> Vec<u64>;
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Update {
    Increment,
    Add(u64),
    Remove(u64),
    Write(u64),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DataType {
    Counter,
    Set,
    Register,
}

/// Three nodes with a replicated data type.
#[derive(Debug, Clone)]
pub struct Replicas<R> { /* private */ }

impl<R: Replicated> Replicas<R> {
    /// Creates three nodes, each of which starts with a copy of `empty`.
    pub fn new(data_type: DataType, empty: R) -> Self;
}

impl<R: Replicated> System for Replicas<R> {
    fn actions(&self) -> Vec<Action>;

    fn apply(&mut self, step: &Step);

    fn check(&self) -> Result<(), String>;
}

/// The fail points of one test.
#[derive(Debug, Clone, Default)]
pub struct FailPointRegistry { /* private */ }

impl FailPointRegistry {
    pub fn new() -> Self;

    /// Registers a fail point if it is new, and enables or disables it.
    pub fn cfg(&self, name: &str, enabled: bool);

    pub fn get(&self, name: &str) -> Option<FailPoint>;

    /// Hits a fail point, which need not be registered. Fails if the point is enabled, or if
    /// `fail_each_hit` has chosen this hit.
    pub fn hit(&self, name: &str) -> Result<(), FailPointError>;
}

/// A handle to a fail point. It reflects later changes to that point.
#[derive(Debug, Clone, Default)]
pub struct FailPoint { /* private */ }

impl FailPoint {
    pub fn is_enabled(&self) -> bool;
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FailPointError {
    /// The fail point of this name has failed.
    Triggered(String),
}

/// Runs a test once without a fault, and once for each hit. Returns the number of hits.
pub fn fail_each_hit(
    test: impl FnMut(&FailPointRegistry) -> Result<(), String>,
) -> Result<usize, FailedHit>;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FailedHit {
    /// The hit that was made to fail, counted from 1, or 0 if the test failed without a fault.
    pub hit: usize,
    /// The test's error.
    pub message: String,
}

#[derive(Debug)]
pub struct DatabaseService { /* private */ }

impl DatabaseService {
    pub fn new(registry: FailPointRegistry) -> Self;

    pub fn write(&self, key: &str, value: &str) -> Result<(), FailPointError>;

    /// Stores all values, or none.
    pub fn write_all(&self, pairs: &[(&str, &str)]) -> Result<(), FailPointError>;

    /// Returns the key's value, or an empty string if it has none.
    pub fn read(&self, key: &str) -> Result<String, FailPointError>;

    pub fn enable_fail(&mut self, name: &str);

    pub fn disable_fail(&mut self, name: &str);
}
