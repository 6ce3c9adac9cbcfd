//! Tests how `verify` checks stories, and that students can see their mistakes before they submit.

use super::breaches::{Change, HALF_IS_A_MAJORITY};
use super::tiny::Tiny;

const PROGRAM: &str = "crates/quorum/simulation/main.rs";
const MUTANTS: &str = "crates/quorum/mutants/stories.txt";

/// A simulation that imitates the package `stories`, which the tiny course lacks. It has one story,
/// in which four nodes split into two halves.
const SIMULATION: &str = r##"
fn main() {
    let is_broken = quorum::majority(4) == 2;
    let (lacks_button, leaks) = (false, false);
    match std::env::args().nth(1).unwrap().as_str() {
        "record" => {}
        "buttons" => std::process::exit(lacks_button.into()),
        "cuts" => std::process::exit(leaks.into()),
        _ => std::process::exit(is_broken.into()),
    }
    let narration = r#"{"name": "split", "title": "A split", "sections": ["1.2"],
        "mistake": "Half.", "rule": "More.",
        "scenes": [{"text": "The network splits.", "question": "Who decides?",
            "answer": "Both halves."}]}"#;
    let findings = if is_broken { r#"{"broken": "both halves decide"}"# } else { "" };
    println!(r#"[[{narration}, [{{"events": [], "nodes": [], "findings": [{findings}]}}]]]"#);
}
"##;

const ESSENTIAL_RULE_AND_LESSON: [Change; 3] = [
    (
        "spec/quorum.json",
        "\"criteria\": [",
        r#""essential_rules": [{"rule": "Half is too few.", "tests": ["majorities"]}],
           "criteria": ["#,
    ),
    (
        HALF_IS_A_MAJORITY,
        "more_than_half\n",
        "more_than_half\nCosts: fails\n",
    ),
    ("crates/quorum/LESSON.md", "", "# Lesson: who decides?\n"),
];

const STORY: [Change; 4] = [
    (
        "crates/quorum/simulation/Cargo.toml",
        "",
        "[package]\nname = 'quorum-simulation'\nedition = '2024'\n\
         [dependencies]\nquorum.path = '..'\n\
         [[bin]]\nname = 'quorum-simulation'\npath = 'main.rs'\n",
    ),
    (PROGRAM, "", SIMULATION),
    ("crates/quorum/stories/split.story", "", "sections: 1.2\n"),
    (MUTANTS, "", "split: half-is-a-majority\n"),
];

pub fn stories_are_checked_in_both_directions() {
    const UNSEEN: &str = "reject no mutant of the essential rule \"Half is too few.\"";
    const STALE: &str = "differs from what the stories show";
    const CLICKS: &str = "how its hunt is won by clicks";
    const CUT: &str = "lets state cross a cut link";
    let tiny = Tiny::with(&[]);
    let verify_after = |changes: &[Change], present: &[&str], absent: &[&str]| {
        tiny.change(changes);
        let report = tiny.verify(1);
        let breaches = &report.exercises[0].breaches;
        let says = |part: &&str| breaches.iter().any(|it| it.message.contains(part));
        assert!(
            present.iter().all(says) && !absent.iter().any(says),
            "expected {present:?} and not {absent:?} in:\n{}",
            verify::render(&report)
        );
    };
    verify_after(&ESSENTIAL_RULE_AND_LESSON, &[UNSEEN], &[]);
    verify_after(&STORY, &[STALE], &[UNSEEN]);
    let at_home = verify::at_home(&tiny.course(), &[], &tiny.options(), true);
    let text = at_home.unwrap().remove(0).text;
    assert!(
        text.contains("half-is-a-majority: a story")
            && text.contains("decision-waits-for-all-nodes: -"),
        "expected that the story rejects only its own mutant:\n{text}"
    );
    verify_after(&[], &[], &[STALE, UNSEEN, "fails a story", CLICKS, CUT]);
    verify_after(
        &[(PROGRAM, "(false, false)", "(true, true)")],
        &[CLICKS, CUT],
        &[],
    );
    verify_after(
        &[(MUTANTS, "", "split: decision-waits-for-all-nodes")],
        &["it breaks no guarantee", UNSEEN],
        &[],
    );
    verify_after(
        &[(PROGRAM, "== 2", "== 3"), (PROGRAM, "1.2", "1.7")],
        &["is correct, but fails a story", "names section 1.7"],
        &[],
    );
}
