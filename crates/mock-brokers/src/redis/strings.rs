//! The commands for strings, and for keys of any type. `UNIT` is 1000 for commands that count in
//! seconds, and 1 for those that count in milliseconds.

use super::keyspace::{Keyspace, Value};
use super::resp::{Args, NIL, Outcome, SYNTAX_ERROR, bulk, integer, lacks, number, ok};

pub(super) fn delete(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let mut deleted = 0;
    for key in args.texts() {
        if keys.delete(&key) {
            deleted += 1;
        }
    }
    Ok(integer(deleted))
}

pub(super) fn exists(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let names = args.texts();
    let existing = names.iter().filter(|key| keys.values.contains_key(*key));
    Ok(integer(existing.count()))
}

pub(super) fn kind(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let kind = match keys.values.get(&args.text()?) {
        Some(Value::String(_)) => "string",
        Some(Value::Stream(_)) => "stream",
        None => "none",
    };
    Ok(format!("+{kind}\r\n").into())
}

pub(super) fn expire<const UNIT: usize>(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let key = args.text()?;
    let time = args.number::<isize>()?;
    if let Ok(option) = args.keyword() {
        return Err(lacks(&format!("EXPIRE {option}")));
    }
    let exists = keys.values.contains_key(&key);
    if time <= 0 {
        keys.delete(&key);
    } else if exists {
        keys.touch(&key);
        let deadline = deadline_after(keys, time.unsigned_abs(), UNIT)?;
        keys.deadlines.insert(key, deadline);
    }
    Ok(integer(u8::from(exists)))
}

pub(super) fn time_to_live<const UNIT: usize>(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let key = args.text()?;
    Ok(match keys.deadlines.get(&key) {
        Some(deadline) => integer((deadline - keys.now + UNIT / 2) / UNIT),
        None if keys.values.contains_key(&key) => integer(-1),
        None => integer(-2),
    })
}

pub(super) fn get(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    Ok(keys.string(&args.text()?)?.map_or(NIL.into(), bulk))
}

pub(super) fn get_and_delete(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let key = args.text()?;
    let reply = keys.string(&key)?.map_or(NIL.into(), bulk);
    keys.delete(&key);
    Ok(reply)
}

pub(super) fn set(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let key = args.text()?;
    let value = args.bytes()?;

    let mut must_exist = None;
    let mut old = None;
    let mut deadline = None;
    while let Ok(option) = args.keyword() {
        match option.as_str() {
            "NX" | "XX" if must_exist.is_none() => must_exist = Some(option == "XX"),
            "GET" => old = Some(keys.string(&key)?.map_or(NIL.into(), bulk)),
            "EX" => deadline = Some(deadline_after(keys, args.number()?, 1000)?),
            "PX" => deadline = Some(deadline_after(keys, args.number()?, 1)?),
            "KEEPTTL" => deadline = keys.deadlines.get(&key).copied(),
            "EXAT" | "PXAT" | "IFEQ" | "IFNE" | "IFDEQ" | "IFDNE" => {
                return Err(lacks(&format!("SET {option}")));
            }
            _ => return Err(SYNTAX_ERROR.into()),
        }
    }

    if must_exist.is_some_and(|wanted| wanted != keys.values.contains_key(&key)) {
        return Ok(old.unwrap_or(NIL.into()));
    }
    keys.set(&key, value.into(), deadline);
    match old {
        Some(old) => Ok(old),
        None => ok(),
    }
}

pub(super) fn set_if_absent(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let key = args.text()?;
    let value = args.bytes()?;
    let is_absent = !keys.values.contains_key(&key);
    if is_absent {
        keys.set(&key, value.into(), None);
    }
    Ok(integer(u8::from(is_absent)))
}

pub(super) fn set_expiring<const UNIT: usize>(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let key = args.text()?;
    let deadline = deadline_after(keys, args.number()?, UNIT)?;
    keys.set(&key, args.bytes()?.into(), Some(deadline));
    ok()
}

/// Handles `INCR` and `INCRBY` if `SIGN` is 1, and `DECR` and `DECRBY` if it is -1.
pub(super) fn add<const SIGN: i64>(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let key = args.text()?;
    let step: i64 = if args.remaining().is_empty() {
        1
    } else {
        args.number()?
    };

    let stored = keys.string(&key)?.unwrap_or(b"0");
    let old: i64 = number(&String::from_utf8_lossy(stored))?;
    let new = step
        .checked_mul(SIGN)
        .and_then(|step| old.checked_add(step))
        .ok_or("ERR increment or decrement would overflow")?;

    let deadline = keys.deadlines.get(&key).copied();
    keys.set(&key, new.to_string().into(), deadline);
    Ok(integer(new))
}

fn deadline_after(keys: &Keyspace, time: usize, unit: usize) -> Outcome<usize> {
    time.checked_mul(unit)
        .filter(|&millis| millis > 0)
        .and_then(|millis| keys.now.checked_add(millis))
        .ok_or_else(|| "ERR invalid expire time".into())
}
