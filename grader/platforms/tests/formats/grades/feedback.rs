//! Tests that feedback is either addressed to the right student or reported as undeliverable.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read;
use std::path::Path;

use platforms::feedback::{Feedback, Layout, address, write_folder, write_zip};
use platforms::person::{IdKind, Person};
use zip::ZipArchive;

use super::{person, table};

fn feedback(person: Person, label: &str, text: &str) -> Feedback {
    let file = |name: &str| (name.to_owned(), text.as_bytes().to_vec());
    Feedback {
        person,
        label: label.to_owned(),
        files: vec![file("feedback.md"), file("feedback.html")],
    }
}

fn unzipped(path: &Path) -> BTreeMap<String, String> {
    let mut zip = ZipArchive::new(File::open(path).unwrap()).unwrap();
    let mut files = BTreeMap::new();
    for number in 0..zip.len() {
        let mut file = zip.by_index(number).unwrap();
        let mut text = String::new();
        file.read_to_string(&mut text).unwrap();
        files.insert(file.name().unwrap().to_string(), text);
    }
    files
}

/// The paths in the zip for `items`, and the notes.
fn packed(layout: Layout, items: &[Feedback]) -> (Vec<String>, Vec<String>) {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("out/feedback.zip");
    let notes = write_zip(layout, items, &path).unwrap();
    (
        unzipped(&path).into_keys().collect(),
        notes.iter().map(ToString::to_string).collect(),
    )
}

#[test]
fn moodle_finds_people_by_their_participant_numbers() {
    let ada = person(
        "Ada_Example",
        &[
            (IdKind::MoodleParticipant, "4711"),
            (IdKind::Email, "ada@example.org"),
        ],
    );
    let bo = person("Bo Example", &[(IdKind::Email, "bo@example.org")]);
    let (paths, notes) = packed(
        Layout::Moodle,
        &[feedback(ada, "Ada", "good"), feedback(bo, "Bo", "good")],
    );
    assert_eq!(
        paths,
        [
            "Ada Example_4711_assignsubmission_file_/feedback.html",
            "Ada Example_4711_assignsubmission_file_/feedback.md"
        ]
    );
    assert_eq!(notes.len(), 2, "{notes:?}");
    assert!(notes[0].contains("have no participant number") && notes[0].ends_with(": Bo Example"));
    assert!(notes[1].starts_with("Upload the grading worksheet first"));
}

#[test]
fn moodle_finds_groups_by_the_folders_of_the_download() {
    let people = ["Ada", "Bo", "Cy"].map(|name| person(name, &[(IdKind::MoodleParticipant, "3")]));
    let [ada, bo, cy] = people;
    let items = [
        feedback(ada, "Team 3_58_assignsubmission_file", "good"),
        feedback(bo, "Team 3_58_assignsubmission_file", "good"),
        feedback(cy, "Default group_assignsubmission_file", "good"),
    ];
    let (paths, notes) = packed(Layout::Moodle, &items);
    assert_eq!(
        paths,
        [
            "Team 3_58_assignsubmission_file_/feedback.html",
            "Team 3_58_assignsubmission_file_/feedback.md"
        ]
    );
    assert!(notes.len() == 2 && notes[0].ends_with(": Cy"), "{notes:?}");
}

#[test]
fn a_student_without_a_hand_in_is_found_by_the_number_in_the_worksheet() {
    let worksheet = "Identifier,Full name,Email address,Status,Grade,Last modified (grade)\n\
        Participant 58,Cy Example,cy@example.org,,,-\n\
        Participant 4711,Ada Example,ada@example.org,,,-\n";
    let ids = [
        (IdKind::MoodleParticipant, "58"),
        (IdKind::Email, "ada@example.org"),
    ];
    let mut items = [feedback(person("Ada", &ids), "", "good")];
    assert_eq!(address(&mut items, &table(worksheet)).unwrap(), []);
    let (paths, _) = packed(Layout::Moodle, &items);
    assert_eq!(paths[0], "Ada_4711_assignsubmission_file_/feedback.html");
}

#[test]
fn canvas_gets_the_numbers_of_its_own_file_names() {
    let ada = feedback(
        person("Ada Example", &[]),
        "exampleada_LATE_812_99017_lib_2.rs",
        "good",
    );
    let bo = feedback(person("Bo Example", &[]), "examplebo_813", "good");
    let (paths, notes) = packed(Layout::Canvas, &[ada, bo]);
    assert_eq!(
        paths,
        [
            "exampleada_LATE_812_99017_feedback.html",
            "exampleada_LATE_812_99017_feedback.md"
        ]
    );
    assert!(
        notes[0].ends_with(": Bo Example")
            && notes[1].contains("under the name of the submitted file"),
        "{notes:?}"
    );
}

#[test]
fn canvas_feedback_is_named_after_a_submitted_file() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("exampleada_812_99017_lib.rs"), "").unwrap();
    std::fs::write(folder.path().join("examplebo_LATE_813_99018_lib-1.rs"), "").unwrap();
    let download =
        platforms::download::open(folder.path(), &platforms::download::Options::default()).unwrap();
    let files = || vec![("feedback.md".to_owned(), b"good".to_vec())];
    let give = |hand_in| Feedback::on(hand_in, &hand_in.members[0], Layout::Canvas, files());
    let (paths, _) = packed(
        Layout::Canvas,
        &download.hand_ins.iter().map(give).collect::<Vec<_>>(),
    );
    assert_eq!(
        paths,
        [
            "exampleada_812_99017_feedback.md",
            "examplebo_LATE_813_99018_feedback.md"
        ]
    );
}

#[test]
fn ilias_gets_its_own_folders() {
    let ada = feedback(
        person("Ada Example", &[]),
        "Team 12/Example_Ada_aexample_6021",
        "good",
    );
    let (paths, notes) = packed(
        Layout::Ilias,
        &[ada, feedback(person("Bo", &[]), "bo", "good")],
    );
    assert_eq!(
        paths,
        [
            "multi_feedback/Example_Ada_aexample_6021/feedback.html",
            "multi_feedback/Example_Ada_aexample_6021/feedback.md"
        ]
    );
    assert!(notes.len() == 1 && notes[0].ends_with(": Bo"), "{notes:?}");
}

#[test]
fn no_name_leads_out_of_the_folder() {
    let folder = tempfile::tempdir().unwrap();
    let to = folder.path().join("feedback");
    let labels = [
        "../../outside",
        "/etc/passwd",
        "..",
        "C:\\x",
        "nul.txt",
        "\u{1b}[31mred\nline",
        "=1+1",
        &"ü".repeat(300),
    ];
    let items = labels.map(|label| feedback(person(label, &[]), label, label));
    let notes = write_folder(Layout::Plain, &items, &to).unwrap();
    assert_eq!(notes, []);
    let mut found: Vec<String> = std::fs::read_dir(&to)
        .unwrap()
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .collect();
    found.sort();
    assert_eq!(
        found,
        [
            "-nul.txt",
            "=1+1",
            "C  x",
            "[31mred line",
            "etc passwd",
            "outside",
            "unnamed",
            &"ü".repeat(75)
        ]
    );
    assert_eq!(std::fs::read_dir(folder.path()).unwrap().count(), 1);
    assert_eq!(
        std::fs::read_to_string(to.join("outside/feedback.md")).unwrap(),
        "../../outside"
    );
}

#[test]
fn members_of_a_group_share_one_folder_but_nothing_is_overwritten() {
    let give = |name: &str, text: &str| feedback(person(name, &[]), "Team 3", text);
    let (paths, notes) = packed(
        Layout::Plain,
        &[
            give("Ada", "good"),
            give("Bo", "good"),
            give("Cy", "better"),
        ],
    );
    assert_eq!(paths.len(), 2);
    assert!(notes.len() == 1 && notes[0].ends_with(": Cy"), "{notes:?}");
}

#[test]
fn a_write_error_includes_the_path() {
    let folder = tempfile::tempdir().unwrap();
    let error = write_zip(Layout::Plain, &[], folder.path())
        .unwrap_err()
        .to_string();
    assert!(error.contains(folder.path().to_str().unwrap()), "{error}");
}
