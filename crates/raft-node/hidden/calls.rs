//! The random requests with which a submission is compared to the reference.

use std::fmt::{self, Debug, Formatter};

use testbed::strategy::{BoxedStrategy, Just, Strategy, any, prop_oneof, select, vec};

/// A request, or a fault between two requests.
#[derive(Clone)]
pub(crate) enum Call {
    PostProduct {
        node: usize,
        body: String,
    },
    PutPrice {
        node: usize,
        product: Which,
        body: String,
    },
    PutStock {
        node: usize,
        product: Which,
        body: String,
    },
    GetProduct {
        node: usize,
        product: Which,
    },
    GetProducts {
        node: usize,
        strong: bool,
    },
    /// Sends an earlier POST or PUT again, with the same key.
    Repeat {
        node: usize,
        request: usize,
    },
    /// The node is killed and started again.
    Restart {
        node: usize,
    },
}

/// Selects the product that a request refers to.
#[derive(Clone)]
pub(crate) enum Which {
    /// The product with this number in the order of creation, wrapping around.
    Created(usize),
    Unknown,
}

impl Debug for Call {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let (request, node) = match self {
            Self::PostProduct { node, body } => (format!("POST /api/products {body}"), node),
            Self::PutPrice {
                node,
                product,
                body,
            } => (format!("PUT {product:?}/price {body}"), node),
            Self::PutStock {
                node,
                product,
                body,
            } => (format!("PUT {product:?}/stock {body}"), node),
            Self::GetProduct { node, product } => (format!("GET {product:?}"), node),
            Self::GetProducts { node, strong } => (
                format!("GET /api/products?consistency={}", consistency(*strong)),
                node,
            ),
            Self::Repeat { node, request } => (
                format!(
                    "a repetition, with the same key, of write number {request} (counted from 0, \
                     wrapping around)"
                ),
                node,
            ),
            Self::Restart { node } => ("a crash and a restart".to_owned(), node),
        };
        write!(f, "{request} at node {}", node + 1)
    }
}

impl Debug for Which {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Created(number) => write!(f, "/api/products/(product {number})"),
            Self::Unknown => write!(f, "/api/products/(an unknown id)"),
        }
    }
}

pub(crate) fn consistency(is_strong: bool) -> &'static str {
    if is_strong { "strong" } else { "eventually" }
}

/// An id that no product has.
pub(crate) const UNKNOWN_ID: &str = "7b0a2f60-1f4e-4a8c-9a64-0d7a1b1a0009";
/// JSON values that must be refused as a price.
const WRONG_PRICES: [&str; 5] = ["0.009", "0", "-5", "\"5\"", "null"];
const WRONG_STOCKS: [&str; 3] = ["-1", "\"3\"", "null"];

fn price() -> BoxedStrategy<String> {
    let edge_cases = [
        "0.01",
        "0.010000000000000002",
        "1",
        "0.1234567890123457",
        "1e15",
    ];
    prop_oneof![
        3 => select(edge_cases.to_vec()).prop_map(str::to_owned),
        1 => (1..1_000_000_u32).prop_map(|cents| (f64::from(cents) / 100.0).to_string()),
    ]
}

fn stock() -> BoxedStrategy<String> {
    prop_oneof![Just(0), Just(1), Just(i32::MAX as u32), 0..1_000_000_u32]
        .prop_map(|stock| stock.to_string())
}

fn created() -> BoxedStrategy<Which> {
    (0..4_usize).prop_map(Which::Created)
}

/// Prices and stocks that no solution refuses.
fn ordinary() -> BoxedStrategy<String> {
    (1..1_000_000_u32)
        .prop_map(|value| value.to_string())
        .boxed()
}

fn write(price: BoxedStrategy<String>, stock: BoxedStrategy<String>) -> BoxedStrategy<Call> {
    let node = || 0..3_usize;
    let post = |name: &str, price: &str| format!(r#"{{"name": "{name}", "price": {price}}}"#);
    let names = select(&["tea", "tea", "Grüner Tee", "x", "茶🍵", r#"a\"\\\nb"#][..]);
    prop_oneof![
        3 => (node(), names, price.clone()).prop_map(move |(node, name, price)| {
            Call::PostProduct { node, body: post(name, &price) }
        }),
        3 => (node(), created(), price).prop_map(|(node, product, price)| {
            Call::PutPrice { node, product, body: format!(r#"{{"price": {price}}}"#) }
        }),
        3 => (node(), created(), stock).prop_map(|(node, product, stock)| {
            Call::PutStock { node, product, body: format!(r#"{{"stock": {stock}}}"#) }
        }),
    ]
}

fn read() -> BoxedStrategy<Call> {
    let product = prop_oneof![4 => created(), 1 => Just(Which::Unknown)];
    prop_oneof![
        (0..3_usize, product).prop_map(|(node, product)| Call::GetProduct { node, product }),
        (0..3_usize, any::<bool>()).prop_map(|(node, strong)| Call::GetProducts { node, strong }),
    ]
}

/// Generates requests that must be refused, each for exactly one reason.
fn refused() -> BoxedStrategy<Call> {
    let node = || 0..3_usize;
    let bodies = [
        r#"{"name": "", "price": 1}"#,
        r#"{"name": "x"}"#,
        r#"{"price": 1}"#,
        "no JSON",
        "",
        r#"{"name": 5, "price": 1}"#,
    ];
    prop_oneof![
        (node(), select(bodies.to_vec())).prop_map(|(node, body)| {
            Call::PostProduct {
                node,
                body: body.to_owned(),
            }
        }),
        (node(), select(&WRONG_PRICES[..])).prop_map(|(node, price)| {
            Call::PostProduct {
                node,
                body: format!(r#"{{"name": "x", "price": {price}}}"#),
            }
        }),
        (node(), created(), select(&WRONG_PRICES[..])).prop_map(|(node, product, price)| {
            Call::PutPrice {
                node,
                product,
                body: format!(r#"{{"price": {price}}}"#),
            }
        }),
        (node(), created(), select(&WRONG_STOCKS[..])).prop_map(|(node, product, stock)| {
            Call::PutStock {
                node,
                product,
                body: format!(r#"{{"stock": {stock}}}"#),
            }
        }),
        (node(), price()).prop_map(|(node, price)| {
            Call::PutPrice {
                node,
                product: Which::Unknown,
                body: format!(r#"{{"price": {price}}}"#),
            }
        }),
        (node(), stock()).prop_map(|(node, stock)| {
            Call::PutStock {
                node,
                product: Which::Unknown,
                body: format!(r#"{{"stock": {stock}}}"#),
            }
        }),
    ]
}

/// Generates requests of all kinds, without repetitions or restarts.
pub(crate) fn requests() -> BoxedStrategy<Vec<Call>> {
    let call =
        prop_oneof![4 => write(price().boxed(), stock().boxed()), 2 => refused(), 3 => read()];
    // Create a product first. Otherwise an invalid request could also name an unknown product, and
    // both 400 and 404 would be correct.
    vec(call, 1..15).prop_map(|mut calls| {
        let body = r#"{"name": "tea", "price": 0.01}"#.to_owned();
        calls.insert(0, Call::PostProduct { node: 0, body });
        calls
    })
}

/// Generates writes and their repetitions, mixed with reads and restarts.
pub(crate) fn repetitions() -> BoxedStrategy<Vec<Call>> {
    let repeat =
        (0..3_usize, 0..8_usize).prop_map(|(node, request)| Call::Repeat { node, request });
    let restart = (0..3_usize).prop_map(|node| Call::Restart { node });
    vec(
        prop_oneof![6 => write(ordinary(), ordinary()), 6 => repeat, 2 => read(), 1 => restart],
        2..16,
    )
}
