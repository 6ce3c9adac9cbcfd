//! Runs the script `etcd.txt` on the double and on the real server.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use libtest_mimic::Failed;
use serde_json::{Value, json};

use super::super::servers::etcd;
use super::hidden::etcd_server::Etcd;
use super::hidden::http::serve;
use super::http_client;
use crate::transcript::{Transcript, steps};

pub async fn compare() -> Result<(), Failed> {
    let [real] = etcd()?;
    let double = run(&serve(Etcd::start_at(1)).await).await?;
    double.compare_with(run(&real.address.to_string()).await?)
}

async fn run(address: &str) -> Result<Transcript, Failed> {
    let client = http_client()?;
    let mut transcript = Transcript::default();
    for step in steps(include_str!("etcd.txt")) {
        let (path, body) = step.split_once(' ').expect("a path and a body");
        let (path, results) = path.split_once(':').unwrap_or((path, ""));
        let request = client
            .post(format!("http://{address}/v3/{path}"))
            .body(with_base64(body));
        let response = request.send().await?;
        let answer = match (response.status().as_u16(), results.parse()) {
            (200, Ok(results)) => read_watch(response, results).await?,
            (200, Err(_)) => without_noise(response.json().await?),
            // Error texts, and the status for a failed precondition, vary between etcd versions.
            (status, _) => {
                let error: Value = response.json().await?;
                json!({"is 404": status == 404, "class": status / 100, "code": error["code"]})
            }
        };
        transcript.record(step, answer.to_string());
    }
    Ok(transcript)
}

/// Encodes the single-quoted parts of `body` in Base64.
fn with_base64(body: &str) -> String {
    let encode = |(index, part): (usize, &str)| match index % 2 {
        0 => part.to_owned(),
        _ => format!("\"{}\"", STANDARD.encode(part.replace("\\0", "\0"))),
    };
    body.split('\'').enumerate().map(encode).collect()
}

/// Reads the first `count` results of a watch. Each event counts separately, because the server may
/// batch events in any way.
async fn read_watch(mut response: reqwest::Response, count: usize) -> Result<Value, Failed> {
    let mut results = Vec::new();
    let mut unread = Vec::new();
    while results.len() < count {
        let Some(end) = unread.iter().position(|&byte| byte == b'\n') else {
            unread.extend(response.chunk().await?.ok_or("the watch has ended")?);
            continue;
        };
        let mut line = without_noise(serde_json::from_slice(&unread[..end])?);
        unread.drain(..=end);
        match line["result"]
            .get_mut("events")
            .and_then(Value::as_array_mut)
        {
            Some(events) => results.append(events),
            None => results.push(line),
        }
    }
    Ok(results.into())
}

/// Leaves out the ids of the cluster, the headers inside a transaction, and the seconds that a
/// lease has left.
fn without_noise(mut answer: Value) -> Value {
    if let Some(result) = answer.get_mut("result") {
        *result = without_noise(result.take());
    }
    if let Some(header) = answer.get_mut("header") {
        *header = header["revision"].take();
    }
    let responses = answer.get_mut("responses").and_then(Value::as_array_mut);
    for response in responses
        .into_iter()
        .flatten()
        .filter_map(Value::as_object_mut)
    {
        for part in response.values_mut().filter_map(Value::as_object_mut) {
            part.remove("header");
        }
    }
    if answer.get("grantedTTL").is_some() {
        answer["TTL"] = answer["TTL"].is_string().into();
    }
    answer
}
