//! Finds the item of the reference that a `Removes:` line names.

use std::ops::Range;

use crate::mutant::outline::{Outline, Scope, Slot};
use crate::mutant::walk::scope_of;

/// Why a `Removes:` line does not name exactly one item.
pub(super) struct LookupError {
    pub(super) message: String,
    pub(super) remedy: &'static str,
}

/// Returns the file and byte range of the item `named`.
pub(super) fn find(
    named: &str,
    reference: &Outline,
) -> Result<(String, Range<usize>), LookupError> {
    let found = if named.starts_with("impl") {
        find_impls(named, reference)?
    } else {
        let path = without_keyword(named);
        reference
            .slots
            .iter()
            .filter(|slot| names_slot(path, slot))
            .map(|slot| (slot.file.clone(), slot.whole.clone()))
            .collect()
    };
    match <[_; 1]>::try_from(found) {
        Ok([one]) => Ok(one),
        Err(found) if found.is_empty() => Err(LookupError {
            message: format!("the reference has no `{named}`"),
            remedy: "name an `impl Trait for Type`, a `Type::item` or a free item as the \
                     reference has it",
        }),
        Err(_) => Err(LookupError {
            message: format!("the reference has several `{named}`"),
            remedy: "put the module path in front",
        }),
    }
}

type Places = Vec<(String, Range<usize>)>;

fn find_impls(header: &str, reference: &Outline) -> Result<Places, LookupError> {
    let item = syn::parse_str::<syn::ItemImpl>(&format!("{header} {{}}")).map_err(|error| {
        LookupError {
            message: format!("`{header}` is not an impl header: {error}"),
            remedy: "write `impl Drop for Lock`",
        }
    })?;
    let scope = scope_of(&item);
    let like = |is_alike: fn(&Scope, &Scope) -> bool| -> Places {
        let blocks = reference
            .blocks
            .iter()
            .filter(|block| is_alike(&block.scope, &scope));
        blocks
            .map(|block| (block.file.clone(), block.whole.clone()))
            .collect()
    };
    let exact = like(Scope::eq);
    Ok(if exact.is_empty() {
        like(is_bare)
    } else {
        exact
    })
}

/// Whether `named` is `scope` with the type's parameters left out.
fn is_bare(scope: &Scope, named: &Scope) -> bool {
    match (scope, named) {
        (
            Scope::Impl { of_trait, of },
            Scope::Impl {
                of_trait: named_trait,
                of: named,
            },
        ) => of_trait == named_trait && of.split('<').next() == Some(named),
        _ => false,
    }
}

/// Strips a leading keyword, so that `fn tick` becomes `tick`.
fn without_keyword(named: &str) -> &str {
    const KEYWORDS: [&str; 8] = [
        "fn",
        "const",
        "static",
        "type",
        "struct",
        "enum",
        "trait",
        "macro_rules!",
    ];
    match named.split_once(' ') {
        Some((keyword, name)) if KEYWORDS.contains(&keyword) => name.trim(),
        _ => named,
    }
}

/// Whether `path` is a suffix of the item's full path.
fn names_slot(path: &str, slot: &Slot) -> bool {
    let bare = |name: &str| name.split('<').next().unwrap_or_default().to_owned();
    let mut full = slot.key.module.clone();
    match &slot.key.scope {
        Scope::Free => {}
        Scope::Impl { of, .. } => full.push(bare(of)),
        Scope::Trait(name) => full.push(name.clone()),
    }
    full.push(slot.key.name.clone());
    let path: Vec<String> = path.split("::").map(bare).collect();
    // A bare name means a free item: a method is named with its type.
    let enough = path.len() > 1 || slot.key.scope == Scope::Free;
    enough && full.ends_with(&path)
}
