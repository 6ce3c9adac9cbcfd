//! The two scenarios of the syllabus that set global state, and therefore run in a child process.

use std::env;
use std::process::Command;

use distributed_tracing::{OpenTelemetryLayer, TracingSubscriber, setup_tracing};
use libtest_mimic::Failed;

use super::outage::Backend;
use super::rotel::Rotel;
use crate::support::{TIMEOUT, eventually};

pub const NAME: &str = "Rotel gets the spans of the global subscriber and provider";
/// The environment variable that makes the child process act as the service.
const ENDPOINT: &str = "DISTRIBUTED_TRACING_ENDPOINT";

pub fn global_setup() -> Result<(), Failed> {
    if let Ok(endpoint) = env::var(ENDPOINT) {
        run_service(&endpoint);
        return Ok(());
    }
    let rotel = Rotel::start()?;
    let output = Command::new(env::current_exe()?)
        .arg(NAME)
        .env(ENDPOINT, format!("http://{}", rotel.endpoint))
        .output()?;
    assert!(output.status.success(), "{output:?}");
    eventually("both spans in Rotel's output", || {
        let mut names = rotel.values("Name");
        names.sort();
        names == ["order", "test"]
    })?;
    assert_eq!(rotel.values("-> service.name")[0], "Str(my-service)");
    Ok(())
}

fn run_service(endpoint: &str) {
    let layer = OpenTelemetryLayer::new("my-tracer");
    TracingSubscriber::new().with_layer(layer).init();
    let provider = setup_tracing("my-service", endpoint);
    let mut span = provider.tracer("my-service").start("test");
    assert_eq!(span.name, "test");
    span.end();
    drop(tracing::info_span!("order"));
    assert_eq!(provider.shutdown(TIMEOUT)[0].exported, 2, "confirmed spans");
}
