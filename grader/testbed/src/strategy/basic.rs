//! Implements `Strategy` for constants, ranges, tuples, arrays and lists.

use std::fmt::Debug;
use std::ops::{Range, RangeInclusive};

use super::untyped::{Untyped, Value, Values};
use super::{BoxedStrategy, Index, Strategy, from_proptest, typed};

/// A strategy that always generates the same value.
#[derive(Debug, Clone, Copy)]
pub struct Just<T>(pub T);

impl<T: Clone + Debug + 'static> Strategy for Just<T> {
    type Value = T;

    fn boxed(self) -> BoxedStrategy<T> {
        typed(Untyped::just(Box::new(move || Value::new(self.0.clone()))))
    }
}

/// A type that [`any`] can generate.
pub trait Arbitrary: Sized {
    /// Returns a strategy for all values of this type.
    fn arbitrary() -> BoxedStrategy<Self>;
}

/// Generates arbitrary values of `T`.
#[must_use]
pub fn any<T: Arbitrary>() -> BoxedStrategy<T> {
    T::arbitrary()
}

macro_rules! arbitrary {
    ($($type:ty),+) => {$(
        impl Arbitrary for $type {
            fn arbitrary() -> BoxedStrategy<Self> {
                from_proptest(proptest::arbitrary::any::<Self>())
            }
        }
    )+};
}

arbitrary!(bool, char, u8, u32, u64, u128, usize, i64, Index);

/// A test may rely on the values of a wider range being distinct, so swarm runs do not favour its
/// ends.
const MAX_BIASED_RANGE_LEN: usize = 1 << 16;

fn integers<R>(range: R) -> BoxedStrategy<R::Item>
where
    R: DoubleEndedIterator<Item: Clone + Debug> + Clone + 'static,
    R: proptest::strategy::Strategy<Value = R::Item>,
{
    let all = from_proptest(range.clone());
    match (range.clone().next(), range.clone().next_back()) {
        (Some(first), Some(last)) if range.size_hint().0 <= MAX_BIASED_RANGE_LEN => {
            typed(all.0.with_ends(Just(first).boxed().0, Just(last).boxed().0))
        }
        _ => all,
    }
}

macro_rules! ranges {
    ($draw:ident: $($range:ident<$type:ty>),+) => {$(
        impl Strategy for $range<$type> {
            type Value = $type;

            fn boxed(self) -> BoxedStrategy<$type> {
                $draw(self)
            }
        }
    )+};
    ($draw:ident: $($type:ty),+) => {
        ranges!($draw: $(Range<$type>, RangeInclusive<$type>),+);
    };
}

ranges!(integers: u8, u16, u32, u64, u128, usize, i8, i32, i64);
ranges!(from_proptest: f64);

fn next<T: 'static>(values: Values<'_>) -> T {
    values.next().expect("each part has a value").take()
}

macro_rules! tuples {
    () => {};
    ($first:ident $($rest:ident)*) => {
        impl<$first: Strategy, $($rest: Strategy),*> Strategy for ($first, $($rest),*) {
            type Value = ($first::Value, $($rest::Value),*);

            #[allow(non_snake_case, reason = "each part is named after its type")]
            fn boxed(self) -> BoxedStrategy<Self::Value> {
                let ($first, $($rest),*) = self;
                let parts = vec![$first.boxed().0, $($rest.boxed().0),*];
                typed(Untyped::combine(parts, |values| {
                    Value::new((next::<$first::Value>(values), $(next::<$rest::Value>(values)),*))
                }))
            }
        }
        tuples!($($rest)*);
    };
}

tuples!(A B C D E F G H I J K L);

impl<S: Strategy, const N: usize> Strategy for [S; N] {
    type Value = [S::Value; N];

    fn boxed(self) -> BoxedStrategy<Self::Value> {
        let parts = self.map(|part| part.boxed().0).into();
        typed(Untyped::combine(parts, |values| {
            Value::new::<Self::Value>(std::array::from_fn(|_| next(values)))
        }))
    }
}

impl<S: Strategy> Strategy for Vec<S> {
    type Value = Vec<S::Value>;

    fn boxed(self) -> BoxedStrategy<Self::Value> {
        let parts = self.into_iter().map(|part| part.boxed().0).collect();
        typed(Untyped::combine(parts, list_of::<S::Value>))
    }
}

/// Collects the `values` into a `Vec<T>`.
pub(super) fn list_of<T: 'static>(values: Values<'_>) -> Value {
    // `collect` would instantiate a dozen more generic functions for each `T`.
    let mut list: Vec<T> = Vec::new();
    for value in values {
        list.push(value.take());
    }
    Value::new(list)
}
