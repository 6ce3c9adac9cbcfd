//! Which names an exercise can have.

use std::path::Path;

use course::Course;
use toml_edit::{DocumentMut, Item};

/// A name that no exercise can have.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{name}` cannot be the name of an exercise: {reason}")]
pub struct NameError {
    /// The rejected name.
    pub name: String,
    /// Explains why the name was rejected, and gives an example of a valid one.
    pub reason: String,
}

/// Names that mean something else to the compiler, to cargo or to this course.
const RESERVED: [&str; 16] = [
    "alloc",
    "build",
    "core",
    "deps",
    "examples",
    "grader",
    "hidden",
    "launcher",
    "main",
    "proc-macro",
    "public",
    "start",
    "std",
    "test",
    "testbed",
    "xtask",
];

/// Checks that `name` is valid for a new exercise.
pub(super) fn check(course: &Course, name: &str) -> Result<(), NameError> {
    let refuse = |reason: &str| {
        Err(NameError {
            name: name.to_owned(),
            reason: reason.to_owned(),
        })
    };
    if !is_kebab_case(name) {
        return refuse(
            "use lower-case letters and digits, in words joined by `-`, as in `raft-core`",
        );
    }
    if RESERVED.contains(&name) {
        return refuse("it is a reserved name; add a word, as in `raft-core`");
    }
    if syn::parse_str::<syn::Ident>(&name.replace('-', "_")).is_err() {
        return refuse("it is a Rust keyword; add a word, as in `raft-core`");
    }
    if is_dependency(course.root(), name) {
        return refuse(
            "the course already uses a crate with that name; add a word, as in `raft-core`",
        );
    }
    Ok(())
}

fn is_kebab_case(name: &str) -> bool {
    name.starts_with(|first: char| first.is_ascii_lowercase()) && mutation::mutant::is_name(name)
}

/// Whether the workspace lists a dependency of that name. A manifest that cannot be read is
/// cargo's to complain about.
fn is_dependency(root: &Path, name: &str) -> bool {
    let text = formats::text::read(&root.join("Cargo.toml")).unwrap_or_default();
    let Ok(manifest) = text.parse::<DocumentMut>() else {
        return false;
    };
    let list = manifest
        .get("workspace")
        .and_then(|workspace| workspace.get("dependencies"));
    list.and_then(Item::as_table_like).is_some_and(|list| {
        list.iter()
            .any(|(other, _)| other.replace('_', "-") == name)
    })
}
