//! Checks trait definitions and trait implementations.

use syn::TraitItem;

use super::super::model::{
    Implementation, derives, has_default, is_called, last_name, text, type_name,
};
use super::super::modules::Namespace;
use super::super::survey::{Found, Place};
use super::checker::Checker;
use super::functions;

/// The auto traits, which need no `impl` block.
const AUTO_TRAITS: [&str; 5] = ["RefUnwindSafe", "Send", "Sync", "Unpin", "UnwindSafe"];

impl Checker<'_> {
    pub(super) fn check_trait(&mut self, item: &syn::ItemTrait) {
        let name = item.ident.to_string();
        let survey = self.survey;
        let Some(found) = survey.definition(&survey.traits, &name, Namespace::Types) else {
            return;
        };
        let (submitted, place) = (&found.ast, &found.place);
        let is_a_macro = |item: &TraitItem| matches!(item, TraitItem::Macro(_));
        if submitted.items.iter().any(is_a_macro) {
            return;
        }
        for inner in &item.items {
            match inner {
                TraitItem::Fn(method) => self.check_trait_method(item, method, submitted, place),
                TraitItem::Type(inner) => {
                    let is_declared = submitted.items.iter().any(
                        |item| matches!(item, TraitItem::Type(item) if item.ident == inner.ident),
                    );
                    if !is_declared {
                        let message = format!("`{name}` has no associated type `{}`", inner.ident);
                        let remedy = format!("add `{}`", text(inner));
                        let path = format!("{name}::{}", inner.ident);
                        self.report(path, Some(place), message, remedy);
                    }
                }
                _ => {}
            }
        }
        self.report_extra_methods(item, found);
    }

    fn check_trait_method(
        &mut self,
        item: &syn::ItemTrait,
        method: &syn::TraitItemFn,
        submitted: &syn::ItemTrait,
        place: &Place,
    ) {
        let path = format!("{}::{}", item.ident, method.sig.ident);
        let says = text(&method.sig);
        let Some(found) = methods(submitted).find(|found| found.sig.ident == method.sig.ident)
        else {
            let names: Vec<String> = methods(submitted)
                .map(|found| found.sig.ident.to_string())
                .collect();
            let remedy = match self.misspelling_of(&path, &names) {
                Some(near) => format!("did you mean your `{near}`? The contract says `{says}`"),
                None => format!("add `{says}`"),
            };
            self.report(&path, Some(place), format!("`{path}` is missing"), remedy);
            return;
        };
        let place = place.at_line(found.sig.ident.span().start().line);
        let contract = self.contract_scope(&[&item.generics, &method.sig.generics]);
        let scope = self.submission_scope(&[&submitted.generics, &found.sig.generics]);
        let difference =
            functions::signature_difference(&method.sig, &contract, &found.sig, &scope);
        if let Some(difference) = difference {
            let message = format!("`{path}` {difference}");
            self.report(path, Some(&place), message, format!("write `{says}`"));
        } else if has_default(method) && found.default.is_none() {
            let message =
                format!("`{path}` has no default implementation, but the contract gives it one");
            let remedy = "give it a body, so that implementors can leave it out";
            self.report(path, Some(&place), message, remedy);
        }
    }

    /// Reports required methods that the contract does not list. Tests implement the trait, so such
    /// methods would break them.
    fn report_extra_methods(&mut self, item: &syn::ItemTrait, submitted: &Found<syn::ItemTrait>) {
        for found in methods(&submitted.ast).filter(|found| found.default.is_none()) {
            let owner = &item.ident;
            let name = &found.sig.ident;
            if methods(item).all(|known| known.sig.ident != *name) {
                let message =
                    format!("`{owner}` requires a method `{name}`, which is not in the contract");
                let place = submitted.place.at_line(name.span().start().line);
                let remedy = "give it a default body or remove it, because the tests implement \
                              this trait";
                self.report(format!("{owner}::{name}"), Some(&place), message, remedy);
            }
        }
    }

    pub(super) fn check_implementation(&mut self, block: &Implementation) {
        let trait_name = last_name(&block.trait_);
        let Some(owner) = type_name(&block.self_ty) else {
            return;
        };
        let undecided = AUTO_TRAITS.contains(&trait_name.as_str())
            || self.survey.has_macros
            || self.missing.contains(&owner)
            || self.missing.contains(&trait_name)
            || !self
                .survey
                .implementations_of(&trait_name, &owner)
                .is_empty();
        if undecided {
            return;
        }
        let is_the_trait = |path: &syn::Path| is_called(path, &trait_name);
        if let Some(found) = self
            .survey
            .definition(&self.survey.types, &owner, Namespace::Types)
            && !derives(&found.ast.attrs).iter().any(is_the_trait)
        {
            let message = format!("`{owner}` does not implement `{}`", text(&block.trait_));
            let remedy = format!("write `{} {{ … }}`", block.path());
            self.report(block.path(), Some(&found.place), message, remedy);
        }
    }
}

fn methods(item: &syn::ItemTrait) -> impl Iterator<Item = &syn::TraitItemFn> {
    item.items.iter().filter_map(|item| match item {
        TraitItem::Fn(item) => Some(item),
        _ => None,
    })
}
