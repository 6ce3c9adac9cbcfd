//! Prepares the files that a platform imports grades from, and records in the gradebook what they hold.

use std::fs;
use std::path::{Path, PathBuf};

use classroom::exports::Export;
use classroom::tables::{GradesError, grades_digest, maximum_in};
use classroom::{Overwrite, Results, Run, Setup, count};
use commands::args::{ClassArgs, GradeArgs};
use commands::exit::Failure;
use commands::session::named_or_all;
use gradebook::{Directory, Gradebook, Rules, UsedExport};
use platforms::grades::Filled;

use crate::class_files::name_legacy_encodings;
use crate::downloads::{Download, is_shared};
use crate::outputs::{OutputFile, graded_copy_path, report_file};
use crate::term::{RESULTS, Term};

/// Resolves `--overwrite` and `--overwrite-all` to the students whose grades may be replaced.
pub fn students_to_overwrite(
    arguments: &ClassArgs,
    gradebook: &Gradebook,
) -> Result<Overwrite, Failure> {
    if arguments.overwrite_all {
        return Ok(Overwrite::All);
    }
    let known = gradebook.students().map_err(Failure::setup)?;
    let directory = Directory::new(&known);
    let students = arguments
        .overwrite
        .iter()
        .map(|id| directory.find(id).map(|student| student.key))
        .collect::<Result<_, _>>()
        .map_err(|error| Failure::usage(format!("--overwrite: {error}")))?;
    Ok(Overwrite::Students(students))
}

/// Checks the flags of an upload against the `exercises` that are graded, the `maximum` in its file,
/// and the students in the gradebook.
pub fn check(
    arguments: &ClassArgs,
    exercises: &[&str],
    rules: &Rules,
    maximum: Option<f64>,
    gradebook: &Gradebook,
) -> Result<(), Failure> {
    let Some(file) = &arguments.grades else {
        return Ok(());
    };
    if exercises.iter().any(|name| *name != exercises[0]) {
        return Err(Failure::usage(GradesError::SeveralExercises {
            path: file.clone(),
            exercises: exercises.join(", "),
        }));
    }
    if let Some(problem) = exercises
        .first()
        .and_then(|name| other_maximum(file, name, rules, maximum))
    {
        return Err(Failure::usage(problem));
    }
    students_to_overwrite(arguments, gradebook).map(drop)
}

/// Describes a `maximum` in a platform's `file` that contradicts the one for the whole class.
fn other_maximum(file: &Path, name: &str, rules: &Rules, maximum: Option<f64>) -> Option<String> {
    let theirs = maximum?;
    let ours = rules
        .inherited_maximum(name)
        .filter(|ours| *ours != theirs)?;
    Some(format!(
        "{} gives {theirs} points for `{name}`, but the `maximum` at the top of class.toml is {ours}; \
         write the one that you mean under [exercises.{name}]",
        file.display()
    ))
}

/// Reads the maximum points from the file of `--grades`. Fails if that file cannot take grades, or if
/// neither it nor the rules have a maximum.
pub fn maximum_of_grades(arguments: &GradeArgs, setup: &Setup) -> Result<Option<f64>, Failure> {
    let flags = &arguments.whole_class;
    let Some(file) = &flags.grades else {
        return Ok(None);
    };
    if !flags.roster.contains(file) {
        name_legacy_encodings([file])?;
    }
    let exercises = named_or_all(setup.course(), &arguments.exercises);
    let is_required = !exercises.iter().any(|name| setup.rules().has_maximum(name));
    let column = match exercises[..] {
        [only] => flags.column.as_deref().or(setup.rules().column(only)),
        _ => flags.column.as_deref(),
    };
    maximum_in(file, column, is_required).map_err(Failure::usage)
}

/// The uploads of a class run.
#[derive(Default)]
pub struct Uploads {
    uploads: Vec<Upload>,
    /// What the instructor has to do before an exercise can have an upload.
    obstacles: Vec<String>,
}

/// The upload for one exercise.
struct Upload {
    exercise: String,
    export: Export,
    column: Option<String>,
    to: PathBuf,
    /// Whether `--grades` has asked for it. It is then written whatever earlier runs have done.
    is_requested: bool,
    outcome: Outcome,
}

enum Outcome {
    /// The last upload from this export has the current grades.
    Unchanged,
    /// The platform has all grades already.
    NothingToUpload,
    /// An upload from this export is outdated or gone. The platform may have got that, and would then
    /// skip or mistake the rows of another.
    ExportIsUsed,
    Filled(Filled),
}

impl Uploads {
    /// Finds the file of `--grades` or, for a `whole_term`, each exercise's roster that the platform can
    /// import again. Each of the `downloads` has one of the `runs`.
    pub fn find(
        flags: &ClassArgs,
        term: &mut Term,
        downloads: &[Download],
        runs: &[Run],
        whole_term: bool,
    ) -> Result<Self, Failure> {
        let Term { setup, gradebook } = term;
        let rules = setup.rules();
        let mut found = Self::default();
        for (download, run) in downloads.iter().zip(runs) {
            for name in run.exercises.iter().map(|exercise| &exercise.name) {
                let upload = |export, column, to| Upload {
                    exercise: name.clone(),
                    export,
                    column,
                    to,
                    is_requested: !whole_term,
                    outcome: Outcome::Unchanged,
                };
                if let Some(file) = &flags.grades {
                    let export = Export::read(file, gradebook)?;
                    let column = flags.column.as_deref().or(rules.column(name));
                    export.note_assignment(name, column, gradebook)?;
                    found.uploads.push(upload(
                        export,
                        column.map(str::to_owned),
                        graded_copy_path(file),
                    ));
                    continue;
                }
                if !whole_term {
                    continue;
                }

                let exports = Export::among(&download.inputs.rosters, gradebook)?;
                // Each section of a class may have its own worksheet.
                for (number, export) in
                    (1..).zip(exports.into_iter().filter(Export::accepts_grades))
                {
                    let is_shared = is_shared(&export.path, setup);
                    let file = export.path.display();
                    let Some(column) = export.column_of(name, is_shared, setup, gradebook)? else {
                        found.obstacles.push(format!(
                        "To get an upload for {name}, name its assignment in {file} with \
                         `column = \"TITLE\"` under [exercises.{name}] in class.toml. With Moodle, each \
                         exercise needs its own worksheet as the roster."
                    ));
                        continue;
                    };
                    let maximum =
                        maximum_in(&export.path, column.as_deref(), !rules.has_maximum(name));
                    let problem = match maximum {
                        Ok(maximum) => other_maximum(&export.path, name, rules, maximum),
                        Err(error) => Some(error.to_string()),
                    };
                    let to = rules.beside(RESULTS).join(match number {
                        1 => format!("{name}-upload.csv"),
                        _ => format!("{name}-upload-{number}.csv"),
                    });
                    match problem {
                        Some(problem) => found
                            .obstacles
                            .push(format!("There is no upload for {name}: {problem}.")),
                        None => found.uploads.push(upload(export, column, to)),
                    }
                }
            }
        }
        Ok(found)
    }

    /// Fills in the grades, and records them in the gradebook. Returns whether any record has changed.
    pub fn fill(
        &mut self,
        flags: &ClassArgs,
        term: &mut Term,
        results: &Results,
    ) -> Result<bool, Failure> {
        let gradebook = &mut term.gradebook;
        let overwrite = students_to_overwrite(flags, gradebook)?;
        let mut has_changed = false;
        for upload in &mut self.uploads {
            let name = &upload.exercise;
            let Some(standings) = results.of(name) else {
                continue;
            };
            let now = UsedExport {
                export: upload.identify_export(),
                grades: grades_digest(standings),
            };
            let used = gradebook.used_exports(name)?;
            if !upload.is_requested {
                let is_used = used.iter().any(|it| it.export == now.export);
                let source = upload.source();
                let last = used.iter().rfind(|it| it.export.starts_with(&source));
                let overwrites = flags.overwrite_all || !flags.overwrite.is_empty();
                let is_current = last.is_some_and(|it| it.grades == now.grades);
                if !overwrites && is_current && upload.to.is_file() {
                    // A copy has another date, but it is as used as its original.
                    if !is_used {
                        gradebook.keep_used_export(name, &now)?;
                    }
                    continue;
                }
                if is_used {
                    upload.outcome = Outcome::ExportIsUsed;
                    continue;
                }
            }

            let before = gradebook.upload_records(name)?;
            let mut records = before.clone();
            let column = upload.column.as_deref();
            let filled =
                classroom::fill_grades(&upload.export, column, standings, &overwrite, &mut records);
            let filled = filled.map_err(Failure::usage)?;
            records.retain(|key, record| before.get(key) != Some(record));
            has_changed |= !records.is_empty();
            gradebook.keep_upload_records(name, &records)?;
            upload.outcome = if filled.changed > 0 || upload.is_requested {
                gradebook.keep_used_export(name, &now)?;
                Outcome::Filled(filled)
            } else {
                Outcome::NothingToUpload
            };
        }
        Ok(has_changed)
    }

    /// Writes the files, and returns the text that tells the instructor about them. An earlier upload
    /// that is out of date is removed, so that it cannot be imported by mistake.
    pub fn write(&self) -> Result<String, Failure> {
        let mut message = String::new();
        for Upload { to, outcome, .. } in &self.uploads {
            match outcome {
                Outcome::Filled(filled) => {
                    let file = OutputFile::open(to.clone())?;
                    file.outlet
                        .write_bytes(&filled.bytes)
                        .map_err(Failure::setup)?;
                    let what = format!("{}, ready to upload", count(filled.filled, "grade"));
                    report_file(&mut message, to, &what, &filled.notes);
                }
                Outcome::NothingToUpload | Outcome::ExportIsUsed if to.is_file() => {
                    fs::remove_file(to).map_err(|error| {
                        Failure::setup(format!(
                            "cannot remove the outdated {}: {error}",
                            to.display()
                        ))
                    })?;
                    message += &format!("\nRemoved {}, which is out of date\n", to.display());
                }
                _ => {}
            }
        }
        Ok(message)
    }

    /// Returns what the instructor has to do about the uploads.
    pub fn steps(&self) -> Vec<String> {
        let steps = self.uploads.iter().filter_map(|upload| match &upload.outcome {
            Outcome::Filled(filled) if filled.filled > 0 || filled.changed > 0 => Some(format!(
                "Upload {} to the platform, and then the feedback.",
                upload.to.display()
            )),
            Outcome::ExportIsUsed => Some(format!(
                "A new upload for {} needs a new {}, which was filled in before. Download that file \
                 again, even if you have uploaded nothing yet, and repeat this command.",
                upload.exercise,
                upload.export.path.display()
            )),
            _ => None,
        });
        steps.chain(self.obstacles.iter().cloned()).collect()
    }
}

impl Upload {
    /// Identifies the contents of the export, and the assignment in it that gets the grades.
    fn source(&self) -> String {
        format!("{} {:?} ", self.export.digest, self.column)
    }

    /// Tells the export from every other download of it. If nothing was uploaded in between, a new one has
    /// the same contents, and only its date differs. No mark depends on this.
    fn identify_export(&self) -> String {
        let saved = self.export.path.metadata().and_then(|file| file.modified());
        format!(
            "{}{:?}",
            self.source(),
            saved.ok().and_then(|it| jiff::Timestamp::try_from(it).ok())
        )
    }
}
