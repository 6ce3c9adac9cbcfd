//! A node's share of a chart beside the cluster.

use std::fmt::Display;

use serde::Serialize;

use super::Item;

/// Limits lists, so that a picture does not grow with the length of a run. The page shows even
/// fewer items.
const MAX_ITEMS: usize = 24;

/// A node's share of the chart with this title.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
#[must_use]
pub struct Part {
    title: String,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_common: bool,
    #[serde(flatten)]
    content: Content,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "snake_case", tag = "kind")]
enum Content {
    Log {
        snapshot: u64,
        first: u64,
        entries: Vec<Item>,
        is_complete: bool,
    },
    Items {
        omitted: usize,
        items: Vec<Item>,
    },
    Slots {
        slots: Vec<Option<Item>>,
    },
    Bars {
        bars: Vec<(String, u64)>,
    },
    Opinions {
        opinions: Vec<Option<(Opinion, Item)>>,
    },
    Ballots {
        quorum: usize,
        ballots: Vec<Ballot>,
    },
    Ring {
        positions: Vec<(f64, Item)>,
        keys: Vec<(f64, Item)>,
    },
    Axis {
        is_logarithmic: bool,
        line: (String, i64),
        lanes: Vec<Lane>,
    },
}

/// What one member thinks of another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Opinion {
    /// A heart.
    Alive,
    /// A question mark.
    Suspect,
    /// A cross.
    Dead,
}

/// What a voter has done in one numbered round.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Ballot {
    number: (u64, u64),
    vote: Option<Item>,
}

impl Ballot {
    /// Creates a ballot. `number` holds the round and the proposer. Without a `vote`, the voter has
    /// only made a promise.
    #[must_use]
    pub fn new(number: (u64, u64), vote: Option<Item>) -> Self {
        Self { number, vote }
    }
}

/// A bar on a time axis, or a point if it ends where it begins. Times are in milliseconds.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Span {
    from: i64,
    to: i64,
    item: Item,
}

impl Span {
    /// Creates a bar that takes its text, colour and mark from `item`.
    #[must_use]
    pub fn new(from: i64, to: i64, item: Item) -> Self {
        Self { from, to, item }
    }
}

/// A row of a time axis.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Lane {
    name: String,
    spans: Vec<Span>,
}

impl Lane {
    /// Creates a row. If there are too many spans, only the last ones are kept.
    #[must_use]
    pub fn new(name: impl Display, spans: impl IntoIterator<Item = Span>) -> Self {
        Self {
            name: name.to_string(),
            spans: keep_last(spans).1,
        }
    }
}

/// Keeps the last [`MAX_ITEMS`] items. Returns the number of omitted items, and the kept ones.
fn keep_last<T>(all: impl IntoIterator<Item = T>) -> (usize, Vec<T>) {
    let mut all: Vec<_> = all.into_iter().collect();
    let omitted = all.len().saturating_sub(MAX_ITEMS);
    (omitted, all.split_off(omitted))
}

impl Part {
    fn new(title: impl Display, content: Content) -> Self {
        Self {
            title: title.to_string(),
            is_common: false,
            content,
        }
    }

    /// Shows the end of a log in numbered columns. `entries` start after the index `snapshot`,
    /// which is 0 if there is no snapshot, and `draw` is called with each entry and its index. Firm
    /// entries that differ between nodes are marked as a conflict.
    pub fn log<T>(
        title: impl Display,
        snapshot: u64,
        entries: &[T],
        draw: impl Fn(u64, &T) -> Item,
    ) -> Self {
        let omitted = entries.len().saturating_sub(MAX_ITEMS);
        let first = snapshot + omitted as u64 + 1;
        let shown = (first..).zip(&entries[omitted..]);
        let content = Content::Log {
            snapshot,
            first,
            entries: shown.map(|(index, entry)| draw(index, entry)).collect(),
            is_complete: false,
        };
        Self::new(title, content)
    }

    /// If `condition` holds, this log must have every firm entry of the nodes whose term is not
    /// newer, as a leader's must. The page marks those that it lacks.
    pub fn complete_if(mut self, condition: bool) -> Self {
        if let Content::Log { is_complete, .. } = &mut self.content {
            *is_complete = condition;
        }
        self
    }

    /// Shows boxes side by side, such as the members of a set. A long list loses its beginning.
    pub fn items(title: impl Display, items: impl IntoIterator<Item = Item>) -> Self {
        let (omitted, items) = keep_last(items);
        Self::new(title, Content::Items { omitted, items })
    }

    /// Shows a fixed number of columns that the node may fill, such as the shards of a group.
    pub fn slots(title: impl Display, slots: impl IntoIterator<Item = Option<Item>>) -> Self {
        let slots = slots.into_iter().collect();
        Self::new(title, Content::Slots { slots })
    }

    /// Shows a bar for each named count, such as the entries of a vector clock.
    pub fn bars(title: impl Display, bars: impl IntoIterator<Item = (impl Display, u64)>) -> Self {
        let bars = bars.into_iter();
        let bars = bars.map(|(name, count)| (name.to_string(), count));
        let bars = bars.collect();
        Self::new(title, Content::Bars { bars })
    }

    /// Shows what the node thinks of every node, in the order of their ids. Use `None` for one that
    /// it does not know.
    pub fn opinions(
        title: impl Display,
        opinions: impl IntoIterator<Item = Option<(Opinion, Item)>>,
    ) -> Self {
        let opinions = opinions.into_iter().collect();
        Self::new(title, Content::Opinions { opinions })
    }

    /// Shows a column for each round. A value with `quorum` votes in one column is marked as
    /// chosen, and two chosen values are marked as a conflict.
    pub fn ballots(
        title: impl Display,
        quorum: usize,
        ballots: impl IntoIterator<Item = Ballot>,
    ) -> Self {
        let ballots = keep_last(ballots).1;
        Self::new(title, Content::Ballots { quorum, ballots })
    }

    /// Shows a hash ring with keys inside. Positions run clockwise from 0 to 1, and each colours
    /// the arc that ends at it.
    pub fn ring(
        title: impl Display,
        positions: impl IntoIterator<Item = (f64, Item)>,
        keys: impl IntoIterator<Item = (f64, Item)>,
    ) -> Self {
        let content = Content::Ring {
            positions: positions.into_iter().collect(),
            keys: keys.into_iter().collect(),
        };
        Self::new(title, content)
    }

    /// Shows intervals on a time axis, with a line at `now`. Times are in milliseconds.
    pub fn intervals(title: impl Display, now: i64, lanes: impl IntoIterator<Item = Lane>) -> Self {
        let content = Content::Axis {
            is_logarithmic: false,
            line: ("now".to_owned(), now),
            lanes: lanes.into_iter().collect(),
        };
        Self::new(title, content)
    }

    /// Shows intervals around a line labelled `zero`. The axis is logarithmic, so that both a
    /// millisecond and an hour are visible.
    pub fn offsets(
        title: impl Display,
        zero: impl Display,
        lanes: impl IntoIterator<Item = Lane>,
    ) -> Self {
        let content = Content::Axis {
            is_logarithmic: true,
            line: (zero.to_string(), 0),
            lanes: lanes.into_iter().collect(),
        };
        Self::new(title, content)
    }

    /// Marks the part as belonging to the whole cluster, like the clients' history. It is drawn
    /// only once, from a node that is up.
    pub fn common(mut self) -> Self {
        self.is_common = true;
        self
    }
}
