//! Loads the texts and the recorded stories of one exercise.

use std::collections::BTreeMap;

use course::{Course, Exercise, Version};
use formats::catalogue::section_number;
use serde_json::{Value, json};
use spacetime::story::{FOLDER, Finding, RECORDED, Recording, main_finding};
use texts::handout::Handout;
use texts::lesson;

use super::{BookError, file_error, read, read_json};

pub(super) struct Unit {
    pub(super) exercise: Exercise,
    /// What titles and the sidebar call the exercise, such as "Paxos".
    pub(super) topic: String,
    pub(super) lesson: Option<String>,
    pub(super) handout: String,
    /// The recorded stories, in the order of the handout's sections.
    pub(super) stories: Vec<Recording>,
    /// The number of hunts in the book, or `None` if the exercise has no live figures.
    pub(super) live_hunts: Option<usize>,
    /// The syllabus version, if the exercise has one.
    pub(super) syllabus: Option<Box<Unit>>,
    /// The version that the reader's workspace uses, if the book is built for one.
    pub(super) chosen_version: Option<Version>,
    /// The anchor of each section of the handout, by its number.
    anchors: BTreeMap<String, String>,
}

impl Unit {
    /// Loads the full version of an exercise together with its syllabus version, whichever of them
    /// the `course` has chosen.
    pub(super) fn load_versions(course: &Course, name: &str) -> Result<Self, BookError> {
        let full = course.clone().without_versions();
        let mut unit = Self::load(full.exercise(name)?)?;
        if full.version_of(name).is_some() {
            let syllabus = full.with_syllabus(&[name.to_owned()])?;
            unit.syllabus = Some(Box::new(Self::load(syllabus.exercise(name)?)?));
            unit.chosen_version = course.chosen_version(name);
        }
        Ok(unit)
    }

    pub(super) fn load(exercise: Exercise) -> Result<Self, BookError> {
        let path = exercise.handout_path();
        let handout = Handout::from_markdown(read(&path)?, &path);
        let anchors: Vec<_> = texts::handout::anchors(&handout)
            .map(|(heading, anchor)| (section_number(&heading.text).to_owned(), anchor))
            .collect();

        let mut stories: Vec<Recording> = Vec::new();
        let recorded = exercise.folder.join(FOLDER).join(RECORDED);
        if recorded.exists() {
            for entry in std::fs::read_dir(&recorded).map_err(file_error(&recorded))? {
                let path = entry.map_err(file_error(&recorded))?.path();
                if path.extension().is_some_and(|end| end == "json") {
                    stories.push(read_json(&path)?);
                }
            }
        }
        stories.sort_by_cached_key(|Recording { narration, .. }| {
            let section = narration.sections.first();
            let place = anchors.iter().position(|(it, _)| Some(it) == section);
            (place, narration.name.clone())
        });

        let title = &exercise.spec.title;
        Ok(Self {
            topic: title.split(": ").next().unwrap_or(title).to_owned(),
            lesson: lesson::path_of(&exercise).map(|it| read(&it)).transpose()?,
            handout: handout.text,
            stories,
            live_hunts: None,
            syllabus: None,
            chosen_version: None,
            anchors: anchors.into_iter().collect(),
            exercise,
        })
    }

    pub(super) fn name(&self) -> &str {
        &self.exercise.name
    }

    pub(super) fn handout_page(&self) -> String {
        match self.exercise.version() {
            Version::Full => format!("{}.md", self.name()),
            Version::Syllabus => format!("{}-syllabus.md", self.name()),
        }
    }

    /// Returns the page on which a reader begins the exercise.
    pub(super) fn first_page(&self) -> String {
        match (&self.syllabus, self.chosen_version) {
            (Some(syllabus), Some(Version::Syllabus)) => syllabus.handout_page(),
            _ => self.lesson_page(),
        }
    }

    /// Returns the lesson's page, or the handout's if there is no lesson.
    pub(super) fn lesson_page(&self) -> String {
        match self.lesson {
            Some(_) => format!("{}-lesson.md", self.name()),
            None => self.handout_page(),
        }
    }

    pub(super) fn stories_page(&self) -> String {
        format!("{}-stories.md", self.name())
    }

    /// Turns a section's number or heading into a link, provided that the handout has that section.
    pub(super) fn section_link(&self, section: &str) -> String {
        match self.anchors.get(section_number(section)) {
            Some(anchor) => format!("[{section}]({}#{anchor})", self.handout_page()),
            None => section.to_owned(),
        }
    }

    /// Returns the links that a hunt offers, as the type `Handout` of `page/types.js`. Each
    /// guarantee is mapped to the sections whose rules protect it.
    pub(super) fn handout_links(&self) -> Value {
        let page = format!("{}.html", self.name());
        let mut sections = BTreeMap::new();
        let mut guarantees: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
        for story in &self.stories {
            for section in &story.narration.sections {
                if let Some(anchor) = self.anchors.get(section_number(section)) {
                    sections.insert(section, format!("{page}#{anchor}"));
                }
            }
            if let Some(guarantee) = main_finding(&story.without_rule).and_then(Finding::guarantee)
            {
                let protecting = guarantees.entry(guarantee).or_default();
                protecting.extend(story.narration.sections.first().map(String::as_str));
                protecting.dedup();
            }
        }
        json!({ "page": page, "sections": sections, "guarantees": guarantees })
    }
}
