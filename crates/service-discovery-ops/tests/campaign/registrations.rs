//! Instances register and leave, while an observer at etcd checks each change of their keys (1.6).

use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::StreamExt;
use serde_json::{Value, json};
use service_discovery_ops::{EtcdError, EtcdServiceRegistry};
use testbed::campaign::{Fault, Injector};
use testbed::{Random, lock, ms};
use tokio::time::{sleep, timeout};

use crate::etcd_json::{bytes, encode, list};
use crate::etcd_server::Etcd;
use crate::faulty_network::FaultyNetwork;
use crate::http::{Received, Server, secs};

const ADDRESSES: [&str; 2] = ["10.0.0.1:80", "10.0.0.2:80"];

/// Allows for the time that undisturbed requests take.
const LATENCY_MARGIN: Duration = ms(200);

fn key(index: usize) -> String {
    format!("/services/web/{}", ADDRESSES[index])
}

/// What the results of the calls promise about a key.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
enum Promise {
    Registered,
    #[default]
    Gone,
    /// A call is in progress, has failed or was dropped. The key may exist until a lease ends.
    Open,
}

#[derive(Default)]
struct Instance {
    promise: Promise,
    /// How many changes etcd had made when the promise was given.
    since: usize,
    /// A registry that has crashed may have a put in flight. If the key is absent, that put may
    /// bring it back (1.13).
    has_predecessor: bool,
    /// Whether the key has expired in an outage since the promise was given.
    was_lost: bool,
}

struct Observer {
    etcd: Arc<Etcd>,
    network: FaultyNetwork,
    ttl: Duration,
    instances: Mutex<[Instance; 2]>,
}

impl Observer {
    /// Records a new promise about an instance, and checks that it holds now.
    fn promise(&self, index: usize, promise: Promise) -> Result<(), String> {
        let instance = &mut lock(&self.instances)[index];
        if instance.promise == promise {
            return Ok(());
        }
        instance.promise = promise;
        instance.was_lost = false;
        instance.since = self.etcd.writes() + self.etcd.deletions();
        self.judge(index, instance, self.etcd.has(&key(index)))
    }

    /// Checks that the presence or absence of an instance's key agrees with its promise.
    fn judge(&self, index: usize, instance: &mut Instance, exists: bool) -> Result<(), String> {
        let key = key(index);
        match (instance.promise, exists) {
            (Promise::Gone, true) if !instance.has_predecessor => Err(format!(
                "{key} exists after a successful `deregister`, expected it to be gone (1.6)"
            )),
            // A predecessor's late put may have recreated the lost key under its own expiring
            // lease.
            (Promise::Registered, false) if instance.was_lost && instance.has_predecessor => Ok(()),
            (Promise::Registered, false) => {
                // A renewal is due for the last two thirds of a lease. Only faults throughout that
                // time may end it.
                let due = self.ttl * 2 / 3;
                let disturbed = self.network.disturbed_within(due);
                instance.was_lost = true;
                if disturbed + LATENCY_MARGIN >= due {
                    return Ok(());
                }
                Err(format!(
                    "{key} is missing after a successful `register`, expected it to stay: requests \
                     were disturbed for only {disturbed:?} of the last {due:?} (1.6)"
                ))
            }
            _ => Ok(()),
        }
    }

    /// Watches etcd directly, without faults, and returns the first broken promise.
    async fn watch(&self) -> Result<(), String> {
        let all_keys = json!({"key": encode(&[0]), "range_end": encode(&[0])});
        let request = Received {
            method: "POST".into(),
            path: "/v3/watch".into(),
            query: Default::default(),
            headers: Default::default(),
            body: json!({"create_request": all_keys}).to_string().into(),
        };
        let mut lines = self.etcd.clone().answer(request).await.chunks;

        let mut changes = 0;
        while let Some(line) = lines.next().await {
            let line: Value = serde_json::from_slice(&line).expect("the double sends JSON");
            for event in list(&line["result"]["events"]) {
                changes += 1;
                let changed = bytes(&event["kv"]["key"]);
                let index = (0..ADDRESSES.len())
                    .find(|&index| changed == key(index).as_bytes())
                    .expect("the registry writes only the keys of its instances");
                let exists = event["type"] != "DELETE";
                let change = if exists { "puts" } else { "deletes" };
                self.network
                    .note(format_args!("etcd {change} {}", key(index)));
                let instance = &mut lock(&self.instances)[index];
                if changes > instance.since {
                    self.judge(index, instance, exists)?;
                }
            }
        }
        Err("the observer's watch has ended".into())
    }
}

/// Runs the scenario with a random one of `ttls`, which are in seconds.
pub async fn run(faults: &Injector, ttls: &[u64]) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let etcd = Etcd::start();
    let observer = Observer {
        network: FaultyNetwork::to(etcd.clone(), faults),
        etcd,
        ttl: secs(ttls[random.below(ttls.len())]),
        instances: Mutex::default(),
    };
    tokio::select! {
        biased;
        broken = observer.watch() => broken,
        result = make_calls(&observer, random) => result,
    }
}

#[derive(Clone, Copy)]
enum Call {
    Register,
    Deregister,
}

impl Call {
    fn name(self) -> &'static str {
        match self {
            Self::Register => "register",
            Self::Deregister => "deregister",
        }
    }

    /// Returns what the call promises if it succeeds.
    fn promise(self) -> Promise {
        match self {
            Self::Register => Promise::Registered,
            Self::Deregister => Promise::Gone,
        }
    }

    async fn make(self, registry: &EtcdServiceRegistry, address: &str) -> Result<(), EtcdError> {
        match self {
            Self::Register => registry.register("web", address).await,
            Self::Deregister => registry.deregister("web", address).await,
        }
    }
}

enum Outcome {
    Succeeded,
    Failed,
    Crashed,
}

async fn make_calls(observer: &Observer, mut random: Random) -> Result<(), String> {
    let ttl = observer.ttl;
    let client = observer.network.etcd_client(&mut random);
    let start = || {
        EtcdServiceRegistry::new(client.clone(), "/services").with_lease_ttl(ttl.as_secs() as i64)
    };
    let mut registry = start();
    let instances = 1 + random.below(2);

    for step in 0..5 {
        let index = random.below(instances);
        // As an application would, the caller repeats a `register` that has failed.
        let (call, attempts) = if step == 0 || random.below(2) == 0 {
            (Call::Register, 3)
        } else {
            (Call::Deregister, 1)
        };
        for _ in 0..attempts {
            match attempt(observer, &registry, call, index).await? {
                Outcome::Succeeded => break,
                Outcome::Failed => {}
                Outcome::Crashed => registry = start(),
            }
        }
        let tenths_of_ttl = [0, 1, 3, 11][random.below(4)];
        sleep(ttl * tenths_of_ttl / 10).await;
    }

    observer.network.end_faults();
    check_final_keys(observer).await
}

/// Makes one call, which a cancellation or a crash may interrupt, and updates the promises.
async fn attempt(
    observer: &Observer,
    registry: &EtcdServiceRegistry,
    call: Call,
    index: usize,
) -> Result<Outcome, String> {
    let before = lock(&observer.instances)[index].promise;
    if before != call.promise() {
        observer.promise(index, Promise::Open)?;
    }

    let network = &observer.network;
    let name = call.name();
    let possible = [Fault::Cancellation, Fault::Crash];
    let mut fault = network.faults.at(format_args!("call {name}"), &possible);
    let patience = match &mut fault {
        Some(fault) => fault.duration(ms(1), secs(4)),
        None => secs(600),
    };
    let result = timeout(patience, call.make(registry, ADDRESSES[index])).await;
    network.note(format_args!("{name} {}: {result:?}", ADDRESSES[index]));

    match fault.map(|injection| injection.fault) {
        None if result.is_err() => Err(format!("`{name}` has not returned in {patience:?} (1.5)")),
        Some(Fault::Crash) => {
            for instance in lock(&observer.instances).iter_mut() {
                instance.promise = Promise::Open;
                instance.has_predecessor = true;
            }
            Ok(Outcome::Crashed)
        }
        _ if result == Ok(Ok(())) => {
            observer.promise(index, call.promise())?;
            Ok(Outcome::Succeeded)
        }
        _ => Ok(Outcome::Failed),
    }
}

/// Checks that exactly the registered instances have a key once the faults have worn off.
async fn check_final_keys(observer: &Observer) -> Result<(), String> {
    // The requests that wait time out, the leases of late requests end, and one more renewal
    // follows.
    let settled = secs(16) + observer.ttl * 3 / 2;
    sleep(settled).await;
    for (index, instance) in lock(&observer.instances).iter().enumerate() {
        let exists = observer.etcd.has(&key(index));
        if exists != (instance.promise == Promise::Registered) {
            return Err(format!(
                "{settled:?} after the faults, {} exists: {exists}; expected {}, as the instance \
                 is {:?} (1.6)",
                key(index),
                !exists,
                instance.promise
            ));
        }
    }
    Ok(())
}
