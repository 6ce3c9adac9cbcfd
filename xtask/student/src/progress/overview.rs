//! Formats the student's progress as a table or as JSON.

use std::collections::BTreeMap;

use formats::catalogue::Exercise;
use serde::Serialize;

use crate::route;
use crate::state::{Grade, Score, State};
use crate::terminal::{BOLD, wrap};
use crate::workspace::Workspace;

/// The output of `progress --json`. Scripts rely on it, so fields may be added but never changed.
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
    public: Option<Score>,
    graded: Option<Grade>,
    quiz: Option<Score>,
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
        let progress = state.progress(&exercise.spec.package);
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
            hints: progress.hint_counts(),
            xp: exercise.spec.xp,
        }
    }

    fn marked_name(&self) -> String {
        let mark = if self.elective { "*" } else { "" };
        format!("{}{mark}", self.exercise)
    }
}

impl<'a> Overview<'a> {
    pub fn new(workspace: &'a Workspace, state: &'a State) -> Self {
        let rows: Vec<Row<'_>> = workspace
            .exercises()
            .iter()
            .map(|exercise| Row::new(workspace, exercise, state))
            .collect();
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

    pub fn table(&self, workspace: &Workspace, state: &State) -> String {
        let has_parts = self.exercises.iter().any(|row| row.part.is_some());
        let indent = if has_parts { "  " } else { "" };
        let mut text = String::new();
        for rows in self.exercises.chunk_by(|one, next| one.part == next.part) {
            if has_parts {
                let part = rows[0].part.unwrap_or("Further exercises");
                text += &format!("{BOLD}{part}{BOLD:#}\n");
            }
            // Neighbouring exercises that the student has not begun share a line.
            for group in
                rows.chunk_by(|one, next| self.is_untouched(one) && self.is_untouched(next))
            {
                if self.is_untouched(&group[0]) {
                    let names: Vec<String> = group.iter().map(Row::marked_name).collect();
                    text += &wrap(&names.join(", "), indent);
                } else {
                    text += &format!("{indent}{}\n", self.line(workspace, &group[0]).trim_end());
                }
            }
        }
        if self
            .exercises
            .iter()
            .any(|row| row.elective && self.is_untouched(row))
        {
            text += "(* elective)\n";
        }
        let route = route::overview(workspace, state);
        if !route.is_empty() {
            text += &format!("\n{route}");
        }

        let next = match self.next.and_then(|name| workspace.find_exercise(name)) {
            Some(next) => format!(
                "Next: {}, about {}: cargo xtask next",
                next.spec.package,
                workspace.working_time(next)
            ),
            None if workspace.absent_exercises().next().is_some() => {
                "To add another exercise: cargo xtask next".to_owned()
            }
            None => "No exercise is left to begin.".to_owned(),
        };
        let mut total = done_summary(workspace, state);
        if self.exercises.iter().any(|row| row.graded.is_some()) {
            total += &format!(", and {} of {} XP earned", self.xp_earned, self.xp_possible);
        }
        text + &wrap(&format!("\n{total}.\n{next}"), "")
    }

    fn is_untouched(&self, row: &Row<'_>) -> bool {
        let has_result = row.public.is_some() || row.graded.is_some() || row.quiz.is_some();
        !has_result && ![self.last, self.next].contains(&Some(row.exercise))
    }

    fn line(&self, workspace: &Workspace, row: &Row<'_>) -> String {
        let names = self.exercises.iter().map(|row| row.exercise.len());
        let width = names.max().unwrap_or(0);
        let score = |score: Option<Score>| match score {
            Some(Score { passed, total }) => format!("{passed}/{total}"),
            None => "-".to_owned(),
        };
        let remark = match row.status {
            Status::Done => "done",
            Status::NotPassed => "not passed",
            Status::Ready => &format!("ready to {}", workspace.finishing_command()),
            Status::TestsChanged => "tests have changed: check again",
            Status::StoryFails => "a simulated run fails",
            Status::Open if self.last == Some(row.exercise) => "last used",
            Status::Open if row.elective => "elective",
            Status::Open => "",
        };
        let points = row.graded.map(|grade| grade.points.to_string());
        format!(
            "{:width$}   public {:5}   graded {:5}   quiz {:5}   {remark}",
            row.exercise,
            score(row.public),
            points.as_deref().unwrap_or("-"),
            score(row.quiz),
        )
    }
}

/// Says how many exercises of the plan are done, and once all are, how many of the core. In a
/// workspace without a core, all exercises count.
pub fn done_summary(workspace: &Workspace, state: &State) -> String {
    let count_done = |exercises: &[&Exercise]| {
        let done = exercises.iter().filter(|it| workspace.is_done(it, state));
        done.count()
    };
    let planned = workspace.planned_exercises();
    let (electives, core): (Vec<_>, Vec<_>) = workspace
        .exercises()
        .iter()
        .partition(|exercise| workspace.is_elective(exercise));
    let (counted, absent, noun) = if count_done(&planned) < planned.len() {
        (planned, 0, "planned exercises")
    } else if core.is_empty() {
        (electives, 0, "exercises")
    } else {
        (core, workspace.absent_core().count(), "core exercises")
    };
    let total = counted.len() + absent;
    format!("{} of {total} {noun} done", count_done(&counted))
}
