//! Reads the progress files, and writes files atomically.

use std::fs::File;
use std::io::{ErrorKind, Write};
use std::path::Path;
use std::sync::Once;

use formats::text::Undecodable;
use serde::de::DeserializeOwned;

use crate::exit::Failure;
use crate::{input, terminal};

/// The size limit for the whole journal. One result takes less than 200 bytes.
pub const MAX_RECORD_BYTES: u64 = 32 << 20;
/// The maximum number of lines in one file.
const MAX_LINES: usize = 250_000;
const MAX_LINE_BYTES: usize = 64 << 10;
/// Git's conflict markers repeat their character at least this many times.
const MIN_MARKER_LEN: usize = 7;

/// Reads and decodes a file. Returns `None` if it does not exist.
pub fn read(path: &Path, limit: u64) -> Result<Option<Result<String, Undecodable>>, Failure> {
    match input::read(path, limit)? {
        Ok(bytes) => Ok(Some(formats::text::decode(&bytes))),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(Failure::setup(format!(
            "cannot read {}: {error}",
            path.display()
        ))),
    }
}

/// Like [`read`], but a wrong encoding is an error, so that the file's results are not silently
/// lost.
pub fn read_text(root: &Path, name: &str, limit: u64) -> Result<Option<String>, Failure> {
    read(&root.join(name), limit)?.transpose().map_err(|error| {
        let cause = match error {
            Undecodable::Utf16 => "is saved as UTF-16".to_owned(),
            Undecodable::NotUtf8 { line, .. } => format!("is not UTF-8 in line {line}"),
        };
        Failure::setup(format!(
            "{name} {cause}; save it as UTF-8, or restore it with `git restore {name}`"
        ))
    })
}

/// Parses the JSON lines of the file `name`, and returns each with its value. Invalid lines are
/// skipped, with a note about the first one.
pub fn json_lines<'a, T: DeserializeOwned>(
    name: &str,
    text: &'a str,
) -> Result<Vec<(&'a str, T)>, Failure> {
    static NOTE: Once = Once::new();
    if text.lines().nth(MAX_LINES).is_some() {
        let cause = format!("it has more than the limit of {MAX_LINES} lines");
        return Err(input::refuse(name, &cause));
    }
    let mut values = Vec::new();
    for (number, line) in (1..).zip(text.lines()) {
        let place = || format!("line {number} of {name}");
        if line.len() > MAX_LINE_BYTES {
            let cause = format!(
                "it is longer than the limit of {} KiB",
                MAX_LINE_BYTES >> 10
            );
            return Err(input::refuse(place(), &cause));
        }
        let line = line.trim();
        if line.is_empty() || conflict_marker(line).is_some() {
            continue;
        }
        input::check_nesting(format_args!("line {number} of {name}"), line)?;
        match serde_json::from_str(line) {
            Ok(value) => values.push((line, value)),
            Err(_) => NOTE.call_once(|| {
                terminal::note(&format!(
                    "{} is damaged or from a newer version, so it is ignored; update the \
                     workspace, or correct or delete the line",
                    place()
                ));
            }),
        }
    }
    Ok(values)
}

/// If the line is one of git's conflict markers, returns its character, such as `<`.
pub fn conflict_marker(line: &str) -> Option<char> {
    let sign = line.chars().next().filter(|sign| "<|=>".contains(*sign))?;
    let length = line.len() - line.trim_start_matches(sign).len();
    (length >= MIN_MARKER_LEN).then_some(sign)
}

/// Writes a file atomically, so that an interruption leaves either the old or the new version.
pub fn replace(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    replace_with(path, |file| file.write_all(bytes))
}

/// Like [`replace`], but also safe against a loss of power.
pub fn replace_durably(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    replace_with(path, |file| {
        file.write_all(bytes)?;
        match file.sync_all() {
            // Some shared folders and network drives do not support syncing.
            Err(error) if error.kind() == ErrorKind::Unsupported => Ok(()),
            result => result,
        }
    })?;
    // Sync the folder to make the rename durable. Windows cannot open folders, so it skips this.
    if let Some(Ok(folder)) = path.parent().map(File::open) {
        let _ = folder.sync_all();
    }
    Ok(())
}

fn replace_with(
    path: &Path,
    write: impl FnOnce(&mut File) -> std::io::Result<()>,
) -> Result<(), Failure> {
    let temporary = path.with_extension(format!("{}.tmp", std::process::id()));
    let written = std::fs::create_dir_all(path.parent().unwrap_or(path))
        .and_then(|()| write(&mut File::create(&temporary)?))
        .and_then(|()| std::fs::rename(&temporary, path));
    written.map_err(|error| {
        let _ = std::fs::remove_file(&temporary);
        Failure::setup(format!("cannot write {}: {error}", path.display()))
    })
}
