//! Completes an instructor's spec with the course's tests and essential rules.
//!
//! A spec may be older than the course, so it can neither know every test nor be sure that the
//! tests it names still exist. What it says about a test counts, and the course decides the rest.

use std::collections::BTreeSet;

use formats::spec::{Credit, Criterion, EssentialRule, Spec};

/// A name with at most this many wrong letters is taken for a typing mistake.
const MAX_TYPOS: usize = 2;

/// The course's side of an exercise.
pub(super) struct Inheritance<'a> {
    /// The course's spec as it is written.
    written: &'a Spec,
    /// The course's spec with every test listed by its full name.
    listed: Spec,
    /// All hidden tests, including the instructor's.
    hidden: &'a [String],
    /// The names of the instructor's test files, whether or not they are in use.
    own_files: &'a BTreeSet<String>,
}

impl<'a> Inheritance<'a> {
    pub(super) fn new(
        written: &'a Spec,
        hidden: &'a [String],
        own_files: &'a BTreeSet<String>,
    ) -> Self {
        Self {
            written,
            listed: written.clone().with_tests(hidden),
            hidden,
            own_files,
        }
    }

    /// Returns `own`, which has only the instructor's lists of tests and essential rules, with the
    /// course's added and every test listed by its full name. Also returns the names in it that
    /// look like mistakes, and are not in the new spec.
    pub(super) fn complete(&self, mut own: Spec) -> (Spec, Vec<String>) {
        own.essential_rules = self.essential_rules(&own);
        let written = own.criteria.clone();
        own.criteria = self.assign_tests(&own);
        self.assign_remaining_tests(&mut own);
        self.fill_empty_criteria(&mut own, &written);
        self.inherit_timeouts(&mut own);

        // A stricter pass mark must not give unsafe code more points.
        let cap = self.listed.max_points_with_broken_rule();
        if own.essential_cap.is_none() && cap < own.max_points_with_broken_rule() {
            own.essential_cap = Some(cap);
        }

        // Stored results are scored with this spec too, and would all fail a test that never ran.
        let of_criteria = own.criteria.iter_mut().map(|it| &mut it.tests);
        let of_rules = own.essential_rules.iter_mut().map(|it| &mut it.tests);
        let mut mistakes = Vec::new();
        for tests in of_criteria.chain(of_rules) {
            mistakes.extend(tests.extract_if(.., |test| !self.hidden.contains(test)));
        }
        (own, mistakes)
    }

    /// Returns the course's essential rules, followed by those that `own` adds.
    fn essential_rules(&self, own: &Spec) -> Vec<EssentialRule> {
        let mut rules = self.listed.essential_rules.clone();
        for EssentialRule { rule, tests: names } in &own.essential_rules {
            let mut tests = self.hidden.to_vec();
            tests.retain(|test| names.iter().any(|name| covers(name, test)));

            let is_same = |known: &EssentialRule| {
                known.rule == *rule || BTreeSet::from_iter(&known.tests) == tests.iter().collect()
            };
            let inherited = rules.iter().position(is_same);
            // An instructor's own rule must not vanish because its file was left out.
            let is_missing = |name: &&String| {
                let has_file = self.hidden.iter().any(|test| covers(file_of(name), test));
                self.is_mistake(name, names) || inherited.is_none() && !has_file
            };
            tests.extend(names.iter().filter(is_missing).cloned());

            // A copy of a rule that the course has since reworded adds nothing.
            tests.retain(|test| !self.is_essential(test));
            let rule = rule.clone();
            match inherited {
                Some(index) => {
                    rules[index].rule = rule;
                    tests.retain(|test| !rules[index].tests.contains(test));
                    rules[index].tests.extend(tests);
                }
                None if tests.is_empty() => {}
                None => rules.push(EssentialRule { rule, tests }),
            }
        }
        rules
    }

    /// Returns the criteria of `own`, each with the tests that it names or inherits.
    fn assign_tests(&self, own: &Spec) -> Vec<Criterion> {
        let of_course = self.listed.criteria.iter().flat_map(|it| &it.tests);
        let added = self.hidden.iter();
        let added = added.filter(|test| self.listed.criterion_of(test).is_none());
        let all_names: Vec<String> = own.tests().into_iter().map(str::to_owned).collect();

        let mut criteria = own.criteria.clone();
        for criterion in &mut criteria {
            criterion
                .tests
                .retain(|name| self.is_mistake(name, &all_names));
        }
        for test in of_course.chain(added) {
            if let Some(index) = self.owner(own, test) {
                criteria[index].tests.push(test.clone());
            }
        }
        criteria
    }

    /// Returns the index of the criterion that names `test`, or else of the one that has it in the
    /// course.
    fn owner(&self, own: &Spec, test: &str) -> Option<usize> {
        let criteria = &own.criteria;
        let naming = |name: &str| {
            let mut lists = criteria.iter().map(|it| &it.tests);
            lists.position(|tests| tests.iter().any(|it| it == name))
        };
        let inherited = self.listed.criterion_of(test);
        let inherited = inherited.and_then(|it| criteria.iter().position(|c| c.name == it.name));
        let by_file = naming(file_of(test));

        // The course may have taken a test out of its file's criterion. That holds unless the spec
        // lists the tests of both criteria itself, and even then it waives no essential test.
        let is_waived = by_file.is_some_and(|index| criteria[index].points == 0);
        let set_apart = inherited.filter(|&index| {
            self.written.criterion_of(test).is_some()
                && (criteria[index].tests.is_empty() || is_waived && self.is_essential(test))
        });
        naming(test).or(set_apart).or(by_file).or(inherited)
    }

    /// Places the tests of the course's criteria that a complete spec has renamed or lacks.
    fn assign_remaining_tests(&self, own: &mut Spec) {
        for criterion in &self.listed.criteria {
            let mut remaining = criterion.clone();
            remaining
                .tests
                .retain(|test| own.criterion_of(test).is_none());
            if remaining.tests.is_empty() {
                continue;
            }

            let has_some = |it: &Criterion| it.tests.iter().any(|t| criterion.tests.contains(t));
            let is_empty = |it: &Criterion| it.tests.is_empty() && self.namesake(it).is_none();
            let heir = own.criteria.iter_mut().filter(|it| has_some(it));
            if let Some(heir) = heir.max_by_key(|it| it.points) {
                heir.tests.extend(remaining.tests);
            } else if let [only] =
                &mut graded(own).filter(|it| is_empty(it)).collect::<Vec<_>>()[..]
                && criterion.points > 0
            {
                only.tests = remaining.tests;
            } else {
                self.add_unknown_criterion(own, remaining);
            }
        }
    }

    /// Adds a criterion that `own` does not know, without points. Its essential tests have to
    /// count, so they join the largest criterion, where they weigh as little as a test can.
    fn add_unknown_criterion(&self, own: &mut Spec, mut criterion: Criterion) {
        let largest = graded(own).max_by_key(|it| (it.credit == Credit::Proportional, it.points));
        if let Some(largest) = largest.filter(|_| criterion.points > 0) {
            let essential = criterion.tests.extract_if(.., |it| self.is_essential(it));
            largest.tests.extend(essential);
        }
        criterion.points = 0;
        own.criteria.push(criterion);
    }

    /// Gives a criterion that is left without tests those that it has in the course, or else those
    /// of the files that it named as `written`. Other criteria have these tests too.
    fn fill_empty_criteria(&self, own: &mut Spec, written: &[Criterion]) {
        let assigned = own.clone();
        for (criterion, written) in own.criteria.iter_mut().zip(written) {
            if criterion.points == 0 || !criterion.tests.is_empty() {
                continue;
            }
            let mut tests = self.hidden.to_vec();
            tests.retain(|test| match self.namesake(criterion) {
                Some(namesake) => namesake.tests.contains(test),
                None => written.tests.iter().any(|it| covers(file_of(it), test)),
            });
            tests.retain(|test| !assigned.leaves_out(test));
            criterion.tests = tests;
        }
        own.criteria
            .retain(|criterion| criterion.points > 0 || !criterion.tests.is_empty());
    }

    /// Lets a criterion without a time limit of its own have the longer one that the course gives
    /// it.
    fn inherit_timeouts(&self, own: &mut Spec) {
        for criterion in &mut own.criteria {
            let inherited = self.namesake(criterion).and_then(|it| it.timeout_ms);
            let longer = inherited.filter(|ms| *ms > own.limits.test_timeout_ms);
            criterion.timeout_ms = criterion.timeout_ms.or(longer);
        }
    }

    /// Whether `name`, which is one of a spec's `names`, matches no test, and does not look like
    /// one that the course has removed.
    fn is_mistake(&self, name: &str, names: &[String]) -> bool {
        if self.hidden.iter().any(|test| covers(name, test)) {
            return false;
        }
        let is_path = name
            .chars()
            .all(|c| c.is_alphanumeric() || "_:".contains(c));
        let is_part = |test: &String| {
            test.starts_with(&format!("{name}::")) || test.ends_with(&format!("::{name}"))
        };
        let mut existing = self.hidden.iter().flat_map(|test| [test, file_of(test)]);
        let is_meant = |other: &str| {
            strsim::osa_distance(name, other) <= MAX_TYPOS && names.iter().all(|it| it != other)
        };
        !is_path
            || self.own_files.contains(file_of(name))
            || self.hidden.iter().any(is_part)
            || existing.any(is_meant)
    }

    fn is_essential(&self, test: &str) -> bool {
        let rules = self.listed.essential_rules.iter();
        rules.flat_map(|rule| &rule.tests).any(|it| it == test)
    }

    fn namesake(&self, criterion: &Criterion) -> Option<&Criterion> {
        let mut criteria = self.listed.criteria.iter();
        criteria.find(|it| it.name == criterion.name)
    }
}

fn graded(spec: &mut Spec) -> impl Iterator<Item = &mut Criterion> {
    spec.criteria.iter_mut().filter(|it| it.points > 0)
}

/// Whether `name` is that of `test` or of its file.
fn covers(name: &str, test: &str) -> bool {
    name == test || name == file_of(test)
}

pub(super) fn file_of(test: &str) -> &str {
    test.split_once("::").map_or(test, |(file, _)| file)
}

#[cfg(test)]
mod tests;
