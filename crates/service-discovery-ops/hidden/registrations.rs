//! Registrations and their leases (1.6).

use std::sync::mpsc::{Receiver, channel};
use std::sync::{Arc, Mutex};

use futures_util::future::BoxFuture;
use testbed::{LONG, ms};
use tokio::time::{Duration, Instant, sleep, timeout};

use super::etcd_server::Etcd;
use super::fixture::{A, B, cluster};
use super::http::secs;
use super::network::{Mode, Network};
use super::report::{ExpectOk, until, within};
use super::{check, check_eq};
use crate::{EtcdError, EtcdServiceRegistry, HttpRequest, HttpResponse, Transport};

const ONE: &str = "10.0.0.1:80";
const TWO: &str = "10.0.0.2:80";
const KEY_ONE: &str = "/services/web/10.0.0.1:80";
const KEY_TWO: &str = "/services/web/10.0.0.2:80";

async fn register_both(registry: &EtcdServiceRegistry, etcd: &Etcd) {
    for address in [ONE, TWO] {
        registry
            .register("web", address)
            .await
            .expect_ok("`register`");
    }
    check_eq(
        &testbed::in_setup("the number of keys after two calls of `register`"),
        etcd.pairs("").len(),
        2,
        "`register` must put one key for each instance. (1.6)",
    );
}

/// Creates a registry with the default TTL of 30 s, and registers `ONE` and `TWO` for `web`.
async fn two_instances() -> (Arc<Etcd>, Arc<Network>, EtcdServiceRegistry) {
    let (etcd, network, client) = cluster(&[A]);
    let registry = EtcdServiceRegistry::new(client, "/services");
    register_both(&registry, &etcd).await;
    (etcd, network, registry)
}

fn both_keys() -> Vec<String> {
    vec![KEY_ONE.into(), KEY_TWO.into()]
}

/// Checks that etcd holds `keys` keys, and has never deleted one.
#[track_caller]
fn check_kept(etcd: &Etcd, situation: &str, keys: usize, rule: &str) {
    check_kept_since(etcd, 0, situation, keys, rule);
}

/// Checks that etcd holds `keys` keys, and has deleted none after its first `deletions`. Counting
/// deletions also catches a key that vanished only briefly.
#[track_caller]
fn check_kept_since(etcd: &Etcd, deletions: usize, situation: &str, keys: usize, rule: &str) {
    let action = format!("how often a registered key has vanished from etcd {situation}");
    check_eq(&action, etcd.deletions().saturating_sub(deletions), 0, rule);

    let action = format!("the number of keys in etcd {situation}");
    check_eq(&action, etcd.keys("").len(), keys, rule);
}

fn end_all_leases(etcd: &Etcd) {
    etcd.end_leases(Instant::now() + secs(3600));
}

#[tokio::test(start_paused = true)]
async fn registrations_outlive_many_ttls() {
    // The shortest TTL, many instances, and a long run.
    for (ttl, instances, seconds) in [(2, 2, 20), (30, 140, 35), (600, 2, LONG.as_secs())] {
        let (etcd, _, client) = cluster(&[A]);
        let registry = EtcdServiceRegistry::new(client, "/services").with_lease_ttl(ttl);
        for number in 0..instances {
            let service = ["web", "api"][number % 2];
            let port = number / 2;
            registry
                .register(service, &format!("10.0.0.1:{port}"))
                .await
                .expect_ok("`register`");
        }

        sleep(secs(seconds)).await;

        let situation = format!(
            "{seconds} s after each address was registered in two services, with a TTL of {ttl} s"
        );
        let rule = "The registry must keep renewing the lease of every registered instance, so \
            that its key never vanishes. (1.6)";
        check_kept(&etcd, &situation, instances, rule);
    }
}

#[tokio::test(start_paused = true)]
async fn a_registration_comes_back_after_each_long_outage() {
    let (etcd, network, _registry) = two_instances().await;
    network.fail_slowly();
    for (mode, length) in [
        (Mode::Down, 600),
        (Mode::Silent, LONG.as_secs()),
        (Mode::Status(403), 200),
    ] {
        network.set(A, mode);
        sleep(secs(length)).await;
        network.set(A, Mode::Up);
        let expected =
            format!("both keys to exist again after {length} s in which etcd {mode} (1.6)");
        until(120, &expected, || etcd.keys("") == both_keys()).await;

        sleep(secs(70)).await;
        check_eq(
            "the keys 70 s after they came back from an outage",
            etcd.keys(""),
            both_keys(),
            "After an outage, the registry must keep renewing the new leases that it has granted. \
             (1.6)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn registrations_end_within_their_ttl_when_the_registry_is_dropped() {
    a_dropped_registry_stops_renewing().await;
    a_registry_dropped_during_an_outage_does_not_register_again().await;
}

async fn a_dropped_registry_stops_renewing() {
    let (etcd, _, client) = cluster(&[A]);
    let registry = EtcdServiceRegistry::new(client.clone(), "/services").with_lease_ttl(6);
    register_both(&registry, &etcd).await;
    drop(registry);
    sleep(secs(7)).await;
    check_eq(
        "the keys 7 s after the registry was dropped",
        etcd.pairs(""),
        vec![],
        "A dropped registry must stop renewing, so that its keys expire within their TTL, here 6 \
         s. (1.6)",
    );
}

async fn a_registry_dropped_during_an_outage_does_not_register_again() {
    let (etcd, network, registry) = two_instances().await;
    network.fail_slowly();
    network.set(A, Mode::Down);
    sleep(secs(40)).await;
    let _ = registry.deregister("web", ONE).await;
    drop(registry);
    network.set(A, Mode::Up);
    sleep(secs(5)).await;
    check_eq(
        "the keys after an outage during which the registry was dropped",
        etcd.pairs(""),
        vec![],
        "An instance must not be registered again after it was deregistered or its registry was \
         dropped, even if that happened during an outage. (1.6)",
    );
}

/// Something that registers an instance, or ends its registration or lease.
#[derive(Clone, Copy)]
enum Change {
    Register,
    Deregister,
    RegisterTwice,
    EndLease,
    DropAndRegister,
}

impl Change {
    fn describe(self) -> &'static str {
        match self {
            Self::Register => "`register`",
            Self::Deregister => "`deregister`",
            Self::RegisterTwice => "two calls of `register` at once",
            Self::EndLease => "the end of the lease",
            Self::DropAndRegister => "a dropped `register` and another",
        }
    }

    /// Makes the change, and returns whether `ONE` should be registered afterwards.
    async fn apply(self, registry: &EtcdServiceRegistry, etcd: &Etcd) -> bool {
        let register = || registry.register("web", ONE);
        match self {
            Self::Register => register().await.is_ok(),
            Self::Deregister => {
                let _ = registry.deregister("web", ONE).await;
                false
            }
            Self::RegisterTwice => {
                let (first, second) = tokio::join!(register(), register());
                first.is_ok() || second.is_ok()
            }
            Self::EndLease => {
                let was_registered = etcd.has(KEY_ONE);
                end_all_leases(etcd);
                was_registered
            }
            Self::DropAndRegister => {
                let first = timeout(secs(1), register()).await;
                let second = register().await;
                first == Ok(Ok(())) || second.is_ok()
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_key_exists_while_it_is_wanted_whichever_request_fails() {
    for path in [
        "/v3/lease/grant",
        "/v3/kv/put",
        "/v3/lease/keepalive",
        "/v3/kv/range",
        "/v3/lease/revoke",
    ] {
        for mode in [Mode::Down, Mode::Status(404), Mode::Late(7)] {
            each_change_survives_one_fault(path, mode).await;
        }
    }
}

async fn each_change_survives_one_fault(path: &'static str, mode: Mode) {
    let (etcd, network, client) = cluster(&[A]);
    let registry = EtcdServiceRegistry::new(client, "/services");
    // This bystander's key begins with `KEY_ONE`, which catches reads and deletions by prefix.
    registry
        .register("web", "10.0.0.1:8080")
        .await
        .expect_ok("`register`");

    for change in [
        Change::Register,
        Change::Deregister,
        Change::RegisterTwice,
        Change::EndLease,
        Change::Deregister,
        Change::DropAndRegister,
        Change::Deregister,
    ] {
        let step = change.describe();
        network.set_once(path, mode);
        let is_wanted = within(60, step, change.apply(&registry, &etcd)).await;
        // Wait for a late request (7 s), and then for its lease to expire (30 s).
        sleep(secs(39)).await;

        let rule = if is_wanted {
            "After a successful `register`, the key must exist until `deregister`, even if a \
             request to etcd fails. (1.6)"
        } else {
            "After `deregister` or a failed `register`, that instance's key must be gone within \
             its TTL. Other instances must stay. (1.6)"
        };
        let action = format!(
            "whether the keys of this instance and of another exist 39 s after {step}, when etcd \
             once {mode} at {path}"
        );
        let exist = [etcd.has(KEY_ONE), etcd.has("/services/web/10.0.0.1:8080")];
        check_eq(&action, exist, [is_wanted, true], rule);
    }
}

/// A call that times out at second 5, because its request for `path` arrives at second 16.
struct LateRequest {
    call: Change,
    path: &'static str,
    /// Whether etcd is down when the call times out, so that it cannot clean up at once.
    has_outage: bool,
}

/// What the instance does after the late request has arrived.
#[derive(Clone, Copy)]
enum Afterwards {
    Stays,
    Deregisters,
}

#[tokio::test(start_paused = true)]
async fn a_late_request_of_a_failed_call_spares_the_next_registration() {
    register_after_each_late_request(Afterwards::Stays).await;
}

async fn register_after_each_late_request(afterwards: Afterwards) {
    for (call, path) in [
        (Change::Register, "/v3/kv/put"),
        (Change::Deregister, "/v3/lease/revoke"),
    ] {
        for has_outage in [false, true] {
            let late = LateRequest {
                call,
                path,
                has_outage,
            };
            a_new_registration_outlasts(&late, afterwards).await;
        }
    }
}

async fn a_new_registration_outlasts(late: &LateRequest, afterwards: Afterwards) {
    let (etcd, network, client) = cluster(&[A]);
    let registry = EtcdServiceRegistry::new(client, "/services");
    if matches!(late.call, Change::Deregister) {
        registry.register("web", ONE).await.expect_ok("`register`");
    }

    // The first call times out, and the instance registers while that request is still in flight.
    let call = late.call.describe();
    network.set_once(late.path, Mode::Late(16));
    let outage = async {
        sleep(secs(4)).await;
        if late.has_outage {
            network.set(A, Mode::Down);
        }
        sleep(secs(3)).await;
        network.set(A, Mode::Up);
    };
    tokio::join!(within(60, call, late.call.apply(&registry, &etcd)), outage);
    let again = within(60, "`register`", registry.register("web", ONE)).await;
    again.expect_ok("a `register` after a call that has timed out");
    let deletions = etcd.deletions();

    let during = if late.has_outage {
        " in an outage of 3 s"
    } else {
        ""
    };

    let situation = format!(
        "when a {call} timed out at second 5{during}, a `register` then succeeded, and the first \
         call's {} arrived at second 16",
        late.path
    );
    let rule = "An instance must stay registered from a successful `register` until `deregister`, \
        and no longer. This holds even if a request from an earlier, failed call reaches etcd \
        late. (1.6)";
    match afterwards {
        Afterwards::Stays => {
            // Wait until the failed call's lease has expired.
            sleep(secs(45)).await;
            check_kept_since(&etcd, deletions, &situation, 1, rule);
        }
        Afterwards::Deregisters => {
            // Wait only for the late request, so that its lease may still be alive.
            sleep(secs(12)).await;
            check_kept_since(&etcd, deletions, &situation, 1, rule);

            registry
                .deregister("web", ONE)
                .await
                .expect_ok("`deregister`");
            let action =
                format!("whether the key exists after a successful `deregister`, {situation}");
            check_eq(&action, etcd.has(KEY_ONE), false, rule);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn deregistration_is_immediate_and_spares_the_other_instance() {
    let (etcd, _, registry) = two_instances().await;
    check_eq(
        "`deregister`",
        registry.deregister("web", TWO).await,
        Ok(()),
        "`deregister` must return `Ok` for an instance that this registry has registered. (1.6)",
    );
    check_eq(
        &format!("the keys after `deregister` of {TWO}"),
        etcd.keys(""),
        vec![KEY_ONE.into()],
        "`deregister` must remove the instance's key at once, and leave the other instances \
         registered. (1.6)",
    );

    let again = registry.deregister("web", TWO).await;
    check_eq(
        "a second `deregister`",
        again,
        Err(EtcdError::KeyNotFound),
        "`deregister` must fail with `KeyNotFound` if this registry has no such instance. (1.6)",
    );

    registry
        .register("web", TWO)
        .await
        .expect_ok("a second `register` after `deregister`");
    registry
        .register("api", TWO)
        .await
        .expect_ok("`register` of the address in another service");
    registry
        .deregister("api", TWO)
        .await
        .expect_ok("`deregister`");
    sleep(secs(100)).await;

    let situation = "100 s after a new `register`, and after the address has left another service";
    let rule = "When an instance is registered again, the registry must keep renewing its lease. \
        Deregistering the same address from another service must not affect this instance. (1.6)";
    let deregistrations = 2;
    check_kept_since(&etcd, deregistrations, situation, 2, rule);

    register_after_each_late_request(Afterwards::Deregisters).await;
    deregister_after_a_new_lease(secs(3)).await;
}

#[tokio::test(start_paused = true)]
async fn short_outages_cost_no_registration() {
    an_outage_at_any_point_of_the_lease_loses_no_key().await;
    failed_keep_alives_are_retried().await;
}

async fn an_outage_at_any_point_of_the_lease_loses_no_key() {
    // A silent outage is shorter, because the last lost request takes another 5 s to time out.
    for (mode, length) in [
        (Mode::Down, 17),
        (Mode::Status(403), 17),
        (Mode::Silent, 12),
    ] {
        for start in [1, 9, 14, 19] {
            let (etcd, network, _registry) = two_instances().await;
            network.fail_slowly();

            sleep(secs(start)).await;
            network.set(A, mode);
            sleep(secs(length)).await;
            network.set(A, Mode::Up);
            sleep(secs(20)).await;

            let situation =
                format!("when etcd {mode} from second {start} for {length} s, with a TTL of 30 s");
            let rule = "The registry must renew each lease after a third of the TTL. If a renewal \
                fails, the registry must retry it within 1 s, so that a short outage loses no key. \
                (1.6)";
            check_kept(&etcd, &situation, 2, rule);
        }
    }
}

async fn failed_keep_alives_are_retried() {
    let (etcd, network, _registry) = two_instances().await;
    network.fail_slowly();
    network.set_path("/v3/lease/keepalive", Mode::Status(503));
    sleep(secs(25)).await;
    network.set_path("/v3/lease/keepalive", Mode::Up);
    sleep(secs(20)).await;

    let situation = "when only the keep-alives failed, for the first 25 s of a TTL of 30 s";
    let rule = "The registry must retry a failed renewal within 1 s. (1.6)";
    check_kept(&etcd, situation, 2, rule);
}

#[tokio::test(start_paused = true)]
async fn renewals_move_to_another_endpoint() {
    let (etcd, network, client) = cluster(&[A, B]);
    let registry = EtcdServiceRegistry::new(client, "/services");
    registry.register("web", ONE).await.expect_ok("`register`");
    network.set(A, Mode::Silent);
    sleep(secs(100)).await;

    let situation = "100 s after the first endpoint began to hang";
    let rule = "When one endpoint hangs, the registry must renew its leases through the next one. \
        (1.6)";
    check_kept(&etcd, situation, 1, rule);
}

#[tokio::test(start_paused = true)]
async fn a_key_that_is_missing_under_a_live_lease_is_written_again() {
    let (etcd, network, registry) = two_instances().await;
    network.set_once("/v3/kv/put", Mode::Down);
    end_all_leases(&etcd);
    let expected = "both keys to exist again, although the first put failed (1.6)";
    until(120, expected, || etcd.keys("") == both_keys()).await;

    // Restoring a deleted key is not essential, but such a key must still expire.
    etcd.delete(KEY_TWO);
    sleep(secs(30)).await;
    drop(registry);
    sleep(secs(31)).await;
    check_eq(
        "the keys 31 s after the registry was dropped",
        etcd.pairs(""),
        vec![],
        "When a renewal puts a missing key again, it must attach the lease, so that the key still \
         expires. (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_key_that_an_operator_has_deleted_is_written_again() {
    let (etcd, _, _registry) = two_instances().await;
    // The registry must not mistake a longer key with the same prefix for its own.
    for _ in 0..3 {
        etcd.delete(KEY_TWO);
        etcd.put("/services/web/10.0.0.2:8080", "");
        let expected = "a key that another client has deleted to exist again (1.6)";
        until(30, expected, || {
            etcd.pairs("").contains(&(KEY_TWO.into(), TWO.into()))
        })
        .await;
    }
}

#[tokio::test(start_paused = true)]
async fn deregistration_revokes_the_current_lease_even_if_its_put_is_late() {
    // The essential rule allows one TTL from the late put.
    deregister_after_a_new_lease(secs(34)).await;
}

/// Checks that the key is gone once `grace` has passed since `deregister`.
async fn deregister_after_a_new_lease(grace: Duration) {
    for late in [false, true] {
        let (etcd, network, client) = cluster(&[A]);
        let registry = EtcdServiceRegistry::new(client, "/services");
        registry.register("web", ONE).await.expect_ok("`register`");

        let puts = network.requests("/v3/kv/put");
        end_all_leases(&etcd);
        network.set_once("/v3/kv/put", Mode::Late(if late { 3 } else { 0 }));
        let expected = "a put after the lease has ended (1.6)";
        until(120, expected, || network.requests("/v3/kv/put") > puts).await;

        sleep(secs(1)).await;
        let _ = within(20, "`deregister`", registry.deregister("web", ONE)).await;
        sleep(grace).await;
        let action = format!(
            "whether the key exists {grace:?} after `deregister` (its put was in flight: {late})"
        );
        check_eq(
            &action,
            etcd.has(KEY_ONE),
            false,
            "`deregister` must revoke the lease of the latest put, even if that put is still in \
             flight. (1.6)",
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_failed_call_leaves_no_registration_behind() {
    let (etcd, network, registry) = two_instances().await;
    network.set(A, Mode::Down);
    let result = registry.deregister("web", ONE).await;
    check_eq(
        "`deregister` when etcd is down",
        result,
        Err(EtcdError::ConnectionFailed),
        "If `deregister` cannot revoke the lease, it must return the error, because the key may \
         still exist. (1.6)",
    );

    network.set(A, Mode::Up);
    network.set_once("/v3/kv/put", Mode::Late(6));
    let result = registry.register("api", ONE).await;
    check_eq(
        "`register` whose put takes 6 s",
        result,
        Err(EtcdError::Timeout),
        "A call must fail with `Timeout` if the answer takes longer than the timeout, here 5 s. \
         (1.5)",
    );

    sleep(secs(40)).await;
    check_eq(
        "the pairs 40 s after a failed `deregister` of web at 10.0.0.1:80, and a failed `register` \
         of api",
        etcd.pairs(""),
        vec![(KEY_TWO.into(), TWO.into())],
        "After `register` or `deregister` has failed, the registry must not renew that instance's \
         lease. (1.6)",
    );

    registry.register("api", ONE).await.expect_ok("`register`");
    check_eq(
        "the number of keys after the failed `register` was repeated",
        etcd.pairs("").len(),
        2,
        "A failed `register` does not count as a registration, so calling it again must register \
         the instance. (1.6)",
    );

    end_all_leases(&etcd);
    check_eq(
        "`deregister` after the lease has expired",
        registry.deregister("web", TWO).await,
        Ok(()),
        "`deregister` must return `Ok` if the instance's lease has already ended. (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn an_instance_that_is_registered_twice_is_deregistered_once() {
    let (etcd, _, registry) = two_instances().await;
    let twice = tokio::join!(registry.register("api", ONE), registry.register("api", ONE));
    check_eq(
        "two calls of `register` at the same time",
        twice,
        (Ok(()), Ok(())),
        "Registering an instance twice must succeed and change nothing, even if both calls run at \
         the same time. (1.6)",
    );

    let writes = etcd.writes();
    check_eq(
        "a second `register`",
        registry.register("web", ONE).await,
        Ok(()),
        "Registering an instance that is already registered must succeed and change nothing. (1.6)",
    );
    check_eq(
        "the number of puts for three instances, before and after one of them is registered again",
        [writes, etcd.writes()],
        [3; 2],
        "Registering an instance that is already registered must not put its key again. (1.6)",
    );

    sleep(secs(70)).await;

    let situation = "70 s after two of three instances were registered twice";
    let rule = "The registry must keep renewing an instance that was registered twice. (1.6)";
    check_kept(&etcd, situation, 3, rule);

    one_deregistration_is_enough(&registry, &etcd).await;
}

/// Expects `ONE` to have been registered twice in each of `api` and `web`.
async fn one_deregistration_is_enough(registry: &EtcdServiceRegistry, etcd: &Etcd) {
    for service in ["api", "web"] {
        registry
            .deregister(service, ONE)
            .await
            .expect_ok("`deregister`");
    }
    let check_removed = || {
        check_eq(
            "the keys after `deregister`",
            etcd.pairs(""),
            vec![(KEY_TWO.into(), TWO.into())],
            "A single `deregister` must remove an instance for good, even if it was registered \
             twice. (1.6)",
        );
    };
    check_removed();

    // A leftover renewal task would bring the keys back.
    sleep(secs(70)).await;
    check_removed();
}

#[tokio::test(start_paused = true)]
async fn deregistration_spares_the_key_of_a_successor() {
    let (etcd, _, client) = cluster(&[A]);
    let old = EtcdServiceRegistry::new(client.clone(), "/services");
    let new = EtcdServiceRegistry::new(client, "/services");
    old.register("web", ONE).await.expect_ok("`register`");
    new.register("web", ONE)
        .await
        .expect_ok("`register` in a second registry");

    old.deregister("web", ONE).await.expect_ok("`deregister`");
    let action = "whether the key exists after the old registry has deregistered";
    check_eq(
        action,
        etcd.has(KEY_ONE),
        true,
        "`deregister` must revoke its own lease and not delete the key, which may now belong to a \
         successor at the same address. (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn discover_finds_one_service_whichever_registry_has_registered_it() {
    let (etcd, _, client) = cluster(&[A]);
    let registry = EtcdServiceRegistry::new(client, "/prod");
    for (service, address) in [("web", TWO), ("web2", "10.0.0.3:80"), ("we", "10.0.0.4:80")] {
        registry
            .register(service, address)
            .await
            .expect_ok("`register`");
    }
    let pairs = etcd.pairs("/prod/web/");
    check(
        pairs == [(format!("/prod/web/{TWO}"), TWO.into())],
        "the pairs of `web`",
        &pairs,
        "the key `{prefix}/{service}/{address}`, with the address as its value (1.6)",
    );

    etcd.put("/prod/web/1", ONE);
    etcd.put("/test/web/1", "10.0.0.5:80");
    let mut found = registry.discover("web").await;
    if let Ok(addresses) = &mut found {
        addresses.sort();
    }
    check_eq(
        "`discover(\"web\")`, sorted",
        found,
        Ok(vec![ONE.into(), TWO.into()]),
        "`discover` must return the values of all keys below the service's prefix, here \
         `/prod/web/`, whichever client wrote them. (1.6)",
    );

    etcd.delete("/prod/web/");
    check_eq(
        "`discover(\"web\")` without keys",
        registry.discover("web").await,
        Ok(vec![]),
        "`discover` must read from etcd on every call, and not rely on what this registry has \
         registered. (1.6)",
    );
}

#[tokio::test(start_paused = true)]
async fn a_registration_that_came_back_ends_within_its_ttl_too() {
    let (etcd, _, client) = cluster(&[A]);
    let registry = EtcdServiceRegistry::new(client, "/services").with_lease_ttl(6);
    registry.register("web", ONE).await.expect_ok("`register`");
    end_all_leases(&etcd);
    let expected = "the key to exist again after its lease has ended (1.6)";
    until(120, expected, || etcd.has(KEY_ONE)).await;

    drop(registry);
    sleep(secs(7)).await;
    check_eq(
        "the keys 7 s after a registry that had replaced its lease was dropped",
        etcd.pairs(""),
        vec![],
        "A replacement lease must have the configured TTL too, here 6 s. (1.6)",
    );
}

/// A transport that blocks the thread that receives an answer from `/v3/kv`, as if the operating
/// system had preempted it.
struct Preempting {
    network: Arc<Network>,
    /// If set, the next such answer takes this receiver, and blocks for up to 1 s until its sender
    /// is dropped.
    resume: Arc<Mutex<Option<Receiver<()>>>>,
}

impl Transport for Preempting {
    fn send(&self, request: HttpRequest) -> BoxFuture<'static, std::io::Result<HttpResponse>> {
        let is_about_key = request.path.starts_with("/v3/kv/");
        let answer = self.network.send(request);
        let resume = self.resume.clone();
        Box::pin(async move {
            let answer = answer.await;
            if !is_about_key {
                return answer;
            }
            let resume = resume.lock().unwrap().take();
            if let Some(resume) = resume {
                let _ = tokio::task::block_in_place(|| resume.recv_timeout(secs(1)));
            }
            answer
        })
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_renewal_on_another_thread_leaves_no_key_behind() {
    let (etcd, network, client) = cluster(&[A]);
    let resume = Arc::new(Mutex::new(None));
    let client = client.with_transport(Arc::new(Preempting {
        network,
        resume: resume.clone(),
    }));
    let registry = EtcdServiceRegistry::new(client, "/services").with_lease_ttl(3);
    registry.register("web", ONE).await.expect_ok("`register`");

    let action = testbed::in_setup("whether the key exists after `register`");
    let rule = "`register` must put the instance's key. (1.6)";
    check_eq(&action, etcd.has(KEY_ONE), true, rule);

    // Stop a renewal just as it learns that the key is missing, and deregister meanwhile.
    etcd.delete(KEY_ONE);
    let (hold, receiver) = channel();
    *resume.lock().unwrap() = Some(receiver);
    // A registry that never checks its key cannot run into this race.
    let deadline = Instant::now() + secs(4);
    while resume.lock().unwrap().is_some() && Instant::now() < deadline {
        sleep(ms(20)).await;
    }

    let _ = registry.deregister("web", ONE).await;
    drop(hold);

    // Let the renewal send its put. Only a key without a lease survives the end of all leases.
    sleep(ms(500)).await;
    end_all_leases(&etcd);
    check_eq(
        "the keys without a lease, after `deregister` ran at the same time as a renewal on another \
         thread",
        etcd.keys(""),
        vec![],
        "A renewal must never put the key without a lease, even if `deregister` runs at the same \
         time. Aborting the renewal task is not enough, since the task runs on until it waits at \
         an `.await`. (1.6)",
    );
}
