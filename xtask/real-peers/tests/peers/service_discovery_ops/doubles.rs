//! The servers of the hidden tests answer as the real ones do.

pub mod consul;
pub mod dns;
pub mod etcd;

/// The hidden tests' servers, of which the comparisons use only a part.
#[allow(dead_code)]
#[path = "../../../../../crates/service-discovery-ops/hidden"]
mod hidden {
    pub mod consul_server;
    pub mod etcd_json;
    pub mod etcd_server;
    pub mod etcd_store;
    pub mod http;
    pub mod lacking;
    pub mod name_server;
}

use std::collections::HashMap;

use libtest_mimic::Failed;

use hidden::consul_server::Consul;
use hidden::etcd_server::Etcd;
use hidden::http::{Received, Server};
use hidden::lacking::lacking_calls;

pub async fn lacking_calls_are_named() -> Result<(), Failed> {
    let request = |method: &str, path: &str| Received {
        method: method.to_owned(),
        path: path.to_owned(),
        query: HashMap::new(),
        headers: HashMap::new(),
        body: Vec::new(),
    };
    let etcd = Etcd::start();
    let consul = std::sync::Arc::new(Consul::default());
    etcd.clone()
        .answer(request("POST", "/v3/lease/grant"))
        .await;
    consul.clone().answer(request("GET", "/v1/kv/absent")).await;
    assert_eq!(lacking_calls(), [""; 0], "after known calls");
    etcd.answer(request("POST", "/v3/maintenance/status")).await;
    consul.answer(request("GET", "/v1/catalog/services")).await;
    assert_eq!(
        lacking_calls(),
        ["/v3/maintenance/status", "GET /v1/catalog/services"]
    );
    Ok(())
}

fn http_client() -> reqwest::Result<reqwest::Client> {
    reqwest::Client::builder()
        .no_proxy()
        .timeout(super::DEADLINE)
        .build()
}
