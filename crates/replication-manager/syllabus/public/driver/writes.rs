//! Writes records, and checks that they are acknowledged and arrive.

use super::super::version::{HAS_OPERATOR, WAITS_EXACTLY};
use super::cluster::{Call, Cluster, State};
use super::rules::{FinishedWrite, Outcome, Rule, Stop, WriteAnswer};
use super::steps::WriteCall;
use super::table::shows;
use crate::ReplicationMode::{Asynchronous, SemiSync, Synchronous};
use crate::{Lsn, NodeRole, ReplicationError, WalRecord};

/// A failed write may take all of `sync_timeout`, so a history has only this many.
const MAX_FAILED_WRITES: u32 = 2;

/// A call that may wait for acknowledgements of the record at `lsn`.
struct Waiter {
    name: String,
    lsn: u64,
    /// It may not succeed with fewer acknowledgements.
    required: usize,
    /// It must succeed with this many.
    enough: usize,
    call: Call<'static, WriteAnswer>,
}

pub fn record(lsn: u64, size: usize) -> WalRecord {
    WalRecord {
        lsn: Lsn(lsn),
        data: (0..size).map(|index| (index as u64 + lsn) as u8).collect(),
        timestamp: 1000 + lsn,
    }
}

impl Cluster<'_> {
    fn write_call(
        &self,
        node: usize,
        call: WriteCall,
        record: WalRecord,
    ) -> Call<'static, WriteAnswer> {
        let manager = self.manager(node);
        Box::pin(async move {
            match call {
                WriteCall::Replicate => manager.replicate(record).await,
                WriteCall::ReplicateSync => manager.replicate_sync(record).await,
            }
        })
    }

    /// How many replicas a call for "all" of them must wait for. The syllabus version lets it leave
    /// out former primaries.
    fn all_required(&self) -> usize {
        self.replicas()
            .filter(|it| WAITS_EXACTLY || !it.has_led)
            .count()
    }

    /// Prepares the write of the next record.
    fn next_write(&mut self, call: WriteCall, size: usize) -> Waiter {
        self.sizes.push(size);
        let lsn = self.last_lsn();
        let all = self.members.len() - 1;
        let (required, enough) = match (call, self.settings.mode) {
            (_, Synchronous) if WAITS_EXACTLY => (all, all),
            (_, SemiSync) | (WriteCall::ReplicateSync, _) if WAITS_EXACTLY => (1, 1),
            (WriteCall::Replicate, Synchronous) => (0, all),
            (WriteCall::Replicate, SemiSync | Asynchronous) => (0, 1),
            (WriteCall::ReplicateSync, Synchronous) => (self.all_required(), all),
            (WriteCall::ReplicateSync, SemiSync | Asynchronous) => (1, all),
        };
        Waiter {
            name: format!("{call}(Lsn({lsn})) on {}", self.name(self.primary)),
            lsn,
            required,
            enough,
            call: self.write_call(self.primary, call, record(lsn, size)),
        }
    }

    /// Waits for a call on the primary, and judges its answer.
    fn finish(&mut self, mut waiter: Waiter) -> Outcome<WriteAnswer> {
        let mut answer = None;
        let mut acknowledged_since = None;
        self.wait_patiently(self.settings.sync_timeout * 10, &mut |cluster| {
            let holders = cluster
                .replicas()
                .filter(|it| it.state == State::Running && it.acknowledged >= waiter.lsn);
            let is_acknowledged = holders.count() >= waiter.enough;
            acknowledged_since = is_acknowledged.then(|| acknowledged_since.unwrap_or(cluster.now));
            answer = cluster.poll(cluster.primary, &mut waiter.call);
            Ok(answer.is_some())
        })?;
        let name = &waiter.name;
        let Some(answer) = answer else {
            let problem = format!("{name} has not returned after ten times `sync_timeout`");
            return Err(Stop::Broken(Rule::WritesWait, problem));
        };

        let reached = self.replicas().filter(|it| {
            let limit = if WAITS_EXACTLY {
                it.acknowledged
            } else {
                it.within_reach
            };
            limit >= waiter.lsn
        });
        // An acknowledgement that arrives shortly before the deadline may come too late.
        let margin = self.settings.sync_timeout * 3 / 4;
        let write = FinishedWrite {
            name,
            answer: &answer,
            required: waiter.required,
            reached: reached.count(),
            was_acknowledged_early: acknowledged_since.is_some_and(|it| self.now > it + margin),
        };
        write.judge()?;
        if answer.is_err() {
            self.run.step(format!("{name} returns {answer:?}"));
            self.failed_writes += 1;
        }
        Ok(answer)
    }

    fn write(&mut self, call: WriteCall, size: usize) -> Outcome<WriteAnswer> {
        let waiter = self.next_write(call, size);
        let answer = self.finish(waiter)?;
        self.is_in_doubt = answer.is_err();
        if self.is_in_doubt {
            self.tick()?;
        }
        Ok(answer)
    }

    /// Whether the next LSN is known, and the history can afford another failed write.
    fn may_write(&self) -> bool {
        !self.is_in_doubt && self.failed_writes < MAX_FAILED_WRITES
    }

    pub fn write_many(&mut self, call: WriteCall, size: usize, count: usize) -> Outcome {
        if self.may_write() {
            let first = self.last_lsn() + 1;
            let text = format!("{count} × {call} of {size} bytes, from Lsn({first}) on");
            self.note(self.primary, text);
        }
        for _ in 0..count {
            if self.may_write() && self.write(call, size)?.is_err() {
                break;
            }
        }
        Ok(())
    }

    /// Begins several calls of `replicate_sync` before the first has returned.
    pub fn write_overlapping(&mut self) -> Outcome {
        if !self.may_write() || self.running().len() < self.members.len() {
            return Ok(());
        }
        let [first, second, third, mut last] =
            [(); 4].map(|()| self.next_write(WriteCall::ReplicateSync, 3));
        last.name = format!("one of 4 overlapping calls up to {}", last.name);
        let text = format!("4 × replicate_sync at once, from Lsn({}) on", first.lsn);
        self.note(self.primary, text);
        let call = last.call;
        last.call = Box::pin(async {
            let answers = tokio::join!(first.call, second.call, third.call, call);
            answers.0.and(answers.1).and(answers.2).and(answers.3)
        });
        // A manager may refuse a record while it is busy with the one before.
        self.finish(last)?.map_err(|_| Stop::Open)
    }

    pub fn wait_for_sync(&mut self, age: u64) -> Outcome {
        let lsn = self.last_lsn().saturating_sub(age);
        if lsn == 0 || !self.may_write() {
            return Ok(());
        }
        let manager = self.manager(self.primary);
        let waiter = Waiter {
            name: format!("wait_for_sync(Lsn({lsn})) on {}", self.name(self.primary)),
            lsn,
            required: self.all_required(),
            enough: self.members.len() - 1,
            // The syllabus version gives this call no deadline of its own.
            call: {
                let limit = self.settings.sync_timeout;
                Box::pin(async move {
                    let wait = tokio::time::timeout(limit, manager.wait_for_sync(Lsn(lsn)));
                    wait.await.unwrap_or(Err(ReplicationError::SyncTimeout))
                })
            },
        };
        self.run.step(&waiter.name);
        self.finish(waiter).map(drop)
    }

    pub fn write_on_replica(&mut self, node: usize, call: WriteCall) -> Outcome {
        if !self.is_running(node) || self.role(node) != Some(NodeRole::Replica) {
            return Ok(());
        }
        let lsn = self.last_lsn() + 1;
        let name = format!("{call}(Lsn({lsn})) on {}", self.name(node));
        self.run.step(&name);
        let write = self.write_call(node, call, record(lsn, 3));
        let answer = self.call(node, async |_| write.await)?;
        if answer.is_ok() && self.role(node) == Some(NodeRole::Replica) {
            let problem = format!("{name} returned Ok, but that node is a replica");
            return Err(Stop::Broken(Rule::OnlyThePrimaryWrites, problem));
        }
        let has_primary = self.is_running(self.primary) && self.watches_roles;
        if answer.is_ok() || !has_primary || !HAS_OPERATOR {
            return Ok(());
        }

        // A replica that has kept the refused record gives that away in its heartbeats.
        self.idle(2)?;
        let id = self.members[node].id.0;
        let has_record = self.call(self.primary, async move |manager| {
            shows(&manager, id, |it| it.applied_lsn == Lsn(lsn)).await
        })?;
        if has_record {
            let problem = format!(
                "{name} returned {answer:?}, but the primary's `replicas` now shows that the \
                 replica has applied that record"
            );
            return Err(Stop::Broken(Rule::OnlyThePrimaryWrites, problem));
        }
        Ok(())
    }

    /// Returns a running replica that has not acknowledged the last record.
    fn lagging_replica(&self) -> Option<usize> {
        let lags = |&node: &usize| self.members[node].acknowledged < self.last_lsn();
        self.running()
            .into_iter()
            .filter(|&node| node != self.primary)
            .find(lags)
    }

    /// Waits for as long as the running replicas catch up. Returns one that has stopped doing so.
    pub fn catch_up(&mut self, is_patient: bool) -> Outcome<Option<usize>> {
        let total = |cluster: &Self| cluster.replicas().map(|it| it.acknowledged).sum::<u64>();
        let mut best = total(self);
        while let Some(node) = self.lagging_replica() {
            let mut has_progressed = |cluster: &mut Self| Ok(total(cluster) > best);
            let time = self.settings.election_timeout;
            let has_progressed = if is_patient {
                self.wait_patiently(time * 10, &mut has_progressed)?
            } else {
                self.wait(time, &mut has_progressed)?
            };
            if !has_progressed {
                return Ok(Some(node));
            }
            best = total(self);
        }
        Ok(None)
    }

    /// Ends the faults. The primary must then accept a record, and bring its replicas up to date.
    pub fn finish_the_job(&mut self) -> Outcome {
        self.resume_all()?;
        let is_complete = self.members.iter().all(|it| it.state == State::Running);
        if !is_complete && self.settings.mode == Synchronous {
            return Ok(());
        }
        let call = if is_complete {
            WriteCall::ReplicateSync
        } else {
            WriteCall::Replicate
        };

        // A manager may need a new record to notice that a replica lacks older ones, and may refuse
        // writes until its replicas are back. So the third attempt must bring them up to date, and
        // the fourth must succeed.
        let mut answer = Ok(());
        for attempt in 1..=4 {
            if self.is_in_doubt {
                self.catch_up(false)?;
            }
            // The manager may have dropped a record that no replica has received by now.
            let dropped = self.is_in_doubt.then(|| self.sizes.pop()).flatten();
            let size = dropped.unwrap_or(3);
            let lsn = self.last_lsn() + 1;
            self.note(self.primary, format!("{call}(Lsn({lsn}))"));
            self.is_in_slow_motion = attempt == 4;
            answer = self.write(call, size)?;
            self.is_in_slow_motion = false;
            if matches!(answer, Err(ReplicationError::LagTooHigh(_))) {
                return Err(Stop::Open);
            }

            match self.catch_up(attempt >= 3)? {
                None if answer.is_ok() => return Ok(()),
                Some(node) if attempt >= 3 => {
                    let problem = format!(
                        "{} is running, and the primary was given {} records, but that \
                         node acknowledges none beyond LSN {}",
                        self.name(node),
                        self.last_lsn(),
                        self.members[node].acknowledged
                    );
                    return Err(Stop::Stalled(Rule::RecordsArrive, problem));
                }
                _ => {}
            }
        }
        let problem = format!(
            "the faults have stopped and enough replicas are running, but the fourth {call} still \
             returned {answer:?}"
        );
        Err(Stop::Stalled(Rule::WritesSucceed, problem))
    }
}
