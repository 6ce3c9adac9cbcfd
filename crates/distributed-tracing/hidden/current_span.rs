//! The current span of threads and tasks (1.3).

use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::task::{Context, Poll, Waker};
use std::thread;

use testbed::block_on;
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};

use super::fixture::{Fixture, limits, new_context};
use super::{check, check_eq};
use crate::{Span, SpanContext, SpanId, Tracer};

fn current_id() -> Option<SpanId> {
    SpanContext::current().map(|context| context.span_id)
}

/// Checks that `span` is a child of `parent`. `when` says where the span was started.
#[track_caller]
fn check_child(span: &Span, parent: &Span, when: &str) {
    check_eq(
        &format!("the trace and parent of a span {when}"),
        (&span.trace_id, span.parent_id.as_ref()),
        (&parent.trace_id, Some(&parent.span_id)),
        "A new span must have the trace id of the current span, and that span as its parent. The \
         current span is the one entered last and not yet left. (1.3)",
    );
}

#[test]
fn a_span_started_inside_an_entered_span_is_its_child() {
    let fixture = Fixture::new(limits(8, 8), 0);
    let tracer = fixture.provider.tracer("checkout");
    the_innermost_entered_span_is_the_parent(&tracer);

    let mut outer = tracer.start("outer");
    let _in_outer = outer.enter();
    outer.end();
    let when = "inside one that has ended but was not left";
    check_child(&tracer.start("late"), &outer, when);

    an_unsampled_span_is_a_parent_too(&tracer);
    a_panic_restores_the_outer_span(&tracer, &outer);
}

fn the_innermost_entered_span_is_the_parent(tracer: &Tracer<'_>) {
    let order = tracer.start("order");
    let in_order = order.enter();
    let payment = tracer.start("payment");
    check_child(&payment, &order, "inside `order`");

    let in_payment = payment.enter();
    check_child(
        &tracer.start("card"),
        &payment,
        "inside `order` and `payment`",
    );

    drop(in_payment);
    check_child(&tracer.start("mail"), &order, "after `payment` was left");

    drop(in_order);
    let next = tracer.start("next order");
    check(
        next.parent_id.is_none() && next.trace_id != order.trace_id,
        "the trace and parent of a span after all spans were left",
        &(&next.trace_id, &next.parent_id),
        "a new trace and no parent (1.3)",
    );
}

fn an_unsampled_span_is_a_parent_too(tracer: &Tracer<'_>) {
    let mut unsampled = tracer.start("unsampled");
    unsampled.trace_flags = 0;
    let context = SpanContext::from_span(&unsampled);
    let in_future = block_on(context.instrument(async { tracer.start("query") }));
    let when = "inside an unsampled one";
    check_child(&in_future, &unsampled, when);

    let _entered = unsampled.enter();
    check_child(&tracer.start("query"), &unsampled, when);
}

fn a_panic_restores_the_outer_span(tracer: &Tracer<'_>, outer: &Span) {
    let _ = catch_unwind(AssertUnwindSafe(|| {
        block_on(new_context().instrument(async {
            let _entered = new_context().enter();
            resume_unwind(Box::new("a bug in the task"))
        }))
    }));
    let when = "after an instrumented future has entered a span and panicked";
    check_child(&tracer.start("next"), outer, when);
}

#[tokio::test]
async fn tasks_on_one_thread_keep_their_own_current_span() {
    let observe = || async {
        let mut seen = Vec::new();
        for _ in 0..3 {
            seen.push(current_id());
            tokio::task::yield_now().await;
        }
        seen
    };
    let mut tasks = Vec::new();
    for _ in 0..100 {
        let context = new_context();
        let id = Some(context.span_id.clone());
        tasks.push((id, tokio::spawn(context.instrument(observe()))));
        tasks.push((None, tokio::spawn(observe())));
    }

    for (id, task) in tasks {
        check_eq(
            "the current span of one of 200 tasks, before each of its three yields",
            task.await.unwrap(),
            vec![id; 3],
            "An instrumented task must see its own span as current in every poll. Other tasks on \
             the same thread must not see that span. (1.3)",
        );
    }
}

#[test]
fn a_task_keeps_its_span_when_it_moves_to_another_thread() {
    let task_span = new_context();
    let thread_span = new_context();
    let expected = Some(task_span.span_id.clone());
    let mut polls = Vec::new();
    let twice = std::future::poll_fn(move |_| {
        polls.push(current_id());
        match polls.len() {
            1 => Poll::Pending,
            _ => Poll::Ready(polls.clone()),
        }
    });
    let mut task = Box::pin(task_span.instrument(twice));

    let _entered = thread_span.enter();
    let _ = task.as_mut().poll(&mut Context::from_waker(Waker::noop()));
    check_eq(
        "the current span of a thread after it has polled an instrumented future",
        current_id(),
        Some(thread_span.span_id.clone()),
        "An instrumented future's span is current only during a poll. Afterwards, the thread's \
         previous span must be current again. (1.3)",
    );

    let second = thread::spawn(move || task.as_mut().poll(&mut Context::from_waker(Waker::noop())));
    check_eq(
        "the current span during two polls on two threads",
        second.join().unwrap(),
        Poll::Ready(vec![expected; 2]),
        "An instrumented future's span must be current during each poll, whichever thread polls \
         it. (1.3)",
    );
}

#[test]
fn each_thread_has_its_own_current_span() {
    let ours = new_context();
    let theirs = new_context();
    let expected = (None, Some(theirs.span_id.clone()));
    let _entered = ours.enter();
    let other = thread::spawn(move || {
        let before = current_id();
        // The thread never leaves its span, so a shared current span would still be set.
        std::mem::forget(theirs.enter());
        (before, current_id())
    });

    let rule = "Each thread has its own current span, so `enter` must affect only the thread that \
        calls it. (1.3)";
    let what = "the current span of a new thread, before and after it enters one";
    check_eq(what, other.join().unwrap(), expected, rule);
    let what = "the current span of the first thread, after another thread has entered a span";
    check_eq(what, current_id(), Some(ours.span_id.clone()), rule);
}

/// One step of the comparison. It refers to spans and open guards by index, the oldest first.
#[derive(Clone)]
pub enum Call {
    Start,
    StartWithContext(usize),
    StartBelowRemote { flags: u8, state: bool },
    Enter(usize),
    DropGuard(usize),
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Start => write!(f, "tracer.start()"),
            Self::StartWithContext(span) => write!(f, "tracer.start_with_context(span {span})"),
            Self::StartBelowRemote { flags, state } => {
                let state = if state { "vendor=1" } else { "" };
                write!(
                    f,
                    "tracer.start_with_context(the remote span, with flags {flags} and state \
                     {state:?})"
                )
            }
            Self::Enter(span) => write!(f, "enter() of span {span}"),
            Self::DropGuard(guard) => {
                write!(f, "drop of open guard {guard}, counted from the oldest")
            }
        }
    }
}

/// Reports what one side has observed after a call.
fn report(view: &mut testbed::View, (started, current): (String, String)) {
    let rule = "A new span inherits the trace id, flags and state of its parent, which is the \
        current span unless `start_with_context` names another. A span without a parent begins a \
        new, sampled trace. (1.3)";
    view.text("the new span", started, rule);
    let rule = "The current span is the most recently entered span whose guard has not been \
        dropped. Guards may be dropped in any order. (1.3)";
    view.text("the current span", current, rule);
}

testbed::sides!("current_span_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![
        2 => Just(Call::Start),
        1 => (0..4_usize).prop_map(Call::StartWithContext),
        1 => (select(vec![0, 1, 2, 0xff]), any::<bool>())
            .prop_map(|(flags, state)| Call::StartBelowRemote { flags, state }),
        3 => (0..4_usize).prop_map(Call::Enter),
        2 => (0..4_usize).prop_map(Call::DropGuard),
    ];
    vec(call, 1..25).prop_map(with_existing_positions)
}

/// Wraps each index around to a span or guard that exists, so that a report shows the real one.
fn with_existing_positions(calls: Vec<Call>) -> Vec<Call> {
    // Span 0 exists from the start.
    let mut spans = 1;
    let mut guards = 0;
    let mut valid = Vec::new();
    for mut call in calls {
        match &mut call {
            Call::Start | Call::StartBelowRemote { .. } => spans += 1,
            Call::StartWithContext(span) => {
                *span %= spans;
                spans += 1;
            }
            Call::Enter(span) => {
                *span %= spans;
                guards += 1;
            }
            Call::DropGuard(_) if guards == 0 => continue,
            Call::DropGuard(guard) => {
                *guard %= guards;
                guards -= 1;
            }
        }
        valid.push(call);
    }
    valid
}

#[test]
fn parents_and_current_spans_agree_with_the_reference() {
    testbed::compare("current span", 100, calls, |calls| {
        // Each side runs on a thread of its own, since both may keep their spans in OpenTelemetry's
        // context.
        let reference = thread::scope(|scope| scope.spawn(|| reference_side::run(calls)).join());
        let submission = thread::scope(|scope| scope.spawn(|| submission_side::run(calls)).join());

        let mut reference = reference.unwrap().into_iter();
        let mut submission = submission.unwrap().into_iter();
        testbed::lockstep_with(calls, |_, expected, found| {
            report(expected, reference.next().unwrap());
            report(found, submission.next().unwrap());
            testbed::Step::Compare
        })
    });
}
