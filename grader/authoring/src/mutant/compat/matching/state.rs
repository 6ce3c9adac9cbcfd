//! The state of matching a mutant's items with the reference.

use std::collections::BTreeSet;
use std::ops::{Range, RangeInclusive};

use crate::lexed::Lexed;

use super::super::compare::Difference;
use super::super::lines::{Element, elements};
use crate::mutant::changes::Change;
use crate::mutant::misfit::Misfit;
use crate::mutant::outline::Outline;
use crate::mutant::outlined::Outlined;
use crate::mutant::read::{Items, Mutant};

/// A mutant and the reference, with the changes and errors found so far.
pub(super) struct Matching<'a> {
    pub(super) mutant: &'a Mutant,
    pub(super) items: &'a Items,
    pub(super) lexed: &'a Lexed<'a>,
    pub(super) own: &'a Outline,
    pub(super) reference: &'a Outlined<'a>,
    pub(super) changes: Vec<Change>,
    pub(super) changed: bool,
    /// The lines whose markers belong to an item.
    pub(super) claimed: BTreeSet<usize>,
    pub(super) misfits: Vec<Misfit>,
}

impl<'a> Matching<'a> {
    pub(super) fn new(
        mutant: &'a Mutant,
        items: &'a Items,
        lexed: &'a Lexed<'a>,
        own: &'a Outline,
        reference: &'a Outlined<'a>,
    ) -> Self {
        Self {
            mutant,
            items,
            lexed,
            own,
            reference,
            changes: Vec::new(),
            changed: false,
            claimed: BTreeSet::new(),
            misfits: Vec::new(),
        }
    }

    /// Whether a `Removes:` line deletes this range.
    pub(super) fn is_removed(&self, path: &str, range: &Range<usize>) -> bool {
        self.changes.iter().any(|Change { path: file, edit }| {
            edit.text.is_empty() && file == path && encloses(&edit.range, range)
        })
    }

    /// Returns the lines of `code` with the markers of the item at `whole`: those on its lines, and
    /// those between it and the previous item. It records these markers as used.
    pub(super) fn claim_elements(
        &mut self,
        code: &Range<usize>,
        whole: &Range<usize>,
    ) -> Vec<Element> {
        let before = self.lexed.code_before(whole.start);
        let after = before.map_or(1, |token| self.lexed.line(token.range.end - 1) + 1);
        let first = after.min(self.lexed.line(whole.start));
        let claimed: RangeInclusive<usize> = first..=self.lexed.line(whole.end - 1);
        self.claimed.extend(claimed.clone());
        elements(self.lexed, code, &claimed)
    }

    /// Reports the differences in `item` that its markers do not account for.
    pub(super) fn report_differences(&mut self, item: String, differences: Vec<Difference>) {
        for found in differences {
            self.misfit_at(found.line, item.clone(), found.message, &found.remedy);
        }
    }

    /// Reports an error at a byte offset in the mutant's file.
    pub(super) fn misfit(&mut self, offset: usize, item: String, message: String, remedy: &str) {
        self.misfit_at(self.lexed.line(offset), item, message, remedy);
    }

    /// Reports an error on a line of the mutant's file.
    pub(super) fn misfit_at(&mut self, line: usize, item: String, message: String, remedy: &str) {
        self.misfits.push(Misfit {
            mutant: self.mutant.path.display().to_string(),
            line,
            item,
            message,
            remedy: remedy.to_owned(),
        });
    }
}

/// Whether `inner` lies in `outer`.
pub(super) fn encloses(outer: &Range<usize>, inner: &Range<usize>) -> bool {
    outer.start <= inner.start && inner.end <= outer.end
}
