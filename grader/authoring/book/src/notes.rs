//! Notes for teaching assistants: the mistakes that fail an exercise, from its mutants and its
//! spec.

use std::collections::BTreeMap;

use builds::simulation::patches::mutant_names;
use formats::spec::Criterion;
use mutation::mutant::{Cost, DiesBy, Mutant, load_folder};

use super::markdown::escaped;
use super::unit::Unit;
use super::{BookError, file_error};

pub(super) fn page(unit: &Unit) -> Result<String, BookError> {
    let folder = unit.exercise.folder.join("mutants");
    let (mut mutants, errors) = load_folder(&folder);
    if let Some(error) = errors.first() {
        return Err(file_error(&folder)(std::io::Error::other(
            error.to_string(),
        )));
    }
    let total = mutants.len();
    mutants.retain(|mutant| mutant.costs == Some(Cost::Fails));
    let stories = mutant_names(&unit.exercise)?;

    let mut page = format!(
        "# {}: mistakes that fail the exercise\n\nOf the {total} known mistakes in this \
         exercise, the {} on this page make a submission fail. Take a failed criterion from the \
         student's report, and look for its heading here. Give its hints one at a time before \
         you explain a cause. A mistake may fail more tests than its symptom lists.\n\nThis page \
         names hidden tests, so do not share it with students.\n",
        escaped(&unit.topic),
        mutants.len()
    );

    for criterion in &unit.exercise.spec.criteria {
        let entries = mutants
            .iter()
            .filter_map(|it| entry(unit, criterion, it, &stories));
        let entries: String = entries.collect();
        if entries.is_empty() {
            continue;
        }
        page += &format!(
            "\n## `{}`\n\nThe rules are in {}.\n\n- **Given:** {}\n- **Expected:** {}\n",
            criterion.name,
            unit.section_link(&escaped(&criterion.passage)),
            escaped(&criterion.given),
            escaped(&criterion.expect)
        );
        for (number, hint) in (1..).zip(&criterion.hints) {
            page += &format!("- **Hint {number}:** {}\n", escaped(hint));
        }
        page += &entries;
    }
    Ok(page)
}

/// Describes how `mutant` fails `criterion`, or returns `None` if it does not. `stories` maps the
/// name of each story to that of its mutant.
fn entry(
    unit: &Unit,
    criterion: &Criterion,
    mutant: &Mutant,
    stories: &BTreeMap<String, String>,
) -> Option<String> {
    let test = mutant
        .kills_by()
        .iter()
        .find(|test| criterion.tests.contains(test))?;
    let ending = match mutant.dies_by {
        DiesBy::Assertion => "fails",
        DiesBy::Panic => "fails, perhaps with a panic in the student's code",
        DiesBy::Timeout => "fails or hangs",
    };

    let mut text = format!(
        "\n### {}\n\n- **Symptom:** `{test}` {ending}.\n- **Cause:** {}\n- **Why people write \
         it:** {}\n",
        escaped(&mutant.title),
        escaped(&mutant.wrong),
        escaped(&mutant.reason)
    );
    for (story, shown) in stories {
        if *shown == mutant.name {
            text += &format!(
                "- **Story to show:** [{story}]({}#{story})\n",
                unit.stories_page()
            );
        }
    }
    Some(text + &format!("- **Mutant:** `{}`\n", mutant.name))
}
