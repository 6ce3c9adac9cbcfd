//! The rules that a comparison checks for joining and anti-entropy.

use super::observed::{Claim, Input, Liveness, Message, name_at};
use super::past::SYNC_TICKS;
use super::step::{Outcome, Step, ensure};

impl Step<'_> {
    pub(super) fn check_joining(&self) -> Outcome {
        let asked = self.outputs.asked_for_list();
        let seeds = &self.past.seeds;
        let is_asked = |port: &u16| asked.contains(port);
        let (holds, expected) = match self.input {
            Input::Bootstrap(_) => (
                seeds.iter().all(is_asked),
                "one to each seed, because bootstrap must ask all of them",
            ),
            Input::Ping { from, port, .. } if self.before.get(from).is_none() => (
                is_asked(port),
                "one to the sender of the Ping, because an unknown member that sends a Ping must \
                 be asked for its list",
            ),
            Input::Ping { from, port, .. }
                if self
                    .before
                    .get(from)
                    .is_some_and(|it| it.state == Liveness::Alive && it.port == Some(*port)) =>
            {
                ensure!(
                    !is_asked(port),
                    "m1 answers a Ping from {from} with a SyncRequest, although it knows {from}. \
                     Only an unknown member is asked for its list. (1.3, 1.13)"
                );
                return Ok(false);
            }
            Input::Tick if self.before.live_others().count() == 0 && !seeds.is_empty() => (
                seeds.iter().any(is_asked),
                "one to a seed, because a member that knows no other live member must ask a seed \
                 on every tick",
            ),
            _ => return Ok(false),
        };
        ensure!(
            holds,
            "m1 sends a SyncRequest to the ports {asked:?}, expected {expected} (1.3)"
        );
        Ok(true)
    }

    pub(super) fn check_anti_entropy(&self) -> Outcome {
        match self.input {
            Input::SyncRequest { port, .. } => self.check_whole_list(*port),
            Input::Sync { from, claims } => self.check_answer_to_list(*from, claims),
            Input::Tick => match self.outputs.pinged().next() {
                Some(pinged) => self.check_requests_for_lists(pinged),
                None => Ok(false),
            },
            _ => Ok(false),
        }
    }

    fn check_whole_list(&self, port: u16) -> Outcome {
        let mut lists = self
            .outputs
            .sent
            .iter()
            .filter_map(|(to, message)| match message {
                Message::Sync(members) if *to == port => Some(members),
                _ => None,
            });
        let list = lists.next();
        let whole = &self.state.members;
        ensure!(
            list == Some(whole),
            "m1 sends {} to port {port}, expected a Sync of {whole:?}. A SyncRequest must be \
             answered with the whole list, including m1 itself and the dead members. (1.11)",
            list.map_or("no Sync".to_owned(), |list| format!("a Sync of {list:?}"))
        );
        Ok(true)
    }

    fn check_answer_to_list(&self, from: u16, list: &[Claim]) -> Outcome {
        let told: Vec<&Claim> = self.outputs.told(from).collect();
        for member in &self.state.members {
            let id = &member.id;
            let incarnation = member.incarnation;
            let state = match member.state {
                Liveness::Dead => Liveness::Suspect,
                state => state,
            };
            let is_lacking = match list.iter().find(|claim| claim.id == *id) {
                None => state == Liveness::Alive && *id != name_at(from),
                Some(claim) => (incarnation, state) > (claim.incarnation, claim.state),
            };
            let is_expected = |claim: &&Claim| {
                (&claim.id, claim.incarnation, claim.state) == (id, incarnation, state)
            };
            ensure!(
                !is_lacking || told.iter().any(is_expected),
                "m1 answers the list with {told:?}, expected `{id} {state:?}@{incarnation}` too. \
                 m1 must answer a Sync with the claims that the received list lacks. In that \
                 answer, a Dead must be sent as Suspect. (1.11)"
            );
        }

        // A refutation may be sent with other news.
        if self.before.get("m1") == self.state.get("m1") {
            ensure!(
                told.iter().all(|claim| claim.state != Liveness::Dead),
                "m1 answers the list with {told:?}. In the answer to a list, a Dead must be sent \
                 as Suspect. (1.11)"
            );
        }
        Ok(!told.is_empty())
    }

    /// Checks that every 30th tick compares lists. Any of the first 30 may be the first to do so.
    fn check_requests_for_lists(&self, pinged: u16) -> Outcome {
        let asked = self.outputs.asked_for_list();
        let gap = self.past.ticks_since_sync + 1;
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
        ensure!(
            asked.contains(&pinged),
            "m1 pings port {pinged}, but sends a SyncRequest to the ports {asked:?}. {rule}"
        );

        let dead = self
            .before
            .members
            .iter()
            .filter(|member| member.state == Liveness::Dead);
        let dead: Vec<u16> = dead.filter_map(|member| member.port).collect();
        // A member may ask a seed that is not live in place of a Dead member.
        let is_lost_seed = |to: &u16| {
            let mut live = self.before.live_others();
            self.past.seeds.contains(to) && live.all(|member| member.port != Some(*to))
        };
        let others: Vec<&u16> = asked.iter().filter(|to| **to != pinged).collect();
        let is_allowed = match others[..] {
            [] => dead.is_empty(),
            [to] => dead.contains(to) || is_lost_seed(to),
            _ => false,
        };
        ensure!(
            is_allowed,
            "m1 sends a SyncRequest to the ports {asked:?}; it pings port {pinged}, and has Dead \
             members at the ports {dead:?}. Every 30th tick must ask the pinged member, and one \
             Dead member if there is any. (1.11)"
        );
        Ok(true)
    }
}
