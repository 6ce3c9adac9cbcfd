//! Loads the student's workspace, and decides which exercise a command applies to.

use std::path::{Path, PathBuf};

use formats::catalogue::{self, Catalogue, Exercise};
use formats::exported::{Given, Record};
use formats::listing::is_same_number;
use formats::outline::{self, Chapter, Outline, Placement, Quizzes};
use formats::text::{decode, nearest};
use formats::version::Version;
use serde::de::DeserializeOwned;
use source::{DEEPEST, Files, SourceTree};
use source_checks::contract::Contract;

use crate::exit::Failure;
use crate::input;
use crate::state::{Score, State};

/// A contract has the same size limit as a student's source file.
const MAX_CONTRACT_BYTES: u64 = 1 << 20;

pub struct Workspace {
    root: PathBuf,
    /// The folder in which the command was typed.
    current_folder: PathBuf,
    catalogue: Catalogue,
    /// The export's record. If it is missing, we assume that the tests have never changed.
    record: Option<Record>,
    /// The course's parts and chapters, which may be empty.
    outline: Outline,
}

impl Workspace {
    /// Loads the workspace that contains the current folder.
    pub fn find() -> Result<Self, Failure> {
        let current = std::env::current_dir()
            .map_err(|error| Failure::setup(format!("cannot read the current folder: {error}")))?;
        let is_root = |folder: &&Path| folder.join(catalogue::PATH).is_file();
        let root = current.ancestors().find(is_root).ok_or_else(|| {
            Failure::setup(format!(
                "no folder at or above {} has a {}; run the command inside your workspace",
                current.display(),
                catalogue::PATH
            ))
        })?;
        Ok(Self {
            catalogue: read_json(root, catalogue::PATH)?.map_err(damaged)?,
            record: read_json(root, Record::PATH)?.ok(),
            outline: read_json(root, Outline::PATH)?.unwrap_or_default(),
            root: root.to_owned(),
            current_folder: current,
        })
    }

    pub fn root(&self) -> &Path {
        &self.root
    }

    pub fn current_folder(&self) -> &Path {
        &self.current_folder
    }

    pub fn title(&self) -> &str {
        &self.catalogue.title
    }

    /// Whether this is a learner's workspace from `start`, rather than a class's from `export`.
    pub fn is_learners(&self) -> bool {
        self.record.as_ref().is_some_and(|it| it.course.is_some())
    }

    /// Returns the version of an exercise that has two.
    pub fn version(&self, exercise: &Exercise) -> Option<Version> {
        let versions = &self.record.as_ref()?.versions;
        versions.get(&exercise.spec.package).copied()
    }

    pub fn is_of_syllabus(&self, exercise: &Exercise) -> bool {
        self.version(exercise) == Some(Version::Syllabus)
    }

    /// The command that follows a successful check.
    pub fn finishing_command(&self) -> &'static str {
        if self.is_learners() {
            "grade"
        } else {
            "submit"
        }
    }

    pub fn outline(&self) -> &Outline {
        &self.outline
    }

    /// Finds a chapter by its name or its path, such as `docs/book/broadcast.md`.
    pub fn chapter(&self, name: Option<&str>) -> Option<&Chapter> {
        let name = Path::new(name?).file_name()?.to_str()?.to_lowercase();
        self.outline.chapter(name.trim_end_matches(".md"))
    }

    pub fn quizzes(&self) -> Result<Quizzes, Failure> {
        if self.root.join(Chapter::QUIZZES_PATH).exists() {
            read_json(&self.root, Chapter::QUIZZES_PATH)?.map_err(damaged)
        } else {
            Ok(Quizzes::new())
        }
    }

    pub fn placement(&self, exercise: &Exercise) -> Option<&Placement> {
        self.outline.placement(&exercise.spec.package)
    }

    pub fn is_elective(&self, exercise: &Exercise) -> bool {
        self.placement(exercise).is_some_and(Placement::is_elective)
    }

    pub fn working_time(&self, exercise: &Exercise) -> String {
        outline::working_time(&exercise.spec, self.placement(exercise))
    }

    pub fn has_lesson(&self, exercise: &Exercise) -> bool {
        self.folder(exercise).join("LESSON.md").is_file()
    }

    /// The package that runs the exercise's stories, if it has any.
    pub fn story_package<'a>(&self, exercise: &'a Exercise) -> Option<&'a str> {
        formats::stories::sections(&self.folder(exercise)).and(exercise.simulation.as_deref())
    }

    /// Returns the exercises in course order.
    pub fn exercises(&self) -> &[Exercise] {
        &self.catalogue.exercises
    }

    pub fn folder(&self, exercise: &Exercise) -> PathBuf {
        self.folder_of(&exercise.spec.package)
    }

    pub fn folder_of(&self, package: &str) -> PathBuf {
        self.root.join("crates").join(package)
    }

    /// Loads the original packages, and checks that they include the exercise and its dependencies.
    pub fn given(&self, exercise: &Exercise) -> Result<Given, Failure> {
        let given: Given = read_json(&self.root, Given::PATH)?.map_err(damaged)?;
        let name = &exercise.spec.package;
        if let Some(package) = given.packages.get(name)
            && package
                .uses
                .iter()
                .all(|used| given.packages.contains_key(used))
        {
            return Ok(given);
        }
        Err(damaged(format!("{} lacks {name}", Given::PATH)))
    }

    /// The checksum of the exercise's public tests and prototype.
    pub fn tests_checksum(&self, exercise: &Exercise) -> Option<String> {
        Some(self.record.as_ref()?.tests_of(&exercise.spec.package))
    }

    /// Whether an update has changed the public tests or the prototype since the last check.
    pub fn have_tests_changed(&self, exercise: &Exercise, state: &State) -> bool {
        let name = &exercise.spec.package;
        let progress = state.progress(name);
        let Some(record) = &self.record else {
            return false;
        };
        let checked = progress.tests.as_ref().or(record.earlier_tests.get(name));
        progress.public.is_some() && !checked.is_some_and(|tests| record.has_tests(name, tests))
    }

    /// Whether the last check succeeded, and the tests have not changed since.
    pub fn is_ready(&self, exercise: &Exercise, state: &State) -> bool {
        let progress = state.progress(&exercise.spec.package);
        progress.public.is_some_and(Score::is_perfect)
            && !progress.story_fails
            && !self.have_tests_changed(exercise, state)
    }

    /// Whether the exercise has a passing grade. In a class, where grading takes days, a successful
    /// check counts until the grade arrives.
    pub fn is_done(&self, exercise: &Exercise, state: &State) -> bool {
        match state.progress(&exercise.spec.package).graded {
            Some(grade) => grade.passed,
            None => !self.is_learners() && self.is_ready(exercise, state),
        }
    }

    pub fn contract(&self, exercise: &Exercise) -> Result<Contract, Failure> {
        let path = catalogue::contract_path(&exercise.spec.package);
        let text = read_text(&self.root, &path, MAX_CONTRACT_BYTES)?.map_err(damaged)?;
        let parsed = SourceTree::parse(&Files::from([(path.clone(), text.clone())]));
        if parsed.is_err_and(|errors| errors.iter().any(|error| error.too_deep)) {
            let cause = format!("it is nested deeper than the limit of {DEEPEST} levels");
            return Err(input::refuse(path, &cause));
        }
        Contract::parse(&text, &self.root.join(path)).map_err(damaged)
    }

    /// Returns the named exercise. Without a name, it tries the exercise in the current folder,
    /// then the one used last, and then the first unfinished one.
    pub fn choose(&self, name: Option<&str>, state: &State) -> Result<&Exercise, Failure> {
        if let Some(name) = name {
            return self
                .find_exercise(name)
                .ok_or_else(|| self.unknown_exercise(name));
        }
        self.exercises()
            .iter()
            .find(|exercise| self.current_folder.starts_with(self.folder(exercise)))
            .or_else(|| self.find_exercise(state.last.as_deref()?))
            .or_else(|| self.first_unfinished(state))
            .or(self.exercises().first())
            .ok_or_else(|| damaged("it lists no exercises"))
    }

    /// Returns the exercise used last or, if that is done, the first unfinished one.
    pub fn next(&self, state: &State) -> Option<&Exercise> {
        let last = state
            .last
            .as_deref()
            .and_then(|name| self.find_exercise(name));
        last.filter(|exercise| !self.is_done(exercise, state))
            .or_else(|| self.first_unfinished(state))
    }

    /// The first exercise that is not done. The plan comes first, and the electives last.
    fn first_unfinished(&self, state: &State) -> Option<&Exercise> {
        let mut others: Vec<&Exercise> = self.exercises().iter().collect();
        others.sort_by_key(|exercise| self.is_elective(exercise));
        let mut order = self.planned_exercises().into_iter().chain(others);
        order.find(|exercise| !self.is_done(exercise, state))
    }

    /// The name of the plan that the learner has chosen, if any.
    pub fn plan(&self) -> Option<&str> {
        self.record.as_ref()?.plan.as_deref()
    }

    /// Returns the workspace's exercises that belong to its plan, in the plan's order.
    pub fn planned_exercises(&self) -> Vec<&Exercise> {
        let packages = self.plan().and_then(|it| self.outline.exercises_of(it));
        let packages = packages.into_iter().flatten();
        packages.filter_map(|it| self.find_exercise(it)).collect()
    }

    /// Returns the course's exercises that a learner's workspace does not have yet.
    pub fn absent_exercises(&self) -> impl Iterator<Item = &Placement> {
        let places = self.outline.exercises.iter();
        places.filter(|place| self.is_learners() && self.find_exercise(&place.package).is_none())
    }

    /// Returns the core exercises that the workspace lacks, except those that were left out on
    /// purpose, or that build on the full version of one that it has in its syllabus version.
    pub fn absent_core(&self) -> impl Iterator<Item = &Placement> {
        let is_left_out = |name| self.record.iter().any(|it| it.left_out.contains(name));
        let is_planned = move |name: &str| match self.plan() {
            Some(plan) => self
                .outline
                .exercises_of(plan)
                .is_some_and(|it| it.contains(&name)),
            None => true,
        };
        // `start` has added every planned exercise that the workspace can have.
        self.absent_exercises()
            .filter(move |it| it.core && !is_left_out(&it.package) && !is_planned(&it.package))
    }

    /// Finds an exercise by its name, its number or its path, such as `crates/raft-core/`.
    pub fn find_exercise(&self, name: &str) -> Option<&Exercise> {
        let exercises = self.exercises().iter();
        find_by_name(exercises, name, |it| (&it.spec.package, &it.spec.id))
    }

    /// Like [`Self::find_exercise`], for an exercise that the learner has yet to add.
    pub fn find_absent(&self, name: &str) -> Option<&Placement> {
        if !self.is_learners() || self.find_exercise(name).is_some() {
            return None;
        }
        let places = self.outline.exercises.iter();
        find_by_name(places, name, |it| (&it.package, &it.id))
    }

    fn unknown_exercise(&self, name: &str) -> Failure {
        let names = self
            .exercises()
            .iter()
            .map(|exercise| exercise.spec.package.as_str())
            .chain(self.absent_exercises().map(|place| place.package.as_str()));
        let chapters = self
            .outline
            .chapters
            .iter()
            .map(|chapter| chapter.name.as_str());
        let chapter = self
            .chapter(Some(name))
            .map(|chapter| chapter.name.as_str());
        let advice = match (nearest(name, names), chapter.or(nearest(name, chapters))) {
            (Some(near), _) => format!("did you mean `{near}`?"),
            (None, Some(near)) => {
                format!("`{near}` is a chapter, and `cargo xtask quiz {near}` asks its questions")
            }
            (None, None) => "`cargo xtask list` shows the exercises".to_owned(),
        };
        Failure::usage(format!("unknown exercise `{name}`; {advice}"))
    }
}

/// Finds the item that the user means by `name`. `names_of` returns an item's package and number.
fn find_by_name<'a, T>(
    mut items: impl Iterator<Item = &'a T> + Clone,
    name: &str,
    names_of: impl Fn(&T) -> (&String, &String),
) -> Option<&'a T> {
    let name = Path::new(name).file_name()?.to_str()?.replace('_', "-");
    let exact = items.clone().find(|item| {
        let (package, id) = names_of(item);
        package.eq_ignore_ascii_case(&name) || id.eq_ignore_ascii_case(&name)
    });
    exact.or_else(|| items.find(|item| is_same_number(names_of(item).1, &name)))
}

/// Reads a file in `tools/`. The inner error describes how the file is damaged.
fn read_text(root: &Path, path: &str, limit: u64) -> Result<Result<String, String>, Failure> {
    Ok(match input::read(&root.join(path), limit)? {
        Ok(bytes) => decode(&bytes).map_err(|_| format!("{path} is not saved as UTF-8")),
        Err(error) => Err(format!("{path}: {error}")),
    })
}

fn read_json<T: DeserializeOwned>(root: &Path, path: &str) -> Result<Result<T, String>, Failure> {
    let text = match read_text(root, path, input::MAX_FILE_BYTES)? {
        Ok(text) => text,
        Err(cause) => return Ok(Err(cause)),
    };
    input::check_nesting(path, &text)?;
    Ok(serde_json::from_str(&text).map_err(|error| format!("{path}: {error}")))
}

fn damaged(cause: impl std::fmt::Display) -> Failure {
    Failure::setup(format!(
        "the folder tools/ is damaged ({cause}); restore it with `git restore tools`, or from \
         the workspace that your instructor has given you"
    ))
}
