//! Gives the same inputs to the reference's m1 and to the submission's, and checks each step.
//!
//! Each implementation chooses its own order of probes. To keep both in the same state, a silent
//! member stays silent until both have pinged it.

use std::collections::{BTreeMap, BTreeSet};

use super::calls::{Age, Answer, Call, Metadata, Port, Rumour, Topic};
use super::observed::{
    Claim, Implementation, Input, Liveness, MOVE_OFFSET, Message, Outputs, PingRef, Settings,
    Snapshot, name_at,
};
use super::past::{Past, Probe};
use super::step::Step;
use super::transcript::{Event, Transcript};

testbed::sides!("members_side.rs");

/// Enough ticks to send every queued update, even at one update per tick.
const NEWS_TICKS: usize = 30;
const SEEDS: [u16; 2] = [2, 3];
/// The incarnation that rumours about an unknown member start from. It leaves room for older ones.
const NEWCOMER_INCARNATION: u64 = 3;
/// A jump of the incarnation that is lost if it is truncated to 32 bits.
const INCARNATION_JUMP: u64 = 1 << 33;
/// A member that keeps moving cycles through this many ports.
const PORTS_PER_MEMBER: u16 = 5;

/// A result from each implementation.
#[derive(Default)]
struct Both<T> {
    reference: T,
    submission: T,
}

/// A `PingReq` that m1 got.
struct Request {
    port: u16,
    target: String,
    tick: usize,
    is_answered: bool,
}

pub(super) struct Lockstep {
    topic: Topic,
    reference: reference_side::Side,
    submission: submission_side::Side,
    /// The member list, on which both implementations agree.
    state: Snapshot,
    past: Past,
    requests: Vec<Request>,
    /// The timers that both have set, and that have not fired.
    timers: BTreeSet<String>,
    events: Vec<Event>,
    /// Whether any step has exercised the rules of the topic.
    pub(super) has_reached_topic: bool,
}

/// Why a run ends early.
pub(super) enum End {
    BrokenRule(String),
    /// The implementations have diverged because of a mistake that another criterion grades.
    OtherTopic,
}

impl Lockstep {
    pub(super) fn new(settings: &Settings, topic: Topic) -> Self {
        let mut reference = reference_side::Side::with_settings(settings);
        let mut submission = submission_side::Side::with_settings(settings);

        let others = (2..=settings.size).map(|port| Claim {
            id: name_at(port),
            state: Liveness::Alive,
            incarnation: 0,
            port: Some(port),
            metadata: Some(BTreeMap::new()),
        });
        let claims: Vec<Claim> = others.collect();
        let mut seeds = Vec::new();
        let start = if claims.is_empty() {
            seeds.extend(SEEDS);
            Input::Bootstrap(seeds.clone())
        } else {
            Input::Sync { from: 2, claims }
        };
        reference.handle(&start);
        submission.handle(&start);

        Self {
            topic,
            state: reference.snapshot(),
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
            has_reached_topic: false,
        }
    }

    pub(super) fn run(&mut self, calls: &[Call]) -> Result<(), End> {
        for call in calls {
            self.call(call)?;
        }
        if self.topic == Topic::News {
            self.flush_news()?;
        }
        Ok(())
    }

    pub(super) fn transcript(&self) -> Transcript<'_> {
        Transcript {
            settings: &self.past.settings,
            events: &self.events,
        }
    }

    /// The port at which a member starts. The last two ports belong to members that m1 does not
    /// know at first.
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
            } => self.hear(*from, claims, *in_a_list)?,
            Call::Ticks(count) => self.ticks(*count)?,
            Call::Silent(member) => self.silence(*member)?,
            Call::Answer(number, answer) => {
                if let Some(target) = self.silent_member(*number) {
                    self.answer(target, *answer)?;
                }
            }
            Call::Timer(choice) => {
                if let Some(name) = self.choose_timer(*choice) {
                    self.fire_timer(name)?;
                }
            }
            Call::Help {
                asker,
                target,
                seq,
                is_answered,
            } => self.request_help(*asker, *target, *seq, *is_answered)?,
            Call::Helped { request, by_target } => self.answer_request(*request, *by_target)?,
            Call::Ping { from, has_moved } => {
                let port = self.current_port(*from) + if *has_moved { MOVE_OFFSET } else { 0 };
                let from = name_at(port);
                // This gives 0 at first, and then numbers near `u64::MAX`.
                let seq = (self.past.ticks as u64).wrapping_neg();
                self.step(&Input::Ping { port, from, seq })?;
            }
            Call::SyncRequest(from) => {
                let port = self.current_port(*from);
                let from = name_at(port);
                self.step(&Input::SyncRequest { port, from })?;
            }
            // A member's own metadata and its departure belong to one criterion.
            Call::Metadata(..) | Call::Leave if self.topic != Topic::Leaving => {}
            // What these calls do after `leave` is not graded.
            Call::Metadata(..) | Call::Bootstrap | Call::Leave if self.past.has_left => {}
            Call::Metadata(key, value) => {
                self.step(&Input::Metadata((*key).to_owned(), (*value).to_owned()))?;
            }
            Call::Bootstrap => {
                self.past.seeds = SEEDS.to_vec();
                self.step(&Input::Bootstrap(SEEDS.to_vec()))?;
            }
            Call::Leave => {
                self.step(&Input::Leave)?;
                self.past.has_left = true;
            }
        }
        Ok(())
    }

    /// Delivers the first of the `rumours` about each member.
    fn hear(&mut self, sender: u16, rumours: &[Rumour], in_a_list: bool) -> Result<(), End> {
        let mut by_member = BTreeMap::new();
        for rumour in rumours {
            let claim = self.claim(rumour, in_a_list);
            by_member.entry(claim.id.clone()).or_insert(claim);
        }

        let from = self.current_port(sender);
        let claims = by_member.into_values().collect();
        let input = if in_a_list {
            Input::Sync { from, claims }
        } else {
            Input::Gossip { from, claims }
        };
        self.step(&input)?;
        Ok(())
    }

    /// Picks a pending timer. The criteria about probes prefer the timers of probes.
    fn choose_timer(&self, choice: usize) -> Option<String> {
        let is_probe_timer = |name: &&String| name.contains("_timeout_");
        let mut timers: Vec<&String> = self.timers.iter().collect();
        if matches!(self.topic, Topic::Probes | Topic::IndirectProbes)
            && timers.iter().any(is_probe_timer)
        {
            timers.retain(is_probe_timer);
        }
        let index = choice.checked_rem(timers.len())?;
        Some(timers[index].clone())
    }

    /// Delivers a `PingReq`, and then the target's `Ack` if `is_answered` is set.
    fn request_help(
        &mut self,
        asker: u16,
        target: u16,
        seq: u64,
        is_answered: bool,
    ) -> Result<(), End> {
        // Half of the requests are about a member that m1 is probing itself.
        let target = match self.silent_member(target) {
            Some(silent) if seq.is_multiple_of(2) => silent,
            _ => name_at(self.port(target)),
        };
        let port = self.current_port(asker);
        let from = name_at(port);
        if from == target || !self.state.is_live(&target) {
            return Ok(());
        }

        self.requests.push(Request {
            port,
            target: target.clone(),
            tick: self.past.ticks,
            is_answered: false,
        });
        self.step(&Input::PingReq {
            port,
            from,
            seq,
            target,
        })?;
        if is_answered {
            self.answer_request(0, true)?;
        }
        Ok(())
    }

    /// Turns a rumour, which is relative to m1's list, into a concrete claim.
    fn claim(&self, rumour: &Rumour, in_a_list: bool) -> Claim {
        let port = rumour.about.map_or(1, |member| self.port(member));
        let id = name_at(port);
        let known = self.state.get(&id);
        let incarnation = known.map_or(NEWCOMER_INCARNATION, |member| member.incarnation);
        let port = known.and_then(|member| member.port).unwrap_or(port);
        let metadata = known.and_then(|member| member.metadata.clone());
        let metadata = metadata.unwrap_or_default();

        Claim {
            state: match rumour.state {
                // Whether a member that has left accepts an `Alive` about itself is unspecified.
                Liveness::Alive if id == "m1" && self.past.has_left => Liveness::Suspect,
                state => state,
            },
            incarnation: match rumour.age {
                Age::Older => incarnation.saturating_sub(1),
                Age::Same => incarnation,
                Age::Next => incarnation + 1,
                Age::MuchLater => incarnation + INCARNATION_JUMP,
            },
            port: match rumour.port {
                Port::NotStated if !in_a_list => None,
                Port::NotStated | Port::Recorded => Some(port),
                Port::Moved => Some((port + MOVE_OFFSET) % (PORTS_PER_MEMBER * MOVE_OFFSET)),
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
        for _ in 0..count {
            self.tick()?;
        }
        // Ticks change no record, so it is enough to compare the lists after the last one.
        self.check_records(&Input::Tick, &self.snapshots(), &Both::default())
    }

    fn tick(&mut self) -> Result<(), End> {
        self.past.ticks += 1;
        let input = Input::Tick;
        let outputs = self.handle(&input);
        let step = self.view(&input, &outputs);
        self.has_reached_topic |= step.check_outputs().map_err(End::BrokenRule)?;
        self.past
            .note_messages(&input, &self.state, &outputs.submission);

        let silent = &self.past.silent;
        let pinged = outputs.submission.pinged().map(name_at);
        self.past
            .unanswered
            .extend(pinged.filter(|target| silent.contains_key(target)));
        answer_pings(&mut self.reference, &outputs.reference, silent);
        answer_pings(&mut self.submission, &outputs.submission, silent);
        Ok(())
    }

    /// Makes a member silent, and ticks until both implementations must have pinged it.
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
                "m1 has not pinged {target} in the last {} ticks. With {others} other live \
                 members, it must ping each of them at least that often. (1.4)",
                2 * others
            )))
        } else {
            Err(End::OtherTopic)
        }
    }

    /// Picks one of the silent members, if there are any.
    fn silent_member(&self, number: u16) -> Option<String> {
        let count = self.past.silent.len().max(1);
        self.past
            .silent
            .keys()
            .nth(usize::from(number) % count)
            .cloned()
    }

    /// Delivers an `Ack` of this kind while the probe of `target` is open.
    fn answer(&mut self, target: String, answer: Answer) -> Result<(), End> {
        let record = self.state.get(&target);
        let port = record.and_then(|member| member.port).unwrap_or_default();
        let Some(probe) = self.past.silent.get_mut(&target) else {
            return Ok(());
        };
        let is_right = matches!(answer, Answer::Itself | Answer::ThroughHelper);
        probe.has_wrong_answer |= !is_right;

        // The helper or impostor is any member other than the target.
        let other_port = if port % MOVE_OFFSET == 2 { 3 } else { 2 };
        self.step(&Input::Ack {
            port: match answer {
                Answer::Itself | Answer::Late => port,
                Answer::ThroughHelper | Answer::Other => other_port,
            },
            from: match answer {
                Answer::Other => name_at(other_port),
                _ => target.clone(),
            },
            to: PingRef::Probe {
                target: target.clone(),
                back: usize::from(matches!(answer, Answer::Late)),
            },
        })?;
        if is_right {
            self.end_probe(&target);
        }
        Ok(())
    }

    /// The probe of a member is over: from now on it answers.
    fn end_probe(&mut self, target: &str) {
        self.past.silent.remove(target);
        self.past.unanswered.remove(target);
    }

    fn fire_timer(&mut self, name: String) -> Result<(), End> {
        self.timers.remove(&name);
        let expected = self.step(&Input::Timer(name.clone()))?.reference;

        // The reference's actions show whether the probe has ended or goes on through helpers.
        if let Some(target) = name.strip_prefix("probe_timeout_") {
            let asks = |message: &Message| matches!(message, Message::PingReq { .. });
            if expected.sent.iter().any(|(_, message)| asks(message)) {
                if let Some(probe) = self.past.silent.get_mut(target) {
                    probe.is_indirect = true;
                }
            } else {
                self.end_probe(target);
            }
        } else if let Some(target) = name.strip_prefix("indirect_timeout_")
            && let Some(probe) = self.past.silent.get(target)
            && probe.is_indirect
        {
            self.end_probe(target);
        }
        Ok(())
    }

    /// Delivers an `Ack` for a `PingReq`, counted back from the latest one.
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
        // A wrong answer comes from the requester, which is never the target.
        let port = if by_target { port } else { request.port };
        if let Some(probe) = self.past.silent.get_mut(&target) {
            probe.has_wrong_answer = true;
        }
        self.step(&Input::Ack {
            port,
            from: name_at(port),
            to: PingRef::Relayed(number),
        })?;
        Ok(())
    }

    fn handle(&mut self, input: &Input) -> Both<Outputs> {
        self.events.push(Event::Input(input.clone()));
        Both {
            reference: self.reference.handle(input),
            submission: self.submission.handle(input),
        }
    }

    fn snapshots(&self) -> Both<Snapshot> {
        let reference = self.reference.snapshot();
        // Only one criterion calls the submission's `alive_members` and `cluster_size`.
        let submission = match self.topic {
            Topic::Joining => self.submission.snapshot(),
            _ => Snapshot {
                members: self.submission.members(),
                ..reference.clone()
            },
        };
        Both {
            reference,
            submission,
        }
    }

    /// Gives the input to both implementations, and checks the submission.
    fn step(&mut self, input: &Input) -> Result<Both<Outputs>, End> {
        let outputs = self.handle(input);
        let states = self.snapshots();
        self.check_records(input, &states, &outputs)?;
        let step = Step {
            state: &states.submission,
            reference_state: &states.reference,
            ..self.view(input, &outputs)
        };
        self.has_reached_topic |= step.check_outputs().map_err(End::BrokenRule)?;

        self.past
            .note_changes(input, &self.state, &states.reference);
        self.state = states.reference;
        self.past
            .note_messages(input, &self.state, &outputs.submission);

        // Each implementation pings in its own order, so `silence` adds the timers of probes.
        let is_common = |name: &&String| {
            !name.starts_with("probe_timeout_") && outputs.submission.timers.contains_key(*name)
        };
        self.timers
            .extend(outputs.reference.timers.keys().filter(is_common).cloned());
        self.end_probes_of_the_departed()?;
        Ok(outputs)
    }

    /// A `Dead` ends a probe. Whether a `Left` does is unspecified, so that member answers.
    fn end_probes_of_the_departed(&mut self) -> Result<(), End> {
        let silent = self.past.silent.keys();
        let gone: Vec<String> = silent
            .filter(|id| !self.state.is_live(id))
            .cloned()
            .collect();

        // All probes end first, because each `step` below calls this function again.
        for id in &gone {
            self.end_probe(id);
        }
        for target in gone {
            let left = self
                .state
                .get(&target)
                .filter(|it| it.state == Liveness::Left);
            if let Some(port) = left.and_then(|member| member.port) {
                self.step(&direct_ack(port, target))?;
            }
        }
        Ok(())
    }

    /// Describes a step that has left the member list unchanged.
    fn view<'a>(&'a self, input: &'a Input, outputs: &'a Both<Outputs>) -> Step<'a> {
        Step {
            topic: self.topic,
            input,
            before: &self.state,
            state: &self.state,
            outputs: &outputs.submission,
            reference_state: &self.state,
            reference_outputs: &outputs.reference,
            past: &self.past,
        }
    }

    fn check_records(
        &mut self,
        input: &Input,
        states: &Both<Snapshot>,
        outputs: &Both<Outputs>,
    ) -> Result<(), End> {
        let step = Step {
            state: &states.submission,
            reference_state: &states.reference,
            ..self.view(input, outputs)
        };
        self.has_reached_topic |= step.check_records().map_err(End::BrokenRule)?;

        let has_left = self.past.has_left || matches!(input, Input::Leave);
        if !has_left && states.reference.members != states.submission.members {
            return Err(End::OtherTopic);
        }
        if self.topic == Topic::Joining && states.reference != self.state {
            for id in (1..=self.past.settings.size + 2).map(name_at) {
                self.check_lookup(&id, states.reference.get(&id))?;
            }
        }
        Ok(())
    }

    /// `is_alive` of a suspect is unspecified, and so is `get_metadata` of a member that is not
    /// live.
    fn check_lookup(&self, id: &str, record: Option<&Claim>) -> Result<(), End> {
        let is_alive = self.submission.is_alive(id);
        let metadata = self.submission.metadata(id);
        let state = record.map(|member| member.state);
        let mismatch = |call: &str, result: String| {
            let listed = record.map_or("not in the list".to_owned(), |it| format!("`{it:?}`"));
            End::BrokenRule(format!(
                "{call}({id}) is {result}, although {id} is {listed}. The result must agree with \
                 the member list. (1.2)"
            ))
        };

        if state != Some(Liveness::Suspect) && is_alive != (state == Some(Liveness::Alive)) {
            return Err(mismatch("is_alive", is_alive.to_string()));
        }
        let expected = record.and_then(|it| it.metadata.clone());
        if state.is_none_or(Liveness::is_live) && metadata != expected {
            return Err(mismatch("get_metadata", format!("{metadata:?}")));
        }
        Ok(())
    }

    /// Finds news that m1 has not sent, although it could tell a member other than its subject.
    fn unsent_news(&self) -> Option<&Claim> {
        let has_listener = |id: &&String| {
            self.state
                .live_others()
                .any(|it| it.id != **id && !self.past.silent.contains_key(&it.id))
        };
        self.state.get(self.past.unsent.iter().find(has_listener)?)
    }

    /// Ticks until m1 has sent all its news.
    fn flush_news(&mut self) -> Result<(), End> {
        let mut ticks = 0;
        while let Some(news) = self.unsent_news() {
            if ticks == NEWS_TICKS {
                return Err(End::BrokenRule(format!(
                    "m1 has never sent `{news:?}`. m1 must pass on every change to its member \
                     list, except an Alive that came in a Sync. (1.9, 1.11)"
                )));
            }
            self.tick()?;
            ticks += 1;
        }
        Ok(())
    }
}

/// Answers each `Ping` in `outputs`, unless its target is `silent`.
fn answer_pings(
    node: &mut impl Implementation,
    outputs: &Outputs,
    silent: &BTreeMap<String, Probe>,
) {
    for port in outputs.pinged() {
        let target = name_at(port);
        if !silent.contains_key(&target) {
            node.handle(&direct_ack(port, target));
        }
    }
}

/// The answer of `target` to m1's latest probe.
fn direct_ack(port: u16, target: String) -> Input {
    Input::Ack {
        port,
        from: target.clone(),
        to: PingRef::Probe { target, back: 0 },
    }
}
