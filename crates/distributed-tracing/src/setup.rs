//! The usual setup of a service in one call.

use crate::global;
use crate::otlp::OtlpExporter;
use crate::provider::TracerProvider;

/// Creates a provider that exports to an OTLP collector, and makes it the global provider. Keep it
/// until the program ends.
pub fn setup_tracing(service_name: &str, otlp_endpoint: &str) -> TracerProvider {
    let provider = TracerProvider::builder()
        .with_service_name(service_name)
        .with_exporter(OtlpExporter::new(otlp_endpoint))
        .build();
    global::set_sink(provider.sink());
    provider
}
