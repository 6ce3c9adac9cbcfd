//! The one migration of recorded stories, which runs when their JSON is read.

use serde::{Deserialize, Deserializer};

#[derive(Deserialize)]
#[serde(untagged)]
enum Broken {
    Fields {
        guarantee: String,
        details: String,
    },
    /// Releases up to 0.6.0 joined both fields into one text.
    Text(String),
}

/// Reads the guarantee and the details of [`Finding::Broken`](super::Finding::Broken).
pub(super) fn broken<'de, D: Deserializer<'de>>(from: D) -> Result<(String, String), D::Error> {
    Ok(match Broken::deserialize(from)? {
        Broken::Fields { guarantee, details } => (guarantee, details),
        Broken::Text(text) => {
            let text = text.trim_suffix('.');
            let (guarantee, details) = text.split_once(". Here, ").unwrap_or((text, ""));
            (guarantee.to_owned(), details.to_owned())
        }
    })
}
