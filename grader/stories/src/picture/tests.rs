use serde_json::json;
use testbed::{Cluster, Effects, NodeId, Process, World};

use super::{Item, Part, Picture, Shape, Viewpoint};
use crate::Playable;
use crate::guard::{catch_panic, unless_it_panics};
use crate::tests::{Correct, view};

/// A node that leads the term that it is given. It cannot be drawn in term 13.
struct Leader(u64);

impl Process for Leader {
    type Message = ();
    type Timer = ();
    type Input = u64;
    type Durable = ();

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Effects<Self>) {}

    fn on_input(&mut self, term: u64, _: &mut Effects<Self>) {
        self.0 = term;
    }
}

impl Playable for Leader {
    const NODES: &str = "a b";
    const INTRODUCTION: &str = "Two leaders.";
    const KINDS: &[&str] = &[];
    const INPUTS: &[(&str, &str)] = &[("lead TERM", "lead this term")];

    fn cluster(_: &[String]) -> Result<Cluster<Self>, String> {
        Ok(Cluster::new(2, |_| Self(0)))
    }

    fn guarantees(_: &mut World<Self>, _: &[String]) {}

    fn kind((): &()) -> &'static str {
        ""
    }

    fn input(&self, words: &[&str], _: &[String]) -> Result<u64, String> {
        Ok(words[1].parse().unwrap())
    }

    fn sample_inputs(_: usize, _: &[String]) -> Vec<String> {
        Vec::new()
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        vec![("term", self.0.to_string())]
    }

    fn picture(&self, at: Viewpoint<'_>) -> Picture {
        assert_ne!(self.0, 13, "not yet implemented");
        Picture::new(Shape::Leader, format!("{} at {:?}", at.name(), at.now))
            .term("term", self.0)
            .votes([at.id], 2)
            .links(at.ids())
    }
}

#[test]
fn a_simulation_without_a_picture_gets_plain_circles() {
    let circle = json!({ "shape": "server", "parts": [] });
    assert_eq!(view::<Correct>(&[])["pictures"], json!([circle, circle]));
}

#[test]
fn the_page_gets_nodes_as_indices() {
    let expected = json!({
        "shape": "leader",
        "role": "b at 2s",
        "term": ["term", 4],
        "votes": { "from": [1], "of": 2 },
        "links": [0, 1],
        "parts": [],
    });
    let view = view::<Leader>(&["do b lead 4", "wait 2s"]);
    assert_eq!(view["pictures"][1], expected);
}

#[test]
fn a_node_that_is_down_keeps_the_look_that_it_had_at_its_crash() {
    let crash = "do a lead 7; crash a";
    assert_eq!(view::<Leader>(&[crash])["pictures"][0]["term"][1], 7);
    let restarted = view::<Leader>(&[crash, "restart a"]);
    assert_eq!(restarted["pictures"][0]["term"][1], 0);
}

#[test]
fn a_picture_that_panics_costs_only_that_picture() {
    for line in ["do a lead 13", "do a lead 13; crash a"] {
        let view = view::<Leader>(&[line, "do b lead 2"]);
        assert_eq!(view["findings"], json!([]), "{line}: {view}");
        assert_eq!(view["pictures"][0]["shape"], "server", "{line}");
        assert_eq!(view["pictures"][1]["term"][1], 2, "{line}");
    }
}

#[test]
fn a_panic_of_the_run_is_still_reported_after_one_of_a_picture() {
    let report = catch_panic(|| {
        assert_eq!(unless_it_panics(|| panic!("in the picture")), None::<()>);
        panic!("in the run");
    });
    let report = report.unwrap_err();
    assert!(report.ends_with("in the run"), "{report}");
}

#[test]
fn a_part_has_only_the_end_of_a_long_list() {
    let commands: Vec<_> = (1..=1000).collect();
    let log = json!(Part::log("log", 50, &commands, |index, command| {
        Item::entry(command, 3, index < 1050)
    }));
    assert_eq!(log["first"], 1027);
    let last_two = json!([
        { "text": "999", "note": "t3", "colour": 3, "mark": "firm" },
        { "text": "1000", "note": "t3", "colour": 3, "mark": "tentative" },
    ]);
    assert_eq!(json!(log["entries"].as_array().unwrap()[22..]), last_two);

    let items = json!(Part::items("set", commands.iter().map(Item::new)));
    assert_eq!(items["omitted"], 976);
    assert_eq!(items["items"][0]["text"], "977");
}
