//! Builds the live figures: each simulation in WebAssembly, with the mistakes of its stories, and
//! the script that draws it.

use std::collections::BTreeMap;
use std::error::Error;
use std::io::Write;
use std::path::Path;

use base64::prelude::{BASE64_STANDARD, Engine};
use builds::hunt;
use builds::simulation::browser::{MissingTarget, runs_in_browser};
use builds::simulation::{Workspace, patches, with_selector};
use course::{Course, Exercise};
use flate2::Compression;
use flate2::write::GzEncoder;
use mutation::mutant;
use serde::Serialize;
use source::Files;
use spacetime::story::{FOLDER, Finding, Frame, Recording, main_finding};
use texts::handout::{Handout, anchors};

use super::unit::Unit;

/// The modules in the folder `page` of the package `stories`, each after those that it imports.
const MODULES: &[&str] = &[
    "dom",
    "link",
    "picture-sketch",
    "picture-meaning",
    "picture-words",
    "picture-layout",
    "picture-highlights",
    "picture-cluster",
    "picture-tables",
    "picture-scales",
    "picture",
    "picture-board",
    "states",
    "moves",
    "timeline",
    "narration",
    "stops",
    "player",
    "hunt",
    "playback",
    "playground-parts",
    "playground-search",
    "playground-story",
    "found",
    "playground",
    "gallery",
    "slide-story",
    "slide-playground",
    "worker",
    "wasm",
    "book",
];

/// The figures of a book that run in the browser. By default there are none, and every story is a
/// series of drawings.
#[derive(Debug, Default)]
pub struct Live {
    /// The scripts and style sheets, keyed by their path in the built book.
    pub(super) files: Files,
    /// For each exercise whose stories run, the number of its hunts in the book.
    pub(super) hunts: BTreeMap<String, usize>,
}

/// Why a book's figures cannot run.
#[derive(Debug, thiserror::Error)]
pub enum LiveError {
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
    /// For each story, the index in `modules` and the number of its mutant in that module.
    mistakes: BTreeMap<String, (usize, u32)>,
    hunts: Vec<String>,
    modules: Vec<String>,
    rules: Vec<Rule>,
    /// The reading for each story, keyed by the story's name.
    readings: BTreeMap<String, Reading>,
}

/// A switch of the playground, which turns off the rule of a story.
#[derive(Serialize)]
struct Rule {
    story: String,
    label: String,
    /// The story's own nodes, among which the rule is known to matter.
    #[serde(skip_serializing_if = "Option::is_none")]
    nodes: Option<String>,
    /// The guarantee that breaks in the story. The playground's search looks only for this one.
    #[serde(skip_serializing_if = "Option::is_none")]
    guarantee: Option<String>,
}

/// Where the book explains the rule of a story.
#[derive(Serialize)]
struct Reading {
    /// The address and the heading of the lesson's section.
    lesson: Option<(String, String)>,
    /// The address of the story.
    story: String,
}

impl Cluster {
    /// Adds a switch and a reading for each recorded story.
    fn add_rules(&mut self, unit: &Unit) {
        for Recording {
            narration,
            with_rule,
            without_rule,
            ..
        } in &unit.stories
        {
            let exercise = unit.name();
            let story = &narration.name;
            let names = |frame: &Frame| {
                let names: Vec<_> = frame.nodes.iter().map(|node| node.name.as_str()).collect();
                names.join(" ")
            };
            self.rules.push(Rule {
                story: story.clone(),
                label: narration.rule.clone(),
                nodes: with_rule.first().map(names),
                guarantee: main_finding(without_rule)
                    .and_then(Finding::guarantee)
                    .map(str::to_owned),
            });
            let section = unit
                .lesson
                .as_ref()
                .and_then(|lesson| lesson_section(lesson, exercise, story));
            let reading = Reading {
                lesson: section
                    .map(|(anchor, heading)| (format!("{exercise}-lesson.html#{anchor}"), heading)),
                story: format!("{exercise}-stories.html#{story}"),
            };
            self.readings.insert(story.clone(), reading);
        }
    }
}

/// Returns the anchor and the heading of the section that shows a story, or else of the first
/// section that names it.
pub(super) fn lesson_section(
    lesson: &str,
    exercise: &str,
    story: &str,
) -> Option<(String, String)> {
    let mentions = [
        format!("<!-- story: {story} -->"),
        format!("why {exercise} {story}"),
        format!("`{story}`"),
    ];
    let place = mentions.iter().find_map(|mention| lesson.find(mention))?;
    let line = lesson[..place].lines().count();
    let lesson = Handout::from_markdown(lesson.to_owned(), Path::new("LESSON.md"));
    let sections =
        anchors(&lesson).filter(|(heading, _)| heading.level == 2 && heading.line <= line);
    let (heading, anchor) = sections.last()?;
    Some((anchor, heading.text.clone()))
}

impl Live {
    /// Compiles every exercise whose stories can run in a browser. `begins` is called with the name
    /// of each.
    ///
    /// Fails if Rust's WebAssembly target is not installed, or an exercise cannot be built.
    pub fn build(
        course: &Course,
        has_hunts: bool,
        begins: &dyn Fn(&str),
    ) -> Result<Self, LiveError> {
        let mut live = Self::default();
        for name in course.written() {
            live.add(course, name, has_hunts, begins).map_err(|error| {
                if error.is::<MissingTarget>() {
                    LiveError::MissingTarget
                } else {
                    LiveError::Build(name.to_owned(), error.to_string())
                }
            })?;
        }
        Ok(live)
    }

    /// Returns how many exercises [`Self::build`] will compile.
    pub fn exercise_count(course: &Course) -> usize {
        course
            .written()
            .into_iter()
            .filter_map(|name| course.exercise(name).ok())
            .filter(|exercise| runs_in_browser(exercise).unwrap_or(false))
            .count()
    }

    fn add(
        &mut self,
        course: &Course,
        name: &str,
        has_hunts: bool,
        begins: &dyn Fn(&str),
    ) -> Result<(), Box<dyn Error>> {
        let exercise = course.exercise(name)?;
        if !runs_in_browser(&exercise)? {
            return Ok(());
        }
        begins(name);
        let mut cluster = compile_cluster(course, &exercise)?;
        cluster.add_rules(&Unit::load(course.exercise(name)?)?);
        if has_hunts {
            cluster.hunts = hunt::load(&exercise)?
                .into_iter()
                .map(|hunt| hunt.story)
                .collect();
        }
        if self.files.is_empty() {
            let package = course
                .find_package(FOLDER)?
                .ok_or("the course has no package `stories`")?;
            self.files = bundle_page(&package.join("page"))?;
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

/// Compiles an exercise's modules. The first has the reference and every mistake that changes only
/// function bodies. Each other mistake gets a module of its own.
fn compile_cluster(course: &Course, exercise: &Exercise) -> Result<Cluster, Box<dyn Error>> {
    let reference = exercise.reference()?;
    let mut cluster = Cluster::default();
    let mut folded = Vec::new();
    let mut separate = Vec::new();
    for (story, mutant) in patches::mutant_names(exercise)? {
        let fit = patches::fit_mutant(exercise, &mutant, &reference)?;
        let place = if fit.is_body_only() {
            folded.push(fit);
            (0, u32::try_from(folded.len())?)
        } else {
            separate.push(mutant::splice(&reference.without_tests(), &fit));
            (separate.len(), 0)
        };
        let path = exercise.folder.join(FOLDER).join(format!("{story}.story"));
        cluster.stories.push((story.clone(), super::read(&path)?));
        cluster.mistakes.insert(story, place);
    }

    let numbered: Vec<_> = (1..).zip(&folded).collect();
    let first =
        with_selector(|selector| mutant::fold(&reference.without_tests(), &numbered, selector));
    let workspace = Workspace::open(exercise, &course.work_folder())?;
    for sources in [first].iter().chain(&separate) {
        // Compressing the module here keeps the download small on any host. It is embedded in a
        // script so that the book also works when opened from a folder.
        let mut packed = GzEncoder::new(Vec::new(), Compression::default());
        packed.write_all(&workspace.compile_for_browser(sources)?)?;
        cluster
            .modules
            .push(BASE64_STANDARD.encode(packed.finish()?));
    }
    Ok(cluster)
}

/// Whether a line belongs in the bundled script. Imports and comment lines are dropped, since
/// comments would make up a quarter of the download.
fn is_needed(line: &&str) -> bool {
    let text = line.trim_start();
    let comment_end = text.split_once("*/").map_or("", |(_, rest)| rest);
    let is_in_comment = ["/**", "* ", "*/"]
        .iter()
        .any(|start| text.starts_with(start));
    !(line.starts_with("import ")
        || text.starts_with("//")
        || text == "*"
        || is_in_comment && comment_end.is_empty())
}

/// Bundles the page's modules into one plain script with a single scope, because browsers refuse to
/// load modules in a page that is opened from a folder.
fn bundle_page(folder: &Path) -> Result<Files, Box<dyn Error>> {
    let mut script = "(() => {\n\"use strict\";\n".to_owned();
    for module in MODULES {
        let text = super::read(&folder.join(format!("{module}.js")))?;
        for line in text.lines().filter(is_needed) {
            script = script + line.trim_prefix("export ").trim_start() + "\n";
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_script_keeps_code_and_drops_comments() {
        let code = ["/** @type {A} */ (a).b();", "a(); // b", "*items() {"];
        let others = [
            "import a;",
            "  // a",
            "/** a */",
            "/**",
            " * a",
            " *",
            " */",
        ];
        let kept = others.into_iter().chain(code).filter(is_needed);
        assert_eq!(kept.collect::<Vec<_>>(), code);
    }

    #[test]
    fn a_story_has_a_switch_and_a_section_of_its_lesson() {
        let course = test_support::fixtures::real_course();
        let mut cluster = Cluster::default();
        for name in ["raft-core", "byzantine-fault-tolerance"] {
            cluster.add_rules(&Unit::load(course.exercise(name).unwrap()).unwrap());
        }
        let (address, _) = cluster.readings["log-behind"].lesson.as_ref().unwrap();
        assert_eq!(address, "raft-core-lesson.html#6-who-is-fit-to-lead");
        let rule = cluster.rules.iter().find(|it| it.story == "three-of-five");
        assert_eq!(rule.unwrap().nodes.as_deref(), Some("0 1 2 3 4"));
    }
}
