//! Which function bodies a mutant exchanges, if it exchanges nothing else: then many mutants can be
//! compiled together.

use std::collections::BTreeSet;
use std::ops::Range;

use crate::lexed::{Lexed, Token, TokenKind};
use rules::source::{Edit, Files, SourceTree, apply};

use super::changes::{Body, Change};
use super::outline::{Function, Import, Key, Outline, Scope, Slot};
use super::outlined::Outlined;
use super::walk::add_file;

/// The bodies that `changes` exchange in the reference.
///
/// # Errors
///
/// What else they change.
pub(super) fn bodies(reference: &Outlined<'_>, changes: &[Change]) -> Result<Vec<Body>, String> {
    let paths: BTreeSet<&str> = changes.iter().map(|change| change.path.as_str()).collect();
    let (mut bodies, mut added) = (Vec::new(), Vec::new());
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
    words.windows(3).any(|window| match window {
        [":", ":", word] => *word == name,
        [_, before, word] => *word == name && *before != "." && !has_a_copy,
        _ => false,
    })
}

/// The new bodies, if every edit lies inside a body that can be exchanged: no file is parsed then.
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
        let (own, others) = waiting
            .into_iter()
            .partition(|edit| lies_in(&edit.range, &range));
        waiting = others;
        let shifted = |edit: &Edit| {
            Edit::replace(
                edit.range.start - range.start..edit.range.end - range.start,
                edit.text.as_str(),
            )
        };
        let own: Vec<&Edit> = own;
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

/// The bodies that differ between a file and its mutated version, with the items that the mutant
/// adds inside. `added_names` gets the file and the name of each of these items.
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
    add_file(&mut outline, &file.ast, &new, path, &file.module);

    let old = Side::new(old, &reference.outline, path);
    let new = Side::new(&new, &outline, path);
    let (old_only, new_only) = (old.lacking_in(&new), new.lacking_in(&old));
    if let Some(differs) = first_difference(&old, &old_only, &new, &new_only) {
        return Err(format!("it changes more than function bodies: {differs}"));
    }
    let mut exchanged = Vec::new();
    for (mine, theirs) in old.functions(&old_only).zip(new.functions(&new_only)) {
        let (before, after) = (&mine.1.body, &theirs.1.body);
        if old.code(before) == new.code(after) {
            continue;
        }
        if let Some(why) = mine.1.obstacle.or(theirs.1.obstacle) {
            return Err(format!("`{}` {why}", mine.0));
        }
        exchanged.push((&mine.0.module, before.clone(), after.clone()));
    }
    let added = new.added(&new_only, &old)?;
    let names = new_only.iter().map(|slot| slot.key.name.clone());
    added_names.extend(names.map(|name| (path.to_owned(), name)));
    if exchanged.is_empty()
        || added
            .iter()
            .any(|(module, ..)| exchanged.iter().any(|(home, ..)| home != module))
    {
        return Err("it adds items outside the module of the functions that it changes".to_owned());
    }
    if exchanged.len() > 1 && added.iter().any(|(_, _, copies_agree)| !copies_agree) {
        return Err("it adds a type or a static for several functions".to_owned());
    }
    let items: String = added
        .iter()
        .map(|(_, text, _)| format!("\n{text}\n"))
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
    Ok(exchanged.into_iter().map(body).collect())
}

/// An item that only the mutant has: its module, its text, and whether several copies of it would be
/// one and the same.
type AddedItem<'a> = (&'a Vec<String>, String, bool);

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

    /// The free items that the other side has not: what a mutant adds, or no longer needs.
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
        let kept = self.slots.iter().filter(|slot| !holds(without, slot));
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

    /// The items and imports that the other side has not.
    fn added(&self, items: &[&'a Slot], other: &Self) -> Result<Vec<AddedItem<'a>>, String> {
        let item = |slot: &&'a Slot| {
            let text = self.lexed.text()[slot.whole.clone()].to_owned();
            (&slot.key.module, text, slot.copies_agree)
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
                let text = match path.rsplit("::").next() == Some(name) {
                    true => format!("use {path};"),
                    false => format!("use {path} as {name};"),
                };
                added.push((&import.module, text, true));
            }
        }
        Ok(added)
    }
}

fn holds(slots: &[&Slot], slot: &Slot) -> bool {
    slots.iter().any(|known| known.whole == slot.whole)
}

/// The first place outside function bodies at which the versions differ.
fn first_difference(
    old: &Side<'_>,
    old_only: &[&Slot],
    new: &Side<'_>,
    new_only: &[&Slot],
) -> Option<String> {
    let (old, new) = (old.frame(old_only), new.frame(new_only));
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
