//! Expresses a mutant as a set of replaced function bodies, if possible, so that it can be compiled
//! together with other mutants.

use std::collections::BTreeSet;
use std::ops::Range;

use source::lexed::{Lexed, Token, TokenKind};
use source::{Edit, Files, SourceTree, apply};

use super::changes::{Body, Change};
use super::outline::{Function, Import, Key, Outline, Scope, Slot};
use super::outlined::Outlined;
use super::walk::add_file;

/// Returns the function bodies that `changes` replace in the reference.
///
/// The error explains why replacing bodies is not enough.
pub(super) fn bodies(reference: &Outlined<'_>, changes: &[Change]) -> Result<Vec<Body>, String> {
    let paths: BTreeSet<&str> = changes.iter().map(|change| change.path.as_str()).collect();
    let mut bodies = Vec::new();
    let mut added = Vec::new();
    for path in paths {
        let edits = changes.iter().filter(|change| change.path == path);
        let edits: Vec<Edit> = edits.map(|change| change.edit.clone()).collect();
        bodies.extend(match inside_bodies(reference, path, &edits) {
            Some(bodies) => bodies,
            None => between_versions(reference, path, edits, &mut added)?,
        });
    }
    for (path, name) in &added {
        let is_used = |body: &Body| {
            let has_a_copy = added.contains(&(body.path.clone(), name.clone()));
            needs_item(&body.text, name, has_a_copy)
        };
        if bodies.iter().any(is_used) {
            return Err(format!(
                "it adds `{name}` to {path}, and uses it from another file or by its path"
            ));
        }
    }
    Ok(bodies)
}

/// Whether `body` uses the item `name` in a way that a copy inside the body cannot serve.
fn needs_item(body: &str, name: &str, has_a_copy: bool) -> bool {
    let lexed = Lexed::new(body);
    let text = |token: &Token| &body[token.range.clone()];
    let words: Vec<&str> = lexed.tokens().iter().map(text).collect();
    words.array_windows().any(|window| match window {
        [":", ":", word] => *word == name,
        [_, before, word] => *word == name && *before != "." && !has_a_copy,
    })
}

/// Handles the common case in which every edit is inside a foldable body, without parsing the file.
fn inside_bodies(reference: &Outlined<'_>, path: &str, edits: &[Edit]) -> Option<Vec<Body>> {
    let text = reference.lexed[path].text();
    let mut bodies: Vec<Body> = Vec::new();
    let mut waiting: Vec<&Edit> = edits.iter().collect();
    while let Some(first) = waiting.first() {
        let slots = reference.outline.slots.iter();
        let function = slots
            .filter(|slot| slot.file == path)
            .filter_map(|slot| slot.function.as_ref())
            .find(|function| lies_in(&first.range, &function.body))
            .filter(|function| function.obstacle.is_none())?;
        let range = function.body.clone();
        let (own, others): (Vec<&Edit>, _) = waiting
            .into_iter()
            .partition(|edit| lies_in(&edit.range, &range));
        waiting = others;
        let shifted = |edit: &Edit| {
            Edit::replace(
                edit.range.start - range.start..edit.range.end - range.start,
                edit.text.as_str(),
            )
        };
        let text = apply(&text[range.clone()], own.into_iter().map(shifted).collect());
        // An edit may close the body, and begin another function.
        syn::parse_str::<syn::Block>(&text).ok()?;
        bodies.push(Body {
            path: path.to_owned(),
            range,
            text,
        });
    }
    Some(bodies)
}

/// Whether an edit leaves both braces of a body alone.
fn lies_in(edit: &Range<usize>, body: &Range<usize>) -> bool {
    body.start < edit.start && edit.end < body.end
}

/// Compares a file with its mutated version, and returns the changed bodies. Items that the mutant
/// adds are copied into those bodies, and listed with their file in `added_names`.
fn between_versions(
    reference: &Outlined<'_>,
    path: &str,
    edits: Vec<Edit>,
    added_names: &mut Vec<(String, String)>,
) -> Result<Vec<Body>, String> {
    let old = &reference.lexed[path];
    let mutated = Files::from([(path.to_owned(), apply(old.text(), edits))]);
    let tree =
        SourceTree::parse(&mutated).map_err(|_| format!("{path} is no longer valid Rust"))?;
    let file = tree.file(path).expect("it was put there");
    let new = Lexed::new(&file.text);
    let mut outline = Outline::default();
    add_file(&mut outline, &file.ast, path, &file.module);

    // Apart from free items and imports, the versions may differ only inside function bodies.
    let old = Side::new(old, &reference.outline, path);
    let new = Side::new(&new, &outline, path);
    let old_only = old.lacking_in(&new);
    let new_only = new.lacking_in(&old);
    if let Some(differs) = first_difference(&old, &old_only, &new, &new_only) {
        return Err(format!("it changes more than function bodies: {differs}"));
    }
    let mut replaced = Vec::new();
    for ((key, original), (_, mutated)) in old.functions(&old_only).zip(new.functions(&new_only)) {
        let before = &original.body;
        let after = &mutated.body;
        if old.code(before) == new.code(after) {
            continue;
        }
        if let Some(why) = original.obstacle.or(mutated.obstacle) {
            return Err(format!("`{key}` {why}"));
        }
        replaced.push((&key.module, before.clone(), after.clone()));
    }

    // The added items must mean the same after they are moved into the changed bodies.
    let added = new.added(&new_only, &old)?;
    let names = new_only.iter().map(|slot| slot.key.name.clone());
    added_names.extend(names.map(|name| (path.to_owned(), name)));
    if replaced.is_empty()
        || added
            .iter()
            .any(|item| replaced.iter().any(|(home, ..)| *home != item.module))
    {
        return Err("it adds items outside the module of the functions that it changes".to_owned());
    }
    if replaced.len() > 1 && added.iter().any(|item| !item.can_be_copied) {
        return Err("it adds a type or a static for several functions".to_owned());
    }
    let items: String = added
        .iter()
        .map(|item| format!("\n{}\n", item.text))
        .collect();
    let body = |(_, before, after): (&Vec<String>, Range<usize>, Range<usize>)| {
        let mut text = new.lexed.text()[after].to_owned();
        text.insert_str(1, &items);
        Body {
            path: path.to_owned(),
            range: before,
            text,
        }
    };
    Ok(replaced.into_iter().map(body).collect())
}

/// An item or import that only the mutant has.
struct AddedItem<'a> {
    module: &'a [String],
    text: String,
    can_be_copied: bool,
}

/// One of two versions of a file.
struct Side<'a> {
    lexed: &'a Lexed<'a>,
    slots: Vec<&'a Slot>,
    imports: Vec<&'a Import>,
}

impl<'a> Side<'a> {
    fn new(lexed: &'a Lexed<'a>, outline: &'a Outline, path: &str) -> Self {
        let modules: BTreeSet<&[String]> = outline
            .modules
            .iter()
            .filter(|module| module.file == path)
            .map(|module| module.path.as_slice())
            .collect();
        let imports = outline.imports.iter();
        Self {
            lexed,
            slots: outline
                .slots
                .iter()
                .filter(|slot| slot.file == path)
                .collect(),
            imports: imports
                .filter(|import| modules.contains(import.module.as_slice()))
                .collect(),
        }
    }

    /// Returns the free items that `other` lacks.
    fn lacking_in(&self, other: &Self) -> Vec<&'a Slot> {
        let free = self
            .slots
            .iter()
            .filter(|slot| slot.key.scope == Scope::Free);
        free.filter(|slot| !other.slots.iter().any(|known| known.key == slot.key))
            .copied()
            .collect()
    }

    fn functions(&self, without: &[&Slot]) -> impl Iterator<Item = (&'a Key, &'a Function)> {
        let kept = self
            .slots
            .iter()
            .filter(|slot| !contains_slot(without, slot));
        let functions: Vec<_> = kept
            .filter_map(|slot| Some((&slot.key, slot.function.as_ref()?)))
            .collect();
        functions.into_iter()
    }

    /// The tokens of the code in `range`.
    fn code(&self, range: &Range<usize>) -> Vec<&'a str> {
        let tokens = self.lexed.tokens_in(range).iter();
        tokens
            .filter(|token| token.kind != TokenKind::Doc)
            .map(|token| &self.lexed.text()[token.range.clone()])
            .collect()
    }

    /// The tokens outside function bodies, imports and the items in `without`.
    fn frame(&self, without: &[&Slot]) -> Vec<&'a str> {
        let bodies = self.functions(without).map(|(_, function)| {
            // The braces stay, so that a function is never taken for a declaration.
            function.body.start + 1..function.body.end - 1
        });
        let imports = self.imports.iter().map(|import| import.whole.clone());
        let items = without.iter().map(|slot| slot.whole.clone());
        let mut left_out: Vec<Range<usize>> = bodies.chain(imports).chain(items).collect();
        left_out.sort_by_key(|range| range.start);
        let mut frame = Vec::new();
        let mut from = 0;
        for range in left_out {
            frame.extend(self.code(&(from..range.start.max(from))));
            from = range.end.max(from);
        }
        frame.extend(self.code(&(from..self.lexed.text().len())));
        frame
    }

    /// Returns `items`, together with the imports that `other` lacks.
    fn added(&self, items: &[&'a Slot], other: &Self) -> Result<Vec<AddedItem<'a>>, String> {
        let item = |slot: &&'a Slot| {
            let text = self.lexed.text()[slot.whole.clone()].to_owned();
            AddedItem {
                module: &slot.key.module,
                text,
                can_be_copied: slot.can_be_copied,
            }
        };
        let mut added: Vec<_> = items.iter().map(item).collect();
        for import in &self.imports {
            let known = other.imports.iter().filter(|it| it.module == import.module);
            let known: Vec<_> = known.flat_map(|import| &import.leaves).collect();
            for leaf in import.leaves.iter().filter(|leaf| !known.contains(leaf)) {
                let (path, name) = leaf;
                if known
                    .iter()
                    .any(|(_, known)| known == name && name != "_" && name != "*")
                {
                    return Err(format!("it gives `{name}` another meaning"));
                }
                let text = if path.rsplit("::").next() == Some(name) {
                    format!("use {path};")
                } else {
                    format!("use {path} as {name};")
                };
                added.push(AddedItem {
                    module: &import.module,
                    text,
                    can_be_copied: true,
                });
            }
        }
        Ok(added)
    }
}

fn contains_slot(slots: &[&Slot], slot: &Slot) -> bool {
    slots.iter().any(|known| known.whole == slot.whole)
}

/// The first place outside function bodies at which the versions differ.
fn first_difference(
    old: &Side<'_>,
    old_only: &[&Slot],
    new: &Side<'_>,
    new_only: &[&Slot],
) -> Option<String> {
    let old = old.frame(old_only);
    let new = new.frame(new_only);
    if old == new {
        return None;
    }
    let same = old.iter().zip(&new).take_while(|(a, b)| a == b).count();
    let around = |frame: &[&str]| {
        let from = same.saturating_sub(4);
        frame[from..frame.len().min(same + 4)].join(" ")
    };
    Some(format!("`{}` in place of `{}`", around(&new), around(&old)))
}
