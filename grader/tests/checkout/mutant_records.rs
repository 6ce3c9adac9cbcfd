//! `verify` accepts an exercise without records of its generated mutants and of its mutants' costs,
//! but in this course every exercise must have both.

use grader::course::Course;

/// Asserts that every exercise has this file, which `cargo xtask mutants` writes with `flag`.
fn assert_every_exercise_has(file: &str, flag: &str) {
    let course = Course::find(crate::root()).expect("this is the course");
    let exercises = course.written();
    assert!(
        exercises.len() >= 35,
        "the course has 35 exercises: {exercises:?}"
    );
    let missing: Vec<_> = exercises
        .into_iter()
        .filter(|name| {
            let exercise = course.exercise(name).expect("its spec can be read");
            !exercise.folder.join(file).exists()
        })
        .collect();
    assert!(
        missing.is_empty(),
        "expected {file} in {missing:?}; see `cargo xtask mutants <exercise> {flag}` in \
         docs/reference/mutants.md"
    );
}

#[test]
fn every_exercise_of_the_course_has_its_generated_mutants_tried() {
    assert_every_exercise_has("mutants/generated.json", "--generated");
}

#[test]
fn every_exercise_of_the_course_has_its_mutants_costs_measured() {
    assert_every_exercise_has("mutants/costs.json", "--write");
}
