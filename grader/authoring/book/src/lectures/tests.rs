use std::sync::LazyLock;

use course::Course;
use test_support::files::Folder;
use test_support::fixtures::{real_course, write};

use super::super::unit::Unit;
use super::{deck, files, preview};

static UNITS: LazyLock<Vec<Unit>> = LazyLock::new(|| {
    let course = real_course();
    let load = |name| Unit::load(course.exercise(name).unwrap()).unwrap();
    course.written().into_iter().map(load).collect()
});

#[test]
fn every_week_has_a_deck_of_75_minutes_with_notes_and_questions() {
    let course = real_course();
    let files = files(&course, &UNITS).unwrap();
    for week in course.outline().plans.iter().flat_map(|plan| &plan.weeks) {
        let name = week.slides.as_ref().expect(&week.topic);
        let page = &files[&format!("slides-{name}.html")];
        let slides = page.split("data-minutes=\"").skip(1);
        let minutes: Vec<u16> = slides
            .map(|it| it.split('"').next().unwrap().parse().unwrap())
            .collect();
        assert_eq!(minutes.iter().sum::<u16>(), 75, "the minutes of {name}");
        assert!(
            (25..=35).contains(&minutes.len()),
            "{name} has {} slides",
            minutes.len()
        );
        assert!(
            page.matches("choices step").count() >= 2,
            "{name} needs two questions"
        );
        assert!(
            !page.contains("<aside></aside>"),
            "a slide of {name} has no notes"
        );
        assert!(
            !page.contains("alt=\"\""),
            "a drawing of {name} has no description"
        );
    }
}

#[test]
fn a_mistake_in_a_deck_is_reported_with_its_line() {
    let cases = [
        (
            "<!-- story: raft-core/no-leader -->",
            "no story of raft-core is called `no-leader`; choose one of ",
        ),
        (
            "<!-- playground: tonic-grpc -->",
            "no exercise with stories is called `tonic-grpc`",
        ),
        (
            "<!-- playground: raft-core --><!-- playground: raft-core -->",
            "this is the slide's second figure",
        ),
        (
            "<!-- story: raft-core/two-leaders: on -->",
            "no run is called `on`; choose one of without",
        ),
        ("<!-- quiz: raft: Why -->", "no quiz is called `raft`"),
        (
            "<!-- quiz: quorums:\n Nobody asks -->",
            "0 questions of quorums begin with `Nobody asks`",
        ),
        (
            "<!-- quiz: raft-core: A -->",
            "questions of raft-core begin with `A`; copy the first words of exactly one",
        ),
        ("<!-- Pause -->", "slides have no `Pause`; write `pause`"),
        (
            "![A ring.](../book/drawings/none.svg)",
            "shows `../book/drawings/none.svg`, which does not exist",
        ),
        (
            "![A ring.](../../LICENSE)",
            "the book does not contain the image",
        ),
        (
            "[Quorums](../book/quorums.md#none)",
            "which is not a heading on that page",
        ),
    ];
    for (line, expected) in cases {
        let text = format!("# Title\n\nNotes: Two\nlines.\n\n---\n\n## Heading\n\n{line}\n");
        let error = deck::slides(&text, &real_course(), &UNITS)
            .expect_err(line)
            .to_string();
        assert!(
            error.starts_with("line 10: ") && error.contains(expected),
            "expected `{expected}`: {error}"
        );
    }
}

const MARKERS: &str = "<!-- generated: preview -->\n<!-- end generated -->\n";

#[test]
fn a_preview_is_written_on_request_and_does_not_change_the_slide() {
    let course = real_course();
    let update = |text: &str| preview::update(text, &course, &UNITS);
    let slides = |text: &str| deck::slides(text, &course, &UNITS);
    for (comment, expected) in [
        (
            "story: raft-core/two-leaders",
            "who leads term 1?\n\n<details>",
        ),
        ("quiz: raft-core: A voter's log has ten", "\n- **D.** "),
        (
            "playground: raft-core",
            "\n- A member votes for one candidate",
        ),
    ] {
        let plain = format!("## Heading\n\n<!-- {comment} -->\n");
        assert_eq!(update(&plain), plain);

        let filled = update(&format!("{plain}{MARKERS}"));
        assert!(filled.contains(expected), "expected {expected} in {filled}");
        assert_eq!(update(&filled.replace(expected, "outdated")), filled);
        assert_eq!(slides(&filled).unwrap(), slides(&plain).unwrap());

        let error = slides(&format!("{filled}<!-- Pause -->")).unwrap_err();
        assert_eq!(error.line, Some(filled.lines().count() + 1));
    }
}

#[test]
fn a_preview_without_an_end_or_with_an_unknown_story_is_left_alone() {
    let text = format!(
        "<!-- playground: raft-core -->\n<!-- generated: preview -->\n\nNotes: Mine.\n\n---\n\n\
         <!-- story: raft-core/removed -->\n{MARKERS}"
    );
    assert_eq!(preview::update(&text, &real_course(), &UNITS), text);
}

#[test]
fn a_story_slide_can_withhold_the_rule_or_the_failure() {
    for (run, asks, states_rule) in [
        ("", true, true),
        (": without the rule", true, false),
        (": with the rule", false, true),
    ] {
        let text = format!("<!-- story: raft-core/two-leaders{run} -->");
        let html = deck::slides(&text, &real_course(), &UNITS).unwrap();
        let (pages, notes) = html.split_once("<aside>").unwrap();
        assert_eq!(pages.contains("Predict:"), asks, "{text}");
        assert_eq!(pages.contains("With the rule:"), states_rule, "{text}");

        let mistake = "votes for every candidate";
        assert!(
            notes.contains(mistake) && !pages.contains(mistake),
            "{html}"
        );
    }
}

#[test]
fn a_comment_can_hide_whole_slides() {
    let text = "# Title\n\n<!--\n\n---\n\n## Hidden\n\nNotes: (2 min) Hidden.\n\n---\n\n-->\n";
    let html = deck::slides(text, &real_course(), &UNITS).unwrap();
    assert_eq!(html.matches("<section").count(), 1, "{html}");
    assert!(!html.contains("Hidden"), "{html}");
}

#[test]
fn an_instructor_s_deck_may_come_from_windows_and_lack_notes() {
    let deck = "\u{feff}# Mine\r\n---\r\nA Vec<u8> <!-- To do. -->\r\n```\r\n---\r\n\
         Notes:\r\n```\r\n## [Votes](../book/votes.md)\r\n---\r\n";
    let folder = Folder::with(&[
        (
            "spec/course.json",
            r#"{"title": "T", "seed": "s", "exercises": []}"#,
        ),
        ("docs/book/votes.md", ""),
        ("docs/lectures/my talk.md", deck),
    ]);
    let course = Course::find(folder.path()).unwrap();
    let built = files(&course, &[]).unwrap();
    let page = &built["slides-my-talk.html"];
    assert_eq!(page.matches("<section").count(), 2, "{page}");
    for part in [
        "<h1>Mine</h1>",
        "A Vec&lt;u8&gt; </p><pre>---&#10;Notes:",
        "<a href=\"votes.html\">",
    ] {
        assert!(page.contains(part), "expected {part} in {page}");
    }
    assert!(built["lectures.md"].ends_with("| [Mine](slides-my-talk.html) |\n"));
    write(folder.path(), "docs/lectures/my talk.md", "\r\n[a](b.md)");
    let error = &files(&course, &[]).unwrap()["slides-my-talk.html"];
    assert!(
        error.contains("my talk.md: line 2: the page links to `b.md`"),
        "{error}"
    );
    std::fs::remove_dir_all(folder.path().join(super::FOLDER)).unwrap();
    assert_eq!(files(&course, &[]).unwrap().len(), 0);
}
