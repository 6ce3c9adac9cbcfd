//! The client of Consul, alone and beside etcd, with prepared answers.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use tokio::time::timeout;

use super::script::{Answer, CONSUL_INDEX, Script};
use crate::{
    ConsulClient, ConsulError, EtcdClient, EtcdError, HttpRequest, HttpResponse, Transport,
    UnifiedDiscovery,
};

const NO_INSTANCE: Answer = Answer::ok("/health/service/web", "[]");
const ONE_INSTANCE: Answer = Answer::ok(
    "/health/service/web",
    r#"[{"Node":{"Address":"fd00::1"},
        "Service":{"ID":"web-1","Service":"web","Address":"","Port":80},"Checks":[]}]"#,
);

fn parameter<'a>(request: &'a HttpRequest, name: &str) -> Option<&'a str> {
    let (_, value) = request.query.iter().find(|(found, _)| *found == name)?;
    Some(value)
}

/// Section 1.8, no hint. The client sends its token.
#[test_kit::test(start_paused = true)]
async fn an_instance_without_an_address_has_that_of_its_node() {
    let script = Script::new(&[ONE_INSTANCE]);
    let client = ConsulClient::new("agent:1")
        .with_token("secret")
        .with_transport(script.clone());

    let found = client
        .healthy_services("web")
        .await
        .expect("`healthy_services` should succeed");
    let found: Vec<_> = found
        .iter()
        .map(|s| (s.id.as_str(), s.address.as_str(), s.port))
        .collect();
    assert_eq!(
        found,
        [("web-1", "fd00::1", 80)],
        "expected the address of the node"
    );

    let request = &script.requests("")[0];
    assert!(
        request
            .headers
            .contains(&("X-Consul-Token", "secret".into())),
        "expected the token in {request:?}"
    );
}

/// A Consul whose only instance is critical, and is listed unless the query asks for `passing`.
struct CriticalInstance;

impl Transport for CriticalInstance {
    fn send(&self, request: HttpRequest) -> BoxFuture<'static, io::Result<HttpResponse>> {
        let unfiltered = r#"[{"Node":{"Address":"10.0.0.2"},
            "Service":{"ID":"web-2","Service":"web","Address":"","Port":80},
            "Checks":[{"Status":"passing"},{"Status":"critical"}]}]"#;
        let answer = match parameter(&request, "passing") {
            None | Some("false") => Answer::ok("/health/service/web", unfiltered),
            Some(_) => NO_INSTANCE,
        };
        Script::new(&[answer]).send(request)
    }
}

/// Section 1.8, hint 1.
/// The client may let Consul filter the instances, or read their checks itself.
#[test_kit::test(start_paused = true)]
async fn a_critical_instance_gets_no_customers() {
    let client = ConsulClient::new("agent:1").with_transport(Arc::new(CriticalInstance));
    let found = timeout(Duration::from_secs(5), client.healthy_services("web")).await;
    assert_eq!(
        found,
        Ok(Ok(Vec::new())),
        "expected an empty list: a check of the only instance is critical"
    );
}

/// Section 1.9. An answer with the same list is not reported.
#[test_kit::test(start_paused = true)]
async fn a_watch_blocks_at_the_index_of_the_last_answer() {
    let script = Script::new(&[NO_INSTANCE, NO_INSTANCE, ONE_INSTANCE]);
    let mut watch = ConsulClient::new("agent:1")
        .with_transport(script.clone())
        .watch_service("web");

    for instances in [0, 1] {
        let list = timeout(Duration::from_secs(5), watch.next())
            .await
            .expect("`next` should return a list within 5 s");
        assert_eq!(
            list.map(|list| list.len()),
            Ok(instances),
            "expected an empty list first, and then a list with one instance"
        );
    }

    let second = &script.requests("")[1];
    let blocking = [parameter(second, "index"), parameter(second, "wait")];
    assert_eq!(
        blocking,
        [Some(CONSUL_INDEX), Some("30s")],
        "expected `index` and `wait` in the second query"
    );
}

/// Section 1.11, hint 1. The report has the addresses of one backend and the error of the other.
#[test_kit::test(start_paused = true)]
async fn consul_is_heard_while_etcd_is_down() {
    let script = Script::new(&[ONE_INSTANCE]);
    let discovery = UnifiedDiscovery::new()
        .with_etcd_client(EtcdClient::new(vec!["a:1".into()]).with_transport(script.clone()))
        .with_consul_client(ConsulClient::new("agent:1").with_transport(script));

    let report = discovery.report("web").await;
    assert_eq!(
        report.addresses,
        ["[fd00::1]:80"],
        "expected Consul's instance, in brackets"
    );
    assert_eq!(
        report.etcd_error,
        Some(EtcdError::ConnectionFailed),
        "expected the error of etcd"
    );
}

/// Section 1.11, hint 1. Both backends hang, and each has a timeout of 5 s.
#[test_kit::test(start_paused = true)]
async fn two_frozen_backends_time_out_together() {
    let script = Script::new(&[
        Answer::hang("/kv/range"),
        Answer::hang("/health/service/web"),
    ]);
    let discovery = UnifiedDiscovery::new()
        .with_etcd_client(EtcdClient::new(vec!["a:1".into()]).with_transport(script.clone()))
        .with_consul_client(ConsulClient::new("agent:1").with_transport(script));

    let report = timeout(Duration::from_secs(6), discovery.report("web"))
        .await
        .expect("expected a report after 5 s: the backends are asked at the same time");
    assert_eq!(
        (report.etcd_error, report.consul_error),
        (Some(EtcdError::Timeout), Some(ConsulError::Timeout)),
        "expected the error of each backend"
    );
}
