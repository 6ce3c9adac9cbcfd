//! Plays the steps of a random history, and lets the `rules` judge each child and each flush.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Arc;
use std::sync::atomic::Ordering::SeqCst;
use std::thread;
use std::time::Duration;

use test_kit::Run;

use super::headers::{Headers, request};
use super::rules::{Heritage, Rule, Tree};
use super::service::{ByName, MAX_WAITING, Service};
use super::steps::{Ending, Settings, Step, UNSAMPLED};
use super::version::{MAY_SAMPLE_AGAIN, PROPAGATION, SAMPLER_DECIDES_EXPORT};
use crate::SpanKind::{Client, Consumer, Internal, Producer, Server};
use crate::{ActiveSpan, AlwaysOnSampler, Propagator, Sampler, SpanBuilder, SpanId, TraceContext};
use crate::{TraceFlags, TraceId, W3CTraceContextPropagator as W3c};

/// Starts a span with this many events. If there are any, it gets all other details too.
pub fn start(builder: SpanBuilder, details: usize) -> ActiveSpan {
    if details == 0 {
        return builder.start();
    }
    let kind = [Internal, Server, Client, Producer, Consumer][details % 5];
    let builder = builder.with_kind(kind).with_attribute("user", "ann");
    let mut span = builder.with_link(TraceContext::new_root()).start();
    span.set_attribute("query", "é".repeat(details * 40).as_str());
    (0..details).for_each(|_| span.add_event("retry"));
    if details % 2 == 1 {
        span.set_error("late");
    }
    span
}

struct OpenSpan {
    span: ActiveSpan,
    service: usize,
    is_sampled: bool,
}

pub struct Cluster<'a> {
    rule: Rule,
    settings: &'a Settings,
    /// Whether the solution has the calls that set a span's details, which a pass does not need.
    has_details: bool,
    /// Whether a failed export has made the tracer panic, after which this history proves nothing.
    is_spoiled: bool,
    run: &'a Run,
    open: Vec<OpenSpan>,
    services: [Service; 2],
    by_name: Arc<ByName>,
    /// Each context that can become a parent, and what its children must inherit.
    contexts: Vec<(TraceContext, Heritage)>,
    tree: Tree,
}

impl<'a> Cluster<'a> {
    pub fn new(rule: Rule, settings: &'a Settings, has_details: bool, run: &'a Run) -> Self {
        let by_name = Arc::new(ByName::default());
        let sampler: Arc<dyn Sampler> = if settings.samples_all {
            Arc::new(AlwaysOnSampler)
        } else {
            by_name.clone()
        };
        Self {
            rule,
            settings,
            has_details,
            is_spoiled: false,
            run,
            open: Vec::new(),
            services: [sampler.clone(), sampler].map(|it| Service::new(it, settings.max_batch)),
            by_name,
            contexts: Vec::new(),
            tree: Tree::default(),
        }
    }

    fn context(&self, recent: usize) -> Option<(TraceContext, Heritage)> {
        let index = self.contexts.len().checked_sub(1)?.saturating_sub(recent);
        Some(self.contexts[index].clone())
    }

    pub fn play(&mut self, service: usize, step: &Step) -> Result<(), String> {
        if self.is_spoiled {
            return Ok(());
        }
        if !matches!(
            step,
            Step::Start { .. } | Step::End(..) | Step::Receive(_) | Step::Send { .. }
        ) {
            self.run.step(format!("service {service}: {step:?}"));
        }
        match *step {
            Step::Start {
                name,
                parent,
                details,
            } => self.start(service, name, parent, details)?,
            Step::End(recent, ending) if !self.open.is_empty() => {
                self.end((self.open.len() - 1).saturating_sub(recent), ending)?;
            }
            Step::End(..) => {}
            Step::Burst(count) => self.burst(service, count)?,
            Step::Receive(ref sent) => {
                let headers = request(&sent.traceparent(), &sent.state);
                self.run.step(format!("another library sends {headers:?}"));
                let heritage = Heritage {
                    trace: TraceId(sent.trace_id),
                    parent: Some(SpanId(sent.span_id)),
                    is_sampled: sent.is_sampled(),
                    state: sent.state.clone(),
                };
                self.receive(W3c.extract(&headers), heritage)?;
            }
            Step::Send {
                context,
                reuses_headers,
                has_bad_state,
            } => {
                self.send(context, reuses_headers, has_bad_state)?;
            }
            Step::ChildOnThread(recent) => {
                if let Some((parent, heritage)) = self.context(recent) {
                    let child = thread::scope(|scope| scope.spawn(|| parent.child()).join());
                    self.check_child(&child.expect("`child` panicked"), &heritage)?;
                }
            }
            Step::Flush { on_new_thread } => self.flush(service, on_new_thread)?,
            Step::SlowExport { spans } => {
                self.flush(service, false)?;
                self.services[service].backend.delay_ms.store(40, SeqCst);
                self.burst(service, spans)?;
                thread::sleep(Duration::from_millis(5));
                self.flush(service, false)?;
            }
            Step::Outage { spans } => {
                self.flush(service, false)?;
                self.fail_once(service);
                if !self.is_spoiled {
                    self.burst(service, spans)?;
                    self.flush(service, false)?;
                }
            }
            Step::Race { flushers } => {
                self.flush(service, false)?;
                self.services[service].race(flushers);
                self.flush(service, false)?;
            }
        }
        Ok(())
    }

    fn check_child(&mut self, child: &TraceContext, expected: &Heritage) -> Result<(), String> {
        match self.rule {
            Rule::Tree => self.tree.check_child(child, expected),
            Rule::Export => Ok(()),
        }
    }

    fn start(
        &mut self,
        service: usize,
        name: &str,
        parent: Option<usize>,
        details: usize,
    ) -> Result<(), String> {
        let tracer = &self.services[service].tracer;
        let parent = parent.and_then(|recent| self.context(recent));
        let builder = match &parent {
            None => tracer.span(name),
            Some((it, _)) if self.has_details && details == 2 => tracer.span(name).with_parent(it),
            Some((it, _)) => tracer.span_with_parent(name, it),
        };
        let details = if self.has_details { details } else { 0 };
        let span = start(builder, details);
        let context = span.context().clone();
        let below = parent.as_ref().map(|(it, _)| it.span_id.0);
        self.run.step(format!(
            "service {service} starts {name:?} as {:016x}, with the parent {below:016x?} and \
             {details} events",
            context.span_id.0
        ));

        let flag = context.flags.is_sampled();
        let mut is_chosen = self.settings.samples_all || name != UNSAMPLED;
        if let Some((parent, mut expected)) = parent {
            self.check_child(&parent.child(), &expected)?;
            is_chosen &= expected.is_sampled || flag;
            if MAY_SAMPLE_AGAIN {
                expected.is_sampled = flag;
            }
            self.check_child(&context, &expected)?;
        }
        let is_sampled = if SAMPLER_DECIDES_EXPORT {
            is_chosen
        } else {
            flag
        };
        self.tree.note_start(&context);
        self.contexts
            .push((context.clone(), Heritage::from_parent(&context)));
        self.open.push(OpenSpan {
            span,
            service,
            is_sampled,
        });
        Ok(())
    }

    fn end(&mut self, index: usize, ending: Ending) -> Result<(), String> {
        let OpenSpan {
            span,
            service,
            is_sampled,
        } = self.open.remove(index);
        self.make_room(service, 1)?;
        let id = span.context().span_id;
        self.run
            .step(format!("span {:016x} ends by {ending:?}", id.0));
        self.services[service].exports.note_end(id, is_sampled);
        self.by_name.is_too_late.store(true, SeqCst);
        match ending {
            Ending::End => drop(span.end()),
            Ending::Drop => drop(span),
            Ending::Panic => drop(catch_unwind(AssertUnwindSafe(move || {
                let _span = span;
                resume_unwind(Box::new(()));
            }))),
        }
        self.by_name.is_too_late.store(false, SeqCst);
        Ok(())
    }

    fn make_room(&mut self, service: usize, count: usize) -> Result<(), String> {
        // The tracer may still hold the span of a failed export.
        if self.services[service].exports.waiting + count < MAX_WAITING {
            return Ok(());
        }
        self.run.step(format!("service {service} flushes"));
        self.flush(service, false)
    }

    fn burst(&mut self, service: usize, count: usize) -> Result<(), String> {
        self.make_room(service, count)?;
        let service = &mut self.services[service];
        for _ in 0..count {
            let id = service.tracer.span("order").start().context().span_id;
            service.exports.note_end(id, true);
        }
        Ok(())
    }

    fn fail_once(&mut self, service: usize) {
        let Service {
            tracer, backend, ..
        } = &mut self.services[service];
        backend.fails_next.store(true, SeqCst);
        let result = catch_unwind(AssertUnwindSafe(|| {
            drop(tracer.span("order").start());
            tracer.flush();
        }));
        self.is_spoiled = result.is_err() || backend.fails_next.swap(false, SeqCst);
    }

    fn send(&mut self, recent: usize, reuses: bool, has_bad_state: bool) -> Result<(), String> {
        let Some((mut context, mut heritage)) = self.context(recent) else {
            return Ok(());
        };
        if has_bad_state {
            context.trace_state = "no pair".to_owned();
        }
        let mut headers = Headers::default();
        if reuses && !context.trace_state.is_empty() {
            let mut earlier = context.child();
            earlier.flags = TraceFlags::with_sampled(!heritage.is_sampled);
            earlier.trace_state = "earlier=1".to_owned();
            W3c.inject(&earlier, &mut headers);
        }
        W3c.inject(&context, &mut headers);
        self.run
            .step(format!("{context:x?} travels as {headers:?}"));
        let mut received = W3c.extract(&headers);
        // It is open what becomes of a malformed state.
        if let (Some(received), true) = (&mut received, has_bad_state) {
            received.trace_state.clear();
            heritage.state.clear();
        }
        self.receive(received, heritage)
    }

    fn receive(&mut self, found: Option<TraceContext>, heritage: Heritage) -> Result<(), String> {
        match (found, self.rule) {
            (None, Rule::Tree) => {
                return Err(format!("`extract` found no context ({PROPAGATION})"));
            }
            (None, Rule::Export) => {}
            (Some(context), Rule::Tree) => {
                self.check_child(&context.child(), &heritage)?;
                self.contexts.push((context, heritage));
            }
            (Some(context), Rule::Export) => {
                self.contexts
                    .push((context.clone(), Heritage::from_parent(&context)));
            }
        }
        Ok(())
    }

    fn flush(&mut self, service: usize, on_new_thread: bool) -> Result<(), String> {
        let service = &mut self.services[service];
        if on_new_thread {
            thread::scope(|scope| drop(scope.spawn(|| service.tracer.flush())));
        } else {
            service.tracer.flush();
        }
        let arrived = service.take_arrived();
        let verdict = service.exports.check_flush(&arrived);
        match self.rule {
            Rule::Export => verdict,
            Rule::Tree => arrived
                .iter()
                .try_for_each(|it| self.tree.check_exported(it)),
        }
    }

    pub fn finish(&mut self) -> Result<(), String> {
        if self.is_spoiled {
            // A drop could panic again.
            std::mem::forget(std::mem::take(&mut self.open));
            return Ok(());
        }
        while !self.open.is_empty() {
            self.end(0, Ending::Drop)?;
        }
        self.run.step("both services flush twice");
        [0, 1, 0, 1]
            .into_iter()
            .try_for_each(|it| self.flush(it, false))
    }
}
