//! What `progress` shows: as a table, or for scripts as JSON.

use std::collections::BTreeMap;

use rules::catalogue::Exercise;
use serde::Serialize;

use crate::state::{Grade, Share, State};
use crate::terminal::{BOLD, wrap};
use crate::workspace::Workspace;

/// Scripts rely on the fields: add to them, and change none.
#[derive(Serialize)]
pub struct Overview<'a> {
    schema_version: u32,
    exercises: Vec<Row<'a>>,
    last: Option<&'a str>,
    next: Option<&'a str>,
    xp_earned: u32,
    xp_possible: u32,
}

#[derive(Serialize)]
struct Row<'a> {
    id: &'a str,
    exercise: &'a str,
    part: Option<&'a str>,
    elective: bool,
    status: Status,
    public: Option<Share>,
    graded: Option<Grade>,
    quiz: Option<Share>,
    hints: BTreeMap<String, usize>,
    xp: u32,
}

#[derive(Serialize, PartialEq)]
#[serde(rename_all = "snake_case")]
enum Status {
    Done,
    NotPassed,
    Ready,
    TestsChanged,
    StoryFails,
    Open,
}

impl<'a> Row<'a> {
    fn new(workspace: &'a Workspace, exercise: &'a Exercise, state: &State) -> Self {
        let progress = state.of(&exercise.spec.package);
        let status = match progress.graded {
            Some(grade) if grade.passed => Status::Done,
            Some(_) => Status::NotPassed,
            None if workspace.is_ready(exercise, state) => Status::Ready,
            None if workspace.have_tests_changed(exercise, state) => Status::TestsChanged,
            None if progress.story_fails => Status::StoryFails,
            None => Status::Open,
        };
        let placement = workspace.placement(exercise);
        Self {
            id: &exercise.spec.id,
            exercise: &exercise.spec.package,
            part: placement.and_then(|place| place.part.as_deref()),
            elective: workspace.is_elective(exercise),
            status,
            public: progress.public,
            graded: progress.graded,
            quiz: progress.quiz,
            hints: progress.hints,
            xp: exercise.spec.xp,
        }
    }
}

impl<'a> Overview<'a> {
    pub fn new(workspace: &'a Workspace, state: &'a State) -> Self {
        let all = workspace.exercises().iter();
        let rows: Vec<Row<'_>> = all.map(|one| Row::new(workspace, one, state)).collect();
        let passed = rows.iter().filter(|row| row.status == Status::Done);
        Self {
            schema_version: 1,
            last: state.last.as_deref(),
            next: workspace.next(state).map(|next| &*next.spec.package),
            xp_earned: passed.map(|row| row.xp).sum(),
            xp_possible: rows.iter().map(|row| row.xp).sum(),
            exercises: rows,
        }
    }

    pub fn table(&self, workspace: &Workspace) -> String {
        let names = self.exercises.iter().map(|row| row.exercise.len());
        let width = names.max().unwrap_or(0);
        let share = |share: Option<Share>| match share {
            Some(Share { passed, total }) => format!("{passed}/{total}"),
            None => "-".to_owned(),
        };
        let ready = format!("ready to {}", workspace.finishing_command());
        let mut text = String::new();
        let mut part = None;
        for row in &self.exercises {
            if std::mem::replace(&mut part, row.part) != row.part {
                text += &format!("{BOLD}{}{BOLD:#}\n", part.unwrap_or("Further exercises"));
            }
            let remark = match row.status {
                Status::Done => "done",
                Status::NotPassed => "not passed",
                Status::Ready => &ready,
                Status::TestsChanged => "tests have changed: check again",
                Status::StoryFails => "a story fails",
                Status::Open if self.last == Some(row.exercise) => "last used",
                Status::Open if row.elective => "elective",
                Status::Open => "",
            };
            text += if part.is_some() { "  " } else { "" };
            let points = row.graded.map(|grade| grade.points.to_string());
            let line = format!(
                "{:width$}   public {:5}   graded {:5}   quiz {:5}   {remark}",
                row.exercise,
                share(row.public),
                points.as_deref().unwrap_or("-"),
                share(row.quiz),
            );
            text += &format!("{}\n", line.trim_end());
        }
        let next = match self.next.and_then(|name| workspace.named(name)) {
            Some(next) => format!(
                "Next: {}, about {}: cargo xtask next",
                next.spec.package,
                workspace.working_time(next)
            ),
            None => "No exercise is left to begin.".to_owned(),
        };
        let xp = format!("{} of {} XP", self.xp_earned, self.xp_possible);
        text + &wrap(&format!("{xp} from passed exercises.\n{next}"), "")
    }
}
