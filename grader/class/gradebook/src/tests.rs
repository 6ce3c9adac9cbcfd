use std::collections::BTreeMap;
use std::path::Path;

use jiff::Timestamp;
use platforms::person::{IdKind, Person};
use verdict::score::{Outcome, Points, Times, Verdict};

use crate::calculation::Lateness;
use crate::rules::Conditions;
use crate::rules::Counting;
use crate::standing::standing;
use crate::worth::HandMark;
use crate::{
    Attempt, Contradiction, Correction, Delivery, Gradebook, GradebookError, GradedAs, HandedIn,
    Rules, Standing, StudentKey,
};

fn verdict(points: f64, label: &str) -> Verdict {
    Verdict {
        exercise: "quorum".to_owned(),
        id: "EX99".to_owned(),
        title: "Quorums".to_owned(),
        submission: label.to_owned(),
        folder: None,
        provenance: None,
        outcome: Outcome::Graded,
        summary: String::new(),
        points: Some(Points::from(points)),
        passing_score: 70,
        passed: points >= 70.0,
        broken_rules: Vec::new(),
        criteria: Vec::new(),
        findings: Vec::new(),
        ignored: Vec::new(),
        student_tests: None,
        profile: "full".to_owned(),
        times: Times::default(),
    }
}

fn handed_in(content: &str, points: f64, time: Option<&str>) -> HandedIn {
    HandedIn {
        exercise: "quorum".to_owned(),
        content: content.to_owned(),
        fingerprint: format!("result of {content}"),
        tests: None,
        handed_in_at: time.map(|time| time.parse().unwrap()),
        // Each download is newer than the last.
        downloaded_at: Timestamp::now()
            .max(time.map_or(Timestamp::MIN, |time| time.parse().unwrap())),
        has_zone: true,
        late: None,
        extended_until: None,
        group: None,
        push: None,
        verdict: verdict(points, content),
    }
}

pub(crate) fn new_gradebook() -> Gradebook {
    Gradebook::open(Path::new(":memory:")).unwrap()
}

/// Adds a student with this name, which is also their username.
fn enrol(book: &mut Gradebook, name: &str) -> StudentKey {
    let person = Person::new(name, [(IdKind::Username, name)]);
    book.enrol(&[person]).unwrap()[0]
}

fn record(book: &mut Gradebook, student: StudentKey, one: HandedIn) {
    let handed_in = BTreeMap::from([(student, vec![one])]);
    book.record(&handed_in).unwrap();
}

#[test]
fn two_records_are_merged_when_a_roster_links_their_ids() {
    let mut book = new_gradebook();
    let by_login = Person::new("", [(IdKind::Username, "ada")]);
    let by_mail = Person::new("Ada Example", [(IdKind::Email, "Ada@Example.org")]);
    let keys = book.enrol(&[by_login, by_mail]).unwrap();
    record(&mut book, keys[0], handed_in("a", 80.0, None));

    let both = [
        (IdKind::Username, "ada"),
        (IdKind::Email, "ada@example.org"),
    ];
    let known = book.enrol(&[Person::new("Ada Example", both)]).unwrap();

    // The record with the email address survives, and inherits the other one's attempt.
    assert_eq!(known, [keys[1]]);
    let students = book.students().unwrap();
    assert_eq!(students.len(), 1);
    assert_eq!(students[0].person.name, "Ada Example");
    assert_eq!(book.attempts("quorum").unwrap()[&keys[1]].len(), 1);
    assert_eq!(book.student("ADA@example.org").unwrap().key, keys[1]);
    assert!(matches!(
        book.student("bob"),
        Err(GradebookError::Unknown(_))
    ));
}

#[test]
fn resubmitted_code_is_the_same_attempt_and_keeps_its_first_time() {
    let mut book = new_gradebook();
    let ada = enrol(&mut book, "ada");
    for (content, points, time) in [
        ("a", 50.0, "2026-10-05T20:00:00Z"),
        ("b", 90.0, "2026-10-05T21:00:00Z"),
        ("a", 50.0, "2026-10-06T09:00:00Z"),
    ] {
        record(&mut book, ada, handed_in(content, points, Some(time)));
    }

    let attempts = book.attempts_of("quorum", ada).unwrap();
    let seen = attempts
        .iter()
        .map(|it| (it.number, it.is_current, it.handed_in_at));
    let expected = [
        (1, true, "2026-10-05T20:00:00Z".parse().ok()),
        (2, false, "2026-10-05T21:00:00Z".parse().ok()),
    ];
    assert_eq!(seen.collect::<Vec<_>>(), expected);
}

#[test]
fn the_same_code_does_not_become_late_by_being_submitted_again() {
    let mut book = new_gradebook();
    let ada = enrol(&mut book, "ada");
    for (content, late) in [("a", false), ("b", true), ("a", true)] {
        let mut one = handed_in(content, 90.0, None);
        one.late = Some(late);
        record(&mut book, ada, one);
    }
    let attempts = book.attempts_of("quorum", ada).unwrap();
    let late: Vec<_> = attempts.iter().map(|attempt| attempt.late).collect();
    assert_eq!(late, [Some(false), Some(true)]);
}

#[test]
fn a_result_is_kept_and_another_gradebook_can_take_it_over() {
    let mut first = new_gradebook();
    let mut second = new_gradebook();
    first
        .keep_result("f", &verdict(33.33, "ada"), GradedAs::default())
        .unwrap();
    assert_eq!(second.result("f").unwrap(), None);
    assert_eq!(second.take_results_of(&first).unwrap(), 1);
    assert_eq!(second.result("f").unwrap(), Some(verdict(33.33, "ada")));
}

#[test]
fn a_distrusted_result_counts_until_it_is_replaced() {
    let mut book = new_gradebook();
    let ada = enrol(&mut book, "ada");
    let points = |book: &Gradebook| book.attempts_of("quorum", ada).unwrap()[0].verdict.points;
    record(&mut book, ada, handed_in("a", 69.0, None));

    book.distrust_results_of(ada).unwrap();
    assert_eq!(book.result("result of a").unwrap(), None);
    assert_eq!(points(&book), Some(Points::from(69.0)));

    let again = verdict(100.0, "a");
    book.keep_result("result of a", &again, GradedAs::default())
        .unwrap();
    assert_eq!(book.result("result of a").unwrap(), Some(again));
    assert_eq!(points(&book), Some(Points::from(100.0)));
}

#[test]
fn a_foreign_or_newer_file_is_left_alone() {
    let folder = tempfile::tempdir().unwrap();
    let text = folder.path().join("notes.txt");
    let notes = "not a gradebook, but long enough to have the head of one ".repeat(4);
    std::fs::write(&text, &notes).unwrap();

    let foreign = folder.path().join("foreign.db");
    let other = rusqlite::Connection::open(&foreign).unwrap();
    other
        .execute_batch("CREATE TABLE recipe (name TEXT)")
        .unwrap();
    for path in [&text, &foreign] {
        let error = Gradebook::open(path).unwrap_err();
        assert!(matches!(error, GradebookError::NotAGradebook(_)), "{error}");
    }
    assert_eq!(std::fs::read_to_string(&text).unwrap(), notes);

    let newer = folder.path().join("newer.db");
    let book = Gradebook::open(&newer).unwrap();
    book.connection
        .pragma_update(None, "user_version", 99)
        .unwrap();
    drop(book);
    let error = Gradebook::open(&newer).unwrap_err().to_string();
    assert!(error.contains("format 99"), "{error}");
}

#[test]
fn only_changed_points_are_reported() {
    let mut book = new_gradebook();
    let [ada, bob] = ["ada", "bob"].map(|name| enrol(&mut book, name));
    let mut tell = |of_ada: f64| {
        let points = BTreeMap::from([(ada, of_ada.into()), (bob, Points::whole(100))]);
        book.tell_points("quorum", &points).unwrap()
    };
    assert_eq!(tell(62.5), []);
    let changes = tell(70.0);
    assert_eq!(changes.len(), 1);
    assert_eq!((changes[0].student, changes[0].before), (ada, 62.5.into()));
    assert_eq!(tell(70.0), []);
}

const CLASS: &str = r#"
time-zone = "Europe/Berlin"
due = 2026-10-05T23:59:00
maximum = 20
step = 0.5

[late]
grace = "10m"
per-day = 10
at-most = 40
closes-after = "7d"

[exercises.quorum]
attempt = "last"

[[extensions]]
student = "ada@example.org"
exercise = "quorum"
due = 2026-10-08
reason = "ill"
"#;

fn attempt(number: u32, points: f64, time: Option<&str>) -> Attempt {
    Attempt {
        student: 1,
        number,
        handed_in_at: time.map(|time| time.parse().unwrap()),
        times: time.iter().map(|time| time.parse().unwrap()).collect(),
        late: None,
        commit: None,
        is_time_reused: false,
        is_current: true,
        tests: None,
        extended_until: None,
        group: None,
        content: format!("code {number}"),
        verdict: verdict(points, "a"),
        cap: None,
        marks: Vec::new(),
    }
}

pub(crate) fn parsed(rules: &str) -> Rules {
    Rules::parse(rules, Path::new("class.toml")).unwrap()
}

pub(crate) fn refusal(rules: &str) -> String {
    let refused = Rules::parse(rules, Path::new("class.toml"));
    refused.expect_err(rules).to_string()
}

/// Returns the standing of a student without an extension in an exercise of [`CLASS`].
fn standing_in(exercise: &str, attempts: &[Attempt]) -> Standing {
    standing(attempts, &parsed(CLASS).conditions(exercise, &[]), None).unwrap()
}

/// Returns the points that count for an attempt that `earned` these points and was submitted at
/// `time`.
fn points_at(rules: &str, earned: f64, time: &str) -> f64 {
    let conditions = parsed(rules).conditions("quorum", &[]);
    let attempts = [attempt(1, earned, Some(time))];
    f64::from(standing(&attempts, &conditions, None).unwrap().points)
}

#[test]
fn being_late_costs_what_the_rules_say() {
    let conditions = parsed(CLASS).conditions("vector-clock", &["bob@example.org"]);
    assert_eq!(conditions.attempt, Counting::Best);
    let points = |time| {
        let attempts = [attempt(1, 90.0, time)];
        f64::from(standing(&attempts, &conditions, None).unwrap().points)
    };
    // The deadline is 21:59 in UTC.
    assert_eq!(points(Some("2026-10-05T21:59:00Z")), 90.0);
    assert_eq!(points(Some("2026-10-05T22:09:59Z")), 90.0);
    assert_eq!(points(Some("2026-10-05T22:10:00Z")), 80.0);
    assert_eq!(points(Some("2026-10-06T22:00:00Z")), 70.0);
    assert_eq!(points(Some("2026-10-12T12:00:00Z")), 50.0);
    assert_eq!(points(Some("2026-10-13T12:00:00Z")), 0.0);
    assert_eq!(points(None), 90.0);
}

#[test]
fn the_best_attempt_is_chosen_by_the_whole_grade() {
    let rules = parsed(
        "time-zone = 'UTC'\ndue = 2026-10-05\nlate.per-day = 10\n\
         exercises.quorum.by-hand.design = 40",
    );
    let marked = |number, tests, day: u8, design: Option<u32>| Attempt {
        marks: vec![HandMark {
            points: design.map(Points::whole),
            ..HandMark::full(&rules.by_hand("quorum")[0])
        }],
        ..attempt(number, tests, Some(&format!("2026-10-0{day}T12:00:00Z")))
    };
    let counts = |attempts: &[Attempt], late_days| {
        let conditions = Conditions {
            late_days,
            ..rules.conditions("quorum", &[])
        };
        standing(attempts, &conditions, None)
            .unwrap()
            .attempt
            .number
    };

    // The later attempt gains 15 in the tests, but that is worth only 9 points and a day costs 10.
    assert_eq!(
        counts(&[marked(1, 80.0, 5, None), marked(2, 95.0, 6, None)], 0),
        1
    );
    // Of equals, the newest counts, unless it would use up a late day or is marked lower.
    assert_eq!(
        counts(&[marked(1, 80.0, 4, Some(30)), marked(2, 80.0, 5, None)], 0),
        2
    );
    assert_eq!(
        counts(&[marked(1, 80.0, 5, None), marked(2, 80.0, 6, None)], 1),
        1
    );
    assert_eq!(
        counts(
            &[marked(1, 80.0, 4, Some(30)), marked(2, 80.0, 5, Some(20))],
            0
        ),
        1
    );
    // Low marks are no reason to read a worse attempt.
    assert_eq!(
        counts(&[marked(1, 70.0, 4, None), marked(2, 80.0, 5, Some(0))], 0),
        2
    );
}

#[test]
fn a_day_late_ends_when_the_clocks_show_the_same_time_again() {
    let summer_ends =
        "time-zone = \"Europe/Berlin\"\ndue = 2026-10-24T23:59:00\n[late]\nper-day = 10";
    let points = |time| points_at(summer_ends, 100.0, time);
    // The 25th has 25 hours there.
    assert_eq!(points("2026-10-25T22:59:00Z"), 90.0);
    assert_eq!(points("2026-10-25T23:00:00Z"), 80.0);
    assert_eq!(points("2026-10-26T22:59:00Z"), 80.0);
}

#[test]
fn a_deadline_includes_its_minute_and_closing_counts_days_of_the_calendar() {
    let class = "time-zone = \"Europe/Berlin\"\ndue = 2026-10-20T23:59:00\n[late]\nper-day = 1\n\
                 closes-after = \"7d\"";
    let points = |time| points_at(class, 100.0, time);
    assert_eq!(points("2026-10-20T21:59:30Z"), 100.0);
    assert_eq!(points("2026-10-20T22:00:00Z"), 99.0);
    // The clocks went back on the 25th, so these are 23:30 and 00:00 in Berlin.
    assert_eq!(points("2026-10-27T22:30:00Z"), 93.0);
    assert_eq!(points("2026-10-27T23:00:00Z"), 0.0);
}

#[test]
fn a_span_that_outlasts_the_calendar_never_ends() {
    let class = |late| format!("time-zone = 'UTC'\ndue = 2026-10-05\n[late]\nper-day = 10\n{late}");
    let points = |late| points_at(&class(late), 100.0, "2026-10-07T12:00:00Z");
    assert_eq!(points("closes-after = '9999999d'"), 80.0);
    assert_eq!(points("grace = '9999999d'"), 100.0);
}

#[test]
fn a_submission_at_the_end_of_the_calendar_gets_the_largest_penalty() {
    let class = "time-zone = 'UTC'\ndue = 2026-10-05\n[late]\nper-day = 10\nat-most = 40";
    assert_eq!(points_at(class, 100.0, "9999-12-30T21:00:00Z"), 60.0);
}

#[test]
fn an_extension_never_shortens_a_deadline() {
    let moved = CLASS.replace("2026-10-05T23:59:00", "2026-10-19T23:59:00");
    let rules = parsed(&moved);
    let due = rules.conditions("quorum", &["ada@example.org"]).due;
    let common: Timestamp = "2026-10-19T21:59:00Z".parse().unwrap();
    assert_eq!(due.unwrap().timestamp(), common);
}

#[test]
fn what_comes_after_closing_does_not_replace_the_last_attempt() {
    let attempts = [
        attempt(1, 90.0, Some("2026-10-05T10:00:00Z")),
        attempt(2, 100.0, Some("2026-10-20T10:00:00Z")),
    ];
    let standing = standing_in("quorum", &attempts);
    assert_eq!((standing.attempt.number, standing.points), (1, 90.0.into()));
}

#[test]
fn an_extension_moves_the_deadline_of_its_student_and_exercise_only() {
    let rules = parsed(CLASS);
    let due = |exercise, id| rules.conditions(exercise, &[id]).due.unwrap().timestamp();
    let common: Timestamp = "2026-10-05T21:59:00Z".parse().unwrap();
    assert_eq!(due("quorum", "bob@example.org"), common);
    assert_eq!(due("vector-clock", "ada@example.org"), common);
    // A date without a time means the end of that day.
    let extended: Timestamp = "2026-10-08T21:59:59Z".parse().unwrap();
    assert_eq!(due("quorum", "Ada@example.org"), extended);
}

#[test]
fn the_best_attempt_counts_unless_the_rules_want_the_last() {
    let attempts = [
        attempt(1, 90.0, Some("2026-10-01T10:00:00Z")),
        attempt(2, 60.0, Some("2026-10-02T10:00:00Z")),
    ];
    let number = |exercise| standing_in(exercise, &attempts).attempt.number;
    assert_eq!((number("vector-clock"), number("quorum")), (1, 2));
}

#[test]
fn a_correction_counts_whatever_the_tests_and_the_deadline_say() {
    let rules = parsed(CLASS);
    let late = [attempt(1, 20.0, Some("2026-10-09T10:00:00Z"))];
    let correction = Correction {
        points: Points::from(75.0),
        ..Correction::default()
    };
    let conditions = rules.conditions("vector-clock", &[]);
    let standing = standing(&late, &conditions, Some(&correction)).unwrap();
    assert_eq!(f64::from(standing.points), 75.0);
    assert!(standing.passed);
    assert!(matches!(standing.lateness, Lateness::Late(..)));
}

#[test]
fn points_come_in_steps_of_the_platforms_scale() {
    let rules = parsed(CLASS);
    let scale = rules.scale("quorum");
    assert_eq!(scale.of(100.0), 20.0);
    assert_eq!(scale.of(66.66), 13.0);
    // A failing 69 must stay below the passing grade of 14.
    assert_eq!(scale.of(69.0), 13.5);
    assert_eq!(scale.of(70.0), 14.0);
    assert_eq!(Rules::default().scale("quorum").of(66.66), 66.66);
}

#[test]
fn invalid_rules_are_refused_with_advice() {
    assert!(refusal("maximum = -3").contains("must be more than 0"));
    assert!(refusal("time-zone = \"Berlin\"").contains("like `Europe/Berlin`"));
    assert!(refusal("due = 23:59:00").contains("has no date"));
    assert!(refusal("deadline = 2026-10-05").contains("deadline"));
    assert!(refusal("[late]\nper-day = 400").contains("between 0 and 100"));
    assert!(refusal("[late]\ngrace = \"soon\"").contains("like 10m, 36h or 7d"));
}

#[test]
fn the_example_in_the_manual_is_understood() {
    let manual = include_str!("../../../../docs/reference/class-grading.md");
    let (_, rest) = manual.split_once("```toml\n").unwrap();
    let (example, _) = rest.split_once("```").unwrap();
    let rules = parsed(example);
    let gradebook = new_gradebook();
    assert_eq!(rules.ineffective_settings(&[], &gradebook).unwrap(), []);
    let due = |id| rules.conditions("raft-core", &[id]).due.unwrap();
    assert!(due("ada@example.org") > due("bob@example.org"));
    assert_eq!(rules.scale("vector-clock").maximum, 20.0);
    let chosen = rules.choice("Ada Example_4711_assignsubmission_file");
    assert_eq!(chosen, Some("v2/vector-clock"));
}

/// Gradebooks from earlier releases. Never change them, since every later release must open them.
const FORMATS: [&str; 7] = [
    include_str!("tests/format-1.sql"),
    include_str!("tests/format-2.sql"),
    include_str!("tests/format-3.sql"),
    include_str!("tests/format-4.sql"),
    include_str!("tests/format-5.sql"),
    include_str!("tests/format-6.sql"),
    include_str!("tests/format-7.sql"),
];

/// Each column, as `table.column`.
fn columns(book: &Gradebook) -> Vec<String> {
    let query = "SELECT t.name || '.' || c.name FROM sqlite_schema t, pragma_table_info(t.name) \
                 c ORDER BY 1";
    let mut query = book.connection.prepare(query).unwrap();
    let names = query.query_map([], |row| row.get(0)).unwrap();
    names.map(Result::unwrap).collect()
}

#[test]
fn a_gradebook_of_each_format_opens_with_all_that_is_in_it() {
    for (number, format) in FORMATS.iter().enumerate() {
        println!("format {}", number + 1);
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("class.db");
        let old = rusqlite::Connection::open(&path).unwrap();
        old.execute_batch(format).unwrap();
        drop(old);

        let book = Gradebook::open(&path).unwrap();
        let ada = book.student("ada@example.org").unwrap();
        assert_eq!(ada.person.name, "Ada Example");
        let attempts = &book.attempts("quorum").unwrap()[&ada.key];
        let points: Vec<f64> = attempts
            .iter()
            .map(|attempt| attempt.verdict.points.unwrap().into())
            .collect();
        assert_eq!(points, [50.0, 90.0]);
        let time = "2026-10-05T21:00:00Z".parse().unwrap();
        assert_eq!(attempts[1].times, [time]);
        let corrections = book.corrections("quorum").unwrap();
        assert_eq!(corrections[&ada.key].reason, "the network was down");
        assert!(book.result("result of b").unwrap().is_some());
        let seed = (number >= 4).then_some("our secret");
        assert_eq!(book.seed("quorum").unwrap().as_deref(), seed);
        let version = (number >= 5).then_some(formats::version::Version::Syllabus);
        assert_eq!(book.versions().unwrap().remove("leases"), version);
        let reason = (number >= 6).then_some(crate::Ungraded::ForOtherVersion);
        let ungraded = book.ungraded("quorum").unwrap().remove(&ada.key);
        assert_eq!(ungraded.map(|it| it.reason), reason);
        if number >= 6 {
            // Of Ada's two attempts, only the second was graded with the class's version.
            assert_eq!(book.attempts_of("leases", ada.key).unwrap()[0].number, 2);
            assert_eq!(book.ungraded("leases").unwrap(), BTreeMap::new());
        }
        // From the third format on, it says what was uploaded, and with which overlay.
        let has_records = number >= 2;
        assert_eq!(
            book.upload_records("quorum").unwrap().len(),
            usize::from(has_records)
        );
        assert_eq!(book.overlays().unwrap().contains_key("quorum"), has_records);

        let has_download = number >= 3;
        let download = book.download("quorum").unwrap();
        let is_dated = matches!(download, crate::Download::SavedAt(_));
        assert_eq!(is_dated, has_download, "{download:?}");
        let extension = book.enrolments("quorum").unwrap().remove(&ada.key);
        assert_eq!(
            extension.and_then(|enrolment| enrolment.extended_until),
            has_download.then(|| "2026-10-08T21:59:00Z".parse().unwrap())
        );

        let new = new_gradebook();
        assert_eq!(
            columns(&book),
            columns(&new),
            "a released migration has changed"
        );
    }
}

#[test]
fn an_overlay_that_only_the_results_name_is_unknown_until_it_is_used() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("class.db");
    let old = rusqlite::Connection::open(&path).unwrap();
    old.execute_batch(FORMATS[1]).unwrap();
    let with_overlay = "UPDATE result SET course = 'Splitbrain, the tests and specs in ../ours'";
    old.execute_batch(with_overlay).unwrap();
    drop(old);

    let mut book = Gradebook::open(&path).unwrap();
    let expected = [("quorum".to_owned(), "../ours".into())];
    assert_eq!(book.unknown_overlays().unwrap(), expected.into());
    let used = crate::Overlay {
        is_used: true,
        ..crate::Overlay::default()
    };
    book.keep_overlays(&[("quorum".to_owned(), used)].into())
        .unwrap();
    assert_eq!(book.unknown_overlays().unwrap(), BTreeMap::new());
}

#[test]
fn an_overlay_below_the_gradebooks_folder_moves_with_it() {
    let folder = tempfile::tempdir().unwrap();
    let [term, moved] =
        ["term", "moved"].map(|name| folder.path().canonicalize().unwrap().join(name));
    std::fs::create_dir(&term).unwrap();
    let overlay = |folder: &Path| crate::Overlay {
        folder: Some(folder.to_owned()),
        files: [("quorum.json".to_owned(), "{}".to_owned())].into(),
        is_used: true,
    };
    let overlays = |term: &Path| {
        let folders = [
            ("near", term.join("ours")),
            ("far", folder.path().join("ours")),
        ];
        BTreeMap::from(folders.map(|(name, folder)| (name.to_owned(), overlay(&folder))))
    };
    let mut book = Gradebook::open(&term.join("class.db")).unwrap();
    book.keep_overlays(&overlays(&term)).unwrap();
    drop(book);
    std::fs::rename(&term, &moved).unwrap();
    let book = Gradebook::open(&moved.join("class.db")).unwrap();
    assert_eq!(book.overlays().unwrap(), overlays(&moved));
}

/// A second assistant has to roll back the journal of a run that was killed.
#[cfg(unix)]
#[test]
fn the_journal_has_the_permissions_of_the_gradebook() {
    use std::os::unix::fs::PermissionsExt;

    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("class.db");
    let book = Gradebook::open(&path).unwrap();
    std::fs::set_permissions(&path, PermissionsExt::from_mode(0o664)).unwrap();
    let unfinished = "BEGIN; INSERT INTO student (name) VALUES ('Ada')";
    book.connection.execute_batch(unfinished).unwrap();
    let journal = folder.path().join("class.db-journal").metadata().unwrap();
    assert_eq!(journal.permissions().mode() & 0o777, 0o664);
}

/// Records one submission by `members`, and returns its owners.
fn deliver(
    book: &mut Gradebook,
    label: &str,
    content: &str,
    members: &[Person],
) -> Vec<StudentKey> {
    let mut one = handed_in(content, 80.0, None);
    one.verdict.submission = label.to_owned();
    one.group = (members.len() > 1).then(|| label.to_owned());
    let delivery = Delivery {
        members,
        handed_in: &[one],
    };
    let entered = book.enter(&[delivery], None, Contradiction::Ask).unwrap();
    assert_eq!(entered.unclear, []);
    entered.owners.into_iter().flatten().collect()
}

/// Returns each student's name and number of attempts.
fn held(book: &Gradebook) -> Vec<(String, usize)> {
    let attempts = book.attempts("quorum").unwrap();
    let students = book.students().unwrap().into_iter();
    students
        .map(|student| {
            let own = attempts.get(&student.key).map_or(0, Vec::len);
            (student.person.name, own)
        })
        .collect()
}

#[test]
fn a_roster_replaces_the_placeholders_of_earlier_runs() {
    let mut book = new_gradebook();
    let nameless = [Person::new("ada", [(IdKind::Folder, "ada")])];
    let ada = [Person::new(
        "Ada Example",
        [(IdKind::Email, "ada@example.org")],
    )];

    let key = deliver(&mut book, "ada", "first", &nameless)[0];
    book.correct(key, "quorum", 75.0.into(), "oral exam")
        .unwrap();
    let correction = book.corrections("quorum").unwrap()[&key].clone();
    let key = deliver(&mut book, "ada", "second", &ada)[0];
    assert_eq!(held(&book), [("Ada Example".to_owned(), 1)]);
    assert_eq!(book.corrections("quorum").unwrap()[&key], correction);

    // Bob is known only by his participant number until the names are revealed.
    let number = (IdKind::MoodleParticipant, "53");
    let hidden = [Person::new("53", [number])];
    let bob = [Person::new(
        "Bob Sample",
        [number, (IdKind::Email, "bob@example.org")],
    )];
    deliver(&mut book, "Participant_53", "third", &hidden);
    deliver(&mut book, "Bob_53", "fourth", &bob);
    assert_eq!(held(&book)[1..], [("Bob Sample".to_owned(), 1)]);

    // If a later run has no roster, Ada keeps her submission.
    assert_eq!(deliver(&mut book, "ada", "second", &nameless), [key]);
    assert_eq!(held(&book)[0], ("Ada Example".to_owned(), 1));
}

#[test]
fn a_student_who_left_a_group_loses_its_hand_ins() {
    let mut book = new_gradebook();
    let [ada, bob] = ["ada", "bob"]
        .map(|name| Person::new(name, [(IdKind::Email, &*format!("{name}@example.org"))]));
    let own = |name: &str, attempts| (name.to_owned(), attempts);
    deliver(&mut book, "team1", "first", &[ada.clone(), bob]);
    assert_eq!(held(&book), [own("ada", 1), own("bob", 1)]);
    deliver(&mut book, "team1", "second", &[ada]);
    assert_eq!(held(&book), [own("ada", 2), own("bob", 0)]);
}

#[test]
fn the_version_that_was_handed_in_last_is_the_last_attempt() {
    let mut first = attempt(1, 90.0, Some("2026-10-01T10:00:00Z"));
    let second = attempt(2, 60.0, Some("2026-10-02T10:00:00Z"));
    let counts = |again: &str, first: &mut Attempt| {
        first.times.push(again.parse().unwrap());
        let attempts = [first.clone(), second.clone()];
        standing_in("quorum", &attempts).attempt.number
    };
    // Resubmitting the old version makes it the last attempt, but only before closing.
    assert_eq!(counts("2026-10-20T10:00:00Z", &mut first.clone()), 2);
    assert_eq!(counts("2026-10-03T10:00:00Z", &mut first), 1);
}

#[test]
fn a_penalty_can_be_a_share_of_what_was_earned() {
    let rules = "due = 2026-10-05T12:00:00Z\n[late]\nper-day = 10\nof-earned = true\nat-most = 30";
    let points = |time| points_at(rules, 80.0, time);
    assert_eq!(points("2026-10-07T11:00:00Z"), 64.0); // 20% of 80
    assert_eq!(points("2026-10-25T11:00:00Z"), 56.0);
}

#[test]
fn late_days_are_taken_before_points_are() {
    let rules = "due = 2026-10-05T12:00:00Z\nlate-days = 3\n[late]\nper-day = 10";
    let rules = parsed(rules);
    let taken = |time, left| {
        let mut conditions = rules.conditions("quorum", &[]);
        assert_eq!(conditions.late_days, 3);
        conditions.late_days = left;
        let standing = standing(&[attempt(1, 100.0, Some(time))], &conditions, None).unwrap();
        (f64::from(standing.points), standing.late_days)
    };
    assert_eq!(taken("2026-10-05T11:00:00Z", 3), (100.0, 0));
    assert_eq!(taken("2026-10-07T11:00:00Z", 3), (100.0, 2));
    assert_eq!(taken("2026-10-07T11:00:00Z", 1), (90.0, 1));
    assert_eq!(taken("2026-10-09T11:00:00Z", 3), (90.0, 3));
}

#[test]
fn hand_ins_stay_open_as_long_as_one_can_change_the_points() {
    // The deadline is 5 October, and the answer a day of that month.
    for (rules, points, expected) in [
        ("", None, Some("05 23:59")),
        ("", Some(99.0), Some("05 23:59")),
        ("", Some(100.0), None),
        ("attempt = 'last'", Some(100.0), Some("05 23:59")),
        ("late.grace = '10m'", None, Some("06 00:09")),
        ("late.closes-after = '7d'", Some(99.0), Some("12 23:59")),
        ("late.per-day = 10", None, Some("14 23:59")),
        ("late.per-day = 10", Some(70.0), Some("07 23:59")),
        ("late.per-day = 10", Some(69.9), Some("08 23:59")),
        ("late.per-day = 10", Some(95.0), Some("05 23:59")),
        (
            "late.per-day = 10\nlate-days = 2",
            Some(95.0),
            Some("07 23:59"),
        ),
        (
            "late = { per-day = 10, at-most = 30 }",
            None,
            Some("07 23:59"),
        ),
        (
            "late = { per-day = 10, closes-after = '3d' }",
            None,
            Some("08 23:59"),
        ),
        (
            "late = { per-day = 50, closes-after = '3d' }",
            None,
            Some("06 23:59"),
        ),
        (
            "late = { per-day = 50, at-most = 50, closes-after = '3d' }",
            None,
            Some("08 23:59"),
        ),
        (
            "late = { per-day = 50, closes-after = '3d' }\nattempt = 'last'",
            Some(90.0),
            Some("08 23:59"),
        ),
        (
            "extensions = [{ student = 'Ada', due = 2026-10-20 }]",
            None,
            Some("20 23:59"),
        ),
    ] {
        let text = format!("time-zone = 'UTC'\ndue = 2026-10-05\n{rules}");
        let conditions = parsed(&text).conditions("quorum", &["ada"]);
        let end = crate::standing::open_until(&conditions, None, points.map(Points::from));
        let end = end.map(|end| end.strftime("%d %H:%M").to_string());
        assert_eq!(end.as_deref(), expected, "{rules}, with {points:?}");
    }
    let granted = "2026-10-20T12:00:30Z".parse().ok();
    for rules in ["", "due = 2026-10-05"] {
        let conditions = parsed(rules).conditions("quorum", &[]);
        assert_eq!(
            crate::standing::open_until(&conditions, granted, None),
            granted
        );
    }
}

#[test]
fn work_that_fails_leaves_the_gradebook_as_it_was() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let mut book = Gradebook::open(file.path()).unwrap();
    let enrol = |book: &mut Gradebook, name: &str, outcome: Result<(), ()>| {
        enrol(book, name);
        outcome
    };
    let refused = book.all_or_nothing(|book| {
        book.all_or_nothing(|book| enrol(book, "ada", Ok(())))
            .unwrap()?;
        enrol(book, "bo", Err(()))
    });
    assert_eq!(refused.unwrap(), Err(()));
    let accepted = book.all_or_nothing(|book| {
        book.all_or_nothing(|book| enrol(book, "cy", Err(())))
            .unwrap()
            .unwrap_err();
        enrol(book, "di", Ok(()))
    });
    assert_eq!(accepted.unwrap(), Ok(()));
    let students = Gradebook::open(book.path()).unwrap().students().unwrap();
    let names = students.iter().map(|student| student.person.name.as_str());
    assert_eq!(names.collect::<Vec<_>>(), ["di"]);
}

#[test]
fn attempts_share_a_score_only_if_each_of_their_tests_ended_alike() {
    let mut book = new_gradebook();
    let statuses = ["passed", "passed", "failed", "passed"];
    for (at, status) in statuses.into_iter().enumerate() {
        let name = at.to_string();
        let student = enrol(&mut book, &name);
        record(&mut book, student, handed_in(&name, at as f64, None));
        let sql = "INSERT INTO test_outcome VALUES ('result of ' || ?, 'majority', ?)";
        book.connection.execute(sql, [&name, status]).unwrap();
    }
    let points = |score: &dyn Fn(&Verdict) -> Option<Verdict>| -> Vec<f64> {
        let attempts = book
            .scored_attempts("quorum", &test_support::fixtures::quorum_spec(), score)
            .unwrap();
        attempts
            .values()
            .map(|own| own[0].verdict.points.unwrap().into())
            .collect()
    };
    assert_eq!(
        points(&|verdict| Some(verdict.clone())),
        [0.0, 0.0, 2.0, 0.0]
    );
    // Attempts that cannot be rescored do not share their points.
    assert_eq!(points(&|_| None), [0.0, 1.0, 2.0, 3.0]);
}

#[test]
fn only_a_submission_of_several_students_makes_a_group() {
    let mut book = new_gradebook();
    let people = ["ada", "bob", "cy"].map(|name| Person::new(name, [(IdKind::Username, name)]));
    deliver(&mut book, "Owls", "first", &people[..2]);
    deliver(&mut book, "cy", "second", &people[2..]);
    assert_eq!(book.groups().unwrap(), ["Owls"]);
}

/// Every release changes all fingerprints, because they cover the workspace's version.
#[test]
fn grading_the_same_code_under_a_new_fingerprint_keeps_the_attempt() {
    let mut book = new_gradebook();
    let ada = enrol(&mut book, "ada");
    let first = handed_in("a", 90.0, Some("2026-10-05T20:00:00Z"));
    let mut again = handed_in("a", 90.0, None);
    again.fingerprint = "from the next release".to_owned();
    record(&mut book, ada, first.clone());
    record(&mut book, ada, again);

    let attempts = book.attempts_of("quorum", ada).unwrap();
    assert_eq!(attempts.len(), 1);
    assert_eq!(attempts[0].handed_in_at, first.handed_in_at);
    assert!(book.result(&first.fingerprint).unwrap().is_some());
}
