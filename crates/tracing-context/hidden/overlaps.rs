//! A flush, shutdown or drop that begins while another thread is in the middle of an export.

use std::fmt;
use std::sync::Arc;
use std::thread;
use std::time::Duration;

use testbed::check_eq;

use super::backend::{Backend, FLUSH};
use super::numbered_spans::{describe_range, end_all, tracer};
use super::scheduling::{begin_call, drop_in_a_panic, join};
use crate::Tracer;

const MAX_BATCH: usize = 3;

/// Something that makes a tracer export all spans that have ended.
#[derive(Clone, Copy)]
pub(super) enum Trigger {
    Flush,
    Shutdown,
    Drop,
    Panic,
}

impl Trigger {
    pub(super) const ALL: [Self; 4] = [Self::Flush, Self::Shutdown, Self::Drop, Self::Panic];

    /// Returns the tracer if it still exists, so that its drop cannot make up for a faulty call.
    pub(super) fn apply(self, tracer: Arc<Tracer>) -> Option<Arc<Tracer>> {
        let kept = matches!(self, Self::Flush | Self::Shutdown).then(|| tracer.clone());
        match self {
            Self::Flush => tracer.flush(),
            Self::Shutdown => drop(tracer.shutdown()),
            Self::Drop => drop(tracer),
            Self::Panic => drop_in_a_panic(tracer),
        }
        kept
    }
}

impl fmt::Display for Trigger {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Flush => "flush()",
            Self::Shutdown => "shutdown()",
            Self::Drop => "a drop of the tracer",
            Self::Panic => "a drop of the tracer during a panic",
        })
    }
}

/// What is already exporting spans when the call under test begins.
#[derive(Clone, Copy)]
pub(super) enum Rival {
    TracerThread,
    Call(Trigger),
}

impl fmt::Display for Rival {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::TracerThread => write!(f, "the tracer's thread"),
            Self::Call(call) => write!(f, "{call} on another thread"),
        }
    }
}

pub(super) struct Overlap {
    rival: Rival,
    call: Trigger,
    /// How many spans end after the rival's export has begun, and before the call.
    later_spans: usize,
    /// How much longer the export takes once the call has begun.
    delay: Duration,
}

impl Overlap {
    pub(super) fn new(rival: Rival, call: Trigger) -> Self {
        Self {
            rival,
            call,
            later_spans: 0,
            delay: Duration::ZERO,
        }
    }

    pub(super) fn with_later_spans(self, later_spans: usize) -> Self {
        Self {
            later_spans,
            ..self
        }
    }

    pub(super) fn with_delay(self, delay: Duration) -> Self {
        Self { delay, ..self }
    }

    /// Checks that all spans have been exported by the time the call returns.
    pub(super) fn check(self) {
        let Self {
            rival,
            call,
            later_spans,
            delay,
        } = self;
        let backend = Backend::new();
        let tracer = Arc::new(tracer(backend.clone()).with_batching(MAX_BATCH, 100));
        let first_spans = match rival {
            Rival::TracerThread => MAX_BATCH,
            Rival::Call(_) => MAX_BATCH - 1,
        };
        let total = first_spans + later_spans;

        let exported = thread::scope(|scope| {
            let stuck = backend.stick();
            end_all(&tracer, 0..first_spans);
            if let Rival::Call(first_call) = rival {
                let tracer = tracer.clone();
                scope.spawn(move || drop(first_call.apply(tracer)));
                backend.await_calls(1, FLUSH);
            } else {
                backend.begins_call_soon(1);
            }
            end_all(&tracer, first_spans..total);

            let caller = begin_call(scope, || {
                let _tracer = call.apply(tracer);
                backend.taken()
            });
            thread::sleep(delay);
            drop(stuck);
            join(caller)
        });

        check_eq(
            &format!(
                "the spans exported when {call} returned. It began during a slow export of \
                {first_spans} spans by {rival}, after {later_spans} more had ended"
            ),
            exported,
            describe_range(0..total),
            "A flush, shutdown or drop must not return until every span that had ended is \
             exported once, even if another thread is exporting it. (1.12)",
        );
        let was_cut_off = backend.state().was_cut_off;
        check_eq(
            "whether the exporter's shutdown() was called while its export() was running",
            was_cut_off,
            false,
            "The tracer may call the exporter's `shutdown` only after the last export has \
             returned. (1.12)",
        );
    }
}
