//! Time servers behind a faulty network. A minority of them may turn wrong.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::campaign::Fault;
use testbed::{lock, ms};
use time_and_clocks::{NtpReply, NtpTimestamp, NtpTransport};

use crate::machine::Machine;

pub const MESSAGE_FAULTS: [Fault; 3] = [Fault::Loss, Fault::Delay, Fault::Duplication];
const TIMEOUT: Duration = Duration::from_secs(10);
/// How many seconds the times in a forged reply are ahead.
const FORGED_ERROR: f64 = 100.0;

#[derive(Default, Clone)]
struct Server {
    has_replied: bool,
    /// Whether its own reply has arrived during the current `sync`.
    has_just_replied: bool,
    /// By how many seconds it is ahead, once it has turned wrong.
    error: Option<f64>,
    /// Late replies and copies. The next request gets one of them instead of its own reply.
    strays: Vec<NtpReply>,
}

/// What happens to one message.
struct Delivery {
    is_in_time: bool,
    /// Whether the message, or a copy, is still in flight when the client stops waiting.
    leaves_stray: bool,
}

pub struct Network {
    machine: Arc<Machine>,
    one_way: Duration,
    servers: Mutex<Vec<Server>>,
}

impl Network {
    pub fn new(machine: Arc<Machine>, servers: usize, one_way: Duration) -> Arc<Self> {
        Arc::new(Self {
            machine,
            one_way,
            servers: Mutex::new(vec![Server::default(); servers]),
        })
    }

    /// Whether a valid reply has arrived during the latest `sync`.
    pub fn has_reply(&self) -> bool {
        lock(&self.servers)
            .iter()
            .any(|server| server.has_just_replied)
    }

    /// Whether more than half of the servers that have ever replied are right.
    pub fn is_majority_right(&self) -> bool {
        let servers = lock(&self.servers);
        let replied = || servers.iter().filter(|server| server.has_replied);
        replied().filter(|server| server.error.is_none()).count() > replied().count() / 2
    }

    /// Lets time pass until a message arrives or the client stops waiting.
    fn transmit(&self, step: String) -> Delivery {
        let faults = &self.machine.faults;
        let mut delay = Some(self.one_way);
        let mut leaves_stray = false;
        if let Some(mut injection) = faults.at(step, &MESSAGE_FAULTS) {
            match injection.fault {
                Fault::Loss => delay = None,
                Fault::Duplication => leaves_stray = true,
                _ => {
                    delay = injection.lasting(ms(10), TIMEOUT);
                    leaves_stray = delay.is_none();
                }
            }
            faults.note(format_args!("  it arrives after {delay:?}"));
        }

        self.machine.pass(delay.unwrap_or(TIMEOUT));
        Delivery {
            is_in_time: delay.is_some(),
            leaves_stray,
        }
    }
}

impl NtpTransport for Network {
    fn query(&self, name: &str, origin: NtpTimestamp) -> Option<NtpReply> {
        let machine = &self.machine;
        let mut servers = lock(&self.servers);
        let wrong = servers.iter().filter(|it| it.error.is_some()).count();
        let may_turn_wrong = wrong < (servers.len() - 1) / 2;
        let server = &mut servers[name.parse::<usize>().expect("servers have numbers")];
        server.has_just_replied = false;

        if let Some(stray) = server.strays.pop() {
            machine.pass(self.one_way);
            return Some(stray);
        }
        let delivery = self.transmit(format!("request {name}"));
        if !delivery.is_in_time {
            return None;
        }

        // A forgery either sets the server's clock wrong for good, or falsifies this one reply.
        let mut is_forged = false;
        let step = format!("server {name}");
        if let Some(mut forgery) = machine.faults.at(step, &[Fault::Forgery]) {
            let by = forgery.duration(Duration::from_micros(10), ms(3_600_000));
            match forgery.below(3) {
                0 if may_turn_wrong => server.error = Some(by.as_secs_f64()),
                1 if may_turn_wrong => server.error = Some(-by.as_secs_f64()),
                _ => is_forged = true,
            }
        }

        let error = if is_forged {
            Some(FORGED_ERROR)
        } else {
            server.error
        };
        let read = || {
            let now = machine.clocks().true_time;
            NtpTimestamp::of(machine.time_at(now + error.unwrap_or(0.0)))
        };
        let receive = read();
        machine.pass(self.one_way / 2);
        let reply = NtpReply {
            origin: NtpTimestamp(origin.0 ^ u64::from(is_forged)),
            receive,
            transmit: read(),
        };

        let delivery = self.transmit(format!("reply {name}"));
        if delivery.leaves_stray {
            server.strays.push(reply);
        }
        server.has_just_replied = delivery.is_in_time && !is_forged;
        server.has_replied |= server.has_just_replied;
        delivery.is_in_time.then_some(reply)
    }
}
