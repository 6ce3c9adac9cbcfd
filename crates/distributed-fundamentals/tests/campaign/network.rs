//! The faulty network between a shop and its bank.

use std::collections::BTreeMap;
use std::future::pending;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use distributed_fundamentals::{NetworkError, Receiver, Reply, Request, Response, Transport};
use testbed::campaign::{Fault, Injector};
use testbed::{lock, ms};
use tokio::task::JoinHandle;
use tokio::time::{Instant, advance, sleep};

pub(super) const MESSAGE_FAULTS: [Fault; 3] = [Fault::Loss, Fault::Delay, Fault::Duplication];
const MAX_DELAY: Duration = Duration::from_secs(20);

#[derive(Clone)]
pub(super) struct Network {
    faults: Injector,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
pub(super) struct State {
    bank: Receiver,
    /// How often each order was charged. The body of a request is the number of its order.
    pub(super) charges: BTreeMap<u8, u32>,
    /// The requests that arrive when the faults end.
    held: Vec<Request>,
    /// Late responses and copies. The next try gets one of them instead of its own response.
    strays: Vec<Response>,
    /// When each try of the current call began.
    pub(super) tries: Vec<Instant>,
    /// When the shop's latest pause ends.
    pub(super) paused_until: Option<Instant>,
    /// The tasks that will pause the shop.
    pauses: Vec<JoinHandle<()>>,
}

impl Network {
    pub(super) fn new(faults: &Injector) -> Self {
        Self {
            faults: faults.clone(),
            state: Arc::default(),
        }
    }

    pub(super) fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    /// Ends the faults, and delivers every request that is still in flight.
    pub(super) async fn heal(&self) {
        self.faults.stop();
        self.state().pauses.iter().for_each(JoinHandle::abort);
        sleep(MAX_DELAY * 2).await;

        let held = std::mem::take(&mut self.state().held);
        for request in &held {
            self.arrive(request);
        }
        self.state().strays.clear();
    }

    fn arrive(&self, request: &Request) -> Response {
        let State { bank, charges, .. } = &mut *self.state();
        bank.handle(request, |body| {
            *charges.entry(body[0]).or_default() += 1;
            body.to_vec()
        })
    }

    /// The request travels in a task of its own, since it outlives the try that sent it.
    fn deliver_after(&self, delay: Duration, request: &Request) -> JoinHandle<Response> {
        let network = self.clone();
        let request = request.clone();
        tokio::spawn(async move {
            sleep(delay).await;
            network.arrive(&request)
        })
    }

    /// Sends a request, and returns the delivery of its first copy, unless that is lost or held.
    fn send_request(&self, step: &str, request: &Request) -> Option<JoinHandle<Response>> {
        let Some(mut injection) = self.faults.at(step, &MESSAGE_FAULTS) else {
            return Some(self.deliver_after(ms(1), request));
        };
        let on_time = match injection.fault {
            Fault::Loss => return None,
            Fault::Duplication => Some(self.deliver_after(ms(1), request)),
            _ => None,
        };
        let Some(delay) = injection.lasting(ms(2), MAX_DELAY) else {
            self.state().held.push(request.clone());
            return on_time;
        };
        let late = self.deliver_after(delay, request);
        on_time.or(Some(late))
    }

    async fn round_trip(self, request: Request) -> Result<Response, NetworkError> {
        let order = request.body[0];
        let step = format!("a request of order {order}");
        if let Some(mut refusal) = self.faults.at(&step, &[Fault::Refusal]) {
            return Err(
                [NetworkError::Partitioned, NetworkError::ConnectionRefused][refusal.below(2)]
            );
        }

        let delivery = self.send_request(&step, &request);
        let stray = self.state().strays.pop();
        if let Some(stray) = stray {
            return Ok(stray);
        }
        let Some(delivery) = delivery else {
            return pending().await;
        };
        let response = delivery.await.expect("the receiver has panicked");

        let step = format!("a response to order {order}");
        let Some(mut injection) = self.faults.at(step, &MESSAGE_FAULTS) else {
            return Ok(response);
        };
        if injection.fault != Fault::Loss {
            self.state().strays.push(response.clone());
        }
        match injection.fault {
            Fault::Duplication => Ok(response),
            Fault::Loss => {
                Err([NetworkError::PacketLost, NetworkError::Timeout][injection.below(2)])
            }
            _ => pending().await,
        }
    }
}

impl Transport for Network {
    fn send(&self, request: Request) -> Reply {
        self.state().tries.push(Instant::now());
        if let Some(mut pause) = self.faults.at("the shop", &[Fault::Pause]) {
            let after = pause.duration(ms(1), ms(1_100));
            let time = pause.duration(ms(10), MAX_DELAY);
            let network = self.clone();
            let pause = tokio::spawn(async move {
                sleep(after).await;
                network.state().paused_until = Some(Instant::now() + time);
                advance(time).await;
            });
            self.state().pauses.push(pause);
        }
        Box::pin(self.clone().round_trip(request))
    }
}
