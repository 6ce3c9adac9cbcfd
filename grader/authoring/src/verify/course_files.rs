//! What belongs to the course and to no exercise: generated files are up to date, and the lists of
//! errata and concepts can be read and are about exercises that there are.

use std::path::Path;

use crate::concepts::Concepts;
use crate::errata::Errata;
use crate::generated;
use crate::report::{Breach, Law};
use rules::text::nearest;
use verdict::course::Course;

/// The breaches of the course as a whole.
pub(super) fn check(course: &Course) -> Vec<Breach> {
    let mut breaches = errata(course, &course.errata_path(), None);
    for name in course.written() {
        breaches.extend(errata(course, &course.errata_path_of(name), Some(name)));
    }
    breaches.extend(concepts(course));
    breaches.extend(super::chapters::breaches(course));
    let faults = super::outline::faults(course.outline()).into_iter();
    breaches.extend(faults.map(|fault| Breach::new(Law::Agreement, "spec/course.json", fault)));
    let stale = generated::out_of_date_for_verify(course);
    breaches.extend(stale.into_iter().map(|path| {
        let message = "is out of date; run `cargo xtask generate`";
        Breach::new(Law::Agreement, path, message)
    }));
    // They are told law by law.
    breaches.sort();
    breaches
}

/// The breaches of the errata file at `path`, which lies in the folder of the exercise `owner`, or of none.
fn errata(course: &Course, path: &Path, owner: Option<&str>) -> Vec<Breach> {
    if !path.exists() {
        return Vec::new();
    }
    let culprit = path.strip_prefix(course.root()).unwrap_or(path);
    let breach = |message| Breach::new(Law::Errata, culprit.display().to_string(), message);
    match Errata::load(path) {
        Ok(errata) => {
            let strangers = errata.entries.iter().filter_map(|entry| {
                let name = &entry.exercise;
                let is_misplaced = owner.is_some_and(|owner| owner != name);
                let about = unknown(course, name).or_else(|| {
                    is_misplaced.then(|| format!("`{name}`; move it to spec/{name}/errata.json"))
                })?;
                Some(breach(format!("erratum `{}` is about {about}", entry.id)))
            });
            strangers.collect()
        }
        Err(fault) => vec![breach(fault.fault)],
    }
}

fn concepts(course: &Course) -> Vec<Breach> {
    let breach = |message| Breach::new(Law::Agreement, "spec/concepts.json", message);
    match Concepts::load(&course.concepts_path()) {
        Ok(concepts) => {
            let strangers = concepts.packages().filter_map(|name| {
                let unknown = unknown(course, name)?;
                Some(breach(format!("gives codes to {unknown}")))
            });
            strangers.collect()
        }
        Err(fault) => vec![breach(fault.fault)],
    }
}

/// What to say of `name` if the course's plan has no such exercise.
fn unknown(course: &Course, name: &str) -> Option<String> {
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
