//! The moves that the page offers as buttons.

use std::collections::BTreeMap;
use std::fmt::Display;

use serde::Serialize;

use crate::command::wait_time;
use crate::game::Game;
use crate::letters::letters;
use crate::steered::{Message, Protocol};
use crate::story::Story;

/// A placeholder in an input for a number that no earlier move has used.
const FRESH_NUMBER: char = '#';
/// A placeholder for a letter that no earlier move has used. It must be a whole word.
const FRESH_LETTER: &str = "@";
/// Marks where the reader's choice goes in a button's line.
const GAP: &str = "…";

/// A button of a node. Buttons are disabled rather than removed, so that they never move around.
#[derive(Serialize)]
pub(crate) struct Button {
    label: String,
    /// Identifies the button across views, whereas `line` contains fresh values.
    pub(crate) key: String,
    line: String,
    /// One for each [`GAP`] in the line.
    choices: Vec<Choice>,
    is_enabled: bool,
}

#[derive(Serialize)]
struct Choice {
    label: String,
    options: Vec<String>,
    is_multiple: bool,
}

/// Returns the part of a [button's input](crate::Playable::buttons) for which the reader picks one
/// of the `options`.
pub fn pick_one(label: &str, options: impl IntoIterator<Item = impl Display>) -> String {
    format!("{{{label}={}}}", alternatives(options))
}

/// Like [`pick_one`], but the reader may pick several options.
pub fn pick_many(label: &str, options: impl IntoIterator<Item = impl Display>) -> String {
    format!("[{label}={}]", alternatives(options))
}

fn alternatives(options: impl IntoIterator<Item = impl Display>) -> String {
    let options: Vec<_> = options
        .into_iter()
        .map(|option| option.to_string())
        .collect();
    options.join("|")
}

impl Choice {
    fn parse(word: &str) -> Option<Self> {
        let inner = word.strip_prefix(['{', '['])?.strip_suffix(['}', ']'])?;
        let (label, options) = inner.split_once('=')?;
        Some(Self {
            label: label.to_owned(),
            options: options.split('|').map(str::to_owned).collect(),
            is_multiple: word.starts_with('['),
        })
    }
}

impl Button {
    fn plain(label: String, line: String, is_enabled: bool) -> Self {
        Self {
            label,
            key: line.clone(),
            line,
            choices: Vec::new(),
            is_enabled,
        }
    }

    fn for_input(game: &Game, node: usize, label: &str, input: &str) -> Self {
        let mut key = format!("do {}", game.names[node]);
        let mut choices = Vec::new();
        // Every input that the choices can produce. The button is enabled if the node accepts one.
        let mut examples = vec![String::new()];
        for word in input.split_whitespace() {
            let choice = Choice::parse(word);
            key += &format!(" {}", if choice.is_some() { GAP } else { word });
            let plain = [with_fresh_value(game, word)];
            let options = choice.as_ref().map_or(&plain[..], |choice| &choice.options);
            let continued = |start: &String| {
                options
                    .iter()
                    .map(|option| format!("{start} {option}"))
                    .collect::<Vec<_>>()
            };
            examples = examples.iter().flat_map(continued).collect();
            choices.extend(choice);
        }
        Self {
            label: label.to_owned(),
            line: with_fresh_value(game, &key),
            key,
            choices,
            is_enabled: examples
                .iter()
                .any(|example| game.accepts(node, example.trim())),
        }
    }

    /// Returns the line that this button plays if the reader makes the same choices as in `wanted`,
    /// or `None` if it cannot play such a line. The result may differ in its fresh values.
    pub(crate) fn line_like(&self, wanted: &str) -> Option<String> {
        let mut wanted = wanted.split_whitespace().peekable();
        let mut choices = self.choices.iter();
        let mut words = Vec::new();
        for (pattern, word) in self.key.split(' ').zip(self.line.split(' ')) {
            if pattern == GAP {
                let choice = choices.next()?;
                let is_option = |word: &&str| choice.options.iter().any(|option| option == word);
                words.push(wanted.next_if(is_option)?);
                while let Some(more) = wanted.next_if(|next| choice.is_multiple && is_option(next))
                {
                    words.push(more);
                }
            } else {
                wanted.next_if(|next| {
                    *next == word || pattern.contains(FRESH_NUMBER) || *pattern == *FRESH_LETTER
                })?;
                words.push(word);
            }
        }
        (self.is_enabled && wanted.next().is_none()).then(|| words.join(" "))
    }
}

fn with_fresh_value(game: &Game, text: &str) -> String {
    let count = game.input_count + 1;
    let fill = |word: &str| match word {
        FRESH_LETTER => letters(count),
        _ => word.replace(FRESH_NUMBER, &count.to_string()),
    };
    text.split(' ').map(fill).collect::<Vec<_>>().join(" ")
}

pub(crate) fn of_node(protocol: &Protocol, game: &Game, node: usize) -> Vec<Button> {
    let name = &game.names[node];
    let vocabulary = &protocol.vocabulary;
    let is_down = game.frame.nodes[node].is_down;
    let mut buttons = Vec::new();
    if are_defined(protocol, &game.names) {
        let inputs = (protocol.buttons)(name, &game.names).into_iter();
        buttons.extend(inputs.map(|(label, input)| Button::for_input(game, node, label, &input)));
    } else {
        buttons.extend(sample_inputs(protocol, game).iter().map(|input| {
            let line = format!("do {name} {input}");
            Button::plain(format!("`{input}`"), line, game.accepts(node, input))
        }));
    }

    let pending = game.timers(node);
    buttons.extend(vocabulary.timers.iter().map(|timer| {
        Button::plain(
            format!("Fire the {timer} timer"),
            format!("timeout {name} {timer}"),
            !is_down && pending.iter().any(|other| other == timer),
        )
    }));

    let crash = format!("crash {name}");
    buttons.push(Button::plain("Crash".to_owned(), crash, !is_down));
    if vocabulary.no_restart.is_none() {
        let restart = format!("restart {name}");
        buttons.push(Button::plain("Restart".to_owned(), restart, is_down));
    }
    buttons
}

/// Whether a button of the page plays this line now.
pub(crate) fn offers(protocol: &Protocol, game: &Game, waits: &[String], line: &str) -> bool {
    let names = &game.names;
    let mut lines = waits.to_vec();
    for node in 0..names.len() {
        let buttons = of_node(protocol, game, node);
        lines.extend(buttons.iter().filter_map(|button| button.line_like(line)));
        for other in node + 1..names.len() {
            let is_cut = game.cut_links.contains(&(node, other));
            let verb = if is_cut { "heal" } else { "cut" };
            lines.push(format!("{verb} {} {}", names[node], names[other]));
        }
    }

    for message in &game.in_flight {
        let link = format!("{} {}", names[message.from], names[message.to]);
        for verb in ["deliver", "drop", "settle"] {
            lines.extend([verb.to_owned(), format!("{verb} {link}")]);
        }
        let selector = selector(game, message);
        lines.extend([
            format!("deliver {selector}"),
            format!("drop {selector}"),
            format!("keep {selector} as held{}", message.number),
        ]);
    }
    lines.extend(game.kept.keys().map(|name| format!("release {name}")));
    lines.iter().any(|offered| offered == line)
}

/// Returns whether the protocol defines its own buttons, or has no inputs that would need any.
pub(crate) fn are_defined(protocol: &Protocol, names: &[String]) -> bool {
    let has_buttons = |name: &String| !(protocol.buttons)(name, names).is_empty();
    protocol.vocabulary.inputs.is_empty() || names.iter().any(has_buttons)
}

/// Returns the inputs to offer for a protocol without buttons of its own. One sample may not cover
/// every kind of input, so this adds the new kinds from a second sample, and all inputs that take
/// no arguments.
fn sample_inputs(protocol: &Protocol, game: &Game) -> Vec<String> {
    let without_digits = |text: &str| text.replace(|c: char| c.is_ascii_digit(), "");
    let sample = |ahead| (protocol.sample_inputs)(game.input_count + ahead, &game.names);
    let mut inputs: Vec<String> = Vec::new();
    for input in sample(1) {
        if !inputs.contains(&input) {
            inputs.push(input);
        }
    }

    let usages = protocol.vocabulary.inputs.iter().map(|(usage, _)| *usage);
    let bare = usages
        .filter(|usage| !usage.contains(' '))
        .map(str::to_owned);
    for input in sample(2).into_iter().chain(bare) {
        let is_like = |known: &String| without_digits(known) == without_digits(&input);
        if !inputs.iter().any(is_like) {
            inputs.push(input);
        }
    }
    inputs.sort();
    inputs
}

pub(crate) fn selector(game: &Game, message: &Message) -> String {
    selector_among(&game.in_flight, &game.names, message)
}

/// Returns the arguments of `deliver`, `drop` or `keep` that select only this message. The
/// message's number is a last resort, because it may change when the same moves run on other code.
pub(crate) fn selector_among<'a>(
    in_flight: impl IntoIterator<Item = &'a Message>,
    names: &[String],
    message: &Message,
) -> String {
    let Message { from, to, kind, .. } = *message;
    let link = format!("{} {}", names[from], names[to]);
    let on_link = in_flight
        .into_iter()
        .filter(|message| (message.from, message.to) == (from, to));
    let kinds: Vec<_> = on_link.map(|message| message.kind).collect();
    match (
        kinds.len(),
        kinds.iter().filter(|other| **other == kind).count(),
    ) {
        (1, _) => link,
        (_, 1) => format!("{link} only {kind}"),
        _ => format!("#{}", message.number),
    }
}

/// Returns the distinct `wait` commands of these stories, shortest first.
pub(crate) fn waits(stories: &[Story]) -> Vec<String> {
    let lines: Vec<_> = stories.iter().flat_map(Story::lines).collect();
    let commands = lines
        .iter()
        .flat_map(|line| line.split([';', ':']))
        .map(str::trim);
    let times = commands.filter_map(|command| Some((wait_time(command)?, command.to_owned())));
    times.collect::<BTreeMap<_, _>>().into_values().collect()
}
