//! Rules that the hidden tests check by comparing a solution with the reference. Such a comparison
//! cannot find a bug in the reference itself, so these tests state the expected values.

use distributed_testing::{DatabaseService, FailPointRegistry, parse};

#[test]
fn line_numbers_count_comments_and_blank_lines() {
    let error = parse("# a comment\n\nunknown()", &[]).unwrap_err();
    assert_eq!(error.line, 3);
}

#[test]
fn registries_do_not_share_their_fail_points() {
    FailPointRegistry::new().cfg("disk", true);
    assert!(FailPointRegistry::new().hit("disk").is_ok());
}

#[test]
fn a_new_database_keeps_its_fail_points_enabled() {
    let registry = FailPointRegistry::new();
    registry.cfg("db_write_fail", true);
    assert!(DatabaseService::new(registry).write("x", "1").is_err());
}
