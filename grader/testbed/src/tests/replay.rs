//! The program with which a student runs a failed simulation again.

use super::election::{Bug, Voter, voters};
use crate::{Check, Origin, Replay, World, ms};

/// Fails from about every second seed.
fn unlucky(world: &mut World<Voter>) -> Check {
    world.run_for(ms(500))?;
    let is_lucky = world.random_below(2) == 0;
    world.expect("the coin shows heads", |_| is_lucky)
}

fn answer(arguments: &[&str]) -> (u8, String) {
    let mut replay = Replay::default();
    replay.add("no coin", voters(3, Bug::None), |_| Ok(()));
    replay.add("a coin", voters(3, Bug::None), unlucky);
    replay.add("the same coin", voters(3, Bug::None), unlucky);
    let arguments: Vec<_> = arguments.iter().map(ToString::to_string).collect();
    replay.answer(&arguments)
}

#[test]
fn the_printed_seed_brings_the_same_failure_back_once() {
    let failure = voters(3, Bug::None)
        .try_explore("replay", 64, unlucky)
        .expect_err("a coin shows tails");
    let Origin::Seed(seed) = failure.origin else {
        panic!("a random run has a seed");
    };
    let seed = format!("{seed:#018x}");
    assert_eq!(
        answer(&[&seed]),
        (1, format!("── fails with a coin ──\n{failure}\n"))
    );
    assert!(answer(&[&seed, "--all"]).1.contains("\nschedule:\n"));
}

#[test]
fn a_seed_without_a_failure_and_a_mistyped_one_are_told_apart() {
    let cluster = voters(3, Bug::None);
    let lucky = (0..64)
        .find(|seed| cluster.replay(*seed, unlucky).is_ok())
        .expect("a coin shows heads");
    let (code, text) = answer(&[&format!("{lucky:#x}")]);
    assert_eq!(code, 0, "{text}");
    let (code, text) = answer(&["0xZZ"]);
    assert!(
        code == 2 && text.contains("`0xZZ` is not a seed"),
        "{code}: {text}"
    );
}
