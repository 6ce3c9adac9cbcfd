//! Runs a whole assignment: pushes, marks by hand, an oral check, an appeal and the final marks.

use crate::school::{RIGHT, WRONG};
use crate::server::{GRADE, Server};

const RULES: &str = "\
by-hand = { design = 20, style = 10 }
[checks.oral]
exercises = ['quorum']
[[extensions]]
student = 'fay'
due = 2026-03-04
[[final.groups]]
items = ['quorum']
";

// The deadline is the end of 1 March, and each started day after it costs 10 points. The tests have
// 70 points, so `RIGHT` earns 70 and `WRONG` 42.
//
//        pushes                                  tests  design  style  other        grade
//   ada  wrong, then right, on time                 70      18      9  appeal, +2      99
//   bo   wrong on time, right on the 3rd            70      15      8  late, -20       73
//   cy   right on time, broken on the 2nd           70      12      6                  88
//   di   right on time, only notes on the 4th       70      20     10                 100
//   ed   right on time, forced wrong on the 2nd     70      10      5                  85
//   fay  wrong on time, right on the 4th            70      16      7  extension       93
//   gus  none                                                                        none
//   hal  right on time                              70      20     10  failed oral      0
//   ivy  wrong on time                              42      14      6  no oral yet     62
//
// Bo's push on time would give only 42 + 15 + 8 = 65.
#[test]
fn one_run_after_the_late_window_gives_everyone_the_grade_worked_out_by_hand() {
    let students = ["ada", "bo", "cy", "di", "ed", "fay", "gus", "hal", "ivy"];
    let server = Server::new(&students, RULES);
    let school = &server.school;
    for student in ["ada", "bo", "fay", "ivy"] {
        server.push(student, WRONG, 1);
    }
    let [of_ada, of_cy, of_di, of_ed, _] =
        ["ada", "cy", "di", "ed", "hal"].map(|student| server.push(student, RIGHT, 1));
    let of_bo = server.push("bo", RIGHT, 3);
    let broken = server.push("cy", "pub fn majority(", 2);
    server.push("di", RIGHT, 4);
    server.force_push("ed", WRONG, 2);
    server.push("fay", RIGHT, 4);

    // Ed's first commit is gone until the instructor fetches it from the server.
    school.check(GRADE, 1, &format!("`ed.git`: commit {}", &of_ed[..10]));
    server.git("ed", "branch -m main forced", "");
    assert_eq!(server.commit("ed", RIGHT, "Day 1"), of_ed);
    server.git("ed", "branch -m forced main", "");
    school.check(GRADE, 1, "a table for the markers, with 1 new row");

    // The markers find each submission by its commit.
    for (row, design, style) in [
        (of_ada.as_str(), "18", "9"),
        (&of_bo, "15", "8"),
        ("cy", "12", "6"),
        ("di", "20", "10"),
        ("ed", "10", "5"),
        ("fay", "16", "7"),
        ("hal", "20", "10"),
        ("ivy", "14", "6"),
    ] {
        school.mark(row, design, style);
    }
    school.enter("cy", "design comment", "Explain the quorum.");
    let oral = "username,oral\nada,passed\nbo,passed\ncy,passed\ndi,passed\ned,excused\n\
                fay,passed\nhal,failed\n";
    school.write("oral.csv", oral);
    let mut points = [
        "ada 97", "bo 73", "cy 88", "di 100", "ed 85", "fay 93", "hal 0", "ivy ", "gus ",
    ];
    server.grade(1, "ivy (ivy), quorum", &points);

    school.succeed("correct ada quorum +2 --reason appeal");
    school.write("oral.csv", &format!("{oral}ivy,passed\n"));
    points[0] = "ada 99";
    points[7] = "ivy 62";
    server.grade(0, "Nothing needs your attention", &points);

    // Every output names the commit that counts, and has the same grade.
    school.succeed(&format!("{GRADE} --feedback feedback --html class.html"));
    let rows = school.rows("grades.csv", &["name", "attempts", "commit"]);
    assert_eq!(rows[1], format!("bo,2,{of_bo}"));
    assert_eq!(rows[3], format!("di,2,{of_di}"));
    let counts = format!("attempt 1 of 2, commit {}", &of_cy[..10]);
    let is_ignored = format!("attempt 2 of 2, commit {}", &broken[..10]);
    for file in ["feedback/cy.git/feedback.md", "class.html"] {
        school.has(file, &[&counts, &is_ignored, "Explain the quorum.", "88"]);
    }
    school.succeed("close quorum");
    school.marks("", 0, "");
    assert_eq!(
        school.rows("marks.csv", &["mark"]),
        ["99", "73", "88", "100", "85", "93", "0", "0", "62"]
    );
}
