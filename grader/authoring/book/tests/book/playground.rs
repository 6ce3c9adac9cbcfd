//! The front page and the playgrounds. Limits count simulated time and runs, so a busy machine
//! only takes longer.

use std::path::Path;

use serde_json::{Value, json};
use test_support::browser::Browser;

use crate::{function, gzip, pictures};

/// The limit for everything that the front page loads, after compression.
const MAX_BYTES: usize = 450 << 10;
/// A run takes about 2 ms, so the front page finds each mistake well before it would give up.
const MAX_RUNS: u64 = 500;
const MAX_STEPS: u64 = 15;
/// How many switches the search has to find unaided, in the 200 runs that `switches.js` allows it.
const MIN_FOUND_UNAIDED: usize = 72;
const LEADER: &str = "document.querySelector('.playground .node.leader:not(.down)')";
const NEWS: &str = "document.querySelector('.playground .news').textContent";

pub struct Visitor<'a> {
    pub browser: &'a mut Browser,
    pub html: &'a Path,
}

impl Visitor<'_> {
    pub fn tries_everything(&mut self, exercises: &[&str]) {
        self.sees_a_leader_elected_and_replaced();
        self.causes_no_work_out_of_sight();
        self.breaks_a_guarantee_on_a_phone_and_shares_the_steps();
        self.opens_a_link_that_was_shared_earlier();
        self.finds_each_mistake_and_none_with_all_rules();
        self.reads_about_a_split_vote();
        self.turns_a_rule_of_paxos_off();
        self.gets_the_written_story_after_a_miss();
        self.is_offered_the_story_before_a_long_run();
        self.opens_links_from_the_last_release();

        let mut found_unaided = 0;
        for exercise in exercises {
            self.watches_a_playground(exercise);
            self.sees_random_faults_repeat(exercise);
            found_unaided += self.turns_each_rule_off(exercise);
        }
        for (width, height) in [(360, 640), (1280, 900)] {
            self.browser.look_like(width, height, "light");
            self.reads_every_label("index.html");
            for exercise in exercises {
                self.reads_every_label(&format!("{exercise}-playground.html"));
            }
        }
        assert!(
            found_unaided >= MIN_FOUND_UNAIDED,
            "the search found {found_unaided} bugs, expected at least {MIN_FOUND_UNAIDED}"
        );
    }

    fn open(&mut self, page: &str, motion: &str) {
        let features = json!([{ "name": "prefers-reduced-motion", "value": motion }]);
        self.browser.call(
            "Emulation.setEmulatedMedia",
            json!({ "features": features }),
        );
        self.browser.visit("about:blank");
        self.browser
            .visit(&format!("file://{}/{page}", self.html.display()));
        self.browser.eval(include_str!("playground.js"));
        self.wait("document.querySelector('.playground .ring')");
    }

    #[track_caller]
    fn wait(&mut self, condition: &str) {
        self.browser
            .eval(&format!("probe.until(() => {condition})"));
    }

    fn click(&mut self, key: &str) {
        self.browser.click(&format!(
            "document.querySelector('.playground [data-key=\"{key}\"]')"
        ));
    }

    /// Returns a property of the first element that matches `selector`.
    fn property(&mut self, selector: &str, name: &str) -> Value {
        self.browser
            .eval(&format!("document.querySelector('{selector}').{name}"))
    }

    fn text(&mut self, selector: &str) -> Value {
        self.property(selector, "textContent")
    }

    /// Follows a link to the open page whose fragment has these `fields`.
    fn go_to(&mut self, fields: &Value) {
        let script = format!("void (location.hash = new URLSearchParams({fields}))");
        self.browser.eval(&script);
    }

    fn seconds(&mut self) -> f64 {
        self.browser.eval("probe.seconds()").as_f64().unwrap()
    }

    fn sees_a_leader_elected_and_replaced(&mut self) {
        self.browser.look_like(1280, 720, "light");
        let earlier = self.browser.requests().len();
        self.open("index.html", "no-preference");
        self.wait(&format!("{LEADER} || probe.seconds() > 1"));
        let first = self.browser.eval(&format!("{LEADER}?.dataset.key"));
        let first = first.as_str().expect("a leader within a simulated second");
        assert_eq!(
            self.browser
                .eval("probe.isOnFirstScreen('.ring, [data-key=weather]')"),
            true
        );

        self.click(first);
        self.wait("document.querySelector('.playground .node.down')");
        let outline = "(link => (link.focus(), getComputedStyle(link).outlineStyle))\
                       (document.querySelector('.playground .link'))";
        assert_eq!(self.browser.eval(outline), "none", "a box around a link");
        let limit = self.seconds() + 2.0;
        self.browser.eval("probe.slide('speed', 2)");
        self.wait(&format!("{LEADER} || probe.seconds() > {limit}"));
        let second = self.browser.eval(&format!("{LEADER}?.dataset.key"));
        assert!(
            second.is_string() && second != first,
            "after {first}: {second}"
        );
        self.wait(&format!("{NEWS}.includes('wins the election for term')"));
        self.click(first);
        self.wait(&format!("{NEWS}.includes('You revive member')"));
        self.wait(
            "document.querySelectorAll('.playground .node.leader').length == 1 \
             && !document.querySelector('.playground .node.down')",
        );

        self.browser.eval("probe.slide('time', 0)");
        self.wait("!document.querySelector('.playground .node.leader')");
        let caption = self.property(".playground .caption", "textContent.trim()");
        assert_eq!(caption, "Click a node to kill it, or a link to cut it.");
        self.browser.assert_accessible();

        let requests = self.browser.requests().into_iter().skip(earlier);
        let files = requests.filter_map(|url| url.strip_prefix("file://"));
        let bytes: usize = files
            .map(|file| gzip(&std::fs::read(file).unwrap()).len())
            .sum();
        assert!(
            (1..=MAX_BYTES).contains(&bytes),
            "the front page loads {bytes} bytes, expected at most {MAX_BYTES}"
        );
        let image = self.property("[property=\"og:image\"]", "content");
        assert!(self.html.join(image.as_str().unwrap()).exists(), "{image}");
    }

    fn causes_no_work_out_of_sight(&mut self) {
        self.click("pause");
        self.wait("probe.seconds() > 0");
        self.browser.eval("scrollTo(0, document.body.scrollHeight)");
        self.wait("[...document.querySelectorAll('[data-picture]')].at(-1).querySelector('.node')");
        self.browser.eval("probe.untilIdle()");
        let stopped = self.seconds();
        self.browser.eval("scrollTo(0, 0)");
        self.wait(&format!("probe.seconds() != {stopped}"));
    }

    fn breaks_a_guarantee_on_a_phone_and_shares_the_steps(&mut self) {
        self.browser.look_like(390, 664, "dark");
        self.open("index.html", "reduce");
        self.browser.eval("probe.untilIdle()");
        assert_eq!(
            self.browser.eval(LEADER),
            Value::Null,
            "nothing runs until it is asked to"
        );
        assert_eq!(self.browser.eval("probe.isOnFirstScreen('.node')"), true);
        assert_eq!(
            self.browser.eval("document.documentElement.scrollWidth"),
            390
        );
        let scale = "document.querySelector('.playground .ring').getScreenCTM().a >= 1";
        assert_eq!(
            self.browser.eval(scale),
            true,
            "the picture must not shrink"
        );
        self.browser.look_like(390, 844, "dark");

        self.browser
            .eval("void (crypto.getRandomValues = () => [8])");
        self.click("rule old-entry");
        self.click("weather");
        self.wait("document.querySelector('.offer')");
        let broken = self.text(".checked .broken");
        assert_eq!(
            broken,
            "✗a committed entry is in the log of every later leader"
        );
        let steps = self
            .browser
            .eval("document.querySelectorAll('.found li').length");
        let list = self.text(".found");
        for expected in [
            "The cluster has 5 members.",
            "names and numbers may differ",
            "wins the election for term",
            "Here the missing rule would have acted. With the rule, this would happen \
             instead: “Member",
            "but does not commit",
            "✗ A committed command was lost: command",
            "The mistake: ",
        ] {
            assert_contains(&list, expected);
        }
        let letter = "/commits [A-Z]+ from the earlier term/\
                      .test(document.querySelector('.found li:has(.fork)').textContent)";
        assert_eq!(self.browser.eval(letter), true, "{list}");
        let link = self.property(".found > :last-child .offer", "hash");
        self.browser.assert_accessible();

        self.open(&format!("index.html{}", link.as_str().unwrap()), "reduce");
        self.wait("document.querySelector('.found .ring')");
        let is_listed = "document.querySelector('.found li').getBoundingClientRect().top > 0";
        assert_eq!(
            self.browser.eval(is_listed),
            true,
            "the link shows the list"
        );
        for _ in 0..steps.as_u64().unwrap() {
            assert_eq!(
                self.browser
                    .eval("document.querySelector('.replay .finding.broken')"),
                Value::Null
            );
            self.browser
                .click("document.querySelector('.found [data-key=next]')");
            self.wait("!document.querySelector('.found [aria-busy=true]')");
            pictures::assert_step_is_on_screen(self.browser, "document.querySelector('.replay')");
            pictures::assert_labels_are_free(self.browser, "document.querySelector('.found')");
        }
        let finding = "document.querySelector('.replay .finding.broken')\
                       ?.textContent.includes('command was lost')";
        assert_eq!(self.browser.eval(finding), true, "after {steps} steps");
        self.browser
            .click("document.querySelector('.found [data-key=switch]')");
        self.wait("!document.querySelector('.replay .finding.broken')");
        self.follows_the_link_to_the_lesson("When is an entry safe?");
    }

    fn follows_the_link_to_the_lesson(&mut self, expected: &str) {
        let address = self.property(".found .lesson a", "href");
        self.browser.visit(address.as_str().unwrap());
        let heading = self
            .browser
            .eval("document.getElementById(location.hash.slice(1))?.textContent");
        assert!(
            heading.to_string().contains(expected),
            "{address} leads to {heading}, expected `{expected}`"
        );
    }

    fn reads_about_a_split_vote(&mut self) {
        // Members that cannot reach each other all vote for themselves.
        let cuts =
            (0..5).flat_map(|other| (0..other).map(move |one| json!([0, { "cut": [one, other] }])));
        let cuts: Vec<_> = cuts.collect();
        let request = json!({ "ask": "frame", "run": { "seed": 1, "actions": cuts }, "at": 200 });
        let news = format!(
            "(async () => {{
                 const ask = askerOf(liveClusters['raft-core'], true);
                 const request = {request};
                 let text = '';
                 for (; request.at < 300; request.at += 5) text += (await ask(request)).news;
                 return text;
             }})()"
        );
        let news = self.browser.eval(&news);
        assert_contains(&news, "split the vote so that none won");
    }

    fn turns_a_rule_of_paxos_off(&mut self) {
        self.open("paxos-engine-playground.html", "reduce");
        self.browser
            .eval("void (crypto.getRandomValues = () => [1])");
        self.click("rule chosen-stays-chosen");
        self.click("weather");
        self.wait("document.querySelector('.found .fork')");
        let verdict = self.text(".found .finding");
        assert_contains(&verdict, "✗ A decision was overturned: ");
        self.follows_the_link_to_the_lesson("Which value may a proposer send?");
    }

    fn opens_a_link_that_was_shared_earlier(&mut self) {
        let link = "#run=found%0Atwo-of-four%0Anodes+1+2+3+4\
                    %0Atimeout+3+election%3B+deliver+3+1%3B+deliver+1+3%3B+drop\
                    %0Atimeout+4+election%3B+deliver+4+2%3B+deliver+2+4&step=2";
        self.open(&format!("index.html{link}"), "reduce");
        self.wait("document.querySelector('.replay :is(.finding, .problem)')");
        let text = self.text(".replay :is(.finding, .problem)");
        assert_contains(&text, "members 3 and 4 both led term 1");
    }

    fn finds_each_mistake_and_none_with_all_rules(&mut self) {
        let rules = "[...document.querySelector('template').content.children]\
                     .map(it => ({ ...it.dataset }))";
        let rules = self.browser.eval(rules);
        assert_eq!(rules.as_array().unwrap().len(), 7);
        for rule in rules.as_array().unwrap() {
            for seed in (1..=3).map(|number| number * 10_000) {
                let found = self.browser.eval(&format!(
                    "probe.search('raft-core', {rule}, {seed}, {MAX_RUNS})"
                ));
                let context = format!("{rule}, seed {seed}: {found}");
                assert!(found["guarantee"].is_string(), "{context}");
                assert!(found["steps"].as_u64().unwrap() <= MAX_STEPS, "{context}");
                assert_eq!(found["isBrokenBySteps"], true, "{context}");
            }
        }
        for (rule, runs) in [(json!({}), 2_000), (json!({ "nodes": "1 2 3 4" }), 200)] {
            let found = self
                .browser
                .eval(&format!("probe.search('raft-core', {rule}, 1, {runs})"));
            assert_eq!(found, Value::Null, "{rule}");
        }
    }

    fn watches_a_playground(&mut self, exercise: &str) {
        self.open(&format!("{exercise}-playground.html"), "reduce");
        let expected =
            json!({ "failure": null, "isOver": true, "hasChanged": true, "goesBackExactly": true });
        assert_eq!(
            self.browser.eval(&format!("probe.watch('{exercise}')")),
            expected,
            "{exercise}"
        );
        let found = self
            .browser
            .eval(&format!("probe.search('{exercise}', {{}}, 1, 10)"));
        assert_eq!(found, Value::Null, "{exercise} with random faults");
    }

    fn reads_every_label(&mut self, page: &str) {
        self.open(page, "reduce");
        let faults = self.browser.eval(&format!(
            "{}({})",
            function(include_str!("sample_frames.js")),
            function(pictures::CHECK_LABELS)
        ));
        let width = self.browser.eval("innerWidth");
        assert_eq!(faults, json!([]), "in {page}, at {width} pixels");
    }

    fn sees_random_faults_repeat(&mut self, exercise: &str) {
        // The tasks of raft-node race only in runs where several clients wait for a leader.
        let runs = if exercise == "raft-node" { 30 } else { 4 };
        let seeds = self
            .browser
            .eval(&format!("probe.unrepeatableSeeds('{exercise}', {runs})"));
        assert_eq!(seeds, json!([]), "these runs of {exercise} do not repeat");
    }

    /// Checks that every switch of the open playground ends in breaking the guarantee of its story.
    /// Returns how many of them did not need the written story.
    fn turns_each_rule_off(&mut self, exercise: &str) -> usize {
        self.browser.eval(include_str!("switches.js"));
        let rules = self
            .browser
            .eval(&format!("liveClusters['{exercise}'].rules"));
        let mut found_unaided = 0;
        for rule in rules.as_array().unwrap() {
            let ending = self
                .browser
                .eval(&format!("probe.turnOff({}, false)", rule["story"]));
            assert_eq!(ending["faults"], json!([]), "{rule}");
            assert_contains(&ending["broken"], rule["guarantee"].as_str().unwrap());
            assert_eq!(ending["hasTick"], false, "{rule}");
            if ending["notice"].is_null() {
                found_unaided += 1;
            }
        }
        found_unaided
    }

    fn gets_the_written_story_after_a_miss(&mut self) {
        self.open("cap-analyzer-playground.html", "reduce");
        self.browser.eval(include_str!("switches.js"));
        let ending = self.browser.eval("probe.turnOff('new-then-old', true)");
        assert_contains(&ending["notice"], "too rare for random faults");
        assert_contains(&ending["broken"], "strong operations are linearizable");
        self.browser.assert_accessible();

        let link = self.property(".written-story .permalink", "hash");
        let page = format!("cap-analyzer-playground.html{}", link.as_str().unwrap());
        self.open(&page, "reduce");
        self.wait("document.querySelector('.written-story .finding.broken')");
    }

    fn is_offered_the_story_before_a_long_run(&mut self) {
        // Nine of these 20 moves are idle, because they have no message to drop.
        let elect = "timeout 3 election; deliver 3 1; deliver 1 3; drop\n";
        let busy = "drop\ndo 3 propose A; drop\n".repeat(9);
        let rival = "timeout 4 election; deliver 4 2; deliver 2 4";
        let run = format!("found\ntwo-of-four\nnodes 1 2 3 4\n{elect}{busy}{rival}");
        self.open("index.html", "reduce");
        self.go_to(&json!({ "run": run }));
        self.wait("document.querySelector('.replay .ring')");
        let heading = self.text(".found h2");
        assert_eq!(heading, "This run takes 11 steps");
        self.browser
            .click("document.querySelector('.found .offer')");
        self.wait("document.querySelector('.written-story .ring')");
    }

    fn opens_links_from_the_last_release(&mut self) {
        let links: Vec<Value> = serde_json::from_str(include_str!("released_links.json")).unwrap();
        for link in links {
            let exercise = link["exercise"].as_str().unwrap();
            self.open(&format!("{exercise}-playground.html"), "reduce");
            self.go_to(&json!({ "run": link["run"], "step": 99 }));
            let ending = "document.querySelector('.replay :is(.timeline .broken, .problem)')";
            self.wait(ending);
            let verdict = self.browser.eval(&format!("{ending}.textContent"));
            assert_contains(&verdict, link["guarantee"].as_str().unwrap());
        }
    }
}

#[track_caller]
fn assert_contains(text: &Value, expected: &str) {
    assert!(
        text.as_str().is_some_and(|text| text.contains(expected)),
        "expected `{expected}` in {text}"
    );
}
