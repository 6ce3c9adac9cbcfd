//! Distributed tracing. `README.md` describes the task.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct TraceId(pub u128);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct SpanId(pub u64);

impl TraceId {
    /// Returns a new random id.
    pub fn generate() -> Self;
    /// Writes the id in hexadecimal.
    pub fn to_hex(&self) -> String;
    /// Reads what `to_hex` has written, or returns `None` for other text.
    pub fn from_hex(s: &str) -> Option<Self>;
}

impl SpanId {
    /// Returns a new random id.
    pub fn generate() -> Self;
    /// Writes the id in hexadecimal.
    pub fn to_hex(&self) -> String;
    /// Reads what `to_hex` has written, or returns `None` for other text.
    pub fn from_hex(s: &str) -> Option<Self>;
}

#[derive(Debug, Clone, Copy)]
pub struct TraceFlags {/* private fields of your choice */}

impl TraceFlags {
    pub const SAMPLED: u8 = 0x01;

    /// Returns flags that may or may not be sampled, as you choose.
    pub fn new() -> Self;
    /// Returns flags in which the bit `SAMPLED` is set or clear.
    pub fn with_sampled(sampled: bool) -> Self;
    /// Whether the bit `SAMPLED` is set.
    pub fn is_sampled(&self) -> bool;
}

#[derive(Debug, Clone)]
pub struct TraceContext {
    pub trace_id: TraceId,
    pub span_id: SpanId,
    pub parent_span_id: Option<SpanId>,
    pub flags: TraceFlags,
    /// The value of the W3C header `tracestate`.
    pub trace_state: String,
}

impl TraceContext {
    /// Begins a trace, with new ids and no parent.
    pub fn new_root() -> Self;

    /// Returns a context directly below this one, with the same trace id, flags and state.
    pub fn child(&self) -> Self;

    /// Writes the W3C header `traceparent`.
    pub fn to_traceparent(&self) -> String;

    /// Reads the W3C header `traceparent`, or returns `None` if it is malformed.
    pub fn from_traceparent(header: &str) -> Option<Self>;
}

#[derive(Debug, Clone, Copy)]
pub enum Severity {
    Trace,
    Debug,
    Info,
    Warn,
    Error,
    Fatal,
}

#[derive(Debug, Clone)]
pub struct SpanEvent {
    pub name: String,
    pub timestamp: SystemTime,
    pub attributes: HashMap<String, AttributeValue>,
    pub severity: Option<Severity>,
}

#[derive(Debug, Clone)]
pub enum AttributeValue {
    String(String),
    Int(i64),
    Float(f64),
    Bool(bool),
    StringArray(Vec<String>),
    IntArray(Vec<i64>),
}

impl From<&str> for AttributeValue {
    /// Returns an `AttributeValue::String`.
    fn from(value: &str) -> Self;
}

#[derive(Debug, Clone)]
pub enum SpanStatus {
    Unset,
    Ok,
    Error { message: String },
}

#[derive(Debug, Clone, Copy)]
pub enum SpanKind {
    Internal,
    Server,
    Client,
    Producer,
    Consumer,
}

#[derive(Debug, Clone)]
pub struct Span {
    pub context: TraceContext,
    pub name: String,
    pub kind: SpanKind,
    pub start_time: SystemTime,
    pub end_time: Option<SystemTime>,
    pub attributes: HashMap<String, AttributeValue>,
    pub events: Vec<SpanEvent>,
    pub status: SpanStatus,
    pub links: Vec<SpanLink>,
}

/// A link to another span, such as one of the messages in a batch.
#[derive(Debug, Clone)]
pub struct SpanLink {
    pub context: TraceContext,
    pub attributes: HashMap<String, AttributeValue>,
}

pub struct SpanBuilder {/* private fields of your choice */}

impl SpanBuilder {
    /// Begins a span that no tracer will export.
    pub fn new(name: impl Into<String>) -> Self;

    /// Sets the span's kind.
    pub fn with_kind(self, kind: SpanKind) -> Self;
    /// Sets an attribute, replacing any earlier value.
    pub fn with_attribute(self, key: impl Into<String>, value: impl Into<AttributeValue>) -> Self;
    /// Adds a link to another span.
    pub fn with_link(self, context: TraceContext) -> Self;
    /// Places the span directly below `parent`.
    pub fn with_parent(self, parent: &TraceContext) -> Self;

    /// Reads the clock and starts the span, as a new root if it has no parent.
    pub fn start(self) -> ActiveSpan;
}

/// A span that has started. It ends when it is dropped.
pub struct ActiveSpan {/* private fields of your choice */}

impl ActiveSpan {
    /// Returns the span's context, which its children and other services need.
    pub fn context(&self) -> &TraceContext;
    /// Sets an attribute, replacing any earlier value.
    pub fn set_attribute(&mut self, key: impl Into<String>, value: impl Into<AttributeValue>);
    /// Records that something has happened now.
    pub fn add_event(&mut self, name: impl Into<String>);
    /// Records that something has happened now, with details.
    pub fn add_event_with_attrs(&mut self, name: impl Into<String>, attrs: HashMap<String, AttributeValue>);
    /// Sets the span's status.
    pub fn set_status(&mut self, status: SpanStatus);
    /// Sets the status to `Error`, with this message.
    pub fn set_error(&mut self, message: impl Into<String>);

    /// Ends the span, and returns everything that was recorded.
    pub fn end(self) -> Span;
}

pub trait Sampler: Send + Sync {
    /// Decides whether a span that is starting will be exported.
    fn should_sample(&self, context: &TraceContext, name: &str) -> bool;
}

pub struct AlwaysOnSampler;

impl Sampler for AlwaysOnSampler {
    /// Samples every span.
    fn should_sample(&self, context: &TraceContext, name: &str) -> bool;
}

pub struct AlwaysOffSampler;

impl Sampler for AlwaysOffSampler {
    /// Samples no span.
    fn should_sample(&self, context: &TraceContext, name: &str) -> bool;
}

pub struct RatioSampler {/* private fields of your choice */}

impl RatioSampler {
    /// Creates a sampler for this share of all traces, from 0.0 to 1.0.
    pub fn new(ratio: f64) -> Self;
}

impl Sampler for RatioSampler {
    /// Samples about the chosen share of all traces.
    fn should_sample(&self, context: &TraceContext, name: &str) -> bool;
}

pub trait SpanExporter: Send + Sync {
    /// Sends one batch of ended spans to a backend.
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError>;
}

#[derive(Debug, thiserror::Error)]
pub enum ExportError {
    #[error("Export failed: {0}")]
    Failed(String),
}

pub struct StdoutExporter;

impl SpanExporter for StdoutExporter {
    /// Prints the spans, in a format of your choice.
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError>;
}

pub struct JaegerExporter {/* private fields of your choice */}

impl JaegerExporter {
    /// Creates an exporter for the collector at `endpoint`.
    pub fn new(endpoint: impl Into<String>) -> Self;
}

impl SpanExporter for JaegerExporter {
    /// Sends the spans to the collector.
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError>;
}

pub trait Propagator: Send + Sync {
    /// Writes `context` into the headers of an outgoing request.
    fn inject(&self, context: &TraceContext, carrier: &mut dyn Carrier);
    /// Reads a context from the headers of an incoming request, if they have one.
    fn extract(&self, carrier: &dyn Carrier) -> Option<TraceContext>;
}

pub trait Carrier {
    /// Returns the value of a header.
    fn get(&self, key: &str) -> Option<&str>;
    /// Adds a header, or replaces its value.
    fn set(&mut self, key: &str, value: String);
    /// Lists the headers' names.
    fn keys(&self) -> Vec<&str>;
}

pub struct W3CTraceContextPropagator;

impl Propagator for W3CTraceContextPropagator {
    /// Sets `traceparent`, and also `tracestate` if the context has a state.
    fn inject(&self, context: &TraceContext, carrier: &mut dyn Carrier);
    /// Reads `traceparent` and `tracestate`, or returns `None` without the first.
    fn extract(&self, carrier: &dyn Carrier) -> Option<TraceContext>;
}

pub struct CompositePropagator {/* private fields of your choice */}

#[derive(Debug, Clone, Default)]
pub struct Baggage {/* private fields of your choice */}

impl Baggage {
    /// Creates baggage without entries.
    pub fn new() -> Self;
    /// Adds an entry, or replaces its value.
    pub fn set(&mut self, key: impl Into<String>, value: impl Into<String>);
    /// Returns an entry's value.
    pub fn get(&self, key: &str) -> Option<&str>;
    /// Deletes an entry, if it exists.
    pub fn remove(&mut self, key: &str);
    /// Lists the keys with their values, in any order.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)>;
}

pub struct Tracer {/* private fields of your choice */}

impl Tracer {
    /// Creates a tracer that gives the spans which `sampler` chooses to `exporter`.
    pub fn new(
        service_name: impl Into<String>,
        sampler: Arc<dyn Sampler>,
        exporter: Arc<dyn SpanExporter>,
    ) -> Self;

    /// Begins to describe a span, which this tracer will export.
    pub fn span(&self, name: impl Into<String>) -> SpanBuilder;

    /// Works like `span`, but also sets the parent.
    pub fn span_with_parent(&self, name: impl Into<String>, parent: &TraceContext) -> SpanBuilder;

    /// Returns once every sampled span that has ended is exported.
    pub fn flush(&self);
}

impl Send for Tracer {}
impl Sync for Tracer {}
