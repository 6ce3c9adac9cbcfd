//! How stories and the prompt steer servers that share a note and its title.

mod caption;
mod history;
mod note;
mod picture;
mod server;
mod title;

use stories::picture::{Picture, Viewpoint};
use stories::{Playable, Playground, Step, lasting_cluster};
use testbed::{Cluster, World, ms};

pub(crate) use server::Server;
use server::{Input, Message, Wire};

impl Playable for Server {
    const NODES: &str = "Lima Oslo Pune";
    const INTRODUCTION: &str = "Each node is a server with a copy of a note, and sends its edits to the others. \
        The note uses your `VectorClock`, and keeps concurrent edits side by side. Its title uses your `LamportClock`, \
        and the greatest timestamp wins. A crash loses nothing. Try `do Lima write tea`, and then `settle`.";
    const LEGEND: &str = "`write` edits the note, which keeps concurrent edits side by side with a vector `clock`. `title` edits \
        the title, where the greatest Lamport timestamp wins; `time` is that clock. After `wire whole`, a server \
        sends vector clocks as bytes, and after `wire cut`, the network cuts off their last byte.";
    const KINDS: &[&str] = &["note", "title"];
    const INPUTS: &[(&str, &str)] = &[
        ("write WORD", "a user replaces the text of the note"),
        ("title WORD", "a user replaces the title"),
        ("wire whole|cut", "send clocks as bytes, whole or cut short"),
    ];
    const SENTENCES: &[(&str, &str)] = &[
        ("do @1 write $2", "A user at @1 changes the note to $2."),
        ("do @1 title $2", "A user at @1 changes the title to $2."),
        (
            "do @1 wire whole",
            "From now on, @1 sends its vector clocks as bytes.",
        ),
        (
            "do @1 wire cut",
            "From now on, @1 sends its vector clocks as bytes, and the network loses the last byte.",
        ),
    ];
    const HARMS: &[(&str, &str)] = caption::HARMS;

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        Ok(lasting_cluster(names, Self::new))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        world.invariant(
            "an edit replaces exactly the edits that it knew of",
            |world| {
                world
                    .nodes()
                    .filter_map(|(_, it)| it.note.as_ref())
                    .try_for_each(note::Note::check)
            },
        );
        world.invariant("a new title replaces the titles that it knew of", |world| {
            titles(world).try_for_each(title::Title::check)
        });
        world.invariant(
            "servers that got the same titles show the same one",
            |world| {
                titles(world).try_for_each(|one| {
                    titles(world).try_for_each(|other| one.check_agreement(other))
                })
            },
        );
    }

    fn kind(message: &Message) -> &'static str {
        match message {
            Message::Note(..) | Message::Resend(_) => "note",
            Message::Title(..) => "title",
        }
    }

    fn input(&self, words: &[&str], _: &[String]) -> Result<Input, String> {
        match *words {
            ["write", word] => Ok(Input::Write(word.to_owned())),
            ["title", word] => Ok(Input::Title(word.to_owned())),
            ["wire", "whole"] => Ok(Input::Wire(Wire::Whole)),
            ["wire", "cut"] => Ok(Input::Wire(Wire::Cut)),
            _ => Err("expected `write WORD`, `title WORD`, `wire whole` or `wire cut`".to_owned()),
        }
    }

    fn sample_inputs(unique: usize, _: &[String]) -> Vec<String> {
        vec![
            format!("write n{unique}"),
            format!("title t{unique}"),
            format!("wire {}", ["whole", "cut"][unique % 2]),
        ]
    }

    fn buttons(_: &str, _: &[String]) -> Vec<(&'static str, String)> {
        vec![
            ("Edit the note", "write n#".into()),
            ("Edit the title", "title t#".into()),
            ("Send clocks as bytes", "wire whole".into()),
            ("Send clocks cut short", "wire cut".into()),
        ]
    }

    fn playground() -> Playground {
        Playground::new(Self::NODES)
            .latency(ms(200))
            .pace(ms(250))
            .clients_every(ms(220))
    }

    fn client_inputs(&self, turn: usize, _: &[String]) -> Vec<String> {
        vec![format!("write n{turn}"), format!("title t{turn}")]
    }

    fn stress_inputs(&self, turn: usize, names: &[String]) -> Vec<String> {
        Self::sample_inputs(turn, names)
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        let note = self.note.iter().flat_map(note::Note::facts);
        note.chain(self.title.iter().flat_map(title::Title::facts))
            .collect()
    }

    fn caption(&self, step: &mut Step<'_, Self>) {
        caption::of(self, step);
    }

    fn picture(&self, at: Viewpoint<'_>) -> Picture {
        picture::of(self, at)
    }
}

fn titles(world: &World<Server>) -> impl Iterator<Item = &title::Title> {
    world.nodes().filter_map(|(_, it)| it.title.as_ref())
}
