//! The hidden tests check the essential rules with the same code as the public tests.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs;
use std::path::Path;

fn read_files(folder: &str) -> BTreeMap<OsString, String> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join(folder);
    let entries = fs::read_dir(folder).unwrap().map(Result::unwrap);
    entries
        .map(|entry| (entry.file_name(), fs::read_to_string(entry.path()).unwrap()))
        .collect()
}

#[test]
fn the_hidden_model_is_a_copy_of_the_public_one() {
    assert!(
        read_files("hidden/model") == read_files("public/model"),
        "hidden/model differs from public/model; copy your changes to the other folder"
    );
}
