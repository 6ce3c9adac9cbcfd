//! A class with one copy in it, compared by the real detector.

use std::assert_matches;
use std::io::Write;
use std::path::Path;
use std::process::{Command, Stdio};

use classroom::Class;
use classroom::page::{self, Overview};
use classroom::similar::{self, Compared, OtherWork, SimilarError};
use course::Course;
use source::Files;

fn course() -> Course {
    Course::find(Path::new(env!("CARGO_MANIFEST_DIR"))).unwrap()
}

fn reference() -> Files {
    let exercise = course().exercise("vector-clock").unwrap();
    exercise.reference().unwrap().texts()
}

fn one_file(path: &str, text: &str) -> Files {
    Files::from([(path.to_owned(), text.to_owned())])
}

fn hand_in(class: &Path, student: &str, files: &Files) {
    for (path, text) in files {
        test_support::files::write(&class.join(student).join(path), text);
    }
}

/// A solution of `vector-clock` that is built differently from the reference.
fn independent() -> Files {
    let text = include_str!("../../../../tests/submissions/correct-alternative/src/lib.rs");
    one_file("src/lib.rs", text)
}

fn compare(exercise: &str, class: &Path) -> Result<Compared, SimilarError> {
    compare_among(exercise, class, &OtherWork::default())
}

/// Compares a class, and writes the result to the folder `similarity` beside it.
fn compare_among(
    exercise: &str,
    class: &Path,
    others: &OtherWork,
) -> Result<Compared, SimilarError> {
    let to = class.with_file_name("similarity");
    let class = Class {
        course: &course(),
        exercises: &[exercise.to_owned()],
        path: class,
        rosters: &[],
        rules: &gradebook::Rules::default(),
        prefix: None,
    };
    similar::compare_among(&class, others, &to)
}

#[test]
#[ignore = "needs copydetect; CI runs it"]
fn a_disguised_copy_is_found_but_no_independent_solution_and_no_starter() {
    let exercise = course().exercise("vector-clock").unwrap();
    let folder = tempfile::tempdir().unwrap();
    let class = folder.path().join("class");
    let to = folder.path().join("similarity");

    let original = reference();
    let disguise = |text: &String| {
        let code = text.lines().filter(|line| !line.trim().starts_with("//"));
        let comments = ["/** Step. */", "/*! Step. */", "/**/", "/* Step. */"];
        let lines = code.zip(comments.iter().cycle());
        let code = lines.map(|(line, comment)| match line.trim() {
            line if line.ends_with([';', '{']) => format!("{line} {comment}\n"),
            line => format!("{line}\n"),
        });
        let code: String = code.collect();
        code.replace("other", "rhs").replace("count", "value")
    };
    let copy = original
        .iter()
        .map(|(path, text)| (path.clone(), disguise(text)))
        .collect();
    let starter = starter::export::starter(&exercise).unwrap();
    for (student, files) in [
        ("ada", &original),
        ("bob", &independent()),
        ("cy", &starter),
        ("di", &starter),
        ("eve", &copy),
    ] {
        hand_in(&class, student, files);
    }
    hand_in(&class, "fay", &one_file("notes.txt", "sorry"));

    let compared = compare("vector-clock", &class).unwrap();
    assert_eq!(owners_of_pairs(&compared), [["ada", "eve"]]);
    let works = &compared.exercises[0].pairs[0].0;
    assert!(works.iter().all(|work| work.share >= 90), "{works:?}");
    assert_eq!(
        compared.left_out,
        ["fay: has no readable sources of vector-clock"]
    );

    // A second run replaces the first, and the page has its result unless names are left out.
    compare("vector-clock", &class).unwrap();
    let mut overview = Overview {
        similar: similar::read(&to).unwrap(),
        ..Overview::default()
    };
    assert!(page::render(&overview).contains("<td>eve</td>"));
    overview.without_names = true;
    assert!(!page::render(&overview).contains("<td>eve</td>"));
}

#[test]
#[ignore = "needs copydetect; CI runs it"]
fn each_submission_of_a_pair_has_its_own_share() {
    let folder = tempfile::tempdir().unwrap();
    let class = folder.path().join("class");
    let copied = &independent()["src/lib.rs"];
    let unrelated = include_str!("../../../../../crates/raft-core/src/log.rs");
    hand_in(&class, "ada", &independent());
    let padded = format!("{copied}\nmod padding {{\n{unrelated}}}\n");
    hand_in(&class, "bob", &one_file("src/lib.rs", &padded));

    let compared = compare("vector-clock", &class).unwrap();
    let [ada, bob] = &compared.exercises[0].pairs[0].0;
    assert_eq!((&*ada.owners, ada.share), ("ada", 100));
    assert!((10..70).contains(&bob.share), "expected less of {bob:?}");
}

/// Runs `rustfmt` on `text` with these settings.
fn formatted(text: &str, settings: &str) -> String {
    let mut rustfmt = Command::new("rustfmt");
    rustfmt.args(["--edition", "2024", "--config", settings]);
    let mut rustfmt = rustfmt
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    rustfmt
        .stdin
        .take()
        .unwrap()
        .write_all(text.as_bytes())
        .unwrap();
    let output = rustfmt.wait_with_output().unwrap();
    assert!(output.status.success(), "rustfmt refuses {settings}");
    String::from_utf8(output.stdout).unwrap()
}

fn owners_of_pairs(compared: &Compared) -> Vec<[&str; 2]> {
    let pairs = compared.exercises[0].pairs.iter();
    let mut pairs: Vec<_> = pairs
        .map(|pair| pair.0.each_ref().map(|work| work.owners.as_str()))
        .collect();
    pairs.sort_unstable();
    pairs
}

#[test]
#[ignore = "needs copydetect; CI runs it"]
fn given_code_does_not_count_however_it_is_formatted() {
    let starter = starter::export::starter(&course().exercise("tonic-grpc").unwrap()).unwrap();
    let folder = tempfile::tempdir().unwrap();
    let class = folder.path().join("class");
    for (students, settings) in [
        (["ada", "bob"], "max_width=100"),
        (["cy", "di"], "max_width=70,match_block_trailing_comma=true"),
    ] {
        let files = starter
            .iter()
            .map(|(path, text)| (path.clone(), formatted(text, settings)));
        let files: Files = files.collect();
        assert_ne!(files, starter);
        for student in students {
            hand_in(&class, student, &files);
        }
    }
    let compared = compare("tonic-grpc", &class).unwrap();
    assert_eq!(compared.exercises[0].compared, 4);
    assert_eq!(compared.exercises[0].pairs, []);
}

#[test]
#[ignore = "needs copydetect; CI runs it"]
fn a_class_is_compared_with_earlier_terms_and_the_reference_but_these_not_with_each_other() {
    let folder = tempfile::tempdir().unwrap();
    let [class, earlier] = ["class", "2025"].map(|name| folder.path().join(name));
    hand_in(&class, "ada", &reference());
    hand_in(&class, "bob", &independent());
    hand_in(&earlier, "yan", &independent());
    hand_in(&earlier, "zoe", &independent());
    let mut others = OtherWork::default();
    others.earlier_terms.push(earlier.clone());
    others.reference = true;
    let compared = compare_among("vector-clock", &class, &others).unwrap();
    let [yan, zoe] = ["yan", "zoe"].map(|name| format!("{name} in {}", earlier.display()));
    assert_eq!(
        owners_of_pairs(&compared),
        [
            ["ada", "the reference solution"],
            ["bob", &yan],
            ["bob", &zoe]
        ]
    );
}

#[test]
fn a_folder_with_other_files_is_not_replaced() {
    let folder = tempfile::tempdir().unwrap();
    let class = folder.path().join("class");
    let to = folder.path().join("similarity");
    let files = one_file("src/lib.rs", "pub struct VectorClock;");
    hand_in(&class, "ada", &files);
    hand_in(&class, "bob", &files);
    hand_in(&to, "vector-clock", &files);
    let error = compare("vector-clock", &class).unwrap_err();
    assert_matches!(error, SimilarError::Occupied(_), "{error}");
    assert!(
        to.join("vector-clock/src/lib.rs").is_file(),
        "the instructor's file is still there"
    );
}
