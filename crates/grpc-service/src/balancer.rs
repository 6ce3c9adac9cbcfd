//! Chooses the endpoint for each call, and skips endpoints that have just failed.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::time::Instant;
use tonic::transport::Channel;

use crate::LoadBalancingStrategy;

/// How long an endpoint that has failed gets no calls.
const EJECTION_TIME: Duration = Duration::from_secs(1);

/// A server, as a client sees it.
pub(crate) struct Endpoint {
    pub(crate) uri: String,
    pub(crate) weight: usize,
    /// The pool of connections, which take turns.
    pub(crate) connections: Vec<Channel>,
    /// How many times a connection has been handed out.
    pub(crate) turns: AtomicUsize,
    /// The number of [`InFlight`] guards for this endpoint.
    in_flight: AtomicUsize,
    pub(crate) failed_at: Mutex<Option<Instant>>,
}

impl Endpoint {
    pub(crate) fn new(uri: String, weight: usize, connections: Vec<Channel>) -> Self {
        Self {
            uri,
            weight,
            connections,
            turns: AtomicUsize::new(0),
            in_flight: AtomicUsize::new(0),
            failed_at: Mutex::new(None),
        }
    }

    pub(crate) fn connection(&self) -> Channel {
        let turn = self.turns.fetch_add(1, Ordering::Relaxed);
        self.connections[turn % self.connections.len()].clone()
    }

    /// Records how a call has ended.
    pub(crate) fn report(&self, failed: bool) {
        let mut failed_at = self
            .failed_at
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        *failed_at = failed.then(Instant::now);
    }

    fn is_ejected(&self) -> bool {
        let failed_at = *self
            .failed_at
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        failed_at.is_some_and(|failed_at| failed_at.elapsed() < EJECTION_TIME)
    }
}

/// Counts a call as in flight at its endpoint, until it is dropped.
pub(crate) struct InFlight(Arc<Endpoint>);

impl InFlight {
    pub(crate) fn new(endpoint: Arc<Endpoint>) -> Self {
        endpoint.in_flight.fetch_add(1, Ordering::Relaxed);
        Self(endpoint)
    }

    pub(crate) fn endpoint(&self) -> &Endpoint {
        &self.0
    }
}

impl Drop for InFlight {
    fn drop(&mut self) {
        self.0.in_flight.fetch_sub(1, Ordering::Relaxed);
    }
}

pub(crate) struct Balancer {
    pub(crate) strategy: LoadBalancingStrategy,
    /// The endpoints with a weight above 0. There is at least one.
    pub(crate) endpoints: Vec<Arc<Endpoint>>,
    /// How many times an endpoint has been picked.
    pub(crate) turns: AtomicUsize,
}

impl Balancer {
    /// Picks the endpoint for the next call. A failed endpoint is picked only if all have failed.
    pub(crate) fn pick(&self) -> Arc<Endpoint> {
        let all = self.endpoints.iter();
        let mut choice: Vec<&Arc<Endpoint>> = all
            .clone()
            .filter(|endpoint| !endpoint.is_ejected())
            .collect();
        if choice.is_empty() {
            choice = all.collect();
        }
        let turn = self.turns.fetch_add(1, Ordering::Relaxed);
        let picked = match self.strategy {
            LoadBalancingStrategy::Random => choice[rand::random_range(0..choice.len())],
            LoadBalancingStrategy::LeastConnections => {
                // Endpoints with equally many calls take turns.
                let count = choice.len();
                choice.rotate_left(turn % count);
                let busy = |endpoint: &&Arc<Endpoint>| endpoint.in_flight.load(Ordering::Relaxed);
                choice.into_iter().min_by_key(busy).expect("not empty")
            }
            LoadBalancingStrategy::RoundRobin | LoadBalancingStrategy::WeightedRoundRobin(_) => {
                // A cycle has `total` places, of which each endpoint owns `weight` in a row. Under
                // plain round robin, all weights are 1.
                let total: usize = choice.iter().map(|endpoint| endpoint.weight).sum();
                let mut place = turn % total;
                let mut choice = choice.into_iter();
                loop {
                    let endpoint = choice.next().expect("the place is less than the total");
                    match place.checked_sub(endpoint.weight) {
                        Some(rest) => place = rest,
                        None => break endpoint,
                    }
                }
            }
        };
        Arc::clone(picked)
    }
}
