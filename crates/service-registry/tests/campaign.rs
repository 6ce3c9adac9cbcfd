//! Runs a registry under the faults of the handout, in virtual time. Instances register, take turns
//! with a lock, and increment a shared counter, while a client keeps a copy of their keys through a
//! watch.

use std::collections::{BTreeMap, BTreeSet};
use std::future::pending;
use std::pin::Pin;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use service_registry::{
    Compare, CompareResult, CompareTarget, GetOptions, HealthCheckDef, KeyValue, LeaseId, Prober,
    PutOptions, RegistryConfig, RegistryError, Revision, ServiceRegistration, ServiceRegistry,
    ServiceStatus, Transaction, TxnOp, WatchEvent, WatchHandle, WatchOptions, WatchResponse,
};
use testbed::campaign::Fault::{Cancellation, Crash, Delay, Loss, Pause, Refusal};
use testbed::campaign::{Campaign, Injector};
use testbed::{Random, lock, ms, paused_runtime};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

/// How much later than its TTL a lease may end (1.7).
const GRACE: Duration = Duration::from_millis(1010);
const MAX_PAUSE: Duration = Duration::from_secs(20);
/// The timeout of a call that is not cancelled, which is longer than any run.
const NEVER: Duration = Duration::from_secs(3_600);
/// How many times each instance registers and takes the lock.
const ROUNDS: usize = 3;
const FAULTY_SECS: u64 = 25;
/// After the faults, this leaves time for the longest pause, all turns, and a health check.
const RUN_SECS: u64 = 150;

type Check = Result<(), String>;
/// The keys below `/app/`.
type Keys = BTreeMap<String, KeyState>;

#[derive(Debug, Clone, PartialEq)]
struct KeyState {
    mod_revision: Revision,
    version: u64,
}

impl From<&KeyValue> for KeyState {
    fn from(kv: &KeyValue) -> Self {
        Self {
            mod_revision: kv.mod_revision,
            version: kv.version,
        }
    }
}

/// Applies an event to a copy. Returns `false` if it cannot be the next change of its key.
fn apply(copy: &mut Keys, event: &WatchEvent) -> bool {
    match event {
        WatchEvent::Put(kv) => {
            let old = copy.insert(kv.key.clone(), kv.into());
            kv.version == old.map_or(0, |old| old.version) + 1
        }
        WatchEvent::Delete { key, .. } => copy.remove(key).is_some(),
    }
}

/// What is checked at the end of a run.
#[derive(Debug, PartialEq)]
struct FinalState {
    finished_instances: usize,
    counter: u64,
    watchers_copy: Keys,
    statuses: Vec<ServiceStatus>,
}

struct FaultyProber(Injector);

impl Prober for FaultyProber {
    fn probe<'a>(
        &'a self,
        _: &'a HealthCheckDef,
    ) -> Pin<Box<dyn Future<Output = bool> + Send + 'a>> {
        let fault = self.0.at("a health check", &[Loss, Delay, Refusal]);
        Box::pin(async move {
            match fault {
                Some(fault) if fault.fault == Refusal => return false,
                Some(fault) if fault.fault == Loss => pending().await,
                Some(mut fault) => sleep(fault.duration(ms(100), MAX_PAUSE)).await,
                None => {}
            }
            true
        })
    }
}

/// What the registry has told its clients so far, against which its later answers are checked.
#[derive(Default)]
struct Promises {
    /// When each lease that has a key is due to end.
    ends: BTreeMap<LeaseId, Instant>,
    /// The id of the service that has each lease.
    services: BTreeMap<LeaseId, String>,
    /// The leases whose clients are paused or have crashed, and renew nothing.
    silent: BTreeSet<LeaseId>,
    /// The latest holder of the lock, and its token.
    holder: Option<(LeaseId, Revision)>,
    /// The number of successful transactions on the counter.
    increments: u64,
    finished_instances: usize,
    /// The watcher's copy of the keys.
    copy: Keys,
}

struct Run {
    registry: ServiceRegistry,
    faults: Injector,
    /// The timeout of each `Ttl` check.
    heartbeat: Duration,
    /// Whether the instances take turns through `campaign` instead of `lock`.
    holds_elections: bool,
    promises: Mutex<Promises>,
}

fn failed(error: RegistryError) -> String {
    format!("a call returned {error:?}, expected Ok")
}

impl Run {
    /// Returns the keys at `revision`, and the current revision.
    async fn list(&self, revision: Option<Revision>) -> Result<(Keys, Revision), RegistryError> {
        let options = GetOptions {
            prefix: true,
            revision,
            ..GetOptions::default()
        };
        let found = self.registry.get("/app/", options).await?;
        let keys = found.kvs.iter().map(|kv| (kv.key.clone(), kv.into()));
        Ok((keys.collect(), found.revision))
    }

    /// The TTL of a service's lease.
    fn ttl(&self) -> Duration {
        3 * self.heartbeat
    }

    fn end(&self, lease: LeaseId) -> Instant {
        lock(&self.promises).ends[&lease]
    }

    /// Registers an instance, and puts another key under its lease.
    async fn register(&self, id: String) -> Result<LeaseId, String> {
        let probe = HealthCheckDef::Tcp {
            address: id.clone(),
            timeout: ms(500),
        };
        let registration = ServiceRegistration {
            id: id.clone(),
            name: "web".into(),
            namespace: "shop".into(),
            address: "127.0.0.1".into(),
            port: 80,
            tags: Vec::new(),
            metadata: Default::default(),
            health_checks: vec![
                probe,
                HealthCheckDef::Ttl {
                    timeout: self.heartbeat,
                },
            ],
            weight: 1,
        };
        let lease = self
            .registry
            .register_service(registration)
            .await
            .map_err(failed)?;
        lock(&self.promises).services.insert(lease, id);

        let options = PutOptions {
            lease: Some(lease),
            ..PutOptions::default()
        };
        let key = format!("/app/{lease}");
        self.registry
            .put(&key, Vec::new(), options)
            .await
            .map_err(failed)?;
        lock(&self.promises)
            .ends
            .insert(lease, Instant::now() + self.ttl());
        Ok(lease)
    }

    /// May pause or crash the client of a lease. Returns `false` if it has crashed.
    async fn survives(&self, step: &str, lease: LeaseId) -> bool {
        let Some(mut fault) = self.faults.at(step, &[Crash, Pause]) else {
            return true;
        };
        lock(&self.promises).silent.insert(lease);
        sleep(fault.duration(ms(500), MAX_PAUSE)).await;
        if fault.fault == Crash {
            return false;
        }
        lock(&self.promises).silent.remove(&lease);
        true
    }

    fn check_new_holder(&self, lease: LeaseId, token: Revision) -> Check {
        self.faults.note(format_args!(
            "lease {lease} holds the lock with token {token}"
        ));
        let before = lock(&self.promises).holder.replace((lease, token));
        match before {
            _ if self.end(lease) + GRACE < Instant::now() => Err(format!(
                "lease {lease} has ended but got the lock, expected an error (1.10)"
            )),
            Some((other, _)) if Instant::now() < self.end(other) => Err(format!(
                "lease {lease} got the lock, expected it to wait for lease {other} (1.10)"
            )),
            Some((_, old)) if token <= old => Err(format!(
                "lease {lease} got the token {token}, expected more than {old} (1.10)"
            )),
            _ => Ok(()),
        }
    }

    /// Returns the counter, which is the length of its key's value, and its `mod_revision`.
    async fn read_counter(&self) -> Result<(u64, Revision), String> {
        let found = self
            .registry
            .get("/app/counter", GetOptions::default())
            .await;
        let kv = found.map_err(failed)?.kvs.remove(0);
        Ok((kv.value.len() as u64, kv.mod_revision))
    }

    async fn acquire(&self, lease: LeaseId) -> Result<Revision, RegistryError> {
        if self.holds_elections {
            let candidate = lease.to_string();
            self.registry.campaign("counter", &candidate, lease).await
        } else {
            self.registry.lock("counter", lease).await
        }
    }

    /// Takes the lock, adds one byte to the counter by compare-and-swap, and leaves.
    async fn take_turn(&self, lease: LeaseId, work: Duration) -> Check {
        if !self.survives("before `lock`", lease).await {
            return Ok(());
        }

        let fault = self.faults.at("call `lock`", &[Cancellation]);
        let time_limit = fault.map_or(NEVER, |mut it| it.duration(ms(1), self.ttl()));
        match timeout(time_limit, self.acquire(lease)).await {
            Ok(Ok(token)) => {
                self.check_new_holder(lease, token)?;
                let leader = self.registry.leader("counter").await.ok();
                if self.holds_elections && leader != Some(lease.to_string()) {
                    return Err(format!(
                        "`leader` is {leader:?}, expected {lease}, which has just won (1.10)"
                    ));
                }
            }
            Ok(Err(_)) if self.end(lease) <= Instant::now() => return Ok(()),
            Ok(Err(error)) => return Err(failed(error)),
            // The lease lives on, so it would keep the lock if the dropped call took it.
            Err(_) => return Ok(()),
        }

        let (count, revision) = self.read_counter().await?;
        sleep(work).await;
        if !self.survives("with the lock", lease).await {
            return Ok(());
        }
        self.increment(count, revision).await?;

        if self.registry.lease_revoke(lease).await.is_ok() {
            lock(&self.promises).ends.insert(lease, Instant::now());
        }
        Ok(())
    }

    /// Writes `count + 1`, unless the counter has changed since `revision`.
    async fn increment(&self, count: u64, revision: Revision) -> Check {
        let key = "/app/counter".to_owned();
        let txn = Transaction {
            compare: vec![Compare {
                key: key.clone(),
                target: CompareTarget::ModRevision(revision),
                result: CompareResult::Equal,
            }],
            success: vec![TxnOp::Put {
                key,
                value: vec![0; count as usize + 1],
                options: PutOptions::default(),
            }],
            failure: Vec::new(),
        };
        let succeeded = self.registry.txn(txn).await.map_err(failed)?.succeeded;
        lock(&self.promises).increments += u64::from(succeeded);
        Ok(())
    }

    async fn run_instance(self: Arc<Self>, number: usize, mut random: Random) -> Check {
        for round in 0..ROUNDS {
            let lease = self.register(format!("{number}-{round}")).await?;
            let work = ms([1, 700, 2500][random.below(3)]);
            self.take_turn(lease, work).await?;
        }
        lock(&self.promises).finished_instances += 1;
        Ok(())
    }

    /// Checks the key and the service of each lease, and renews the leases whose clients run.
    async fn check_and_renew_leases(&self) -> Check {
        let (keys, _) = self.list(None).await.map_err(failed)?;
        let found = self
            .registry
            .discover_with_filters("web", "shop", &[], None);
        let found = found.await.map_err(failed)?;

        let now = Instant::now();
        let ends = lock(&self.promises).ends.clone();
        for (lease, end) in ends {
            let exists = keys.contains_key(&format!("/app/{lease}"));
            if (now < end && !exists) || (end + GRACE < now && exists) {
                return Err(format!(
                    "the key of lease {lease} exists: {exists}; expected it to live as long as \
                     the lease (1.7)"
                ));
            }

            let id = lock(&self.promises).services[&lease].clone();
            let status = found.iter().find(|it| it.id == id).map(|it| it.status);
            let has_missed_two_heartbeats = end < now + self.heartbeat;
            if status.is_some() != exists
                || (has_missed_two_heartbeats
                    && status.is_some_and(|it| it != ServiceStatus::Critical))
            {
                return Err(format!(
                    "service {id} is {status:?} when its lease has {:?} left; expected it to be \
                     found while the lease lives, and `Critical` after two missed heartbeats \
                     (1.8, 1.9)",
                    end - now
                ));
            }

            if !exists || lock(&self.promises).silent.contains(&lease) {
                continue;
            }
            match self.registry.lease_keepalive(lease).await {
                Ok(_) => {
                    lock(&self.promises).ends.insert(lease, now + self.ttl());
                }
                Err(error) if now < end => return Err(failed(error)),
                Err(_) => {}
            }
        }
        Ok(())
    }

    /// Lists and watches. After each response, the copy must be the registry's state at that
    /// revision.
    async fn keep_copy(self: Arc<Self>) -> Check {
        let (mut copy, mut revision) = self.list(None).await.map_err(failed)?;
        loop {
            lock(&self.promises).copy.clone_from(&copy);
            let options = WatchOptions {
                start_revision: Some(revision + 1),
                prefix: true,
                prev_kv: false,
                filters: Vec::new(),
            };
            let mut watch = match self.registry.watch("/app/", options).await {
                Err(RegistryError::RevisionCompacted { .. }) => {
                    (copy, revision) = self.list(None).await.map_err(failed)?;
                    continue;
                }
                watch => watch.map_err(failed)?,
            };

            while let Some(response) = self.next_response(&mut watch).await {
                let mut is_next = response.revision > revision;
                for event in &response.events {
                    is_next &= apply(&mut copy, event);
                }
                // This read fails if the revision has been compacted meanwhile.
                let state = self.list(Some(response.revision)).await;
                if !is_next || state.is_ok_and(|(keys, _)| keys != copy) {
                    return Err(format!(
                        "after revision {revision}, the watcher got {response:?}, expected the \
                         next change (1.6)"
                    ));
                }
                revision = response.revision;
                lock(&self.promises).copy.clone_from(&copy);
            }
        }
    }

    /// Calls `next` until it returns. The client may pause before a call, or cancel it.
    async fn next_response(&self, watch: &mut WatchHandle) -> Option<WatchResponse> {
        loop {
            let mut time_limit = NEVER;
            match self.faults.at("call `next`", &[Pause, Cancellation]) {
                Some(mut fault) if fault.fault == Pause => {
                    sleep(fault.duration(ms(500), MAX_PAUSE)).await
                }
                Some(mut fault) => time_limit = fault.duration(ms(1), ms(500)),
                None => {}
            }
            if let Ok(response) = timeout(time_limit, watch.next()).await {
                return response;
            }
        }
    }

    async fn check_end(&self, instances: usize) -> Check {
        let (counter, _) = self.read_counter().await?;
        let (keys, _) = self.list(None).await.map_err(failed)?;
        let found = self
            .registry
            .discover("web", "shop")
            .await
            .map_err(failed)?;

        let promises = lock(&self.promises);
        let alive = promises.ends.values().filter(|end| Instant::now() < **end);
        let actual = FinalState {
            finished_instances: promises.finished_instances,
            counter,
            watchers_copy: promises.copy.clone(),
            statuses: found.iter().map(|instance| instance.status).collect(),
        };
        let expected = FinalState {
            finished_instances: instances,
            counter: promises.increments,
            watchers_copy: keys,
            statuses: vec![ServiceStatus::Passing; alive.count()],
        };
        if actual != expected {
            return Err(format!(
                "the run ended in {actual:?}, expected {expected:?}"
            ));
        }
        Ok(())
    }
}

async fn run(faults: &Injector) -> Check {
    let mut random = Random::from_seed(faults.seed());
    let config = match random.below(3) {
        0 => RegistryConfig::default(),
        _ => RegistryConfig {
            max_watchers_per_key: [1, 100][random.below(2)],
            event_buffer_size: 1 + random.below(3),
            compaction_interval_secs: [1, 5][random.below(2)],
            revision_retention_secs: [0, 3, 60][random.below(3)],
            min_lease_ttl_secs: 1,
            health_check_interval_secs: [1, 3, 7][random.below(3)],
        },
    };
    let run = Arc::new(Run {
        registry: ServiceRegistry::with_prober(config, Arc::new(FaultyProber(faults.clone()))),
        faults: faults.clone(),
        heartbeat: ms([1_700, 2_000, 2_333][random.below(3)]),
        holds_elections: random.below(2) == 0,
        promises: Mutex::default(),
    });
    let first = run
        .registry
        .put("/app/counter", Vec::new(), PutOptions::default());
    first.await.map_err(failed)?;

    let instances = 1 + random.below(4);
    let mut clients = JoinSet::new();
    clients.spawn(run.clone().keep_copy());
    for number in 0..instances {
        let random = Random::from_seed(random.next());
        clients.spawn(run.clone().run_instance(number, random));
    }

    for second in 0..RUN_SECS {
        if second == FAULTY_SECS {
            faults.stop();
        }
        run.check_and_renew_leases().await?;
        sleep(ms(1000)).await;
        while let Some(result) = clients.try_join_next() {
            result.expect("no panic in a client")?;
        }
    }
    run.check_end(instances).await
}

#[test]
fn the_registry_survives_the_faults_of_the_handout() {
    Campaign::new(include_str!("../README.md"))
        .scenario("turns with a lock", 100, |faults| {
            paused_runtime!().block_on(run(faults))
        })
        .run();
}
