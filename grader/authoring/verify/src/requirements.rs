//! The house style, which applies only to the exercises that `spec/course.json` lists as `complete`.

mod cycles;
mod hints;

use std::path::Path;

use builds::report::{Check, ExerciseReport};
use course::{Course, Exercise, SIMULATION};
use generate::generated::relative_path;
use mutation::mutant::{self, Cost, DiesBy, SURVIVORS_FILE};
use texts::handout::{self, Handout};
use texts::lesson;

use super::features;
use super::static_checks::in_page;

/// Names a mutant for each campaign, on which CI shows that the campaign can fail.
const CAMPAIGN_MUTANTS: &str = ".ci/campaigns.txt";

pub(super) fn check(course: &Course, name: &str, report: &mut ExerciseReport) {
    if !course.outline().is_complete(name) {
        return;
    }
    // Opening the exercise reports a faulty spec.
    let Ok(exercise) = &course.exercise(name) else {
        return;
    };
    check_handout(course, exercise, report);
    check_mutants(exercise, report);
    check_lesson(course, exercise, report);
    check_steps(course, exercise, report);
    check_campaign(course, name, report);
    hints::check(course, exercise, report);

    for folder in [
        "hidden",
        "public",
        SIMULATION,
        "syllabus/hidden",
        "syllabus/public",
    ] {
        for cycle in cycles::in_folder(&exercise.folder.join(folder)) {
            report.breach(Check::Modules, folder, cycle.to_string());
        }
    }

    let files = exercise.public_files().unwrap_or_default();
    let is_unlimited = |line: &str| line == "#[test]" || line.starts_with("#[tokio::test");
    for (path, text) in &files {
        if text.lines().any(is_unlimited) {
            let message = "has a test without a time limit; declare it with `#[test_kit::test]`";
            report.breach(Check::PublicTests, &format!("public/{path}"), message);
        }
    }

    let place = course.outline().placement(name);
    if place.is_some_and(|place| place.core) && is_default_member(course, name) == Some(false) {
        let message = format!(
            "plain `cargo test` must cover the core; add \"crates/{name}\" to `default-members`"
        );
        report.breach(Check::Agreement, "Cargo.toml", message);
    }
}

fn check_handout(course: &Course, exercise: &Exercise, report: &mut ExerciseReport) {
    let spec = &exercise.spec;
    let spec_file = relative_path(course, &exercise.spec_path());
    if spec.quiz.is_empty() {
        let message = "has no `quiz`; ask at least one question";
        report.breach(Check::Handout, &spec_file, message);
    }
    let mut found = in_page(Check::Handout, &spec_file, lesson::quiz::check(&spec.quiz));

    // The static checks report a handout that cannot be read.
    if let Ok(text) = Handout::read(&exercise.handout_path()) {
        let file = relative_path(course, &text.path);
        found.extend(in_page(
            Check::Handout,
            &file,
            handout::check_house_style(&text, spec),
        ));
        found.extend(in_page(
            Check::Length,
            &file,
            handout::check_line_length(&text),
        ));
    }
    report.breaches.extend(found);
}

fn check_mutants(exercise: &Exercise, report: &mut ExerciseReport) {
    if !exercise.folder.join(SURVIVORS_FILE).exists() {
        let message = "is missing; create it, even if no generated mutant survives";
        report.breach(Check::Generated, SURVIVORS_FILE, message);
    }
    for mutant in mutant::load_folder(&exercise.folder.join("mutants")).0 {
        let file = format!("mutants/{}.patch", mutant.name);
        if mutant.costs.is_none() {
            let message = "has no line `Costs:`; `--thorough --update` measures it";
            report.breach(Check::Costs, &file, message);
        } else if mutant.costs == Some(Cost::Fails) && mutant.breaks().is_none() {
            let message = "fails the exercise, so it must quote an essential rule in `Breaks:`";
            report.breach(Check::EssentialRules, &file, message);
        } else if mutant.costs != Some(Cost::Fails)
            && mutant.dies_by == DiesBy::Timeout
            && mutant.why_it_passes.is_none()
        {
            let message = "makes a test time out, but passes the exercise. If it never finishes, \
                           make it break an essential rule. If it is only slow, explain that in a \
                           line `Why it passes: …`";
            report.breach(Check::Costs, &file, message);
        }
    }
}

fn check_lesson(course: &Course, exercise: &Exercise, report: &mut ExerciseReport) {
    let Some(path) = lesson::path_of(exercise) else {
        let message = "is missing; write it as docs/reference/lessons.md describes, or remove the \
                       exercise from `complete` in spec/course.json";
        return report.breach(Check::Handout, lesson::FILE, message);
    };
    let problems = book::problems_of(course, exercise)
        .unwrap_or_else(|error| vec![format!("cannot be added to the book: {error}")]);
    for problem in problems {
        report.breach(Check::Book, lesson::FILE, problem);
    }

    let mut breach = |message: &str| report.breach(Check::Handout, lesson::FILE, message);
    let text = formats::text::read(&path).unwrap_or_default();
    if let Some(place) = course.outline().placement(&exercise.name)
        && let Some(hours) = place.hours
        && let Some(problem) = lesson::minutes::mismatch(&text, hours)
    {
        breach(&problem);
    }
    let scope = exam_questions::Scope::of_exercise(course.outline(), &exercise.name);
    let questions = exam_questions::open::read(&text);
    let has_stories = exercise.folder.join(spacetime::story::FOLDER).is_dir();
    if has_stories && !questions.iter().any(|question| scope.allows(question)) {
        breach(
            "has no question for exams; under `To think about`, add one that needs only this \
             exercise and its prerequisites",
        );
    }
}

fn check_steps(course: &Course, exercise: &Exercise, report: &mut ExerciseReport) {
    // The check of the features reports a file that cannot be read.
    let has_no_steps = exercise.features().is_ok_and(|it| it.steps.is_empty());
    if has_no_steps && !course.outline().open_design.contains(&exercise.name) {
        let message = "has no `steps`; list them as docs/reference/exercises.md describes. If \
                       students choose the design, list the exercise under `open_design` in \
                       spec/course.json";
        report.breach(Check::Steps, features::FILE, message);
    }
}

fn check_campaign(course: &Course, name: &str, report: &mut ExerciseReport) {
    let exists = |file: &str| course.folder_of(name).join(file).is_file();
    if !exists("tests/campaign.rs") && !exists("tests/campaign/main.rs") {
        let exempt = &course.outline().without_campaign;
        if !exempt.iter().any(|other| other == name) {
            let message = "is missing; write it as docs/reference/campaigns.md describes. If no \
                           fault applies to the exercise, list it under `without_campaign` in \
                           spec/course.json";
            report.breach(Check::Agreement, "tests/campaign.rs", message);
        }
    } else if let Ok(list) = formats::text::read(&course.root().join(CAMPAIGN_MUTANTS)) {
        let mut mutants = list.lines().filter_map(|line| line.strip_prefix(name));
        if !mutants.any(|mutant| exists(&format!("mutants/{}.patch", mutant.trim()))) {
            let message =
                format!("needs the line `{name} MUTANT`, with a mutant that the campaign rejects");
            report.breach(Check::Agreement, CAMPAIGN_MUTANTS, message);
        }
    }
}

/// Returns `None` if the workspace lists no default members.
fn is_default_member(course: &Course, name: &str) -> Option<bool> {
    let text = formats::text::read(&course.root().join("Cargo.toml")).ok()?;
    let manifest: toml_edit::DocumentMut = text.parse().ok()?;
    let members = manifest.get("workspace")?.get("default-members")?;
    let mut paths = members.as_array()?.iter().filter_map(|it| it.as_str());
    Some(paths.any(|path| Path::new(path).ends_with(name)))
}
