//! The page that says where each concept of the syllabus is practised.

use std::collections::BTreeMap;
use std::path::Path;

use course::Course;
use texts::concepts::Concepts;

use super::markdown::cell;
use super::unit::Unit;
use super::{BookError, read_optional_json};

/// Maps the name of each concept to its codes. Every exercise has its own map, because the syllabus
/// reuses codes with different meanings.
type Names = BTreeMap<String, Vec<String>>;

/// Renders the page. `names_file` is an optional file with the [`Names`] of each exercise.
pub(super) fn page(
    course: &Course,
    units: &[Unit],
    names_file: &Path,
) -> Result<String, BookError> {
    let concepts = Concepts::load(&course.concepts_path())?;
    let mut names: BTreeMap<String, Names> = read_optional_json(names_file)?;

    let mut page =
        "# Concepts\n\nThe concepts of the syllabus, with their codes and the sections of the \
         handouts in which you practise them. The syllabus gives some codes different meanings \
         in different exercises, so read each code together with its exercise.\n"
            .to_owned();

    for unit in units {
        let codes = concepts.of(unit.name());
        let named = names.remove(unit.name()).unwrap_or_default();
        let mut rows: Vec<_> = named.into_iter().collect();

        // A code that has no name gets a row of its own.
        for code in codes {
            if !rows.iter().any(|(_, named)| named.contains(code)) {
                rows.push((String::new(), vec![code.clone()]));
            }
        }
        if rows.is_empty() {
            continue;
        }
        rows.sort_by_key(|(_, named)| codes.iter().position(|code| named.contains(code)));

        page += &format!(
            "\n## {} {{#{}}}\n\n| Concept | Codes | Where |\n|---|---|---|\n",
            cell(&unit.topic),
            unit.name()
        );
        for (name, codes) in rows {
            page += &format!(
                "| {} | {} | {} |\n",
                cell(&name),
                if codes.is_empty() {
                    "none".to_owned()
                } else {
                    codes.join(", ")
                },
                section_links(unit, &codes)
            );
        }
    }
    Ok(page)
}

/// Returns links to the sections and the other exercises that cover `codes`. A concept without
/// codes is covered by the whole exercise.
fn section_links(unit: &Unit, codes: &[String]) -> String {
    let spec = &unit.exercise.spec;
    let criteria = spec.criteria.iter().filter(|criterion| {
        codes.is_empty() || criterion.concepts.iter().any(|code| codes.contains(code))
    });
    let mut places: Vec<_> = criteria
        .map(|criterion| unit.section_link(&cell(&criterion.passage)))
        .collect();

    let mut covers = spec
        .covered_by
        .iter()
        .filter(|cover| codes.contains(&cover.concept));
    places.extend(
        covers
            .clone()
            .map(|cover| format!("[{0}]({0}.md)", cover.exercise)),
    );
    let mut seen = std::collections::BTreeSet::new();
    places.retain(|place| seen.insert(place.clone()));

    if places.is_empty() {
        return format!("the quiz of the [handout]({})", unit.handout_page());
    }
    let reason = covers
        .next()
        .map(|cover| format!("<br>{}", cell(&cover.reason)));
    places.join(", ") + &reason.unwrap_or_default()
}
