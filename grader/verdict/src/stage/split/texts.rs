//! Writes the two parts of a suite. Each has all its modules.

use syn::spanned::Spanned;

use super::dependencies::any_dependent;
use super::scopes::{Scopes, declaration_of};
use rules::source::{Edit, apply, imports};

/// The suite in which each independent item is an import from the crate `library`.
pub(super) fn dependent(
    scopes: &Scopes<'_>,
    text: &str,
    is_dependent: &[bool],
    library: &str,
) -> String {
    let items = scopes.items.iter().zip(is_dependent);
    let edits = items.filter(|(_, stays)| !**stays).map(|(item, _)| {
        let module = &scopes.modules[item.module].path;
        let import = |name| format!("pub use ::{library}{module}::{name};");
        let import = item.name.as_ref().map(import);
        Edit::replace(item.range.clone(), import.unwrap_or_default())
    });
    apply(text, edits.collect())
}

/// The suite without its dependent items and their imports, and with all that is left public.
pub(super) fn independent(scopes: &Scopes<'_>, text: &str, is_dependent: &[bool]) -> String {
    let mut edits = Vec::new();
    for (item, stays) in scopes.items.iter().zip(is_dependent) {
        match stays {
            true => edits.push(Edit::replace(item.range.clone(), "")),
            false => edits.extend(publish_item(item.syntax)),
        }
    }
    for (index, module) in scopes.modules.iter().enumerate() {
        let own = module.syntax.map(|own| publish(own, &own.vis, &own.attrs));
        edits.extend(own);
        for declaration in &module.uses {
            let kept = independent_imports(scopes, index, declaration, is_dependent);
            edits.push(Edit::replace(declaration.span().byte_range(), kept));
        }
    }
    apply(text, edits)
}

/// Those imports of a `use` that lead to nothing dependent, each on a line of its own.
fn independent_imports(
    scopes: &Scopes<'_>,
    module: usize,
    declaration: &syn::ItemUse,
    is_dependent: &[bool],
) -> String {
    let visibility = match declaration.vis {
        syn::Visibility::Inherited => "",
        _ => "pub(crate) ",
    };
    let root = declaration.leading_colon.map_or("", |_| "::");
    let mut lines = String::from("\n");
    for import in imports(&declaration.tree) {
        let path = import.segments();
        if !root.is_empty() || !any_dependent(&scopes.resolve(module, &path), is_dependent) {
            let (path, name) = (path.join("::"), import.label());
            lines.push_str(&format!("{visibility}use {root}{path} as {name};\n"));
        }
    }
    lines
}

/// Makes an item public, with its fields or its inherent members.
fn publish_item(item: &syn::Item) -> Vec<Edit> {
    let own = declaration_of(item).map(|(_, vis, attributes)| publish(item, vis, attributes));
    let mut edits: Vec<Edit> = own.into_iter().collect();
    match item {
        syn::Item::Struct(declared) => {
            let fields = declared.fields.iter();
            edits.extend(fields.map(|field| publish(field, &field.vis, &field.attrs)));
        }
        syn::Item::Impl(block) if block.trait_.is_none() => {
            edits.extend(block.items.iter().filter_map(|member| match member {
                syn::ImplItem::Fn(own) => Some(publish(own, &own.vis, &own.attrs)),
                syn::ImplItem::Const(own) => Some(publish(own, &own.vis, &own.attrs)),
                _ => None,
            }));
        }
        _ => {}
    }
    edits
}

fn publish(
    whole: &impl Spanned,
    visibility: &syn::Visibility,
    attributes: &[syn::Attribute],
) -> Edit {
    if !matches!(visibility, syn::Visibility::Inherited) {
        return Edit::replace(visibility.span().byte_range(), "pub");
    }
    let is_outer = |attribute: &&syn::Attribute| matches!(attribute.style, syn::AttrStyle::Outer);
    let position = match attributes.iter().rfind(is_outer) {
        Some(last) => last.span().byte_range().end,
        None => whole.span().byte_range().start,
    };
    // On a new line, since the last attribute may be a doc comment.
    Edit::insert(position, "\npub ")
}
