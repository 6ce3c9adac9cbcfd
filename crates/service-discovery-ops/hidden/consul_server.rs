//! A double of a Consul agent's HTTP API, with health checks, blocking queries, keys and ACLs.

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

use super::http::{Received, Reply, Server};
use super::lacking::lacks;

const DEFAULT_WAIT: Duration = Duration::from_secs(300);
const MAX_WAIT: Duration = Duration::from_secs(600);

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

/// An instance that a test adds to the catalogue directly.
#[derive(Clone)]
pub struct Instance {
    pub id: String,
    pub name: &'static str,
    pub address: &'static str,
    pub port: u16,
    pub node_address: &'static str,
    /// The status of the node's check, followed by those of the instance's own checks.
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
    /// The bodies of the registrations by id, with field names in lower case: Consul ignores their
    /// case.
    pub registered: HashMap<String, Value>,
    pub keys: HashMap<String, Vec<u8>>,
    /// If set, ACLs deny everything to requests without this token.
    pub token: Option<&'static str>,
    /// Whether to answer `false` when a key is written.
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
        // Indices are not consecutive, since other writes to the cluster use them too.
        self.index.send_modify(|index| *index += 3);
    }

    pub fn set_index(&self, index: u64) {
        self.index.send_replace(index);
    }

    /// Holds a blocking query until the index exceeds the query's, or its wait is over.
    async fn block(&self, query: &HashMap<String, String>) -> Result<(), Reply> {
        let wait = query.get("wait").filter(|wait| !wait.is_empty());
        let wait = match wait.map(|wait| duration(&json!(wait))) {
            Some(None) => return Err(Reply::new(400, "Invalid wait time")),
            Some(Some(wait)) if !wait.is_zero() => wait.min(MAX_WAIT),
            _ => DEFAULT_WAIT,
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
        let passing = query.get("passing").map(|value| value.to_lowercase());
        let only_passing = match passing.as_deref() {
            Some("" | "1" | "t" | "true") => true,
            None | Some("0" | "f" | "false") => false,
            Some(_) => return Reply::new(400, "Invalid value for ?passing"),
        };
        let is_selected = |entry: &Value| {
            let service = &entry["Service"];
            let has_name =
                text(&service["Service"]).is_some_and(|own| own.eq_ignore_ascii_case(name));
            let has_tag = query
                .get("tag")
                .is_none_or(|tag| items(&service["Tags"]).any(|own| own == tag));
            let passes = items(&entry["Checks"]).all(|check| check["Status"] == "passing");
            has_name && has_tag && (passes || !only_passing)
        };

        // Consul promises no order, so change it with every answer.
        let mut state = self.state();
        state.instances.reverse();
        let preset = state.instances.iter().map(Instance::entry);
        let registered = state.registered.iter().map(registered_entry);
        let entries = preset.chain(registered).filter(is_selected);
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
                    "Key": key, "Value": value, "Flags": 0, "LockIndex": 0,
                    "CreateIndex": index, "ModifyIndex": index,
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
        let Some(name) = text(&body["name"]) else {
            return Reply::new(400, "Missing service name");
        };
        let id = text(&body["id"]).unwrap_or(name).to_owned();
        let mut check = first_check(&body).cloned();
        if check.as_ref().is_some_and(|check| !is_valid_check(check)) {
            return Reply::new(400, "Invalid check: it needs a valid Interval or TTL");
        }

        // An instance that registers again without a check keeps its old one by default.
        let mut state = self.state();
        let replaces = request
            .query
            .get("replace-existing-checks")
            .is_some_and(|value| value.is_empty() || value == "true");
        if check.is_none() && !replaces {
            check = state.registered.get(&id).map(|old| old["check"].clone());
        }
        body["check"] = check.into();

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

    /// Returns whether the ACLs allow the request. An unknown token is an error.
    fn authorize(&self, request: &Received) -> Result<bool, Reply> {
        let bearer = request
            .headers
            .get("authorization")
            .and_then(|value| value.strip_prefix("Bearer "));
        let tokens = [
            request.query.get("token"),
            request.headers.get("x-consul-token"),
        ];
        let token = tokens
            .into_iter()
            .flatten()
            .map(String::as_str)
            .chain(bearer)
            .find(|token| !token.is_empty());
        match (self.state().token, token) {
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

        let method = request.method.as_str();
        let path = request.path.as_str();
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
    if method != expected {
        return Err(Reply::new(405, format!("method {method} not allowed")));
    }
    Ok(())
}

/// Returns the first check that a registration defines, in either `Check` or `Checks`.
fn first_check(registration: &Value) -> Option<&Value> {
    let kinds = ["http", "tcp", "ttl"];
    std::iter::once(&registration["check"])
        .chain(items(&registration["checks"]))
        .find(|check| kinds.iter().any(|&kind| text(&check[kind]).is_some()))
}

fn is_valid_check(check: &Value) -> bool {
    let is_periodic = text(&check["http"]).or(text(&check["tcp"])).is_some();
    let period = duration(&check[if is_periodic { "interval" } else { "ttl" }]);
    let has_bad_timeout =
        text(&check["timeout"]).is_some() && duration(&check["timeout"]).is_none();
    period.is_some_and(|period| !period.is_zero()) && !has_bad_timeout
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

/// Builds the health entry of an instance that a client has registered. The double runs no checks,
/// so they keep their initial status.
fn registered_entry((id, body): (&String, &Value)) -> Value {
    let or = |field: &str, default: Value| body.get(field).cloned().unwrap_or(default);
    let service = json!({
        "ID": id, "Service": body["name"], "Tags": or("tags", json!([])),
        "Address": or("address", json!("")), "Port": or("port", json!(0)),
    });
    let mut statuses = vec!["passing"];
    if body["check"].is_object() {
        statuses.push(body["check"]["status"].as_str().unwrap_or("critical"));
    }
    entry("127.0.0.1", service, &statuses)
}

/// Builds one item of a health answer. The first of `statuses` is that of the node.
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

/// Reads a string field. As in Go, an empty string counts as absent.
pub fn text(field: &Value) -> Option<&str> {
    field.as_str().filter(|text| !text.is_empty())
}

fn items(field: &Value) -> impl Iterator<Item = &Value> {
    field.as_array().into_iter().flatten()
}

/// Converts field names to lower case and drops null fields, because Go ignores both case and
/// nulls.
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

/// Parses a Go duration, which is a string such as `1m30.5s` or a number of nanoseconds.
pub fn duration(field: &Value) -> Option<Duration> {
    let Some(mut rest) = text(field) else {
        return field.as_u64().map(Duration::from_nanos);
    };
    if rest == "0" {
        return Some(Duration::ZERO);
    }

    let mut nanoseconds = 0.0;
    while !rest.is_empty() {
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
