//! One lookup in all backends (1.11).

use std::sync::Arc;
use std::time::Duration;

use super::consul_server::{Instance, web};
use super::etcd_server::Etcd;
use super::fixture::{A, AGENT, AMPLE_TIMEOUT, B, agent, cluster, dns_client, silent_name_server};
use super::http::secs;
use super::name_server::{DOMAIN, NameServer, WEB};
use super::network::Mode;
use super::report::within;
use super::{check, check_eq};
use crate::{
    ConsulClient, ConsulError, DiscoveryReport, DnsError, EtcdClient, EtcdError, UnifiedDiscovery,
};

const IN_ETCD: &str = "10.0.0.1:80";
const IN_CONSUL: &str = "10.0.0.2:80";
const IN_DNS: &str = "10.0.0.3:80";

#[derive(Clone, Copy, PartialEq)]
enum Dns {
    Works,
    Fails,
}

/// Returns a client of an etcd that knows `IN_ETCD`.
fn etcd_backend(mode: Mode) -> EtcdClient {
    let (etcd, network, client) = cluster(&[A]);
    etcd.put("/services/web/1", IN_ETCD);
    network.set(A, mode);
    client
}

/// Returns a client of a Consul that knows `IN_CONSUL`.
fn consul_backend(mode: Mode) -> ConsulClient {
    let (consul, network, client) = agent();
    consul.set(web("a"));
    network.set(AGENT, mode);
    client
}

/// Combines three backends with one address each. DNS needs real time, so a silent backend gets a
/// short timeout.
async fn backends(etcd: Mode, consul: Mode, dns: Dns) -> UnifiedDiscovery {
    let server = NameServer::start().await;
    server.add_srv(WEB, 1, 1, 80, "a");
    server.add_address("a", "10.0.0.3");
    if dns == Dns::Fails {
        server.fail(WEB);
    }

    let timeout = |mode| match mode {
        Mode::Silent => Duration::from_millis(20),
        _ => AMPLE_TIMEOUT,
    };
    UnifiedDiscovery::new()
        .with_etcd_client(etcd_backend(etcd).with_timeout(timeout(etcd)))
        .with_consul_client(consul_backend(consul).with_timeout(timeout(consul)))
        .with_dns_client(dns_client(&server).with_timeout(AMPLE_TIMEOUT))
}

fn check_includes(action: &str, found: &[String], address: &str) {
    let expected = format!(
        "a list that includes {address}. A backend that fails or hangs must not hide the results \
         of the others. (1.11)"
    );
    let is_included = found.iter().any(|found| found == address);
    check(is_included, action, found, &expected);
}

#[tokio::test]
async fn a_backend_that_fails_hides_no_other() {
    for etcd in [Mode::Up, Mode::Down, Mode::Status(403)] {
        for consul in [Mode::Up, Mode::Down, Mode::Status(404)] {
            for dns in [Dns::Works, Dns::Fails] {
                each_working_backend_contributes(etcd, consul, dns).await;
            }
        }
    }
}

async fn each_working_backend_contributes(etcd: Mode, consul: Mode, dns: Dns) {
    let found = backends(etcd, consul, dns).await.discover("web").await;

    let dns_state = match dns {
        Dns::Works => "works",
        Dns::Fails => "answers SERVFAIL",
    };
    let action = format!("`discover` when etcd {etcd}, Consul {consul}, and DNS {dns_state}");
    if etcd == Mode::Up {
        check_includes(&action, &found, IN_ETCD);
    }
    if consul == Mode::Up {
        check_includes(&action, &found, IN_CONSUL);
    }
    if dns == Dns::Works {
        check_includes(&action, &found, IN_DNS);
    }
}

#[tokio::test]
async fn backends_that_hang_hide_no_other() {
    only_dns_answers().await;

    // The other scenarios expect no answer from a real socket.
    tokio::time::pause();
    only_consul_answers().await;
    check_finds(Mode::Up, Mode::BodyStalls, IN_ETCD).await;
    check_finds(Mode::BodyStalls, Mode::Up, IN_CONSUL).await;
}

async fn only_dns_answers() {
    let discovery = backends(Mode::Silent, Mode::Silent, Dns::Works).await;
    let found = discovery.discover("web").await;
    check_includes("`discover` when etcd and Consul hang", &found, IN_DNS);
}

async fn only_consul_answers() {
    let (_socket, dns) = silent_name_server().await;
    let discovery = UnifiedDiscovery::new()
        .with_etcd_client(etcd_backend(Mode::Silent))
        .with_consul_client(consul_backend(Mode::Up))
        .with_dns_client(dns);

    let action = "`discover` when etcd and DNS hang";
    let found = within(60, action, discovery.discover("web")).await;
    check_includes(action, &found, IN_CONSUL);
}

/// Checks that `discover` finds `address` when the two backends have long timeouts.
async fn check_finds(etcd: Mode, consul: Mode, address: &str) {
    let discovery = UnifiedDiscovery::new()
        .with_etcd_client(etcd_backend(etcd).with_timeout(secs(90)))
        .with_consul_client(consul_backend(consul).with_timeout(secs(90)));

    let action = format!("`discover` with timeouts of 90 s, when etcd {etcd} and Consul {consul}");
    let found = within(600, &action, discovery.discover("web")).await;
    check_includes(&action, &found, address);
}

#[tokio::test(start_paused = true)]
async fn all_backends_are_asked_at_the_same_time_and_each_gets_its_time() {
    let (etcd, network, etcd_client) = cluster(&[A, B]);
    etcd.put("/services/web/1", IN_ETCD);
    network.set(A, Mode::Silent);
    network.set(B, Mode::Late(1));
    let consul_client = consul_backend(Mode::Late(4));
    let (_socket, dns) = silent_name_server().await;
    let discovery = UnifiedDiscovery::new()
        .with_etcd_client(etcd_client)
        .with_consul_client(consul_client)
        .with_dns_client(dns);

    let action = "`report` when etcd takes 6 s, Consul 4 s, and DNS times out after 5 s";
    let expected = DiscoveryReport {
        addresses: vec![IN_ETCD.into(), IN_CONSUL.into()],
        etcd_error: None,
        consul_error: None,
        dns_error: Some(DnsError::Timeout),
    };
    check_eq(
        action,
        within(7, action, discovery.report("web")).await,
        expected,
        "`report` must ask all backends at the same time, and wait for each until it answers or \
         reaches its own timeout. (1.11)",
    );

    check_finds(Mode::Late(80), Mode::Silent, IN_ETCD).await;
    check_finds(Mode::BodyStalls, Mode::Late(80), IN_CONSUL).await;
}

#[tokio::test]
async fn a_report_tells_a_failure_from_a_service_without_instances() {
    a_404_from_consul_is_an_error().await;
    each_failed_backend_has_its_error().await;
    an_unknown_service_is_not_an_error().await;
}

async fn a_404_from_consul_is_an_error() {
    let discovery = backends(Mode::Up, Mode::Status(404), Dns::Works).await;
    check_eq(
        "the error in `report` when Consul answers 404",
        discovery.report("web").await.consul_error,
        Some(ConsulError::NotFound),
        "`report` must include the error of every backend that fails. `NotFound` from Consul \
         counts as an error, but `NotFound` from DNS does not. (1.11)",
    );
}

async fn each_failed_backend_has_its_error() {
    let discovery = backends(Mode::Down, Mode::Silent, Dns::Fails).await;
    let report = discovery.report("web").await;

    let action = "`report` when all backends fail";
    let errors = (report.etcd_error, report.consul_error);
    check_eq(
        action,
        errors,
        (
            Some(EtcdError::ConnectionFailed),
            Some(ConsulError::Timeout),
        ),
        "`report` must include the error of each backend that failed. (1.11)",
    );
    check(
        matches!(report.dns_error, Some(DnsError::Failed(_))),
        action,
        &report.dns_error,
        "`Failed` from DNS (1.11)",
    );
}

async fn an_unknown_service_is_not_an_error() {
    for discovery in [
        backends(Mode::Up, Mode::Up, Dns::Works).await,
        UnifiedDiscovery::new(),
    ] {
        let rule = "If no configured backend knows the service, the report must have no addresses \
            and no errors. (1.11)";
        check_eq(
            "`report` of an unknown service",
            discovery.report("api").await,
            DiscoveryReport::default(),
            rule,
        );
    }
}

/// Combines three backends that know some of the same addresses, including IPv6 ones.
async fn overlapping_backends() -> (Arc<Etcd>, UnifiedDiscovery) {
    let (etcd, _, etcd_client) = cluster(&[A]);
    for (key, address) in [
        ("web/1", "10.0.0.9:80"),
        ("web/2", "[fd00::1]:80"),
        ("web/3", "10.0.0.9:80"),
        ("web2/1", "10.0.0.8:80"),
    ] {
        etcd.put(&format!("/services/{key}"), address);
    }

    let (consul, _, consul_client) = agent();
    for (id, address) in [
        ("a", "fd00::1"),
        ("b", "web.example"),
        ("c", "fd00::2"),
        ("d", "10.0.0.9"),
    ] {
        consul.set(Instance { address, ..web(id) });
    }

    let server = NameServer::start().await;
    for (priority, port, address) in [
        (1, 81, "10.0.0.9"),
        (2, 80, "fd00::2"),
        (3, 80, "fd00::3"),
        (4, 80, "10.0.0.1"),
    ] {
        server.add_srv(WEB, priority, 1, port, &format!("t{priority}"));
        server.add_address(&format!("t{priority}"), address);
    }

    let discovery = UnifiedDiscovery::new()
        .with_dns(DOMAIN)
        .with_name_server(server.address)
        .with_consul_client(consul_client.with_timeout(AMPLE_TIMEOUT))
        .with_etcd_client(etcd_client.with_timeout(AMPLE_TIMEOUT));
    (etcd, discovery)
}

async fn check_addresses(discovery: &UnifiedDiscovery, expected: &[&str]) {
    let found = discovery.discover("web").await;
    let found: Vec<&str> = found.iter().map(String::as_str).collect();
    check_eq(
        "`discover`",
        found.as_slice(),
        expected,
        "`discover` lists etcd's addresses first, then Consul's, then those from DNS. Each address \
         appears only once, as `host:port`, with IPv6 hosts in brackets. (1.11)",
    );
}

#[tokio::test]
async fn addresses_are_merged_in_the_order_of_the_backends() {
    let (etcd, discovery) = overlapping_backends().await;
    let mut expected = vec![
        "10.0.0.9:80",
        "[fd00::1]:80",
        "web.example:80",
        "[fd00::2]:80",
        "10.0.0.9:81",
        "[fd00::3]:80",
        "10.0.0.1:80",
    ];
    check_addresses(&discovery, &expected).await;

    // The last address moves to the front once it is also etcd's first.
    etcd.put("/services/web/0", "10.0.0.1:80");
    expected.rotate_right(1);
    check_addresses(&discovery, &expected).await;

    for port in 0..1_100 {
        etcd.put(
            &format!("/services/web/many{port}"),
            &format!("host:{port}"),
        );
    }
    check_eq(
        "the number of addresses with 1,100 more in etcd",
        discovery.discover("web").await.len(),
        expected.len() + 1_100,
        "`discover` must return every distinct address exactly once, however many there are. \
         (1.11)",
    );
}
