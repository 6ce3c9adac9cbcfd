//! Feedback that is written into the folder of an earlier run.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;

use classroom::Reports;
use libtest_mimic::Trial;
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

use crate::class::{Class, Version};
use crate::trials::trial;

pub fn trials() -> Vec<Trial> {
    vec![
        trial(edited_feedback_stays_until_it_changes_and_is_then_saved),
        trial(an_edited_zip_is_saved_before_it_loses_anything),
        trial(feedback_follows_a_student_into_another_group),
        trial(feedback_follows_a_new_upload_to_canvas),
        trial(feedback_that_the_instructor_has_touched_is_kept_and_named),
    ]
}

const FOLDER: &str = "feedback";

/// Grades the class and writes its feedback. Returns the folder's entries and the notes.
fn write(class: &Class, lists: &[&str]) -> (Vec<String>, String) {
    let graded = class.grade(lists);
    let no_lists: [&Path; 0] = [];
    let folder = class.path(FOLDER);
    let reports = Reports {
        gradebook: &class.gradebook(),
        results: &graded.results,
    };
    let notes = reports
        .write_feedback(&graded.run, &no_lists, &folder)
        .unwrap();
    let entries = fs::read_dir(folder).unwrap();
    let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let mut names: Vec<String> = names.collect();
    names.sort();
    let notes: Vec<String> = notes.iter().map(ToString::to_string).collect();
    (names, notes.join("\n"))
}

fn edited_feedback_stays_until_it_changes_and_is_then_saved() {
    let class = Class::new("");
    let list = "username\nada\nbob\n";
    class.hand_in("ada", Version::Right);
    class.hand_in("bob", Version::Right);
    write(&class, &[list]);
    let edited = class.read("feedback/ada/feedback.md") + "\nSee me.\n";
    class.write("feedback/ada/feedback.md", &edited);
    assert_eq!(write(&class, &[list]).1, "");
    assert_eq!(class.read("feedback/ada/feedback.md"), edited);

    // An editor may also drop the comment by which we recognise our files.
    class.write("feedback/bob/feedback.html", "<p>Well done.</p>");
    class.correct("ada", 90.0, "`a_b` needs a Vec<u8>");
    let (_, notes) = write(&class, &[list]);
    assert!(notes.contains("feedback-edited-1"), "{notes}");
    assert_eq!(class.read("feedback-edited-1/ada/feedback.md"), edited);
    assert_eq!(
        class.read("feedback-edited-1/bob/feedback.html"),
        "<p>Well done.</p>"
    );
    let new = class.read("feedback/ada/feedback.md");
    assert!(new.contains("`a_b` needs a Vec&lt;u8&gt; |"), "{new}");

    class.correct("ada", 80.0, "oral exam");
    assert_eq!(write(&class, &[list]).1, "");
}

fn an_edited_zip_is_saved_before_it_loses_anything() {
    let class = Class::new("");
    class.hand_in("ada", Version::Right);
    let path = class.path("feedback.zip");
    let write = || {
        let graded = class.grade(&["username\nada\n"]);
        let reports = Reports {
            gradebook: &class.gradebook(),
            results: &graded.results,
        };
        reports
            .write_feedback(&graded.run, &[] as &[&Path], &path)
            .unwrap();
    };
    let markdown = "ada/feedback.md";
    let edit = |name: &str| {
        let mut files = unzip(&path);
        *files.entry(name.to_owned()).or_default() += "See me.";
        let mut zip = ZipWriter::new(File::create(&path).unwrap());
        for (name, text) in &files {
            zip.start_file(name, SimpleFileOptions::default()).unwrap();
            zip.write_all(text.as_bytes()).unwrap();
        }
        zip.finish().unwrap();
        files
    };

    write();
    let edited = edit(markdown);
    write();
    assert_eq!(unzip(&path), edited);
    class.correct("ada", 90.0, "oral exam");
    write();
    assert_eq!(unzip(&class.path("feedback-edited-1.zip")), edited);
    assert!(unzip(&path)[markdown].contains("oral exam"));

    write();
    let with_remarks = edit("ada/remarks.txt");
    write();
    assert_eq!(unzip(&class.path("feedback-edited-2.zip")), with_remarks);
}

/// Returns the text of each file in a zip.
fn unzip(path: &Path) -> BTreeMap<String, String> {
    let mut zip = ZipArchive::new(File::open(path).unwrap()).unwrap();
    let files = (0..zip.len()).map(|index| {
        let file = zip.by_index(index).unwrap();
        (
            file.name().unwrap().into_owned(),
            io::read_to_string(file).unwrap(),
        )
    });
    files.collect()
}

fn feedback_follows_a_student_into_another_group() {
    let class = Class::new("");
    let list = |group: &str| {
        format!(
            "name,email,group\nAda,ada@example.org,{group}\nBob,bob@example.org,{group}\n\
             Cy,cy@example.org,grey\n"
        )
    };
    class.hand_in("red", Version::Right);
    class.hand_in("grey", Version::Right);
    assert_eq!(write(&class, &[&list("red")]).0, ["grey", "red"]);

    // The next download does not have Cy, whose feedback stays.
    class.remove("red");
    class.remove("grey");
    class.hand_in("blue", Version::Worse);
    assert_eq!(write(&class, &[&list("blue")]).0, ["blue", "grey"]);

    class.correct("ada@example.org", 90.0, "oral exam");
    let (folders, _) = write(&class, &[&list("blue")]);
    assert_eq!(folders, ["blue", "blue (Ada)", "blue (Bob)", "grey"]);
    let (folders, _) = write(&class, &[&list("blue").replace("Bob,", "Bob Sample,")]);
    assert_eq!(folders, ["blue", "blue (Ada)", "blue (Bob Sample)", "grey"]);
}

fn feedback_follows_a_new_upload_to_canvas() {
    let class = Class::new("");
    for name in ["exampleada_812_99017", "exampleada_LATE_812_99500"] {
        let upload = class.path("submissions").join(format!("{name}_lib.rs"));
        fs::write(&upload, "pub fn unfinished( {}").unwrap();
        let expected = ["html", "md"].map(|ending| format!("{name}_feedback.{ending}"));
        assert_eq!(write(&class, &[]).0, expected);
        fs::remove_file(upload).unwrap();
    }
}

fn feedback_that_the_instructor_has_touched_is_kept_and_named() {
    let class = Class::new("");
    let folder = |name: &str| format!("{name}_assignsubmission_file");
    let file = |name: &str, file: &str| format!("{FOLDER}/{}_/{file}", folder(name));
    let exists = |name, inner| class.path(&file(name, inner)).is_file();
    for name in ["Ada_11", "Bob_12", "Cy_13"] {
        class.hand_in(&folder(name), Version::Right);
    }
    write(&class, &[]);
    let edited = class.read(&file("Ada_11", "feedback.md"));
    let edited = edited.replacen("\n\n", "\n\nSee me.\n\n", 1);
    class.write(&file("Ada_11", "feedback.md"), &edited);
    class.write(&file("Bob_12", "remarks.txt"), "Well done.");
    let copy = class.path(FOLDER).join("Cy, first round");
    fs::rename(class.path(&file("Cy_13", "")), &copy).unwrap();
    for name in ["Ada_11", "Bob_12", "Cy_13"] {
        class.remove(&folder(name));
        class.hand_in(&folder(&name.replace('_', " New_")), Version::Right);
    }

    let (_, notes) = write(&class, &[]);
    assert_eq!(class.read(&file("Ada_11", "feedback.md")), edited);
    assert!(exists("Bob_12", "remarks.txt") && !exists("Bob_12", "feedback.md"));
    assert!(copy.join("feedback.md").is_file());
    assert!(
        notes.contains("Ada_11") && notes.contains("Bob_12"),
        "{notes}"
    );
}
