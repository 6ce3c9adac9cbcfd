//! The campaign's scenario for `JaegerExporter`, whose receiver refuses batches or disconnects.

use std::collections::BTreeSet;
use std::net::TcpStream;
use std::sync::Arc;
use std::time::Duration;

use testbed::campaign::{Fault, Injector};
use tracing_context::{AlwaysOnSampler, JaegerExporter, Tracer};

use crate::receiver::{self, DISCONNECT, REPEATS};

const SPANS: usize = 6;

const ACCEPTED: &str = "200 OK";
const UNAVAILABLE: &str = "503 Service Unavailable";
const THROTTLED: &str = "429 Too Many Requests\r\nRetry-After: 1";
/// The only failure here that is permanent.
const BAD_REQUEST: &str = "400 Bad Request";

fn choose_status(faults: &Injector) -> &'static str {
    let possible = [Fault::Disconnection, Fault::Refusal];
    match faults.at("the receiver answers", &possible) {
        Some(mut injection) if injection.fault == Fault::Refusal => {
            [UNAVAILABLE, THROTTLED, BAD_REQUEST][injection.below(3)]
        }
        Some(_) => DISCONNECT,
        None => ACCEPTED,
    }
}

/// Flushes spans, one at a time, to a receiver whose first answers may be faults.
pub fn run(faults: &Injector) -> Result<(), String> {
    let mut statuses = [ACCEPTED; REPEATS];
    statuses[..SPANS].fill_with(|| choose_status(faults));
    let (endpoint, arrivals) = receiver::receiver(&statuses.map(|status| (status, "{}")));
    let jaeger = Arc::new(JaegerExporter::new(&endpoint).with_timeout(Duration::from_secs(40)));
    let tracer = Tracer::new("shop", Arc::new(AlwaysOnSampler), jaeger);

    for number in 0..SPANS {
        drop(tracer.span(number.to_string()).start());
        tracer.flush();
    }
    let result = tracer.shutdown();
    let requests: Vec<_> = arrivals.try_iter().collect();
    // This ends the receiver's thread.
    for _ in requests.len()..statuses.len() {
        let _ = TcpStream::connect(endpoint.trim_start_matches("http://"));
    }

    let answers = &statuses[..requests.len()];
    let mut stored = Vec::new();
    for (request, &status) in requests.iter().zip(answers) {
        let spans = request.body["resourceSpans"][0]["scopeSpans"][0]["spans"].as_array();
        if status == ACCEPTED
            && let Some(spans) = spans
        {
            stored.extend(spans.iter().map(|span| span["name"].to_string()));
        }
    }

    let dropped = tracer.dropped() as usize;
    let must_have_all = answers.last() == Some(&ACCEPTED) && !answers.contains(&BAD_REQUEST);
    let distinct = stored.iter().collect::<BTreeSet<_>>().len();
    if distinct != stored.len() || distinct + dropped != SPANS || (must_have_all && dropped > 0) {
        return Err(format!(
            "after the answers {answers:?}, shutdown() is {result:?}, the receiver has confirmed \
             {stored:?}, and {dropped} are dropped; expected each span to be confirmed once \
             or counted, and no loss by a temporary failure (1.13, 1.14)"
        ));
    }
    Ok(())
}
