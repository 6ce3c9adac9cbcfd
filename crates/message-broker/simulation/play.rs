//! How stories and the prompt steer a shop, its broker and the workers who pack its orders.

mod broker;
mod caption;
mod guarantees;
mod message;
mod node;
mod picture;
mod shop;
mod worker;

use stories::picture::{Picture, Viewpoint};
use stories::{Playable, Playground, Step, capitalised, letters};
use testbed::{Boot, Cluster, World, ms};

use guarantees::Parcels;
use message::{Message, ORDERS, Request};
pub(crate) use node::Node;

impl Playable for Node {
    const NODES: &str = "shop broker ann bob";
    const INTRODUCTION: &str = "The broker is your `MessageBroker`, and `wait` moves its clock. The shop publishes to the \
        topic `orders`, which has one partition, while the topic `returns` stays empty. The workers form one `AtLeastOnce` \
        group without dead letters. Try `do shop publish A`, `do ann join orders`, `do ann poll`, and then `settle`.";
    const LEGEND: &str = "Judge the broker. Its row shows the only partition of the topic `orders`, and the topic `returns` \
        stays empty. An order's name is its id. The workers form one `AtLeastOnce` group without dead letters. Deliveries \
        time out after 30 s and sessions after 45 s, and time passes only where a step says so. A worker who polls again \
        before the answer has arrived gets the same answer again.";
    const BACKGROUND: &str = "A shop publishes orders to a broker, which numbers them with offsets. The worker who owns the \
        partition polls for orders, and acknowledges each one after packing it, or sends a nack if it has failed. Orders \
        before the committed offset count as done.";
    const KINDS: &[&str] = &["publish", "join", "leave", "poll", "acknowledge", "nack"];
    const INPUTS: &[(&str, &str)] = &[
        ("publish ORDER", "the shop publishes an order with this id"),
        ("retry", "the shop publishes its latest order again"),
        ("join TOPIC", "a worker joins for `orders` or `returns`"),
        ("leave", "a worker leaves the group"),
        ("poll", "a worker asks for orders"),
        ("pack", "a worker packs and acknowledges its first order"),
        ("nack", "a worker reports that its last order has failed"),
    ];
    const NO_RESTART: Option<&str> = Some("no node has a disk; let another worker take over");
    const SENTENCES: &[(&str, &str)] = &[
        ("do @1 publish $2", "@1 publishes order $2."),
        ("do @1 retry", "@1 publishes its latest order again."),
        ("do @1 join $2", "@1 asks to join the group, for $2."),
        ("do @1 leave", "@1 asks to leave the group."),
        ("do @1 poll", "@1 polls the broker."),
        ("do @1 pack", "@1 turns to the next order."),
        ("do @1 nack", "@1 has trouble with an order."),
    ];
    const HARMS: &[(&str, &str)] = guarantees::HARMS;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        if !matches!(names, [shop, broker, _, ..] if shop == "shop" && broker == "broker") {
            return Err("expected the nodes `shop` and `broker`, and then the workers".to_owned());
        }
        let names = names.to_vec();
        let parcels = Parcels::default();
        Ok(Cluster::new(names.len() as u64, move |boot: Boot<()>| {
            Self::new(boot.id, &names, parcels.clone())
        }))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        for (name, check) in guarantees::CHECKS {
            world.invariant(name, move |world| {
                world.nodes().try_for_each(|(_, node)| match node {
                    Self::Broker(broker) => check(&broker.ledger),
                    _ => Ok(()),
                })
            });
        }
    }

    fn kind(message: &Message) -> &'static str {
        let (Message::Request(request) | Message::Response(request, _)) = message;
        match request {
            Request::Publish(_) => "publish",
            Request::Join(_) => "join",
            Request::Leave => "leave",
            Request::Poll(_) => "poll",
            Request::Acknowledge(_) => "acknowledge",
            Request::Nack(_) => "nack",
        }
    }

    fn input(&self, words: &[&str], _: &[String]) -> Result<Request, String> {
        match self {
            Self::Shop(shop) => shop.request(words),
            Self::Worker(worker) => worker.request(words),
            Self::Broker(_) => Err("only the shop and the workers take inputs".to_owned()),
        }
    }

    fn sample_inputs(unique: usize, _: &[String]) -> Vec<String> {
        let publish = format!("publish v{unique}");
        let inputs = [
            &publish,
            &publish,
            "retry",
            "join orders",
            "join orders",
            "leave",
            "poll",
            "poll",
            "pack",
            "pack",
            "nack",
        ];
        inputs.map(str::to_owned).into()
    }

    fn buttons(node: &str, _: &[String]) -> Vec<(&'static str, String)> {
        match node {
            "broker" => Vec::new(),
            "shop" => vec![
                ("Publish an order", "publish @".to_owned()),
                ("Publish it again", "retry".to_owned()),
            ],
            _ => vec![
                ("Join for orders", "join orders".to_owned()),
                ("Join for returns", "join returns".to_owned()),
                ("Leave the group", "leave".to_owned()),
                ("Poll", "poll".to_owned()),
                ("Pack the first order", "pack".to_owned()),
                ("Nack the last order", "nack".to_owned()),
            ],
        }
    }

    fn title(name: &str) -> String {
        match name {
            "shop" | "broker" => format!("the {name}"),
            _ => capitalised(name),
        }
    }

    fn playground() -> Playground {
        Playground::new(Self::NODES)
            .latency(ms(800))
            .pace(ms(2_500))
            .clients_every(ms(2_500))
            .turns(80)
    }

    fn client_inputs(&self, turn: usize, _: &[String]) -> Vec<String> {
        match self {
            // Orders arrive slowly enough for one worker to keep up.
            Self::Shop(_) if turn % 2 == 1 => {
                vec![format!("publish {}", letters(turn.div_ceil(2)))]
            }
            Self::Worker(worker) => vec![worker.next_input().to_owned()],
            _ => Vec::new(),
        }
    }

    fn stress_inputs(&self, turn: usize, names: &[String]) -> Vec<String> {
        match self {
            Self::Shop(_) => vec![format!("publish {}", letters(turn))],
            // Most mistakes show only when a worker is interrupted with orders in flight.
            Self::Worker(worker) if !worker.held.is_empty() => {
                let inputs: &[&str] = match worker.topic {
                    Some(ORDERS) => &["pack", "nack", "leave", "join returns"],
                    _ => &["nack"],
                };
                inputs.iter().map(ToString::to_string).collect()
            }
            _ => self.client_inputs(turn, names),
        }
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        match self {
            Self::Shop(shop) => shop.facts(),
            Self::Broker(broker) => broker.facts(),
            Self::Worker(worker) => worker.facts(),
        }
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::of(step);
    }

    fn picture(&self, _: Viewpoint<'_>) -> Picture {
        picture::of(self)
    }
}
