//! The calls that a comparison draws, weighted by what its criterion is about.

use std::fmt;

use testbed::strategy::{
    BoxedStrategy, Just, Strategy, any, bool::weighted, prop_oneof, select, vec,
};

use super::observed::Liveness;

/// The calls of one history. A failure lists the inputs that they led to instead.
#[derive(Clone)]
pub(super) struct Calls(pub(super) Vec<Call>);

impl fmt::Debug for Calls {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("ticks, messages and timers at m1")
    }
}

/// Something that happens to m1. The other members are counted from 0, which is m2.
#[derive(Debug, Clone)]
pub(super) enum Call {
    /// m1 hears claims from a member, by `Gossip` or in a list.
    Hear {
        from: u16,
        claims: Vec<Rumour>,
        in_a_list: bool,
    },
    /// Ticks whose Pings are answered, except by silent members.
    Ticks(usize),
    /// A member does not answer its next `Ping`: ticks until it has had its turn.
    Silent(u16),
    /// An `Ack` for one of the silent members.
    Answer(u16, Answer),
    /// One of the timers that m1 has set fires.
    Timer(usize),
    /// A member asks m1 to ping another one, which may answer at once.
    Help {
        asker: u16,
        target: u16,
        seq: u64,
        is_answered: bool,
    },
    /// An `Ack` for the `Ping` of a request, counted from the latest.
    Helped {
        request: usize,
        by_target: bool,
    },
    Ping {
        from: u16,
        has_moved: bool,
    },
    SyncRequest(u16),
    Metadata(&'static str, &'static str),
    Bootstrap,
    Leave,
}

/// The kind of `Ack` that arrives for an open probe. Only the first two kinds end it.
#[derive(Debug, Clone, Copy)]
pub(super) enum Answer {
    Itself,
    ThroughHelper,
    /// An `Ack` to the `Ping` before the last one.
    Late,
    /// An `Ack` of another member.
    Other,
}

/// A claim in relation to what m1 has recorded.
#[derive(Debug, Clone)]
pub(super) struct Rumour {
    /// The member that the claim is about, or `None` for m1 itself.
    pub(super) about: Option<u16>,
    pub(super) state: Liveness,
    pub(super) age: Age,
    pub(super) port: Port,
    pub(super) metadata: Metadata,
}

/// A rumour's incarnation, relative to the one in m1's list.
#[derive(Debug, Clone, Copy)]
pub(super) enum Age {
    Older,
    Same,
    Next,
    MuchLater,
}

/// The address that a rumour states.
#[derive(Debug, Clone, Copy)]
pub(super) enum Port {
    NotStated,
    Recorded,
    Moved,
}

/// The metadata that a rumour states.
#[derive(Debug, Clone, Copy)]
pub(super) enum Metadata {
    NotStated,
    Recorded,
    Empty,
    Role(&'static str),
}

/// The criteria that are compared.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Topic {
    Joining,
    Probes,
    IndirectProbes,
    Suspicion,
    Precedence,
    Refutation,
    News,
    Leaving,
    AntiEntropy,
}

/// m2 is drawn most often, so that one member has a long history.
pub(super) fn member() -> BoxedStrategy<u16> {
    prop_oneof![2 => Just(0), 2 => 0..11_u16]
}

pub(super) fn rumour(topic: Topic) -> BoxedStrategy<Rumour> {
    let about_m1 = match topic {
        Topic::Refutation => 0.6,
        Topic::Leaving => 0.3,
        _ => 0.05,
    };
    let about = (weighted(about_m1), member()).prop_map(|(is_m1, n)| (!is_m1).then_some(n));
    let state = prop_oneof![
        3 => Just(Liveness::Alive),
        2 => Just(Liveness::Suspect),
        2 => Just(Liveness::Dead),
        1 => Just(Liveness::Left),
    ];
    let age = prop_oneof![
        1 => Just(Age::Older),
        4 => Just(Age::Same),
        4 => Just(Age::Next),
        2 => Just(Age::MuchLater),
    ];
    let port = prop_oneof![
        1 => Just(Port::NotStated),
        4 => Just(Port::Recorded),
        2 => Just(Port::Moved),
    ];
    let metadata = select(vec![
        Metadata::NotStated,
        Metadata::Recorded,
        Metadata::Recorded,
        Metadata::Empty,
        Metadata::Role("db"),
        Metadata::Role(""),
    ]);
    (about, state, age, port, metadata).prop_map(|(about, state, age, port, metadata)| Rumour {
        about,
        state,
        age,
        port,
        metadata,
    })
}

/// How often each kind of `Call` is drawn, relative to the others.
struct Weights {
    hear: u32,
    ticks: u32,
    silent: u32,
    answer: u32,
    timer: u32,
    help: u32,
    helped: u32,
    ping: u32,
    sync_request: u32,
    metadata: u32,
    bootstrap: u32,
    leave: u32,
}

impl Weights {
    const EVEN: Self = Self {
        hear: 1,
        ticks: 1,
        silent: 1,
        answer: 1,
        timer: 1,
        help: 1,
        helped: 1,
        ping: 1,
        sync_request: 1,
        metadata: 1,
        bootstrap: 1,
        leave: 1,
    };

    fn of(topic: Topic) -> Self {
        match topic {
            Topic::Joining => Self {
                hear: 12,
                ticks: 8,
                ping: 3,
                ..Self::EVEN
            },
            Topic::Probes => Self {
                hear: 2,
                ticks: 3,
                silent: 8,
                answer: 5,
                timer: 8,
                help: 3,
                ping: 3,
                ..Self::EVEN
            },
            Topic::IndirectProbes => Self {
                hear: 2,
                ticks: 3,
                silent: 8,
                answer: 5,
                timer: 8,
                help: 5,
                helped: 4,
                ..Self::EVEN
            },
            Topic::Suspicion => Self {
                hear: 8,
                silent: 4,
                answer: 2,
                timer: 10,
                ..Self::EVEN
            },
            Topic::Precedence => Self {
                hear: 12,
                timer: 3,
                ..Self::EVEN
            },
            Topic::Refutation => Self {
                hear: 12,
                ..Self::EVEN
            },
            Topic::News => Self {
                hear: 8,
                ticks: 4,
                silent: 2,
                timer: 4,
                ping: 4,
                ..Self::EVEN
            },
            Topic::Leaving => Self {
                hear: 6,
                ticks: 4,
                silent: 2,
                timer: 2,
                help: 3,
                ping: 2,
                metadata: 5,
                leave: 2,
                ..Self::EVEN
            },
            Topic::AntiEntropy => Self {
                hear: 8,
                ticks: 3,
                timer: 2,
                sync_request: 3,
                ..Self::EVEN
            },
        }
    }
}

/// Draws one run. It is wrapped in a list of one item, so that a report prints it as one line.
pub(super) fn calls(topic: Topic) -> BoxedStrategy<Vec<Calls>> {
    let answer = select(vec![
        Answer::Itself,
        Answer::ThroughHelper,
        Answer::Late,
        Answer::Other,
    ]);
    let answer = (member(), answer).prop_map(|(member, answer)| Call::Answer(member, answer));
    let ticks = match topic {
        Topic::AntiEntropy => vec![1, 14, 15],
        Topic::IndirectProbes => vec![1],
        _ => vec![1, 2, 3],
    };
    let helped = (0..3_usize, weighted(0.7))
        .prop_map(|(request, by_target)| Call::Helped { request, by_target });
    let ping =
        (member(), weighted(0.3)).prop_map(|(from, has_moved)| Call::Ping { from, has_moved });
    let metadata = (select(vec!["role", "zone", ""]), select(vec!["a", "b", ""]))
        .prop_map(|(key, value)| Call::Metadata(key, value));

    let weights = Weights::of(topic);
    let call = prop_oneof![
        weights.hear => hear(topic),
        weights.ticks => select(ticks).prop_map(Call::Ticks),
        weights.silent => member().prop_map(Call::Silent),
        weights.answer => answer,
        weights.timer => any::<u8>().prop_map(|timer| Call::Timer(timer.into())),
        weights.help => help(),
        weights.helped => helped,
        weights.ping => ping,
        weights.sync_request => member().prop_map(Call::SyncRequest),
        weights.metadata => metadata,
        weights.bootstrap => Just(Call::Bootstrap),
        weights.leave => Just(Call::Leave),
    ];
    vec(call, 1..20).prop_map(|calls| vec![Calls(calls)])
}

fn hear(topic: Topic) -> BoxedStrategy<Call> {
    let share_of_lists = if topic == Topic::AntiEntropy {
        0.8
    } else {
        0.2
    };
    (member(), vec(rumour(topic), 1..4), weighted(share_of_lists)).prop_map(
        |(from, claims, in_a_list)| Call::Hear {
            from,
            claims,
            in_a_list,
        },
    )
}

fn help() -> BoxedStrategy<Call> {
    let seq = select(vec![1, 2, 0, u64::MAX]);
    (member(), member(), seq, any::<bool>()).prop_map(|(asker, target, seq, is_answered)| {
        Call::Help {
            asker,
            target,
            seq,
            is_answered,
        }
    })
}
