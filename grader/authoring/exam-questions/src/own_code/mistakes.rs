//! What the course's mutants show about an exercise: which essential rules people break most often,
//! and which tests then fail.

use std::cmp::Reverse;

use course::Exercise;
use formats::catalogue::{PublicTest, section_number};
use formats::spec::EssentialRule;
use mutation::mutant::{self, Cost, Mutant};
use starter::public_tests;
use texts::handout::Handout;

/// An essential rule, as its index in [`Mistakes::rules`].
pub(super) type Rank = usize;

/// A mutant that fails the exercise, or costs many points.
pub(super) struct Mistake {
    pub(super) title: String,
    /// The tests that are meant to reject it.
    pub(super) tests: Vec<String>,
}

pub(super) struct Mistakes {
    /// The essential rules, starting with the one that the most mutants break.
    pub(super) rules: Vec<EssentialRule>,
    known: Vec<Mistake>,
    /// Each of these aims at a typical mistake in one section of the handout.
    public_tests: Vec<PublicTest>,
}

impl Mistakes {
    pub(super) fn of(exercise: &Exercise) -> Self {
        // `verify` reports the mutants that cannot be read.
        let (mutants, _) = mutant::load_folder(&exercise.folder.join("mutants"));
        let tests_of = |mutant: &Mutant| match exercise.syllabus_version() {
            Some(version) => Vec::from(version.mutants.get(&mutant.name).cloned().as_slice()),
            None => mutant.kills_by().to_vec(),
        };
        let breaks = |mutant: &Mutant, rule: &EssentialRule| match mutant.breaks() {
            Some(words) if !exercise.is_of_syllabus() => rule.rule.contains(words),
            _ => tests_of(mutant).iter().any(|it| rule.tests.contains(it)),
        };
        let mut rules = exercise.spec.essential_rules.clone();
        rules.sort_by_key(|rule| Reverse(mutants.iter().filter(|it| breaks(it, rule)).count()));

        let serious = mutants.iter().filter(|it| it.costs >= Some(Cost::Serious));
        let known = serious.map(|mutant| Mistake {
            title: mutant.title.clone(),
            tests: tests_of(mutant),
        });
        let handout = Handout::read(&exercise.handout_path()).ok();
        let public = exercise.public_files().ok().zip(handout);
        Self {
            public_tests: public
                .map_or_default(|(files, handout)| public_tests::list(&files, &handout)),
            rules,
            known: known.collect(),
        }
    }

    /// Returns the essential rule that a hidden `test` belongs to.
    pub(super) fn rule_of(&self, test: &String) -> Option<Rank> {
        self.rules.iter().position(|it| it.tests.contains(test))
    }

    /// Returns the number of the section that a public `test` is about.
    pub(super) fn section_of(&self, test: &str) -> Option<&str> {
        let test = self.public_tests.iter().find(|it| it.name == test)?;
        test.section.as_deref().map(section_number)
    }

    pub(super) fn rejected_by(&self, test: &String) -> impl Iterator<Item = &Mistake> {
        self.known.iter().filter(|it| it.tests.contains(test))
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
