//! Describes moves in English. A protocol can supply its own sentences for inputs, timers and
//! shorthands.

use std::fmt::Display;
use std::time::Duration;

use spacetime::story::Event;

use crate::command::{Command, Condition, Link, Move, Origin, Parser, Selection};
use crate::words::Vocabulary;

/// Longer messages are not quoted in a sentence, and appear only in the timeline.
const MAX_QUOTED_CHARS: usize = 60;

pub(crate) struct Wording<'a> {
    pub(crate) vocabulary: &'a Vocabulary,
    pub(crate) names: &'a [String],
}

impl Wording<'_> {
    /// Describes a line without playing it. Checks are left out.
    pub(crate) fn describe_line(&self, line: &str) -> Result<String, String> {
        let parser = Parser {
            vocabulary: self.vocabulary,
            nodes: self.names,
        };
        Ok(self.describe_moves(&parser.parse_line(line)?))
    }

    fn describe_moves(&self, moves: &[Move]) -> String {
        let mut sentences = Vec::new();
        for group in moves.chunk_by(|_, next| next.origin == Origin::InShorthand) {
            let own = match &group[0].origin {
                Origin::OpensShorthand(text) => self.custom_sentence(text),
                _ => None,
            };
            match own {
                Some(sentence) => sentences.push(sentence),
                None => sentences.extend(
                    group
                        .iter()
                        .map(|part| self.describe_command(&part.command)),
                ),
            }
        }
        sentences.retain(|sentence| !sentence.is_empty());
        sentences.join(" ")
    }

    /// Describes a command that has been played and has caused these `events`. The result has at
    /// least one sentence.
    pub(crate) fn describe_played(&self, command: &Command, events: &[Event]) -> Vec<String> {
        match (command, self.quote_messages(events)) {
            (Command::Deliver(_) | Command::Drop(_) | Command::Settle(_), Some(quotes)) => quotes,
            (Command::Release(_), Some(quotes)) => {
                [vec![self.describe_command(command)], quotes].concat()
            }
            _ => vec![self.describe_command(command)],
        }
    }

    /// Describes a command without playing it.
    pub(crate) fn describe_command(&self, command: &Command) -> String {
        capitalised(&match command {
            Command::Input(node, text) => self
                .custom_sentence(&format!("do {} {text}", self.names[*node]))
                .unwrap_or_else(|| format!("{} gets the input `{text}`.", self.title(*node))),
            Command::Timeout(node, timer) => self
                .custom_sentence(&format!("timeout {} {timer}", self.names[*node]))
                .unwrap_or_else(|| format!("the {timer} timer of {} fires.", self.title(*node))),
            Command::Deliver(selection) => format!("{} arrive.", self.describe_messages(selection)),
            Command::Drop(selection) => format!("{} are lost.", self.describe_messages(selection)),
            Command::Settle(selection) => self.describe_exchange(selection),
            Command::Keep(selection, _) => {
                format!(
                    "the network holds back {}.",
                    self.describe_messages(selection)
                )
            }
            Command::Release(_) => "the network releases what it has held back.".to_owned(),
            Command::Cut(links) => match self.sides(links) {
                (one, other) if links.len() == 1 => {
                    format!("the link between {one} and {other} is cut.")
                }
                (one, other) => format!("the network cuts {one} off from {other}."),
            },
            Command::Heal(links) => {
                let (one, other) = self.sides(links);
                format!("{one} can reach {other} again.")
            }
            Command::Crash(node) => format!("{} crashes.", self.title(*node)),
            Command::Restart(node) => format!("{} restarts.", self.title(*node)),
            Command::Wait(time) => format!("the clock moves on by {}.", duration(*time)),
            Command::Until(goal, body) => format!(
                "{} This repeats until {}.",
                self.describe_moves(body),
                self.describe_condition(goal)
            ),
            Command::Expect(_) | Command::Given(_) => String::new(),
        })
    }

    /// Describes a move with the first matching pattern in `Playable::SENTENCES`.
    pub(crate) fn custom_sentence(&self, text: &str) -> Option<String> {
        let words: Vec<_> = text.split_whitespace().collect();
        self.vocabulary
            .sentences
            .iter()
            .find_map(|(pattern, sentence)| self.fill_template(pattern, sentence, &words))
    }

    /// Matches `words` against `pattern`, and fills in the placeholders of `sentence`. `@1` stands
    /// for a node, `$1` for any word, and a placeholder that ends in `*` takes all remaining words.
    /// Returns `None` if the words do not match.
    fn fill_template(&self, pattern: &str, sentence: &str, mut words: &[&str]) -> Option<String> {
        let mut sentence = sentence.to_owned();
        let mut nodes = Vec::new();
        for part in pattern.split_whitespace() {
            let count = if part.ends_with('*') { words.len() } else { 1 };
            let (taken, rest) = words.split_at_checked(count.max(1))?;
            words = rest;
            if part.starts_with('@') {
                if nodes
                    .iter()
                    .any(|&(placeholder, names)| placeholder == part && names != taken)
                {
                    return None;
                }
                nodes.push((part, taken));
                let titles = taken.iter().map(|name| (self.vocabulary.title)(name));
                sentence = sentence.replace(part, &and_list(titles));
            } else if part.starts_with('$') {
                sentence = sentence.replace(part, &and_list(taken));
            } else if taken != [part] {
                return None;
            }
        }
        words.is_empty().then(|| capitalised(&sentence))
    }

    /// Quotes the messages if one or two have arrived, or if a single one was lost.
    fn quote_messages(&self, events: &[Event]) -> Option<Vec<String>> {
        let quoted = |text: &str| match text.chars().count() {
            ..=MAX_QUOTED_CHARS => format!("“{text}”"),
            _ => "a message".to_owned(),
        };
        let mut sentences = Vec::new();
        for event in events {
            let sentence = match event {
                Event::Delivered(from, to, text) => {
                    let sender = self.title(*from);
                    let receiver = self.title(*to);
                    format!("{receiver} receives {} from {sender}.", quoted(text))
                }
                Event::Lost(from, to, text) if events.len() == 1 => {
                    let sender = self.title(*from);
                    let receiver = self.title(*to);
                    format!("{} from {sender} does not reach {receiver}.", quoted(text))
                }
                _ => continue,
            };
            sentences.push(capitalised(&sentence));
        }
        (1..=2).contains(&sentences.len()).then_some(sentences)
    }

    fn describe_exchange(&self, selection: &Selection) -> String {
        let kinds = kinds(selection);
        match selection.from.as_slice() {
            [] => format!("all {kinds}messages arrive, and so do the responses."),
            [only] => format!("{} receives its own {kinds}messages.", self.title(*only)),
            nodes => format!("{} exchange {kinds}messages.", self.titles(nodes)),
        }
    }

    /// Describes a selection as a plural noun phrase, such as "the messages from node 1".
    fn describe_messages(&self, selection: &Selection) -> String {
        let mut text = format!("the {}messages", kinds(selection));
        let Selection {
            numbers, from, to, ..
        } = selection;
        if !numbers.is_empty() {
            let numbers = numbers.iter().map(|number| format!("#{number}"));
            return format!("{text} {}", and_list(numbers));
        }
        for (preposition, nodes) in [("from", from), ("to", to)] {
            if !nodes.is_empty() {
                text += &format!(" {preposition} {}", self.titles(nodes));
            }
        }
        if from.is_empty() && to.is_empty() {
            text += " in flight";
        }
        text
    }

    /// Names the nodes on each side of these links.
    fn sides(&self, links: &[Link]) -> (String, String) {
        let side = |end: fn(&Link) -> usize| {
            let mut nodes: Vec<_> = links.iter().map(end).collect();
            nodes.sort_unstable();
            nodes.dedup();
            self.titles(&nodes)
        };
        (side(|link| link.0), side(|link| link.1))
    }

    fn describe_condition(&self, condition: &Condition) -> String {
        let Condition { fact, value, .. } = condition;
        let relation = if condition.is_equal { "is" } else { "is not" };
        let node = self.title(condition.node);
        format!("`{fact}` of {node} {relation} `{value}`")
    }

    pub(crate) fn title(&self, node: usize) -> String {
        (self.vocabulary.title)(&self.names[node])
    }

    /// Returns the noun with which all titles begin, such as "member", if the nodes are all of one
    /// kind.
    pub(crate) fn common_noun(&self) -> Option<String> {
        let mut nouns = self.names.iter().map(|name| {
            let title = (self.vocabulary.title)(name);
            Some(title.strip_suffix(&format!(" {name}"))?.to_owned())
        });
        let first = nouns.next()?.filter(|noun| noun != "the")?;
        nouns
            .all(|noun| noun.as_ref() == Some(&first))
            .then_some(first)
    }

    fn titles(&self, nodes: &[usize]) -> String {
        and_list(nodes.iter().map(|node| self.title(*node)))
    }
}

/// Joins the selected kinds of message, with a trailing space unless there are none.
fn kinds(selection: &Selection) -> String {
    match selection.kinds.as_slice() {
        [] => String::new(),
        kinds => kinds.join(" and ") + " ",
    }
}

/// Joins items for a sentence, as in "A, B and C".
pub fn and_list(items: impl IntoIterator<Item = impl Display>) -> String {
    let mut items: Vec<_> = items.into_iter().map(|item| item.to_string()).collect();
    let last = items.pop().unwrap_or_default();
    if items.is_empty() {
        return last;
    }
    format!("{} and {last}", items.join(", "))
}

/// Returns the text with its first letter in upper case.
#[must_use]
pub fn capitalised(text: &str) -> String {
    let mut letters = text.chars();
    let first = letters.next().into_iter().flat_map(char::to_uppercase);
    first.chain(letters).collect()
}

pub(crate) fn duration(time: Duration) -> String {
    match time.as_millis() {
        millis if millis % 1_000 != 0 || millis == 0 => format!("{millis} ms"),
        millis if millis % 60_000 != 0 || millis == 60_000 => format!("{} s", millis / 1_000),
        millis => format!("{} minutes", millis / 60_000),
    }
}
