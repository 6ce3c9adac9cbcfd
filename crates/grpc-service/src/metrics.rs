//! How many calls there are, how they end, and how long they take.

use std::sync::Arc;

use tonic::{Code, Request, Response, Status};

use crate::Interceptor;

/// Where metrics go, such as a Prometheus registry.
pub trait MetricsCollector: Send + Sync {
    /// Records a call that has ended.
    fn record_request(&self, method: &str, status: Code, duration_ms: u64);
    /// Counts one more call as active.
    fn increment_active_requests(&self);
    /// Counts one call fewer as active.
    fn decrement_active_requests(&self);
}

/// Counts the calls that reach it.
// solution
pub struct MetricsInterceptor {
    metrics: Arc<dyn MetricsCollector>,
}
// starter: pub struct MetricsInterceptor {
// starter:     // Your private fields.
// starter: }
// end solution

impl MetricsInterceptor {
    /// Creates an interceptor that reports to `metrics`.
    pub fn new(metrics: Arc<dyn MetricsCollector>) -> Self {
        Self { metrics }
    }
}

impl Interceptor for MetricsInterceptor {
    fn intercept_request(&self, _request: &mut Request<()>) -> Result<(), Status> {
        self.metrics.increment_active_requests();
        Ok(())
    }

    fn intercept_response<T>(&self, _response: &mut Response<T>) -> Result<(), Status> {
        Ok(())
    }

    fn call_ended(&self, method: &str, status: Code, duration_ms: u64) {
        self.metrics.decrement_active_requests();
        self.metrics.record_request(method, status, duration_ms);
    }

    fn name(&self) -> &str {
        "metrics"
    }
}
