//! The strategies of proptest behind one type, for hidden tests.
//!
//! Hidden tests are recompiled with each submission, and every proptest combinator instantiates
//! around a hundred generic functions. The strategies here have the same names and draw the same
//! values, but erase their types, so proptest is compiled only once. [`from_proptest`] wraps any
//! strategy that is missing.
//!
//! ```
//! use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, vec};
//!
//! #[derive(Debug, Clone)]
//! enum Call {
//!     Push(u8),
//!     Pop,
//! }
//!
//! fn calls() -> BoxedStrategy<Vec<Call>> {
//!     vec(prop_oneof![3 => (0..9u8).prop_map(Call::Push), 1 => Just(Call::Pop)], 1..20)
//! }
//!
//! testbed::property("short_lists", 64, calls(), |calls| match calls.len() {
//!     1..20 => Ok(()),
//!     length => Err(format!("{length} calls, expected 1 to 19")),
//! });
//! ```

mod basic;
pub mod edge;
mod list;
pub(crate) mod plainness;
pub(crate) mod swarm;
mod untyped;

use std::borrow::Cow;
use std::fmt::{self, Debug};
use std::marker::PhantomData;

use proptest::collection::SizeRange;
use proptest::strategy::{NewTree, ValueTree};
use proptest::test_runner::TestRunner;

pub use crate::prop_oneof;
pub use basic::{Arbitrary, Just, any};
pub use proptest::sample::Index;
use untyped::{Tree, Untyped, Value};

/// Draws values of `T`. It is also a strategy of proptest.
pub struct BoxedStrategy<T>(Untyped, PhantomData<fn() -> T>);

/// A source of random values: a [`BoxedStrategy`], a range of numbers, [`Just`], or a tuple, array
/// or `Vec` of these.
pub trait Strategy: Sized {
    /// The type of the generated values.
    type Value: Debug + 'static;

    /// Converts this strategy into a [`BoxedStrategy`].
    fn boxed(self) -> BoxedStrategy<Self::Value>;

    /// Applies `map` to each value.
    fn prop_map<U>(self, map: impl Fn(Self::Value) -> U + 'static) -> BoxedStrategy<U>
    where
        U: Debug + 'static,
    {
        let map = move |value: Value| Value::new(map(value.take()));
        typed(self.boxed().0.map(Box::new(map)))
    }

    /// Passes each value to `then`, and draws from the strategy that it returns.
    fn prop_flat_map<S: Strategy>(
        self,
        then: impl Fn(Self::Value) -> S + 'static,
    ) -> BoxedStrategy<S::Value> {
        let then = move |value: Value| then(value.take()).boxed().0;
        typed(self.boxed().0.flat_map(Box::new(then)))
    }

    /// Applies `map` to each value, and draws again if it returns `None`. The `reason` is reported
    /// if that happens too often.
    fn prop_filter_map<U: Debug + 'static>(
        self,
        reason: &'static str,
        map: impl Fn(Self::Value) -> Option<U> + 'static,
    ) -> BoxedStrategy<U> {
        let map = move |value: Value| map(value.take()).map(Value::new);
        typed(self.boxed().0.filter_map(reason, Box::new(map)))
    }

    /// Shuffles each generated list.
    fn prop_shuffle(self) -> BoxedStrategy<Self::Value>
    where
        Self::Value: proptest::strategy::Shuffleable,
    {
        from_proptest(proptest::strategy::Strategy::prop_shuffle(self.boxed()))
    }
}

impl<T: Debug + 'static> Strategy for BoxedStrategy<T> {
    type Value = T;

    fn boxed(self) -> Self {
        self
    }
}

fn typed<T>(untyped: Untyped) -> BoxedStrategy<T> {
    BoxedStrategy(untyped, PhantomData)
}

/// Wraps a proptest strategy.
pub fn from_proptest<S>(strategy: S) -> BoxedStrategy<S::Value>
where
    S: proptest::strategy::Strategy + 'static,
{
    typed(Untyped::erase(strategy))
}

/// Generates lists of `element` values, with a length in `size`.
pub fn vec<S: Strategy>(element: S, size: impl Into<SizeRange>) -> BoxedStrategy<Vec<S::Value>> {
    let element = element.boxed().0;
    typed(element.list(size.into(), basic::list_of::<S::Value>))
}

/// Picks one of the `values`, and shrinks towards the first.
pub fn select<T>(values: impl Into<Cow<'static, [T]>>) -> BoxedStrategy<T>
where
    T: Clone + Debug + 'static,
{
    let values = values.into();
    (0..values.len()).prop_map(move |index| values[index].clone())
}

/// Picks `size` of the `values`, and keeps their order.
pub fn subsequence<T>(
    values: impl Into<Cow<'static, [T]>>,
    size: impl Into<SizeRange>,
) -> BoxedStrategy<Vec<T>>
where
    T: Clone + Debug + 'static,
{
    let values = values.into();
    let indices: BoxedStrategy<Vec<usize>> = typed(Untyped::indices(values.len(), size.into()));
    indices.prop_map(move |indices| {
        let mut chosen = Vec::new();
        for index in indices {
            chosen.push(values[index].clone());
        }
        chosen
    })
}

/// Strategies for `Option`.
pub mod option {
    use super::{BoxedStrategy, Strategy, Value, typed};

    /// Generates `Some` half of the time.
    pub fn of<S: Strategy>(some: S) -> BoxedStrategy<Option<S::Value>> {
        weighted(0.5, some)
    }

    /// Generates `Some` with this `probability`.
    pub fn weighted<S: Strategy>(probability: f64, some: S) -> BoxedStrategy<Option<S::Value>> {
        typed(some.boxed().0.optional(probability, |value| {
            Value::new(value.map(Value::take::<S::Value>))
        }))
    }
}

/// Strategies for `bool`.
pub mod bool {
    use super::{BoxedStrategy, from_proptest};

    /// Generates `true` with this `probability`.
    #[must_use]
    pub fn weighted(probability: f64) -> BoxedStrategy<bool> {
        from_proptest(proptest::bool::weighted(probability))
    }
}

/// Draws from one of the weighted `choices`, and shrinks towards the first. A choice with weight 0
/// is never used.
#[must_use]
pub fn one_of<T>(choices: Vec<(u32, BoxedStrategy<T>)>) -> BoxedStrategy<T> {
    let mut untyped = Vec::new();
    for (weight, choice) in choices {
        if weight > 0 {
            untyped.push((weight, choice.0));
        }
    }
    typed(Untyped::one_of(untyped))
}

/// Calls [`one_of`] with optional weights: `prop_oneof![3 => a, 1 => b]`.
#[macro_export]
macro_rules! prop_oneof {
    ($($choice:expr),+ $(,)?) => {
        $crate::prop_oneof![$(1 => $choice),+]
    };
    ($($weight:expr => $choice:expr),+ $(,)?) => {
        $crate::strategy::one_of(::std::vec![
            $(($weight, $crate::strategy::Strategy::boxed($choice))),+
        ])
    };
}

impl<T> Clone for BoxedStrategy<T> {
    fn clone(&self) -> Self {
        typed(self.0.clone())
    }
}

impl<T> Debug for BoxedStrategy<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("BoxedStrategy")
    }
}

impl<T: Debug + 'static> proptest::strategy::Strategy for BoxedStrategy<T> {
    type Tree = Drawn<T>;
    type Value = T;

    fn new_tree(&self, runner: &mut TestRunner) -> NewTree<Self> {
        Ok(Drawn(self.0.draw(runner)?, PhantomData))
    }
}

/// A value of a [`BoxedStrategy`], with the simpler ones that it can be shrunk to.
pub struct Drawn<T>(Tree, PhantomData<fn() -> T>);

impl<T: Debug + 'static> ValueTree for Drawn<T> {
    type Value = T;

    fn current(&self) -> T {
        self.0.current().take()
    }

    fn simplify(&mut self) -> bool {
        self.0.simplify()
    }

    fn complicate(&mut self) -> bool {
        self.0.complicate()
    }
}
