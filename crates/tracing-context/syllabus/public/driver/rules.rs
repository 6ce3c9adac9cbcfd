//! The rules about children and about exports.

use std::collections::{HashMap, HashSet};

use super::version::{CHILDREN, EXPORT};
use crate::{SpanId, TraceContext, TraceId};

#[derive(Clone, Copy, PartialEq)]
pub enum Rule {
    Tree,
    Export,
}

/// What a child takes from its parent.
#[derive(Debug, Clone, PartialEq)]
pub struct Heritage {
    pub trace: TraceId,
    pub parent: Option<SpanId>,
    pub is_sampled: bool,
    pub state: String,
}

impl Heritage {
    pub fn from_parent(it: &TraceContext) -> Self {
        Self {
            parent: Some(it.span_id),
            ..Self::of_child(it)
        }
    }

    fn of_child(it: &TraceContext) -> Self {
        Self {
            trace: it.trace_id,
            parent: it.parent_span_id,
            is_sampled: it.flags.is_sampled(),
            state: it.trace_state.clone(),
        }
    }
}

/// The spans of all traces.
#[derive(Default)]
pub struct Tree {
    /// The trace and the parent with which each span has started.
    places: HashMap<SpanId, (TraceId, Option<SpanId>)>,
    ids: HashSet<(TraceId, SpanId)>,
}

impl Tree {
    pub fn note_start(&mut self, span: &TraceContext) {
        self.places
            .insert(span.span_id, (span.trace_id, span.parent_span_id));
    }

    pub fn check_child(&mut self, child: &TraceContext, expected: &Heritage) -> Result<(), String> {
        let actual = Heritage::of_child(child);
        if actual != *expected {
            return Err(format!(
                "a child has {actual:x?}, expected {expected:x?} ({CHILDREN})"
            ));
        }
        self.ids
            .extend(child.parent_span_id.map(|it| (child.trace_id, it)));
        if !self.ids.insert((child.trace_id, child.span_id)) {
            return Err(format!(
                "a child got the id {:016x}, which another span of its trace has ({CHILDREN})",
                child.span_id.0
            ));
        }
        Ok(())
    }

    /// Checks that a span is exported with the trace and the parent with which it has started.
    pub fn check_exported(&self, span: &TraceContext) -> Result<(), String> {
        let actual = (span.trace_id, span.parent_span_id);
        match self.places.get(&span.span_id) {
            Some(expected) if *expected != actual => Err(format!(
                "span {:016x} was exported with the trace and parent {actual:x?}, expected \
                 {expected:x?} ({CHILDREN})",
                span.span_id.0
            )),
            _ => Ok(()),
        }
    }
}

/// The spans that one tracer has ended and exported.
#[derive(Default)]
pub struct Exports {
    /// The sampled spans that have ended since the last check.
    due: Vec<SpanId>,
    /// The number of all spans that have ended since then.
    pub waiting: usize,
    /// For each id, how many spans have ended, and how many have arrived.
    counts: HashMap<SpanId, (usize, usize)>,
}

impl Exports {
    pub fn note_end(&mut self, id: SpanId, is_sampled: bool) {
        self.counts.entry(id).or_default().0 += 1;
        self.waiting += 1;
        if is_sampled {
            self.due.push(id);
        }
    }

    /// Checks a flush that has just ended, given the spans that have `arrived` since the last one.
    pub fn check_flush(&mut self, arrived: &[TraceContext]) -> Result<(), String> {
        let due = std::mem::take(&mut self.due);
        self.waiting = 0;
        let arrived_ids = arrived.iter().map(|it| it.span_id);
        for id in arrived_ids.clone() {
            self.counts.entry(id).or_default().1 += 1;
        }

        let mut checked = due.into_iter().chain(arrived_ids);
        let wrong = checked.find(|id| {
            let (ended, exported) = self.counts[id];
            ended > 0 && ended != exported
        });
        wrong.map_or(Ok(()), |id| {
            Err(format!(
                "by the end of the flush, span {:016x} was exported {} times, but each sampled \
                 span that has ended must be exported exactly once ({EXPORT})",
                id.0, self.counts[&id].1
            ))
        })
    }
}
