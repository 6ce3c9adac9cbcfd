//! Keeps the modules generated from an exercise's `.proto` files up to date.
//!
//! The generator is a separate package, `protobuf`, because it is slow to build. The file
//! `proto/digest` lets us check the modules without it.

use std::io;
use std::path::Path;
use std::process::Command;

use course::{Course, Exercise};
use source::Files;
use verdict::grade::digest_of;

const DIGEST: &str = "proto/digest";

/// Returns the path of the exercise's digest file if it is out of date.
pub(super) fn out_of_date(course: &Course, exercise: &Exercise) -> Option<String> {
    let folder = &exercise.folder;
    let found = formats::text::read(&folder.join(DIGEST)).unwrap_or_default();
    if !folder.join("proto").is_dir() || found.trim() == digest(folder) {
        return None;
    }
    Some(super::relative_path(course, &folder.join(DIGEST)))
}

/// Runs the generator, and stores the new digest.
pub(super) fn write(course: &Course, exercise: &Exercise) -> io::Result<()> {
    let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let output = Command::new(cargo)
        .args(["run", "--quiet", "--package", "protobuf", "--manifest-path"])
        .arg(course.root().join("Cargo.toml"))
        .arg("--")
        .arg(&exercise.folder)
        .output()?;
    if !output.status.success() {
        let message = String::from_utf8_lossy(&output.stderr);
        return Err(io::Error::other(message.trim().to_owned()));
    }
    let digest = digest(&exercise.folder) + "\n";
    std::fs::write(exercise.folder.join(DIGEST), digest)
}

/// A digest of the `.proto` files and of the modules made from them.
fn digest(folder: &Path) -> String {
    let mut files = Files::new();
    for (inner, end) in [("proto", "proto"), ("src/proto", "rs")] {
        for path in super::paths_in(&folder.join(inner)) {
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            if path.extension().is_some_and(|found| found == end) {
                let text = formats::text::read(&path).unwrap_or_default();
                files.insert(format!("{inner}/{name}"), text);
            }
        }
    }
    let parent = formats::text::read(&folder.join("src/proto.rs")).unwrap_or_default();
    files.insert("src/proto.rs".to_owned(), parent);
    digest_of(&files)
}
