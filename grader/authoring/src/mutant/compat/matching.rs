//! Finds the counterpart in the reference for each item of a mutant.

use std::ops::Range;

use rules::source::Edit;

use super::compare::{Origin, compare};
use super::lines::{code_lines, marker_lines};
use super::removal;
use crate::lexed::Lexed;
use crate::mutant::changes::Change;
use crate::mutant::misfit::Misfit;
use crate::mutant::outline::{Block, Outline, Slot};
use crate::mutant::outlined::Outlined;
use crate::mutant::read::{Items, Mutant};
use crate::mutant::walk::add_file;

mod added;
mod state;

use state::{Matching, encloses};

/// Converts the `items` of `mutant` to edits of the `reference`.
///
/// # Errors
///
/// Returns every [`Misfit`] that was found.
pub(in crate::mutant) fn match_up(
    mutant: &Mutant,
    items: &Items,
    reference: &Outlined<'_>,
) -> Result<Vec<Change>, Vec<Misfit>> {
    let lexed = Lexed::new(&items.text);
    let mut own = Outline::default();
    add_file(&mut own, &items.ast, &lexed, "", &[]);
    let mut matching = Matching::new(mutant, items, &lexed, &own, reference);
    matching.run();
    matching.finish()
}

impl<'a> Matching<'a> {
    fn run(&mut self) {
        let own = self.own;
        for removal in &self.items.removes {
            self.remove(&removal.item, removal.line);
        }
        let (added, known): (Vec<&Block>, Vec<&Block>) = own
            .blocks
            .iter()
            .partition(|block| self.blocks_like(block).is_empty());
        for block in known {
            self.check_header(block);
        }
        for block in &added {
            self.add_block(block);
        }
        for (index, slot) in own.slots.iter().enumerate() {
            if added
                .iter()
                .any(|block| encloses(&block.whole, &slot.whole))
            {
                continue;
            }
            if own.slots[..index].iter().any(|other| other.key == slot.key) {
                let message = "the mutant has this item twice".to_owned();
                self.misfit(slot.whole.start, slot.key.to_string(), message, "keep one");
            } else {
                self.match_slot(slot);
            }
        }
        for import in &own.imports {
            self.add_import(import);
        }
        for range in &own.nameless {
            if !added.iter().any(|block| encloses(&block.whole, range)) {
                let message = "an item without a name cannot be matched".to_owned();
                let remedy = "replace the item that it generates, or the item that contains it";
                self.misfit(range.start, "item".to_owned(), message, remedy);
            }
        }
    }

    fn finish(mut self) -> Result<Vec<Change>, Vec<Misfit>> {
        for line in marker_lines(self.lexed) {
            if !self.claimed.contains(&line) {
                let message = "the marker belongs to no item that changes".to_owned();
                let remedy = "put it on or inside the item that it marks, or remove it";
                self.misfit_at(line, "marker".to_owned(), message, remedy);
            }
        }
        if !self.changed && self.misfits.is_empty() {
            let message = "the mutant does not differ from the reference".to_owned();
            let remedy = "make the change that its header announces";
            self.misfit_at(1, self.mutant.title.clone(), message, remedy);
        }
        if self.changes_overlap() && self.misfits.is_empty() {
            let message = "two of its changes touch the same text".to_owned();
            let remedy = "do not replace what a `Removes:` line takes away";
            self.misfit_at(1, self.mutant.title.clone(), message, remedy);
        }
        if !self.misfits.is_empty() {
            self.misfits.sort_by_key(|misfit| misfit.line);
            return Err(self.misfits);
        }
        Ok(self.changes)
    }

    fn remove(&mut self, item: &str, line: usize) {
        match removal::find(item, &self.reference.outline) {
            Ok((path, range)) => {
                let text = self.reference.lexed[path.as_str()].text();
                let edit = Edit::replace(whole_lines(text, range), "");
                self.changes.push(Change { path, edit });
                self.changed = true;
            }
            Err(error) => self.misfit_at(line, item.to_owned(), error.message, error.remedy),
        }
    }

    /// Returns the reference's blocks that match `block` and are not removed.
    fn blocks_like(&self, block: &Block) -> Vec<&'a Block> {
        let alike = |other: &&'a Block| other.module == block.module && other.scope == block.scope;
        let blocks = self.reference.outline.blocks.iter().filter(alike);
        blocks
            .filter(|other| !self.is_removed(&other.file, &other.whole))
            .collect()
    }

    /// Checks that a block has the same header as its counterpart in the reference.
    fn check_header(&mut self, block: &Block) {
        let code = |lexed: &Lexed<'_>, range: &Range<usize>| -> Vec<String> {
            let tokens = lexed.tokens_in(range).iter();
            tokens
                .map(|token| lexed.text()[token.range.clone()].to_owned())
                .collect()
        };
        let own = code(self.lexed, &block.header);
        let blocks = self.blocks_like(block);
        let same = |other: &&&Block| {
            code(&self.reference.lexed[other.file.as_str()], &other.header) == own
        };
        if blocks.iter().any(|other| same(&other)) {
            return;
        }
        let theirs = blocks.first().map(|other| {
            let text = self.reference.lexed[other.file.as_str()].text();
            text[other.header.clone()].trim().to_owned()
        });
        let message = format!("the reference writes `{}`", theirs.unwrap_or_default());
        let remedy = "copy the reference's header; to change it, remove the impl with `Removes:` \
                      and add it again";
        self.misfit(block.header.start, block.scope.to_string(), message, remedy);
    }

    fn match_slot(&mut self, slot: &Slot) {
        let candidates: Vec<&Slot> = self
            .reference
            .outline
            .slots
            .iter()
            .filter(|other| other.key == slot.key && !self.is_removed(&other.file, &other.whole))
            .collect();
        match candidates[..] {
            [] => self.add_slot(slot),
            [theirs] => self.replace(slot, theirs),
            _ => {
                let message = "the reference has this item more than once".to_owned();
                let remedy = "replace an item whose key is unique";
                self.misfit(slot.code.start, slot.key.to_string(), message, remedy);
            }
        }
    }

    fn replace(&mut self, slot: &Slot, theirs: &'a Slot) {
        let with_attributes = slot.has_attributes || slot.compares_attributes;
        let (own, old) = if with_attributes {
            (slot.attributed.clone(), theirs.attributed.clone())
        } else {
            (slot.code.clone(), theirs.code.clone())
        };
        let lexed = &self.reference.lexed[theirs.file.as_str()];
        let elements = self.claim_elements(&own, &slot.whole);
        let origin = Origin {
            file: &theirs.file,
            line: lexed.line(old.start),
        };
        let end = self.lexed.line(own.end - 1);
        let comparison = compare(&code_lines(lexed, &old), &elements, Some(origin), end);
        self.changed |= comparison.changed;
        self.report_differences(slot.key.to_string(), comparison.differences);
        let edit = Edit::replace(old, &self.items.text[own]);
        self.changes.push(Change {
            path: theirs.file.clone(),
            edit,
        });
    }

    fn changes_overlap(&self) -> bool {
        let overlap = |a: &Change, b: &Change| {
            a.path == b.path
                && a.edit.range.start < b.edit.range.end
                && b.edit.range.start < a.edit.range.end
        };
        let mut changes = self.changes.iter().enumerate();
        changes.any(|(i, a)| self.changes[..i].iter().any(|b| overlap(a, b)))
    }
}

/// Extends a range over its indentation and line break, unless other code shares those lines.
fn whole_lines(text: &str, range: Range<usize>) -> Range<usize> {
    let start = text[..range.start].trim_end_matches([' ', '\t']).len();
    let alone = start == 0 || text[..start].ends_with('\n');
    match text[range.end..].strip_prefix('\n') {
        Some(_) if alone => start..range.end + 1,
        _ => range,
    }
}
