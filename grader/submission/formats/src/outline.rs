//! The structure of a course: its parts, the order of its exercises and chapters, and the plans
//! that lead through it.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::spec::{Question, Spec};

/// The name of the plan that consists of the core exercises.
pub(crate) const CORE: &str = "core";

/// The order of the course, as given in `spec/course.json`. Parts, chapters and plans are optional.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outline {
    /// The parts, in course order.
    pub parts: Vec<Part>,
    /// The week-by-week plans. The plan `core` is not listed here.
    pub plans: Vec<Plan>,
    /// The plans without a calendar, which lead a learner to one goal.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub routes: Vec<Route>,
    /// The exercises, in course order.
    pub exercises: Vec<Placement>,
    /// The chapters. Several chapters at the same position are read in this order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub chapters: Vec<Chapter>,
    /// The exercises of which `verify` also requires a lesson, a campaign and measured mutants.
    /// They are listed apart, so that an exercise which a user has added is not among them.
    #[serde(skip)]
    pub complete: Vec<String>,
    /// The complete exercises to which no fault applies.
    #[serde(skip)]
    pub without_campaign: Vec<String>,
    /// The complete exercises in which students choose the design, so that the reference cannot
    /// show what their code earns after each step of the lesson.
    #[serde(skip)]
    pub open_design: Vec<String>,
}

/// A page of theory that belongs to no exercise. Either `before` or `after` gives its position in
/// the course.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Chapter {
    /// The chapter's file name, without `.md`.
    pub name: String,
    /// The package of the exercise that this chapter prepares for.
    pub before: Option<String>,
    /// The package of the exercise that this chapter follows.
    pub after: Option<String>,
}

/// The quiz questions of each chapter that has any, by the chapter's name.
pub type Quizzes = BTreeMap<String, Vec<Question>>;

impl Chapter {
    /// The folder of the chapters, in the course and in the students' workspace.
    pub const FOLDER: &str = "docs/book";
    /// The path of the [`Quizzes`] in the students' workspace.
    pub const QUIZZES_PATH: &str = "tools/quizzes.json";

    /// Returns the chapter's path, which is the same in the course and in a student's workspace.
    pub fn path(&self) -> String {
        format!("{}/{}.md", Self::FOLDER, self.name)
    }
}

/// An exercise or a chapter in the course's order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Step<'a> {
    /// An exercise to solve.
    Exercise(&'a Placement),
    /// A chapter to read.
    Chapter(&'a Chapter),
}

/// Consecutive exercises on one topic.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Part {
    /// The title without a number, such as `Consensus`.
    pub title: String,
    /// One sentence about what a student builds in this part.
    pub summary: String,
}

/// An exercise's place in the course.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Placement {
    /// The exercise's ID, such as `EX00`. IDs do not follow the course order.
    pub id: String,
    /// The exercise's package name, which is also the name of its folder.
    #[serde(rename = "crate")]
    pub package: String,
    /// The exercise's title.
    pub title: String,
    /// The title of the part that the exercise belongs to.
    pub part: Option<String>,
    /// Whether this is a core exercise. The other exercises in a part are electives.
    #[serde(default)]
    pub core: bool,
    /// Whether an elective's public tests and stories must reject every mutant that gets a failing
    /// grade, as those of a core exercise must.
    #[serde(default, skip_serializing)]
    pub strict: bool,
    /// The estimated working time. If it is missing, the duration in the exercise's spec is used.
    pub hours: Option<Hours>,
    /// The packages of the exercises to do first.
    #[serde(default)]
    pub prerequisites: Vec<String>,
    /// The subjects that the exercise teaches, such as `Paxos`. An exam asks about a subject only
    /// after its exercise has been taught.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub subjects: Vec<String>,
}

/// The lower and upper estimate of a working time. It is displayed as `3 to 6 hours`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hours(pub u16, pub u16);

impl fmt::Display for Hours {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} to {} hours", self.0, self.1)
    }
}

impl std::iter::Sum for Hours {
    fn sum<I: Iterator<Item = Self>>(hours: I) -> Self {
        hours.fold(Self::default(), |sum, next| {
            Self(sum.0.saturating_add(next.0), sum.1.saturating_add(next.1))
        })
    }
}

/// A week-by-week plan for a term.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Plan {
    /// The name to pass to `export --plan`, such as `6-weeks`.
    pub name: String,
    /// The weeks in order. A long exercise appears in several weeks.
    pub weeks: Vec<Week>,
}

/// One week of a [`Plan`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Week {
    /// What the lecture covers.
    pub topic: String,
    /// The packages that students work on.
    pub exercises: Vec<String>,
    /// The names of the chapters that students read.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub chapters: Vec<String>,
    /// The lecture's deck in `docs/lectures`, without `.md`. Workspaces have no decks, so their
    /// outline leaves it out.
    #[serde(default, skip_serializing)]
    pub slides: Option<String>,
}

/// A plan that leads a learner to one goal, and says what they have at each stop.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Route {
    /// The name to pass to `start --plan`, such as `raft`.
    pub name: String,
    /// The stops in order. The route consists of their exercises.
    pub stops: Vec<Stop>,
}

/// A point on a [`Route`] at which the learner has something to try out.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Stop {
    /// The exercise's package name.
    pub exercise: String,
    /// The number of the lesson's step that ends at this stop.
    pub step: usize,
    /// What the learner has by then, worded to follow "You have".
    pub result: String,
    /// The command that shows the result.
    pub command: String,
}

/// The estimated working time of an exercise, with its unit.
pub fn working_time(spec: &Spec, placement: Option<&Placement>) -> String {
    match placement.and_then(|placement| placement.hours) {
        Some(hours) => hours.to_string(),
        None => format!("{} min", spec.duration_minutes),
    }
}

impl Placement {
    /// Whether the exercise belongs to a part but is not a core exercise.
    pub fn is_elective(&self) -> bool {
        self.part.is_some() && !self.core
    }
}

impl Outline {
    /// The outline's path in a student's workspace. A learner's outline has the whole course, and a
    /// class's only the exported exercises.
    pub const PATH: &str = "tools/outline.json";

    /// Looks up an exercise by its package name.
    pub fn placement(&self, package: &str) -> Option<&Placement> {
        self.exercises
            .iter()
            .find(|exercise| exercise.package == package)
    }

    /// Whether the exercise is listed in [`Self::complete`].
    pub fn is_complete(&self, package: &str) -> bool {
        self.complete.iter().any(|name| name == package)
    }

    /// Returns all exercises in course order, grouped by part. Exercises without a part are grouped
    /// under `None`.
    pub fn by_part(&self) -> impl Iterator<Item = (Option<&Part>, &[Placement])> {
        let groups = self.exercises.chunk_by(|a, b| a.part == b.part);
        groups.map(|group| {
            let title = group[0].part.as_ref();
            (
                self.parts.iter().find(|part| Some(&part.title) == title),
                group,
            )
        })
    }

    /// The chapter with this name.
    pub fn chapter(&self, name: &str) -> Option<&Chapter> {
        self.chapters.iter().find(|chapter| chapter.name == name)
    }

    /// The chapters that are read directly before the exercise with this package.
    pub fn chapters_before(&self, package: &str) -> impl Iterator<Item = &Chapter> {
        self.chapters
            .iter()
            .filter(move |chapter| chapter.before.as_deref() == Some(package))
    }

    /// The chapters that are read directly after the exercise with this package.
    pub fn chapters_after(&self, package: &str) -> impl Iterator<Item = &Chapter> {
        self.chapters
            .iter()
            .filter(move |chapter| chapter.after.as_deref() == Some(package))
    }

    /// Returns the `exercises` in order, with each chapter inserted at its position.
    pub fn steps<'a>(&'a self, exercises: &'a [Placement]) -> impl Iterator<Item = Step<'a>> {
        exercises.iter().flat_map(|place| {
            let before = self.chapters_before(&place.package).map(Step::Chapter);
            let after = self.chapters_after(&place.package).map(Step::Chapter);
            before.chain([Step::Exercise(place)]).chain(after)
        })
    }

    /// Lists the plan names that [`Self::exercises_of`] accepts.
    pub fn plan_names(&self) -> Vec<&str> {
        let core = self
            .exercises
            .iter()
            .any(|exercise| exercise.core)
            .then_some(CORE);
        let plans = self.plans.iter().map(|plan| plan.name.as_str());
        let routes = self.routes.iter().map(|route| route.name.as_str());
        plans.chain(routes).chain(core).collect()
    }

    /// Returns the stops of a plan, which has none unless it is a route.
    pub fn stops_of(&self, plan: &str) -> &[Stop] {
        let route = self.routes.iter().find(|route| route.name == plan);
        route.map_or(&[], |route| &route.stops)
    }

    /// Lists the packages of a plan in order, without duplicates. Returns `None` if there is no
    /// such plan.
    pub fn exercises_of(&self, plan: &str) -> Option<Vec<&str>> {
        let mut packages: Vec<&str> = Vec::new();
        if let Some(plan) = self.plans.iter().find(|candidate| candidate.name == plan) {
            let weeks = plan.weeks.iter();
            packages.extend(weeks.flat_map(|week| &week.exercises).map(String::as_str));
        } else if plan == CORE {
            let core = self.exercises.iter().filter(|exercise| exercise.core);
            packages.extend(core.map(|exercise| exercise.package.as_str()));
        } else {
            packages.extend(self.stops_of(plan).iter().map(|stop| &*stop.exercise));
        }
        let mut seen = BTreeSet::new();
        packages.retain(|package| seen.insert(*package));
        (!packages.is_empty()).then_some(packages)
    }
}
