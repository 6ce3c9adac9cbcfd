//! Tests filling in Blackboard's and Brightspace's gradebooks, and reading maximum points.

use std::assert_matches;

use platforms::grades::{Assignment, FillError, fill, maximum};
use platforms::person::IdKind;
use platforms::table::Table;

use super::{grade, named, text};
use crate::table::utf16;

#[test]
fn blackboards_column_is_known_by_its_number() {
    let download = "\"Last Name\"\t\"First Name\"\t\"Username\"\t\"Student ID\"\t\"Total [Total \
        Pts: up to 110 Score] |1344230\"\t\"Homework 1 [Total Pts: 100 Score] \
        |1344236\"\t\"Homework 2 [Total Pts: 10 Score] |1344237\"\n\
        \"Exämple\"\t\"Ada\"\t\"aexample\"\t\"00123\"\t\"7\"\t\"\"\t\"7\"\n\
        \"Example\"\t\"Bo\"\t\"bexample\"\t\"00124\"\t\"\"\t\"\"\t\"\"\n\
        \"Example\"\t\"Cy\"\t\"cexample\"\t\"00125\"\t\"\"\t\"\"\t\"\"\n";
    let grades = [
        grade(IdKind::Username, "AExample", 87.5),
        grade(IdKind::StudentNumber, "00124", 101.0),
    ];
    let table = || Table::from_bytes(&utf16(download)).unwrap();
    let filled = fill(table(), Some(&Assignment::new("1344236")), &grades).unwrap();
    let expected = "\"Last Name\"\t\"First Name\"\t\"Username\"\t\"Student ID\"\t\"Homework 1 \
        [Total Pts: 100 Score] |1344236\"\n\
        \"Exämple\"\t\"Ada\"\t\"aexample\"\t\"00123\"\t\"87.5\"\n\
        \"Example\"\t\"Bo\"\t\"bexample\"\t\"00124\"\t\"101\"\n";
    assert!(
        filled.bytes == utf16(expected),
        "{}",
        String::from_utf8_lossy(&filled.bytes)
    );
    assert_eq!(named(&filled, "extra credit"), "Bo Example");
    assert_eq!(named(&filled, "have no grade"), "Cy Example");
    assert_eq!(filled.notes.len(), 2, "{:?}", filled.notes);
    assert_eq!(
        maximum(&table(), Some(&Assignment::new("Homework 2"))).unwrap(),
        Some(10.0)
    );
    assert_matches!(
        fill(table(), Some(&Assignment::new("Total")), &grades),
        Err(FillError::NoAssignment { .. })
    );
}

#[test]
fn brightspace_gets_ids_and_points() {
    let download = "OrgDefinedId,Username,Last Name,First Name,Email,Homework 1 Points Grade \
        <Numeric MaxPoints:10 Weight:5>,Calculated Final Grade Numerator,End-of-Line Indicator\r\n\
        #00123,#aexample,Example,Ada,ada@example.org,,,#\r\n\
        #00124,#bexample,Example,Bo,bo@example.org,3,,#\r\n\
        #00125,#cexample,Example,Cy,cy@example.org,4,,#\r\n";
    let grades = [
        grade(IdKind::StudentNumber, "123", 8.75),
        grade(IdKind::Username, "bexample", 12.0),
    ];
    for column in [None, Some(Assignment::new("homework 1"))] {
        let filled = fill(super::table(download), column.as_ref(), &grades).unwrap();
        let expected = "OrgDefinedId,Username,Homework 1 Points Grade <Numeric MaxPoints:10 \
            Weight:5>,End-of-Line Indicator\r\n\
            #00123,#aexample,8.75,#\r\n\
            #00124,#bexample,12,#\r\n";
        assert_eq!(text(&filled), expected);
        assert_eq!(named(&filled, "above the maximum"), "Bo Example");
        assert_eq!(named(&filled, "have no grade"), "Cy Example");
        assert_eq!(filled.notes.len(), 2, "{:?}", filled.notes);
    }
}

#[test]
fn a_maximum_with_a_thousands_separator_is_read_on_every_platform() {
    for points in ["1,200.00", "1.200,00", "1 200", "1'200", "1.2E+03"] {
        for download in [
            format!("Student,ID,Section,Project (9)\nPoints Possible,,,\"{points}\"\nAda,1,A,\n"),
            format!("Last Name,Username,\"Project [Total Pts: {points} Score] |9\"\nAda,ada,\n"),
            format!(
                "Username,\"Project Points Grade <Numeric MaxPoints:{points} \
                 Weight:5>\",End-of-Line Indicator\n\
                 #ada,,#\n"
            ),
            format!(
                "Identifier,Grade,Maximum grade,Last modified (grade)\n\
                 Participant 1,,\"{points}\",-\n"
            ),
        ] {
            let found = maximum(&super::table(&download), None).unwrap();
            assert_eq!(found, Some(1200.0), "{download}");
        }
    }
}

#[test]
fn a_maximum_with_two_readings_follows_the_file_or_the_platform_or_is_refused() {
    // The maximum, a grade in the file, and the results on Blackboard and on the other two
    // platforms.
    for (points, grade, on_blackboard, on_others) in [
        ("1,200", "7.5", Some(1200.0), 1200.0),
        ("1,200", "7,5", Some(1.2), 1.2),
        ("1,200", "7", None, 1200.0),
        ("1,200", "1.080", None, 1200.0),
        ("1.200", "7,5", Some(1200.0), 1200.0),
        ("100.000", "7", Some(100.0), 100.0),
    ] {
        let read = |download: String| maximum(&super::table(&download), None);
        for download in [
            format!(
                "Student,ID,Section,Project (9)\n\
                 Points Possible,,,\"{points}\"\n\
                 Ada,1,2.1,\"{grade}\"\n"
            ),
            format!(
                "Username,\"Project Points Grade <Numeric MaxPoints:{points}>\",End-of-Line \
                 Indicator\n\
                 #ada,\"{grade}\",#\n"
            ),
        ] {
            assert_eq!(read(download.clone()), Ok(Some(on_others)), "{download}");
        }
        let found = read(format!(
            "Last Name,Username,\"Project [Total Pts: {points} Score] |9\"\nAda,ada,\"{grade}\"\n"
        ));
        if on_blackboard.is_some() {
            assert_eq!(found, Ok(on_blackboard), "{points} with {grade}");
        } else {
            let message = found.unwrap_err().to_string();
            assert!(message.contains("can mean 1200 or 1.2"), "{message}");
        }
    }
}

#[test]
fn a_maximum_is_never_made_up() {
    for download in [
        "Student,ID,Section,Project (9)\nAda,1,A,17\n",
        "Student,ID,Section,Project (9)\nPoints Possible,,,\nAda,1,A,\n",
        "Student,ID,Section,Project (9)\nPoints Possible,,,###\nAda,1,A,\n",
        "Student,ID,Section,Project (9)\nPoints Possible,,,0.00\nAda,1,A,\n",
        "Last Name,Username,Project [Total Pts: Score] |9\nAda,ada,\n",
        "Username,Project Points Grade,End-of-Line Indicator\n#ada,,#\n",
        "Identifier,Grade,Last modified (grade)\nParticipant 1,,-\n",
        "Identifier,Grade,Maximum grade,Last modified (grade)\nParticipant 1,,,-\n",
    ] {
        assert_eq!(
            maximum(&super::table(download), None),
            Ok(None),
            "{download}"
        );
    }
}
