// The released version of `planted_side.rs`, for overlays that include it under this name.

// This file is compiled twice: once with `api` as the reference, and once as the submission.

use super::Mistake;

mod planted {
    use super::api;
    include!("planted.rs");
}
pub use planted::Planted;

pub fn replicas(kind: &str, mistake: Option<Mistake>) -> api::Replicas<Planted> {
    let data_type = match kind {
        "counter" => api::DataType::Counter,
        "set" => api::DataType::Set,
        _ => api::DataType::Register,
    };
    api::Replicas::new(data_type, Planted::new(data_type, mistake))
}
