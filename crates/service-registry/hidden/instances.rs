//! Random calls about services, and the two sides that get them.

use std::fmt::{Debug, Formatter, Result};

use testbed::strategy::BoxedStrategy;

use crate::ServiceStatus;

#[derive(Clone)]
pub(crate) enum Call {
    Register {
        id: &'static str,
        name: &'static str,
        namespace: &'static str,
        tags: Vec<&'static str>,
        /// The timeouts of `Ttl` checks, in seconds.
        heartbeat: Vec<u64>,
        /// The addresses of `Tcp` checks.
        target: Vec<&'static str>,
    },
    Deregister {
        id: &'static str,
        namespace: &'static str,
    },
    /// Calls `discover_with_filters`.
    Find {
        name: &'static str,
        namespace: &'static str,
        tags: Vec<&'static str>,
        status: Option<ServiceStatus>,
    },
    /// Renews the lease of the registration with this index.
    Heartbeat(usize),
    /// Sets whether `Tcp` checks of this address pass from now on.
    Reachable(&'static str, bool),
    PassSeconds(u64),
}

impl Debug for Call {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Register {
                id,
                name,
                namespace,
                tags,
                heartbeat,
                target,
            } => {
                let ttl = heartbeat.iter().map(|timeout| format!("Ttl {timeout} s"));
                let tcp = target.iter().map(|address| format!("Tcp {address}"));
                let checks = ttl.chain(tcp).collect::<Vec<_>>().join(", ");
                write!(
                    f,
                    "register_service(id {id}, {name} in {namespace}, tags {tags:?}, checks \
                     [{checks}])"
                )
            }
            Self::Deregister { id, namespace } => {
                write!(f, "deregister_service({id:?}, {namespace:?})")
            }
            Self::Find {
                name,
                namespace,
                tags,
                status,
            } => {
                write!(
                    f,
                    "discover_with_filters({name:?}, {namespace:?}, {tags:?}, {status:?})"
                )
            }
            Self::Heartbeat(number) => write!(f, "lease_keepalive(lease of registration {number})"),
            Self::Reachable(target, passes) => {
                write!(f, "probes of {target} return {passes} from now on")
            }
            Self::PassSeconds(seconds) => write!(f, "{seconds} s pass"),
        }
    }
}

testbed::sides!(pub(crate) "instances_side.rs");

/// Makes the same calls on both sides.
#[track_caller]
pub(crate) fn compare(
    name: &str,
    calls: impl FnOnce() -> BoxedStrategy<Vec<Call>> + Send + 'static,
) {
    testbed::compare_sides!(name, 100, calls, Instances::new());
}
