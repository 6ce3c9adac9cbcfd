//! Tests each platform's naming scheme for downloads.

use std::assert_matches;

use platforms::download::{Download, DownloadError, HandIn, Options, Platform, open};
use platforms::feedback::{Feedback, Layout};
use platforms::person::{IdKind, Person};

use super::support::{Fixture, each_way, each_way_with, left_aside, options, zip_of};

/// Returns all ids of a submission's members, each as `kind:id`.
fn ids(hand_in: &HandIn) -> Vec<String> {
    let ids = hand_in.members.iter().flat_map(|member| &member.ids);
    ids.map(|id| format!("{:?}:{id}", id.kind)).collect()
}

/// Returns the ids of all submissions.
fn all_ids(download: &Download) -> Vec<String> {
    download.hand_ins.iter().flat_map(ids).collect()
}

/// Checks the id, lateness and time of a submission with a single `lib.rs`, whose path in the
/// download is `label` followed by `rest`.
#[track_caller]
fn check_one(
    platform: Platform,
    label: &str,
    rest: &str,
    expected: (&str, Option<bool>, Option<&str>),
) {
    let path = format!("{label}{rest}");
    let (id, late, time) = expected;
    each_way(&[(path.as_str(), "pub fn it() {}")], |download, fixture| {
        assert_eq!(download.platform, platform);
        assert_eq!(download.left_aside, []);
        let [hand_in] = &*download.hand_ins else {
            panic!("{:#?}", download.hand_ins);
        };
        assert_eq!(hand_in.label, label);
        assert_eq!(ids(hand_in), [id]);
        assert_eq!(hand_in.late, late);
        let at = hand_in.handed_in_at.map(|at| at.to_string());
        assert_eq!(at.as_deref(), time);
        let found = fixture.files_of(hand_in);
        assert_eq!(found.len(), 1, "{found:?}");
        assert!(found[0].ends_with("lib.rs: pub fn it() {}"), "{found:?}");
    });
}

#[test]
fn each_platform_is_detected_from_its_file_names() {
    let moodle = |label, rest| {
        let expected = ("MoodleParticipant:4711", None, None);
        check_one(Platform::Moodle, label, rest, expected);
    };
    for rest in ["/src/lib.rs", "_/lib.rs", "_lib.rs"] {
        moodle("Ada Example_4711_assignsubmission_file", rest);
    }
    moodle("Teilnehmer_in_4711_assignsubmission_file", "/lib.rs");

    for (label, rest, id, late) in [
        (
            "exampleada_LATE_812",
            "_99017_lib.rs",
            "CanvasUser:812",
            true,
        ),
        ("exampleada_812", "_99017_lib-1.rs", "CanvasUser:812", false),
        (
            "LATE_anon_Ab12X",
            "_99017_lib.rs",
            "Folder:anon_Ab12X",
            true,
        ),
    ] {
        check_one(Platform::Canvas, label, rest, (id, Some(late), None));
    }

    for rest in ["_lib.rs", "/src/lib.rs"] {
        let label = "HW1_aexample_attempt_2026-10-05-14-03-22";
        let expected = ("Username:aexample", None, Some("2026-10-05T12:03:22Z"));
        check_one(Platform::Blackboard, label, rest, expected);
    }

    let brightspace = |label, rest, time| {
        let expected = ("Folder:13394-80551", None, Some(time));
        check_one(Platform::Brightspace, label, rest, expected);
    };
    let label = "13394-80551 - Ada Example - Oct 5, 2026 1203 PM";
    brightspace(label, " - lib.rs", "2026-10-05T10:03:00Z");
    let label = "13394-80551 - Ada - Example - Oct 5, 2026 903 AM";
    brightspace(label, "/lib.rs", "2026-10-05T07:03:00Z");

    for (rest, late) in [("/lib.rs", None), ("/Late Submission - lib.rs", Some(true))] {
        let expected = ("Username:aexample", late, None);
        check_one(Platform::Ilias, "Example_Ada_aexample_6021", rest, expected);
    }
}

#[test]
fn a_students_files_form_one_submission_with_their_original_names() {
    let files = [
        ("exampleada_812_99017_lib-2.rs", "mod clock;"),
        ("exampleada_812_99018_clock-1.rs", "// clock"),
        ("exampleada_812_99019_notes.pdf", "%PDF"),
        ("samplebo_LATE_813_99020_hw-1.zip", "PK"),
    ];
    each_way(&files, |download, fixture| {
        let [ada, bo] = &*download.hand_ins else {
            panic!("{:#?}", download.hand_ins);
        };
        let expected = [
            "clock.rs: // clock",
            "lib.rs: mod clock;",
            "notes.pdf: %PDF",
        ];
        assert_eq!(fixture.files_of(ada), expected);
        assert_eq!(ada.places.len(), 3);
        // An archive by itself is the path to grade, and keeps its name.
        let laid_out = bo.lay_out(None, &fixture.scratch()).unwrap();
        assert!(laid_out.ends_with("hw-1.zip"), "{laid_out:?}");
        assert_eq!(bo.late, Some(true));
    });
}

#[test]
fn files_with_the_same_original_name_are_both_kept() {
    let files = [
        ("exampleada_812_99017_lib.rs", "old"),
        ("exampleada_812_99018_lib-1.rs", "new"),
        ("samplebo_813_99019_lib.rs", "one"),
        ("samplebo_813_99020_lib.rs", "two"),
        ("samplebo_813_99021_a.rs", "both"),
    ];
    each_way(&files, |download, fixture| {
        let of = |index: usize| fixture.files_of(&download.hand_ins[index]);
        assert_eq!(of(0), ["1/lib.rs: old", "2/lib.rs: new"]);
        assert_eq!(
            of(1),
            [
                "1/a.rs: both",
                "1/lib.rs: one",
                "2/a.rs: both",
                "2/lib.rs: two"
            ]
        );
    });
}

#[test]
fn entries_without_source_code_are_skipped_and_reported() {
    let files = [
        ("Ada Example_4711_assignsubmission_file/lib.rs", ""),
        (
            "Ada Example_4711_assignsubmission_onlinetext/onlinetext.html",
            "<p>",
        ),
        ("Bo Sample_4712_assignsubmission_file/lib.rs", ""),
        ("grades.csv", "a,b"),
    ];
    each_way(&files, |download, _| {
        assert_eq!(download.hand_ins.len(), 2);
        let aside = left_aside(&download);
        let expected = [
            "Ada Example_4711_assignsubmission_onlinetext was typed into Moodle's text field and \
             is not a source file",
            "grades.csv does not have the kind of name that Moodle gives to submissions",
        ];
        assert_eq!(aside, expected);
    });
}

#[test]
fn a_blackboard_receipt_resolves_a_username_with_underscores() {
    let note = "Nom : Ada Example (a_example)\r\nDevoir : HW_1\r\n";
    let files = [
        ("HW_1_a_example_attempt_2026-10-05-14-03-22.txt", note),
        ("HW_1_a_example_attempt_2026-10-05-14-03-22_lib.rs", "first"),
        (
            "HW_1_a_example_attempt_2026-10-06-09-00-00_lib.rs",
            "second",
        ),
        ("HW_1_b_sample_attempt_2026-10-05-15-00-00.txt", "no file"),
    ];
    each_way(&files, |download, _| {
        assert_eq!(download.hand_ins.len(), 2);
        assert_eq!(ids(&download.hand_ins[0]), ["Username:a_example"]);
        assert_eq!(download.hand_ins[0].members[0].name, "Ada Example");
        let aside = download.left_aside[0].to_string();
        assert!(
            aside.ends_with("describes an attempt without a file"),
            "{aside}"
        );
    });
}

#[test]
fn gradescope_metadata_gives_members_and_times() {
    let metadata = "---
submission_3301:
  :submitters:
  - :name: Ada Example
    :sid: '00123'
    :email: Ada@example.org
  - :name: \"Bo \\u0160ample\"
    :sid: ''
    :email: bo@example.org
  :created_at: 2026-10-05 14:03:22.000000000 Z
  :score: 90.0
  :history:
  - :created_at: 2026-10-05 13:00:00 Z
    :score:
submission_3302:
  :submitters:
  - :name: Cy Person
    :sid: 00124
    :email:
  :created_at: 2026-10-05 16:03:22 +02:00
";
    let files = [
        ("submission_metadata.yml", metadata),
        ("submission_3301/src/lib.rs", "ada and bo"),
        ("submission_3302/lib.rs", "cy"),
        ("submission_3303/lib.rs", "nobody"),
    ];
    each_way(&files, |download, _| {
        assert_eq!(download.platform, Platform::Gradescope);
        assert_eq!(download.left_aside, []);
        let [together, alone, unknown] = &*download.hand_ins else {
            panic!("{:#?}", download.hand_ins);
        };
        let expected = [
            "StudentNumber:00123",
            "Email:ada@example.org",
            "Email:bo@example.org",
        ];
        assert_eq!(ids(together), expected);
        assert_eq!(together.members[1].name, "Bo Šample");
        let at: jiff::Timestamp = "2026-10-05T14:03:22Z".parse().unwrap();
        assert_eq!(together.handed_in_at, Some(at));
        assert_eq!(ids(alone), ["StudentNumber:00124"]);
        assert_eq!(alone.handed_in_at, Some(at));
        assert!(unknown.members.is_empty());
    });
}

#[test]
fn an_ilias_team_is_one_submission() {
    let files = [
        (
            "Team 12/Example_Ada_aexample_6021/Verspaetete Abgabe - lib.rs",
            "mod a;",
        ),
        ("Team 12/Sample_Bo_bsample_6022/a.rs", ""),
        ("Team 13/Person_Cy_cperson_6023/lib.rs", ""),
    ];
    each_way(&files, |download, fixture| {
        assert_eq!(download.platform, Platform::Ilias);
        let first = &download.hand_ins[0];
        assert_eq!(ids(first), ["Username:aexample", "Username:bsample"]);
        assert_eq!(first.group.as_deref(), Some("Team 12"));
        assert_eq!(first.late, Some(true));
        let feedback = Feedback::on(first, &first.members[1], Layout::Ilias, Vec::new());
        assert_eq!(feedback.label, "Sample_Bo_bsample_6022");
        assert_eq!(
            fixture.files_of(first)[0],
            "Example_Ada_aexample_6021/lib.rs: mod a;"
        );
    });
}

#[test]
fn the_newest_upload_in_ilias_counts_under_its_own_name() {
    let folder = "Example_Ada_aexample_6021";
    let files = [
        "librs.sec",
        "lib (1)rs.sec",
        "lib (2)rs.sec",
        "clock.rs",
        "notes (1).md",
    ];
    let files = files.map(|name| (format!("{folder}/{name}"), name));
    let files = files.each_ref().map(|(path, text)| (path.as_str(), *text));
    each_way(&files, |download, fixture| {
        let expected = [
            "clock.rs: clock.rs",
            "lib.rs: lib (2)rs.sec",
            "notes.md: notes (1).md",
        ];
        assert_eq!(fixture.files_of(&download.hand_ins[0]), expected);
        let mut superseded = download.hand_ins[0].superseded.clone();
        superseded.sort();
        assert_eq!(superseded, ["lib (1)rs.sec", "librs.sec"]);
    });
}

#[test]
fn an_exercise_folder_is_not_mistaken_for_a_student() {
    let files = [("ada/EX00/src/lib.rs", ""), ("ada/EX00/Cargo.toml", "")];
    let by_exercise = Options {
        exercises: vec!["EX00".to_owned()],
        ..options()
    };
    let by_list = Options {
        students: vec![Person::new("", [(IdKind::Username, "Ada")])],
        ..options()
    };
    for options in [by_exercise, by_list] {
        each_way_with(&options, &files, |download, _| {
            assert_eq!(all_ids(&download), ["Folder:ada"], "{options:?}");
        });
    }
}

#[test]
fn one_folder_archive_or_file_for_each_student_is_enough() {
    let files = [
        ("ada/vector-clock/src/lib.rs", ""),
        ("bo.tar.gz", "x"),
        ("cy.rs", ""),
        ("dee.rar", "Rar!"),
        ("notes.txt", ""),
    ];
    each_way(&files, |download, _| {
        assert_eq!(download.platform, Platform::Plain);
        assert_eq!(
            all_ids(&download),
            ["Folder:ada", "Folder:bo", "Folder:cy", "Folder:dee"]
        );
        assert_eq!(download.left_aside[0].path, "notes.txt");
    });
}

#[test]
fn logins_follow_the_prefix_of_repositories() {
    let files = [
        ("cs1-hw1-ada-example/.git/HEAD", "ref: x"),
        ("cs1-hw1-ada-example/src/lib.rs", ""),
        ("CS1-HW1-bsample/src/lib.rs", ""),
        ("cs1-hw1/src/lib.rs", "the template"),
    ];
    let with_prefix = |prefix: &str| Options {
        prefix: Some(prefix.to_owned()),
        ..options()
    };
    each_way_with(&with_prefix("cs1-hw1-"), &files, |download, fixture| {
        assert_eq!(download.platform, Platform::Checkouts);
        let expected = ["GitLogin:bsample", "GitLogin:ada-example"];
        assert_eq!(all_ids(&download), expected);
        assert_eq!(
            download.left_aside[0].to_string(),
            "cs1-hw1 does not begin with `cs1-hw1-`"
        );
        let error = open(&fixture.path, &with_prefix("cs2-")).unwrap_err();
        assert_matches!(error, DownloadError::PrefixUnknown { .. }, "{error}");
    });
}

#[test]
fn an_invalid_download_is_refused_with_the_reason() {
    let check = |fixture: Fixture, expected: &str| {
        let message = fixture.open().unwrap_err().to_string();
        assert!(message.contains(expected), "{message}");
    };
    check(Fixture::missing(), "there is nothing at");
    let one_crate = Fixture::folder(&[("Cargo.toml", ""), ("src/lib.rs", "")]);
    check(one_crate, "is a single submission, with Cargo.toml in it");
    for (content, expected) in [
        (&b""[..], "is empty (0 bytes)"),
        (b"<!DOCTYPE html><title>Log in</title>", "is a web page"),
        (b"7z\xbc\xaf", "is neither a folder nor a zip"),
        (
            b"PK\x03\x04 cut",
            "is a damaged zip, or its download was cut off",
        ),
        (&zip_of(&[]), "there are no submissions in"),
        (&zip_of(&[("a.txt", "")]), "a.txt is neither a folder"),
    ] {
        check(Fixture::file(content), expected);
    }
}

#[test]
fn the_crates_of_a_single_student_are_not_mistaken_for_a_class() {
    let manifest = |name: &str| format!("[package]\nname = \"{name}\"\n");
    let clock = manifest("vector-clock");
    let hash = manifest("consistent-hash");
    let files = [
        ("ada/vector_clock/Cargo.toml", &*clock),
        ("ada/vector_clock/src/lib.rs", ""),
        ("ada/consistent-hash/Cargo.toml", &*hash),
        ("ada/consistent-hash/src/lib.rs", ""),
    ];
    for files in [&files[..], &files[..2]] {
        each_way(files, |download, _| {
            assert_eq!(all_ids(&download), ["Folder:ada"]);
        });
    }
    // A student may name a crate after themselves.
    let own = manifest("ada");
    let files = [("ada/Cargo.toml", &*own), ("bo/Cargo.toml", &*clock)];
    each_way(&files, |download, _| assert_eq!(download.hand_ins.len(), 2));
}

#[test]
fn the_package_name_is_found_in_any_toml_spelling() {
    let too_long = format!("package.name = 'clock'\nnote = '{}'", "x".repeat(20_000));
    for manifest in [
        "[package]\nname = \"clock\" # Do not rename this.\n",
        "[lib]\nname = \"other\"\n[package]\nname = \"clock\"\n",
        "package = { \"name\" = 'clock' }\n",
        "\u{feff}[package]\r\nname = \"clock\"\r\n",
        "[package]\nname = \"clock\"\n[dependencies]\nunfinished =\n",
        &too_long,
    ] {
        each_way(&[("ada/clock/Cargo.toml", manifest)], |download, _| {
            assert_eq!(all_ids(&download), ["Folder:ada"], "{manifest:.80}");
        });
    }
}

#[test]
fn every_suffix_that_canvas_adds_is_removed() {
    let uuid = "3f2a1b4c-9d8e-4f70-a1b2-000000000718";
    for (renamed, original) in [
        (format!("lib-{uuid}.rs"), "lib.rs"),
        (format!("lib-2-{uuid}.rs"), "lib.rs"),
        ("vector_clock-1-3.rs".to_owned(), "vector_clock.rs"),
        (format!("Cargo-{uuid}.toml"), "Cargo.toml"),
        ("exercise-version-7.txt".to_owned(), "exercise-version.txt"),
    ] {
        let name = format!("exampleada_812_99017_{renamed}");
        let fixture = Fixture::folder(&[(&name, "text")]);
        let download = fixture.open().unwrap();
        assert_eq!(
            fixture.files_of(&download.hand_ins[0]),
            [format!("{original}: text")]
        );
    }
}

#[test]
fn the_roster_tells_which_number_in_a_canvas_name_is_the_user() {
    let student = |name, id| Person::new(name, [(IdKind::CanvasUser, id)]);
    let options = Options {
        students: vec![student("Ada Example", "8"), student("Bo Sample", "816")],
        ..options()
    };
    for (name, user, feedback) in [
        ("team_8_816_49001_lib.rs", "816", "group-team-8_816_49001_"),
        (
            "team_9_LATE_816_49001_lib.rs",
            "816",
            "group-team-9_LATE_816_49001_",
        ),
        (
            "lab_1_2_816_49001_lib.rs",
            "816",
            "group-lab-1-2_816_49001_",
        ),
        ("7_816_49001_lib.rs", "816", "group-7_816_49001_"),
        (
            "samplebo_816_49001_2026_lib.rs",
            "816",
            "samplebo_816_49001_",
        ),
        ("exampleada_8_816_2026_lib.rs", "8", "exampleada_8_816_"),
    ] {
        each_way_with(&options, &[(name, "")], |download, _| {
            assert_eq!(all_ids(&download), [format!("CanvasUser:{user}")]);
            let hand_in = &download.hand_ins[0];
            let item = Feedback::on(hand_in, &hand_in.members[0], Layout::Canvas, Vec::new());
            assert_eq!(item.prefix(Layout::Canvas).unwrap(), feedback);
        });
    }
}

#[test]
fn a_student_whose_name_looks_like_a_hidden_file_is_graded() {
    let options = Options {
        students: ["desktop.ini", ".bo"]
            .map(|id| Person::new("", [(IdKind::Username, id)]))
            .into(),
        exercises: vec!["clock".to_owned()],
        ..options()
    };
    for (path, id) in [
        (
            ". Single_2_assignsubmission_file/lib.rs",
            "MoodleParticipant:2",
        ),
        (
            ". Single_2_assignsubmission_file_lib.rs",
            "MoodleParticipant:2",
        ),
        ("._Single_single_6021/lib.rs", "Username:single"),
        ("Team 12/._Single_single_6021/lib.rs", "Username:single"),
        (".ada/clock/src/lib.rs", "Folder:.ada"),
        (".bo.rs", "Folder:.bo"),
        ("desktop.ini/lib.rs", "Folder:desktop.ini"),
    ] {
        let files = [
            (path, "code"),
            (".git/HEAD", ""),
            ("._Bo_3_assignsubmission_file_lib.rs", ""),
            (".Bo_3_assignsubmission_file_lib.rs.swp", ""),
        ];
        each_way_with(&options, &files, |download, fixture| {
            assert_eq!(all_ids(&download), [id]);
            let files = fixture.files_of(&download.hand_ins[0]);
            assert!(files[0].ends_with(".rs: code"), "{files:?}");
        });
    }
}

#[test]
fn a_submission_that_gradescope_lists_without_files_is_not_forgotten() {
    let metadata = "submission_2:\n  :submitters:\n  - :email: bo@example.org\n";
    let files = [
        ("submission_metadata.yml", metadata),
        ("submission_1/lib.rs", ""),
    ];
    each_way(&files, |download, fixture| {
        let bo = &download.hand_ins[1];
        assert_eq!(ids(bo), ["Email:bo@example.org"]);
        let error = bo.lay_out(None, &fixture.scratch()).unwrap_err();
        assert_matches!(error, DownloadError::HandInMissing(_), "{error}");
    });
}

#[cfg(unix)]
#[test]
fn a_link_in_place_of_a_submission_is_refused() {
    let fixture = Fixture::folder(&[("Ada_1_assignsubmission_file/lib.rs", "")]);
    let link = |name| std::os::unix::fs::symlink("elsewhere", fixture.path.join(name)).unwrap();
    link("notes");
    assert_eq!(fixture.open().unwrap().left_aside.len(), 1);
    link("Bo_2_assignsubmission_file");
    let error = fixture.open().unwrap_err();
    assert_matches!(error, DownloadError::Link(_), "{error}");
}

#[cfg(unix)]
#[test]
fn a_clone_without_the_graded_branch_names_the_one_that_it_has() {
    let fixture = Fixture::folder(&[("pushes.csv", "repository,branch,commit,pushed at\n")]);
    let script = "git init -q -b master server && git -C server -c user.name=Ada \
                  -c user.email=ada@example.org commit -q --allow-empty -m first && \
                  git clone -q server class/ada";
    let status = std::process::Command::new("sh")
        .args(["-c", script])
        .current_dir(&fixture.path)
        .status();
    assert!(status.unwrap().success());

    let options = Options {
        pushes: Some(platforms::download::PushLog {
            path: fixture.path.join("pushes.csv"),
            branch: "main".to_owned(),
            decisions: Vec::new(),
        }),
        ..options()
    };
    let download = open(&fixture.path.join("class"), &options).unwrap();
    let history = download.hand_ins[0].history.as_ref().unwrap();
    let review = history.review();
    let found: Vec<String> = review.work.iter().map(|it| history.describe(it)).collect();
    assert_matches!(&found[..], [only] if only.contains("on `master` is not in the log"),
        "{found:?}"
    );
}
