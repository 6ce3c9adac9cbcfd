//! Checks the items that the crate's root must export.

use source::module_of;

use super::super::model::{Item, text};
use super::super::modules::Namespace;
use super::super::shape::differ;
use super::super::survey::{Found, Place, found_at};
use super::checker::Checker;

impl Checker<'_> {
    /// Reports a difference and returns false if the root certainly does not export `name`.
    pub(super) fn check_exported(&mut self, name: &str, item: &Item) -> bool {
        let survey = &self.survey;
        if survey.root_names.contains(name) || survey.root_has_globs || survey.has_macros {
            return true;
        }
        if let Some(place) = self.place_of(name) {
            let module = import_prefix(&place.file);
            let message = format!("`{name}` is not reachable as `crate::{name}`");
            let remedy = format!("write `pub use {module}{name};` in src/lib.rs");
            self.report(name, Some(&place), message, remedy);
            return false;
        }
        let near = self.misspelling_of(name, &survey.root_names);
        let message = format!("the contract's {} `{name}` is missing", describe_kind(item));
        let remedy = match near {
            Some(near) => format!("did you mean your `{near}`? Rename it"),
            None => {
                "declare it in src/lib.rs, or in a module that src/lib.rs re-exports".to_owned()
            }
        };
        self.report(name, None, message, remedy);
        false
    }

    /// Finds the definition of an item called `name`.
    fn place_of(&self, name: &str) -> Option<Place> {
        fn first<T>(found: Option<&Vec<Found<T>>>) -> Option<Place> {
            Some(found?.first()?.place.clone())
        }
        first(self.survey.types.get(name))
            .or_else(|| first(self.survey.type_aliases.get(name)))
            .or_else(|| first(self.survey.traits.get(name)))
            .or_else(|| first(self.survey.functions.get(name)))
            .or_else(|| first(self.survey.consts.get(name)))
    }

    /// Checks that an alias refers to the same type as in the contract.
    pub(super) fn check_alias(&mut self, item: &syn::ItemType) {
        let name = item.ident.to_string();
        let Some(exported) = self.survey.modules.exported(&name, Namespace::Types) else {
            return;
        };
        let says = format!("the contract says `type {name} = {}`", text(&item.ty));
        // A type that is exported under another name may be the very one that the alias stands for.
        if exported.1 == name
            && let Some(found) = found_at(&self.survey.types, &exported)
        {
            let message = format!("`{name}` is a new type, not an alias; {says}");
            self.reported.insert(name.clone());
            let remedy = format!("make `{name}` an alias");
            self.report(name, Some(&found.place), message, remedy);
            return;
        }
        let Some(found) = found_at(&self.survey.type_aliases, &exported) else {
            return;
        };
        let alias = &found.ast;
        let submitted_text = text(&alias.ty);
        let contract = self.contract_scope(&[&item.generics]).shape(&item.ty);
        let submitted = self.submission_scope(&[&alias.generics]).shape(&alias.ty);
        if differ(&contract, &submitted) {
            let message = format!("`{name}` is an alias for `{submitted_text}`; {says}");
            self.reported.insert(name.clone());
            self.report(
                name,
                Some(&found.place),
                message,
                "change the alias to match",
            );
        }
    }

    /// Checks a constant's type. Its value is left to the conformance probes.
    pub(super) fn check_constant(&mut self, item: &syn::ItemConst) {
        let name = item.ident.to_string();
        let survey = self.survey;
        let Some(found) = survey.definition(&survey.consts, &name, Namespace::Values) else {
            return;
        };
        let ty = &found.ast.ty;
        let contract = self.contract_scope(&[]).shape(&item.ty);
        let submitted = self.submission_scope(&[]).shape(ty);
        if differ(&contract, &submitted) {
            let message = format!(
                "`{name}` is a `{}`; the contract says `{}`",
                text(ty),
                text(&item.ty)
            );
            self.report(
                name,
                Some(&found.place),
                message,
                "change its type to match",
            );
        }
    }
}

fn describe_kind(item: &Item) -> &'static str {
    match item {
        Item::Data(data) if matches!(data.ast.data, syn::Data::Enum(_)) => "enum",
        Item::Data(_) => "struct",
        Item::Alias(_) => "type alias",
        Item::Const(_) => "constant",
        Item::Function(_) => "function",
        Item::Trait(_) => "trait",
        Item::Methods(_) | Item::Implementation(_) => "impl",
    }
}

/// Returns a file's module path as an import prefix, such as `wire::` for `src/wire.rs`.
fn import_prefix(path: &str) -> String {
    match module_of(path).as_slice() {
        [] => "<module>::".to_owned(),
        names => format!("{}::", names.join("::")),
    }
}
