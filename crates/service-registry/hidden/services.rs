//! Criterion "services": registrations, namespaces and tags.

use testbed::strategy::{Strategy, prop_oneof, select, subsequence, vec};

use super::instances::{Call, compare};
use super::{check, put_with, registry};
use crate::{RegistryError, ServiceRegistration};

const NAMES: [&str; 3] = ["web", "web2", "api"];
const NAMESPACES: [&str; 2] = ["a", "ab"];

#[test]
fn discovery_agrees_with_the_reference() {
    compare("services", || {
        let id = || select(vec!["1", "2", "3"]);
        let tags = || subsequence(vec!["eu", "v1"], 0..=2);
        let place = || (select(&NAMES[..]), select(&NAMESPACES[..]));
        let register =
            (id(), place(), tags()).prop_map(|(id, (name, namespace), tags)| Call::Register {
                id,
                name,
                namespace,
                tags,
                heartbeat: None,
                target: None,
            });
        let deregister = (id(), select(&NAMESPACES[..]));
        let find = (place(), tags());
        let call = prop_oneof![
            5 => register,
            2 => deregister.prop_map(|(id, namespace)| Call::Deregister { id, namespace }),
            3 => find.prop_map(|((name, namespace), tags)| Call::Find {
                name,
                namespace,
                tags,
                status: None,
            }),
        ];
        vec(call, 1..15)
    });
}

fn registration(id: &str, name: &str, namespace: &str) -> ServiceRegistration {
    ServiceRegistration {
        id: id.to_owned(),
        name: name.to_owned(),
        namespace: namespace.to_owned(),
        address: "10.0.0.1".to_owned(),
        port: 80,
        tags: Vec::new(),
        metadata: std::collections::HashMap::new(),
        health_checks: Vec::new(),
        weight: 1,
    }
}

#[tokio::test(start_paused = true)]
async fn a_service_ends_with_a_lease_that_has_other_keys_too() {
    let registry = registry();
    let lease = registry.register_service(registration("1", "web", "a"));
    let lease = lease.await.expect("a registration");
    for key in ["/config", "/version"] {
        put_with(&registry, key, lease).await;
    }
    let revoked = registry.lease_revoke(lease).await;
    let found = registry.discover("web", "a").await;
    let done =
        format!("`discover` after `lease_revoke` of the service's lease returned {revoked:?}");
    let is_gone = found.as_ref().is_ok_and(Vec::is_empty);
    check(
        is_gone,
        &done,
        &found,
        "no instance: a service is a key under its lease (1.8)",
    );
    let again = registry.deregister_service("1", "a").await;
    let is_unknown = matches!(again, Err(RegistryError::ServiceNotFound { .. }));
    let done = "`deregister_service` of a service whose lease was revoked";
    check(
        is_unknown,
        done,
        &again,
        "`ServiceNotFound`: the service has ended (1.8)",
    );
}

#[tokio::test]
async fn a_name_with_a_slash_is_refused() {
    let registry = registry();
    let fine = registry
        .register_service(registration("1", "web", "a"))
        .await;
    check(
        fine.is_ok(),
        "`register_service` of `1`, `web` in `a`",
        &fine,
        "`Ok`",
    );
    for (id, name, namespace) in [("/", "web", "a"), ("1", "web/x", "a"), ("1", "web", "a/b")] {
        let refused = registry
            .register_service(registration(id, name, namespace))
            .await;
        let done = format!("`register_service` of `{id}`, `{name}` in `{namespace}`");
        let is_refused = matches!(refused, Err(RegistryError::Internal(_)));
        check(
            is_refused,
            &done,
            &refused,
            "`Internal`: two services could share a key (1.8)",
        );
    }
}
