//! The rules for one step of m1, by the criterion that they belong to. Records and timers must be those of the
//! reference. Messages must only meet the conditions of the handout: their number and receivers are mostly open.

use std::collections::BTreeSet;

use super::calls::Topic;
use super::observed::{Claim, Input, Message, Outputs, State, Word, name_at};
use super::past::{Past, SYNC_TICKS};

/// Whether m1 did something that the topic is about, or the message for a broken rule.
pub(super) type Outcome = Result<bool, String>;

/// Returns the message unless the condition holds.
macro_rules! ensure {
    ($condition:expr, $($message:tt)+) => {
        let holds: bool = $condition;
        if !holds {
            return Err(format!($($message)+));
        }
    };
}

/// What the submission did with an input.
pub(super) struct Step<'a> {
    pub(super) topic: Topic,
    pub(super) input: &'a Input,
    /// What m1 showed before, and what it shows now.
    pub(super) before: &'a State,
    pub(super) state: &'a State,
    pub(super) outputs: &'a Outputs,
    /// The same of the reference.
    pub(super) reference_state: &'a State,
    pub(super) reference_outputs: &'a Outputs,
    pub(super) past: &'a Past,
}

impl Step<'_> {
    /// The records and the changes that the topic is about.
    pub(super) fn check_records(&self) -> Outcome {
        if self.past.has_left {
            let own = self.state.get("m1").map(|member| member.state);
            ensure!(
                self.topic != Topic::Leaving || own != Some(Word::Alive),
                "m1 is Alive again in its own list, but a member that has left must not refute anything (1.10)"
            );
            return Ok(false);
        }
        let states = [self.before, self.state, self.reference_state];
        let members = states.into_iter().flat_map(|state| &state.members);
        let ids: BTreeSet<&String> = members.map(|member| &member.id).collect();
        let mut is_changed = false;
        for id in ids {
            let is_same = states
                .iter()
                .all(|state| state.get(id) == self.before.get(id));
            if is_same || self.topic_of(id) != self.topic {
                continue;
            }
            let found = self.record(id, self.state, self.outputs);
            let expected = self.record(id, self.reference_state, self.reference_outputs);
            let rule = self.rule_of_records();
            ensure!(
                found == expected,
                "m1's record of {id} is `{found}`, expected `{expected}`. {rule}"
            );
            is_changed = true;
        }
        if self.topic == Topic::Joining {
            let live = self
                .state
                .members
                .iter()
                .filter(|member| member.state.is_live());
            let live: Vec<String> = live.map(|member| member.id.clone()).collect();
            let (alive, size) = (&self.state.alive, self.state.size);
            ensure!(
                *alive == live && size == live.len(),
                "alive_members() is {alive:?} and cluster_size() is {size}, expected {live:?} and {}. Both must \
                 cover all members that are Alive or Suspect, including m1. (1.2)",
                live.len()
            );
        }
        Ok(is_changed)
    }

    /// A record, with what the application is told.
    fn record(&self, id: &str, state: &State, outputs: &Outputs) -> String {
        let Some(record) = state.get(id) else {
            return "not in the list".to_owned();
        };
        // It is open whether a change to the same state is reported, and whether `leave` raises the incarnation.
        let changes = outputs.changes.iter();
        let changes = changes.filter(|(of, old, new)| of == id && old != new);
        let changes = changes.map(|(_, old, new)| format!(", reported as {old:?} -> {new:?}"));
        let changes: String = changes.collect();
        match self.input {
            Input::Leave => format!("{:?}{changes}", record.state),
            _ => format!("{record:?}{changes}"),
        }
    }

    /// The criterion that a change of this member's record belongs to.
    fn topic_of(&self, id: &str) -> Topic {
        match self.input {
            Input::Gossip { claims, .. } | Input::Sync { claims, .. } => {
                let said = claims.iter().find(|claim| claim.id == id);
                let in_a_list = matches!(self.input, Input::Sync { .. });
                if id == "m1" {
                    Topic::Refutation
                } else if self.before.get(id).is_none() {
                    Topic::Joining
                } else if in_a_list && said.is_some_and(|claim| claim.state == Word::Dead) {
                    Topic::AntiEntropy
                } else {
                    Topic::Precedence
                }
            }
            Input::Timer(name) if name.contains("_timeout_") => {
                let probe = self.past.silent.get(id);
                let incarnation = self.before.get(id).map(|member| member.incarnation);
                match probe {
                    Some(probe) if probe.has_wrong_answer => Topic::Probes,
                    Some(probe) if Some(probe.incarnation) != incarnation => Topic::Suspicion,
                    _ => Topic::IndirectProbes,
                }
            }
            Input::Metadata(..) | Input::Leave => Topic::Leaving,
            _ => Topic::Suspicion,
        }
    }

    fn rule_of_records(&self) -> &'static str {
        match (self.topic, self.input) {
            (Topic::Joining, _) => {
                "Only an Alive claim with an address adds a new member, and the change is reported as Left -> Alive. (1.3)"
            }
            (Topic::Probes, _) => {
                "An Ack ends a probe only if it has the seq of the Ping and is from the member that was pinged. (1.4)"
            }
            (Topic::IndirectProbes, Input::Timer(name)) if name.starts_with("probe_timeout_") => {
                "When probe_timeout_<id> fires, a member that has not answered becomes Suspect at once if, and \
                 only if, m1 has no other Alive member to ask for help. (1.5)"
            }
            (Topic::IndirectProbes, _) => {
                "When indirect_timeout_<id> fires, the pinged member becomes Suspect if, and only if, m1 has \
                 asked helpers about it and no Ack has arrived. (1.5)"
            }
            (Topic::Suspicion, Input::Timer(name)) if name.starts_with("reap_") => {
                "When reap_<id> fires, the member is removed if, and only if, it is still Dead or Left. (1.6)"
            }
            (Topic::Suspicion, Input::Timer(name)) if name.starts_with("suspicion_") => {
                "When suspicion_<id> fires, the member becomes Dead if, and only if, it is still Suspect. (1.6)"
            }
            (Topic::Suspicion, Input::Timer(_)) => {
                "A failed probe makes its target Suspect, at the incarnation that was pinged. If the target has \
                 announced a newer incarnation since the Ping, nothing happens. (1.6)"
            }
            (Topic::Suspicion | Topic::News, _) => {
                "Only claims and timers change a record. An Ack ends a probe, but never a suspicion. (1.6)"
            }
            (Topic::Precedence, _) => {
                "The claim with the greater incarnation wins, and Alive < Suspect < Dead < Left breaks a tie. \
                 Any address or metadata in the winning claim replaces the old value. (1.7)"
            }
            (Topic::Refutation, _) => {
                "When m1 hears a claim about itself that it did not make, m1 must set its incarnation to the \
                 claim's incarnation + 1. A claim with a smaller incarnation than m1's changes nothing. (1.8)"
            }
            (Topic::Leaving, Input::Leave) => {
                "`leave` must make m1 Left in its own list, and report that change. (1.10)"
            }
            (Topic::Leaving, _) => {
                "`update_metadata` must store the entry and raise m1's own incarnation by one. (1.10)"
            }
            (Topic::AntiEntropy, _) => {
                "A Dead in a received member list counts only as Suspect. (1.11)"
            }
        }
    }

    /// What m1 returned.
    pub(super) fn check_outputs(&self) -> Outcome {
        let has_left = self.past.has_left || matches!(self.input, Input::Leave);
        match self.topic {
            Topic::Leaving if has_left => self.leaving(),
            Topic::Joining => self.joining(),
            Topic::Probes => self.probes(),
            Topic::IndirectProbes => self.indirect_probes(),
            Topic::Suspicion => self.timers(),
            Topic::Precedence => Ok(false),
            Topic::Refutation => self.refutation(),
            Topic::News => self.news(),
            Topic::Leaving if matches!(self.input, Input::Metadata(..)) => self.announcement(),
            Topic::Leaving => Ok(false),
            Topic::AntiEntropy => self.anti_entropy(),
        }
    }

    fn joining(&self) -> Outcome {
        let (asked, seeds) = (self.outputs.asked_for_list(), &self.past.seeds);
        let is_asked = |port: &u16| asked.contains(port);
        let (holds, expected) = match self.input {
            Input::Bootstrap(_) => (
                seeds.iter().all(is_asked),
                "one to each seed, because bootstrap must ask all of them",
            ),
            Input::Ping { from, port, .. } if self.before.get(from).is_none() => (
                is_asked(port),
                "one to the sender of the Ping, because an unknown member that sends a Ping must be asked for its list",
            ),
            Input::Ping { from, port, .. }
                if self
                    .before
                    .get(from)
                    .is_some_and(|it| it.state == Word::Alive && it.port == Some(*port)) =>
            {
                ensure!(
                    !is_asked(port),
                    "m1 answers a Ping from {from} with a SyncRequest, although it knows {from}. Only an unknown \
                     member is asked for its list. (1.3, 1.13)"
                );
                return Ok(false);
            }
            Input::Tick if self.before.live_others().count() == 0 && !seeds.is_empty() => (
                seeds.iter().any(is_asked),
                "one to a seed, because a member that knows no other live member must ask a seed on every tick",
            ),
            _ => return Ok(false),
        };
        ensure!(
            holds,
            "m1 sends a SyncRequest to the ports {asked:?}, expected {expected} (1.3)"
        );
        Ok(true)
    }

    fn probes(&self) -> Outcome {
        match self.input {
            Input::Tick => self.ping_of_tick(),
            Input::Ping { .. } => {
                self.acks("A Ping must be answered with an Ack that has the same seq, sent to the address that the \
                     Ping came from. (1.4)")
            }
            _ => Ok(false),
        }
    }

    fn ping_of_tick(&self) -> Outcome {
        let open = &self.past.unanswered;
        let due = self
            .before
            .live_others()
            .filter(|member| !open.contains(&member.id));
        let due: Vec<u16> = due.filter_map(|member| member.port).collect();
        let pinged: Vec<u16> = self.outputs.pinged().collect();
        ensure!(
            pinged.len() == due.len().min(1) && pinged.iter().all(|to| due.contains(to)),
            "m1 pings the ports {pinged:?}, expected {}. The probes of {open:?} are still open. Each tick must \
             ping one live member that has no open probe. (1.4)",
            match due.is_empty() {
                true => "none".to_owned(),
                false => format!("one of {due:?}"),
            }
        );
        let Some(&to) = pinged.first() else {
            return Ok(false);
        };
        let (timer, timers) = (
            format!("probe_timeout_{}", name_at(to)),
            &self.outputs.timers,
        );
        let delay = self.past.settings.probe_timeout;
        ensure!(
            timers.get(&timer) == Some(&delay.into()),
            "m1 sets the timers {timers:?} (in ms), expected {timer} after {delay} ms. A tick that pings a \
             member must set this timer to probe_timeout. (1.4, 1.13)"
        );
        self.fields_of_pings()
    }

    fn fields_of_pings(&self) -> Outcome {
        for (_, message) in &self.outputs.sent {
            if let Message::Ping { from, has_new_seq } = message {
                ensure!(
                    from == "m1",
                    "m1's Ping has {from} as `from`, expected m1. The `from` of a Ping is its sender. (1.2)"
                );
                ensure!(
                    *has_new_seq,
                    "m1's Ping has the same seq as an earlier Ping, but every Ping must have a new seq (1.4, 1.5)"
                );
            }
        }
        Ok(true)
    }

    fn acks(&self, rule: &str) -> Outcome {
        let [found, expected] = [self.outputs, self.reference_outputs].map(|outputs| {
            let acks = outputs
                .sent
                .iter()
                .filter_map(|(to, message)| match message {
                    Message::Ack { seq, from } => {
                        Some(format!("Ack {{ seq: {seq}, from: {from} }} to port {to}"))
                    }
                    _ => None,
                });
            listed(acks, "no Ack")
        });
        ensure!(
            found == expected,
            "m1 sends {found}, expected {expected}. {rule}"
        );
        let mut sent = self.outputs.sent.iter();
        Ok(sent.any(|(_, message)| matches!(message, Message::Ack { .. })))
    }

    fn indirect_probes(&self) -> Outcome {
        match self.input {
            Input::Timer(name) => match name.strip_prefix("probe_timeout_") {
                Some(target) => self.requests_to_helpers(target),
                None => Ok(false),
            },
            Input::PingReq { target, .. } => {
                let pinged: Vec<u16> = self.outputs.pinged().collect();
                let expected: Vec<u16> = self.reference_outputs.pinged().collect();
                ensure!(
                    pinged == expected,
                    "m1 pings the ports {pinged:?}, expected {expected:?}. A helper must ping the target of the \
                     PingReq, which is {target}. (1.5)"
                );
                self.acks("A helper must not send an Ack before the target has answered its Ping. (1.5)")?;
                self.fields_of_pings()
            }
            Input::Ack { .. } => self.acks(
                "When the target of a PingReq answers, and only then, the helper must send the requester an Ack. \
                 That Ack has the PingReq's seq, and the target as `from`. (1.5)",
            ),
            _ => Ok(false),
        }
    }

    fn requests_to_helpers(&self, about: &str) -> Outcome {
        let mut asked = BTreeSet::new();
        for (to, message) in &self.outputs.sent {
            if let Message::PingReq {
                from,
                target,
                has_seq_of_ping,
            } = message
            {
                ensure!(
                    from == "m1" && target == about,
                    "m1's PingReq is from {from} about {target}, expected from m1 about {about} (1.5)"
                );
                ensure!(
                    *has_seq_of_ping,
                    "m1's PingReq must have the same seq as its Ping to {about}, but it has a different one (1.5)"
                );
                asked.insert(*to);
            }
        }
        if !self.past.silent.contains_key(about) {
            ensure!(
                asked.is_empty(),
                "m1 sends a PingReq to the ports {asked:?}, expected none, because the probe of {about} is already over (1.4)"
            );
            return Ok(false);
        }
        let others = self.before.live_others();
        let helpers = others.filter(|member| member.state == Word::Alive && member.id != about);
        let helpers: BTreeSet<u16> = helpers.filter_map(|member| member.port).collect();
        let (least, most) = (helpers.len().min(1), self.past.settings.indirect_probes);
        ensure!(
            asked.is_subset(&helpers) && (least..=most).contains(&asked.len()),
            "m1 sends a PingReq to the ports {asked:?}, expected {least} to {most} of {helpers:?}. It must ask \
             up to indirect_probes other members that are Alive. (1.5)"
        );
        let (timer, timers) = (format!("indirect_timeout_{about}"), &self.outputs.timers);
        let settings = &self.past.settings;
        let delay = (settings.probe_interval - settings.probe_timeout).max(settings.probe_timeout);
        ensure!(
            asked.is_empty() || timers.get(&timer) == Some(&delay.into()),
            "m1 sets the timers {timers:?} (in ms), expected {timer} after {delay} ms (1.13)"
        );
        Ok(!asked.is_empty())
    }

    /// The timers of suspects, and of dead members.
    fn timers(&self) -> Outcome {
        // While the number of digits may change within the step, it is open which size counts.
        let gone =
            |from: &State, to: &State| from.live_others().filter(|it| !to.is_live(&it.id)).count();
        let size = self.before.size;
        let (least, most) = (
            size - gone(self.before, self.state),
            size + gone(self.state, self.before),
        );
        let is_clear = least.max(1).ilog10() == most.max(1).ilog10();
        let [found, expected] = [self.outputs, self.reference_outputs].map(|outputs| {
            let timers = outputs.timers.iter().filter_map(|(name, delay)| {
                let is_suspicion = name.starts_with("suspicion_");
                match is_suspicion && !is_clear {
                    true => Some(name.clone()),
                    false => (is_suspicion || name.starts_with("reap_"))
                        .then(|| format!("{name} after {delay} ms")),
                }
            });
            listed(timers, "no timer")
        });
        let names = |outputs: &Outputs| {
            let names = outputs.timers.keys();
            Vec::from_iter(names.filter(|name| !name.contains("_timeout_")).cloned())
        };
        ensure!(
            found == expected,
            "for suspicions and removals, m1 sets {found}, expected {expected}. {}",
            if names(self.outputs) == names(self.reference_outputs) {
                "A suspicion lasts suspicion_multiplier probe intervals for each digit of cluster_size(). A Dead \
                 or Left member is kept for dead_retention. (1.6)"
            } else {
                "Each change of state or incarnation sets the timer for the new state, but a repeated claim \
                 does not. (1.6)"
            }
        );
        let mut set = self.outputs.timers.keys();
        Ok(set.any(|name| name.starts_with("suspicion_") || name.starts_with("reap_")))
    }

    fn refutation(&self) -> Outcome {
        let (Input::Gossip { from, claims } | Input::Sync { from, claims }) = self.input else {
            return Ok(false);
        };
        let told = self.outputs.told(*from).filter(|claim| claim.id == "m1");
        let told: Vec<&Claim> = told.collect();
        if let Some(own) = self
            .state
            .get("m1")
            .filter(|own| self.before.get("m1") != Some(own))
        {
            ensure!(
                told.contains(&own),
                "m1 sends {told:?} about itself to port {from}, expected [{own:?}]. A member that refutes a \
                 claim must send its new Alive to the sender of the claim at once. (1.8)"
            );
            return Ok(true);
        }
        // The answer to a list has what the list lacks, and other news may go with any change.
        let is_settled = matches!(self.input, Input::Gossip { .. }) && self.before == self.state;
        let Some(claim) = claims.iter().find(|claim| claim.id == "m1") else {
            return Ok(false);
        };
        let tells_only_sender = self.outputs.gossips().all(|(to, _)| to == *from);
        ensure!(
            !is_settled || told.is_empty() || claim.state != Word::Alive && tells_only_sender,
            "m1 spreads {told:?} again, although the claim that it received is its own or is already refuted. m1 \
             may answer an outdated accusation, but only to the member that sent it. (1.8)"
        );
        Ok(false)
    }

    fn news(&self) -> Outcome {
        let most = self.past.settings.max_piggyback;
        for (to, claims) in self.outputs.gossips() {
            ensure!(
                (1..=most).contains(&claims.len()),
                "m1's Gossip to port {to} has {} updates, but it must have between 1 and max_piggyback, which is {most} (1.9)",
                claims.len()
            );
        }
        self.updates_are_current()?;
        let receiver = match self.input {
            Input::Tick => {
                let contacts: BTreeSet<u16> = self.outputs.sent.iter().map(|(to, _)| *to).collect();
                let fanout = self.past.settings.fanout;
                ensure!(
                    contacts.len() <= fanout,
                    "the tick sends to the ports {contacts:?}, but it may contact at most fanout ({fanout}) \
                     members, including the one that it pings (1.9)"
                );
                self.outputs.pinged().next().map(|to| (to, "Ping"))
            }
            Input::Ping { port, .. } => Some((*port, "Ack")),
            _ => None,
        };
        let Some((to, message)) = receiver else {
            return Ok(false);
        };
        self.least_sent_go_first()?;
        let id = name_at(to);
        let told: Vec<&Claim> = self.outputs.told(to).collect();
        if let Some(record) = self.state.get(&id).filter(|it| it.state != Word::Alive) {
            ensure!(
                told.iter().any(|claim| claim.id == id),
                "along with its {message} to {id}, m1 sends {told:?}, expected `{record:?}` too. A member that \
                 m1 does not list as Alive must get that claim with every {message}, so that it can refute the \
                 claim. (1.9)"
            );
        }
        // A member that is alone may keep its news.
        let is_alone = self.state.live_others().count() == 0;
        let unsent = self.unsent().find(|news| news.id != id && !is_alone);
        if let Some(news) = unsent {
            ensure!(
                !told.is_empty(),
                "m1 sends no Gossip along with its {message} to {id}, although it has never sent `{news:?}`. \
                 News must be sent with the Ping of each tick and with each Ack. (1.9)"
            );
        }
        Ok(unsent.is_some())
    }

    fn unsent(&self) -> impl Iterator<Item = &Claim> {
        self.past.unsent.iter().filter_map(|id| self.state.get(id))
    }

    fn updates_are_current(&self) -> Outcome {
        // Updates may leave between two claims of one message.
        let is_one_change = match self.input {
            Input::Gossip { claims, .. } => claims.len() == 1,
            Input::Sync { .. } => false,
            _ => true,
        };
        let claims = self.outputs.gossips().flat_map(|(_, claims)| claims);
        for claim in claims.filter(|claim| is_one_change && !self.past.is_unclear(&claim.id)) {
            let Some(record) = self.state.get(&claim.id) else {
                return Err(format!(
                    "m1 sends `{claim:?}` about a member that is not in its list. A member must pass on only \
                     claims that have changed its list. (1.9)"
                ));
            };
            ensure!(
                claim.passes_on(record),
                "m1 sends `{claim:?}`, expected `{record:?}`. A newer update about a member must replace the older one. (1.9)"
            );
            ensure!(
                claim.state != Word::Alive || claim == record,
                "m1 sends `{claim:?}`, expected `{record:?}`. An Alive update must carry the member's address \
                 and metadata. (1.9)"
            );
        }
        Ok(false)
    }

    fn least_sent_go_first(&self) -> Outcome {
        let claims = || self.outputs.gossips().flat_map(|(_, claims)| claims);
        for (to, updates) in self.outputs.gossips() {
            let receiver = name_at(to);
            let is_repeated = |it: &&Claim| it.id != receiver && self.past.spread.contains(&it.id);
            let is_left_out =
                |it: &&Claim| it.id != receiver && claims().all(|claim| claim.id != it.id);
            if let (Some(old), Some(new)) = (
                updates.iter().find(is_repeated),
                self.unsent().find(is_left_out),
            ) {
                return Err(format!(
                    "m1 sends `{old:?}` again, and leaves out `{new:?}`, which it has never sent. The updates \
                     that have been sent least often must go first. (1.9)"
                ));
            }
        }
        Ok(false)
    }

    /// After `update_metadata` and `leave`.
    fn announcement(&self) -> Outcome {
        let has_listener = self
            .state
            .live_others()
            .any(|member| member.state == Word::Alive);
        let Some(own) = self.state.get("m1").filter(|_| has_listener) else {
            return Ok(false);
        };
        let claims = self.outputs.gossips().flat_map(|(_, claims)| claims);
        let told: Vec<&Claim> = claims.filter(|claim| claim.id == "m1").collect();
        ensure!(
            told.iter()
                .any(|claim| *claim == own || own.state == Word::Left && claim.has_rank_of(own)),
            "m1 sends {told:?} about itself, expected [{own:?}]. update_metadata and leave must tell some other \
             members at once. (1.10)"
        );
        Ok(true)
    }

    /// `leave`, and all that comes after it.
    fn leaving(&self) -> Outcome {
        let pinged: Vec<u16> = self.outputs.pinged().collect();
        ensure!(
            pinged.is_empty(),
            "m1 pings the ports {pinged:?}, but a member that has left must not send a Ping, even as a helper (1.10)"
        );
        for claim in self.outputs.gossips().flat_map(|(_, claims)| claims) {
            ensure!(
                claim.id != "m1" || claim.state != Word::Alive,
                "m1 sends `{claim:?}` after it has left. After `leave`, m1 must never send an Alive about \
                 itself, neither as older news nor to refute a claim. (1.9, 1.10)"
            );
        }
        match self.input {
            Input::Leave => self.announcement(),
            _ => Ok(false),
        }
    }

    fn anti_entropy(&self) -> Outcome {
        match self.input {
            Input::SyncRequest { port, .. } => {
                let mut lists =
                    self.outputs
                        .sent
                        .iter()
                        .filter_map(|(to, message)| match message {
                            Message::Sync(members) if to == port => Some(members),
                            _ => None,
                        });
                let (list, whole) = (lists.next(), &self.state.members);
                ensure!(
                    list == Some(whole),
                    "m1 sends {} to port {port}, expected a Sync of {whole:?}. A SyncRequest must be answered \
                     with the whole list, including m1 itself and the dead members. (1.11)",
                    list.map_or("no Sync".to_owned(), |list| format!("a Sync of {list:?}"))
                );
                Ok(true)
            }
            Input::Sync { from, claims } => self.answer_to_list(*from, claims),
            Input::Tick => match self.outputs.pinged().next() {
                Some(pinged) => self.requests_for_lists(pinged),
                None => Ok(false),
            },
            _ => Ok(false),
        }
    }

    fn answer_to_list(&self, from: u16, list: &[Claim]) -> Outcome {
        let told: Vec<&Claim> = self.outputs.told(from).collect();
        for member in &self.state.members {
            let (id, incarnation) = (&member.id, member.incarnation);
            let state = match member.state {
                Word::Dead => Word::Suspect,
                state => state,
            };
            let is_lacking = match list.iter().find(|claim| claim.id == *id) {
                None => state == Word::Alive && *id != name_at(from),
                Some(claim) => (incarnation, state) > (claim.incarnation, claim.state),
            };
            let is_it = |claim: &&Claim| {
                (&claim.id, claim.incarnation, claim.state) == (id, incarnation, state)
            };
            ensure!(
                !is_lacking || told.iter().any(is_it),
                "m1 answers the list with {told:?}, expected `{id} {state:?}@{incarnation}` too. m1 must answer \
                 a Sync with the claims that the received list lacks. In that answer, a Dead must be sent as \
                 Suspect. (1.11)"
            );
        }
        // A refutation may be sent with other news.
        if self.before.get("m1") == self.state.get("m1") {
            ensure!(
                told.iter().all(|claim| claim.state != Word::Dead),
                "m1 answers the list with {told:?}. In the answer to a list, a Dead must be sent as Suspect. (1.11)"
            );
        }
        Ok(!told.is_empty())
    }

    /// Which tick is the first of every 30 is open.
    fn requests_for_lists(&self, pinged: u16) -> Outcome {
        let (asked, gap) = (
            self.outputs.asked_for_list(),
            self.past.ticks_since_sync + 1,
        );
        let rule = "Every 30th tick must send a SyncRequest to the member that it pings. (1.11)";
        if asked.is_empty() {
            ensure!(
                gap < SYNC_TICKS,
                "m1 has sent no SyncRequest in {gap} ticks. {rule}"
            );
            return Ok(false);
        }
        ensure!(
            !self.past.has_synced || gap == SYNC_TICKS,
            "m1 sends a SyncRequest {gap} tick(s) after the last one, expected 30. {rule}"
        );
        let dead = self
            .before
            .members
            .iter()
            .filter(|member| member.state == Word::Dead);
        let dead: Vec<u16> = dead.filter_map(|member| member.port).collect();
        ensure!(
            asked.contains(&pinged),
            "m1 pings port {pinged}, but sends a SyncRequest to the ports {asked:?}. {rule}"
        );
        // A member may ask a seed that is not live in place of a Dead member.
        let is_lost_seed = |to: &u16| {
            let mut live = self.before.live_others();
            self.past.seeds.contains(to) && live.all(|member| member.port != Some(*to))
        };
        let others = Vec::from_iter(asked.iter().filter(|to| **to != pinged));
        ensure!(
            asked.len() == 1 + others.len()
                && (dead.len().min(1)..=1).contains(&others.len())
                && others
                    .iter()
                    .all(|to| dead.contains(to) || is_lost_seed(to)),
            "m1 sends a SyncRequest to the ports {asked:?}; it pings port {pinged}, and has Dead members at the \
             ports {dead:?}. Every 30th tick must ask the pinged member, and one Dead member if there is any. (1.11)"
        );
        Ok(true)
    }
}

/// In any order, and each once: a repeated message does no harm.
fn listed(items: impl Iterator<Item = String>, nothing: &str) -> String {
    let items: Vec<String> = items.collect::<BTreeSet<_>>().into_iter().collect();
    match items.is_empty() {
        true => nothing.to_owned(),
        false => items.join(" and "),
    }
}
