//! Turns the reference into a solution that is correct but unfinished.

use source::{Edit, SourceTree};

use super::bodies::bodies;
use super::changes::{Change, Fit};
use super::generated::PROBE;
use super::outlined::Outlined;

/// Makes each of the `functions`, given as `name` or `Type::name`, begin with `todo!()`, and applies
/// the `patches`. A patch may remove lines that a later one would change.
///
/// The error describes a function that the `reference` lacks, or a patch that conflicts with an
/// earlier one.
pub fn leave_unfinished(
    reference: &SourceTree,
    functions: &[String],
    patches: &[&Fit],
) -> Result<Fit, String> {
    let statements = functions.iter().map(|name| (name, "todo!();".to_owned()));
    prepend(reference, statements, patches)
}

/// Makes each of the `functions` begin with a call of [`PROBE`], whose site is its index.
pub fn probe_functions(reference: &SourceTree, functions: &[&String]) -> Result<Fit, String> {
    let calls = (0..).map(|site| format!("crate::{PROBE}({site});"));
    prepend(reference, functions.iter().copied().zip(calls), &[])
}

/// Applies the `patches`, and puts a statement at the start of each named function.
fn prepend<'a>(
    reference: &SourceTree,
    statements: impl Iterator<Item = (&'a String, String)>,
    patches: &[&Fit],
) -> Result<Fit, String> {
    let outlined = Outlined::of_tree(reference);
    let mut changes = Vec::new();
    for patch in patches {
        for change in &patch.changes {
            add(&mut changes, change.clone(), patch.name())?;
        }
    }

    for (name, statement) in statements {
        let slots = outlined.outline.slots.iter();
        let named: Vec<_> = slots
            .filter(|slot| slot.key.short_name() == *name || slot.key.to_string() == *name)
            .filter_map(|slot| Some((slot, slot.function.as_ref()?)))
            .collect();
        if named.is_empty() {
            return Err(format!("names `{name}`, which the reference lacks"));
        }
        for (slot, function) in named {
            // The old body stays, since it may decide the type of an `impl Trait`.
            let change = Change {
                path: slot.file.clone(),
                edit: Edit::insert(function.body.start + 1, format!(" {statement}")),
            };
            add(&mut changes, change, name)?;
        }
    }
    Ok(Fit {
        name: "todo!()".to_owned(),
        bodies: bodies(&outlined, &changes),
        changes,
    })
}

/// Adds the `new` change, unless an earlier one has replaced all of its text.
fn add(changes: &mut Vec<Change>, new: Change, origin: &str) -> Result<(), String> {
    let range = &new.edit.range;
    let in_same_file = changes.iter().filter(|old| old.path == new.path);
    let mut old_ranges = in_same_file.map(|old| &old.edit.range);
    match old_ranges.find(|old| old.start < range.end && range.start < old.end) {
        None => changes.push(new),
        Some(old) if old.start <= range.start && range.end <= old.end => {}
        Some(_) => {
            return Err(format!(
                "names `{origin}`, which changes some of the same lines of {} as an earlier patch",
                new.path
            ));
        }
    }
    Ok(())
}
