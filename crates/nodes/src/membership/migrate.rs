//! Gives a card to a folder whose data is older than cards.

use serde::Deserialize;

use super::card::{Card, Stage};
use super::founders::Founders;

/// All that releases 0.5.0 and 0.6.0 stored in the card's file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct EarlierCard {
    founders: Founders,
}

/// The card of a folder that has data, but no record of its cluster.
pub(super) fn from_nothing(node: usize, size: usize) -> Card {
    let mut card = Card::new(node, size, Stage::Member);
    card.founders = Founders::upgraded(node, card.folder);
    card.take_seat();
    card
}

/// Converts the contents of a card's file, if they are in the earlier format.
pub(super) fn from_founders(bytes: &[u8], node: usize, size: usize) -> Option<Card> {
    let EarlierCard { founders } = serde_json::from_slice(bytes).ok()?;
    if founders.is_unsettled(size) {
        return Some(Card::new(node, size, Stage::New));
    }
    let mut card = from_nothing(node, size);
    card.founders = founders;
    Some(card)
}
