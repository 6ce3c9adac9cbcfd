//! Interceptors, which look at every call before and after its handler.

use tonic::{Code, Request, Response, Status};

/// Looks at every call before and after its handler.
pub trait Interceptor: Send + Sync {
    /// Lets the request pass, perhaps changed, or refuses it.
    fn intercept_request(&self, request: &mut Request<()>) -> Result<(), Status>;

    /// Lets a successful response pass, perhaps changed, or replaces it with an error.
    fn intercept_response<T>(&self, response: &mut Response<T>) -> Result<(), Status>;

    /// Called with the final status when a call that this interceptor let pass has ended.
    // given
    fn call_ended(&self, method: &str, status: Code, duration_ms: u64) {
        let _ = (method, status, duration_ms);
    }

    /// The name for logs.
    fn name(&self) -> &str;
}

/// An extension of every request: the path of its method, such as
/// `/taskservice.TaskService/GetTask`.
// given
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MethodPath(pub String);

/// An `Interceptor` that can be stored in a `Box<dyn AnyInterceptor>`: its methods are not generic.
// given
#[allow(dead_code, reason = "it is there for what you write")]
pub(crate) trait AnyInterceptor: Send + Sync {
    fn on_request(&self, request: &mut Request<()>) -> Result<(), Status>;
    fn on_response(&self, response: &mut Response<()>) -> Result<(), Status>;
    fn on_end(&self, method: &str, status: Code, duration_ms: u64);
}

// given
impl<I: Interceptor> AnyInterceptor for I {
    fn on_request(&self, request: &mut Request<()>) -> Result<(), Status> {
        self.intercept_request(request)
    }

    fn on_response(&self, response: &mut Response<()>) -> Result<(), Status> {
        self.intercept_response(response)
    }

    fn on_end(&self, method: &str, status: Code, duration_ms: u64) {
        self.call_ended(method, status, duration_ms);
    }
}

/// Writes a line to standard error when a call ends.
// given
#[derive(Debug, Clone, Default)]
pub struct LoggingInterceptor {}

// given
impl LoggingInterceptor {
    /// Creates a logging interceptor.
    pub fn new() -> Self {
        Self {}
    }
}

// given
impl Interceptor for LoggingInterceptor {
    fn intercept_request(&self, _request: &mut Request<()>) -> Result<(), Status> {
        Ok(())
    }

    fn intercept_response<T>(&self, _response: &mut Response<T>) -> Result<(), Status> {
        Ok(())
    }

    fn call_ended(&self, method: &str, status: Code, duration_ms: u64) {
        eprintln!("{method} {status:?} {duration_ms} ms");
    }

    fn name(&self) -> &str {
        "logging"
    }
}
