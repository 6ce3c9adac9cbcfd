//! A shop and its bank, as stories and the prompt steer them.

mod bank;
mod caption;
mod message;
mod picture;
mod shop;

use distributed_fundamentals::CallError;
use stories::picture::{Picture, Viewpoint};
use stories::{InstantMessage, Playable, Playground, Step};
use testbed::{Boot, Cluster, Effects, NodeId, Process, World, ms};

use bank::Bank;
use message::{BANK, Message, SHOP};
use shop::{Input, Order, Shop};

pub(crate) enum Node {
    Shop(Box<Shop>),
    Bank(Bank),
}

/// The timer that ends the shop's current try.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Try;

impl Node {
    /// Applies an event to the shop, sends the resulting requests, and updates the timer.
    fn step_shop(&mut self, fx: &mut Effects<Self>, event: impl FnOnce(&mut Shop)) {
        let Self::Shop(shop) = self else { return };
        event(shop);
        for request in shop.run() {
            fx.send(BANK, request);
        }
        if shop.is_calling() {
            fx.set_timer(Try, ms(1000));
        } else {
            fx.cancel_timer(&Try);
        }
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = Try;
    type Input = Input;
    type Durable = ();

    fn on_message(&mut self, _: NodeId, message: Message, fx: &mut Effects<Self>) {
        match message {
            Message::Charge { payment, request } => {
                if let Self::Bank(bank) = self {
                    fx.send(SHOP, Message::Paid(bank.handle(payment, &request)));
                }
            }
            Message::Paid(response) => self.step_shop(fx, |shop| shop.receive(response)),
        }
    }

    fn on_timer(&mut self, _: Try, fx: &mut Effects<Self>) {
        self.step_shop(fx, Shop::time_out);
    }

    fn on_input(&mut self, input: Input, fx: &mut Effects<Self>) {
        self.step_shop(fx, |shop| shop.handle(input));
    }
}

impl Playable for Node {
    const NODES: &str = "shop bank";
    const INTRODUCTION: &str = "The bank has your `Receiver`, and the shop your `Caller`, with \
        three tries for each call. `timeout shop` ends a try. Begin with `do shop send 7` and \
        `settle`, which need only the `Receiver`.";
    const LEGEND: &str = "The bank has a `Receiver`. `pay 10` starts a call of the shop's \
        `Caller`, with three tries and ample time and budget; the timer ends a try. `send 7` sends \
        a request with key 7 without the `Caller`. After `disconnect`, tries are refused until \
        `connect`. `responses` counts all responses that arrive.";
    const KINDS: &[&str] = &["charge"];
    const TIMERS: &[&str] = &["try"];
    const INPUTS: &[(&str, &str)] = &[
        ("send KEY", "send \"charge 10\" once, without the `Caller`"),
        ("pay EUROS", "the shop's `Caller` starts a call"),
        ("disconnect", "further tries of the `Caller` are refused"),
        ("connect", "its tries are sent again"),
    ];
    const NO_RESTART: Option<&str> =
        Some("the shop and the bank keep their keys in memory, so neither can restart safely");
    const SENTENCES: &[(&str, &str)] = &[
        (
            "do @1 send $2",
            "@1 sends a request with the key $2, to charge 10 euros.",
        ),
        ("do @1 pay $2", "@1 starts a call to charge $2 euros."),
        (
            "do @1 disconnect",
            "@1 loses its connection, so its further tries are refused.",
        ),
        ("do @1 connect", "@1 has its connection back."),
        (
            "timeout @1 try",
            "@1 stops waiting for the response to this try.",
        ),
    ];
    const HARMS: &[(&str, &str)] = caption::HARMS;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        if names != ["shop", "bank"] {
            return Err("expected the two nodes `shop bank`".to_owned());
        }
        Ok(Cluster::new(2, |boot: Boot<()>| match boot.id {
            SHOP => Self::Shop(Box::new(Shop::new())),
            _ => Self::Bank(Bank::default()),
        }))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        world.invariant(caption::ONCE, |world| {
            let Some(Self::Bank(bank)) = world.get(BANK) else {
                return Ok(());
            };
            match bank.double_charge() {
                Some(euros) => Err(format!("one payment of {euros} euros was charged twice")),
                None => Ok(()),
            }
        });
        world.invariant(caption::TRUTH, |world| {
            let (Some(Self::Shop(shop)), Some(Self::Bank(bank))) =
                (world.get(SHOP), world.get(BANK))
            else {
                return Ok(());
            };
            shop.orders
                .iter()
                .try_for_each(|order| check_outcome(order, bank))
        });
    }

    fn kind(_: &Message) -> &'static str {
        "charge"
    }

    fn message_text(message: &Message) -> String {
        message.describe(message::short_key)
    }

    fn input(&self, words: &[&str], _: &[String]) -> Result<Input, String> {
        match self {
            Self::Shop(shop) => shop.parse(words),
            Self::Bank(_) => Err("the bank only responds; give this input to the shop".to_owned()),
        }
    }

    fn sample_inputs(_: usize, _: &[String]) -> Vec<String> {
        ["send 7", "pay 10", "pay 90", "disconnect", "connect"]
            .map(str::to_owned)
            .into()
    }

    fn buttons(node: &str, _: &[String]) -> Vec<(&'static str, String)> {
        if node != "shop" {
            return Vec::new();
        }
        vec![
            ("Pay 10 euros", "pay 10".into()),
            ("Pay 90 euros", "pay 90".into()),
            ("Send a request with key 7", "send 7".into()),
            ("Disconnect", "disconnect".into()),
            ("Connect", "connect".into()),
        ]
    }

    fn title(name: &str) -> String {
        format!("the {name}")
    }

    fn playground() -> Playground {
        Playground::new(Self::NODES)
            .latency(ms(250))
            .pace(ms(400))
            .clients_every(ms(1_200))
            .turns(8)
    }

    fn client_inputs(&self, turn: usize, _: &[String]) -> Vec<String> {
        vec![format!("pay {}", 10 * turn)]
    }

    fn stress_inputs(&self, _: usize, _: &[String]) -> Vec<String> {
        ["pay 10", "pay 90", "disconnect", "connect"]
            .map(str::to_owned)
            .into()
    }

    fn take_instant_messages(&self) -> Vec<InstantMessage> {
        match self {
            Self::Shop(shop) => shop.take_refused_tries(),
            Self::Bank(_) => Vec::new(),
        }
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        match self {
            Self::Shop(shop) => shop.facts(),
            Self::Bank(bank) => bank.facts(),
        }
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::of(self, step);
    }

    fn picture(&self, _: Viewpoint<'_>) -> Picture {
        picture::of(self)
    }
}

fn check_outcome(order: &Order, bank: &Bank) -> Result<(), String> {
    let euros = order.euros;
    match (order.outcome, bank.has_charged(order.payment)) {
        (Some(Ok(())), false) => Err(format!(
            "an order of {euros} euros counts as paid, but the bank has not charged it"
        )),
        (Some(Err(CallError::NotDone)), true) => Err(format!(
            "the call returned `NotDone`, but the bank has charged its {euros} euros"
        )),
        _ => Ok(()),
    }
}
