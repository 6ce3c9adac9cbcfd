//! The decks of the lectures, as a speaker uses them.

use std::path::Path;

use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::json;
use test_support::browser::Browser;

use crate::{function, press};

const IS_IDLE: &str = "!document.querySelector('[aria-busy=true]')";

/// Steps through every deck of the book in `html`, whose figures may be live or recorded.
pub(crate) fn present_every_deck(browser: &mut Browser, html: &Path) {
    browser.look_like(1280, 720, "light");
    // Animations would take most of the time.
    let still = json!([{ "name": "prefers-reduced-motion", "value": "reduce" }]);
    browser.call("Emulation.setEmulatedMedia", json!({ "features": still }));
    browser.open(&html.join("lectures.html"));
    let decks = browser.eval("[...document.querySelectorAll('main td a')].map(it => it.href)");
    assert_eq!(decks.as_array().unwrap().len(), 16);
    let present = function(include_str!("present.js"));
    for deck in decks.as_array().unwrap() {
        browser.visit(deck.as_str().unwrap());
        let faults = browser.eval(&format!("{present}()"));
        assert_eq!(faults, json!([]), "in {deck}");
    }
}

pub(crate) fn use_keys_notes_and_printer(browser: &mut Browser, html: &Path) {
    browser.open(&html.join("slides-08-raft-elections.html"));
    browser.wait_for(IS_IDLE);
    let quiz =
        browser.eval("location.hash = '#' + document.querySelector('section:has(.choices)').id");
    browser.wait_for("document.querySelector('.shown .choices.waiting')");
    let state = "[location.hash, document.querySelector('.shown .waiting') === null, document.querySelector('.shown').checkVisibility()]";
    for (key, is_answered, is_visible) in [
        (" ", true, true),
        ("PageUp", false, true),
        (".", false, false),
        ("PageDown", false, true),
    ] {
        press(browser, key, 0);
        let expected = json!([quiz, is_answered, is_visible]);
        assert_eq!(browser.eval(state), expected, "after `{key}`");
    }
    browser.assert_accessible();

    print_each_edition(browser);

    browser.eval("void (open = ((open) => (...it) => (window.speaker = open(...it)))(open))");
    press(browser, "s", 0);
    browser
        .wait_for("/planned for minutes.*The answer is/s.test(speaker.document.body.textContent)");
    browser.eval("speaker.dispatchEvent(new KeyboardEvent('keydown', { key: 'Home' }))");
    assert_eq!(browser.eval("speaker.close(), location.hash"), "#1");

    pick_a_story_and_return_to_its_failure(browser);
}

fn print_each_edition(browser: &mut Browser) {
    let undrawn = browser.eval("document.querySelectorAll('.key-frame:not(:has(.ring))').length");
    assert_eq!(undrawn, 0, "every key frame has the live figure's picture");

    // A headless browser has no print dialog, so this looks at what the dialog would get.
    browser.eval("void (print = () => dispatchEvent(new Event('beforeprint')))");
    let is_printed = "['aside', '[data-answer=true]', '.choices:not(.waiting)']
        .map(it => document.querySelector(it)?.checkVisibility() ?? false)";
    for (edition, expected) in [
        ("notes", [true, true, true]),
        ("questions", [false, false, false]),
        ("slides", [false, true, true]),
    ] {
        press(browser, "p", 0);
        browser.click(&format!("document.querySelector('[value={edition}]')"));
        browser.call("Emulation.setEmulatedMedia", json!({ "media": "print" }));
        assert_eq!(browser.eval(is_printed), json!(expected), "{edition}");
        let labels = "[...new Set([...document.querySelectorAll('.key-frame.without')]
            .filter(it => it.checkVisibility()).map(it => it.innerText.includes('The rule is off')))]";
        assert_eq!(browser.eval(labels), json!([true]), "{edition}");
        browser.call("Emulation.setEmulatedMedia", json!({ "media": "" }));
    }

    let pdf = browser.call("Page.printToPDF", json!({ "preferCSSPageSize": true }));
    let pdf = BASE64_STANDARD.decode(pdf["data"].as_str().unwrap());
    let pdf = String::from_utf8_lossy_owned(pdf.unwrap());
    let pages = browser.eval("document.querySelectorAll('.page:not(:has(figure))').length");
    assert_eq!(pages, pdf.matches("/Type /Page\n").count());
}

fn pick_a_story_and_return_to_its_failure(browser: &mut Browser) {
    press(browser, "o", 0);
    browser.click("document.querySelector('section:has([data-run=two-leaders])')");
    let state = "[document.querySelector('.shown .words p:last-child').className,
        document.querySelector('.shown [role=switch]').textContent]";
    let mut after = |key| {
        press(browser, key, 0);
        browser.wait_for(IS_IDLE);
        browser.eval(state)
    };

    let failure = json!(["answer verdict", "The rule is off"]);
    let repair = json!(["rule", "The rule is on"]);
    assert!((0..20).any(|_| after("PageDown") == failure));
    assert_eq!(after("PageDown"), repair);
    assert_eq!(after("PageUp"), failure);
    assert_eq!(after("r"), repair);

    // A second pass meets the story at its opening.
    press(browser, "ArrowUp", 0);
    press(browser, "ArrowDown", 0);
    browser.wait_for(IS_IDLE);
    assert_eq!(browser.eval(state), json!(["opening", "The rule is off"]));
}
