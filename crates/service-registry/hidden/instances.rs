//! Random calls about services, and the two sides that get them.

use testbed::strategy::BoxedStrategy;

use crate::ServiceStatus;

#[derive(Debug, Clone)]
pub(crate) enum Call {
    Register {
        id: &'static str,
        name: &'static str,
        namespace: &'static str,
        tags: Vec<&'static str>,
        /// The timeout of a `Ttl` check, in seconds.
        heartbeat: Option<u64>,
        /// The address of a `Tcp` check.
        target: Option<&'static str>,
    },
    Deregister {
        id: &'static str,
        namespace: &'static str,
    },
    /// `discover_with_filters`
    Find {
        name: &'static str,
        namespace: &'static str,
        tags: Vec<&'static str>,
        status: Option<ServiceStatus>,
    },
    /// `lease_keepalive` with the lease of a registration, counted from 0.
    Heartbeat(usize),
    /// From now on, the target of a `Tcp` check can be reached, or not.
    Reachable(&'static str, bool),
    PassSeconds(u64),
}

pub(crate) mod reference_side {
    use super::super::reference as api;
    include!("instances_side.rs");
}

pub(crate) mod submission_side {
    use crate as api;
    include!("instances_side.rs");
}

/// Makes the same calls on both sides.
#[track_caller]
pub(crate) fn compare(
    name: &str,
    calls: impl FnOnce() -> BoxedStrategy<Vec<Call>> + Send + 'static,
) {
    testbed::compare(name, 150, calls, |calls| {
        let mut reference = reference_side::Instances::new();
        let mut submission = submission_side::Instances::new();
        testbed::lockstep(calls, &mut reference, &mut submission)
    });
}
