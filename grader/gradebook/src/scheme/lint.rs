//! Finds settings in a valid marking scheme that cannot affect any mark.

use super::{Exact, Rounding, Weighting};
use crate::ineffective::{Cause, Ineffective, Section};

impl Weighting<'_> {
    /// Returns the settings of the scheme that have no effect, whatever the students' results are.
    #[doc(hidden)]
    #[must_use]
    pub fn ineffective_settings(&self) -> Vec<Ineffective> {
        let scheme = self.scheme;
        let mut found = Vec::new();

        if !scheme.bonus_needs.is_zero() && !self.groups.iter().any(|group| group.is_bonus) {
            found.push(Section::Final.because(Cause::NoBonusGroup));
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
            }
            for item in &group.items {
                let column = scheme.columns.get(&item.name);
                if group.is_bonus && column.is_some_and(|column| column.blank_is_missing) {
                    found.push(Section::Column(item.name.clone()).because(Cause::BlanksInBonus));
                }
            }
        }

        for excuse in &scheme.excused {
            if excuse.from.is_empty() {
                let student = excuse.student.clone();
                found.push(Section::Excuse { student }.because(Cause::ExcusesNothing));
            }
        }
        found
    }
}
