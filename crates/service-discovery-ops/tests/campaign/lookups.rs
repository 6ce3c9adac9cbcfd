//! A client writes addresses to etcd, and looks them up in etcd and Consul at once (1.5, 1.11).

use std::sync::Arc;

use service_discovery_ops::{ConsulClient, UnifiedDiscovery};
use testbed::Random;
use testbed::campaign::Injector;
use tokio::time::timeout;

use crate::consul_server::{Consul, web};
use crate::etcd_server::Etcd;
use crate::faulty_network::FaultyNetwork;
use crate::http::secs;

/// The address of the instance that `web` describes.
const IN_CONSUL: &str = "10.0.0.2:80";

pub async fn run(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let etcd = Etcd::start();
    let consul = Arc::new(Consul::default());
    consul.set(web("a"));
    let to_etcd = FaultyNetwork::to(etcd, faults);
    let to_consul = FaultyNetwork::to(consul, faults);
    let client = to_etcd.etcd_client(&mut random);
    let agent = ConsulClient::new("agent:8500").with_transport(Arc::new(to_consul.clone()));
    let discovery = UnifiedDiscovery::new()
        .with_etcd_client(client.clone())
        .with_consul_client(agent);
    // Each of at most three endpoints gets a timeout of at most 5 s.
    let limit = secs(16);
    let late = |call| format!("`{call}` has not returned in {limit:?}, expected a result (1.5)");

    let mut written = Vec::new();
    for step in 0..4 {
        let is_fault_free = step == 3;
        if is_fault_free {
            to_etcd.end_faults();
            to_consul.end_faults();
        }

        let address = format!("10.0.1.{step}:80");
        let key = format!("/services/web/{address}");
        let put = timeout(limit, client.put(&key, &address)).await;
        let put = put.map_err(|_| late("put"))?;
        if put.is_ok() {
            written.push(address);
        }

        let report = timeout(limit, discovery.report("web")).await;
        let report = report.map_err(|_| late("report"))?;
        to_etcd.note(format_args!("{report:?}"));

        let has_etcd = written.iter().all(|it| report.addresses.contains(it));
        let has_consul = report.addresses.iter().any(|it| it == IN_CONSUL);
        let etcd_failed = report.etcd_error.is_some();
        let consul_failed = report.consul_error.is_some();
        let etcd_is_right = has_etcd || etcd_failed;
        let consul_is_right = has_consul != consul_failed;
        if !etcd_is_right || !consul_is_right {
            return Err(format!(
                "got {report:?}, expected from each backend either its error or its addresses: \
                 {written:?} from etcd, and {IN_CONSUL} from Consul (1.5, 1.11)"
            ));
        }
        if is_fault_free && (etcd_failed || consul_failed) {
            return Err(format!(
                "got {report:?} after the faults, expected no error (1.5)"
            ));
        }
    }
    Ok(())
}
