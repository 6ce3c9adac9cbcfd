//! Gives an export the specs of the class, and says when an update changes a handout's rubric.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use rules::catalogue::{self, Catalogue};
use rules::exported::Record;
use rules::spec::Spec;
use verdict::course::Course;

use crate::args::ExportArgs;
use crate::exit::Failure;
use crate::host::{ClassSpecs, Host};
use crate::session::Session;

const DEFAULT_RULES: &str = "class.toml";

/// Returns the course with the versions and specs that the workspace, the class's rules and the
/// flags choose for the `exercises`, and for those that the workspace has already.
pub(super) fn apply(
    session: Session,
    exercises: &[String],
    arguments: &ExportArgs,
    host: &dyn Host,
) -> Result<Course, Failure> {
    let workspace = arguments
        .to
        .as_deref()
        .filter(|to| authoring::export::is_workspace(to));
    let rules = read_rules(session.course(), workspace, arguments, host)?;

    // A spec is checked against its exercise's version, so the versions come first.
    let session = session.map(|mut course| {
        if let Some((path, chosen)) = &rules {
            let with_versions = course.with_class_versions(path, &chosen.versions);
            course = with_versions.map_err(Failure::usage)?;
        }
        match workspace {
            Some(workspace) => course.or_versions_of(workspace).map_err(Failure::usage),
            None => Ok(course),
        }
    })?;
    let session = session.with_overlay_or_spec(arguments.overlay_or_spec(), exercises)?;
    let course = session.course().clone();
    let Some((path, ClassSpecs { mut specs, .. })) = rules else {
        return Ok(course);
    };

    let named: Vec<&str> = exercises
        .iter()
        .flat_map(|name| course.package_of(name))
        .collect();
    specs.retain(|name, _| {
        named.contains(&name.as_str())
            || workspace.map_or(named.is_empty(), |it| it.join("crates").join(name).is_dir())
    });
    course
        .with_class_specs(&path, &specs)
        .map_err(Failure::usage)
}

/// Finds and reads the class's rules, if there are any.
fn read_rules(
    course: &Course,
    workspace: Option<&Path>,
    arguments: &ExportArgs,
    host: &dyn Host,
) -> Result<Option<(PathBuf, ClassSpecs)>, Failure> {
    if let Some(path) = &arguments.rules {
        return Ok(Some((path.clone(), host.class_specs(path, course)?)));
    }
    if let Some(path) = workspace.and_then(remembered_rules) {
        let path = path.canonicalize().map_err(|error| {
            Failure::usage(format!(
                "{} has the rules of this workspace, but cannot be read ({error}), so nothing was \
                 changed; pass its new location with `--rules`",
                path.display()
            ))
        })?;
        let chosen = host.class_specs(&path, course)?;
        return Ok(Some((path, chosen)));
    }

    // The user has not asked for this file, so it must not stop the export.
    let path = Path::new(DEFAULT_RULES);
    match path.is_file().then(|| host.class_specs(path, course)) {
        Some(Ok(chosen)) if !chosen.specs.is_empty() || !chosen.versions.is_empty() => {
            Ok(Some((path.to_owned(), chosen)))
        }
        Some(Err(failure)) => {
            anstream::eprintln!(
                "warning: no spec from {DEFAULT_RULES} is used: {}",
                failure.message
            );
            Ok(None)
        }
        _ => Ok(None),
    }
}

fn remembered_rules(workspace: &Path) -> Option<PathBuf> {
    let text = rules::text::read(&workspace.join(Record::PATH)).ok()?;
    let record: Record = serde_json::from_str(&text).ok()?;
    Some(workspace.join(record.rules?))
}

/// The specs that the handouts of a workspace show, by exercise.
pub(super) struct Rubrics(BTreeMap<String, Spec>);

impl Rubrics {
    /// Reads the workspace's rubrics. There are none if its catalogue cannot be read.
    pub(super) fn of(workspace: &Path) -> Self {
        let text = rules::text::read(&workspace.join(catalogue::PATH)).unwrap_or_default();
        let catalogue = serde_json::from_str::<Catalogue>(&text);
        let exercises = catalogue.map_or(Vec::new(), |it| it.exercises);
        let specs = exercises
            .into_iter()
            .map(|it| (it.spec.package.clone(), it.spec));
        Self(specs.collect())
    }

    /// Returns a line for each exercise whose rubric differs from the `earlier` one.
    pub(super) fn describe_changes(&self, earlier: &Self) -> String {
        let mut text = String::new();
        for (name, now) in &self.0 {
            let Some(before) = earlier.0.get(name) else {
                continue;
            };
            let mut add =
                |change: &str| text += &format!("the handout of {name} now has {change}\n");
            if now.passing_score != before.passing_score {
                add(&format!(
                    "a pass mark of {} instead of {}",
                    now.passing_score, before.passing_score
                ));
            }
            if now.essential_cap() != before.essential_cap() {
                add(&format!(
                    "a cap of {} points for a broken essential rule",
                    now.max_points_with_broken_rule()
                ));
            }
            if !weights(now).eq(weights(before)) {
                add("other weights");
            }
        }
        text
    }
}

fn weights(spec: &Spec) -> impl Iterator<Item = u32> {
    spec.criteria.iter().map(|criterion| criterion.points)
}
