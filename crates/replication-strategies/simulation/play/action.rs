//! What a player can do to the shop, and how it is drawn.

use std::collections::BTreeSet;
use std::fmt;

use replication_strategies::{Record, ReplicationError};
use stories::list;
use stories::picture::{Item, Mark};

/// An operation of the cluster. `Get` and `Put` name their client, and a `Put` without a value
/// deletes.
#[derive(Debug, Clone)]
pub(crate) enum Action {
    Get(String),
    Put(String, Option<String>),
    Handoff,
    AntiEntropy,
    Purge,
}

/// The result of an action that has succeeded.
pub(super) enum Answer {
    Cart(BTreeSet<String>),
    Done,
    Purged(usize),
}

pub(super) fn values(record: &Record) -> BTreeSet<String> {
    record.values.iter().map(|it| it.value.clone()).collect()
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Cart(values) if values.is_empty() => f.write_str("empty"),
            Self::Cart(values) => f.write_str(&list(values)),
            Self::Done => f.write_str("Ok"),
            Self::Purged(count) => write!(f, "{count} purged"),
        }
    }
}

/// An action at `node` with its answer.
pub(super) fn operation(
    node: &str,
    action: &Action,
    answer: &Result<Answer, ReplicationError>,
) -> Item {
    let item = match (action, answer) {
        (Action::Get(client), Ok(found)) => Item::new(format!("{client} gets {found}")),
        (Action::Get(client), Err(_)) => Item::new(format!("{client} cannot read")),
        (Action::Put(client, Some(value)), _) => {
            let put = Item::new(format!("{client} puts {value}"));
            put.colour_of(value).mark(Mark::Good)
        }
        (Action::Put(client, None), _) => Item::new(format!("{client} deletes")).mark(Mark::Good),
        (Action::Handoff, _) => return Item::new("hinted handoff"),
        (Action::AntiEntropy, _) => return Item::new("anti-entropy"),
        (Action::Purge, _) => return Item::new("purge"),
    };
    item.note(format!("at {node}"))
        .mark_if(answer.is_err(), Mark::Refused)
}
