//! `verify` accepts an exercise without a record of generated mutants, but in this course every
//! exercise must have one.

use grader::course::Course;

#[test]
fn every_exercise_of_the_course_has_its_generated_mutants_tried() {
    let course = Course::find(crate::root()).expect("this is the course");
    let exercises = course.written();
    assert!(
        exercises.len() >= 35,
        "the course has 35 exercises: {exercises:?}"
    );
    let untried: Vec<_> = exercises
        .into_iter()
        .filter(|name| {
            let exercise = course.exercise(name).expect("its spec can be read");
            !exercise.folder.join("mutants/generated.json").exists()
        })
        .collect();
    assert!(
        untried.is_empty(),
        "expected mutants/generated.json in {untried:?}; \
         run `cargo xtask mutants <exercise> --generated`"
    );
}
