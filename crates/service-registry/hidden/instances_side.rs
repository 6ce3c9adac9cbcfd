// Makes calls about services, and records their results for a comparison. This file is included
// twice: `api` is the reference in one copy, and the submission in the other.

use std::collections::{BTreeSet, HashMap};
use std::future::{Future, ready};
use std::pin::Pin;
use std::sync::{Arc, Mutex};

use testbed::{Side, View, lock, ms};
use tokio::runtime::Runtime;
use tokio::time::{Duration, Instant, sleep};

use super::super::UNKNOWN_LEASE;
use super::Call;
use api::{
    GetOptions, HealthCheckDef, Prober, RegistryConfig, RegistryError, ServiceInstance,
    ServiceRegistration, ServiceRegistry, ServiceStatus,
};

// A lease may end a second late, so no call may come just after a deadline. Time is therefore
// divided into cycles, in which each kind of call has a fixed offset. The leases last 42 or 51 s,
// and so expire 1, 2, 7 or 8 s into a cycle (plus their stagger), over a second before any call.
const CYCLE_MS: u64 = 10_000;
const REGISTER_AT_MS: u64 = 0;
const OBSERVE_AT_MS: u64 = 5_000;
const HEARTBEAT_AT_MS: u64 = 6_000;
/// Each registration or heartbeat is this much further behind its offset than the one before, so
/// that no two leases have the same deadline.
const STAGGER_MS: u64 = 40;

/// A prober that passes `Tcp` checks, unless their address is down.
#[derive(Default)]
struct Targets {
    down: Mutex<BTreeSet<String>>,
}

impl Prober for Targets {
    fn probe<'a>(
        &'a self,
        check: &'a HealthCheckDef,
    ) -> Pin<Box<dyn Future<Output = bool> + Send + 'a>> {
        let passes = match check {
            HealthCheckDef::Tcp { address, .. } => !lock(&self.down).contains(address),
            _ => false,
        };
        Box::pin(ready(passes))
    }
}

/// A registry on paused time.
pub(crate) struct Instances {
    runtime: Runtime,
    caller: Caller,
}

struct Caller {
    registry: ServiceRegistry,
    targets: Arc<Targets>,
    start: Instant,
    /// The leases in the order of their registrations.
    leases: Vec<u64>,
    /// The delay of the latest registration or heartbeat.
    stagger_ms: u64,
    /// Whether any registration has had a health check.
    has_checks: bool,
}

impl Instances {
    pub(crate) fn new() -> Self {
        let runtime = testbed::paused_runtime!();
        let config = RegistryConfig {
            max_watchers_per_key: 100,
            event_buffer_size: 1_000,
            compaction_interval_secs: 1_000_000,
            revision_retention_secs: 1_000_000,
            min_lease_ttl_secs: 5,
            health_check_interval_secs: 14,
        };
        let targets = Arc::new(Targets::default());
        let caller = runtime.block_on(async {
            Caller {
                registry: ServiceRegistry::with_prober(config, targets.clone()),
                targets,
                start: Instant::now(),
                leases: Vec::new(),
                stagger_ms: 0,
                has_checks: false,
            }
        });
        Self { runtime, caller }
    }
}

impl Side<Call> for Instances {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let caller = &mut self.caller;
        self.runtime.block_on(async {
            let result = caller.call(call).await;
            caller.wait_for_offset(OBSERVE_AT_MS).await;
            record_result(call, result, view);
            caller.record_instances(view).await;
            caller.record_leases(call, view).await;
            caller.record_keys(view).await;
        });
    }
}

impl Caller {
    async fn wait_for_offset(&self, offset_ms: u64) {
        let now_ms = self.start.elapsed().as_millis() as u64 % CYCLE_MS;
        sleep(ms((offset_ms + CYCLE_MS - now_ms) % CYCLE_MS)).await;
    }

    async fn wait_for_staggered_offset(&mut self, offset_ms: u64) {
        self.wait_for_offset(offset_ms).await;
        self.stagger_ms += STAGGER_MS;
        sleep(ms(self.stagger_ms)).await;
    }

    /// Describes how many revisions a call took. The total may differ between correct registries,
    /// because leases that end in the same second may share a revision.
    async fn revisions_since(&self, before: u64) -> String {
        let now = self.registry.current_revision().await;
        format!(
            "Ok, with the revision raised by {}",
            now.saturating_sub(before)
        )
    }

    async fn call(&mut self, call: &Call) -> Result<String, RegistryError> {
        match call {
            Call::Register {
                id,
                name,
                namespace,
                tags,
                heartbeat,
                target,
            } => {
                self.wait_for_staggered_offset(REGISTER_AT_MS).await;
                self.has_checks |= !heartbeat.is_empty() || !target.is_empty();
                let heartbeat = heartbeat.iter().map(|&timeout| HealthCheckDef::Ttl {
                    timeout: Duration::from_secs(timeout),
                });
                let target = target.iter().map(|&address| HealthCheckDef::Tcp {
                    address: address.to_owned(),
                    timeout: Duration::from_secs(1),
                });

                // Vary the other fields, with values that a careless encoding would damage:
                // separators, 0, and numbers near the limit of their type.
                let index = self.leases.len();
                let registration = ServiceRegistration {
                    id: (*id).to_owned(),
                    name: (*name).to_owned(),
                    namespace: (*namespace).to_owned(),
                    address: ["127.0.0.1", "::1"][index % 2].to_owned(),
                    port: (index as u16).wrapping_neg(),
                    tags: tags.iter().map(|tag| (*tag).to_owned()).collect(),
                    metadata: HashMap::from([("note".to_owned(), "é=,;|\n".repeat(index % 3))]),
                    health_checks: heartbeat.chain(target).collect(),
                    weight: (index as u32).wrapping_neg(),
                };

                let before = self.registry.current_revision().await;
                let lease = self.registry.register_service(registration).await?;
                self.leases.push(lease);
                Ok(self.revisions_since(before).await)
            }
            Call::Deregister { id, namespace } => {
                let before = self.registry.current_revision().await;
                self.registry.deregister_service(id, namespace).await?;
                Ok(self.revisions_since(before).await)
            }
            Call::Find {
                name,
                namespace,
                tags,
                status,
            } => {
                let tags: Vec<String> = tags.iter().map(|tag| (*tag).to_owned()).collect();
                // The call holds the submission's type, which is not the reference's.
                let status = status.map(|status| match status {
                    crate::ServiceStatus::Passing => ServiceStatus::Passing,
                    crate::ServiceStatus::Warning => ServiceStatus::Warning,
                    crate::ServiceStatus::Critical => ServiceStatus::Critical,
                    crate::ServiceStatus::Unknown => ServiceStatus::Unknown,
                });
                let found = self
                    .registry
                    .discover_with_filters(name, namespace, &tags, status);
                Ok(describe(found.await?))
            }
            Call::Heartbeat(registration) => {
                self.wait_for_staggered_offset(HEARTBEAT_AT_MS).await;
                let lease = self
                    .leases
                    .get(*registration)
                    .copied()
                    .unwrap_or(UNKNOWN_LEASE);
                self.registry
                    .lease_keepalive(lease)
                    .await
                    .map(|_| "Ok".to_owned())
            }
            Call::Reachable(target, is_up) => {
                let mut down = lock(&self.targets.down);
                if *is_up {
                    down.remove(*target);
                } else {
                    down.insert((*target).to_owned());
                }
                Ok("Ok".to_owned())
            }
            Call::PassSeconds(seconds) => {
                sleep(Duration::from_secs(*seconds)).await;
                Ok("Ok".to_owned())
            }
        }
    }

    async fn record_instances(&self, view: &mut View) {
        let now = self.start.elapsed().as_secs();
        for (name, namespace) in [("web", "a"), ("web2", "a"), ("api", "a"), ("web", "ab")] {
            let found = self.registry.discover(name, namespace).await;
            let is_empty = found.as_ref().is_ok_and(Vec::is_empty);
            let has_critical = found
                .iter()
                .flatten()
                .any(|instance| matches!(instance.status, ServiceStatus::Critical));
            let found = found.map_or_else(|error| format!("{error:?}"), describe);

            let action = format!("{now} s after the start, `discover` of {name} in {namespace}");
            let rule = if is_empty {
                "A service is found only under its own name and namespace, and only until it is \
                 replaced or deregistered, or its lease ends. (1.8)"
            } else if !self.has_checks {
                "`discover` returns each registered instance with this name and namespace, with \
                 the fields of its latest registration. (1.8)"
            } else if has_critical {
                "An instance is `Critical` once a check has failed twice in a row. If all \
                 instances are `Critical`, `discover` returns them all. (1.9)"
            } else {
                "An instance is `Warning` after one failure of a check, and `Critical` after two \
                 in a row. `discover` leaves out `Critical` instances while there are others. (1.9)"
            };
            view.text(action, found, rule);
        }
    }

    async fn record_leases(&self, call: &Call, view: &mut View) {
        let now = self.start.elapsed().as_secs();
        for (registration, lease) in self.leases.iter().enumerate() {
            let lives = self.registry.lease_info(*lease).await.is_ok();
            let name = format!(
                "{now} s after the start, whether the lease of registration {registration} is \
                 alive"
            );
            let rule = match call {
                Call::Register { .. } | Call::Deregister { .. } if !lives => {
                    "A service's lease ends when it expires, and when the service is replaced or \
                     deregistered. (1.8)"
                }
                _ => {
                    "Without a heartbeat, a service's lease lasts for three times its longest \
                     `Ttl` timeout. If the service has no `Ttl` check, the lease lasts 42 s here. \
                     (1.8)"
                }
            };
            view.equal(name, lives, rule);
        }
    }

    async fn record_keys(&self, view: &mut View) {
        let options = GetOptions {
            prefix: true,
            ..GetOptions::default()
        };
        let keys = self.registry.get("/services/", options).await;
        let keys = keys.map(|found| found.kvs.into_iter().map(|kv| kv.key).collect::<Vec<_>>());
        let keys = keys.unwrap_or_default();
        view.equal(
            "the list of keys that begin with `/services/`",
            keys,
            "Each registered service must have exactly one key, `/services/NAMESPACE/NAME/ID`, \
             which is deleted when the service ends. (1.8)",
        );
    }
}

fn record_result(call: &Call, result: Result<String, RegistryError>, view: &mut View) {
    let is_unknown = matches!(result, Err(RegistryError::ServiceNotFound(_)));
    let result = result.unwrap_or_else(|error| match error {
        RegistryError::ServiceNotFound(_) => "ServiceNotFound".to_owned(),
        RegistryError::LeaseNotFound(_) => "LeaseNotFound".to_owned(),
        RegistryError::LeaseExpired(_) => "LeaseExpired".to_owned(),
        error => format!("{error:?}"),
    });

    let rule = match call {
        Call::Find { status: None, .. } => {
            "`discover_with_filters` returns the instances with this name and namespace that have \
             all the given tags. (1.8)"
        }
        Call::Find { .. } => {
            "With a status, `discover_with_filters` returns only the instances that have it. An \
             instance has the worst status among its checks. (1.9)"
        }
        Call::Heartbeat(_) => {
            "A service's lease can be renewed until it expires, or until the service is replaced \
             or deregistered. (1.7, 1.8)"
        }
        _ if is_unknown => {
            "`deregister_service` fails with `ServiceNotFound` if the namespace has no service \
             with this id. (1.8)"
        }
        _ => {
            "Registering, replacing or deregistering a service raises the revision by exactly one. \
             (1.8)"
        }
    };
    view.text("the result", result, rule);
}

/// Describes the instances, sorted by id, since the handout leaves their order open.
fn describe(mut instances: Vec<ServiceInstance>) -> String {
    instances.sort_by(|one, other| one.id.cmp(&other.id));
    let texts = instances.iter().map(|instance| {
        let ServiceInstance {
            id,
            name,
            namespace,
            address,
            port,
            tags,
            metadata,
            status,
            weight,
        } = instance;
        format!(
            "{id} {status:?} ({name} in {namespace}, {address}:{port}, tags {tags:?}, metadata \
             {metadata:?}, weight {weight})"
        )
    });
    format!("[{}]", texts.collect::<Vec<_>>().join(", "))
}
