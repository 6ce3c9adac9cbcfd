//! Exports spans to an OpenTelemetry collector, as OTLP over gRPC.

use opentelemetry_proto::tonic::collector::trace::v1::trace_service_client::TraceServiceClient;

use crate::config::RetryPolicy;
use crate::connection::Connection;
use crate::otlp_encoding::encode;
use crate::request_size::send_in_parts;
use crate::retry::retry;
use crate::span::Span;
use crate::{ExportError, SpanExporter};

/// Sends each batch in one request, or in several if it may exceed 4 MiB.
// given
pub struct OtlpExporter {
    connection: Result<Connection, ExportError>,
    policy: RetryPolicy,
}

impl OtlpExporter {
    /// Creates an exporter without connecting. If `endpoint` is invalid, each export reports that.
    // given
    pub fn new(endpoint: &str) -> Self {
        Self {
            connection: Connection::new(endpoint, None),
            policy: RetryPolicy::default(),
        }
    }

    /// Replaces the default policy.
    // given
    pub fn with_retry(mut self, policy: RetryPolicy) -> Self {
        self.policy = policy;
        self
    }
}

impl SpanExporter for OtlpExporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError> {
        let connection = self.connection.as_ref();
        let connection = connection.map_err(|error| ExportError(error.0.clone()))?;
        send_in_parts(spans, self.policy, |spans, policy| {
            send(connection, spans, policy)
        })
    }
}

fn send(connection: &Connection, spans: Vec<Span>, policy: RetryPolicy) -> Result<(), ExportError> {
    let client = TraceServiceClient::new(connection.channel());
    let request = encode(spans);
    let response = connection.run(retry(policy, move || {
        let mut client = client.clone();
        let request = request.clone();
        async move { client.export(request).await }
    }))?;
    match response.into_inner().partial_success {
        Some(partial) if partial.rejected_spans > 0 => Err(ExportError(format!(
            "the collector rejected {} spans: {}",
            partial.rejected_spans, partial.error_message
        ))),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use std::io::{Read, Write};
    use std::net::TcpListener;
    use std::thread;
    use std::time::Duration;

    use opentelemetry_proto::tonic::trace::v1 as wire;

    use crate::otlp_encoding::encode;
    use crate::{OtlpExporter, RetryPolicy, Span, SpanExporter, SpanId, TraceId};

    fn encoded(span: Span) -> wire::Span {
        encode(vec![span]).resource_spans[0].scope_spans[0].spans[0].clone()
    }

    #[test]
    fn a_span_does_not_claim_that_its_parent_is_local() {
        let span = Span::new("debit", TraceId::generate(), Some(SpanId::generate()));
        assert_eq!(encoded(span).flags, 0x01, "expected the sampled flag alone");
    }

    #[test]
    fn a_span_keeps_128_events_and_attributes_and_counts_the_others() {
        let mut span = Span::new("session", TraceId::generate(), None);
        for number in 0..130 {
            span.add_event(&number.to_string());
            span.set_attribute(&number.to_string(), "first");
        }
        span.add_event("last");
        span.set_attribute("0", "replaced");
        assert_eq!(span.attributes["0"], "replaced");
        let span = encoded(span);
        assert_eq!((span.events.len(), span.dropped_events_count), (128, 3));
        assert_eq!(span.events[127].name, "127");
        let attributes = (span.attributes.len(), span.dropped_attributes_count);
        assert_eq!(attributes, (128, 2));
    }

    /// Speaks just enough HTTP/2 to reset each stream of one connection with the next of `reasons`.
    /// Returns how many streams the client has opened.
    fn reset_streams(listener: &TcpListener, reasons: &[u8]) -> usize {
        const HEADERS: u8 = 1;
        const RST_STREAM: u8 = 3;
        const SETTINGS: u8 = 4;
        const PREFACE_LEN: usize = 24;

        let (mut socket, _) = listener.accept().unwrap();
        socket.read_exact(&mut [0; PREFACE_LEN]).unwrap();
        socket
            .write_all(&[0, 0, 0, SETTINGS, 0, 0, 0, 0, 0])
            .unwrap();

        // A frame's header has its length in 3 bytes, its type, its flags, and a 4-byte stream id.
        let mut header = [0; 9];
        let mut streams = 0;
        while socket.read_exact(&mut header).is_ok() {
            let length = u32::from_be_bytes([0, header[0], header[1], header[2]]);
            if socket.read_exact(&mut vec![0; length as usize]).is_err() {
                break;
            }
            if header[3] == HEADERS {
                let reason = [0, 0, 0, reasons[streams.min(reasons.len() - 1)]];
                let frame = [&[0, 0, 4, RST_STREAM, 0], &header[5..], &reason].concat();
                socket.write_all(&frame).unwrap();
                streams += 1;
            }
        }
        streams
    }

    #[test]
    fn a_reset_stream_is_retried_only_if_its_code_allows_it() {
        const INTERNAL_ERROR: u8 = 2;
        const REFUSED_STREAM: u8 = 7;
        const CANCEL: u8 = 8;
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let endpoint = listener.local_addr().unwrap().to_string();
        let reasons = [REFUSED_STREAM, CANCEL, INTERNAL_ERROR];
        let collector = thread::spawn(move || reset_streams(&listener, &reasons));
        let exporter = OtlpExporter::new(&endpoint).with_retry(RetryPolicy {
            initial_backoff: Duration::from_millis(1),
            max_backoff: Duration::from_secs(2),
            timeout: Duration::from_secs(60),
        });
        let result = exporter.export(vec![Span::new("order", TraceId::generate(), None)]);
        let error = result.unwrap_err().0;
        assert!(error.starts_with("export refused"), "{error}");
        drop(exporter);
        assert_eq!(collector.join().unwrap(), 3, "expected two retries");
    }
}
