//! One lookup in all backends.

use std::collections::HashSet;
use std::net::SocketAddr;

use futures_util::future::OptionFuture;

use crate::consul::{ConsulClient, ConsulService};
use crate::dns::DnsServiceDiscovery;
use crate::error::{ConsulError, DnsError, EtcdError};
use crate::etcd::EtcdClient;

/// What the backends that work have found, and why the others have failed.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct DiscoveryReport {
    /// The distinct addresses as `host:port`: first those of etcd, then of Consul, then of DNS.
    pub addresses: Vec<String>,
    /// The error of etcd, or `None` if it has answered or is not configured.
    pub etcd_error: Option<EtcdError>,
    /// The error of Consul, or `None` if it has answered or is not configured.
    pub consul_error: Option<ConsulError>,
    /// The error of DNS, if any. It is never `NotFound`, which counts as an answer.
    pub dns_error: Option<DnsError>,
}

/// Finds a service in up to three backends.
// given
#[derive(Default)]
pub struct UnifiedDiscovery {
    etcd: Option<EtcdClient>,
    consul: Option<ConsulClient>,
    dns: Option<DnsServiceDiscovery>,
}

impl UnifiedDiscovery {
    /// Creates a discovery without any backend.
    // given
    pub fn new() -> Self {
        Self::default()
    }

    /// Also asks etcd, for the keys below `/services`.
    // given
    pub fn with_etcd(self, endpoints: Vec<String>) -> Self {
        self.with_etcd_client(EtcdClient::new(endpoints))
    }

    /// Also asks Consul.
    // given
    pub fn with_consul(self, address: &str) -> Self {
        self.with_consul_client(ConsulClient::new(address))
    }

    /// Also asks DNS, at the servers that `with_name_server` adds afterwards.
    // given
    pub fn with_dns(self, domain: &str) -> Self {
        self.with_dns_client(DnsServiceDiscovery::new(domain))
    }

    /// Adds a name server to the DNS backend, if there is one.
    // given
    pub fn with_name_server(self, address: SocketAddr) -> Self {
        let dns = self.dns.map(|dns| dns.with_name_server(address));
        Self { dns, ..self }
    }

    /// Also asks etcd, through a client that the caller has configured.
    // given
    pub fn with_etcd_client(self, client: EtcdClient) -> Self {
        let etcd = Some(client);
        Self { etcd, ..self }
    }

    /// Also asks Consul, through a client that the caller has configured.
    // given
    pub fn with_consul_client(self, client: ConsulClient) -> Self {
        let consul = Some(client);
        Self { consul, ..self }
    }

    /// Also asks DNS, through a client that the caller has configured.
    // given
    pub fn with_dns_client(self, client: DnsServiceDiscovery) -> Self {
        let dns = Some(client);
        Self { dns, ..self }
    }

    /// Returns the addresses that `report` finds, without the errors.
    pub async fn discover(&self, service: &str) -> Vec<String> {
        self.report(service).await.addresses
    }

    /// Asks all backends at the same time.
    pub async fn report(&self, service: &str) -> DiscoveryReport {
        let prefix = format!("/services/{service}/");
        let (etcd, consul, dns) = tokio::join!(
            OptionFuture::from(self.etcd.as_ref().map(|c| c.get_prefix(&prefix))),
            OptionFuture::from(self.consul.as_ref().map(|c| c.healthy_services(service))),
            OptionFuture::from(self.dns.as_ref().map(|c| c.discover_srv(service))),
        );
        let (pairs, etcd_error) = split(etcd);
        let (services, consul_error) = split(consul);
        let (endpoints, dns_error) = split(dns);

        let mut addresses: Vec<String> = pairs.into_iter().map(|(_, value)| value).collect();
        addresses.extend(services.iter().map(host_and_port));
        let sockets = endpoints.iter().map(|e| SocketAddr::new(e.address, e.port));
        addresses.extend(sockets.map(|socket| socket.to_string()));
        let mut seen = HashSet::new();
        addresses.retain(|address| seen.insert(address.clone()));
        DiscoveryReport {
            addresses,
            etcd_error,
            consul_error,
            dns_error: dns_error.filter(|error| *error != DnsError::NotFound),
        }
    }
}

/// Splits a backend's result into its items and its error. An unconfigured backend has neither.
fn split<T, E>(result: Option<Result<Vec<T>, E>>) -> (Vec<T>, Option<E>) {
    match result.transpose() {
        Ok(found) => (found.unwrap_or_default(), None),
        Err(error) => (Vec::new(), Some(error)),
    }
}

fn host_and_port(service: &ConsulService) -> String {
    match service.address.parse() {
        Ok(address) => SocketAddr::new(address, service.port).to_string(),
        Err(_) => format!("{}:{}", service.address, service.port),
    }
}
