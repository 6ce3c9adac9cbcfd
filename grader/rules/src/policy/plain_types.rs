//! Decides which of a submission's types are *plain*, which means that they certainly hide no
//! lifetime.
//!
//! We do not resolve names. Instead, a name is trusted only if every declaration and import of it
//! in the whole submission is harmless.

use std::collections::BTreeSet;

use syn::visit::{self, Visit};
use syn::{GenericArgument, PathArguments, Type, TypeParamBound};

use crate::contract::PRIMITIVES;
use crate::source::SourceTree;

use super::imports::Imports;
use super::names::{is_a_crate, unraw};
use super::paths::Path;
use super::permitted::Rules;
use super::tokens::TokenList;

/// Standard types that have no lifetime parameter, and put no lifetime bound on their arguments.
const PLAIN_STANDARD_TYPES: [&str; 17] = [
    "Arc",
    "BTreeMap",
    "BTreeSet",
    "Box",
    "Duration",
    "HashMap",
    "HashSet",
    "Instant",
    "Mutex",
    "Option",
    "Ordering",
    "Rc",
    "Result",
    "SocketAddr",
    "String",
    "Vec",
    "VecDeque",
];

/// Words that suggest that a macro declares a name, or assembles a declaration.
const DECLARING_WORDS: [&str; 8] = [
    "enum", "mod", "struct", "trait", "tt", "type", "union", "use",
];

/// The maximum length of a chain of aliases that is followed.
const MAX_ROUNDS: usize = 8;

/// The context in which a type appears.
#[derive(Clone, Copy, Default)]
pub(super) struct TypeContext<'a> {
    /// Whether the type may contain references with elided lifetimes.
    pub(super) may_borrow: bool,
    /// The names that count as plain types here: `Self`, or the parameters of an alias.
    pub(super) plain_names: &'a [String],
}

/// What is known about the type names in a submission.
#[derive(Default)]
pub(super) struct PlainTypes<'ast> {
    /// The submission's own types and modules.
    own: BTreeSet<String>,
    /// Names that may refer to a type with a lifetime.
    suspect: BTreeSet<String>,
    /// Names that are imported from a library, including the names of the libraries themselves.
    from_libraries: BTreeSet<String>,
    aliases: Vec<&'ast syn::ItemType>,
    /// Whether a macro, `<T as Trait>::Type` or a glob import from a library could change the
    /// meaning of any name.
    all_suspect: bool,
}

impl<'ast> PlainTypes<'ast> {
    pub(super) fn new<'a>(
        tree: &'ast SourceTree,
        imported: impl Iterator<Item = &'a Path>,
        imports: &Imports,
        rules: &Rules,
    ) -> Self {
        let mut types = Self::default();
        tree.files().for_each(|file| types.visit_file(&file.ast));
        types.own.retain(|name| !is_a_crate(name, rules));
        for path in imported {
            let expansions = imports.expansions(path);
            let names_a_crate = |segments: &Vec<String>| {
                segments.first().is_none_or(|name| is_a_crate(name, rules))
            };
            let is_from_library = expansions.is_none_or(|all| all.iter().any(names_a_crate));
            match path.bound_name() {
                Some(name) if path.renamed.is_some() => drop(types.suspect.insert(name.to_owned())),
                Some(name) if is_from_library => drop(types.from_libraries.insert(name.to_owned())),
                Some(_) => {}
                None => types.all_suspect |= is_from_library,
            }
        }
        // An alias of a suspect alias is suspect too, so repeat until nothing changes.
        for _ in 0..MAX_ROUNDS {
            if !types.suspect_more_aliases() {
                return types;
            }
        }
        types.all_suspect = true;
        types
    }

    /// Whether `ty` has no lifetimes except those that `context` allows, and that of
    /// `&'static str`.
    pub(super) fn is_plain(&self, ty: &Type, context: TypeContext<'_>) -> bool {
        let inner = |ty| self.is_plain(ty, context);
        match ty {
            _ if self.all_suspect => false,
            Type::Never(_) => true,
            Type::Paren(ty) => inner(&ty.elem),
            Type::Array(ty) => inner(&ty.elem),
            Type::Slice(ty) => inner(&ty.elem),
            Type::Tuple(ty) => ty.elems.iter().all(inner),
            ty if is_primitive(ty) => true,
            Type::Reference(ty) => match &ty.lifetime {
                None => context.may_borrow && inner(&ty.elem) || is_primitive(&ty.elem),
                Some(lifetime) => lifetime.ident == "static" && is_primitive(&ty.elem),
            },
            Type::TraitObject(ty) => ty.bounds.iter().all(|bound| match bound {
                TypeParamBound::Trait(bound) => bound
                    .path
                    .segments
                    .iter()
                    .all(|segment| segment.arguments.is_none()),
                _ => false,
            }),
            Type::Path(ty) => ty.qself.is_none() && self.is_plain_path(&ty.path, context),
            _ => false,
        }
    }

    /// Whether `name` certainly refers to an item from a library.
    pub(super) fn is_from_library(&self, name: &str) -> bool {
        !self.all_suspect && !self.own.contains(name) && !self.suspect.contains(name)
    }

    fn is_plain_path(&self, path: &syn::Path, context: TypeContext<'_>) -> bool {
        if let Some(name) = path.get_ident()
            && context.plain_names.contains(&unraw(name))
        {
            return true;
        }
        let names: Vec<String> = path
            .segments
            .iter()
            .map(|segment| unraw(&segment.ident))
            .collect();
        let is_own = |name: &String| {
            matches!(name.as_str(), "crate" | "self" | "super")
                || self.own.contains(name) && !self.from_libraries.contains(name)
        };
        let is_standard = names
            .last()
            .is_some_and(|last| PLAIN_STANDARD_TYPES.contains(&last.as_str()));
        let is_suspect = |name: &String| name == "Self" || self.suspect.contains(name);
        let is_plain_type = |argument: &GenericArgument| match argument {
            GenericArgument::Type(ty) => self.is_plain(ty, context),
            _ => false,
        };
        let has_plain_arguments = |segment: &syn::PathSegment| match &segment.arguments {
            PathArguments::None => true,
            PathArguments::AngleBracketed(list) => list.args.iter().all(is_plain_type),
            PathArguments::Parenthesized(_) => false,
        };
        (is_standard || names.iter().all(is_own))
            && !names.iter().any(is_suspect)
            && path.segments.iter().all(has_plain_arguments)
    }

    /// Marks aliases of types that are not plain as suspect. Returns whether it found new ones.
    fn suspect_more_aliases(&mut self) -> bool {
        let hides_a_lifetime = |alias: &&&syn::ItemType| {
            let parameters = || alias.generics.type_params();
            let plain_names: Vec<String> = parameters().map(|param| unraw(&param.ident)).collect();
            let context = TypeContext {
                may_borrow: false,
                plain_names: &plain_names,
            };
            let defaults = parameters().filter_map(|param| Some(&param.default.as_ref()?.1));
            alias.generics.lifetimes().next().is_some()
                || !defaults
                    .chain([&*alias.ty])
                    .all(|ty| self.is_plain(ty, context))
        };
        let found = self.aliases.iter().filter(hides_a_lifetime);
        let found: Vec<String> = found.map(|alias| unraw(&alias.ident)).collect();
        let before = self.suspect.len();
        self.suspect.extend(found);
        self.suspect.len() > before
    }

    /// Records a declared type. A generic type is suspect, because it may require its parameters to
    /// outlive `'static`.
    fn declare(&mut self, name: &syn::Ident, generics: &syn::Generics) {
        if generics.params.is_empty() {
            self.own.insert(unraw(name));
        } else {
            self.suspect.insert(unraw(name));
        }
    }
}

impl<'ast> Visit<'ast> for PlainTypes<'ast> {
    fn visit_item(&mut self, item: &'ast syn::Item) {
        match item {
            syn::Item::Struct(item) => self.declare(&item.ident, &item.generics),
            syn::Item::Enum(item) => self.declare(&item.ident, &item.generics),
            syn::Item::Union(item) => self.declare(&item.ident, &item.generics),
            syn::Item::Trait(item) => self.declare(&item.ident, &item.generics),
            syn::Item::Mod(item) => drop(self.own.insert(unraw(&item.ident))),
            syn::Item::Type(item) => {
                self.own.insert(unraw(&item.ident));
                self.aliases.push(item);
            }
            _ => {}
        }
        visit::visit_item(self, item);
    }

    fn visit_type_param(&mut self, param: &'ast syn::TypeParam) {
        self.suspect.insert(unraw(&param.ident));
        visit::visit_type_param(self, param);
    }

    // A function may assume the bounds that `<T as Trait>::Type` implies, even though that type
    // disappears from the function's pointer type. The same is true of a generic associated type.
    fn visit_type_path(&mut self, ty: &'ast syn::TypePath) {
        self.all_suspect |= ty.qself.is_some();
        visit::visit_type_path(self, ty);
    }

    fn visit_trait_item_type(&mut self, item: &'ast syn::TraitItemType) {
        self.all_suspect |= !item.generics.params.is_empty();
        visit::visit_trait_item_type(self, item);
    }

    fn visit_macro(&mut self, mac: &'ast syn::Macro) {
        let tokens = TokenList::from_stream(mac.tokens.clone());
        self.all_suspect |= (0..tokens.len()).any(|index| {
            let declares = tokens
                .word(index)
                .is_some_and(|word| DECLARING_WORDS.contains(&word));
            declares || tokens.is_punct(index, '>') && tokens.is_path_separator(index + 1)
        });
    }
}

fn is_primitive(ty: &Type) -> bool {
    let Type::Path(ty) = ty else { return false };
    ty.qself.is_none() && PRIMITIVES.iter().any(|name| ty.path.is_ident(name))
}
