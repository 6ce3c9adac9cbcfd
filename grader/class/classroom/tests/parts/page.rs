//! Tests the class page in a browser. With Chromium installed, run
//! `cargo test -p classroom --test parts page:: -- --ignored`.
#![cfg(unix)]

mod class;

use std::path::PathBuf;

use base64::Engine;
use class::{HOSTILE, class};
use classroom::page::{Overview, render};
use serde_json::json;
use test_support::browser::Browser;

/// A browser that shows the page.
fn opened(overview: &Overview) -> (Browser, tempfile::TempDir) {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("class.html");
    std::fs::write(&file, render(overview)).unwrap();
    let mut browser = Browser::start();
    browser.open(&file);
    (browser, folder)
}

#[track_caller]
fn assert_no_complaints(browser: &Browser) {
    let complaints = browser.complaints();
    assert!(complaints.is_empty(), "{complaints:?}");
}

#[test]
#[ignore = "needs Chromium"]
fn a_click_on_points_leads_to_the_report_and_nothing_is_asked_for() {
    let (mut browser, _folder) = opened(&class(30, 3));
    let report = "document.querySelector('#s4e1 .verdict')";
    assert_eq!(
        browser.eval(&format!("{report} === null")),
        json!(true),
        "it is not built yet"
    );
    browser.click("document.querySelector('#points a[href=\"#s4e1\"]')");
    browser.wait_for(&format!("{report}?.checkVisibility()"));
    // The report must be scrolled into the upper half of the window.
    let top = "document.querySelector('#s4e1').getBoundingClientRect().top / innerHeight";
    browser.wait_for(&format!("{top} >= 0 && {top} < 0.5"));
    assert_eq!(browser.requests().len(), 1, "{:?}", browser.requests());
    assert_no_complaints(&browser);
}

#[test]
#[ignore = "needs Chromium"]
fn search_finds_a_name_without_its_accents_and_sorting_puts_the_best_first() {
    let (mut browser, _folder) = opened(&class(30, 3));
    browser.click("document.getElementById('wanted')");
    browser.write("eriksen emile");
    let shown =
        "[...document.querySelectorAll('#points tbody tr')].filter((row) => row.checkVisibility())";
    let names = browser.eval(&format!("{shown}.map((row) => row.cells[0].textContent)"));
    let names = names.as_array().unwrap();
    assert!(
        !names.is_empty() && names.iter().all(|name| name == "Émile Eriksen"),
        "{names:?}"
    );
    browser.eval("wanted.value = ''; wanted.dispatchEvent(new Event('input'))");
    browser.click("document.querySelectorAll('#points thead button')[3]");
    let points = browser.eval(&format!(
        "{shown}.map((row) => Number(row.cells[3].dataset.value ?? -1))"
    ));
    let points: Vec<f64> = serde_json::from_value(points).unwrap();
    assert_eq!(points.len(), 30);
    assert!(points.is_sorted_by(|one, other| one >= other), "{points:?}");
    assert_no_complaints(&browser);
}

#[test]
#[ignore = "needs Chromium"]
fn search_finds_any_id_and_letters_that_have_no_accent_to_remove() {
    let mut overview = class(30, 1);
    overview.students[2].name = "Işıl Źródłołąka-Đặng d’Weißdorn".into();
    overview.students[2]
        .ids
        .push("first.last@example.org".into());
    let (mut browser, _folder) = opened(&overview);
    for query in [
        "isil",
        "IŞIL",
        "zrodlolaka",
        "dang",
        "d'weissdorn",
        "first.last@example.org",
    ] {
        browser.eval(&format!(
            "wanted.value = {query:?}; wanted.dispatchEvent(new Event('input'))"
        ));
        assert_eq!(
            browser.eval("found.textContent"),
            json!("1 of 30"),
            "{query}"
        );
    }
}

#[test]
#[ignore = "needs Chromium"]
fn a_name_stays_text() {
    let mut overview = class(30, 2);
    overview.title = HOSTILE.into();
    overview.exercises[0].hand_ins[4].calculation[0].comment = vec![HOSTILE.into()];
    let (mut browser, _folder) = opened(&overview);
    let named = "[...document.querySelectorAll('#points tbody th')].map((it) => it.textContent)";
    let names = browser.eval(named);
    assert!(
        names.as_array().unwrap().contains(&json!(HOSTILE)),
        "{names}"
    );
    assert_eq!(browser.eval("document.title"), json!(HOSTILE));
    assert_eq!(browser.eval("document.scripts.length"), json!(1), "ours");
    assert_no_complaints(&browser);
}

#[test]
#[ignore = "needs Chromium"]
fn without_a_script_everything_is_there() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("class.html");
    std::fs::write(&file, render(&class(30, 2))).unwrap();
    let mut browser = Browser::start();
    browser.without_scripts();
    browser.open(&file);
    browser.click("document.querySelector('#points a[href=\"#s4e1\"]')");
    browser.wait_for("document.querySelector('#s4e1 .verdict')?.checkVisibility()");
    assert_eq!(
        browser.eval("document.querySelector('#search').checkVisibility()"),
        json!(false)
    );
}

#[test]
#[ignore = "needs Chromium"]
fn two_thousand_reports_are_text_until_they_are_read() {
    let (mut browser, _folder) = opened(&class(200, 12));
    let elements = browser.eval("document.getElementsByTagName('*').length");
    assert!(elements.as_u64().unwrap() < 50_000, "{elements} elements");
}

/// The pictures stay in the build folder, for a person to look at.
#[test]
#[ignore = "needs Chromium"]
fn the_page_fits_on_a_phone_and_on_a_desk() {
    let (mut browser, _folder) = opened(&class(200, 12));
    for (width, colours) in [
        (390, "light"),
        (390, "dark"),
        (1280, "light"),
        (1280, "dark"),
    ] {
        browser.look_like(width, 1_400, colours);
        let wide = browser.eval("document.documentElement.scrollWidth");
        assert!(
            wide.as_u64().unwrap() <= u64::from(width),
            "{wide} of {width}"
        );
        for (name, part) in [
            ("top", "main"),
            ("exercise", "#e0"),
            ("students", "#students"),
            ("report", "#s4"),
        ] {
            browser.eval(&format!(
                "document.querySelector('#s4 details').open = true, \
                 document.querySelector('{part}').scrollIntoView()"
            ));
            browser.wait_for("document.querySelector('#s4 .verdict')");
            let picture = browser.picture();
            let picture = base64::engine::general_purpose::STANDARD
                .decode(picture)
                .unwrap();
            let file = format!("class-{width}-{colours}-{name}.png");
            std::fs::write(
                PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(file),
                picture,
            )
            .unwrap();
        }
    }
}

#[test]
#[ignore = "needs Chromium and axe-core"]
fn the_page_works_with_a_screen_reader() {
    let (mut browser, _folder) = opened(&class(24, 2));
    browser.eval(
        "document.querySelectorAll('#exercises details, #s4 details').forEach((it) => \
                  it.open = true)",
    );
    browser.wait_for("document.querySelector('#s4 .verdict')");
    for width in [390, 1280] {
        browser.look_like(width, 900, "light");
        browser.assert_accessible();
    }
    let spoken = browser.spoken();
    for part in [
        "image: Distribution of points",
        "cell: not submitted",
        "cell: not passed ",
        " late ",
    ] {
        assert!(spoken.contains(part), "expected `{part}` in:\n{spoken}");
    }
}
