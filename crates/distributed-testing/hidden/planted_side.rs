// This file is compiled twice: once with `api` as the reference, and once as the submission.

use super::{Kind, Mistake};

mod planted {
    use super::api;
    include!("planted.rs");
}
pub use planted::Planted;

pub fn replicas(kind: Kind, mistake: Option<Mistake>) -> api::Replicas<Planted> {
    let data_type = match kind {
        Kind::Counter => api::DataType::Counter,
        Kind::Set => api::DataType::Set,
        Kind::Register => api::DataType::Register,
    };
    api::Replicas::new(data_type, Planted::new(data_type, mistake))
}
