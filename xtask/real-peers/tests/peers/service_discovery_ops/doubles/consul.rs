//! Runs the script `consul.txt` on the double and on the real server.

use std::sync::Arc;

use libtest_mimic::Failed;
use serde_json::{Value, json};
use tokio::net::TcpSocket;

use super::super::servers::{TOKEN, consul_with_policy};
use super::super::until;
use super::hidden::consul_server::Consul;
use super::hidden::http::serve;
use super::http_client;
use crate::transcript::{Transcript, steps};

pub async fn compare() -> Result<(), Failed> {
    let (real, _) = consul_with_policy("deny")?;
    let double = Arc::new(Consul::default());
    double.set_index(100);
    double.state().token = Some(TOKEN);
    // This socket never listens, so health checks on it fail.
    let closed = TcpSocket::new_v4()?;
    closed.bind(([127, 0, 0, 1], 0).into())?;
    let script = include_str!("consul.txt").replace("CLOSED", &closed.local_addr()?.to_string());
    let double = run(&serve(double).await, &script).await?;
    double.compare_with(run(&real.address.to_string(), &script).await?)
}

async fn run(address: &str, script: &str) -> Result<Transcript, Failed> {
    let client = http_client()?;
    let mut transcript = Transcript::default();
    let mut header_name = "X-Consul-Token".to_owned();
    let mut header_value = TOKEN.to_owned();
    for step in steps(script) {
        let line = step.replace("TOKEN", TOKEN);
        let mut words = line.splitn(3, ' ');
        let verb = words.next().unwrap_or_default();
        let path = words.next().unwrap_or_default();
        let rest = words.next().unwrap_or_default();
        if verb == "header" {
            header_name = path.to_owned();
            header_value = rest.to_owned();
            continue;
        }

        let send = async |method: &str, body: &str| -> Result<Value, Failed> {
            let request = client.request(method.parse()?, format!("http://{address}/v1/{path}"));
            let response = request
                .header(&header_name, &header_value)
                .body(body.to_owned())
                .send()
                .await?;
            let status = response.status().as_u16();
            let has_index = response.headers().contains_key("x-consul-index");
            let body = response.text().await?;
            Ok(match status {
                200 => json!({"has index": has_index, "body": essentials(&body)}),
                _ => json!(status),
            })
        };

        if verb == "wait" {
            let has_length =
                |answer: Value| answer["body"].as_array().map(Vec::len) == rest.parse().ok();
            until(step, async || send("GET", "").await.is_ok_and(has_length)).await;
        } else {
            transcript.record(step, send(verb, rest).await?.to_string());
        }
    }
    Ok(transcript)
}

/// Keeps only the fields that describe a key or an instance, and sorts lists for comparison.
fn essentials(body: &str) -> Value {
    let Ok(Value::Array(entries)) = serde_json::from_str(body) else {
        return body.trim().into();
    };
    let sorted = |mut items: Vec<Value>| {
        items.sort_by_key(Value::to_string);
        Value::from(items)
    };
    let pick = |object: &Value, names: &[&str]| {
        names
            .iter()
            .map(|&name| object[name].clone())
            .collect::<Value>()
    };
    let describe = |entry: &Value| {
        let checks = entry["Checks"].as_array().into_iter().flatten();
        let checks = checks.map(|check| pick(check, &["CheckID", "ServiceID", "Status"]));
        json!([
            pick(entry, &["Key", "Value", "Flags"]),
            pick(&entry["Node"], &["Address", "Datacenter"]),
            pick(
                &entry["Service"],
                &["ID", "Service", "Tags", "Address", "Port"]
            ),
            sorted(checks.collect()),
        ])
    };
    sorted(entries.iter().map(describe).collect())
}
