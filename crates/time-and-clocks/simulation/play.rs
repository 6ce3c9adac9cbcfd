//! How stories and the prompt steer servers that measure the time and share a customer's address.

mod address;
mod caption;
mod machine;
mod picture;
mod reading;
mod server;

use stories::picture::{Picture, Viewpoint};
use stories::{InstantMessage, Playable, Playground, Step, lasting_cluster};
use testbed::{Cluster, World, ms};

use address::{Address, Write};
use machine::TIME_SERVERS;
use server::Input;
pub(crate) use server::Server;

/// A day, in milliseconds.
const MAX_SKEW: i64 = 86_400_000;

impl Playable for Server {
    const NODES: &str = "Lima Oslo Pune";
    const INTRODUCTION: &str = "Each node is a server whose clock gains 10 ppm. It stamps writes \
        of an address with your `HybridClock`, which allows 500 ms ahead, and the greatest \
        timestamp wins. Your `NTPClient` asks the time servers A and B, which are right, and C, \
        which is 5 s ahead; they reply at once. Times are in milliseconds, as of the node's last \
        event. A crash loses nothing. Try `do Lima write Elm` and `settle`, or `do Lima sync`.";
    const LEGEND: &str = "Times are in milliseconds, as of the node's last event. The true time \
        starts at 1000, and each `wall` clock gains 10 ppm. `skew 300` sets it 300 ahead of the \
        true time, and starts a new `NTPClient`. `write` stamps an address with a `HybridClock` \
        whose `max_ahead` is 500; `stamp` is its last timestamp, and the greatest one wins. `sync` \
        asks the time servers A and B, which are right, and C, which is 5000 ahead. They reply \
        without delay, or only those that are named do. `sync` and `read` show the client's \
        `bounds` beside the `true` time.";
    const KINDS: &[&str] = &["write"];
    const INPUTS: &[(&str, &str)] = &[
        ("write WORD", "a customer replaces her address"),
        ("skew MS", "set the wall clock ahead; behind if negative"),
        (
            "sync [A] [B] [C]",
            "ask the time servers; these reply, or all",
        ),
        ("read", "read the bounds of the time"),
    ];
    const SENTENCES: &[(&str, &str)] = &[
        (
            "do @1 write $2",
            "A customer changes her address to $2 at @1.",
        ),
        (
            "do @1 skew $2",
            "The wall clock of @1 is set to the true time plus $2 ms.",
        ),
        (
            "do @1 sync",
            "@1 asks the time servers, and all of them reply.",
        ),
        (
            "do @1 sync $*",
            "@1 asks the time servers, and hears only from $*.",
        ),
        ("do @1 read", "@1 reads the bounds of the time."),
    ];
    const HARMS: &[(&str, &str)] = caption::HARMS;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        Ok(lasting_cluster(names, Self::new))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        world.invariant(caption::BOUNDS, |world| {
            for (_, server) in world.nodes() {
                if let Some(reading) = &server.reading {
                    reading.check(&server.name)?;
                }
            }
            Ok(())
        });
        world.invariant(caption::ORDER, |world| {
            addresses(world).try_for_each(Address::check_order)
        });
        world.invariant(caption::LEAD, |world| {
            addresses(world).try_for_each(Address::check_lead)
        });
    }

    fn kind(_: &Write) -> &'static str {
        "write"
    }

    fn input(&self, words: &[&str], _: &[String]) -> Result<Input, String> {
        match *words {
            ["write", word] => Ok(Input::Write(word.to_owned())),
            ["skew", ms] => match ms.parse() {
                Ok(ms) if (-MAX_SKEW..=MAX_SKEW).contains(&ms) => Ok(Input::Skew(ms)),
                _ => Err(format!(
                    "expected milliseconds from -{MAX_SKEW} to {MAX_SKEW}, found `{ms}`"
                )),
            },
            ["sync"] => Ok(Input::Sync(TIME_SERVERS.map(str::to_owned).into())),
            ["sync", ref replying @ ..] => {
                if let Some(name) = replying.iter().find(|it| !TIME_SERVERS.contains(it)) {
                    return Err(format!("expected A, B or C, found `{name}`"));
                }
                // Otherwise C might not be a minority of the servers that have ever replied.
                self.require_client()?;
                let replying = replying.iter().map(|&name| name.to_owned());
                Ok(Input::Sync(replying.collect()))
            }
            ["read"] => self.require_client().map(|()| Input::Read),
            _ => Err("expected `write WORD`, `skew MS`, `sync` or `read`".to_owned()),
        }
    }

    fn sample_inputs(unique: usize, _: &[String]) -> Vec<String> {
        let fixed = ["skew 300", "skew 3600000", "sync", "sync C", "read"].map(str::to_owned);
        let write = format!("write Elm{unique}");
        [write].into_iter().chain(fixed).collect()
    }

    fn buttons(_: &str, _: &[String]) -> Vec<(&'static str, String)> {
        vec![
            ("Write a new address", "write Elm#".into()),
            (
                "Set the clock ahead",
                "skew {milliseconds=0|300|3600000}".into(),
            ),
            ("Ask all time servers", "sync".into()),
            (
                "Ask, and hear only some",
                format!("sync [servers={}]", TIME_SERVERS.join("|")),
            ),
            ("Read the bounds", "read".into()),
        ]
    }

    fn playground() -> Playground {
        Playground::new(Self::NODES)
            .clients_every(ms(300))
            .time_jumps(ms(600_000))
    }

    fn client_inputs(&self, turn: usize, _: &[String]) -> Vec<String> {
        let skew = format!("skew {}", ["-200", "300", "0"][turn % 3]);
        let others = ["sync", "sync", "read"].map(str::to_owned);
        [format!("write Elm{turn}"), skew]
            .into_iter()
            .chain(others)
            .collect()
    }

    fn stress_inputs(&self, turn: usize, names: &[String]) -> Vec<String> {
        Self::sample_inputs(turn, names)
    }

    fn take_instant_messages(&self) -> Vec<InstantMessage> {
        self.machine.take_messages()
    }

    fn outsiders(names: &[String]) -> Vec<(&'static str, &'static str)> {
        // Stories with several servers are about the hybrid clock, which asks no time server.
        match names {
            [_] => TIME_SERVERS.map(|name| (name, "time server")).into(),
            _ => Vec::new(),
        }
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        let mut facts = vec![("wall", self.machine.wall_ms().to_string())];
        facts.extend(self.reading.iter().flat_map(reading::Reading::facts));
        match &self.address {
            Some(address) => facts.extend(address.facts()),
            // Servers that have not seen a write yet share the table's heading with those that
            // have.
            None if self.reading.is_none() => {
                facts.extend(["stamp", "address"].map(|name| (name, "-".to_owned())));
            }
            None => {}
        }
        facts
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::of(self, step);
    }

    fn picture(&self, at: Viewpoint<'_>) -> Picture {
        picture::of(self, at)
    }
}

fn addresses(world: &World<Server>) -> impl Iterator<Item = &Address> {
    world
        .nodes()
        .filter_map(|(_, server)| server.address.as_ref())
}
