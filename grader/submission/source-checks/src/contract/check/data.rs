//! Checks structs and enums: their kind, derives, fields and variants.

use std::collections::BTreeMap;

use syn::spanned::Spanned;
use syn::{Fields, Visibility};

use super::super::model::{DERIVED_ONLY, Data, derives, field_name, is_called, last_name, text};
use super::super::modules::{Namespace, ROOT};
use super::super::shape::differ;
use super::super::survey::{Found, Place};
use super::checker::Checker;
use super::functions::{VisibilityProblem, visibility_problem};

/// A struct or an enum of the submission.
type Submitted = Found<syn::DeriveInput>;

const AS_DECLARED: &str = "declare it as the contract does";

fn field_names(fields: &Fields) -> Vec<String> {
    fields
        .iter()
        .enumerate()
        .map(|(index, field)| field_name(field, index))
        .collect()
}

fn fields_by_name(fields: &Fields) -> BTreeMap<String, &syn::Field> {
    field_names(fields).into_iter().zip(fields).collect()
}

impl Checker<'_> {
    pub(super) fn check_data(&mut self, item: &Data) {
        let name = item.ast.ident.to_string();
        let survey = self.survey;
        let Some(found) = survey.definition(&survey.types, &name, Namespace::Types) else {
            return;
        };
        let (submitted, place) = (&found.ast, &found.place);
        let parameter_count = |ast: &syn::DeriveInput| ast.generics.type_params().count();
        // An alias may supply the arguments of a generic type, which only the compiler can follow.
        if submitted.ident != name && parameter_count(submitted) > 0 {
            return self.check_derives(item, found);
        }
        match (&item.ast.data, &submitted.data) {
            (syn::Data::Struct(wanted), syn::Data::Struct(body)) => {
                self.check_fields(item, &wanted.fields, found, &body.fields)
            }
            (syn::Data::Enum(_), syn::Data::Enum(body)) => self.check_variants(item, found, body),
            (wanted, found) => {
                let message = format!(
                    "`{name}` is {}; the contract says {}",
                    describe_kind(found),
                    describe_kind(wanted)
                );
                self.report(name, Some(place), message, AS_DECLARED);
                return;
            }
        }
        if parameter_count(&item.ast) != parameter_count(submitted) {
            let message = format!(
                "`{name}` has {} type parameters; the contract says `{name}{}`",
                parameter_count(submitted),
                text(&item.ast.generics)
            );
            self.report(&name, Some(place), message, AS_DECLARED);
        }
        self.check_derives(item, found);
    }

    fn check_derives(&mut self, item: &Data, submitted: &Submitted) {
        let name = item.ast.ident.to_string();
        let present = derives(&submitted.ast.attrs);
        for wanted in item.derives() {
            let last = last_name(&wanted);
            // The derive may be renamed, as in `use serde::Serialize as S; #[derive(S)]`.
            let derived = present.iter().any(|path| {
                is_called(path, &last)
                    || path.get_ident().is_some_and(|ident| {
                        self.survey.aliases.original(&ident.to_string()) == Some(last.as_str())
                    })
            });
            let by_hand = !self.survey.implementations_of(&last, &name).is_empty();
            let must_derive = DERIVED_ONLY.contains(&last.as_str());
            if derived || by_hand && !must_derive || self.survey.has_macros && !must_derive {
                continue;
            }
            let message = if by_hand {
                format!(
                    "`{name}` implements {last} by hand; the derive is required, because tests \
                    must be able to rely on it"
                )
            } else {
                format!("`{name}` does not derive {last}")
            };
            let remedy = format!("add it: `#[derive({})]`", text(&wanted));
            self.report(&name, Some(&submitted.place), message, remedy);
        }
    }

    fn check_fields(
        &mut self,
        item: &Data,
        wanted: &Fields,
        submitted: &Submitted,
        found: &Fields,
    ) {
        let name = item.ast.ident.to_string();
        let place = &submitted.place;
        if describe_struct(wanted) != describe_struct(found) && !(item.open && wanted.is_empty()) {
            let message = format!(
                "`{name}` is {}; the contract says {}",
                describe_struct(found),
                describe_struct(wanted)
            );
            self.report(&name, Some(place), message, AS_DECLARED);
            return;
        }
        let names = field_names(found);
        for (index, field) in wanted.iter().enumerate() {
            let field_name = field_name(field, index);
            let path = format!("{name}::{field_name}");
            let says = format!("{} {field_name}: {}", text(&field.vis), text(&field.ty));
            let says = says.trim();
            let Some((_, found)) = names.iter().zip(found).find(|it| *it.0 == field_name) else {
                let near = self.misspelling_of(&path, &names);
                let remedy = match near {
                    Some(near) => format!("did you mean your `{near}`? The contract says `{says}`"),
                    None => format!("add `{says}`"),
                };
                let message = format!("the field `{field_name}` of `{name}` is missing");
                self.report(path, Some(place), message, remedy);
                continue;
            };
            let place = place.at_line(line_of(found));
            let public = matches!(field.vis, Visibility::Public(_));
            // A private field's type need not match exactly. Tests only read it, which also works
            // through an `Arc`.
            if public && self.types_differ(item, field, submitted, found) {
                let message = format!(
                    "`{path}` is a `{}`; the contract says `{}`",
                    text(&found.ty),
                    text(&field.ty)
                );
                self.report(path, Some(&place), message, format!("write `{says}`"));
            } else if let Some(VisibilityProblem { message, required }) =
                visibility_problem(&field.vis, &found.vis, submitted.module == ROOT)
            {
                let message = format!("the field `{field_name}` of `{name}` {message}");
                let remedy = format!("write `{required} {field_name}: {}`", text(&found.ty));
                self.report(path, Some(&place), message, remedy);
            }
        }
        if !item.open && !wanted.is_empty() {
            self.report_extra_fields(&name, wanted, &names, place);
        }
    }

    fn types_differ(
        &self,
        item: &Data,
        wanted: &syn::Field,
        submitted: &Submitted,
        found: &syn::Field,
    ) -> bool {
        let contract = self.contract_scope(&[&item.ast.generics]);
        let scope = self.submission_scope(&[&submitted.ast.generics]);
        differ(&contract.shape(&wanted.ty), &scope.shape(&found.ty))
    }

    /// Reports fields that the contract does not list. Tests build a struct without private fields
    /// from a literal, so extra fields would break them.
    fn report_extra_fields(
        &mut self,
        name: &str,
        wanted: &Fields,
        submitted: &[String],
        place: &Place,
    ) {
        let wanted = field_names(wanted);
        for extra in submitted.iter().filter(|field| !wanted.contains(field)) {
            let message = format!("`{name}` has a field `{extra}`, which is not in the contract");
            let remedy = "remove the field, because the tests build the struct from the \
                          contract's fields alone";
            self.report(format!("{name}::{extra}"), Some(place), message, remedy);
        }
    }

    fn check_variants(&mut self, item: &Data, submitted: &Submitted, found: &syn::DataEnum) {
        let place = &submitted.place;
        let name = item.ast.ident.to_string();
        let names: Vec<String> = found.variants.iter().map(|v| v.ident.to_string()).collect();
        let wanted = item.variants();
        for variant in &wanted {
            let path = format!("{name}::{}", variant.ident);
            let Some(found) = found
                .variants
                .iter()
                .find(|found| found.ident == variant.ident)
            else {
                let wanted_name = variant.ident.to_string();
                let near = self.misspelling_of(&path, &names);
                let remedy = match near {
                    Some(near) => format!("did you mean your `{near}`? Rename it"),
                    None => format!("add `{}`", variant_text(variant)),
                };
                let message = format!("the variant `{wanted_name}` of `{name}` is missing");
                self.report(path, Some(place), message, remedy);
                continue;
            };
            self.check_variant(item, variant, submitted, found);
        }
        if item.may_have_more_variants() {
            return;
        }
        let is_extra = |name: &&String| wanted.iter().all(|v| v.ident != name);
        for extra in names.iter().filter(is_extra) {
            let message = format!("`{name}` has a variant `{extra}`, which is not in the contract");
            let remedy = "remove the variant, because the tests match on exactly the contract's \
                          variants";
            self.report(format!("{name}::{extra}"), Some(place), message, remedy);
        }
    }

    fn check_variant(
        &mut self,
        item: &Data,
        wanted: &syn::Variant,
        submitted: &Submitted,
        found: &syn::Variant,
    ) {
        let path = &format!("{}::{}", item.ast.ident, wanted.ident);
        let place = &submitted.place.at_line(found.ident.span().start().line);
        let wanted_fields = fields_by_name(&wanted.fields);
        let found_fields = fields_by_name(&found.fields);
        let mut pairs = wanted_fields.values().zip(found_fields.values());
        let differs = describe_struct(&wanted.fields) != describe_struct(&found.fields)
            || wanted_fields.keys().ne(found_fields.keys())
            || pairs.any(|(wanted, found)| self.types_differ(item, wanted, submitted, found));
        if differs {
            let message = format!(
                "`{path}` is `{}`; the contract says `{}`",
                variant_text(found),
                variant_text(wanted)
            );
            self.report(path, Some(place), message, AS_DECLARED);
        }
        if let (Some(wanted), Some(found)) = (error_message(wanted), error_message(found))
            && wanted != found
        {
            let message =
                format!("the message of `{path}` is {found:?}; the contract says {wanted:?}");
            let remedy = format!("write `#[error({wanted:?})]`");
            self.report(path, Some(place), message, remedy);
        }
    }
}

/// Returns the message in `#[error("…")]`, if the attribute holds nothing but a string.
fn error_message(variant: &syn::Variant) -> Option<String> {
    let attribute = variant
        .attrs
        .iter()
        .find(|attribute| attribute.path().is_ident("error"))?;
    Some(attribute.parse_args::<syn::LitStr>().ok()?.value())
}

/// Formats a variant without its attributes.
fn variant_text(variant: &syn::Variant) -> String {
    let mut variant = variant.clone();
    variant.attrs.clear();
    variant
        .fields
        .iter_mut()
        .for_each(|field| field.attrs.clear());
    text(&variant)
}

fn describe_struct(fields: &Fields) -> &'static str {
    match fields {
        Fields::Named(_) => "a struct with named fields",
        Fields::Unnamed(_) => "a tuple struct",
        Fields::Unit => "a unit struct",
    }
}

fn describe_kind(data: &syn::Data) -> &'static str {
    match data {
        syn::Data::Struct(_) => "a struct",
        syn::Data::Enum(_) => "an enum",
        syn::Data::Union(_) => "a union",
    }
}

fn line_of(field: &syn::Field) -> usize {
    let name = field.ident.as_ref().map(syn::Ident::span);
    name.unwrap_or_else(|| field.ty.span()).start().line
}
