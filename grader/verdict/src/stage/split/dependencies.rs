//! Which items of a suite must be compiled with the submission.

use super::mentions::Mentions;
use super::scopes::{Item, Scopes, Target};

/// For each item, whether it mentions the submission or an item that does, or must be in the same crate as one that does.
pub(super) fn find_dependent_items(scopes: &Scopes<'_>, text: &str) -> Option<Vec<bool>> {
    let items = scopes.items.iter();
    let dependencies: Vec<Vec<Target>> = items
        .clone()
        .map(|item| find_dependencies(scopes, item, text))
        .collect::<Option<_>>()?;
    let mut is_dependent: Vec<bool> = items.map(|item| !can_move(scopes, item)).collect();
    loop {
        let before = is_dependent.clone();
        for (index, item) in scopes.items.iter().enumerate() {
            is_dependent[index] |= any_dependent(&dependencies[index], &is_dependent);
            if let (true, syn::Item::Impl(block)) = (is_dependent[index], item.syntax)
                && let Some(owner) = find_owner(scopes, item.module, block, &is_dependent)
            {
                is_dependent[owner] = true;
            }
        }
        if is_dependent == before {
            return Some(is_dependent);
        }
    }
}

pub(super) fn any_dependent(targets: &[Target], is_dependent: &[bool]) -> bool {
    targets.iter().any(|target| match target {
        Target::Submission => true,
        Target::Item(item) => is_dependent[*item],
        Target::Module(_) => false,
    })
}

/// An item with a name is imported from the library, which must not bring anything else of that name.
fn can_move(scopes: &Scopes<'_>, item: &Item<'_>) -> bool {
    match &item.name {
        Some(name) => name != "_" && !scopes.is_ambiguous(item.module, name),
        None => matches!(item.syntax, syn::Item::Impl(_)),
    }
}

/// What the item's paths lead to, and the suite's traits whose methods it may call.
fn find_dependencies(scopes: &Scopes<'_>, item: &Item<'_>, text: &str) -> Option<Vec<Target>> {
    let mentions = Mentions::new(item, text)?;
    let is_called = |member: &syn::TraitItem| match member {
        syn::TraitItem::Fn(method) => mentions.methods.contains(&method.sig.ident.to_string()),
        _ => false,
    };
    let mut dependencies = scopes.in_scope(item.module);
    dependencies.retain(|target| match target {
        Target::Item(index) => match scopes.items[*index].syntax {
            syn::Item::Trait(declared) => declared.items.iter().any(is_called),
            _ => false,
        },
        _ => false,
    });
    for path in &mentions.paths {
        dependencies.extend(scopes.resolve(item.module, path));
    }
    Some(dependencies)
}

/// The item that the orphan rule wants in the crate of a dependent `impl`, if neither is there yet: its type, or else its trait.
fn find_owner(
    scopes: &Scopes<'_>,
    module: usize,
    block: &syn::ItemImpl,
    is_dependent: &[bool],
) -> Option<usize> {
    let resolve = |path: &syn::Path| {
        let segments = path
            .segments
            .iter()
            .map(|segment| segment.ident.to_string());
        scopes.resolve(module, &segments.collect::<Vec<_>>())
    };
    let mut targets = match &*block.self_ty {
        syn::Type::Path(own) => resolve(&own.path),
        _ => Vec::new(),
    };
    let traits = block.trait_.iter().flat_map(|(path, _)| resolve(path));
    targets.extend(traits);
    match targets.first() {
        Some(Target::Item(item)) if !any_dependent(&targets, is_dependent) => Some(*item),
        _ => None,
    }
}
