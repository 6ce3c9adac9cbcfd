//! Removes `mut` from the parameters of a function whose body was replaced.

use source::{Edit, apply};
use syn::spanned::Spanned;
use syn::visit::Visit;

use super::imports::WIDTH;

/// Returns edits that remove each parameter's `mut`, which would otherwise cause a warning. The
/// signature stays formatted as rustfmt would write it.
pub(super) fn without_mut(text: &str, signature: &syn::Signature) -> Vec<Edit> {
    let mut finder = MutFinder(Vec::new());
    for input in &signature.inputs {
        finder.visit_fn_arg(input);
    }
    if finder.0.is_empty() {
        return Vec::new();
    }
    match on_one_line(text, signature) {
        Some(edit) => vec![edit],
        None => finder.edits(0),
    }
}

/// Joins a multi-line parameter list if it fits on one line without its `mut`s.
fn on_one_line(text: &str, signature: &syn::Signature) -> Option<Edit> {
    let list = signature.paren_token.span.join().byte_range();
    if !text[list.clone()].contains('\n') || text[list.clone()].contains("//") {
        return None;
    }
    let mut parameters = Vec::new();
    for input in &signature.inputs {
        let range = input.span().byte_range();
        let mut finder = MutFinder(Vec::new());
        finder.visit_fn_arg(input);
        parameters.push(apply(&text[range.clone()], finder.edits(range.start)));
    }
    let joined = format!("({})", parameters.join(", "));
    let before = text[..list.start].rsplit('\n').next()?;
    let after = text[list.end..].lines().next()?;
    let line = format!("{before}{joined}{after}");
    let has_whole_output = !text[signature.output.span().byte_range()].contains('\n');
    let fits = line.chars().count() <= WIDTH && !line.contains('\n') && has_whole_output;
    fits.then(|| Edit::replace(list, joined))
}

/// Collects the byte range of each `mut`, including the space after it.
struct MutFinder(Vec<std::ops::Range<usize>>);

impl MutFinder {
    fn note(&mut self, mutability: Option<&syn::Token![mut]>, next: proc_macro2::Span) {
        if let Some(word) = mutability {
            self.0
                .push(word.span().byte_range().start..next.byte_range().start);
        }
    }

    /// Returns edits that delete the `mut`s from a substring that begins at `offset`.
    fn edits(self, offset: usize) -> Vec<Edit> {
        self.0
            .into_iter()
            .map(|place| Edit::replace(place.start - offset..place.end - offset, ""))
            .collect()
    }
}

impl Visit<'_> for MutFinder {
    fn visit_receiver(&mut self, receiver: &syn::Receiver) {
        self.note(receiver.mutability.as_ref(), receiver.self_token.span());
    }

    fn visit_pat_ident(&mut self, pattern: &syn::PatIdent) {
        // In `ref mut`, the keyword changes the binding's type, so it must stay.
        if pattern.by_ref.is_none() {
            self.note(pattern.mutability.as_ref(), pattern.ident.span());
        }
    }
}
