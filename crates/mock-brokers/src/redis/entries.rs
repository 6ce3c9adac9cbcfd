//! The commands that add, list and remove the entries of a stream.

use super::keyspace::Keyspace;
use super::resp::{Args, NIL, NIL_ARRAY, Outcome, SYNTAX_ERROR, array, integer, lacks, number};
use super::stream::{EntryId, Interval, Stream, entry_reply, id_reply, parse_id, parse_ids};

/// The number of small entries that Redis stores in a node. With `~`, it trims only whole nodes.
const ENTRIES_PER_NODE: usize = 100;

/// `MAXLEN` or `MINID`, with its arguments.
struct Trim {
    max_length: usize,
    min_id: EntryId,
    is_approximate: bool,
    limit: usize,
}

impl Trim {
    fn parse(args: &mut Args<'_>) -> Outcome<Option<Self>> {
        let by_length = args.accept("MAXLEN");
        if !by_length && !args.accept("MINID") {
            return Ok(None);
        }
        let is_approximate = !args.accept("=") && args.accept("~");
        let (max_length, min_id) = if by_length {
            (args.number()?, (0, 0))
        } else {
            (usize::MAX, parse_id(&args.text()?)?)
        };
        let limit = if is_approximate && args.accept("LIMIT") {
            args.number()?
        } else {
            0
        };
        Ok(Some(Self {
            max_length,
            min_id,
            is_approximate,
            limit: if limit == 0 { usize::MAX } else { limit },
        }))
    }

    /// Trims the stream, and returns the number of entries removed.
    fn apply(&self, stream: &mut Stream) -> usize {
        let length = stream.entries.len();
        let too_old = stream.entries.range(..self.min_id).count();
        let mut count = too_old
            .max(length.saturating_sub(self.max_length))
            .min(self.limit);
        if self.is_approximate && count < length {
            count -= count % ENTRIES_PER_NODE;
        }
        for _ in 0..count {
            stream.entries.pop_first();
        }
        count
    }
}

fn refuse_newer_options(command: &str, args: &mut Args<'_>) -> Outcome<()> {
    let newer = ["KEEPREF", "DELREF", "ACKED", "IDMP", "IDMPAUTO"];
    match newer.into_iter().find(|option| args.accept(option)) {
        Some(option) => Err(lacks(&format!("{command} {option}"))),
        None => Ok(()),
    }
}

/// Handles `XADD`.
pub(super) fn add(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let key = args.text()?;
    let now = keys.now;
    // `NOMKSTREAM` may come before or after the trimming options.
    let must_exist = args.accept("NOMKSTREAM");
    let trim = Trim::parse(args)?;
    let must_exist = args.accept("NOMKSTREAM") || must_exist;
    refuse_newer_options("XADD", args)?;
    let wanted = args.text()?;
    let fields = args.remaining();
    if fields.is_empty() || fields.len() % 2 == 1 {
        return Err("ERR wrong number of arguments for 'xadd' command".into());
    }

    // Choose the id first, because an invalid one must not create the stream.
    let empty = Stream::default();
    let stream = match keys.stream(&key)? {
        Some(stream) => &*stream,
        None if must_exist => return Ok(NIL.into()),
        None => &empty,
    };
    let id = match wanted.strip_suffix("-*").map(number).transpose()? {
        Some(time) if time == stream.last_id.0 => stream.next_id(time),
        Some(time) => (time, 0),
        None if wanted == "*" => stream.next_id(now),
        None => parse_id(&wanted)?,
    };
    if id <= stream.last_id {
        return Err(
            "ERR The ID specified in XADD is equal or smaller than the target stream top item"
                .into(),
        );
    }

    keys.touch(&key);
    let stream = keys.stream_or_new(&key)?;
    stream.append(id, fields.to_vec());
    if let Some(trim) = trim {
        trim.apply(stream);
    }
    Ok(id_reply(id))
}

pub(super) fn length(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let stream = keys.stream(&args.text()?)?;
    Ok(integer(stream.map_or(0, |stream| stream.entries.len())))
}

pub(super) fn range<const REVERSED: bool>(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let key = args.text()?;
    let first = args.text()?;
    let second = args.text()?;
    let interval = if REVERSED {
        Interval::parse(&second, &first)?
    } else {
        Interval::parse(&first, &second)?
    };
    let count = if args.accept("COUNT") {
        args.number()?
    } else {
        usize::MAX
    };
    args.end()?;

    let Some(Stream { entries, .. }) = keys.stream(&key)? else {
        return Ok(array([]));
    };
    if count == 0 {
        return Ok(NIL_ARRAY.into());
    }
    let mut ids: Vec<_> = interval.select(entries).map(|(id, _)| id).collect();
    if REVERSED {
        ids.reverse();
    }
    Ok(array(
        ids.into_iter()
            .take(count)
            .map(|id| entry_reply(entries, id)),
    ))
}

pub(super) fn delete(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let key = args.text()?;
    let ids = parse_ids(&args.texts())?;
    remove(keys, &key, |stream| {
        ids.iter()
            .filter_map(|id| stream.entries.remove(id))
            .count()
    })
}

pub(super) fn trim(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let key = args.text()?;
    let trim = Trim::parse(args)?.ok_or(SYNTAX_ERROR)?;
    refuse_newer_options("XTRIM", args)?;
    args.end()?;
    remove(keys, &key, |stream| trim.apply(stream))
}

/// Applies `change` to a stream, and replies with the number of entries that it removed.
fn remove(keys: &mut Keyspace, key: &str, change: impl FnOnce(&mut Stream) -> usize) -> Outcome {
    let count = keys.stream(key)?.map_or(0, change);
    if count > 0 {
        keys.touch(key);
    }
    Ok(integer(count))
}
