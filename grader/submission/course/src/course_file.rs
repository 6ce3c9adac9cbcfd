//! The format of `spec/course.json`.

use serde::{Deserialize, Serialize};

use formats::outline::{Chapter, Outline, Part, Placement, Plan, Route};

/// The course's title, seed and exercises, from `spec/course.json`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Stored")]
pub struct CourseFile {
    /// The course's title.
    pub title: String,
    /// Every random choice of a graded test derives from this text and the test's name.
    pub seed: String,
    /// All exercises in course order, including those that have no crate yet.
    pub exercises: Vec<Entry>,
}

/// One line of the course's table of contents.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    /// The exercise's number, such as `EX00`.
    pub id: String,
    /// The exercise's package name, which is also the name of its folder.
    #[serde(rename = "crate")]
    pub package: String,
    /// The exercise's title.
    pub title: String,
}

/// The whole file, from which both the [`CourseFile`] and the [`Outline`] are built.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Stored {
    title: String,
    seed: String,
    #[serde(default)]
    complete: Vec<String>,
    #[serde(default)]
    without_campaign: Vec<String>,
    #[serde(default)]
    open_design: Vec<String>,
    #[serde(default)]
    parts: Vec<Part>,
    #[serde(default)]
    chapters: Vec<Chapter>,
    #[serde(default)]
    plans: Vec<Plan>,
    #[serde(default)]
    routes: Vec<Route>,
    exercises: Vec<Placement>,
}

impl Stored {
    pub(super) fn outline(&self) -> Outline {
        let mut outline = Outline::default();
        outline.complete.clone_from(&self.complete);
        outline.without_campaign.clone_from(&self.without_campaign);
        outline.open_design.clone_from(&self.open_design);
        outline.parts.clone_from(&self.parts);
        outline.chapters.clone_from(&self.chapters);
        outline.plans.clone_from(&self.plans);
        outline.routes.clone_from(&self.routes);
        outline.exercises.clone_from(&self.exercises);
        outline
    }
}

impl From<Stored> for CourseFile {
    fn from(stored: Stored) -> Self {
        let entry = |placement: Placement| Entry {
            id: placement.id,
            package: placement.package,
            title: placement.title,
        };
        Self {
            title: stored.title,
            seed: stored.seed,
            exercises: stored.exercises.into_iter().map(entry).collect(),
        }
    }
}
