//! A protocol to play with: the first node pays, and retries until the second confirms.

use testbed::{Boot, Cluster, Effects, Network, NodeId, Process, World, ms};

use crate::{Playable, Scenario, list};

#[derive(Debug, Clone)]
pub(crate) enum Wire {
    Charge(String),
    Paid,
    Echo,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Retry(String);

/// A shop or a bank. Only a correct bank remembers what it has charged. The graded variant has a
/// simulation, in which the item's name is `tea` repeated `TEAS` times.
pub(crate) struct Bank<const CORRECT: bool, const GRADED: bool = false, const TEAS: usize = 1> {
    charged: Vec<String>,
    receipts: u32,
    clock_ms: u128,
}

impl<const CORRECT: bool, const GRADED: bool, const TEAS: usize> Process
    for Bank<CORRECT, GRADED, TEAS>
{
    type Message = Wire;
    type Timer = Retry;
    type Input = String;
    type Durable = Vec<String>;

    fn on_input(&mut self, item: String, fx: &mut Effects<Self>) {
        self.clock_ms = fx.now().as_millis() - 1_000_000;
        match item.as_str() {
            "nothing" => panic!("the basket is empty"),
            "flood" => {
                (0..10_000).for_each(|number| println!("print {number}"));
                eprintln!("{}", "e".repeat(100_000));
            }
            "wide" => print!("{}", "w".repeat(100_000)),
            "huge" => fx.send(2, Wire::Charge("h".repeat(100_000))),
            "novel" => panic!("{}the end", "a line\n".repeat(10_000)),
            "echo" => fx.send(2, Wire::Echo),
            _ => fx.send(2, Wire::Charge(item.clone())),
        }
        fx.set_timer(Retry(item), ms(100));
    }

    fn on_timer(&mut self, Retry(item): Retry, fx: &mut Effects<Self>) {
        self.on_input(item, fx);
    }

    fn on_message(&mut self, from: NodeId, message: Wire, fx: &mut Effects<Self>) {
        match message {
            Wire::Charge(item) => {
                if !(CORRECT && self.charged.contains(&item)) {
                    self.charged.push(item);
                }
                fx.send(from, Wire::Paid);
            }
            Wire::Paid => self.receipts += 1,
            Wire::Echo => fx.send(from, Wire::Echo),
        }
    }

    fn persist(self) -> Vec<String> {
        self.charged
    }
}

impl<const CORRECT: bool, const GRADED: bool, const TEAS: usize> Playable
    for Bank<CORRECT, GRADED, TEAS>
{
    const NODES: &str = "shop bank";
    const INTRODUCTION: &str = "A shop and a bank.";
    const KINDS: &[&str] = &["charge", "receipt"];
    const TIMERS: &[&str] = &["retry"];
    const INPUTS: &[(&str, &str)] = &[("pay ITEM", "pay for an item")];
    const SHORTHANDS: &[(&str, &str, &str)] =
        &[("buy ITEM", "pay and settle", "do shop pay $1; settle")];

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        Ok(Cluster::new(
            names.len() as u64,
            |boot: Boot<Vec<String>>| Self {
                charged: boot.durable,
                receipts: 0,
                clock_ms: 0,
            },
        ))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        world.invariant("an item is charged once", |world| {
            match world.get(2).and_then(|bank| bank.charged.split_last()) {
                Some((last, earlier)) if earlier.contains(last) => {
                    Err(format!("{last} is charged twice"))
                }
                _ => Ok(()),
            }
        });
    }

    fn kind(message: &Wire) -> &'static str {
        if matches!(message, Wire::Paid) {
            "receipt"
        } else {
            "charge"
        }
    }

    fn input(&self, words: &[&str], _: &[String]) -> Result<String, String> {
        Ok((*words.get(1).ok_or("expected an item")?).to_owned())
    }

    fn sample_inputs(unique: usize, _: &[String]) -> Vec<String> {
        vec![format!("pay item{unique}")]
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        vec![
            ("charged", list(&self.charged)),
            ("receipts", self.receipts.to_string()),
            ("clock", self.clock_ms.to_string()),
        ]
    }

    fn scenarios() -> Vec<Scenario<Self>> {
        let cluster = Self::cluster(&crate::words::split(Self::NODES)).unwrap();
        let scenario = Scenario::new("losses", cluster, |world| {
            Self::guarantees(world, &[]);
            world.network(Network::new().loss(0.5));
            world.input(1, "tea".repeat(TEAS))?;
            world.run_for(ms(10_000))
        });
        GRADED.then_some(scenario).into_iter().collect()
    }
}
