//! What `submission_metadata.yml` tells about a download from Gradescope: who stands behind each
//! folder `submission_3301`, and when they handed in.

use std::collections::HashMap;

use jiff::Timestamp;
use saphyr::{ScalarStyle, Yaml, YamlLoader};
use saphyr_parser::Parser;

use super::claim::Claim;
use crate::names::is_number;
use crate::person::{Id, IdKind, Person};

/// The file that tells.
pub(super) const METADATA: &str = "submission_metadata.yml";

/// Whether a folder is one that the metadata tells about.
pub(super) fn is_submission(name: &str) -> bool {
    name.strip_prefix("submission_").is_some_and(is_number)
}

/// Reads the metadata: for each folder what is known of it.
pub(super) fn read(text: &str) -> Result<HashMap<String, Claim>, String> {
    let mut loader = YamlLoader::default();
    // Ids stay as they are written: as numbers, they would lose the zeros in front.
    loader.early_parse(false);
    loader.allow_duplicate_keys(true);
    Parser::new_from_str(text)
        .load(&mut loader, true)
        .map_err(|error| error.to_string())?;
    if let Some(error) = loader.error() {
        return Err(error.to_string());
    }
    // Large downloads have several documents.
    let documents: Vec<Yaml<'_>> = loader.into_documents();
    let lists = documents.iter().filter_map(|document| match document {
        Yaml::Mapping(submissions) => Some(submissions),
        _ => None,
    });
    let lists: Vec<_> = lists.collect();
    if lists.is_empty() {
        return Err("it does not list submissions".to_owned());
    }
    let known = lists.into_iter().flatten().filter_map(|(folder, about)| {
        let folder = scalar(folder)?;
        Some((folder.to_owned(), claim(folder, about)))
    });
    Ok(known.collect())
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
