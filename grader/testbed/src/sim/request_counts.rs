//! How many requests of each kind the clients have sent, and how many of them were answered.

use std::collections::BTreeMap;
use std::fmt::Debug;

/// A kind of request needs this many attempts before a lack of responses is more than bad luck.
const MIN_REQUESTS: u64 = 20;
/// It is suspicious if fewer than one in this many requests of a kind are answered.
const MAX_REQUESTS_PER_RESPONSE: u64 = 20;

/// The name of a request, and the index of the generator that made it.
pub(super) type RequestKind = (String, usize);

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Count {
    pub(super) sent: u64,
    pub(super) answered: u64,
}

impl Count {
    fn add(&mut self, other: Self) {
        self.sent += other.sent;
        self.answered += other.answered;
    }

    fn is_never_answered(self) -> bool {
        self.sent >= MIN_REQUESTS && self.answered == 0
    }

    pub(super) fn is_rarely_answered(self) -> bool {
        self.sent >= MIN_REQUESTS && self.answered * MAX_REQUESTS_PER_RESPONSE < self.sent
    }
}

/// Counts the requests of several runs by their kind.
#[doc(hidden)]
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RequestCounts(BTreeMap<RequestKind, Count>);

impl RequestCounts {
    /// Counts a request that the `generator` with this index has made.
    pub fn add(&mut self, request: &impl Debug, generator: usize, is_answered: bool) {
        let count = self.0.entry((name_of(request), generator)).or_default();
        count.sent += 1;
        count.answered += u64::from(is_answered);
    }

    /// Describes a kind of request that was sent often, but never answered, if there is one.
    #[must_use]
    pub fn never_answered(&self) -> Option<String> {
        if let Some((label, count)) = self.kinds().find(|(_, count)| count.is_never_answered()) {
            return Some(format!("{} {label} requests", count.sent));
        }

        // If a generator makes random strings, each of its requests may have another name.
        let mut generators = BTreeMap::<usize, Count>::new();
        for ((_, generator), count) in &self.0 {
            generators.entry(*generator).or_default().add(*count);
        }
        let (generator, count) = generators.iter().find(|(_, it)| it.is_never_answered())?;
        Some(format!(
            "{} requests from call no. {} of `request`",
            count.sent,
            generator + 1
        ))
    }

    pub(super) fn merge(&mut self, other: &Self) {
        for (kind, count) in &other.0 {
            self.0.entry(kind.clone()).or_default().add(*count);
        }
    }

    pub(super) fn total(&self) -> Count {
        let mut total = Count::default();
        self.0.values().for_each(|count| total.add(*count));
        total
    }

    /// Lists the kinds, each with its label.
    pub(super) fn kinds(&self) -> impl Iterator<Item = (String, Count)> {
        self.0
            .iter()
            .map(|(kind, count)| (self.label(kind), *count))
    }

    /// Labels a kind of request. If two generators make the same name, their numbers tell them
    /// apart.
    pub(super) fn label(&self, (name, generator): &RequestKind) -> String {
        let namesakes = self.0.range((name.clone(), 0)..=(name.clone(), usize::MAX));
        match namesakes.count() {
            0 | 1 => format!("`{name}`"),
            _ => format!("`{name}` (no. {})", generator + 1),
        }
    }
}

/// Returns the first word of a value's `Debug` form, such as `Put` for `Put(7)`. A value without a
/// word, such as a number, is named after its type.
pub(super) fn name_of<T: Debug>(value: &T) -> String {
    let text = format!("{value:?}");
    let mut words = text.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
    let word = words.find(|word| word.starts_with(char::is_alphabetic));
    word.unwrap_or(std::any::type_name::<T>()).to_owned()
}
