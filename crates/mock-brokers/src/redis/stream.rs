//! One stream, with its consumer groups and their pending entries.

use std::collections::BTreeMap;
use std::ops::Bound::{self, Excluded, Included, Unbounded};
use std::ops::RangeBounds;

use super::resp::{NIL_ARRAY, Outcome, Reply, array, bulk};

/// An entry's id, which consists of a time in milliseconds and a sequence number.
pub(super) type EntryId = (usize, usize);
/// The entries of a stream, each as a list of alternating field names and values.
pub(super) type Entries = BTreeMap<EntryId, Vec<Vec<u8>>>;

pub(super) fn parse_id(word: &str) -> Outcome<EntryId> {
    let (time, sequence) = word.split_once('-').unwrap_or((word, "0"));
    match (time.parse(), sequence.parse()) {
        (Ok(time), Ok(sequence)) => Ok((time, sequence)),
        _ => Err("ERR Invalid stream ID specified as stream command argument".into()),
    }
}

pub(super) fn parse_ids(words: &[String]) -> Outcome<Vec<EntryId>> {
    words.iter().map(|word| parse_id(word)).collect()
}

/// A range of ids, whose bounds are written as `-`, `+`, `5`, `5-1` or `(5-1`.
pub(super) struct Interval {
    start: Bound<EntryId>,
    end: Bound<EntryId>,
}

impl Interval {
    pub(super) fn parse(start: &str, end: &str) -> Outcome<Self> {
        let bound = |word: &str, default_sequence| -> Outcome<_> {
            let digits = word.trim_start_matches('(');
            let id = match digits {
                "-" => (0, 0),
                "+" => (usize::MAX, usize::MAX),
                _ if digits.contains('-') => parse_id(digits)?,
                _ => (parse_id(digits)?.0, default_sequence),
            };
            Ok(if digits == word {
                Included(id)
            } else {
                Excluded(id)
            })
        };
        Ok(Self {
            start: bound(start, 0)?,
            end: bound(end, usize::MAX)?,
        })
    }

    pub(super) fn after(id: EntryId) -> Self {
        Self {
            start: Excluded(id),
            end: Unbounded,
        }
    }

    /// Iterates over this range of `map`. Unlike `BTreeMap::range`, it allows a reversed range.
    pub(super) fn select<T>(
        self,
        map: &BTreeMap<EntryId, T>,
    ) -> impl Iterator<Item = (EntryId, &T)> {
        map.range((self.start, Unbounded))
            .map(|(&id, value)| (id, value))
            .take_while(move |(id, _)| (Unbounded, self.end).contains(id))
    }
}

pub(super) fn id_reply((time, sequence): EntryId) -> Reply {
    bulk(format!("{time}-{sequence}"))
}

/// Encodes an entry's id and fields. The fields are nil if the entry was deleted.
pub(super) fn entry_parts(entries: &Entries, id: EntryId) -> [Reply; 2] {
    let fields = entries
        .get(&id)
        .map(|fields| array(fields.iter().map(bulk)));
    [id_reply(id), fields.unwrap_or(NIL_ARRAY.into())]
}

pub(super) fn entry_reply(entries: &Entries, id: EntryId) -> Reply {
    array(entry_parts(entries, id))
}

#[derive(Default)]
pub(super) struct Pending {
    pub(super) consumer: String,
    /// The time of the last delivery. It wraps around if `XCLAIM` sets it to before time 0.
    delivered_at: usize,
    pub(super) deliveries: usize,
}

impl Pending {
    pub(super) fn idle(&self, now: usize) -> usize {
        now.wrapping_sub(self.delivered_at)
    }
}

#[derive(Default)]
pub(super) struct Group {
    pub(super) last_delivered: EntryId,
    pub(super) pending: BTreeMap<EntryId, Pending>,
    /// The time of each consumer's last read or claim.
    pub(super) consumers: BTreeMap<String, usize>,
}

impl Group {
    /// Makes the entry pending for `consumer`. The caller counts the delivery.
    pub(super) fn assign(&mut self, id: EntryId, consumer: &str, now: usize) -> &mut Pending {
        self.consumers.entry(consumer.to_owned()).or_insert(now);
        let entry = self.pending.entry(id).or_default();
        entry.consumer = consumer.to_owned();
        entry.delivered_at = now;
        entry
    }

    pub(super) fn pending_count(&self, consumer: &str) -> usize {
        let entries = self.pending.values();
        entries.filter(|entry| entry.consumer == consumer).count()
    }
}

#[derive(Default)]
pub(super) struct Stream {
    pub(super) entries: Entries,
    /// The highest id so far, even if its entry has been deleted.
    pub(super) last_id: EntryId,
    pub(super) added: usize,
    pub(super) groups: BTreeMap<String, Group>,
}

impl Stream {
    pub(super) fn next_id(&self, now: usize) -> EntryId {
        let (last_time, last_sequence) = self.last_id;
        if now > last_time {
            (now, 0)
        } else {
            (last_time, last_sequence.saturating_add(1))
        }
    }

    pub(super) fn append(&mut self, id: EntryId, fields: Vec<Vec<u8>>) {
        self.entries.insert(id, fields);
        self.last_id = id;
        self.added += 1;
    }
}
