//! The checks that follow each call of a random history.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::time::Duration;

use super::super::version::{LOAD, PRECEDENCE, PROBES, SUSPICION, min_suspicion};
use super::members::{Claim, Names, is_live, number_at, sent};
use super::steps::Rule;
use super::trace::{Event, Probe, Timer, Trace};
use crate::GossipAction::{self, MembershipChange};
use crate::GossipMessage::{self, Ack, Gossip, Sync};
use crate::MemberState::{self, Alive, Dead, Left, Suspect};
use crate::{GossipConfig, GossipProtocol, MemberId};

/// A lost message justifies a suspicion for this many rounds.
const ROUNDS_AFTER_LOSS: u32 = 50;
/// No probe and no piece of news may go to this many members at once.
const TOO_MANY_RECEIVERS: usize = 100;

/// A call on a member that has just returned.
pub(super) struct Call<'a> {
    pub member: u16,
    pub now: Duration,
    /// The message, if the call was `handle_message`.
    pub received: Option<Received>,
    pub actions: &'a [GossipAction],
}

/// What the checks need to know of a message that a member has consumed.
pub(super) struct Received {
    from: u16,
    is_gossip: bool,
    probe: Option<Probe>,
    /// Each claim with the member that it is about.
    claims: Vec<(u16, Claim)>,
}

impl Received {
    pub fn new(from: u16, message: &GossipMessage, names: Names) -> Self {
        let mut claims = Vec::new();
        for_each_claim(message, |id, claim| {
            if let Some(n) = names.number(id) {
                claims.push((n, claim));
            }
        });
        Self {
            from,
            is_gossip: matches!(message, Gossip { .. }),
            probe: Probe::of(message, names),
            claims,
        }
    }
}

/// What one member lists about another.
#[derive(Clone, Copy)]
struct Entry {
    claim: Claim,
    /// When the entry changed to its current state.
    since: Duration,
    /// The incarnation of the `Dead` claim that led to this state, if one did.
    died_at: Option<u64>,
    /// The number of the last call after which the member listed this entry.
    last_seen: u64,
}

pub(super) struct Monitor {
    /// The first breach of the `rule`. Breaches of other rules are left to their own tests.
    pub breach: Option<String>,
    /// For each member, the incarnation of a suspicion that it has heard but not yet refuted.
    pub unrefuted: BTreeMap<u16, u64>,
    /// For each member, an incarnation that it is known to have reached.
    pub incarnations: BTreeMap<u16, u64>,
    rule: Rule,
    config: GossipConfig,
    names: Names,
    /// The list of each member, indexed by the other members' numbers.
    lists: BTreeMap<u16, Vec<Option<Entry>>>,
    calls: u64,
    /// When a message between two members was last lost or ignored, in either direction.
    losses: BTreeMap<(u16, u16), Duration>,
    trace: Trace,
}

impl Monitor {
    pub fn new(rule: Rule, config: GossipConfig, names: Names) -> Self {
        Self {
            breach: None,
            unrefuted: BTreeMap::new(),
            incarnations: BTreeMap::new(),
            rule,
            config,
            names,
            lists: BTreeMap::new(),
            calls: 0,
            losses: BTreeMap::new(),
            trace: Trace::default(),
        }
    }

    pub fn note_loss(&mut self, from: u16, to: u16, now: Duration) {
        self.losses.insert((from, to), now);
        self.losses.insert((to, from), now);
    }

    pub fn note_timer(&mut self, owner: u16, now: Duration, timer: Timer) {
        self.trace.record(owner, now, Event::Fires(timer));
    }

    /// Lists what the `member` did last, and what it has learned about the `subject`.
    pub fn describe_latest(&self, member: u16, subject: u16) -> String {
        self.trace.describe(member, subject, self.names)
    }

    /// Checks the `call`. A running member that it declares `Dead` is stopped, because a suspicion
    /// can time out by bad luck, and the statement leaves open whether the dead can come back.
    pub fn check(&mut self, call: &Call<'_>, nodes: &mut BTreeMap<u16, GossipProtocol>) {
        if self.rule == Rule::Load {
            return self.check_load(call);
        }
        self.calls += 1;
        let mut list = self.lists.remove(&call.member).unwrap_or_default();
        self.note_ignored_ping(call, &list);
        self.note_probes(call);
        if self.rule == Rule::NoFalseDeath {
            self.note_refutations(call);
        }

        let claims = call.received.as_ref().map_or(&[][..], |it| &it.claims);
        let mut dead = Vec::new();
        for member in nodes[&call.member].all_members() {
            let n = match self.names.number(&member.id) {
                Some(n) if n != call.member => n,
                _ => continue,
            };
            let index = usize::from(n);
            if list.len() <= index {
                list.resize(index + 1, None);
            }
            let mut heard = Vec::new();
            for &(about, claim) in claims {
                if about == n {
                    heard.push(claim);
                }
            }

            // Most calls concern few entries, and the others need no check.
            let claim = (member.state, member.incarnation);
            match &mut list[index] {
                Some(entry) if entry.claim == claim && heard.is_empty() => {
                    entry.last_seen = self.calls;
                }
                slot => *slot = Some(self.check_entry(call, n, *slot, &heard, claim, nodes)),
            }
            if member.state == Dead {
                dead.push(n);
            }
        }

        for (n, slot) in (0..).zip(&mut list) {
            if let Some(entry) = *slot
                && entry.last_seen != self.calls
            {
                *slot = None;
                self.check_removal(call, n, entry.claim.0);
            }
        }
        for n in dead {
            nodes.remove(&n);
        }
        self.lists.insert(call.member, list);
    }

    /// Checks that the caller may list the `claim` about member `n`, and returns its new entry.
    fn check_entry(
        &mut self,
        call: &Call<'_>,
        n: u16,
        old: Option<Entry>,
        heard: &[Claim],
        claim: Claim,
        nodes: &BTreeMap<u16, GossipProtocol>,
    ) -> Entry {
        if old.is_none_or(|old| old.claim != claim) {
            self.trace
                .record(call.member, call.now, Event::Lists { n, claim });
        }
        if let Some(old) = old {
            // A message may be taken as a sign of life, or be ignored if its sender is dead.
            if let (Some(received), &[heard]) = (&call.received, heard)
                && received.from != n
                && nodes.contains_key(&received.from)
            {
                self.check_precedence(call, n, old, heard, claim);
            }
            if nodes.contains_key(&n) {
                self.check_accusation(call, n, old, heard, claim.0);
            }
        } else if let &[(Alive, incarnation)] = heard
            && claim.1 < incarnation
        {
            let breach = format!(
                "first heard of {} as Alive@{incarnation}, but lists the incarnation {}, so older \
                 claims would count ({PRECEDENCE})",
                self.names.id(n).0,
                claim.1
            );
            self.report(Rule::Incarnations, call, None, breach);
        }

        let (since, died_at) = match old {
            Some(old) if old.claim.0 == claim.0 => (old.since, old.died_at),
            _ => {
                let deaths = heard.iter().filter(|it| it.0 == Dead);
                (call.now, deaths.map(|it| it.1).min())
            }
        };
        Entry {
            claim,
            since,
            died_at,
            last_seen: self.calls,
        }
    }

    /// If the `breach` is a verdict about the member `n`, the report shows what led to it.
    fn report(&mut self, rule: Rule, call: &Call<'_>, n: Option<u16>, breach: String) {
        if rule == self.rule && self.breach.is_none() {
            let member = self.names.id(call.member).0;
            let time = call.now.as_millis();
            let latest = n.map_or(String::new(), |n| self.describe_latest(call.member, n));
            self.breach = Some(format!("at {time} ms, {member} {breach}{latest}"));
        }
    }

    fn note_probes(&mut self, call: &Call<'_>) {
        if let Some(Received {
            from,
            probe: Some(probe),
            ..
        }) = call.received
        {
            self.trace
                .record(call.member, call.now, Event::Gets { from, probe });
        }
        for (to, message) in sent(call.actions) {
            if let Some(probe) = Probe::of(message, self.names) {
                self.trace
                    .record(call.member, call.now, Event::Sends { to, probe });
            }
        }
    }

    /// A member need not answer one that it does not know, or that it considers gone.
    fn note_ignored_ping(&mut self, call: &Call<'_>, list: &[Option<Entry>]) {
        if let Some(Received { from, probe, .. }) = call.received
            && let Some(Probe::Ping { .. }) = probe
            && !matches!(list.get(usize::from(from)), Some(Some(it)) if is_live(it.claim.0))
            && !sent(call.actions).any(|(_, message)| matches!(message, Ack { .. }))
        {
            self.note_loss(from, call.member, call.now);
        }
    }

    fn note_refutations(&mut self, call: &Call<'_>) {
        let member = call.member;
        let reached = self.incarnations.entry(member).or_default();
        if let Some(Received {
            from,
            is_gossip: true,
            ref claims,
            ..
        }) = call.received
        {
            for &(n, (state, incarnation)) in claims {
                if n == member && state == Suspect && incarnation >= *reached {
                    self.unrefuted.insert(member, incarnation);
                    let event = Event::IsAccused { from, incarnation };
                    self.trace.record(member, call.now, event);
                }
            }
        }

        let own_id = self.names.id(member);
        for (_, message) in sent(call.actions) {
            for_each_claim(message, |id, (state, incarnation)| {
                if state == Alive && *id == own_id {
                    *reached = incarnation.max(*reached);
                    if self.unrefuted.get(&member) < Some(&incarnation) {
                        self.unrefuted.remove(&member);
                    }
                }
            });
        }
    }

    /// Checks the `actual` entry for member `n`, after one claim about it was `heard`.
    fn check_precedence(
        &mut self,
        call: &Call<'_>,
        n: u16,
        old: Entry,
        heard: Claim,
        actual: Claim,
    ) {
        let is_gossip = call.received.as_ref().is_some_and(|it| it.is_gossip);
        let incarnation = old.died_at.unwrap_or(old.claim.1);
        let expected = match (old.claim.0, heard.0) {
            (Alive | Suspect, Alive | Suspect) if heard.1 > old.claim.1 => heard,
            (Alive | Suspect, Alive | Suspect) if heard.1 < old.claim.1 => old.claim,
            (Alive | Suspect, Alive) => old.claim,
            (Alive, Suspect | Dead) if is_gossip && heard.1 == old.claim.1 => heard,
            (Dead, Alive) if heard.1 <= incarnation && actual.0 == Alive => (Dead, incarnation),
            _ => return,
        };
        if actual != expected {
            let id = self.names.id(n).0;
            let kind = if is_gossip { "Gossip" } else { "Sync" };
            let [old, heard, actual, expected] =
                [old.claim, heard, actual, expected].map(|it| format!("{:?}@{}", it.0, it.1));
            let breach = format!(
                "listed {id} as {old}, and heard {heard} in a {kind}. It must now list \
                 {expected}, but lists {actual} ({PRECEDENCE})"
            );
            self.report(Rule::Incarnations, call, None, breach);
        }
    }

    /// Checks a verdict about the running member `n` that the caller has not merely `heard`.
    fn check_accusation(
        &mut self,
        call: &Call<'_>,
        n: u16,
        old: Entry,
        heard: &[Claim],
        new: MemberState,
    ) {
        let has_heard = |state| heard.iter().any(|claim| claim.0 == state);
        let min_wait = min_suspicion(self.config.probe_timeout);
        let memory = Duration::from_millis(self.config.probe_interval) * ROUNDS_AFTER_LOSS;
        let breach = match (old.claim.0, new) {
            _ if has_heard(new) || has_heard(Dead) => return,
            (Alive, Suspect) => match self.losses.get(&(call.member, n)) {
                Some(loss) if call.now - *loss < memory => return,
                _ => format!(
                    "Suspect, though it is running and no message to or from it was lost or late \
                     ({PROBES})"
                ),
            },
            (Alive, Dead) => {
                format!("Dead, though it is running and was not a suspect ({SUSPICION})")
            }
            (Suspect, Dead) => {
                let waited = (call.now - old.since).as_millis();
                let is_hasty = self.config.suspicion_multiplier < 5;
                if is_hasty || waited >= u128::from(min_wait) {
                    return;
                }
                format!(
                    "Dead after a suspicion of {waited} ms, but a suspect must get at least \
                     {min_wait} ms to refute it ({SUSPICION})"
                )
            }
            _ => return,
        };
        let breach = format!("declared {} {breach}", self.names.id(n).0);
        self.report(Rule::NoFalseDeath, call, Some(n), breach);
    }

    /// Checks that no timer removes a live member.
    fn check_removal(&mut self, call: &Call<'_>, n: u16, state: MemberState) {
        let id = self.names.id(n);
        let is_declared = call.actions.iter().any(|action| {
            matches!(action, MembershipChange { member, new_state: Dead | Left, .. } if *member == id)
        });
        if call.received.is_none() && is_live(state) && !is_declared {
            let breach = format!(
                "removed {}, which it listed as {state:?}, without declaring it Dead ({SUSPICION})",
                id.0
            );
            self.report(Rule::Crashes, call, Some(n), breach);
        }
    }

    /// It is not essential how widely a member sends news about itself.
    fn check_load(&mut self, call: &Call<'_>) {
        let own_id = self.names.id(call.member);
        let mut receivers: HashMap<Option<&MemberId>, BTreeSet<u16>> = HashMap::new();
        for action in call.actions {
            let GossipAction::Send { to, message } = action else {
                continue;
            };
            let subjects = match message {
                Gossip { updates } if updates.iter().any(|it| it.id == own_id) => continue,
                Gossip { updates } => updates.iter().map(|it| Some(&it.id)).collect(),
                _ => vec![None],
            };
            for subject in subjects {
                receivers.entry(subject).or_default().insert(number_at(*to));
            }
        }
        let widest = receivers.iter().max_by_key(|(_, to)| to.len());
        if let Some((subject, to)) = widest.filter(|(_, to)| to.len() >= TOO_MANY_RECEIVERS) {
            let what = subject.map_or("probes or requests", |_| "the same news");
            let breach = format!("sent {what} to {} members in one call ({LOAD})", to.len());
            self.report(Rule::Load, call, None, breach);
        }
    }
}

fn for_each_claim(message: &GossipMessage, mut visit: impl FnMut(&MemberId, Claim)) {
    match message {
        Gossip { updates } => {
            for update in updates {
                visit(&update.id, (update.state, update.incarnation));
            }
        }
        Sync { members } => {
            for member in members {
                visit(&member.id, (member.state, member.incarnation));
            }
        }
        _ => {}
    }
}
