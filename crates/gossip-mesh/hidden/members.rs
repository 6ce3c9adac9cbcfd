//! m1 as the reference and as the submission: both get the same inputs. What a criterion is about is
//! checked after each input. The order in which a member pings others is its own choice: so a member
//! that does not answer stays silent until its turn has come on both sides.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use testbed::{Difference, Step as Lockstep};

use super::calls::{Age, Answer, Call, Metadata, Port, Rumour, Topic, calls};
use super::facts::{Outcome, Step};
use super::observed::{
    Claim, Input, MOVED, Message, Node, Outputs, Question, Settings, State, Word, address, name_at,
};
use super::past::{Past, Probe};

testbed::sides!("members_side.rs");

/// How many histories are tried in each cluster.
const SEQUENCES: u32 = 80;
/// After so many ticks, each update has been sent, even at one update a tick.
const NEWS_TICKS: usize = 30;
const CLUSTERS: [Settings; 3] = [
    Settings {
        size: 1,
        probe_interval: 1_000,
        probe_timeout: 500,
        indirect_probes: 3,
        suspicion_multiplier: 5,
        fanout: 3,
        max_piggyback: 10,
        dead_retention: 30_000,
    },
    Settings {
        size: 4,
        probe_interval: 4_300_700,
        probe_timeout: 321,
        indirect_probes: 2,
        suspicion_multiplier: 3,
        fanout: 2,
        max_piggyback: 3,
        dead_retention: 1 << 33,
    },
    Settings {
        size: 10,
        probe_interval: 200,
        probe_timeout: 150,
        indirect_probes: 4,
        suspicion_multiplier: 4,
        fanout: 4,
        max_piggyback: 5,
        dead_retention: 5_000,
    },
];

/// A `PingReq` that m1 got.
struct Request {
    port: u16,
    target: String,
    tick: usize,
    is_answered: bool,
}

struct World {
    topic: Topic,
    reference: reference_side::Side,
    submission: submission_side::Side,
    /// What both show.
    state: State,
    past: Past,
    requests: Vec<Request>,
    /// The timers that both have set, and that have not fired.
    timers: BTreeSet<String>,
    events: Vec<Event>,
    seen: Arc<AtomicUsize>,
}

/// What a failure tells of the history.
enum Event {
    Input(Input),
    /// From now on a member does not answer.
    Silence(String),
}

/// What ends a history early.
enum End {
    BrokenRule(String),
    /// The two differ in what another criterion is about.
    OtherTopic,
}

impl World {
    fn new(settings: &Settings, topic: Topic, seen: &Arc<AtomicUsize>) -> Self {
        let mut reference: reference_side::Side = Node::new(settings);
        let mut submission: submission_side::Side = Node::new(settings);
        let others = (2..=settings.size).map(|port| Claim {
            id: name_at(port),
            state: Word::Alive,
            incarnation: 0,
            port: Some(port),
            metadata: Some(BTreeMap::new()),
        });
        let claims: Vec<Claim> = others.collect();
        let seeds = if claims.is_empty() {
            vec![2, 3]
        } else {
            Vec::new()
        };
        let start = match claims.is_empty() {
            true => Input::Bootstrap(seeds.clone()),
            false => Input::Sync { from: 2, claims },
        };
        reference.take(&start);
        submission.take(&start);
        Self {
            topic,
            state: reference.shows(),
            reference,
            submission,
            past: Past {
                settings: settings.clone(),
                seeds,
                ..Past::default()
            },
            requests: Vec::new(),
            timers: BTreeSet::new(),
            events: Vec::new(),
            seen: Arc::clone(seen),
        }
    }

    /// The first port of a member: some are not in the first list.
    fn port(&self, member: u16) -> u16 {
        2 + member % (self.past.settings.size + 1)
    }

    /// Where a member listens now.
    fn current_port(&self, member: u16) -> u16 {
        let port = self.port(member);
        let known = self.state.get(&name_at(port));
        known.and_then(|member| member.port).unwrap_or(port)
    }

    fn call(&mut self, call: &Call) -> Result<(), End> {
        match call {
            Call::Hear {
                from,
                claims,
                in_a_list,
            } => {
                let from = self.current_port(*from);
                let mut said = BTreeMap::new();
                for rumour in claims {
                    let claim = self.claim(rumour, *in_a_list);
                    said.entry(claim.id.clone()).or_insert(claim);
                }
                let claims = said.into_values().collect();
                self.step(&match in_a_list {
                    true => Input::Sync { from, claims },
                    false => Input::Gossip { from, claims },
                })?;
            }
            Call::Ticks(count) => self.ticks(*count)?,
            Call::Silent(member) => self.silence(*member)?,
            Call::Answer(number, answer) => {
                if let Some(target) = self.silent_member(*number) {
                    self.answer(target, *answer)?;
                }
            }
            Call::Timer(timer) => {
                // For probes, those of suspects and dead members matter less.
                let is_first = |name: &&String| name.contains("_timeout_");
                let probes = self.timers.iter().filter(is_first).count();
                let is_about_probes = matches!(self.topic, Topic::Probes | Topic::IndirectProbes);
                let name = if is_about_probes && probes > 0 {
                    self.timers.iter().filter(is_first).nth(timer % probes)
                } else {
                    self.timers.iter().nth(timer % self.timers.len().max(1))
                };
                if let Some(name) = name.cloned() {
                    self.fire(name)?;
                }
            }
            Call::Help {
                asker,
                target,
                seq,
                is_answered,
            } => {
                let silent = self.silent_member(*target).filter(|_| seq % 2 == 0);
                let target = silent.unwrap_or_else(|| name_at(self.port(*target)));
                let port = self.current_port(*asker);
                let from = name_at(port);
                if from != target && self.state.is_live(&target) {
                    self.requests.push(Request {
                        port,
                        target: target.clone(),
                        tick: self.past.ticks,
                        is_answered: false,
                    });
                    self.step(&Input::PingReq {
                        port,
                        from,
                        seq: *seq,
                        target,
                    })?;
                    if *is_answered {
                        self.answer_request(0, true)?;
                    }
                }
            }
            Call::Helped { request, by_target } => self.answer_request(*request, *by_target)?,
            Call::Ping { from, has_moved } => {
                let port = self.current_port(*from) + if *has_moved { MOVED } else { 0 };
                let (from, seq) = (name_at(port), (self.past.ticks as u64).wrapping_neg());
                self.step(&Input::Ping { port, from, seq })?;
            }
            Call::SyncRequest(from) => {
                let port = self.current_port(*from);
                let from = name_at(port);
                self.step(&Input::SyncRequest { port, from })?;
            }
            // What these calls do after `leave` is not graded.
            Call::Metadata(..) | Call::Bootstrap | Call::Leave if self.past.has_left => {}
            Call::Metadata(key, value) => {
                self.step(&Input::Metadata((*key).to_owned(), (*value).to_owned()))?;
            }
            Call::Bootstrap => {
                self.past.seeds = vec![2, 3];
                self.step(&Input::Bootstrap(vec![2, 3]))?;
            }
            // What a member does after it has left belongs to one criterion.
            Call::Leave if self.topic == Topic::Leaving => {
                self.step(&Input::Leave)?;
                self.past.has_left = true;
            }
            Call::Leave => {}
        }
        Ok(())
    }

    fn claim(&self, rumour: &Rumour, in_a_list: bool) -> Claim {
        let port = rumour.about.map_or(1, |member| self.port(member));
        let id = name_at(port);
        let known = self.state.get(&id);
        let incarnation = known.map_or(3, |member| member.incarnation);
        let port = known.and_then(|member| member.port).unwrap_or(port);
        let metadata = known.and_then(|member| member.metadata.clone());
        let metadata = metadata.unwrap_or_default();
        Claim {
            state: match rumour.state {
                // Whether a member that has left accepts an `Alive` about itself is open.
                Word::Alive if id == "m1" && self.past.has_left => Word::Suspect,
                state => state,
            },
            incarnation: match rumour.age {
                Age::Older => incarnation.saturating_sub(1),
                Age::Same => incarnation,
                Age::Next => incarnation + 1,
                Age::MuchLater => incarnation + (1 << 33),
            },
            port: match rumour.port {
                Port::NotStated if !in_a_list => None,
                Port::NotStated | Port::Recorded => Some(port),
                Port::Moved => Some((port + MOVED) % (5 * MOVED)),
            },
            metadata: match rumour.metadata {
                Metadata::NotStated if !in_a_list => None,
                Metadata::NotStated | Metadata::Recorded => Some(metadata),
                Metadata::Empty => Some(BTreeMap::new()),
                Metadata::Role(role) => Some([("role".to_owned(), role.to_owned())].into()),
            },
            id,
        }
    }

    /// Ticks whose Pings are answered at once, except by silent members.
    fn ticks(&mut self, count: usize) -> Result<(), End> {
        (0..count).try_for_each(|_| self.tick())?;
        // Ticks change no record: one look is enough.
        let states = [self.reference.shows(), self.submission.shows()];
        self.check_records(&Input::Tick, &states, &Default::default())
    }

    fn tick(&mut self) -> Result<(), End> {
        self.past.ticks += 1;
        let input = Input::Tick;
        self.events.push(Event::Input(input.clone()));
        let outputs = [self.reference.take(&input), self.submission.take(&input)];
        self.check(
            self.view(&input, [&self.state; 2], &outputs)
                .check_outputs(),
        )?;
        self.past.note_messages(&input, &self.state, &outputs[1]);
        let silent = &self.past.silent;
        let pinged = outputs[1].pinged().map(name_at);
        self.past
            .unanswered
            .extend(pinged.filter(|target| silent.contains_key(target)));
        let nodes: [&mut dyn Node; 2] = [&mut self.reference, &mut self.submission];
        for (node, outputs) in nodes.into_iter().zip(&outputs) {
            for port in outputs
                .pinged()
                .filter(|port| !silent.contains_key(&name_at(*port)))
            {
                let (target, from) = (name_at(port), name_at(port));
                let to = Question::Probe { target, back: 0 };
                node.take(&Input::Ack { port, from, to });
            }
        }
        Ok(())
    }

    fn silence(&mut self, member: u16) -> Result<(), End> {
        let target = name_at(self.port(member));
        let Some(record) = self.state.get(&target).filter(|it| it.state.is_live()) else {
            return Ok(());
        };
        if self.past.has_left || self.past.silent.contains_key(&target) {
            return Ok(());
        }
        let probe = Probe {
            incarnation: record.incarnation,
            ..Probe::default()
        };
        self.past.silent.insert(target.clone(), probe);
        self.events.push(Event::Silence(target.clone()));
        let others = self.state.live_others().count();
        self.ticks(2 * others)?;
        if self.past.unanswered.contains(&target) {
            self.timers.insert(format!("probe_timeout_{target}"));
            Ok(())
        } else if self.topic == Topic::Probes {
            Err(End::BrokenRule(format!(
                "m1 has not pinged {target} in the last {} ticks. With {others} other live members, it must ping \
                 each of them at least that often. (1.4)",
                2 * others
            )))
        } else {
            Err(End::OtherTopic)
        }
    }

    fn silent_member(&self, number: u16) -> Option<String> {
        let count = self.past.silent.len().max(1);
        self.past
            .silent
            .keys()
            .nth(usize::from(number) % count)
            .cloned()
    }

    fn answer(&mut self, target: String, answer: Answer) -> Result<(), End> {
        let record = self.state.get(&target);
        let port = record.and_then(|member| member.port).unwrap_or_default();
        let Some(probe) = self.past.silent.get_mut(&target) else {
            return Ok(());
        };
        let other = if port % MOVED == 2 { 3 } else { 2 };
        let (is_right, port, from, back) = match answer {
            Answer::Itself => (true, port, target.clone(), 0),
            Answer::ThroughHelper => (true, other, target.clone(), 0),
            Answer::Late => (false, port, target.clone(), 1),
            Answer::Other => (false, other, name_at(other), 0),
        };
        probe.has_wrong_answer |= !is_right;
        let to = Question::Probe {
            target: target.clone(),
            back,
        };
        self.step(&Input::Ack { port, from, to })?;
        if is_right {
            self.close(&target);
        }
        Ok(())
    }

    /// The probe of a member is over: from now on it answers.
    fn close(&mut self, target: &str) {
        self.past.silent.remove(target);
        self.past.unanswered.remove(target);
    }

    fn fire(&mut self, name: String) -> Result<(), End> {
        self.timers.remove(&name);
        let [right, _] = self.step(&Input::Timer(name.clone()))?;
        if let Some(target) = name.strip_prefix("probe_timeout_") {
            let asks = |message: &Message| matches!(message, Message::PingReq { .. });
            if right.sent.iter().any(|(_, message)| asks(message)) {
                if let Some(probe) = self.past.silent.get_mut(target) {
                    probe.is_indirect = true;
                }
            } else {
                self.close(target);
            }
        } else if let Some(target) = name.strip_prefix("indirect_timeout_")
            && let Some(probe) = self.past.silent.get(target)
            && probe.is_indirect
        {
            self.close(target);
        }
        Ok(())
    }

    fn answer_request(&mut self, request: usize, by_target: bool) -> Result<(), End> {
        let Some(number) = self.requests.len().checked_sub(request + 1) else {
            return Ok(());
        };
        let request = &mut self.requests[number];
        // After one tick the helper may have forgotten the request.
        let is_kept = self.past.ticks <= request.tick + 1 && self.state.is_live(&request.target);
        if !is_kept || request.is_answered {
            return Ok(());
        }
        request.is_answered = by_target;
        let target = request.target.clone();
        let record = self.state.get(&target);
        let port = record.and_then(|member| member.port).unwrap_or_default();
        // The asker itself is not the target.
        let port = if by_target { port } else { request.port };
        if let Some(probe) = self.past.silent.get_mut(&target) {
            probe.has_wrong_answer = true;
        }
        self.step(&Input::Ack {
            port,
            from: name_at(port),
            to: Question::Relayed(number),
        })?;
        Ok(())
    }

    /// Gives the input to both sides, and checks the submission.
    fn step(&mut self, input: &Input) -> Result<[Outputs; 2], End> {
        self.events.push(Event::Input(input.clone()));
        let outputs = [self.reference.take(input), self.submission.take(input)];
        let states = [self.reference.shows(), self.submission.shows()];
        self.check_records(input, &states, &outputs)?;
        self.check(
            self.view(input, states.each_ref(), &outputs)
                .check_outputs(),
        )?;
        let [state, _] = states;
        self.past.note_changes(input, &self.state, &state);
        self.past.note_messages(input, &state, &outputs[1]);
        self.state = state;
        let is_common = |name: &&String| !name.starts_with("probe_timeout_");
        self.timers
            .extend(outputs[0].timers.keys().filter(is_common).cloned());
        self.end_probes_of_the_departed()?;
        Ok(outputs)
    }

    /// A `Dead` ends a probe. Whether a `Left` does is open, so that member answers.
    fn end_probes_of_the_departed(&mut self) -> Result<(), End> {
        let silent = self.past.silent.keys();
        let gone: Vec<String> = silent
            .filter(|id| !self.state.is_live(id))
            .cloned()
            .collect();
        gone.iter().for_each(|id| self.close(id));
        for target in gone {
            let left = self.state.get(&target).filter(|it| it.state == Word::Left);
            if let Some(port) = left.and_then(|member| member.port) {
                let (from, to) = (target.clone(), Question::Probe { target, back: 0 });
                self.step(&Input::Ack { port, from, to })?;
            }
        }
        Ok(())
    }

    /// The reference is first in both pairs.
    fn view<'a>(
        &'a self,
        input: &'a Input,
        states: [&'a State; 2],
        outputs: &'a [Outputs; 2],
    ) -> Step<'a> {
        Step {
            topic: self.topic,
            input,
            before: &self.state,
            state: states[1],
            outputs: &outputs[1],
            reference_state: states[0],
            reference_outputs: &outputs[0],
            past: &self.past,
        }
    }

    fn check_records(
        &self,
        input: &Input,
        states: &[State; 2],
        outputs: &[Outputs; 2],
    ) -> Result<(), End> {
        self.check(self.view(input, states.each_ref(), outputs).check_records())?;
        let has_left = self.past.has_left || matches!(input, Input::Leave);
        if !has_left && states[0].members != states[1].members {
            return Err(End::OtherTopic);
        }
        if self.topic == Topic::Joining && states[0] != self.state {
            let mut ids = (1..=self.past.settings.size + 2).map(name_at);
            ids.try_for_each(|id| self.check_lookup(&id, states[0].get(&id)))?;
        }
        Ok(())
    }

    /// `is_alive` of a suspect is open, and so is `get_metadata` of a member that is not live.
    fn check_lookup(&self, id: &str, record: Option<&Claim>) -> Result<(), End> {
        let (is_alive, metadata) = self.submission.looks_up(id);
        let state = record.map(|member| member.state);
        let shown = || {
            record.map_or("not in the list".to_owned(), |member| {
                format!("`{member:?}`")
            })
        };
        let (call, result) =
            if state != Some(Word::Suspect) && is_alive != (state == Some(Word::Alive)) {
                ("is_alive", is_alive.to_string())
            } else if state.is_none_or(Word::is_live)
                && metadata != record.and_then(|it| it.metadata.clone())
            {
                ("get_metadata", format!("{metadata:?}"))
            } else {
                return Ok(());
            };
        Err(End::BrokenRule(format!(
            "{call}({id}) is {result}, although {id} is {}. The result must agree with the member list. (1.2)",
            shown()
        )))
    }

    /// Counts what the submission did.
    fn check(&self, outcome: Outcome) -> Result<(), End> {
        let is_action = outcome.map_err(End::BrokenRule)?;
        self.seen
            .fetch_add(usize::from(is_action), Ordering::Relaxed);
        Ok(())
    }

    /// Ticks until all news has been sent that another member can be told.
    fn all_news(&mut self) -> Result<(), End> {
        let mut ticks = 0;
        loop {
            let listeners = || {
                self.state
                    .live_others()
                    .filter(|it| !self.past.silent.contains_key(&it.id))
            };
            let unsent = self
                .past
                .unsent
                .iter()
                .find(|id| listeners().any(|it| it.id != **id));
            let Some(news) = unsent.and_then(|id| self.state.get(id)) else {
                return Ok(());
            };
            if ticks == NEWS_TICKS {
                return Err(End::BrokenRule(format!(
                    "m1 has never sent `{news:?}`. m1 must pass on every change to its member list, except an \
                     Alive that came in a Sync. (1.9, 1.11)"
                )));
            }
            self.tick()?;
            ticks += 1;
        }
    }
}

impl fmt::Display for World {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let settings = &self.past.settings;
        out.write_str("m1 has ")?;
        out.debug_struct("GossipConfig")
            .field("probe_interval", &settings.probe_interval)
            .field("probe_timeout", &settings.probe_timeout)
            .field("indirect_probes", &settings.indirect_probes)
            .field("suspicion_multiplier", &settings.suspicion_multiplier)
            .field("fanout", &settings.fanout)
            .field("max_piggyback", &settings.max_piggyback)
            .field("dead_retention", &settings.dead_retention)
            .finish()?;
        out.write_str(", and starts with ")?;
        match settings.size {
            1 => out.write_str("the seeds at the ports 2 and 3")?,
            size => write!(
                out,
                "a list of members at the ports 2 to {size}, all Alive@0"
            )?,
        }
        out.write_str(
            ". The Pings of its ticks are answered at once. Its inputs, up to the failure:",
        )?;
        let is_tick = |event: &Event| matches!(event, Event::Input(Input::Tick));
        for group in self
            .events
            .chunk_by(|one, two| is_tick(one) && is_tick(two))
        {
            match group {
                [Event::Input(input)] => write!(out, "\n  {input}")?,
                [Event::Silence(member)] => {
                    write!(out, "\n  ({member} does not answer its next Ping)")?
                }
                ticks => write!(out, "\n  tick(), {} times", ticks.len())?,
            }
        }
        Ok(())
    }
}

/// Compares what `topic` is about on random histories of m1 in three clusters. A submission that never gets
/// there fails.
#[track_caller]
pub(super) fn agree(name: &str, topic: Topic) {
    let seen = Arc::new(AtomicUsize::new(0));
    let count = Arc::clone(&seen);
    testbed::compare(
        name,
        SEQUENCES,
        move || calls(topic),
        move |calls| {
            let mut clusters = CLUSTERS.iter();
            clusters.try_for_each(|settings| differs(&calls[0].0, settings, topic, &count))
        },
    );
    let seen = seen.load(Ordering::Relaxed);
    assert!(
        seen > 0,
        "{}",
        testbed::never_reached(
            "this criterion could not be checked, because in every run m1's list was already wrong before the \
             first step that the criterion is about. Fix the member list first (1.3, 1.7)"
        )
    );
}

fn differs(
    calls: &[Call],
    settings: &Settings,
    topic: Topic,
    seen: &Arc<AtomicUsize>,
) -> Result<(), Difference> {
    let mut world = World::new(settings, topic, seen);
    let mut result = Ok(());
    // It turns a panic of the submission into a difference.
    let panicked = testbed::lockstep_with(&[calls], |calls, _, _| {
        result = calls.iter().try_for_each(|call| world.call(call));
        if topic == Topic::News && result.is_ok() {
            result = world.all_news();
        }
        Lockstep::Open
    });
    let message = match (panicked, result) {
        (Err(Difference { message, .. }), _) | (_, Err(End::BrokenRule(message))) => message,
        _ => return Ok(()),
    };
    Err(Difference {
        after: 1,
        message: format!("{message}\n{world}"),
    })
}
