//! Checks that every exercise has a campaign, unless faults do not apply to it.

use verdict::course::Course;

/// `consistent-hash` sends no messages. The other two inject faults themselves, into systems that
/// their tests provide.
const WITHOUT_FAULT_MODEL: [&str; 3] =
    ["consistent-hash", "distributed-testing", "chaos-framework"];

#[test]
fn every_exercise_that_can_meet_a_fault_has_a_campaign() {
    let course = Course::find(super::root()).unwrap();
    let mut lacking = course.written();
    lacking.retain(|name| {
        let tests = course.folder_of(name).join("tests");
        !tests.join("campaign.rs").is_file() && !tests.join("campaign/main.rs").is_file()
    });
    assert_eq!(
        lacking, WITHOUT_FAULT_MODEL,
        "the exercises without a campaign; docs/reference/campaigns.md says how to write one"
    );
}
