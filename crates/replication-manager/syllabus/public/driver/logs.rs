//! Checks that the replicas hold the records that they have acknowledged.

use super::super::version::read_log;
use super::cluster::Cluster;
use super::rules::{Outcome, Rule, Stop};
use super::steps::Death;
use super::writes::record;
use crate::Lsn;

impl Cluster<'_> {
    /// Checks that the replicas hold what they have acknowledged.
    pub fn check_logs(&mut self) -> Outcome {
        let mut replicas = self.running();
        replicas.retain(|&it| it != self.primary);
        for node in replicas {
            let held = self.members[node].acknowledged;
            let Some(log) = self.call(node, async |manager| read_log(&manager).await)? else {
                return self.check_log_by_vote();
            };
            let is_held = |&lsn: &u64| {
                let expected = record(lsn, self.sizes[lsn as usize - 1]);
                let actual = log.get(lsn as usize - 1);
                actual.is_some_and(|it| it.lsn == expected.lsn && it.data == expected.data)
            };
            if let Some(lsn) = (1..=held).find(|lsn| !is_held(lsn)) {
                let problem = format!(
                    "{} has acknowledged {held} records, but its log of {} records does not hold \
                     the one that was written at LSN {lsn}",
                    self.name(node),
                    log.len()
                );
                return Err(Stop::Broken(Rule::RecordsArrive, problem));
            }
        }
        Ok(())
    }

    /// Checks a log that the API does not show. Its node must refuse a candidate that is behind it.
    fn check_log_by_vote(&mut self) -> Outcome {
        self.end_primary(Death::Crash)?;
        let mut replicas = self.running();
        let (Some(voter), Some(&other)) = (replicas.pop(), replicas.first()) else {
            return Ok(());
        };
        // A replica may acknowledge a record shortly before it applies it.
        self.idle(2)?;
        for node in replicas {
            self.crash(node);
        }
        let (candidate, held) = (self.members[other].id, self.members[voter].acknowledged);

        // A voter may refuse everyone for as long as it believes that the primary is alive.
        let mut accepts_shorter_log = false;
        self.wait(self.settings.election_timeout * 2, &mut |cluster| {
            cluster.describe_to(voter)?;
            let mut vote =
                |lsn| cluster.call(voter, async move |it| it.vote(candidate, Lsn(lsn)).await);
            accepts_shorter_log = held > 0 && vote(held - 1)?;
            Ok(accepts_shorter_log || vote(held)?)
        })?;
        if !accepts_shorter_log {
            return Ok(());
        }

        // If a new node with one record grants such a vote too, the mistake is in `vote`.
        self.launch(voter);
        self.describe_to(voter)?;
        let ignores_log = self.call(voter, async move |manager| {
            let _ = manager.apply(record(1, 3)).await;
            manager.vote(candidate, Lsn(0)).await
        })?;
        let rule = if ignores_log {
            Rule::WinnersHaveVotes
        } else {
            Rule::RecordsArrive
        };
        let problem = format!(
            "{} has acknowledged {held} records, but then voted for a candidate that lacks the \
             last one",
            self.name(voter)
        );
        Err(Stop::Broken(rule, problem))
    }
}
