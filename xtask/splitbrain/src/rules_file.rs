//! Notices a class's rules that were saved under the wrong name, and would otherwise be ignored.

use std::path::Path;

use commands::exit::Failure;

/// The name of the file with a class's rules.
pub const NAME: &str = "class.toml";

/// Checks that no other file beside `expected` was plainly meant to be that file.
///
/// If there is such a file, the error says how to rename it.
pub fn refuse_misnamed(expected: &Path) -> Result<(), Failure> {
    let folder = Path::new(".").join(expected.with_file_name(""));
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten();
    let paths = entries.map(|entry| expected.with_file_name(entry.file_name()));
    match paths.filter(|path| is_misnamed(path)).min() {
        None => Ok(()),
        Some(path) => Err(Failure::usage(format!(
            "{} looks like the rules of the class, but they are read only from {}; rename or \
             remove the file, or name the right one with `--rules`",
            path.display(),
            expected.display()
        ))),
    }
}

/// Recognises what editors, browsers and typing mistakes make of [`NAME`]. Backups such as
/// `class.toml.bak`, and other rules such as `class-2025.toml`, are named that way on purpose.
fn is_misnamed(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let lower = name.to_lowercase();
    let words = lower.split(['.', ',', ' ']).filter(|word| !word.is_empty());
    // A browser numbers repeated downloads, as in `class (1).toml`.
    let words: Vec<&str> = words.filter(|word| !word.starts_with('(')).collect();
    let ["class" | "classes", endings @ ..] = &words[..] else {
        return false;
    };
    let is_toml = |ending: &&str| ["toml", "tml", "tom", "tmol"].contains(ending);
    let is_added = |ending: &&str| ["txt", "text", "rtf", "doc", "docx"].contains(ending);
    // `class.txt` may just as well be a roster, or the saved output of a run.
    let has_setting = || {
        let text = formats::text::read(path).unwrap_or_default();
        let mut keys = text.lines().filter_map(|line| line.split_once('='));
        keys.any(|(key, _)| !key.trim().contains([' ', ',', ';', '\t']))
    };
    name != NAME
        && path.is_file()
        && endings.iter().all(|it| is_toml(it) || is_added(it))
        && (endings.iter().any(is_toml) || has_setting())
}
