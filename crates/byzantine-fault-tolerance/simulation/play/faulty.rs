//! Turns the player's words into messages that the faulty replica signs.

use byzantine_fault_tolerance::{PbftMessage, digest};
use stories::node_named;

use super::FAULTY;
use super::node::Input;
use super::operation::Operation;

const USAGE: &str = "replica 0 sends what you say, as in `do 0 pre-prepare v0 1:x to 1 2` or `do \
                     0 view-change v1 to 1`";

pub(super) fn parse(words: &[&str], names: &[String]) -> Result<Input, String> {
    let (message, receivers) = match words {
        ["view-change", view, "to", receivers @ ..] => {
            (view_change(parse_view(view)?, Vec::new()), receivers)
        }
        [kind, view, entry, "to", receivers @ ..] => {
            (parse_message(kind, parse_view(view)?, entry)?, receivers)
        }
        _ => return Err(USAGE.to_owned()),
    };
    if receivers.is_empty() {
        return Err(USAGE.to_owned());
    }
    let receivers = receivers.iter().map(|name| node_named(name, names));
    Ok(Input::Send(
        message.signed(FAULTY),
        receivers.collect::<Result<_, _>>()?,
    ))
}

fn parse_number(word: &str) -> Option<u64> {
    word.parse::<u16>().ok().map(u64::from)
}

fn parse_view(word: &str) -> Result<u64, String> {
    word.strip_prefix('v')
        .and_then(parse_number)
        .ok_or_else(|| format!("expected a view from v0 to v65535, found `{word}`"))
}

fn parse_message(kind: &str, view: u64, entry: &str) -> Result<PbftMessage, String> {
    let (seq, letter) = entry
        .split_once(':')
        .and_then(|(seq, letter)| Some((parse_number(seq)?, letter)))
        .ok_or_else(|| {
            format!(
                "expected a sequence number up to 65535 and a request, such as 1:x, found \
                 `{entry}`"
            )
        })?;
    let request = Operation::parse(letter)?.bytes();
    let digest = digest(&request);
    let replica_id = FAULTY;
    let signature = Vec::new();

    let pre_prepare = |view| PbftMessage::PrePrepare {
        view,
        seq,
        digest,
        request,
        signature: Vec::new(),
    };
    Ok(match kind {
        "pre-prepare" => pre_prepare(view),
        "prepare" => PbftMessage::Prepare {
            view,
            seq,
            digest,
            replica_id,
            signature,
        },
        "commit" => PbftMessage::Commit {
            view,
            seq,
            digest,
            replica_id,
            signature,
        },
        "claim" => view_change(view, vec![pre_prepare(0).signed(FAULTY)]),
        _ => return Err(USAGE.to_owned()),
    })
}

fn view_change(new_view: u64, prepared: Vec<PbftMessage>) -> PbftMessage {
    PbftMessage::ViewChange {
        new_view,
        replica_id: FAULTY,
        checkpoints: Vec::new(),
        prepared,
        signature: Vec::new(),
    }
}
