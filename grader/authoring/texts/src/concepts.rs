//! The concept codes of the course, and which criteria bind them: `spec/concepts.json`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use course::{Course, CourseError};
use formats::spec::Spec;
use formats::text::fill;

/// The width at which the table is wrapped.
const WIDTH: usize = 80;

/// The concept codes that each exercise must cover.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Concepts {
    codes: BTreeMap<String, Vec<String>>,
}

/// A list of codes that cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{} {fault}", path.display())]
pub struct ConceptsError {
    /// The path of the file.
    pub path: PathBuf,
    /// What is wrong with it, and the remedy.
    pub fault: String,
}

impl Concepts {
    /// Reads the codes at `path`: a JSON object from package to a list of codes.
    ///
    /// Fails if the file is unreadable or malformed, or lists a code twice for one package.
    pub fn load(path: &Path) -> Result<Self, ConceptsError> {
        let unusable = |fault: String| ConceptsError {
            path: path.to_owned(),
            fault,
        };
        let text = formats::text::read(path)
            .map_err(|error| unusable(format!("cannot be read: {error}")))?;
        let codes: BTreeMap<String, Vec<String>> = formats::json::from_str(&text)
            .map_err(|error| unusable(format!("is not an object of lists of codes: {error}")))?;
        for (package, list) in &codes {
            let mut seen = BTreeSet::new();
            if let Some(code) = list.iter().find(|code| !seen.insert(*code)) {
                return Err(unusable(format!(
                    "lists `{code}` twice for `{package}`; remove one of the two"
                )));
            }
        }
        Ok(Self { codes })
    }

    /// The codes of a package; none if the file does not know it.
    pub fn of(&self, package: &str) -> &[String] {
        self.codes.get(package).map_or(&[], Vec::as_slice)
    }

    /// The packages that have codes.
    pub fn packages(&self) -> impl Iterator<Item = &str> {
        self.codes.keys().map(String::as_str)
    }

    /// Every code of every package, each once.
    pub fn all(&self) -> BTreeSet<&str> {
        self.codes.values().flatten().map(String::as_str).collect()
    }
}

/// Checks that `spec` covers exactly the `codes` assigned to it, and returns a message for each
/// problem. An exercise with no assigned codes may use any. `known_exercises` are the packages that
/// `covered_by` may name.
pub fn check(spec: &Spec, codes: &[String], known_exercises: &[&str]) -> Vec<String> {
    let mut messages: Vec<String> = codes
        .iter()
        .filter(|code| criteria_binding(spec, code).is_empty() && covered_by(spec, code).is_none())
        .map(|code| {
            format!(
                "no criterion of `{}` binds `{code}`; add it to the `concepts` of the criterion \
                 that tests it, or say in `covered_by` which exercise does",
                spec.package
            )
        })
        .collect();
    messages.extend(unknown_codes(spec, codes));
    messages.extend(wrong_covers(spec, codes, known_exercises));
    messages
}

fn unknown_codes(spec: &Spec, codes: &[String]) -> Vec<String> {
    let mut messages = Vec::new();
    for row in &spec.criteria {
        let mut seen = BTreeSet::new();
        for code in &row.concepts {
            if !codes.is_empty() && !codes.contains(code) {
                messages.push(format!(
                    "criterion `{}` binds `{code}`, which is not one of the codes of `{}`; \
                     correct the code or remove it",
                    row.name, spec.package
                ));
            } else if !seen.insert(code) {
                messages.push(format!(
                    "criterion `{}` binds `{code}` twice; remove one of the two",
                    row.name
                ));
            }
        }
    }
    messages
}

fn wrong_covers(spec: &Spec, codes: &[String], known_exercises: &[&str]) -> Vec<String> {
    let mut messages = Vec::new();
    for cover in &spec.covered_by {
        let code = &cover.concept;
        let other = &cover.exercise;
        if !codes.contains(code) {
            messages.push(format!(
                "`covered_by` names `{code}`, which is not one of the codes of `{}`; remove it",
                spec.package
            ));
        } else if !criteria_binding(spec, code).is_empty() {
            messages.push(format!(
                "`{code}` is both bound by a criterion and listed in `covered_by`; remove one of \
                 the two"
            ));
        }
        if *other == spec.package || !known_exercises.contains(&other.as_str()) {
            messages.push(format!(
                "`covered_by` says that `{other}` covers `{code}`; name another exercise of the \
                 course's plan"
            ));
        }
        if cover.reason.trim().is_empty() {
            messages.push(format!(
                "`covered_by` gives no reason for `{code}`; say why"
            ));
        }
    }
    messages
}

/// The criteria of `spec` that bind `code`.
fn criteria_binding<'a>(spec: &'a Spec, code: &str) -> Vec<&'a str> {
    let binds = |concepts: &[String]| concepts.iter().any(|concept| concept == code);
    spec.criteria
        .iter()
        .filter(|row| binds(&row.concepts))
        .map(|row| row.name.as_str())
        .collect()
}

fn covered_by<'a>(spec: &'a Spec, code: &str) -> Option<&'a str> {
    let cover = spec.covered_by.iter().find(|cover| cover.concept == code);
    cover.map(|cover| cover.exercise.as_str())
}

/// What `cargo xtask concepts` prints: the table of the exercises called `names`, or of all that
/// have a spec, and the counts over the whole course.
///
/// Fails if a name is unknown, or one of the files cannot be used.
pub fn overview(course: &Course, names: &[String]) -> Result<String, CourseError> {
    let concepts = Concepts::load(&course.concepts_path())
        .map_err(|ConceptsError { path, fault }| CourseError::Unreadable { path, fault })?;
    let has_spec = |name: &&str| course.spec_path_of(name).is_file();
    let load = |name: &str| course.exercise(name).map(|exercise| exercise.spec);
    let written: Vec<Spec> = course
        .written()
        .into_iter()
        .filter(has_spec)
        .map(load)
        .collect::<Result<_, _>>()?;
    let shown: Vec<Spec> = names
        .iter()
        .map(|name| load(name))
        .collect::<Result<_, _>>()?;
    let shown = if names.is_empty() { &written } else { &shown };
    Ok(table(&concepts, shown, &written))
}

/// Lists the codes of each exercise in `shown`, with the criteria that bind them. The last line
/// counts how many of all codes the `written` exercises cover.
pub fn table(concepts: &Concepts, shown: &[Spec], written: &[Spec]) -> String {
    let mut page = String::new();
    for spec in shown {
        write_exercise(&mut page, spec, concepts.of(&spec.package));
    }
    page.push_str(&coverage_summary(concepts, written));
    page
}

fn write_exercise(page: &mut String, spec: &Spec, planned: &[String]) {
    let own = spec.criteria.iter().flat_map(|row| &row.concepts);
    let own: BTreeSet<&String> = own.filter(|code| !planned.contains(code)).collect();
    let codes: Vec<&String> = planned.iter().chain(own).collect();
    *page += &format!("{}  {}\n", spec.id, spec.package);
    let column = codes
        .iter()
        .map(|code| code.chars().count())
        .max()
        .unwrap_or(0);
    for code in codes {
        let bound = criteria_binding(spec, code);
        let status = match covered_by(spec, code) {
            _ if !bound.is_empty() => bound.join(", "),
            Some(other) => format!("covered by {other}"),
            None => "NOT BOUND".to_owned(),
        };
        let indent = " ".repeat(column + 4);
        let lines = fill(status.split(' '), WIDTH - indent.len());
        let text = lines.join(&format!("\n{indent}"));
        *page += &format!("  {code:<column$}  {text}\n");
    }
    page.push('\n');
}

/// Summarises the coverage. A shared code counts once, and is bound if any exercise binds it.
fn coverage_summary(concepts: &Concepts, specs: &[Spec]) -> String {
    let all = concepts.all();
    let mut bound = 0;
    let mut covered = 0;
    let mut unbound = 0;
    for code in &all {
        let planned = |spec: &&Spec| concepts.of(&spec.package).iter().any(|it| it == code);
        let written: Vec<&Spec> = specs.iter().filter(planned).collect();
        if written
            .iter()
            .any(|spec| !criteria_binding(spec, code).is_empty())
        {
            bound += 1;
        } else if written.iter().any(|spec| covered_by(spec, code).is_some()) {
            covered += 1;
        } else if !written.is_empty() {
            unbound += 1;
        }
    }
    let unwritten = all.len() - bound - covered - unbound;
    let mut line = format!(
        "{} codes: {bound} bound, {covered} covered elsewhere, {unwritten} not yet written",
        all.len()
    );
    if unbound > 0 {
        line += &format!(", {unbound} NOT BOUND");
    }
    line + "\n"
}

#[cfg(test)]
mod tests;
