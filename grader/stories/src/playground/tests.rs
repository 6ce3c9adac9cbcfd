use std::path::Path;

use serde_json::{Value, json};
use testbed::{Boot, Cluster, Effects, NodeId, Process, World, ms};

use super::cluster::MAX_EVENTS;
use crate::page::{END_OF_ANSWER, Service};
use crate::steered::Protocol;
use crate::tests::ask_service;
use crate::{Playable, Playground};

const IN_ORDER: &str = "beats are taken in their order";
const VERDICT: &str = "An old beat won: b has gone back.";
const CAREFUL: u8 = 0;
/// This variant accepts a late beat as if it were the latest.
const CARELESS: u8 = 1;
const PANICS_AT_INPUT: u8 = 2;
const WITHOUT_DISK: u8 = 3;

/// Node a sends a numbered beat to node b every 100 ms.
#[derive(Default)]
struct Pulse<const KIND: u8> {
    beat: u32,
    has_gone_back: bool,
    inputs: u32,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Beat;

impl<const KIND: u8> Process for Pulse<KIND> {
    type Message = u32;
    type Timer = Beat;
    type Input = ();
    type Durable = u32;

    fn on_start(&mut self, fx: &mut Effects<Self>) {
        if fx.id() == 1 {
            fx.set_timer(Beat, ms(100));
        }
    }

    fn on_timer(&mut self, _: Beat, fx: &mut Effects<Self>) {
        self.beat += 1;
        fx.send(2, self.beat);
        fx.set_timer(Beat, ms(100));
    }

    fn on_message(&mut self, _: NodeId, beat: u32, _: &mut Effects<Self>) {
        if beat > self.beat || KIND == CARELESS {
            self.has_gone_back |= beat < self.beat;
            self.beat = beat;
        }
    }

    fn on_input(&mut self, (): (), _: &mut Effects<Self>) {
        assert!(KIND != PANICS_AT_INPUT, "no pokes, please");
        self.inputs += 1;
    }

    fn persist(self) -> u32 {
        self.beat
    }
}

impl<const KIND: u8> Playable for Pulse<KIND> {
    const NODES: &str = "a b";
    const INTRODUCTION: &str = "";
    const KINDS: &[&str] = &["beat"];
    const TIMERS: &[&str] = &["beat"];
    const INPUTS: &[(&str, &str)] = &[("poke", "")];
    const HARMS: &[(&str, &str)] = &[(IN_ORDER, "An old beat won.")];
    const NO_RESTART: Option<&str> = if KIND == WITHOUT_DISK {
        Some("no disk")
    } else {
        None
    };

    fn cluster(names: &[String]) -> Result<Cluster<Self>, String> {
        Ok(Cluster::new(names.len() as u64, |boot: Boot<u32>| Self {
            beat: boot.durable,
            ..Self::default()
        }))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        world.invariant(IN_ORDER, |world| {
            if world.nodes().any(|(_, node)| node.has_gone_back) {
                return Err("b has gone back".to_owned());
            }
            Ok(())
        });
    }

    fn kind(_: &u32) -> &'static str {
        "beat"
    }

    fn input(&self, _: &[&str], _: &[String]) -> Result<(), String> {
        Ok(())
    }

    fn sample_inputs(_: usize, _: &[String]) -> Vec<String> {
        vec!["poke".to_owned()]
    }

    fn playground() -> Playground {
        Playground::new("a b")
            .latency(ms(40))
            .clients_every(ms(250))
            .turns(20)
    }

    fn client_inputs(&self, turn: usize, names: &[String]) -> Vec<String> {
        // Inputs stop after a few turns, so that a long run reaches the limit on events first.
        if turn < 4 {
            Self::sample_inputs(turn, names)
        } else {
            Vec::new()
        }
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        vec![
            ("beat", self.beat.to_string()),
            ("inputs", self.inputs.to_string()),
        ]
    }
}

struct Page(Service);

impl Page {
    fn of<const KIND: u8>() -> Self {
        Self(Service::new(Protocol::new::<Pulse<KIND>>(), Path::new("")))
    }

    fn ask(&mut self, request: &Value) -> Value {
        ask_service(&mut self.0, request)
    }

    fn frame(&mut self, actions: &Value, at: u64) -> Value {
        self.ask(&json!({ "ask": "frame", "run": { "seed": 7, "actions": actions }, "at": at }))
    }

    /// Searches until a run fails or `runs` have been tried, and returns the last answer.
    fn search(&mut self, seed: u64, runs: u64) -> Value {
        let mut tried = 0;
        loop {
            let run = json!({ "seed": seed + tried, "actions": [] });
            let answer =
                self.ask(&json!({ "ask": "search", "run": run, "most_runs": runs - tried }));
            tried += answer["runs"].as_u64().unwrap();
            if tried == runs || !answer["found"].is_null() {
                return answer;
            }
        }
    }
}

fn fact(frame: &Value, node: usize, index: usize) -> u32 {
    frame["nodes"][node]["facts"][index][1]
        .as_str()
        .unwrap()
        .parse()
        .unwrap()
}

#[test]
fn timers_fire_messages_travel_and_clients_give_inputs() {
    let frame = Page::of::<CAREFUL>().frame(&json!([]), 1_010);
    assert_eq!([fact(&frame, 0, 0), fact(&frame, 1, 0)], [10, 9]);
    assert_eq!(fact(&frame, 0, 1) + fact(&frame, 1, 1), 3);
    assert_eq!(frame["nodes"][0]["timers"], json!([["beat", 1_000, 1_100]]));
    let message = &frame["messages"][0];
    assert_eq!(message["departs"], 1_000);
    assert!(
        (1_032..=1_048).contains(&message["arrives"].as_u64().unwrap()),
        "{message}"
    );
    assert_eq!(frame["next_event"], message["arrives"]);
    assert_eq!(frame["guarantees"], json!([IN_ORDER]));
}

#[test]
fn a_frame_does_not_depend_on_the_frames_before_it() {
    let faulty = json!([
        [120, { "bad_weather": true }],
        [900, { "kill": 1 }],
        [1_500, { "bad_weather": false }],
    ]);
    let other_past = json!([[120, { "bad_weather": true }], [700, { "cut": [0, 1] }]]);
    let mut page = Page::of::<CAREFUL>();
    for (actions, at) in [
        (&faulty, 100),
        (&faulty, 900),
        (&faulty, 2_000),
        (&faulty, 600),
        (&faulty, 800),
        (&other_past, 850),
        (&faulty, 1_700),
    ] {
        let fresh = Page::of::<CAREFUL>().frame(actions, at);
        assert_eq!(fresh["now"], at);
        assert_eq!(page.frame(actions, at), fresh, "{actions} at {at}");
    }
}

#[test]
fn the_next_frame_goes_on_from_the_last() {
    let protocol = Protocol::new::<Pulse<CAREFUL>>();
    let run = |actions| serde_json::from_value(json!({ "seed": 7, "actions": actions })).unwrap();
    let mut runner = super::Runner::default();
    runner.frame(&protocol, &run(json!([])), 500).unwrap();
    // A replay from the start would lose this mark.
    runner.0.as_mut().unwrap().events += 1_000;
    runner
        .frame(&protocol, &run(json!([[500, { "kill": 1 }]])), 900)
        .unwrap();
    assert!(runner.0.unwrap().events > 1_000, "the run was played again");
}

#[test]
fn a_cut_link_loses_messages_that_are_on_their_way_too() {
    let actions = json!([[310, { "cut": [1, 0] }], [810, { "heal": [0, 1] }]]);
    let mut page = Page::of::<CAREFUL>();
    assert_eq!(fact(&page.frame(&actions, 890), 1, 0), 2);
    assert_eq!(fact(&page.frame(&actions, 990), 1, 0), 9);
}

#[test]
fn a_kill_crashes_a_node_with_a_disk_and_suspends_one_without() {
    let kills = json!([
        [830, { "kill": 0 }],
        [830, { "kill": 1 }],
        [2_000, { "revive": 0 }],
        [2_000, { "revive": 1 }],
    ]);
    for (mut page, inputs, timer) in [
        (Page::of::<CAREFUL>(), 0, [2_000, 2_100]),
        (Page::of::<WITHOUT_DISK>(), 3, [1_970, 2_070]),
    ] {
        let frame = page.frame(&kills, 2_000);
        // The eighth beat was on its way.
        assert_eq!([fact(&frame, 0, 0), fact(&frame, 1, 0)], [8, 7]);
        assert_eq!(fact(&frame, 0, 1) + fact(&frame, 1, 1), inputs);
        assert_eq!(
            frame["nodes"][0]["timers"],
            json!([["beat", timer[0], timer[1]]])
        );
    }
}

#[test]
fn every_run_ends_but_not_while_a_visitor_studies_a_fault() {
    let end = |actions| {
        let frame = Page::of::<CAREFUL>().frame(&actions, u64::MAX);
        assert_eq!(frame["is_over"], true);
        frame["now"].as_u64().unwrap()
    };
    assert_eq!(end(json!([])), 21 * 250);
    let healed_late = json!([[0, { "cut": [0, 1] }], [10_000, { "heal": [0, 1] }]]);
    assert_eq!(end(healed_late), 10_000 + 9 * 250);
    // With a down, only the clients' turns are left.
    assert_eq!(end(json!([[0, { "kill": 0 }]])), MAX_EVENTS as u64 * 250);
}

#[test]
fn a_panic_stops_the_run_and_leaves_its_past() {
    let mut page = Page::of::<PANICS_AT_INPUT>();
    let frame = page.frame(&json!([]), 1_000);
    assert_eq!(frame["now"], 250);
    let text = frame["failure"]["text"].as_str().unwrap();
    assert!(
        text.contains("tests.rs:") && text.ends_with("no pokes, please"),
        "{text}"
    );
    assert_eq!(page.frame(&json!([]), 249)["failure"], Value::Null);
    let script = page.ask(&json!({ "ask": "shrink", "run": { "seed": 7, "actions": [] } }));
    assert_eq!(script["moves"].as_array().unwrap().len(), 1, "{script}");
}

#[test]
fn actions_that_do_not_fit_are_refused() {
    for actions in [
        json!([[0, { "kill": 2 }]]),
        json!([[0, { "cut": [1, 1] }]]),
        json!([[9, { "kill": 0 }], [3, { "kill": 1 }]]),
    ] {
        let answer = Page::of::<CAREFUL>().frame(&actions, 100);
        assert!(
            answer["error"].to_string().contains("do not fit"),
            "{answer}"
        );
    }
}

#[test]
fn the_search_finds_the_mistake_and_the_three_steps_that_show_it() {
    let mut page = Page::of::<CARELESS>();
    assert_eq!(page.frame(&json!([]), u64::MAX)["failure"], Value::Null);
    for seed in [0, 1_000, 2_000] {
        let found = page.search(seed, 100)["found"].take();
        let frame = page.ask(&json!({ "ask": "frame", "run": found[0], "at": u64::MAX }));
        assert_eq!(frame["now"], found[1], "seed {seed}");
        assert_eq!(frame["failure"]["guarantee"], IN_ORDER, "seed {seed}");

        let mut script = page.ask(&json!({ "ask": "shrink", "run": found[0] }));
        assert_eq!(
            script["moves"].as_array().unwrap().len(),
            3,
            "seed {seed}: {script}"
        );
        script["ask"] = json!("view");
        assert_eq!(
            page.ask(&script)["findings"][0]["text"],
            frame["failure"]["text"],
            "seed {seed}"
        );
        assert_eq!(
            Page::of::<CAREFUL>().ask(&script)["findings"],
            json!([]),
            "seed {seed}"
        );
    }
    assert_eq!(Page::of::<CAREFUL>().search(0, 30)["found"], Value::Null);
}

#[test]
fn moves_become_a_story_with_sentences() {
    let moves = [
        "timeout a beat; keep a b as late1",
        "timeout a beat; deliver a b",
        "release late1",
    ];
    let mut page = Page::of::<CARELESS>();
    let told = page.ask(&json!({ "ask": "narrate", "start": "nodes a b", "moves": moves }));
    let expected = json!([
        "The beat timer of node a fires. Node a ends up with beat `1`. The network delays the \
         message from node a to node b.",
        "The beat timer of node a fires. Node a ends up with beat `2`. Node b does the same.",
        "A message that node a sent in step 1 reaches node b only now. Node b ends up with \
         beat `1`.",
    ]);
    assert_eq!(told["sentences"], expected);
    assert_eq!(told["size"], "The cluster has 2 nodes.");
    assert_eq!(told["verdict"], VERDICT);
    assert_eq!(
        told["steps"][1]["statements"],
        json!([
            "Node a ends up with beat `2`.",
            "Node b ends up with beat `2`."
        ])
    );
    let careful = Page::of::<CAREFUL>()
        .ask(&json!({ "ask": "narrate", "start": "nodes a b", "moves": moves }));
    assert_eq!(
        careful["steps"][2]["meaning"],
        json!(["No node changes its role or its data."])
    );
    assert_eq!(careful["verdict"], Value::Null);
    let outline = page.ask(&json!({ "ask": "outline", "stories": [["found", told["story"]]] }));
    let scenes = &outline["plots"][0]["narration"]["scenes"];
    assert_eq!(
        scenes[2]["text"],
        "A message that node a sent in step 1 reaches node b only now."
    );
}

#[test]
fn an_idle_move_does_not_count_when_steps_are_numbered() {
    let moves = [
        "do a poke",
        "drop",
        "timeout a beat; keep a b as late1",
        "timeout a beat; deliver a b",
        "release late1",
    ];
    let request = json!({ "ask": "narrate", "start": "nodes a b", "moves": moves });
    let steps = Page::of::<CAREFUL>().ask(&request)["steps"].take();
    let idle: Vec<_> = (0..moves.len())
        .filter(|&index| steps[index]["is_idle"] == true)
        .collect();
    assert_eq!(idle, [1], "a late message counts even if it is ignored");
    assert_eq!(
        steps[4]["sentence"],
        "A message that node a sent in step 2 reaches node b only now."
    );
}

#[test]
fn a_frame_reports_the_main_events_up_to_its_own_moment() {
    let run = json!({ "seed": 7, "actions": [[170, { "cut": [0, 1] }]] });
    let mut page = Page::of::<CAREFUL>();
    let mut news =
        |at: u64| page.ask(&json!({ "ask": "frame", "run": run, "at": at }))["news"].take();
    let later = news(200);
    assert_eq!(
        later[1],
        json!([170, "You cut the link between node a and node b."]),
        "seed 7"
    );
    assert_eq!(
        later[2],
        json!([200, "Node a ends up with beat `2`."]),
        "seed 7"
    );
    assert_eq!(
        news(100),
        json!([[100, "Node a ends up with beat `1`."]]),
        "seed 7, after going back"
    );
}

#[test]
fn a_search_for_one_guarantee_skips_other_failures() {
    let finds = |mut page: Page, guarantee: Option<&str>| {
        (0..30).any(|seed| {
            let answer = page.ask(&json!({
                "ask": "search",
                "run": { "seed": seed, "actions": [] },
                "most_runs": 1,
                "guarantee": guarantee,
            }));
            answer["found"].is_array()
        })
    };
    assert!(finds(Page::of::<CARELESS>(), Some(IN_ORDER)));
    assert!(!finds(Page::of::<CARELESS>(), Some("another guarantee")));
    assert!(finds(Page::of::<PANICS_AT_INPUT>(), None));
    assert!(!finds(Page::of::<PANICS_AT_INPUT>(), Some(IN_ORDER)));
}

#[test]
fn a_process_answers_each_line_even_after_a_bad_one() {
    let request = json!({ "ask": "frame", "run": { "seed": 7, "actions": [] }, "at": 5 });
    let mut out = Vec::new();
    let input = format!("nonsense\n{request}\n");
    Page::of::<CAREFUL>()
        .0
        .respond_to_lines(&mut input.as_bytes(), &mut out)
        .unwrap();
    let out = String::from_utf8(out).unwrap();
    let answers: Vec<_> = out.trim_end().split_terminator(END_OF_ANSWER).collect();
    assert_eq!(answers.len(), 2, "{out}");
    assert!(
        answers[0].contains("reload it") && answers[1].contains("\"now\":5"),
        "{out}"
    );
}
