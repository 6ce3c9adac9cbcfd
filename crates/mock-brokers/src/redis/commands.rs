//! The table of commands.

use super::keyspace::Keyspace;
use super::resp::{Args, Outcome, array, bulk, lacks, ok};
use super::{entries, groups, pending, strings};

pub(super) type Handler = fn(&mut Keyspace, &mut Args<'_>) -> Outcome;

const MANY: usize = usize::MAX;

/// Looks up a command's handler, and checks its length in `words`. Returns `None` for commands that
/// the session handles itself.
pub(super) fn find(name: &str, words: usize) -> Outcome<Option<Handler>> {
    let (length, handler): (_, Option<Handler>) = match name {
        "MULTI" | "EXEC" | "DISCARD" | "UNWATCH" => (1..=1, None),
        "WATCH" | "CLIENT" => (2..=MANY, None),
        "XREAD" => (4..=MANY, None),
        "XREADGROUP" => (7..=MANY, None),
        "PING" => (1..=2, Some(ping)),
        "ECHO" => (2..=2, Some(ping)),
        "SELECT" => (2..=2, Some(select)),
        "TIME" => (1..=1, Some(time)),
        "DEL" | "UNLINK" => (2..=MANY, Some(strings::delete)),
        "EXISTS" => (2..=MANY, Some(strings::exists)),
        "TYPE" => (2..=2, Some(strings::kind)),
        "EXPIRE" => (3..=MANY, Some(strings::expire::<1000>)),
        "PEXPIRE" => (3..=MANY, Some(strings::expire::<1>)),
        "TTL" => (2..=2, Some(strings::time_to_live::<1000>)),
        "PTTL" => (2..=2, Some(strings::time_to_live::<1>)),
        "GET" => (2..=2, Some(strings::get)),
        "GETDEL" => (2..=2, Some(strings::get_and_delete)),
        "SET" => (3..=MANY, Some(strings::set)),
        "SETNX" => (3..=3, Some(strings::set_if_absent)),
        "SETEX" => (4..=4, Some(strings::set_expiring::<1000>)),
        "PSETEX" => (4..=4, Some(strings::set_expiring::<1>)),
        "INCR" => (2..=2, Some(strings::add::<1>)),
        "INCRBY" => (3..=3, Some(strings::add::<1>)),
        "DECR" => (2..=2, Some(strings::add::<-1>)),
        "DECRBY" => (3..=3, Some(strings::add::<-1>)),
        "XADD" => (5..=MANY, Some(entries::add)),
        "XLEN" => (2..=2, Some(entries::length)),
        "XRANGE" => (4..=MANY, Some(entries::range::<false>)),
        "XREVRANGE" => (4..=MANY, Some(entries::range::<true>)),
        "XDEL" => (3..=MANY, Some(entries::delete)),
        "XTRIM" => (4..=MANY, Some(entries::trim)),
        "XGROUP" => (2..=MANY, Some(groups::manage)),
        "XINFO" => (2..=MANY, Some(groups::describe)),
        "XACK" => (4..=MANY, Some(pending::acknowledge)),
        "XPENDING" => (3..=MANY, Some(pending::list)),
        "XCLAIM" => (6..=MANY, Some(pending::claim)),
        "XAUTOCLAIM" => (6..=MANY, Some(pending::claim_idle)),
        _ => return Err(lacks(name)),
    };
    if !length.contains(&words) {
        let name = name.to_lowercase();
        return Err(format!(
            "ERR wrong number of arguments for '{name}' command"
        ));
    }
    Ok(handler)
}

fn ping(_: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    Ok(args.bytes().map_or(b"+PONG\r\n".into(), bulk))
}

fn select(_: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    match args.number::<usize>()? {
        0 => ok(),
        other => Err(lacks(&format!("SELECT {other}"))),
    }
}

fn time(keys: &mut Keyspace, _: &mut Args<'_>) -> Outcome {
    let seconds = keys.now / 1000;
    let micros = (keys.now % 1000) * 1000;
    Ok(array([bulk(seconds.to_string()), bulk(micros.to_string())]))
}
