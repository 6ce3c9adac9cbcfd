//! Locates and reads the files of one exercise.

use std::path::{Path, PathBuf};

use formats::spec::Spec;
use formats::version::Version;
use source::{Files, SourceTree, names_of_tests};

use super::{
    CourseError, Features, SyllabusVersion, overlay, read, read_optional, rust_files, scenarios,
    spec_files, syllabus,
};

/// An exercise whose spec has been loaded and checked.
#[derive(Debug, Clone)]
pub struct Exercise {
    /// The exercise's package name, such as `raft-core`.
    pub name: String,
    /// The folder of the exercise's crate.
    pub folder: PathBuf,
    /// The exercise's spec, which comes from the overlay if that has one.
    pub spec: Spec,
    /// The names in an instructor's spec that match no test, and keep it from grading.
    pub(super) unknown_tests: Vec<String>,
    /// The course's `spec` folder.
    pub(super) spec_folder: PathBuf,
    /// The folder with an instructor's own tests and specs.
    pub(super) overlay: Option<overlay::Folder>,
    pub(super) has_diagnosis: bool,
    /// The exercise's syllabus version, if that is in use.
    pub(super) syllabus: Option<SyllabusVersion>,
}

impl Exercise {
    /// Returns the exercise's syllabus version, if that is in use.
    pub fn syllabus_version(&self) -> Option<&SyllabusVersion> {
        self.syllabus.as_ref()
    }

    /// Whether this is the exercise as the syllabus prints it.
    pub fn is_of_syllabus(&self) -> bool {
        self.syllabus.is_some()
    }

    /// Returns the version that is in use.
    pub fn version(&self) -> Version {
        Version::syllabus_if(self.is_of_syllabus())
    }

    /// Returns the folder with the texts, tests and stories of the version that is in use.
    pub fn version_folder(&self) -> PathBuf {
        match self.syllabus {
            Some(_) => self.folder.join(syllabus::FOLDER),
            None => self.folder.clone(),
        }
    }

    /// Whether reports on this exercise name known mistakes.
    pub fn has_diagnosis(&self) -> bool {
        self.has_diagnosis
    }

    /// Returns the path of the exercise's contract.
    pub fn contract_path(&self) -> PathBuf {
        match self.syllabus {
            Some(_) => self.syllabus_path(),
            None => spec_files::CONTRACT.path(&self.spec_folder, &self.name),
        }
    }

    /// Returns the path of the syllabus's prototype for this exercise.
    pub fn syllabus_path(&self) -> PathBuf {
        spec_files::SYLLABUS.path(&self.spec_folder, &self.name)
    }

    /// Returns the path of the exercise's spec, preferring the overlay's if it has one.
    pub fn spec_path(&self) -> PathBuf {
        let path = overlay::spec_path(&self.name, &self.spec_folder, self.overlay.as_ref());
        if self.is_of_syllabus() && path.starts_with(&self.spec_folder) {
            return syllabus::path(&self.spec_folder, &self.name);
        }
        path
    }

    /// Returns the path of the exercise's handout.
    pub fn handout_path(&self) -> PathBuf {
        self.version_folder().join("README.md")
    }

    /// Returns the crate's name as Rust code spells it, such as `raft_core`.
    pub fn crate_name(&self) -> String {
        self.name.replace('-', "_")
    }

    /// Reads the hidden tests, including the overlay's. Paths are relative to `hidden/`.
    pub fn hidden_files(&self) -> Result<Files, CourseError> {
        let folder = self.version_folder();
        let mut files = overlay::hidden_files(&self.name, &folder, self.overlay.as_ref())?;
        self.include_scenarios("public/", &mut files)?;
        Ok(files)
    }

    /// Reads the public tests. Paths are relative to `public/`.
    pub fn public_files(&self) -> Result<Files, CourseError> {
        let mut files = rust_files(&self.version_folder().join("public"))?;
        self.include_scenarios("", &mut files)?;
        Ok(files)
    }

    /// Adds the tests that a syllabus version takes from the full exercise.
    fn include_scenarios(&self, prefix: &str, files: &mut Files) -> Result<(), CourseError> {
        match &self.syllabus {
            Some(version) => scenarios::include(&self.folder, &version.scenarios, prefix, files),
            None => Ok(()),
        }
    }

    /// Reads and parses the reference solution.
    ///
    /// Fails if a file cannot be read or is not valid Rust.
    pub fn reference(&self) -> Result<SourceTree, CourseError> {
        let files = rust_files(&self.folder.join("src"))?
            .into_iter()
            .map(|(path, text)| (format!("src/{path}"), text))
            .collect();
        SourceTree::parse(&files).map_err(|mut errors| CourseError::Syntax {
            exercise: self.name.clone(),
            error: errors.remove(0),
        })
    }

    /// Returns the overlay's folder as messages should name it, if the exercise has an overlay.
    pub fn overlay_origin(&self) -> Option<&Path> {
        self.overlay
            .as_ref()
            .map(|overlay| overlay.origin.as_path())
    }

    /// Loads the course's own spec for this exercise, ignoring the overlay's spec and tests.
    pub fn spec_without_overlay(&self) -> Result<Spec, CourseError> {
        let path = overlay::spec_path(&self.name, &self.spec_folder, None);
        let mut spec = Spec::load(&path)?;
        if let Some(version) = self.syllabus.clone() {
            spec = version.spec(&spec, &syllabus::path(&self.spec_folder, &self.name))?;
        }
        let mut hidden = overlay::hidden_files(&self.name, &self.version_folder(), None)?;
        self.include_scenarios("public/", &mut hidden)?;
        Ok(spec.with_tests(&names_of_tests(&hidden)))
    }

    /// Whether the spec is an instructor's.
    pub fn has_own_spec(&self) -> bool {
        let path = |overlay| overlay::spec_path(&self.name, &self.spec_folder, overlay);
        path(self.overlay.as_ref()) != path(None)
    }

    /// Returns the titles of the lesson's steps, which have headings like `## 3. Counting votes`.
    pub fn step_titles(&self) -> Vec<String> {
        let lesson = read(&self.version_folder().join("LESSON.md")).unwrap_or_default();
        let steps = lesson.lines().filter_map(formats::text::numbered_heading);
        steps.map(|(_, title)| title.to_owned()).collect()
    }

    /// Returns the path of the optional file that says which criteria can be left out.
    pub fn features_path(&self) -> PathBuf {
        self.spec_folder.join(&self.name).join("features.json")
    }

    /// Reads which criteria can be left out.
    ///
    /// Fails if the file exists, but is invalid or cannot be read.
    pub fn features(&self) -> Result<Features, CourseError> {
        if self.is_of_syllabus() {
            return Ok(Features::default());
        }
        read_optional(&self.features_path())
    }

    /// Returns notes for the instructor on the effects of their spec that they may not expect.
    pub fn notes_on_spec(&self) -> Vec<String> {
        let mut notes = Vec::new();
        let features = self.features().unwrap_or_default();
        let criteria = self.spec.criteria.iter();
        for dropped in criteria.filter(|it| it.points == 0 && self.overlay.is_some()) {
            let effect = match features.graded_users(&self.spec, dropped) {
                Some(users) if users.is_empty() => continue,
                Some(users) => format!(
                    "a solution without that feature still loses points in `{}`. Give those \
                     criteria 0 points too, or tell your students that they still need it",
                    users.join("`, `")
                ),
                None => "other criteria may need that feature. Grade a solution without it \
                         before you tell your students to skip it"
                    .to_owned(),
            };
            notes.push(format!(
                "Your spec for `{}` gives `{}` 0 points, but {effect}.",
                self.name, dropped.name
            ));
        }
        notes
    }

    /// Returns the path to show for a hidden test file, which is in the overlay or in the course.
    pub fn place_of_hidden(&self, file: &str) -> String {
        let inner = Path::new(&self.name).join(file);
        let shares_scenarios = self
            .syllabus
            .as_ref()
            .is_some_and(|it| !it.scenarios.is_empty());
        match &self.overlay {
            Some(overlay) if overlay.path.join(&inner).is_file() => {
                overlay.origin.join(inner).display().to_string()
            }
            _ if shares_scenarios && file.strip_prefix("public/") == Some(scenarios::FILE) => {
                format!("crates/{}/{}", self.name, scenarios::SOURCE)
            }
            _ if self.is_of_syllabus() && file.starts_with("public/") => {
                format!("crates/{}/syllabus/{file}", self.name)
            }
            _ if self.is_of_syllabus() => format!("crates/{}/syllabus/hidden/{file}", self.name),
            _ => format!("crates/{}/hidden/{file}", self.name),
        }
    }
}
