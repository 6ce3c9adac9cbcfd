//! Criterion "health": checks that fail, hang and recover.

use std::future::{Future, pending, ready};
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use testbed::strategy::{Strategy, any, option::of, prop_oneof, select, vec};
use tokio::net::TcpListener;
use tokio::time::sleep;

use super::instances::{Call, compare};
use super::{check, check_eq, register, registry, seconds, service};
use crate::{HealthCheckDef, Prober, RegistryConfig, ServiceRegistry, ServiceStatus};

#[test]
fn health_agrees_with_the_reference() {
    compare("health", || {
        let target = || select(vec!["x", "y"]);
        let register = (
            select(vec!["1", "2", "3"]),
            vec(select(vec![14, 17]), 0..3),
            vec(target(), 0..3),
        );
        let register = register.prop_map(|(id, heartbeat, target)| Call::Register {
            id,
            name: "web",
            namespace: "a",
            tags: Vec::new(),
            heartbeat,
            target,
        });
        let statuses = vec![
            ServiceStatus::Passing,
            ServiceStatus::Warning,
            ServiceStatus::Critical,
        ];
        let find = of(select(statuses)).prop_map(|status| Call::Find {
            name: "web",
            namespace: "a",
            tags: Vec::new(),
            status,
        });
        let call = prop_oneof![
            4 => register,
            3 => (0..4_usize).prop_map(Call::Heartbeat),
            4 => (target(), any::<bool>()).prop_map(|(target, is_up)| Call::Reachable(target, is_up)),
            5 => (1..4_u64).prop_map(|tens| Call::PassSeconds(10 * tens)),
            2 => find,
        ];
        vec(call, 1..20)
    });
}

fn tcp(address: &str) -> HealthCheckDef {
    HealthCheckDef::Tcp {
        address: address.to_owned(),
        timeout: seconds(2),
    }
}

async fn status(registry: &ServiceRegistry, id: &str) -> Option<ServiceStatus> {
    let found = registry.discover_with_filters("web", "a", &[], None).await;
    let found = found.ok()?.into_iter().find(|instance| instance.id == id);
    found.map(|instance| instance.status)
}

/// Answers only `Tcp` checks, as their address says, and counts its requests.
#[derive(Default)]
struct Hanging(AtomicU64);

impl Prober for Hanging {
    fn probe<'a>(
        &'a self,
        check: &'a HealthCheckDef,
    ) -> Pin<Box<dyn Future<Output = bool> + Send + 'a>> {
        self.0.fetch_add(1, Ordering::Relaxed);
        match check {
            HealthCheckDef::Tcp { address, .. } if address != "hangs" => Box::pin(async move {
                if address == "slow" {
                    sleep(seconds(7)).await;
                }
                address != "fails"
            }),
            _ => Box::pin(pending()),
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_target_that_hangs_costs_its_timeout_and_delays_no_other() {
    use ServiceStatus::{Critical, Passing, Unknown, Warning};
    let registry =
        ServiceRegistry::with_prober(RegistryConfig::default(), Arc::<Hanging>::default());
    let http = HealthCheckDef::Http {
        url: "hangs".to_owned(),
        method: "GET".to_owned(),
        expected_status: 200,
        timeout: testbed::ms(1_500),
    };
    let grpc = |timeout| HealthCheckDef::Grpc {
        address: "hangs".to_owned(),
        service: None,
        timeout,
    };
    let slow = HealthCheckDef::Tcp {
        address: "slow".to_owned(),
        timeout: seconds(8),
    };
    let cases = [
        (
            "1,100 checks that hang for their 2 s",
            vec![tcp("hangs"); 1_100],
            [Unknown, Warning, Critical],
        ),
        (
            "an `Http` check that hangs for its 1.5 s",
            vec![http],
            [Unknown, Warning, Critical],
        ),
        (
            "a `Grpc` check that hangs, timeout 0",
            vec![grpc(seconds(0))],
            [Warning, Warning, Critical],
        ),
        ("a check that passes", vec![tcp("answers")], [Passing; 3]),
        (
            "a check that passes in 7 of its 8 s",
            vec![slow, tcp("answers")],
            [Unknown, Unknown, Passing],
        ),
        (
            "a check that hangs and one that fails",
            vec![grpc(seconds(8)), tcp("fails")],
            [Warning, Warning, Critical],
        ),
    ];
    for (id, (_, checks, _)) in cases.iter().enumerate() {
        register(&registry, &id.to_string(), checks.clone()).await;
    }
    let start = tokio::time::Instant::now();
    for (step, time) in [1_200, 3_000, 16_000]
        .map(testbed::ms)
        .into_iter()
        .enumerate()
    {
        tokio::time::sleep_until(start + time).await;
        for (id, (what, _, expected)) in cases.iter().enumerate() {
            let done = format!("the status of a service with {what}, after {time:?}");
            let rule = match expected[step] {
                Passing => {
                    "A check is `Passing` once a request has succeeded within its timeout, even while other checks hang. (1.9)"
                }
                Warning => {
                    "A service is `Warning` after one failure of a check. A request that exceeds its timeout has failed. (1.9)"
                }
                Critical => {
                    "A service is `Critical` after two failures of a check in a row. A request that exceeds its timeout has failed. (1.9)"
                }
                _ => {
                    "A check is `Unknown` until its first request has returned or timed out. (1.9)"
                }
            };
            check_eq(
                &done,
                status(&registry, &id.to_string()).await,
                Some(expected[step]),
                rule,
            );
        }
        let found = registry
            .discover("web", "a")
            .await
            .map_or(0, |found| found.len());
        check_eq(
            &format!("the number of instances that `discover` finds after {time:?}"),
            found,
            [6, 6, 2][step],
            "`discover` must return every instance that is not `Critical`. It may return `Critical` instances \
             only if all instances are `Critical`. (1.9)",
        );
    }
}

/// Passes only its second request and its 400th.
#[derive(Default)]
struct Unsteady(AtomicU64);

impl Prober for Unsteady {
    fn probe<'a>(
        &'a self,
        _: &'a HealthCheckDef,
    ) -> Pin<Box<dyn Future<Output = bool> + Send + 'a>> {
        Box::pin(ready(
            [1, 399].contains(&self.0.fetch_add(1, Ordering::Relaxed)),
        ))
    }
}

#[tokio::test(start_paused = true)]
async fn a_success_forgives_earlier_failures() {
    let registry =
        ServiceRegistry::with_prober(RegistryConfig::default(), Arc::<Unsteady>::default());
    let lease = register(&registry, "1", vec![tcp("x")]).await;
    sleep(seconds(5)).await;
    for request in 1..=401 {
        let expected = match request {
            2 | 400 => ServiceStatus::Passing,
            1 | 3 | 401 => ServiceStatus::Warning,
            _ => ServiceStatus::Critical,
        };
        let done = format!(
            "the status 5 s after request {request} was due, if only requests 2 and 400 pass"
        );
        check_eq(
            &done,
            status(&registry, "1").await,
            Some(expected),
            "A check is `Passing` after a success, `Warning` after one failure, and `Critical` after two or more \
             failures in a row. (1.9)",
        );
        let _ = registry.lease_keepalive(lease).await;
        sleep(seconds(10)).await;
    }
}

/// The ways in which a registration can end.
#[derive(Clone, Copy)]
enum Ending {
    Deregistered,
    Revoked,
    Replaced,
    Expired,
}

#[tokio::test(start_paused = true)]
async fn checks_end_with_their_service() {
    for (ending, end) in [
        (Ending::Deregistered, "deregistered"),
        (Ending::Revoked, "revoked"),
        (Ending::Replaced, "replaced"),
        (Ending::Expired, "expired"),
    ] {
        let prober = Arc::<Hanging>::default();
        let config = RegistryConfig {
            health_check_interval_secs: 1,
            ..RegistryConfig::default()
        };
        let registry = ServiceRegistry::with_prober(config, prober.clone());
        let lease = register(&registry, "1", vec![tcp("answers"), tcp("fails")]).await;
        sleep(testbed::ms(2_500)).await;
        let done =
            "the number of requests of two checks in 2.5 s, with `health_check_interval_secs` 1";
        check_eq(
            done,
            prober.0.load(Ordering::Relaxed),
            6,
            "Each check makes its first request at the registration, and another every `health_check_interval_secs`. (1.9)",
        );
        match ending {
            Ending::Deregistered => drop(registry.deregister_service("1", "a").await),
            Ending::Revoked => drop(registry.lease_revoke(lease).await),
            Ending::Replaced => drop(register(&registry, "1", Vec::new()).await),
            Ending::Expired => sleep(seconds(4)).await,
        }
        prober.0.store(0, Ordering::Relaxed);
        sleep(seconds(100)).await;
        let after = prober.0.load(Ordering::Relaxed);
        check(
            after <= 2,
            &format!("the number of further requests of two checks after their service is {end}"),
            &after,
            "0, or at most one more for each check. Checks must end with their service. (1.9)",
        );
    }
}

#[tokio::test]
async fn new_registries_check_over_the_network() {
    let registry = registry();
    let open = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let closed = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let address = |listener: &TcpListener| listener.local_addr().expect("it is bound").to_string();
    let checks = [("open", address(&open)), ("closed", address(&closed))];
    drop(closed);
    let expected = [ServiceStatus::Passing, ServiceStatus::Warning];
    for ((id, address), expected) in checks.into_iter().zip(expected) {
        let registered = registry
            .register_service(service(id, vec![tcp(&address)]))
            .await;
        check(
            registered.is_ok(),
            "`register_service`",
            &registered,
            "`Ok`",
        );
        let mut found = None;
        for _ in 0..200 {
            found = status(&registry, id).await;
            if found == Some(expected) {
                break;
            }
            sleep(std::time::Duration::from_millis(10)).await;
        }
        let done = format!("the status of a service whose port is {id}");
        check_eq(
            &done,
            found,
            Some(expected),
            "`ServiceRegistry::new` must run health checks with `NetworkProber`, so an open port passes and a \
             closed port fails. (1.9)",
        );
    }
}
