//! Checks the conventions that this repository's own files must follow.

mod export;
mod fatal_mutants;
mod links;
mod modules;
mod oldest_compiler;
mod overlay_helpers;
mod plans;
mod released_specs;
mod students;
mod untested_targets;

use std::path::Path;

fn root() -> &'static Path {
    let grader = Path::new(env!("CARGO_MANIFEST_DIR"));
    grader.parent().expect("it lies in the checkout")
}

/// Whether the exercise is to be tested. `verify --update` selects a single one, to save time.
fn is_selected(exercise: &str) -> bool {
    std::env::var_os("SPLITBRAIN_EXERCISE").is_none_or(|name| name == exercise)
}

fn read(path: &Path) -> String {
    std::fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}
