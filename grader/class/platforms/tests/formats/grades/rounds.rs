//! Tests that repeated uploads preserve what the instructor has entered on the platform.

use jiff::Timestamp;
use platforms::grades::{Filled, Grade, Records, Timing, note_scores, parse_number, update};
use platforms::person::{IdKind, Person};

use super::{table, text};

const NAMES: [&str; 3] = ["Ada", "Bo", "Cy"];
const ADA: usize = 0;
const BO: usize = 1;
const CY: usize = 2;

#[derive(Debug, Clone, Copy, Default, PartialEq)]
enum Kind {
    #[default]
    Moodle,
    GermanMoodle,
    MoodleWithoutComments,
    Canvas,
}

#[derive(Clone, Default)]
struct Entry {
    points: Option<f64>,
    /// The comment as HTML.
    comment: String,
    graded_at: Option<i64>,
    submitted_at: i64,
    is_reopened: bool,
}

/// A download, and its time.
type Download = (String, i64);

/// A model of an assignment in Moodle 4.2 or Canvas, together with our upload records. Time is
/// counted in hours, and each action takes one.
#[derive(Default)]
struct Platform {
    kind: Kind,
    decimals: usize,
    entries: [Entry; 3],
    now: i64,
    records: Records,
    overwrite: bool,
    timings: [Timing; 3],
    /// What Canvas's late policy deducts from a score that is entered for a late submission.
    late_deduction: f64,
}

impl Platform {
    fn new(kind: Kind) -> Self {
        Self {
            kind,
            decimals: 2,
            ..Self::default()
        }
    }

    fn tick(&mut self) -> i64 {
        self.now += 1;
        self.now
    }

    fn download(&mut self) -> Download {
        let is_german = self.kind == Kind::GermanMoodle;
        let has_comments = self.kind != Kind::MoodleWithoutComments;
        let time = |hour: i64| {
            if is_german {
                format!("\"Montag, 14. Dezember 2026, {hour:02}:00\"")
            } else {
                format!("\"Monday, 14 December 2026, {hour:02}:00\"")
            }
        };
        let number = |points: f64| {
            let scale = 10_f64.powi(self.decimals as i32);
            format!("{:.*}", self.decimals, (points * scale).round() / scale)
        };
        let mut file = match self.kind {
            Kind::Canvas => "Student,ID,Section,Homework (5512)\n    Points Possible,,,20.00",
            Kind::GermanMoodle => {
                "ID,Vollständiger Name,Status,Bewertung,Bestwertung,Bewertung kann geändert werden,\
                 Zuletzt geändert (Abgabe),Zuletzt geändert (Bewertung),Feedback als Kommentar"
            }
            _ => {
                "Identifier,Full name,Status,Grade,Maximum grade,Grade can be changed,\
                 Last modified (submission),Last modified (grade),Feedback comments"
            }
        }
        .to_owned();
        if !has_comments {
            file = file.replace(",Feedback comments", "");
        }

        for (at, entry) in self.entries.iter().enumerate() {
            let name = NAMES[at];
            let points = entry.points.map(number).unwrap_or_default();
            if self.kind == Kind::Canvas {
                file += &format!("\n{name},{at},A,{points}");
                continue;
            }
            let status = if entry.is_reopened {
                "Reopened"
            } else {
                "Submitted for grading"
            };
            let graded_at = entry.graded_at.map_or("-".to_owned(), time);
            let maximum = number(20.0);
            let submitted_at = time(entry.submitted_at);
            file += &format!(
                "\n\
                 Participant \
                 {at},{name},{status},{points},{maximum},Yes,{submitted_at},{graded_at}"
            );
            if has_comments {
                file += &format!(
                    ",\"{}\"",
                    without_markup(&entry.comment).replace('"', "\"\"")
                );
            }
        }
        (file + "\n", self.tick())
    }

    /// Fills `download` in with these points, each with a comment that names them.
    fn fill(&mut self, download: &Download, points: [Option<f64>; 3]) -> Filled {
        let grades = (0..3).map(|at| {
            let id = at.to_string();
            let ids = [IdKind::MoodleParticipant, IdKind::CanvasUser].map(|kind| (kind, &*id));
            Grade {
                is_open: false,
                person: Person::new(NAMES[at], ids),
                points: points[at],
                timing: self.timings[at],
                comment: points[at]
                    .map(|points| format!("{points} points\n  expected `Vec<u8>` & \"more\"")),
            }
        });
        let saved_at = Timestamp::from_second(download.1 * 3600).unwrap();
        let grades = grades.collect::<Vec<_>>();
        let overwrite = self.overwrite;
        update(
            table(&download.0),
            None,
            saved_at,
            &grades,
            20.0,
            &|_| overwrite,
            &mut self.records,
        )
        .unwrap()
    }

    /// Imports a file, without the option that lets Moodle overwrite newer grades.
    fn upload(&mut self, filled: &Filled) {
        let file = table(text(filled));
        let now = self.tick();
        for row in file.rows() {
            let Some(at) = NAMES
                .iter()
                .position(|name| row.iter().any(|cell| cell == *name))
            else {
                continue;
            };
            let entry = &mut self.entries[at];
            let points = parse_number(&row[3]);
            if self.kind == Kind::Canvas {
                let is_late = self.timings[at] != Timing::NotLate;
                let deduction = if is_late { self.late_deduction } else { 0.0 };
                if points != entry.points {
                    entry.points = points.map(|points| (points - deduction).max(0.0));
                }
                continue;
            }

            // Moodle cannot parse German dates.
            let clock = if row[7].contains("Dezember") {
                None
            } else {
                row[7].rsplit_once(' ')
            };
            let hour = clock.and_then(|(_, clock)| clock[..2].parse::<i64>().ok());
            let comment = row.iter().nth(8).unwrap_or(&entry.comment).to_owned();
            let points = points.or(entry.points);
            if entry.graded_at <= hour && (points != entry.points || comment != entry.comment) {
                entry.points = points;
                entry.comment = comment;
                entry.graded_at = Some(now);
            }
        }
    }

    /// Downloads, fills in and uploads.
    fn round(&mut self, points: [Option<f64>; 3]) -> Filled {
        let download = self.download();
        let filled = self.fill(&download, points);
        self.upload(&filled);
        filled
    }

    fn by_hand(&mut self, student: usize) -> &mut Entry {
        self.entries[student].graded_at = Some(self.tick());
        &mut self.entries[student]
    }

    fn points(&self) -> [Option<f64>; 3] {
        self.entries.each_ref().map(|entry| entry.points)
    }
}

fn without_markup(html: &str) -> String {
    let html = html.replace("</p>", "   ");
    let text: String = html
        .split('<')
        .map(|part| part.split_once('>').map_or(part, |(_, text)| text))
        .collect();
    let entities = [
        ("&lt;", "<"),
        ("&gt;", ">"),
        ("&quot;", "\""),
        ("&nbsp;", "\u{a0}"),
        ("&amp;", "&"),
    ];
    entities
        .iter()
        .fold(text, |text, (entity, sign)| text.replace(entity, sign))
}

/// Ada and Bo have these points, and Cy has none.
fn points(ada: f64, bo: f64) -> [Option<f64>; 3] {
    [Some(ada), Some(bo), None]
}

/// The students in the note that contains `part`; none if there is no such note.
fn named(filled: &Filled, part: &str) -> Option<String> {
    let note = filled.notes.iter().find(|note| note.text.contains(part))?;
    Some(note.people.join("; "))
}

#[track_caller]
fn assert_named(filled: &Filled, part: &str, expected: &str) {
    assert_eq!(named(filled, part).as_deref(), Some(expected), "{part}");
}

fn on_each_platform(test: impl Fn(Platform)) {
    for kind in [
        Kind::Moodle,
        Kind::GermanMoodle,
        Kind::MoodleWithoutComments,
        Kind::Canvas,
    ] {
        println!("{kind:?}");
        test(Platform::new(kind));
    }
}

#[test]
fn a_zero_from_before_the_first_run_stays_until_it_is_overwritten() {
    const COMMENT: &str = "<p>Plagiarism, see <a href='case'>the case</a></p>";
    on_each_platform(|mut platform| {
        let ada = platform.by_hand(ADA);
        ada.points = Some(0.0);
        ada.comment = COMMENT.to_owned();
        for _ in 0..2 {
            let filled = platform.round(points(20.0, 12.0));
            assert_eq!(platform.points(), points(0.0, 12.0));
            assert_eq!(platform.entries[ADA].comment, COMMENT);
            assert_named(&filled, "by hand", "Ada (0 instead of 20)");
            assert!(!text(&filled).contains("Ada"));
        }
        platform.overwrite = true;
        let filled = platform.round(points(20.0, 12.0));
        assert_named(&filled, "As you asked", "Ada (0 becomes 20)");
        platform.overwrite = false;
        platform.round(points(19.0, 11.0));
        assert_eq!(platform.points(), points(19.0, 11.0));
    });
}

#[test]
fn an_upload_to_canvas_leaves_alone_the_grades_that_it_does_not_change() {
    let mut platform = Platform::new(Kind::Canvas);
    platform.round(points(20.0, 12.0));
    let export = platform.download();
    platform.by_hand(BO).points = Some(15.0);
    platform.by_hand(CY).points = Some(9.0);

    let filled = platform.fill(&export, points(19.0, 12.0));
    platform.upload(&filled);

    assert_eq!(platform.points(), [Some(19.0), Some(15.0), Some(9.0)]);
    assert_eq!(filled.filled, 1);
}

#[test]
fn a_second_upload_from_one_export_undoes_the_first() {
    let mut platform = Platform::new(Kind::Canvas);
    platform.round(points(20.0, 12.0));
    let export = platform.download();
    for wanted in [[Some(5.0), None, Some(9.0)], points(20.0, 12.0)] {
        let filled = platform.fill(&export, wanted);
        platform.upload(&filled);
        assert_eq!(platform.points(), wanted);
    }

    // Cy's grade is removed only once.
    let export = platform.download();
    platform.by_hand(CY).points = Some(7.0);
    for _ in 0..2 {
        let filled = platform.fill(&export, points(20.0, 12.0));
        platform.upload(&filled);
        assert_eq!(platform.points()[CY], Some(7.0));
    }
}

#[test]
fn a_grade_that_is_set_back_to_an_earlier_one_stays() {
    on_each_platform(|mut platform| {
        platform.round(points(6.6, 12.0));
        platform.round(points(17.0, 12.0));
        assert_eq!(platform.points(), points(17.0, 12.0));
        platform.by_hand(ADA).points = Some(6.6);
        for _ in 0..2 {
            let filled = platform.round(points(17.0, 12.0));
            assert_eq!(platform.points(), points(6.6, 12.0));
            assert_named(&filled, "by hand", "Ada (6.6 instead of 17)");
        }
    });
}

#[test]
fn all_grades_of_an_upload_may_be_set_back() {
    on_each_platform(|mut platform| {
        platform.round(points(6.6, 12.0));
        platform.round(points(17.0, 13.0));
        platform.by_hand(ADA).points = Some(6.6);
        platform.by_hand(BO).points = Some(12.0);
        platform.round(points(17.0, 13.0));
        assert_eq!(platform.points(), points(6.6, 12.0));
    });
}

#[test]
fn files_that_were_never_uploaded_lose_no_grade() {
    on_each_platform(|mut platform| {
        let download = platform.download();
        let first = platform.fill(&download, points(6.6, 12.0));
        assert_eq!(named(&first, "An earlier run"), None);
        let second = platform.fill(&download, points(7.0, 12.0));
        assert!(named(&second, "An earlier run").is_some());
        platform.upload(&second);
        assert_eq!(platform.points(), points(7.0, 12.0));

        let download = platform.download();
        platform.fill(&download, points(17.0, 13.0));
        platform.fill(&download, points(18.0, 13.0));
        if platform.kind == Kind::Canvas {
            // Its export looks the same as if both grades had been set back by hand.
            let filled = platform.round(points(18.0, 13.0));
            assert_named(
                &filled,
                "was not uploaded",
                "Ada (7 instead of 18); Bo (12 instead of 13)",
            );
            platform.overwrite = true;
        }
        platform.round(points(18.0, 13.0));
        assert_eq!(platform.points(), points(18.0, 13.0));
    });
}

#[test]
fn a_download_that_is_known_to_be_old_replaces_nothing() {
    on_each_platform(|mut platform| {
        let old = platform.download();
        let first = platform.fill(&old, points(20.0, 12.0));
        platform.upload(&first);
        platform.by_hand(ADA).points = Some(15.0);
        platform.round(points(20.0, 12.0));
        let filled = platform.fill(&old, points(20.0, 12.0));
        assert_named(&filled, "after this file was downloaded", "Ada; Bo");
        let file = text(&filled);
        assert!(!file.contains("Ada") && !file.contains("Bo"), "{file}");
    });
}

#[test]
fn only_a_date_that_cannot_be_converted_leads_to_the_warning_about_forcing_an_upload() {
    for (month, is_warned) in [("Dezember", false), ("grudnia", true)] {
        let mut moodle = Platform::new(Kind::GermanMoodle);
        moodle.round(points(6.6, 12.0));
        let (file, time) = moodle.download();
        let download = (file.replace("Dezember", month), time);
        let filled = moodle.fill(&download, points(17.0, 12.0));
        for note in ["import cannot read", "If you tick that box"] {
            assert_eq!(named(&filled, note).is_some(), is_warned, "{month}: {note}");
        }
    }
}

#[test]
fn a_removed_grade_stays_removed() {
    on_each_platform(|mut platform| {
        platform.round(points(20.0, 12.0));
        platform.round(points(20.0, 12.0));
        platform.by_hand(ADA).points = None;
        for _ in 0..2 {
            let filled = platform.round(points(20.0, 12.0));
            assert_eq!(platform.points(), [None, Some(12.0), None]);
            assert_named(&filled, "removed", "Ada");
        }
    });
}

#[test]
fn an_emptied_cell_of_a_kept_grade_is_filled_in() {
    let mut moodle = Platform::new(Kind::Moodle);
    moodle.round(points(20.0, 12.0));
    moodle.by_hand(ADA).points = Some(15.0);
    let mut download = moodle.download();
    moodle.fill(&download, points(20.0, 12.0));
    download.0 = download.0.replace("15.00", "");
    moodle.fill(&download, points(20.0, 12.0));
    let filled = moodle.fill(&download, points(20.0, 12.0));
    moodle.upload(&filled);
    assert_eq!(moodle.points(), points(20.0, 12.0));
}

#[test]
fn an_edited_or_deleted_comment_stays_while_its_grade_changes() {
    const COMMENT: &str = "<p>Is <b>a &lt;b</b>?</p><p>See me.</p>";
    let mut moodle = Platform::new(Kind::Moodle);
    moodle.round(points(20.0, 12.0));
    moodle.by_hand(ADA).comment = COMMENT.to_owned();
    moodle.by_hand(BO).comment.clear();
    let filled = moodle.round(points(20.0, 12.0));
    assert_named(&filled, "These students' comments were edited", "Ada; Bo");
    assert_eq!(moodle.entries[ADA].comment, COMMENT);
    let filled = moodle.round(points(17.0, 13.0));
    assert_named(&filled, "formatting", "Ada");
    moodle.round(points(17.0, 13.0));
    assert_eq!(moodle.points(), points(17.0, 13.0));
    assert_eq!(
        moodle.entries[ADA].comment,
        "<p>Is a &lt;b?</p><p>See me.</p>"
    );
    assert_eq!(moodle.entries[BO].comment, "");
}

#[test]
fn rounded_grades_are_recognised_but_never_uploaded() {
    for kind in [Kind::Moodle, Kind::MoodleWithoutComments] {
        let mut moodle = Platform::new(kind);
        moodle.decimals = 0;
        moodle.by_hand(CY).points = Some(9.6);
        let with_cy = |ada, bo| [Some(ada), Some(bo), Some(9.6)];
        moodle.round(points(13.8, 5.5));
        let filled = moodle.round(points(13.8, 5.5));
        assert_eq!(named(&filled, "by hand"), None);
        assert_eq!(moodle.points(), with_cy(13.8, 5.5));
        // The first of these files is not uploaded, and Ada's two grades look the same.
        let download = moodle.download();
        moodle.fill(&download, points(14.2, 17.0));
        moodle.fill(&download, points(14.2, 17.0));
        moodle.round(points(14.2, 17.0));
        assert_eq!(moodle.points(), with_cy(14.2, 17.0));
    }
}

#[test]
fn a_withdrawn_grade_is_removed_or_named() {
    on_each_platform(|mut platform| {
        platform.round([Some(20.0), Some(12.0), Some(11.0)]);
        let filled = platform.round(points(20.0, 12.0));
        assert_eq!(named(&filled, "have no grade"), None);
        if platform.kind != Kind::Canvas {
            assert_named(&filled, "withdrawn", "Cy (11)");
            platform.by_hand(CY).points = None;
        }
        assert_eq!(platform.points(), points(20.0, 12.0));
        assert_eq!(platform.entries[CY].comment, "");
        platform.round([Some(20.0), Some(12.0), Some(9.0)]);
        assert_eq!(platform.entries[CY].points, Some(9.0));
    });
}

#[test]
fn a_reopened_attempt_is_graded_only_once_it_is_submitted() {
    let mut moodle = Platform::new(Kind::Moodle);
    moodle.round(points(6.6, 12.0));
    moodle.round(points(6.6, 12.0));
    let first_attempt = moodle.download();
    moodle.entries[ADA] = Entry {
        submitted_at: moodle.tick(),
        is_reopened: true,
        ..Entry::default()
    };
    let filled = moodle.round(points(6.6, 12.0));
    assert_eq!(moodle.entries[ADA].points, None);
    assert_named(&filled, "reopened attempt", "Ada");
    moodle.entries[ADA].submitted_at = moodle.tick();
    moodle.entries[ADA].is_reopened = false;
    let filled = moodle.round(points(20.0, 12.0));
    assert_eq!(moodle.points(), points(20.0, 12.0));
    assert_eq!(filled.notes.len(), 1, "only Cy's: {:?}", filled.notes);
    let filled = moodle.fill(&first_attempt, points(20.0, 12.0));
    assert_named(&filled, "after this file was downloaded", "Ada");
}

#[test]
fn without_records_only_a_grade_with_its_own_comment_is_taken_for_ours() {
    on_each_platform(|mut platform| {
        platform.round(points(6.6, 12.0));
        platform.records.clear();
        platform.round(points(17.0, 12.0));
        platform.round(points(17.0, 13.0));
        let has_comments = matches!(platform.kind, Kind::Moodle | Kind::GermanMoodle);
        assert_eq!(
            platform.points(),
            points(6.6, if has_comments { 13.0 } else { 12.0 })
        );
    });
}

/// Canvas after the deadline, when its missing policy has given `score` to these students.
fn canvas_with_missing(students: &[usize], score: f64) -> Platform {
    let mut canvas = Platform::new(Kind::Canvas);
    for &student in students {
        canvas.entries[student].points = Some(score);
    }
    canvas
}

#[test]
fn a_score_for_missing_work_stays_until_it_is_overwritten() {
    for score in [0.0, 10.0] {
        let mut canvas = canvas_with_missing(&[ADA, CY], score);
        canvas.round([None, Some(12.0), None]);
        canvas.timings[ADA] = Timing::Late;
        let filled = canvas.round(points(18.0, 12.0));
        assert_eq!(canvas.points(), [Some(score), Some(12.0), Some(score)]);
        let file = text(&filled);
        assert!(!file.contains("Ada") && !file.contains("Cy"), "{file}");

        canvas.overwrite = true;
        canvas.round(points(18.0, 12.0));
        assert_eq!(canvas.points(), [Some(18.0), Some(12.0), Some(score)]);
    }
}

#[test]
fn a_second_late_penalty_is_named_before_and_after_the_upload() {
    let mut canvas = Platform::new(Kind::Canvas);
    canvas.timings = [Timing::Penalized, Timing::Late, Timing::NotLate];
    canvas.late_deduction = 2.0;
    let filled = canvas.round(points(18.0, 12.0));
    assert_named(&filled, "would deduct them again", "Ada");
    let filled = canvas.round(points(18.0, 13.0));
    assert_eq!(canvas.points(), points(16.0, 10.0));
    assert_named(&filled, "penalized twice", "Ada (16 instead of 18)");
    assert_named(&filled, "late work were lowered", "Bo (10 instead of 13)");
    canvas.late_deduction = 0.0;
    canvas.overwrite = true;
    canvas.round(points(18.0, 13.0));
    assert_eq!(canvas.points(), points(18.0, 13.0));
}

#[test]
fn a_comment_without_a_record_is_not_said_to_be_edited() {
    let mut moodle = Platform::new(Kind::Moodle);
    moodle.round(points(6.6, 12.0));
    moodle.by_hand(ADA).comment = "<p>6.6 points, in other words</p>".to_owned();
    assert_named(&moodle.round(points(6.6, 12.0)), "were edited", "Ada");
    moodle.records.clear();
    let filled = moodle.round(points(6.6, 12.0));
    assert_eq!(named(&filled, "were edited"), None);
    assert_named(
        &filled,
        "`--overwrite-all` if you have entered nothing",
        "Ada",
    );
}

#[test]
fn the_late_deduction_is_read_only_from_an_export_after_the_upload() {
    let sent = |canvas: &Platform| {
        let sent = canvas.records["Canvas/5512/0"].sent().unwrap();
        (sent.points, sent.score)
    };
    let note = |canvas: &mut Platform, (export, hour): &Download| {
        let saved_at = Timestamp::from_second(hour * 3600).unwrap();
        note_scores(&table(export), saved_at, &mut canvas.records);
    };
    let mut canvas = canvas_with_missing(&[ADA, CY], 0.0);
    canvas.timings[ADA] = Timing::Late;
    canvas.late_deduction = 2.0;
    let before = canvas.download();
    canvas.overwrite = true;
    let filled = canvas.fill(&before, points(18.0, 12.0));
    canvas.overwrite = false;
    note(&mut canvas, &before);
    assert_eq!(sent(&canvas), (18.0, None));

    canvas.upload(&filled);
    let after = canvas.download();
    note(&mut canvas, &after);
    assert_eq!(sent(&canvas), (18.0, Some(16.0)));
    note(&mut canvas, &before);
    assert_eq!(sent(&canvas), (18.0, Some(16.0)));

    // A new grade does not reach Canvas until it overwrites the lowered one.
    canvas.round(points(20.0, 12.0));
    assert_eq!(sent(&canvas), (18.0, Some(16.0)));
    canvas.overwrite = true;
    canvas.round(points(19.0, 12.0));
    assert_eq!(sent(&canvas), (19.0, None));
    canvas.round(points(19.0, 12.0));
    assert_eq!(sent(&canvas), (19.0, Some(17.0)));
}
