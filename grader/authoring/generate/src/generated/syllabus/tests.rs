use course::Course;
use pulldown_cmark::{Event, Options, Parser, TagEnd};
use serde_json::json;
use test_support::files::Folder;
use test_support::fixtures::{real_course, write};
use texts::errata;

use super::{TABLE_PAGE, read_listings};
use crate::generated;
use crate::scaffold;

const PAGES: [&str; 3] = ["README.md", TABLE_PAGE, errata::PAGE];

/// Creates a course with the exercises `votes` and `leases`, but without the pages.
fn course() -> (Folder, Course) {
    let plan = r#"{"title": "T", "seed": "s", "exercises": []}"#;
    let folder = Folder::with(&[("spec/course.json", plan)]);
    for name in ["votes", "leases"] {
        scaffold::new(&Course::find(folder.path()).unwrap(), name).unwrap();
    }
    let course = Course::find(folder.path()).unwrap();
    generated::write(&course).unwrap();
    (folder, course)
}

/// Adds the three pages, and gives `leases` a listing and an erratum that quotes `syllabus`.
fn add_pages(course: &Course, syllabus: &str) {
    for (page, kind) in PAGES.into_iter().zip(["versions", "syllabus", "errata"]) {
        let markers = format!("<!-- generated: {kind} -->\n<!-- end generated -->\n");
        write(course.root(), page, &markers);
    }
    let listings = json!([{"crate": "leases", "title": "Day 1", "builds": "a lease"}]);
    write(course.root(), "spec/syllabus.json", &listings.to_string());
    let errata = json!([{
        "id": "leases-1", "exercise": "leases", "items": [],
        "syllabus": syllabus, "why": "It is\nunsafe.", "correction": "It is gone.",
    }]);
    write(course.root(), "spec/errata.json", &errata.to_string());
}

fn read(course: &Course, page: &str) -> String {
    formats::text::read(&course.root().join(page)).unwrap()
}

#[test]
fn the_table_follows_the_syllabus_and_links_to_crates_and_corrections() {
    let (_folder, course) = course();
    add_pages(&course, "A lease never ends.");
    assert_eq!(generated::write(&course).unwrap(), PAGES);

    let rows = "| EX01 | Day 1 | [leases](leases/) | a lease \
                | [1 correction](../spec/ERRATA.md#leases) |\n\
                | EX00 | (not in the syllabus) | [votes](votes/) | Votes | none |\n";
    let table = read(&course, TABLE_PAGE);
    assert!(table.contains(rows), "{table}");
    let corrections = read(&course, errata::PAGE);
    assert!(corrections.contains("\n## leases\n") && !corrections.contains("votes"));
    let readme = read(&course, "README.md");
    assert!(!readme.contains("leases"), "it has one version: {readme}");
}

#[test]
fn an_erratum_is_shown_literally() {
    let (_folder, course) = course();
    let syllabus = r"Box<dyn A>, |_| *a*, _b_, new_id, [c](d), \[ and `|e| Vec<_>`";
    add_pages(&course, syllabus);
    generated::write(&course).unwrap();

    let mut shown = String::new();
    for event in Parser::new_ext(&read(&course, errata::PAGE), Options::ENABLE_TABLES) {
        match event {
            Event::Text(text) => shown += &text,
            Event::Code(code) => shown += &format!("`{code}`"),
            Event::End(TagEnd::TableCell) => shown.push('\n'),
            _ => {}
        }
    }
    let cells = format!("\n{syllabus}\nIt is unsafe.\nIt is gone.\n");
    assert!(shown.ends_with(&cells), "{shown}");
}

#[test]
fn a_course_without_the_markers_is_left_alone() {
    let (_folder, course) = course();
    write(course.root(), "README.md", "Our own page.");
    write(course.root(), TABLE_PAGE, "Our own page.");
    write(course.root(), "spec/syllabus.json", "Our own format.");
    assert_eq!(generated::write(&course).unwrap(), [""; 0]);
    assert_eq!(generated::out_of_date(&course), [""; 0]);
    assert!(!course.root().join(errata::PAGE).exists());
}

#[test]
fn stale_pages_fail_generate_check_but_not_verify() {
    let (_folder, course) = course();
    add_pages(&course, "A lease never ends.");
    assert_eq!(generated::out_of_date(&course), PAGES);
    assert_eq!(generated::out_of_date_for_verify(&course), [""; 0]);
}

#[test]
fn a_broken_source_is_reported_by_name() {
    for source in ["syllabus.json", "errata.json"] {
        let (_folder, course) = course();
        add_pages(&course, "A lease never ends.");
        generated::write(&course).unwrap();
        write(&course.spec_folder(), source, "[{}]");

        assert_eq!(generated::out_of_date(&course), PAGES);
        let error = generated::write(&course).unwrap_err().to_string();
        assert!(error.contains(source), "{error}");
    }
}

#[test]
fn every_listing_of_this_course_names_an_exercise() {
    let course = real_course();
    let listings = read_listings(&course).unwrap();
    assert!(!listings.is_empty());
    for listing in listings {
        let name = listing.package.as_str();
        assert!(course.written().contains(&name), "{name}");
    }
}

#[test]
fn an_unreadable_contract_is_not_treated_as_a_missing_one() {
    let (_folder, course) = course();
    let contract = course.contract_path_of("votes");
    std::fs::write(&contract, b"// f\xfcr\n").unwrap();
    let error = generated::write(&course).unwrap_err().to_string();
    assert!(error.contains("line 1 is not valid UTF-8"), "{error}");
    let error = generated::write_contract(&course, "votes")
        .unwrap_err()
        .to_string();
    assert!(error.contains("line 1 is not valid UTF-8"), "{error}");

    std::fs::remove_file(&contract).unwrap();
    generated::write(&course).unwrap();
}
