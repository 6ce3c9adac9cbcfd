//! Replaces the primary, and checks the essential rules about its successor.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Instant;

use super::super::version::HAS_OPERATOR;
use super::cluster::{Call, Cluster, State};
use super::rules::{Outcome, Rule, Stop, Victory};
use super::steps::{Death, ElectionCall, WriteCall};
use super::table::{living, set_states, shows, silent};
use super::writes::record;
use crate::NodeHealth::{Failed, Healthy};
use crate::{NodeId, NodeRole, ReplicationError};

type Answer = Result<NodeId, ReplicationError>;

impl Cluster<'_> {
    /// Describes the other nodes in the table of `node`, if that is the driver's job.
    pub fn describe_to(&mut self, node: usize) -> Outcome {
        if !HAS_OPERATOR {
            return Ok(());
        }
        let mut states = Vec::new();
        for (index, member) in self.members.iter().enumerate() {
            let mut state = match member.state {
                State::Running => living(member.id.0, member.acknowledged),
                _ => silent(member.id.0, member.acknowledged, Failed),
            };
            // A primary that has died keeps its role in the table.
            let has_died_in_office = member.has_led && member.state == State::Dead;
            state.role = if index == self.primary || has_died_in_office {
                NodeRole::Primary
            } else {
                NodeRole::Replica
            };
            state.lag_bytes = self.bytes_between(member.acknowledged, self.last_lsn());
            if index != node {
                states.push(state);
            }
        }
        self.call(node, async move |manager| {
            // The manager may read either clock.
            let now = tokio::time::Instant::now().into_std().max(Instant::now());
            for state in states.iter_mut().filter(|it| it.health == Healthy) {
                state.last_heartbeat = now;
            }
            set_states(&manager, states).await;
        })
    }

    fn bytes_between(&self, lsn: u64, later: u64) -> u64 {
        let sizes = self.sizes.iter().take(later as usize).skip(lsn as usize);
        sizes.sum::<usize>() as u64
    }

    /// Returns a count of the node's elections. No essential rule needs it, so it may be unwritten.
    fn elections(&self, node: usize) -> u64 {
        let manager = self.manager(node);
        let mut call: Call<'_, u64> =
            Box::pin(self.network.elections(self.members[node].id, &manager));
        let count = catch_unwind(AssertUnwindSafe(|| self.poll(node, &mut call)));
        count.ok().flatten().unwrap_or(self.members[node].elections)
    }

    /// Returns the running replicas that have stood for election since the primary took office.
    fn candidates(&self) -> Vec<usize> {
        let mut nodes = self.running();
        nodes.retain(|&it| it != self.primary && self.elections(it) > self.members[it].elections);
        nodes
    }

    /// Returns the running nodes that hold every record, by falling priority.
    pub fn up_to_date(&self) -> Vec<usize> {
        let mut nodes = self.running();
        nodes.retain(|&node| self.members[node].acknowledged == self.last_lsn());
        nodes.sort_by_key(|&node| std::cmp::Reverse(self.members[node].priority));
        nodes
    }

    fn index_of(&self, id: NodeId) -> Option<usize> {
        self.members.iter().position(|it| it.id == id)
    }

    pub fn promote(&mut self, node: usize) -> Outcome {
        let is_calm = self.is_majority(self.running().len()) && self.candidates().is_empty();
        if !HAS_OPERATOR || node == self.primary || !self.is_running(node) || !is_calm {
            return Ok(());
        }
        self.note(node, "promote");
        self.describe_to(node)?;
        self.watches_roles = false;
        let answer = self.call(node, async |manager| manager.promote().await)?;
        if answer.is_ok() {
            self.idle(1)?;
        }
        self.watches_roles = true;

        let primary = self.members[self.primary].id.0;
        let are_both_leading = self.leads(node) && self.leads(self.primary);
        let sees_primary = self.call(node, async move |manager| {
            shows(&manager, primary, |it| {
                it.health == Healthy && it.role == NodeRole::Primary
            })
            .await
        })?;
        if are_both_leading && sees_primary {
            let problem = format!(
                "promote returned {answer:?} and made {} a second primary, although its \
                 `replicas` shows that node {primary} is a healthy one",
                self.name(node)
            );
            return Err(Stop::Broken(Rule::PromoteIsSafe, problem));
        }
        Ok(())
    }

    pub fn end_primary(&mut self, death: Death) -> Outcome {
        self.watches_roles = false;
        let primary = self.primary;
        self.members[primary].acknowledged = self.last_lsn();
        match death {
            Death::Freeze => {
                self.note(primary, "freezes for good");
                self.members[primary].state = State::Dead;
            }
            Death::DemoteAndCrash if HAS_OPERATOR => {
                self.note(primary, "demote");
                let _ = self.call(primary, async |manager| manager.demote().await)?;
                self.write_on_replica(primary, WriteCall::Replicate)?;
                self.crash(primary);
            }
            Death::Crash | Death::DemoteAndCrash => self.crash(primary),
        }
        // The last messages arrive.
        self.idle(1)
    }

    /// Starts the nodes that have never run, each with a part of the log. Returns those that lack
    /// a record for certain.
    fn start_stale_nodes(&mut self) -> Outcome<Vec<usize>> {
        let held = self.replicas().map(|it| it.acknowledged).max().unwrap_or(0);
        let mut stale = Vec::new();
        for node in 0..self.members.len() {
            if self.members[node].state != State::Unstarted || held == 0 {
                continue;
            }
            let count = self.run.pick(&[0, held / 2, held - 1]);
            self.note(node, format!("starts, and applies {count} records"));
            self.launch(node);
            for lsn in 1..=count {
                let record = record(lsn, self.sizes[lsn as usize - 1]);
                let applied = self.call(node, async |manager| manager.apply(record).await)?;
                applied.map_err(|_| Stop::Open)?;
            }
            self.members[node].acknowledged = count;
            stale.push(node);
        }
        Ok(stale)
    }

    /// Makes the `call` on `node`. Returns `None` if it does not return.
    pub fn attempt(&mut self, node: usize, call: ElectionCall) -> Outcome<Option<Answer>> {
        self.describe_to(node)?;
        self.try_call(node, async move |manager| match call {
            ElectionCall::StartElection => manager.start_election().await,
            ElectionCall::AutoFailover => manager.auto_failover().await,
        })
    }

    pub fn fail_over(
        &mut self,
        death: Death,
        call: ElectionCall,
        candidate: Option<usize>,
    ) -> Outcome {
        // An election that is under way may have votes from nodes that have stopped since.
        let is_calm = self.candidates().is_empty();
        if candidate.is_none() {
            let survivors = self.replicas().filter(|it| it.state != State::Dead).count();
            if !self.is_majority(survivors) {
                return Ok(());
            }
            self.resume_all()?;
            self.catch_up(false)?;
        }
        self.end_primary(death)?;
        if !HAS_OPERATOR {
            let successor = self.await_successor(call, candidate, is_calm)?;
            return self.install(successor);
        }
        let stale = self.start_stale_nodes()?;

        let candidate = candidate.filter(|&node| self.is_running(node));
        if let Some(node) = candidate.filter(|_| is_calm) {
            let answer = self.attempt(node, call)?;
            self.note(node, format!("{call} gives {}", show(&answer)));
            self.judge(node, call, answer.and_then(Result::ok), &stale)?;
        }
        self.resume_all()?;
        let successor = self.find_successor(call)?;
        self.install(successor)
    }

    /// Checks the node that a `call` on `node` has `named`, or has made the primary.
    fn judge(
        &self,
        node: usize,
        call: ElectionCall,
        named: Option<NodeId>,
        stale: &[usize],
    ) -> Outcome {
        let named = named.and_then(|id| self.index_of(id));
        // A manager may still believe in an earlier primary, and name that.
        let named = named.filter(|&it| !self.members[it].has_led);
        let Some(winner) = self.leads(node).then_some(node).or(named) else {
            return Ok(());
        };
        let rule = match call {
            ElectionCall::StartElection => Rule::WinnersHaveVotes,
            ElectionCall::AutoFailover => Rule::FailoversAreSafe,
        };
        let choice = format!("{call} on {} chose {}", self.name(node), self.name(winner));
        if !self.is_running(winner) {
            return Err(Stop::Broken(
                rule,
                format!("{choice}, which is not running"),
            ));
        }

        // Another candidate may have won meanwhile, and brought the stale nodes up to date.
        let is_stale = stale.contains(&winner) && self.candidates().iter().all(|&it| it == node);
        let lsn = self.members[winner].acknowledged;
        let limit = self.settings.max_lag_bytes;
        let must_object = |held| match call {
            ElectionCall::StartElection => held > lsn,
            // A manager may measure the lag in bytes or in LSNs.
            ElectionCall::AutoFailover => {
                held > lsn + limit && self.bytes_between(lsn, held) > limit
            }
        };
        let victory = self.victory(choice, lsn, |held| is_stale && must_object(held));
        victory.judge(rule)
    }

    /// Describes the victory of a node at `lsn`. A node `must_object` to it by the LSN that it holds.
    pub fn victory(
        &self,
        description: String,
        lsn: u64,
        must_object: impl Fn(u64) -> bool,
    ) -> Victory {
        let running = self.running();
        let objectors = running
            .iter()
            .filter(|&&it| must_object(self.members[it].acknowledged));
        Victory {
            description,
            lsn,
            cluster_size: self.members.len(),
            running: running.len(),
            objectors: objectors.count(),
        }
    }

    /// Repeats the `call` on the nodes that are up to date, until one of them wins.
    fn find_successor(&mut self, call: ElectionCall) -> Outcome<usize> {
        let eligible = self.up_to_date();
        if self.is_in_doubt || !self.is_majority(eligible.len()) {
            return Err(Stop::Open);
        }
        // Earlier votes may bind the voters for a while, during which further nodes stand.
        let is_first_election = self.primary == 0 && self.candidates().is_empty();
        let mut node = eligible[0];
        let mut answer = None;
        let mut attempts = 0;
        let mut winner = None;
        let mut is_tied = self.members[node].priority == self.members[eligible[1]].priority;
        let mut try_again = |cluster: &mut Self| {
            winner = cluster.running().into_iter().find(|&it| cluster.leads(it));
            if winner.is_some() {
                return Ok(true);
            }
            answer = cluster.attempt(node, call)?;
            attempts += 1;
            if attempts == 1 {
                cluster.note(node, format!("{call} gives {}", show(&answer)));
            }
            // The syllabus has no terms, and so no way out of a split vote.
            if attempts == 1 || !is_first_election {
                is_tied |= cluster.candidates().iter().any(|&other| other != node);
            }
            let named = answer
                .clone()
                .and_then(Result::ok)
                .and_then(|id| cluster.index_of(id));
            let named = named.filter(|&it| cluster.is_running(it));
            winner = named.filter(|&it| call == ElectionCall::StartElection || cluster.leads(it));
            if winner.is_some() || answer.is_none() || is_tied && attempts >= 10 {
                return Ok(true);
            }

            // The voters may have to learn that the primary is dead, or may prefer another node.
            for voter in cluster.running() {
                cluster.describe_to(voter)?;
            }
            let turn = if is_first_election { attempts / 10 } else { 0 };
            node = named.unwrap_or(eligible[turn % eligible.len()]);
            cluster.idle(2)?;
            Ok(false)
        };
        self.wait_patiently(self.settings.election_timeout * 10, &mut try_again)?;

        if winner.is_none() && (is_tied || !self.counts_lost_elections(eligible[0])?) {
            return Err(Stop::Open);
        }
        winner.ok_or_else(|| {
            let problem = format!(
                "the primary is dead, and {} of the {} nodes are running and up to date, but none \
                 of them has won. The last call of {call} gave {}",
                eligible.len(),
                self.members.len(),
                show(&answer)
            );
            Stop::Stalled(Rule::SuccessorIsFound, problem)
        })
    }

    /// Whether a lost election shows in the statistics. If not, a split vote may have gone unseen.
    fn counts_lost_elections(&mut self, node: usize) -> Outcome<bool> {
        let before = self.elections(node);
        let answer = self.attempt(node, ElectionCall::StartElection)?;
        Ok(!matches!(answer, Some(Err(_))) || self.elections(node) > before)
    }

    /// Continues the history under the `winner`, whom `start_election` need not have promoted.
    fn install(&mut self, winner: usize) -> Outcome {
        if HAS_OPERATOR && !self.leads(winner) {
            self.describe_to(winner)?;
            let _ = self.call(winner, async |manager| manager.promote().await)?;
        }
        if !self.up_to_date().contains(&winner) {
            return Err(Stop::Open);
        }
        self.note(winner, "is the new primary");
        self.primary = winner;
        self.members[winner].has_led = true;
        self.idle(2)?;
        for node in self.running() {
            self.members[node].elections = self.elections(node);
        }
        self.watches_roles = true;
        self.tick()
    }
}

fn show(answer: &Option<Answer>) -> String {
    match answer {
        Some(answer) => format!("{answer:?}"),
        None => "no result in ten election timeouts".to_owned(),
    }
}
