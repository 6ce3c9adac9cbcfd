//! `tests/` has the files of a term as the first release with `[final]` has written and read them. Never change them.

use std::collections::BTreeSet;
use std::path::Path;

use gradebook::{Contradiction, Gradebook, Rules};
use grader::course::Course;
use platforms::grades::Flavour;

use super::Term;
use crate::Overwrite;

#[test]
fn a_term_of_an_earlier_release_opens_whole_and_gives_its_marks() {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    let files = package.join("src/term/tests");
    let course = Course::find(&package.join("../tests/gate/course")).unwrap();
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("gradebook.db");
    let old = rusqlite::Connection::open(&path).unwrap();
    old.execute_batch(include_str!("tests/gradebook.sql"))
        .unwrap();
    drop(old);

    let mut gradebook = Gradebook::open(&path).unwrap();
    let rules_path = files.join("class.toml");
    let rules = Rules::read(&rules_path).unwrap();
    let term = Term::new(
        &mut gradebook,
        &course,
        &rules,
        &rules_path,
        &[],
        Contradiction::Ask,
    )
    .unwrap();
    assert!(term.is_complete());
    let table = String::from_utf8(term.csv(Flavour::Plain)).unwrap();
    let rows: Vec<&str> = table.lines().collect();
    let earlier: Vec<&str> = include_str!("tests/marks.csv").lines().collect();
    assert_eq!(rows[0], format!("{},platform mark", earlier[0]));
    assert_eq!(rows[2], format!("{},64.5", earlier[2]));
    assert_eq!(rows[4], format!("{},75", earlier[4]));
    // That release gave Ada 91, without Canvas's late penalty of 10, and wrote 55 into Canvas for Cy, who has failed.
    assert!(rows[1].starts_with("Ada,,,ada,,87,B,"), "{}", rows[1]);
    let lowered = earlier[3].replace(
        "grade F.",
        "grade F. The platform shows 49, which has the same grade.",
    );
    assert_eq!(rows[3], format!("{lowered},49"));

    // The marks that it has written are still known as the gradebook's own.
    let uploaded = folder.path().join("export.csv");
    let export = "Student,ID,SIS Login ID,Section,Course mark (56)\nPoints Possible,,,,100.00\n\
                  Ada,1,ada,A,91\nBo,2,bo,A,64.5\nCy,3,cy,A,55\nDi,4,di,A,75\n";
    std::fs::write(&uploaded, export).unwrap();
    let mut records = gradebook.upload_records(Term::RECORDS).unwrap();
    let overwrite = Overwrite::Students(BTreeSet::new());
    let filled = term
        .fill(&uploaded, None, &overwrite, &mut records)
        .unwrap();
    let expected = export.replace(",91", ",87").replace(",55", ",49");
    assert_eq!(String::from_utf8(filled.bytes).unwrap(), expected);
}
