//! Runs a script's calls through etcd's JSON gateway, and formats the answers like the registry's.

use std::io::{BufRead as _, BufReader, Error, Result};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use serde_json::{Value, json};
use service_registry::{Compare, CompareResult, CompareTarget, SortOrder, TxnOp};

use super::registry_calls::{Call, format_entry};

pub struct Etcd {
    port: u16,
    /// The revision at which the script began. The script's revisions are relative to it.
    start: u64,
    leases: Vec<u64>,
}

impl Etcd {
    /// Prepares etcd for a new script by deleting all keys.
    pub fn new(port: u16) -> Result<Self> {
        let mut etcd = Self {
            port,
            start: 0,
            leases: Vec::new(),
        };
        let deletion = etcd.post("kv/deleterange", &range("", true))?;
        etcd.start = number(&deletion["header"]["revision"]);
        Ok(etcd)
    }

    fn send(&self, path: &str, body: &Value) -> Result<ureq::Body> {
        let url = format!("http://127.0.0.1:{}/v3/{path}", self.port);
        let request = ureq::post(url).config().http_status_as_error(false).build();
        let answer = request.send(body.to_string()).map_err(Error::other)?;
        Ok(answer.into_body())
    }

    fn post(&self, path: &str, body: &Value) -> Result<Value> {
        let text = self
            .send(path, body)?
            .read_to_string()
            .map_err(Error::other)?;
        Ok(serde_json::from_str(&text)?)
    }

    pub fn call(&mut self, call: &Call) -> Result<String> {
        let answer = match call {
            Call::Run(op) => self.txn(&[], std::slice::from_ref(op), &[])?,
            Call::Txn {
                compare,
                success,
                failure,
            } => self.txn(compare, success, failure)?,
            Call::Compact(revision) => {
                self.post("kv/compaction", &json!({"revision": self.start + revision}))?
            }
            Call::Grant => {
                let lease = self.post("lease/grant", &json!({"TTL": 10_000}))?;
                self.leases.push(number(&lease["ID"]));
                lease
            }
            Call::Revoke(grant) => {
                self.post("lease/revoke", &json!({"ID": self.leases[*grant]}))?
            }
        };

        let text = match call {
            _ if answer["error"].is_string() => "refused".to_owned(),
            Call::Run(_) | Call::Txn { .. } => {
                let responses = answer["responses"].as_array().into_iter().flatten();
                let responses: Vec<String> =
                    responses.map(|response| self.response(response)).collect();
                format!("{}: {}", answer["succeeded"] == true, responses.join("; "))
            }
            _ => "done".to_owned(),
        };

        let current = self.post("kv/range", &range("", false))?;
        let revision = number(&current["header"]["revision"]) - self.start;
        Ok(format!("{text}, revision {revision}"))
    }

    fn txn(&self, compare: &[Compare], success: &[TxnOp], failure: &[TxnOp]) -> Result<Value> {
        let compare: Vec<Value> = compare
            .iter()
            .map(|compare| self.comparison(compare))
            .collect();
        let [success, failure] = [success, failure].map(|ops| {
            ops.iter()
                .map(|op| self.operation(op))
                .collect::<Vec<Value>>()
        });
        self.post(
            "kv/txn",
            &json!({"compare": compare, "success": success, "failure": failure}),
        )
    }

    /// Converts a script's revision to etcd's. In both, 0 means that the key does not exist.
    fn revision(&self, revision: u64) -> u64 {
        match revision {
            0 => 0,
            revision => self.start + revision,
        }
    }

    fn comparison(&self, compare: &Compare) -> Value {
        let (name, field, value) = match &compare.target {
            CompareTarget::Version(version) => ("VERSION", "version", json!(version)),
            CompareTarget::CreateRevision(revision) => {
                ("CREATE", "create_revision", json!(self.revision(*revision)))
            }
            CompareTarget::ModRevision(revision) => {
                ("MOD", "mod_revision", json!(self.revision(*revision)))
            }
            CompareTarget::Value(value) => ("VALUE", "value", json!(BASE64.encode(value))),
            CompareTarget::Lease(lease) => ("LEASE", "lease", json!(lease)),
        };
        let result = match compare.result {
            CompareResult::Equal => "EQUAL",
            CompareResult::Greater => "GREATER",
            CompareResult::Less => "LESS",
            CompareResult::NotEqual => "NOT_EQUAL",
        };
        json!({"key": BASE64.encode(&compare.key), "target": name, "result": result, field: value})
    }

    fn operation(&self, operation: &TxnOp) -> Value {
        match operation {
            TxnOp::Get { key, options } => {
                let mut request = range(key, options.prefix);
                request["revision"] = json!(self.revision(options.revision.unwrap_or(0)));
                request["limit"] = json!(options.limit.unwrap_or(0));
                request["keys_only"] = json!(options.keys_only);
                if options.sort_order == SortOrder::Descend {
                    request["sort_order"] = json!("DESCEND");
                }
                json!({"request_range": request})
            }
            TxnOp::Put {
                key,
                value,
                options,
            } => {
                let lease = options.lease.map_or(0, |grant| self.leases[grant as usize]);
                let key = BASE64.encode(key);
                let value = BASE64.encode(value);
                let request = json!({"key": key, "value": value, "lease": lease, "prev_kv": true});
                json!({"request_put": request})
            }
            TxnOp::Delete { key, prefix } => {
                let mut request = range(key, *prefix);
                request["prev_kv"] = json!(true);
                json!({"request_delete_range": request})
            }
        }
    }

    fn response(&self, response: &Value) -> String {
        if let Some(found) = response.get("response_range") {
            format!(
                "{} of {}",
                self.format_entries(&found["kvs"]),
                number(&found["count"])
            )
        } else if let Some(put) = response.get("response_put") {
            let before = put.get("prev_kv").map(|kv| json!([kv])).unwrap_or_default();
            format!("put over {}", self.format_entries(&before))
        } else {
            let deletion = &response["response_delete_range"];
            format!(
                "{} deleted {}",
                number(&deletion["deleted"]),
                self.format_entries(&deletion["prev_kvs"])
            )
        }
    }

    fn format_entries(&self, kvs: &Value) -> String {
        let kvs = kvs.as_array().into_iter().flatten().map(|kv| {
            let created = number(&kv["create_revision"]) - self.start;
            let modified = number(&kv["mod_revision"]) - self.start;
            let lease = number(&kv["lease"]);
            format_entry(
                &String::from_utf8_lossy(&bytes(&kv["key"])),
                &bytes(&kv["value"]),
                [created, modified, number(&kv["version"])],
                self.leases.iter().position(|id| *id == lease),
            )
        });
        format!("[{}]", kvs.collect::<Vec<_>>().join(", "))
    }

    /// Returns all events, starting at revision `from`.
    pub fn events(&self, from: u64) -> Result<Vec<String>> {
        // Write a marker, so that we know when to stop reading the watch.
        let marker = json!({"key": BASE64.encode("last")});
        let marker_revision = number(&self.post("kv/put", &marker)?["header"]["revision"]);

        let mut request = range("", true);
        request["start_revision"] = json!(self.start + from);
        let answer = self.send("watch", &json!({"create_request": request}))?;

        let mut events = Vec::new();
        for line in BufReader::new(answer.into_reader()).lines() {
            let response: Value = serde_json::from_str(&line?)?;
            for event in response["result"]["events"]
                .as_array()
                .into_iter()
                .flatten()
            {
                let revision = number(&event["kv"]["mod_revision"]);
                if revision == marker_revision {
                    return Ok(events);
                }
                let revision = revision - self.start;
                let change = if event["type"] == "DELETE" {
                    let key = bytes(&event["kv"]["key"]);
                    format!("{} deleted", String::from_utf8_lossy(&key))
                } else {
                    self.format_entries(&json!([event["kv"]]))
                };
                events.push(format!("{revision}: {change}"));
            }
        }
        Err(Error::other("the watch has ended"))
    }
}

/// Builds the range for a key or a prefix. For a prefix, etcd needs the first key after it. The
/// script's keys are never empty, and always ASCII.
fn range(key: &str, prefix: bool) -> Value {
    let mut end = key.as_bytes().to_vec();
    match end.last_mut() {
        Some(last) => *last += 1,
        None => end.push(0xff),
    }
    let key = BASE64.encode(if key.is_empty() { "\0" } else { key });
    if prefix {
        json!({"key": key, "range_end": BASE64.encode(end)})
    } else {
        json!({"key": key})
    }
}

/// Parses a number, which the gateway encodes as a string and omits if it is 0.
fn number(value: &Value) -> u64 {
    value
        .as_str()
        .and_then(|text| text.parse().ok())
        .unwrap_or(0)
}

fn bytes(value: &Value) -> Vec<u8> {
    BASE64
        .decode(value.as_str().unwrap_or_default())
        .unwrap_or_default()
}
