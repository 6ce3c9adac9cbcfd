//! Tests filling in Canvas's gradebook.

use platforms::grades::{Assignment, FillError, fill};
use platforms::person::IdKind;

use super::{grade, named, table, text};

const GRADEBOOK: &str = "Student,ID,SIS User ID,SIS Login ID,Section,Notes,Homework 1 \
    (5512),Homework 2 (5513),Homework Current Score,Current Score,Final Grade (2026)\n\
    ,,,,,,Manual Posting,,,,\n\
    \"    Points Possible\",,,,,,100,10,(read only),(read only),(read only)\n\
    \"Example, Ada\",812,00123,aexample,Section A,,,7,70,70,70\n\
    \"Example, Bo\",813,00124,bo@example.org,Section A and Section B,,55.5,,55,55,55\n\
    \"Example, Cy\",814,00125,cexample,Section A,,EX,EX,,,\n\
    \"Example, Di\",815,00126,dexample,Section B,,N/A,3,,,\n\
    \"Student, Test\",899,,8f3c,Section A,,,,,,\n";

fn homework_1() -> Assignment {
    Assignment::new("5512")
}

#[test]
fn only_the_graded_assignment_and_the_changed_rows_are_uploaded() {
    let grades = [
        grade(IdKind::CanvasUser, "812", 87.5),
        grade(IdKind::Email, "Bo@example.org", 55.5),
        grade(IdKind::StudentNumber, "00125", 40.0),
        grade(IdKind::Username, "dexample", 40.0),
        grade(IdKind::StudentNumber, "999", 40.0),
    ];
    let filled = fill(table(GRADEBOOK), Some(&homework_1()), &grades).unwrap();
    let expected = "Student,ID,SIS User ID,SIS Login ID,Section,Homework 1 (5512)\n\
        ,,,,,Manual Posting\n\
        \"    Points Possible\",,,,,100\n\
        \"Example, Ada\",812,00123,aexample,Section A,87.5\n";
    assert_eq!(text(&filled), expected);
    assert_eq!(filled.filled, 1);
    assert_eq!(named(&filled, "are not in"), "999");
    assert_eq!(named(&filled, "excused"), "Example, Cy");
    assert_eq!(named(&filled, "(N/A)"), "Example, Di");
    assert_eq!(filled.notes.len(), 3, "{:#?}", filled.notes);
}

#[test]
fn semicolons_go_with_decimal_commas() {
    let european = "\u{feff}Student;ID;SIS Login ID;Section;Homework 1 (5512)\r\n    Points \
        Possible;;;;100,0\r\n\
        Example, Ada;812;aexample;Section A;\r\n";
    let grades = [grade(IdKind::CanvasUser, "812", 101.25)];
    let filled = fill(table(european), Some(&homework_1()), &grades).unwrap();
    assert_eq!(
        text(&filled),
        european.replace("Section A;", "Section A;101,25")
    );
    assert!(filled.notes[0].text.contains("extra credit"));
}

#[test]
fn no_assignment_is_created() {
    let refused =
        |column: &str| fill(table(GRADEBOOK), Some(&Assignment::new(column)), &[]).unwrap_err();
    let known = "\"Homework 1 (5512)\", \"Homework 2 (5513)\"";
    for wanted in ["Homework", "5514", "Final Grade", "Notes"] {
        assert_eq!(
            refused(wanted),
            FillError::NoAssignment {
                wanted: wanted.to_owned(),
                known: known.to_owned()
            }
        );
    }
    assert_eq!(
        fill(table(GRADEBOOK), None, &[]).unwrap_err(),
        FillError::WhichAssignment {
            known: known.to_owned()
        }
    );
    for title in ["homework 2", "Homework 2 (5513)"] {
        let filled = fill(table(GRADEBOOK), Some(&Assignment::new(title)), &[]).unwrap();
        assert!(
            text(&filled)
                .starts_with("Student,ID,SIS User ID,SIS Login ID,Section,Homework 2 (5513)\n")
        );
    }
}

#[test]
fn first_and_last_names_may_have_columns_of_their_own() {
    let split = "\u{feff}LastName,FirstName,ID,SIS Login ID,Section,Homework 1 (5512)\n    Points \
        Possible,,,,,100\n\
        Example,Ada,812,aexample,Section A,\n";
    let filled = fill(table(split), None, &[grade(IdKind::CanvasUser, "812", 0.0)]).unwrap();
    // Canvas does not recognise this header after a byte order mark.
    assert_eq!(
        text(&filled),
        split
            .replace('\u{feff}', "")
            .replace("Section A,", "Section A,0")
    );
    assert!(filled.notes.is_empty());
}
