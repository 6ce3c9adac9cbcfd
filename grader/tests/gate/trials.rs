//! The trials: the tiny course as it is, then one for each planted breach.

use std::sync::{Arc, OnceLock};

use grader::course::{Course, CourseFault};
use grader::generated;
use grader::sandbox::Profile;
use grader::verify::{self, Breach, Options, Report};
use libtest_mimic::Arguments;

use crate::breaches::{
    BREACHES, Change, HALF_WILL_DO, Planted, RELEASED, RELEASED_WITHOUT_MARKER, Told, WAITS_FOR_ALL,
};
use crate::copy::Copy;
use crate::{stories, students, support};

pub fn run() -> ! {
    let sound = Arc::new(OnceLock::new());
    let mut trials = Vec::new();
    let mut add = |name: &str, check: Check| {
        let sound = Arc::clone(&sound);
        trials.push(support::trial(name, move || check(verified_once(&sound))));
    };
    add("a_course_that_keeps_every_law", Box::new(keeps_every_law));
    for planted in BREACHES {
        add(
            planted.name,
            Box::new(|(copy, _)| is_found(planted, &copy.again())),
        );
    }
    for (name, change) in UNTRIED {
        add(
            name,
            Box::new(move |(copy, _)| keeps_no_other_from_being_tried(change, copy)),
        );
    }
    add(
        "a_mutant_of_the_released_form_is_still_tried",
        Box::new(|(copy, _)| tries_the_released_form(copy)),
    );
    add(
        "a_test_that_ends_late_still_kills_a_mutant",
        Box::new(|(copy, _)| kills_late(copy)),
    );
    add(
        "the_result_of_generated_mutants_is_kept",
        Box::new(|(copy, _)| keeps_what_came_of_generated_mutants(copy)),
    );
    add(
        "an_exercise_that_there_is_not",
        Box::new(|(copy, _)| is_asked_back(copy)),
    );
    add(
        "stories_are_checked_in_both_directions",
        Box::new(|(copy, _)| {
            stories::stories_are_checked_in_both_directions(copy, &options(&course_of(copy), 1))
        }),
    );
    for (name, check) in STUDENTS {
        add(
            name,
            Box::new(move |(copy, _)| check(copy, &options(&course_of(copy), 1))),
        );
    }
    // The last ones take longest. They start first, so that short tests fill the end.
    trials.reverse();
    libtest_mimic::run(&Arguments::from_args(), trials).exit()
}

/// It gets the sound course, and what `verify` said of it.
type Check = Box<dyn FnOnce(&(Copy, Report)) -> Result<(), String> + Send>;
type CheckOfTests = fn(&Copy, &Options) -> Result<(), String>;

/// Tests that students have written.
const STUDENTS: [(&str, CheckOfTests); 7] = [
    (
        "what_cargo_test_runs_counts",
        students::what_cargo_test_runs_counts,
    ),
    (
        "what_the_public_tests_find_earns_nothing",
        students::what_the_public_tests_find_earns_nothing,
    ),
    (
        "tests_that_state_no_expectation_earn_nothing",
        students::tests_that_state_no_expectation_earn_nothing,
    ),
    (
        "tests_that_stop_the_compiler_cost_only_their_file",
        students::tests_that_stop_the_compiler_cost_only_their_file,
    ),
    (
        "test_modules_in_the_sources_are_graded",
        students::test_modules_in_the_sources_are_graded,
    ),
    (
        "right_tests_earn_points_and_wrong_ones_none",
        students::right_tests_earn_points_and_wrong_ones_none,
    ),
    (
        "tests_that_cannot_run_are_told_with_their_place",
        students::tests_that_cannot_run_are_told_with_their_place,
    ),
];

/// Mutants that cannot be tried.
const UNTRIED: [(&str, Change); 2] = [
    (
        "a_mutant_that_cannot_be_read_keeps_no_other_from_being_tried",
        (HALF_WILL_DO, "What is wrong:", "Wrong:"),
    ),
    (
        "a_mutant_that_does_not_compile_keeps_no_other_from_being_tried",
        (HALF_WILL_DO, "nodes.div_ceil(2)", "nodes.half()"),
    ),
];

/// Plants `change`, which spoils one mutant, and another mutant that survives.
fn keeps_no_other_from_being_tried(change: Change, copy: &Copy) -> Result<(), String> {
    let copy = copy.again();
    for (path, from, to) in [change, (WAITS_FOR_ALL, "nodes.max(", "1.max(")] {
        copy.change(path, from, to)?;
    }
    let report = verified(&copy, &[], 1).map_err(|fault| fault.to_string())?;
    let breaches = &report.exercises[0].breaches;
    let survives = |breach: &&Breach| breach.message.starts_with("survives");
    if breaches.len() == 2 && breaches.iter().filter(survives).count() == 1 {
        return Ok(());
    }
    Err(verify::render(&report))
}

/// Makes a mutant as slow as a busy machine would: its test fails after its first deadline.
fn kills_late(copy: &Copy) -> Result<(), String> {
    let copy = copy.again();
    let late = "{ std::thread::sleep(std::time::Duration::from_millis(2_500)); nodes }.max(";
    copy.change(WAITS_FOR_ALL, "nodes.max(", late)?;
    let report = verified(&copy, &[], 1).map_err(|fault| fault.to_string())?;
    keeps_every_law(&(copy, report))
}

/// Adds a mutant as version 0.1.0 had them.
fn tries_the_released_form(copy: &Copy) -> Result<(), String> {
    let copy = copy.again();
    let marked = "(nodes) // MUTANT: more than a majority\n";
    let released = RELEASED_WITHOUT_MARKER.replace("(nodes)\n", marked);
    copy.change(RELEASED, "", &released)?;
    let report = verified(&copy, &[], 1).map_err(|fault| fault.to_string())?;
    let counts = &report.exercises[0].counts;
    if report.exit_code() == 0 && (counts.mutants, counts.killed) == (3, 3) {
        return Ok(());
    }
    Err(verify::render(&report))
}

/// Tries the generated mutants and writes the result, which `verify` then accepts.
fn keeps_what_came_of_generated_mutants(copy: &Copy) -> Result<(), String> {
    let copy = copy.again();
    let course = course_of(&copy);
    let results = verify::try_generated(&course, &[], &options(&course, 1))
        .map_err(|fault| fault.to_string())?;
    let [generated] = &results[..] else {
        return Err(format!("{results:?}, expected one exercise"));
    };
    if !generated.is_enough() || generated.viable == 0 {
        return Err(generated.render());
    }
    let written = verify::write_record(&course, generated).map_err(|error| error.to_string())?;
    if written.is_none() {
        return Err("no record was written, expected mutants/generated.json".to_owned());
    }
    let again = verify::try_generated_keeping_survivors(&course, &[], &options(&course, 1))
        .map_err(|fault| fault.to_string())?;
    if again[0].render() != generated.render() {
        return Err(format!(
            "{}expected the same as before:\n{}",
            again[0].render(),
            generated.render()
        ));
    }
    let report = verified(&copy, &[], 1).map_err(|fault| fault.to_string())?;
    keeps_every_law(&(copy, report))
}

/// The tiny course, verified: all copies of it are compiled as it is.
fn verified_once(sound: &OnceLock<(Copy, Report)>) -> &(Copy, Report) {
    sound.get_or_init(|| {
        let copy = Copy::without_generated_files();
        generated::write(&course_of(&copy)).expect("a fresh folder can be written");
        let report = verified(&copy, &[], 2).expect("no name is asked for");
        (copy, report)
    })
}

fn course_of(copy: &Copy) -> Course {
    Course::find(copy.root()).expect("the copy is a course")
}

fn verified(copy: &Copy, names: &[String], repeat: u32) -> Result<Report, CourseFault> {
    let course = course_of(copy);
    verify::verify(&course, names, &options(&course, repeat))
}

fn options(course: &Course, repeat: u32) -> Options {
    Options {
        grading: support::options(Profile::Off, course.seed()),
        repeat,
        variants: usize::MAX,
    }
}

fn keeps_every_law((_, report): &(Copy, Report)) -> Result<(), String> {
    if report.exit_code() == 0 {
        return Ok(());
    }
    Err(verify::render(report))
}

/// Plants a breach in `copy`; whatever `verify` says must be about it alone.
fn is_found(planted: &Planted, copy: &Copy) -> Result<(), String> {
    for (path, from, to) in planted.changes {
        copy.change(path, from, to)?;
    }
    let report = verified(copy, &[], planted.repeat).map_err(|fault| fault.to_string())?;
    let text = verify::render(&report);
    if std::env::var_os("SHOW_BREACHES").is_some() {
        eprintln!("== {}\n{text}", planted.name);
    }
    let exercises = report.exercises.iter();
    let breaches: Vec<&Breach> = exercises
        .clone()
        .flat_map(|exercise| &exercise.breaches)
        .chain(&report.course)
        .collect();
    let faults: Vec<&String> = exercises.filter_map(|it| it.fault.as_ref()).collect();
    let (said, exit_code) = match (&planted.told, &breaches[..], &faults[..]) {
        (Told::Law(law, culprit), [only], [])
            if (only.law.number(), only.culprit.as_str()) == (*law, *culprit) =>
        {
            (&only.message, 1)
        }
        (Told::Ours, [], [fault]) => (*fault, 3),
        _ => {
            return Err(format!(
                "it should be told as {:?} alone:\n{text}",
                planted.told
            ));
        }
    };
    if let Some(missing) = planted.says.iter().find(|part| !said.contains(**part)) {
        return Err(format!("it does not say {missing:?}:\n{text}"));
    }
    if report.exit_code() != exit_code {
        return Err(format!(
            "the exit code is {}, not {exit_code}",
            report.exit_code()
        ));
    }
    Ok(())
}

fn is_asked_back(copy: &Copy) -> Result<(), String> {
    match verified(copy, &["quorums".to_owned()], 1) {
        Err(fault) if fault.to_string().ends_with("did you mean `quorum`?") => Ok(()),
        other => Err(format!("{other:?}")),
    }
}
