//! Builds the outline of a file from its syntax tree.

use quote::ToTokens;
use source::imports;
use source::syntax::{child, mentions_impl};
use syn::spanned::Spanned;

use super::outline::{Function, Import, Key, Kind, Module, Outline, Scope, Slot};

/// Takes the items of one file apart and adds them to `outline`.
pub(super) fn add_file(outline: &mut Outline, ast: &syn::File, file: &str, module: &[String]) {
    outline.modules.push(Module {
        path: module.to_vec(),
        file: file.to_owned(),
    });
    Walk { outline, file }.add_items(&ast.items, module);
}

struct Walk<'w> {
    outline: &'w mut Outline,
    file: &'w str,
}

impl Walk<'_> {
    fn add_items(&mut self, items: &[syn::Item], module: &[String]) {
        for item in items {
            self.add_item(item, module);
        }
    }

    fn add_item(&mut self, item: &syn::Item, module: &[String]) {
        use syn::Item;
        let free = |kind, name: &syn::Ident| key_of(module, &Scope::Free, kind, name);
        match item {
            Item::Fn(item) => {
                let function = Some(function_of(&item.sig, &item.block, &item.attrs));
                self.add_slot(item, free(Kind::Value, &item.sig.ident))
                    .function = function;
            }
            Item::Const(i) => {
                self.add_slot(i, free(Kind::Value, &i.ident));
            }
            Item::Static(i) => {
                self.add_slot(i, free(Kind::Value, &i.ident)).can_be_copied = false;
            }
            Item::Type(i) => {
                self.add_slot(i, free(Kind::Type, &i.ident));
            }
            Item::Struct(i) => self.add_data_type(i, free(Kind::Type, &i.ident)),
            Item::Enum(i) => self.add_data_type(i, free(Kind::Type, &i.ident)),
            Item::Union(i) => self.add_data_type(i, free(Kind::Type, &i.ident)),
            Item::Trait(i) => self.add_trait(i, module),
            Item::Impl(i) => self.add_impl(i, module),
            Item::Use(i) => self.add_import(i, module),
            Item::Mod(i) => self.add_module(i, module),
            Item::Macro(syn::ItemMacro {
                ident: Some(ident), ..
            }) => {
                self.add_slot(item, free(Kind::Macro, ident)).can_be_copied = false;
            }
            _ => {}
        }
    }

    fn add_data_type(&mut self, item: &impl ToTokens, key: Key) {
        self.add_slot(item, key).can_be_copied = false;
    }

    fn add_module(&mut self, item: &syn::ItemMod, module: &[String]) {
        let Some((_, items)) = &item.content else {
            return;
        };
        if item
            .attrs
            .iter()
            .any(|attribute| attribute.path().is_ident("cfg"))
        {
            return;
        }
        let path = child(module, &item.ident);
        self.outline.modules.push(Module {
            path: path.clone(),
            file: self.file.to_owned(),
        });
        self.add_items(items, &path);
    }

    fn add_impl(&mut self, item: &syn::ItemImpl, module: &[String]) {
        let scope = scope_of(item);
        for member in &item.items {
            let key = |kind, name: &syn::Ident| key_of(module, &scope, kind, name);
            match member {
                syn::ImplItem::Fn(f) => {
                    let function = Some(function_of(&f.sig, &f.block, &f.attrs));
                    self.add_slot(f, key(Kind::Value, &f.sig.ident)).function = function;
                }
                syn::ImplItem::Const(c) => {
                    self.add_slot(c, key(Kind::Value, &c.ident));
                }
                syn::ImplItem::Type(t) => {
                    self.add_slot(t, key(Kind::Type, &t.ident));
                }
                _ => {}
            }
        }
    }

    fn add_trait(&mut self, item: &syn::ItemTrait, module: &[String]) {
        let scope = Scope::Trait(item.ident.to_string());
        for member in &item.items {
            let key = |kind, name: &syn::Ident| key_of(module, &scope, kind, name);
            match member {
                syn::TraitItem::Fn(f) => {
                    let body = f.default.as_ref();
                    let function = body.map(|body| function_of(&f.sig, body, &f.attrs));
                    self.add_slot(f, key(Kind::Value, &f.sig.ident)).function = function;
                }
                syn::TraitItem::Const(c) => {
                    self.add_slot(c, key(Kind::Value, &c.ident));
                }
                syn::TraitItem::Type(t) => {
                    self.add_slot(t, key(Kind::Type, &t.ident));
                }
                _ => {}
            }
        }
    }

    fn add_import(&mut self, item: &syn::ItemUse, module: &[String]) {
        let leaves = imports(&item.tree).iter().map(leaf).collect();
        let whole = item.span().byte_range();
        self.outline.imports.push(Import {
            module: module.to_vec(),
            whole,
            leaves,
        });
    }

    fn add_slot(&mut self, item: &impl ToTokens, key: Key) -> &mut Slot {
        self.outline.slots.push(Slot {
            key,
            file: self.file.to_owned(),
            whole: item.span().byte_range(),
            function: None,
            can_be_copied: true,
        });
        self.outline
            .slots
            .last_mut()
            .expect("it was pushed just now")
    }
}

fn function_of(
    signature: &syn::Signature,
    body: &syn::Block,
    attributes: &[syn::Attribute],
) -> Function {
    let is_inner = |attribute: &syn::Attribute| matches!(attribute.style, syn::AttrStyle::Inner(_));
    let obstacle = match &signature.output {
        _ if attributes.iter().any(is_inner) => Some("has attributes inside its body"),
        _ if signature.constness.is_some() => Some("is a const fn"),
        syn::ReturnType::Type(_, of) if mentions_impl(of) => Some("returns an `impl Trait`"),
        _ => None,
    };
    let body = body.brace_token.span.join().byte_range();
    Function { body, obstacle }
}

fn key_of(module: &[String], scope: &Scope, kind: Kind, name: &syn::Ident) -> Key {
    Key {
        module: module.to_vec(),
        scope: scope.clone(),
        kind,
        name: name.to_string(),
    }
}

/// Returns the full path of an import, and the name that it introduces.
fn leaf(import: &source::Import) -> (String, String) {
    let mut path = import.segments();
    let name = import.label();
    if import.name.is_none() {
        path.push(name.clone());
    }
    (path.join("::"), name)
}

/// The scope that an `impl` header names.
fn scope_of(item: &syn::ItemImpl) -> Scope {
    Scope::Impl {
        of_trait: item.trait_.as_ref().map(|(path, _)| short_path(path)),
        of: short_type(&item.self_ty),
    }
}

/// Returns a path's last segment, so that `fmt::Display` matches `std::fmt::Display`.
fn short_path(path: &syn::Path) -> String {
    let text = path
        .segments
        .last()
        .map(|last| last.to_token_stream().to_string());
    text.unwrap_or_default().replace(' ', "")
}

/// Formats a type, shortening it to its last segment if it is a path.
fn short_type(of: &syn::Type) -> String {
    match of {
        syn::Type::Path(path) if path.qself.is_none() => short_path(&path.path),
        other => other.to_token_stream().to_string().replace(' ', ""),
    }
}
