//! Exam questions about each student's own code.

use std::collections::BTreeSet;
use std::process::Command;
use std::time::Duration;

use test_support::files::copy_texts;

use crate::school::{Namespaces, RIGHT, School};
use crate::server::Server;
use crate::{check, checkout};

const EXAM: &str = "exam quorum --roster list.csv --seed autumn --class hw";
const SHEETS: &str = "exams/quorum-sheets.html";
const KEY: &str = "exams/quorum-key.html";

/// Its other changes survive the tests, fail both of them, hang or do not compile.
const SOLUTION: &str = "fn half(nodes: usize) -> usize {
    let mut half;
    half = 0;
    // A comment that gives the answer away.
    while 2 * half + 2 <= nodes {
        half += 1;
    }
    half
}
pub fn majority(nodes: usize) -> usize {
    if nodes < 4 {
        return nodes.min(2);
    }
    half(nodes) + 1
}
pub fn is_decided(votes: usize, nodes: usize) -> bool {
    if votes < majority(nodes) {
        return false;
    }
    votes >= nodes - votes + 1
}
";
/// The lines of `SOLUTION` in which a change fails exactly one of the two tests, and that test.
const HARMFUL: [(&str, &str); 4] = [
    ("half + 2 <mark>&lt;=</mark> nodes", "majorities::"),
    ("nodes <mark>&lt;</mark> 4", "majorities::"),
    ("votes <mark>&lt;</mark> majority", "decisions::"),
    ("votes <mark>&gt;=</mark> nodes", "decisions::"),
];

fn school(submissions: &[(&str, &str)]) -> School {
    let school = School::new();
    let mut roster = "username\n".to_owned();
    for (student, code) in submissions {
        roster += &format!("{student}\n");
        if !code.is_empty() {
            school.write(&format!("hw/{student}/src/lib.rs"), code);
        }
    }
    school.write("list.csv", &roster);
    school
}

fn sections(school: &School, page: &str) -> Vec<String> {
    let text = school.read(page);
    text.split("<section").skip(1).map(str::to_owned).collect()
}

/// Returns the changes of `HARMFUL` that a student's section shows.
fn changes(section: &str) -> BTreeSet<&'static str> {
    let marks = HARMFUL.iter().map(|(mark, _)| *mark);
    marks.filter(|mark| section.contains(mark)).collect()
}

#[test]
fn each_question_is_a_proven_change_and_other_questions_fill_the_sheet() {
    let broken = RIGHT.replace("/ 2", "/ two");
    let school = school(&[
        ("ada", SOLUTION),
        ("bob", SOLUTION),
        ("cy", RIGHT),
        ("di", &broken),
        ("eve", ""),
    ]);
    let output = school.check(EXAM, 0, "cy gets 1 of 3 questions about their own code");
    // Of two changes that fail the same test, a sheet has only one.
    assert!(output.contains("ada gets 2 of 3"), "{output}");
    let sheets = sections(&school, SHEETS);
    let key = sections(&school, KEY);

    let [ada, bob] = [&sheets[0], &sheets[1]].map(|sheet| changes(sheet));
    assert_eq!((ada.len(), bob.len(), ada.union(&bob).count()), (2, 2, 4));
    for answer in key[0].split("class=\"answer\"").skip(1).take(2) {
        let (_, test) = HARMFUL.iter().find(|it| answer.contains(it.0)).unwrap();
        assert!(answer.contains(test), "expected {test} in {answer}");
    }
    for (sheet, own) in sheets.iter().zip([2, 2, 1, 0, 0]) {
        assert_eq!(sheet.matches("class=\"excerpt\"").count(), own, "{sheet}");
        assert_eq!(sheet.matches("Give your reasons").count(), (3 - own).min(2));
        for secret in ["gives the answer away", "a_majority_", "two of three"] {
            assert!(!sheet.contains(secret), "`{secret}` is in {sheet}");
        }
    }
    assert!(key[3].contains("does not compile"), "{}", key[3]);
    assert!(key[4].contains("no submission was found"), "{}", key[4]);
}

#[test]
fn later_questions_go_into_the_key_and_stay_there() {
    let school = school(&[("ada", SOLUTION), ("bob", "")]);
    school.succeed("exam quorum --roster list.csv --seed autumn");
    let printed = school.read(SHEETS);

    school.succeed(EXAM);
    assert_eq!(school.read(SHEETS), printed);
    let first = sections(&school, KEY).remove(0);
    assert_eq!(first.matches("Oral check: ").count(), 2, "{first}");

    // The next download has only the late work of another student, who has copied.
    std::fs::rename(school.path("hw/ada"), school.path("hw/bob")).unwrap();
    school.succeed(EXAM);
    assert_eq!(school.read(SHEETS), printed);
    let key = sections(&school, KEY);
    assert_eq!(key[0], first);
    assert_eq!(changes(&first).union(&changes(&key[1])).count(), 4);
}

#[test]
fn the_questions_are_about_the_attempt_that_counts() {
    let server = Server::new(&["ada"], "");
    server.push("ada", SOLUTION, 1);
    server.push("ada", &SOLUTION.replace("half", "late"), 3);
    server.grade(0, "2 verdicts", &["ada 100"]);
    server
        .school
        .succeed("exam quorum --roster roster.csv --class repositories");
    let sheets = server.school.read(SHEETS);
    assert!(
        sheets.contains("half(nodes") && !sheets.contains("late(nodes"),
        "{sheets}"
    );

    // A platform's download has only the latest upload.
    let school = school(&[("ada", SOLUTION)]);
    let grade = "grade quorum --class hw --roster list.csv";
    school.succeed(grade);
    school.write("hw/ada/src/lib.rs", &SOLUTION.replace("+ 1", "+ 3"));
    school.succeed(grade);
    school.check(
        EXAM,
        0,
        "attempt 1 counts, but this download has other code",
    );
}

/// Ada and Bob submit the reference of a real exercise, each with their name in a comment. Cy's
/// Lamport clock forgets its own time.
#[test]
fn copies_get_different_questions_and_a_bug_becomes_one() {
    let school = school(&[("ada", ""), ("bob", ""), ("cy", "")]);
    for name in ["ada", "bob", "cy"] {
        let edit = |text: &str| match name {
            "cy" => text.replace("self.time.max(sent.time)", "sent.time"),
            _ => format!("{text}// by {name}\n"),
        };
        let to = school.path(&format!("hw/{name}/src"));
        copy_texts(&checkout().join("crates/vector-clock/src"), &to, &edit);
    }
    let mut command = Command::new(env!("CARGO_BIN_EXE_splitbrain"));
    command.current_dir(checkout());
    command.args(["exam", "vector-clock", "--seed", "autumn"]);
    command.arg("--roster").arg(school.path("list.csv"));
    command.arg("--class").arg(school.path("hw"));
    check(&command.output().unwrap(), 0, "Students: 3");

    let sheets = sections(&school, "exams/vector-clock-sheets.html");
    let questions = sheets
        .iter()
        .map(|it| it.split_once("</header>").unwrap().1);
    assert_eq!(questions.collect::<BTreeSet<_>>().len(), 3);
    let bugs = sheets
        .iter()
        .map(|it| it.matches("gives a wrong result").count());
    assert_eq!(bugs.collect::<Vec<_>>(), [0, 0, 1]);
    assert!(!sheets[2].contains("lamport::"), "{}", sheets[2]);

    let key = sections(&school, "exams/vector-clock-key.html");
    for (section, name) in key.iter().zip(["ada", "bob", "cy"]) {
        for answer in section.split("class=\"answer\"").skip(1) {
            let ends = format!(".</p><footer dir=\"auto\">{name}</footer>");
            assert!(
                answer.contains("An acceptable answer") && answer.contains(&ends),
                "{answer}"
            );
            assert!(
                !answer.contains("syllabus::"),
                "a scenario fails in {answer}"
            );
            for (function, section) in [
                ("VectorClock::merge", "1.4)"),
                ("VectorClock::compare", "1.5)"),
            ] {
                let is_about_it = answer.contains(&format!("<code>{function}</code> in your"));
                let first_rule = answer.split("<p><b>").find(|it| it.starts_with("The rule"));
                let leads = first_rule.is_some_and(|it| it.contains(section));
                assert!(!is_about_it || leads, "{answer}");
            }
        }
    }
}

#[test]
fn an_interrupted_run_resumes_with_its_seed_and_its_questions() {
    let versions = ["ada", "bob"].map(|name| (name, format!("{SOLUTION}// {name}\n")));
    let school = school(&versions.each_ref().map(|(name, code)| (*name, &**code)));
    let words = "exam quorum --roster list.csv --class hw --jobs 1";
    let mut command = school.command(Namespaces::Allowed, "splitbrain");
    let mut child = command.args(words.split(' ')).spawn().unwrap();
    let kept = loop {
        assert_eq!(child.try_wait().unwrap(), None, "no questions were kept");
        let files = std::fs::read_dir(school.path("exams/quorum-unfinished/questions"));
        let mut paths = files.into_iter().flatten().flatten().map(|it| it.path());
        if let Some(path) = paths.find(|path| path.extension().is_some_and(|it| it == "json")) {
            break path;
        }
        std::thread::sleep(Duration::from_millis(5));
    };
    child.kill().unwrap();
    child.wait().unwrap();

    // Only questions that are read from the file can show this path.
    let text = std::fs::read_to_string(&kept).unwrap();
    std::fs::write(kept, text.replace("src/lib.rs", "src/kept.rs")).unwrap();
    school.succeed(words);
    let sheets = school.read(SHEETS);
    let counts = ["src/kept.rs", "src/lib.rs"].map(|path| sheets.matches(path).count());
    assert_eq!(counts, [2, 2]);
    assert!(!school.path("exams/quorum-unfinished").exists());
}

#[test]
#[ignore = "needs unshare and user namespaces"]
fn without_a_sandbox_the_sheets_have_the_other_questions() {
    let school = school(&[("ada", SOLUTION)]);
    let mut command = school.command(Namespaces::Refused, "splitbrain");
    let words = EXAM.replace("quorum", "leases");
    let output = command.args(words.split(' ')).output().unwrap();
    check(&output, 0, "this machine lacks the sandbox");
    let sheets = school.read("exams/leases-sheets.html");
    assert!(sheets.contains("Give your reasons") && !sheets.contains("<mark>"));
}
