//! How stories and the prompt steer a lock service, a store and their clients.

mod caption;
mod client;
mod leases;
mod message;
mod node;
mod picture;
mod promises;
mod service;
mod store;

use stories::picture::{Picture, Viewpoint};
use stories::{Playable, Playground, Step, capitalised, lasting_cluster};
use testbed::{Cluster, World, ms};

use message::Message;
pub(crate) use node::Node;

impl Playable for Node {
    const NODES: &str = "service alice bob store";
    const INTRODUCTION: &str = "The service is your `LockService`, with one lock and leases of 30 s; `wait` moves its clock. \
        The store refuses a write if it has seen a greater token. A client's row shows what it was last told. \
        In a crash, only a client loses its state. Try `do alice acquire`, and then `settle`.";
    const LEGEND: &str = "Judge the service, a `LockService` with one lock and leases of 30 s. Time begins at 0, and passes only \
        where a step says so. The store refuses a write if it has seen a greater token. A client shows what it \
        was last told, and never looks at a clock. In a crash, only a client loses its state.";
    const KINDS: &[&str] = &["acquire", "renew", "release", "write"];
    const INPUTS: &[(&str, &str)] = &[
        ("acquire", "a client asks for the lock"),
        ("renew", "a client asks to extend its lease"),
        ("release", "a client gives the lock back"),
        ("write WORD", "a client writes to the store, with its token"),
    ];
    const SENTENCES: &[(&str, &str)] = &[
        ("do @1 acquire", "@1 asks for the lock."),
        ("do @1 renew", "@1 asks to renew the lease."),
        ("do @1 release", "@1 sends a request to release the lock."),
        (
            "do @1 write $2",
            "@1 sends $2 to the store, with the lock's token.",
        ),
    ];
    const HARMS: &[(&str, &str)] = caption::HARMS;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        if !names.iter().any(|name| name == "service") {
            return Err(
                "expected a node named `service`, clients, and optionally a `store`".to_owned(),
            );
        }
        let all = names.to_vec();
        Ok(lasting_cluster(names, move |name| Self::new(name, &all)))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        for guarantee in [promises::ONE_HOLDER, promises::LEASES_END, store::FENCING] {
            world.invariant(guarantee, move |world| {
                let mut violations = world.nodes().filter_map(|(_, node)| node.violation());
                violations
                    .find(|(name, _)| *name == guarantee)
                    .map_or(Ok(()), |(_, text)| Err(text.clone()))
            });
        }
    }

    fn kind(message: &Message) -> &'static str {
        match message {
            Message::Acquire | Message::Granted(..) | Message::Busy => "acquire",
            Message::Renew(_) | Message::Renewed(..) => "renew",
            Message::Release(_) | Message::Released(_) => "release",
            Message::Write(..) | Message::Written(_) => "write",
        }
    }

    fn input(&self, words: &[&str], names: &[String]) -> Result<Self::Input, String> {
        match self {
            Self::Client(client) => client.request(words, names),
            _ => Err("only a client takes inputs, as in `do alice acquire`".to_owned()),
        }
    }

    fn sample_inputs(unique: usize, _: &[String]) -> Vec<String> {
        [
            "acquire",
            "acquire",
            "renew",
            "release",
            &format!("write v{unique}"),
        ]
        .map(str::to_owned)
        .into()
    }

    fn buttons(node: &str, names: &[String]) -> Vec<(&'static str, String)> {
        if ["service", "store"].contains(&node) {
            return Vec::new();
        }
        let mut buttons = vec![
            ("Acquire the lock", "acquire".into()),
            ("Renew the lease", "renew".into()),
            ("Release the lock", "release".into()),
        ];
        if names.iter().any(|name| name == "store") {
            buttons.push(("Write to the store", "write v#".into()));
        }
        buttons
    }

    fn title(name: &str) -> String {
        if ["service", "store"].contains(&name) {
            return format!("the {name}");
        }
        capitalised(name)
    }

    fn playground() -> Playground {
        Playground::new(Self::NODES)
            .latency(ms(1_200))
            .pace(ms(2_500))
            .clients_every(ms(4_000))
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        match self {
            Self::Service(service) => vec![("grants", service.grants.to_string())],
            Self::Store(store) => store.facts(),
            Self::Client(client) => client.facts(),
        }
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::of(self, step);
    }

    fn picture(&self, at: Viewpoint<'_>) -> Picture {
        picture::of(self, at)
    }
}
