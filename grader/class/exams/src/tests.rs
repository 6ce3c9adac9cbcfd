use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use course::Course;
use exam_questions::own_code::{CodeQuestion, Subject};
use exam_questions::{Case, OpenQuestion, Pool, Scope, Topic};
use platforms::person::{Id, IdKind, Person};
use spacetime::story::{Event, Node, Step};

use crate::deal::code_of_runs;
use crate::edition::Edition;
use crate::own_code::OwnQuestions;
use crate::{Exam, ExamError, ExamFiles, Papers, Printed};

/// The first three students of an exam that version 0.2.0 has written with the seed `autumn`. Never
/// change them.
const RELEASED: [&str; 2] = [
    include_str!("tests/released-sheets.html"),
    include_str!("tests/released-key.html"),
];

/// An exam for two students from the next release, whose key lists their ids.
const RELEASED_WITH_IDS: [&str; 2] = [
    include_str!("tests/with-ids-sheets.html"),
    include_str!("tests/with-ids-key.html"),
];

/// An exam from the release after that, whose codes also cover the open question.
const RELEASED_WITH_LONG_CODES: [&str; 2] = [
    include_str!("tests/long-codes-sheets.html"),
    include_str!("tests/long-codes-key.html"),
];

/// Builds two topics with `runs` runs each. The last step of a run is the wrong one, and sends
/// `secret`.
fn pool(runs: usize, steps: usize) -> Pool {
    let mut pool = Pool::default();
    for name in ["vote", "append"] {
        let mut topic = Topic::default();
        topic.narration.rule = "Vote once.".to_owned();
        for run in 0..runs {
            let mut case = Case::default();
            case.trace.start.push(Node::default());
            case.trace.steps = vec![Step::new(Event::Local(0, format!("{name} {run}"))); steps];
            case.step = steps - 1;
            case.forbidden = Some("secret".to_owned());
            case.trace.steps[steps - 1]
                .sent
                .push((0, "secret".to_owned()));
            topic.breaches.push(case);
        }
        pool.topics.push(topic);
    }
    for text in ["Why vote?", "Why append?", "And in Paxos?"] {
        pool.open_questions.push(OpenQuestion {
            question: text.to_owned(),
            ..OpenQuestion::default()
        });
    }
    pool
}

fn code_question() -> CodeQuestion {
    CodeQuestion {
        name: String::new(),
        subject: Subject::OwnBug {
            check: Default::default(),
            hints: Vec::new(),
        },
    }
}

fn students(numbers: impl Iterator<Item = usize>) -> Vec<Person> {
    let student = |number| Person {
        name: "<Ada> (A.)".to_owned(),
        ids: vec![
            Id::new(IdKind::StudentNumber, &format!("{number}")),
            Id::new(IdKind::Email, &format!("s{number}@example.org")),
        ],
    };
    numbers.map(student).collect()
}

/// Returns an exam for the students of the released files, who are known only by their addresses.
fn released_exam(numbers: &[usize]) -> Exam {
    let student = |number| {
        let email = format!("s00{number}@example.org");
        Person::new(
            &format!("Student Example00{number}"),
            [(IdKind::Email, &*email)],
        )
    };
    exam(numbers.iter().map(student).collect())
}

/// Reads a folder with these sheets and this key, but no record.
fn read(pages: [&str; 2]) -> Result<Printed, String> {
    read_with("", pages)
}

/// Reads a folder with these files. An empty text means that the file is missing.
fn read_with(record: &str, [sheets, key]: [&str; 2]) -> Result<Printed, String> {
    let folder = tempfile::tempdir().unwrap();
    let files = ExamFiles::new(folder.path(), "raft-core");
    for (path, text) in [
        (&files.record, record),
        (&files.sheets, sheets),
        (&files.key, key),
    ] {
        if !text.is_empty() {
            std::fs::write(path, text).unwrap();
        }
    }
    files.read()
}

fn exam(students: Vec<Person>) -> Exam {
    Exam {
        students,
        submissions: Vec::new(),
        own_questions: BTreeMap::new(),
        notes: Vec::new(),
    }
}

fn edit(exam: &Exam, earlier: [&str; 2], seed: &str, pool: Pool) -> Result<Papers, ExamError> {
    add_to(&read(earlier).unwrap(), exam, seed, pool)
}

fn add_to(printed: &Printed, exam: &Exam, seed: &str, pool: Pool) -> Result<Papers, ExamError> {
    let course = Course::find(Path::new(env!("CARGO_MANIFEST_DIR"))).unwrap();
    let exercise = "raft-core";
    let scope = &Scope::of_exercise(course.outline(), exercise);
    Edition {
        exam,
        printed,
        exercise,
        seed,
        scope,
    }
    .papers(|| Ok(pool))
}

fn first(students: Vec<Person>, seed: &str, pool: Pool) -> Papers {
    edit(&exam(students), ["", ""], seed, pool).unwrap()
}

fn sections(html: &str) -> Vec<&str> {
    let rests = html.split("<section").skip(1);
    rests
        .map(|rest| rest.split_once("</section>").unwrap().0)
        .collect()
}

/// Returns the parts of the sheets' codes that depend only on their runs.
fn codes(papers: &Papers) -> BTreeSet<String> {
    let printed = read_with(&papers.record, ["", ""]).unwrap();
    let codes = printed
        .entries
        .iter()
        .map(|entry| code_of_runs(&entry.code));
    codes.map(str::to_owned).collect()
}

/// The pool has 288 sheets, so many students draw again.
#[test]
fn the_order_of_the_roster_changes_no_sheet_and_none_asks_about_a_foreign_subject() {
    let up = first(students(0..200), "spring", pool(12, 6));
    let down = first(students((0..200).rev()), "spring", pool(12, 6));
    assert!(
        sections(&up.sheets)
            .iter()
            .eq(sections(&down.sheets).iter().rev())
    );
    assert_eq!(codes(&up).len(), 200);
    assert_eq!(up.sheets.matches("Why ").count(), 200);
    assert!(!up.sheets.contains("Paxos"));
    assert_ne!(
        codes(&first(students(0..200), "autumn", pool(12, 6))),
        codes(&up)
    );
}

#[test]
fn a_printed_sheet_stays_when_the_roster_or_the_course_changes() {
    let old = first(students(10..40), "<s&>", pool(5, 6));
    let mut roster = students((0..38).rev());
    roster[0].name = "Ada Married".to_owned();
    roster[1].ids.remove(0);
    let mut revised = pool(5, 6);
    revised.legend = "A new legend.".to_owned();
    revised.open_questions.remove(0);
    let printed = read_with(&old.record, [&old.sheets, &old.key]).unwrap();
    let new = add_to(&printed, &exam(roster), "<s&>", revised).unwrap();
    assert_eq!((new.kept, new.added, codes(&new).len()), (30, 10, 40));
    assert_eq!(sections(&new.sheets)[..30], sections(&old.sheets));
    assert_eq!(sections(&new.key)[..30], sections(&old.key));
    assert!(
        sections(&new.key)[30].contains("(A.) (9)")
            && sections(&new.sheets)[30].contains("(A.) (9)")
    );
    assert!(
        new.notes[0].ends_with("were kept: <Ada> (A.) (38), <Ada> (A.) (39)"),
        "{:?}",
        new.notes
    );
    assert!(new.notes[1].contains("under another id"), "{:?}", new.notes);

    let class = exam(students(10..40));
    let refusal = edit(&class, [&old.sheets, &old.key], "other", pool(5, 6));
    assert!(matches!(refusal, Err(ExamError::OtherExam)));
}

#[test]
fn an_exam_of_an_earlier_release_is_kept_and_takes_latecomers_and_oral_checks() {
    let class = released_exam(&[3, 1, 2]);
    let same = edit(&class, RELEASED, "autumn", Pool::default()).unwrap();
    assert_eq!([&*same.sheets, &*same.key], RELEASED);

    let mut more = released_exam(&[4, 2]);
    let reasons = ["ill", "away"].map(|reason| OwnQuestions::none("", reason));
    more.own_questions = reasons.into_iter().enumerate().collect();
    let new = edit(&more, RELEASED, "autumn", pool(2, 6)).unwrap();
    assert!(
        new.sheets
            .starts_with(RELEASED[0].strip_suffix("</body></html>").unwrap())
    );
    let key = sections(&new.key);
    let old_key = sections(RELEASED[1]);
    assert_eq!(key[0], old_key[0]);
    assert_eq!(
        key[1],
        format!(
            "{}<p><b>No question about the student's code: </b>away</p>",
            old_key[1]
        )
    );
    assert!(key[3].contains("Example004") && key[3].contains("ill</p>"));
    let printed = read_with(&new.record, [&new.sheets, &new.key]).unwrap();
    let again = add_to(&printed, &more, "autumn", pool(2, 6)).unwrap();
    assert_eq!((again.sheets, again.key), (new.sheets, new.key));
}

#[test]
fn new_questions_follow_the_oral_check_of_an_earlier_release() {
    const OLD: &str = "<p><b>Oral check: </b>Explain <code>merge</code>.</p>";
    let key = RELEASED[1].replacen("</section>", &format!("{OLD}</section>"), 1);
    let mut class = released_exam(&[1, 2, 3]);
    let own = OwnQuestions {
        questions: vec![code_question(); 3],
        ..OwnQuestions::default()
    };
    class.own_questions.insert(0, own);
    let papers = edit(&class, [RELEASED[0], &key], "autumn", Pool::default()).unwrap();
    let (_, after) = papers.key.split_once(OLD).expect("the old question stays");
    assert_eq!(after.matches("Oral check: ").count(), 3, "{after}");
}

#[test]
fn the_marked_code_of_a_latecomer_is_outlined_in_an_exam_of_an_earlier_release() {
    let mut class = released_exam(&[1, 2, 3]);
    let own = OwnQuestions {
        questions: vec![code_question(); 3],
        ..OwnQuestions::default()
    };
    class.own_questions.insert(2, own);
    let papers = edit(&class, RELEASED_WITH_IDS, "autumn", Pool::default()).unwrap();
    let (style, _) = papers.sheets.split_once("</style>").unwrap();
    assert_eq!(style.matches("mark { ").count(), 1, "{style}");
    assert_eq!(
        sections(&papers.sheets)[..2],
        sections(RELEASED_WITH_IDS[0])
    );
}

#[test]
fn an_exam_whose_key_lists_ids_knows_its_students_by_any_of_them() {
    // The sheets have their student numbers.
    for files in [RELEASED_WITH_IDS, RELEASED_WITH_LONG_CODES] {
        let class = released_exam(&[2, 1]);
        let same = edit(&class, files, "autumn", Pool::default()).unwrap();
        assert_eq!([&*same.sheets, &*same.key], files);

        let class = released_exam(&[3, 2, 1]);
        let more = edit(&class, files, "autumn", pool(2, 6)).unwrap();
        assert_eq!((more.kept, more.added), (2, 1));
        assert_eq!(sections(&more.sheets)[..2], sections(files[0]));
        assert_eq!(sections(&more.key)[..2], sections(files[1]));
    }
}

#[test]
fn the_record_gives_the_same_pages_whatever_has_become_of_the_course() {
    let class = released_exam(&[1, 2]);
    for pages in [RELEASED, RELEASED_WITH_IDS, RELEASED_WITH_LONG_CODES] {
        let migrated = edit(&class, pages, "autumn", Pool::default()).unwrap();
        for left in [pages, [pages[0], ""], ["", pages[1]], ["", ""]] {
            let printed = read_with(&migrated.record, left).unwrap();
            let again = add_to(&printed, &class, "autumn", Pool::default()).unwrap();
            assert_eq!([&*again.sheets, &*again.key], pages);
            assert_eq!(again.record, migrated.record);
        }
    }
}

/// The text is a sample of the record's first version, so never change it.
#[test]
fn a_stored_record_opens() {
    let record = r#"{"version": 1, "exam": {
        "seed": "autumn",
        "sheets": {"before": "<main>", "after": "</main>"},
        "key": {"before": "<h1>Key</h1>", "after": ""},
        "entries": [{
            "label": "Ada (17)", "main_ids": ["17"], "ids": ["17", "s001@example.org"],
            "code": "0A1B2C3D4E5F", "sheet": "<section>Why?", "answers": "<section>Because.",
            "oral_check": " Ask."
        }]
    }}"#;
    let printed = read_with(record, ["", ""]).unwrap();
    let papers = add_to(&printed, &released_exam(&[1]), "autumn", Pool::default()).unwrap();
    assert_eq!(papers.sheets, "<main><section>Why?</section></main>");
    assert_eq!(papers.key, "<h1>Key</h1><section>Because. Ask.</section>");
}

#[test]
fn a_page_that_differs_from_the_record_is_not_replaced() {
    let old = first(students(0..2), "s", pool(2, 6));
    let windows = format!("\u{feff}{}\r\n", old.key.replace('\n', "\r\n"));
    assert!(read_with(&old.record, [&old.sheets, &windows]).is_ok());

    let edited = old.sheets.replace("Give your reasons.", "Be brief.");
    let newer = old.record.replace("\"version\": 1", "\"version\": 2");
    for (record, sheets, cause) in [
        (&*old.record, &edited, "raft-core-sheets.html differs from"),
        (&old.record[..100], &old.sheets, "exam.json is damaged"),
        (&newer, &old.sheets, "a newer release"),
    ] {
        let refusal = read_with(record, [sheets, &old.key]).err().unwrap();
        assert!(refusal.contains(cause), "expected `{cause}` in: {refusal}");
    }

    // The refusal advises deleting the record to keep the edit.
    let kept = edit(&exam(students(0..2)), [&edited, &old.key], "s", pool(2, 6)).unwrap();
    assert_eq!(kept.sheets, edited);
}

#[test]
fn without_a_record_a_lost_page_is_written_again_only_with_the_same_runs() {
    let old = first(students(0..7), "s", pool(2, 6));
    let class = exam(students(5..7));
    let restored = edit(&class, ["", &old.key], "s", pool(2, 6)).unwrap();
    assert_eq!(restored.sheets, old.sheets);
    let restored = edit(&class, [&old.sheets, ""], "s", pool(2, 6)).unwrap();
    let answers = |key| {
        sections(key)
            .iter()
            .map(|section| section.split_once("<p>").unwrap().1)
            .collect::<Vec<_>>()
    };
    assert_eq!(answers(&restored.key), answers(&old.key));

    let mut revised = pool(2, 6);
    revised.open_questions.clear();
    let restored = edit(&class, [&old.sheets, ""], "s", revised).unwrap();
    let notes = restored.notes.iter();
    assert_eq!(notes.filter(|note| note.contains("question 3")).count(), 7);
    let refusal = edit(&class, [&old.sheets, ""], "s", pool(2, 7));
    assert!(matches!(refusal, Err(ExamError::OtherExam)));
}

#[test]
fn a_key_that_is_written_again_still_knows_each_student_by_any_id() {
    let old = first(students(0..7), "s", pool(2, 6));
    let restored = edit(&exam(students(0..7)), [&old.sheets, ""], "s", pool(2, 6)).unwrap();
    assert_eq!(restored.key, old.key);

    let mut by_email = students(0..7);
    for student in &mut by_email {
        student.ids.retain(|id| id.kind == IdKind::Email);
    }
    let files = [&*restored.sheets, &*restored.key];
    let again = edit(&exam(by_email), files, "s", pool(2, 6)).unwrap();
    assert_eq!((again.kept, again.added), (7, 0));
}

#[test]
fn a_sheet_with_another_open_question_has_another_code() {
    let old = first(students(0..20), "s", pool(5, 6));
    let mut revised = pool(5, 6);
    revised.open_questions[0].question = "Why vote twice?".to_owned();
    let new = first(students(0..20), "s", revised);
    assert_eq!(codes(&new), codes(&old), "expected the same runs");
    let entries = |papers: &Papers| read([&papers.sheets, ""]).unwrap().entries;
    for (old, new) in entries(&old).iter().zip(entries(&new)) {
        let is_reworded = new.sheet.unwrap().contains("twice?");
        assert_eq!(old.code != new.code, is_reworded, "{}", old.label);
    }
    let refusal = read([&old.sheets, &new.key]).err().unwrap();
    assert!(refusal.contains("is not the key of"), "{refusal}");
}

#[test]
fn a_lost_key_answers_the_printed_question_also_under_a_code_of_the_runs_alone() {
    let papers = first(students(0..7), "s", pool(2, 6));
    let [mut sheets, mut key] = [papers.sheets, papers.key];
    for entry in read([&sheets, ""]).unwrap().entries {
        sheets = sheets.replace(&entry.code, code_of_runs(&entry.code));
        key = key.replace(&entry.code, code_of_runs(&entry.code));
    }
    // Each printed question contains the new one.
    let mut revised = pool(2, 6);
    revised.open_questions.insert(0, OpenQuestion::default());
    revised.open_questions[0].question = "Why".to_owned();
    let restored = edit(&exam(students(0..7)), [&sheets, ""], "s", revised).unwrap();
    for (restored, lost) in sections(&restored.key).iter().zip(sections(&key)) {
        let header = lost.split_once("</header>").unwrap().0;
        let answers = lost.split_once("<p>").unwrap().1;
        assert!(
            restored.starts_with(header) && restored.ends_with(answers),
            "expected {lost}\ngot {restored}"
        );
    }
    assert_eq!(restored.sheets, sheets);
}

#[test]
fn a_file_that_is_not_as_it_was_written_is_refused_with_the_cause() {
    let [sheets, key] = RELEASED;
    let windows = format!("\u{feff}{}\r\n", key.replace('\n', "\r\n"));
    assert_eq!(read([sheets, &windows]).unwrap().seed(), Some("autumn"));
    let cut = &sheets[..sheets.rfind("<section").unwrap()];
    let other = key.replace(", sheet ", ", sheet 0");
    for (texts, cause) in [
        ([cut, key], "cut short"),
        ([key, key], "is not an exam"),
        ([sheets, "<\0h\0t\0m\0"], "UTF-16"),
        ([sheets, &other], "is not the key of"),
    ] {
        let refusal = read(texts).err().unwrap();
        assert!(refusal.contains(cause), "expected `{cause}` in: {refusal}");
    }
}

#[test]
fn no_sheet_is_dealt_twice_or_longer_than_a_page() {
    assert_eq!(codes(&first(students(0..8), "s", pool(2, 6))).len(), 8);
    let papers = edit(&exam(students(0..9)), ["", ""], "s", pool(2, 6));
    let refusal = papers.err().unwrap().to_string();
    assert!(refusal.contains("only 8 different"), "{refusal}");

    let sheets = first(students(0..1), "s", pool(2, 20)).sheets;
    let counts = ["class=\"run\"", "Why "].map(|part| sheets.matches(part).count());
    assert_eq!(counts, [0, 2], "expected the open questions instead");
}

#[test]
fn only_the_key_has_the_answers_and_names_stay_text() {
    let Papers { sheets, key, .. } = first(students(0..1), "s", pool(1, 6));
    assert_eq!(
        sheets.matches("secret").count(),
        2,
        "only the first run shows its last reaction, in the diagram and in the table"
    );
    assert!(
        !sheets.contains("Vote once.") && key.contains("Vote once.") && key.contains("1. Step 6")
    );
    assert!(sheets.contains("&lt;Ada&gt; (A.) (0)") && key.contains("&lt;Ada&gt; (A.) (0)"));
}

#[cfg(unix)]
#[test]
#[ignore = "needs Chromium and axe-core"]
fn sheets_and_key_work_with_a_screen_reader() {
    let papers = first(students(0..2), "s", pool(2, 6));
    let folder = tempfile::tempdir().unwrap();
    let mut browser = test_support::browser::Browser::start();
    for (name, text) in [("key.html", papers.key), ("sheets.html", papers.sheets)] {
        std::fs::write(folder.path().join(name), text).unwrap();
        browser.open(&folder.path().join(name));
        browser.assert_accessible();
    }
    let spoken = browser.spoken();
    for part in [
        "image: Diagram of run 2.",
        "columnheader: Event",
        "rowheader: 6",
        "cell: for you to say",
    ] {
        assert!(spoken.contains(part), "expected `{part}` in:\n{spoken}");
    }
}

#[test]
fn a_name_cannot_reorder_the_text_of_its_sheet() {
    let student = Person::new("Ada\u{202e}\u{1b}Example", [(IdKind::Username, "ada")]);
    assert_eq!(super::pages::label(&student), "Ada  Example (ada)");
}
