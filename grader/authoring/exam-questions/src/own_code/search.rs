//! Tries changes until the time for one student is up, and chooses the three best.

use std::collections::VecDeque;
use std::sync::Mutex;
use std::time::Instant;

use source::Files;

use super::harm::{Harm, Tests};
use super::mistakes::Rank;
use super::sample::Change;
use super::{CodeQuestion, Excerpt, QUESTIONS, Subject};

/// How long to look for better questions, and how long for missing ones, in grades of the solution.
const GRADES_TO_IMPROVE: f64 = 0.8;
const GRADES_TO_COMPLETE: f64 = 3.0;
/// While questions are missing, this many steps are taken however long they last. Otherwise a
/// machine that has become busy would cost a student questions.
const MIN_STEPS: usize = 24;

/// The names of the questions that a class has been asked, with one list for each student.
pub type Sheets = Vec<Vec<String>>;

/// A change that leaves the ordinary case working.
struct Subtle<'a> {
    change: Change<'a>,
    /// The public tests that it fails.
    public_tests: Vec<String>,
}

/// A change that is worth a question.
struct Find<'a> {
    subtle: Subtle<'a>,
    harm: Harm,
}

/// The search for questions about one solution.
pub(super) struct Search<'a> {
    tests: Tests<'a>,
    files: &'a Files,
    own_bug: Option<(Rank, CodeQuestion)>,
    /// The changes that wait for the public tests, and those that wait for the hidden ones.
    unseen: VecDeque<Change<'a>>,
    untried: Vec<Subtle<'a>>,
    finds: Vec<Find<'a>>,
}

impl Subtle<'_> {
    fn times_asked(&self, sheets: &Sheets) -> usize {
        sheets
            .iter()
            .filter(|it| it.contains(&self.change.shape))
            .count()
    }

    /// Whether one answer might do for both, or one excerpt might give the other's answer away.
    fn resembles(&self, other: &Self) -> bool {
        let [one, two] = [self, other].map(|it| &it.change);
        one.shape == two.shape
            || one.candidate.mutant.function == two.candidate.mutant.function
            || !self.public_tests.is_empty() && self.public_tests == other.public_tests
    }
}

impl Find<'_> {
    /// The sections of the rule that its key leads with.
    fn sections(&self) -> &[String] {
        &self.harm.checks[0].sections
    }
}

impl<'a> Search<'a> {
    pub(super) fn new(
        tests: Tests<'a>,
        files: &'a Files,
        unseen: Vec<Change<'a>>,
    ) -> Result<Self, String> {
        Ok(Self {
            own_bug: tests.own_bug()?,
            tests,
            files,
            unseen: unseen.into(),
            untried: Vec::new(),
            finds: Vec::new(),
        })
    }

    /// Returns one student's questions, and adds them to those of the `class`.
    pub(super) fn questions(&mut self, class: &Mutex<Sheets>) -> Result<Vec<CodeQuestion>, String> {
        let began = Instant::now();
        let mut steps = 0;
        loop {
            // Other threads must see a choice before they make theirs, but need not wait for tests.
            let mut sheets = class.lock().expect("no thread panics with the lock");
            let chosen = self.choose(&sheets);
            let spent = began.elapsed().div_duration_f64(self.tests.time_of_a_grade);
            let goes_on = match self.names(&chosen).len() {
                QUESTIONS => spent < GRADES_TO_IMPROVE,
                _ => spent < GRADES_TO_COMPLETE || steps < MIN_STEPS,
            };
            if !goes_on || self.unseen.is_empty() && self.untried.is_empty() {
                sheets.push(self.names(&chosen));
                let own_bug = self.own_bug.iter().map(|it| it.1.clone());
                let changes = chosen.iter().map(|it| self.question(it));
                return Ok(own_bug.chain(changes).collect());
            }

            // The public tests are quick, and know the mistakes that matter. So a change that they
            // miss, or one that would repeat a question, waits until they have seen all others.
            let waits = |it: &Subtle<'_>| {
                (
                    chosen.iter().any(|find| find.subtle.resembles(it)),
                    it.times_asked(&sheets) > 0,
                    it.public_tests.is_empty(),
                )
            };
            let next = self.untried.iter().map(waits).zip(0..).min();
            let next =
                next.filter(|(waits, _)| *waits == Default::default() || self.unseen.is_empty());
            drop(sheets);

            steps += 1;
            if let Some((_, index)) = next {
                let subtle = self.untried.remove(index);
                let harm = self.tests.try_change(&subtle.change)?;
                self.finds.extend(harm.map(|harm| Find { subtle, harm }));
            } else if let Some(change) = self.unseen.pop_front() {
                let failed = self.tests.look_at(&change)?;
                self.untried.extend(failed.map(|public_tests| Subtle {
                    change,
                    public_tests,
                }));
            }
        }
    }

    fn names(&self, chosen: &[&Find<'_>]) -> Vec<String> {
        let own_bug = self.own_bug.iter().map(|it| &it.1.name);
        let shapes = chosen.iter().map(|it| &it.subtle.change.shape);
        own_bug.chain(shapes).cloned().collect()
    }

    fn covers(&self, chosen: &[&Find<'_>], rule: Option<Rank>) -> bool {
        self.own_bug.as_ref().is_some_and(|it| Some(it.0) == rule)
            || chosen.iter().any(|it| it.harm.rule == rule)
    }

    /// Returns the best changes so far. A sheet has one for each of the first three essential rules,
    /// unless there is none, or most of the class has had it already. The fewer tests a
    /// change fails, the more particular is the situation that it needs.
    fn choose(&self, sheets: &Sheets) -> Vec<&Find<'a>> {
        let mut chosen: Vec<&Find<'_>> = Vec::new();
        for number in usize::from(self.own_bug.is_some())..QUESTIONS {
            let repeats = |find: &Find<'_>| {
                let mut others = chosen.iter();
                others
                    .any(|it| it.subtle.resembles(&find.subtle) || it.harm.tests == find.harm.tests)
            };
            // No two students get the same three. If need be, a story takes the last place.
            let copies_a_sheet = |find: &Find<'_>| {
                let names = self.names(&[&chosen[..], &[find]].concat());
                let has_all = |sheet: &Vec<String>| names.iter().all(|it| sheet.contains(it));
                number + 1 == QUESTIONS && sheets.iter().any(has_all)
            };
            let others = self
                .finds
                .iter()
                .filter(|it| !repeats(it) && !copies_a_sheet(it));
            let best = others.min_by_key(|find| {
                let times_asked = find.subtle.times_asked(sheets);
                (
                    self.covers(&chosen, find.harm.rule) || find.harm.rule >= Some(QUESTIONS),
                    2 * times_asked > sheets.len().max(2),
                    find.subtle.change.removes_step,
                    chosen.iter().any(|it| it.sections() == find.sections()),
                    find.harm.rule,
                    times_asked,
                    find.harm.tests.len(),
                )
            });
            chosen.extend(best);
        }
        chosen
    }

    fn question(&self, Find { subtle, harm }: &Find<'_>) -> CodeQuestion {
        let mutant = &subtle.change.candidate.mutant;
        CodeQuestion {
            name: subtle.change.shape.clone(),
            subject: Subject::Change {
                excerpt: Excerpt::of(&self.files[&mutant.file], mutant),
                replacement: Some(mutant.edit.text.clone()).filter(|it| !it.is_empty()),
                checks: harm.checks.clone(),
            },
        }
    }
}
