//! `hunt`: the nodes have the mistake of one story. The player breaks a guarantee, and then names
//! the missing rule.

use serde::Serialize;
use spacetime::story::{Finding, Narration, wrap};

use crate::game::{Game, Start};
use crate::guard::{TIME_LIMIT, within};
use crate::steered::Protocol;
use crate::story::{self, Story};
use crate::{buttons, clicks, random};

const CONTEXT: &str = "the story of this hunt";

pub(crate) const COMMANDS: &[(&str, &str)] = &[
    ("hint", "show one more hint"),
    (
        "answer NUMBER",
        "after a broken guarantee, name the missing rule",
    ),
    ("reveal", "give up, and see the mistake"),
];

pub(crate) struct Hunt {
    narration: Narration,
    exercise: String,
    /// The rules of all stories, of which the player chooses one.
    rules: Vec<String>,
    /// The other rules that also fit a winning run. The page does not offer them. The prompt
    /// accepts them instead, so that each rule has the same number in all hunts.
    also_fitting: Vec<String>,
    hints: Vec<String>,
    hints_shown: usize,
    guarantees: Vec<String>,
    /// The number of moves in `shortest`.
    par: usize,
    /// The lines of the shortest known run that breaks a guarantee.
    shortest: Vec<String>,
    /// Describes the moves of `shortest` in English.
    sentences: Vec<String>,
    /// The fewest moves in which the player has broken a guarantee.
    best: Option<usize>,
    /// Whether the player has won, or `None` until they have answered or given up.
    pub(crate) is_won: Option<bool>,
}

/// Everything that the web page needs to run a hunt and keep its score.
#[derive(Serialize)]
pub(crate) struct Sheet {
    par: usize,
    hints: Vec<String>,
    /// The index of the hint that names the sections of the handout, which the page links.
    section_hint: usize,
    rules: Vec<String>,
    shortest: Vec<String>,
    /// Describes the moves of `shortest` in English.
    sentences: Vec<String>,
}

/// A run that breaks a guarantee with its last move.
struct WinningRun {
    game: Game,
    lines: Vec<String>,
    sentences: Vec<String>,
    finding: Finding,
    /// The first line that has no button.
    line_without_button: Option<String>,
}

impl WinningRun {
    fn play(
        protocol: &Protocol,
        story: &Story,
        stories: &[Story],
        lines: Vec<String>,
    ) -> Result<Self, String> {
        let mut game = open(protocol, story)?;
        let waits = buttons::waits(stories);
        let mut sentences = Vec::new();
        let mut line_without_button = None;
        for line in &lines {
            if !game.frame.findings.is_empty() {
                return Err(format!("a guarantee is broken before `{line}`"));
            }
            if !buttons::offers(protocol, &game, &waits, line) {
                line_without_button.get_or_insert_with(|| line.clone());
            }
            let played = within(TIME_LIMIT, CONTEXT, || game.play_and_list(line));
            let played = played.map_err(|stop| format!("`{line}` is not possible: {stop}"))?;
            let effective = played.iter().filter(|played| played.has_effect);
            sentences.extend(effective.map(|played| {
                game.wording()
                    .describe_played(&played.source.command, &played.events)
                    .join(" ")
            }));
        }

        let finding = game
            .frame
            .findings
            .pop()
            .filter(Finding::is_broken_guarantee);
        Ok(Self {
            finding: finding.ok_or("the run breaks no guarantee")?,
            game,
            lines,
            sentences,
            line_without_button,
        })
    }

    /// Plays the story's `par:` line. If that does not win, it searches for a short run that does.
    fn shortest(protocol: &Protocol, story: &Story, stories: &[Story]) -> Result<Self, String> {
        if let Ok(run) = Self::play(protocol, story, stories, story.par.clone()) {
            return Ok(run);
        }
        if has_buttons(protocol, story)
            && let Ok(lines) = clicks::shortest_run(protocol, story, stories)
        {
            return Self::play(protocol, story, stories, lines);
        }
        Self::play(protocol, story, stories, typed_run(protocol, story)?)
    }
}

fn open(protocol: &Protocol, story: &Story) -> Result<Game, String> {
    let game = Game::new(protocol, &story.start).map_err(|stop| stop.to_string())?;
    game.ok_or_else(|| "the story of this hunt does not begin".to_owned())
}

fn has_buttons(protocol: &Protocol, story: &Story) -> bool {
    matches!(&story.start, Start::Nodes(names) if buttons::are_defined(protocol, names))
}

/// Returns the moves of the story that are needed to break a guarantee, with loops unrolled.
fn typed_run(protocol: &Protocol, story: &Story) -> Result<Vec<String>, String> {
    let mut game = open(protocol, story)?;
    let mut moves = Vec::new();
    for line in story.lines() {
        let Ok(played) = within(TIME_LIMIT, CONTEXT, || game.play_and_list(&line)) else {
            break;
        };
        let effective = played.into_iter().filter(|played| played.has_effect);
        moves.extend(effective.map(|played| played.source.text));
    }
    let failure = random::replay(protocol, &story.start, moves, CONTEXT)
        .filter(|failure| failure.finding.is_broken_guarantee())
        .ok_or(
            "the story of this hunt breaks no guarantee; `cargo xtask verify` in the course \
            says why",
        )?;
    Ok(random::shrink(protocol, &story.start, failure, CONTEXT).moves)
}

/// Returns the rules of the stories that this story names after `also-fits:`.
fn also_fitting(story: &Story, stories: &[Story]) -> Result<Vec<String>, String> {
    let own = &story.narration;
    let rule_of = |name: &String| match story::named(stories, name) {
        Ok(other) if other.narration.rule != own.rule => Ok(other.narration.rule.clone()),
        _ => Err(format!(
            "`also-fits:` in {}.story names `{name}`; expected the name of another story of this \
             exercise",
            own.name
        )),
    };
    story.also_fits.iter().map(rule_of).collect()
}

/// Checks that the story's `par:` line wins the hunt using only the page's buttons. The line is
/// required if the protocol has buttons of its own, because searching for it would keep a reader
/// waiting. The error suggests a line.
pub(crate) fn check_buttons(
    protocol: &Protocol,
    story: &Story,
    stories: &[Story],
) -> Result<(), String> {
    also_fitting(story, stories)?;
    let error = match WinningRun::play(protocol, story, stories, story.par.clone()) {
        _ if story.par.is_empty() && !has_buttons(protocol, story) => return Ok(()),
        _ if story.par.is_empty() => "The story has no line `par:`".to_owned(),
        Ok(WinningRun {
            line_without_button: None,
            ..
        }) => return Ok(()),
        Ok(WinningRun {
            line_without_button: Some(line),
            ..
        }) => format!("In `par:`, no button plays `{line}`"),
        Err(error) => format!("In `par:`, {error}"),
    };
    Err(match clicks::shortest_run(protocol, story, stories) {
        Ok(lines) => format!("{error}. This line would do:\npar: {}", lines.join("; ")),
        Err(reason) => {
            format!("{error}. In the story itself, {reason}; add to `Playable::buttons`.")
        }
    })
}

impl Hunt {
    pub(crate) fn new(
        protocol: &Protocol,
        exercise: &str,
        story: &Story,
        stories: &[Story],
    ) -> Result<Self, String> {
        let WinningRun {
            game,
            lines,
            sentences,
            finding,
            ..
        } = WinningRun::shortest(protocol, story, stories)?;
        let narration = story.narration.clone();
        let plot: Vec<_> = narration
            .scenes
            .iter()
            .map(|scene| scene.text.as_str())
            .collect();
        Ok(Self {
            hints: vec![
                format!("The shortest known run ends like this. {finding}"),
                format!("In the handout, read {}.", narration.sections.join(" and ")),
                plot.join(" "),
            ],
            narration,
            exercise: exercise.to_owned(),
            rules: stories
                .iter()
                .map(|story| story.narration.rule.clone())
                .collect(),
            also_fitting: also_fitting(story, stories)?,
            hints_shown: 0,
            par: game.move_count,
            guarantees: game.guarantees,
            shortest: lines,
            sentences,
            best: None,
            is_won: None,
        })
    }

    pub(crate) fn into_sheet(mut self) -> Sheet {
        self.rules.retain(|rule| !self.also_fitting.contains(rule));
        Sheet {
            par: self.par,
            hints: self.hints,
            section_hint: 1,
            rules: self.rules,
            shortest: self.shortest,
            sentences: self.sentences,
        }
    }

    pub(crate) fn task(&self) -> String {
        let mut text = wrap(
            "",
            "These nodes run a solution with one mistake. Make them break one of these guarantees:",
        );
        text.extend(
            self.guarantees
                .iter()
                .map(|guarantee| wrap("  - ", guarantee)),
        );
        let advice = format!(
            "Then say which rule is missing. Par, the shortest run that the course knows, is {} \
             moves. If you are stuck, type `hint`.",
            self.par
        );
        text + &wrap("", &advice)
    }

    /// Records that the player has broken a guarantee in `count` moves, and returns the text to
    /// print.
    pub(crate) fn note_broken_guarantee(&mut self, count: usize) -> String {
        let par = self.par;
        self.best = Some(self.best.map_or(count, |best| best.min(count)));
        let mut text = format!("\nYou have broken a guarantee in {count} moves; par is {par}.\n");
        if self.is_won.is_none() {
            text += "Which rule is missing?\n";
            text.extend(
                (1..)
                    .zip(&self.rules)
                    .map(|(number, rule)| wrap(&format!("  {number}. "), rule)),
            );
            text += "Type `answer NUMBER`. You have one try, and may experiment first.\n";
        }
        text
    }

    pub(crate) fn next_hint(&mut self) -> String {
        self.hints_shown = self.hints.len().min(self.hints_shown + 1);
        let prefix = format!("  Hint {} of {}: ", self.hints_shown, self.hints.len());
        wrap(&prefix, &self.hints[self.hints_shown - 1])
    }

    pub(crate) fn answer(&mut self, number: &str) -> Result<String, String> {
        if self.is_won.is_some() {
            return Err("this hunt is over; `reveal` shows its mistake again".to_owned());
        }
        let best = self
            .best
            .ok_or("break a guarantee first, or give up with `reveal`")?;
        let rule = number
            .parse()
            .ok()
            .and_then(|number: usize| self.rules.get(number.checked_sub(1)?));
        let rule = rule.ok_or_else(|| {
            format!(
                "expected a number from 1 to {}, as in `answer 1`",
                self.rules.len()
            )
        })?;

        let also_fits = self.also_fitting.contains(rule);
        let is_right = also_fits || *rule == self.narration.rule;
        self.is_won = Some(is_right);
        let mut verdict = if is_right {
            format!(
                "✓ Right. Moves: {best}, par: {}, hints: {}.\n",
                self.par, self.hints_shown
            )
        } else {
            "✗ No, another rule is missing.\n".to_owned()
        };
        if also_fits {
            verdict += "  That rule fits the run too. This is the exact mistake in the code:\n";
        }
        Ok(verdict + &self.reveal())
    }

    pub(crate) fn reveal(&mut self) -> String {
        self.is_won.get_or_insert(false);
        let Narration {
            name,
            mistake,
            rule,
            sections,
            ..
        } = &self.narration;
        format!(
            "{}{}  The run that sets par:\n    {}\n  The whole story: cargo xtask why {} {name}\n",
            wrap("  The mistake: ", mistake),
            wrap(&format!("  The rule ({}): ", sections.join(", ")), rule),
            self.shortest.join("\n    "),
            self.exercise
        )
    }
}
