//! Checks the simulator's expectations against the real grader, once for each kind of submission.

use std::collections::BTreeSet;

use simulated_class::{Answer, Expectations, Plan, Platform};
use test_support::two_exercises::TwoExercises;
use verdict::grade::{Options, grade_all};

pub fn the_grader_says_what_is_expected_of_each_kind_of_work() {
    let course = TwoExercises::create();
    let plan = Plan {
        students: 160,
        seed: 41,
        platform: Platform::Moodle,
        exercises: vec!["quorum".to_owned()],
        zip: false,
    };
    println!("seed {}", plan.seed);
    simulated_class::write(&course.course(), &plan, &course.path("class")).unwrap();
    let class = Expectations::read(&course.path("class")).unwrap();
    let options = Options {
        profile: sandbox::probe().expect("a sandbox starts").strictest(),
        jobs: 1,
        seed: "s".to_owned(),
        shrink: false,
        progress: None,
    };
    let mut seen = BTreeSet::new();
    let mut wrong = Vec::new();
    for hand_in in &class.exercises[0].hand_ins {
        let Some(place) = hand_in.places.first() else {
            continue;
        };
        if !seen.insert((hand_in.kind, hand_in.detail.clone())) {
            continue;
        }
        let path = course.path("class/quorum").join(place);
        let verdicts = grade_all(&course.course(), &plan.exercises, Some(&path), &options);
        let error = match (&hand_in.answer, verdicts) {
            (Answer::Question { names }, Err(question)) => {
                let question = question.to_string();
                let is_named = names.iter().all(|name| question.contains(name));
                (!is_named).then_some(question)
            }
            (_, Err(error)) => Some(error.to_string()),
            (answer, Ok(verdicts)) => answer.contradiction(&verdicts[0]),
        };
        let error = error.map(|error| format!("{:?} {:?}: {error}", hand_in.kind, hand_in.detail));
        wrong.extend(error);
    }
    assert!(seen.len() > 22, "only {} kinds of work", seen.len());
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
