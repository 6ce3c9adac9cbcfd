//! A snapshot of a playground. The page animates messages and timers by itself, and asks for a new
//! frame when the next event is due.

use serde::Serialize;

use super::cluster::{Cluster, Flight};
use super::run::{Failure, Run};
use super::steps::Log;
use crate::command::Link;
use crate::guard::{TIME_LIMIT, unless_it_panics, within};
use crate::last_pictures::LastPictures;
use crate::pacing::millis;
use crate::picture::Picture;
use crate::steered::Protocol;

/// The picture has no room for more messages than this.
const MAX_MESSAGES: usize = 200;

/// All that the page draws at one moment. Times are in milliseconds since the start of the run.
#[derive(Serialize)]
pub(crate) struct Frame {
    /// The requested time, or an earlier one if the run stopped before then.
    now: u64,
    next_event: u64,
    nodes: Vec<NodeView>,
    pictures: Vec<Picture>,
    messages: Vec<MessageView>,
    cut_links: Vec<Link>,
    is_weather_bad: bool,
    guarantees: Vec<String>,
    failure: Option<Failure>,
    /// The failure as the page shows it, beginning with the harm.
    verdict: Option<String>,
    /// The latest main events up to this moment, each with its time. The oldest comes first.
    news: Vec<(u64, String)>,
    last_actor: Option<usize>,
    /// Whether the run has reached its end, in which case the page starts a new one.
    is_over: bool,
    /// How many simulated milliseconds pass in one real second.
    pace: u64,
    /// Whether a kill only suspends a node.
    suspends: bool,
    kinds: &'static [&'static str],
}

#[derive(Serialize)]
struct NodeView {
    name: String,
    down_since: Option<u64>,
    facts: Vec<(&'static str, String)>,
    /// Each pending timer's name, the time when it was set, and its deadline.
    timers: Vec<(String, u64, u64)>,
}

#[derive(Serialize)]
struct MessageView {
    from: usize,
    to: usize,
    kind: &'static str,
    is_reply: bool,
    departs: u64,
    arrives: u64,
}

/// Keeps the cluster of the last frame, so that the next frame only has to play the events in
/// between.
#[derive(Default)]
pub(crate) struct Runner(pub(super) Option<Cluster>);

impl Runner {
    pub(crate) fn frame(
        &mut self,
        protocol: &Protocol,
        run: &Run,
        at: u64,
    ) -> Result<Frame, String> {
        within(TIME_LIMIT, "the playground.", || {
            let mut cluster = match self.0.take().filter(|last| last.leads_to(run, at)) {
                Some(last) => last,
                None => Cluster::new(protocol, run, Log::disabled())?,
            };
            cluster.last_pictures.get_or_insert_default();
            cluster.world.start_captions();
            cluster.play(run, at)?;
            Ok(Frame::new(protocol, self.0.insert(cluster)))
        })
    }
}

impl Frame {
    fn new(protocol: &Protocol, cluster: &mut Cluster) -> Self {
        let nodes = 0..cluster.names.len();
        let last_pictures = cluster
            .last_pictures
            .get_or_insert_with(LastPictures::default);
        let picture = |node| {
            last_pictures
                .update(&*cluster.world, node, &cluster.names)
                .clone()
        };
        let pictures = nodes.clone().map(picture).collect();
        let flights = cluster.flights.iter().take(MAX_MESSAGES);
        Self {
            now: cluster.now,
            next_event: cluster.next_event_at(),
            nodes: nodes.map(|node| node_view(cluster, node)).collect(),
            pictures,
            messages: flights
                .map(|flight| message_view(cluster, flight))
                .collect(),
            cut_links: cluster.cut_links.iter().copied().collect(),
            is_weather_bad: cluster.faults.is_some(),
            guarantees: cluster.world.guarantees(),
            failure: cluster.failure.clone(),
            verdict: cluster
                .failure
                .as_ref()
                .map(|failure| protocol.vocabulary.verdict(&failure.finding)),
            news: cluster.news.latest(),
            last_actor: cluster.last_actor,
            is_over: cluster.is_over(),
            pace: cluster.settings.pace,
            suspends: cluster.suspends,
            kinds: protocol.vocabulary.kinds,
        }
    }
}

fn node_view(cluster: &Cluster, node: usize) -> NodeView {
    let facts = unless_it_panics(|| cluster.world.facts(node));
    let spans = cluster.world.timer_spans(node).into_iter();
    let timers = spans.map(|(name, span)| (name, millis(span.start), millis(span.end)));
    NodeView {
        name: cluster.names[node].clone(),
        down_since: cluster.hosts[node].down_since,
        facts: facts.flatten().unwrap_or_default(),
        timers: timers.collect(),
    }
}

fn message_view(cluster: &Cluster, flight: &Flight) -> MessageView {
    let message = cluster.world.message(flight.sent.number);
    MessageView {
        from: message.from,
        to: message.to,
        kind: message.kind,
        is_reply: flight.is_reply,
        departs: flight.departs,
        arrives: flight.arrives,
    }
}
