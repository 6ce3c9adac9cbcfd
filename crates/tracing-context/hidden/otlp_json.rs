//! Reads an OTLP request, ignoring differences that the format allows: the order of lists, the case
//! of ids, and whether default values are written.

use std::collections::BTreeMap;

use serde_json::Value;
use testbed::View;

use super::receiver::Request;

/// The elements of an array. A missing array counts as empty.
pub(super) fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

pub(super) fn spans(request: &Request) -> Vec<Value> {
    let resources = list(&request.body["resourceSpans"]).iter();
    let scopes = resources.flat_map(|resource| list(&resource["scopeSpans"]));
    scopes
        .flat_map(|scope| list(&scope["spans"]))
        .cloned()
        .collect()
}

/// The names of the spans in a request.
pub(super) fn span_names(request: Request) -> Vec<String> {
    let name = |span: &Value| span["name"].as_str().unwrap_or_default().to_string();
    spans(&request).iter().map(name).collect()
}

/// Records every part of a request that the handout specifies.
pub(super) fn observe_request(request: &Request, view: &mut View) {
    let media_type = request.content_type.split(';').next().unwrap_or_default();
    view.equal(
        "the request line and the content type",
        (&request.line, media_type),
        "`export` must send a POST to {endpoint}/v1/traces with the content type \
         `application/json`. (1.14)",
    );

    let resource = &request.body["resourceSpans"][0]["resource"];
    let service = attributes_by_key(&resource["attributes"]).remove("service.name");
    view.text(
        "service.name",
        service.unwrap_or_default(),
        "The request's resource must have the attribute `service.name`, with the service name \
         that was set last. (1.14)",
    );

    let mut spans = spans(request);
    spans.sort_by_key(|span| id(&span["spanId"]));
    view.equal(
        "the number of spans in the request",
        spans.len(),
        "The request must contain every span of the batch. (1.14)",
    );
    for span in &spans {
        observe_fields(span, view);
        observe_events(list(&span["events"]), view);
        observe_links(list(&span["links"]), view);
        observe_status(&span["status"], view);
    }
}

fn observe_fields(span: &Value, view: &mut View) {
    for field in ["traceId", "spanId"] {
        view.text(
            field,
            id(&span[field]),
            "A span's trace id and span id must be sent as hexadecimal strings. (1.14)",
        );
    }
    for field in ["name", "kind", "startTimeUnixNano", "endTimeUnixNano"] {
        view.text(
            field,
            span[field].to_string(),
            "A span's name must be sent unchanged, its kind as a number, and its times as strings \
             of nanoseconds since 1970. (1.14)",
        );
    }

    let parent = span["parentSpanId"].as_str().unwrap_or_default();
    view.equal(
        "parentSpanId",
        parent.to_ascii_lowercase(),
        "`parentSpanId` must be the parent's span id in hexadecimal. A root span has no \
         `parentSpanId`, or an empty one. (1.14)",
    );
    view.text(
        "the list of attributes",
        describe_attributes(&span["attributes"]),
        "Every attribute of a span must be sent with its key and its typed value. OTLP JSON \
         writes an integer value as a string. (1.14)",
    );
}

fn observe_events(events: &[Value], view: &mut View) {
    view.equal(
        "the number of events",
        events.len(),
        "The request must contain every event of the span. (1.14)",
    );

    let describe = |event: &Value| {
        let name = event["name"].as_str().unwrap_or_default();
        let attributes = describe_attributes(&event["attributes"]);
        format!("{name:?} at {} with {attributes}", event["timeUnixNano"])
    };
    let mut events: Vec<String> = events.iter().map(describe).collect();
    events.sort_unstable();
    for event in events {
        view.text(
            "an event",
            event,
            "An event must be sent with its name, its attributes, and its time as a string of \
             nanoseconds. The event's severity is sent as one more attribute. (1.14)",
        );
    }
}

fn observe_links(links: &[Value], view: &mut View) {
    let describe = |link: &Value| format!("{} {}", id(&link["traceId"]), id(&link["spanId"]));
    view.text(
        "the list of links, as traceId and spanId,",
        join_sorted(links.iter().map(describe)),
        "Every link must be sent with its trace id and span id as hexadecimal strings. (1.14)",
    );
}

fn observe_status(status: &Value, view: &mut View) {
    let rule = "A span's status must be sent as a numeric code: 0 for unset, 1 for ok and 2 for \
        an error. An error also carries its message. (1.14)";
    let code = match &status["code"] {
        Value::Null => "0".to_string(),
        code => code.to_string(),
    };
    let message = status["message"].as_str().unwrap_or_default();
    view.text("the code of the status", code, rule);
    view.equal("the message of the status", message, rule);
}

/// OTLP reads hexadecimal digits in either case.
pub(super) fn id(id: &Value) -> String {
    id.to_string().to_ascii_lowercase()
}

fn join_sorted(entries: impl Iterator<Item = String>) -> String {
    let mut entries: Vec<String> = entries.collect();
    entries.sort_unstable();
    format!("[{}]", entries.join(", "))
}

fn describe_attributes(attributes: &Value) -> String {
    let attributes = attributes_by_key(attributes).into_iter();
    join_sorted(attributes.map(|(key, value)| format!("{key}: {value}")))
}

fn attributes_by_key(attributes: &Value) -> BTreeMap<String, String> {
    let attributes = list(attributes).iter().map(|attribute| {
        let (key, value) = (&attribute["key"], &attribute["value"]);
        let key = key.as_str().unwrap_or_default().to_string();
        match value["doubleValue"].as_f64() {
            // -2 and -2.0 are the same number.
            Some(double) => (key, format!("doubleValue {double:?}")),
            // An empty list may be left out.
            None => (key, value.to_string().replace(r#"{"values":[]}"#, "{}")),
        }
    });
    attributes.collect()
}
