use std::fmt::Debug;
use std::thread::sleep;
use std::time::{Duration, SystemTime};

use testbed::check;

use super::public::exported;
use crate::AttributeValue::{Int, String as Text};
use crate::{SpanBuilder, SpanKind, SpanStatus, TraceContext, TraceFlags};

/// Checks one field of the record that `end` has returned.
fn check_field(field: &str, actual: &dyn Debug, holds: bool, expected: &str) {
    let action = format!("the {field} of the span that end() returns");
    check(holds, &action, actual, &format!("{expected} (1.4)"));
}

#[test]
fn a_span_holds_what_was_set() {
    let [mut parent, first, second] = [(); 3].map(|()| TraceContext::new_root());
    parent.flags = TraceFlags::with_sampled(true);
    let mut span = SpanBuilder::new("order")
        .with_parent(&parent)
        .with_kind(SpanKind::Client)
        .with_attribute("a", "text")
        .with_attribute("b", Int(1))
        .with_link(first)
        .with_link(second)
        .start();
    span.set_attribute("b", Int(2));
    span.add_event_with_attrs("retry", [("c".to_owned(), Int(3))].into());
    span.set_error("late");
    let span = span.end();

    let id = span.context.parent_span_id;
    let holds = id == Some(parent.span_id);
    check_field("parent_span_id", &id, holds, "the id that with_parent got");
    let end = span.end_time;
    check_field("end_time", &end, end.is_some(), "a time");
    let holds = matches!(span.kind, SpanKind::Client);
    check_field("kind", &span.kind, holds, "Client, as with_kind set it");
    let count = span.links.len();
    check_field("link count", &count, count == 2, "2, one per with_link");
    let [a, b] = ["a", "b"].map(|key| span.attributes.get(key));
    let holds = matches!(a, Some(Text(it)) if it == "text");
    check_field("attribute a", &a, holds, "the String from with_attribute");
    let holds = matches!(b, Some(Int(2)));
    check_field("attribute b", &b, holds, "Int(2), which replaced Int(1)");
    let c = span.events.iter().find_map(|it| it.attributes.get("c"));
    let holds = matches!(c, Some(Int(3)));
    check_field("events", &span.events, holds, "one with the attribute c");
    let holds = matches!(&span.status, SpanStatus::Error { message } if message == "late");
    check_field("status", &span.status, holds, "the Error from set_error");
}

#[test]
fn each_time_is_taken_at_its_own_step() {
    const PAUSE: Duration = Duration::from_millis(20);
    let mut times = vec![SystemTime::now()];
    let spans = exported(|tracer| {
        let builder = tracer.span("order");
        sleep(PAUSE);
        let mut span = builder.start();
        sleep(PAUSE);
        span.add_event("paid");
        sleep(PAUSE);
    });
    for span in spans {
        times.push(span.start_time);
        times.extend(span.events.iter().map(|event| event.timestamp));
        times.extend(span.end_time);
    }
    let gap = |pair: &[SystemTime]| pair[1].duration_since(pair[0]).unwrap_or_default();
    let gaps: Vec<_> = times.windows(2).map(gap).collect();
    let holds = gaps.len() == 3 && gaps.iter().all(|gap| *gap >= PAUSE / 2);
    let action = "the gaps between span(), start_time, an event's timestamp and end_time";
    let expected = "three gaps of about 20 ms or more, as the test paused between the steps (1.4)";
    check(holds, action, &gaps, expected);
}
