//! No span vanishes or is exported twice, whatever the order of flushes and outages.

use std::panic::resume_unwind;
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, SystemTime};

use test_kit::Run;

use super::backend::{Backend, ENDLESS, end_spans};
use super::runs::{for_each_seed, run_once};
use crate::{AlwaysOnSampler, Clock, Tracer};

#[derive(Default)]
struct Counts {
    ended: usize,
    dropped: u64,
    failures: usize,
}

/// A tracer and its backend, with the counts that say where each span should be.
struct Service {
    backend: Arc<Backend>,
    tracer: Tracer,
    max_buffer: usize,
    ended: usize,
    /// The counts from the last time that the buffer was known to be empty.
    when_empty: Counts,
}

impl Service {
    fn after_random_steps(run: &Run) -> Self {
        let max_batch = run.pick(&[1, 2, 2, 3, 3, 4, 20]);
        let max_buffer = run.number(max_batch..=5 * max_batch);
        let backend = Arc::new(Backend::default());
        let mut service = Self {
            tracer: backend.tracer(run, max_batch, max_buffer),
            backend,
            max_buffer,
            ended: 0,
            when_empty: Counts::default(),
        };

        for _ in 0..run.number(1..=4) {
            service.plan_outage(run);
            let count = run.number(0..=max_buffer + 1);
            service.end_spans(run, count);
            if run.chance(67) {
                service.flush(run);
            }
        }
        service
    }

    fn plan_outage(&self, run: &Run) {
        let successes = run.pick(&[0, 0, 1, 2]);
        let failures = run.pick(&[0, 0, 1, 2, ENDLESS]);
        run.step(match failures {
            0 => "the backend works".to_string(),
            ENDLESS => format!("the backend will go down after {successes} more exports"),
            _ => {
                format!("the next {successes} exports will succeed, and then {failures} will fail")
            }
        });
        self.backend.plan_outage(successes, failures);
    }

    fn end_spans(&mut self, run: &Run, count: usize) {
        let numbers = self.ended..self.ended + count;
        run.step(format!("spans {numbers:?} end"));
        end_spans(&self.tracer, numbers);
        self.ended += count;
    }

    fn flush(&mut self, run: &Run) {
        run.step("flush()");
        let failures = self.backend.failures();
        self.tracer.flush();
        if failures > self.when_empty.failures {
            // The first flush may only have waited for an export that had already failed.
            run.step("flush()");
            self.tracer.flush();
        }
        if self.backend.failures() == failures {
            self.checkpoint();
        }
    }

    /// Whether the buffer could hold all spans that have ended since it was last empty.
    fn has_had_room(&self) -> bool {
        self.ended - self.when_empty.ended <= self.max_buffer
    }

    /// Checks that the buffer is empty, and makes this the starting point for the next check.
    fn checkpoint(&mut self) {
        let now = Counts {
            ended: self.ended,
            dropped: self.tracer.dropped(),
            failures: self.backend.failures(),
        };
        self.backend.check_total(now.dropped, now.ended);
        if self.has_had_room() && now.failures == self.when_empty.failures {
            assert_eq!(
                now.dropped, self.when_empty.dropped,
                "`dropped()` should not grow while there is room and the exporter works (1.12)"
            );
        }
        self.when_empty = now;
    }
}

/// Section 1.13, hints 1 and 3.
#[test_kit::test]
fn flushes_and_a_shutdown_account_for_every_span() {
    for_each_seed(200, |run| {
        let mut service = Service::after_random_steps(run);
        run.step("shutdown()");
        let dropped_before = service.tracer.dropped();
        let result = service.tracer.shutdown();
        if service.has_had_room() && service.tracer.dropped() > dropped_before {
            assert!(
                result.is_err(),
                "a shutdown that loses spans should return `Err` (1.13, 1.15); got `Ok`"
            );
        }
        service.checkpoint();

        service.end_spans(run, 2);
        let dropped = service.tracer.dropped();
        service.backend.check_total(dropped, service.ended);
    });
}

/// Section 1.12, hint 3.
#[test_kit::test]
fn dropping_the_tracer_exports_what_is_left() {
    for_each_seed(60, |run| {
        let mut service = Service::after_random_steps(run);
        run.step("the backend works");
        service.backend.plan_outage(0, 0);
        // `dropped()` cannot be read after the drop, so any overflow has to be counted before.
        if !service.has_had_room() {
            service.flush(run);
        }
        let dropped = service.tracer.dropped();

        run.step("another span starts, and is still open when the tracer is dropped");
        let _open = service.tracer.span("open").start();
        let tracer = service.tracer;
        if run.chance(50) {
            run.step("the drop happens because the thread that owns the tracer panics");
            let owner = thread::spawn(move || {
                let _tracer = tracer;
                resume_unwind(Box::new("the service crashes"));
            });
            let _ = owner.join();
        } else {
            drop(tracer);
        }
        service.backend.check_total(dropped, service.ended);
    });
}

/// Section 1.13, hint 1.
#[test_kit::test]
fn no_span_vanishes_in_a_long_outage() {
    run_once(|run| {
        let backend = Arc::new(Backend::default());
        let tracer = backend.tracer(run, 4, 10);
        run.step("3 spans end, 20 exports fail, and the tracer is flushed 21 times");
        backend.plan_outage(0, 20);
        end_spans(&tracer, 0..3);
        (0..21).for_each(|_| tracer.flush());
        backend.check_total(tracer.dropped(), 3);
    });
}

struct ManualClock(Mutex<SystemTime>);

impl Clock for ManualClock {
    fn now(&self) -> SystemTime {
        *self.0.lock().unwrap()
    }
}

/// Section 1.9, hint 2.
#[test_kit::test]
fn spans_are_exported_whatever_the_clock_does() {
    for seconds in [0, 60] {
        let backend = Arc::new(Backend::default());
        let clock = Arc::new(ManualClock(Mutex::new(SystemTime::now())));
        let tracer = Tracer::with_clock(
            "test",
            Arc::new(AlwaysOnSampler),
            backend.clone(),
            clock.clone(),
        );
        let parent = tracer.span("order").start();
        let child = tracer.span_with_parent("order", parent.context()).start();

        *clock.0.lock().unwrap() -= Duration::from_secs(seconds);
        parent.end();
        drop(child);
        tracer.flush();
        assert_eq!(
            backend.spans().len(),
            2,
            "both spans should be exported, although the clock went back by {seconds} s"
        );
    }
}
