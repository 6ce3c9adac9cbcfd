//! The short form in which messages are shown.

use std::fmt;

use byzantine_fault_tolerance::PbftMessage;
use stories::list;

use super::operation::Entry;

/// A message on the simulated network, whose `Debug` output is short enough for a diagram.
#[derive(Clone)]
pub(crate) struct Wire(pub(super) PbftMessage);

fn ballot_text(message: &PbftMessage) -> String {
    match message.ballot() {
        Some((view, seq, digest)) => format!("v{view} {}", Entry::new(seq, digest)),
        None => "-".to_owned(),
    }
}

fn pre_prepares_text(
    messages: &[PbftMessage],
    describe: impl Fn(&PbftMessage) -> String,
) -> String {
    let pre_prepares = messages
        .iter()
        .filter(|it| matches!(it, PbftMessage::PrePrepare { .. }));
    let texts: Vec<String> = pre_prepares.map(describe).collect();
    if texts.is_empty() {
        "nothing".to_owned()
    } else {
        texts.join(", ")
    }
}

/// Describes the prepared requests that a `ViewChange` reports.
pub(super) fn report_text(prepared: &[PbftMessage]) -> String {
    pre_prepares_text(prepared, |pre_prepare| {
        let prepares = prepared.iter().filter(|it| {
            matches!(it, PbftMessage::Prepare { .. }) && it.ballot() == pre_prepare.ballot()
        });
        format!(
            "{} with {} prepares",
            ballot_text(pre_prepare),
            prepares.count()
        )
    })
}

impl fmt::Debug for Wire {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            PbftMessage::PrePrepare { .. } => write!(f, "PrePrepare {}", ballot_text(&self.0)),
            PbftMessage::Prepare { .. } => write!(f, "Prepare {}", ballot_text(&self.0)),
            PbftMessage::Commit { .. } => write!(f, "Commit {}", ballot_text(&self.0)),
            PbftMessage::ViewChange {
                new_view, prepared, ..
            } => {
                let report = report_text(prepared);
                write!(f, "ViewChange v{new_view}, reports {report}")
            }
            PbftMessage::NewView {
                view,
                view_changes,
                pre_prepares,
                ..
            } => {
                let senders = list(view_changes.iter().filter_map(|it| match it {
                    PbftMessage::ViewChange { replica_id, .. } => Some(replica_id),
                    _ => None,
                }));
                let orders = pre_prepares_text(pre_prepares, ballot_text);
                write!(
                    f,
                    "NewView v{view} from reports of {senders}, orders {orders}"
                )
            }
            other => other.fmt(f),
        }
    }
}
