//! Reads `progress.json`, the oldest format. It holds the whole state, so git cannot merge it.

use std::fmt;
use std::path::Path;

use formats::exported::checksum;
use serde::de::{Error, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;

use super::file::{self, conflict_marker};
use super::git;
use super::model::{Change, Progress, State};
use super::record::Entry;
use crate::exit::Failure;
use crate::{input, terminal};

const FILE: &str = "progress.json";
/// The new name of a damaged file. Old releases also move a file with a merge conflict here.
const DAMAGED: &str = "progress.json.bad";
const VERSION: u64 = 1;
/// The size limit, which is far above the 20 KiB that the whole course's results take.
const MAX_BYTES: u64 = 1 << 20;
/// A conflict that was committed can become part of another. The limit keeps a hostile file from
/// taking forever.
const MAX_NESTING: usize = 6;

pub struct Snapshot {
    /// The file's results. It stores neither ids nor times, so each id is a checksum of the result.
    pub entries: Vec<Entry>,
    /// The state of both sides together, if the file has a merge conflict.
    resolution: Option<State>,
}

impl Snapshot {
    /// Reads the snapshot. If it has damage other than a merge conflict, it is renamed and skipped.
    pub fn read(root: &Path) -> Result<Self, Failure> {
        // A file that was set aside still counts if its only damage is a merge conflict.
        let mut changes = match file::read(&root.join(DAMAGED), MAX_BYTES)? {
            Some(Ok(text)) => parse(&text, 0).unwrap_or_default(),
            _ => Vec::new(),
        };
        let mut resolution = None;
        if let Some(text) = file::read_text(root, FILE, MAX_BYTES)? {
            input::check_nesting(FILE, &text)?;
            check_version(&text)?;
            let is_conflicted = has_conflict(&text);
            let parsed = if is_conflicted && let Some(merged) = read_unfinished_merge(root) {
                Ok(merged)
            } else {
                parse(&text, 0)
            };
            match parsed {
                Ok(results) => {
                    if is_conflicted {
                        resolution = Some(State::from_concurrent(results.clone()));
                    }
                    changes.extend(results);
                }
                Err(error) => set_aside(root, &error)?,
            }
        }

        // Each side of a conflict names a most recently used exercise. Keep only one.
        let is_use = |(_, change): &mut (String, Change)| *change == Change::Used {};
        let last = changes.extract_if(.., is_use).last();
        let mut entries = Vec::new();
        for (exercise, change) in changes.into_iter().chain(last) {
            let result = serde_json::to_vec(&(&exercise, &change)).map_err(Failure::bug)?;
            entries.push(Entry {
                version: None,
                id: format!("snapshot-{}", checksum(&result)),
                time: 0,
                exercise,
                change,
                supersedes: Vec::new(),
            });
        }
        Ok(Self {
            entries,
            resolution,
        })
    }

    pub fn has_conflict(&self) -> bool {
        self.resolution.is_some()
    }

    /// Rewrites a conflicted file with the better of each pair of results. The caller must already
    /// have saved both sides in the journal.
    pub fn resolve_conflict(&self, root: &Path) -> Result<(), Failure> {
        #[derive(Serialize)]
        struct Versioned<'a> {
            version: u64,
            #[serde(flatten)]
            state: &'a State,
        }
        if let Some(state) = &self.resolution {
            let versioned = Versioned {
                version: VERSION,
                state,
            };
            let text = serde_json::to_string_pretty(&versioned).map_err(Failure::bug)? + "\n";
            file::replace_durably(&root.join(FILE), text.as_bytes())?;
            terminal::note(&file::resolution_note(FILE));
        }
        Ok(())
    }
}

fn check_version(text: &str) -> Result<(), Failure> {
    let value: Value = serde_json::from_str(text).unwrap_or_default();
    match value["version"].as_u64() {
        Some(version) if version > VERSION => Err(Failure::setup(format!(
            "{FILE} has version {version}, and this workspace reads version {VERSION}; get the \
             newer workspace from your instructor"
        ))),
        _ => Ok(()),
    }
}

fn set_aside(root: &Path, error: &serde_json::Error) -> Result<(), Failure> {
    let mut names = (1..).map(|number| match number {
        1 => DAMAGED.to_owned(),
        _ => format!("{DAMAGED}-{number}"),
    });
    let kept = names
        .find(|name| !root.join(name).exists())
        .unwrap_or_default();
    std::fs::rename(root.join(FILE), root.join(&kept))
        .map_err(|error| Failure::setup(format!("cannot rename the damaged {FILE}: {error}")))?;
    terminal::note(&format!(
        "{FILE} is damaged ({error}); it was renamed to {kept}; to get its results back, correct \
         it and restore its name"
    ));
    Ok(())
}

fn has_conflict(text: &str) -> bool {
    text.lines().any(|line| conflict_marker(line) == Some('<'))
}

/// Reads both sides of an unfinished merge from git's index, dropping results that either side has
/// replaced. The file on disk is less reliable, because git merges by lines and may have applied a
/// change to the wrong exercise.
fn read_unfinished_merge(root: &Path) -> Option<Vec<(String, Change)>> {
    let stage = |number: u8| {
        let text = git::output(root, &["cat-file", "blob", &format!(":{number}:./{FILE}")])?;
        if text.len() as u64 > MAX_BYTES {
            return None;
        }
        parse(&text, 0).ok()
    };
    let base = stage(1).unwrap_or_default();
    let ours = stage(2)?;
    let theirs = stage(3)?;
    let mut changes = [theirs.as_slice(), &ours].concat();
    changes.retain(|result| {
        !base.contains(result) || (ours.contains(result) && theirs.contains(result))
    });
    Some(changes)
}

/// The results in `text`, or in both sides of its conflicts, each with its exercise. `depth`
/// counts the conflicts that have been resolved to get this text.
fn parse(text: &str, depth: usize) -> serde_json::Result<Vec<(String, Change)>> {
    let mut changes = Vec::new();
    if depth < MAX_NESTING && has_conflict(text) {
        // Our side comes last, so its last exercise counts.
        for side in ['=', '<'] {
            changes.extend(parse(&side_after(side, text), depth + 1)?);
        }
    } else {
        let stored: Stored = serde_json::from_str(text)?;
        changes.extend(stored.last.map(|exercise| (exercise, Change::Used {})));
        changes.extend(stored.exercises.0);
    }
    Ok(changes)
}

#[derive(Deserialize)]
struct Stored {
    #[serde(rename = "version")]
    _version: u64,
    last: Option<String>,
    #[serde(default)]
    exercises: Results,
}

/// The results of all exercises. This is a list, because a merge can leave duplicate keys in the
/// JSON if both computers started the same exercise.
#[derive(Default)]
struct Results(Vec<(String, Change)>);

impl<'de> Deserialize<'de> for Results {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(Self::default())
    }
}

impl<'de> Visitor<'de> for Results {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the progress of each exercise")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<Self, A::Error> {
        // Going through `Value` tolerates duplicate fields too.
        while let Some((exercise, value)) = map.next_entry::<String, Value>()? {
            let progress: Progress = serde_json::from_value(value).map_err(A::Error::custom)?;
            for change in progress.changes() {
                self.0.push((exercise.clone(), change));
            }
        }
        Ok(self)
    }
}

/// Resolves each outermost conflict in `text` by keeping the lines after the marker `side`.
fn side_after(side: char, text: &str) -> String {
    let mut depth = 0_usize;
    let mut section = side;
    let mut lines = Vec::new();
    for line in text.lines() {
        let sign = conflict_marker(line);
        depth += usize::from(sign == Some('<'));
        match sign {
            Some('>') if depth == 1 => section = side,
            Some(sign) if depth == 1 => section = sign,
            _ if section == side => lines.push(line),
            _ => {}
        }
        depth = depth.saturating_sub(usize::from(sign == Some('>')));
    }
    lines.join("\n")
}
