//! What the clients have written, and so which products a node may show.
//!
//! These checks look at one response at a time. They are weaker than linearizability, but name the
//! cause of a failure.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;
use tokio::time::Instant;

/// The price with which every product is created.
pub(super) const INITIAL_PRICE: u64 = 1;

/// The fields of a product that the clients use.
#[derive(Debug, Deserialize)]
pub(super) struct Product {
    pub(super) id: String,
    pub(super) name: String,
    pub(super) price: f64,
}

/// What a client knows about one of its writes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Status {
    /// The write may take effect at any time, or never.
    Unknown,
    /// The write must never take effect.
    Refused,
    Acknowledged(Instant),
}

struct Write {
    began: Instant,
    status: Status,
}

#[derive(Default)]
pub(super) struct Ledger {
    /// The names of the products whose creation was acknowledged, by id.
    pub(super) created: BTreeMap<String, String>,
    /// Whether the cluster began empty, and has no other clients.
    pub(super) is_exclusive: bool,
    /// The writes by product name and price. Creating a product writes its initial price.
    writes: BTreeMap<String, BTreeMap<u64, Write>>,
}

impl Ledger {
    pub(super) fn record(&mut self, name: &str, price: u64, began: Instant, status: Status) {
        let writes = self.writes.entry(name.to_owned()).or_default();
        writes.insert(price, Write { began, status });
    }

    /// Checks a product from a read that must show everything acknowledged before `asked`.
    pub(super) fn check_product(&self, product: &Product, asked: Instant) -> Result<(), String> {
        let Product { name, price, .. } = product;
        let Some(writes) = self.writes.get(name) else {
            return Err(format!("`{name}` exists, but no client created it"));
        };
        let shown = writes.iter().find(|(it, _)| **it as f64 == *price);
        let problem = match shown.map(|(_, write)| write.status) {
            None => "which no client wrote".to_owned(),
            Some(Status::Refused) => "from a request that was refused with 503".to_owned(),
            Some(Status::Unknown) => return Ok(()),
            Some(Status::Acknowledged(written)) => {
                let replaces_it = |write: &Write| {
                    write.began > written
                        && matches!(write.status, Status::Acknowledged(at) if at < asked)
                };
                match writes.iter().rfind(|(_, write)| replaces_it(write)) {
                    Some((later, _)) => {
                        format!("although the later price {later} was acknowledged")
                    }
                    None => return Ok(()),
                }
            }
        };
        Err(format!("`{name}` has the price {price}, {problem}"))
    }

    /// Checks a list of all products that was requested at `asked`, after the last write.
    pub(super) fn check_list(&self, products: &[Product], asked: Instant) -> Result<(), String> {
        let listed: BTreeSet<_> = products.iter().map(|it| (&it.id, &it.name)).collect();
        if let Some((id, name)) = self.created.iter().find(|it| !listed.contains(it)) {
            return Err(format!("`{name}` ({id}) was created, and is gone"));
        }

        let is_ours = |it: &&Product| self.is_exclusive || self.writes.contains_key(&it.name);
        let mut ours = products.iter().filter(is_ours);
        let mut names = BTreeSet::new();
        if let Some(Product { name, .. }) = ours.clone().find(|it| !names.insert(&it.name)) {
            return Err(format!(
                "`{name}` exists twice, despite its idempotency key"
            ));
        }
        ours.try_for_each(|product| self.check_product(product, asked))
    }
}
