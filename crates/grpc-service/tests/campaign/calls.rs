//! The calls of a client, and what the handout promises about their results.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use grpc_service::proto::taskservice::task_service_client::TaskServiceClient;
use grpc_service::proto::taskservice::task_service_server::TaskService;
use grpc_service::proto::taskservice::{CreateTaskRequest, ListTasksRequest, WatchTaskRequest};
use grpc_service::{ClientError, GrpcClient, GrpcClientConfig, LoadBalancingStrategy, RetryPolicy};
use testbed::{Random, lock, ms};
use tokio::time::{Instant, sleep, timeout};
use tokio_stream::StreamExt;
use tonic::{Code, Request, Response, Status};

use crate::fleet::{Fleet, Log, REFUSED, WINDOW, pick};

/// Tokio rounds each timer up to a whole millisecond.
const TIMER_SLACK: Duration = ms(2);
/// How long tonic's server waits for the answer to a ping.
const PING_TIMEOUT: Duration = ms(20_000);

#[derive(Clone, Copy, Debug)]
pub enum Kind {
    /// Creates a task with a description of this many bytes.
    Create(usize),
    /// Imports two tasks, with a pause before each.
    Import,
    /// Creates a task, and watches it for a while.
    Watch,
}

impl Kind {
    pub fn draw(random: &mut Random) -> Self {
        let large = Self::Create(3 * WINDOW as usize);
        pick(
            random,
            [Self::Create(0), large, large, Self::Import, Self::Watch],
        )
    }
}

/// A client with random settings, which checks the result of each call.
pub struct Caller {
    fleet: Arc<Fleet>,
    client: GrpcClient<()>,
    config: GrpcClientConfig,
    /// The `grpc-timeout` of each attempt.
    deadline: Option<Duration>,
    /// The titles of the tasks that a server has confirmed.
    confirmed: RefCell<Vec<String>>,
}

impl Caller {
    pub fn new(fleet: &Arc<Fleet>, random: &mut Random) -> Self {
        let hosts = 0..fleet.hosts.len() as u32;
        let config = GrpcClientConfig {
            endpoints: hosts
                .clone()
                .map(|host| format!("http://fleet.test:{host}"))
                .collect(),
            // `Random` would make a run depend on more than its seed.
            load_balancing: match random.below(3) {
                0 => LoadBalancingStrategy::RoundRobin,
                1 => LoadBalancingStrategy::LeastConnections,
                _ => LoadBalancingStrategy::WeightedRoundRobin(hosts.map(|it| it + 1).collect()),
            },
            connection_pool_size: 1 + random.below(2),
            connect_timeout_ms: 1_000,
            request_timeout_ms: pick(random, [30_000, 30_000, 1_000, 2_345]),
            retry_policy: RetryPolicy {
                max_retries: pick(random, [3, 3, 0, 8]),
                initial_backoff_ms: pick(random, [100, 100, 0, 777]),
                backoff_multiplier: pick(random, [2.0, 1.0, 1.5]),
                ..RetryPolicy::default()
            },
        };
        let client = GrpcClient::with_channels(config.clone(), |endpoint| fleet.open(endpoint));
        Self {
            fleet: Arc::clone(fleet),
            client: client.unwrap(),
            config,
            deadline: pick(random, [None, None, Some(37), Some(800), Some(6_000)]).map(ms),
            confirmed: RefCell::default(),
        }
    }

    /// Makes a call with retries, and returns whether it succeeded.
    pub async fn call(&self, name: &str, kind: Kind) -> Result<bool, String> {
        let started = Instant::now();
        let attempts = &RefCell::new(Vec::new());
        let attempt = |()| async move {
            let name = format!("{name}.{}", attempts.borrow().len());
            attempts.borrow_mut().push(name.clone());
            let began = Instant::now();
            let result = self.attempt(&name, kind).await;
            let note = format!(
                "{name}, {kind:?}, after {:?}: {result:?}",
                started.elapsed()
            );
            self.fleet.faults.note(note);
            if let Err(status) = &result {
                self.check_failure(&name, status, began);
            }
            result.map(Response::new)
        };

        let limit = ms(self.config.request_timeout_ms) + TIMER_SLACK;
        let Ok(result) = timeout(limit, self.client.call_with_retry((), attempt)).await else {
            return Err(format!(
                "call {name} still runs after {limit:?}, expected an end at its deadline (1.10)"
            ));
        };

        let attempts = attempts.borrow();
        let max_attempts = self.config.retry_policy.max_retries as usize + 1;
        if attempts.len() > max_attempts {
            return Err(format!(
                "the attempts are {attempts:?}, expected at most {max_attempts} (1.10)"
            ));
        }
        let log = lock(&self.fleet.log);
        let was_refused = attempts.iter().any(|attempt| log.refused.contains(attempt));
        match &result {
            Err(ClientError::GrpcError(status)) if !was_refused => Err(format!(
                "call {name} failed with {status:?}, expected a retry: no server has refused it \
                 for good (1.10)"
            )),
            _ => Ok(result.is_ok()),
        }
    }

    /// Logs a violation if an attempt has failed early without a good reason.
    fn check_failure(&self, name: &str, status: &Status, began: Instant) {
        if self.deadline.is_some_and(|limit| began.elapsed() >= limit) {
            return;
        }
        self.check_drain(name, status);
        if status.code() == Code::DeadlineExceeded && began.elapsed() < self.fleet.request_timeout {
            lock(&self.fleet.log).violation = Some(format!(
                "{name} got `DeadlineExceeded` after {:?}, expected it only at a deadline (1.6)",
                began.elapsed()
            ));
        }
    }

    async fn attempt(&self, name: &str, kind: Kind) -> Result<(), Status> {
        let mut client = TaskServiceClient::new(self.client.channel());
        let task = |title: String, size| CreateTaskRequest {
            title,
            description: "x".repeat(size),
            ..CreateTaskRequest::default()
        };
        match kind {
            Kind::Create(size) => {
                let request = self.request(name, task(name.to_string(), size));
                client.create_task(request).await?;
                self.confirmed.borrow_mut().push(name.to_string());
            }
            Kind::Import => {
                let titles = [1, 2].map(|number| format!("{name}/{number}"));
                let tasks = tokio_stream::iter(titles.clone().map(|title| task(title, 0)));
                let tasks = tasks.then(|task| sleep(ms(200)).map(|()| task));
                client.import_tasks(self.request(name, tasks)).await?;
                self.confirmed.borrow_mut().extend(titles);
            }
            Kind::Watch => {
                let request = self.request(name, task(name.to_string(), 0));
                let id = client.create_task(request).await?.into_inner().id;
                self.confirmed.borrow_mut().push(name.to_string());

                // The stream is not read, and its end does not count for the call.
                let request =
                    self.request(&format!("the watch of {name}"), WatchTaskRequest { id });
                let _unread = client.watch_task(request).await;
                sleep(ms(900)).await;
            }
        }
        Ok(())
    }

    fn request<T>(&self, attempt: &str, message: T) -> Request<T> {
        let mut request = Request::new(message);
        let attempt = attempt.parse().unwrap();
        request.metadata_mut().insert("attempt", attempt);
        if let Some(deadline) = self.deadline {
            request.set_timeout(deadline);
        }
        request
    }

    /// Logs a violation if a shutdown has cut off an attempt before the time for draining was up.
    fn check_drain(&self, attempt: &str, status: &Status) {
        let mut log = lock(&self.fleet.log);
        let is_answer = [Code::DeadlineExceeded, REFUSED].contains(&status.code());
        // A server may close a connection on which its pings get no answer.
        let is_excused = is_answer || log.has_broken || log.stalled >= PING_TIMEOUT;
        if let Some(drained) = log.admitted.get(attempt)
            && drained.is_none_or(|time| Instant::now() < time)
            && !is_excused
        {
            log.violation = Some(format!(
                "{attempt} reached a serving server and failed with {status:?}, expected its \
                 answer: calls in flight go on for up to `request_timeout_ms` (1.8)"
            ));
        }
    }

    /// Checks that each call has ended, by its deadline if it had one, and has one record.
    pub fn check_metrics(&self) -> Result<(), String> {
        let Log {
            active,
            unrecorded,
            longest_call: longest,
            ..
        } = *lock(&self.fleet.log);
        if active != 0 || unrecorded != 0 {
            return Err(format!(
                "{active} calls stay active and {unrecorded} have no record, expected none (1.5)"
            ));
        }
        match self.deadline {
            Some(deadline) if longest > deadline + TIMER_SLACK => Err(format!(
                "a call ran for {longest:?} on its server, expected an end at its deadline of \
                 {deadline:?} (1.6)"
            )),
            _ => Ok(()),
        }
    }

    /// Checks that each confirmed task is in exactly one store, that no refused task is in any, and
    /// that ids are unique.
    pub async fn check_stores(&self) -> Result<(), String> {
        let stores = lock(&self.fleet.log).stores.clone();
        let mut titles = BTreeMap::new();
        for store in stores {
            let tasks = store.list_tasks(Request::new(ListTasksRequest {})).await;
            let mut tasks = Box::pin(tasks.unwrap().into_inner());
            while let Some(task) = tasks.try_next().await.unwrap() {
                if let Some(other) = titles.insert(task.id.clone(), task.title.clone()) {
                    return Err(format!(
                        "the id {} names {other} and {}, expected a unique id (1.3)",
                        task.id, task.title
                    ));
                }
            }
        }

        for title in self.confirmed.borrow().iter() {
            let copies = titles.values().filter(|it| *it == title).count();
            if copies != 1 {
                return Err(format!(
                    "the confirmed task {title} is stored {copies} times, expected once (1.3)"
                ));
            }
        }

        let log = lock(&self.fleet.log);
        let is_refused = |title: &&String| log.refused.iter().any(|it| title.starts_with(it));
        match titles.values().find(is_refused) {
            Some(title) => Err(format!(
                "the task {title} is stored, expected none: an interceptor refused its call (1.4)"
            )),
            None => Ok(()),
        }
    }
}
