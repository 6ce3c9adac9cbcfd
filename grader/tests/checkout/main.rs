//! Checks the conventions that this repository's own files must follow.

mod campaigns;
mod export;
mod lessons;
mod links;
mod modules;
mod mutant_records;
mod oldest_compiler;
mod overlay_helpers;
mod students;
mod untested_targets;

use std::path::Path;

fn root() -> &'static Path {
    let grader = Path::new(env!("CARGO_MANIFEST_DIR"));
    grader.parent().expect("it lies in the checkout")
}

fn read(path: &Path) -> String {
    std::fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}
