//! Makes random calls to locks and elections. Any waiting call may win, so the rules are checked
//! directly, without the reference.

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

/// A step of a run. All leases are granted at the start, and `lease` is an index into `TTLS`.
#[derive(Debug, Clone, Copy)]
enum Call {
    Acquire { resource: Resource, lease: usize },
    DropWaitingCalls { lease: usize },
    Revoke { lease: usize },
    KeepAlive { lease: usize },
}

/// The time between two calls. The rules are checked at the end of each step.
const STEP_SECS: u64 = 10;
const LEASES: usize = 5;
/// The TTL of each lease, in seconds. They all expire early in a step, which leaves a waiting call
/// time to take over before the next check.
const TTLS: [u64; LEASES] = [9_003, 63, 9_003, 103, 9_003];
/// The leases that can expire during a run.
const SHORT_LEASES: [usize; 2] = [1, 3];
/// The candidate of each lease. Several share a name, which must not make them the same leader.
const CANDIDATES: [&str; LEASES] = ["x", "x", "é/y", "", "x"];
const ELECTION: &str = "shards";

/// The arguments of a call of `lock` or `campaign`.
#[derive(Clone, Copy, PartialEq)]
struct Claim {
    resource: Resource,
    lease: usize,
}

struct WaitingCall {
    claim: Claim,
    task: JoinHandle<Result<u64, RegistryError>>,
}

/// A call that has returned a fencing token.
#[derive(Clone, Copy)]
struct Win {
    claim: Claim,
    token: u64,
}

struct Run {
    registry: Arc<ServiceRegistry>,
    only_essential: bool,
    lease_ids: Vec<u64>,
    /// The second at which each lease ends.
    ends: [u64; LEASES],
    /// The seconds since the start.
    now: u64,
    waiting: Vec<WaitingCall>,
    dropped: Vec<Claim>,
    /// All wins so far, including those of leases that have ended.
    wins: Vec<Win>,
}

impl Run {
    async fn call(&mut self, call: Call) {
        match call {
            Call::Acquire { resource, lease } => self.acquire(Claim { resource, lease }),
            Call::DropWaitingCalls { lease } => {
                for call in self
                    .waiting
                    .extract_if(.., |call| call.claim.lease == lease)
                {
                    call.task.abort();
                    self.dropped.push(call.claim);
                }
            }
            Call::Revoke { lease } => {
                let _ = self.registry.lease_revoke(self.lease_ids[lease]).await;
                self.ends[lease] = 0;
            }
            Call::KeepAlive { lease } => {
                if self.is_alive(lease) {
                    let _ = self.registry.lease_keepalive(self.lease_ids[lease]).await;
                    self.ends[lease] = self.now + TTLS[lease];
                }
            }
        }
    }

    /// Starts a call of `lock` or `campaign`, unless the same call is already waiting.
    fn acquire(&mut self, claim: Claim) {
        if self.waiting.iter().any(|call| call.claim == claim) {
            return;
        }
        let registry = Arc::clone(&self.registry);
        let id = self.lease_ids[claim.lease];
        let candidate = CANDIDATES[claim.lease];
        let task = tokio::spawn(async move {
            match claim.resource {
                Resource::Lock(name) => registry.lock(name, id).await,
                Resource::Election(name) => registry.campaign(name, candidate, id).await,
            }
        });
        self.waiting.push(WaitingCall { claim, task });
    }

    fn is_alive(&self, lease: usize) -> bool {
        self.ends[lease] > self.now
    }

    /// The live lease that has won `resource`, if any.
    fn holder(&self, resource: Resource) -> Option<usize> {
        self.wins
            .iter()
            .find(|win| win.claim.resource == resource && self.is_alive(win.claim.lease))
            .map(|win| win.claim.lease)
    }

    /// Lets a step pass, and checks both the calls that have returned and those that have not.
    async fn finish_step(&mut self) -> Result<(), String> {
        sleep(seconds(STEP_SECS)).await;
        self.now += STEP_SECS;

        self.collect_results().await?;
        for call in &self.waiting {
            self.check_may_wait(call.claim)?;
        }
        if !self.only_essential {
            self.check_leader().await?;
        }
        Ok(())
    }

    /// Checks the calls that have returned, and records their wins.
    async fn collect_results(&mut self) -> Result<(), String> {
        // The order of the wins within one step is unknown, so their tokens are not compared.
        let earlier_wins = self.wins.clone();
        for call in std::mem::take(&mut self.waiting) {
            if !call.task.is_finished() {
                self.waiting.push(call);
                continue;
            }

            let Claim { resource, lease } = call.claim;
            let result = call.task.await;
            let actual = format!("lease {lease} gets {result:?} for {resource:?}");
            if let Ok(Ok(token)) = result {
                let win = Win {
                    claim: call.claim,
                    token,
                };
                self.check_win(win, &earlier_wins, &actual)?;
                self.wins.push(win);
            } else if self.is_alive(lease) && !self.only_essential {
                return Err(format!(
                    "{actual}, expected the call to wait or succeed, because its lease is alive"
                ));
            }
        }
        Ok(())
    }

    /// Checks that a call was allowed to win, and got a valid token. `actual` describes its result.
    fn check_win(&self, win: Win, earlier_wins: &[Win], actual: &str) -> Result<(), String> {
        let Claim { resource, lease } = win.claim;
        let ended_before_this_step = self.ends[lease] + STEP_SECS <= self.now;
        if ended_before_this_step {
            return Err(format!(
                "{actual}, expected an error, because the lease has ended"
            ));
        }
        if self.is_alive(lease)
            && let Some(other) = self.holder(resource)
            && other != lease
        {
            return Err(format!(
                "{actual}, expected the call to wait, because lease {other} is the holder"
            ));
        }

        for earlier in earlier_wins
            .iter()
            .filter(|it| it.claim.resource == resource)
        {
            let is_valid = if earlier.claim.lease == lease {
                win.token == earlier.token || self.only_essential
            } else {
                win.token > earlier.token
            };
            if !is_valid {
                return Err(format!(
                    "{actual} after lease {} got {}. A new holder must get a greater token, and a \
                     holder that calls again must get the same token",
                    earlier.claim.lease, earlier.token
                ));
            }
        }
        Ok(())
    }

    fn check_may_wait(&self, Claim { resource, lease }: Claim) -> Result<(), String> {
        let holder = self.holder(resource);
        let may_wait = if self.only_essential {
            // It is a mistake if a dropped call wins, but there is still only one holder.
            let dropped_call_may_hold = self
                .dropped
                .iter()
                .any(|claim| claim.resource == resource && self.is_alive(claim.lease));
            holder.is_some() || dropped_call_may_hold || !self.is_alive(lease)
        } else {
            holder.is_some_and(|holder| holder != lease)
        };
        if !may_wait {
            return Err(testbed::no_progress(format!(
                "lease {lease} is still waiting for {resource:?}, although no other lease holds it"
            )));
        }
        Ok(())
    }

    async fn check_leader(&self) -> Result<(), String> {
        let actual = self.registry.leader(ELECTION).await;
        let holder = self.holder(Resource::Election(ELECTION));
        let expected = holder.map(|lease| CANDIDATES[lease]).ok_or("KeyNotFound");
        match (&actual, expected) {
            (Ok(name), Ok(candidate)) if name == candidate => Ok(()),
            (Err(RegistryError::KeyNotFound(_)), Err(_)) => Ok(()),
            _ => Err(format!("`leader` is {actual:?}, expected {expected:?}")),
        }
    }
}

async fn run(calls: &[Call], only_essential: bool) -> Result<(), Difference> {
    let mut run = Run {
        registry: registry(),
        only_essential,
        lease_ids: Vec::new(),
        ends: TTLS,
        now: 0,
        waiting: Vec::new(),
        dropped: Vec::new(),
        wins: Vec::new(),
    };
    for ttl in TTLS {
        run.lease_ids.push(lease(&run.registry, ttl).await);
    }

    for (after, call) in (1..).zip(calls) {
        run.call(*call).await;
        if let Err(error) = run.finish_step().await {
            let message =
                format!("with one call every {STEP_SECS} s and the TTLs {TTLS:?}, {error}. (1.10)");
            return Err(Difference { after, message });
        }
    }
    Ok(())
}

/// Checks the rules of section 1.10. With `only_essential`, it checks just that there is at most
/// one holder, and that a waiting call takes over with a greater token.
#[track_caller]
pub(crate) fn check_holders(only_essential: bool) {
    let calls = move || {
        // Confusing a name with its prefix does not break the essential rule.
        let second = Resource::Lock(if only_essential { "other" } else { "file2" });
        let resource = prop_oneof![
            2 => Just(Resource::Lock("file")),
            2 => Just(Resource::Election(ELECTION)),
            1 => Just(second),
        ];
        let call = prop_oneof![
            8 => (resource, 0..LEASES)
                .prop_map(|(resource, lease)| Call::Acquire { resource, lease }),
            2 => (0..LEASES).prop_map(|lease| Call::DropWaitingCalls { lease }),
            3 => (0..LEASES).prop_map(|lease| Call::Revoke { lease }),
            1 => select(SHORT_LEASES.to_vec()).prop_map(|lease| Call::KeepAlive { lease }),
        ];
        vec(call, 4..16)
    };

    // A solution that polls takes more real time, and so gets fewer runs. After a failure, no run
    // is skipped, because shrinking must be able to repeat it.
    let start = Instant::now();
    let has_failed = AtomicBool::new(false);
    testbed::compare("holders", 150, calls, move |calls| {
        if start.elapsed() > seconds(2) && !has_failed.load(Relaxed) {
            return Ok(());
        }
        let result = testbed::paused_runtime!().block_on(run(calls, only_essential));
        if result.is_err() {
            has_failed.store(true, Relaxed);
        }
        result
    });
}
