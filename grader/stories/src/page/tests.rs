use std::path::Path;

use serde_json::{Value, json};

use crate::Playable;
use crate::steered::Protocol;
use crate::tests::{Correct, RETRY, TWICE, Wrong};

fn ask<P: Playable>(request: &Value) -> Value {
    let (request, mut out) = (request.to_string(), Vec::new());
    super::respond(
        &Protocol::new::<P>(),
        Path::new("no folder"),
        &mut request.as_bytes(),
        &mut out,
    )
    .unwrap();
    serde_json::from_slice(&out).unwrap()
}

fn view<P: Playable>(moves: &[&str]) -> Value {
    ask::<P>(&json!({ "ask": "view", "start": "nodes shop bank", "moves": moves }))
}

fn column(list: &Value, field: &str) -> Value {
    list.as_array()
        .unwrap()
        .iter()
        .map(|it| it[field].clone())
        .collect()
}

#[test]
fn a_step_of_a_story_is_one_move_with_its_checks() {
    let story = "> One.\ngiven shop receipts = 0\nbuy tea\nexpect shop receipts = 1\nwait 2s; wait 500ms\n> Two.\nexpect bank charged = tea";
    let outline = ask::<Correct>(&json!({ "ask": "outline", "stories": [["tea", story]] }));
    let expected = json!([
        { "scene": 0, "lines": ["given shop receipts = 0", "buy tea", "expect shop receipts = 1"] },
        { "scene": 0, "lines": ["wait 2s; wait 500ms"] },
        { "scene": 1, "lines": ["expect bank charged = tea"] },
    ]);
    assert_eq!(outline["plots"][0]["steps"], expected);
    assert_eq!(outline["waits"], json!(["wait 500ms", "wait 2s"]));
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
        json!([null, null, null, TWICE, null, null])
    );
    assert_eq!(
        wrong["timeline"][3]["changes"],
        json!([{ "node": 1, "fact": "charged", "value": "tea tea" }])
    );
    assert_eq!(wrong["first_entries"], json!([0, 1, 2, 4]));
    assert_eq!(
        wrong["findings"],
        json!([{ "after": 2, "text": TWICE, "is_broken_guarantee": true }])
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
fn a_node_offers_the_moves_that_it_can_make_now() {
    let nodes = &view::<Correct>(&["do shop pay tea", "crash bank"])["nodes"];
    let expected = json!([
        [
            ["Fire the retry timer", "timeout shop retry"],
            ["`pay item2`", "do shop pay item2"],
            ["Crash", "crash shop"]
        ],
        [["Restart", "restart bank"]],
    ]);
    assert_eq!(column(nodes, "moves"), expected);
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
    let moves = Vec::from_iter(
        plot["steps"]
            .as_array()
            .unwrap()
            .iter()
            .map(|it| it["lines"][0].as_str().unwrap()),
    );
    assert_eq!(
        column(&view::<Wrong>(&moves)["findings"], "after"),
        json!([moves.len() - 1]),
        "{request}"
    );
    assert_eq!(ask::<Correct>(&request)["error"], crate::session::PASSES);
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
