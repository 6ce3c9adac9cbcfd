//! Runs the exhaustive search of the hidden tests on longer histories than grading has time for.

use gossip_discovery::{ChitchatCluster, ClusterState, Delta, Digest};

#[path = "../hidden/diagram.rs"]
mod diagram;
#[path = "../hidden/explore.rs"]
mod explore;
#[path = "../hidden/poll.rs"]
mod poll;

use explore::Event::{self, Delete, ForgetTombstones, Restart, Set};

/// Checks that a copy which catches up always gets its owner's keys. Returns the number of states,
/// which the test compares so that the search cannot shrink unnoticed.
fn explore(history: &'static [Event]) -> usize {
    let rule = "a copy has the keys of its owner";
    diagram::check_every_order(history, 1_000_000, |owner, copy| owner != copy, rule)
}

#[test]
fn no_change_is_skipped_and_no_deleted_key_returns() {
    let restart = &[
        Set("x"),
        Set("y"),
        Set("x"),
        Set("z"),
        Restart,
        Set("y"),
        Set("z"),
    ];
    assert_eq!(explore(restart), 8_313);

    let purge = &[
        Set("y"),
        Set("x"),
        Set("z"),
        Delete("x"),
        ForgetTombstones,
        Set("x"),
    ];
    assert_eq!(explore(purge), 8_624);

    let two_purges = &[
        Set("x"),
        Set("y"),
        Delete("x"),
        ForgetTombstones,
        Set("z"),
        Delete("y"),
        ForgetTombstones,
        Set("x"),
    ];
    assert_eq!(explore(two_purges), 22_483);
}
