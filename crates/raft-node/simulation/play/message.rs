//! HTTP between nodes, as messages. The protocol is the student's own, so a message is described by
//! what any protocol shows: the end of the path, the status, flags such as `success`, and the names
//! of products.

use std::fmt;

use axum::body::Bytes;
use axum::http::{Request, Response};
use stories::CallId;

use super::products::{json_of, named_in};

#[derive(Clone)]
pub(crate) enum Body {
    Request(Request<Bytes>),
    Response(Response<Bytes>),
}

#[derive(Clone)]
pub(crate) struct Message {
    pub(super) call: CallId,
    /// The name of the request, such as `append`. Its response has the same.
    pub(super) name: String,
    pub(super) body: Body,
}

impl Message {
    pub(super) fn request(call: CallId, request: Request<Bytes>) -> Self {
        let name = match request.uri().path() {
            "/api/products" => request.method().as_str(),
            path => path.rsplit('/').next().unwrap_or(path),
        };
        Self {
            call,
            name: name.to_owned(),
            body: Body::Request(request),
        }
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)?;
        let bytes = match &self.body {
            Body::Request(request) => request.body(),
            Body::Response(response) => {
                write!(f, ": {}", response.status().as_u16())?;
                let json = json_of(response);
                let fields = json.as_object().into_iter().flatten();
                for (name, flag) in fields.filter(|(_, value)| value.is_boolean()) {
                    write!(f, " {name}={flag}")?;
                }
                response.body()
            }
        };
        let mut products = named_in(bytes).into_iter();
        products.try_for_each(|product| write!(f, " {product}"))
    }
}
