//! Every name that an overlay could import from the hidden tests of release 0.5.0 still exists.

use std::collections::{BTreeMap, BTreeSet};

use syn::{Item, UseTree, Visibility};
use test_support::files::Folder;

use crate::{course, is_selected, read, root, selected};

/// Each line holds the path of a hidden file, followed by the names that it had in the release.
const LIST: &str = "grader/tests/checkout/overlay_helpers.txt";

/// Returns the names that an overlay can import, for each hidden file of each exercise.
fn helpers() -> BTreeMap<String, BTreeSet<String>> {
    let overlay = Folder::empty();
    let course = course().with_overlay(overlay.path()).unwrap();
    let mut helpers = BTreeMap::new();
    for exercise in selected(&course) {
        let ours = include_listed_sides(exercise);
        overlay.write(&format!("{exercise}/ours.rs"), &ours);
        for (path, text) in course.exercise(exercise).unwrap().hidden_files().unwrap() {
            let items = syn::parse_file(&text).unwrap().items;
            let mut names = BTreeSet::new();
            for (visibility, declared) in items.iter().filter_map(declaration) {
                // An overlay's modules are children of the root, so they see its private items.
                if path == "mod.rs" || *visibility != Visibility::Inherited {
                    names.extend(declared);
                }
            }
            if path == "mod.rs" {
                names.remove("ours");
            }
            if !names.is_empty() {
                helpers.insert(format!("{exercise}/{path}"), names);
            }
        }
    }
    helpers
}

/// Returns a test file that includes each released side file, since a renamed one is restored only
/// on demand.
fn include_listed_sides(exercise: &str) -> String {
    let mut text = String::new();
    for word in read(&root().join(LIST)).split_whitespace() {
        if let Some(file) = word.strip_prefix(&format!("{exercise}/"))
            && file.ends_with("side.rs")
        {
            text += &format!("testbed::sides!({file:?});\n");
        }
    }
    text
}

fn declaration(item: &Item) -> Option<(&Visibility, Vec<String>)> {
    let (visibility, name) = match item {
        Item::Const(item) => (&item.vis, &item.ident),
        Item::Enum(item) => (&item.vis, &item.ident),
        Item::Fn(item) => (&item.vis, &item.sig.ident),
        Item::Macro(item) => (&Visibility::Inherited, item.ident.as_ref()?),
        Item::Mod(item) => (&item.vis, &item.ident),
        Item::Static(item) => (&item.vis, &item.ident),
        Item::Struct(item) => (&item.vis, &item.ident),
        Item::Trait(item) => (&item.vis, &item.ident),
        Item::Type(item) => (&item.vis, &item.ident),
        Item::Use(item) => return Some((&item.vis, imported_names(&item.tree, ""))),
        _ => return None,
    };
    Some((visibility, vec![name.to_string()]))
}

fn imported_names(tree: &UseTree, parent: &str) -> Vec<String> {
    match tree {
        UseTree::Path(path) => imported_names(&path.tree, &path.ident.to_string()),
        UseTree::Name(name) if name.ident == "self" => vec![parent.to_owned()],
        UseTree::Name(name) => vec![name.ident.to_string()],
        UseTree::Rename(name) => vec![name.rename.to_string()],
        UseTree::Group(group) => {
            let trees = group.items.iter();
            trees.flat_map(|it| imported_names(it, parent)).collect()
        }
        UseTree::Glob(_) => Vec::new(),
    }
}

#[test]
fn every_released_helper_still_exists() {
    let current = helpers();
    let mut missing = Vec::new();
    for line in read(&root().join(LIST)).lines() {
        if !is_selected(line.split_once('/').unwrap().0) {
            continue;
        }
        let (file, names) = line.split_once(' ').unwrap();
        for name in names.split(' ') {
            if !current.get(file).is_some_and(|names| names.contains(name)) {
                missing.push(format!("`{name}` in {file}"));
            }
        }
    }
    assert!(
        missing.is_empty(),
        "overlays may import these names, so keep them in the exercise's compat/ folder: \
         {missing:#?}"
    );
}

#[test]
fn an_overlay_may_reuse_the_name_of_a_removed_module() {
    let overlay = Folder::with(&[("raft-consensus-deep/storm.rs", "// Ours.")]);
    let course = course().with_overlay(overlay.path()).unwrap();
    let exercise = course.exercise("raft-consensus-deep").unwrap();
    let files = exercise.hidden_files().unwrap();
    assert_eq!(files["storm.rs"], "// Ours.");
    assert_eq!(files["mod.rs"].matches("mod storm;").count(), 1);
}
