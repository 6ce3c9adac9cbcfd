//! Tries changes until three of them make a good sheet, or the time for one student is up.

use std::sync::Mutex;
use std::time::Instant;

use source::Files;

use super::harm::{Harm, Tests};
use super::mistakes::Rank;
use super::sample::Change;
use super::{CodeQuestion, Excerpt, QUESTIONS, Subject};

/// How long to look for better questions, and how long for missing ones, in grades of the solution.
const GRADES_TO_IMPROVE: f64 = 1.5;
const GRADES_TO_COMPLETE: f64 = 3.0;
/// While questions are missing, this many changes are tried however long they take. Otherwise a
/// machine that has become busy would cost a student questions.
const MIN_TRIES: usize = 24;
/// A change with more flaws gives way to one about any other essential rule.
const MAX_FLAWS: usize = 3;

/// The names of the questions that a class has been asked, with one list for each student.
pub type Sheets = Vec<Vec<String>>;

/// A change that is worth a question.
struct Find<'a> {
    change: Change<'a>,
    harm: Harm,
}

/// The search for questions about one solution.
pub(super) struct Search<'a> {
    tests: Tests<'a>,
    files: &'a Files,
    own_bug: Option<(Rank, CodeQuestion)>,
    untried: Vec<Change<'a>>,
    finds: Vec<Find<'a>>,
}

impl Change<'_> {
    fn times_asked(&self, sheets: &Sheets) -> usize {
        sheets.iter().filter(|it| it.contains(&self.shape)).count()
    }
}

impl Find<'_> {
    /// Whether both change some of the same code, or look alike.
    fn overlaps(&self, other: &Self) -> bool {
        let [a, b] = [self, other].map(|find| &find.change.candidate.mutant);
        let [left, right] = [a, b].map(|mutant| &mutant.edit.range);
        self.change.shape == other.change.shape
            || a.file == b.file
                && (a.line == b.line || left.start < right.end && right.start < left.end)
    }

    /// Adds to its flaws how much this repeats the `chosen` changes and other `sheets`.
    fn cost(&self, chosen: &[&Self], sheets: &Sheets) -> usize {
        let function = &self.change.candidate.mutant.function;
        let same_function = |it: &&Self| it.change.candidate.mutant.function == *function;
        // If the same tests fail, one answer would probably do for both questions.
        let tests = |find: &Self| {
            find.harm
                .checks
                .iter()
                .map(|it| it.test.clone())
                .collect::<Vec<_>>()
        };
        let same_tests = |it: &&Self| tests(it) == tests(self);
        self.harm.flaws
            + usize::from(chosen.iter().any(same_function))
            + 3 * usize::from(chosen.iter().any(same_tests))
            + 2 * self.change.times_asked(sheets)
    }
}

impl<'a> Search<'a> {
    pub(super) fn new(
        tests: Tests<'a>,
        files: &'a Files,
        untried: Vec<Change<'a>>,
    ) -> Result<Self, String> {
        Ok(Self {
            own_bug: tests.own_bug()?,
            tests,
            files,
            untried,
            finds: Vec::new(),
        })
    }

    /// Returns one student's questions, and adds them to those of the `class`.
    pub(super) fn questions(&mut self, class: &Mutex<Sheets>) -> Result<Vec<CodeQuestion>, String> {
        let began = Instant::now();
        let mut tries = 0;
        loop {
            // Other threads must see a choice before they make theirs, but need not wait for tests.
            let mut sheets = class.lock().expect("no thread panics with the lock");
            let chosen = self.choose(&sheets);
            let spent = began.elapsed().div_duration_f64(self.tests.time_of_a_grade);
            let is_complete =
                self.names(&chosen).len() == QUESTIONS && !self.is_taken(&chosen, &sheets);
            let goes_on = |(need, _): &(Need, usize)| match is_complete {
                true => spent < GRADES_TO_IMPROVE && *need < Need::None,
                false => tries < MIN_TRIES || spent < GRADES_TO_COMPLETE,
            };
            let Some((_, index)) = self.most_promising(&chosen, &sheets).filter(goes_on) else {
                sheets.push(self.names(&chosen));
                let own_bug = self.own_bug.iter().map(|it| it.1.clone());
                let changes = chosen.iter().map(|it| self.question(it));
                return Ok(own_bug.chain(changes).collect());
            };
            drop(sheets);

            // Take a first look at the change, or else try it in full.
            tries += 1;
            let mut change = self.untried.remove(index);
            if change.seen.is_some() {
                let harm = self.tests.try_change(&change)?;
                self.finds.extend(harm.map(|harm| Find { change, harm }));
            } else if let Some(rules) = self.tests.look_at(&change)? {
                change.seen = Some(rules);
                self.untried.insert(index, change);
            }
        }
    }

    fn names(&self, chosen: &[&Find<'_>]) -> Vec<String> {
        let own_bug = self.own_bug.iter().map(|it| &it.1.name);
        let shapes = chosen.iter().map(|it| &it.change.shape);
        own_bug.chain(shapes).cloned().collect()
    }

    /// Whether another student has all of these questions.
    fn is_taken(&self, chosen: &[&Find<'_>], sheets: &Sheets) -> bool {
        let names = self.names(chosen);
        sheets
            .iter()
            .any(|sheet| names.iter().all(|it| sheet.contains(it)))
    }

    fn covers(&self, chosen: &[&Find<'_>], rule: Rank) -> bool {
        self.own_bug.as_ref().is_some_and(|it| it.0 == rule)
            || chosen.iter().any(|it| it.harm.rule == Some(rule))
    }

    /// Returns the best changes so far. Every sheet asks about the first essential rules for which
    /// there is a change, unless most of the class has had that change already.
    fn choose(&self, sheets: &Sheets) -> Vec<&Find<'a>> {
        let mut chosen: Vec<&Find<'_>> = Vec::new();
        for number in usize::from(self.own_bug.is_some())..QUESTIONS {
            let is_last = number + 1 == QUESTIONS;
            let finds = self.finds.iter();
            let others = finds.filter(|find| !chosen.iter().any(|it| it.overlaps(find)));
            let best = others.min_by_key(|find| {
                let rule = find.harm.rule;
                (
                    is_last && self.is_taken(&[&chosen[..], &[find]].concat(), sheets),
                    rule.is_none(),
                    find.harm.flaws > MAX_FLAWS,
                    rule.is_some_and(|rule| self.covers(&chosen, rule)),
                    2 * find.change.times_asked(sheets) > sheets.len().max(2),
                    rule.filter(|rule| !self.covers(&chosen, *rule)),
                    find.cost(&chosen, sheets),
                )
            });
            chosen.extend(best);
        }
        chosen
    }

    /// Returns the index of the untried change that is most likely to improve on the `chosen` ones.
    fn most_promising(&self, chosen: &[&Find<'_>], sheets: &Sheets) -> Option<(Need, usize)> {
        let main_rules = 0..QUESTIONS.min(self.tests.mistakes.rules.len());
        let lacks_main_rule = main_rules.clone().any(|rule| !self.covers(chosen, rule));
        let is_flawed = |at: usize| chosen[at].cost(&chosen[..at], sheets) > 1;
        let need = |rule: &Rank| match chosen.iter().position(|it| it.harm.rule == Some(*rule)) {
            Some(at) if is_flawed(at) => Need::Better,
            _ if self.covers(chosen, *rule) => Need::None,
            _ if main_rules.contains(rule) => Need::Missing,
            _ if lacks_main_rule => Need::Better,
            _ => Need::None,
        };
        let has_gap = lacks_main_rule || (0..chosen.len()).any(is_flawed);
        let changes = self.untried.iter().enumerate().map(|(index, change)| {
            let rules = change.seen.as_deref().unwrap_or(change.guess.as_slice());
            let is_hit = change.seen.is_some() && !rules.is_empty();
            let mut need = rules.iter().map(need).min().unwrap_or(Need::None);
            // The quickest tests miss some faults, and a guess at the rule may be wrong.
            if has_gap && !is_hit {
                need = need.min(Need::Remote);
            }
            let can_wait = change.times_asked(sheets) > 0 || change.candidate.mutant.is_blunt();
            (need, can_wait, !is_hit, change.seen.is_some(), index)
        });
        changes.min().map(|(need, .., index)| (need, index))
    }

    fn question(&self, find: &Find<'_>) -> CodeQuestion {
        let mutant = &find.change.candidate.mutant;
        let check = find.harm.lead.clone();
        let rules = &self.tests.mistakes.rules;
        CodeQuestion {
            name: find.change.shape.clone(),
            subject: Subject::Change {
                excerpt: Excerpt::of(&self.files[&mutant.file], mutant),
                replacement: Some(mutant.edit.text.clone()).filter(|it| !it.is_empty()),
                other_sections: check.other_sections(&find.harm.checks),
            },
            essential_rule: find.harm.rule.map(|rule| rules[rule].rule.clone()),
            check,
        }
    }
}

/// How much a sheet needs a question about some rule, from most to least.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Need {
    Missing,
    Better,
    Remote,
    None,
}
