//! The commands that stories and the prompt share.

use std::time::Duration;

use crate::lines;
use crate::words::{Vocabulary, first_word, position, with_plain_spaces};

/// Usage and help.
const COMMANDS: &[(&str, &str)] = &[
    ("do NODE INPUT", "give a node one of the inputs below"),
    (
        "timeout NODE [TIMER]",
        "fire a timer, if the node has set it",
    ),
    (
        "deliver [MESSAGES]",
        "deliver messages; their responses stay in flight",
    ),
    (
        "settle [NODE…] [only KIND]",
        "let these nodes talk until they are quiet",
    ),
    ("drop [MESSAGES]", "lose messages"),
    ("keep [MESSAGES] as NAME", "hold messages back"),
    (
        "release NAME",
        "deliver them; a second time duplicates them",
    ),
    ("cut NODE NODE", "lose all messages between these two"),
    ("heal NODE NODE", "let them through again"),
    ("crash NODE", "stop a node; only its disk survives"),
    ("restart NODE", "start it again"),
    (
        "wait TIME",
        "move the clock, by 500ms or 2s; no timer fires",
    ),
    (
        "until CONDITION: A; B",
        "repeat commands until the condition holds",
    ),
    ("expect CONDITION", "check what the rule is about"),
    ("given CONDITION", "check what only sets the scene"),
];

pub(crate) const NOTATION: &str = "MESSAGES are numbers such as `#3 #4`, or `FROM TO [only KIND]`, where `*` is any node; by \
    default, all in flight. A CONDITION is `NODE FACT = VALUE` or `NODE FACT != VALUE`, where a fact is a column of the table.";

/// The simulated clock counts microseconds, and must not overflow in a long game.
const LONGEST_WAIT: Duration = Duration::from_secs(365 * 24 * 3_600);

/// Of `until` and shorthands within each other. Each level takes room on the stack.
const DEEPEST_NESTING: usize = 8;

/// Nodes are indices into the list of names.
pub(crate) enum Command {
    Input(usize, String),
    Timeout(usize, &'static str),
    Deliver(Selection),
    Settle(Selection),
    Drop(Selection),
    Keep(Selection, String),
    Release(String),
    Cut(Link),
    Heal(Link),
    Crash(usize),
    Restart(usize),
    Wait(Duration),
    Until(Condition, Vec<Command>),
    Expect(Condition),
    Given(Condition),
}

/// Both directions between two nodes. The lower index comes first.
pub(crate) type Link = (usize, usize);

pub(crate) fn link(one: usize, other: usize) -> Link {
    (one.min(other), one.max(other))
}

/// A filter on the messages in flight. An empty list allows all.
#[derive(Default)]
pub(crate) struct Selection {
    pub(crate) numbers: Vec<usize>,
    pub(crate) from: Vec<usize>,
    pub(crate) to: Vec<usize>,
    pub(crate) kinds: Vec<&'static str>,
}

pub(crate) struct Condition {
    pub(crate) node: usize,
    pub(crate) fact: String,
    pub(crate) is_equal: bool,
    pub(crate) value: String,
}

pub(crate) fn names(vocabulary: &Vocabulary) -> Vec<&'static str> {
    let shorthands = vocabulary.shorthands.iter().map(|it| it.0);
    COMMANDS
        .iter()
        .map(|it| it.0)
        .chain(shorthands)
        .map(first_word)
        .collect()
}

/// Usage and help of the moves that these nodes allow.
pub(crate) fn moves(vocabulary: &Vocabulary) -> Vec<(&'static str, &'static str)> {
    let is_allowed = |usage| vocabulary.no_restart.is_none() || first_word(usage) != "restart";
    let common = COMMANDS
        .iter()
        .copied()
        .filter(|(usage, _)| is_allowed(usage));
    let shorthands = vocabulary.shorthands.iter().map(|it| (it.0, it.1));
    common.chain(shorthands).collect()
}

pub(crate) struct Parser<'a> {
    pub(crate) vocabulary: &'a Vocabulary,
    pub(crate) nodes: &'a [String],
}

impl Parser<'_> {
    /// Commands are separated by `;`. The rest of the line belongs to an `until`.
    pub(crate) fn line(&self, line: &str) -> Result<Vec<Command>, String> {
        lines::check_length(line)?;
        self.nested(&with_plain_spaces(line), 0)
    }

    fn nested(&self, mut line: &str, depth: usize) -> Result<Vec<Command>, String> {
        if depth > DEEPEST_NESTING {
            return Err(format!(
                "`until` and shorthands are nested more than {DEEPEST_NESTING} deep, which is the limit; use several lines"
            ));
        }
        let mut commands = Vec::new();
        while !line.trim().is_empty() {
            if let Some((goal, body)) = line
                .trim()
                .strip_prefix("until ")
                .and_then(|it| it.split_once(": "))
            {
                let goal: Vec<&str> = goal.split_whitespace().collect();
                commands.push(Command::Until(
                    self.condition(&goal)?,
                    self.nested(body, depth + 1)?,
                ));
                break;
            }
            let (first, rest) = line.split_once(';').unwrap_or((line, ""));
            if let [name, arguments @ ..] = first.split_whitespace().collect::<Vec<_>>().as_slice()
            {
                commands.extend(self.expand(name, arguments, depth)?);
            }
            line = rest;
        }
        Ok(commands)
    }

    fn expand(&self, name: &str, arguments: &[&str], depth: usize) -> Result<Vec<Command>, String> {
        let index = position("command", name, &names(self.vocabulary))?;
        // An exercise's own shorthand keeps its meaning when a common command of that name is added.
        let mut shorthands = self.vocabulary.shorthands.iter();
        let Some((usage, _, meaning)) = shorthands.find(|it| first_word(it.0) == name) else {
            return Ok(vec![self.command(name, arguments, COMMANDS[index].0)?]);
        };
        let mut text = meaning.replace("$*", &arguments.join(" "));
        for (number, argument) in (1..).zip(arguments) {
            text = text.replace(&format!("${number}"), argument);
        }
        match text.contains('$') {
            true => Err(format!("expected `{usage}`")),
            false => self.nested(&text, depth + 1),
        }
    }

    fn command(&self, name: &str, arguments: &[&str], usage: &str) -> Result<Command, String> {
        let timers = self.vocabulary.timers;
        Ok(match (name, arguments) {
            ("do", [node, input, ..]) => {
                let node = self.node(node)?;
                position("input", input, &self.vocabulary.input_names())?;
                Command::Input(node, arguments[1..].join(" "))
            }
            ("timeout", [node]) => Command::Timeout(
                self.node(node)?,
                timers.first().ok_or("these nodes have no timers")?,
            ),
            ("timeout", [node, timer]) => {
                Command::Timeout(self.node(node)?, timers[position("timer", timer, timers)?])
            }
            ("deliver", messages) => Command::Deliver(self.messages(messages)?),
            ("drop", messages) => Command::Drop(self.messages(messages)?),
            ("keep", [messages @ .., "as", name]) => {
                Command::Keep(self.messages(messages)?, (*name).to_owned())
            }
            ("release", [name]) => Command::Release((*name).to_owned()),
            ("settle", words) => {
                let (nodes, selection) = self.split_off_kinds(words)?;
                let from = self.nodes(nodes)?;
                Command::Settle(Selection {
                    to: from.clone(),
                    from,
                    ..selection
                })
            }
            ("cut" | "heal", [one, other]) if one == other => {
                return Err("expected two different nodes".to_owned());
            }
            ("cut", [one, other]) => Command::Cut(link(self.node(one)?, self.node(other)?)),
            ("heal", [one, other]) => Command::Heal(link(self.node(one)?, self.node(other)?)),
            ("crash", [node]) => Command::Crash(self.node(node)?),
            ("restart", [node]) => match self.vocabulary.no_restart {
                Some(reason) => return Err(reason.to_owned()),
                None => Command::Restart(self.node(node)?),
            },
            ("wait", time) => match humantime::parse_duration(&time.concat()) {
                Ok(time) if time <= LONGEST_WAIT => Command::Wait(time),
                _ => {
                    return Err(
                        "expected a time of at most a year, as in `wait 500ms` or `wait 2s`"
                            .to_owned(),
                    );
                }
            },
            ("expect", condition) => Command::Expect(self.condition(condition)?),
            ("given", condition) => Command::Given(self.condition(condition)?),
            _ => return Err(format!("expected `{usage}`")),
        })
    }

    fn node(&self, name: &str) -> Result<usize, String> {
        position("node", name, self.nodes)
    }

    fn nodes(&self, names: &[&str]) -> Result<Vec<usize>, String> {
        match names.contains(&"*") {
            true => Ok(Vec::new()),
            false => names.iter().map(|name| self.node(name)).collect(),
        }
    }

    fn split_off_kinds<'w>(
        &self,
        words: &'w [&'w str],
    ) -> Result<(&'w [&'w str], Selection), String> {
        let (mut selection, kinds) = (Selection::default(), self.vocabulary.kinds);
        let end = words
            .iter()
            .position(|word| *word == "only")
            .unwrap_or(words.len());
        if end + 1 == words.len() {
            return Err(format!(
                "expected a kind after `only`: {}",
                kinds.join(", ")
            ));
        }
        for word in words.iter().skip(end + 1) {
            selection.kinds.push(kinds[position("kind", word, kinds)?]);
        }
        Ok((&words[..end], selection))
    }

    fn messages(&self, words: &[&str]) -> Result<Selection, String> {
        let (words, selection) = self.split_off_kinds(words)?;
        let numbers = words
            .iter()
            .map(|word| word.strip_prefix('#')?.parse().ok());
        match (numbers.collect(), words) {
            (Some(numbers), _) => Ok(Selection {
                numbers,
                ..selection
            }),
            (None, [from, to]) => Ok(Selection {
                from: self.nodes(&[from])?,
                to: self.nodes(&[to])?,
                ..selection
            }),
            (None, _) => Err(
                "expected a sender and a receiver, or numbers of messages such as `#3`".to_owned(),
            ),
        }
    }

    fn condition(&self, words: &[&str]) -> Result<Condition, String> {
        let [node, fact, relation @ ("=" | "!="), _, ..] = words else {
            return Err(
                "expected a condition: `NODE FACT = VALUE` or `NODE FACT != VALUE`".to_owned(),
            );
        };
        Ok(Condition {
            node: self.node(node)?,
            fact: (*fact).to_owned(),
            is_equal: *relation == "=",
            value: words[3..].join(" "),
        })
    }
}
