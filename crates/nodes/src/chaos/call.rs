//! The clients' requests, and the responses that the handout allows to each.

use http::Method;
use http::uri::PathAndQuery;
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::time::Instant;
use uuid::Uuid;

use super::ledger::{INITIAL_PRICE, Ledger, Product};

/// An operation on one product.
pub(super) struct Call {
    pub(super) name: String,
    /// `None` if the call creates the product.
    pub(super) id: Option<String>,
    /// The price to write, or `None` for a strong read.
    pub(super) price: Option<u64>,
    pub(super) key: Uuid,
}

impl Call {
    pub(super) fn create(key: Uuid) -> Self {
        // The name is unique, so a second product with it shows that a request ran twice.
        let name = format!("product {:016x}", key.as_u64_pair().1);
        Self {
            name,
            id: None,
            price: Some(INITIAL_PRICE),
            key,
        }
    }

    pub(super) fn request(&self) -> (Method, String, Value) {
        match (&self.id, self.price) {
            (None, price) => {
                let body = json!({ "name": self.name, "price": price });
                (Method::POST, "/api/products".to_owned(), body)
            }
            (Some(id), Some(price)) => {
                let body = json!({ "price": price });
                (Method::PUT, format!("/api/products/{id}/price"), body)
            }
            (Some(id), None) => {
                let path = format!("/api/products/{id}?consistency=strong");
                (Method::GET, path, Value::Null)
            }
        }
    }

    /// Checks a response other than 503 or 504 to an attempt that began at `asked`.
    pub(super) fn check(
        &self,
        status: u16,
        body: &Value,
        ledger: &Ledger,
        asked: Instant,
    ) -> Result<Product, String> {
        let name = &self.name;
        let expected = if self.id.is_some() { 200 } else { 201 };
        if status == 404 && self.id.is_some() {
            return Err(format!("the creation of `{name}` was acknowledged"));
        }
        if status != expected {
            return Err(format!("only {expected}, 503 and 504 are allowed"));
        }

        let product = Product::deserialize(body)
            .map_err(|error| format!("the body is not a product ({error})"))?;
        let has_right_id = match &self.id {
            Some(id) => product.id == *id,
            None => PathAndQuery::try_from(format!("/{}", product.id)).is_ok(),
        };
        if !has_right_id || product.name != *name {
            return Err(format!("{body} is not `{name}` with its id"));
        }
        if let Some(other) = ledger.created.get(&product.id)
            && other != name
        {
            return Err(format!("`{other}` already has the id {}", product.id));
        }
        let is_twin = |(id, other): (&String, &String)| other == name && *id != product.id;
        if self.id.is_none() && ledger.created.iter().any(is_twin) {
            return Err(format!(
                "`{name}` was created again, despite its idempotency key"
            ));
        }
        match self.price {
            Some(price) if product.price != price as f64 => {
                Err(format!("the price is {} instead of {price}", product.price))
            }
            Some(_) => Ok(product),
            None => ledger.check_product(&product, asked).map(|()| product),
        }
    }
}
