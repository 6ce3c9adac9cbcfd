//! `XGROUP` and `XINFO`.

use super::keyspace::{Keyspace, NO_GROUP};
use super::resp::{Args, NIL, Outcome, array, bulk, integer, lacks, map, ok};
use super::stream::{EntryId, Group, Interval, entry_reply, id_reply, parse_id};

const NO_KEY: &str = "ERR The XGROUP subcommand requires the key to exist";

/// Handles the subcommands of `XGROUP`.
pub(super) fn manage(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let action = args.keyword()?;
    if action == "HELP" {
        return Err(lacks("XGROUP HELP"));
    }

    let key = args.text()?;
    let name = args.text()?;
    let now = keys.now;
    if action == "CREATE" {
        return create(keys, &key, name, args);
    }

    let stream = keys.stream(&key)?.ok_or(NO_KEY)?;
    if action == "DESTROY" {
        return Ok(integer(u8::from(stream.groups.remove(&name).is_some())));
    }

    let group = stream.groups.get_mut(&name).ok_or(NO_GROUP)?;
    match action.as_str() {
        "SETID" => {
            group.last_delivered = parse_start(&args.text()?, stream.last_id)?;
            ok()
        }
        "CREATECONSUMER" => {
            let known = group.consumers.len();
            group.consumers.entry(args.text()?).or_insert(now);
            Ok(integer(group.consumers.len() - known))
        }
        "DELCONSUMER" => {
            let consumer = args.text()?;
            let count = group.pending_count(&consumer);
            group.pending.retain(|_, entry| entry.consumer != consumer);
            group.consumers.remove(&consumer);
            Ok(integer(count))
        }
        _ => Err(format!("ERR unknown subcommand '{action}'")),
    }
}

fn create(keys: &mut Keyspace, key: &str, name: String, args: &mut Args<'_>) -> Outcome {
    let start = args.text()?;
    // `MKSTREAM` may come before or after `ENTRIESREAD`.
    let makes_stream = args.accept("MKSTREAM");
    if args.accept("ENTRIESREAD") {
        args.number::<isize>()?;
    }
    let makes_stream = args.accept("MKSTREAM") || makes_stream;
    args.end()?;

    let last_id = match keys.stream(key)? {
        Some(stream) => stream.last_id,
        None if makes_stream => (0, 0),
        None => return Err(NO_KEY.into()),
    };
    let group = Group {
        last_delivered: parse_start(&start, last_id)?,
        ..Group::default()
    };

    let groups = &mut keys.stream_or_new(key)?.groups;
    if groups.contains_key(&name) {
        return Err("BUSYGROUP Consumer Group name already exists".into());
    }
    groups.insert(name, group);
    ok()
}

fn parse_start(word: &str, last_id: EntryId) -> Outcome<EntryId> {
    if word == "$" {
        Ok(last_id)
    } else {
        parse_id(word)
    }
}

/// Handles `XINFO`, omitting the fields about the real server's memory and statistics.
pub(super) fn describe(keys: &mut Keyspace, args: &mut Args<'_>) -> Outcome {
    let subject = args.keyword()?;
    let key = args.text()?;
    let now = keys.now;
    let stream = keys.stream(&key)?.ok_or("ERR no such key")?;
    let entries = &stream.entries;
    match subject.as_str() {
        "STREAM" if args.accept("FULL") => Err(lacks("XINFO STREAM FULL")),
        "STREAM" => {
            let entry =
                |id: Option<&EntryId>| id.map_or(NIL.into(), |&id| entry_reply(entries, id));
            Ok(map([
                ("length", integer(entries.len())),
                ("last-generated-id", id_reply(stream.last_id)),
                ("entries-added", integer(stream.added)),
                ("groups", integer(stream.groups.len())),
                ("first-entry", entry(entries.keys().next())),
                ("last-entry", entry(entries.keys().next_back())),
            ]))
        }
        "GROUPS" => Ok(array(stream.groups.iter().map(|(name, group)| {
            let unread = Interval::after(group.last_delivered).select(entries);
            map([
                ("name", bulk(name)),
                ("consumers", integer(group.consumers.len())),
                ("pending", integer(group.pending.len())),
                ("last-delivered-id", id_reply(group.last_delivered)),
                ("lag", integer(unread.count())),
            ])
        }))),
        "CONSUMERS" => {
            let group = stream.groups.get(&args.text()?).ok_or(NO_GROUP)?;
            Ok(array(group.consumers.iter().map(|(name, seen)| {
                map([
                    ("name", bulk(name)),
                    ("pending", integer(group.pending_count(name))),
                    ("idle", integer(now - seen)),
                ])
            })))
        }
        _ => Err(format!("ERR unknown subcommand '{subject}'")),
    }
}
