//! Takes the steps of a history on a cluster, and writes them into the run's log.

use test_kit::Run;

use super::cluster::Cluster;
use super::rules::Monitor;
use super::steps::{Rule, Settings, Step};
use crate::GossipMessage;
use crate::MemberState::{self, Alive, Dead, Left, Suspect};

/// The members of a history have the numbers 1 to `MAX_MEMBERS`.
const MAX_MEMBERS: u16 = 16;
const MAX_RUNNING: usize = 8;
/// A history lets no more time pass after this many rounds.
const MAX_ROUNDS: u32 = 800;
/// `Step::Overtake` waits at most this many rounds for its timer.
const MAX_TIMER_ROUNDS: u32 = 40;
/// After an outage, this many rounds give a member's rare chores time to run.
const OUTAGE_ROUNDS: u32 = 65;
/// The histories of `Rule::Load` add these members, which never answer.
const CROWD: std::ops::Range<u16> = 100..400;

pub(super) struct History<'a> {
    pub cluster: Cluster,
    pub settings: &'a Settings,
    /// The number of the member that was started last.
    pub newest: u16,
    pub roles_set: u32,
    rule: Rule,
    log: Option<&'a Run>,
}

impl<'a> History<'a> {
    pub fn new(
        rule: Rule,
        settings: &'a Settings,
        replaces_timers: bool,
        log: Option<&'a Run>,
    ) -> Self {
        let mut cluster = Cluster::empty(settings.config.clone());
        cluster.replaces_timers = replaces_timers;
        cluster.names = settings.names;
        cluster.latency = settings.latency;
        cluster.timer_delay = settings.timer_delay;
        cluster.monitor = Some(Monitor::new(rule, settings.config.clone(), settings.names));
        Self {
            cluster,
            settings,
            newest: settings.founders,
            rule,
            roles_set: 0,
            log,
        }
    }

    /// Founds the cluster, and takes the `steps` until one of them breaks the rule.
    pub fn take_all(&mut self, steps: &[Step]) -> Result<(), String> {
        self.cluster.found(self.settings.founders);
        if self.rule == Rule::Load {
            let text = format!("{} learns of {} more members", self.name(1), CROWD.len());
            self.note(text);
            self.cluster
                .deliver(2, 1, self.settings.names.sync(CROWD, 0));
        }

        // Rounds that follow each other need only one line of the log.
        let rounds = |step: &Step| match *step {
            Step::Rounds(count) => Some(count),
            _ => None,
        };
        for group in steps.chunk_by(|one, next| rounds(one).is_some() && rounds(next).is_some()) {
            match group.iter().map(rounds).sum() {
                Some(count) => self.take(&Step::Rounds(count)),
                None => self.take(&group[0]),
            }
            self.breach()?;
        }
        Ok(())
    }

    /// Causes the last faults, and repairs the network.
    pub fn end_faults(&mut self) {
        // The history's own crashes may have been noticed long ago, so one more follows it.
        if matches!(self.rule, Rule::Crashes | Rule::Incarnations) {
            self.crash_youngest();
        }
        if self.rule == Rule::Load {
            self.lose_half_of_the_crowd();
        }
        self.note("the faults stop".to_owned());
        self.cluster.broken_link = None;
    }

    fn take(&mut self, step: &Step) {
        let running = self.cluster.running();
        let choose = |index: usize| running[index % running.len()];
        let (max_running, max_rounds) = match self.rule {
            Rule::Load => (3, 25),
            _ => (MAX_RUNNING, MAX_ROUNDS),
        };
        let has_room = running.len() < max_running && self.newest < MAX_MEMBERS;
        // Once no more members can join, a few must stay for the rest of the history.
        let can_stop = running.len() > if self.newest < MAX_MEMBERS { 1 } else { 4 };
        match *step {
            Step::Rounds(count) if self.cluster.rounds < max_rounds => {
                let count = count.min(max_rounds - self.cluster.rounds);
                self.note(format!("{count} × tick on each member"));
                self.cluster.run(count);
            }
            Step::Join { seed } if has_room => self.join(choose(seed)),
            Step::Crash(member) if can_stop => {
                self.note(format!("{} crashes", self.name(choose(member))));
                self.cluster.nodes.remove(&choose(member));
            }
            Step::Leave { member, witness } if can_stop && choose(member) != choose(witness) => {
                self.note(format!("{} leaves and stops", self.name(choose(member))));
                self.cluster.nodes.remove(&choose(member));
                self.hear(choose(witness), choose(member), Left, 0, false);
            }
            Step::SetRole(member) => self.set_role(choose(member)),
            Step::BreakLink(one, other) if choose(one) != choose(other) => {
                let ends = [choose(one), choose(other)];
                let [one, other] = ends.map(|n| self.name(n));
                self.note(format!("only the link between {one} and {other} is broken"));
                self.cluster.broken_link = Some((ends[0].min(ends[1]), ends[0].max(ends[1])));
            }
            Step::RepairLink if self.cluster.broken_link.is_some() => {
                self.note("the link works again".to_owned());
                self.cluster.broken_link = None;
            }
            Step::Hear {
                member,
                about,
                state,
                offset,
                in_sync,
            } => {
                let about = about % self.newest + 1;
                if !running.contains(&about) {
                    self.hear(choose(member), about, state, offset, in_sync);
                } else {
                    // No true claim about a running member is `Dead`, or ahead of its incarnation.
                    let state = if state == Dead { Suspect } else { state };
                    self.hear(choose(member), about, state, offset.min(0), in_sync);
                }
            }
            Step::Overtake {
                member,
                about,
                next,
            } if self.cluster.rounds < max_rounds => {
                self.overtake(choose(member), about % self.newest + 1, next);
            }
            _ => {}
        }
    }

    /// Makes a timer of the `member` fire just after the claim that set it has been overtaken. Few
    /// random claims arrive at that moment, which shows whether the timer still applies.
    fn overtake(&mut self, member: u16, about: u16, next: MemberState) {
        let is_running = self.cluster.nodes.contains_key(&about);
        let skipped = self.cluster.timers_scheduled;
        let first = if is_running { Suspect } else { Dead };
        self.hear(member, about, first, 0, false);
        let Some(timer) = self.cluster.longest_timer(member, skipped) else {
            return;
        };

        let name = self.name(member);
        self.note(format!(
            "each member ticks until the timer that {name} has just set is due, but at most \
             {MAX_TIMER_ROUNDS} times"
        ));
        if !(0..MAX_TIMER_ROUNDS).any(|_| self.cluster.run_round_until(Some(timer))) {
            return;
        }
        if is_running {
            self.hear(member, about, Suspect, 0, false);
        } else {
            self.hear(member, about, next, 1, false);
        }
        self.note("the timer fires, unless another has replaced it".to_owned());
        self.cluster.run_round();
    }

    /// Tells a member that half of the crowd is dead, and gives it time to try to reach them.
    fn lose_half_of_the_crowd(&mut self) {
        let member = self.cluster.running()[0];
        let name = self.name(member);
        self.note(format!("{name} hears that half of the crowd is Dead"));
        for n in CROWD.step_by(2) {
            let death = self.settings.names.gossip(n, (Dead, 0));
            self.cluster.deliver(CROWD.start + 1, member, death);
        }
        self.note(format!("{OUTAGE_ROUNDS} × tick on each member"));
        self.cluster.run(OUTAGE_ROUNDS);
    }

    /// Lets one more member crash, and tells the others the late claims about it.
    fn crash_youngest(&mut self) {
        let mut running = self.cluster.running();
        let (Some(youngest), false) = (running.pop(), running.is_empty()) else {
            return;
        };
        self.note(format!("{} crashes", self.name(youngest)));
        self.cluster.nodes.remove(&youngest);
        for (number, &(state, offset)) in self.settings.late_claims.iter().enumerate() {
            // The first claims reach few members, so that each resolves other conflicts.
            let count = if self.rule == Rule::Incarnations {
                number + 1
            } else {
                running.len()
            };
            for &member in running.iter().take(count) {
                self.hear(member, youngest, state, offset, false);
            }
        }
    }

    pub fn join(&mut self, seed: u16) {
        self.newest += 1;
        let [newcomer, seed_name] = [self.newest, seed].map(|n| self.name(n));
        self.note(format!(
            "{newcomer} starts, and calls bootstrap with {seed_name}"
        ));
        self.cluster.start(self.newest, &[seed]);
    }

    /// Sets the `member`'s role to a number that is greater than all earlier ones.
    pub fn set_role(&mut self, member: u16) {
        let call = format!("update_metadata(\"role\", \"{}\")", self.roles_set + 1);
        self.note(format!("{} calls {call}", self.name(member)));
        self.set_role_silently(member);
    }

    pub fn set_role_silently(&mut self, member: u16) {
        self.roles_set += 1;
        let role = self.roles_set.to_string();
        *self.monitor().incarnations.entry(member).or_default() += 1;
        self.cluster
            .call(member, |node| node.update_metadata("role".into(), role));
    }

    /// Tells the `member` a claim about itself, or `about` another one that it lists.
    fn hear(&mut self, member: u16, about: u16, state: MemberState, offset: i64, in_sync: bool) {
        let running = self.cluster.running();
        let others = running.into_iter().filter(|n| *n != member);
        // A member's own incarnation is not visible, so a suspicion of it starts from another list.
        let Some(sender) = others.min_by_key(|n| *n == about) else {
            return;
        };
        let observer = if about == member { sender } else { member };
        let Some((_, listed)) = self.cluster.entry(observer, about) else {
            return;
        };
        if about == member && state == Alive {
            return;
        }

        let incarnation = listed.saturating_add_signed(offset);
        let mut message = self.settings.names.gossip(about, (state, incarnation));
        if in_sync {
            message = self.settings.names.sync([about], incarnation);
        }
        if let GossipMessage::Sync { members } = &mut message {
            members[0].state = state;
        }
        let kind = if in_sync { "Sync" } else { "Gossip" };
        let [receiver, subject] = [member, about].map(|n| self.name(n));
        self.note(format!(
            "{receiver} gets a {kind} that says {subject} is {state:?}@{incarnation}"
        ));
        self.cluster.deliver(sender, member, message);
    }

    pub fn monitor(&mut self) -> &mut Monitor {
        self.cluster.monitor.as_mut().expect("a history has one")
    }

    pub fn breach(&mut self) -> Result<(), String> {
        // The network loses messages in a flood, which excuses whatever follows.
        if self.cluster.is_flooded {
            return Ok(());
        }
        self.monitor().breach.clone().map_or(Ok(()), Err)
    }

    pub fn name(&self, n: u16) -> String {
        self.settings.names.id(n).0
    }

    pub fn note(&self, step: String) {
        if let Some(run) = self.log {
            run.step(step);
        }
    }
}
