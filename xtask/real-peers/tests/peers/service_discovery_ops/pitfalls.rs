//! Tests how the reference handles the ungraded pitfalls in section 1.13 of the handout.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU16, Ordering};
use std::time::{Duration, Instant};

use futures_util::future::BoxFuture;
use futures_util::{FutureExt, StreamExt, stream};
use libtest_mimic::Failed;
use serde_json::json;
use service_discovery_ops::{
    ConsulClient, ConsulError, ConsulServiceConfig, DnsServiceDiscovery, EtcdClient, EtcdError,
    HealthCheck, HttpRequest, HttpResponse, Transport, UnifiedDiscovery, WatchEvent, WatchStream,
};
use tokio::net::TcpSocket;

use super::consul::instance;
use super::etcd::{Gate, client, compact, post};
use super::servers::{Backend, consul, etcd};
use super::{in_time, until};

const KEY: &str = "/w/key";

/// Returns a connected watch on `KEY`, and a gate that can delay its reconnection.
async fn connected_watch(direct: &EtcdClient) -> Result<(WatchStream, Arc<Gate>), Failed> {
    let gate = Arc::new(Gate::default());
    let gated = direct.clone().with_transport(gate.clone());
    let mut watch = gated.watch(KEY).await?;
    watch.next().await?;
    direct.put(KEY, "first").await?;
    assert_eq!(next_value(&mut watch).await?.as_deref(), Some("first"));
    Ok((watch, gate))
}

/// Waits for the next event, and returns the value that it implies for `KEY`.
async fn next_value(watch: &mut WatchStream) -> Result<Option<String>, EtcdError> {
    Ok(match in_time("an event", watch.next()).await? {
        WatchEvent::Snapshot(mut pairs) => pairs.pop().map(|(_, value)| value),
        WatchEvent::Put { value, .. } => Some(value),
        WatchEvent::Delete { .. } => None,
    })
}

fn restart(member: &mut Backend) -> io::Result<()> {
    member.server.kill()?;
    member.restart()
}

pub async fn old_versions_of_etcd() -> Result<(), Failed> {
    let mut members = etcd::<1>()?;
    let direct = client(&members).with_timeout(super::DEADLINE);
    let (mut watch, gate) = connected_watch(&direct).await?;

    let closed = gate.close().await;
    restart(&mut members[0])?;
    // The key is `KEY` in Base64.
    let deletion = post(&members[0], "deleterange", json!({"key": "L3cva2V5"}))?;
    let compaction = json!({"revision": deletion["header"]["revision"], "physical": true});
    post(&members[0], "compaction", compaction)?;
    drop(closed);
    let value = next_value(&mut watch).await?;
    assert_eq!(value, None, "after a deletion at the compacted revision");
    drop(watch);

    let (mut watch, gate) = connected_watch(&direct).await?;
    let closed = gate.close().await;
    restart(&mut members[0])?;
    for _ in 0..5 {
        direct.put(KEY, &"x".repeat(1_000_000)).await?;
    }
    direct.put(KEY, "last").await?;
    drop(closed);
    // Newer versions send the five large values first.
    while next_value(&mut watch).await?.as_deref() != Some("last") {}
    Ok(())
}

pub async fn restore_that_has_caught_up() -> Result<(), Failed> {
    let mut members = etcd::<1>()?;
    let direct = client(&members).with_timeout(super::DEADLINE);
    let (mut unaware, first_gate) = connected_watch(&direct).await?;
    let (mut notified, second_gate) = connected_watch(&direct).await?;

    // Replace the history with a longer one, while neither watch can reconnect.
    let first_closed = first_gate.close().await;
    let second_closed = second_gate.close().await;
    members[0].server.kill()?;
    std::fs::remove_dir_all(members[0].server.folder().join("data"))?;
    members[0].restart()?;
    for _ in 0..5 {
        direct.put("/other", "").await?;
    }
    direct.put(KEY, "later").await?;

    drop(first_closed);
    let later = || (KEY.to_owned(), "later".to_owned());
    let event = loop {
        // Skip the put that setting up the second watch made before the restore.
        match in_time("an event", unaware.next()).await? {
            WatchEvent::Put { value, .. } if value == "first" => {}
            event => break event,
        }
    };
    let (key, value) = later();
    assert_eq!(event, WatchEvent::Put { key, value }, "no sign of the loss");

    // Imitate a restore with `--bump-revision` and `--mark-compacted`.
    compact(&members[0])?;
    drop(second_closed);
    let event = in_time("an event", notified.next()).await?;
    assert_eq!(event, WatchEvent::Snapshot(vec![later()]));
    Ok(())
}

pub async fn defaults_of_consul() -> Result<(), Failed> {
    let (agent, name_server) = consul()?;
    let client = ConsulClient::new(&agent.address.to_string()).with_timeout(super::DEADLINE);

    client.kv_put("a", b"kept").await?;
    for key in ["a\n", "\ta", "b/.\t./a"] {
        // Consul may refuse such a key.
        let _ = client.kv_put(key, b"other").await;
        let value = client.kv_get("a").await?;
        assert_eq!(value, Some(b"kept".to_vec()), "`a` after a put of {key:?}");
    }

    // This socket never listens, so the health check fails.
    let closed = TcpSocket::new_v4()?;
    closed.bind(([127, 0, 0, 1], 0).into())?;
    let check = Some(HealthCheck {
        http: None,
        tcp: Some(closed.local_addr()?.to_string()),
        interval: Duration::from_secs(60),
        timeout: Duration::from_secs(1),
    });
    let failing = ConsulServiceConfig {
        check,
        ..instance("1", "10.0.0.1")
    };
    client.register_service(failing).await?;
    for number in 1..=40 {
        let config = instance(&number.to_string(), &format!("10.0.0.{number}"));
        client.register_service(config).await?;
    }
    until("40 instances pass, one of which had a check", async || {
        let found = client.healthy_services("web").await;
        found.is_ok_and(|instances| instances.len() == 40)
    })
    .await;

    let dns = DnsServiceDiscovery::new("service.consul").with_name_server(name_server);
    until("DNS has 40 instances, more than a datagram", async || {
        let found = dns.discover_srv("web").await;
        found.is_ok_and(|endpoints| endpoints.len() == 40)
    })
    .await;
    Ok(())
}

/// A transport that answers immediately with status 200, a fixed header, and a body that depends on
/// the request's number.
struct StubTransport {
    header: (&'static str, &'static str),
    body: fn(u16) -> String,
    requests: AtomicU16,
}

fn stub_transport(
    header: (&'static str, &'static str),
    body: fn(u16) -> String,
) -> Arc<StubTransport> {
    Arc::new(StubTransport {
        header,
        body,
        requests: AtomicU16::new(0),
    })
}

impl Transport for StubTransport {
    fn send(&self, _: HttpRequest) -> BoxFuture<'static, io::Result<HttpResponse>> {
        let body = (self.body)(self.requests.fetch_add(1, Ordering::Relaxed));
        let (name, value) = self.header;
        let headers = vec![(name.to_owned(), value.to_owned())];
        let chunks = stream::iter([Ok(body.into_bytes())]).boxed();
        async { Ok(HttpResponse::new(200, headers, chunks)) }.boxed()
    }
}

pub async fn filtered_answers_are_refusals() -> Result<(), Failed> {
    let filtered = stub_transport(("x-consul-results-filtered-by-acls", "true"), |_| {
        "[]".into()
    });
    let client = ConsulClient::new("agent").with_transport(filtered);
    let discovery = UnifiedDiscovery::new().with_consul_client(client.clone());
    for error in [
        client.healthy_services("web").await.err(),
        client.watch_service("web").next().await.err(),
        discovery.report("web").await.consul_error,
    ] {
        let is_refusal = matches!(error, Some(ConsulError::Status(403, _)));
        assert!(is_refusal, "expected `Status(403, …)`, got {error:?}");
    }
    Ok(())
}

pub async fn foreign_json_is_an_error() -> Result<(), Failed> {
    let other = stub_transport(("server", "other"), |_| r#"{"status":"ok"}"#.into());
    let client = EtcdClient::new(vec!["member".into()]).with_transport(other);
    let errors = vec![
        client.get_prefix("/w/").await.err(),
        client.grant_lease(30).await.err(),
        client.keep_alive(1).await.err(),
    ];
    assert_eq!(errors, vec![Some(EtcdError::InvalidResponse); 3]);
    Ok(())
}

pub async fn queries_have_a_rate_limit() -> Result<(), Failed> {
    let changing = stub_transport(("x-consul-index", "1"), |port| {
        let service = json!({"ID": "1", "Service": "web", "Port": port});
        json!([{"Node": {"Address": "10.0.0.1"}, "Service": service}]).to_string()
    });
    let client = ConsulClient::new("agent").with_transport(changing);
    let mut watch = client.watch_service("web");
    let started = Instant::now();
    for port in 0..3 {
        assert_eq!(watch.next().await?[0].port, port);
    }
    let took = started.elapsed();
    assert!(
        took >= Duration::from_millis(400),
        "expected 200 ms between two queries, but three took {took:?}"
    );
    Ok(())
}
