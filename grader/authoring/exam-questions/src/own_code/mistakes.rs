//! What the course's mutants show about an exercise: which essential rules people break most often,
//! in what kind of code, and which tests then fail.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use course::Exercise;
use formats::catalogue::section_number;
use formats::spec::EssentialRule;
use mutation::mutant::{self, Cost, GeneratedMutant, Mutant};

use super::check::{Check, main_sections, stems};

/// An essential rule, as its index in [`Mistakes::rules`].
pub(super) type Rank = usize;

/// A mutant that fails the exercise, or costs many points.
pub(super) struct Mistake {
    pub(super) title: String,
    /// The essential rule that it breaks.
    pub(super) rule: Option<Rank>,
    /// The tests that are meant to reject it.
    pub(super) tests: Vec<String>,
    /// The names of the functions that it changes, without their types.
    functions: Vec<String>,
    /// The [`stems`] of its title and of the lines that it changes.
    pub(super) stems: BTreeSet<String>,
}

pub(super) struct Mistakes {
    /// The essential rules, starting with the one that the most mutants break.
    pub(super) rules: Vec<EssentialRule>,
    /// The numbers of the handout's sections that each rule's tests are graded under.
    sections: Vec<Vec<String>>,
    pub(super) known: Vec<Mistake>,
}

impl Mistake {
    /// Whether all of its tests are among the failed `checks`.
    pub(super) fn is_shown_by(&self, checks: &[Check]) -> bool {
        let has_failed = |test: &String| checks.iter().any(|it| it.test == *test);
        self.tests.iter().all(has_failed)
    }

    /// Whether it is in a function with the same name as that of a `change` to another solution.
    pub(super) fn is_near(&self, change: &GeneratedMutant) -> bool {
        let name = change.short_name.rsplit("::").next();
        self.functions.iter().any(|it| Some(&**it) == name)
    }
}

impl Mistakes {
    pub(super) fn of(exercise: &Exercise) -> Self {
        // `verify` reports the mutants that cannot be read.
        let (mutants, _) = mutant::load_folder(&exercise.folder.join("mutants"));
        let tests_of = |mutant: &Mutant| match exercise.syllabus_version() {
            Some(version) => version
                .mutants
                .get(&mutant.name)
                .into_iter()
                .cloned()
                .collect(),
            None => mutant.kills_by().to_vec(),
        };
        let breaks = |mutant: &Mutant, rule: &EssentialRule| match mutant.breaks() {
            Some(words) if !exercise.is_of_syllabus() => rule.rule.contains(words),
            _ => tests_of(mutant).iter().any(|it| rule.tests.contains(it)),
        };
        let mut rules = exercise.spec.essential_rules.clone();
        rules.sort_by_key(|rule| Reverse(mutants.iter().filter(|it| breaks(it, rule)).count()));

        let serious = mutants.iter().filter(|it| it.costs >= Some(Cost::Serious));
        let known = serious.map(|mutant| {
            let (functions, lines): (Vec<_>, Vec<_>) = mutant.changed_lines().into_iter().unzip();
            Mistake {
                title: mutant.title.clone(),
                rule: rules.iter().position(|rule| breaks(mutant, rule)),
                tests: tests_of(mutant),
                functions: functions.into_iter().map(str::to_owned).collect(),
                stems: stems(&format!("{} {}", mutant.title, lines.join(" "))),
            }
        });
        let known = known.filter(|it| !it.tests.is_empty()).collect();
        let sections_of = |rule: &EssentialRule| {
            let criteria = exercise.spec.criteria.iter();
            let criteria = criteria.filter(|it| it.tests.iter().any(|it| rule.tests.contains(it)));
            criteria
                .map(|it| section_number(&it.passage).to_owned())
                .collect()
        };
        let sections = rules.iter().map(sections_of).collect();
        Self {
            rules,
            sections,
            known,
        }
    }

    /// Returns the essential rule that a `test` belongs to.
    pub(super) fn rule_of(&self, test: &String) -> Option<Rank> {
        self.rules.iter().position(|it| it.tests.contains(test))
    }

    pub(super) fn rejected_by(&self, test: &String) -> impl Iterator<Item = &Mistake> {
        self.known.iter().filter(|it| it.tests.contains(test))
    }

    /// Returns the rule of each essential test among the failed `checks`.
    pub(super) fn broken_rules(&self, checks: &[Check]) -> Vec<Rank> {
        checks
            .iter()
            .filter_map(|it| self.rule_of(&it.test))
            .collect()
    }

    /// Returns those of the failed `checks` that may show the fault of a `change` most directly.
    pub(super) fn leads<'a>(
        &self,
        change: &GeneratedMutant,
        checks: &'a [Check],
    ) -> Vec<&'a Check> {
        // An ordinary test bears on an essential rule if it rejects a mutant that breaks the rule.
        let broken = self.broken_rules(checks);
        let bears_on_it = |check: &&Check| {
            let rules = self.rejected_by(&check.test).map(|it| it.rule);
            let mut rules = rules.chain([self.rule_of(&check.test)]).flatten();
            broken.is_empty() || rules.any(|rule| broken.contains(&rule))
        };
        let mut leads: Vec<&Check> = checks.iter().filter(bears_on_it).collect();

        // The tests that reject the course's mutants of the same function look straight at it.
        let mut near = leads.clone();
        near.retain(|check| self.rejected_by(&check.test).any(|it| it.is_near(change)));
        let main = main_sections(if near.is_empty() { &leads } else { &near });
        leads.retain(|it| main.is_empty() || it.sections.iter().any(|it| main.contains(it)));
        leads
    }

    /// Returns the broken essential rule that is closest to the `lead`. A test of one rule may also see
    /// the breach of another, so the lead's section, similar mutants and a `guess` each get a vote.
    pub(super) fn main_rule(
        &self,
        lead: &Check,
        checks: &[Check],
        guess: Option<Rank>,
    ) -> Option<Rank> {
        let broken = self.broken_rules(checks);
        broken.iter().copied().max_by_key(|rule| {
            let is_alike = |it: &Mistake| it.rule == Some(*rule) && it.is_shown_by(checks);
            let votes = [
                self.sections[*rule]
                    .iter()
                    .any(|it| lead.sections.contains(it)),
                self.known.iter().any(is_alike),
                guess == Some(*rule),
            ];
            let failures = broken.iter().filter(|it| *it == rule).count();
            (votes.iter().filter(|it| **it).count(), votes[0], failures)
        })
    }
}

#[cfg(test)]
mod tests {
    use test_support::fixtures::real_course;

    use super::Mistakes;

    #[test]
    fn a_sheet_on_raft_is_about_votes_commits_and_applied_entries() {
        let mistakes = Mistakes::of(&real_course().exercise("raft-core").unwrap());
        for words in ["at most one leader", "is never lost", "in the same order"] {
            let rank = mistakes.rules.iter().position(|it| it.rule.contains(words));
            assert!(matches!(rank, Some(0..3)), "`{words}` has rank {rank:?}");
        }
    }
}
