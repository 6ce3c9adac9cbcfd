//! Checks the dependencies between exercises.
//!
//! A capstone may use the public API of earlier exercises. The grader links it with their
//! references, and a workspace with the student's own solutions. Longer chains are forbidden,
//! because one mistake could then break half the course.

use course::{Course, CourseError};

const CAPSTONE_TIER: u8 = 3;

/// Returns a message for each forbidden dependency of `exercise`.
pub(super) fn problems(
    course: &Course,
    exercise: &str,
    tier: u8,
) -> Result<Vec<String>, CourseError> {
    let used = course.exercises_used_by(exercise)?;
    let position = |name: &str| {
        course
            .entries()
            .iter()
            .position(|entry| entry.package == name)
    };
    let mut problems = Vec::new();
    if let Some(first) = used.first()
        && tier != CAPSTONE_TIER
    {
        problems.push(format!(
            "depends on `{first}`, but only a capstone may depend on another exercise; set its \
             `tier` to {CAPSTONE_TIER}, or remove the dependency"
        ));
    }
    for name in used {
        if position(name) > position(exercise) {
            problems.push(format!(
                "depends on `{name}`, which comes later in spec/course.json; move `{name}` before \
                 it"
            ));
        }
        if let Some(next) = course.exercises_used_by(name)?.first() {
            problems.push(format!(
                "depends on `{name}`, which itself depends on `{next}`; use only exercises that \
                 depend on no other"
            ));
        }
    }
    Ok(problems)
}

#[cfg(test)]
mod tests {
    use course::Course;
    use test_support::fixtures::write;

    use super::problems;

    /// Creates a course from pairs of an exercise and its dependency.
    fn course(packages: &[(&str, &str)]) -> (tempfile::TempDir, Course) {
        let folder = tempfile::tempdir().unwrap();
        let write = |path: &str, text: &str| write(folder.path(), path, text);
        let entry =
            |(name, _): &(&str, &str)| format!(r#"{{"id":"{name}","crate":"{name}","title":""}}"#);
        let entries: Vec<String> = packages.iter().map(entry).collect();
        let text = format!(
            r#"{{"title":"","seed":"","exercises":[{}]}}"#,
            entries.join(",")
        );
        write("spec/course.json", &text);
        write(
            "Cargo.toml",
            "[workspace.dependencies]\nkit = { path = \"crates/kit\" }\n",
        );
        write("crates/kit/Cargo.toml", "");
        for (name, uses) in packages {
            let uses = match *uses {
                "" => "kit.workspace = true".to_owned(),
                uses => format!("{uses} = {{ path = \"../{uses}\" }}"),
            };
            write(
                &format!("crates/{name}/Cargo.toml"),
                &format!("[dependencies]\n{uses}\n"),
            );
        }
        let course = Course::find(folder.path()).unwrap();
        (folder, course)
    }

    #[test]
    fn a_capstone_uses_an_earlier_exercise_that_stands_alone() {
        let (_folder, course) = course(&[("core", ""), ("node", "core")]);
        assert_eq!(problems(&course, "core", 1).unwrap(), [] as [&str; 0]);
        assert_eq!(problems(&course, "node", 3).unwrap(), [] as [&str; 0]);
    }

    #[test]
    fn any_other_use_is_reported() {
        let (_folder, course) = course(&[("node", "core"), ("core", "base"), ("base", "")]);
        let messages = problems(&course, "node", 2).unwrap().join("\n");
        for words in [
            "depends on `core`, but only a capstone may",
            "`core`, which comes later",
            "`core`, which itself depends on `base`",
        ] {
            assert!(messages.contains(words), "{messages}");
        }
    }
}
