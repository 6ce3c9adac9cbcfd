//! Parses the commands that stories and the prompt share.

use std::time::Duration;

use crate::lines;
use crate::words::{Vocabulary, first_word, position, with_plain_spaces};

/// The usage and the help text of each built-in command.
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
    (
        "cut NODE NODE",
        "lose all messages between these two; also `cut 1 *` and `cut 1 2 | 3 4`",
    ),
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

pub(crate) const NOTATION: &str = "MESSAGES are numbers such as `#3 #4`, or `FROM TO [only \
    KIND]`, where `*` is any node; by default, all in flight. A CONDITION is `NODE FACT = VALUE` \
    or `NODE FACT != VALUE`, where a fact is a column of the table.";

/// The simulated clock counts microseconds, and must not overflow in a long game.
const MAX_WAIT: Duration = Duration::from_secs(365 * 24 * 3_600);

/// Limits how deeply `until` and shorthands can nest, so that parsing cannot overflow the stack.
const MAX_NESTING: usize = 8;

/// A command, and where it comes from.
#[derive(Clone)]
pub(crate) struct Move {
    pub(crate) command: Command,
    /// The command as a line of its own.
    pub(crate) text: String,
    pub(crate) origin: Origin,
}

#[derive(Clone, PartialEq)]
pub(crate) enum Origin {
    Written,
    /// The first move of this shorthand.
    OpensShorthand(String),
    InShorthand,
}

/// A parsed command. It refers to nodes by their index in the list of names.
#[derive(Clone)]
pub(crate) enum Command {
    Input(usize, String),
    Timeout(usize, &'static str),
    Deliver(Selection),
    Settle(Selection),
    Drop(Selection),
    Keep(Selection, String),
    Release(String),
    Cut(Vec<Link>),
    Heal(Vec<Link>),
    Crash(usize),
    Restart(usize),
    Wait(Duration),
    Until(Condition, Vec<Move>),
    Expect(Condition),
    Given(Condition),
}

/// Both directions between two nodes.
pub(crate) type Link = (usize, usize);

/// Returns the link between two nodes in canonical form, with the lower index first.
pub(crate) fn link(one: usize, other: usize) -> Link {
    (one.min(other), one.max(other))
}

/// A filter on the messages in flight. An empty list matches everything.
#[derive(Clone, Default)]
pub(crate) struct Selection {
    pub(crate) numbers: Vec<usize>,
    pub(crate) from: Vec<usize>,
    pub(crate) to: Vec<usize>,
    pub(crate) kinds: Vec<&'static str>,
}

#[derive(Clone)]
pub(crate) struct Condition {
    pub(crate) node: usize,
    pub(crate) fact: String,
    pub(crate) is_equal: bool,
    pub(crate) value: String,
}

pub(crate) fn names(vocabulary: &Vocabulary) -> Vec<&'static str> {
    let shorthands = vocabulary.shorthands.iter().map(|&(usage, ..)| usage);
    COMMANDS
        .iter()
        .map(|&(usage, ..)| usage)
        .chain(shorthands)
        .map(first_word)
        .collect()
}

/// Returns the usage and the help text of each move that this protocol allows.
pub(crate) fn moves(vocabulary: &Vocabulary) -> Vec<(&'static str, &'static str)> {
    let is_allowed = |usage| vocabulary.no_restart.is_none() || first_word(usage) != "restart";
    let common = COMMANDS
        .iter()
        .copied()
        .filter(|(usage, _)| is_allowed(usage));
    let shorthands = vocabulary
        .shorthands
        .iter()
        .map(|&(usage, help, _)| (usage, help));
    common.chain(shorthands).collect()
}

/// Returns how long a story's command waits, or `None` if it is not a valid `wait`.
pub(crate) fn wait_time(command: &str) -> Option<Duration> {
    let mut words = command.split_whitespace();
    if words.next()? != "wait" {
        return None;
    }
    humantime::parse_duration(&words.collect::<String>()).ok()
}

fn mark_as_shorthand(moves: &mut [Move]) {
    for part in moves {
        part.origin = Origin::InShorthand;
        if let Command::Until(_, body) = &mut part.command {
            mark_as_shorthand(body);
        }
    }
}

pub(crate) struct Parser<'a> {
    pub(crate) vocabulary: &'a Vocabulary,
    pub(crate) nodes: &'a [String],
}

impl Parser<'_> {
    /// Parses a line of commands separated by `;`. An `until` takes the rest of the line as its
    /// body.
    pub(crate) fn parse_line(&self, line: &str) -> Result<Vec<Move>, String> {
        lines::check_length(line)?;
        self.parse_nested(&with_plain_spaces(line), 0)
    }

    fn parse_nested(&self, mut line: &str, depth: usize) -> Result<Vec<Move>, String> {
        if depth > MAX_NESTING {
            return Err(format!(
                "`until` and shorthands are nested more than {MAX_NESTING} deep, which is the \
                 limit; use several lines"
            ));
        }
        let mut commands = Vec::new();
        while !line.trim().is_empty() {
            if let Some((goal, body)) = line
                .trim()
                .strip_prefix("until ")
                .and_then(|rest| rest.split_once(": "))
            {
                let goal: Vec<&str> = goal.split_whitespace().collect();
                commands.push(Move {
                    command: Command::Until(
                        self.parse_condition(&goal)?,
                        self.parse_nested(body, depth + 1)?,
                    ),
                    text: line.trim().to_owned(),
                    origin: Origin::Written,
                });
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

    fn expand(&self, name: &str, arguments: &[&str], depth: usize) -> Result<Vec<Move>, String> {
        let index = position("command", name, &names(self.vocabulary))?;
        let written = [&[name], arguments].concat().join(" ");
        // An exercise's own shorthand keeps its meaning when a common command of that name is
        // added.
        let mut shorthands = self.vocabulary.shorthands.iter();
        let Some((usage, _, expansion)) = shorthands.find(|(usage, ..)| first_word(usage) == name)
        else {
            return Ok(vec![Move {
                command: self.parse_command(name, arguments, COMMANDS[index].0)?,
                text: written,
                origin: Origin::Written,
            }]);
        };

        // Fill in the arguments, and parse the expansion as a line of its own.
        let mut text = expansion.replace("$*", &arguments.join(" "));
        for (number, argument) in (1..).zip(arguments) {
            text = text.replace(&format!("${number}"), argument);
        }
        if text.contains('$') {
            return Err(format!("expected `{usage}`"));
        }
        let mut moves = self.parse_nested(&text, depth + 1)?;
        mark_as_shorthand(&mut moves);
        if let Some(first) = moves.first_mut() {
            first.origin = Origin::OpensShorthand(written);
        }
        Ok(moves)
    }

    fn parse_command(
        &self,
        name: &str,
        arguments: &[&str],
        usage: &str,
    ) -> Result<Command, String> {
        let timers = self.vocabulary.timers;
        Ok(match (name, arguments) {
            ("do", [node, input, ..]) => {
                let node = self.parse_node(node)?;
                position("input", input, &self.vocabulary.input_names())?;
                Command::Input(node, arguments[1..].join(" "))
            }
            ("timeout", [node]) => Command::Timeout(
                self.parse_node(node)?,
                timers.first().ok_or("these nodes have no timers")?,
            ),
            ("timeout", [node, timer]) => Command::Timeout(
                self.parse_node(node)?,
                timers[position("timer", timer, timers)?],
            ),
            ("deliver", messages) => Command::Deliver(self.parse_selection(messages)?),
            ("drop", messages) => Command::Drop(self.parse_selection(messages)?),
            ("keep", [messages @ .., "as", name]) => {
                Command::Keep(self.parse_selection(messages)?, (*name).to_owned())
            }
            ("release", [name]) => Command::Release((*name).to_owned()),
            ("settle", words) => {
                let (nodes, selection) = self.split_off_kinds(words)?;
                let from = self.parse_nodes(nodes)?;
                Command::Settle(Selection {
                    to: from.clone(),
                    from,
                    ..selection
                })
            }
            ("cut", sides) => Command::Cut(self.parse_links(sides, usage)?),
            ("heal", sides) => Command::Heal(self.parse_links(sides, usage)?),
            ("crash", [node]) => Command::Crash(self.parse_node(node)?),
            ("restart", [node]) => match self.vocabulary.no_restart {
                Some(reason) => return Err(reason.to_owned()),
                None => Command::Restart(self.parse_node(node)?),
            },
            ("wait", time) => match humantime::parse_duration(&time.concat()) {
                Ok(time) if time <= MAX_WAIT => Command::Wait(time),
                _ => {
                    return Err(
                        "expected a time of at most a year, as in `wait 500ms` or `wait 2s`"
                            .to_owned(),
                    );
                }
            },
            ("expect", condition) => Command::Expect(self.parse_condition(condition)?),
            ("given", condition) => Command::Given(self.parse_condition(condition)?),
            _ => return Err(format!("expected `{usage}`")),
        })
    }

    fn parse_node(&self, name: &str) -> Result<usize, String> {
        position("node", name, self.nodes)
    }

    /// Returns the indices of these nodes. For `*` the list is empty, as in a [`Selection`].
    fn parse_nodes(&self, names: &[&str]) -> Result<Vec<usize>, String> {
        if names.contains(&"*") {
            Ok(Vec::new())
        } else {
            names.iter().map(|name| self.parse_node(name)).collect()
        }
    }

    /// Parses two sets of nodes, and returns all links between them. As the second set, `*` means
    /// all other nodes.
    fn parse_links(&self, words: &[&str], usage: &str) -> Result<Vec<Link>, String> {
        let sides = match words {
            [_, _] => words.chunks(1).collect::<Vec<_>>(),
            _ => words.split(|word| *word == "|").collect::<Vec<_>>(),
        };
        let [first @ [_, ..], second @ [_, ..]] = sides[..] else {
            return Err(format!("expected `{usage}`"));
        };
        let first = self.parse_nodes(first)?;
        let mut second = self.parse_nodes(second)?;
        if second.is_empty() {
            second.extend((0..self.nodes.len()).filter(|node| !first.contains(node)));
        }
        if first.is_empty() || second.is_empty() || first.iter().any(|node| second.contains(node)) {
            return Err("expected two different nodes".to_owned());
        }
        let from = |one: &usize| {
            second
                .iter()
                .map(|other| (*one, *other))
                .collect::<Vec<_>>()
        };
        Ok(first.iter().flat_map(from).collect())
    }

    /// Returns the words before `only`, and a selection of the kinds of message after it.
    fn split_off_kinds<'w>(
        &self,
        words: &'w [&'w str],
    ) -> Result<(&'w [&'w str], Selection), String> {
        let mut selection = Selection::default();
        let kinds = self.vocabulary.kinds;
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

    fn parse_selection(&self, words: &[&str]) -> Result<Selection, String> {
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
                from: self.parse_nodes(&[from])?,
                to: self.parse_nodes(&[to])?,
                ..selection
            }),
            (None, _) => Err(
                "expected a sender and a receiver, or numbers of messages such as `#3`".to_owned(),
            ),
        }
    }

    fn parse_condition(&self, words: &[&str]) -> Result<Condition, String> {
        let [node, fact, relation @ ("=" | "!="), _, ..] = words else {
            return Err(
                "expected a condition: `NODE FACT = VALUE` or `NODE FACT != VALUE`".to_owned(),
            );
        };
        Ok(Condition {
            node: self.parse_node(node)?,
            fact: (*fact).to_owned(),
            is_equal: *relation == "=",
            value: words[3..].join(" "),
        })
    }
}
