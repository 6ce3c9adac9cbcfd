//! The tests of the syllabus. Prepared answers and a name server on loopback stand for the servers.

use super::dns::name_server;
use super::script::{Answer, Script};
use crate::{ConsulClient, DnsServiceDiscovery, EtcdClient, UnifiedDiscovery};

fn etcd(answer: Answer) -> EtcdClient {
    EtcdClient::new(vec!["localhost:2379".into()]).with_transport(Script::new(&[answer]))
}

/// A client of an agent that knows one instance of `my-service`.
fn consul() -> ConsulClient {
    let instances = r#"[{"Node":{"Address":"10.0.0.9"},
        "Service":{"ID":"one","Service":"my-service","Address":"10.0.0.1","Port":8080},
        "Checks":[]}]"#;
    let script = Script::new(&[Answer::ok("/health/service/my-service", instances)]);
    ConsulClient::new("localhost:8500").with_transport(script)
}

/// Section 1.4, hint 1.
#[test_kit::test(start_paused = true)]
async fn test_etcd_put() {
    let client = etcd(Answer::ok("/kv/put", r#"{"header":{"revision":"2"}}"#));
    assert_eq!(
        client.put("key", "value").await,
        Ok(()),
        "expected success after status 200"
    );
}

/// Section 1.4, hint 1.
#[test_kit::test(start_paused = true)]
async fn test_etcd_get() {
    let pairs = r#"{"header":{"revision":"2"},"kvs":[{"key":"a2V5","value":"dmFsdWU="}]}"#;
    assert_eq!(
        etcd(Answer::ok("/kv/range", pairs)).get("key").await,
        Ok(Some("value".into())),
        "expected the value of etcd's answer, decoded from base64"
    );
}

/// Section 1.8.
#[test_kit::test(start_paused = true)]
async fn test_consul_rs() {
    let found = consul().healthy_services("my-service").await;
    assert_eq!(
        found.map(|instances| instances.len()),
        Ok(1),
        "expected the one instance of Consul's answer"
    );
}

/// Section 1.10.
#[test_kit::test]
async fn test_dns_based() {
    let dns = DnsServiceDiscovery::new("service.local").with_name_server(name_server().await);
    let found = dns.discover_srv("web").await;
    assert_eq!(
        found.map(|endpoints| endpoints.len()),
        Ok(2),
        "expected an endpoint for each of the two SRV records"
    );
}

/// Section 1.10, no hint.
#[test_kit::test]
fn test_kubernetes_dns() {
    assert_eq!(
        DnsServiceDiscovery::kubernetes_dns("api", "production"),
        "api.production.svc.cluster.local",
        "expected the service, its namespace, and the domain of Kubernetes"
    );
}

/// Section 1.11. DNS fails here, because it has no name server.
#[test_kit::test(start_paused = true)]
async fn test_unified_discovery() {
    let discovery = UnifiedDiscovery::new()
        .with_consul_client(consul())
        .with_dns("cluster.local");
    assert_eq!(
        discovery.discover("my-service").await,
        ["10.0.0.1:8080"],
        "expected Consul's instance, although DNS fails"
    );
}
