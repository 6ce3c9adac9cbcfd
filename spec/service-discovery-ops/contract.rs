use futures_util::future::BoxFuture;
use futures_util::stream::BoxStream;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
use thiserror::Error;

#[derive(Clone)]
pub struct EtcdClient { /* private */ }

impl EtcdClient {
    pub fn new(endpoints: Vec<String>) -> Self;

    /// Sets how long one endpoint may take to answer. The default is 5 s.
    pub fn with_timeout(self, timeout: Duration) -> Self;

    pub fn with_transport(self, transport: Arc<dyn Transport>) -> Self;

    pub async fn put(&self, key: &str, value: &str) -> Result<(), EtcdError>;

    pub async fn put_with_lease(
        &self,
        key: &str,
        value: &str,
        lease_id: i64,
    ) -> Result<(), EtcdError>;

    pub async fn get(&self, key: &str) -> Result<Option<String>, EtcdError>;

    pub async fn get_prefix(&self, prefix: &str) -> Result<Vec<(String, String)>, EtcdError>;

    /// Creates a lease with a TTL of `ttl` seconds, and returns its id.
    pub async fn grant_lease(&self, ttl: i64) -> Result<i64, EtcdError>;

    /// Renews the lease once.
    pub async fn keep_alive(&self, lease_id: i64) -> Result<(), EtcdError>;

    pub async fn revoke_lease(&self, lease_id: i64) -> Result<(), EtcdError>;

    pub async fn watch(&self, key: &str) -> Result<WatchStream, EtcdError>;

    pub async fn watch_prefix(&self, prefix: &str) -> Result<WatchStream, EtcdError>;
}

pub struct EtcdServiceRegistry { /* private */ }

impl EtcdServiceRegistry {
    pub fn new(client: EtcdClient, prefix: &str) -> Self;

    /// Sets the TTL of the leases in seconds. The default is 30.
    pub fn with_lease_ttl(self, lease_ttl: i64) -> Self;

    pub async fn register(&self, service_name: &str, address: &str) -> Result<(), EtcdError>;

    pub async fn deregister(&self, service_name: &str, address: &str) -> Result<(), EtcdError>;

    pub async fn discover(&self, service_name: &str) -> Result<Vec<String>, EtcdError>;
}

#[derive(Debug, Clone, PartialEq)]
pub enum WatchEvent {
    /// All watched keys with their values, sorted by key. It replaces what the caller knew.
    Snapshot(Vec<(String, String)>),
    Put { key: String, value: String },
    Delete { key: String },
}

pub struct WatchStream { /* private */ }

impl WatchStream {
    pub async fn next(&mut self) -> Result<WatchEvent, EtcdError>;
}

#[derive(Clone)]
pub struct ConsulClient { /* private */ }

impl ConsulClient {
    pub fn new(address: &str) -> Self;

    pub fn with_token(self, token: &str) -> Self;

    /// Sets how long the agent may take to answer. The default is 5 s.
    pub fn with_timeout(self, timeout: Duration) -> Self;

    pub fn with_transport(self, transport: Arc<dyn Transport>) -> Self;

    pub async fn register_service(&self, config: ConsulServiceConfig) -> Result<(), ConsulError>;

    pub async fn deregister_service(&self, id: &str) -> Result<(), ConsulError>;

    pub async fn healthy_services(
        &self,
        service_name: &str,
    ) -> Result<Vec<ConsulService>, ConsulError>;

    pub async fn kv_get(&self, key: &str) -> Result<Option<Vec<u8>>, ConsulError>;

    pub async fn kv_put(&self, key: &str, value: &[u8]) -> Result<bool, ConsulError>;

    pub fn watch_service(&self, service_name: &str) -> ServiceWatch;
}

#[derive(Debug, Clone)]
pub struct ConsulServiceConfig {
    pub name: String,
    pub id: String,
    pub address: String,
    pub port: u16,
    pub tags: Vec<String>,
    pub check: Option<HealthCheck>,
}

#[derive(Debug, Clone)]
pub struct HealthCheck {
    pub http: Option<String>,
    pub tcp: Option<String>,
    pub interval: Duration,
    pub timeout: Duration,
}

#[derive(Debug, Clone, PartialEq)]
pub struct ConsulService {
    pub id: String,
    pub name: String,
    pub address: String,
    pub port: u16,
}

pub struct ServiceWatch { /* private */ }

impl ServiceWatch {
    pub async fn next(&mut self) -> Result<Vec<ConsulService>, ConsulError>;
}

pub struct DnsServiceDiscovery { /* private */ }

impl DnsServiceDiscovery {
    /// Creates a client for this domain. Lookups fail until a name server is added.
    pub fn new(domain_suffix: &str) -> Self;

    pub fn with_name_server(self, address: SocketAddr) -> Self;

    /// Sets how long one lookup may take. The default is 5 s.
    pub fn with_timeout(self, timeout: Duration) -> Self;

    pub async fn discover_srv(&self, service: &str) -> Result<Vec<ServiceEndpoint>, DnsError>;

    pub async fn discover_a(&self, service: &str) -> Result<Vec<std::net::IpAddr>, DnsError>;

    pub fn kubernetes_dns(service: &str, namespace: &str) -> String;
}

pub fn order_records(records: Vec<SrvRecord>) -> Vec<SrvRecord>;

#[derive(Debug, Clone, PartialEq)]
pub struct SrvRecord {
    pub priority: u16,
    pub weight: u16,
    pub port: u16,
    pub target: String,
}

#[derive(Debug, Clone, PartialEq)]
pub struct ServiceEndpoint {
    pub address: std::net::IpAddr,
    pub port: u16,
    pub priority: u16,
    pub weight: u16,
}

#[derive(Default)]
pub struct UnifiedDiscovery { /* private */ }

impl UnifiedDiscovery {
    pub fn new() -> Self;

    pub fn with_etcd(self, endpoints: Vec<String>) -> Self;

    pub fn with_consul(self, address: &str) -> Self;

    pub fn with_dns(self, domain: &str) -> Self;

    pub fn with_name_server(self, address: SocketAddr) -> Self;

    pub fn with_etcd_client(self, client: EtcdClient) -> Self;

    pub fn with_consul_client(self, client: ConsulClient) -> Self;

    pub fn with_dns_client(self, client: DnsServiceDiscovery) -> Self;

    pub async fn discover(&self, service: &str) -> Vec<String>;

    pub async fn report(&self, service: &str) -> DiscoveryReport;
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct DiscoveryReport {
    pub addresses: Vec<String>,
    pub etcd_error: Option<EtcdError>,
    pub consul_error: Option<ConsulError>,
    pub dns_error: Option<DnsError>,
}

#[derive(Debug, Clone, PartialEq, Error)]
pub enum EtcdError {
    ConnectionFailed,
    KeyNotFound,
    Timeout,
    LeaseNotFound,
    Status(u16, String),
    InvalidResponse,
}

#[derive(Debug, Clone, PartialEq, Error)]
pub enum ConsulError {
    ConnectionFailed,
    NotFound,
    Timeout,
    Status(u16, String),
    InvalidResponse,
}

#[derive(Debug, Clone, PartialEq, Error)]
pub enum DnsError {
    NotFound,
    Timeout,
    Failed(String),
}

pub trait Transport: Send + Sync {
    fn send(&self, request: HttpRequest) -> BoxFuture<'static, io::Result<HttpResponse>>;
}

#[derive(Debug, Clone, Default)]
pub struct HttpRequest {
    pub method: &'static str,
    pub address: String,
    pub path: String,
    pub query: Vec<(&'static str, String)>,
    pub headers: Vec<(&'static str, String)>,
    pub body: Vec<u8>,
}

pub struct HttpResponse { /* private */ }

impl HttpResponse {
    pub fn new(
        status: u16,
        headers: Vec<(String, String)>,
        chunks: BoxStream<'static, io::Result<Vec<u8>>>,
    ) -> Self;

    pub fn status(&self) -> u16;

    pub fn header(&self, name: &str) -> Option<&str>;

    pub async fn read_body(&mut self) -> io::Result<Vec<u8>>;

    pub async fn read_line(&mut self) -> io::Result<Option<Vec<u8>>>;
}
