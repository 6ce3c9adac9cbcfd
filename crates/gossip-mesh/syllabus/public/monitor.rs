//! The checks that follow each call of a random history.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::time::Duration;

use super::driver::Rule;
use super::trace::{Event, Probe, Timer, Trace};
use super::{Names, number_at, sent, updates};
use crate::GossipAction::{self, MembershipChange};
use crate::GossipMessage::{self, Ack, Gossip, Ping, Sync};
use crate::MemberState::{self, Alive, Dead, Left, Suspect};
use crate::{GossipConfig, GossipProtocol, MemberId};

/// A lost message justifies a suspicion for this many rounds.
const ROUNDS_AFTER_LOSS: u32 = 50;
/// No probe and no piece of news may go to this many members at once.
const TOO_MANY_RECEIVERS: usize = 100;

/// A call on a member that has just returned.
pub(crate) struct Call<'a> {
    pub member: u16,
    pub now: Duration,
    /// The sender and the message, if the call was `handle_message`.
    pub received: Option<(u16, &'a GossipMessage)>,
    pub actions: &'a [GossipAction],
}

type Claim = (MemberState, u64);

/// What one member lists about another.
#[derive(Clone, Copy)]
struct Entry {
    claim: Claim,
    /// When the entry changed to its current state.
    since: Duration,
    /// The incarnation of the `Dead` claim that led to this state, if one did.
    died_at: Option<u64>,
}

pub(crate) struct Monitor {
    /// The first breach of the `rule`. Breaches of other rules are left to their own tests.
    pub breach: Option<String>,
    /// For each member, the incarnation of a suspicion that it has heard but not yet refuted.
    pub unrefuted: BTreeMap<u16, u64>,
    /// For each member, an incarnation that it is known to have reached.
    pub incarnations: BTreeMap<u16, u64>,
    rule: Rule,
    config: GossipConfig,
    names: Names,
    lists: BTreeMap<u16, BTreeMap<u16, Entry>>,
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

    /// Lists what the `member` did last, and how its entry for the `subject` has changed.
    pub fn describe_latest(&self, member: u16, subject: u16) -> String {
        self.trace.describe(member, subject, self.names)
    }

    /// Checks the `call`. A running member that it declares `Dead` is stopped, because a suspicion
    /// can time out by bad luck, and the statement leaves open whether the dead can come back.
    pub fn check(&mut self, call: &Call<'_>, nodes: &mut BTreeMap<u16, GossipProtocol>) {
        if self.rule == Rule::Load {
            return self.check_load(call);
        }
        let claims = call.received.map(|(_, message)| claims_in(message));
        let claims = claims.unwrap_or_default();
        let mut before = self.lists.remove(&call.member).unwrap_or_default();
        self.note_ignored_ping(call, &before);
        self.note_refutations(call);
        self.note_probes(call);

        let mut after = BTreeMap::new();
        for member in nodes[&call.member].all_members() {
            let Some(n) = self.names.number(&member.id).filter(|n| *n != call.member) else {
                continue;
            };
            let about = claims.iter().filter(|(id, _)| **id == member.id);
            let heard: Vec<Claim> = about.map(|(_, claim)| *claim).collect();
            let claim = (member.state, member.incarnation);
            let old = before.remove(&n);
            if old.is_none_or(|old| old.claim != claim) {
                self.trace
                    .record(call.member, call.now, Event::Lists { n, claim });
            }
            if let Some(old) = old {
                // A message may be taken as a sign of life, or be ignored if its sender is dead.
                if let (Some((from, _)), &[heard]) = (call.received, heard.as_slice())
                    && from != n
                    && nodes.contains_key(&from)
                {
                    self.check_precedence(call, n, old, heard, claim);
                }
                if nodes.contains_key(&n) {
                    self.check_accusation(call, n, old, &heard, member.state);
                }
            } else if let &[(Alive, incarnation)] = heard.as_slice()
                && claim.1 < incarnation
            {
                let breach = format!(
                    "first heard of {} as Alive@{incarnation}, but lists the incarnation {}, so \
                     older claims would count (1.5)",
                    member.id.0, claim.1
                );
                self.report(Rule::Incarnations, call, None, breach);
            }
            let entry = match old {
                Some(old) if old.claim.0 == member.state => Entry { claim, ..old },
                _ => Entry {
                    claim,
                    since: call.now,
                    died_at: heard.iter().filter(|it| it.0 == Dead).map(|it| it.1).min(),
                },
            };
            after.insert(n, entry);
        }
        for (n, removed) in before {
            self.check_removal(call, n, removed.claim.0);
        }
        nodes.retain(|n, _| after.get(n).is_none_or(|entry| entry.claim.0 != Dead));
        self.lists.insert(call.member, after);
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
        if let Some((from, message)) = call.received
            && let Some(probe) = Probe::of(message, self.names)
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
    fn note_ignored_ping(&mut self, call: &Call<'_>, list: &BTreeMap<u16, Entry>) {
        if let Some((from, Ping { .. })) = call.received
            && !list.get(&from).is_some_and(|it| is_live(it.claim.0))
            && !sent(call.actions).any(|(_, message)| matches!(message, Ack { .. }))
        {
            self.note_loss(from, call.member, call.now);
        }
    }

    fn note_refutations(&mut self, call: &Call<'_>) {
        let own_id = self.names.id(call.member);
        let reached = self.incarnations.entry(call.member).or_default();
        for update in call.received.map_or(&[][..], |(_, it)| updates(it)) {
            if update.id == own_id && update.state == Suspect && update.incarnation >= *reached {
                self.unrefuted.insert(call.member, update.incarnation);
            }
        }
        let claims = sent(call.actions).flat_map(|(_, message)| claims_in(message));
        for (_, (_, incarnation)) in claims.filter(|(id, it)| **id == own_id && it.0 == Alive) {
            *reached = incarnation.max(*reached);
            if self.unrefuted.get(&call.member) < Some(&incarnation) {
                self.unrefuted.remove(&call.member);
            }
        }
    }

    /// Section 1.5.
    fn check_precedence(
        &mut self,
        call: &Call<'_>,
        n: u16,
        old: Entry,
        heard: Claim,
        actual: Claim,
    ) {
        let is_gossip = matches!(call.received, Some((_, Gossip { .. })));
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
                 {expected}, but lists {actual} (1.5)"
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
        let timeout = self.config.probe_timeout;
        let memory = Duration::from_millis(self.config.probe_interval) * ROUNDS_AFTER_LOSS;
        let breach = match (old.claim.0, new) {
            _ if has_heard(new) || has_heard(Dead) => return,
            (Alive, Suspect) => match self.losses.get(&(call.member, n)) {
                Some(loss) if call.now - *loss < memory => return,
                _ => "Suspect, though it is running and no message to or from it was lost or \
                      late (1.3)"
                    .to_owned(),
            },
            (Alive, Dead) => "Dead, though it is running and was not a suspect (1.4)".to_owned(),
            (Suspect, Dead) => {
                let waited = (call.now - old.since).as_millis();
                let is_hasty = self.config.suspicion_multiplier < 5;
                if is_hasty || waited >= u128::from(timeout) {
                    return;
                }
                format!(
                    "Dead after a suspicion of {waited} ms, but a suspect must get at least the \
                     probe_timeout of {timeout} ms to refute it (1.4)"
                )
            }
            _ => return,
        };
        let breach = format!("declared {} {breach}", self.names.id(n).0);
        self.report(Rule::NoFalseDeath, call, Some(n), breach);
    }

    /// Section 1.4.
    fn check_removal(&mut self, call: &Call<'_>, n: u16, state: MemberState) {
        let id = self.names.id(n);
        let is_declared = call.actions.iter().any(|action| {
            matches!(action, MembershipChange { member, new_state: Dead | Left, .. } if *member == id)
        });
        if call.received.is_none() && is_live(state) && !is_declared {
            let breach = format!(
                "removed {}, which it listed as {state:?}, without declaring it Dead (1.4)",
                id.0
            );
            self.report(Rule::Crashes, call, Some(n), breach);
        }
    }

    /// Section 1.7. It is not essential how widely a member sends news about itself.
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
            let breach = format!("sent {what} to {} members in one call (1.7)", to.len());
            self.report(Rule::Load, call, None, breach);
        }
    }
}

pub(crate) fn is_live(state: MemberState) -> bool {
    matches!(state, Alive | Suspect)
}

fn claims_in(message: &GossipMessage) -> Vec<(&MemberId, Claim)> {
    if let Sync { members } = message {
        let claims = members
            .iter()
            .map(|it| (&it.id, (it.state, it.incarnation)));
        return claims.collect();
    }
    let updates = updates(message).iter();
    updates
        .map(|it| (&it.id, (it.state, it.incarnation)))
        .collect()
}
