//! Runs commands on a simulated cluster, and records what happens.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use spacetime::story::{Event, Finding, Frame, Node};
use testbed::Check;

use crate::command::{Command, Condition, Link, Move, Parser, Selection, link};
use crate::guard::{catch_panic, forget_panics};
use crate::last_pictures::LastPictures;
use crate::links::Links;
use crate::meaning::Meaning;
use crate::picture::Picture;
use crate::sentence::Wording;
use crate::steered::{Message, Protocol, Steered};
use crate::timeline::Entry;
use crate::tracer::Tracer;
use crate::words::{self, Vocabulary, position};

const MAX_NODES: usize = 9;
/// The number of rounds after which an `until` gives up.
const MAX_ROUNDS: usize = 20;
/// The number of deliveries after which a `settle` gives up.
const MAX_DELIVERIES: usize = 2_000;

/// The state in which a game begins.
#[derive(Clone)]
pub(crate) enum Start {
    Nodes(Vec<String>),
    /// The step before the graded simulation with this seed fails.
    BeforeFailure(u64),
}

impl Start {
    /// The first line of a saved game.
    pub(crate) fn line(&self) -> String {
        match self {
            Self::Nodes(names) => format!("nodes {}", names.join(" ")),
            Self::BeforeFailure(seed) => format!("seed {seed:#018x}"),
        }
    }

    pub(crate) fn parse(line: &str) -> Result<Self, String> {
        crate::lines::check_length(line)?;
        let keyword = words::first_word(line);
        let rest = line.trim()[keyword.len()..].trim();
        match keyword {
            "nodes" => Ok(Self::Nodes(words::split(rest))),
            "seed" => words::seed(rest).map(Self::BeforeFailure),
            _ => Err(format!(
                "expected `nodes NAME…` or `seed SEED`, found `{line}`"
            )),
        }
    }
}

/// Why a line was not carried out to its end.
#[derive(Debug, PartialEq)]
pub(crate) enum Stop {
    /// The line is wrong, whatever code is played.
    Invalid(String),
    /// A node does not take this input, or not in its present state.
    Refused(String),
    Failed(Finding),
}

impl std::fmt::Display for Stop {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Invalid(text) | Self::Refused(text) => text.fmt(f),
            Self::Failed(finding) => finding.fmt(f),
        }
    }
}

/// A move that has been played, and its effects.
pub(crate) struct Played {
    pub(crate) source: Move,
    /// The index in the timeline at which its events begin.
    pub(crate) first_entry: usize,
    pub(crate) events: Vec<Event>,
    /// The messages that have reached a running node.
    pub(crate) delivered: Vec<Message>,
    /// Whether the move changed anything. This is false for an `until`, whose moves are listed
    /// separately.
    pub(crate) has_effect: bool,
}

/// A cluster in which the player decides what happens next, together with its history.
pub(crate) struct Game {
    vocabulary: Vocabulary,
    world: Box<dyn Steered>,
    pub(crate) names: Vec<String>,
    pub(crate) in_flight: Vec<Message>,
    /// The messages that `keep` has held back, under the names that it gave them.
    pub(crate) kept: BTreeMap<String, Vec<Message>>,
    /// The names in `kept` whose messages have all been delivered.
    pub(crate) released: BTreeSet<String>,
    pub(crate) cut_links: BTreeSet<Link>,
    pub(crate) timeline: Vec<Entry>,
    /// The current state of the nodes, with the events and findings since the last
    /// [`Game::take_frame`].
    pub(crate) frame: Frame,
    /// Why commands of the last line had no effect.
    pub(crate) notes: Vec<String>,
    pub(crate) tracer: Option<Tracer>,
    /// The nodes' pictures. This is `None` unless the game is shown in the web page.
    pub(crate) last_pictures: Option<LastPictures>,
    pub(crate) guarantees: Vec<String>,
    /// The player's score in a hunt. Every move inside a loop or a shorthand counts, but checks do
    /// not.
    pub(crate) move_count: usize,
    pub(crate) input_count: usize,
    /// Collects the moves while [`Game::play_and_list`] is running.
    played: Option<Vec<Played>>,
}

fn guarded<T>(work: impl FnOnce() -> Result<T, Stop>) -> Result<T, Stop> {
    catch_panic(work).map_err(|panic| Stop::Failed(Finding::Panicked(panic)))?
}

fn new_node(name: &str) -> Node {
    let mut node = Node::default();
    name.clone_into(&mut node.name);
    node
}

fn stall(text: String) -> Result<(), Stop> {
    Err(Stop::Failed(Finding::Stalled(text)))
}

impl Game {
    /// Starts a game. Returns `None` if `start` names a seed whose run does not fail.
    pub(crate) fn new(protocol: &Protocol, start: &Start) -> Result<Option<Self>, Stop> {
        guarded(|| match start {
            Start::Nodes(names) => {
                let world = check_names(names)
                    .and_then(|()| (protocol.open)(names))
                    .map_err(Stop::Invalid)?;
                Ok(Some(Self::in_world(protocol, world, names.clone())))
            }
            Start::BeforeFailure(seed) => Ok((protocol.open_failure)(*seed).map(|failure| {
                forget_panics();
                let mut game = Self::in_world(protocol, failure.world, failure.names);
                let warning = format!("This run is about to fail: {}.", failure.broken);
                game.notes.push(words::shorten(warning));
                if let Some(event) = &failure.next {
                    game.notes.push(words::shorten(game.describe_next(event)));
                }
                game
            })),
        })
    }

    fn in_world(protocol: &Protocol, world: Box<dyn Steered>, names: Vec<String>) -> Self {
        testbed::rerun::name_nodes(&names);
        let mut frame = Frame::default();
        frame.nodes = names.iter().map(|name| new_node(name)).collect();
        for (name, role) in world.outsiders(&names) {
            let mut outsider = new_node(name);
            outsider.facts.push(("role".to_owned(), role.to_owned()));
            frame.outsiders.push(outsider);
        }

        let mut game = Self {
            vocabulary: protocol.vocabulary,
            guarantees: world.guarantees(),
            move_count: 0,
            input_count: 0,
            played: None,
            world,
            names,
            in_flight: Vec::new(),
            kept: BTreeMap::new(),
            released: BTreeSet::new(),
            cut_links: BTreeSet::new(),
            timeline: Vec::new(),
            frame,
            notes: Vec::new(),
            tracer: None,
            last_pictures: None,
        };
        let booted = game.world.boot();
        game.record_effects(booted, None);
        game
    }

    fn describe_next(&self, event: &testbed::Event) -> String {
        let is_next = |other: &&Message| {
            matches!(&event.what, testbed::What::Received { from, message, .. }
                if (other.from as u64 + 1, other.to as u64 + 1) == (*from, event.node)
                    && self.world.debug_text(other.number) == words::shorten(message.clone()))
        };
        match self.in_flight.iter().find(is_next) {
            Some(message) => format!("Its next move is `deliver #{}`.", message.number),
            None => format!("Its next step, at node {}: {}.", event.node, event.what),
        }
    }

    /// Plays a line. After an error, the game may be left in the middle of a step.
    pub(crate) fn play(&mut self, line: &str) -> Result<(), Stop> {
        self.notes.clear();
        let parser = Parser {
            vocabulary: &self.vocabulary,
            nodes: &self.names,
        };
        let commands = parser.parse_line(line).map_err(Stop::Invalid)?;
        guarded(|| commands.iter().try_for_each(|command| self.run(command)))
    }

    /// Plays a line, and returns its moves, with shorthands and loops unrolled.
    pub(crate) fn play_and_list(&mut self, line: &str) -> Result<Vec<Played>, Stop> {
        self.played = Some(Vec::new());
        let outcome = self.play(line);
        let played = self.played.take().unwrap_or_default();
        outcome.map(|()| played)
    }

    pub(crate) fn wording(&self) -> Wording<'_> {
        Wording {
            vocabulary: &self.vocabulary,
            names: &self.names,
        }
    }

    /// Turns on captions for all later events.
    pub(crate) fn start_captions(&mut self) {
        self.world.start_captions();
    }

    /// Returns what these entries of the timeline mean.
    pub(crate) fn meaning(&self, entries: Range<usize>) -> Meaning {
        let noun = self.wording().common_noun();
        Meaning::from_entries(&self.timeline[entries], noun.as_deref().unwrap_or("node"))
    }

    pub(crate) fn shared_links(&self) -> Option<&Links> {
        self.world.links()
    }

    /// Returns the current frame, and begins a new one without events or findings.
    pub(crate) fn take_frame(&mut self) -> Frame {
        let frame = self.frame.clone();
        self.frame.events.clear();
        self.frame.findings.clear();
        frame
    }

    pub(crate) fn timers(&self, node: usize) -> Vec<String> {
        self.world.timers(node)
    }

    /// Updates the node's picture and returns it, or returns `None` if the game keeps no pictures.
    pub(crate) fn redraw(&mut self, node: usize) -> Option<&Picture> {
        Some(
            self.last_pictures
                .as_mut()?
                .update(&*self.world, node, &self.names),
        )
    }

    pub(crate) fn accepts(&self, node: usize, input: &str) -> bool {
        catch_panic(|| self.world.accepts(node, input, &self.names)).unwrap_or(false)
    }

    /// Executes a move, counts it, and lists it for [`Game::play_and_list`].
    fn run(&mut self, source: &Move) -> Result<(), Stop> {
        let first_entry = self.timeline.len();
        if let Some(played) = &mut self.played {
            played.push(Played {
                source: source.clone(),
                first_entry,
                events: Vec::new(),
                delivered: Vec::new(),
                has_effect: false,
            });
        }
        if let Command::Until(..) | Command::Expect(_) | Command::Given(_) = source.command {
            return self.execute(&source.command);
        }

        self.move_count += 1;
        let network = |game: &Self| [game.in_flight.len(), game.kept.len(), game.cut_links.len()];
        let before = network(self);
        self.execute(&source.command)?;
        let has_changed_network = network(self) != before;
        if let Some(played) = self.played.as_mut().and_then(|list| list.last_mut()) {
            let entries = self.timeline[first_entry..].iter();
            played.events = entries.map(|entry| entry.event.clone()).collect();
            played.has_effect = has_changed_network || !played.events.is_empty();
        }
        Ok(())
    }

    fn execute(&mut self, command: &Command) -> Result<(), Stop> {
        match command {
            Command::Input(node, text) => {
                self.input_count += 1;
                let step = self
                    .world
                    .input(*node, text, &self.names)
                    .map_err(Stop::Refused)?;
                self.record_local_step(*node, text, step);
            }
            Command::Timeout(node, timer) => {
                match self.timers(*node).iter().position(|name| name == timer) {
                    Some(index) => {
                        let step = self.world.fire_timer(*node, index);
                        let entry = self.timeline.len();
                        self.record_local_step(*node, &self.timer_text(timer), step);
                        self.timeline[entry].is_timer = true;
                    }
                    None => self.notes.push(format!(
                        "{} has not set its {timer} timer.",
                        self.names[*node]
                    )),
                }
            }
            Command::Deliver(selection) => {
                for message in self.take_selected(selection) {
                    self.deliver(message);
                }
            }
            Command::Settle(selection) => self.settle(selection)?,
            Command::Drop(selection) => {
                for message in self.take_selected(selection) {
                    self.lose(message);
                }
            }
            Command::Cut(links) => self.set_links(links, true),
            Command::Heal(links) => {
                let is_cut = |(one, other): &Link| self.cut_links.contains(&link(*one, *other));
                if !links.iter().any(is_cut) {
                    self.notes.push("That link is not cut.".to_owned());
                }
                self.set_links(links, false);
            }
            Command::Keep(selection, name) => {
                let messages = self.take_selected(selection);
                self.kept.entry(name.clone()).or_default().extend(messages);
                self.released.remove(name);
            }
            Command::Release(name) => {
                position(
                    "name of kept messages",
                    name,
                    &self.kept.keys().collect::<Vec<_>>(),
                )
                .map_err(Stop::Invalid)?;
                self.released.insert(name.clone());
                for message in self.kept[name].clone() {
                    self.deliver(message);
                }
            }
            Command::Crash(node) if !self.frame.nodes[*node].is_down => {
                self.redraw(*node);
                self.world.crash(*node);
                self.record_local_step(*node, "crashes", Ok(()));
            }
            Command::Restart(node) if self.frame.nodes[*node].is_down => {
                let step = self.world.restart(*node);
                self.record_local_step(*node, "restarts", step);
            }
            Command::Crash(node) => self
                .notes
                .push(format!("{} is down already.", self.names[*node])),
            Command::Restart(node) => self
                .notes
                .push(format!("{} is up; crash it first.", self.names[*node])),
            Command::Wait(time) => {
                self.world.wait(*time);
                self.record_event(Event::Waited(time.as_millis() as u64), None);
                if let Some(tracer) = &mut self.tracer {
                    tracer.note(&self.frame, None, &[]);
                }
            }
            Command::Until(goal, body) => self.repeat_until(goal, body)?,
            Command::Expect(condition) => {
                if let Some(mismatch) = self.find_mismatch(condition)? {
                    self.frame.findings.push(Finding::Unmet(mismatch));
                }
            }
            Command::Given(condition) => {
                if let Some(mismatch) = self.find_mismatch(condition)? {
                    return stall(mismatch);
                }
            }
        }
        Ok(())
    }

    /// Describes a timer's event. A timer called `next` only runs an async node until it acts. Exams
    /// still give its name, because their codes are hashes of their traces.
    fn timer_text(&self, timer: &str) -> String {
        if timer == "next" && self.tracer.is_none() {
            "time passes".to_owned()
        } else {
            format!("{timer} timer fires")
        }
    }

    /// Repeats `body` until `goal` holds. The goal is tested after each command, so that no timer
    /// fires once it is reached.
    fn repeat_until(&mut self, goal: &Condition, body: &[Move]) -> Result<(), Stop> {
        for command in body.iter().cycle().take(MAX_ROUNDS * body.len()) {
            if self.find_mismatch(goal)?.is_none() {
                break;
            }
            self.run(command)?;
        }
        self.notes.clear();
        match self.find_mismatch(goal)? {
            Some(mismatch) => stall(format!("after {MAX_ROUNDS} rounds, {mismatch}")),
            None => Ok(()),
        }
    }

    fn settle(&mut self, selection: &Selection) -> Result<(), Stop> {
        self.note_if_none_selected(selection);
        for _ in 0..MAX_DELIVERIES {
            let Some(index) = self
                .in_flight
                .iter()
                .position(|message| selects(selection, message))
            else {
                return Ok(());
            };
            let message = self.in_flight.remove(index);
            self.deliver(message);
        }
        stall(format!(
            "the nodes still answer each other after {MAX_DELIVERIES} messages"
        ))
    }

    fn note_if_none_selected(&mut self, selection: &Selection) {
        if self.notes.is_empty()
            && !self
                .in_flight
                .iter()
                .any(|message| selects(selection, message))
        {
            let note = if self.in_flight.is_empty() {
                "No message is in flight. An input or a timer may make a node send one."
            } else {
                "No such message is in flight."
            };
            self.notes.push(note.to_owned());
        }
    }

    /// Takes the selected messages out of the network. If they are selected by number, they are
    /// returned in the order given.
    fn take_selected(&mut self, selection: &Selection) -> Vec<Message> {
        self.note_if_none_selected(selection);
        let mut taken: Vec<Message> = self
            .in_flight
            .extract_if(.., |message| selects(selection, message))
            .collect();
        taken.sort_by_key(|message| {
            selection
                .numbers
                .iter()
                .position(|number| *number == message.number)
        });
        taken
    }

    fn record_event(&mut self, event: Event, sent_in: Option<usize>) {
        self.timeline.push(Entry::new(event.clone(), sent_in));
        self.frame.events.push(event);
    }

    fn lose(&mut self, message: Message) {
        self.record_event(
            Event::Lost(message.from, message.to, message.text),
            message.sent_in,
        );
    }

    fn set_links(&mut self, links: &[Link], is_cut: bool) {
        for &(one, other) in links {
            self.world.set_link(one, other, is_cut);
            if is_cut {
                self.cut_links.insert(link(one, other));
            } else {
                self.cut_links.remove(&link(one, other));
            }
        }
        // Nodes that share their links may show them among their facts.
        for node in 0..self.names.len() {
            if let Some(facts) = self.facts(node) {
                self.frame.nodes[node].facts = facts;
            }
        }
        self.lose_messages_on_cut_links();
    }

    fn facts(&self, node: usize) -> Option<Vec<(String, String)>> {
        let facts = self.world.facts(node)?.into_iter();
        Some(
            facts
                .map(|(name, value)| (name.to_owned(), value))
                .collect(),
        )
    }

    fn lose_messages_on_cut_links(&mut self) {
        let is_cut =
            |message: &mut Message| self.cut_links.contains(&link(message.from, message.to));
        let lost: Vec<_> = self.in_flight.extract_if(.., is_cut).collect();
        for message in lost {
            self.lose(message);
        }
    }

    fn deliver(&mut self, message: Message) {
        if self.cut_links.contains(&link(message.from, message.to)) {
            return self.lose(message);
        }
        let event = if self.frame.nodes[message.to].is_down {
            Event::Lost
        } else {
            if let Some(played) = self.played.as_mut().and_then(|list| list.last_mut()) {
                played.delivered.push(message.clone());
            }
            Event::Delivered
        };
        self.record_event(
            event(message.from, message.to, message.text),
            message.sent_in,
        );
        let step = self.world.deliver(message.number);
        self.record_effects(step, Some(message.number));
    }

    fn record_local_step(&mut self, node: usize, text: &str, step: Check) {
        self.record_event(Event::Local(node, text.to_owned()), None);
        if let Some(entry) = self.timeline.last_mut() {
            entry.instant_messages = self.world.take_instant_messages(node);
        }
        self.record_effects(step, None);
    }

    /// Records what the last event has caused: a broken guarantee, messages and changed facts.
    /// `delivered` is the number of the message, if the event was a delivery.
    fn record_effects(&mut self, step: Check, delivered: Option<usize>) {
        if let Err(broken) = step {
            if let Some(entry) = self.timeline.last_mut() {
                entry.broken = Some(format!("Broken guarantee: {}", broken.rule()));
            }
            self.frame.findings.push(words::finding_of(&broken));
            self.world.continue_unchecked();
        }

        // Attach the new messages and captions to the event that caused them.
        let mut sent = self.world.take_messages();
        for message in &mut sent {
            message.sent_in = self.timeline.len().checked_sub(1);
            // An exam's code is a hash of its traces, so they must not depend on the wording.
            if self.tracer.is_some() {
                message.text = self.world.debug_text(message.number);
            }
        }
        if let Some(entry) = self.timeline.last_mut() {
            entry.has_sent = !sent.is_empty();
            entry.captions.extend(self.world.take_captions(&self.names));
        }

        // Any node may have changed, because some protocols share their state.
        if let Some(links) = self.world.links() {
            self.cut_links = links.cut_links();
        }
        for index in 0..self.names.len() {
            let facts = self.facts(index);
            let node = &mut self.frame.nodes[index];
            node.is_down = facts.is_none();
            let Some(facts) = facts else { continue };
            if let Some(entry) = self.timeline.last_mut() {
                entry.note_changes(index, node, &facts);
            }
            node.facts = facts;
        }

        if let Some(tracer) = &mut self.tracer {
            tracer.note(&self.frame, delivered, &sent);
        }
        self.in_flight.extend(sent);
        self.lose_messages_on_cut_links();
    }

    /// Returns `None` if the condition holds, or else a description of the mismatch.
    fn find_mismatch(&self, condition: &Condition) -> Result<Option<String>, Stop> {
        let Condition {
            node,
            fact,
            is_equal,
            value,
        } = condition;
        let node = &self.frame.nodes[*node];
        let known: Vec<_> = node.facts.iter().map(|(name, _)| name).collect();
        let (_, found) = &node.facts[position("fact", fact, &known).map_err(Stop::Invalid)?];
        if (found == value) == *is_equal {
            return Ok(None);
        }
        let expected = if *is_equal {
            format!("`{value}`")
        } else {
            "another value".to_owned()
        };
        Ok(Some(format!(
            "`{fact}` of {} is `{found}`, expected {expected}",
            node.name
        )))
    }
}

fn selects(selection: &Selection, message: &Message) -> bool {
    fn allows<T: PartialEq>(list: &[T], value: T) -> bool {
        list.is_empty() || list.contains(&value)
    }
    allows(&selection.numbers, message.number)
        && allows(&selection.from, message.from)
        && allows(&selection.to, message.to)
        && allows(&selection.kinds, message.kind)
}

pub(crate) fn check_names(names: &[String]) -> Result<(), String> {
    if !(1..=MAX_NODES).contains(&names.len()) {
        return Err(format!(
            "expected the names of 1 to {MAX_NODES} nodes, found {}",
            names.len()
        ));
    }
    for (index, name) in names.iter().enumerate() {
        if names[..index].contains(name) {
            return Err(format!(
                "two nodes are called `{name}`; give each its own name"
            ));
        }
        if name == "only" || !name.chars().all(|c| c.is_alphanumeric() || c == '-') {
            return Err(format!(
                "`{name}` cannot name a node; use another word of letters and digits"
            ));
        }
    }
    Ok(())
}
