//! The unit of replication: an order, or the prices of one symbol.

use serde::{Deserialize, Serialize};

use crate::{Order, PriceUpdate};

/// A replicated value. Two replicas of it can be merged in any order, and any number of times.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) enum Item {
    Order(Order),
    /// A symbol with its prices: several if they conflict.
    Prices(String, Vec<PriceUpdate>),
}

/// Identifies an item. All orders sort before all prices, by their ids: `State` relies on that for
/// its range queries.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Key {
    Order(u64),
    Prices(String),
}

/// What one node answers when it is asked for an item.
pub(crate) enum Lookup {
    Found(Item),
    /// The node is sure that it has no replica.
    Absent,
    /// The node did not answer, or its disk is not recovered yet. This counts towards no quorum.
    Unknown,
}

impl Lookup {
    pub(crate) fn is_known(&self) -> bool {
        !matches!(self, Self::Unknown)
    }

    pub(crate) fn into_item(self) -> Option<Item> {
        match self {
            Self::Found(item) => Some(item),
            Self::Absent | Self::Unknown => None,
        }
    }
}

impl Item {
    pub(crate) fn key(&self) -> Key {
        match self {
            Self::Order(order) => Key::Order(order.id),
            Self::Prices(symbol, _) => Key::Prices(symbol.clone()),
        }
    }

    pub(crate) fn merge(&mut self, other: &Self) {
        match (self, other) {
            (Self::Order(order), Self::Order(other)) => order.merge(other),
            (Self::Prices(_, updates), Self::Prices(_, others)) => {
                updates.extend_from_slice(others);
                *updates = PriceUpdate::resolve(std::mem::take(updates));
            }
            _ => {}
        }
    }
}

/// Merges replicas of one item; `None` if there are none.
pub(crate) fn merged(copies: impl IntoIterator<Item = Item>) -> Option<Item> {
    copies.into_iter().reduce(|mut all, copy| {
        all.merge(&copy);
        all
    })
}
