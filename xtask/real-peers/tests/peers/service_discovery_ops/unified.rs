//! Tests `UnifiedDiscovery` with etcd, Consul and dnsmasq together.

use std::time::Duration;

use libtest_mimic::Failed;
use service_discovery_ops::{
    ConsulClient, DnsServiceDiscovery, EtcdServiceRegistry, UnifiedDiscovery,
};

use super::consul::instance;
use super::dns::srv;
use super::servers::{consul, dnsmasq, etcd};
use super::until;

pub async fn killed_in_turn() -> Result<(), Failed> {
    let mut members = etcd::<1>()?;
    let (mut agent, _) = consul()?;
    let mut name_server = dnsmasq(&[
        srv("web", "a", 80, 1),
        "--host-record=a.shop.test,fd00::3".into(),
    ])?;
    let registry = EtcdServiceRegistry::new(super::etcd::client(&members), "/services");
    registry.register("web", "10.0.0.1:80").await?;
    let consul = ConsulClient::new(&agent.address.to_string());
    for (id, address) in [("a", "10.0.0.2"), ("b", "10.0.0.1")] {
        consul.register_service(instance(id, address)).await?;
    }

    let dns = DnsServiceDiscovery::new("shop.test").with_name_server(name_server.address);
    let discovery = UnifiedDiscovery::new()
        .with_etcd(vec![members[0].address.to_string()])
        .with_consul(&agent.address.to_string())
        .with_dns_client(dns.with_timeout(Duration::from_secs(1)));
    // `failed` says whether to expect an error from etcd, Consul and DNS, in that order.
    let wait_for_report = async |addresses: &[&str], failed: [bool; 3]| {
        let expected = format!("{addresses:?}, and errors of etcd, Consul and DNS: {failed:?}");
        let holds = async || {
            let report = discovery.report("web").await;
            let errors = [
                report.etcd_error.is_some(),
                report.consul_error.is_some(),
                report.dns_error.is_some(),
            ];
            report.addresses == addresses && errors == failed
        };
        until(&expected, holds).await;
    };

    wait_for_report(&["10.0.0.1:80", "10.0.0.2:80", "[fd00::3]:80"], [false; 3]).await;
    members[0].server.kill()?;
    wait_for_report(
        &["10.0.0.2:80", "10.0.0.1:80", "[fd00::3]:80"],
        [true, false, false],
    )
    .await;
    agent.server.kill()?;
    wait_for_report(&["[fd00::3]:80"], [true, true, false]).await;
    name_server.server.kill()?;
    members[0].restart()?;
    wait_for_report(&["10.0.0.1:80"], [false, true, true]).await;
    Ok(())
}
