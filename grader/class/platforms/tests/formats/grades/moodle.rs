//! Tests filling in Moodle's worksheet, and the notes on rows that Moodle would skip.

use platforms::grades::{FillError, Filled, Grade, fill, maximum};
use platforms::person::{Id, IdKind};
use platforms::table::Table;

use super::{assert_has, named, table, text};

const ENGLISH: &str = "\u{feff}Identifier,\"Full name\",\"Email address\",Status,Grade,\"Maximum \
    grade\",\"Grade can be changed\",\"Last modified (submission)\",\"Last modified \
    (grade)\",\"Feedback comments\"\n\
    \"Participant 4711\",\"Ada Example\",ada@example.org,\"Submitted for grading - \
    \",,100.00,Yes,\"Thursday, 8 October 2026, 2:03 PM\",-,\n\
    \"Participant 4712\",\"Bo Example\",bo@example.org,\"Submitted for grading - \
    Graded\",55.00,100.00,Yes,\"Thursday, 8 October 2026, 3:10 PM\",\"Friday, 9 October 2026, \
    9:00 AM\",<p>Good</p>\n\
    \"Participant 4713\",\"Cy Example\",cy@example.org,\"No submission\",,100.00,No,-,-,\n";

const GERMAN: &str = "ID,\"Vollständiger \
    Name\",E-Mail-Adresse,Status,Bewertung,Bestwertung,\"Bewertung kann geändert \
    werden\",\"Zuletzt geändert (Abgabe)\",\"Zuletzt geändert (Bewertung)\",\"Feedback als \
    Kommentar\"\n\
    Teilnehmer/in4711,\"Ada Example\",ada@example.org,\"Zur Bewertung abgegeben - \
    \",,\"100,00\",Ja,\"Donnerstag, 8. Oktober 2026, 14:03\",-,\n\
    Teilnehmer/in4712,\"Bo Example\",bo@example.org,\"Zur Bewertung abgegeben - \
    Bewertet\",\"55,00\",\"100,00\",Ja,\"Donnerstag, 8. Oktober 2026, 15:10\",\"Freitag, 9. \
    Oktober 2026, 09:00\",<p>Gut</p>\n\
    Teilnehmer/in4713,\"Cy Example\",cy@example.org,\"Keine Abgabe\",,\"100,00\",Nein,-,-,\n";

fn fill_moodle(worksheet: Table, grades: &[Grade]) -> Result<Filled, FillError> {
    fill(worksheet, None, grades)
}

fn grade(name: &str, kind: IdKind, id: &str, points: f64) -> Grade {
    let mut grade = super::grade(kind, id, points);
    name.clone_into(&mut grade.person.name);
    grade
}

fn ada(points: f64) -> Grade {
    grade("Ada Example", IdKind::MoodleParticipant, "4711", points)
}

fn bo(points: f64) -> Grade {
    grade("Bo Example", IdKind::Email, "Bo@Example.org", points)
}

#[test]
fn only_grades_and_comments_change() {
    let mut ada = ada(87.5);
    ada.comment = Some("Two of three tests failed".to_owned());
    let filled = fill_moodle(table(ENGLISH), &[ada, bo(55.0)]).unwrap();
    let expected = ENGLISH
        .replacen("- \",,100.00", "- \",87.5,100.00", 1)
        .replacen(
            "2:03 PM\",-,\n",
            "2:03 PM\",-,<p>Two of three tests failed</p>\n",
            1,
        );
    assert_eq!(text(&filled), expected);
    assert_eq!(filled.filled, 2);
    assert_eq!(
        named(&filled, "have no grade, so their rows are unchanged"),
        "Cy Example"
    );
    assert_eq!(filled.notes.len(), 1, "{:?}", filled.notes);
}

#[test]
fn english_columns_may_come_in_any_order() {
    let moved = "Grade,Identifier,\"Last modified (grade)\",\"Maximum grade\",\"Email \
        address\",Status,\"Full name\"\n\
        ,\"Participant 4711\",-,,ada@example.org,Submitted,\"Ada Example\"\n\
        ,\"Participant 4712\",-,20.00,bo@example.org,Submitted,\"Bo Example\"\n";
    assert_eq!(maximum(&table(moved), None).unwrap(), Some(20.0));
    let filled = fill_moodle(table(moved), &[bo(17.0)]).unwrap();
    let expected = moved.replacen(",\"Participant 4712\"", "17,\"Participant 4712\"", 1);
    assert_eq!(text(&filled), expected);
}

#[test]
fn a_worksheet_in_another_language_is_filled_in_by_position() {
    let filled = fill_moodle(table(GERMAN), &[ada(87.5), bo(60.0)]).unwrap();
    let expected = GERMAN
        .replacen("- \",,\"100,00\"", "- \",87.5,\"100,00\"", 1)
        .replacen("\"55,00\"", "\"60\"", 1);
    assert_eq!(text(&filled), expected);
    // Moodle cannot parse the German date, and would skip Bo's row as outdated.
    assert_eq!(named(&filled, "tick"), "Bo Example");
}

#[test]
fn worksheets_without_a_maximum_or_without_names_are_filled_in_too() {
    let older = "Identificador,Nombre completo,Estado,Calificación,La calificación puede \
        cambiarse,Última modificación (entrega),Última modificación (calificación),Comentarios de \
        retroalimentación\n\
        Participante 4711,Ada Example,Enviado,,Sí,\"jueves, 8 de octubre de 2026, 14:03\",-,\n\
        Participante 4712,Bo Example,Enviado,,No,\"jueves, 8 de octubre de 2026, 14:05\",-,\n";
    let filled = fill_moodle(table(older), &[ada(8.0)]).unwrap();
    assert_eq!(
        text(&filled),
        older.replacen("Enviado,,Sí", "Enviado,8,Sí", 1)
    );

    let anonymous = "Identifier,Status,Grade,\"Maximum grade\",\"Grade can be changed\",\"Last \
        modified (grade)\"\n\
        \"Participant 4711\",\"Submitted for grading\",,10.00,Yes,-\n";
    let filled = fill_moodle(table(anonymous), &[ada(8.0)]).unwrap();
    assert_eq!(text(&filled), anonymous.replacen(",,", ",8,", 1));
}

#[test]
fn rows_that_moodle_would_silently_skip_are_reported() {
    let mut cy = grade("Cy Example", IdKind::Email, "cy@example.org", 0.0);
    cy.comment = Some("Nothing handed in".to_owned());
    let nobody = grade("Di Example", IdKind::Email, "di@example.org", 70.0);
    let filled = fill_moodle(table(ENGLISH), &[ada(100.0), bo(f64::NAN), cy, nobody]).unwrap();
    assert_eq!(named(&filled, "negative or not numbers"), "Bo Example");
    assert_eq!(named(&filled, "0 points"), "Cy Example");
    assert_eq!(named(&filled, "are locked"), "Cy Example");
    assert_eq!(named(&filled, "are not in the worksheet"), "Di Example");
    assert!(text(&filled).contains(",100,100.00,") && text(&filled).contains(",55.00,100.00,"));

    let error = fill_moodle(table(ENGLISH), &[ada(101.0)]).unwrap_err();
    let expected = "Ada Example, 101, is above the assignment's maximum of 100";
    assert!(error.to_string().contains(expected), "{error}");
}

#[test]
fn a_number_from_another_assignment_or_a_group_never_grades_the_wrong_student() {
    // In the worksheet, 4711 is Ada and 4712 is Bo.
    let mut cy = grade("Cy Example", IdKind::MoodleParticipant, "4711", 40.0);
    cy.person.ids.push(Id::new(IdKind::Email, "cy@example.org"));
    let team = grade("Team 3", IdKind::MoodleParticipant, "4712", 40.0);
    let filled = fill_moodle(table(ENGLISH), &[cy, team]).unwrap();
    assert_eq!(
        text(&filled),
        ENGLISH.replacen("\"No submission\",,", "\"No submission\",40,", 1)
    );
    assert_eq!(
        named(&filled, "another student"),
        "Team 3 (the worksheet says Bo Example)"
    );
}

#[test]
fn two_grades_for_one_person_fill_in_neither() {
    let filled = fill_moodle(table(ENGLISH), &[ada(40.0), ada(60.0)]).unwrap();
    assert_eq!((text(&filled), filled.filled), (ENGLISH, 0));
    assert_eq!(named(&filled, "Several grades"), "Ada Example");
}

#[test]
fn comments_are_escaped_as_html() {
    let mut ada = ada(1.0);
    ada.comment = Some("=1+1 & <b>\n  \"C:\\\" \u{1b}[31m\\".to_owned());
    let filled = fill_moodle(table(ENGLISH), &[ada]).unwrap();
    let comment = "<p>=1+1 &amp; &lt;b&gt;<br>&nbsp;&nbsp;&quot;C:\\&quot; \u{fffd}[31m\\</p>";
    assert_has(&filled, &format!("PM\",-,{comment}\n"));
}

#[test]
fn what_a_spreadsheet_did_to_the_worksheet_is_undone() {
    let saved = "Hausaufgabe 1;;;;;;;;;\r\n\
        ID;Vollständiger Name;E-Mail-Adresse;Status;Bewertung;Bestwertung;Bewertung kann geändert \
        werden;Zuletzt geändert (Abgabe);Zuletzt geändert (Bewertung);Feedback als Kommentar\r\n\
        Teilnehmer/in4711;Ada Example;ada@example.org;Zur Bewertung abgegeben - \
        ;;100,00;Ja;Donnerstag, 8. Oktober 2026, 14:03;-;\r\n";
    let bytes = encoding_rs::WINDOWS_1252.encode(saved).0;
    let filled = fill_moodle(Table::from_bytes(&bytes).unwrap(), &[ada(87.5)]).unwrap();
    let expected = "ID,Vollständiger Name,E-Mail-Adresse,Status,Bewertung,Bestwertung,Bewertung \
        kann geändert werden,Zuletzt geändert (Abgabe),Zuletzt geändert (Bewertung),Feedback als \
        Kommentar\r\n\
        Teilnehmer/in4711,Ada Example,ada@example.org,Zur Bewertung abgegeben - \
        ,87.5,\"100,00\",Ja,\"Donnerstag, 8. Oktober 2026, 14:03\",-,\r\n";
    assert_eq!(text(&filled), expected);
}

#[test]
fn a_malformed_worksheet_is_repaired_or_refused() {
    let short = ENGLISH.replacen("PM\",-,\n", "PM\",-\n", 1);
    let filled = fill_moodle(table(&short), &[]).unwrap();
    assert_eq!(text(&filled), ENGLISH);

    let name = ENGLISH.replacen("\"Cy Example\"", "\"Cy \\\"\"Example\\\"", 1);
    let filled = fill_moodle(table(&name), &[]).unwrap();
    assert_has(&filled, r#","Cy \ ""Example\ ","#);

    let unquoted = ENGLISH
        .replace(',', ";")
        .replace("\"Cy Example\"", "Cy, Example\\");
    let filled = fill_moodle(table(&unquoted), &[]).unwrap();
    assert_has(&filled, "\"Cy, Example\\ \"");

    let wide = ENGLISH.replacen("PM\",-,\n", "PM\",-,well, done\n", 1);
    assert_eq!(
        fill_moodle(table(&wide), &[]).unwrap_err(),
        FillError::WideRow {
            line: 2,
            platform: "Moodle"
        }
    );

    let words = ENGLISH
        .replace("Maximum grade", "Scale")
        .replace("100.00", "\"poor\ngood\"")
        .replace("55.00", "good");
    let error = fill_moodle(table(&words), &[ada(1.0)]).unwrap_err();
    assert!(error.to_string().contains("(poor good)"), "{error}");
}

#[test]
fn a_students_text_is_never_mistaken_for_the_header() {
    let rows = [
        ["Username", "Homework [1] |2"],
        ["Identifier", "Last modified (grade)"],
        ["OrgDefinedId", "End-of-Line Indicator"],
    ];
    for [name, comment] in rows {
        let worksheet = GERMAN
            .replace("Bo Example", name)
            .replace("<p>Gut</p>", comment);
        let filled = fill(table(&worksheet), None, &[ada(1.0)]).unwrap();
        assert_eq!(
            text(&filled),
            worksheet.replacen("- \",,\"100", "- \",1,\"100", 1)
        );
    }
}

#[test]
fn a_worksheet_is_detected_automatically() {
    for worksheet in [ENGLISH, GERMAN] {
        assert_eq!(maximum(&table(worksheet), None).unwrap(), Some(100.0));
        assert_eq!(fill(table(worksheet), None, &[ada(1.0)]).unwrap().filled, 1);
    }
    let roster = fill(table("name,email\nAda,ada@example.org\n"), None, &[]).unwrap_err();
    assert!(
        roster.to_string().contains("\"name\", \"email\""),
        "{roster}"
    );
}

#[test]
fn a_note_tells_students_with_the_same_name_apart() {
    let worksheet = ENGLISH.replace("Bo Example", "Ada Example");
    let cy = grade("Cy Example", IdKind::Email, "cy@example.org", 0.0);
    let filled = fill_moodle(table(&worksheet), &[ada(0.0), bo(0.0), cy]).unwrap();
    assert_eq!(
        named(&filled, "have 0 points"),
        "Ada Example [ada@example.org]; Ada Example [bo@example.org]; Cy Example"
    );

    let third = grade("Ada Example", IdKind::Email, "ada3@example.org", 5.0);
    let filled = fill_moodle(table(&worksheet), &[ada(0.0), third]).unwrap();
    for (cause, expected) in [
        ("have 0 points", "Ada Example [ada@example.org]"),
        ("have no grade", "Ada Example [bo@example.org]; Cy Example"),
        ("are not in", "Ada Example [ada3@example.org]"),
    ] {
        assert_eq!(named(&filled, cause), expected);
    }
}
