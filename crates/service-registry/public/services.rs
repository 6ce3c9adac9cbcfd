//! Services and their health.

use std::collections::HashMap;

use tokio::time::{Duration, sleep};

use crate::{HealthCheckDef, RegistryConfig, ServiceRegistration, ServiceRegistry, ServiceStatus};

fn registry() -> ServiceRegistry {
    ServiceRegistry::new(RegistryConfig::default())
}

fn service(id: &str, tag: &str, health_checks: Vec<HealthCheckDef>) -> ServiceRegistration {
    ServiceRegistration {
        id: id.to_owned(),
        name: "api".to_owned(),
        namespace: "default".to_owned(),
        address: "10.0.0.1".to_owned(),
        port: 8080,
        tags: vec![tag.to_owned()],
        metadata: HashMap::new(),
        health_checks,
        weight: 100,
    }
}

/// Section 1.8.
#[test_kit::test]
async fn test_service_registration() {
    let registry = registry();
    let heartbeat = HealthCheckDef::Ttl {
        timeout: Duration::from_secs(30),
    };
    let mut registration = service("api-1", "v1", vec![heartbeat]);
    registration.tags.push("primary".to_owned());
    let lease = registry
        .register_service(registration)
        .await
        .expect("a valid registration should succeed");
    assert!(
        lease > 0,
        "a registration should return a lease id above 0, since 0 stands for no lease; got \
         {lease:?}"
    );

    let found = registry
        .discover("api", "default")
        .await
        .expect("`discover` should succeed");
    assert_eq!(
        found.len(),
        1,
        "`discover` should find the one instance that was registered; got {found:?}"
    );
    assert_eq!(
        found[0].id, "api-1",
        "the instance should have the id of its registration"
    );
}

/// Section 1.8.
#[test_kit::test]
async fn test_service_discovery_with_tags() {
    let registry = registry();
    for (number, tag) in ["v1", "v2", "v1"].into_iter().enumerate() {
        let mut registration = service(&format!("api-{number}"), tag, Vec::new());
        registration.address = format!("10.0.0.{number}");
        registry
            .register_service(registration)
            .await
            .expect("a valid registration should succeed");
    }
    let tags = ["v1".to_owned()];
    let found = registry
        .discover_with_filters("api", "default", &tags, None)
        .await;
    assert_eq!(
        found.expect("`discover_with_filters` should succeed").len(),
        2,
        "the filter should keep the two instances with the tag v1"
    );
}

/// Section 1.9.
/// Tokio's clock is paused, and jumps ahead whenever all tasks are waiting.
#[test_kit::test(start_paused = true)]
async fn a_service_without_heartbeats_gets_a_warning_and_goes() {
    let registry = registry();
    let timeout = Duration::from_secs(30);
    let heartbeat = HealthCheckDef::Ttl { timeout };
    let registration = service("api-1", "v1", vec![heartbeat]);
    registry
        .register_service(registration)
        .await
        .expect("a valid registration should succeed");

    sleep(Duration::from_secs(40)).await;
    let found = registry
        .discover("api", "default")
        .await
        .expect("`discover` should succeed");
    assert_eq!(
        found[0].status,
        ServiceStatus::Warning,
        "after 40 s without a heartbeat, the check of 30 s has failed once, which should be a \
         warning"
    );

    sleep(Duration::from_secs(60)).await;
    let found = registry
        .discover("api", "default")
        .await
        .expect("`discover` should return an empty list, not an error, once the service is gone");
    assert!(
        found.is_empty(),
        "the service should be gone after 100 s: its lease has three times the timeout of 30 s; \
         got {found:?}"
    );
}
