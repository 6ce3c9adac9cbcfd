//! What the pictures show at the end of a story.

use serde_json::json;
use spacetime::story::{FOLDER, RECORDED, Recording};
use test_support::browser::Browser;

/// A script for a function that lists what is wrong with the labels in a figure.
pub(crate) const CHECK_LABELS: &str = include_str!("labels.js");

/// One story of each protocol, with a text that its picture shows only when the rule is off.
#[rustfmt::skip]
const POINTS: [(&str, &str, &str); 19] = [
    ("byzantine-fault-tolerance", "two-faced-primary", "The logs contradict each other at index 1."),
    ("cap-analyzer", "alone", "Bob reads “empty” at 3, strong (wrong)"),
    ("consistent-hash", "new-server", "the key chai a → b (wrong) at 79%"),
    ("crdt-registry", "bought-twice", "milk removed, but still here (wrong)"),
    ("distributed-fundamentals", "double-charge", "−€10, −€10 again (wrong)"),
    ("distributed-lock", "late-release", "from 40 s to 70 s, bob token 3 (wrong) from 40 s to 70 s"),
    ("distributed-transactions", "impatient-hotel", "committed (succeeded). hotel: participant, aborted"),
    ("gossip-mesh", "bad-second", "m2 is dead @0"),
    ("message-broker", "end-of-shift", "A 0 (missing)"),
    ("paxos-engine", "chosen-stays-chosen", "x is chosen in (1,1). y is chosen in (1,2)."),
    ("raft-consensus-deep", "two-majorities", "leader in {1 4 5}, term 2, not the only leader"),
    ("raft-core", "two-leaders", "3: leader, term 1, not the only leader, 2 of 3 votes."),
    ("raft-node", "deposed-leader", "read [tea] strong, from 1 (wrong)"),
    ("replication-manager", "split-brain", "B acknowledged, but lost (missing)"),
    ("replication-strategies", "milk-returns", "hinted handoff, Ann gets milk at a (wrong)"),
    ("sharded-store", "half-a-transfer", "read 1: empty (wrong)"),
    ("sharded-store", "moving-day", "read 1: empty (wrong)"),
    ("time-and-clocks", "stale-bounds", "Lima's bounds ±0 ms (wrong) at 6 ms"),
    ("vector-clock", "two-edits", "At Lima: coffee [0, 1], tea lost (missing)."),
];

/// For the ending of a story without its rule: each entry in the logs, with the term of the leader
/// that wrote it.
const WRITERS: [(&str, &str, &[&str]); 4] = [
    ("byzantine-fault-tolerance", "false-report", &["x 0", "y 1"]),
    ("raft-core", "old-entry", &["10 1", "20 2"]),
    ("raft-node", "deposed-leader", &["coffee 2", "tea 1"]),
    ("replication-manager", "split-brain", &["A 2"]),
];

/// Checks the picture in the page's `figure`, which must be at the end of `story`.
pub(crate) fn assert_ending(browser: &mut Browser, exercise: &str, story: &str, has_rule: bool) {
    let words = browser.eval("figure.querySelector('.picture .in-words').textContent");
    let words = words.as_str().unwrap();
    assert_labels_are_free(browser, "figure");
    let cut_short = browser.eval(
        r"[...figure.querySelectorAll('.ring text')].map(it => it.textContent).filter(it => /^\+\d+$/.test(it))",
    );
    assert_eq!(cut_short, json!([]), "{exercise} {story} leaves out items");
    if has_rule {
        let faults =
            "figure.querySelectorAll('.picture :is(.wrong, .missing, .rival, .conflict)').length";
        let place = format!("{exercise} {story} with the rule");
        assert_eq!(browser.eval(faults), json!(0), "{place}: {words}");
    }
    if !has_rule
        && let Some((.., writers)) = WRITERS.iter().find(|it| (it.0, it.1) == (exercise, story))
    {
        let colours = browser.eval(
            "[...new Set([...figure.querySelectorAll('.log-chart .row .item[class*=hue]')]
                .map(it => it.querySelector('text').textContent + ' ' + it.classList[2].slice(3)))].sort()",
        );
        assert_eq!(
            colours,
            json!(writers),
            "the colours of the entries in {story}"
        );
    }
    if let Some((.., point)) = POINTS.iter().find(|it| (it.0, it.1) == (exercise, story)) {
        assert_eq!(
            words.contains(point),
            !has_rule,
            "expected `{point}` only without the rule of {exercise} {story}: {words}"
        );
    }
}

/// Asserts that Next, the cluster, the caption and the verdict are all in sight in the element that
/// the script `figure` finds.
#[track_caller]
pub(crate) fn assert_step_is_on_screen(browser: &mut Browser, figure: &str) {
    let hidden = browser.eval(&format!(
        "[...{figure}.querySelectorAll('.live :is([data-key=next], .picture:not(.detached), .commentary p)')]
            .filter(it => it.getBoundingClientRect().top < 0 || it.getBoundingClientRect().bottom > innerHeight)
            .map(it => it.textContent)"
    ));
    assert_eq!(hidden, json!([]), "these are not on the screen");
}

/// Asserts that no waiting message covers a node's role in the element that the script `figure`
/// finds.
#[track_caller]
pub(crate) fn assert_labels_are_free(browser: &mut Browser, figure: &str) {
    let covered = browser.eval(&format!(
        "[...{figure}.querySelectorAll('.picture .role')].filter(role => [...{figure}.querySelectorAll('.picture .message')].some(message => {{
            const {{ a: scale, e: x, f: y }} = message.getScreenCTM(), box = role.getBoundingClientRect();
            return Math.hypot(Math.max(0, box.left - x, x - box.right), Math.max(0, box.top - y, y - box.bottom)) < 10 * scale;
        }})).map(role => role.textContent + ' at ' + location.href)"
    ));
    assert_eq!(covered, json!([]), "messages cover these roles");
}

/// The size of the picture in the page's `figure`.
pub(crate) fn size(browser: &mut Browser) -> serde_json::Value {
    browser.eval("figure.querySelector('.picture .ring').getAttribute('viewBox')")
}

#[test]
fn each_point_is_about_a_recorded_story() {
    let crates = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../crates");
    for (exercise, story, _) in POINTS {
        let recording = crates.join(format!("{exercise}/stories/recorded/{story}.json"));
        assert!(recording.exists(), "{} is missing", recording.display());
    }
}

#[test]
fn every_story_has_an_ending_and_every_scene_shows_something() {
    let course = crate::course();
    for exercise in course.written() {
        let recorded = course.folder_of(exercise).join(FOLDER).join(RECORDED);
        for entry in std::fs::read_dir(recorded).into_iter().flatten() {
            let path = entry.unwrap().path();
            let story: Recording = serde_json::from_slice(&std::fs::read(&path).unwrap()).unwrap();
            let file = path.display();
            assert!(story.narration.ending().is_some(), "{file} has no ending");
            let last = story.narration.scenes.last().unwrap();
            assert!(
                !last.answer.is_empty(),
                "the last scene of {file} has no line `!` that says what went wrong"
            );
            let mut frames = story.without_rule.iter().chain(&story.with_rule);
            let is_shown = frames.all(|frame| !frame.highlights.is_empty());
            assert!(is_shown, "a scene of {file} shows nothing");
        }
    }
}
