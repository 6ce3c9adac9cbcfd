//! Random calls to locks and elections, one each 10 s. Any waiting call may win, so the rules are checked directly.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Instant;

use testbed::Difference;
use testbed::strategy::{Just, Strategy, prop_oneof, select, vec};
use tokio::task::JoinHandle;
use tokio::time::sleep;

use super::{lease, registry, seconds};
use crate::{RegistryError, ServiceRegistry};

#[derive(Debug, Clone, Copy, PartialEq)]
enum Resource {
    Lock(&'static str),
    Election(&'static str),
}

/// The leases 0 to 4 are granted at the start.
#[derive(Debug, Clone, Copy)]
enum Call {
    Acquire { resource: Resource, lease: usize },
    DropWaitingCalls { lease: usize },
    Revoke { lease: usize },
    KeepAlive { lease: usize },
}

/// No lease ends in the 6 s before the rules are checked.
const TTLS: [u64; 5] = [9_003, 63, 9_003, 103, 9_003];
/// Several leases name the same candidate.
const CANDIDATES: [&str; 5] = ["x", "x", "é/y", "", "x"];

type WaitingCall = JoinHandle<Result<u64, RegistryError>>;

struct Run {
    registry: Arc<ServiceRegistry>,
    leases: Vec<u64>,
    /// The second at which each lease ends.
    ends: [u64; 5],
    now: u64,
    waiting: Vec<(Resource, usize, WaitingCall)>,
    dropped: Vec<(Resource, usize)>,
    /// With their tokens, also those whose lease has ended.
    holders: Vec<(Resource, usize, u64)>,
}

impl Run {
    async fn call(&mut self, call: Call) {
        match call {
            Call::Acquire { resource, lease }
                if !self
                    .waiting
                    .iter()
                    .any(|it| (it.0, it.1) == (resource, lease)) =>
            {
                let (registry, id) = (Arc::clone(&self.registry), self.leases[lease]);
                let task = tokio::spawn(async move {
                    match resource {
                        Resource::Lock(name) => registry.lock(name, id).await,
                        Resource::Election(name) => {
                            registry.campaign(name, CANDIDATES[lease], id).await
                        }
                    }
                });
                self.waiting.push((resource, lease, task));
            }
            Call::DropWaitingCalls { lease } => {
                for (resource, _, task) in self.waiting.extract_if(.., |it| it.1 == lease) {
                    task.abort();
                    self.dropped.push((resource, lease));
                }
            }
            Call::Revoke { lease } => {
                let _ = self.registry.lease_revoke(self.leases[lease]).await;
                self.ends[lease] = 0;
            }
            Call::KeepAlive { lease } if self.ends[lease] > self.now => {
                let _ = self.registry.lease_keepalive(self.leases[lease]).await;
                self.ends[lease] = self.now + TTLS[lease];
            }
            _ => {}
        }
    }

    fn holder(&self, resource: Resource) -> Option<usize> {
        let mut holders = self.holders.iter();
        holders
            .find(|it| it.0 == resource && self.ends[it.1] > self.now)
            .map(|it| it.1)
    }

    /// Lets 10 s pass, and checks the calls that have returned and those that have not.
    async fn check(&mut self, only_essential: bool) -> Result<(), String> {
        sleep(seconds(10)).await;
        self.now += 10;
        let earlier = self.holders.clone();
        for (resource, lease, task) in std::mem::take(&mut self.waiting) {
            if !task.is_finished() {
                self.waiting.push((resource, lease, task));
                continue;
            }
            let (result, lives) = (task.await, self.ends[lease] > self.now);
            let got = format!("lease {lease} gets {result:?} for {resource:?}");
            let Ok(Ok(token)) = result else {
                if lives && !only_essential {
                    return Err(format!(
                        "{got}, expected the call to wait or succeed, because its lease is alive"
                    ));
                }
                continue;
            };
            if self.ends[lease] + 10 <= self.now {
                return Err(format!(
                    "{got}, expected an error, because the lease has ended"
                ));
            }
            if lives
                && let Some(other) = self.holder(resource)
                && other != lease
            {
                return Err(format!(
                    "{got}, expected the call to wait, because lease {other} is the holder"
                ));
            }
            for &(_, other, old) in earlier.iter().filter(|it| it.0 == resource) {
                let is_wrong = match other == lease {
                    true => token != old && !only_essential,
                    false => token <= old,
                };
                if is_wrong {
                    return Err(format!(
                        "{got} after lease {other} got {old}. A new holder must get a greater token, and a \
                         holder that calls again must get the same token"
                    ));
                }
            }
            self.holders.push((resource, lease, token));
        }
        for &(resource, lease, _) in &self.waiting {
            let may_be_taken = self
                .dropped
                .iter()
                .any(|it| it.0 == resource && self.ends[it.1] > self.now);
            let is_stuck = match only_essential {
                true => {
                    self.holder(resource).is_none() && self.ends[lease] > self.now && !may_be_taken
                }
                false => self.holder(resource).is_none_or(|holder| holder == lease),
            };
            if is_stuck {
                return Err(testbed::no_progress(format!(
                    "lease {lease} is still waiting for {resource:?}, although no other lease holds it"
                )));
            }
        }
        if !only_essential {
            let leader = self.registry.leader("shards").await;
            match (
                &leader,
                self.holder(Resource::Election("shards"))
                    .map(|lease| CANDIDATES[lease]),
            ) {
                (Ok(name), Some(expected)) if name == expected => {}
                (Err(RegistryError::KeyNotFound(_)), None) => {}
                (_, expected) => {
                    return Err(format!(
                        "`leader` is {leader:?}, expected {:?}",
                        expected.ok_or("KeyNotFound")
                    ));
                }
            }
        }
        Ok(())
    }
}

async fn run(calls: &[Call], only_essential: bool) -> Result<(), Difference> {
    let mut run = Run {
        registry: registry(),
        leases: Vec::new(),
        ends: TTLS,
        now: 0,
        waiting: Vec::new(),
        dropped: Vec::new(),
        holders: Vec::new(),
    };
    for ttl in TTLS {
        run.leases.push(lease(&run.registry, ttl).await);
    }
    for (after, call) in (1..).zip(calls) {
        run.call(*call).await;
        run.check(only_essential)
            .await
            .map_err(|broken| Difference {
                after,
                message: format!(
                    "with one call every 10 s and the TTLs {TTLS:?}, {broken}. (1.10)"
                ),
            })?;
    }
    Ok(())
}

/// With `only_essential`, just that there is one holder, and that a waiting call follows it with a greater token.
#[track_caller]
pub(crate) fn check_holders(only_essential: bool) {
    let calls = move || {
        let second = Resource::Lock(if only_essential { "other" } else { "file2" });
        let resource = prop_oneof![
            2 => Just(Resource::Lock("file")),
            2 => Just(Resource::Election("shards")),
            1 => Just(second),
        ];
        let call = prop_oneof![
            8 => (resource, 0..5_usize).prop_map(|(resource, lease)| Call::Acquire { resource, lease }),
            2 => (0..5_usize).prop_map(|lease| Call::DropWaitingCalls { lease }),
            3 => (0..5_usize).prop_map(|lease| Call::Revoke { lease }),
            1 => select(vec![1, 3]).prop_map(|lease| Call::KeepAlive { lease }),
        ];
        vec(call, 4..16)
    };
    // A waiting call may poll, which takes real time: such a solution gets fewer runs.
    let (start, has_failed) = (Instant::now(), AtomicBool::new(false));
    testbed::compare("holders", 150, calls, move |calls| {
        if start.elapsed() > seconds(2) && !has_failed.load(Relaxed) {
            return Ok(());
        }
        let result = testbed::paused_runtime!().block_on(run(calls, only_essential));
        result.inspect_err(|_| has_failed.store(true, Relaxed))
    });
}
