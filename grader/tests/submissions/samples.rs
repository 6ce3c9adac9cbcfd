//! Assembles the sample submissions. Each one except `correct-alternative` is a file `NAME.patch`,
//! whose `---` line names the sample that it changes. That is usually `stubs`, which is not graded
//! itself. Any files in a folder `NAME` are added unchanged.

use std::collections::BTreeSet;
use std::fs::read_to_string;
use std::path::{Path, PathBuf};

use source::ROOT_FILE;
use test_support::files::{Folder, copy};

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/submissions")
}

/// Returns the names of all samples on disk.
pub fn names() -> BTreeSet<String> {
    let entries = std::fs::read_dir(folder()).expect("the samples can be read");
    let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    names
        .filter(|name| name != "stubs.patch" && !name.ends_with(".rs"))
        .map(|name| name.trim_end_matches(".patch").to_owned())
        .collect()
}

/// The sample's `src/lib.rs`.
pub fn source(name: &str) -> String {
    if let Ok(whole) = read_to_string(folder().join(name).join(ROOT_FILE)) {
        return whole;
    }
    let fail = |error: &dyn std::error::Error| -> ! { panic!("{name}.patch: {error}") };
    let text = read_to_string(folder().join(format!("{name}.patch"))).unwrap_or_else(|e| fail(&e));
    let patch = diffy::Patch::from_str(&text).unwrap_or_else(|error| fail(&error));
    let original = source(patch.original().expect("a patch has a `---` line"));
    diffy::apply(&original, &patch).unwrap_or_else(|error| fail(&error))
}

/// Writes the complete sample into a temporary folder.
pub fn assemble(name: &str) -> Folder {
    let root = Folder::with(&[(ROOT_FILE, &source(name))]);
    if folder().join(name).is_dir() {
        copy(&folder().join(name), root.path(), |_| true);
    }
    root
}
