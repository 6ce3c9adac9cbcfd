//! The products that clients can create, and their requests.

use axum::body::Bytes;
use axum::http::{Request, Response, StatusCode, header};
use serde_json::{Value, json};

pub(super) const PRODUCTS: [&str; 3] = ["tea", "coffee", "cocoa"];

/// Builds a POST. The key follows from the product, so a second request for one product is a retry.
pub(super) fn create_request(product: &str) -> Request<Bytes> {
    let number = PRODUCTS.iter().take_while(|it| **it != product).count() + 1;
    let key = format!("00000000-0000-4000-8000-{number:012}");
    Request::post("/api/products")
        .header(header::CONTENT_TYPE, "application/json")
        .header("idempotency-key", key)
        .body(json!({ "name": product, "price": 1 }).to_string().into())
        .expect("the path and the headers are valid")
}

pub(super) fn list_request(consistency: &str) -> Request<Bytes> {
    Request::get(format!("/api/products?consistency={consistency}"))
        .body(Bytes::new())
        .expect("the path is valid")
}

/// Parses the body, or returns `Null` if it is not JSON.
pub(super) fn json_of(response: &Response<Bytes>) -> Value {
    serde_json::from_slice(response.body()).unwrap_or_default()
}

/// The names in the answer to a [`list_request`]; none if the node has refused it.
pub(super) fn listed(response: &Response<Bytes>) -> Option<Vec<String>> {
    let products = json_of(response);
    let names = products.as_array()?.iter();
    let names = names.map(|product| product["name"].as_str().unwrap_or("?").to_owned());
    (response.status() == StatusCode::OK).then(|| names.collect())
}

/// The products whose names can be read in a message or a stored value. The handout leaves these
/// formats open, so this is only for the reader: no guarantee and no story depends on it.
pub(super) fn named_in(bytes: &[u8]) -> Vec<&'static str> {
    let words = bytes.split(|byte| !byte.is_ascii_lowercase());
    words
        .filter_map(|word| PRODUCTS.into_iter().find(|name| name.as_bytes() == word))
        .collect()
}
