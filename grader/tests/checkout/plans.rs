//! `verify` accepts a plan that skips a chapter, but this course has none.

use verdict::course::Course;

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
