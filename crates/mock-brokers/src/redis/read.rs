//! `XREAD` and `XREADGROUP`.

use std::cmp::Reverse;
use std::time::Duration;

use super::keyspace::Keyspace;
use super::resp::{Args, NIL_ARRAY, Outcome, Reply, SYNTAX_ERROR, array, bulk, integer, lacks};
use super::stream::{Entries, EntryId, Group, Interval, entry_parts, entry_reply, parse_id};

/// The arguments of the `GROUP` option.
struct Member {
    group: String,
    consumer: String,
}

/// A read whose `$` is resolved, so that it can be tried again while it blocks.
#[derive(Default)]
pub(super) struct Read {
    pub(super) block: Duration,
    count: usize,
    member: Option<Member>,
    no_ack: bool,
    /// The argument of `CLAIM`. Entries that have been pending this many milliseconds come first.
    min_idle: Option<usize>,
    /// Each key with the id after which it is read; `None` for `>`.
    streams: Vec<(String, Option<EntryId>)>,
}

impl Read {
    pub(super) fn parse(in_group: bool, args: &mut Args<'_>, keys: &mut Keyspace) -> Outcome<Self> {
        let mut read = Self::default();
        loop {
            match (args.keyword()?.as_str(), in_group) {
                ("STREAMS", _) => break,
                ("COUNT", _) => read.count = args.number::<isize>()?.max(0).unsigned_abs(),
                ("BLOCK", _) => {
                    read.block = match args.number()? {
                        0 => Duration::MAX,
                        millis => Duration::from_millis(millis),
                    }
                }
                ("GROUP", true) => {
                    let group = args.text()?;
                    let consumer = args.text()?;
                    read.member = Some(Member { group, consumer });
                }
                ("NOACK", true) => read.no_ack = true,
                ("CLAIM", true) => read.min_idle = Some(args.number()?),
                (option @ ("MAXCOUNT" | "MAXSIZE"), _) => return Err(lacks(option)),
                _ => return Err(SYNTAX_ERROR.into()),
            }
        }
        if read.count == 0 {
            read.count = usize::MAX;
        }
        if in_group && read.member.is_none() {
            return Err("ERR Missing GROUP option for XREADGROUP".into());
        }

        // `STREAMS` is followed by all the keys, and then by an id for each.
        let lists = args.texts();
        if lists.is_empty() || lists.len() % 2 == 1 {
            return Err(
                "ERR Unbalanced list of streams: for each stream key an ID must be specified"
                    .into(),
            );
        }
        let (names, starts) = lists.split_at(lists.len() / 2);
        for (key, start) in names.iter().zip(starts) {
            if let Some(member) = &read.member {
                keys.group(key, &member.group)?;
            }
            let stream = keys.stream(key)?;
            let start = match (start.as_str(), in_group) {
                (">", true) => None,
                ("$", false) => Some(stream.map_or((0, 0), |stream| stream.last_id)),
                ("+", false) => {
                    let before_last = stream.and_then(|stream| stream.entries.keys().nth_back(1));
                    Some(before_last.copied().unwrap_or_default())
                }
                (id, _) => Some(parse_id(id)?),
            };
            read.streams.push((key.clone(), start));
        }
        Ok(read)
    }

    /// Tries the read once. The reply is nil if there is nothing to return yet.
    pub(super) fn run(&self, keys: &mut Keyspace) -> Outcome {
        let mut rows = Vec::new();
        for (key, start) in &self.streams {
            let entries = match &self.member {
                Some(member) => self.read_in_group(keys, key, member, *start)?,
                None => keys.stream(key)?.map_or(Vec::new(), |stream| {
                    let later = Interval::after(start.unwrap_or_default()).select(&stream.entries);
                    let reply = |(id, _)| entry_reply(&stream.entries, id);
                    later.take(self.count).map(reply).collect()
                }),
            };
            // A read of pending entries lists the stream even if there are none, and never blocks.
            let is_history = self.member.is_some() && start.is_some();
            if is_history || !entries.is_empty() {
                rows.push(array([bulk(key), array(entries)]));
            }
        }
        if rows.is_empty() {
            return Ok(NIL_ARRAY.into());
        }
        Ok(array(rows))
    }

    /// Reads the consumer's pending entries after `start`, or new entries if there is no `start`.
    fn read_in_group(
        &self,
        keys: &mut Keyspace,
        key: &str,
        member: &Member,
        start: Option<EntryId>,
    ) -> Outcome<Vec<Reply>> {
        let now = keys.now;
        let consumer = &member.consumer;
        let (group, entries) = keys.group(key, &member.group)?;
        group.consumers.insert(consumer.clone(), now);

        let ids = match start {
            Some(start) => Interval::after(start)
                .select(&group.pending)
                .filter(|(_, entry)| entry.consumer == *consumer)
                .take(self.count)
                .map(|(id, _)| id)
                .collect(),
            None => self.take_next_ids(group, entries, now),
        };

        let mut replies = Vec::new();
        for id in ids {
            let mut parts = entry_parts(entries, id).to_vec();
            let earlier = group.pending.get(&id);
            if self.min_idle.is_some() && start.is_none() {
                parts.push(integer(earlier.map_or(0, |entry| entry.idle(now))));
                parts.push(integer(earlier.map_or(0, |entry| entry.deliveries)));
            }
            if entries.contains_key(&id) && (earlier.is_some() || !self.no_ack) {
                group.assign(id, consumer, now).deliveries += 1;
            }
            replies.push(array(parts));
        }
        Ok(replies)
    }

    /// Chooses the entries for a read with the id `>`, and advances the group past the new ones.
    fn take_next_ids(&self, group: &mut Group, entries: &Entries, now: usize) -> Vec<EntryId> {
        let mut ids = Vec::new();

        // With `CLAIM`, the entries that have been idle for longest come first.
        if let Some(min_idle) = self.min_idle {
            for (id, entry) in &group.pending {
                if entry.idle(now) >= min_idle && entries.contains_key(id) {
                    ids.push(*id);
                }
            }
            ids.sort_by_key(|id| Reverse(group.pending[id].idle(now)));
            ids.truncate(self.count);
        }

        let unread = Interval::after(group.last_delivered).select(entries);
        for (id, _) in unread.take(self.count - ids.len()) {
            group.last_delivered = id;
            // If `XGROUP SETID` has rewound the group, the entry may still be pending.
            group.pending.remove(&id);
            ids.push(id);
        }
        ids
    }
}
