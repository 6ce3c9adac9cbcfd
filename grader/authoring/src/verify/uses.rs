//! Exercises that are built with others.
//!
//! A capstone may use earlier exercises through their prototypes: the reference when it is graded, the
//! student's own at home. Where chains of them were possible, one mistake would break half a course.

use verdict::course::{Course, CourseError};

/// The tier of a capstone.
const CAPSTONE: u8 = 3;

/// What is wrong with the exercises that `exercise` is built with.
pub(super) fn faults(
    course: &Course,
    exercise: &str,
    tier: u8,
) -> Result<Vec<String>, CourseError> {
    let used = course.exercises_used_by(exercise)?;
    let place = |name: &str| {
        course
            .entries()
            .iter()
            .position(|entry| entry.package == name)
    };
    let mut faults = Vec::new();
    if let Some(first) = used.first()
        && tier != CAPSTONE
    {
        faults.push(format!(
            "depends on `{first}`, but only a capstone may depend on another exercise; set its \
             `tier` to {CAPSTONE}, or remove the dependency"
        ));
    }
    for name in used {
        if place(name) > place(exercise) {
            faults.push(format!(
                "depends on `{name}`, which comes later in spec/course.json; move `{name}` before \
                 it"
            ));
        }
        if let Some(next) = course.exercises_used_by(name)?.first() {
            faults.push(format!(
                "depends on `{name}`, which itself depends on `{next}`; use only exercises that \
                 depend on no other"
            ));
        }
    }
    Ok(faults)
}

#[cfg(test)]
mod tests {
    use super::faults;
    use crate::fixtures::write;
    use verdict::course::Course;

    /// A course of these packages with what each is built with.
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
        assert_eq!(faults(&course, "core", 1).unwrap(), [] as [&str; 0]);
        assert_eq!(faults(&course, "node", 3).unwrap(), [] as [&str; 0]);
    }

    #[test]
    fn any_other_use_is_told() {
        let (_folder, course) = course(&[("node", "core"), ("core", "base"), ("base", "")]);
        let told = faults(&course, "node", 2).unwrap().join("\n");
        for words in [
            "depends on `core`, but only a capstone may",
            "`core`, which comes later",
            "`core`, which itself depends on `base`",
        ] {
            assert!(told.contains(words), "{told}");
        }
    }
}
