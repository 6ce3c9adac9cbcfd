//! Users keep seeds as regression tests, so each must go on replaying the same failure.
//!
//! `stored_seeds.txt` has a paragraph for each failure. It describes the original run, so that
//! shrinking is free to improve. The seeds whose last six digits are below `800000` come from
//! version 0.2.0. Add paragraphs, but never change one.

use testbed::sim::{Search, ms};

use crate::register::{Mistake, register};

#[test]
fn each_stored_seed_replays_its_failure() {
    let stored = include_str!("stored_seeds.txt").replace('\r', "");
    for paragraph in stored.split("\n\n") {
        let mut lines = paragraph.lines();
        let (name, seed) = lines.next().unwrap().split_once(" 0x").unwrap();
        let sim = match name {
            "copies" => register(Mistake::AppliesCopies),
            "unsynced" => register(Mistake::AnswersBeforeSync),
            "stall" => register(Mistake::ForgetsRepeatedWrites).retry_after(ms(100)),
            "panic" => register(Mistake::PanicsAfterRestart),
            _ => panic!("there is no mistake called {name}"),
        };
        let seed = u64::from_str_radix(seed, 16).unwrap();
        let original = sim.steer_before_failure(seed).expect(paragraph);
        let shrunk = sim.search(Search::Seed(seed)).expect_err(paragraph);
        assert_eq!(shrunk.rule, original.broken.rule(), "{paragraph}");

        let steps = original.world.steps();
        let messages = original.world.total_traffic().delivered;
        let time = original.world.now();
        let actual = vec![
            format!("{steps} steps and {messages} messages in {time:?}"),
            original.broken.to_string(),
        ];
        assert_eq!(
            actual,
            lines.collect::<Vec<_>>(),
            "{name} with the seed {seed:#018x}"
        );
    }
}

/// A change to any recipe for faults would change these totals, and so what stored seeds mean.
#[test]
fn the_runs_of_the_second_generation_stay_the_same() {
    let sim = register(Mistake::None).retry_after(ms(100));
    let mut totals = (0, 0);
    for number in 0..200 {
        let explored = sim.search(Search::Seed(number << 24 | 0x80_0000)).unwrap();
        totals.0 += explored.steps;
        totals.1 += explored.delivered;
    }
    assert_eq!(totals, (37786, 9770));
}
