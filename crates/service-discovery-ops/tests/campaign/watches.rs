//! A writer changes a server, and a caller follows it through a watch (1.7, 1.9).

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fmt::Debug;
use std::sync::Arc;
use std::time::Duration;

use service_discovery_ops::{ConsulClient, ConsulError, EtcdClient, EtcdError, WatchEvent};
use testbed::campaign::{Fault, Injector};
use testbed::{Random, ms};
use tokio::time::{sleep, timeout};

use crate::consul_server::{Consul, Instance, web};
use crate::etcd_server::Etcd;
use crate::faulty_network::FaultyNetwork;
use crate::http::secs;

type Pairs = Vec<(String, String)>;

/// Long enough for a silent connection, the timeouts of all endpoints, and a slow caller.
const SETTLED: Duration = Duration::from_secs(90);

/// A state of the server, and the event that led to it if the watch reports single changes.
#[derive(Debug)]
struct Version<S> {
    state: S,
    event: Option<WatchEvent>,
}

/// The states that a server has had, and how far the caller has followed them.
struct History<S> {
    versions: Vec<Version<S>>,
    /// The versions that the caller may have reached. There can be several, since states repeat.
    positions: BTreeSet<usize>,
    /// Whether a compaction or a restore justifies another snapshot.
    allows_snapshot: bool,
}

impl<S: PartialEq + Debug> History<S> {
    fn new(state: S) -> RefCell<Self> {
        RefCell::new(Self {
            versions: vec![Version { state, event: None }],
            positions: BTreeSet::new(),
            allows_snapshot: false,
        })
    }

    fn record(&mut self, state: S, event: Option<WatchEvent>) {
        self.versions.push(Version { state, event });
    }

    /// Checks that the server has had this state, and not only before the one that the caller knew.
    fn see_state(&mut self, state: &S) -> Result<(), String> {
        let later = self.positions.first().copied().unwrap_or(0)..self.versions.len();
        let positions = later
            .filter(|&index| self.versions[index].state == *state)
            .collect();
        self.move_to(positions, state)
    }

    /// Checks that `event` directly follows the state that the caller knew.
    fn see_change(&mut self, event: &WatchEvent) -> Result<(), String> {
        let event_at = |index: usize| self.versions.get(index)?.event.as_ref();
        let positions = self
            .positions
            .iter()
            .map(|index| index + 1)
            .filter(|&next| event_at(next) == Some(event))
            .collect();
        self.move_to(positions, event)
    }

    fn move_to(&mut self, positions: BTreeSet<usize>, seen: &dyn Debug) -> Result<(), String> {
        if positions.is_empty() {
            let expected = &self.versions[self.positions.first().copied().unwrap_or(0)..];
            return Err(format!(
                "`next` returned {seen:?}, expected the next of {expected:?} (1.7, 1.9)"
            ));
        }
        self.positions = positions;
        Ok(())
    }

    fn known(&self) -> Option<&S> {
        let &index = self.positions.first()?;
        Some(&self.versions[index].state)
    }

    fn check_caught_up(&self) -> Result<(), String> {
        let known = self.known();
        let last = self.versions.last().map(|version| &version.state);
        if known == last {
            return Ok(());
        }
        Err(format!(
            "{SETTLED:?} after the faults, the caller knows {known:?}, expected {last:?} (1.7, \
             1.9)"
        ))
    }
}

/// How long the caller waits in `next`. Some callers have a limit of their own, and keep it when
/// the faults end.
fn patience(faults: &Injector) -> Duration {
    match faults.at("call next", &[Fault::Cancellation]) {
        Some(mut fault) => fault.duration(ms(1), secs(4)),
        None => secs([3600, 20, 10][faults.seed() as usize % 3]),
    }
}

async fn pause(random: &mut Random) {
    sleep(ms([0, 3, 500, 8000][random.below(4)])).await;
}

pub async fn of_etcd(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let etcd = Etcd::start();
    // Start at a revision that etcd cannot reach again after a restore (1.13).
    for _ in 0..40 {
        etcd.put("/w/0", "first");
    }
    let network = FaultyNetwork::to(etcd.clone(), faults);
    let client = network.etcd_client(&mut random);
    let history = History::new(etcd.pairs("/w/"));
    let slowness = secs([0, 0, 2][random.below(3)]);

    tokio::select! {
        biased;
        broken = follow_etcd(&client, &network, &history, slowness) => broken,
        result = change_etcd(&etcd, &network, &history, random) => result,
    }
}

/// Checks each result of a watch against the history, and returns only if one is wrong.
async fn follow_etcd(
    client: &EtcdClient,
    network: &FaultyNetwork,
    history: &RefCell<History<Pairs>>,
    slowness: Duration,
) -> Result<(), String> {
    let mut watch = loop {
        match client.watch_prefix("/w/").await {
            Ok(watch) => break watch,
            Err(_) => sleep(secs(1)).await,
        }
    };
    loop {
        let result = timeout(patience(&network.faults), watch.next()).await;
        network.note(format_args!("next: {result:?}"));
        match result {
            Ok(Ok(WatchEvent::Snapshot(pairs))) => {
                if history.borrow().known().is_some() && !history.borrow().allows_snapshot {
                    return Err(
                        "`next` returned a second snapshot, expected each change: etcd has \
                        its whole history (1.7)"
                            .into(),
                    );
                }
                history.borrow_mut().see_state(&pairs)?;
            }
            Ok(Ok(event)) => history.borrow_mut().see_change(&event)?,
            Ok(Err(EtcdError::Status(..500, _))) | Err(_) => {}
            Ok(Err(error)) => {
                return Err(format!(
                    "`next` returned {error:?}, expected it to wait through an outage (1.7)"
                ));
            }
        }
        sleep(slowness).await;
    }
}

/// Makes random changes amid crashes, and then checks that the caller catches up.
async fn change_etcd(
    etcd: &Etcd,
    network: &FaultyNetwork,
    history: &RefCell<History<Pairs>>,
    mut random: Random,
) -> Result<(), String> {
    let record = |event| history.borrow_mut().record(etcd.pairs("/w/"), event);
    let mut possible = &[Fault::Crash, Fault::DiskLoss][..];
    for step in 0..10 {
        if let Some(mut fault) = network.faults.at("etcd runs", possible) {
            network.cut_off(&mut fault);
            if fault.fault == Fault::DiskLoss {
                etcd.wipe();
                record(None);
                history.borrow_mut().allows_snapshot = true;
                possible = &[Fault::Crash];
            }
        }

        let key = format!("/w/{}", random.below(3));
        let value = step.to_string();
        if random.below(3) > 0 {
            etcd.put(&key, &value);
            record(Some(WatchEvent::Put { key, value }));
        } else if etcd.has(&key) {
            etcd.delete(&key);
            record(Some(WatchEvent::Delete { key }));
        }
        if random.below(8) == 0 {
            etcd.compact();
            history.borrow_mut().allows_snapshot = true;
        }
        network.note(format_args!("etcd has {:?}", etcd.pairs("/w/")));
        pause(&mut random).await;
    }

    network.end_faults();
    sleep(SETTLED).await;
    history.borrow().check_caught_up()
}

pub async fn of_consul(faults: &Injector) -> Result<(), String> {
    let mut random = Random::from_seed(faults.seed());
    let consul = Arc::new(Consul::default());
    consul.set_index(1000);
    let network = FaultyNetwork::to(consul.clone(), faults);
    let client = ConsulClient::new("agent:8500").with_transport(Arc::new(network.clone()));
    let client = client.with_timeout(ms([5_000, 5_000, 333][random.below(3)]));
    let history = History::new(Vec::new());

    tokio::select! {
        biased;
        broken = follow_consul(&client, &network, &history) => broken,
        result = change_consul(&consul, &network, &history, random) => result,
    }
}

/// Checks each result of a watch against the history, and returns only if one is wrong.
async fn follow_consul(
    client: &ConsulClient,
    network: &FaultyNetwork,
    history: &RefCell<History<Vec<String>>>,
) -> Result<(), String> {
    let mut watch = client.watch_service("web");
    loop {
        let result = timeout(patience(&network.faults), watch.next()).await;
        match result {
            Ok(Ok(list)) => {
                let ids: Vec<_> = list.into_iter().map(|instance| instance.id).collect();
                network.note(format_args!("next: {ids:?}"));
                if history.borrow().known() == Some(&ids) {
                    return Err(format!(
                        "`next` returned {ids:?} twice, expected it to wait for a change (1.9)"
                    ));
                }
                history.borrow_mut().see_state(&ids)?;
            }
            Ok(Err(ConsulError::Status(..500, _))) | Err(_) => {}
            Ok(Err(error)) => {
                return Err(format!(
                    "`next` returned {error:?}, expected it to wait through an outage (1.9)"
                ));
            }
        }
    }
}

/// Makes random changes amid crashes, and then checks that the caller catches up.
async fn change_consul(
    consul: &Consul,
    network: &FaultyNetwork,
    history: &RefCell<History<Vec<String>>>,
    mut random: Random,
) -> Result<(), String> {
    let mut passing = BTreeSet::new();
    for _ in 0..6 {
        if let Some(mut fault) = network.faults.at("Consul runs", &[Fault::Crash]) {
            network.cut_off(&mut fault);
            consul.set_index(fault.below(20) as u64);
        }

        // Flip the health of a random instance.
        let id = random.below(3).to_string();
        let status = if passing.contains(&id) {
            passing.remove(&id);
            "critical"
        } else {
            passing.insert(id.clone());
            "passing"
        };
        let checks = vec!["passing", status];
        consul.set(Instance { checks, ..web(&id) });
        network.note(format_args!("Consul has {passing:?}"));
        let ids = passing.iter().cloned().collect();
        history.borrow_mut().record(ids, None);
        pause(&mut random).await;
    }

    network.end_faults();
    sleep(SETTLED).await;
    history.borrow().check_caught_up()
}
