// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::time::Duration;

use testbed::{Side, View};

use super::{Call, Change};
use api::{Link, Sealed, common_version};

/// Two links, so that we can check that rebinding a node on one does not affect the other.
pub struct Links([Link; 2]);

impl Default for Links {
    fn default() -> Self {
        Self([Link::new(b"key"), Link::new(b"key")])
    }
}

impl Side<Call> for Links {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::Transfer { message } => show_costs(&Link::new(b"key"), *message, view),
            Call::TransferOver { message, costs } => {
                let mut link = Link::new(b"key");
                link.latency = Duration::from_millis(costs.latency_ms);
                link.bandwidth = costs.bandwidth;
                link.mtu = costs.mtu;
                link.header = costs.header;
                show_costs(&link, *message, view);
            }
            Call::Rebind {
                link,
                node,
                address,
            } => {
                self.0[*link].rebind(node, address);
                self.show_addresses(view);
            }
            Call::Open {
                payload,
                sealed_with,
                opened_with,
                change,
            } => {
                let sender = Link::new(sealed_with.as_bytes());
                let mut sealed = sender.seal(payload.as_bytes());
                tamper(&mut sealed, *change, &sender);
                show_opened(&Link::new(opened_with.as_bytes()), &sealed, view);
            }
            Call::CommonVersion { ours, theirs } => {
                view.equal(
                    "common_version()",
                    common_version(ours.0..=ours.1, theirs.0..=theirs.1),
                    "`common_version` returns the highest version that is in both ranges, or \
                     `None` if the ranges do not overlap. (1.3)",
                );
            }
        }
    }
}

impl Links {
    fn show_addresses(&self, view: &mut View) {
        let rule = "`resolve(name)` returns the address that the latest `rebind` on the same link \
                    gave to that name. A name that this link has never bound gives `None`. (1.3)";
        for (index, link) in self.0.iter().enumerate() {
            for node in ["shop", "sho", "bank", "", "unknown"] {
                let name = format!("link {index}: resolve({node:?})");
                view.equal(name, link.resolve(node), rule);
            }
        }
    }
}

fn show_opened(link: &Link, sealed: &Sealed, view: &mut View) {
    let opened = link.open(sealed);
    let opened = opened.map(|payload| String::from_utf8_lossy(&payload).into_owned());
    let rule = match opened {
        Some(_) => {
            "`open` must return the message if it is unchanged, and was sealed with the same key. \
             (1.3)"
        }
        None => {
            "`open` must return `None` if the payload or the seal was changed, or if the message \
             was sealed with another key. (1.3)"
        }
    };
    view.equal("open()", opened, rule);
}

fn show_costs(link: &Link, message: u64, view: &mut View) {
    let rule = "A message is split into packets of at most `mtu` bytes, and each packet adds \
                `header` bytes. An empty message still takes one packet. (1.3)";
    view.equal("wire_bytes()", link.wire_bytes(message), rule);

    let seconds = link.transfer_time(message).as_secs_f64();
    let rule = "The transfer time is `latency` + (bytes on the wire / `bandwidth`). (1.3)";
    view.near(
        "transfer_time() in seconds",
        seconds,
        1e-6 * (1.0 + seconds),
        rule,
    );
}

fn tamper(sealed: &mut Sealed, change: Change, sender: &Link) {
    match change {
        Change::None => {}
        Change::PayloadBitFlipped(bit) => flip(&mut sealed.payload, bit),
        Change::PayloadByteAppended => sealed.payload.push(b'0'),
        Change::PayloadCut => {
            sealed.payload.pop();
        }
        Change::SealBitFlipped(bit) => flip(&mut sealed.seal, bit),
        Change::SealByteAppended => sealed.seal.push(0),
        Change::SealCutTo(length) => {
            let length = length % sealed.seal.len().max(1);
            sealed.seal.truncate(length);
        }
        Change::SealOfAnother => sealed.seal = sender.seal(b"pay 99 to Eve").seal,
    }
}

/// Flips one bit. If `bytes` is empty, a byte is appended first.
fn flip(bytes: &mut Vec<u8>, bit: usize) {
    if bytes.is_empty() {
        bytes.push(0);
    }
    let bit = bit % (bytes.len() * 8);
    bytes[bit / 8] ^= 1 << (bit % 8);
}
