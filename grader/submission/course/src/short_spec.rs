//! Reads an instructor's spec, which may contain only what differs from the course's.
//!
//! The spec is merged into the course's as JSON, and the result passes the same checks as the
//! course's own. Tests and essential rules are left to `inherit`.

mod unique_keys;

use std::path::Path;

use formats::spec::{Criterion, Spec, SpecError};
use formats::text::nearest;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};

use super::{CourseError, migrate};
use unique_keys::UniqueKeys;

type Fields = Map<String, Value>;

const EXAMPLE: &str = r#"{"passing_score": 80, "criteria": {"NAME": 20}}"#;

/// Why a short spec cannot be applied. Each message follows the file's name.
#[derive(Debug, thiserror::Error)]
enum Problem {
    #[error("is not a valid spec: {0}\nA spec is a JSON file, such as {EXAMPLE}")]
    Syntax(#[from] std::io::Error),
    #[error("is not a valid spec: it should look like {EXAMPLE}")]
    Shape,
    #[error("has the unknown field `{field}`; {advice}")]
    UnknownField { field: String, advice: String },
    #[error(
        "sets `{field}` to {value}, but it must be a whole number from 0 to 100, without \
         quotes"
    )]
    NotPoints { field: String, value: Value },
    #[error("has an invalid `{field}`: {error}")]
    InvalidField {
        field: String,
        error: serde_json::Error,
    },
    #[error("names the unknown criterion `{name}`; {advice}")]
    UnknownCriterion { name: String, advice: String },
    #[error("lists the criterion `{0}` twice; remove one of them")]
    RepeatedCriterion(String),
    #[error("has the `name` {name}, but is used for `{package}`; correct the name, or remove it")]
    OtherExercise { name: Value, package: String },
}

/// Loads an instructor's spec from `path`. Whatever the file leaves out comes from the `course`'s
/// spec, except for the essential rules, their cap and the criteria's tests.
pub(super) fn load(path: &Path, course: &Spec) -> Result<Spec, CourseError> {
    let invalid = |faults| SpecError {
        path: path.to_owned(),
        faults,
    };
    let refuse = |problem: Problem| invalid(vec![problem.to_string()]);
    let mut fields = parse(&read(path)?).map_err(refuse)?;
    migrate::spec(&mut fields, course);

    let mut base = course.clone();
    base.essential_rules.clear();
    base.essential_cap = None;
    for criterion in &mut base.criteria {
        criterion.tests.clear();
    }
    // A complete spec lists all of its criteria, and may have renamed or combined the course's.
    if let Ok(complete) = serde_json::from_value::<Spec>(json!(fields)) {
        fields.retain(|field, _| field != "criteria" && field != "name");
        base.name = complete.name;
        base.criteria = complete.criteria.into_iter().map(with_own_file).collect();
    }
    let merged = merge(&base, fields).map_err(refuse)?;

    // `from_json` compares the crate with the file's name, but a single spec may have any name.
    let name = format!("{}.json", course.package);
    let spec = Spec::from_json(&merged.to_string(), Path::new(&name));
    Ok(spec.map_err(|error| invalid(error.faults))?)
}

/// Names the file that is called like the criterion, if it names no tests.
fn with_own_file(mut criterion: Criterion) -> Criterion {
    if criterion.tests.is_empty() {
        criterion.tests.push(criterion.own_file());
    }
    criterion
}

/// The fields in which a spec can say which exercise it is for.
pub(super) struct Names {
    /// The field `crate`, or else `name`.
    pub(super) package: Option<String>,
    pub(super) id: Option<String>,
}

pub(super) fn names(path: &Path) -> Result<Names, CourseError> {
    let fields = parse(&read(path)?)
        .map_err(|problem| CourseError::unreadable(path, problem.to_string()))?;
    let name = fields.get("crate").or_else(|| fields.get("name"));
    Ok(Names {
        package: name.and_then(as_package),
        id: fields.get("id").and_then(Value::as_str).map(str::to_owned),
    })
}

/// Reads a spec without the byte order mark that some editors on Windows add.
fn read(path: &Path) -> Result<String, CourseError> {
    Ok(super::overlay::read_spec(path)?
        .trim_start_matches('\u{feff}')
        .to_owned())
}

fn as_package(name: &Value) -> Option<String> {
    Some(name.as_str()?.replace('_', "-"))
}

fn parse(text: &str) -> Result<Fields, Problem> {
    formats::json::from_str::<UniqueKeys>(text)?;
    match formats::json::from_str(text)? {
        Value::Object(fields) => Ok(fields),
        _ => Err(Problem::Shape),
    }
}

fn merge(course: &Spec, changes: Fields) -> Result<Value, Problem> {
    let mut spec = json!(course);
    for (field, value) in changes {
        let merged = match (field.as_str(), value) {
            ("name", name) if as_package(&name).as_ref() != Some(&course.package) => {
                let package = course.package.clone();
                return Err(Problem::OtherExercise { name, package });
            }
            ("criteria", changes) => json!(merge_criteria(&course.criteria, changes)?),
            ("limits", Value::Object(changes)) => {
                let mut limits = json!(course.limits);
                for (limit, value) in changes {
                    set::<formats::spec::Limits>(&mut limits, &limit, value)?;
                }
                limits
            }
            ("tags", Value::Array(mut added)) => {
                added.retain(|tag| !course.tags.iter().any(|known| tag == known));
                let tags = course.tags.iter().map(|tag| json!(tag));
                tags.chain(added).collect()
            }
            (_, value) => value,
        };
        set::<Spec>(&mut spec, &field, merged)?;
    }
    Ok(spec)
}

fn merge_criteria(course: &[Criterion], changes: Value) -> Result<Vec<Value>, Problem> {
    let mut criteria: Vec<Value> = course.iter().map(|criterion| json!(criterion)).collect();
    for (name, change) in by_name(changes)? {
        let mut fields = match change {
            Value::Object(fields) => fields,
            points => Fields::from_iter([("points".to_owned(), points)]),
        };
        if let Some(index) = course.iter().position(|criterion| criterion.name == name) {
            for (field, value) in fields {
                set::<Criterion>(&mut criteria[index], &field, value)?;
            }
        } else {
            fields.insert("name".to_owned(), json!(name));
            criteria.push(new_criterion(name, fields, course)?);
        }
    }
    Ok(criteria)
}

/// Accepts the changed criteria either as an object, or as a list like that of a complete spec.
fn by_name(changes: Value) -> Result<Fields, Problem> {
    let list = match changes {
        Value::Object(changes) => return Ok(changes),
        Value::Array(list) => list,
        _ => return Err(Problem::Shape),
    };
    let mut changes = Fields::new();
    for change in list {
        let name = change["name"].as_str().ok_or(Problem::Shape)?.to_owned();
        if changes.insert(name.clone(), change).is_some() {
            return Err(Problem::RepeatedCriterion(name));
        }
    }
    Ok(changes)
}

/// Accepts a criterion that the course lacks only if it is complete. Otherwise its name is
/// probably misspelled.
fn new_criterion(name: String, fields: Fields, course: &[Criterion]) -> Result<Value, Problem> {
    let has_only_points = fields.keys().all(|key| key == "name" || key == "points");
    let error = match serde_json::from_value(Value::Object(fields)) {
        Ok(criterion) => return Ok(json!(with_own_file(criterion))),
        Err(error) => error,
    };

    let known: Vec<&str> = course.iter().map(|known| known.name.as_str()).collect();
    let advice = match nearest(&name, known.iter().copied()) {
        Some(meant) => format!("did you mean `{meant}`?"),
        None if has_only_points => format!("the criteria are `{}`", known.join("`, `")),
        None => format!("a new criterion must be complete: {error}"),
    };
    Err(Problem::UnknownCriterion { name, advice })
}

/// Sets one field of `object`, and checks that it still describes a `T`. Checking after each
/// change tells us which field is wrong.
fn set<T: DeserializeOwned>(object: &mut Value, field: &str, value: Value) -> Result<(), Problem> {
    let field = field.to_owned();
    let is_points = match field.as_str() {
        "points" | "passing_score" => object.get(&field).is_some(),
        "essential_cap" => !value.is_null(),
        _ => false,
    };
    if is_points && value.as_u64().is_none_or(|points| points > 100) {
        return Err(Problem::NotPoints { field, value });
    }
    object[&field] = value;
    let Err(error) = serde_json::from_value::<T>(object.clone()) else {
        return Ok(());
    };

    // serde's message lists all fields, each in backticks.
    let message = error.to_string();
    let Some(expected) = message.strip_prefix(&format!("unknown field `{field}`")) else {
        return Err(Problem::InvalidField { field, error });
    };
    let known = expected.split('`').skip(1).step_by(2);
    let advice = match nearest(&field, known) {
        _ if field.contains("cap") => "did you mean the top-level `essential_cap`?".to_owned(),
        Some(meant) => format!("did you mean `{meant}`?"),
        None => format!("a spec looks like {EXAMPLE}, and spec/schema.json lists all fields"),
    };
    Err(Problem::UnknownField { field, advice })
}

#[cfg(test)]
mod tests;
