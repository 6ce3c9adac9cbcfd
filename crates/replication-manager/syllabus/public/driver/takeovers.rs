//! Waits for the elections that the nodes hold by themselves.

use std::time::Duration;

use super::super::version::{HAS_OPERATOR, is_elected, read_log};
use super::cluster::Cluster;
use super::rules::{Outcome, Rule, Stop};
use super::steps::ElectionCall;

impl Cluster<'_> {
    /// Returns a running node that has been elected.
    fn elected_node(&mut self) -> Outcome<Option<usize>> {
        for node in self.running() {
            if self.call(node, async |manager| is_elected(&manager).await)? {
                return Ok(Some(node));
            }
        }
        Ok(None)
    }

    /// Waits for up to `time`, and returns the node that has been elected by then.
    fn watch_elections(&mut self, time: Duration) -> Outcome<Option<usize>> {
        let mut winner = None;
        self.wait(time, &mut |cluster| {
            winner = cluster.elected_node()?;
            Ok(winner.is_some())
        })?;
        Ok(winner)
    }

    /// Waits until the running nodes, which are a majority, have elected one of them.
    fn await_election(&mut self) -> Outcome<usize> {
        let mut winner = None;
        self.wait_patiently(self.settings.election_timeout * 10, &mut |cluster| {
            winner = cluster.elected_node()?;
            Ok(winner.is_some())
        })?;
        winner.ok_or_else(|| {
            let problem = format!(
                "{} of the {} nodes are running and connected, but have elected no primary in far \
                 more than ten election timeouts",
                self.running().len(),
                self.members.len()
            );
            Stop::Stalled(Rule::SuccessorIsFound, problem)
        })
    }

    /// Waits until the first primary is in office, which may take an election.
    pub fn await_first_primary(&mut self) -> Outcome {
        if !HAS_OPERATOR && self.await_election()? != self.primary {
            return Err(Stop::Open);
        }
        self.idle(2)?;
        self.watches_roles = true;
        Ok(())
    }

    /// Lets the nodes replace the dead primary by themselves. At first, only the running ones take
    /// part, together with the `candidate`, which is asked to make the `call`.
    pub fn await_successor(
        &mut self,
        call: ElectionCall,
        candidate: Option<usize>,
        is_calm: bool,
    ) -> Outcome<usize> {
        // A voter refuses everyone for as long as it believes that the primary is alive, and soon
        // afterwards it stands itself. The candidate keeps trying, so that it hits the gap.
        let timeout = self.settings.election_timeout;
        let gap = self.settings.heartbeat_interval * 2;
        let mut winner = self.watch_elections(timeout - gap)?;
        if let Some(node) = candidate.filter(|_| winner.is_none()) {
            self.resume(node)?;
            if self.is_running(node) {
                self.note(node, format!("{call}, repeatedly"));
                self.wait(gap, &mut |cluster| {
                    cluster.attempt(node, call)?;
                    winner = cluster.elected_node()?;
                    Ok(winner.is_some())
                })?;
            }
        }

        let winner = match winner {
            Some(node) => node,
            None => {
                self.resume_all()?;
                if self.must_elect() {
                    self.await_election()?
                } else {
                    self.watch_elections(timeout * 2)?.ok_or(Stop::Open)?
                }
            }
        };
        if is_calm && let Some(log) = self.call(winner, async |it| read_log(&it).await)? {
            let lsn = log.len() as u64;
            let description = format!("{} has been elected", self.name(winner));
            let victory = self.victory(description, lsn, |held| held > lsn);
            victory.judge(Rule::WinnersHaveVotes)?;
        }
        self.resume_all()?;
        Ok(winner)
    }

    /// Whether the running nodes have no excuse for staying without a primary.
    fn must_elect(&self) -> bool {
        // A voter that has never followed a primary may refuse a candidate that has records.
        let mut voters = self.running();
        voters.retain(|&it| self.members[it].acknowledged > 0 || self.sizes.is_empty());

        // The clocks run in lockstep, so two equal candidates could split the vote forever.
        let priority = |node: usize| self.members[node].priority;
        let best = self.up_to_date().first().map_or(0, |&it| priority(it));
        let mut rivals: Vec<u32> = self.running().into_iter().map(priority).collect();
        rivals.retain(|&it| it >= best);
        rivals.sort_unstable();
        self.is_majority(voters.len()) && rivals.windows(2).all(|pair| pair[0] != pair[1])
    }
}
