//! Adds a new exercise to `spec/course.json` without reformatting the file.

use std::path::PathBuf;

use course::{Course, CourseFile, Entry};

use super::error::ScaffoldError;

pub(super) fn path(course: &Course) -> PathBuf {
    course.spec_folder().join("course.json")
}

/// Returns the entry for `name`, and the file's new text if it changes.
pub(super) fn entry(course: &Course, name: &str) -> Result<(Entry, Option<String>), ScaffoldError> {
    let path = path(course);
    let unreadable = |fault: String| ScaffoldError::Unreadable {
        path: path.clone(),
        fault,
    };
    if let Some(entry) = course.entries().iter().find(|entry| entry.package == name) {
        return Ok((entry.clone(), None));
    }
    let text = formats::text::read(&path)
        .map_err(|error| unreadable(format!("cannot be read: {error}")))?;
    let entry = Entry {
        id: next_id(course.entries()),
        package: name.to_owned(),
        title: title(name),
    };
    let text = with_entry(&text, &entry).ok_or_else(|| {
        unreadable(format!(
            "cannot take a new entry at its end; add one for `{name}` by hand first"
        ))
    })?;
    Ok((entry, Some(text)))
}

/// Returns the ID that follows the highest `EX` number.
fn next_id(entries: &[Entry]) -> String {
    let number = |entry: &Entry| entry.id.strip_prefix("EX")?.parse::<u32>().ok();
    let next = entries
        .iter()
        .filter_map(number)
        .max()
        .map_or(0, |last| last + 1);
    format!("EX{next:02}")
}

/// Turns a name such as `raft-core` into the title `Raft core`.
fn title(name: &str) -> String {
    let words = name.replace('-', " ");
    let (first, rest) = words.split_at(1);
    first.to_uppercase() + rest
}

/// Appends `entry` to the list of exercises, or returns `None` if the file's layout prevents it.
fn with_entry(text: &str, entry: &Entry) -> Option<String> {
    let before: CourseFile = formats::json::from_str(text).ok()?;
    let end = text.rfind(']')?;
    let head = text[..end].trim_end();
    let comma = if head.ends_with('[') { "" } else { "," };
    let [id, package, title] = [&entry.id, &entry.package, &entry.title]
        .map(|value| serde_json::to_string(value).expect("a text is JSON"));
    let line = format!("{{\"id\": {id}, \"crate\": {package}, \"title\": {title}}}");
    let tail = &text[head.len()..];
    let tail = if tail.starts_with(']') {
        format!("\n  {tail}")
    } else {
        tail.to_owned()
    };
    let text = format!("{head}{comma}\n    {line}{tail}");
    // Parse the result to make sure that the entry went into the right list.
    let after: CourseFile = formats::json::from_str(&text).ok()?;
    let (last, others) = after.exercises.split_last()?;
    (last == entry && others == before.exercises).then_some(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry() -> Entry {
        Entry {
            id: "EX07".into(),
            package: "raft-core".into(),
            title: title("raft-core"),
        }
    }

    #[track_caller]
    fn check(before: &str, after: Option<&str>) {
        assert_eq!(with_entry(before, &entry()).as_deref(), after);
    }

    #[test]
    fn an_entry_becomes_one_more_line_and_no_other_line_changes() {
        check(
            "{\n  \"title\": \"[T]\",\n  \"seed\": \"s\",\n  \"exercises\": [\n    \
             {\"id\": \"EX00\", \"crate\": \"a\", \"title\": \"A\"}\n  ]\n}\n",
            Some(
                "{\n  \"title\": \"[T]\",\n  \"seed\": \"s\",\n  \"exercises\": [\n    \
                 {\"id\": \"EX00\", \"crate\": \"a\", \"title\": \"A\"},\n    \
                 {\"id\": \"EX07\", \"crate\": \"raft-core\", \"title\": \"Raft core\"}\n  ]\n}\n",
            ),
        );
    }

    #[test]
    fn an_empty_plan_takes_an_entry() {
        check(
            "{\"title\": \"T\", \"seed\": \"s\", \"exercises\": []}",
            Some(
                "{\"title\": \"T\", \"seed\": \"s\", \"exercises\": [\n    \
                 {\"id\": \"EX07\", \"crate\": \"raft-core\", \"title\": \"Raft core\"}\n  ]}",
            ),
        );
    }

    #[test]
    fn a_plan_that_does_not_end_in_its_exercises_is_not_touched() {
        check(
            "{\"exercises\": [], \"seed\": \"s\", \"title\": \"]\"}",
            None,
        );
    }

    #[test]
    fn the_next_number_follows_the_greatest_and_leaves_other_schemes_alone() {
        let ids = |ids: &[&str]| -> Vec<Entry> {
            ids.iter()
                .map(|id| Entry {
                    id: (*id).to_owned(),
                    ..entry()
                })
                .collect()
        };
        assert_eq!(next_id(&ids(&["EX29", "5.2.11-a", "EX08"])), "EX30");
        assert_eq!(next_id(&[]), "EX00");
    }
}
