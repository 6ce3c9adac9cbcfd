//! Decides which of a submission's types are *plain*, which means that they certainly hide no
//! lifetime.
//!
//! We do not resolve names. Instead, a name is trusted only if every declaration and import of it
//! in the whole submission is harmless.

use std::collections::{BTreeMap, BTreeSet};

use proc_macro2::Span;
use source::{SourceTree, name_of};
use syn::visit::{self, Visit};
use syn::{GenericArgument, PathArguments, Type, TypeParamBound};

use super::finding::Doubt;
use super::forwarding;
use super::imports::Imports;
use super::names::is_a_crate;
use super::paths::Path;
use super::permitted::Rules;
use super::tokens::{Place, TokenList};
use crate::contract::PRIMITIVES;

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

/// The keywords with which a macro could declare or import a type. Each has to appear in a
/// definition or a call, however the macro then assembles the declaration.
const DECLARING_KEYWORDS: [&str; 7] = ["enum", "mod", "struct", "trait", "type", "union", "use"];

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
    suspect: BTreeMap<String, Doubt>,
    /// Names that may be imported from a library, including the names of the libraries themselves.
    from_libraries: BTreeMap<String, Doubt>,
    aliases: Vec<(&'ast str, &'ast syn::ItemType)>,
    /// Code that could hide a lifetime behind any type, even a primitive one.
    about_all_types: Option<Doubt>,
    /// A macro that could declare or import a trait.
    about_traits: Option<Doubt>,
    /// Tokens from which a macro could make `<T as Trait>::Type`, provided that one has an `as`.
    projection_in_macro: Option<Doubt>,
    has_as_in_macro: bool,
    /// The file that is being visited.
    file: &'ast str,
}

impl<'ast> PlainTypes<'ast> {
    /// `scanned` has the tokens and paths of each file of `tree`.
    pub(super) fn new(
        tree: &'ast SourceTree,
        scanned: &[(TokenList, Vec<Path>)],
        imports: &Imports,
        rules: &Rules,
    ) -> Self {
        let mut types = Self::default();
        for file in tree.files() {
            types.file = &file.path;
            types.visit_file(&file.ast);
        }
        if types.has_as_in_macro && types.about_all_types.is_none() {
            types.about_all_types = types.projection_in_macro.take();
        }
        types.own.retain(|name| !is_a_crate(name, rules));

        let mut library_glob = None;
        for (file, (tokens, paths)) in tree.files().zip(scanned) {
            for path in paths.iter().filter(|path| path.imported) {
                let expansions = imports.expansions(path);
                let names_a_crate = |segments: &Vec<String>| {
                    segments.first().is_none_or(|name| is_a_crate(name, rules))
                };
                let is_from_library = expansions.is_none_or(|all| all.iter().any(names_a_crate));
                let place = tokens.place(path.start_index);
                let why = "this import could give a type's name a second meaning";
                let doubt = Doubt::new(&file.path, place, path.text(), why);
                match path.bound_name().map(str::to_owned) {
                    Some(name) if path.renamed.is_some() => drop(types.suspect.insert(name, doubt)),
                    Some(name) if is_from_library => drop(types.from_libraries.insert(name, doubt)),
                    None if is_from_library => library_glob = Some(doubt),
                    _ => {}
                }
            }
        }
        // A glob can do no more than an import of each name would.
        if let Some(glob) = library_glob {
            let names = types.own.iter().map(|name| (name.clone(), glob.clone()));
            types.from_libraries.extend(names);
        }

        // An alias of a suspect alias is suspect too, so repeat until nothing changes.
        let mut latest = None;
        for _ in 0..MAX_ROUNDS {
            latest = types.suspect_more_aliases();
            if latest.is_none() {
                break;
            }
        }
        types.about_all_types = types.about_all_types.or(latest);
        types
    }

    /// Returns the code that could hide a lifetime behind any type. [`Self::is_plain`] holds only if
    /// there is none.
    pub(super) fn doubt_about_all_types(&self) -> Option<&Doubt> {
        self.about_all_types.as_ref()
    }

    /// Returns the code because of which `name` is not trusted, although it is the name of a
    /// standard type or of one of the submission's own.
    pub(super) fn doubt_about_type(&self, name: &str) -> Option<&Doubt> {
        if self.own.contains(name) {
            self.suspect.get(name).or(self.from_libraries.get(name))
        } else if PLAIN_STANDARD_TYPES.contains(&name) {
            self.suspect.get(name)
        } else {
            None
        }
    }

    /// Returns the code because of which `Deserialize` may not be serde's trait.
    pub(super) fn doubt_about_deserialize(&self) -> Option<&Doubt> {
        let declared = self.suspect.get("Deserialize");
        declared.or(self.about_traits.as_ref())
    }

    /// Whether `ty` has no lifetimes except those that `context` allows, and that of
    /// `&'static str`.
    pub(super) fn is_plain(&self, ty: &Type, context: TypeContext<'_>) -> bool {
        let inner = |ty| self.is_plain(ty, context);
        match ty {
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

    fn is_plain_path(&self, path: &syn::Path, context: TypeContext<'_>) -> bool {
        if let Some(name) = path.get_ident()
            && context.plain_names.contains(&name_of(name))
        {
            return true;
        }
        let names: Vec<String> = path
            .segments
            .iter()
            .map(|segment| name_of(&segment.ident))
            .collect();
        let is_own = |name: &String| {
            matches!(name.as_str(), "crate" | "self" | "super")
                || self.own.contains(name) && !self.from_libraries.contains_key(name)
        };
        let is_standard = names
            .last()
            .is_some_and(|last| PLAIN_STANDARD_TYPES.contains(&last.as_str()));
        let is_suspect = |name: &String| name == "Self" || self.suspect.contains_key(name);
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

    /// Marks aliases of types that are not plain as suspect. Returns one of the new ones, if any.
    fn suspect_more_aliases(&mut self) -> Option<Doubt> {
        let hides_a_lifetime = |alias: &syn::ItemType| {
            let parameters = || alias.generics.type_params();
            let plain_names: Vec<String> =
                parameters().map(|param| name_of(&param.ident)).collect();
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
        let mut found = Vec::new();
        for (file, alias) in &self.aliases {
            let name = name_of(&alias.ident);
            if !self.suspect.contains_key(&name) && hides_a_lifetime(alias) {
                let place = Place::start_of(alias.ident.span());
                let doubt = Doubt::new(file, place, &name, "this alias could hide a lifetime");
                found.push((name, doubt));
            }
        }
        let latest = found.last().map(|(_, doubt)| doubt.clone());
        self.suspect.extend(found);
        latest
    }

    /// Records a declared type. A generic type is suspect, because it may require its parameters to
    /// outlive `'static`.
    fn declare(&mut self, name: &syn::Ident, generics: &syn::Generics) {
        if generics.params.is_empty() {
            self.own.insert(name_of(name));
        } else {
            self.suspect(name, "this generic item could hide a lifetime");
        }
    }

    fn suspect(&mut self, name: &syn::Ident, why: &'static str) {
        let doubt = self.doubt(name.span(), name_of(name), why);
        self.suspect.entry(name_of(name)).or_insert(doubt);
    }

    fn doubt(&self, span: Span, found: impl Into<String>, why: &'static str) -> Doubt {
        Doubt::new(self.file, Place::start_of(span), found, why)
    }
}

impl<'ast> Visit<'ast> for PlainTypes<'ast> {
    fn visit_item(&mut self, item: &'ast syn::Item) {
        match item {
            syn::Item::Struct(item) => self.declare(&item.ident, &item.generics),
            syn::Item::Enum(item) => self.declare(&item.ident, &item.generics),
            syn::Item::Union(item) => self.declare(&item.ident, &item.generics),
            syn::Item::Trait(item) => self.declare(&item.ident, &item.generics),
            syn::Item::Mod(item) => drop(self.own.insert(name_of(&item.ident))),
            syn::Item::Type(item) => {
                self.own.insert(name_of(&item.ident));
                self.aliases.push((self.file, item));
            }
            _ => {}
        }
        visit::visit_item(self, item);
    }

    fn visit_type_param(&mut self, param: &'ast syn::TypeParam) {
        self.suspect(&param.ident, "this type parameter could hide a lifetime");
        visit::visit_type_param(self, param);
    }

    // A function may assume the bounds that `<T as Trait>::Type` implies, even though that type
    // disappears from the function's pointer type. The same is true of a generic associated type.
    fn visit_type_path(&mut self, ty: &'ast syn::TypePath) {
        if let Some(qself) = &ty.qself {
            let why = "such a type could hide a lifetime behind any other";
            let doubt = self.doubt(qself.lt_token.span, "<… as …>::…", why);
            self.about_all_types.get_or_insert(doubt);
        }
        visit::visit_type_path(self, ty);
    }

    fn visit_trait_item_type(&mut self, item: &'ast syn::TraitItemType) {
        if !item.generics.params.is_empty() {
            let why = "a generic associated type could hide a lifetime behind any other type";
            let doubt = self.doubt(item.ident.span(), name_of(&item.ident), why);
            self.about_all_types.get_or_insert(doubt);
        }
        visit::visit_trait_item_type(self, item);
    }

    fn visit_macro(&mut self, mac: &'ast syn::Macro) {
        let tokens = TokenList::from_stream(mac.tokens.clone());
        let only_forwards = mac.path.is_ident("macro_rules")
            && forwarding::callees(&tokens, 0..tokens.len(), forwarding::WELL_FORMED).is_some();
        let file = self.file;
        for index in 0..tokens.len() {
            let word = tokens.word(index).unwrap_or_default();
            let doubt = |found, why| Doubt::new(file, tokens.place(index), found, why);
            self.has_as_in_macro |= tokens.is_keyword(index, "as");
            if DECLARING_KEYWORDS.contains(&word) && tokens.is_keyword(index, word) {
                let doubt = doubt(word, "a macro could declare a name with this keyword");
                if matches!(word, "trait" | "use") {
                    self.about_traits.get_or_insert(doubt.clone());
                }
                self.about_all_types.get_or_insert(doubt);
            } else if word == "tt" && !only_forwards || word == "macro_rules" {
                let why = "this macro could assemble any type, since it does not just pass its \
                           tokens on to another macro";
                self.projection_in_macro.get_or_insert(doubt(word, why));
            } else if tokens.is_punct(index, '>') && tokens.is_path_separator(index + 1) {
                let why = "in a macro, this could end a type like `<T as Trait>::Type`";
                self.projection_in_macro.get_or_insert(doubt(">::", why));
            }
        }
    }
}

fn is_primitive(ty: &Type) -> bool {
    let Type::Path(ty) = ty else { return false };
    ty.qself.is_none() && PRIMITIVES.iter().any(|name| ty.path.is_ident(name))
}
