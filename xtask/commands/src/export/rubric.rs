//! Gives an export the specs of the class, and says when an update changes a handout's rubric.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use rules::catalogue::{self, Catalogue};
use rules::exported::Record;
use rules::spec::Spec;
use verdict::course::Course;

use crate::args::ExportArgs;
use crate::exit::Failure;
use crate::host::Host;

const DEFAULT_RULES: &str = "class.toml";

/// Adds the specs that the class's rules name for the `exercises`, and for those that the workspace
/// has already.
pub(super) fn with_class_specs(
    course: Course,
    exercises: &[String],
    arguments: &ExportArgs,
    host: &dyn Host,
) -> Result<Course, Failure> {
    let workspace = arguments
        .to
        .as_deref()
        .filter(|to| authoring::export::is_workspace(to));
    let (path, mut specs) = if let Some(path) = &arguments.rules {
        (path.clone(), host.class_specs(path, &course)?)
    } else if let Some(path) = workspace.and_then(remembered_rules) {
        let path = path.canonicalize().map_err(|error| {
            Failure::usage(format!(
                "{} has the rules of this workspace, but cannot be read ({error}), so nothing was \
                 changed; pass its new location with `--rules`",
                path.display()
            ))
        })?;
        let specs = host.class_specs(&path, &course)?;
        (path, specs)
    } else {
        // The user has not asked for this file, so it must not stop the export.
        let path = Path::new(DEFAULT_RULES);
        match path.is_file().then(|| host.class_specs(path, &course)) {
            Some(Ok(specs)) if !specs.is_empty() => (path.to_owned(), specs),
            Some(Err(failure)) => {
                anstream::eprintln!(
                    "warning: no spec from {DEFAULT_RULES} is used: {}",
                    failure.message
                );
                return Ok(course);
            }
            _ => return Ok(course),
        }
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
