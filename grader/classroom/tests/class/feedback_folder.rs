//! Feedback that is written into the folder of an earlier run.

use std::fs;
use std::path::Path;

use classroom::write_feedback;
use libtest_mimic::Trial;

use crate::class::{Class, Version};
use crate::trials::trial;

pub fn trials() -> Vec<Trial> {
    vec![
        trial(feedback_of_earlier_releases_is_replaced_by_its_number),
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
    let notes = write_feedback(&graded.run, &graded.standings, &no_lists, &folder).unwrap();
    let entries = fs::read_dir(folder).unwrap();
    let names = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let mut names: Vec<String> = names.collect();
    names.sort();
    let notes: Vec<String> = notes.iter().map(ToString::to_string).collect();
    (names, notes.join("\n"))
}

/// Puts feedback on `exercise` as version 0.1.0 wrote it into the folder `name`.
fn put_released(class: &Class, name: &str, exercise: &str) {
    let markdown = include_str!("feedback-0.1.0/feedback.md").replace("quorum", exercise);
    let page = include_str!("feedback-0.1.0/feedback.html").replace("quorum", exercise);
    class.write(&format!("{FOLDER}/{name}/feedback.md"), &markdown);
    class.write(&format!("{FOLDER}/{name}/feedback.html"), &page);
}

fn feedback_of_earlier_releases_is_replaced_by_its_number() {
    let class = Class::new("");
    for folder in ["Ada New_11", "Bob Shown_13"] {
        class.hand_in(&format!("{folder}_assignsubmission_file"), Version::Right);
    }
    for (name, exercise) in [
        ("Ada New_11_assignsubmission_file", "quorum"),
        ("Ada Old_11_assignsubmission_file_", "quorum"),
        ("Participant_13_assignsubmission_file_", "quorum"),
        ("Di Elsewhere_15_assignsubmission_file", "quorum"),
        ("Green_11_assignsubmission_file_", "leases"),
    ] {
        put_released(&class, name, exercise);
    }
    let (folders, notes) = write(&class, &[]);
    assert_eq!(
        folders,
        [
            "Ada New_11_assignsubmission_file_",
            "Bob Shown_13_assignsubmission_file_",
            "Di Elsewhere_15_assignsubmission_file",
            "Green_11_assignsubmission_file_",
        ]
    );
    assert!(notes.contains("another name: Di Elsewhere_15"), "{notes}");

    // The first release gave each member of a team a folder.
    let class = Class::new("");
    class.hand_in("Red_40_assignsubmission_file", Version::Right);
    put_released(&class, "Cy Test_14_assignsubmission_file", "quorum");
    let sheet = "Identifier,Full name,Email address,Status,Group,Grade,Maximum grade,Last \
                 modified (grade)\nParticipant 14,Cy Test,cy@example.org,,Red,,100.00,-\n";
    let (folders, _) = write(&class, &[sheet]);
    assert_eq!(folders, ["Red_40_assignsubmission_file_"]);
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
    assert_eq!(folders, ["blue (Ada)", "blue (Bob)", "grey"]);
    let (folders, _) = write(&class, &[&list("blue").replace("Bob,", "Bob Sample,")]);
    assert_eq!(folders, ["blue (Ada)", "blue (Bob Sample)", "grey"]);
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
