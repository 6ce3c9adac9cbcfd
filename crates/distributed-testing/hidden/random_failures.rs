//! Failing histories for a shrinker. A hash decides which histories fail, so the shrinker cannot
//! rely on any structure.

use testbed::Random;

use super::lab::{Lab, count_steps, fail_if};
use crate::Step;

pub(super) const LETTERS: [(&str, &[u64]); 3] = [("a", &[]), ("b", &[]), ("c", &[])];

/// Returns a property that about five histories in 16 break, depending only on how often each
/// letter occurs. The salt also sets their minimum length, from 2 to 5.
fn by_counts(salt: u64) -> impl Fn(&[Step]) -> Result<(), String> {
    move |steps| {
        let count = |name| count_steps(steps, name) as u64;
        let number = count("a") * 31 + count("b") * 37 + count("c") * 41 + salt;
        let four_bit_hash = number.wrapping_mul(0x9E37_79B9_7F4A_7C15) >> 60;
        let min_length = 2 + salt as usize % 4;
        fail_if(steps.len() >= min_length && four_bit_hash < 5, "unlucky")
    }
}

/// Generates systems, each with a history that first fails at its last step, like those from
/// `find`.
pub(super) fn failing(name: &str, count: usize) -> Vec<(Lab<'static>, Vec<Step>)> {
    let mut random = Random::of(name);
    let mut cases = Vec::new();
    while cases.len() < count {
        let salt = random.next() % 1_000;
        let check = by_counts(salt);
        let min_length = 1 + random.below(24);

        // Take back each step that fails too early. If that leads nowhere, try another system.
        let mut steps = Vec::new();
        for _ in 0..100 {
            let (name, _) = random.pick(&LETTERS);
            steps.push(Step::new(name, &[]));
            if check(&steps).is_ok() {
                continue;
            }
            if steps.len() >= min_length {
                cases.push((Lab::new(&LETTERS, check), steps));
                break;
            }
            steps.pop();
        }
    }
    cases
}

/// A system with two different failures, each of which hits one history in eight. It refuses one
/// step in 13.
fn by_arguments(salt: u64, min_length: usize) -> Lab<'static> {
    let hash = move |steps: &[Step]| {
        let args = steps.iter().flat_map(|step| &step.args);
        args.fold(salt, |hash, arg| Random::from_seed(hash ^ arg).next())
    };
    Lab::new(&[("a", &[9, 9]), ("b", &[9])], move |steps| {
        match hash(steps) % 8 {
            0 if steps.len() >= min_length => Err(format!("hash {} is unlucky", hash(steps) % 999)),
            1 if steps.len() >= min_length => Err("another failure".to_owned()),
            _ => Ok(()),
        }
    })
    .allowing(move |steps, step| (hash(steps) ^ step.args[0]) % 13 != 0)
}

/// Like `failing`, but the steps have arguments.
pub(super) fn failing_with_numbers(name: &str) -> Vec<(Lab<'static>, Vec<Step>)> {
    let mut random = Random::of(name);
    let mut cases = Vec::new();
    while cases.len() < 300 {
        let salt = random.next();
        let min_length = 1 + random.below(4);
        let lab = by_arguments(salt, min_length);

        let mut steps = Vec::new();
        while steps.len() < 8 && lab.fails(&steps).is_none() {
            // With so few values, many numbers are equal or adjacent.
            let values = [3, 3, 4, 9];
            let first = random.pick(&values);
            let second = random.pick(&values);
            steps.push(random.pick(&[Step::new("a", &[first, second]), Step::new("b", &[second])]));
        }
        if lab.fails(&steps).is_some() {
            cases.push((lab, steps));
        }
    }
    cases
}
