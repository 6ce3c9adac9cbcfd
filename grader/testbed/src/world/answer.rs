//! The types that a scenario's condition can return.

/// The result of a condition for [`World::run_until`](crate::World::run_until): either a `bool`, or
/// an `Option` whose value is passed on to the caller.
pub trait Answer {
    /// What the caller gets once the condition is met.
    type Value;

    /// Returns the value if the condition is met.
    fn reached(self) -> Option<Self::Value>;
}

impl Answer for bool {
    type Value = ();

    fn reached(self) -> Option<()> {
        self.then_some(())
    }
}

impl<T> Answer for Option<T> {
    type Value = T;

    fn reached(self) -> Option<T> {
        self
    }
}
