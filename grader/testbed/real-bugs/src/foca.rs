//! Group membership on the `foca` crate, which implements SWIM. The parent module chooses the
//! version.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use bincode::DefaultOptions;
use rand::SeedableRng;
use rand::rngs::SmallRng;
use serde::{Deserialize, Serialize};
use testbed::sim::{Boot, Io, NodeId, RequestId, Service, Sim, View, ms};

use super::foca_crate::{
    self as foca, BincodeCodec, Codec, Config, Foca, Header, NoCustomBroadcast,
};

/// The length at which a chain of replies counts as endless. The protocol's own exchanges have only
/// a few messages.
const MAX_EXCHANGE: u32 = 100;

/// Describes the cluster and its guarantees. There are no clients.
pub fn sim() -> Sim<Member> {
    Sim::new(3, Member::boot)
        .invariant("every exchange of messages ends", exchanges_end)
        .eventually("every node lists all other nodes", all_listed)
        // The library's timeouts are between 0.5 and 3 s.
        .duration(ms(30_000))
}

fn exchanges_end(view: &View<'_, Member>) -> Result<(), String> {
    let Some((_, member)) = view.last_stepped() else {
        return Ok(());
    };
    match &member.last_received {
        Some(packet) if packet.depth >= MAX_EXCHANGE => Err(format!(
            "{packet:?} is the last of {MAX_EXCHANGE} messages that each answered the one before"
        )),
        _ => Ok(()),
    }
}

fn all_listed(view: &View<'_, Member>) -> Result<(), String> {
    for (id, member) in view.nodes() {
        let is_listed = |node| {
            member
                .foca
                .iter_members()
                .any(|peer| peer.id().node == node)
        };
        for (other, _) in view.nodes() {
            if other != id && !is_listed(other) {
                return Err(format!("node {id} does not list node {other}"));
            }
        }
    }
    Ok(())
}

/// A node's identity in the group. A node that has been declared down rejoins with a new
/// generation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Identity {
    node: NodeId,
    generation: u64,
}

impl foca::Identity for Identity {
    fn renew(&self) -> Option<Self> {
        let generation = self.generation + 1;
        Some(Self {
            generation,
            ..*self
        })
    }

    fn has_same_prefix(&self, other: &Self) -> bool {
        self.node == other.node
    }
}

#[derive(Clone)]
pub struct Packet {
    bytes: Vec<u8>,
    /// The length of the chain of answers that ends with this packet. Only the invariant reads it.
    depth: u32,
}

impl fmt::Debug for Packet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut codec = BincodeCodec(DefaultOptions::new());
        let header: Header<Identity> = codec.decode_header(&self.bytes[..]).unwrap();
        header.message.fmt(f)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    Announce,
    /// The library's timers cannot be compared, so they are numbered.
    Library(u64),
}

pub struct Member {
    foca: Foca<Identity, BincodeCodec<DefaultOptions>, SmallRng, NoCustomBroadcast>,
    timers: BTreeMap<u64, foca::Timer<Identity>>,
    next_timer: u64,
    last_received: Option<Packet>,
}

/// What the library has asked for during one call.
#[derive(Default)]
struct Output {
    packets: Vec<(NodeId, Vec<u8>)>,
    timers: Vec<(foca::Timer<Identity>, Duration)>,
}

impl foca::Runtime<Identity> for Output {
    fn notify(&mut self, _: foca::Notification<Identity>) {}

    fn send_to(&mut self, to: Identity, bytes: &[u8]) {
        self.packets.push((to.node, bytes.to_vec()));
    }

    fn submit_after(&mut self, timer: foca::Timer<Identity>, after: Duration) {
        self.timers.push((timer, after));
    }
}

impl Member {
    fn boot(boot: Boot<Vec<()>>) -> Self {
        // A node must not reuse an identity that it had before a crash.
        let identity = Identity {
            node: boot.id,
            generation: boot.restarts * 1_000_000,
        };
        let config = Config {
            notify_down_members: true,
            ..Config::simple()
        };
        let random = SmallRng::seed_from_u64(boot.seed);
        let codec = BincodeCodec(DefaultOptions::new());

        Self {
            foca: Foca::new(identity, config, random, codec),
            timers: BTreeMap::new(),
            next_timer: 0,
            last_received: None,
        }
    }

    /// Sends the packets and sets the timers that the library has asked for. `depth` is 1 unless
    /// the packets answer another one.
    fn carry_out(&mut self, output: Output, depth: u32, io: &mut Io<'_, Self>) {
        for (to, bytes) in output.packets {
            io.send(to, Packet { bytes, depth });
        }
        for (timer, after) in output.timers {
            self.timers.insert(self.next_timer, timer);
            io.set_timer(Timer::Library(self.next_timer), after);
            self.next_timer += 1;
        }
    }
}

impl Service for Member {
    type Message = Packet;
    type Timer = Timer;
    type Request = ();
    type Response = ();
    type Record = ();

    fn on_start(&mut self, io: &mut Io<'_, Self>) {
        let phase = ms(1 + io.random() % 5_000);
        io.set_timer(Timer::Announce, phase);
    }

    fn on_request(&mut self, _: RequestId, (): (), _: &mut Io<'_, Self>) {}

    fn on_message(&mut self, _: NodeId, packet: Packet, io: &mut Io<'_, Self>) {
        let mut output = Output::default();
        // The library returns an error for a packet that it ignores.
        let _ = self.foca.handle_data(&packet.bytes, &mut output);
        self.carry_out(output, packet.depth + 1, io);
        self.last_received = Some(packet);
    }

    fn on_timer(&mut self, timer: Timer, io: &mut Io<'_, Self>) {
        let mut output = Output::default();
        match timer {
            Timer::Library(number) => {
                // The library returns an error if a pause has made its timers fire out of order,
                // and recovers by itself.
                let timer = self.timers.remove(&number).unwrap();
                let _ = self.foca.handle_timer(timer, &mut output);
            }
            // The library leaves it to the application to find the other nodes, at the start and
            // after a partition.
            Timer::Announce => {
                for node in (1..=io.nodes()).filter(|node| *node != io.id()) {
                    let peer = Identity {
                        node,
                        generation: 0,
                    };
                    self.foca.announce(peer, &mut output).unwrap();
                }
                io.set_timer(Timer::Announce, ms(5_000));
            }
        }
        self.carry_out(output, 1, io);
    }

    fn facts(&self) -> Vec<(&'static str, String)> {
        let mut members: Vec<NodeId> = self
            .foca
            .iter_members()
            .map(|member| member.id().node)
            .collect();
        members.sort_unstable();
        vec![
            ("generation", self.foca.identity().generation.to_string()),
            ("members", format!("{members:?}")),
        ]
    }
}
