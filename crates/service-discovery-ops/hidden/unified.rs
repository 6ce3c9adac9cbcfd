//! One lookup in all backends (1.11).

use std::time::Duration;

use super::consul_server::{Instance, web};
use super::fixture::{A, AGENT, B, agent, cluster, dns_client, silent_name_server};
use super::http::secs;
use super::name_server::{DOMAIN, NameServer, WEB};
use super::network::Mode;
use super::report::within;
use super::{check, check_eq};
use crate::{ConsulError, DiscoveryReport, DnsError, EtcdError, UnifiedDiscovery};

const IN_ETCD: &str = "10.0.0.1:80";
const IN_CONSUL: &str = "10.0.0.2:80";
const IN_DNS: &str = "10.0.0.3:80";

/// Three backends with one address each. A backend that works has time enough on a busy machine.
async fn backends(etcd_mode: Mode, consul_mode: Mode, dns_works: bool) -> UnifiedDiscovery {
    let limit = |mode| {
        if mode == Mode::Silent {
            Duration::from_millis(20)
        } else {
            secs(60)
        }
    };
    let (etcd, network, etcd_client) = cluster(&[A]);
    etcd.put("/services/web/1", IN_ETCD);
    network.set(A, etcd_mode);
    let (consul, network, consul_client) = agent();
    consul.set(web("a"));
    network.set(AGENT, consul_mode);
    let server = NameServer::start().await;
    server.add_srv(WEB, 1, 1, 80, "a");
    server.add_address("a", "10.0.0.3");
    if !dns_works {
        server.fail(WEB);
    }
    UnifiedDiscovery::new()
        .with_etcd_client(etcd_client.with_timeout(limit(etcd_mode)))
        .with_consul_client(consul_client.with_timeout(limit(consul_mode)))
        .with_dns_client(dns_client(&server).with_timeout(secs(60)))
}

fn check_includes(action: &str, found: &[String], expected: &[(&str, bool)]) {
    for (address, _) in expected.iter().filter(|(_, works)| *works) {
        let rule = format!(
            "a list that includes {address}. A backend that fails or hangs must not hide the results of the others. (1.11)"
        );
        check(
            found.iter().any(|found| found == address),
            action,
            found,
            &rule,
        );
    }
}

#[tokio::test]
async fn a_backend_that_fails_hides_no_other() {
    for etcd in [Mode::Up, Mode::Down, Mode::Status(403)] {
        for consul in [Mode::Up, Mode::Down, Mode::Status(404)] {
            for dns in [true, false] {
                let found = backends(etcd, consul, dns).await.discover("web").await;
                let action = format!(
                    "`discover` when etcd {etcd}, Consul {consul}, and DNS {}",
                    if dns { "works" } else { "answers SERVFAIL" }
                );
                check_includes(
                    &action,
                    &found,
                    &[
                        (IN_ETCD, etcd == Mode::Up),
                        (IN_CONSUL, consul == Mode::Up),
                        (IN_DNS, dns),
                    ],
                );
            }
        }
    }
}

#[tokio::test]
async fn backends_that_hang_hide_no_other() {
    let found = backends(Mode::Silent, Mode::Silent, true)
        .await
        .discover("web")
        .await;
    check_includes(
        "`discover` when etcd and Consul hang",
        &found,
        &[(IN_DNS, true)],
    );

    tokio::time::pause();
    let (consul, _, consul_client) = agent();
    consul.set(web("a"));
    let (_, network, etcd_client) = cluster(&[A]);
    network.set(A, Mode::Silent);
    let (_socket, dns) = silent_name_server().await;
    let discovery = UnifiedDiscovery::new()
        .with_etcd_client(etcd_client)
        .with_consul_client(consul_client)
        .with_dns_client(dns);
    let action = "`discover` when etcd and DNS hang";
    check_includes(
        action,
        &within(60, action, discovery.discover("web")).await,
        &[(IN_CONSUL, true)],
    );
    for (etcd_mode, consul_mode, address) in [
        (Mode::Late(80), Mode::Silent, IN_ETCD),
        (Mode::BodyStalls, Mode::Late(80), IN_CONSUL),
        (Mode::Up, Mode::BodyStalls, IN_ETCD),
    ] {
        let (etcd, network, etcd_client) = cluster(&[A]);
        etcd.put("/services/web/1", IN_ETCD);
        network.set(A, etcd_mode);
        let (consul, network, consul_client) = agent();
        consul.set(web("a"));
        network.set(AGENT, consul_mode);
        let discovery = UnifiedDiscovery::new()
            .with_etcd_client(etcd_client.with_timeout(secs(90)))
            .with_consul_client(consul_client.with_timeout(secs(90)));
        let action = format!(
            "`discover` with timeouts of 90 s, when etcd {etcd_mode} and Consul {consul_mode}"
        );
        check_includes(
            &action,
            &within(600, &action, discovery.discover("web")).await,
            &[(address, true)],
        );
    }
}

#[tokio::test(start_paused = true)]
async fn all_backends_are_asked_at_the_same_time_and_each_gets_its_time() {
    let (etcd, network, etcd_client) = cluster(&[A, B]);
    etcd.put("/services/web/1", IN_ETCD);
    network.set(A, Mode::Silent);
    network.set(B, Mode::Late(1));
    let (consul, network, consul_client) = agent();
    consul.set(web("a"));
    network.set(AGENT, Mode::Late(4));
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
        "`report` must ask all backends at the same time, and wait for each until it answers or reaches its own timeout. (1.11)",
    );
}

#[tokio::test]
async fn a_report_tells_a_failure_from_a_service_without_instances() {
    let report = backends(Mode::Down, Mode::Silent, false)
        .await
        .report("web")
        .await;
    let refused = backends(Mode::Up, Mode::Status(404), true)
        .await
        .report("web")
        .await
        .consul_error;
    check_eq(
        "the error in `report` when Consul answers 404",
        refused,
        Some(ConsulError::NotFound),
        "`report` must include the error of every backend that fails. `NotFound` from Consul counts as an error, \
         but `NotFound` from DNS does not. (1.11)",
    );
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
    for discovery in [
        backends(Mode::Up, Mode::Up, true).await,
        UnifiedDiscovery::new(),
    ] {
        let rule = "If no configured backend knows the service, the report must have no addresses and no errors. (1.11)";
        check_eq(
            "`report` of an unknown service",
            discovery.report("api").await,
            DiscoveryReport::default(),
            rule,
        );
    }
}

#[tokio::test]
async fn addresses_are_merged_in_the_order_of_the_backends() {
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
        .with_consul_client(consul_client.with_timeout(secs(60)))
        .with_etcd_client(etcd_client.with_timeout(secs(60)));
    let mut expected = vec![
        "10.0.0.9:80",
        "[fd00::1]:80",
        "web.example:80",
        "[fd00::2]:80",
        "10.0.0.9:81",
        "[fd00::3]:80",
        "10.0.0.1:80",
    ];
    for _ in 0..2 {
        let found = discovery.discover("web").await;
        let found: Vec<&str> = found.iter().map(String::as_str).collect();
        check_eq(
            "`discover`",
            &found,
            &expected,
            "`discover` lists etcd's addresses first, then Consul's, then those from DNS. Each address appears \
             only once, as `host:port`, with IPv6 hosts in brackets. (1.11)",
        );
        etcd.put("/services/web/0", "10.0.0.1:80");
        expected.rotate_right(1);
    }
    for port in 0..1_100 {
        etcd.put(
            &format!("/services/web/many{port}"),
            &format!("host:{port}"),
        );
    }
    check_eq(
        "the number of addresses with 1,100 more in etcd",
        discovery.discover("web").await.len(),
        1_107,
        "`discover` must return every distinct address exactly once, however many there are. (1.11)",
    );
}
