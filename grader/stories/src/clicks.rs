//! Turns a story into a short run that breaks a guarantee, and in which each move is a button of
//! the page.

use spacetime::story::Finding;

use crate::buttons;
use crate::command::{Command, link, wait_time};
use crate::game::{Game, Start};
use crate::guard::{TIME_LIMIT, within};
use crate::steered::{Message, Protocol};
use crate::story::Story;
use crate::words::first_word;

/// A click that keeps its meaning when earlier ones are left out, although the messages then have
/// other numbers.
#[derive(Clone)]
enum Click {
    /// Presses the button of this node that can play such a line.
    AtNode(usize, String),
    /// A button that is always there: it waits, or cuts or heals a link.
    Always(String),
    Deliver(Message),
    Hold(Message),
    /// Releases a held message, or simply delivers it if it is still in flight.
    Release(Message),
    /// `deliver` or `settle`, for all messages or for a link that has one in flight.
    DeliverMany(Delivery, Option<(usize, usize)>),
}

#[derive(Clone, Copy)]
enum Delivery {
    /// Responses stay in flight.
    Once,
    /// Responses are delivered too.
    UntilQuiet,
}

impl Delivery {
    fn verb(self) -> &'static str {
        match self {
            Self::Once => "deliver",
            Self::UntilQuiet => "settle",
        }
    }
}

/// The clicks did not break a guarantee.
#[derive(Default)]
struct NotBroken {
    /// The first line that was skipped because its node had no button for it.
    line_without_button: Option<String>,
}

/// A run whose last click breaks a guarantee.
#[derive(Clone)]
struct ClickedRun {
    clicks: Vec<Click>,
    lines: Vec<String>,
}

struct Search<'a> {
    protocol: &'a Protocol,
    start: &'a Start,
    waits: Vec<String>,
}

/// Searches for the fewest clicks that break a guarantee, by playing the story hundreds of times.
/// `stories` are all those of the exercise. The error says why the buttons are not enough.
pub(crate) fn shortest_run(
    protocol: &Protocol,
    story: &Story,
    stories: &[Story],
) -> Result<Vec<String>, String> {
    let search = Search {
        protocol,
        start: &story.start,
        waits: buttons::waits(stories),
    };
    let clicks = search.clicks_of(story)?;
    let run = search
        .play(&clicks)
        .map_err(|error| match error.line_without_button {
            Some(line) => format!("no button plays `{line}`"),
            None => "the buttons' values break no guarantee".to_owned(),
        })?;

    // Try both orders. A message that the run does not need may do no harm when it is delivered
    // along with others, but it may also prevent the failure.
    let combined = search.shorten(search.combine(run.clone()));
    let thinned = search.shorten(run);
    Ok(std::cmp::min_by_key(thinned, combined, |run| run.lines.len()).lines)
}

impl Search<'_> {
    fn open(&self) -> Option<Game> {
        Game::new(self.protocol, self.start).ok()?
    }

    /// Translates a story into clicks. Losing or delaying a message needs no click, because it can
    /// just stay in flight. Only a message that arrives twice has to be held.
    fn clicks_of(&self, story: &Story) -> Result<Vec<Click>, String> {
        let mut game = self.open().ok_or("the story does not begin")?;
        let mut played = Vec::new();
        for line in story.lines() {
            played.extend(game.play_and_list(&line).map_err(|stop| stop.to_string())?);
            if game.frame.findings.iter().any(Finding::is_broken_guarantee) {
                break;
            }
        }

        let arrivals: Vec<_> = played.iter().flat_map(|played| &played.delivered).collect();
        let mut clicks = Vec::new();
        for step in played.iter().filter(|played| played.has_effect) {
            let text = step.source.text.clone();
            let names = &game.names;
            match &step.source.command {
                Command::Input(node, _) | Command::Crash(node) | Command::Restart(node) => {
                    clicks.push(Click::AtNode(*node, text));
                }
                Command::Timeout(node, timer) => {
                    let line = format!("timeout {} {timer}", names[*node]);
                    clicks.push(Click::AtNode(*node, line));
                }
                Command::Wait(time) => {
                    let line = self
                        .waits
                        .iter()
                        .find(|line| wait_time(line) == Some(*time));
                    if let Some(line) = line {
                        clicks.push(Click::Always(line.clone()));
                    }
                }
                Command::Cut(links) | Command::Heal(links) => {
                    let verb = first_word(&text);
                    clicks.extend(links.iter().map(|&(one, other)| {
                        let (low, high) = link(one, other);
                        Click::Always(format!("{verb} {} {}", names[low], names[high]))
                    }));
                }
                _ => {}
            }

            for message in &step.delivered {
                let copies = arrivals
                    .iter()
                    .filter(|other| other.number == message.number);
                if copies.count() == 1 {
                    clicks.push(Click::Deliver(message.clone()));
                    continue;
                }
                let is_held = |click: &Click| match click {
                    Click::Hold(held) => held.number == message.number,
                    _ => false,
                };
                if !clicks.iter().any(is_held) {
                    clicks.push(Click::Hold(message.clone()));
                }
                clicks.push(Click::Release(message.clone()));
            }
        }
        Ok(clicks)
    }

    /// Plays the clicks until a guarantee breaks. A click is skipped if its button is unavailable.
    fn play(&self, wanted: &[Click]) -> Result<ClickedRun, NotBroken> {
        within(TIME_LIMIT, "the story of this hunt", || {
            self.play_until_broken(wanted)
        })
    }

    fn play_until_broken(&self, wanted: &[Click]) -> Result<ClickedRun, NotBroken> {
        let mut game = self.open().ok_or_else(NotBroken::default)?;
        let mut line_without_button = None;
        let mut clicks = Vec::new();
        let mut lines = Vec::new();
        for click in wanted {
            let Some((click, line)) = self.find_button(&game, click) else {
                if let Click::AtNode(_, line) = click {
                    line_without_button.get_or_insert_with(|| line.clone());
                }
                continue;
            };
            if game.play(&line).is_err() {
                break;
            }
            clicks.push(click);
            lines.push(line);
            if !game.frame.findings.is_empty() {
                return Ok(ClickedRun { clicks, lines });
            }
        }
        Err(NotBroken {
            line_without_button,
        })
    }

    /// Adapts a click to the current state of the game, and returns it with the line that it plays.
    fn find_button(&self, game: &Game, click: &Click) -> Option<(Click, String)> {
        let in_flight = |wanted| best_match(game.in_flight.iter(), wanted);
        Some(match click {
            Click::AtNode(node, wanted) => {
                let offered = buttons::of_node(self.protocol, game, *node);
                let line = offered.iter().find_map(|button| button.line_like(wanted))?;
                (click.clone(), line)
            }
            Click::Always(line) => (click.clone(), line.clone()),
            Click::Deliver(wanted) => {
                let message = in_flight(wanted)?;
                let line = format!("deliver {}", buttons::selector(game, message));
                (Click::Deliver(message.clone()), line)
            }
            Click::Hold(wanted) => {
                let message = in_flight(wanted)?;
                let selector = buttons::selector(game, message);
                let line = format!("keep {selector} as held{}", message.number);
                (Click::Hold(message.clone()), line)
            }
            Click::Release(wanted) => match best_match(game.kept.values().flatten(), wanted) {
                Some(held) => (
                    Click::Release(held.clone()),
                    format!("release held{}", held.number),
                ),
                None => self.find_button(game, &Click::Deliver(wanted.clone()))?,
            },
            Click::DeliverMany(delivery, None) => {
                game.in_flight.first()?;
                (click.clone(), delivery.verb().to_owned())
            }
            Click::DeliverMany(delivery, Some((from, to))) => {
                let mut messages = game.in_flight.iter();
                messages.find(|message| (message.from, message.to) == (*from, *to))?;
                let verb = delivery.verb();
                let line = format!("{verb} {} {}", game.names[*from], game.names[*to]);
                (click.clone(), line)
            }
        })
    }

    fn shorten(&self, mut run: ClickedRun) -> ClickedRun {
        loop {
            let length = run.lines.len();
            run = self.combine(self.remove_needless_clicks(run));
            if run.lines.len() == length {
                return run;
            }
        }
    }

    /// Leaves out the clicks that the run does not need.
    fn remove_needless_clicks(&self, mut run: ClickedRun) -> ClickedRun {
        testbed::minimise(run.clicks.clone(), &mut |clicks| {
            let Ok(shorter) = self.play(clicks) else {
                return Some(false);
            };
            run = shorter;
            Some(true)
        });
        run
    }

    /// Tries to replace several deliveries with a single click that makes them all.
    fn combine(&self, mut run: ClickedRun) -> ClickedRun {
        for index in 0..run.clicks.len() {
            let link = match run.clicks.get(index) {
                Some(Click::Deliver(message)) => Some((message.from, message.to)),
                Some(Click::DeliverMany(_, link)) => *link,
                _ => continue,
            };
            let is_delivery =
                |click: &Click| matches!(click, Click::Deliver(_) | Click::DeliverMany(..));
            let earlier = run.clicks[..index].iter().rposition(is_delivery);
            let original = run.clicks.clone();
            for link in [None, link] {
                for delivery in [Delivery::UntilQuiet, Delivery::Once] {
                    let mut clicks = original.clone();
                    clicks[index] = Click::DeliverMany(delivery, link);
                    self.keep_if_shorter(&mut run, &clicks);
                    if let Some(earlier) = earlier {
                        clicks.remove(earlier);
                        self.keep_if_shorter(&mut run, &clicks);
                    }
                }
            }
        }
        run
    }

    fn keep_if_shorter(&self, run: &mut ClickedRun, clicks: &[Click]) {
        if let Ok(other) = self.play(clicks)
            && other.lines.len() < run.lines.len()
        {
            *run = other;
        }
    }
}

/// Finds the best match for `wanted` among the messages of its link and kind. Ties go to the
/// oldest.
fn best_match<'a>(
    messages: impl Iterator<Item = &'a Message>,
    wanted: &Message,
) -> Option<&'a Message> {
    messages
        .filter(|message| {
            (message.from, message.to, message.kind) == (wanted.from, wanted.to, wanted.kind)
        })
        .min_by_key(|message| (message.text != wanted.text, message.number != wanted.number))
}
