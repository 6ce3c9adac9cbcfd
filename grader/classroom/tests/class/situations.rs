//! Situations that come up when grading a real class.

use std::fmt::Write;

use crate::class::replace_in;
use crate::situation::{Situation, Version};

/// The tests of this module, with their names.
pub const ALL: &[(&str, fn())] = &[
    (
        "a_student_without_a_hand_in_has_a_row_and_can_be_corrected",
        absent,
    ),
    (
        "each_member_of_a_group_has_points_and_feedback_of_their_own",
        group,
    ),
    (
        "a_correction_in_team_work_reaches_no_other_team",
        correction_in_team_work,
    ),
    ("an_extension_in_moodle_counts", extension_in_moodle),
    (
        "github_classrooms_times_decide_who_is_late",
        github_classroom,
    ),
    (
        "feedback_says_why_a_better_but_late_version_does_not_count",
        late_version,
    ),
    ("points_from_earlier_tests_are_named", earlier_tests),
    (
        "of_200_students_ten_change_an_id_and_all_keep_their_own_points",
        changed_ids,
    ),
];

/// In team work, Moodle reads the number in a folder's name as a team's.
fn correction_in_team_work() {
    let class = Situation::new("");
    class.hand_in("Red_12_assignsubmission_file", Version::Right);
    let row = |number, name: &str, group: &str| {
        format!("Participant {number},{name} Test,{name}@example.org,,{group},,100.00,Yes,-,-,\n")
    };
    let sheet =
        "Identifier,Full name,Email address,Status,Group,Grade,Maximum grade,Grade can be changed,\
                 Last modified (submission),Last modified (grade),Feedback comments\n"
            .to_owned()
            + &row(11, "Ada", "Red")
            + &row(13, "Bob", "Red")
            + &row(12, "Cy", "Grey");
    class.grade(&[&sheet]);
    class.correct("cy@example.org", 50.0, "oral exam");
    let graded = class.grade(&[&sheet]);
    let folders: Vec<&String> = graded.feedback.keys().collect();
    assert_eq!(folders, ["Red_12_assignsubmission_file_"]);
    assert_eq!(graded.points("Cy Test"), Some("50"));
}

const LIST: &str = "name,email,username\n\
    Ada Example,ada@example.org,ada\n\
    Bob Sample,bob@example.org,bob\n";

fn absent() {
    let class = Situation::new("");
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

fn group() {
    let rules = "due = 2026-10-05\n[late]\nper-day = 10\n\
                 [[extensions]]\nstudent = \"Team1\"\ndue = 2026-10-09";
    let class = Situation::new(rules);
    class
        .hand_in("team1", Version::Right)
        .hand_in("cy", Version::Right);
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

fn extension_in_moodle() {
    let class =
        Situation::new("time-zone = \"Europe/Berlin\"\ndue = 2026-10-05\n[late]\nper-day = 10");
    for folder in ["Ada Example_11", "Bob Sample_12"] {
        class.hand_in(&format!("{folder}_assignsubmission_file"), Version::Right);
    }
    let row = |number, name: &str, email, more| {
        format!(
            "Participant {number},{name},{email},Submitted for grading{more},,100.00,Yes,\
             \"Wednesday, 7 October 2026, 2:03 PM\",-,\n"
        )
    };
    let more = " - \"\"Extension granted until: Monday, 12 October 2026, 11:59 PM";
    let sheet =
        "Identifier,Full name,Email address,Status,Grade,Maximum grade,Grade can be changed,\
                 Last modified (submission),Last modified (grade),Feedback comments\n"
            .to_owned()
            + &row(11, "Ada Example", "ada@example.org", "").replace(
                "Submitted for grading",
                &format!("\"Submitted for grading{}\"", more.replace("\"\"", "")),
            )
            + &row(12, "Bob Sample", "bob@example.org", "");
    let graded = class.grade(&[&sheet]);
    assert_eq!(graded.points("Ada Example"), Some("100"));
    assert_eq!(graded.points("Bob Sample"), Some("80"));
}

fn github_classroom() {
    let class = Situation::new("due = 2026-10-05T12:00:00Z\n[late]\nper-day = 10");
    class
        .hand_in("ada-e", Version::Right)
        .hand_in("bobby", Version::Right);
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

fn late_version() {
    let class = Situation::new("due = 2026-10-05T12:00:00Z\n[late]\nper-day = 30");
    let list = |time| {
        format!("name,email,username,handed in\nAda,ada@x.org,ada,{time}\nBob,bob@x.org,bob,\n")
    };
    class
        .hand_in("ada", Version::Worse)
        .hand_in("bob", Version::Right);
    let first = class.grade(&[&list("2026-10-04 12:00")]);
    class.hand_in("ada", Version::Right);
    let graded = class.grade(&[&list("2026-10-08 11:00")]);
    assert_eq!(graded.points("Ada"), first.points("Ada"));
    let told = graded.feedback["ada"].lines().next().unwrap_or_default();
    assert!(told.contains("Attempt 1 of 2 counts"), "{told}");
    assert!(
        told.contains("Your latest hand-in was 2 days 23 hours late: 90 of 100 points deducted"),
        "{told}"
    );
}

fn earlier_tests() {
    let class = Situation::new("");
    class
        .hand_in("ada", Version::Right)
        .hand_in("bob", Version::Right);
    class.grade(&[LIST]);
    // Ada's submission is not in the download any more when the tests have changed.
    let tests = class.path("course/crates/quorum/hidden/majorities.rs");
    replace_in(&tests, "//! ", "//! Changed. ");
    class.remove("ada");
    class.hand_in("ada", Version::Worse);
    let graded = class.grade(&[LIST]);
    let told = "Ada Example (ada@example.org), quorum: grade `ada` again with";
    assert!(graded.summary.contains(told), "{}", graded.summary);
    assert!(!graded.summary.contains("Bob Sample"), "{}", graded.summary);
}

fn changed_ids() {
    const STUDENTS: usize = 200;
    let class = Situation::new("attempt = \"last\"");
    let list = |login: &dyn Fn(usize) -> usize, email: &dyn Fn(usize) -> String| {
        let mut list = "name,student number,email,github,folder\n".to_owned();
        for at in 0..STUDENTS {
            writeln!(
                list,
                "First{at} Last{at},{},{},login{},f{at}",
                1000 + at,
                email(at),
                login(at)
            )
            .expect("a string takes all");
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
    assert_eq!((before.rows(), after.rows()), (STUDENTS, STUDENTS));
    let right = before.points("First1 Last1");
    let worse = before.points("First0 Last0");
    assert_ne!(right, worse);
    for at in 0..STUDENTS {
        let expected = if at % 3 == 0 { worse } else { right };
        let name = format!("First{at} Last{at}");
        assert_eq!(after.points(&name), expected, "{name}");
    }
    assert_eq!(after.standings[0].changes, []);
}
