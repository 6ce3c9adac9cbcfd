//! Gives an export the specs of the class, and says when an update changes a handout's rubric.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use commands::args::ExportArgs;
use commands::exit::Failure;
use commands::session::Session;
use course::{Course, overlay_files, overlay_spec_text};
use formats::catalogue::{self, Catalogue};
use formats::exported::Record;
use formats::spec::Spec;
use formats::version::Versions;

use crate::{rules_file, specs};

/// What a `class.toml` says about each exercise's rubric.
struct ClassSpecs {
    overlays: BTreeMap<String, PathBuf>,
    /// The versions that the class takes.
    versions: Versions,
    /// The path of the instructor's spec, by exercise.
    specs: BTreeMap<String, PathBuf>,
    /// What the class assesses besides the tests, for the exercises that have any such thing.
    besides_tests: BTreeMap<String, course::BesidesTests>,
}

/// Returns the course with the versions and specs that the workspace, the class's rules and the
/// flags choose. `exercises` are named in the command, and `affected` are all that it writes.
pub(super) fn apply(
    session: Session,
    exercises: &[String],
    affected: &[String],
    arguments: &ExportArgs,
) -> Result<Course, Failure> {
    let workspace = arguments
        .to
        .as_deref()
        .filter(|to| starter::export::is_workspace(to));
    let rules = read_rules(session.course(), workspace, arguments)?;

    // A spec is checked against its exercise's version, so the versions come first.
    let session = session.map(|mut course| {
        if let Some((path, chosen)) = &rules {
            let with_versions = course.with_class_versions(path, &chosen.versions);
            course = with_versions.map_err(Failure::usage)?;
        }
        match workspace {
            Some(workspace) => {
                let versions = starter::export::versions_in(workspace);
                course.or_versions(&versions).map_err(Failure::usage)
            }
            None => Ok(course),
        }
    })?;
    let of_class = match &rules {
        Some((_, chosen)) if arguments.overlay.is_none() => overlay_for(chosen, affected)?,
        _ => None,
    };
    let session = session
        .with_overlay_or_spec(of_class, exercises)?
        .with_overlay_or_spec(arguments.overlay_or_spec(), exercises)?;
    let course = session.course().clone();
    let Some((
        path,
        ClassSpecs {
            mut specs,
            besides_tests,
            overlays,
            ..
        },
    )) = rules
    else {
        if Path::new(rules_file::NAME).exists() {
            refuse_unused_specs(&course, Path::new(rules_file::NAME), affected, workspace)?;
        }
        return Ok(course);
    };
    let course = course.with_class_files(specs.values().chain(overlays.values()));
    specs.retain(|name, _| affected.contains(name));
    let course = course
        .with_besides_tests(besides_tests)
        .with_class_specs(&path, &specs)
        .map_err(Failure::usage)?;
    refuse_unused_specs(&course, &path, affected, workspace)?;
    Ok(course)
}

/// Returns the overlay that the rules name for the `exercises`. A workspace can have only one.
fn overlay_for<'a>(
    chosen: &'a ClassSpecs,
    exercises: &[String],
) -> Result<Option<&'a Path>, Failure> {
    let mut folders = Vec::new();
    for name in exercises {
        if let Some(folder) = chosen.overlays.get(name)
            && !overlay_files(folder, name)
                .map_err(Failure::usage)?
                .is_empty()
            && !folders.contains(&folder)
        {
            folders.push(folder);
        }
    }
    match folders[..] {
        [] => Ok(None),
        [only] => Ok(Some(only)),
        [one, other, ..] => Err(Failure::usage(format!(
            "the rules name the overlays {} and {}, but an export takes only one; move their files \
             into one folder, and name that in class.toml",
            one.display(),
            other.display()
        ))),
    }
}

/// Fails if a spec for one of the `exercises` lies beside the `rules`, but the export would use the
/// course's instead.
fn refuse_unused_specs(
    course: &Course,
    rules: &Path,
    exercises: &[String],
    workspace: Option<&Path>,
) -> Result<(), Failure> {
    let record = workspace.and_then(read_record).unwrap_or_default();
    let is_remembered = |name: &String| {
        let overlay = workspace.zip(record.overlay.as_ref());
        let files = overlay.and_then(|(to, folder)| overlay_files(&to.join(folder), name).ok());
        record.specs.contains_key(name) || files.is_some_and(|it| overlay_spec_text(&it).is_some())
    };
    let folder = rules.with_file_name("");
    for name in exercises.iter().filter(|name| !is_remembered(name)) {
        if let Some(file) = course.unused_spec_in(&folder, name) {
            return Err(Failure::usage(format!(
                "{} is a spec for `{name}`, but {} does not name it, so nothing was exported. Add \
                 `spec = {:?}` under [exercises.{name}], or move the file elsewhere to use the \
                 course's weights",
                file.display(),
                rules.display(),
                file.trim_prefix(&folder)
            )));
        }
    }
    Ok(())
}

/// Finds and reads the class's rules, if there are any.
fn read_rules(
    course: &Course,
    workspace: Option<&Path>,
    arguments: &ExportArgs,
) -> Result<Option<(PathBuf, ClassSpecs)>, Failure> {
    if let Some(path) = &arguments.rules {
        return Ok(Some((path.clone(), class_specs(path, course)?)));
    }
    if let Some(path) = workspace.and_then(remembered_rules) {
        let path = path.canonicalize().map_err(|error| {
            Failure::usage(format!(
                "{} has the rules of this workspace, but cannot be read ({error}), so nothing was \
                 changed; pass its new location with `--rules`",
                path.display()
            ))
        })?;
        let chosen = class_specs(&path, course)?;
        return Ok(Some((path, chosen)));
    }

    let path = Path::new(rules_file::NAME);
    rules_file::refuse_misnamed(path)?;
    if !path.exists() {
        return Ok(None);
    }
    // A workspace need not remember a file that nobody has named, and that changes nothing.
    let chosen = class_specs(path, course)?;
    let has_effect = !chosen.specs.is_empty()
        || !chosen.overlays.is_empty()
        || !chosen.versions.is_empty()
        || !chosen.besides_tests.is_empty();
    Ok(has_effect.then(|| (path.to_owned(), chosen)))
}

fn class_specs(path: &Path, course: &Course) -> Result<ClassSpecs, Failure> {
    let rules = gradebook::Rules::read(path).map_err(Failure::usage)?;
    classroom::check_names(&rules, course).map_err(Failure::usage)?;
    let overlays = course.written().into_iter();
    Ok(ClassSpecs {
        overlays: overlays
            .filter_map(|name| Some((name.to_owned(), rules.overlay(name)?)))
            .collect(),
        specs: rules.specs(),
        versions: rules.versions(course),
        besides_tests: specs::besides_tests(&rules, course),
    })
}

fn remembered_rules(workspace: &Path) -> Option<PathBuf> {
    Some(workspace.join(read_record(workspace)?.rules?))
}

fn read_record(workspace: &Path) -> Option<Record> {
    let text = formats::text::read(&workspace.join(Record::PATH)).ok()?;
    serde_json::from_str(&text).ok()
}

/// The specs that the handouts of a workspace show, by exercise.
pub(super) struct Rubrics(BTreeMap<String, Spec>);

impl Rubrics {
    /// Reads the workspace's rubrics. There are none if its catalogue cannot be read.
    pub(super) fn of(workspace: &Path) -> Self {
        let text = formats::text::read(&workspace.join(catalogue::PATH)).unwrap_or_default();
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
            if now.essential_cap != before.essential_cap {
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
