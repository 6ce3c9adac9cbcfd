//! Criterion "lag_tracking": lags in bytes and in time, and the limit on them (1.11).

use super::leading::{Scope, Topic, agree};
use super::nodes::ASYNCHRONOUS;
use super::{Cluster, LATE, Link, Run as _, check, config, record};
use crate::{ReplicationConfig, ReplicationError, ReplicationMode};

#[test]
fn lags_agree_with_the_reference_and_applied_lsn_moves_before_a_write_returns() {
    agree("lags", Topic::Lags, &[ASYNCHRONOUS], Scope::Everything);
    testbed::paused_runtime!().run(applied_lsn_moves_before_a_write_returns());
}

async fn applied_lsn_moves_before_a_write_returns() {
    let primary = Cluster::three(ReplicationMode::SemiSync).await.node(1);
    // A write that fails is another criterion's mistake.
    let is_written = primary.replicate(record(1, "a")).await.is_ok();
    let states = primary.replica_states().await;
    let applied: Vec<u64> = states.iter().map(|state| state.applied_lsn.0).collect();
    let action = "applied_lsn of the two replicas when a SemiSync replicate(LSN 1) has returned Ok";
    let rule = "1 for at least one replica. When a replica acknowledges a write, the primary must \
                update that replica's `applied_lsn` before the write returns. (1.11)";
    check(!is_written || applied.contains(&1), action, &applied, rule);
}

#[test]
fn lag_times_agree_with_the_reference() {
    agree(
        "lag times",
        Topic::LagTimes,
        &[ASYNCHRONOUS],
        Scope::Everything,
    );
}

#[test]
fn writes_are_refused_at_the_lag_of_the_reference_but_semi_sync_writes_have_no_limit() {
    agree(
        "lag limits",
        Topic::LagLimit,
        &[ASYNCHRONOUS],
        Scope::Everything,
    );
    testbed::paused_runtime!().run(waiting_writes_have_no_limit());
}

async fn waiting_writes_have_no_limit() {
    for priorities in [&[100][..], &[100, 90]] {
        let config_of = |id| ReplicationConfig {
            max_lag_bytes: 1,
            ..config(id, priorities, ReplicationMode::SemiSync)
        };
        let cluster = Cluster::with(priorities, config_of).await;
        let node = cluster.node(1);
        let fresh = node.max_lag().await;
        testbed::check_eq(
            "max_lag() of a new node",
            fresh,
            0,
            "The lag is the data in this node's log that another node lacks. A new node's log is \
             empty, so the lag is 0. (1.11)",
        );

        cluster.start().await;
        cluster.confirmed(&[1]).await;
        cluster.board.part(&[1], &[2], Link::Cut);
        for lsn in [1, 2] {
            let outcome = tokio::time::timeout(LATE, node.replicate(record(lsn, "abc"))).await;
            let is_refused = matches!(outcome, Ok(Err(ReplicationError::LagTooHigh(_))));
            let action = format!(
                "SemiSync replicate(LSN {lsn}) with max_lag_bytes 1, while no replica answers"
            );
            let rule = "any result but LagTooHigh, because the lag limit applies only to \
                        asynchronous writes (1.11, 1.14)";
            check(!is_refused, &action, &outcome, rule);
        }
    }
}
