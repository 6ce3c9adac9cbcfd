// Included once for each side of a comparison, which is `api` there.

use std::collections::{BTreeSet, HashMap};
use std::future::{Future, ready};
use std::pin::Pin;
use std::sync::{Arc, Mutex};

use testbed::{Side, View};
use tokio::runtime::Runtime;
use tokio::time::{Duration, Instant, sleep};

use super::Call;
use api::{
    GetOptions, HealthCheckDef, Prober, RegistryConfig, RegistryError, ServiceInstance,
    ServiceRegistration, ServiceRegistry, ServiceStatus,
};

/// The targets that cannot be reached.
#[derive(Default)]
struct Targets(Mutex<BTreeSet<String>>);

impl Prober for Targets {
    fn probe<'a>(
        &'a self,
        check: &'a HealthCheckDef,
    ) -> Pin<Box<dyn Future<Output = bool> + Send + 'a>> {
        let down = self.0.lock().expect("no call panics while it holds this");
        let passes = match check {
            HealthCheckDef::Tcp { address, .. } => !down.contains(address),
            _ => false,
        };
        Box::pin(ready(passes))
    }
}

/// A registry on paused time.
///
/// Services register soon after full tens of seconds, and send heartbeats soon after six; the tests look at five. With
/// these settings, a lease never ends at any of these moments, nor in the second before.
pub(crate) struct Instances {
    runtime: Runtime,
    caller: Caller,
}

struct Caller {
    registry: ServiceRegistry,
    targets: Arc<Targets>,
    start: Instant,
    leases: Vec<u64>,
    /// How many moments are taken.
    moments: u64,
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
                moments: 0,
                has_checks: false,
            }
        });
        Self { runtime, caller }
    }
}

impl Side<Call> for Instances {
    fn apply(&mut self, call: &Call, view: &mut View) {
        self.runtime.block_on(self.caller.show(call, view));
    }
}

impl Caller {
    /// Waits until the time ends in this second.
    async fn until(&self, second: u64) {
        let now = self.start.elapsed().as_millis() as u64 % 10_000;
        sleep(Duration::from_millis(
            (1_000 * second + 10_000 - now) % 10_000,
        ))
        .await;
    }

    /// Waits until a moment soon after this second that nothing else has.
    async fn until_after(&mut self, second: u64) {
        self.until(second).await;
        self.moments += 1;
        sleep(Duration::from_millis(40 * self.moments)).await;
    }

    /// Only the revisions of one call are compared: leases that end in the same second may share one.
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
                self.until_after(0).await;
                self.has_checks |= !heartbeat.is_empty() || !target.is_empty();
                let heartbeat = heartbeat.iter().map(|&timeout| HealthCheckDef::Ttl {
                    timeout: Duration::from_secs(timeout),
                });
                let target = target.iter().map(|&address| HealthCheckDef::Tcp {
                    address: address.to_owned(),
                    timeout: Duration::from_secs(1),
                });
                let registration = ServiceRegistration {
                    id: (*id).to_owned(),
                    name: (*name).to_owned(),
                    namespace: (*namespace).to_owned(),
                    address: ["127.0.0.1", "::1"][self.leases.len() % 2].to_owned(),
                    port: (self.leases.len() as u16).wrapping_neg(),
                    tags: tags.iter().map(|tag| (*tag).to_owned()).collect(),
                    metadata: HashMap::from([(
                        "note".to_owned(),
                        "é=,;|\n".repeat(self.leases.len() % 3),
                    )]),
                    health_checks: heartbeat.chain(target).collect(),
                    weight: (self.leases.len() as u32).wrapping_neg(),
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
                let status = status.map(|status| match status {
                    crate::ServiceStatus::Passing => ServiceStatus::Passing,
                    crate::ServiceStatus::Warning => ServiceStatus::Warning,
                    crate::ServiceStatus::Critical => ServiceStatus::Critical,
                    crate::ServiceStatus::Unknown => ServiceStatus::Unknown,
                });
                let found = self
                    .registry
                    .discover_with_filters(name, namespace, &tags, status);
                Ok(list(found.await?))
            }
            Call::Heartbeat(registration) => {
                self.until_after(6).await;
                let lease = self.leases.get(*registration).copied().unwrap_or(u64::MAX);
                self.registry
                    .lease_keepalive(lease)
                    .await
                    .map(|_| "Ok".to_owned())
            }
            Call::Reachable(target, is_up) => {
                let mut down = self
                    .targets
                    .0
                    .lock()
                    .expect("no call panics while it holds this");
                match is_up {
                    true => down.remove(*target),
                    false => down.insert((*target).to_owned()),
                };
                Ok("Ok".to_owned())
            }
            Call::PassSeconds(seconds) => {
                sleep(Duration::from_secs(*seconds)).await;
                Ok("Ok".to_owned())
            }
        }
    }

    async fn show(&mut self, call: &Call, view: &mut View) {
        let result = self.call(call).await;
        let is_unknown = matches!(result, Err(RegistryError::ServiceNotFound(_)));
        let result = result.unwrap_or_else(|error| match error {
            RegistryError::ServiceNotFound(_) => "ServiceNotFound".to_owned(),
            RegistryError::LeaseNotFound(_) => "LeaseNotFound".to_owned(),
            RegistryError::LeaseExpired(_) => "LeaseExpired".to_owned(),
            error => format!("{error:?}"),
        });
        self.until(5).await;
        let rule = match call {
            Call::Find { status: None, .. } => {
                "`discover_with_filters` returns the instances with this name and namespace that have all the given tags. (1.8)"
            }
            Call::Find { .. } => {
                "With a status, `discover_with_filters` returns only the instances that have it. An instance has the \
                 worst status among its checks. (1.9)"
            }
            Call::Heartbeat(_) => {
                "A service's lease can be renewed until it expires, or until the service is replaced or deregistered. (1.7, 1.8)"
            }
            _ if is_unknown => {
                "`deregister_service` fails with `ServiceNotFound` if the namespace has no service with this id. (1.8)"
            }
            _ => {
                "Registering, replacing or deregistering a service raises the revision by exactly one. (1.8)"
            }
        };
        view.text("the result", result, rule);
        let now = self.start.elapsed().as_secs();
        for (name, namespace) in [("web", "a"), ("web2", "a"), ("api", "a"), ("web", "ab")] {
            let found = self.registry.discover(name, namespace).await;
            let is_empty = found.as_ref().is_ok_and(Vec::is_empty);
            let has_critical = found
                .iter()
                .flatten()
                .any(|instance| matches!(instance.status, ServiceStatus::Critical));
            let found = found.map_or_else(|error| format!("{error:?}"), list);
            let done = format!("{now} s after the start, `discover` of {name} in {namespace}");
            let rule = if is_empty {
                "A service is found only under its own name and namespace, and only until it is replaced or \
                 deregistered, or its lease ends. (1.8)"
            } else if !self.has_checks {
                "`discover` returns each registered instance with this name and namespace, with the fields of its \
                 latest registration. (1.8)"
            } else if has_critical {
                "An instance is `Critical` once a check has failed twice in a row. If all instances are `Critical`, \
                 `discover` returns them all. (1.9)"
            } else {
                "An instance is `Warning` after one failure of a check, and `Critical` after two in a row. `discover` \
                 leaves out `Critical` instances while there are others. (1.9)"
            };
            view.text(done, found, rule);
        }
        for (registration, lease) in self.leases.iter().enumerate() {
            let lives = self.registry.lease_info(*lease).await.is_ok();
            let name = format!(
                "{now} s after the start, whether the lease of registration {registration} is alive"
            );
            let rule = match call {
                Call::Register { .. } | Call::Deregister { .. } if !lives => {
                    "A service's lease ends when it expires, and when the service is replaced or deregistered. (1.8)"
                }
                _ => {
                    "Without a heartbeat, a service's lease lasts for three times its longest `Ttl` timeout. If the \
                     service has no `Ttl` check, the lease lasts 42 s here. (1.8)"
                }
            };
            view.equal(name, lives, rule);
        }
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
            "Each registered service must have exactly one key, `/services/NAMESPACE/NAME/ID`, which is deleted \
             when the service ends. (1.8)",
        );
    }
}

fn list(mut instances: Vec<ServiceInstance>) -> String {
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
            "{id} {status:?} ({name} in {namespace}, {address}:{port}, tags {tags:?}, metadata {metadata:?}, weight {weight})"
        )
    });
    format!("[{}]", texts.collect::<Vec<_>>().join(", "))
}
