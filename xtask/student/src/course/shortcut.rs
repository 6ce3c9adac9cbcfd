//! Starts the checkout's grader without Cargo, as long as the checkout has not changed.
//!
//! `cargo xtask` loads the whole checkout twice, which takes as long as a small grade. So the
//! launcher leaves a note with the path of the program that it has built. The note's name is a
//! fingerprint of the checkout from before that build, so any later change leads back to Cargo.

use std::env::consts::{ARCH, OS};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::{fs, io};

use walkdir::WalkDir;

/// The environment variable that tells the launcher where to write the note.
pub const NOTE_VARIABLE: &str = "SPLITBRAIN_PROGRAM_NOTE";
/// The folder of the note in a workspace.
const FOLDER: &str = "target/commands/grader";
/// The parts of a checkout that decide which program grades, and what it is built from.
const INPUTS: [&str; 5] = ["Cargo.toml", "Cargo.lock", "grader", "spec", "xtask"];

pub enum Grader {
    /// The path of the program, which is up to date.
    Built(PathBuf),
    /// Cargo has to check the program, and the launcher should then write this note.
    Unchecked(PathBuf),
}

/// Looks for the grader of a `checkout`, on behalf of a `workspace`.
pub fn find(workspace: &Path, checkout: &Path) -> io::Result<Grader> {
    let folder = std::path::absolute(workspace.join(FOLDER))?;
    let note = folder.join(format!("{:016x}", fingerprint(checkout)?));
    if let Ok(program) = fs::read_to_string(&note).map(PathBuf::from)
        && program.is_file()
    {
        return Ok(Grader::Built(program));
    }
    if folder.exists() {
        fs::remove_dir_all(&folder)?;
    }
    fs::create_dir_all(&folder)?;
    Ok(Grader::Unchecked(note))
}

/// Hashes the names, sizes and dates of the checkout's inputs.
fn fingerprint(checkout: &Path) -> io::Result<u64> {
    let mut hasher = DefaultHasher::new();
    (checkout.canonicalize()?, OS, ARCH).hash(&mut hasher);
    for input in INPUTS {
        let walk = WalkDir::new(checkout.join(input)).sort_by_file_name();
        for entry in walk
            .into_iter()
            .filter_entry(|it| it.file_name() != "target")
        {
            let entry = entry?;
            if entry.file_type().is_file() {
                let file = entry.metadata()?;
                (entry.path(), file.len(), file.modified()?).hash(&mut hasher);
            }
        }
    }
    Ok(hasher.finish())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::{Grader, INPUTS, find};

    #[test]
    fn a_note_counts_until_the_checkout_changes_or_the_program_is_gone() {
        let folder = tempfile::tempdir().unwrap();
        let [workspace, program] = ["workspace", "program"].map(|it| folder.path().join(it));
        for input in INPUTS {
            fs::create_dir(folder.path().join(input)).unwrap();
        }
        // This does what the launcher would, and returns whether Cargo was needed.
        let needs_cargo = || match find(&workspace, folder.path()).unwrap() {
            Grader::Built(_) => false,
            Grader::Unchecked(note) => {
                fs::write(&program, "").unwrap();
                fs::write(note, program.to_str().unwrap()).unwrap();
                true
            }
        };

        assert_eq!([needs_cargo(), needs_cargo()], [true, false]);
        fs::write(folder.path().join("grader/lib.rs"), "").unwrap();
        assert_eq!([needs_cargo(), needs_cargo()], [true, false]);
        fs::write(folder.path().join("grader/lib.rs"), "edited").unwrap();
        assert_eq!([needs_cargo(), needs_cargo()], [true, false]);
        fs::remove_file(&program).unwrap();
        assert_eq!([needs_cargo(), needs_cargo()], [true, false]);
    }
}
