//! What the status of a failed call says beyond its code.

use std::error::Error;
use std::iter::successors;
use std::time::Duration;

use prost::Message;
use tonic::Status;

/// Whether one stream was reset on a connection that lives on; the status's code then says why. A
/// stream that the server refused before it began (`REFUSED_STREAM`) does not count: it can be
/// retried like a failed connection.
pub(crate) fn is_reset(error: &(dyn Error + 'static)) -> bool {
    // tonic does not export the error type of its HTTP/2 library, so this reads the text.
    successors(Some(error), |&error| error.source())
        .map(|error| error.to_string())
        .any(|text| text.starts_with("stream error") && !text.contains("refused stream"))
}

/// Whether a collector built on tonic has refused the request for its size. It answers
/// `OutOfRange`, which OTLP retries; other servers answer `ResourceExhausted`.
pub(crate) fn is_too_large(status: &Status) -> bool {
    status.message().contains("message length too large")
}

/// How long a collector that throttles its clients asks them to wait, if the status has a
/// `google.rpc.RetryInfo`.
pub(crate) fn retry_delay(status: &Status) -> Option<Duration> {
    let mut details = RpcStatus::decode(status.details())
        .ok()?
        .details
        .into_iter();
    let info = details.find(|detail| detail.type_url.ends_with("/google.rpc.RetryInfo"))?;
    let delay = RetryInfo::decode(info.value.as_slice()).ok()?.retry_delay;
    let delay = delay.unwrap_or_default();
    let seconds = Duration::from_secs(delay.seconds.try_into().unwrap_or(0));
    Some(seconds + Duration::from_nanos(delay.nanos.try_into().unwrap_or(0)))
}

/// `google.rpc.Status`, without its code and message.
#[derive(Clone, PartialEq, Message)]
struct RpcStatus {
    #[prost(message, repeated, tag = "3")]
    details: Vec<Detail>,
}

/// `google.protobuf.Any`.
#[derive(Clone, PartialEq, Message)]
struct Detail {
    #[prost(string, tag = "1")]
    type_url: String,
    #[prost(bytes = "vec", tag = "2")]
    value: Vec<u8>,
}

#[derive(Clone, PartialEq, Message)]
struct RetryInfo {
    #[prost(message, optional, tag = "1")]
    retry_delay: Option<Delay>,
}

/// `google.protobuf.Duration`.
#[derive(Clone, PartialEq, Message)]
struct Delay {
    #[prost(int64, tag = "1")]
    seconds: i64,
    #[prost(int32, tag = "2")]
    nanos: i32,
}
