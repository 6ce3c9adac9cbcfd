//! Criterion "services": registrations, namespaces and tags.

use std::sync::Arc;

use testbed::ms;
use testbed::strategy::{Strategy, prop_oneof, select, subsequence, vec};

use super::instances::{Call, compare};
use super::{
    OVER_A_THOUSAND, check, check_eq, events, next, prepared, put_with, race, register, registry,
    seconds, service, try_call, watch_prefix,
};
use crate::{HealthCheckDef, RegistryError, ServiceRegistration, ServiceRegistry, WatchEvent};

// Some names are prefixes of others, or differ from them only in case.
const NAMES: [&str; 4] = ["web", "Web", "web2", "api"];
// Some names are prefixes of others, or differ from them only in case.
const NAMESPACES: [&str; 2] = ["a", "ab"];

#[test]
fn discovery_agrees_with_the_reference() {
    compare("services", || {
        let id = || select(vec!["1", "11", "é 1"]);
        let tags = || subsequence(vec!["v1", "eu", "EU", "eu,v1"], 0..=2);
        let place = || (select(&NAMES[..]), select(&NAMESPACES[..]));
        let register =
            (id(), place(), tags()).prop_map(|(id, (name, namespace), tags)| Call::Register {
                id,
                name,
                namespace,
                tags,
                heartbeat: Vec::new(),
                target: Vec::new(),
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
        name: name.to_owned(),
        namespace: namespace.to_owned(),
        ..service(id, Vec::new())
    }
}

#[tokio::test(start_paused = true)]
async fn a_service_ends_with_a_lease_that_has_other_keys_too() {
    let registry = registry();
    let lease = register(&registry, "1", Vec::new()).await;
    // One key sorts before the service's own, and one after it.
    for key in ["/config", "/version"] {
        put_with(&registry, key, lease).await;
    }
    check_eq(
        "the number of instances that `discover` finds after two more keys were put under the \
         service's lease",
        prepared("discover", registry.discover("web", "a").await).len(),
        1,
        "A service must be found for as long as its lease lives, even if the lease has other keys \
         too. (1.8)",
    );

    let revoked = registry.lease_revoke(lease).await;
    let found = registry.discover("web", "a").await;
    let action =
        format!("`discover` after `lease_revoke` of the service's lease returned {revoked:?}");
    let is_gone = found.as_ref().is_ok_and(Vec::is_empty);
    check(
        is_gone,
        &action,
        &found,
        "no instance. A service ends when its lease does. (1.8)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_service_whose_lease_has_ended_cannot_be_deregistered() {
    let registry = registry();
    let lease = register(&registry, "1", Vec::new()).await;
    prepared("lease_revoke", registry.lease_revoke(lease).await);

    let again = registry.deregister_service("1", "a").await;
    let is_unknown = matches!(again, Err(RegistryError::ServiceNotFound { .. }));
    let action = "`deregister_service` of a service whose lease was revoked";
    check(
        is_unknown,
        action,
        &again,
        "`ServiceNotFound`, because the service ended with its lease (1.8)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_service_is_found_for_as_long_as_it_is_registered() {
    let registry = registry();
    let expect = async |when: &str, expected: &[&str]| {
        let found = prepared("discover", registry.discover("web", "a").await);
        let mut ids: Vec<&str> = found.iter().map(|instance| instance.id.as_str()).collect();
        ids.sort_unstable();
        check_eq(
            &format!("the ids that `discover` finds for `web` in `a` {when}"),
            &ids[..],
            expected,
            "`discover` must find a service from its registration until it is deregistered or its \
             lease ends, and no longer. (1.8)",
        );
    };

    register(&registry, "crashes", Vec::new()).await;
    let leaving_lease = register(&registry, "leaves", Vec::new()).await;
    let renewed_lease = register(&registry, "stays", Vec::new()).await;
    expect("after three registrations", &["crashes", "leaves", "stays"]).await;

    // Other services come and go. Those of another namespace may have the same ids.
    for (id, name, namespace) in [
        ("stays", "web", "b"),
        ("leaves", "api", "b"),
        ("1", "api", "a"),
    ] {
        let other = registry.register_service(registration(id, name, namespace));
        let lease = prepared("register_service", other.await);
        let when =
            format!("after `{id}` was registered as `{name}` in the namespace `{namespace}`");
        let found = prepared("discover", registry.discover(name, namespace).await);
        check(
            found.iter().any(|instance| instance.id == id),
            &format!("what `discover` finds under that name {when}"),
            &found,
            "that instance, because a service is found from its registration on (1.8)",
        );
        let _ = registry.lease_revoke(lease).await;
        let when = format!("{when}, and its lease was revoked");
        expect(&when, &["crashes", "leaves", "stays"]).await;
    }

    // The lease ends by either call, so `deregister_service` need not work.
    try_call(registry.deregister_service("leaves", "a")).await;
    let _ = registry.lease_revoke(leaving_lease).await;
    expect("after one service has left", &["crashes", "stays"]).await;

    for _ in 0..200 {
        tokio::time::sleep(seconds(1)).await;
        let _ = registry.lease_keepalive(renewed_lease).await;
    }
    expect(
        "after 200 s in which only one service has renewed its lease",
        &["stays"],
    )
    .await;
}

#[tokio::test]
async fn a_name_with_a_slash_is_refused() {
    let registry = registry();
    let accepted = registry
        .register_service(registration("1", "web", "a"))
        .await;
    check(
        accepted.is_ok(),
        "`register_service` of `1`, `web` in `a`",
        &accepted,
        "`Ok`",
    );

    for (id, name, namespace) in [("/", "web", "a"), ("1", "web/x", "a"), ("1", "web", "a/b")] {
        let refused = registry
            .register_service(registration(id, name, namespace))
            .await;
        let action = format!("`register_service` of `{id}`, `{name}` in `{namespace}`");
        let is_refused = matches!(refused, Err(RegistryError::Internal(_)));
        check(
            is_refused,
            &action,
            &refused,
            "`Internal`. A `/` in an id, name or namespace must be refused, since two services \
             could otherwise share a key. (1.8)",
        );
    }

    // `/services/a/web/` is a prefix of the service's key, but `a/web` is not its namespace.
    let refused = registry.deregister_service("1", "a/web").await;
    let action = "`deregister_service` of `1` in `a/web`";
    check(
        refused.is_err(),
        action,
        &refused,
        "an error, because the service is registered in the namespace `a` (1.8)",
    );

    let found = registry.discover("web", "a").await.map(|found| found.len());
    check_eq(
        "the number of instances after several refused calls",
        found.ok(),
        Some(1),
        "A call that is refused must not change anything. (1.2)",
    );
}

#[test]
fn an_instance_is_registered_once() {
    race(OVER_A_THOUSAND as u64, async |rounds, threads| {
        let registry = registry();
        let tasks = [
            tokio::spawn(register_many(registry.clone(), rounds)),
            tokio::spawn(register_many(registry.clone(), rounds)),
        ];
        let mut leases = Vec::new();
        for task in tasks {
            leases.extend(task.await.expect("no call should panic"));
        }

        let mut alive = 0;
        for lease in leases {
            alive += u64::from(registry.lease_info(lease).await.is_ok());
        }
        let found = registry
            .discover("web", "a")
            .await
            .map_or(0, |found| found.len() as u64);
        let action = format!(
            "the numbers of instances and of live leases after two tasks {threads} registered the \
             same {rounds} ids"
        );
        check_eq(
            &action,
            [found, alive],
            [rounds; 2],
            "A registration must replace any earlier one with the same id and namespace, and end \
             the earlier lease. (1.8)",
        );
    });
}

/// Registers the ids `0..count`, and returns their leases.
async fn register_many(registry: Arc<ServiceRegistry>, count: u64) -> Vec<u64> {
    let mut leases = Vec::new();
    for id in 0..count {
        leases.push(register(&registry, &id.to_string(), Vec::new()).await);
    }
    leases
}

#[tokio::test(start_paused = true)]
async fn a_replacement_is_one_put_under_a_new_lease() {
    let registry = registry();
    let mut watch = watch_prefix(&registry, "/services/", None).await;

    // The second registration is identical to the first, and must still replace it.
    for timeout in [ms(2_500), ms(2_500), ms(0), seconds(4_000)] {
        let expected = (3 * timeout).max(seconds(5)).as_millis();
        let lease = register(&registry, "1", vec![HealthCheckDef::Ttl { timeout }]).await;
        let ttl = registry
            .lease_info(lease)
            .await
            .ok()
            .map(|info| info.granted_ttl.as_millis());
        let action = format!("`granted_ttl` in ms for a `Ttl` check of {timeout:?}");
        check_eq(
            &action,
            ttl,
            Some(expected),
            "A service's lease has a TTL of three times the longest timeout among its `Ttl` \
             checks. The TTL is never less than `min_lease_ttl_secs`, here 5 s. (1.7, 1.8)",
        );

        let response = next(&mut watch).await;
        let is_put = matches!(
            response.as_ref().map(|it| &it.events[..]),
            Some([WatchEvent::Put(kv)]) if kv.lease == Some(lease)
        );
        check(
            is_put,
            "the events of a registration",
            &events(response.as_ref()),
            "a single `Put` with the new lease. A replacement that keeps the key writes it once, \
             without deleting it. (1.8)",
        );
    }
}
