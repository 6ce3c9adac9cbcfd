//! Pages keep the reader's place, and their address names the run that they show.

use std::path::Path;

use serde_json::{Value, json};
use test_support::browser::Browser;

use crate::press;

const IS_IDLE: &str = "!document.querySelector('[aria-busy=true]')";
const LINKED_RUN: &str = "(new URLSearchParams(location.hash.slice(1)).get('run') ?? '')";
const RULES_OFF: &str = "[...document.querySelectorAll('.rules [aria-checked=false]')]\
                         .map(it => it.dataset.key)";

pub(crate) fn keep_the_place_and_the_address(browser: &mut Browser, html: &Path) {
    browser.look_like(1280, 720, "light");
    let still = json!([{ "name": "prefers-reduced-motion", "value": "reduce" }]);
    browser.call("Emulation.setEmulatedMedia", json!({ "features": still }));

    browser.open(&html.join("raft-core-lesson.html"));
    step_with_keys_and_return_to_a_later_section(browser);
    browser.open(&html.join("index.html"));
    find_two_failures_and_share_the_second(browser);
    browser.open(&html.join("slides-08-raft-elections.html"));
    reload_a_deck(browser);
    use_a_slider_on_a_slide(browser);
    step_with_keys_in_a_linked_story(browser, html);
    keep_the_theme_on_the_front_page(browser, html);
}

fn step_with_keys_in_a_linked_story(browser: &mut Browser, html: &Path) {
    let page = html.join("distributed-lock-playground.html");
    browser.visit(&format!("file://{}#run=dead-holder", page.display()));
    browser.wait_for("document.activeElement.matches('.missed')");
    press(browser, "ArrowRight", 39);
    browser.wait_for("document.querySelector('.written-story .scene')");
}

fn keep_the_theme_on_the_front_page(browser: &mut Browser, html: &Path) {
    for (system, chosen, expected) in [("light", "navy", "dark"), ("dark", "rust", "light")] {
        browser.look_like(1280, 720, system);
        browser.open(&html.join("start.html"));
        browser.eval(&format!(
            "{}.click()",
            element(&format!("#mdbook-theme-{chosen}"))
        ));
        browser.open(&html.join("index.html"));
        let scheme = browser.eval("getComputedStyle(document.documentElement).colorScheme");
        assert_eq!(scheme, expected, "with the theme {chosen}");
    }
    browser.eval("localStorage.removeItem('mdbook-theme')");
}

fn element(selector: &str) -> String {
    format!("document.querySelector('{selector}')")
}

fn reload(browser: &mut Browser) {
    browser.reload();
    browser.wait_for(IS_IDLE);
}

fn step_with_keys_and_return_to_a_later_section(browser: &mut Browser) {
    let story = element("[data-run=two-leaders]");
    browser.eval(&format!("{story}.scrollIntoView()"));
    browser.wait_for(&format!("{story}.matches('.running')"));
    let scene = format!("{story}.querySelector('.live .scene')?.textContent.slice(0, 7)");
    for (clicked, expected) in [("figcaption", "Scene 1"), (".live .scene", "Scene 2")] {
        browser.click(&format!("{story}.querySelector('{clicked}')"));
        press(browser, "ArrowRight", 39);
        browser.wait_for(&format!("{scene} == '{expected}'"));
    }
    browser.wait_for(&format!("{LINKED_RUN} == 'two-leaders'"));

    let section = element("[id^=\"5-\"]");
    browser.eval(&format!("{section}.scrollIntoView({{ block: 'center' }})"));
    let top = browser.eval(&format!("{section}.getBoundingClientRect().top"));
    reload(browser);
    browser.wait_for(&format!("{scene} == 'Scene 2'"));
    browser.eval("starting");
    browser.wait_for(&format!(
        "Math.abs({section}.getBoundingClientRect().top - {top}) < 2"
    ));
}

fn find_two_failures_and_share_the_second(browser: &mut Browser) {
    browser.wait_for(&element(".playground .ring"));
    browser.eval("void (crypto.getRandomValues = () => [8])");
    for story in ["two-leaders", "log-behind"] {
        browser.click(&element(&format!("[data-key=\"rule {story}\"]")));
        assert_eq!(browser.eval(LINKED_RUN), "", "in a new run");
        browser.wait_for(&format!("!{}", element(".checked .broken")));
        browser.click(&element("[data-key=weather]"));
        browser.wait_for(&format!("{LINKED_RUN}.startsWith('found\\n{story}\\n')"));
    }
    let verdict = format!("{}?.textContent", element(".found > .finding"));
    let failure = browser.eval(&verdict);
    reload(browser);
    browser.wait_for(&element(".replay .ring"));
    // The heading of the list has the focus, but its keys must reach the figure below it.
    browser.wait_for("document.activeElement.matches('.found > h2')");
    press(browser, "ArrowRight", 39);
    browser.wait_for(&element(".replay [data-key=back][aria-disabled=false]"));
    press(browser, "ArrowLeft", 37);
    browser.wait_for(&element(".replay [data-key=back][aria-disabled=true]"));
    assert_eq!(browser.eval(&verdict), failure);
    assert_eq!(browser.eval(RULES_OFF), json!(["rule log-behind"]));

    browser.eval("void (location.hash = 'run=old-entry')");
    browser.wait_for(&element(".written-story .ring"));
    browser.eval("history.back()");
    browser.wait_for(&element(".replay .ring"));
    let parts = "['.playground', '.written-story'].map(it => document.querySelector(it).hidden)";
    assert_eq!(browser.eval(parts), json!([false, true]), "after Back");
}

/// Goes to the first slide that contains `selector`.
fn go_to_slide(browser: &mut Browser, selector: &str) {
    let slide = element(&format!("section:has({selector})"));
    browser.wait_for(IS_IDLE);
    browser.eval(&format!("void (location.hash = {slide}.id)"));
    browser.wait_for(&format!("{slide}.querySelector('.shown')"));
}

fn shown_slide(browser: &mut Browser) -> Value {
    browser.wait_for(IS_IDLE);
    browser.eval(&format!(
        "[location.hash, {}?.textContent, {} !== null]",
        element(".shown .words"),
        element(".shown .waiting")
    ))
}

fn reload_a_deck(browser: &mut Browser) {
    for (selector, presses) in [("[data-run=two-leaders]", 3), (".choices", 1)] {
        go_to_slide(browser, selector);
        let start = shown_slide(browser);
        for _ in 0..presses {
            press(browser, "ArrowRight", 39);
        }
        let before = shown_slide(browser);
        assert!(before != start && before[0] == start[0], "{before}");
        reload(browser);
        assert_eq!(shown_slide(browser), before, "after a reload");
    }

    // The speaker view returns with the first key, and its clock has gone on.
    press(browser, "s", 83);
    let started = browser.eval("history.state.startTime");
    reload(browser);
    browser.eval("void (open = ((open) => (...it) => (window.speaker = open(...it)))(open))");
    press(browser, "ArrowDown", 40);
    let speaker_view = browser.eval("[speaker.closed, history.state.startTime]");
    assert_eq!(speaker_view, json!([false, started]));
    browser.eval("speaker.close()");
    browser.wait_for("history.state.startTime === undefined");

    for fragment in ["#-1", "#1.5"] {
        browser.eval(&format!("void (location.hash = '{fragment}')"));
        browser.wait_for("location.hash == '#1'");
    }
}

fn use_a_slider_on_a_slide(browser: &mut Browser) {
    go_to_slide(browser, ".playground");
    let slide = browser.eval("location.hash");
    let slider = element(".shown [data-key=time]");
    let pause = element(".shown [data-key=pause]");
    browser.click(&pause);
    browser.wait_for(&format!("{slider}.valueAsNumber > 1"));
    browser.click(&pause);

    press(browser, "Tab", 9);
    let time = browser.eval(&format!("{slider}.valueAsNumber"));
    press(browser, "ArrowLeft", 37);
    browser.wait_for(&format!("{slider}.valueAsNumber < {time}"));
    browser.eval(&format!("{pause}.focus()"));
    press(browser, " ", 32);
    assert_eq!(browser.eval("location.hash"), slide);
}
