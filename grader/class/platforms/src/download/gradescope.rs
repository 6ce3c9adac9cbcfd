//! Reads Gradescope's `submission_metadata.yml`, which gives the students and the submission time
//! for each folder, such as `submission_3301`.

use std::cell::Cell;
use std::collections::HashMap;
use std::rc::Rc;

use jiff::Timestamp;
use saphyr::{ScalarStyle, Yaml, YamlLoader};
use saphyr_parser::{Event, Parser, SpannedEventReceiver};

use super::claim::Claim;
use crate::names::is_number;
use crate::person::{IdKind, Person};

pub(super) const METADATA: &str = "submission_metadata.yml";

/// The file can be large, because it includes the results of every attempt.
pub(super) const MAX_FILE_MB: u64 = 64;
/// The limit in characters. The parser buffers a whole value, or a whole bracketed list, in memory.
const MAX_VALUE_LEN: usize = 1_000_000;
const MAX_DEPTH: usize = 64;
/// The limit on loaded values, of which a submission has about 25.
const MAX_VALUES: usize = 250_000;
/// The limit on the [`outline`], in which a submission takes about six lines and 200 bytes.
const MAX_OUTLINE_LINES: usize = 250_000;
const MAX_OUTLINE_MB: usize = 4;

pub(super) enum MetadataError {
    /// The file exceeds the given limit.
    TooLarge(String),
    Damaged(String),
}

pub(super) fn is_submission(name: &str) -> bool {
    name.strip_prefix("submission_").is_some_and(is_number)
}

/// Parses the metadata into a map whose keys are folder names.
pub(super) fn read(text: &str) -> Result<HashMap<String, Claim>, MetadataError> {
    let outline = outline(text)?;
    // Large downloads have several documents.
    let documents = match load(&outline) {
        // An alias may refer to a part that was left out, and an error should name its line in the
        // file.
        Err(MetadataError::Damaged(_)) if outline.len() < text.len() => load(text)?,
        documents => documents?,
    };
    let lists: Vec<_> = documents.iter().filter_map(Yaml::as_mapping).collect();
    if lists.is_empty() {
        return Err(MetadataError::Damaged(
            "it does not list submissions".to_owned(),
        ));
    }
    let known = lists.into_iter().flatten().filter_map(|(folder, node)| {
        let folder = scalar(folder)?;
        Some((folder.to_owned(), claim(folder, node)))
    });
    Ok(known.collect())
}

/// Keeps only the lines that say who submitted and when.
///
/// Most of the file is output from the students' code, which must neither slow down the parser nor
/// push the download over a limit. This relies on Gradescope indenting a submission's fields by two
/// spaces, and their contents by more.
fn outline(text: &str) -> Result<String, MetadataError> {
    let above = |limit: String| {
        Err(MetadataError::TooLarge(format!(
            "{limit} besides the results"
        )))
    };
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
        if lines > MAX_OUTLINE_LINES {
            return above(format!("{MAX_OUTLINE_LINES} lines"));
        }
        if outline.len() + line.len() > MAX_OUTLINE_MB << 20 {
            return above(format!("{MAX_OUTLINE_MB} MB"));
        }
        if line.len() > MAX_VALUE_LEN {
            return Err(too_long());
        }
        outline.push_str(line);
    }
    Ok(outline)
}

fn too_long() -> MetadataError {
    MetadataError::TooLarge(format!("{MAX_VALUE_LEN} characters in one value"))
}

/// Parses the YAML, skipping each submission's results and earlier attempts. Unlike [`outline`],
/// this works with any indentation.
fn load(text: &str) -> Result<Vec<Yaml<'_>>, MetadataError> {
    /// The depth of a submission's fields.
    const FIELDS: usize = 2;
    let mut loader = YamlLoader::default();
    // Keep scalars as text, or ids would lose their leading zeros.
    loader.early_parse(false);
    loader.allow_duplicate_keys(true);

    // Cut off the input if the parser reads too many characters without producing an event.
    let length = Rc::new(Cell::new(0));
    let counter = Rc::clone(&length);
    let letters = text.chars().take_while(move |_| {
        counter.set(counter.get() + 1);
        counter.get() <= MAX_VALUE_LEN
    });

    let too_deep = || MetadataError::TooLarge(format!("{MAX_DEPTH} levels of nesting"));
    let mut depth = 0;
    let mut values = 0;
    let mut follows_submitters = false;
    let mut is_skipping = false;
    for event in Parser::new_from_iter(letters) {
        if length.replace(0) > MAX_VALUE_LEN {
            return Err(too_long());
        }
        let (event, span) = event.map_err(|error| match error.info() {
            // The scanner reads ahead within brackets, and reaches its own limit first.
            "recursion limit exceeded" => too_deep(),
            _ => MetadataError::Damaged(error.to_string()),
        })?;
        let starts = matches!(event, Event::SequenceStart(..) | Event::MappingStart(..));
        let ends = matches!(event, Event::SequenceEnd | Event::MappingEnd);
        depth = depth + usize::from(starts) - usize::from(ends);
        if depth > MAX_DEPTH {
            return Err(too_deep());
        }

        // Skip the contents of every nested field except the list of submitters.
        is_skipping &= depth > FIELDS;
        if is_skipping {
            continue;
        }
        is_skipping = starts && depth == FIELDS + 1 && !follows_submitters;
        follows_submitters = matches!(&event, Event::Scalar(key, ..) if key == ":submitters");

        values += 1;
        if values > MAX_VALUES {
            return Err(MetadataError::TooLarge(format!("{MAX_VALUES} values")));
        }
        loader.on_event(event, span);
        if let Some(error) = loader.error() {
            return Err(MetadataError::Damaged(error.to_string()));
        }
    }
    Ok(loader.into_documents())
}

fn claim(folder: &str, node: &Yaml<'_>) -> Claim {
    let submitters = match get(node, ":submitters") {
        Some(Yaml::Sequence(submitters)) => submitters.as_slice(),
        _ => &[],
    };
    Claim {
        label: folder.to_owned(),
        key: folder.to_owned(),
        members: submitters.iter().filter_map(person).collect(),
        handed_in_at: get(node, ":created_at")
            .and_then(scalar)
            .and_then(read_time),
        ..Claim::default()
    }
}

fn person(node: &Yaml<'_>) -> Option<Person> {
    let text = |key| get(node, key).and_then(scalar).unwrap_or("").trim();
    let ids = [
        (IdKind::StudentNumber, text(":sid")),
        (IdKind::Email, text(":email")),
    ];
    let mut person = Person::new(text(":name"), ids);
    if person.name.is_empty() {
        person.name.clone_from(&person.ids.first()?.text);
    }
    Some(person)
}

fn get<'a, 'input>(node: &'a Yaml<'input>, key: &str) -> Option<&'a Yaml<'input>> {
    let fields = node.as_mapping()?;
    let found = fields.iter().find(|(name, _)| scalar(name) == Some(key));
    found.map(|(_, value)| value)
}

/// Returns the text of a scalar, or `None` if it is null.
fn scalar<'a>(value: &'a Yaml<'_>) -> Option<&'a str> {
    match value {
        Yaml::Representation(text, style, _) => {
            let is_null = matches!(&**text, "" | "~" | "null");
            (!is_null || !matches!(style, ScalarStyle::Plain)).then_some(&**text)
        }
        _ => None,
    }
}

/// Parses `2026-10-05 14:03:22 Z`, or a time with an offset, such as `2026-10-05 16:03:22 +02:00`.
fn read_time(text: &str) -> Option<Timestamp> {
    let (time, zone) = text.trim().rsplit_once(' ')?;
    let zone = if zone == "UTC" { "Z" } else { zone };
    format!("{time}{zone}").parse().ok()
}
