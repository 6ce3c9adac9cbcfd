//! An OTLP collector on a loopback port, with answers that the test chooses.

use std::collections::VecDeque;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use opentelemetry_proto::tonic::collector::metrics::v1::metrics_service_server::{
    MetricsService, MetricsServiceServer,
};
use opentelemetry_proto::tonic::collector::metrics::v1::{
    ExportMetricsServiceRequest, ExportMetricsServiceResponse,
};
use opentelemetry_proto::tonic::collector::trace::v1::trace_service_server::{
    TraceService, TraceServiceServer,
};
use opentelemetry_proto::tonic::collector::trace::v1::{
    ExportTracePartialSuccess, ExportTraceServiceRequest, ExportTraceServiceResponse,
};
use opentelemetry_proto::tonic::common::v1::KeyValue;
use opentelemetry_proto::tonic::common::v1::any_value::Value;
use opentelemetry_proto::tonic::metrics::v1::metric::Data;
use opentelemetry_proto::tonic::resource::v1::Resource;
use opentelemetry_proto::tonic::trace::v1::Span;
use tokio::net::{TcpListener, TcpSocket};
use tokio::runtime::{Builder, Runtime};
use tonic::transport::Server;
use tonic::transport::server::TcpIncoming;
use tonic::{Code, Request, Response, Status};

/// `Answer::Reject` of this many spans comes without an error message.
pub const REJECTED_SILENTLY: i64 = 3;

/// How the collector answers one call.
#[derive(Clone, Copy, Debug)]
pub enum Answer {
    Accept,
    /// Accepts after 200 ms.
    AcceptLate,
    /// Succeeds with a `partial_success` that rejects this many spans. See [`REJECTED_SILENTLY`].
    Reject(i64),
    Refuse(Code),
    Never,
}

/// A span or metric that the collector has accepted.
#[derive(Clone)]
pub struct Received<T> {
    pub service: String,
    pub scope: String,
    pub item: T,
}

#[derive(Default)]
struct State {
    script: VecDeque<Answer>,
    /// The answer when the script has ended, if it is not `Accept`.
    otherwise: Option<Answer>,
    calls: usize,
    spans: Vec<Received<Span>>,
    /// Each metric's name and data, in the order of arrival.
    metrics: Vec<(String, Received<Data>)>,
}

#[derive(Clone, Default)]
struct Service(Arc<Mutex<State>>);

impl Service {
    /// Plays the next answer. If it is a partial success, returns the number of rejected spans.
    async fn answer(&self) -> Result<Option<i64>, Code> {
        let answer = {
            let mut state = self.0.lock().unwrap();
            state.calls += 1;
            state.script.pop_front().or(state.otherwise)
        };
        match answer.unwrap_or(Answer::Accept) {
            Answer::Accept => Ok(None),
            Answer::AcceptLate => {
                // In steps, so that a caller's timeout comes first even if the whole process
                // stalls.
                for _ in 0..4 {
                    tokio::time::sleep(Duration::from_millis(50)).await;
                }
                Ok(None)
            }
            Answer::Reject(spans) => Ok(Some(spans)),
            Answer::Refuse(code) => Err(code),
            Answer::Never => std::future::pending().await,
        }
    }
}

fn refusal(code: Code) -> Status {
    Status::new(code, "refused by the test")
}

/// Returns the value of the attribute `key`, if it is a string.
pub fn text_of(attributes: &[KeyValue], key: &str) -> Option<String> {
    let attribute = attributes.iter().find(|attribute| attribute.key == key)?;
    match attribute.value.clone()?.value? {
        Value::StringValue(text) => Some(text),
        _ => None,
    }
}

fn service_of(resource: Option<Resource>) -> String {
    text_of(&resource.unwrap_or_default().attributes, "service.name").unwrap_or_default()
}

#[tonic::async_trait]
impl TraceService for Service {
    async fn export(
        &self,
        request: Request<ExportTraceServiceRequest>,
    ) -> Result<Response<ExportTraceServiceResponse>, Status> {
        let rejected = self.answer().await.map_err(refusal)?;
        let mut state = self.0.lock().unwrap();
        for group in request.into_inner().resource_spans {
            let service = service_of(group.resource);
            for group in group.scope_spans {
                let scope = group.scope.unwrap_or_default().name;
                for item in group.spans {
                    state.spans.push(Received {
                        service: service.clone(),
                        scope: scope.clone(),
                        item,
                    });
                }
            }
        }

        let partial_success = rejected.map(|rejected_spans| ExportTracePartialSuccess {
            rejected_spans,
            error_message: match rejected_spans {
                REJECTED_SILENTLY => String::new(),
                _ => "a remark of the test".to_owned(),
            },
        });
        Ok(Response::new(ExportTraceServiceResponse {
            partial_success,
        }))
    }
}

#[tonic::async_trait]
impl MetricsService for Service {
    async fn export(
        &self,
        request: Request<ExportMetricsServiceRequest>,
    ) -> Result<Response<ExportMetricsServiceResponse>, Status> {
        self.answer().await.map_err(refusal)?;
        let mut state = self.0.lock().unwrap();
        for group in request.into_inner().resource_metrics {
            let service = service_of(group.resource);
            for group in group.scope_metrics {
                let scope = group.scope.unwrap_or_default().name;
                for metric in group.metrics {
                    let Some(item) = metric.data else { continue };
                    let received = Received {
                        service: service.clone(),
                        scope: scope.clone(),
                        item,
                    };
                    state.metrics.push((metric.name, received));
                }
            }
        }
        Ok(Response::new(ExportMetricsServiceResponse::default()))
    }
}

/// A collector that holds its port even while it is not serving, so that no other test can get it.
pub struct Collector {
    pub endpoint: String,
    service: Service,
    /// The bound socket, until the first `start` turns it into `listener`.
    unopened: Option<TcpSocket>,
    listener: Option<std::net::TcpListener>,
    /// Runs the server. Dropping it closes all connections.
    runtime: Option<Runtime>,
}

impl Collector {
    /// Creates a collector that refuses connections until `start` is called.
    pub fn not_started() -> Self {
        let socket = TcpSocket::new_v4().unwrap();
        socket
            .bind(SocketAddr::from((Ipv4Addr::LOCALHOST, 0)))
            .unwrap();
        Self {
            endpoint: format!("http://{}", socket.local_addr().unwrap()),
            service: Service::default(),
            unopened: Some(socket),
            listener: None,
            runtime: None,
        }
    }

    pub fn started() -> Self {
        let mut collector = Self::not_started();
        collector.start();
        collector
    }

    pub fn start(&mut self) {
        let mut builder = Builder::new_multi_thread();
        let runtime = builder.worker_threads(1).enable_all().build().unwrap();
        let entered = runtime.enter();
        if let Some(socket) = self.unopened.take() {
            self.listener = Some(socket.listen(16).unwrap().into_std().unwrap());
        }
        let listener = self.listener.as_ref().unwrap().try_clone().unwrap();
        let incoming = TcpIncoming::from(TcpListener::from_std(listener).unwrap());
        let server = Server::builder()
            .add_service(TraceServiceServer::new(self.service.clone()))
            .add_service(MetricsServiceServer::new(self.service.clone()));
        runtime.spawn(server.serve_with_incoming(incoming.with_nodelay(Some(true))));
        drop(entered);
        self.runtime = Some(runtime);
    }

    /// Breaks all connections without an answer, and serves again. Not for async tests.
    pub fn crash_and_restart(&mut self) {
        drop(self.runtime.take());
        self.start();
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.service.0.lock().unwrap()
    }

    /// Sets the answers to the next calls.
    pub fn script(&self, answers: impl IntoIterator<Item = Answer>) {
        self.state().script.extend(answers);
    }

    /// Sets the answer to all calls beyond the script.
    pub fn always(&self, answer: Answer) {
        self.state().otherwise = Some(answer);
    }

    pub fn calls(&self) -> usize {
        self.state().calls
    }

    pub fn spans(&self) -> Vec<Received<Span>> {
        self.state().spans.clone()
    }

    pub fn span_names(&self) -> Vec<String> {
        self.spans()
            .into_iter()
            .map(|span| span.item.name)
            .collect()
    }

    /// The latest data of the instrument `name` of the meter `scope`.
    pub fn metric(&self, scope: &str, name: &str) -> Option<Received<Data>> {
        let state = self.state();
        let mut metrics = state.metrics.iter();
        let (_, found) = metrics.rfind(|(key, metric)| key == name && metric.scope == scope)?;
        Some(found.clone())
    }
}

impl Drop for Collector {
    fn drop(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}
