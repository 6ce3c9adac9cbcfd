//! The book as people read it. Needs mdBook, Chromium and axe-core:
//! `cargo test -p book --test book -- --ignored`
#![cfg(unix)]

#[path = "book/live.rs"]
mod live;
#[path = "book/pictures.rs"]
mod pictures;
#[path = "book/places.rs"]
mod places;
#[path = "book/playground.rs"]
mod playground;
#[path = "book/slides.rs"]
mod slides;

use std::io::Write;
use std::path::Path;
use std::process::Command;

use book::{Edition, Live};
use course::Course;
use serde_json::json;
use test_support::browser::Browser;

const STORY: &str = "document.querySelector('#late-answer ~ .story')";

#[test]
#[ignore = "needs mdbook, Chromium and axe-core"]
fn a_reader_steps_through_a_story_and_can_read_every_figure() {
    let folder = tempfile::tempdir().unwrap();
    book::write_live(
        &course(),
        Edition::Students,
        &Live::default(),
        folder.path(),
    )
    .unwrap();
    build(folder.path());
    let page = |name: &str| folder.path().join(format!("book/{name}.html"));

    let mut browser = Browser::start();
    for (width, ending) in [(1280, ".svg"), (420, "-narrow.svg")] {
        browser.look_like(width, 900, "light");
        browser.open(&page("raft-core-stories"));
        step_through(&mut browser, ending);
        for name in ["consistency", "failed-runs", "byzantine-fault-tolerance"] {
            browser.open(&page(name));
            assert_figures_are_legible(&mut browser, &format!("{name} at {width} pixels"));
        }
    }
    browser.look_like(1280, 900, "light");
    browser.open(&page("raft-core-lesson"));
    skip_the_sidebar_and_find_the_front_page(&mut browser);
    let summary = "getComputedStyle(document.querySelector('#raft-on-one-page + blockquote'))";
    assert_eq!(browser.eval(&format!("{summary}.borderLeftWidth")), "2px");
    let answers = "[...document.querySelectorAll('main details > p')].slice(0, 2).map(it => it.checkVisibility())";
    assert_eq!(browser.eval(answers), json!([false, false]));
    browser.click("document.querySelector('main summary')");
    assert_eq!(browser.eval(answers), json!([true, false]));
    assert_eq!(json!(browser.complaints()), json!([]));

    // One page of each kind.
    for (width, name) in [
        (1280, "index"),
        (420, "vector-clock-lesson"),
        (1280, "vector-clock"),
        (1280, "vector-clock-stories"),
        (420, "flp-and-cap"),
    ] {
        browser.look_like(width, 900, "light");
        browser.open(&page(name));
        browser.eval("document.querySelectorAll('details').forEach((it) => it.open = true)");
        browser.assert_accessible();
    }

    slides::present_every_deck(&mut browser, &folder.path().join("book"));
    assert_drawings_fit_in_a_wide_font(&mut browser);

    browser.without_scripts();
    browser.open(&page("raft-core-stories"));
    assert_eq!(
        browser.eval(&format!("{}.length", visible("img"))),
        8,
        "four scenes, twice"
    );
}

fn course() -> Course {
    Course::find(env!("CARGO_MANIFEST_DIR").as_ref()).unwrap()
}

/// Asserts that no figure's text is below 11 pixels, and that only a figure with a hint is cut off.
fn assert_figures_are_legible(browser: &mut Browser, place: &str) {
    // The smallest text of a drawing is 20 of its 960 units.
    let faults = browser.eval(
        "new Promise(done => requestAnimationFrame(() => setTimeout(done))).then(() =>
            [...document.querySelectorAll('.language-text, main p:has(> img)')].filter(it => {
                const size = it.matches('p') ? it.querySelector('img').width / 48 : parseFloat(getComputedStyle(it).fontSize);
                return it.checkVisibility() && (size < 11 || it.scrollWidth > it.clientWidth != it.matches('.scrolls'));
            }).map(it => it.outerHTML))",
    );
    assert_eq!(faults, json!([]), "{place}");
}

/// A computer without the drawings' fonts usually falls back to DejaVu Sans, which is wider.
fn assert_drawings_fit_in_a_wide_font(browser: &mut Browser) {
    for entry in std::fs::read_dir(course().root().join("docs/book/drawings")).unwrap() {
        let path = entry.unwrap().path();
        browser.open(&path);
        let clipped = browser.eval(
            "[...document.querySelectorAll('text')].filter(it => {
                it.style.fontFamily = 'DejaVu Sans';
                const [text, all] = [it, document.documentElement].map(it => it.getBoundingClientRect());
                return text.left < all.left || text.right > all.right;
            }).map(it => it.textContent)",
        );
        assert_eq!(clipped, json!([]), "in {}", path.display());
    }
}

fn build(folder: &Path) {
    let built = Command::new("mdbook").arg("build").arg(folder).output();
    let built = built.expect("this test needs the program `mdbook`");
    assert!(built.status.success(), "{built:?}");
}

/// Returns the function in a file of JavaScript as an expression.
fn function(script: &str) -> String {
    format!("({})", script.trim().trim_end_matches(';'))
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut packed = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::default());
    packed.write_all(bytes).unwrap();
    packed.finish().unwrap()
}

fn visible(selector: &str) -> String {
    format!("[...{STORY}.querySelectorAll('{selector}')].filter(it => it.checkVisibility())")
}

fn press(browser: &mut Browser, key: &str, code: u32) {
    let event = json!({ "type": "keyDown", "key": key, "windowsVirtualKeyCode": code });
    browser.call("Input.dispatchKeyEvent", event);
}

fn skip_the_sidebar_and_find_the_front_page(browser: &mut Browser) {
    press(browser, "Tab", 9);
    let focus = "[document.activeElement.textContent, document.activeElement.getBoundingClientRect().top >= 0]";
    assert_eq!(browser.eval(focus), json!(["Skip to the text", true]));
    press(browser, "Enter", 13);
    press(browser, "Tab", 9);
    assert_eq!(
        browser.eval("document.activeElement.matches('main a')"),
        true
    );
    assert_eq!(
        browser.eval("document.querySelector('.menu-title a').href"),
        browser.eval("new URL('index.html', location.href).href")
    );
}

fn step_through(browser: &mut Browser, ending: &str) {
    browser.wait_for("document.fonts.status == 'loaded'");
    // The third scene has the question, and is the first in which the rule matters.
    for (button, drawing, prompts) in [
        ("Back", "without-1", ""),
        ("Next scene", "without-2", ""),
        ("Next scene", "without-2", "question"),
        ("Show the answer", "without-3", "answer"),
        ("With the rule", "with-3", ""),
        ("Without the rule", "without-3", "answer"),
        ("Next scene", "without-4", "answer"),
        ("Now with the rule", "with-3", ""),
        ("Next scene", "with-4", ""),
        ("Back", "with-3", ""),
        ("Next scene", "with-4", ""),
        ("Start again", "without-1", ""),
    ] {
        browser.click(&format!(
            "{}.find(it => it.textContent == '{button}')",
            visible("button")
        ));
        let seen = browser.eval(&format!(
            "[{}.map(it => it.naturalWidth && it.currentSrc.split('/').pop()), {}.map(it => it.className).join()]",
            visible("img"),
            visible(".question, .answer")
        ));
        assert_eq!(
            seen,
            json!([[format!("late-answer-{drawing}{ending}")], prompts]),
            "after `{button}`"
        );
    }
}
