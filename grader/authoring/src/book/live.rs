//! Figures that run: each simulation in WebAssembly with the mistakes of its stories, and the page that draws it.

use std::collections::BTreeMap;
use std::error::Error;
use std::io::Write;
use std::path::Path;

use base64::prelude::{BASE64_STANDARD, Engine};
use flate2::Compression;
use flate2::write::GzEncoder;
use serde::Serialize;
use spacetime::story::FOLDER;

use crate::simulation::browser::MissingTarget;
use crate::simulation::{Workspace, patches, with_selector};
use crate::{hunt, mutant};
use rules::source::Files;
use verdict::course::{Course, Exercise};

/// The modules in the folder `page` of the package `stories`, each behind those that it imports.
const MODULES: &[&str] = &[
    "dom",
    "link",
    "picture-sketch",
    "picture-meaning",
    "picture-words",
    "picture-layout",
    "picture-cluster",
    "picture-tables",
    "picture-scales",
    "picture",
    "picture-board",
    "states",
    "moves",
    "timeline",
    "narration",
    "player",
    "hunt",
    "playback",
    "playground-parts",
    "found",
    "playground",
    "gallery",
    "worker",
    "wasm",
    "book",
];

/// The figures of a book that run in the browser. By default there are none, and every story is a series of drawings.
#[derive(Debug, Default)]
pub struct Live {
    /// By their path in the built book.
    pub(super) files: Files,
    /// For each exercise whose stories run, the number of its hunts in the book.
    pub(super) hunts: BTreeMap<String, usize>,
}

/// Why a book's figures cannot run.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum LiveFault {
    /// Rust's standard library for WebAssembly is not installed.
    #[error("{MissingTarget}")]
    MissingTarget,
    /// The course or the machine is at fault.
    #[error("the figures of {0} cannot be built: {1}")]
    Build(String, String),
}

/// What `page/book.js` calls a `Cluster`.
#[derive(Default, Serialize)]
struct Cluster {
    stories: Vec<(String, String)>,
    /// The index in `modules` and the number of the mutant, by story.
    mistakes: BTreeMap<String, (usize, u32)>,
    hunts: Vec<String>,
    modules: Vec<String>,
}

impl Live {
    /// Compiles every exercise that has stories. `begins` is told the name of each.
    ///
    /// # Errors
    ///
    /// [`LiveFault`].
    pub fn build(
        course: &Course,
        has_hunts: bool,
        begins: &dyn Fn(&str),
    ) -> Result<Self, LiveFault> {
        let mut live = Self::default();
        for name in course.written() {
            live.add(course, name, has_hunts, begins).map_err(|error| {
                match error.is::<MissingTarget>() {
                    true => LiveFault::MissingTarget,
                    false => LiveFault::Build(name.to_owned(), error.to_string()),
                }
            })?;
        }
        Ok(live)
    }

    fn add(
        &mut self,
        course: &Course,
        name: &str,
        has_hunts: bool,
        begins: &dyn Fn(&str),
    ) -> Result<(), Box<dyn Error>> {
        let exercise = course.exercise(name)?;
        if patches::mutant_names(&exercise).is_empty() {
            return Ok(());
        }
        begins(name);
        let mut cluster = cluster(course, &exercise)?;
        if has_hunts {
            cluster.hunts = hunt::all(&exercise)
                .into_iter()
                .map(|it| it.story)
                .collect();
        }
        if self.files.is_empty() {
            let package = course
                .find_package(FOLDER)?
                .ok_or("the course has no package `stories`")?;
            self.files = page(&package.join("page"))?;
        }
        let script = format!(
            "(globalThis.liveClusters ??= {{}})[{name:?}] = {};\n",
            serde_json::to_string(&cluster)?
        );
        self.files.insert(format!("live/{name}.js"), script);
        self.hunts.insert(name.to_owned(), cluster.hunts.len());
        Ok(())
    }
}

/// The first module has the reference and each mistake that changes only function bodies. Any other mistake gets its own.
fn cluster(course: &Course, exercise: &Exercise) -> Result<Cluster, Box<dyn Error>> {
    let reference = exercise.reference()?;
    let (mut cluster, mut folded, mut apart) = (Cluster::default(), Vec::new(), Vec::new());
    for (story, mutant) in patches::mutant_names(exercise) {
        let fit = patches::fit_mutant(exercise, &mutant, &reference)?;
        let place = if fit.is_body_only() {
            folded.push(fit);
            (0, u32::try_from(folded.len())?)
        } else {
            apart.push(mutant::splice(&reference.without_tests(), &fit));
            (apart.len(), 0)
        };
        let path = exercise.folder.join(FOLDER).join(format!("{story}.story"));
        cluster.stories.push((story.clone(), super::read(&path)?));
        cluster.mistakes.insert(story, place);
    }
    let numbered = Vec::from_iter((1..).zip(&folded));
    let first =
        with_selector(|selector| mutant::fold(&reference.without_tests(), &numbered, selector));
    let workspace = Workspace::open(exercise, &course.work_folder())?;
    for sources in [first].iter().chain(&apart) {
        // Compressed here, so that the download is small from any host, and in a script, which also loads from a folder.
        let mut packed = GzEncoder::new(Vec::new(), Compression::default());
        packed.write_all(&workspace.compile_for_browser(sources)?)?;
        cluster
            .modules
            .push(BASE64_STANDARD.encode(packed.finish()?));
    }
    Ok(cluster)
}

/// A browser refuses modules in a page that is opened from a folder, so they become one plain script with one scope.
fn page(folder: &Path) -> Result<Files, Box<dyn Error>> {
    let mut script = "(() => {\n\"use strict\";\n".to_owned();
    for module in MODULES {
        let text = super::read(&folder.join(format!("{module}.js")))?;
        for line in text.lines().filter(|line| !line.starts_with("import ")) {
            script = script + line.strip_prefix("export ").unwrap_or(line) + "\n";
        }
    }
    let mut style = String::new();
    for sheet in ["page.css", "picture.css", "playground.css"] {
        style += &super::read(&folder.join(sheet))?;
    }
    Ok(Files::from([
        ("live/page.js".to_owned(), script + "})();\n"),
        ("live/page.css".to_owned(), style),
    ]))
}
