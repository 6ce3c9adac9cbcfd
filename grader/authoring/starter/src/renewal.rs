//! Formats what `export` and `start` print about an update, and about the exercises' versions.

use std::path::Path;

use course::Course;
use formats::exported::Record;
use formats::version::Version;

use crate::export;

const MAX_TOOLS_LISTED: usize = 10;

/// Describes what an update did to the workspace at `to`.
pub fn describe(renewal: &export::Renewal, to: &Path) -> String {
    let files = match renewal.renewed.len() {
        0 => "no file needed to change".to_owned(),
        1 => "1 file changed".to_owned(),
        count => format!("{count} files changed"),
    };
    let mut text = format!("{files} in {}\n", to.display());
    if !renewal.updated.is_empty() {
        text += &format!("updated {}\n", renewal.updated.join(", "));
    }
    if let Some(overlay) = &renewal.overlay {
        text += &format!("used the specs of the overlay {}\n", overlay.display());
    }
    for (name, file) in &renewal.specs {
        text += &format!("used the spec {} for {name}\n", file.display());
    }
    if !renewal.added.is_empty() {
        text += &format!("added {}\n", renewal.added.join(", "));
    }
    for (name, version) in &renewal.moved {
        text += &format!("moved {name} to its {version} version\n");
    }
    text += &format_list(
        "replaced files that may have been edited; the earlier versions are kept as",
        &backup_lines(renewal),
    );
    text += &format_list(
        "the starter has changed, but these files were kept because work on the exercise has \
         begun; to get the new starter, run `cargo xtask reset EXERCISE` in the workspace",
        &renewal.held_back,
    );
    text += &format_list(
        "these are no longer part of the course, but were left in place",
        &renewal.obsolete,
    );
    text += &format_list(
        "the course now has packages with the names of these projects, so they were moved to \
         `exclude` in Cargo.toml; run their commands inside their folders",
        &renewal.excluded_projects,
    );
    text += &changed_tests(renewal);
    for name in &renewal.changed_contracts {
        text += &format!(
            "the prototype of {name} has changed: run `cargo xtask check {name}` in the workspace \
             to see what to change in src/\n"
        );
    }
    text
}

/// Says which version each exercise in the workspace at `to` has, unless all are full. It also
/// names the exercises that the workspace cannot have beside them.
pub fn describe_versions(course: &Course, exported: &export::Exported, to: &Path) -> String {
    let with_version = |version| {
        let mut names = exported.exercises.clone();
        names.retain(|name| course.version_of(name) == version);
        names.join(", ")
    };
    let syllabus = with_version(Some(Version::Syllabus));
    if syllabus.is_empty() {
        return String::new();
    }

    let text = formats::text::read(&to.join(Record::PATH)).unwrap_or_default();
    let record: Record = serde_json::from_str(&text).unwrap_or_default();
    let mut left_out = course.written();
    left_out.retain(|name| {
        course
            .syllabus_parts_of(name)
            .is_ok_and(|parts| !parts.is_empty())
    });
    let (suspended, mut missing): (Vec<&str>, Vec<&str>) = left_out
        .iter()
        .partition(|name| to.join("crates").join(name).join("src").is_dir());
    missing.retain(|name| exported.unavailable.iter().any(|it| it == name));
    let missing_heading = match record.course {
        Some(_) => {
            "these are left out, because they build on full versions; after `start --full`, \
             `cargo xtask next EXERCISE` adds one"
        }
        None => "these are left out, because they build on full versions",
    };

    let mut text = format!("these exercises are in their syllabus version: {syllabus}\n");
    for (heading, names) in [
        (
            "these have one too, but are in their full version",
            with_version(Some(Version::Full)),
        ),
        (
            "these have no syllabus version, and stay as they are",
            with_version(None),
        ),
        (
            "these are left out, because they build on full versions; any work in their folders \
             is kept, and `--full` brings them back",
            suspended.join(", "),
        ),
        (missing_heading, missing.join(", ")),
    ] {
        if !names.is_empty() {
            text += &format!("{heading}: {names}\n");
        }
    }
    text
}

/// Lists the exercises with changed tests on one line, since a release can affect most of them.
fn changed_tests(renewal: &export::Renewal) -> String {
    let mut names = renewal.changed_tests.clone();
    names.retain(|name| !renewal.changed_contracts.contains(name));
    match names.as_slice() {
        [] => String::new(),
        [name] => format!(
            "the public tests of {name} have changed: run `cargo xtask check {name}` in the \
             workspace again\n"
        ),
        _ => format!(
            "the public tests of {} have changed: `cargo xtask progress` in the workspace shows \
             which to check again\n",
            names.join(", ")
        ),
    }
}

/// Lists the backups. A workspace without a record has dozens in `tools/`, so those are summarised.
fn backup_lines(renewal: &export::Renewal) -> Vec<String> {
    let (tools, others): (Vec<_>, Vec<_>) = renewal
        .copies
        .iter()
        .partition(|(path, _)| path.starts_with("tools/"));
    let mut lines: Vec<String> = others.iter().map(|(_, copy)| copy.clone()).collect();
    match tools.get(MAX_TOOLS_LISTED) {
        Some((path, copy)) => {
            let folder = copy.strip_suffix(path).unwrap_or_default();
            lines.push(format!("{} files in {folder}tools/", tools.len()));
        }
        None => lines.extend(tools.iter().map(|(_, copy)| copy.clone())),
    }
    lines
}

/// Formats `paths` below a heading, or returns an empty string if there are none.
fn format_list(heading: &str, paths: &[String]) -> String {
    let lines: String = paths.iter().flat_map(|path| ["  ", path, "\n"]).collect();
    if lines.is_empty() {
        lines
    } else {
        format!("{heading}:\n{lines}")
    }
}

#[cfg(test)]
mod tests {
    use super::{changed_tests, export::Renewal};

    #[test]
    fn changed_tests_share_a_line_and_a_changed_prototype_is_not_among_them() {
        let renewal = Renewal {
            changed_tests: ["ring", "quorum", "lease"].map(String::from).to_vec(),
            changed_contracts: vec!["quorum".to_owned()],
            ..Renewal::default()
        };
        assert_eq!(
            changed_tests(&renewal),
            "the public tests of ring, lease have changed: `cargo xtask progress` in the \
             workspace shows which to check again\n"
        );
    }
}
