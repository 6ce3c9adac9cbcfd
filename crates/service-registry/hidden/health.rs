//! Criterion "health": checks that fail, hang and recover.

use std::future::{Future, pending, ready};
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use testbed::ms;
use testbed::strategy::{Strategy, any, option::of, prop_oneof, select, vec};
use tokio::net::TcpListener;
use tokio::time::{Instant, sleep, sleep_until};

use super::instances::{Call, compare};
use super::{OVER_A_THOUSAND, check, check_eq, register, registry, seconds, service};
use crate::ServiceStatus::{Critical, Passing, Unknown, Warning};
use crate::{HealthCheckDef, Prober, RegistryConfig, ServiceRegistry, ServiceStatus};

#[test]
fn health_agrees_with_the_reference() {
    compare("health", || {
        let target = || select(vec!["x", "y"]);
        let register = (
            select(vec!["1", "2", "3"]),
            // These timeouts fit the schedule of calls in `instances_side.rs`.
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
        let statuses = vec![Passing, Warning, Critical];
        let find = of(select(statuses)).prop_map(|status| Call::Find {
            name: "web",
            namespace: "a",
            tags: Vec::new(),
            status,
        });
        let call = prop_oneof![
            4 => register,
            3 => (0..4_usize).prop_map(Call::Heartbeat),
            4 => (target(), any::<bool>())
                .prop_map(|(target, is_up)| Call::Reachable(target, is_up)),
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

// The addresses that `ScriptedProber` knows.
const PASSES: &str = "answers";
const PASSES_AFTER_7_S: &str = "slow";
const FAILS: &str = "fails";
const HANGS: &str = "hangs";

/// Answers `Tcp` checks according to their address. All other checks hang.
#[derive(Default)]
struct ScriptedProber {
    requests: AtomicU64,
}

impl Prober for ScriptedProber {
    fn probe<'a>(
        &'a self,
        check: &'a HealthCheckDef,
    ) -> Pin<Box<dyn Future<Output = bool> + Send + 'a>> {
        self.requests.fetch_add(1, Ordering::Relaxed);
        let HealthCheckDef::Tcp { address, .. } = check else {
            return Box::pin(pending());
        };
        Box::pin(async move {
            match address.as_str() {
                HANGS => pending().await,
                FAILS => false,
                PASSES_AFTER_7_S => {
                    sleep(seconds(7)).await;
                    true
                }
                _ => true,
            }
        })
    }
}

/// When the statuses are read: before the timeouts of 1.5 and 2 s, after them, and after the second
/// request of those checks.
const READ_AT_MS: [u64; 3] = [1_200, 3_000, 16_000];

struct TimeoutCase {
    description: &'static str,
    checks: Vec<HealthCheckDef>,
    /// The service's status at each of the times in `READ_AT_MS`.
    expected: [ServiceStatus; 3],
}

fn timeout_cases() -> Vec<TimeoutCase> {
    let http = HealthCheckDef::Http {
        url: HANGS.to_owned(),
        method: "GET".to_owned(),
        expected_status: 200,
        timeout: ms(1_500),
    };
    let grpc = |timeout| HealthCheckDef::Grpc {
        address: HANGS.to_owned(),
        service: None,
        timeout,
    };
    let slow = HealthCheckDef::Tcp {
        address: PASSES_AFTER_7_S.to_owned(),
        timeout: seconds(8),
    };

    vec![
        TimeoutCase {
            description: "over 1,000 checks that hang for their 2 s",
            checks: vec![tcp(HANGS); OVER_A_THOUSAND],
            expected: [Unknown, Warning, Critical],
        },
        TimeoutCase {
            description: "an `Http` check that hangs for its 1.5 s",
            checks: vec![http],
            expected: [Unknown, Warning, Critical],
        },
        TimeoutCase {
            description: "a `Grpc` check that hangs, timeout 0",
            checks: vec![grpc(seconds(0))],
            expected: [Warning, Warning, Critical],
        },
        TimeoutCase {
            description: "a check that passes",
            checks: vec![tcp(PASSES)],
            expected: [Passing; 3],
        },
        TimeoutCase {
            description: "a check that passes in 7 of its 8 s",
            checks: vec![slow, tcp(PASSES)],
            expected: [Unknown, Unknown, Passing],
        },
        TimeoutCase {
            description: "a check that hangs and one that fails",
            checks: vec![grpc(seconds(8)), tcp(FAILS)],
            expected: [Warning, Warning, Critical],
        },
    ]
}

fn rule_for(expected: ServiceStatus) -> &'static str {
    match expected {
        Passing => {
            "A check is `Passing` once a request has succeeded within its timeout, even while \
             other checks hang. (1.9)"
        }
        Warning => {
            "A service is `Warning` after one failure of a check. A request that exceeds its \
             timeout has failed. (1.9)"
        }
        Critical => {
            "A service is `Critical` after two failures of a check in a row. A request that \
             exceeds its timeout has failed. (1.9)"
        }
        _ => "A check is `Unknown` until its first request has returned or timed out. (1.9)",
    }
}

#[tokio::test(start_paused = true)]
async fn a_target_that_hangs_costs_its_timeout_and_delays_no_other() {
    let prober = Arc::<ScriptedProber>::default();
    let registry = ServiceRegistry::with_prober(RegistryConfig::default(), prober);
    let cases = timeout_cases();
    for (id, case) in cases.iter().enumerate() {
        register(&registry, &id.to_string(), case.checks.clone()).await;
    }

    let start = Instant::now();
    for (step, time) in READ_AT_MS.into_iter().map(ms).enumerate() {
        sleep_until(start + time).await;
        for (id, case) in cases.iter().enumerate() {
            let actual = status(&registry, &id.to_string()).await;
            let expected = case.expected[step];
            let action = format!(
                "the status of a service with {}, after {time:?}",
                case.description
            );
            check_eq(&action, actual, Some(expected), rule_for(expected));
        }

        let found = registry.discover("web", "a").await;
        let usable = cases.iter().filter(|case| case.expected[step] != Critical);
        check_eq(
            &format!("the number of instances that `discover` finds after {time:?}"),
            found.map_or(0, |found| found.len()),
            usable.count(),
            "`discover` must return every instance that is not `Critical`. It may return \
             `Critical` instances only if all instances are `Critical`. (1.9)",
        );
    }
}

/// Passes only its second request and its 400th. The failures in between would overflow a `u8`.
#[derive(Default)]
struct FlakyProber {
    requests: AtomicU64,
}

impl Prober for FlakyProber {
    fn probe<'a>(
        &'a self,
        _: &'a HealthCheckDef,
    ) -> Pin<Box<dyn Future<Output = bool> + Send + 'a>> {
        let request = self.requests.fetch_add(1, Ordering::Relaxed) + 1;
        Box::pin(ready(matches!(request, 2 | 400)))
    }
}

#[tokio::test(start_paused = true)]
async fn a_success_forgives_earlier_failures() {
    let registry =
        ServiceRegistry::with_prober(RegistryConfig::default(), Arc::<FlakyProber>::default());
    let lease = register(&registry, "1", vec![tcp("x")]).await;

    // Read the status halfway between two requests.
    sleep(seconds(5)).await;
    for request in 1..=401 {
        let expected = match request {
            2 | 400 => Passing,
            1 | 3 | 401 => Warning,
            _ => Critical,
        };
        let action = format!(
            "the status 5 s after request {request} was due, if only requests 2 and 400 pass"
        );
        check_eq(
            &action,
            status(&registry, "1").await,
            Some(expected),
            "A check is `Passing` after a success, `Warning` after one failure, and `Critical` \
             after two or more failures in a row. (1.9)",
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
    for (ending, description) in [
        (Ending::Deregistered, "deregistered"),
        (Ending::Revoked, "revoked"),
        (Ending::Replaced, "replaced"),
        (Ending::Expired, "expired"),
    ] {
        let prober = Arc::<ScriptedProber>::default();
        let config = RegistryConfig {
            health_check_interval_secs: 1,
            ..RegistryConfig::default()
        };
        let registry = ServiceRegistry::with_prober(config, prober.clone());
        let lease = register(&registry, "1", vec![tcp(PASSES), tcp(FAILS)]).await;
        sleep(ms(2_500)).await;
        let action =
            "the number of requests of two checks in 2.5 s, with `health_check_interval_secs` 1";
        check_eq(
            action,
            prober.requests.load(Ordering::Relaxed),
            6,
            "Each check makes its first request at the registration, and another every \
             `health_check_interval_secs`. (1.9)",
        );

        match ending {
            Ending::Deregistered => drop(registry.deregister_service("1", "a").await),
            Ending::Revoked => drop(registry.lease_revoke(lease).await),
            Ending::Replaced => drop(register(&registry, "1", Vec::new()).await),
            // The lease has the minimum TTL of 5 s, and may end a second late.
            Ending::Expired => sleep(seconds(4)).await,
        }

        prober.requests.store(0, Ordering::Relaxed);
        sleep(seconds(100)).await;
        let after = prober.requests.load(Ordering::Relaxed);
        check(
            after <= 2,
            &format!(
                "the number of further requests of two checks after their service is {description}"
            ),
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
    let cases = [
        ("open", address(&open), Passing),
        ("closed", address(&closed), Warning),
    ];
    drop(closed);

    for (id, address, expected) in cases {
        let registered = registry
            .register_service(service(id, vec![tcp(&address)]))
            .await;
        check(
            registered.is_ok(),
            "`register_service`",
            &registered,
            "`Ok`",
        );

        // This test runs in real time, so poll until the first request has finished.
        let mut found = None;
        for _ in 0..200 {
            found = status(&registry, id).await;
            if found == Some(expected) {
                break;
            }
            sleep(ms(10)).await;
        }
        let action = format!("the status of a service whose port is {id}");
        check_eq(
            &action,
            found,
            Some(expected),
            "`ServiceRegistry::new` must run health checks with `NetworkProber`, so an open port \
             passes and a closed port fails. (1.9)",
        );
    }
}
