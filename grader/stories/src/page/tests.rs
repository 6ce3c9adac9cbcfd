use serde_json::{Value, json};

use crate::steered::Protocol;
use crate::tests::{Correct, RETRY, TWICE, Wrong, ask, view};

fn column(list: &Value, field: &str) -> Value {
    list.as_array()
        .unwrap()
        .iter()
        .map(|it| it[field].clone())
        .collect()
}

#[test]
fn a_highlight_has_the_fate_that_its_message_has_in_the_run() {
    let shown = |moves: &str, first_entry: usize, show: &str| {
        let moves = ["do shop pay tea; deliver", moves];
        let scene = json!({ "first_entry": first_entry, "shows": [show] });
        let request =
            json!({ "ask": "view", "start": "nodes shop bank", "moves": moves, "scene": scene });
        ask::<Correct>(&request)
    };
    let held = "keep bank shop as slow";
    let released = &*format!("{held}; release slow");
    for (moves, first_entry, show, fates) in [
        ("wait 1s", 0, "bank > shop: Paid", json!(["in_flight"])),
        ("drop", 0, "bank > shop", json!(["lost"])),
        (held, 2, "bank > shop: slow", json!(["slow"])),
        (released, 0, "bank > shop", json!(["delivered"])),
        (released, 2, "bank > shop", json!(["late"])),
        ("deliver", 0, "bank > shop: lost Paid", json!([])),
        ("drop", 2, "shop > bank", json!([])),
        ("drop", 0, "shop bank: pay", json!(["local"])),
        ("drop", 2, "bank: charged = tea", json!(["local"])),
        ("drop", 2, "bank: charged = te", json!([])),
    ] {
        let view = shown(moves, first_entry, show);
        assert_eq!(
            column(&view["highlights"], "fate"),
            fates,
            "{moves}, {show}"
        );
    }

    let view = shown("drop", 0, "bank > shop: Paid as receipt: 1");
    assert_eq!(view["highlights"][0]["label"], "receipt: 1");
    let error = shown("drop", 0, "bnak > shop")["error"].to_string();
    assert!(error.contains("did you mean `bank`?"), "{error}");
}

#[test]
fn a_step_of_a_story_is_one_move_with_its_checks() {
    let story = "> One.\ngiven shop receipts = 0\nbuy tea\nexpect shop receipts = 1\nlinks: cut \
        shop bank\nwait 2s; wait 500ms\n> Two.\nexpect bank charged = tea";
    let outline = ask::<Correct>(&json!({ "ask": "outline", "stories": [["tea", story]] }));
    let steps = &outline["plots"][0]["steps"];
    let expected = json!([
        [
            "given shop receipts = 0",
            "buy tea",
            "expect shop receipts = 1"
        ],
        ["cut shop bank", "wait 2s; wait 500ms"],
        ["expect bank charged = tea"],
    ]);
    assert_eq!(column(steps, "lines"), expected);
    assert_eq!(column(steps, "scene"), json!([0, 0, 1]));
    assert_eq!(steps[1]["plot_lines"], json!(["wait 2s; wait 500ms"]));
    assert_eq!(outline["waits"], json!(["wait 500ms", "wait 2s"]));
}

fn stops(story: &str) -> Value {
    let outline = ask::<Correct>(&json!({ "ask": "outline", "stories": [["tea", story]] }));
    let plot = &outline["plots"][0];
    ask::<Correct>(&json!({ "ask": "stops", "start": plot["start"], "steps": plot["steps"] }))
}

#[test]
fn a_loop_has_a_stop_with_a_sentence_for_each_move_that_has_an_effect() {
    let stops = stops(
        "do shop pay tea; drop\nuntil shop receipts = 1: deliver; timeout shop\nrestart shop",
    );
    let expected = json!([
        "Node shop gets the input `pay tea`.",
        "“Charge(\"tea\")” from node shop does not reach node bank.",
        "The retry timer of node shop fires.",
        "Node bank receives “Charge(\"tea\")” from node shop.",
        "The retry timer of node shop fires.",
        "Node shop receives “Paid” from node bank. Node bank receives “Charge(\"tea\")” from node \
         shop.",
    ]);
    assert_eq!(column(&stops, "sentence"), expected);
    assert_eq!(
        stops[3]["meaning"],
        json!(["Node bank ends up with charged `tea`."])
    );
    assert_eq!(column(&stops, "step"), json!([0, 1, 1, 1, 1, 2]));
    assert_eq!(column(&stops, "first_entry"), json!([0, 1, 2, 3, 4, 5]));
    assert_eq!(stops[3]["lines"], json!(["timeout shop", "deliver"]));
    assert_eq!(stops[5]["last_step"], 3, "the restart has no effect");
}

#[test]
fn a_step_that_fails_and_each_after_it_is_one_stop() {
    let stops = stops("until shop receipts = 1: crash bank\nbuy tea");
    let expected = json!([
        "Node bank crashes. This repeats until `receipts` of node shop is `1`.",
        "Node shop gets the input `pay tea`. All messages arrive, and so do the responses.",
    ]);
    assert_eq!(column(&stops, "sentence"), expected);
}

#[test]
fn a_loop_or_a_shorthand_counts_as_the_moves_that_it_plays() {
    let moves = [
        "buy tea",
        "expect shop receipts = 1",
        "until shop receipts = 3: timeout shop; settle",
    ];
    assert_eq!(view::<Correct>(&moves)["move_count"], 6);
}

#[test]
fn the_timeline_has_the_sender_of_each_message_and_the_event_that_breaks_a_guarantee() {
    let moves = ["do shop pay tea", "timeout shop", "deliver", "drop"];
    let wrong = view::<Wrong>(&moves);
    assert_eq!(
        column(&wrong["timeline"], "sent_in"),
        json!([null, null, 0, 1, 2, 3])
    );
    assert_eq!(
        column(&wrong["timeline"], "broken"),
        json!([
            null,
            null,
            null,
            "Broken guarantee: an item is charged once",
            null,
            null
        ])
    );
    assert_eq!(
        wrong["timeline"][3]["changes"],
        json!([{ "node": 1, "fact": "charged", "value": "tea tea" }])
    );
    assert_eq!(wrong["first_entries"], json!([0, 1, 2, 4]));
    assert_eq!(
        wrong["findings"],
        json!([{
            "after": 2,
            "text": TWICE,
            "verdict": TWICE,
            "is_broken_guarantee": true,
            "guarantee": "an item is charged once",
        }])
    );
    assert_eq!(view::<Correct>(&moves)["findings"], json!([]));
}

#[test]
fn a_message_is_selected_by_its_number_only_if_its_link_and_kind_are_not_enough() {
    let selectors = |moves| column(&view::<Correct>(moves)["in_flight"], "selector");
    assert_eq!(selectors(&["do shop pay tea"]), json!(["shop bank"]));
    assert_eq!(
        selectors(&["do shop pay tea", "timeout shop"]),
        json!(["#1", "#2"])
    );
    assert_eq!(
        selectors(&["do bank pay tea", "deliver", "timeout bank"]),
        json!(["bank bank only receipt", "bank bank only charge"])
    );
}

#[test]
fn a_node_keeps_its_buttons_and_enables_those_that_it_can_use_now() {
    let nodes = &view::<Correct>(&["do shop pay tea", "crash bank"])["nodes"];
    let shop = &nodes[0]["buttons"];
    let bank = &nodes[1]["buttons"];
    let lines = [
        "do shop pay item2",
        "timeout shop retry",
        "crash shop",
        "restart shop",
    ];
    assert_eq!(column(shop, "line"), json!(lines));
    assert_eq!(column(shop, "is_enabled"), json!([true, true, true, false]));
    assert_eq!(column(bank, "label"), column(shop, "label"));
    assert_eq!(
        column(bank, "is_enabled"),
        json!([false, false, false, true])
    );
}

#[test]
fn a_cut_link_loses_messages_in_flight_new_ones_and_late_ones_until_it_is_healed() {
    let mut moves = vec![
        "do shop pay tea",
        "keep as late",
        "timeout shop",
        "cut bank shop",
        "timeout shop",
        "release late",
    ];
    let cut = view::<Correct>(&moves);
    let lost = cut["timeline"].as_array().unwrap().iter();
    assert_eq!(
        lost.filter(|it| it["event"].get("lost").is_some()).count(),
        3
    );
    assert_eq!(
        (&cut["in_flight"], &cut["cut_links"]),
        (&json!([]), &json!([[0, 1]]))
    );
    moves.extend(["heal shop bank", "release late"]);
    assert_eq!(
        view::<Correct>(&moves)["nodes"][1]["state"]["facts"][0],
        json!(["charged", "tea"])
    );
}

#[test]
fn a_move_that_cannot_be_made_is_answered_with_the_reason() {
    for (line, expected) in [
        ("do shop pay nothing", "the basket is empty"),
        (
            "crash shp",
            "`crash shp` is not possible: unknown node `shp`; did you mean `shop`?",
        ),
        ("cut shop shop", "expected two different nodes"),
        ("save tea", "unknown command `save`"),
    ] {
        let answer = view::<Correct>(&[line]);
        assert!(
            answer["error"].as_str().unwrap().contains(expected),
            "{answer}, expected {expected}"
        );
    }
}

#[test]
fn par_leaves_out_the_moves_that_the_breach_does_not_need() {
    let sheet =
        ask::<Wrong>(&json!({ "ask": "hunt", "story": "retry", "stories": [["retry", RETRY]] }));
    assert_eq!(
        (&sheet["par"], &sheet["rules"]),
        (&json!(3), &json!(["The bank remembers."]))
    );
}

#[test]
fn the_failing_run_of_a_seed_breaks_a_guarantee_in_its_last_step() {
    let found = crate::random::search(&Protocol::new::<Wrong>()).unwrap();
    let request = json!({ "ask": "failure", "seed": format!("{:#x}", found.seed) });
    let plot = ask::<Wrong>(&request);
    let moves: Vec<_> = plot["steps"]
        .as_array()
        .unwrap()
        .iter()
        .map(|it| it["lines"][0].as_str().unwrap())
        .collect();
    assert_eq!(
        column(&view::<Wrong>(&moves)["findings"], "after"),
        json!([moves.len() - 1]),
        "{request}"
    );
    assert_eq!(
        ask::<Correct>(&request)["error"],
        crate::session::SEED_PASSES
    );
}

#[test]
fn a_request_above_a_limit_is_refused_by_name() {
    let nested = "until shop receipts = 1: ".repeat(9) + "drop";
    let long = "x".repeat(10_001);
    for (moves, reason) in [
        (vec!["drop"; 10_001], "10001 moves, and the limit is 10000"),
        (vec![long.as_str(); 105], "larger than 1 MiB"),
        (vec![long.as_str()], "10001 bytes, and the limit is 10000"),
        (vec![nested.as_str()], "more than 8 deep"),
    ] {
        let error = view::<Correct>(&moves)["error"].to_string();
        assert!(error.contains(reason), "expected `{reason}` in {error}");
    }
}
