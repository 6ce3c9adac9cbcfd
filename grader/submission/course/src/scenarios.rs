//! Derives a syllabus version's `public/scenarios.rs` from the full exercise's `public/syllabus.rs`,
//! so that the syllabus's scenarios are written once.
//!
//! The versions differ only in the tests' names, and in the sections that their comments cite.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Deserialize;
use source::Files;

use super::{CourseError, read};

/// The derived file's name.
pub(super) const FILE: &str = "scenarios.rs";
/// The path of its source, relative to the exercise's folder.
pub(super) const SOURCE: &str = "public/syllabus.rs";
/// The attribute with which the version declares its module `scenarios`.
const MOUNT: &str = "#[path = \"../../public/syllabus.rs\"]";
const SECTION: &str = "/// Section ";

/// What a scenario is called in the syllabus version, and which section of the statement it checks.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Scenario {
    name: String,
    section: String,
}

/// Adds the derived file to `files`, in which the paths of the public tests begin with `prefix`.
/// The keys of `scenarios` are the tests of the source, which is in the exercise's `folder`.
pub(super) fn include(
    folder: &Path,
    scenarios: &BTreeMap<String, Scenario>,
    prefix: &str,
    files: &mut Files,
) -> Result<(), CourseError> {
    let root = files.get_mut(&format!("{prefix}mod.rs"));
    let Some(root) = root.filter(|root| root.contains(MOUNT)) else {
        return Ok(());
    };
    let lines = root.split_inclusive('\n');
    *root = lines.filter(|line| line.trim() != MOUNT).collect();

    let path = folder.join(SOURCE);
    let text = rename(&read(&path)?, scenarios).map_err(|test| CourseError::Unreadable {
        path,
        fault: format!("has the test `{test}`; add it to `scenarios` in syllabus.json"),
    })?;
    files.insert(format!("{prefix}{FILE}"), text);
    Ok(())
}

/// Renames the tests and their sections, or returns a test that `scenarios` lacks. Every line keeps
/// its number, so that a failure's place is the same in both files.
fn rename(source: &str, scenarios: &BTreeMap<String, Scenario>) -> Result<String, String> {
    let mut lines: Vec<String> = source.lines().map(str::to_owned).collect();
    let mut section_line = None;
    for (index, line) in source.lines().enumerate() {
        if line.starts_with(SECTION) {
            section_line = Some(index);
        } else if let Some(test) = function_name(line)
            && let Some(section_line) = section_line.take()
        {
            let scenario = scenarios.get(test).ok_or(test)?;
            lines[section_line] = format!("{SECTION}{}.", scenario.section);
            lines[index] =
                line.replacen(&format!("fn {test}"), &format!("fn {}", scenario.name), 1);
        }
    }
    Ok(lines.join("\n") + "\n")
}

fn function_name(line: &str) -> Option<&str> {
    let signature = line.trim_start_matches("async ").strip_prefix("fn ")?;
    Some(signature.split_once('(')?.0)
}

#[cfg(test)]
mod tests {
    use super::rename;

    const SOURCE: &str = "fn helper() {}\n/// Section 1.4, hint 2.\n#[test]\nasync fn n() {}\n";

    #[test]
    fn a_test_gets_its_other_name_and_section() {
        let scenarios = r#"{"n": {"name": "basic", "section": "1.1"}}"#;
        assert_eq!(
            rename(SOURCE, &serde_json::from_str(scenarios).unwrap()).unwrap(),
            "fn helper() {}\n/// Section 1.1.\n#[test]\nasync fn basic() {}\n"
        );
    }

    #[test]
    fn a_test_that_is_not_listed_is_named() {
        assert_eq!(rename(SOURCE, &[].into()), Err("n".to_owned()));
    }
}
