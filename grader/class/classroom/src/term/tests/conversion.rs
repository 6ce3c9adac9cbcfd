//! Converts the gradebook's own sample of each format, and writes out the settings that it held.

use std::fs;
use std::path::Path;

use course::Course;
use gradebook::Gradebook;

use super::{FORMAT_4, PACKAGE, Stored, tiny_course};
use crate::Setup;
use crate::doubt::Kind;

const RULES: (&str, &str) = ("class.toml", "# Winter term\n");

fn sample(format: u32) -> String {
    let path = format!("../gradebook/src/tests/format-{format}.sql");
    fs::read_to_string(Path::new(PACKAGE).join(path)).unwrap()
}

#[test]
fn each_format_keeps_its_points_and_its_settings() {
    for format in 1..=8 {
        println!("format {format}");
        let mut term = Stored::open(&sample(format), &[RULES]);
        term.results().store(&mut term.gradebook).unwrap();

        // Read the files again, as the next command does.
        term.gradebook = Gradebook::open(term.gradebook.path()).unwrap();
        assert!(term.gradebook.remembered().is_none());
        term.setup = Setup::read(&tiny_course(), &term.path(RULES.0)).unwrap();
        let text = fs::read_to_string(term.path(RULES.0)).unwrap();
        assert!(text.contains(RULES.1) && !text.contains("secret"), "{text}");
        assert_eq!(
            text.contains("saved-overlays/quorum.json"),
            format >= 3,
            "{text}"
        );
        assert_eq!(text.contains("Europe/Berlin"), format >= 8, "{text}");
        let mut settings = term.setup.graded_with("quorum").unwrap();
        // No older format recorded which work was read.
        settings.selection = None;
        assert_eq!(
            settings.seed.as_deref(),
            (format >= 5).then_some("our secret")
        );
        let used = term.gradebook.graded_with().unwrap().remove("quorum");
        assert_eq!(used, (format >= 4).then_some(settings));

        let results = term.results();
        let ada = &results.exercises[0].entries[0];
        assert_eq!(ada.calculation.earned(), Some(90.0.into()));
        assert_eq!(ada.calculation.points(), 95.0.into());
        assert!(ada.is_closed());
        assert!(ada.doubts.iter().all(|(kind, _)| *kind != Kind::Overtaken));
    }
}

#[test]
fn a_command_that_may_write_no_settings_leaves_an_old_term_as_it_was() {
    let mut term = Stored::unconverted(&sample(8), &[RULES]);
    let refused = term.setup.convert(&mut term.gradebook, false).unwrap_err();
    assert!(
        refused.to_string().contains("from an earlier release"),
        "{refused}"
    );

    drop(term.gradebook);
    let reopened = Gradebook::open(&term.setup.gradebook_path()).unwrap();
    assert_eq!(reopened.remembered().unwrap().seeds.len(), 1);
    let text = fs::read_to_string(term.folder.path().join(RULES.0));
    assert_eq!(text.unwrap(), RULES.1);
    assert!(!term.setup.seeds_path().exists());
}

#[test]
fn the_version_and_the_leavers_are_written_into_the_rules() {
    let edit = "INSERT INTO version VALUES ('vector-clock', 1); \
                UPDATE student SET is_listed = 0 WHERE id = 1;";
    let course = Course::find(Path::new(PACKAGE)).unwrap();
    let mut term = Stored::in_course(&course, &format!("{}{edit}", sample(6)), &[RULES]);
    term.setup.convert(&mut term.gradebook, true).unwrap();
    let text = fs::read_to_string(term.path(RULES.0)).unwrap();
    assert!(text.contains("syllabus = true"), "{text}");
    assert_eq!(term.results().left, [1].into(), "{text}");
}

#[test]
fn points_that_differ_from_the_stored_ones_have_to_be_closed_again() {
    let rules = "time-zone = 'UTC'\ndue = 2020-10-05\nfinal.groups = [{ items = ['quorum'] }]";
    let mut term = Stored::open(FORMAT_4, &[("class.toml", rules)]);
    term.check("? 100 60 0 85", "closed with 80 points, but now has 100");
    term.close();
    term.check("100 100 60 0 85", "5 of 5");
}
