//! `hunt`: the nodes have the mistake of one story. The player breaks a guarantee, and then names the missing rule.

use serde::Serialize;
use spacetime::story::{Narration, wrap};

use crate::random;
use crate::steered::Protocol;
use crate::story::{self, Story};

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
    hints: Vec<String>,
    hints_shown: usize,
    shortest: Vec<String>,
    /// The fewest moves in which the player has broken a guarantee.
    best: Option<usize>,
    /// None until the player has answered or given up.
    pub(crate) is_won: Option<bool>,
}

/// A hunt for the page, which keeps the score itself.
#[derive(Serialize)]
pub(crate) struct Sheet {
    par: usize,
    hints: Vec<String>,
    rules: Vec<String>,
    shortest: Vec<String>,
}

/// Writing several commands on one line saves nothing, and checks are free.
pub(crate) fn count_moves(lines: &[String]) -> usize {
    let commands = lines.iter().flat_map(|line| line.split(';'));
    commands
        .filter(|it| !it.trim().is_empty() && !story::is_check(it))
        .count()
}

impl Hunt {
    pub(crate) fn new(
        protocol: &Protocol,
        exercise: &str,
        story: &Story,
        all: &[Story],
    ) -> Result<Self, String> {
        let mut moves = story.lines();
        moves.retain(|line| !story::is_check(line));
        let context = "the story of this hunt";
        let failure = random::replay(protocol, &story.start, moves, context)
            .filter(|(_, finding)| finding.is_broken_guarantee())
            .ok_or("the story of this hunt breaks no guarantee; `cargo xtask verify` in the course says why")?;
        let (shortest, finding) = random::shrink(protocol, &story.start, failure, context);
        let narration = story.narration.clone();
        let plot = Vec::from_iter(narration.scenes.iter().map(|it| it.text.as_str()));
        Ok(Self {
            hints: vec![
                format!("The shortest known run ends like this. {finding}"),
                format!("In the handout, read {}.", narration.sections.join(" and ")),
                plot.join(" "),
            ],
            narration,
            exercise: exercise.to_owned(),
            rules: all.iter().map(|it| it.narration.rule.clone()).collect(),
            hints_shown: 0,
            shortest,
            best: None,
            is_won: None,
        })
    }

    pub(crate) fn sheet(self) -> Sheet {
        Sheet {
            par: count_moves(&self.shortest),
            hints: self.hints,
            rules: self.rules,
            shortest: self.shortest,
        }
    }

    pub(crate) fn task(&self) -> String {
        let par = count_moves(&self.shortest);
        wrap(
            "",
            &format!(
                "These nodes run a solution with one mistake. Make them break a guarantee of the handout, and then \
                 say which rule is missing. Par, the shortest run that the course knows, is {par} moves. If you are stuck, type `hint`."
            ),
        )
    }

    /// What to print when the last of these `moves` has broken a guarantee.
    pub(crate) fn note_breach(&mut self, moves: &[String]) -> String {
        let (count, par) = (count_moves(moves), count_moves(&self.shortest));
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

    pub(crate) fn hint(&mut self) -> String {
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
            .and_then(|it: usize| self.rules.get(it.checked_sub(1)?));
        let rule = rule.ok_or_else(|| {
            format!(
                "expected a number from 1 to {}, as in `answer 1`",
                self.rules.len()
            )
        })?;
        let verdict = match self.is_won.insert(*rule == self.narration.rule) {
            true => format!(
                "✓ Right. Moves: {best}, par: {}, hints: {}.\n",
                count_moves(&self.shortest),
                self.hints_shown
            ),
            false => "✗ No, another rule is missing.\n".to_owned(),
        };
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
