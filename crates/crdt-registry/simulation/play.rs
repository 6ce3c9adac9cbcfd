//! How stories and the prompt steer phones that share a shopping list.

mod caption;
mod guarantees;
mod history;
mod phone;
mod picture;
mod state;

use stories::picture::{Picture, Viewpoint};
use stories::{Playable, Playground, Step, node_named};
use testbed::{Boot, Cluster, World, ms};

use history::Operation;
use phone::Input;
pub(crate) use phone::Phone;

impl Playable for Phone {
    const NODES: &str = "a b c";
    const INTRODUCTION: &str = "Each node is a phone with a shopping list (your `ORSet`), its title (`LWWRegister`) and \
        its likes (`GCounter`). The tag milk:a1 is an insertion of milk by a, with time 1. A phone's clock stands at 100 \
        until you set it. A crash wipes the phone. Try `do a add milk`, and then `sync a b`.";
    const LEGEND: &str = "Each phone has a `list` (`ORSet`), a `title` (`LWWRegister`) and `likes` (`GCounter`). The tag milk:a1 is \
        an insertion by a with time 1. `send` sends the whole state, including which tags it has seen, and the \
        receiver merges it. A clock stands at 100 until `clock` sets it. A crash wipes the phone.";
    const KINDS: &[&str] = &["state"];
    const INPUTS: &[(&str, &str)] = &[
        ("like", "count one like"),
        ("title WORD", "replace the title"),
        ("add ITEM", "put an item on the list"),
        ("remove ITEM", "take an item off the list"),
        ("clock NUMBER", "set the phone's clock"),
        ("send NODE", "send the whole state to another phone"),
    ];
    const SHORTHANDS: &[(&str, &str, &str)] = &[(
        "sync FROM TO",
        "FROM sends its state, and TO merges it",
        "do $1 send $2; deliver $1 $2",
    )];
    const SENTENCES: &[(&str, &str)] = &[
        ("do @1 like", "@1 counts a like."),
        ("do @1 title $2", "@1 sets the title to $2."),
        ("do @1 add $2", "@1 puts $2 on the list."),
        ("do @1 remove $2", "@1 takes $2 off the list."),
        ("do @1 clock $2", "The clock of @1 is set to $2."),
        (
            "do @1 send @1",
            "@1 sends out its state, and the network echoes it back.",
        ),
        ("do @1 send @2", "@1 sends its state to @2."),
        ("sync @1 @2", "@1 sends its state to @2, which merges it."),
    ];
    const HARMS: &[(&str, &str)] = caption::HARMS;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        let names = names.to_vec();
        Ok(Cluster::new(names.len() as u64, move |boot: Boot<_>| {
            Self::new(&names[boot.id as usize - 1], boot)
        }))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        guarantees::add_all(world);
    }

    fn kind(_: &Self::Message) -> &'static str {
        "state"
    }

    fn input(&self, words: &[&str], names: &[String]) -> Result<Input, String> {
        let operation = match *words {
            ["send", to] => return node_named(to, names).map(Input::Send),
            ["clock", time] => {
                let time = time.parse().map(Input::Clock);
                return time.map_err(|_| format!("expected a time from 0 to {}", u32::MAX));
            }
            ["like"] => Operation::Like,
            ["title", word] => Operation::Title(word.to_owned()),
            ["add", item] => Operation::Add(item.to_owned()),
            ["remove", item] => Operation::Remove(item.to_owned()),
            _ => {
                return Err(
                    "`like` stands alone, and other inputs take one word, as in `add milk`"
                        .to_owned(),
                );
            }
        };
        if !self.has_recovered() {
            return Err(
                "this phone was wiped; first let it merge the changes that it had sent out (1.11)"
                    .to_owned(),
            );
        }
        Ok(Input::Change(operation))
    }

    fn sample_inputs(unique: usize, names: &[String]) -> Vec<String> {
        let item = ["milk", "eggs"][unique % 2];
        let mut inputs = vec![
            "like".to_owned(),
            format!("title t{unique}"),
            format!("add {item}"),
            format!("remove {item}"),
            format!("clock {}", unique % 4 * 50),
        ];
        inputs.extend(names.iter().map(|name| format!("send {name}")));
        inputs
    }

    fn buttons(node: &str, names: &[String]) -> Vec<(&'static str, String)> {
        let mut others = names.to_vec();
        others.retain(|name| name != node);
        vec![
            ("Like", "like".into()),
            ("Set a new title", "title t#".into()),
            ("Add an item", "add {item=milk|eggs}".into()),
            ("Remove an item", "remove {item=milk|eggs}".into()),
            ("Set the clock", "clock {time=50|100|200}".into()),
            (
                "Send the state",
                format!("send {{recipient={}}}", others.join("|")),
            ),
        ]
    }

    fn title(name: &str) -> String {
        format!("phone {name}")
    }

    fn playground() -> Playground {
        Playground::new(Self::NODES)
            .clients_every(ms(200))
            .turns(80)
    }

    fn client_inputs(&self, turn: usize, names: &[String]) -> Vec<String> {
        // Every second turn is a synchronisation.
        if turn.is_multiple_of(2) {
            let others = names.iter().filter(|name| **name != self.name);
            others.map(|name| format!("send {name}")).collect()
        } else {
            Self::sample_inputs(turn / 2, &[])
        }
    }

    fn stress_inputs(&self, turn: usize, names: &[String]) -> Vec<String> {
        // Changes to the list collide more often if the phones do nothing else.
        if turn.is_multiple_of(2) {
            return self.client_inputs(turn, names);
        }
        ["add milk", "add eggs", "remove milk"]
            .map(str::to_owned)
            .into()
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        self.state.facts()
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::of(self, step);
    }

    fn picture(&self, at: Viewpoint<'_>) -> Picture {
        picture::of(&self.state, at)
    }
}
