//! Situations that come up when grading a real class.

use libtest_mimic::Trial;

use crate::class::{Class, Version};
use crate::trials::trial;

pub fn trials() -> Vec<Trial> {
    vec![
        trial(a_student_without_a_hand_in_has_a_row_and_can_be_corrected),
        trial(each_member_of_a_group_has_points_and_feedback_of_their_own),
        trial(a_correction_in_team_work_reaches_no_other_team),
        trial(an_extension_in_moodle_counts),
        trial(github_classrooms_times_decide_who_is_late),
        trial(feedback_says_why_a_better_but_late_version_does_not_count),
        trial(points_from_earlier_tests_are_named),
        trial(of_200_students_ten_change_an_id_and_all_keep_their_own_points),
    ]
}

/// In team work, Moodle reads the number in a folder's name as a team's.
fn a_correction_in_team_work_reaches_no_other_team() {
    let class = Class::new("");
    class.hand_in("Red_12_assignsubmission_file", Version::Right);
    let sheet = "Identifier,Full name,Email address,Status,Group,Grade,Maximum grade,\
        Grade can be changed,Last modified (submission),Last modified (grade),Feedback comments\n\
        Participant 11,Ada Test,Ada@example.org,,Red,,100.00,Yes,-,-,\n\
        Participant 13,Bob Test,Bob@example.org,,Red,,100.00,Yes,-,-,\n\
        Participant 12,Cy Test,Cy@example.org,,Grey,,100.00,Yes,-,-,\n";
    class.grade(&[sheet]);
    class.correct("cy@example.org", 50.0, "oral exam");
    let graded = class.grade(&[sheet]);
    let folders: Vec<&String> = graded.feedback.keys().collect();
    assert_eq!(folders, ["Red_12_assignsubmission_file_"]);
    assert_eq!(graded.points("Cy Test"), Some("50"));
}

const LIST: &str = "name,email,username\n\
    Ada Example,ada@example.org,ada\n\
    Bob Sample,bob@example.org,bob\n";

fn a_student_without_a_hand_in_has_a_row_and_can_be_corrected() {
    let class = Class::new("");
    class.hand_in("ada", Version::Right);
    let graded = class.grade(&[LIST]);
    assert_eq!(
        graded.cell("Bob Sample", "outcome"),
        Some("nothing handed in")
    );
    assert_eq!(graded.points("Bob Sample"), Some(""));

    class.correct("bob@example.org", 85.0, "oral exam");
    let graded = class.grade(&[LIST]);
    assert_eq!(graded.points("Bob Sample"), Some("85"));
    assert_eq!(graded.cell("Bob Sample", "passed"), Some("yes"));
    assert!(graded.feedback["Bob Sample"].contains("Your grade: 85 of 100 points: passed"));

    // Ada still gets feedback on her correction when her submission is not in the download.
    class.correct("ada@example.org", 60.0, "the demonstration failed");
    class.remove("ada");
    class.hand_in("bob", Version::Right);
    let graded = class.grade(&[LIST]);
    assert!(graded.feedback["Ada Example"].contains("the demonstration failed"));
    assert!(
        !graded.summary.contains("submitted nothing"),
        "{}",
        graded.summary
    );
}

fn each_member_of_a_group_has_points_and_feedback_of_their_own() {
    let rules = "due = 2026-10-05\n[late]\nper-day = 10\n\
                 [[extensions]]\nstudent = \"Team1\"\ndue = 2026-10-09";
    let class = Class::new(rules);
    class.hand_in("team1", Version::Right);
    class.hand_in("cy", Version::Right);
    let list = "name,email,group,handed in\n\
        Ada Example,ada@example.org,team1,2026-10-07 12:00\n\
        Bob Sample,bob@example.org,team1,2026-10-07 12:00\n\
        Cy Test,cy@example.org,cy,2026-10-07 12:00\n";
    let graded = class.grade(&[list]);
    let points = |name| graded.points(name).unwrap_or("none").to_owned();
    assert_eq!(
        ["Ada Example", "Bob Sample", "Cy Test"].map(points),
        ["100", "100", "80"]
    );

    class.correct("ada@example.org", 60.0, "absent at the presentation");
    let graded = class.grade(&[list]);
    assert!(graded.feedback["team1 (Ada Example)"].contains("absent at the presentation"));
    let other = &graded.feedback["team1 (Bob Sample)"];
    assert!(
        other.contains("100 of 100") && !other.contains("absent"),
        "{other}"
    );
}

fn an_extension_in_moodle_counts() {
    let class = Class::new("time-zone = \"Europe/Berlin\"\ndue = 2026-10-05\n[late]\nper-day = 10");
    for folder in ["Ada Example_11", "Bob Sample_12"] {
        class.hand_in(&format!("{folder}_assignsubmission_file"), Version::Right);
    }
    let sheet = "Identifier,Full name,Email address,Status,Grade,Maximum grade,\
        Grade can be changed,Last modified (submission),Last modified (grade),Feedback comments\n\
        Participant 11,Ada Example,ada@example.org,\
        \"Submitted for grading - Extension granted until: Monday, 12 October 2026, 11:59 PM\",,\
        100.00,Yes,\"Wednesday, 7 October 2026, 2:03 PM\",-,\n\
        Participant 12,Bob Sample,bob@example.org,Submitted for grading - 1 day 14 hours late,,\
        100.00,Yes,\"Wednesday, 7 October 2026, 2:03 PM\",-,\n";
    let graded = class.grade(&[sheet]);
    assert_eq!(graded.points("Ada Example"), Some("100"));
    assert_eq!(graded.points("Bob Sample"), Some("80"));
}

fn github_classrooms_times_decide_who_is_late() {
    let class = Class::new("due = 2026-10-05T12:00:00Z\n[late]\nper-day = 10");
    class.hand_in("ada-e", Version::Right);
    class.hand_in("bobby", Version::Right);
    let roster = "identifier,github_username,github_id,name\n\
        ada@example.org,ada-e,81001,Ada Example\n\
        bob@example.org,bobby,81002,Bob Sample\n";
    let grades = "assignment_name,github_username,roster_identifier,student_repository_name,\
                  submission_timestamp,points_awarded\n\
        hw1,ada-e,ada@example.org,hw1-ada-e,2026-10-07 10:00:00 UTC,0\n\
        hw1,bobby,bob@example.org,hw1-bobby,2026-10-05 10:00:00 UTC,0\n";
    let graded = class.grade(&[roster, grades]);
    assert_eq!(graded.points("Ada Example"), Some("80"));
    assert_eq!(graded.points("Bob Sample"), Some("100"));
}

fn feedback_says_why_a_better_but_late_version_does_not_count() {
    let class = Class::new("due = 2026-10-05T12:00:00Z\n[late]\nper-day = 30");
    let list = |time| {
        format!("name,email,username,handed in\nAda,ada@x.org,ada,{time}\nBob,bob@x.org,bob,\n")
    };
    class.hand_in("ada", Version::Worse);
    class.hand_in("bob", Version::Right);
    let first = class.grade(&[&list("2026-10-04 12:00")]);
    class.hand_in("ada", Version::Right);
    let graded = class.grade(&[&list("2026-10-08 11:00")]);
    assert_eq!(graded.points("Ada"), first.points("Ada"));
    let told = &graded.feedback["ada"];
    for expected in [
        "| Submission | attempt 1 of 2, submitted on 2026-10-04 12:00",
        "| Not counted | attempt 2 of 2, submitted on 2026-10-08 11:00",
        " late. Tests: 100 of 100 points. The best attempt counts, and this one would earn 10 in all.",
        "## Test results of attempt 1, which counts",
        "## Test results of attempt 2, which does not count",
    ] {
        assert!(told.contains(expected), "expected `{expected}` in:\n{told}");
    }
}

fn points_from_earlier_tests_are_named() {
    let class = Class::new("");
    class.hand_in("ada", Version::Right);
    class.hand_in("bob", Version::Right);
    class.grade(&[LIST]);
    // Ada's submission is not in the download any more when the tests have changed.
    let tests = "course/crates/quorum/hidden/majorities.rs";
    class.replace_in(tests, "//! ", "//! Changed. ");
    class.remove("ada");
    class.hand_in("ada", Version::Worse);
    let graded = class.grade(&[LIST]);
    let told = "Ada Example (ada@example.org), quorum: attempt 1, `ada`";
    assert!(graded.summary.contains(told), "{}", graded.summary);
    assert!(!graded.summary.contains("Bob Sample"), "{}", graded.summary);
}

fn of_200_students_ten_change_an_id_and_all_keep_their_own_points() {
    const STUDENTS: usize = 200;
    let class = Class::new("attempt = \"last\"");
    let list = |login: &dyn Fn(usize) -> usize, email: &dyn Fn(usize) -> String| {
        let mut list = "name,student number,email,github,folder\n".to_owned();
        for at in 0..STUDENTS {
            let ids = format!("{},{},login{},f{at}", 1000 + at, email(at), login(at));
            list += &format!("First{at} Last{at},{ids}\n");
        }
        list
    };
    // Every third is wrong, so that a mix-up shows.
    let version = |at: usize| match at % 3 {
        0 => Version::Worse,
        _ => Version::Right,
    };
    for at in 0..STUDENTS {
        class.hand_in(&format!("f{at}"), version(at));
    }
    let own = |at: usize| format!("s{at}@example.org");
    let before = class.grade(&[&list(&|at| at, &own)]);
    // Five pass their logins on to the next, five have new addresses.
    let login = |at: usize| if at < 5 { (at + 1) % 5 } else { at };
    let email = |at: usize| match at {
        5..10 => format!("new{at}@example.org"),
        _ => own(at),
    };
    let after = class.grade(&[&list(&login, &email)]);
    assert_eq!(after.run.questions, []);
    assert_eq!(
        [&before, &after].map(|it| it.table.rows().len()),
        [STUDENTS; 2]
    );
    let right = before.points("First1 Last1");
    let worse = before.points("First0 Last0");
    assert_ne!(right, worse);
    for at in 0..STUDENTS {
        let expected = if at % 3 == 0 { worse } else { right };
        let name = format!("First{at} Last{at}");
        assert_eq!(after.points(&name), expected, "{name}");
    }
    assert_eq!(after.standings().changes, []);
}
