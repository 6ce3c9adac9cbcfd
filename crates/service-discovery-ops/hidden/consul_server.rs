//! A Consul agent as its HTTP API shows it: instances with checks, blocking queries, keys and a token.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use futures_util::future::BoxFuture;
use futures_util::{FutureExt, StreamExt, stream};
use serde_json::{Value, json};
use tokio::sync::watch;
use tokio::time::timeout;

use super::http::{Received, Reply, Server, secs};
use super::lacking::lacks;

/// Parameters that would change an answer, and that this agent does not implement.
const LACKING: [&str; 9] = [
    "filter",
    "node-meta",
    "recurse",
    "keys",
    "cas",
    "acquire",
    "release",
    "flags",
    "hash",
];

#[derive(Clone)]
pub struct Instance {
    pub id: String,
    pub name: &'static str,
    pub address: &'static str,
    pub port: u16,
    pub node_address: &'static str,
    /// The check of the node, then those of the instance.
    pub checks: Vec<&'static str>,
}

/// A passing instance of `web`.
pub fn web(id: &str) -> Instance {
    Instance {
        id: id.to_owned(),
        name: "web",
        address: "10.0.0.2",
        port: 80,
        node_address: "10.9.9.9",
        checks: vec!["passing", "passing"],
    }
}

#[derive(Default)]
pub struct State {
    pub instances: Vec<Instance>,
    /// The bodies of the registrations by id, with field names in lower case: Consul ignores their case.
    pub registered: HashMap<String, Value>,
    pub keys: HashMap<String, Vec<u8>>,
    /// With a token, the default policy of the ACLs is `deny`.
    pub token: Option<&'static str>,
    pub refuses_writes: bool,
}

#[derive(Default)]
pub struct Consul {
    state: Mutex<State>,
    index: watch::Sender<u64>,
}

impl Consul {
    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    /// Adds the instance, or replaces the one with its id on its node.
    pub fn set(&self, new: Instance) {
        let mut state = self.state();
        state
            .instances
            .retain(|old| (&old.id, old.node_address) != (&new.id, new.node_address));
        state.instances.push(new);
        self.index.send_modify(|index| *index += 3);
    }

    pub fn set_index(&self, index: u64) {
        self.index.send_replace(index);
    }

    /// Waits as a blocking query asks.
    async fn block(&self, query: &HashMap<String, String>) -> Result<(), Reply> {
        let wait = query.get("wait").filter(|wait| !wait.is_empty());
        let wait = match wait.map(|wait| duration(&json!(wait))) {
            Some(None) => return Err(Reply::new(400, "Invalid wait time")),
            Some(Some(wait)) if !wait.is_zero() => wait.min(secs(600)),
            _ => secs(300),
        };
        let known = query.get("index").filter(|index| !index.is_empty());
        let known: u64 = known
            .map_or(Ok(0), |index| index.parse())
            .map_err(|_| Reply::new(400, "Invalid index"))?;
        if known > 0 {
            let mut index = self.index.subscribe();
            let _ = timeout(wait + wait / 16, index.wait_for(|index| *index > known)).await;
        }
        Ok(())
    }

    fn health(&self, name: &str, query: &HashMap<String, String>) -> Reply {
        let only_passing = match query
            .get("passing")
            .map(|value| value.to_lowercase())
            .as_deref()
        {
            Some("" | "1" | "t" | "true") => true,
            None | Some("0" | "f" | "false") => false,
            Some(_) => return Reply::new(400, "Invalid value for ?passing"),
        };
        let mut state = self.state();
        // Consul promises no order.
        state.instances.reverse();
        let known = state.instances.iter().map(Instance::entry);
        let entries = known
            .chain(state.registered.iter().map(registered_entry))
            .filter(|entry| {
                let all = |field: &Value| field.as_array().cloned().unwrap_or_default();
                entry["Service"]["Service"]
                    .as_str()
                    .is_some_and(|own| own.eq_ignore_ascii_case(name))
                    && query
                        .get("tag")
                        .is_none_or(|tag| all(&entry["Service"]["Tags"]).contains(&json!(tag)))
                    && (!only_passing
                        || all(&entry["Checks"])
                            .iter()
                            .all(|check| check["Status"] == "passing"))
            });
        Reply::new(200, entries.collect::<Value>())
    }

    fn key(&self, key: &str, request: &Received) -> Reply {
        let mut state = self.state();
        match (request.method.as_str(), state.keys.get(key)) {
            _ if key.is_empty() => Reply::new(400, "Missing key name"),
            ("GET", None) => Reply::new(404, ""),
            ("GET", Some(value)) if request.query.contains_key("raw") => Reply {
                chunks: stream::iter([value.clone()]).boxed(),
                ..Reply::new(200, "")
            },
            ("GET", Some(value)) => {
                let value = (!value.is_empty()).then(|| STANDARD.encode(value));
                let index = *self.index.borrow();
                let entry = json!({
                    "Key": key, "Value": value, "Flags": 0, "LockIndex": 0, "CreateIndex": index, "ModifyIndex": index,
                });
                Reply::new(200, json!([entry]))
            }
            ("PUT", _) if state.refuses_writes => Reply::new(200, "false\n"),
            ("PUT", _) => {
                state.keys.insert(key.to_owned(), request.body.clone());
                Reply::new(200, "true\n")
            }
            ("DELETE", _) => {
                state.keys.remove(key);
                Reply::new(200, "true\n")
            }
            _ => Reply::new(405, "method not allowed"),
        }
    }

    fn register(&self, request: &Received) -> Reply {
        let body = &request.body;
        let Ok(mut body @ Value::Object(_)) = serde_json::from_slice(body).map(lower_case) else {
            return Reply::new(400, "Request decode failed");
        };
        let text = |field: &Value| {
            field
                .as_str()
                .filter(|text| !text.is_empty())
                .map(str::to_owned)
        };
        let Some(name) = text(&body["name"]) else {
            return Reply::new(400, "Missing service name");
        };
        let listed = body["checks"].as_array().into_iter().flatten();
        let is_check = |check: &&Value| {
            ["http", "tcp", "ttl"]
                .iter()
                .any(|&kind| text(&check[kind]).is_some())
        };
        let check = [&body["check"]]
            .into_iter()
            .chain(listed)
            .find(is_check)
            .cloned();
        if let Some(check) = &check {
            let is_periodic = text(&check["http"]).or(text(&check["tcp"])).is_some();
            let period = duration(&check[if is_periodic { "interval" } else { "ttl" }]);
            let has_bad_timeout =
                text(&check["timeout"]).is_some() && duration(&check["timeout"]).is_none();
            if period.is_none_or(|period| period.is_zero()) || has_bad_timeout {
                return Reply::new(400, "Invalid check: it needs a valid Interval or TTL");
            }
        }
        let id = text(&body["id"]).unwrap_or(name);
        let mut state = self.state();
        let replaces = request.query.get("replace-existing-checks");
        let replaces = replaces.is_some_and(|value| value.is_empty() || value == "true");
        let kept = state.registered.get(&id).filter(|_| !replaces);
        body["check"] = check.or(kept.map(|old| old["check"].clone())).into();
        state.registered.insert(id, body);
        self.index.send_modify(|index| *index += 1);
        Reply::new(200, "")
    }

    fn deregister(&self, id: &str) -> Reply {
        if self.state().registered.remove(id).is_none() {
            return Reply::new(404, "Unknown service ID");
        }
        self.index.send_modify(|index| *index += 1);
        Reply::new(200, "")
    }

    /// Whether the request is allowed everything, or nothing. An unknown token is an error.
    fn authorize(&self, request: &Received) -> Result<bool, Reply> {
        let bearer = request
            .headers
            .get("authorization")
            .and_then(|value| value.strip_prefix("Bearer "));
        let tokens = [
            request.query.get("token"),
            request.headers.get("x-consul-token"),
        ];
        let tokens = tokens.into_iter().flatten().map(String::as_str);
        match (
            self.state().token,
            tokens.chain(bearer).find(|token| !token.is_empty()),
        ) {
            (Some(known), Some(token)) if token != known => Err(Reply::new(403, "ACL not found")),
            (Some(_), None) => Ok(false),
            _ => Ok(true),
        }
    }

    async fn call(&self, request: &Received) -> Result<Reply, Reply> {
        let is_allowed = self.authorize(request)?;
        if let Some(name) = LACKING
            .iter()
            .find(|&&name| request.query.contains_key(name))
        {
            return Err(Reply::new(400, lacks(&format!("?{name}"))));
        }
        let (method, path) = (request.method.as_str(), request.path.as_str());
        let mut reply = if let Some(name) = path.strip_prefix("/v1/health/service/") {
            expect_method(method, "GET")?;
            self.block(&request.query).await?;
            // Consul leaves out what a client may not read.
            if is_allowed {
                self.health(name, &request.query)
            } else {
                Reply::new(200, "[]")
            }
        } else if !is_allowed {
            return Err(Reply::new(403, "Permission denied"));
        } else if let Some(key) = path.strip_prefix("/v1/kv/") {
            if request.query.contains_key("index") {
                return Err(Reply::new(400, lacks("/v1/kv/{key}?index")));
            }
            self.key(key, request)
        } else if let Some(id) = path.strip_prefix("/v1/agent/service/deregister/") {
            expect_method(method, "PUT")?;
            self.deregister(id)
        } else if path == "/v1/agent/service/register" {
            expect_method(method, "PUT")?;
            self.register(request)
        } else {
            return Err(Reply::new(405, lacks(&format!("{method} {path}"))));
        };
        if method == "GET" {
            reply
                .headers
                .push(("x-consul-index".to_owned(), self.index.borrow().to_string()));
        }
        Ok(reply)
    }
}

impl Server for Consul {
    fn answer(self: Arc<Self>, request: Received) -> BoxFuture<'static, Reply> {
        async move { self.call(&request).await.unwrap_or_else(|refusal| refusal) }.boxed()
    }
}

fn expect_method(method: &str, expected: &str) -> Result<(), Reply> {
    (method == expected)
        .then_some(())
        .ok_or_else(|| Reply::new(405, format!("method {method} not allowed")))
}

impl Instance {
    fn entry(&self) -> Value {
        let service = json!({
            "ID": self.id, "Service": self.name, "Tags": [],
            "Address": self.address, "Port": self.port
        });
        entry(self.node_address, service, &self.checks)
    }
}

/// This agent runs no checks, so each keeps its first status.
fn registered_entry((id, body): (&String, &Value)) -> Value {
    let or = |field: &str, default: Value| body.get(field).cloned().unwrap_or(default);
    let service = json!({
        "ID": id, "Service": body["name"], "Tags": or("tags", json!([])),
        "Address": or("address", json!("")), "Port": or("port", json!(0)),
    });
    let own = body["check"]
        .is_object()
        .then(|| body["check"]["status"].as_str().unwrap_or("critical"));
    entry(
        "127.0.0.1",
        service,
        &["passing"].into_iter().chain(own).collect::<Vec<_>>(),
    )
}

/// The first of `statuses` is that of the node.
fn entry(node_address: &str, service: Value, statuses: &[&str]) -> Value {
    let checks = statuses.iter().enumerate().map(|(number, status)| {
        let (id, owner) = match (number, service["ID"].as_str().unwrap_or_default()) {
            (0, _) => ("serfHealth".to_owned(), ""),
            (1, owner) => (format!("service:{owner}"), owner),
            (_, owner) => (format!("service:{owner}:{number}"), owner),
        };
        json!({"Node": node_address, "CheckID": id, "ServiceID": owner, "Status": status})
    });
    json!({
        "Node": {"ID": "5f1c", "Node": node_address, "Address": node_address, "Datacenter": "dc1"},
        "Checks": checks.collect::<Value>(),
        "Service": service,
    })
}

/// Go ignores the case of field names, and reads null as absent.
fn lower_case(value: Value) -> Value {
    let fields = match value {
        Value::Object(fields) => fields,
        Value::Array(items) => return items.into_iter().map(lower_case).collect(),
        other => return other,
    };
    let fields = fields.into_iter().filter(|(_, value)| !value.is_null());
    fields
        .map(|(name, value)| (name.to_lowercase(), lower_case(value)))
        .collect()
}

/// A duration of Go: a text such as `1m30.5s`, or a number of nanoseconds.
pub fn duration(field: &Value) -> Option<Duration> {
    let Some(mut rest) = field.as_str().filter(|text| !text.is_empty()) else {
        return field.as_u64().map(Duration::from_nanos);
    };
    let mut nanoseconds = 0.0;
    while !rest.is_empty() && field != "0" {
        let (number, tail) = rest.split_at(rest.find(char::is_alphabetic)?);
        let (unit, tail) = tail.split_at(
            tail.find(|c: char| !c.is_alphabetic())
                .unwrap_or(tail.len()),
        );
        let unit = match unit {
            "ns" => 1.0,
            "us" | "µs" => 1e3,
            "ms" => 1e6,
            "s" => 1e9,
            "m" => 60e9,
            "h" => 3600e9,
            _ => return None,
        };
        nanoseconds += number.parse::<f64>().ok()? * unit;
        rest = tail;
    }
    Some(Duration::from_nanos(nanoseconds.round() as u64))
}
