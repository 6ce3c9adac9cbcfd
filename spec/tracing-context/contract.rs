use std::collections::HashMap;
use std::time::{Duration, Instant, SystemTime};
use std::sync::Arc;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct TraceId(pub u128);

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct SpanId(pub u64);

impl TraceId {
    pub fn generate() -> Self;

    /// Formats the id as 32 hexadecimal digits.
    pub fn to_hex(&self) -> String;

    pub fn from_hex(s: &str) -> Option<Self>;
}

impl SpanId {
    pub fn generate() -> Self;

    /// Formats the id as 16 hexadecimal digits.
    pub fn to_hex(&self) -> String;

    pub fn from_hex(s: &str) -> Option<Self>;
}

#[derive(Debug, Clone, Copy)]
pub struct TraceFlags { /* private */ }

impl TraceFlags {
    pub const SAMPLED: u8 = 0x01;
    pub const RANDOM: u8 = 0x02;

    pub fn new() -> Self;

    pub fn with_sampled(sampled: bool) -> Self;

    pub fn from_bits(bits: u8) -> Self;

    pub fn bits(&self) -> u8;

    pub fn is_sampled(&self) -> bool;

    pub fn is_random(&self) -> bool;
}

#[derive(Debug, Clone)]
pub struct TraceContext {
    pub trace_id: TraceId,
    pub span_id: SpanId,
    pub parent_span_id: Option<SpanId>,
    pub flags: TraceFlags,
    pub trace_state: String,
}

impl TraceContext {
    pub fn new_root() -> Self;

    pub fn child(&self) -> Self;

    pub fn to_traceparent(&self) -> String;

    pub fn from_traceparent(header: &str) -> Option<Self>;
}

/// The members of a tracestate, the most recent first.
#[derive(Debug, Clone, Default)]
pub struct TraceState { /* private */ }

impl TraceState {
    pub fn new() -> Self;

    /// Parses a header, or returns `None` if any member is malformed.
    pub fn from_header(header: &str) -> Option<Self>;

    pub fn to_header(&self) -> String;

    pub fn get(&self, key: &str) -> Option<&str>;

    /// Puts a member at the front. Returns false if it is not valid.
    pub fn insert(&mut self, key: &str, value: &str) -> bool;

    pub fn remove(&mut self, key: &str) -> bool;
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
    fn from(value: &str) -> Self;
}

impl From<String> for AttributeValue {
    fn from(value: String) -> Self;
}

impl From<i64> for AttributeValue {
    fn from(value: i64) -> Self;
}

impl From<i32> for AttributeValue {
    fn from(value: i32) -> Self;
}

impl From<f64> for AttributeValue {
    fn from(value: f64) -> Self;
}

impl From<bool> for AttributeValue {
    fn from(value: bool) -> Self;
}

impl From<Vec<String>> for AttributeValue {
    fn from(value: Vec<String>) -> Self;
}

impl From<Vec<i64>> for AttributeValue {
    fn from(value: Vec<i64>) -> Self;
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

impl std::fmt::Display for Span {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result;
}

#[derive(Debug, Clone)]
pub struct SpanLink {
    pub context: TraceContext,
    pub attributes: HashMap<String, AttributeValue>,
}

pub struct SpanBuilder { /* private */ }

impl SpanBuilder {
    pub fn new(name: impl Into<String>) -> Self;

    pub fn with_kind(self, kind: SpanKind) -> Self;
    pub fn with_attribute(self, key: impl Into<String>, value: impl Into<AttributeValue>) -> Self;
    pub fn with_link(self, context: TraceContext) -> Self;
    pub fn with_parent(self, parent: &TraceContext) -> Self;

    /// Starts the span, and decides whether it is sampled.
    pub fn start(self) -> ActiveSpan;
}

/// A span that has started. It ends when it is dropped.
pub struct ActiveSpan { /* private */ }

impl ActiveSpan {
    pub fn context(&self) -> &TraceContext;
    pub fn set_attribute(&mut self, key: impl Into<String>, value: impl Into<AttributeValue>);
    pub fn add_event(&mut self, name: impl Into<String>);
    pub fn add_event_with_attrs(&mut self, name: impl Into<String>, attrs: HashMap<String, AttributeValue>);
    pub fn add_event_with_severity(&mut self, name: impl Into<String>, severity: Severity);
    pub fn set_status(&mut self, status: SpanStatus);
    pub fn set_error(&mut self, message: impl Into<String>);

    /// Ends the span and returns what was recorded.
    pub fn end(self) -> Span;
}

impl Send for ActiveSpan {}

pub trait Clock: Send + Sync {
    fn now(&self) -> SystemTime;
}

pub trait Sampler: Send + Sync {
    fn should_sample(&self, context: &TraceContext, name: &str) -> bool;
}

pub struct AlwaysOnSampler;

impl Sampler for AlwaysOnSampler {
    fn should_sample(&self, context: &TraceContext, name: &str) -> bool;
}

pub struct AlwaysOffSampler;

impl Sampler for AlwaysOffSampler {
    fn should_sample(&self, context: &TraceContext, name: &str) -> bool;
}

/// Samples a share of all traces, chosen by their ids.
pub struct RatioSampler { /* private */ }

impl RatioSampler {
    pub fn new(ratio: f64) -> Self;
}

impl Sampler for RatioSampler {
    fn should_sample(&self, context: &TraceContext, name: &str) -> bool;
}

pub trait SpanExporter: Send + Sync {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError>;

    /// Called once, after the last batch. By default it does nothing.
    fn shutdown(&self);
}

#[derive(Debug, thiserror::Error)]
pub enum ExportError {
    #[error("Export failed: {0}")]
    Failed(String),
}

pub struct StdoutExporter;

impl SpanExporter for StdoutExporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError>;
}

pub struct JaegerExporter { /* private */ }

impl JaegerExporter {
    /// Creates an exporter for an `endpoint` of the form "http://host:port".
    pub fn new(endpoint: impl Into<String>) -> Self;

    pub fn with_service_name(self, service_name: impl Into<String>) -> Self;

    /// Sets the timeout for each request. The default is 10 s.
    pub fn with_timeout(self, timeout: Duration) -> Self;

    /// The number of spans that the receiver rejected in partial successes.
    pub fn rejected(&self) -> u64;
}

impl SpanExporter for JaegerExporter {
    fn export(&self, spans: Vec<Span>) -> Result<(), ExportError>;
}

pub trait Propagator: Send + Sync {
    fn inject(&self, context: &TraceContext, carrier: &mut dyn Carrier);
    fn extract(&self, carrier: &dyn Carrier) -> Option<TraceContext>;
}

pub trait Carrier {
    fn get(&self, key: &str) -> Option<&str>;
    fn set(&mut self, key: &str, value: String);
    fn keys(&self) -> Vec<&str>;
}

pub struct W3CTraceContextPropagator;

impl Propagator for W3CTraceContextPropagator {
    fn inject(&self, context: &TraceContext, carrier: &mut dyn Carrier);
    fn extract(&self, carrier: &dyn Carrier) -> Option<TraceContext>;
}

pub struct CompositePropagator { /* private */ }

impl CompositePropagator {
    pub fn new(propagators: Vec<Arc<dyn Propagator>>) -> Self;
}

impl Propagator for CompositePropagator {
    fn inject(&self, context: &TraceContext, carrier: &mut dyn Carrier);
    fn extract(&self, carrier: &dyn Carrier) -> Option<TraceContext>;
}

#[derive(Debug, Clone, Default)]
pub struct Baggage { /* private */ }

impl Baggage {
    pub fn new() -> Self;

    pub fn set(&mut self, key: impl Into<String>, value: impl Into<String>);

    pub fn set_with_properties(
        &mut self,
        key: impl Into<String>,
        value: impl Into<String>,
        properties: Vec<(String, Option<String>)>,
    );

    pub fn get(&self, key: &str) -> Option<&str>;

    pub fn properties(&self, key: &str) -> &[(String, Option<String>)];

    pub fn remove(&mut self, key: &str);
    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)>;

    pub fn to_header(&self) -> String;

    /// Parses a header, skipping any malformed entries.
    pub fn from_header(header: &str) -> Self;
}

pub struct BaggagePropagator;

impl BaggagePropagator {
    pub fn inject(&self, baggage: &Baggage, carrier: &mut dyn Carrier);
    pub fn extract(&self, carrier: &dyn Carrier) -> Baggage;
}

pub struct Tracer { /* private */ }

impl Tracer {
    pub fn new(
        service_name: impl Into<String>,
        sampler: Arc<dyn Sampler>,
        exporter: Arc<dyn SpanExporter>,
    ) -> Self;

    pub fn with_clock(
        service_name: impl Into<String>,
        sampler: Arc<dyn Sampler>,
        exporter: Arc<dyn SpanExporter>,
        clock: Arc<dyn Clock>,
    ) -> Self;

    /// Sets the maximum number of spans per batch (512 by default) and in memory (2048 by default).
    pub fn with_batching(self, max_batch: usize, max_buffer: usize) -> Self;

    pub fn service_name(&self) -> &str;

    pub fn span(&self, name: impl Into<String>) -> SpanBuilder;

    pub fn span_with_parent(&self, name: impl Into<String>, parent: &TraceContext) -> SpanBuilder;

    /// Exports all spans that have ended.
    pub fn flush(&self);

    /// Flushes, then shuts the exporter down.
    pub fn shutdown(&self) -> Result<(), ExportError>;

    /// The number of sampled spans that were dropped.
    pub fn dropped(&self) -> u64;
}

impl Send for Tracer {}

impl Sync for Tracer {}
