//! Redis: connections with their blocking reads and transactions.

mod commands;
mod entries;
mod groups;
mod keyspace;
mod pending;
mod read;
mod resp;
mod stream;
mod strings;

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use crate::server::{ClientId, MockBroker, Outbox, Protocol};
use keyspace::Keyspace;
use read::Read;
use resp::{
    Args, Command, NIL, NIL_ARRAY, Outcome, Reply, array, bulk, encode, integer, lacks, ok, parse,
};

#[derive(Default)]
struct Transaction {
    queued: Vec<Command>,
    /// A command was refused instead of queued, so `EXEC` fails.
    is_aborted: bool,
}

#[derive(Default)]
struct Session {
    name: Option<String>,
    /// The read that is waiting for entries, and when it started.
    blocked: Option<(Read, Instant)>,
    /// The watched keys, each with its change count at the time of `WATCH`.
    watched: Vec<(String, u64)>,
    transaction: Option<Transaction>,
}

/// A command that a test has asked to delay.
struct HeldCommand {
    name: &'static str,
    /// The first client that has sent the command. Other clients are not delayed.
    sender: Option<ClientId>,
}

/// A Redis server with strings and streams, but no scripts. Every write survives a crash.
#[derive(Default)]
pub struct Redis {
    keyspace: Keyspace,
    sessions: BTreeMap<ClientId, Session>,
    held: Option<HeldCommand>,
}

impl MockBroker<Redis> {
    /// Advances the clock that determines entry ids, idle times and key expiry. Nothing else moves
    /// this clock.
    pub fn advance(&self, time: Duration) {
        self.with(|redis| redis.keyspace.advance(time.as_millis() as usize));
    }

    /// Delays the next command with this name until [`release`](Self::release) is called.
    pub fn hold(&self, command: &'static str) {
        let held = HeldCommand {
            name: command,
            sender: None,
        };
        self.with(|redis| redis.held = Some(held));
    }

    /// Whether the command of [`hold`](Self::hold) has arrived.
    #[must_use]
    pub fn is_holding(&self) -> bool {
        self.with(|redis| {
            redis
                .held
                .as_ref()
                .is_some_and(|held| held.sender.is_some())
        })
    }

    /// Lets the command that [`hold`](Self::hold) has delayed proceed.
    pub fn release(&self) {
        self.with(|redis| redis.held = None);
    }

    /// How many entries of `stream` are delivered and not acknowledged, in all groups.
    #[must_use]
    pub fn pending(&self, stream: &str) -> usize {
        self.with(|redis| {
            let Ok(Some(stream)) = redis.keyspace.stream(stream) else {
                return 0;
            };
            stream
                .groups
                .values()
                .map(|group| group.pending.len())
                .sum()
        })
    }

    /// Returns the `payload` field of each entry in `stream`, or its first field if it has none.
    #[must_use]
    pub fn values(&self, stream: &str) -> Vec<String> {
        let value = |fields: &Vec<Vec<u8>>| {
            let payload = fields.chunks(2).find(|field| field[0] == b"payload");
            String::from_utf8_lossy(&payload.unwrap_or(fields)[1]).into()
        };
        self.with(|redis| {
            let Ok(Some(stream)) = redis.keyspace.stream(stream) else {
                return Vec::new();
            };
            stream.entries.values().map(value).collect()
        })
    }

    /// Appends an entry that, in every group, has been pending for `idle` with the consumer
    /// `other`.
    ///
    /// # Panics
    ///
    /// If the stream does not exist, or the clock has not been advanced by `idle` yet.
    pub fn add_pending(&self, stream: &str, field: &str, value: &str, idle: Duration) {
        self.with(|redis| {
            let delivered_at = redis
                .keyspace
                .now
                .checked_sub(idle.as_millis() as usize)
                .expect("a clock past `idle`");
            let stream = redis.keyspace.stream(stream).ok().flatten();
            let stream = stream.expect("a stream that exists");

            let id = stream.next_id(delivered_at);
            stream.append(id, vec![field.into(), value.into()]);
            for group in stream.groups.values_mut() {
                group.last_delivered = id;
                group.assign(id, "other", delivered_at).deliveries += 1;
            }
        });
    }

    /// Stores a string, so that `key` cannot be a stream.
    pub fn set(&self, key: &str, value: &str) {
        self.with(|redis| redis.keyspace.set(key, value.into(), None));
    }
}

impl Session {
    /// Runs a command and returns its reply, or `None` while it is blocked.
    fn run(
        &mut self,
        client: ClientId,
        command: &Command,
        keys: &mut Keyspace,
    ) -> Outcome<Option<Reply>> {
        let (name, mut args) = Args::split(command);
        let handler = commands::find(&name, command.len());

        if let Some(transaction) = &mut self.transaction
            && !matches!(name.as_str(), "MULTI" | "EXEC" | "DISCARD" | "WATCH")
        {
            if let Err(error) = handler {
                transaction.is_aborted = true;
                return Err(error);
            }
            transaction.queued.push(command.clone());
            return Ok(Some(b"+QUEUED\r\n".into()));
        }

        if matches!(name.as_str(), "XREAD" | "XREADGROUP") {
            return self.read(&name, &mut args, keys);
        }
        let reply = match handler? {
            Some(handler) => handler(keys, &mut args)?,
            None => self.run_session_command(client, &name, &mut args, keys)?,
        };
        Ok(Some(reply))
    }

    fn read(
        &mut self,
        name: &str,
        args: &mut Args<'_>,
        keys: &mut Keyspace,
    ) -> Outcome<Option<Reply>> {
        let (read, since) = match self.blocked.take() {
            Some(blocked) => blocked,
            None => (
                Read::parse(name == "XREADGROUP", args, keys)?,
                Instant::now(),
            ),
        };
        let reply = read.run(keys)?;
        if reply == NIL_ARRAY && since.elapsed() < read.block {
            self.blocked = Some((read, since));
            return Ok(None);
        }
        Ok(Some(reply))
    }

    /// Runs a command that reads or changes the state of the connection.
    fn run_session_command(
        &mut self,
        client: ClientId,
        name: &str,
        args: &mut Args<'_>,
        keys: &mut Keyspace,
    ) -> Outcome {
        match (name, self.transaction.is_some()) {
            ("MULTI" | "WATCH", true) => {
                return Err(format!("ERR {name} inside MULTI is not allowed"));
            }
            ("EXEC" | "DISCARD", false) => return Err(format!("ERR {name} without MULTI")),
            ("MULTI", _) => self.transaction = Some(Transaction::default()),
            ("EXEC", _) => return self.execute(client, keys),
            ("WATCH", _) => {
                for key in args.texts() {
                    self.watched.push((key.clone(), keys.changes(&key)));
                }
            }
            ("DISCARD" | "UNWATCH", _) => {
                self.watched.clear();
                self.transaction = None;
            }
            // The only remaining command is `CLIENT`.
            _ => match args.keyword()?.as_str() {
                "ID" => return Ok(integer(client)),
                "GETNAME" => return Ok(self.name.as_ref().map_or(NIL.into(), bulk)),
                "SETNAME" => self.name = Some(args.text()?),
                "SETINFO" | "NO-EVICT" | "NO-TOUCH" => {}
                other => return Err(lacks(&format!("{name} {other}"))),
            },
        }
        ok()
    }

    fn execute(&mut self, client: ClientId, keys: &mut Keyspace) -> Outcome {
        let transaction = self.transaction.take().unwrap_or_default();
        let watched = std::mem::take(&mut self.watched);
        if transaction.is_aborted {
            return Err("EXECABORT Transaction discarded because of previous errors.".into());
        }
        if watched
            .iter()
            .any(|(key, changes)| keys.changes(key) != *changes)
        {
            return Ok(NIL_ARRAY.into());
        }

        Ok(array(transaction.queued.iter().map(|command| {
            let reply = self.run(client, command, keys);
            // Reads never block inside a transaction.
            self.blocked = None;
            encode(reply.map(|reply| reply.unwrap_or(NIL_ARRAY.into())))
        })))
    }
}

impl Protocol for Redis {
    const SCHEME: &'static str = "redis";

    fn handle(&mut self, client: ClientId, input: &[u8], out: &Outbox) -> Option<usize> {
        let (command, length) = parse(input)?;

        // A held command stays in the input, so the server offers it again later.
        let (name, _) = Args::split(&command);
        if let Some(held) = &mut self.held
            && name.eq_ignore_ascii_case(held.name)
            && *held.sender.get_or_insert(client) == client
        {
            return None;
        }

        let session = self.sessions.entry(client).or_default();
        let reply = session.run(client, &command, &mut self.keyspace);
        out.send(client, encode(reply.transpose()?));
        Some(length)
    }

    fn disconnected(&mut self, client: ClientId) {
        self.sessions.remove(&client);
    }
}
