//! Spans and events of the `tracing` crate (1.5).

use std::collections::{BTreeMap, HashMap};
use std::fmt;
use std::sync::{Arc, Barrier, Mutex, Once};
use std::thread;

use testbed::{MANY, Random};
use tracing::dispatcher::{set_default, with_default};
use tracing::{Dispatch, Instrument};

use super::collector::Collector;
use super::fixture::{Fixture, context_with_flags, limits, new_context};
use super::waiting::{Background, GUARD, HOUR, wait_briefly};
use super::{check, check_eq, check_text};
use crate::{
    Layer, OpenTelemetryLayer, Span, SpanContext, SpanGuard, SpanId, TracingSubscriber,
    setup_tracing,
};

/// A layer that keeps a copy of each span that it sees. Clones share the copies.
#[derive(Clone, Default)]
struct Recorder {
    opened: Arc<Mutex<Vec<Span>>>,
    closed: Arc<Mutex<Vec<Span>>>,
}

impl Layer for Recorder {
    fn on_new_span(&self, span: &Span) {
        self.opened.lock().unwrap().push(span.clone());
    }

    fn on_close(&self, span: &Span) {
        self.closed.lock().unwrap().push(span.clone());
    }
}

impl Recorder {
    fn dispatch(&self) -> Dispatch {
        TracingSubscriber::new()
            .with_layer(self.clone())
            .into_dispatch()
    }

    fn opened(&self) -> Vec<Span> {
        self.opened.lock().unwrap().clone()
    }

    /// Removes the latest span, whichever of the two callbacks has seen it.
    fn pop(&self) -> Option<Span> {
        let opened = self.opened.lock().unwrap().pop();
        let closed = self.closed.lock().unwrap().pop();
        opened.or(closed)
    }

    fn closed(&self) -> Vec<Span> {
        self.closed.lock().unwrap().clone()
    }

    #[track_caller]
    fn closed_span(&self, name: &str) -> Span {
        let span = self.closed().into_iter().find(|span| span.name == name);
        span.unwrap_or_else(|| panic!("no call of `on_close` for `{name}`, expected one (1.5)"))
    }

    /// Describes each span as `child < parent`, or by its name alone if it is a root, in sorted
    /// order.
    fn tree(&self) -> Vec<String> {
        let mut spans = self.opened();
        // Which calls a layer gets is the subject of another test.
        if spans.is_empty() {
            spans = self.closed();
        }
        let line = |span: &Span| {
            let Some(id) = &span.parent_id else {
                return span.name.clone();
            };
            let is_parent = |other: &&Span| other.span_id == *id && other.trace_id == span.trace_id;
            let parent = spans.iter().find(is_parent);
            format!(
                "{} < {}",
                span.name,
                parent.map_or("?", |parent| &parent.name)
            )
        };
        let mut lines: Vec<String> = spans.iter().map(line).collect();
        lines.sort();
        lines
    }

    #[track_caller]
    fn expect_tree(&self, expected: &[&str], rule: &str) {
        let expected = expected.iter().map(|line| line.to_string()).collect();
        check_eq(
            "the spans, as `child < parent`",
            self.tree(),
            expected,
            rule,
        );
    }
}

fn describe_attributes(attributes: &HashMap<String, String>) -> String {
    format!("{:?}", attributes.iter().collect::<BTreeMap<_, _>>())
}

#[test]
fn the_parent_is_the_named_span_or_none_or_the_current_span() {
    let recorder = Recorder::default();
    with_default(&recorder.dispatch(), || {
        let other = tracing::info_span!("other");
        tracing::info_span!("order").in_scope(|| {
            tracing::warn_span!("payment").in_scope(|| drop(tracing::info_span!("card")));
            drop(tracing::info_span!("mail"));
            drop(tracing::info_span!(parent: &other, "named"));
            drop(tracing::info_span!(parent: None, "root"));
        });
        drop(tracing::info_span!("later"));
    });
    recorder.expect_tree(
        &[
            "card < payment",
            "later",
            "mail < order",
            "named < other",
            "order",
            "other",
            "payment < order",
            "root",
        ],
        "A span created with `parent: span` has that span as its parent. A span created with \
         `parent: None` has no parent. Any other span is a child of the current span. (1.5)",
    );
}

#[test]
fn a_span_started_inside_an_entered_span_of_tracing_is_its_child() {
    for flags in [1, 0] {
        let recorder = Recorder::default();
        let _subscriber = set_default(&recorder.dispatch());
        let remote = context_with_flags(flags);
        let _in_remote = remote.enter();
        let handler = tracing::info_span!("handler");
        let query = handler.in_scope(|| tracing::info_span!("query"));
        let mail = tracing::info_span!("mail");
        drop((query, mail, handler));

        let mut spans = recorder.opened();
        spans.extend(recorder.closed());
        let find = |name: &str| spans.iter().find(|span| span.name == name);
        let handler = find("handler").map(|span| span.span_id.clone());
        check_eq(
            &format!(
                "the parents of `handler`, of a span inside it and of a span after it, with the \
                 flags {flags}"
            ),
            ["handler", "query", "mail"]
                .map(|name| find(name).and_then(|span| span.parent_id.clone())),
            [
                Some(remote.span_id.clone()),
                handler,
                Some(remote.span_id.clone()),
            ],
            "A new span must be a child of the current span, whether or not that span is \
             sampled. (1.3, 1.5)",
        );
    }
}

#[test]
fn both_kinds_of_spans_share_one_current_span() {
    let recorder = Recorder::default();
    let _subscriber = set_default(&recorder.dispatch());
    let mut remote = context_with_flags(0);
    remote.trace_state = "vendor=1".to_owned();
    let inner = new_context();

    // The nesting is remote > handler > inner > query, so the two kinds of spans alternate.
    let in_remote = remote.enter();
    let span = tracing::info_span!("handler");
    let current = span.in_scope(|| {
        let current = SpanContext::current();
        let _in_inner = inner.enter();
        drop(tracing::info_span!("query"));
        current
    });
    drop(in_remote);
    drop(tracing::info_span!(parent: &span, "named"));
    drop(span);

    let named = recorder.closed_span("named");
    check_eq(
        "the flags and state of a span created with `parent:`",
        (named.trace_flags, &*named.trace_state),
        (0, "vendor=1"),
        "A child must inherit the flags and the state of its parent. (1.3)",
    );

    let handler = recorder.closed_span("handler");
    check_eq(
        "the trace, parent, flags and state of a `tracing` span inside an entered `SpanContext`",
        (
            &handler.trace_id,
            handler.parent_id.as_ref(),
            handler.trace_flags,
            &*handler.trace_state,
        ),
        (&remote.trace_id, Some(&remote.span_id), 0, "vendor=1"),
        "A `tracing` span without `parent:` must be a child of the current span, and inherit its \
         trace id, flags and state. (1.5)",
    );
    check_text(
        "`SpanContext::current()` inside an entered `tracing` span",
        format!("{current:?}"),
        format!("{:?}", Some(SpanContext::from_span(&handler))),
        "Entering a `tracing` span must make it the current span. (1.5)",
    );
    check_eq(
        "the parent of a span inside a `SpanContext` that was entered inside a span of `tracing`",
        recorder.closed_span("query").parent_id,
        Some(inner.span_id),
        "The current span is the one that was entered last, whether it is a `tracing` span or a \
         `SpanContext`. (1.5)",
    );
}

#[test]
fn fields_become_attributes() {
    let recorder = Recorder::default();
    with_default(&recorder.dispatch(), || {
        let empty = tracing::field::Empty;
        let span = tracing::info_span!(
            "order",
            user = "ada",
            items = 2,
            code = empty,
            message = empty,
            unused = empty
        );
        span.record("code", 200);
        span.record("items", 3);
        span.record("user", "");
        span.record("message", "é");
    });

    let opened = recorder.opened();
    check_eq(
        "the attributes in `on_new_span`",
        opened
            .iter()
            .map(|span| describe_attributes(&span.attributes))
            .collect(),
        vec![r#"{"items": "2", "user": "ada"}"#.to_owned()],
        "When a span is created, each field that has a value must become an attribute, before \
         `on_new_span` is called. (1.5)",
    );
    check_text(
        "the attributes in `on_close`, after `record` of four fields",
        describe_attributes(&recorder.closed_span("order").attributes).as_str(),
        r#"{"code": "200", "items": "3", "message": "é", "user": ""}"#,
        "`record` must add the attribute, or replace its value if it exists. (1.5)",
    );
}

#[test]
fn events_belong_to_their_span_and_errors_set_its_status() {
    let recorder = Recorder::default();
    with_default(&recorder.dispatch(), || {
        tracing::error!("outside of all spans");
        let order = tracing::info_span!("order").entered();
        tracing::info_span!("payment").in_scope(|| {
            tracing::error!(attempt = 1, "card {} refused", 7);
            tracing::warn!(parent: &order, "slow");
            tracing::info!("giving up");
        });
        tracing::info!(items = 2);
        tracing::error!(parent: None, "of no span");
        tracing::info_span!("session").in_scope(|| {
            // A span keeps only 128 events.
            for _ in 0..200 {
                tracing::error!("again");
            }
            tracing::error!(code = 7);
        });
    });

    let session = recorder.closed_span("session");
    check_text(
        "the status of a span with 200 errors and then one without a message, and whether it has \
         at least 128 events",
        format!("{:?}, {}", session.status, session.events.len() >= 128),
        r#"Error(""), true"#,
        "Every `ERROR` event must set the span's status to `Error(name)`, even if its name is \
         empty or the span has no room for more events. (1.5)",
    );
    check_events_of_payment_and_order(&recorder);
}

fn check_events_of_payment_and_order(recorder: &Recorder) {
    let summary = |name: &str| {
        let span = recorder.closed_span(name);
        let events = span.events.iter();
        let events: Vec<_> = events
            .map(|event| format!("{}{}", event.name, describe_attributes(&event.attributes)))
            .collect();
        format!("{:?}: {}", span.status, events.join(", "))
    };

    let expected = r#"Error("card 7 refused"): card 7 refused{"attempt": "1"}, giving up{}"#;
    check_text(
        "the status and events of `payment`",
        summary("payment").as_str(),
        expected,
        "An event's `message` field becomes its name, and the other fields become its attributes. \
         An `ERROR` event also sets the status of the event's span to `Error`. (1.5)",
    );

    let expected = r#"Unset: slow{}, {"items": "2"}"#;
    check_text(
        "the status and events of `order`",
        summary("order").as_str(),
        expected,
        "An event belongs to the span that `event_span` returns for the event. An event below \
         level `ERROR` must not change that span's status. (1.5)",
    );
}

#[test]
fn each_layer_sees_a_span_end_once_when_its_last_handle_is_dropped() {
    let layers = [Recorder::default(), Recorder::default()];
    let subscriber = TracingSubscriber::new().with_layer(layers[0].clone());
    let _subscriber = set_default(&subscriber.with_layer(layers[1].clone()).into_dispatch());
    let calls = || {
        let count = |layer: &Recorder| (layer.opened().len(), layer.closed().len());
        layers.each_ref().map(count)
    };

    let span = tracing::info_span!("order");
    let handle = span.clone();
    span.in_scope(|| ());
    span.in_scope(|| ());
    drop(span);
    let what = "the numbers of calls of `on_new_span` and `on_close` in each of two layers";
    check_eq(
        what,
        calls(),
        [(1, 0); 2],
        "Each layer's `on_new_span` is called once, when the span is created. Leaving a span must \
         not close it. (1.5)",
    );

    let before_the_drop = std::time::Instant::now();
    drop(handle);
    check_eq(
        what,
        calls(),
        [(1, 1); 2],
        "When the last handle of a span is dropped, the span ends and each layer's `on_close` is \
         called once. (1.5)",
    );
    let end_time = layers[1].closed_span("order").end_time;
    let expected = "the time at which the span's last handle was dropped (1.5)";
    check(
        end_time >= Some(before_the_drop),
        "`end_time` in `on_close`",
        &end_time,
        expected,
    );
}

#[test]
fn two_threads_may_be_inside_one_span() {
    let recorder = Recorder::default();
    let dispatch = recorder.dispatch();
    with_default(&dispatch, || {
        let shared = tracing::info_span!("shared");
        let both_inside = Barrier::new(2);
        let first_has_left = Barrier::new(2);
        let entered = shared.enter();
        thread::scope(|scope| {
            scope.spawn(|| {
                let _subscriber = set_default(&dispatch);
                let _entered = shared.enter();
                both_inside.wait();
                first_has_left.wait();
                drop(tracing::info_span!("still inside"));
            });
            both_inside.wait();
            drop(entered);
            drop(tracing::info_span!("left"));
            first_has_left.wait();
        });
    });
    recorder.expect_tree(
        &["left", "shared", "still inside < shared"],
        "When a thread leaves a span, only that thread's current span changes. Other threads may \
         still be inside the span. (1.5)",
    );
}

#[tokio::test]
async fn instrumented_futures_keep_their_spans_across_awaits() {
    let recorder = Recorder::default();
    let _subscriber = set_default(&recorder.dispatch());
    let work = || async {
        tokio::task::yield_now().await;
        drop(tracing::info_span!("step"));
    };
    tokio::join!(
        work().instrument(tracing::info_span!("one")),
        work().instrument(tracing::info_span!("two")),
        work(),
    );
    recorder.expect_tree(
        &["one", "step", "step < one", "step < two", "two"],
        "`tracing` enters an instrumented future's span for each poll, so the span must be current \
         during its polls and at no other time. (1.5)",
    );
}

#[test]
fn levels_below_info_are_ignored() {
    let recorder = Recorder::default();
    with_default(&recorder.dispatch(), || {
        let _order = tracing::info_span!("order").entered();
        tracing::debug!("detail");
        let _hidden = (
            tracing::debug_span!("debug").entered(),
            tracing::trace_span!("trace").entered(),
        );
        drop(tracing::info_span!("payment"));
    });

    let rule = "Spans and events below level `INFO` must be ignored, so `order` remains the \
        current span and gets no event. (1.5)";
    recorder.expect_tree(&["order", "payment < order"], rule);
    check_eq(
        "the number of events",
        recorder.closed_span("order").events.len(),
        0,
        rule,
    );
}

#[test]
fn each_opentelemetry_layer_exports_sampled_spans_through_its_provider() {
    let fixtures = [
        ("orders", Fixture::new(limits(8, 8), 1)),
        ("audit", Fixture::new(limits(8, 8), 1)),
    ];
    let mut subscriber = TracingSubscriber::new();
    for (name, fixture) in &fixtures {
        subscriber =
            subscriber.with_layer(OpenTelemetryLayer::new(name).with_provider(&fixture.provider));
    }

    with_default(&subscriber.into_dispatch(), || {
        drop(tracing::info_span!("order"));
        let unsampled = context_with_flags(0);
        let _entered = unsampled.enter();
        drop(tracing::info_span!("unsampled"));
    });

    for (name, fixture) in &fixtures {
        fixture.flush(HOUR);
        let origin =
            |span: &Span| format!("{}/{}/{}", span.service_name, span.tracer_name, span.name);
        check_eq(
            "the service, tracer and name of the exported spans",
            fixture.probes[0].spans().iter().map(origin).collect(),
            vec![format!("shop/{name}/order")],
            "Each `OpenTelemetryLayer` must hand each sampled span to its provider once, with the \
             layer's name as `tracer_name`. (1.5)",
        );
    }
}

/// A value that calls its function whenever it is formatted.
struct OnFormat<F>(F);

impl<F: Fn()> fmt::Debug for OnFormat<F> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        (self.0)();
        f.write_str("value")
    }
}

#[test]
fn a_span_started_while_a_value_is_recorded_is_a_child_of_the_entered_span() {
    let recorder = Recorder::default();
    let dispatch = recorder.dispatch();
    let rule = "A value's `Debug` implementation may log or start spans, so `record` must not hold \
        a lock while it formats the value. The entered span must remain the current span during \
        the formatting. (1.3, 1.5)";

    Background::start(move || {
        let _subscriber = set_default(&dispatch);
        let order = tracing::info_span!("order", user = tracing::field::Empty).entered();
        let once = Once::new();
        let look_up = || {
            once.call_once(|| {
                tracing::info!("cache miss");
                order.in_scope(|| drop(tracing::info_span!("lookup")));
            })
        };
        order.record("user", tracing::field::debug(OnFormat(look_up)));
        // Whether the value is formatted at all is the subject of another test.
        look_up();
    })
    .result(
        "`record` of a value whose `Debug` logs an event and starts a span",
        rule,
    );
    recorder.expect_tree(&["lookup < order", "order"], rule);
}

/// Passes `format` a value to log. While that value is being formatted, `interfere` runs on another
/// thread.
fn while_formatting(format: impl FnOnce(&dyn fmt::Debug), interfere: impl Fn() + Sync) {
    let once = Once::new();
    thread::scope(|scope| {
        format(&OnFormat(|| {
            once.call_once(|| {
                let other = scope.spawn(&interfere);
                // The other thread may be waiting for a lock that this one holds.
                wait_briefly(|| other.is_finished());
            });
        }));
    });
}

#[test]
fn events_and_fields_of_two_threads_all_reach_their_span() {
    let recorder = Recorder::default();
    let dispatch = recorder.dispatch();
    let _subscriber = set_default(&dispatch);
    let empty = tracing::field::Empty;
    let order = tracing::info_span!("order", a = empty, b = empty, c = empty);
    let add_event_and_field = |field: &str| {
        with_default(&dispatch, || {
            tracing::info!(parent: &order, "other");
            order.record(field, 1);
        });
    };

    while_formatting(
        |value| tracing::info!(parent: &order, "{value:?}"),
        || add_event_and_field("a"),
    );
    while_formatting(
        |value| {
            order.record("c", tracing::field::debug(value));
        },
        || add_event_and_field("b"),
    );
    drop(order);

    let order = recorder.closed_span("order");
    check_eq(
        "the numbers of events and attributes of a span, when another thread adds one of each \
         while an event and a `record` are formatting a value",
        (order.events.len(), order.attributes.len()),
        (3, 3),
        "Several threads may add events and attributes to one span at the same time, and none of \
         their changes may be lost. (1.5)",
    );
}

/// Held by the tests that change the provider of the process.
static GLOBAL_PROVIDER: Mutex<()> = Mutex::new(());

#[test]
fn the_provider_of_each_setup_counts_the_spans_that_follow_it() {
    let _global = testbed::lock(&GLOBAL_PROVIDER);
    let subscriber = TracingSubscriber::new().with_layer(OpenTelemetryLayer::new("orders"));
    let _subscriber = set_default(&subscriber.into_dispatch());
    drop(tracing::info_span!("before the setup"));

    let mut latest = None;
    for number in 1..=3 {
        // The previous provider is dropped after the new one is set up, and must not unset it.
        let provider = latest.insert(setup_tracing("shop", "no endpoint"));
        drop(tracing::info_span!("order"));
        let counts = provider.stats();
        check(
            counts.iter().any(|count| *count != Default::default()),
            &format!("the counts of the provider of `setup_tracing` number {number}, after a span"),
            &counts,
            "the span in one of the counts. A layer without a provider must use the provider of \
             the latest `setup_tracing`. (1.5, 1.7)",
        );
    }
}

/// The only test that changes the subscriber of the process.
#[test]
fn the_first_init_and_the_latest_setup_count() {
    let _global = testbed::lock(&GLOBAL_PROVIDER);
    a_second_init_changes_nothing();
    the_global_subscriber_follows_the_latest_setup();
}

fn a_second_init_changes_nothing() {
    let first = Recorder::default();
    let second = Recorder::default();
    let subscriber = TracingSubscriber::new().with_layer(OpenTelemetryLayer::new("orders"));
    subscriber.with_layer(first.clone()).init();
    TracingSubscriber::new().with_layer(second.clone()).init();
    drop(tracing::info_span!("before the setup"));
    check_eq(
        "the numbers of spans seen by the layers of the first and of the second `init`",
        (first.closed().len(), second.closed().len()),
        (1, 0),
        "The first `init` installs the subscriber, and a second `init` must change nothing. (1.5)",
    );
}

/// Relies on the subscriber that `a_second_init_changes_nothing` has installed.
fn the_global_subscriber_follows_the_latest_setup() {
    let collector = Collector::started();
    let shop = setup_tracing("shop", &collector.endpoint);
    drop(tracing::info_span!("order"));

    // This span opens under the first provider, but closes under the second.
    let open = tracing::info_span!("order");
    let bank = setup_tracing("bank", &collector.endpoint);
    shop.shutdown(GUARD);
    drop((shop, open));

    let own = Fixture::new(limits(8, 8), 1);
    let layer = OpenTelemetryLayer::new("own").with_provider(&own.provider);
    with_default(
        &TracingSubscriber::new().with_layer(layer).into_dispatch(),
        || drop(tracing::info_span!("of a layer with a provider")),
    );
    bank.shutdown(GUARD);

    let spans = collector.spans().into_iter();
    check_eq(
        "the service, tracer and name of the spans at the collector, after two calls of \
         `setup_tracing`",
        spans
            .map(|span| format!("{}/{}/{}", span.service, span.scope, span.item.name))
            .collect(),
        vec![
            "shop/orders/order".to_owned(),
            "bank/orders/order".to_owned(),
        ],
        "A layer that was given a provider with `with_provider` always uses that provider. Any \
         other layer looks up its provider each time a span closes, and uses the one from the \
         latest `setup_tracing`. (1.5)",
    );
}

/// A span that comes from a `Tracer` or from `tracing`.
enum AnySpan<'a> {
    Own(&'a Span),
    Bridged(&'a tracing::Span),
}

#[allow(dead_code, reason = "the guards are only dropped")]
enum AnyGuard<'a> {
    Own(SpanGuard),
    Bridged(tracing::span::Entered<'a>),
}

impl<'a> AnySpan<'a> {
    fn id(&self) -> Option<SpanId> {
        match self {
            Self::Own(span) => Some(span.span_id.clone()),
            Self::Bridged(span) => Some(span.in_scope(SpanContext::current)?.span_id),
        }
    }

    fn enter(&self) -> AnyGuard<'a> {
        match self {
            Self::Own(span) => AnyGuard::Own(span.enter()),
            Self::Bridged(span) => AnyGuard::Bridged(span.enter()),
        }
    }
}

/// An open guard, with the number of its span.
struct Entry<'a> {
    span: usize,
    guard: AnyGuard<'a>,
}

/// Draws the index of one of the four newest entries.
fn draw_entry_to_leave(entered: &[Entry<'_>], random: &mut Random) -> usize {
    let index = entered.len() - 1 - random.below(entered.len().min(4));
    let drawn = &entered[index];
    match drawn.guard {
        AnyGuard::Own(_) => index,
        // An exit of `tracing` undoes the latest entry of its span.
        AnyGuard::Bridged(_) => entered
            .iter()
            .rposition(|entry| entry.span == drawn.span)
            .unwrap(),
    }
}

#[test]
fn spans_of_both_kinds_may_be_left_in_any_order_at_any_depth() {
    // After these steps, the test nests `MANY` spans and leaves them again.
    const RANDOM_STEPS: usize = 2_000;
    const UNKNOWN_SPAN: usize = usize::MAX;

    let recorder = Recorder::default();
    let _subscriber = set_default(&recorder.dispatch());
    let fixture = Fixture::new(limits(8, 8), 0);
    let tracer = fixture.provider.tracer("checkout");
    let own = [tracer.start("0"), tracer.start("1")];
    let bridged = [tracing::info_span!("2"), tracing::info_span!("3")];
    let spans = [
        AnySpan::Own(&own[0]),
        AnySpan::Own(&own[1]),
        AnySpan::Bridged(&bridged[0]),
        AnySpan::Bridged(&bridged[1]),
    ];
    let ids = spans.each_ref().map(AnySpan::id);
    let parent_number = |child: Span| {
        let parent = child.parent_id?;
        let number = ids.iter().position(|id| id.as_ref() == Some(&parent));
        Some(number.unwrap_or(UNKNOWN_SPAN))
    };

    let mut random = Random::of("entries");
    let mut entered = Vec::new();
    let mut calls = Vec::new();
    for step in 0..RANDOM_STEPS + 2 * MANY {
        if entered.is_empty() {
            calls.clear();
        }
        let enters = match step {
            ..RANDOM_STEPS => random.below(5) < 2,
            _ => step < RANDOM_STEPS + MANY,
        };
        if enters || entered.is_empty() {
            let span = random.below(spans.len());
            let guard = spans[span].enter();
            entered.push(Entry { span, guard });
            calls.push(format!("enter {span}"));
        } else {
            let index = draw_entry_to_leave(&entered, &mut random);
            let Entry { span, guard } = entered.remove(index);
            drop(guard);
            calls.push(format!("drop open guard {index}, of span {span}"));
        }

        drop(tracing::info_span!("child"));
        let parents = [
            parent_number(tracer.start("child")),
            recorder.pop().and_then(parent_number),
        ];
        let expected = entered.last().map(|entry| entry.span);
        assert!(
            parents == [expected; 2],
            "the parents of a new `Tracer` span and a new `tracing` span, with {} open guards, \
             after {:?}: got {parents:?}, expected {expected:?}. Spans 0 and 1 come from the \
             `Tracer`, and 2 and 3 from `tracing`. The parent must be the most recently entered \
             span whose guard is still open. (1.3, 1.5)",
            entered.len(),
            &calls[calls.len().saturating_sub(12)..]
        );
    }
}
