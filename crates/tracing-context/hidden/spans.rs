//! Spans: what they record, and when they end.

use std::fmt;
use std::mem::ManuallyDrop;
use std::ops::Range;
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime};

use testbed::strategy::{
    BoxedStrategy, Just, Strategy, any, edge, option, prop_oneof, select, vec,
};
use testbed::{MANY, check_eq};

use super::backend::{Backend, FLUSH};
use super::doubles::submission_side::Wall;
use super::driver::{self, Rule};
use super::header_inputs::{Headers, remote_context};
use super::jaeger_losses::can_export;
use super::lineage::{check_parents_reach_jaeger, for_each_child};
use super::numbered_spans::{HAS_DETAILS, tracer};
use super::scheduling::drop_in_a_panic;
use super::{KINDS, SEVERITIES, if_implemented};
use crate::{
    AlwaysOnSampler, AttributeValue, Propagator, TraceFlags, Tracer, W3CTraceContextPropagator,
};

#[test]
fn a_span_is_exported_once_however_it_ends() {
    each_way_of_ending_exports_once();
    similar_spans_are_all_exported();
}

fn each_way_of_ending_exports_once() {
    let backend = Backend::new();
    let tracer = tracer(backend.clone());
    drop(tracer.span("0").start());
    drop(tracer.span("1").start().end());

    let elsewhere = tracer.span("2").start();
    let thread = std::thread::spawn(move || drop(elsewhere));
    thread
        .join()
        .expect("dropping a span on another thread should not panic");
    drop_in_a_panic(tracer.span("3").start());

    let parent = remote_context(TraceFlags::SAMPLED | TraceFlags::RANDOM);
    let mut failed = tracer.span_with_parent("4", &parent).start();
    if *HAS_DETAILS {
        failed.set_attribute("body", "x".repeat(5 << 20));
        failed.set_error("");
    }
    drop(failed);

    tracer.flush();
    check_eq(
        "exported spans: 0 was dropped, 1 ended by end(), 2 dropped on another thread, 3 during a \
         panic; 4 is large, has failed, and has both flags",
        backend.taken(),
        "0 to 4".to_string(),
        "A span must be exported exactly once, whether it ends by `end()` or by being dropped, on \
         any thread. (1.9)",
    );
}

/// Ends spans that a tracer might mistake for duplicates, or for invalid ones.
fn similar_spans_are_all_exported() {
    let start = SystemTime::UNIX_EPOCH + Duration::from_secs(1_000_000);
    let day = Duration::from_secs(86_400);
    for (change, end) in [
        ("stands still", start),
        ("is set back", start - day),
        ("advances by a day", start + day),
    ] {
        let backend = Backend::new();
        let clock = Arc::new(Wall(Mutex::new(start)));
        let tracer = Tracer::with_clock(
            "test",
            Arc::new(AlwaysOnSampler),
            backend.clone(),
            clock.clone(),
        );
        let root = tracer.span("").start();
        let [first, second, late] =
            [(); 3].map(|()| tracer.span_with_parent("query", root.context()).start());
        let flush_and_expect = |what: &str, expected: usize| {
            tracer.flush();
            check_eq(
                &format!("the number of exported spans after {what}, on a clock that {change}"),
                backend.span_count(),
                expected,
                FLUSH,
            );
        };

        *clock.0.lock().unwrap() = end;
        first.end();
        drop(second);
        flush_and_expect("two children with the same name have ended", 2);
        drop(root);
        flush_and_expect("two children and their unnamed root have ended", 3);
        drop(late);
        flush_and_expect("two children, their root and a third child have ended", 4);
    }
}

#[test]
fn each_span_is_recorded_directly_below_its_parent() {
    for_each_child(|origin, child, parent| {
        check_eq(
            &format!("the trace id and the parent span id of {origin}"),
            (child.trace_id, child.parent_span_id),
            (parent.trace_id, Some(parent.span_id)),
            "A child must keep its parent's trace id, and must have the parent's own `span_id` as \
             its `parent_span_id`. (1.4)",
        );
        check_eq(
            &format!("the flags and the state of {origin}"),
            (child.flags.bits(), &child.trace_state),
            (parent.flags.bits(), &parent.trace_state),
            "A child must have the same flags and state as its parent. (1.4)",
        );
    });
    if can_export() {
        check_parents_reach_jaeger();
    }
    if can_propagate_and_flush() {
        driver::check(Rule::Tree, 0..39);
    }
}

/// Whether the submission has the calls of other steps that the driver makes.
fn can_propagate_and_flush() -> bool {
    let calls = || {
        let mut context = remote_context(TraceFlags::SAMPLED);
        context.trace_state = "shop=1".to_owned();
        let mut headers = Headers::of(&[]);
        W3CTraceContextPropagator.inject(&context, &mut headers);
        W3CTraceContextPropagator.extract(&headers);

        // If a call panics, dropping the tracer could panic too, and abort the process.
        let tracer = ManuallyDrop::new(tracer(Backend::new()));
        drop(tracer.span("order").start());
        tracer.flush();
        drop(ManuallyDrop::into_inner(tracer));
    };
    if_implemented(calls).is_some()
}

/// A value of each type that converts into an `AttributeValue`.
#[derive(Debug, Clone)]
enum Value {
    Text(&'static str),
    Owned(&'static str),
    Int(i64),
    Small(i32),
    Float(f64),
    Bool(bool),
    Texts(Vec<&'static str>),
    Ints(Vec<i64>),
}

#[derive(Debug, Clone, Copy)]
enum Ending {
    End,
    Drop,
    DropOnAnotherThread,
}

/// The settings with which a span starts.
#[derive(Clone)]
struct Start {
    has_tracer: bool,
    /// An index into `KINDS`.
    kind: usize,
    /// An index into the active spans.
    parent: Option<usize>,
    attributes: Vec<(&'static str, Value)>,
    /// The numbers of linked traces.
    links: Vec<u64>,
    /// How many seconds pass between the first call of the builder and `start()`.
    delay: u64,
}

#[derive(Clone)]
enum Change {
    Attribute(&'static str, Value),
    Event(&'static str),
    EventWithAttribute(&'static str, Value),
    /// Holds an index into `SEVERITIES`.
    EventWithSeverity(usize),
    Ok,
    Error(&'static str),
}

/// `Change` and `End` select an active span by its index, or the last one if that is too large.
#[derive(Clone)]
enum Call {
    /// Sets the clock to this many seconds, forwards or back.
    SetClock(u64),
    Start(Start),
    Change(usize, Change),
    End(usize, Ending),
}

impl fmt::Debug for Start {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.has_tracer {
            write!(f, "tracer.span()")?;
        } else {
            write!(f, "SpanBuilder::new()")?;
        }
        write!(f, ".with_kind(Server).with_kind({})", KINDS[self.kind])?;
        for (key, value) in &self.attributes {
            write!(f, ".with_attribute({key:?}, {value:?})")?;
        }
        for link in &self.links {
            write!(f, ".with_link(trace {})", link + 1)?;
        }
        if let Some(parent) = self.parent {
            write!(f, ".with_parent(another)")?;
            write!(f, ".with_parent(active[{parent}]), if that has a tracer")?;
        }
        write!(f, "; {} s pass; start()", self.delay)
    }
}

impl fmt::Debug for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Attribute(key, value) => write!(f, "set_attribute({key:?}, {value:?})"),
            Self::Event(name) => write!(f, "add_event({name:?})"),
            Self::EventWithAttribute(key, value) => {
                write!(f, "add_event_with_attrs({key:?}: {value:?})")
            }
            Self::EventWithSeverity(severity) => {
                write!(f, "add_event_with_severity({})", SEVERITIES[*severity])
            }
            Self::Ok => write!(f, "set_status(Ok)"),
            Self::Error(message) => write!(f, "set_error({message:?})"),
        }
    }
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::SetClock(seconds) => write!(
                f,
                "the clock is set to {seconds} s and {} ns",
                seconds % 1_000
            ),
            Self::Start(start) => start.fmt(f),
            Self::Change(index, change) => write!(f, "active[{index}].{change:?}"),
            Self::End(index, Ending::End) => write!(f, "active[{index}].end(); flush()"),
            Self::End(index, Ending::Drop) => write!(f, "drop(active[{index}]); flush()"),
            Self::End(index, Ending::DropOnAnotherThread) => {
                write!(f, "drop(active[{index}]) on another thread; flush()")
            }
        }
    }
}

testbed::sides!("spans_calls_side.rs", with doubles);

fn values() -> BoxedStrategy<Value> {
    prop_oneof![
        select(vec!["GET", ""]).prop_map(Value::Text),
        Just(Value::Owned("é")),
        select(vec![i64::MIN, -1, 5, i64::MAX]).prop_map(Value::Int),
        Just(Value::Small(i32::MIN)),
        select(vec![0.1, 2.0, f64::NAN]).prop_map(Value::Float),
        any::<bool>().prop_map(Value::Bool),
        vec(Just("x"), 0..3).prop_map(Value::Texts),
        vec(Just(-7), 0..3).prop_map(Value::Ints),
    ]
}

/// The indices of active spans that calls choose from.
const INDICES: Range<usize> = 0..3;

fn keys() -> BoxedStrategy<&'static str> {
    select(vec!["a", "A", ""])
}

fn starts() -> BoxedStrategy<Start> {
    let settings = (
        prop_oneof![3 => Just(true), 1 => Just(false)],
        0..KINDS.len(),
        option::of(INDICES),
        vec((keys(), values()), 0..4),
        vec(0..3_u64, 0..3),
        0..5_u64,
    );
    settings.prop_map(
        |(has_tracer, kind, parent, attributes, links, delay)| Start {
            has_tracer,
            kind,
            parent,
            attributes,
            links,
            delay,
        },
    )
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let on_a_span = |changes: BoxedStrategy<Change>| {
        (INDICES, changes).prop_map(|(index, change)| Call::Change(index, change))
    };
    let attribute = || (keys(), values());
    let ending = select(vec![
        Ending::End,
        Ending::End,
        Ending::Drop,
        Ending::DropOnAnotherThread,
    ]);
    let call = prop_oneof![
        3 => edge::number(0..1_000_u64, 1 << 32).prop_map(Call::SetClock),
        3 => starts().prop_map(Call::Start),
        3 => on_a_span(attribute().prop_map(|(key, value)| Change::Attribute(key, value))),
        1 => on_a_span(keys().prop_map(Change::Event)),
        1 => on_a_span(attribute().prop_map(|(key, value)| Change::EventWithAttribute(key, value))),
        1 => on_a_span((0..SEVERITIES.len()).prop_map(Change::EventWithSeverity)),
        1 => INDICES.prop_map(|index| Call::Change(index, Change::Ok)),
        1 => on_a_span(keys().prop_map(Change::Error)),
        4 => (INDICES, ending).prop_map(|(index, ending)| Call::End(index, ending)),
    ];
    vec(call, 1..25)
}

#[test]
fn spans_record_what_those_of_the_reference_do_and_large_spans_lose_nothing() {
    testbed::compare_sides!("spans", 120, calls, Service::default());
    a_large_span_loses_nothing();
}

fn a_large_span_loses_nothing() {
    let backend = Backend::new();
    let tracer = tracer(backend.clone());
    let long = "é".repeat(40_000);
    let mut builder = tracer.span(long.clone());
    for number in 0..MANY {
        builder = builder
            .with_link(remote_context(TraceFlags::SAMPLED))
            .with_attribute(format!("a{number}"), 1);
    }
    let mut span = builder.start();
    for number in 0..MANY {
        span.set_attribute(format!("b{number}"), 1);
        span.add_event("retry");
    }
    span.set_attribute("a0", long.clone());
    drop(span);
    tracer.flush();

    let rule = "A span must keep every link, event and attribute that was set on it, however many \
        or long they are. (1.9)";
    let spans = backend.spans();
    check_eq(
        "whether a large span is exported",
        !spans.is_empty(),
        true,
        FLUSH,
    );
    let span = &spans[0];
    check_eq(
        "the numbers of links, events and attributes of a large span",
        (span.links.len(), span.events.len(), span.attributes.len()),
        (MANY, MANY, 2 * MANY),
        rule,
    );

    let value = span.attributes.get("a0");
    let is_whole = matches!(value, Some(AttributeValue::String(text)) if *text == long);
    check_eq("whether a long attribute is intact", is_whole, true, rule);
    check_eq(
        "whether a long name is intact",
        span.name == long,
        true,
        rule,
    );
}
