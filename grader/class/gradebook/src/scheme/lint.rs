//! Finds settings in a valid marking scheme that cannot affect any mark.

use std::collections::BTreeMap;

use super::{Exact, Rounding, Weighting};
use crate::directory::Directory;
use crate::ineffective::{Cause, Ineffective, Section};

impl Weighting<'_> {
    /// Returns the settings of the scheme that have no effect, whatever the students' results are.
    pub fn ineffective_settings(&self, directory: &Directory<'_>) -> Vec<Ineffective> {
        let scheme = self.scheme;
        let mut found = Vec::new();

        if !scheme.bonus_needs.is_zero() && !self.groups.iter().any(|group| group.is_bonus) {
            found.push(Section::Final.because(Cause::NoBonusGroup));
        } else if scheme.bonus_needs == scheme.maximum {
            found.push(Section::Final.because(Cause::BonusNeedsMaximum));
        }
        for (letter, threshold) in &scheme.letters {
            let lowest_mark = threshold.rounded(&scheme.step, Rounding::Up);
            if scheme.letter(&lowest_mark).as_ref() != Some(letter) {
                found.push(Section::Final.because(Cause::UnreachableLetter(letter.clone())));
            }
        }

        for (group, written) in self.groups.iter().zip(&scheme.groups) {
            let section = Section::Group(group.name.clone());
            if !written.weights.is_empty() && group.items.len() == group.dropped + 1 {
                found.push(section.because(Cause::OnlyOneItemCounts));
            }
            if written.best.is_some() && group.dropped == 0 {
                found.push(section.because(Cause::AllItemsAreBest));
            }
            if group.at_least.as_ref().is_some_and(Exact::is_zero) {
                found.push(section.because(Cause::MinimumIsZero));
            } else if group.at_least.is_some() && scheme.letters.len() == 1 {
                found.push(section.because(Cause::OnlyOneLetter));
            } else if let Some(percent) = &group.at_least
                && self.groups.len() == 1
            {
                let mark = percent * &scheme.maximum / Exact::hundred();
                if scheme.round(&mark) <= scheme.highest_failing_mark() {
                    found.push(section.because(Cause::MinimumBelowPass));
                }
            }
            for item in &group.items {
                let column = scheme.columns.get(&item.name);
                if group.is_bonus && column.is_some_and(|column| column.blank_is_missing) {
                    found.push(Section::Column(item.name.clone()).because(Cause::BlanksInBonus));
                }
            }
        }

        found.extend(self.check_excuses(directory));
        found
    }

    fn check_excuses(&self, directory: &Directory<'_>) -> Vec<Ineffective> {
        // List the pairs of student and item that each excuse covers, and count the repeats.
        let mut excuses = Vec::new();
        let mut counts = BTreeMap::new();
        for excuse in &self.scheme.excused {
            let mut pairs = Vec::new();
            if let Ok(student) = directory.find(&excuse.student) {
                pairs.extend(self.excused_by(excuse).map(|item| (student.key, item)));
            }
            for &pair in &pairs {
                *counts.entry(pair).or_insert(0) += 1;
            }
            excuses.push((excuse, pairs));
        }

        let mut found = Vec::new();
        for (excuse, pairs) in excuses {
            let student = excuse.student.clone();
            let section = Section::Excuse { student };
            if excuse.from.is_empty() {
                found.push(section.because(Cause::ExcusesNothing));
            } else if !pairs.is_empty() && pairs.iter().all(|pair| counts[pair] > 1) {
                found.push(section.because(Cause::AlreadyExcused));
                // Discount this one, so that it is safe to remove every reported excuse.
                for pair in pairs {
                    counts.entry(pair).and_modify(|count| *count -= 1);
                }
            }
        }
        found
    }
}
