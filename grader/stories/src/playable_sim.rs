//! Makes any [`Sim`] playable. The names of its requests, messages and timers come from their
//! `Debug` forms.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::fmt::Debug;
use std::rc::Rc;

use testbed::sim::{Hosted, Numbered, Service, Sim};
use testbed::{Check, Cluster, Random, Replay, World, ms};

use crate::fact_text::list;
use crate::guard::{TIME_LIMIT, unless_it_panics, within};
use crate::pacing::Playground;
use crate::picture::{Item, Part, Picture, Shape, Viewpoint};
use crate::playable::Playable;
use crate::steered::{Interrupted, Protocol};
use crate::words::{self, Vocabulary, first_word};

/// The name of a message or a timer that has no name in its `Debug` form, or that the trial run did
/// not see.
const OTHER: &str = "other";
const TRIAL_STEPS: u64 = 600;
/// In a failed run that the player has taken over, this is added to the number of each new request.
/// It keeps the new requests from counting as retries of the run's own.
const TAKEOVER_OFFSET: u64 = 1_000;

thread_local! {
    /// The `Sim` that is played, with its vocabulary. [`Playable`] has no `self` in which to keep
    /// them.
    static PLAYED: RefCell<Option<(Rc<dyn Any>, Vocabulary)>> = const { RefCell::new(None) };
    static REQUEST_OFFSET: Cell<u64> = const { Cell::new(0) };
}

fn played<S: Service>() -> (Rc<Sim<S>>, Vocabulary) {
    let (sim, vocabulary) = PLAYED
        .with_borrow(Clone::clone)
        .expect("`stories::run` has set the `Sim`");
    (
        sim.downcast().expect("a thread plays one `Sim` at a time"),
        vocabulary,
    )
}

/// Makes `sim` the one that this thread plays.
pub(crate) fn protocol<S: Service>(sim: Sim<S>) -> Protocol {
    let mut protocol = Protocol::new::<Hosted<S>>();
    let vocabulary = &mut protocol.vocabulary;
    vocabulary.nodes = list(sim.cluster().steer(0).ids()).leak();

    let mut kinds = BTreeSet::new();
    let mut timers = BTreeSet::new();
    // If a node panics, the names so far will do. The player sees the panic in the game.
    within(TIME_LIMIT, "a trial run with random moves.", || {
        unless_it_panics(|| collect_names(&sim, &mut kinds, &mut timers))
    });
    let [kinds, timers] = [kinds, timers].map(|mut names| {
        names.remove(OTHER);
        names
            .into_iter()
            .map(|name| &*name.leak())
            .chain([OTHER])
            .collect::<Vec<_>>()
            .leak()
    });
    (vocabulary.kinds, vocabulary.timers) = (kinds, timers);

    vocabulary.inputs = inputs(&sim).leak();
    vocabulary.no_restart = sim
        .is_crash_stop()
        .then_some("crashes are permanent, because the `Sim` uses `crash_stop`");
    PLAYED.set(Some((Rc::new(sim), *vocabulary)));

    protocol.after_saving = "`cargo xtask check` now runs it, and `play --web` offers it.";
    // This says only that a seed selects a run of the `Sim`, and not a run of random moves.
    protocol.replay = || Some(Replay::default());
    protocol.open_failure = |seed| {
        REQUEST_OFFSET.set(TAKEOVER_OFFSET);
        Some(Interrupted::new(
            played::<S>().0.steer_before_failure(seed)?,
        ))
    };
    protocol
}

/// Returns the first word of the value's `Debug` form, in lower case.
fn name_of(value: &impl Debug) -> Option<String> {
    let text = format!("{value:?}").to_lowercase();
    let mut words = text.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
    let word = words.find(|word| !word.is_empty())?;
    word.starts_with(char::is_alphabetic)
        .then(|| word.to_owned())
}

fn known_name(value: &impl Debug, known: &[&'static str]) -> &'static str {
    let name = name_of(value).unwrap_or_default();
    known.iter().find(|it| **it == name).unwrap_or(&OTHER)
}

/// Returns the usage and the help for each kind of request.
fn inputs<S: Service>(sim: &Sim<S>) -> Vec<(&'static str, &'static str)> {
    let mut inputs: Vec<(&str, &str)> = Vec::new();
    for (place, request) in (1..).zip(sim.sample_requests(1)) {
        let mut name = name_of(&request).unwrap_or("request".to_owned());
        if inputs.iter().any(|(usage, _)| first_word(usage) == name) {
            name += &format!("-{place}");
        }
        let help = words::shorten(format!("a client sends a request such as `{request:?}`"));
        inputs.push((format!("{name} NUMBER").leak(), help.leak()));
    }
    inputs
}

/// Makes random moves, and notes the names of the messages and timers that appear.
fn collect_names<S: Service>(
    sim: &Sim<S>,
    kinds: &mut BTreeSet<String>,
    timers: &mut BTreeSet<String>,
) -> Check {
    let mut world = sim.cluster().steer(0);
    let mut random = Random::from_seed(0);
    let nodes: Vec<_> = world.ids().collect();
    let mut in_flight = Vec::new();
    world.boot()?;
    for step in 1..=TRIAL_STEPS {
        for envelope in world.take_messages() {
            kinds.extend(name_of(&envelope.message));
            in_flight.push(envelope);
        }
        let node = random.pick(&nodes);
        let pending = world.timers(node);
        let requests = sim.sample_requests(step);
        timers.extend(pending.iter().filter_map(name_of));
        match random.below(8) {
            0 if !requests.is_empty() => {
                world.input(node, Numbered(step, random.pick(&requests)))?
            }
            1 | 2 if !pending.is_empty() => {
                world.advance_clock(ms(20));
                world.fire_timer(node, &pending[0])?;
            }
            _ if !in_flight.is_empty() => world.deliver(&in_flight.remove(0))?,
            _ => {}
        }
    }
    Ok(())
}

/// Only [`crate::run()`] can use this implementation, because it needs the `Sim` itself.
#[doc(hidden)]
impl<S: Service> Playable for Hosted<S> {
    const NODES: &str = "";
    const INTRODUCTION: &str = "These nodes run your protocol. Each client request needs a new \
        number, and the same request with the same number is a retry. You can cause any fault \
        here, even one that your `Sim` rules out.";
    const KINDS: &[&str] = &[];
    const INPUTS: &[(&str, &str)] = &[];
    const SENTENCES: &[(&str, &str)] = &[("do @1 $2 $3", "A client sends a `$2` request to @1.")];

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        let (sim, Vocabulary { nodes, .. }) = played::<S>();
        if names != words::split(nodes) {
            return Err(format!(
                "expected `nodes {nodes}`; to change their number, edit the call of `Sim::new`"
            ));
        }
        REQUEST_OFFSET.set(0);
        Ok(sim.cluster())
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        played::<S>().0.add_invariants(world);
    }

    fn kind(message: &S::Message) -> &'static str {
        known_name(message, played::<S>().1.kinds)
    }

    fn timer_name(timer: &Self::Timer) -> String {
        known_name(timer, played::<S>().1.timers).to_owned()
    }

    fn input(&self, words: &[&str], _: &[String]) -> Result<Self::Input, String> {
        let (sim, vocabulary) = played::<S>();
        let kind = words::position("request", words[0], &vocabulary.input_names())?;
        let Ok(number @ 1..) = words[1..].join(" ").parse::<u32>() else {
            return Err(format!(
                "expected the request's number, as in `{} 1`",
                words[0]
            ));
        };
        let id = u64::from(number) + REQUEST_OFFSET.get();
        Ok(Numbered(id, sim.sample_requests(id).swap_remove(kind)))
    }

    /// The numbers count from 101, so that they differ from those of the buttons when a player
    /// continues a found run.
    fn sample_inputs(unique: usize, _: &[String]) -> Vec<String> {
        let names = played::<S>().1.input_names().into_iter();
        names
            .map(|name| format!("{name} {}", 100 + unique))
            .collect()
    }

    fn buttons(_: &str, _: &[String]) -> Vec<(&'static str, String)> {
        let names = played::<S>().1.input_names().into_iter();
        names.map(|name| (name, format!("{name} #"))).collect()
    }

    /// With a latency below 5 ms, the playground reorders no messages until the player asks for
    /// faults.
    fn playground() -> Playground {
        let playground = Playground::new(played::<S>().1.nodes);
        playground.latency(ms(4)).pace(ms(10)).clients_every(ms(30))
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        let mut facts = self.service.facts();
        facts.push(("request", list(self.received.last().map(text_of))));
        facts.push(("response", list(self.answered.last().map(text_of))));
        facts
    }

    fn picture(&self, _: Viewpoint<'_>) -> Picture {
        let facts = self.service.facts();
        let label = facts.first().map(|(name, value)| format!("{name} {value}"));
        let mut picture = Picture::new(Shape::Server, label.unwrap_or_default());
        for (name, value) in facts {
            picture = picture.with(Part::items(name, [Item::new(words::shorten(value))]));
        }
        picture
            .with(Part::items(
                "Requests from clients",
                self.received.iter().map(item),
            ))
            .with(Part::items(
                "Responses to clients",
                self.answered.iter().map(item),
            ))
    }
}

/// Draws a request or its response, both in the same colour.
fn item(numbered: &Numbered<impl Debug>) -> Item {
    Item::new(text_of(numbered)).colour(numbered.0)
}

fn text_of(Numbered(id, value): &Numbered<impl Debug>) -> String {
    words::shorten(format!("#{id}: {value:?}"))
}
