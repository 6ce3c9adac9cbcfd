use std::path::Path;

use course::Course;
use sandbox::{Capabilities, Missing, Profile, SandboxError};

use super::{Finding, State, confinement, exercises, is_fit, machine, render, toolchain};
use crate::compile::CompileError;

#[track_caller]
fn check(finding: &Finding, state: State, said: &str) {
    assert_eq!(finding.state, state, "{finding:?}");
    assert!(
        finding.said.contains(said),
        "{finding:?} does not say {said:?}"
    );
    assert_eq!(
        finding.remedy.is_empty(),
        state == State::Good,
        "{finding:?}"
    );
}

#[test]
fn a_toolchain_is_as_new_as_the_workspace_asks() {
    let judge = |said| toolchain::judge("rustc", said, Some("1.88"));
    for (said, state, words) in [
        ("rustc 1.88.0 (abc 2025-06-23)", State::Good, "1.88.0"),
        ("rustc 1.100.0-nightly (abc)", State::Good, "1.100.0"),
        ("rustc 1.87.9 (abc)", State::Missing, "needs 1.88 or newer"),
        ("rustc 1.87.9-beta.1", State::Missing, "needs 1.88 or newer"),
        ("a wrapper", State::Weak, "a wrapper"),
    ] {
        check(&judge(Some(said)), state, words);
    }
    check(&judge(None), State::Missing, "cannot be run");
    let any_will_do = toolchain::judge("rustc", Some("rustc 1.2.3"), None);
    check(&any_will_do, State::Good, "1.2.3");
}

#[test]
fn a_linker_that_fails_is_quoted() {
    let failed = CompileError::Compiler("ld: cannot find crt1.o".to_owned());
    let finding = toolchain::check_linker(Err(failed));
    check(&finding, State::Missing, "cannot find crt1.o");
}

#[test]
fn disk_memory_and_processors_suffice() {
    let disk = |mib| machine::check_disk(Path::new("target"), mib);
    check(&disk(8192), State::Good, "8.0 GiB free at target");
    check(&disk(1536), State::Weak, "1.5 GiB");
    check(&disk(100), State::Missing, "100 MiB");
    check(&machine::check_memory(4096), State::Good, "4.0 GiB");
    check(&machine::check_memory(1024), State::Weak, "1.0 GiB");
    check(&machine::check_memory(512), State::Missing, "512 MiB");
    check(&machine::check_processors(1), State::Weak, "one");
    check(&machine::check_processors(2), State::Good, "2");
}

#[test]
fn the_memory_of_the_machine_is_read_from_its_table() {
    let table = "MemTotal:       24105000 kB\nMemFree:         1000 kB\n";
    assert_eq!(machine::total_mib(table), Some(23_540));
    assert_eq!(machine::total_mib("MemFree: 1 kB\n"), None);
}

fn able(profiles: &[Profile]) -> Capabilities {
    let namespaces = Missing {
        feature: "namespaces".to_owned(),
        needed_by: vec![Profile::Full],
        reason: "creating namespaces: refused".to_owned(),
        remedy: "allow them".to_owned(),
    };
    let missing = if profiles.contains(&Profile::Full) {
        vec![]
    } else {
        vec![namespaces]
    };
    Capabilities {
        profiles: profiles.to_vec(),
        landlock_abi: 6,
        private_proc: true,
        missing,
    }
}

#[test]
fn the_sandbox_is_as_good_as_its_strictest_profile() {
    let judge = |profiles: &[Profile]| confinement::judge(Ok(able(profiles)));
    check(&judge(&Profile::ALL), State::Good, "can be set up");
    let mut unproven = able(&[Profile::Contained]);
    unproven.profiles = vec![Profile::Full, Profile::Off];
    let unproven = confinement::judge(Ok(unproven));
    check(&unproven, State::Weak, "`contained` cannot");
    let contained = judge(&[Profile::Contained, Profile::Off]);
    check(&contained, State::Weak, "creating namespaces: refused");
    assert_eq!(contained.remedy, "allow them");
    check(
        &judge(&[Profile::Off]),
        State::Missing,
        "cannot be graded here",
    );
    let unprepared = confinement::judge(Err(SandboxError::NotPrepared));
    check(&unprepared, State::Missing, "cannot start a sandbox");
}

#[test]
fn a_course_that_cannot_be_read_names_the_exercise() {
    let folder = tempfile::tempdir().unwrap();
    let plan = r#"{"title": "T", "seed": "s", "exercises": [
        {"id": "EX00", "crate": "quorum", "title": "Q"}]}"#;
    std::fs::create_dir(folder.path().join("spec")).unwrap();
    std::fs::write(folder.path().join("spec/course.json"), plan).unwrap();
    let course = Course::find(folder.path()).unwrap();
    check(
        &exercises::examine(&course)[0],
        State::Missing,
        "the course has no exercises",
    );

    std::fs::create_dir_all(folder.path().join("crates/quorum")).unwrap();
    std::fs::write(folder.path().join("crates/quorum/Cargo.toml"), "").unwrap();
    let findings = exercises::examine(&course);
    assert_eq!(
        (findings.len(), findings[0].what.as_str()),
        (1, "exercise quorum")
    );
    check(
        &findings[0],
        State::Missing,
        "quorum/spec.json cannot be read",
    );
}

fn finding(state: State, said: &str, remedy: &str) -> Finding {
    Finding {
        what: "sandbox".to_owned(),
        state,
        said: said.to_owned(),
        remedy: remedy.to_owned(),
    }
}

#[test]
fn only_what_is_missing_makes_a_machine_unfit() {
    let good = finding(State::Good, "all", "");
    let weak = finding(State::Weak, "some", "do");
    let missing = finding(State::Missing, "none", "do");
    assert!(is_fit(&[good.clone(), weak.clone()]));
    assert!(!is_fit(&[good.clone(), missing.clone()]));
    for (findings, end) in [
        (vec![good.clone()], "is ready to grade.\n"),
        (
            vec![good.clone(), weak],
            "with the limitations listed above.\n",
        ),
        (vec![good, missing], "fix what is marked MISSING.\n"),
    ] {
        assert!(render(&findings).ends_with(end), "{}", render(&findings));
    }
}

#[test]
fn the_text_says_state_finding_and_remedy() {
    let page = render(&[
        finding(State::Good, "all", ""),
        finding(State::Weak, "some", "do it"),
    ]);
    assert!(
        page.starts_with(
            "good     sandbox  all\n\
         weak     sandbox  some\n                  -> do it\n"
        ),
        "{page}"
    );
}

#[test]
fn the_text_keeps_to_eighty_columns_and_is_harmless() {
    let said = format!("{}\u{1b}[31m\nend", "many words and then some ".repeat(20));
    let page = render(&[finding(State::Missing, &said, &"do this ".repeat(30))]);
    assert!(
        page.lines().all(|line| line.chars().count() <= 80),
        "{page}"
    );
    assert!(!page.contains('\u{1b}'));
    assert!(page.contains("end"));
}
