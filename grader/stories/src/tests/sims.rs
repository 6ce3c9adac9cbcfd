//! A `Sim` as a program: searching, replaying and playing, without an exercise around it.

use serde_json::{Value, json};
use testbed::sim::{Io, NodeId, RequestId, Search, Service, Sim, ms};

use crate::program::Program;
use crate::{playable_sim, sim_program, words};

const RULE: &str = "no node counts too much";

/// Counts the increments of all nodes, and counts a repeated message twice.
struct Counter(usize);

#[derive(Clone, Debug)]
enum Word {
    Increment,
    Read,
}

impl Service for Counter {
    type Message = Word;
    type Request = Word;
    type Response = usize;
    type Timer = ();
    type Record = ();

    fn on_request(&mut self, id: RequestId, request: Word, io: &mut Io<'_, Self>) {
        if let Word::Increment = request {
            self.0 += 1;
            io.set_timer((), ms(5));
        }
        io.respond(id, self.0);
    }

    fn on_timer(&mut self, (): (), io: &mut Io<'_, Self>) {
        io.broadcast(Word::Increment);
    }

    fn on_message(&mut self, _: NodeId, _: Word, _: &mut Io<'_, Self>) {
        self.0 += 1;
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        vec![("count", self.0.to_string())]
    }
}

fn sim() -> Sim<Counter> {
    let sim = Sim::new(2, |_| Counter(0)).seed(1);
    let sim = sim
        .request(|_, _| Word::Increment)
        .request(|_, _| Word::Read);
    sim.invariant(RULE, |view| {
        if view.nodes().any(|(_, node)| node.0 > view.history().len()) {
            Err("a count is above the number of requests".to_owned())
        } else {
            Ok(())
        }
    })
}

/// Returns the output, or the error, of a program whose package is an empty folder.
fn run(sim: Sim<Counter>, arguments: &str, input: &str) -> String {
    let package = tempfile::tempdir().unwrap();
    let program = Program::standalone(playable_sim::protocol(sim), Some(package.path().into()));
    let (_, text) = super::run(&program, arguments, input.as_bytes());
    text
}

#[track_caller]
fn assert_has(text: &str, parts: &[&str]) {
    let flat = words::split(text).join(" ");
    for part in parts {
        assert!(flat.contains(part), "expected `{part}` in:\n{text}");
    }
}

fn ask(request: &Value) -> Value {
    serde_json::from_str(&run(sim(), "page", &request.to_string())).unwrap()
}

#[test]
fn a_seed_repeats_the_report_of_the_search_and_opens_its_run() {
    let report = sim().search(Search::default()).unwrap_err().to_string();
    assert_eq!(sim_program::answer(&sim(), &[]), (1, report.clone()));
    let seed = report
        .rsplit("seed ")
        .next()
        .map(words::first_word)
        .unwrap();
    let lines = report
        .lines()
        .filter(|line| !line.starts_with("found in run"));
    let expected: String = lines.map(|line| format!("{line}\n")).collect();
    assert_eq!(sim_program::answer(&sim(), &[seed]), (1, expected));
    assert_has(
        &sim_program::answer(&sim(), &[seed, "--all"]).1,
        &["schedule:"],
    );
    let game = run(sim(), &format!("play --seed {seed}"), "do 1 read 1\n");
    assert_has(&game, &["about to fail", RULE, "#1001: Read"]);
}

#[test]
fn the_command_line_explains_itself() {
    for (arguments, code, part) in [
        (&["--help"][..], 0, "play --web"),
        (&["play", "-h"], 0, "play --web"),
        (&["seven"], 2, "`seven` is not a seed"),
        (&["--runs", "5"], 2, "cannot understand `--runs 5`"),
    ] {
        let (found, text) = sim_program::answer(&sim(), arguments);
        assert_eq!(found, code, "the exit code for {arguments:?}");
        assert_has(&text, &[part]);
    }
    let (code, text) = sim_program::answer(&sim().in_order().max_requests(4), &[]);
    assert_eq!(code, 0, "{text}");
    assert_has(
        &text,
        &[
            "Every guarantee holds in 3000 runs with random faults.",
            "answered:",
        ],
    );
    let (_, text) = sim_program::answer(&sim(), &["0xdeadbeef"]);
    assert_has(&text, &["but there are warnings", "no fault was injected"]);
}

#[test]
fn the_prompt_knows_the_requests_messages_timers_and_guarantees() {
    let moves = "do 1 increment 1\ntimeout 1\nkeep 1 2 only increment as it\nrelease it\nrelease \
        it\nsave twice\n";
    assert_has(
        &run(sim(), "play", moves),
        &["#1: Increment #1: 1", RULE, "twice.story", "now runs it"],
    );
    assert_has(&run(sim(), "play", "do 1 read\n"), &["as in `read 1`"]);
    assert_has(
        &run(sim(), "play", "nodes 1 2 3\n"),
        &["expected `nodes 1 2`"],
    );
    assert_has(
        &run(sim().crash_stop(1), "play", "crash 1; restart 1\n"),
        &["crashes are permanent"],
    );
    assert_has(
        &run(sim().request(|_, _| Word::Read), "play", "do 2 read-3 7\n"),
        &["#7: Read"],
    );
}

#[test]
fn the_page_needs_no_stories_and_draws_facts_and_responses() {
    assert_eq!(ask(&json!({ "ask": "outline" }))["plots"], json!([]));
    let view = ask(&json!({ "ask": "view", "start": "nodes 1 2", "moves": [] }));
    assert_eq!(view["nodes"][0]["buttons"][1]["line"], "do 1 read 1");
    let frame = ask(&json!({ "ask": "frame", "run": { "seed": 1, "actions": [] }, "at": 30 }));
    assert_eq!(frame["kinds"], json!(["increment", "other"]));
    assert_has(
        &frame["pictures"].to_string(),
        &["\"count 0\"", "Responses to clients", "#101: "],
    );
}
