//! The rules that a comparison checks for gossip: news, refutations and announcements.

use std::collections::BTreeSet;

use super::observed::{Claim, Input, Liveness, name_at};
use super::step::{Outcome, Step, ensure};

impl Step<'_> {
    pub(super) fn check_refutation(&self) -> Outcome {
        let (Input::Gossip { from, claims } | Input::Sync { from, claims }) = self.input else {
            return Ok(false);
        };
        let told = self.outputs.told(*from).filter(|claim| claim.id == "m1");
        let told: Vec<&Claim> = told.collect();
        if let Some(own) = self.state.get("m1")
            && self.before.get("m1") != Some(own)
        {
            ensure!(
                told.contains(&own),
                "m1 sends {told:?} about itself to port {from}, expected [{own:?}]. A member that \
                 refutes a claim must send its new Alive to the sender of the claim at once. \
                 (1.8)"
            );
            return Ok(true);
        }

        // The answer to a list has what the list lacks, and other news may go with any change.
        let is_settled = matches!(self.input, Input::Gossip { .. }) && self.before == self.state;
        let Some(claim) = claims.iter().find(|claim| claim.id == "m1") else {
            return Ok(false);
        };
        let tells_only_sender = self.outputs.gossips().all(|(to, _)| to == *from);
        let corrects_accuser = claim.state != Liveness::Alive && tells_only_sender;
        ensure!(
            !is_settled || told.is_empty() || corrects_accuser,
            "m1 spreads {told:?} again, although the claim that it received is its own or is \
             already refuted. m1 may answer an outdated accusation, but only to the member that \
             sent it. (1.8)"
        );
        Ok(false)
    }

    pub(super) fn check_news(&self) -> Outcome {
        let max = self.past.settings.max_piggyback;
        for (to, claims) in self.outputs.gossips() {
            ensure!(
                (1..=max).contains(&claims.len()),
                "m1's Gossip to port {to} has {} updates, but it must have between 1 and \
                 max_piggyback, which is {max} (1.9)",
                claims.len()
            );
        }
        self.check_updates_are_current()?;

        match self.input {
            Input::Tick => {
                let contacts: BTreeSet<u16> = self.outputs.sent.iter().map(|(to, _)| *to).collect();
                let fanout = self.past.settings.fanout;
                ensure!(
                    contacts.len() <= fanout,
                    "the tick sends to the ports {contacts:?}, but it may contact at most fanout \
                     ({fanout}) members, including the one that it pings (1.9)"
                );
                match self.outputs.pinged().next() {
                    Some(to) => self.check_piggyback(to, "Ping"),
                    None => Ok(false),
                }
            }
            Input::Ping { port, .. } => self.check_piggyback(*port, "Ack"),
            _ => Ok(false),
        }
    }

    /// Checks the `Gossip` that accompanies a `Ping` or an `Ack`, which `message` names.
    fn check_piggyback(&self, to: u16, message: &str) -> Outcome {
        self.check_least_sent_go_first()?;

        let id = name_at(to);
        let told: Vec<&Claim> = self.outputs.told(to).collect();
        if let Some(record) = self.state.get(&id).filter(|it| it.state != Liveness::Alive) {
            ensure!(
                told.iter().any(|claim| claim.id == id),
                "along with its {message} to {id}, m1 sends {told:?}, expected `{record:?}` too. \
                 A member that m1 does not list as Alive must get that claim with every \
                 {message}, so that it can refute the claim. (1.9)"
            );
        }

        // A member that is alone may keep its news.
        let is_alone = self.state.live_others().count() == 0;
        let unsent = self.unsent().find(|news| news.id != id && !is_alone);
        if let Some(news) = unsent {
            ensure!(
                !told.is_empty(),
                "m1 sends no Gossip along with its {message} to {id}, although it has never sent \
                 `{news:?}`. News must be sent with the Ping of each tick and with each Ack. \
                 (1.9)"
            );
        }
        Ok(unsent.is_some())
    }

    fn unsent(&self) -> impl Iterator<Item = &Claim> {
        self.past.unsent.iter().filter_map(|id| self.state.get(id))
    }

    fn check_updates_are_current(&self) -> Result<(), String> {
        // While it handles several claims, m1 may send a record that a later claim replaces.
        let is_one_change = match self.input {
            Input::Gossip { claims, .. } => claims.len() == 1,
            Input::Sync { .. } => false,
            _ => true,
        };
        let claims = self.outputs.updates();
        for claim in claims.filter(|claim| is_one_change && !self.past.is_unclear(&claim.id)) {
            let Some(record) = self.state.get(&claim.id) else {
                return Err(format!(
                    "m1 sends `{claim:?}` about a member that is not in its list. A member must \
                     pass on only claims that have changed its list. (1.9)"
                ));
            };
            ensure!(
                claim.passes_on(record),
                "m1 sends `{claim:?}`, expected `{record:?}`. A newer update about a member must \
                 replace the older one. (1.9)"
            );
            ensure!(
                claim.state != Liveness::Alive || claim == record,
                "m1 sends `{claim:?}`, expected `{record:?}`. An Alive update must carry the \
                 member's address and metadata. (1.9)"
            );
        }
        Ok(())
    }

    fn check_least_sent_go_first(&self) -> Result<(), String> {
        for (to, updates) in self.outputs.gossips() {
            let receiver = name_at(to);
            let is_repeated = |it: &&Claim| it.id != receiver && self.past.spread.contains(&it.id);
            let is_left_out = |it: &&Claim| {
                it.id != receiver && self.outputs.updates().all(|claim| claim.id != it.id)
            };
            if let Some(old) = updates.iter().find(is_repeated)
                && let Some(new) = self.unsent().find(is_left_out)
            {
                return Err(format!(
                    "m1 sends `{old:?}` again, and leaves out `{new:?}`, which it has never sent. \
                     The updates that have been sent least often must go first. (1.9)"
                ));
            }
        }
        Ok(())
    }

    /// Checks that `update_metadata` or `leave` tells another member at once.
    pub(super) fn check_announcement(&self) -> Outcome {
        let has_listener = self
            .state
            .live_others()
            .any(|member| member.state == Liveness::Alive);
        let own = match self.state.get("m1") {
            Some(own) if has_listener => own,
            _ => return Ok(false),
        };

        let claims = self.outputs.updates();
        let told: Vec<&Claim> = claims.filter(|claim| claim.id == "m1").collect();
        let is_announcement = |claim: &&Claim| match own.state {
            Liveness::Left => claim.has_rank_of(own),
            _ => *claim == own,
        };
        ensure!(
            told.iter().any(is_announcement),
            "m1 sends {told:?} about itself, expected [{own:?}]. update_metadata and leave must \
             tell some other members at once. (1.10)"
        );
        Ok(true)
    }

    /// Checks `leave`, and every later call.
    pub(super) fn check_leaving(&self) -> Outcome {
        let pinged: Vec<u16> = self.outputs.pinged().collect();
        ensure!(
            pinged.is_empty(),
            "m1 pings the ports {pinged:?}, but a member that has left must not send a Ping, even \
             as a helper (1.10)"
        );
        for claim in self.outputs.updates() {
            ensure!(
                claim.id != "m1" || claim.state != Liveness::Alive,
                "m1 sends `{claim:?}` after it has left. After `leave`, m1 must never send an \
                 Alive about itself, neither as older news nor to refute a claim. (1.9, 1.10)"
            );
        }
        match self.input {
            Input::Leave => self.check_announcement(),
            _ => Ok(false),
        }
    }
}
