//! The assertions that the tests share.

use testbed::Origin;
use testbed::sim::{Failure, Search, Service, Sim, Summary};

/// Returns the summary of a search that must pass.
#[track_caller]
pub fn passes<S: Service>(sim: &Sim<S>, search: Search) -> Summary {
    sim.search_quietly(search).unwrap()
}

/// Returns the failure that the search finds, after checking that its seed repeats it.
pub fn failure<S: Service>(sim: &Sim<S>, search: Search) -> Failure {
    let mut failure = *sim
        .search(search)
        .expect_err("the search must find the mistake");
    println!("{failure}");
    let Origin::Seed(seed) = failure.origin else {
        panic!("expected a seed")
    };
    let again = *sim
        .search(Search::Seed(seed))
        .expect_err("the seed must repeat the failure");
    failure.runs = Some(1);
    assert_eq!(again, failure);
    failure
}

/// Turns a condition into the result of a guarantee.
pub fn ensure(holds: bool, complaint: impl Into<String>) -> Result<(), String> {
    if holds { Ok(()) } else { Err(complaint.into()) }
}

#[track_caller]
pub fn assert_has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "expected `{part}` in:\n{text}");
    }
}
