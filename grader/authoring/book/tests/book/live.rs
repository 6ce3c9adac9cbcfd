//! Tests the book's live figures. This needs Rust's target wasm32-wasip1.

use std::path::Path;

use base64::prelude::{BASE64_STANDARD, Engine};
use book::{Edition, Live};
use serde_json::{Value, json};
use spacetime::story::{FOLDER, Fate, Finding, Highlight, RECORDED, Recording, main_finding};
use test_support::browser::Browser;

use crate::pictures;
use crate::playground::Visitor;
use crate::{function, gzip};

/// The maximum compressed size of everything that a figure loads.
const MAX_BYTES: usize = 720 << 10;

#[test]
#[ignore = "needs mdbook, Chromium, axe-core and the target wasm32-wasip1"]
fn stories_and_hunts_run_in_the_book() {
    let folder = tempfile::tempdir().unwrap();
    let course = crate::course();
    let live = Live::build(&course, true, &|_| {}).unwrap();
    book::write_live(&course, Edition::Students, &live, folder.path()).unwrap();
    crate::build(folder.path());
    let html = folder.path().join("book");
    let mut reader = Reader {
        browser: Browser::start(),
        html: &html,
    };
    let mut exercises = course.written();
    exercises.retain(|name| html.join(format!("live/{name}.js")).exists());
    let mut visitor = Visitor {
        browser: &mut reader.browser,
        html: &html,
    };
    visitor.tries_everything(&exercises);
    reader.browser.look_like(1280, 900, "light");
    reader.scrolls_to_a_story_and_watches_a_scene();
    reader.opens_a_released_link_into_the_middle_of_a_scene();
    reader.wins_a_hunt_by_clicks();
    reader.picks_a_message_and_then_its_recipients();
    reader.sees_cap_behind_cut_links();
    reader.is_offered_only_one_rule_that_fits();
    reader.follows_a_locked_key_on_a_phone();
    reader.takes_over_on_a_phone_and_shares_the_run();
    reader.sees_the_picture_stay_still_and_resumes_the_story();
    reader.opens_a_released_link_without_the_cuts_of_its_story();
    reader.gets_a_link_to_the_run_that_the_switch_has_shortened();
    reader.has_focus_and_colours_in_an_older_safari();
    reader.goes_on_after_code_that_crashes_or_never_returns();
    crate::places::keep_the_place_and_the_address(&mut reader.browser, &html);
    reader.browser.look_like(360, 640, "light");
    // Animations would take most of the time of these thousand moves.
    let still = json!({ "features": [{ "name": "prefers-reduced-motion", "value": "reduce" }] });
    reader.browser.call("Emulation.setEmulatedMedia", still);
    for exercise in course.written() {
        let recorded = course.folder_of(exercise).join(FOLDER).join(RECORDED);
        if recorded.exists() {
            reader.sees_each_story_end_as_recorded(exercise, &recorded);
            reader.wins_each_hunt_with_its_buttons(exercise);
        }
    }
    crate::slides::present_every_deck(&mut reader.browser, &html);
    crate::slides::use_keys_notes_and_printer(&mut reader.browser, &html);
    assert_eq!(json!(reader.browser.complaints()), json!([]));
}

struct Reader<'a> {
    browser: Browser,
    html: &'a Path,
}

impl Reader<'_> {
    fn open(&mut self, page: &str, fragment: &str) {
        self.browser.visit("about:blank");
        self.browser.visit(&format!(
            "file://{}/{page}.html{fragment}",
            self.html.display()
        ));
    }

    /// Waits for the figure of `run`, and selects it for later calls.
    fn wait_for_figure(&mut self, run: &str) {
        self.browser.eval(&format!(
            "void (window.figure = document.querySelector('[data-run={run}]'))"
        ));
        // A story that started later would move the page between aiming and clicking.
        self.browser.eval(
            "document.querySelectorAll('.story:not(.hunt) > [name=run]').forEach(it => it.click());
             starting",
        );
        self.browser.wait_for("figure.querySelector('.live .ring')");
    }

    fn start(&mut self, run: &str) {
        self.browser.eval(&format!(
            "document.querySelector('[data-run={run}] > [name=run]').click()"
        ));
        self.wait_for_figure(run);
    }

    /// Returns a property of the figure's first element that matches `selector`.
    fn property(&mut self, selector: &str, name: &str) -> Value {
        self.browser
            .eval(&format!("figure.querySelector('{selector}').{name}"))
    }

    fn wait_until_idle(&mut self) {
        self.browser
            .wait_for("!figure.querySelector('[aria-busy=true]')");
    }

    /// Clicks the buttons with these `keys`. The key of a move is its command line.
    fn click(&mut self, keys: &[&str]) {
        for key in keys {
            self.browser
                .click(&format!("figure.querySelector('[data-key=\"{key}\"]')"));
            self.wait_until_idle();
        }
    }

    fn press(&mut self, key: &str) {
        self.browser.call(
            "Input.dispatchKeyEvent",
            json!({ "type": "keyDown", "key": key }),
        );
        self.wait_until_idle();
    }

    fn text(&mut self, selector: &str) -> String {
        let script = format!(
            "[...figure.querySelectorAll('.live {selector}')].map(it => it.textContent).join('|')"
        );
        self.browser.eval(&script).as_str().unwrap().to_owned()
    }

    #[track_caller]
    fn assert_shows(&mut self, selector: &str, expected: &str) {
        let text = self.text(selector);
        assert!(
            text.contains(expected),
            "{selector} is `{text}`, expected `{expected}` in it"
        );
    }

    /// Compares each story on the page with its recording, which `verify` compares with the
    /// terminal.
    fn sees_each_story_end_as_recorded(&mut self, exercise: &str, recorded: &Path) {
        let earlier = self.browser.requests().len();
        self.open(&format!("{exercise}-stories"), "");
        let loaded = |browser: &Browser| -> Vec<String> {
            let files = browser.requests().into_iter().skip(earlier);
            files
                .filter_map(|it| Some(it.split_once("/book/live/")?.1.to_owned()))
                .collect()
        };
        for entry in std::fs::read_dir(recorded).unwrap() {
            let story: Recording =
                serde_json::from_slice(&std::fs::read(entry.unwrap().path()).unwrap()).unwrap();
            let name = &story.narration.name;
            self.start(name);
            let first_size = pictures::size(&mut self.browser);
            for has_rule in [false, true] {
                let seen = self.browser.eval(&format!(
                    "{}(figure, {})",
                    function(include_str!("play_story.js")),
                    function(pictures::CHECK_LABELS)
                ));
                let context = format!("{exercise} {name}, rule: {has_rule}");
                assert_eq!(seen["faults"], json!([]), "{context}");
                assert_told_as_written(&seen, &story, has_rule);
                pictures::assert_ending(&mut self.browser, exercise, name, has_rule);
                let size = pictures::size(&mut self.browser);
                assert_eq!(
                    size, first_size,
                    "the picture of {exercise} {name} has grown"
                );
                self.browser.eval("['start', 'switch'].forEach(key => figure.querySelector(`[data-key=${key}]`).click())");
                self.wait_until_idle();
            }
        }
        let size =
            |file: &String| gzip(&std::fs::read(self.html.join("live").join(file)).unwrap()).len();
        let bytes: usize = loaded(&self.browser).iter().map(size).sum();
        assert!(
            (1..=MAX_BYTES).contains(&bytes),
            "{exercise} loads {bytes} bytes, expected at most {MAX_BYTES}"
        );
    }

    /// Presses the buttons that play each story's `par:`. They are all that `verify` assumes the
    /// page to have.
    fn wins_each_hunt_with_its_buttons(&mut self, exercise: &str) {
        self.open(&format!("{exercise}-hunts"), "");
        let count = self
            .browser
            .eval("document.querySelectorAll('figure.hunt').length");
        assert_ne!(count, 0, "{exercise} has no hunt");
        for number in 1..=count.as_u64().unwrap() {
            self.start(&format!("hunt-{number}"));
            let outcome = self.browser.eval(&format!(
                "{}(figure, liveClusters['{exercise}'], {number})",
                function(include_str!("win_hunt.js"))
            ));
            let par = &outcome["par"];
            assert_eq!(
                outcome["verdict"],
                format!("✓ Right. Moves: {par}, par: {par}, hints: 0."),
                "hunt {number} of {exercise}: {outcome}"
            );
        }
    }

    /// Returns the positions of all elements on the page that match `selector`.
    fn places(&mut self, selector: &str) -> Value {
        self.browser.eval(&format!(
            "[...figure.querySelectorAll('.live {selector}')].map(it => it.getBoundingClientRect())
                 .map(it => [it.left - figure.getBoundingClientRect().left, it.top - figure.getBoundingClientRect().top].map(Math.round))"
        ))
    }

    fn scrolls_to_a_story_and_watches_a_scene(&mut self) {
        self.open("raft-core-lesson", "");
        let is_loaded = "starting.then(() => 'liveClusters' in window)";
        assert_eq!(self.browser.eval(is_loaded), false, "no story is in sight");
        self.browser.eval(
            "(window.figure = document.querySelector('[data-run=two-leaders]')).scrollIntoView()",
        );
        self.browser.wait_for("figure.matches('.running')");
        let page = "[location.hash, document.activeElement.tagName]";
        assert_eq!(self.browser.eval(page), json!(["", "BODY"]));
        self.assert_shows("[role=switch][aria-checked=false]", "The rule is off");

        // Member 1 is a candidate only in the middle of the first scene.
        self.browser.eval(
            "window.roles = new Set();
             new MutationObserver(() => roles.add(figure.querySelector('.role').textContent))
                 .observe(figure, { subtree: true, childList: true })",
        );
        self.click(&["next"]);
        self.browser
            .wait_for("roles.has('candidate') && roles.has('leader')");

        let tools =
            "['.states', '.timeline'].map(it => figure.querySelector(it).checkVisibility())";
        assert_eq!(self.browser.eval(tools), json!([false, false]));
        self.click(&["inspect"]);
        assert_eq!(self.browser.eval(tools), json!([true, true]));
    }

    fn opens_a_released_link_into_the_middle_of_a_scene(&mut self) {
        for (key, role) in [("next", "1roleLeader"), ("back", "1roleFollower")] {
            self.open("raft-core-stories", "#run=two-leaders&step=1");
            self.wait_for_figure("two-leaders");
            self.assert_shows(".states", "1roleCandidate");
            self.assert_shows(".scene", "Scene 1 of 2");
            self.click(&[key]);
            self.assert_shows(".states", role);
        }
    }

    fn picks_a_message_and_then_its_recipients(&mut self) {
        self.open("byzantine-fault-tolerance-hunts", "");
        self.start("hunt-1");
        self.click(&["node 0", "do 0 pre-prepare v0 … to …"]);
        let buttons = (self.text(".moves button"), self.places(".moves button"));
        self.click(&["pick recipients 1", "pick recipients 2", "confirm"]);
        self.assert_shows(".move", "orders 1:x in view v0 at replica 1 and replica 2");
        assert_eq!(
            (self.text(".moves button"), self.places(".moves button")),
            buttons
        );
        self.browser.assert_accessible();
        self.click(&["node 1", "crash 1"]);
        self.assert_shows(".chosen", "cannot restart here: a replica has no disk");
    }

    fn is_offered_only_one_rule_that_fits(&mut self) {
        self.open("distributed-lock-hunts", "");
        self.start("hunt-1");
        let rules = self.browser.eval(
            "(async ({ stories, ...code }) => askerOf(code, false)({ ask: 'hunt', story: 'released-twice', stories }, 'released-twice'))(
                liveClusters['distributed-lock']).then(sheet => sheet.rules.join('|'))",
        );
        let is_offered = |rule| rules.as_str().unwrap().contains(rule);
        let expected = [
            "is repeated succeeds",
            "cannot be renewed",
            "also carry the token",
        ];
        assert_eq!(expected.map(is_offered), [true, true, false], "{rules}");
    }

    /// The story must end with the wrong answer, and each step must fit on the screen.
    fn follows_a_locked_key_on_a_phone(&mut self) {
        self.browser.look_like(390, 844, "light");
        self.open("sharded-store-stories", "");
        self.start("half-a-transfer");
        while self.property("[data-key=next]", "ariaDisabled") == "false" {
            assert_eq!(self.text(".finding.broken"), "", "before the last step");
            self.click(&["next"]);
            pictures::assert_step_is_on_screen(&mut self.browser, "figure");
        }
        self.browser
            .wait_for("figure.querySelector('.chart .item.wrong')");
        self.assert_shows(".chart .item.locked", "1: empty");
        self.assert_shows(".chart .item.firm", "0: ana1");
        self.assert_shows(".chart .item.wrong", "read 1: empty");
        self.browser.look_like(1280, 900, "light");
    }

    fn sees_cap_behind_cut_links(&mut self) {
        self.open(
            "cap-analyzer-stories",
            "#run=alone&rule=on&move=cut+1+2&move=cut+1+3",
        );
        self.wait_for_figure("alone");
        self.click(&["node 1", "do 1 write … t#", "confirm"]);
        self.click(&["node 2", "do 2 write … t#", "confirm"]);
        self.assert_shows(
            ".states",
            "1linkcuttea-answeredQuorumNotMet2linkupteat2answeredOk",
        );
        self.click(&["node 1", "do 1 read … …", "pick level eventual", "confirm"]);
        self.assert_shows(".states", "1linkcuttea-answerednothing");
    }

    fn sees_the_picture_stay_still_and_resumes_the_story(&mut self) {
        self.open("raft-core-stories", "");
        self.start("old-leader");
        let cluster = ".picture:not(.detached) .ring";
        let place = self.places(cluster);
        for key in [
            "next", "switch", "next", "node 2", "crash 2", "node 3", "crash 3",
        ] {
            self.click(&[key]);
            assert_eq!(self.places(cluster), place, "after `{key}`");
        }
        self.click(&["resume"]);
        self.assert_shows(".scene", "Scene 2 of 4");
        assert_eq!(self.places(".link.cut").as_array().unwrap().len(), 2);
    }

    fn opens_a_released_link_without_the_cuts_of_its_story(&mut self) {
        let released = "#run=old-leader&step=3&move=sync+1+3";
        for (suffix, log) in [("", "log10(1)"), ("&links=on", "log-")] {
            self.open("raft-core-stories", &format!("{released}{suffix}"));
            self.wait_for_figure("old-leader");
            self.assert_shows(".state:last-child", log);
            let link = self.property(".permalink", "hash");
            assert_eq!(link, format!("{released}{suffix}"));
        }
    }

    fn wins_a_hunt_by_clicks(&mut self) {
        self.open("raft-core-hunts", "");
        self.start("hunt-1");
        let number = self
            .browser
            .eval("liveClusters['raft-core'].hunts.indexOf('two-leaders') + 1");
        self.open("raft-core-hunts", "");
        self.start(&format!("hunt-{number}"));
        assert_eq!(
            self.text(".premise, .live .choice"),
            "",
            "the mistake is a secret"
        );
        self.assert_shows(".goal", "At most one leader is elected in a term (1.");
        self.click(&[
            "hint",
            "hint",
            "node 1",
            "timeout 1 election",
            "state 3",
            "timeout 3 election",
        ]);
        self.click(&["messages 0 1", "deliver 1 2", "deliver 3 2", "deliver 2 1"]);
        assert_eq!(self.text(".finding"), "");
        self.click(&["deliver 2 3"]);
        self.assert_shows(".move", "Member 3 wins the election for term 1");
        self.assert_shows(".finding", "✗ One term had two leaders");
        assert!(!self.text(".note").contains("has gone on"));
        let is_in_sight = "getBoundingClientRect().bottom <= innerHeight + 1";
        assert_eq!(self.property(".hunt .question", is_in_sight), true);
        let link = self.property(".hint a", "getAttribute('href')");
        let (page, anchor) = link.as_str().unwrap().split_once('#').unwrap();
        let handout = std::fs::read_to_string(self.html.join(page)).unwrap();
        assert!(
            handout.contains(&format!("id=\"{anchor}\"")),
            "{link} leads nowhere"
        );
        self.browser.assert_accessible();
        self.browser.click("[...figure.querySelectorAll('.choice')].find(it => it.textContent.includes('one candidate in each term'))");
        self.open("raft-core-hunts", "");
        self.start(&format!("hunt-{number}"));
        assert_eq!(
            self.text(".verdict").trim(),
            "✓ Right. Moves: 6, par: 3, hints: 2.",
            "after a reload"
        );
        self.click(&["forget"]);
        assert_eq!(self.text(".verdict"), "");
    }

    fn takes_over_on_a_phone_and_shares_the_run(&mut self) {
        self.browser.look_like(390, 800, "light");
        self.open("raft-core-stories", "");
        self.start("two-leaders");
        self.click(&["inspect"]);
        self.press("ArrowRight");
        self.assert_shows("[role=status]", "Scene 1 of 2");
        self.press("ArrowLeft");
        self.click(&["node 1", "timeout 1 election"]);
        self.assert_shows(
            "[role=status]",
            "At 1: election timer fires; role of 1 is now Candidate",
        );
        self.browser
            .eval("figure.querySelector('[data-key=\"link 1 3\"]').focus()");
        self.press("Enter");
        self.assert_shows(".timeline", "1 → 3 lost");
        self.click(&["keep 1 2 as held1", "node 3", "crash 3", "switch"]);
        self.browser.eval("figure.querySelector('details:has(> form)').open = true; figure.querySelector('input').focus()");
        self.browser.write("release held1; settle");
        self.browser.click("figure.querySelector('form button')");
        self.wait_until_idle();
        self.assert_shows(".states", "1roleLeader");
        self.browser.assert_accessible();
        let overflow = "document.documentElement.scrollWidth - innerWidth + figure.scrollWidth - figure.clientWidth";
        assert_eq!(self.browser.eval(overflow), 0);

        let parts = ".premise, .live .states, .live .timeline";
        let shown = self.text(parts);
        let link = self.property(".permalink", "hash");
        self.open(
            "raft-core-stories",
            &format!("{}&move=crash+%3Cimg+src%3Dx%3E", link.as_str().unwrap()),
        );
        self.wait_for_figure("two-leaders");
        assert_eq!(self.text(parts), shown);
        self.assert_shows(".problem", "crash <img src=x> is not possible");
        let shown_link = self.property(".permalink", "hash");
        assert_eq!(shown_link, link, "the link leaves out the impossible move");

        self.browser
            .call("Emulation.setEmulatedMedia", json!({ "media": "print" }));
        let printed = "[...figure.querySelectorAll('img, .live')].filter(it => it.checkVisibility()).map(it => it.tagName).join()";
        assert_eq!(
            self.browser.eval(printed),
            "IMG,IMG,IMG,IMG",
            "two scenes, twice"
        );
        self.browser
            .call("Emulation.setEmulatedMedia", json!({ "media": "" }));
    }

    fn gets_a_link_to_the_run_that_the_switch_has_shortened(&mut self) {
        // Node 3 becomes a second leader only without the rule.
        let fragment = "#run=two-leaders&step=99&move=given+3+role+%3D+Leader";
        self.open("raft-core-stories", fragment);
        self.wait_for_figure("two-leaders");
        assert_eq!(self.text(".problem"), "");
        self.click(&["switch"]);
        self.assert_shows(".problem", "The run stops before that move.");
        let link = self.property(".permalink", "hash");
        assert!(link.as_str().unwrap().ends_with("&rule=on"), "{link}");
        self.browser.wait_for(&format!("location.hash == {link}"));
    }

    /// Safari focuses a clicked button only if it has a `tabindex`, and lacks `light-dark()` before
    /// version 17.5.
    fn has_focus_and_colours_in_an_older_safari(&mut self) {
        self.open("raft-core-stories", "");
        self.start("two-leaders");
        let unfocused =
            "figure.querySelectorAll(':is(.live, .controls) button:not([tabindex])').length";
        assert_eq!(self.browser.eval(unfocused), 0);
        let style = std::fs::read_to_string(self.html.join("live/page.css")).unwrap();
        self.browser.eval(&format!(
            "document.querySelector('link[href$=\"live/page.css\"]').outerHTML = '<style>' + {} + '</style>'",
            json!(style.replace("light-dark(", "unknown("))
        ));
        let colour = "getComputedStyle(figure.querySelector('[data-key=next]')).backgroundColor";
        assert_ne!(self.browser.eval(colour), "rgba(0, 0, 0, 0)");
    }

    fn goes_on_after_code_that_crashes_or_never_returns(&mut self) {
        const UNREACHABLE: &[u8] = &[0x00];
        const ENDLESS_LOOP: &[u8] = &[0x03, 0x40, 0x0c, 0x00, 0x0b];
        for (code, expected) in [
            (UNREACHABLE, "The code has crashed"),
            (ENDLESS_LOOP, "endless loop"),
        ] {
            self.open("raft-core-stories", "");
            self.start("late-answer");
            self.browser.eval(&format!(
                "const cluster = liveClusters['raft-core'] = structuredClone(liveClusters['raft-core']);
                 cluster.mistakes['two-leaders'] = [cluster.modules.push('{}') - 1, 0];
                 location.hash = 'run=two-leaders&rule=on'",
                packed_module(code)
            ));
            // A figure that opens plays both its endings, and so waits for the endless loop twice.
            self.browser.eval(
                "new Promise(done => setInterval(() => document.querySelector('[data-run=two-leaders] :is([aria-checked=true], [role=alert]:not(:empty))') && done(), 50))",
            );
            self.wait_for_figure("two-leaders");
            // Ten seconds pass in half a second, which only the endless loop may need.
            let haste = if code == ENDLESS_LOOP { 20 } else { 1 };
            self.browser.eval(&format!(
                "const usual = setTimeout; window.setTimeout = (work, ms, ...rest) => usual(work, ms / {haste}, ...rest); 0"
            ));
            self.click(&["switch"]);
            self.browser.eval("void (window.setTimeout = usual)");
            self.assert_shows(".problem", expected);
            self.click(&["next"]);
            self.assert_shows(".states", "Leader");
        }
    }
}

/// Checks what `play_story.js` has seen: a press for each scene, in the author's words.
fn assert_told_as_written(seen: &Value, story: &Recording, has_rule: bool) {
    let scenes = &story.narration.scenes;
    let frames = if has_rule {
        &story.with_rule
    } else {
        &story.without_rule
    };
    let context = format!("{}, rule: {has_rule}", story.narration.name);

    let mut expected = Vec::new();
    for (number, (scene, frame)) in (1..).zip(scenes.iter().zip(frames)) {
        let mut text = format!("Scene {number} of {}: {}", scenes.len(), scene.text);
        if !has_rule && !scene.answer.is_empty() {
            let answer = format!("{} {}", scene.question, scene.answer);
            text += &format!(" {}", answer.trim());
        }
        if has_rule && !scene.with_rule.is_empty() {
            text += &format!(" With the rule: {}", scene.with_rule);
        }
        let nodes: Vec<_> = frame
            .nodes
            .iter()
            .map(|node| json!([node.label(), node.facts]))
            .collect();
        let is_message = |it: &&Highlight| it.fate != Fate::Local;
        let arrows = frame.highlights.iter().filter(is_message);
        let fates: Vec<_> = arrows.map(|it| it.fate).collect();
        expected.push(json!({ "text": text.replace('`', ""), "nodes": nodes, "fates": fates }));
    }
    assert_eq!(seen["scenes"], json!(expected), "{context}");

    let ending = match main_finding(frames).and_then(Finding::guarantee) {
        Some(guarantee) => format!("✗ Broken guarantee: {guarantee}."),
        None => "✓ Every guarantee holds.".to_owned(),
    };
    let outcome = seen["outcome"].as_str().unwrap();
    assert!(
        outcome.ends_with(&ending),
        "{context}: expected `{ending}` at the end of `{outcome}`"
    );
}

/// A module whose `_start` has these instructions.
fn packed_module(instructions: &[u8]) -> String {
    let length = u8::try_from(instructions.len()).unwrap();
    let head = b"\0asm\x01\0\0\0\x01\x04\x01\x60\0\0\x03\x02\x01\0\x07\x0a\x01\x06_start\0\0";
    let module = [
        &head[..],
        &[0x0a, length + 4, 1, length + 2, 0],
        instructions,
        &[0x0b],
    ]
    .concat();
    BASE64_STANDARD.encode(gzip(&module))
}
