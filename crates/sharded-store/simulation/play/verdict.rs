//! Describes a violation for a story, which says "Ana's write" where a grade's report says `T1`.

use stories::Playable;

use super::CLIENTS;
use crate::Request;
use crate::simulation::evidence::{Edge, Evidence, Reason, Source};
use crate::simulation::history::{Operation, describe_reply, describe_value};
use crate::simulation::node::Node;
use crate::simulation::violation::Violation;

/// Says what went wrong, on one line and without the final full stop.
pub(super) fn describe(violation: &Violation, operations: &[Operation]) -> String {
    let Some(evidence) = violation.evidence.as_deref() else {
        return violation.text.lines().collect::<Vec<_>>().join("; ");
    };
    let name = |index: &usize| name(*index, operations);
    match evidence {
        Evidence::Cycle {
            anomaly,
            edges,
            witnesses,
        } => {
            let mut sentences: Vec<_> = edges
                .iter()
                .map(|edge| describe_edge(edge, operations))
                .collect();
            for (writer, reader) in witnesses {
                sentences.push(format!(
                    "{} was never answered, but it must have committed, because {} found its value",
                    name(writer),
                    name(reader)
                ));
            }
            format!("{}. That is {anomaly}", sentences.join(". "))
        }
        Evidence::BadRead {
            reader,
            key,
            version,
            value,
            source,
        } => {
            let objection = match source {
                Source::Invented => "which no client wrote".to_owned(),
                Source::OwnWrite => "which is its own value. That is a repeated write".to_owned(),
                Source::Refused { writer } => {
                    format!("but {} was refused. That is a dirty read", name(writer))
                }
                Source::OtherVersion { writer, written } => {
                    format!("but {} stored it as version {written}", name(writer))
                }
            };
            let reader = name(reader);
            let value = describe_value(value);
            format!("{reader} found {value} as version {version} of key {key}, {objection}")
        }
        Evidence::TooManyVersions {
            reader,
            key,
            version,
        } => format!(
            "{} found version {version} of key {key}, although the clients have not written it \
             that often. That is a repeated write",
            name(reader)
        ),
        Evidence::Unexplained(index) => format!(
            "the answer to {} is impossible, whichever unanswered transactions took effect",
            name(index)
        ),
        Evidence::BadAnswer { request, expected } => {
            let reply = operations[*request].reply().map(describe_reply);
            format!(
                "{} got the answer `{}`; expected {expected}",
                name(request),
                reply.unwrap_or_default()
            )
        }
    }
}

fn describe_edge(edge: &Edge, operations: &[Operation]) -> String {
    let from = name(edge.from, operations);
    let to = name(edge.to, operations);
    match edge.reason {
        Reason::WriteWrite(key, version) => {
            format!("{from} stored version {version} of key {key}, and {to} overwrote it")
        }
        Reason::WriteRead(key, version) => {
            format!("{from} stored version {version} of key {key}, and {to} found it")
        }
        Reason::ReadWrite(key, version) => {
            format!("{from} found version {version} of key {key}, and {to} stored a later version")
        }
        Reason::RealTime => format!("{from} was answered before {to} began"),
    }
}

/// Returns a name such as "Ben's read", or "Ana's second write" if she has started several.
fn name(index: usize, operations: &[Operation]) -> String {
    let kind = |operation: &Operation| match &operation.request {
        Request::Transact { writes, .. } if writes.is_empty() => "read",
        Request::Transact { .. } => "write",
        _ => "request",
    };
    let named = &operations[index];
    let is_alike = |other: &&Operation| other.node == named.node && kind(other) == kind(named);
    let count = |operations: &[Operation]| operations.iter().filter(is_alike).count();
    let ordinal = if count(operations) == 1 {
        String::new()
    } else {
        format!("{} ", ordinal(count(&operations[..=index])))
    };

    let first_client = super::layout().client(1);
    let client = Node::title(CLIENTS[(named.node - first_client) as usize]);
    format!("{client}'s {ordinal}{}", kind(named))
}

fn ordinal(number: usize) -> String {
    match number {
        1 => "first".to_owned(),
        2 => "second".to_owned(),
        3 => "third".to_owned(),
        _ if (11..=13).contains(&(number % 100)) => format!("{number}th"),
        _ => match number % 10 {
            1 => format!("{number}st"),
            2 => format!("{number}nd"),
            3 => format!("{number}rd"),
            _ => format!("{number}th"),
        },
    }
}
