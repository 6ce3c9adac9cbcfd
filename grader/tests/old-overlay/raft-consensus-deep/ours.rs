use super::rules::Rule;
use super::storm::{Weather, all_keep};

#[test]
fn no_snapshot_loses_a_command() {
    let weather = Weather {
        has_crashes: true,
        has_snapshots: true,
        has_changes: false,
    };
    all_keep("snapshots", Rule::Commands, weather, 10);
}
