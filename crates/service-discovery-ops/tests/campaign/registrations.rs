//! Instances register and leave, while an observer at etcd checks each change of their keys (1.6).

use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::StreamExt;
use serde_json::{Value, json};
use service_discovery_ops::EtcdServiceRegistry;
use testbed::campaign::{Fault, Injector};
use testbed::{Random, lock, ms};
use tokio::time::{sleep, timeout};

use crate::etcd_json::{bytes, encode, list};
use crate::etcd_server::Etcd;
use crate::faulty_network::FaultyNetwork;
use crate::http::{Received, Server, secs};

const ADDRESSES: [&str; 2] = ["10.0.0.1:80", "10.0.0.2:80"];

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
    /// A registry that has crashed may have a put in flight. If the key is absent, that put may bring it back (1.13).
    has_predecessor: bool,
    /// An outage has cost the key since the promise was given.
    was_lost: bool,
}

struct Observer {
    etcd: Arc<Etcd>,
    network: FaultyNetwork,
    ttl: Duration,
    instances: Mutex<[Instance; 2]>,
}

impl Observer {
    fn promise(&self, index: usize, promise: Promise) -> Result<(), String> {
        let instance = &mut lock(&self.instances)[index];
        if instance.promise == promise {
            return Ok(());
        }
        (instance.promise, instance.was_lost) = (promise, false);
        instance.since = self.etcd.writes() + self.etcd.deletions();
        self.judge(index, instance, self.etcd.has(&key(index)))
    }

    fn judge(&self, index: usize, instance: &mut Instance, exists: bool) -> Result<(), String> {
        let key = key(index);
        match (instance.promise, exists) {
            (Promise::Gone, true) if !instance.has_predecessor => Err(format!(
                "{key} exists after a successful `deregister`, expected it to be gone (1.6)"
            )),
            (Promise::Registered, false) if !(instance.was_lost && instance.has_predecessor) => {
                // A renewal is due for the last two thirds of a lease. Only faults throughout that time may end it.
                let due = self.ttl * 2 / 3;
                let disturbed = self.network.disturbed_within(due);
                instance.was_lost = true;
                (disturbed + ms(200) >= due).then_some(()).ok_or(format!(
                    "{key} is missing after a successful `register`, expected it to stay: \
                     requests were disturbed for only {disturbed:?} of the last {due:?} (1.6)"
                ))
            }
            _ => Ok(()),
        }
    }

    /// Follows etcd past the faulty network, and returns the first broken promise.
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
                let index = usize::from(bytes(&event["kv"]["key"]) == key(1).as_bytes());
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

/// `ttls` are the TTLs in seconds from which a run draws one.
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

async fn make_calls(observer: &Observer, mut random: Random) -> Result<(), String> {
    let (network, ttl) = (&observer.network, observer.ttl);
    let client = network.etcd_client(&mut random);
    let start = || {
        EtcdServiceRegistry::new(client.clone(), "/services").with_lease_ttl(ttl.as_secs() as i64)
    };
    let mut registry = start();
    let instances = 1 + random.below(2);
    for step in 0..5 {
        let (index, registers) = (random.below(instances), step == 0 || random.below(2) == 0);
        let name = if registers { "register" } else { "deregister" };
        // As an application would, the caller repeats a `register` that has failed.
        for _ in 0..if registers { 3 } else { 1 } {
            let before = lock(&observer.instances)[index].promise;
            let changes_nothing = before
                == if registers {
                    Promise::Registered
                } else {
                    Promise::Gone
                };
            if !changes_nothing {
                observer.promise(index, Promise::Open)?;
            }
            let possible = [Fault::Cancellation, Fault::Crash];
            let mut fault = network.faults.at(format_args!("call {name}"), &possible);
            let patience = fault
                .as_mut()
                .map_or(secs(600), |it| it.duration(ms(1), secs(4)));
            let call = async {
                match registers {
                    true => registry.register("web", ADDRESSES[index]).await,
                    false => registry.deregister("web", ADDRESSES[index]).await,
                }
            };
            let result = timeout(patience, call).await;
            network.note(format_args!("{name} {}: {result:?}", ADDRESSES[index]));
            match fault.map(|it| it.fault) {
                None if result.is_err() => {
                    return Err(format!("`{name}` has not returned in {patience:?} (1.5)"));
                }
                Some(Fault::Crash) => {
                    registry = start();
                    for instance in lock(&observer.instances).iter_mut() {
                        (instance.promise, instance.has_predecessor) = (Promise::Open, true);
                    }
                }
                _ if result == Ok(Ok(())) => {
                    observer.promise(
                        index,
                        if registers {
                            Promise::Registered
                        } else {
                            Promise::Gone
                        },
                    )?;
                    break;
                }
                _ => {}
            }
        }
        sleep(ttl * [0, 1, 3, 11][random.below(4)] / 10).await;
    }

    network.calm();
    // The requests that wait time out, the leases of late requests end, and one more renewal follows.
    let settled = secs(16) + ttl * 3 / 2;
    sleep(settled).await;
    for (index, instance) in lock(&observer.instances).iter().enumerate() {
        let exists = observer.etcd.has(&key(index));
        if exists != (instance.promise == Promise::Registered) {
            return Err(format!(
                "{settled:?} after the faults, {} exists: {exists}; expected {}, as the instance is {:?} (1.6)",
                key(index),
                !exists,
                instance.promise
            ));
        }
    }
    Ok(())
}
