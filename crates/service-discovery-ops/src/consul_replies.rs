//! The answers of Consul's HTTP API, as far as the client reads them.

use serde::Deserialize;

/// An item of `/v1/health/service/{name}`.
#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct HealthEntry {
    pub(crate) node: Node,
    pub(crate) service: Service,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Node {
    pub(crate) address: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Service {
    #[serde(rename = "ID")]
    pub(crate) id: String,
    #[serde(rename = "Service")]
    pub(crate) name: String,
    pub(crate) address: Option<String>,
    /// Consul leaves out a port of 0.
    #[serde(default)]
    pub(crate) port: u16,
}

/// An item of `/v1/kv/{key}`.
#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct KvEntry {
    /// The value in base64, or `None` if it is empty.
    pub(crate) value: Option<String>,
}
