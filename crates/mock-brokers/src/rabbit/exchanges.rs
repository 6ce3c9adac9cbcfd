//! Exchanges, and the bindings by which they reach queues.

use std::collections::{BTreeMap, BTreeSet};

use amq_protocol::protocol::exchange::Declare;

use super::refusal::{Outcome, Refusal};

pub(super) struct Exchange {
    kind: String,
    durable: bool,
    /// Queues with their binding keys.
    pub(super) bindings: BTreeSet<(String, String)>,
}

/// All exchanges except the default one, which has no bindings and cannot be changed. As in
/// RabbitMQ 4, even non-durable exchanges survive a crash.
pub(super) struct Exchanges(BTreeMap<String, Exchange>);

impl Default for Exchanges {
    fn default() -> Self {
        let builtin = |kind: &str| (format!("amq.{kind}"), Exchange::new(kind, true));
        Self(["direct", "fanout", "topic"].map(builtin).into())
    }
}

impl Exchange {
    fn new(kind: &str, durable: bool) -> Self {
        Self {
            kind: kind.to_owned(),
            durable,
            bindings: BTreeSet::new(),
        }
    }

    fn matches(&self, binding_key: &str, routing_key: &str) -> bool {
        match self.kind.as_str() {
            "direct" => binding_key == routing_key,
            "topic" => matches_topic(&words(binding_key), &words(routing_key)),
            _ => true,
        }
    }
}

fn words(key: &str) -> Vec<&str> {
    if key.is_empty() {
        return Vec::new();
    }
    key.split('.').collect()
}

/// Matches a topic pattern, in which `*` stands for one word and `#` for any number of words.
fn matches_topic(pattern: &[&str], key: &[&str]) -> bool {
    match (pattern, key) {
        (["#", rest @ ..], _) => (0..=key.len()).any(|skip| matches_topic(rest, &key[skip..])),
        ([wanted, rest @ ..], [word, words @ ..]) => {
            (*wanted == "*" || wanted == word) && matches_topic(rest, words)
        }
        _ => pattern.is_empty() && key.is_empty(),
    }
}

pub(super) fn check_not_reserved(name: &str) -> Outcome {
    if name.starts_with("amq.") {
        return Err(Refusal::access_refused(
            "the name has the reserved prefix 'amq.*'",
        ));
    }
    Ok(())
}

impl Exchanges {
    pub(super) fn get(&mut self, name: &str) -> Outcome<&mut Exchange> {
        match name {
            "" => Err(Refusal::access_refused(
                "operation not permitted on the default exchange",
            )),
            "amq.headers" | "amq.match" => Err(Refusal::lacking(name)),
            _ => self
                .0
                .get_mut(name)
                .ok_or_else(|| Refusal::not_found("exchange", name)),
        }
    }

    pub(super) fn declare(&mut self, declare: &Declare) -> Outcome {
        let name = declare.exchange.as_str();
        let kind = declare.kind.as_str();
        if declare.passive || name.is_empty() {
            return self.get(name).map(drop);
        }
        if !["direct", "fanout", "topic"].contains(&kind) {
            return Err(Refusal::lacking(&format!(
                "exchange_declare of the kind {kind}"
            )));
        }
        if declare.auto_delete || declare.internal || !declare.arguments.inner().is_empty() {
            return Err(Refusal::lacking(
                "exchange_declare with auto_delete, internal or arguments",
            ));
        }

        match self.0.get(name) {
            Some(old) if old.kind == kind && old.durable == declare.durable => {}
            Some(_) => {
                return Err(Refusal::precondition_failed(
                    "inequivalent arg 'type' or 'durable'",
                ));
            }
            None => {
                check_not_reserved(name)?;
                self.0
                    .insert(name.to_owned(), Exchange::new(kind, declare.durable));
            }
        }
        Ok(())
    }

    pub(super) fn delete(&mut self, name: &str, if_unused: bool) -> Outcome {
        check_not_reserved(name)?;
        match self.get(name) {
            Err(refusal) if name.is_empty() => return Err(refusal),
            Ok(exchange) if if_unused && !exchange.bindings.is_empty() => {
                return Err(Refusal::precondition_failed("the exchange is in use"));
            }
            _ => {}
        }
        self.0.remove(name);
        Ok(())
    }

    /// Returns the names of the queues that a message is routed to. They need not exist.
    pub(super) fn route(&self, exchange: &str, routing_key: &str) -> BTreeSet<String> {
        if exchange.is_empty() {
            return [routing_key.to_owned()].into();
        }
        let Some(exchange) = self.0.get(exchange) else {
            return BTreeSet::new();
        };
        exchange
            .bindings
            .iter()
            .filter(|(_, key)| exchange.matches(key, routing_key))
            .map(|(queue, _)| queue.clone())
            .collect()
    }

    pub(super) fn unbind_all(&mut self, queue: &str) {
        for exchange in self.0.values_mut() {
            exchange.bindings.retain(|(bound, _)| bound != queue);
        }
    }
}
