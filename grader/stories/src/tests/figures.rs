//! Sentences, buttons, par and cut links, on a protocol whose two nodes share their state.

use std::cell::RefCell;
use std::convert::Infallible;
use std::rc::Rc;

use testbed::{Boot, Cluster, Effects, NodeId, Process, World};

use super::{Correct, RETRY, Wrong};
use crate::game::{Game, Start};
use crate::steered::Protocol;
use crate::story::Story;
use crate::{Links, Playable, buttons, hunt, partition, words};

/// A register whose writes reach the named nodes, or all nodes by default. Unless `RESPECTS_CUTS`
/// is set, they also cross cut links.
struct Register<const RESPECTS_CUTS: bool> {
    id: NodeId,
    values: Rc<RefCell<[String; 3]>>,
    links: Links,
}

impl<const RESPECTS_CUTS: bool> Process for Register<RESPECTS_CUTS> {
    type Message = Infallible;
    type Timer = ();
    type Input = (String, Vec<NodeId>);
    type Durable = ();

    fn on_message(&mut self, _: NodeId, message: Infallible, _: &mut Effects<Self>) {
        match message {}
    }

    fn on_input(&mut self, (value, nodes): Self::Input, _: &mut Effects<Self>) {
        for to in nodes {
            if !(RESPECTS_CUTS && self.links.is_cut(self.id, to)) {
                self.values.borrow_mut()[to as usize - 1].clone_from(&value);
            }
        }
    }

    fn persist(self) {}
}

impl<const RESPECTS_CUTS: bool> Playable for Register<RESPECTS_CUTS> {
    const NODES: &str = "1 2 3";
    const INTRODUCTION: &str = "Three copies of a value.";
    const KINDS: &[&str] = &[];
    const INPUTS: &[(&str, &str)] = &[("write VALUE [NODE…]", "write")];
    const SHORTHANDS: &[(&str, &str, &str)] = &[("reboot NODE", "reboot", "crash $1; restart $1")];
    const SENTENCES: &[(&str, &str)] = &[
        ("do @1 write $2 @1", "@1 keeps $2 to itself."),
        ("do @1 write $2 @*", "@1 writes $2 to @*."),
        ("reboot @1", "@1 reboots."),
    ];

    fn cluster(_: &[String]) -> Result<Cluster<Self>, String> {
        let values = Rc::default();
        let links = Links::default();
        Ok(Cluster::new(3, move |boot: Boot<()>| Self {
            id: boot.id,
            values: Rc::clone(&values),
            links: links.clone(),
        }))
    }

    fn guarantees(world: &mut World<Self>, _: &[String]) {
        world.invariant("1 and 2 agree", |world| match world.nodes().next() {
            Some((_, node)) if node.values.borrow()[0] != node.values.borrow()[1] => {
                Err("they differ".to_owned())
            }
            _ => Ok(()),
        });
    }

    fn kind(message: &Infallible) -> &'static str {
        match *message {}
    }

    fn input(&self, words: &[&str], names: &[String]) -> Result<Self::Input, String> {
        let nodes = words[2..].iter().map(|it| crate::node_named(it, names));
        let nodes: Vec<NodeId> = nodes.collect::<Result<_, _>>()?;
        let all = vec![1, 2, 3];
        Ok((
            words[1].to_owned(),
            if nodes.is_empty() { all } else { nodes },
        ))
    }

    fn sample_inputs(unique: usize, _: &[String]) -> Vec<String> {
        vec![format!("write v{unique}")]
    }

    fn buttons(node: &str, _: &[String]) -> Vec<(&'static str, String)> {
        (node == "1")
            .then(|| {
                (
                    "Write",
                    format!("write v# {}", crate::pick_many("nodes", 1..=3)),
                )
            })
            .into_iter()
            .collect::<Vec<_>>()
    }

    fn title(name: &str) -> String {
        format!("copy {name}")
    }

    fn links(&self) -> Option<Links> {
        Some(self.links.clone())
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        vec![("value", self.values.borrow()[self.id as usize - 1].clone())]
    }
}

fn game_after<P: Playable>(line: &str) -> Game {
    let start = Start::Nodes(words::split(P::NODES));
    let mut game = Game::new(&Protocol::new::<P>(), &start).unwrap().unwrap();
    game.play(line).unwrap();
    game
}

fn check_buttons<P: Playable>(text: &str) -> Result<(), String> {
    let protocol = Protocol::new::<P>();
    let all = [Story::parse("test", text, &protocol.vocabulary).unwrap()];
    hunt::check_buttons(&protocol, &all[0], &all)
}

#[test]
fn nodes_that_share_their_state_learn_of_cut_links() {
    let game = game_after::<Register<true>>("cut 1 *; heal 3 1; do 1 write x");
    let values: Vec<_> = game
        .frame
        .nodes
        .iter()
        .map(|it| it.facts[0].1.as_str())
        .collect();
    assert_eq!(values, ["x", "", "x"]);
    assert_eq!(game.cut_links.into_iter().collect::<Vec<_>>(), [(0, 1)]);
    let split = game_after::<Register<true>>("cut 3 | 1 2").cut_links;
    assert_eq!(split.into_iter().collect::<Vec<_>>(), [(0, 2), (1, 2)]);
}

#[test]
fn state_that_crosses_a_cut_link_is_found() {
    assert_eq!(partition::check(&Protocol::new::<Correct>()), Ok(()));
    assert_eq!(partition::check(&Protocol::new::<Register<true>>()), Ok(()));
    let leak = partition::check(&Protocol::new::<Register<false>>()).unwrap_err();
    assert!(
        leak.contains("across a cut link") && leak.contains("\ncut "),
        "{leak}"
    );
}

#[test]
fn a_move_has_the_sentence_of_the_protocol_or_a_general_one() {
    let game = game_after::<Register<true>>("");
    for (line, expected) in [
        ("do 1 write x 2 3", "Copy 1 writes x to copy 2 and copy 3."),
        ("do 1 write x 1", "Copy 1 keeps x to itself."),
        ("do 1 write x 2", "Copy 1 writes x to copy 2."),
        ("do 1 write x", "Copy 1 gets the input `write x`."),
        (
            "reboot 2; wait 10m",
            "Copy 2 reboots. The clock moves on by 10 minutes.",
        ),
        (
            "cut 1 *",
            "The network cuts copy 1 off from copy 2 and copy 3.",
        ),
        (
            "drop 1 *; expect 1 value = x",
            "The messages from copy 1 are lost.",
        ),
        (
            "until 1 value != x: crash 2",
            "Copy 2 crashes. This repeats until `value` of copy 1 is not `x`.",
        ),
    ] {
        assert_eq!(game.wording().describe_line(line).unwrap(), expected);
    }
}

#[test]
fn a_button_plays_what_its_choices_allow_with_a_fresh_value() {
    let game = game_after::<Register<true>>("do 2 write x");
    let is_offered = |line| buttons::offers(&Protocol::new::<Register<true>>(), &game, &[], line);
    for line in ["do 1 write v2 1 3", "crash 2", "cut 1 2"] {
        assert!(is_offered(line), "expected a button for `{line}`");
    }
    for line in [
        "do 1 write v1 3",
        "do 1 write v2",
        "do 2 write v2 3",
        "restart 2",
        "settle",
        "cut 1 *",
    ] {
        assert!(!is_offered(line), "expected no button for `{line}`");
    }
}

#[test]
fn par_must_win_the_hunt_with_buttons() {
    let error = |text: &str| {
        check_buttons::<Register<true>>(text)
            .err()
            .unwrap_or_default()
    };
    let story = "reboot 3\ndo 1 write x 2";
    assert_eq!(error(&format!("par: do 1 write v1 1\n{story}")), "");
    for (par, expected) in [
        ("", "The story has no line `par:`"),
        (
            "par: do 1 write x 2",
            "In `par:`, no button plays `do 1 write x 2`",
        ),
        ("par: crash 3", "In `par:`, the run breaks no guarantee"),
        (
            "par: do 1 write v1 1; crash 3",
            "In `par:`, a guarantee is broken before `crash 3`",
        ),
    ] {
        assert_eq!(
            error(&format!("{par}\n{story}")),
            format!("{expected}. This line would do:\npar: do 1 write v1 2")
        );
    }
    let missing = error("do 2 write x 2");
    assert!(
        missing.contains("no button plays `do 2 write x 2`; add to"),
        "{missing}"
    );
    assert_eq!(
        check_buttons::<Wrong>(RETRY),
        Ok(()),
        "it has no buttons of its own"
    );
}

#[test]
fn the_search_for_par_holds_a_message_that_arrives_twice_and_combines_deliveries() {
    let protocol = Protocol::new::<Wrong>();
    let search = |text| {
        let all = [Story::parse("test", text, &protocol.vocabulary).unwrap()];
        crate::clicks::shortest_run(&protocol, &all[0], &all).unwrap()
    };
    assert_eq!(
        search("do shop pay item1\ndeliver; drop\nuntil shop receipts = 1: timeout shop; settle"),
        ["do shop pay item1", "timeout shop retry", "settle"]
    );
    assert_eq!(
        search("do shop pay item1\nkeep as copy\nrelease copy\ndrop\nrelease copy"),
        [
            "do shop pay item1",
            "keep shop bank as held1",
            "release held1",
            "release held1"
        ]
    );
}

#[test]
fn exams_and_hunts_leave_out_the_links_of_a_story() {
    let parse = |text| Story::parse("test", text, &Protocol::new::<Correct>().vocabulary);
    let story = parse("links: cut shop bank\ndo shop pay tea\ndrop").unwrap();
    assert_eq!(story.lines(), ["do shop pay tea", "drop"]);
    assert_eq!(story.moves[0][0].1, "cut shop bank");
    let refusal = parse("links: crash shop").err().unwrap();
    assert!(refusal.contains("only `cut` and `heal`"), "{refusal}");
}
