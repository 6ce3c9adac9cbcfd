//! What `submission_metadata.yml` tells about a download from Gradescope: who stands behind each
//! folder `submission_3301`, and when they handed in.

use std::cell::Cell;
use std::collections::HashMap;
use std::rc::Rc;

use jiff::Timestamp;
use saphyr::{ScalarStyle, Yaml, YamlLoader};
use saphyr_parser::{Event, Parser, SpannedEventReceiver};

use super::claim::Claim;
use crate::names::is_number;
use crate::person::{Id, IdKind, Person};

/// The file that tells.
pub(super) const METADATA: &str = "submission_metadata.yml";

/// Gradescope writes the results of every attempt of every student into the file.
pub(super) const LARGEST_MB: u64 = 64;
/// In characters; the parser keeps a whole value in memory, also a list in brackets.
const LONGEST_VALUE: usize = 1_000_000;
const DEEPEST: usize = 64;
/// Of what is kept; a submission has about 25.
const MOST_VALUES: usize = 250_000;
/// Of the outline, in which a submission has about six lines and 200 bytes.
const MOST_LINES: usize = 250_000;
const LARGEST_OUTLINE_MB: usize = 4;

/// Why the metadata is not read.
pub(super) enum Fault {
    /// It is above this limit.
    Above(String),
    Damaged(String),
}

/// Whether a folder is one that the metadata tells about.
pub(super) fn is_submission(name: &str) -> bool {
    name.strip_prefix("submission_").is_some_and(is_number)
}

/// Reads the metadata: for each folder what is known of it.
pub(super) fn read(text: &str) -> Result<HashMap<String, Claim>, Fault> {
    let outline = outline(text)?;
    // Large downloads have several documents.
    let documents = match load(&outline) {
        // An alias may refer to a part that was left out, and an error should name its line in the file.
        Err(Fault::Damaged(_)) if outline.len() < text.len() => load(text)?,
        documents => documents?,
    };
    let lists = documents.iter().filter_map(|document| match document {
        Yaml::Mapping(submissions) => Some(submissions),
        _ => None,
    });
    let lists: Vec<_> = lists.collect();
    if lists.is_empty() {
        return Err(Fault::Damaged("it does not list submissions".to_owned()));
    }
    let known = lists.into_iter().flatten().filter_map(|(folder, about)| {
        let folder = scalar(folder)?;
        Some((folder.to_owned(), claim(folder, about)))
    });
    Ok(known.collect())
}

/// The lines that say who handed in and when. The others are most of the file, and hold what the students' code has printed:
/// that must neither slow the parser nor put the class's download above a limit. Gradescope indents a submission's fields by
/// two spaces, and their contents by more.
fn outline(text: &str) -> Result<String, Fault> {
    let above = |limit: String| Err(Fault::Above(format!("{limit} besides the results")));
    let mut outline = String::new();
    let mut lines = 0;
    let mut is_kept = true;
    for line in text.split_inclusive('\n') {
        match line.as_bytes() {
            [b' ', b' ', b':', field @ ..] => {
                is_kept = field.starts_with(b"submitters:") || field.starts_with(b"created_at:");
            }
            // After an empty line, the closing quote of a text is not indented.
            [b' ' | b'\r' | b'\n' | b'\'', ..] => {}
            _ => is_kept = true,
        }
        if !is_kept {
            continue;
        }
        lines += 1;
        if lines > MOST_LINES {
            return above(format!("{MOST_LINES} lines"));
        }
        if outline.len() + line.len() > LARGEST_OUTLINE_MB << 20 {
            return above(format!("{LARGEST_OUTLINE_MB} MB"));
        }
        if line.len() > LONGEST_VALUE {
            return Err(too_long());
        }
        outline.push_str(line);
    }
    Ok(outline)
}

fn too_long() -> Fault {
    Fault::Above(format!("{LONGEST_VALUE} characters in one value"))
}

/// The documents without the results and earlier attempts of each submission, in whatever layout.
fn load(text: &str) -> Result<Vec<Yaml<'_>>, Fault> {
    /// The depth of a submission's fields.
    const FIELDS: usize = 2;
    let mut loader = YamlLoader::default();
    // Ids stay as they are written: as numbers, they would lose the zeros in front.
    loader.early_parse(false);
    loader.allow_duplicate_keys(true);
    // What the parser has read since its last event.
    let length = Rc::new(Cell::new(0));
    let counter = Rc::clone(&length);
    let letters = text.chars().take_while(move |_| {
        counter.set(counter.get() + 1);
        counter.get() <= LONGEST_VALUE
    });
    let too_deep = || Fault::Above(format!("{DEEPEST} levels of nesting"));
    let mut depth = 0;
    let mut values = 0;
    let mut follows_submitters = false;
    let mut is_skipping = false;
    for event in Parser::new_from_iter(letters) {
        if length.replace(0) > LONGEST_VALUE {
            return Err(too_long());
        }
        let (event, span) = event.map_err(|error| match error.info() {
            // The scanner reads ahead within brackets, and reaches its own limit first.
            "recursion limit exceeded" => too_deep(),
            _ => Fault::Damaged(error.to_string()),
        })?;
        let starts = matches!(event, Event::SequenceStart(..) | Event::MappingStart(..));
        let ends = matches!(event, Event::SequenceEnd | Event::MappingEnd);
        depth = depth + usize::from(starts) - usize::from(ends);
        if depth > DEEPEST {
            return Err(too_deep());
        }
        is_skipping &= depth > FIELDS;
        if is_skipping {
            continue;
        }
        is_skipping = starts && depth == FIELDS + 1 && !follows_submitters;
        follows_submitters = matches!(&event, Event::Scalar(key, ..) if key == ":submitters");
        values += 1;
        if values > MOST_VALUES {
            return Err(Fault::Above(format!("{MOST_VALUES} values")));
        }
        loader.on_event(event, span);
        if let Some(error) = loader.error() {
            return Err(Fault::Damaged(error.to_string()));
        }
    }
    Ok(loader.into_documents())
}

fn claim(folder: &str, about: &Yaml<'_>) -> Claim {
    let submitters = match get(about, ":submitters") {
        Some(Yaml::Sequence(submitters)) => submitters.as_slice(),
        _ => &[],
    };
    Claim {
        label: folder.to_owned(),
        key: folder.to_owned(),
        members: submitters.iter().filter_map(person).collect(),
        handed_in_at: get(about, ":created_at")
            .and_then(scalar)
            .and_then(read_time),
        ..Claim::default()
    }
}

fn person(about: &Yaml<'_>) -> Option<Person> {
    let text = |key| get(about, key).and_then(scalar).unwrap_or("").trim();
    let ids: Vec<Id> = [(IdKind::StudentNumber, ":sid"), (IdKind::Email, ":email")]
        .into_iter()
        .map(|(kind, key)| Id::new(kind, text(key)))
        .filter(|id| !id.text.is_empty())
        .collect();
    let name = match text(":name") {
        "" => ids.first()?.text.clone(),
        name => name.to_owned(),
    };
    Some(Person { name, ids })
}

fn get<'a, 'input>(about: &'a Yaml<'input>, key: &str) -> Option<&'a Yaml<'input>> {
    let Yaml::Mapping(fields) = about else {
        return None;
    };
    let found = fields.iter().find(|(name, _)| scalar(name) == Some(key));
    found.map(|(_, value)| value)
}

/// A scalar as it is written; nothing for `null` and the like.
fn scalar<'a>(value: &'a Yaml<'_>) -> Option<&'a str> {
    match value {
        Yaml::Representation(text, style, _) => {
            let is_null = matches!(&**text, "" | "~" | "null");
            (!is_null || !matches!(style, ScalarStyle::Plain)).then_some(&**text)
        }
        _ => None,
    }
}

/// Reads `2026-10-05 14:03:22 Z` or, with a distance in its place, `2026-10-05 16:03:22 +02:00`.
fn read_time(text: &str) -> Option<Timestamp> {
    let (time, zone) = text.trim().rsplit_once(' ')?;
    let zone = if zone == "UTC" { "Z" } else { zone };
    format!("{time}{zone}").parse().ok()
}
