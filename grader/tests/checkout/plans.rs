//! `verify` accepts a plan that skips a chapter, but this course has none.

#[test]
fn every_plan_reads_each_chapter_once() {
    let course = crate::course();
    let outline = course.outline();
    let all: Vec<_> = outline.chapters.iter().map(|it| &it.name).collect();
    for plan in &outline.plans {
        let read: Vec<_> = plan.weeks.iter().flat_map(|week| &week.chapters).collect();
        assert_eq!(read, all, "the plan {}", plan.name);
    }
}
