//! Type-erased proptest combinators, which are compiled with this crate instead of with each test.

use std::any::Any;

use proptest::collection::SizeRange;
use proptest::strategy::{BoxedStrategy, Just, Strategy, Union, ValueTree};
use proptest::test_runner::{Reason, TestRunner};

use super::list::List;
use crate::random::Random;
use crate::strategy::swarm::{self, Varied};

/// A value whose type only the [`BoxedStrategy`](super::BoxedStrategy) around it knows.
#[derive(Debug)]
pub(super) struct Value(Box<dyn Any>);

impl Value {
    pub(super) fn new<T: 'static>(value: T) -> Self {
        Self(Box::new(value))
    }

    pub(super) fn get<T: 'static>(&self) -> &T {
        let value = self.0.downcast_ref();
        value.expect("a strategy draws values of its type")
    }

    pub(super) fn take<T: 'static>(self) -> T {
        match self.0.downcast() {
            Ok(value) => *value,
            Err(_) => unreachable!("a strategy draws values of its type"),
        }
    }
}

pub(super) type Tree = Box<dyn ValueTree<Value = Value>>;

/// Gives the values of a list or a tuple, in order.
pub(super) type Values<'a> = &'a mut dyn Iterator<Item = Value>;

#[derive(Debug, Clone)]
pub(super) struct Untyped(BoxedStrategy<Value>);

impl Untyped {
    pub(super) fn erase<S: Strategy + 'static>(strategy: S) -> Self {
        Self(strategy.prop_map(Value::new).boxed())
    }

    pub(super) fn new(strategy: impl Strategy<Value = Value> + 'static) -> Self {
        Self(strategy.boxed())
    }

    pub(super) fn draw(&self, runner: &mut TestRunner) -> Result<Tree, Reason> {
        self.0.new_tree(runner)
    }

    pub(super) fn just(make: Box<dyn Fn() -> Value>) -> Self {
        Self(Just(()).prop_map(move |()| make()).boxed())
    }

    pub(super) fn map(self, map: Box<dyn Fn(Value) -> Value>) -> Self {
        Self(self.0.prop_map(map).boxed())
    }

    pub(super) fn filter_map(
        self,
        reason: &'static str,
        map: Box<dyn Fn(Value) -> Option<Value>>,
    ) -> Self {
        let map = move |value| {
            let kept = map(value);
            if kept.is_none() {
                swarm::stop();
            }
            kept
        };
        Self(self.0.prop_filter_map(reason, map).boxed())
    }

    pub(super) fn flat_map(self, then: Box<dyn Fn(Value) -> Self>) -> Self {
        Self(self.0.prop_flat_map(move |value| then(value).0).boxed())
    }

    pub(super) fn list(self, size: SizeRange, join: fn(Values<'_>) -> Value) -> Self {
        let lists = List::new(self.0, size);
        Self(
            lists
                .prop_map(move |list| join(&mut list.into_iter()))
                .boxed(),
        )
    }

    /// Draws a value from each of the `parts`, and combines them with `join`.
    pub(super) fn combine(parts: Vec<Self>, join: fn(Values<'_>) -> Value) -> Self {
        // Nested pairs draw and shrink as one tuple does: from left to right.
        let none = Just(()).prop_map(|()| Vec::new()).boxed();
        let all = parts.into_iter().fold(none, |earlier, part| {
            let append = |(mut values, value): (Vec<Value>, Value)| {
                values.push(value);
                values
            };
            (earlier, part.0).prop_map(append).boxed()
        });
        Self(all.prop_map(move |all| join(&mut all.into_iter())).boxed())
    }

    pub(super) fn optional(self, probability: f64, wrap: fn(Option<Value>) -> Value) -> Self {
        let optional = proptest::option::weighted(probability, self.0);
        Self(optional.prop_map(wrap).boxed())
    }

    /// Draws from one of the weighted `choices`. A swarm run keeps each with a chance of 3 in 5.
    pub(super) fn one_of(choices: Vec<(u32, Self)>) -> Self {
        let choices: Vec<_> = choices
            .into_iter()
            .map(|(weight, choice)| (weight, choice.0))
            .collect();
        let all = Union::new_weighted(choices.clone()).boxed();
        let subset = move |random: &mut Random| loop {
            let mut kept = choices.clone();
            kept.retain(|_| random.below(5) < 3);
            if !kept.is_empty() {
                break Union::new_weighted(kept).boxed();
            }
        };
        Self(Varied::new(all, Box::new(subset)).boxed())
    }

    /// Biases a range: in half of the swarm runs, half of its values are `first` or `last`.
    pub(super) fn with_ends(self, first: Self, last: Self) -> Self {
        let ordinary = self.0.clone();
        let vary = move |random: &mut Random| match random.below(2) {
            0 => self.0.clone(),
            _ => Union::new([&first, &self, &self, &last].map(|part| part.0.clone())).boxed(),
        };
        Self(Varied::new(ordinary, Box::new(vary)).boxed())
    }

    /// Generates a sorted `Vec<usize>` of `size` distinct indices below `length`.
    pub(super) fn indices(length: usize, size: SizeRange) -> Self {
        let all: Vec<usize> = (0..length).collect();
        Self::erase(proptest::sample::subsequence(all, size))
    }
}
