//! Reads `progress.json`, the oldest format. It holds the whole state, so git could not merge it,
//! and it may still have conflict markers.

use std::collections::BTreeMap;
use std::fmt;
use std::path::Path;
use std::sync::Once;

use formats::exported::checksum;
use serde::de::{Error, MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::Value;

use crate::exit::Failure;
use crate::state::file::{self, conflict_marker};
use crate::state::model::{Change, Grade, Score};
use crate::state::record::Entry;
use crate::{input, terminal};

const FILE: &str = "progress.json";
/// Where old releases moved a file that was damaged or had a merge conflict.
const SET_ASIDE: &str = "progress.json.bad";
/// The size limit, which is far above the 20 KiB that the whole course's results take.
const MAX_BYTES: u64 = 1 << 20;
/// A conflict that was committed can become part of another. The limit keeps a hostile file from
/// taking forever.
const MAX_NESTING: usize = 6;

/// Returns the snapshot's results. It stores neither ids nor times, so each id is a checksum of the
/// result.
pub fn read(root: &Path) -> Result<Vec<Entry>, Failure> {
    static NOTE: Once = Once::new();

    // A file that was set aside still counts if its only damage is a merge conflict.
    let mut changes = match file::read(&root.join(SET_ASIDE), MAX_BYTES)? {
        Some(Ok(text)) => parse(&text, 0).unwrap_or_default(),
        _ => Vec::new(),
    };
    if let Some(text) = file::read_text(root, FILE, MAX_BYTES)? {
        input::check_nesting(FILE, &text)?;
        match parse(&text, 0) {
            Ok(results) => changes.extend(results),
            Err(error) => NOTE.call_once(|| {
                terminal::note(&format!(
                    "{FILE} is damaged ({error}), so its results are ignored; correct or delete it"
                ));
            }),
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
    Ok(entries)
}

fn has_conflict(text: &str) -> bool {
    text.lines().any(|line| conflict_marker(line) == Some('<'))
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

/// The results of one exercise.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Progress {
    public: Option<Score>,
    tests: Option<String>,
    story_fails: bool,
    graded: Option<Grade>,
    hints: BTreeMap<String, usize>,
    quiz: Option<Score>,
}

impl Progress {
    /// Returns the changes that recreate these results from scratch.
    fn into_changes(self) -> Vec<Change> {
        let parts = |progress: Self| {
            let check = Change::Check {
                public: progress.public,
                tests: progress.tests,
                story_fails: progress.story_fails,
            };
            vec![
                check,
                Change::Graded(progress.graded),
                Change::Quiz(progress.quiz),
                Change::Hints(progress.hints),
            ]
        };
        let empty = parts(Self::default());
        let mut changes = parts(self);
        changes.retain(|change| !empty.contains(change));
        changes
    }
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
            for change in progress.into_changes() {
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
