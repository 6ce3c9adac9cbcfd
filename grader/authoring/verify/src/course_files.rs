//! Checks the files that belong to the course as a whole: its outline, chapters, errata, concept
//! codes and generated files.

use std::path::Path;

use builds::report::{Breach, Check};
use course::Course;
use formats::text::nearest;
use generate::generated::{self, relative_path};
use texts::concepts::Concepts;
use texts::errata::Errata;

pub(super) fn check(course: &Course) -> Vec<Breach> {
    let mut breaches = check_errata(course, &course.errata_path(), None);
    for name in course.written() {
        breaches.extend(check_errata(
            course,
            &course.errata_path_of(name),
            Some(name),
        ));
    }
    breaches.extend(check_concepts(course));
    breaches.extend(super::chapters::breaches(course));
    let problems = super::outline::problems(course.outline()).into_iter();
    breaches.extend(problems.map(|error| Breach::new(Check::Agreement, "spec/course.json", error)));
    let stale = generated::out_of_date_for_verify(course);
    breaches.extend(stale.into_iter().map(|path| {
        let message = "is out of date; run `cargo xtask generate`";
        Breach::new(Check::Agreement, path, message)
    }));
    // The report groups breaches by check.
    breaches.sort();
    breaches
}

/// Checks the errata file at `path`. `owner` is its exercise, or `None` for the shared file.
fn check_errata(course: &Course, path: &Path, owner: Option<&str>) -> Vec<Breach> {
    if !path.exists() {
        return Vec::new();
    }
    let breach = |message| Breach::new(Check::Errata, relative_path(course, path), message);
    let errata = match Errata::load(path) {
        Ok(errata) => errata,
        Err(error) => return vec![breach(error.fault)],
    };

    let mut breaches = Vec::new();
    for entry in &errata.entries {
        let name = &entry.exercise;
        let about = if let Some(unknown) = describe_if_unknown(course, name) {
            unknown
        } else if owner.is_some_and(|owner| owner != name) {
            format!("`{name}`; move it to spec/{name}/errata.json")
        } else {
            continue;
        };
        breaches.push(breach(format!("erratum `{}` is about {about}", entry.id)));
    }
    breaches
}

fn check_concepts(course: &Course) -> Vec<Breach> {
    let breach = |message| Breach::new(Check::Agreement, "spec/concepts.json", message);
    match Concepts::load(&course.concepts_path()) {
        Ok(concepts) => {
            let strangers = concepts.packages().filter_map(|name| {
                let unknown = describe_if_unknown(course, name)?;
                Some(breach(format!("gives codes to {unknown}")))
            });
            strangers.collect()
        }
        Err(error) => vec![breach(error.fault)],
    }
}

/// Returns the end of an error message if the course has no exercise called `name`.
fn describe_if_unknown(course: &Course, name: &str) -> Option<String> {
    let known = || course.entries().iter().map(|entry| entry.package.as_str());
    if known().any(|other| other == name) {
        return None;
    }
    let remedy = match nearest(name, known()) {
        Some(near) => format!("did you mean `{near}`?"),
        None => "name one from spec/course.json, or remove the entry".to_owned(),
    };
    Some(format!(
        "`{name}`, which is not an exercise of the course; {remedy}"
    ))
}
