//! The commands that acknowledge, list and claim pending entries.

use super::keyspace::Keyspace;
use super::resp::{Args, NIL, NIL_ARRAY, Outcome, Reply, SYNTAX_ERROR, array, bulk, integer};
use super::stream::{
    Entries, EntryId, Group, Interval, entry_reply, id_reply, parse_id, parse_ids,
};

/// `XAUTOCLAIM` looks at this many pending entries for each one that it may return.
const SCAN_FACTOR: usize = 10;

/// Handles `XACK`.
pub(super) fn acknowledge(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let key = args.text()?;
    let name = args.text()?;
    let Some(group) = keys
        .stream(&key)?
        .and_then(|stream| stream.groups.get_mut(&name))
    else {
        return Ok(integer(0));
    };

    let mut acknowledged = 0;
    for id in parse_ids(&args.texts())? {
        if group.pending.remove(&id).is_some() {
            acknowledged += 1;
        }
    }
    Ok(integer(acknowledged))
}

/// Handles `XPENDING`, which lists the entries in a range, or gives a summary if there is no range.
pub(super) fn list(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let key = args.text()?;
    let name = args.text()?;
    let now = keys.now;
    if args.remaining().is_empty() {
        let (group, _) = keys.group(&key, &name)?;
        return Ok(summary(group));
    }

    let min_idle = if args.accept("IDLE") {
        args.number()?
    } else {
        0
    };
    let interval = Interval::parse(&args.text()?, &args.text()?)?;
    let count = args.number::<isize>()?.max(0).unsigned_abs();
    let consumer = args.text().ok();
    args.end()?;

    let (group, _) = keys.group(&key, &name)?;
    let rows = interval
        .select(&group.pending)
        .filter(|(_, entry)| entry.idle(now) >= min_idle)
        .filter(|(_, entry)| consumer.as_ref().is_none_or(|name| *name == entry.consumer))
        .take(count)
        .map(|(id, entry)| {
            array([
                id_reply(id),
                bulk(&entry.consumer),
                integer(entry.idle(now)),
                integer(entry.deliveries),
            ])
        });
    Ok(array(rows))
}

fn summary(group: &Group) -> Reply {
    let ids = || group.pending.keys().copied();
    let (Some(first), Some(last)) = (ids().next(), ids().next_back()) else {
        return array([integer(0), NIL.into(), NIL.into(), NIL_ARRAY.into()]);
    };
    let rows = group
        .consumers
        .keys()
        .map(|name| (name, group.pending_count(name)))
        .filter(|&(_, count)| count > 0)
        .map(|(name, count)| array([bulk(name), bulk(count.to_string())]));
    array([
        integer(ids().len()),
        id_reply(first),
        id_reply(last),
        array(rows),
    ])
}

/// Handles `XCLAIM`.
pub(super) fn claim(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let key = args.text()?;
    let name = args.text()?;
    let consumer = args.text()?;
    let now = keys.now;
    let (group, entries) = keys.group(&key, &name)?;
    let min_idle: usize = args.number()?;

    // The options begin at the first argument that is not an id.
    let mut ids = Vec::new();
    while let Ok(id) = args.peek().and_then(|word| parse_id(&word)) {
        args.bytes()?;
        ids.push(id);
    }

    let mut delivered_at = now;
    let mut deliveries = None;
    let mut force = false;
    let mut just_id = false;
    while let Ok(option) = args.keyword() {
        match option.as_str() {
            "IDLE" => delivered_at = now.wrapping_sub(args.number()?),
            "TIME" => delivered_at = now.min(args.number()?),
            "RETRYCOUNT" => deliveries = Some(args.number()?),
            "FORCE" => force = true,
            "JUSTID" => just_id = true,
            "LASTID" => group.last_delivered = group.last_delivered.max(parse_id(&args.text()?)?),
            _ => return Err(format!("ERR Unrecognized XCLAIM option '{option}'")),
        }
    }

    group.consumers.insert(consumer.clone(), now);
    let mut claimed = Vec::new();
    for id in ids {
        if !entries.contains_key(&id) {
            group.pending.remove(&id);
            continue;
        }
        let earlier_deliveries = match group.pending.get(&id) {
            Some(entry) if entry.idle(now) >= min_idle => entry.deliveries,
            None if force => 1,
            _ => continue,
        };
        let entry = group.assign(id, &consumer, delivered_at);
        // A claim with `JUSTID` does not count as a delivery.
        entry.deliveries = deliveries.unwrap_or(earlier_deliveries + usize::from(!just_id));
        claimed.push(claimed_reply(entries, id, just_id));
    }
    Ok(array(claimed))
}

/// Handles `XAUTOCLAIM`.
pub(super) fn claim_idle(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let key = args.text()?;
    let name = args.text()?;
    let consumer = args.text()?;
    let now = keys.now;
    let min_idle = args.number::<usize>()?;
    let interval = Interval::parse(&args.text()?, "+")?;

    let mut count = 100_usize;
    let mut just_id = false;
    while let Ok(option) = args.keyword() {
        match option.as_str() {
            "COUNT" => count = args.number()?,
            "JUSTID" => just_id = true,
            _ => return Err(SYNTAX_ERROR.into()),
        }
    }
    if count == 0 {
        return Err("ERR COUNT must be > 0".into());
    }

    let (group, entries) = keys.group(&key, &name)?;
    group.consumers.insert(consumer.clone(), now);

    // Scan for idle and deleted entries. The cursor is where the client's next call should start.
    let (due, cursor) = {
        let mut rest = interval.select(&group.pending);
        let due: Vec<EntryId> = rest
            .by_ref()
            .take(count.saturating_mul(SCAN_FACTOR))
            .filter(|(id, entry)| entry.idle(now) >= min_idle || !entries.contains_key(id))
            .take(count)
            .map(|(id, _)| id)
            .collect();
        let cursor = rest.next().map_or((0, 0), |(id, _)| id);
        (due, cursor)
    };

    let mut claimed = Vec::new();
    let mut deleted = Vec::new();
    for id in due {
        if entries.contains_key(&id) {
            group.assign(id, &consumer, now).deliveries += usize::from(!just_id);
            claimed.push(claimed_reply(entries, id, just_id));
        } else {
            group.pending.remove(&id);
            deleted.push(id_reply(id));
        }
    }
    Ok(array([id_reply(cursor), array(claimed), array(deleted)]))
}

fn claimed_reply(entries: &Entries, id: EntryId, just_id: bool) -> Reply {
    if just_id {
        id_reply(id)
    } else {
        entry_reply(entries, id)
    }
}
