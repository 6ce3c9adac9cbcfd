//! `verify` accepts an exercise without a lesson, and a plan that skips a chapter, but this course
//! has neither.

use verdict::course::Course;

#[test]
fn every_exercise_has_a_lesson() {
    let course = Course::find(super::root()).unwrap();
    let mut lacking = course.written();
    lacking.retain(|name| !course.folder_of(name).join("LESSON.md").is_file());
    assert!(lacking.is_empty(), "write a LESSON.md for {lacking:?}");
}

#[test]
fn every_plan_reads_each_chapter_once() {
    let course = Course::find(super::root()).unwrap();
    let all: Vec<_> = course
        .outline()
        .chapters
        .iter()
        .map(|it| &it.name)
        .collect();
    for plan in &course.outline().plans {
        let read: Vec<_> = plan.weeks.iter().flat_map(|week| &week.chapters).collect();
        assert_eq!(read, all, "the plan {}", plan.name);
    }
}
