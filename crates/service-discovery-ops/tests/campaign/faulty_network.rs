//! The network of the hidden tests, with a possible fault at each request and each answer.

use std::fmt::Display;
use std::future::pending;
use std::io::{self, ErrorKind};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::future::BoxFuture;
use futures_util::{FutureExt, StreamExt, stream};
use service_discovery_ops::{EtcdClient, HttpRequest, HttpResponse, Transport};
use testbed::campaign::Fault::{Delay, Disconnection, Loss, Partition, Refusal};
use testbed::campaign::{Injection, Injector};
use testbed::{Random, lock, ms};
use tokio::sync::watch;
use tokio::time::{Instant, timeout};

use crate::http::{Server, secs};
use crate::network::{Cut, Network};

/// The longest pause that the handout allows after a failure.
const MAX_PAUSE: Duration = Duration::from_secs(1);

/// The time in which a client waits for a request that has met a fault, and pauses after it.
struct Disturbance {
    start: Instant,
    end: Option<Instant>,
}

#[derive(Clone)]
pub struct FaultyNetwork {
    pub faults: Injector,
    pub inner: Arc<Network>,
    began: Instant,
    faults_ended: watch::Sender<bool>,
    /// The end of the current partition, until which all requests are lost.
    cut_off_until: Arc<Mutex<Instant>>,
    disturbances: Arc<Mutex<Vec<Disturbance>>>,
}

impl FaultyNetwork {
    pub fn to(server: Arc<dyn Server>, faults: &Injector) -> Self {
        Self {
            faults: faults.clone(),
            inner: Network::to(server),
            began: Instant::now(),
            faults_ended: watch::Sender::new(false),
            cut_off_until: Arc::new(Mutex::new(Instant::now())),
            disturbances: Arc::default(),
        }
    }

    /// Creates a client with one to three endpoints and a random timeout.
    pub fn etcd_client(&self, random: &mut Random) -> EtcdClient {
        let endpoints = (0..=random.below(3)).map(|number| format!("etcd{number}:2379"));
        let client = EtcdClient::new(endpoints.collect()).with_transport(Arc::new(self.clone()));
        match random.below(4) {
            0 => client.with_timeout(secs(1)),
            1 => client.with_timeout(ms(333)),
            _ => client,
        }
    }

    pub fn note(&self, line: impl Display) {
        let time = self.began.elapsed();
        self.faults.note(format_args!("{time:.3?}: {line}"));
    }

    /// Ends all faults, and delivers what was held back.
    pub fn end_faults(&self) {
        self.note("the faults end");
        self.faults.stop();
        self.faults_ended.send_replace(true);
        *lock(&self.cut_off_until) = Instant::now();
    }

    /// Ends the open connections in some way, and loses all requests for a while.
    pub fn cut_off(&self, fault: &mut Injection) {
        let cuts = [
            Cut::Broken,
            Cut::Closed,
            Cut::Frozen,
            Cut::ErrorLine,
            Cut::Torn,
        ];
        self.inner.cut(cuts[fault.below(cuts.len())]);
        *lock(&self.cut_off_until) = Instant::now() + fault.duration(ms(1), secs(60));
    }

    /// Returns for how much of the last `period` at least one request was disturbed.
    pub fn disturbed_within(&self, period: Duration) -> Duration {
        let now = Instant::now();
        // Disturbances are ordered by their start. Count the time in which they overlap only once.
        let mut counted_until = now - period.min(self.began.elapsed());
        let mut sum = Duration::ZERO;
        for Disturbance { start, end } in lock(&self.disturbances).iter() {
            let end = end.unwrap_or(now).min(now);
            sum += end.saturating_duration_since(counted_until.max(*start));
            counted_until = counted_until.max(end);
        }
        sum
    }

    /// Waits for the length of a delay, or until the faults end.
    async fn hold(&self, mut fault: Injection) {
        let mut faults_ended = self.faults_ended.subscribe();
        let time = fault.lasting(ms(500), secs(40)).unwrap_or(secs(3600));
        let _ = timeout(time, faults_ended.wait_for(|&ended| ended)).await;
    }

    async fn exchange(self, request: HttpRequest) -> io::Result<HttpResponse> {
        let path = request.path.clone();
        let sent = Instant::now();
        let possible = [Delay, Loss, Disconnection, Refusal, Partition];
        let mut fault = self.faults.at(format_args!("request {path}"), &possible);
        if let Some(partition) = fault.as_mut().filter(|it| it.fault == Partition) {
            self.cut_off(partition);
        }
        if sent < *lock(&self.cut_off_until) {
            let _waiting = self.disturb();
            return pending().await;
        }

        match fault {
            Some(fault) => self.disturb_request(request, fault).await,
            None => {
                let answer = self.deliver(request, None).await;
                self.return_answer(&path, answer).await
            }
        }
    }

    /// Passes an answer back to the client, possibly with a fault.
    async fn return_answer(
        &self,
        path: &str,
        answer: io::Result<HttpResponse>,
    ) -> io::Result<HttpResponse> {
        let possible = [Delay, Loss, Disconnection];
        let Some(fault) = self.faults.at(format_args!("answer to {path}"), &possible) else {
            return answer;
        };
        let _waiting = self.disturb();
        match fault.fault {
            Delay => {
                self.hold(fault).await;
                answer
            }
            Loss => pending().await,
            _ => Err(ErrorKind::ConnectionReset.into()),
        }
    }

    async fn disturb_request(
        &self,
        request: HttpRequest,
        mut fault: Injection,
    ) -> io::Result<HttpResponse> {
        let _waiting = self.disturb();
        match fault.fault {
            Delay => self.deliver(request, Some(fault)).await,
            Refusal => {
                let status = [403, 429, 503][fault.below(3)];
                let body = stream::iter([Ok(b"refused".to_vec())]).boxed();
                Ok(HttpResponse::new(status, Vec::new(), body))
            }
            // The request is on its way, although the client's connection breaks.
            Disconnection => {
                drop(self.deliver(request, Some(fault)));
                Err(ErrorKind::ConnectionReset.into())
            }
            _ => pending().await,
        }
    }

    /// Sends the request in its own task, so that it outlives its call and its sender.
    fn deliver(
        &self,
        request: HttpRequest,
        delay: Option<Injection>,
    ) -> BoxFuture<'static, io::Result<HttpResponse>> {
        let network = self.clone();
        let task = tokio::spawn(async move {
            if let Some(delay) = delay {
                network.hold(delay).await;
                network.note(format_args!("a late {} arrives", request.path));
            }
            network.inner.send(request).await
        });
        async { task.await? }.boxed()
    }

    /// Starts a disturbance, which lasts until one pause after the guard is dropped.
    fn disturb(&self) -> Waiting {
        let mut disturbances = lock(&self.disturbances);
        let start = Instant::now();
        disturbances.push(Disturbance { start, end: None });
        Waiting {
            disturbances: self.disturbances.clone(),
            index: disturbances.len() - 1,
        }
    }
}

impl Transport for FaultyNetwork {
    fn send(&self, request: HttpRequest) -> BoxFuture<'static, io::Result<HttpResponse>> {
        self.clone().exchange(request).boxed()
    }
}

/// Ends a disturbance when the client gets its answer or gives up.
struct Waiting {
    disturbances: Arc<Mutex<Vec<Disturbance>>>,
    index: usize,
}

impl Drop for Waiting {
    fn drop(&mut self) {
        lock(&self.disturbances)[self.index].end = Some(Instant::now() + MAX_PAUSE);
    }
}
