//! Each hit of a fail point fails once.

use crate::{DatabaseService, FailedHit, fail_each_hit};

/// Section 1.9, hint 3.
#[test_kit::test]
fn fail_each_hit_runs_a_test_once_for_each_hit() {
    let mut runs = 0;
    let hits = fail_each_hit(|registry| {
        runs += 1;
        let _ = registry.hit("first").and_then(|()| registry.hit("second"));
        Ok(())
    });
    assert_eq!(
        (hits, runs),
        (Ok(2), 3),
        "expected two hits and three runs: one run without a fault, and one for each hit"
    );
}

/// Section 1.9, hint 3.
#[test_kit::test]
fn a_fault_between_two_writes_is_found() {
    let result = fail_each_hit(|registry| {
        let database = DatabaseService::new(registry.clone());
        if database.write("ann", "70").is_ok() && database.write("ben", "30").is_err() {
            return Err("30 euros are lost".to_owned());
        }
        Ok(())
    });
    let expected = FailedHit {
        hit: 2,
        message: "30 euros are lost".to_owned(),
    };
    assert_eq!(
        result,
        Err(expected),
        "the transfer should lose money in the run in which only its second write fails"
    );
}

/// Section 1.9, hint 4.
#[test_kit::test]
fn a_write_that_fails_stores_nothing() {
    let result = fail_each_hit(|registry| {
        let database = DatabaseService::new(registry.clone());
        let written = database.write_all(&[("ann", "70"), ("ben", "30")]);
        // What a failed write leaves behind may show only after the next one.
        let _ = database.write("cat", "0");
        match database.read("ann") {
            Ok(balance) if written.is_err() && !balance.is_empty() => {
                Err(format!("the write has failed, but ann has {balance}"))
            }
            _ => Ok(()),
        }
    });
    assert_eq!(
        result,
        Ok(4),
        "expected four hits (three for the writes and one for the read), and a write that fails \
         should store nothing"
    );
}
