//! Connects the submission's clients to the doubles.

use std::sync::Arc;
use std::time::Duration;

use tokio::net::UdpSocket;

use super::consul_server::Consul;
use super::etcd_server::Etcd;
use super::name_server::{DOMAIN, NameServer};
use super::network::Network;
use crate::{ConsulClient, ConsulService, DnsServiceDiscovery, EtcdClient};

// The addresses of three etcd members and a Consul agent on the in-memory network.
pub const A: &str = "a:2379";
pub const B: &str = "b:2379";
pub const C: &str = "c:2379";
pub const AGENT: &str = "agent:8500";

/// A timeout for tests in real time, which a working server meets even on a busy machine.
pub const AMPLE_TIMEOUT: Duration = Duration::from_secs(60);

/// Consul's first index does not fit into 32 bits, and soon gains a digit. This catches clients
/// that truncate indices or compare them as strings.
const FIRST_INDEX: u64 = 9_999_999_995;

/// Starts etcd, and returns it with its network and a client whose endpoints are `members`.
pub fn cluster(members: &[&str]) -> (Arc<Etcd>, Arc<Network>, EtcdClient) {
    let etcd = Etcd::start();
    let network = Network::to(etcd.clone());
    let client = EtcdClient::new(members.iter().map(|&member| member.to_owned()).collect());
    (etcd, network.clone(), client.with_transport(network))
}

/// Starts a Consul agent, and returns it with its network and a client.
pub fn agent() -> (Arc<Consul>, Arc<Network>, ConsulClient) {
    let consul = Arc::new(Consul::default());
    consul.set_index(FIRST_INDEX);
    let network = Network::to(consul.clone());
    let client = ConsulClient::new(AGENT).with_transport(network.clone());
    (consul, network, client)
}

pub fn ids(services: Vec<ConsulService>) -> Vec<String> {
    services.into_iter().map(|service| service.id).collect()
}

pub fn dns_client(server: &NameServer) -> DnsServiceDiscovery {
    DnsServiceDiscovery::new(DOMAIN).with_name_server(server.address)
}

/// Returns a socket that never answers, and a client that uses it as its name server. Keep the
/// socket alive while you use the client.
pub async fn silent_name_server() -> (UdpSocket, DnsServiceDiscovery) {
    let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let client = DnsServiceDiscovery::new(DOMAIN).with_name_server(socket.local_addr().unwrap());
    (socket, client)
}
