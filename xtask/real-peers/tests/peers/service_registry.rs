//! Compares `service-registry` with a real etcd, which must give the same answers and events for
//! the same calls. Also tests that health checks notice when a server dies and returns.

use std::time::{Duration, Instant};

use libtest_mimic::{Failed, Trial};
use real_peers::test;
use service_registry::{HealthCheckDef, NetworkProber, Prober};
use tokio::runtime::{Builder, Runtime};

mod etcd_gateway;
mod registry_calls;

use crate::service_discovery_ops::servers::etcd;
use etcd_gateway::Etcd;
use registry_calls::{LocalRegistry, Script};

const SCRIPTS: usize = 20;
const CALLS: usize = 40;

pub fn tests() -> Vec<Trial> {
    vec![
        test(
            "the same calls give the same answers and events",
            &["etcd"],
            same_as_etcd,
        ),
        test(
            "health checks see that a server dies and returns",
            &["etcd"],
            dies_and_returns,
        ),
    ]
}

fn runtime() -> std::io::Result<Runtime> {
    Builder::new_current_thread().enable_all().build()
}

fn same_as_etcd() -> Result<(), Failed> {
    let [member] = etcd()?;
    let runtime = runtime()?;
    for number in 0..SCRIPTS {
        let mut script = Script::new(&format!("etcd {number}"));
        let mut ours = LocalRegistry::new();
        let mut etcd = Etcd::new(member.address.port())?;
        let mut history = String::new();
        for _ in 0..CALLS {
            let current = runtime.block_on(ours.revision());
            let call = script.call(current);
            let actual = runtime.block_on(ours.call(&call));
            let expected = etcd.call(&call)?;
            history += &format!("{call:?}\n    {actual}\n");
            if actual != expected {
                return Err(format!("{history}etcd: {expected}").into());
            }
        }

        // etcd 3.4 forgets deletions in the compacted revision itself.
        let from = script.compacted + 1;
        let actual = runtime.block_on(ours.events(from));
        let expected = etcd.events(from)?;
        if actual != expected {
            return Err(format!("{history}{actual:#?}\netcd: {expected:#?}").into());
        }
    }
    Ok(())
}

/// Runs health checks against etcd, which supports all three kinds: HTTP, TCP and gRPC.
fn dies_and_returns() -> Result<(), Failed> {
    let [mut member] = etcd()?;
    let address = member.address.to_string();
    let timeout = Duration::from_secs(5);

    let http = |path: &str, expected_status| HealthCheckDef::Http {
        url: format!("http://{address}{path}"),
        method: "GET".to_owned(),
        expected_status,
        timeout,
    };
    let grpc = |service: Option<&str>| HealthCheckDef::Grpc {
        address: address.clone(),
        service: service.map(str::to_owned),
        timeout,
    };
    let tcp = HealthCheckDef::Tcp {
        address: address.clone(),
        timeout,
    };
    let good = [
        http("/health", 200),
        http("/no-such-page", 404),
        tcp,
        grpc(None),
    ];
    let bad = [
        http("/health", 204),
        http("/no-such-page", 200),
        grpc(Some("no.such.Service")),
    ];

    let runtime = runtime()?;
    let passes = |check: &HealthCheckDef| {
        let started = Instant::now();
        let probe = async { tokio::time::timeout(timeout, NetworkProber.probe(check)).await };
        let answer = runtime.block_on(probe);
        answer.map_err(|_| format!("{check:?} has no answer after {:?}", started.elapsed()))
    };
    let run_checks = |is_up: bool, state: &str| -> Result<(), Failed> {
        let expected = good.iter().map(|check| (check, is_up));
        for (check, expected) in expected.chain(bad.iter().map(|check| (check, false))) {
            let found = passes(check)?;
            assert!(
                found == expected,
                "etcd {state}, {check:?}: got {found}, expected {expected}"
            );
        }
        Ok(())
    };

    run_checks(true, "runs")?;
    member.server.kill()?;
    run_checks(false, "was killed")?;
    member.restart()?;
    run_checks(true, "runs again")
}
