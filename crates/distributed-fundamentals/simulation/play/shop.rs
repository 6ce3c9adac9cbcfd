//! The shop: a `Caller` with one connection, on which a try gets whichever response arrives next.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use distributed_fundamentals::{
    CallError, Caller, NetworkError, PartialFailureHandler, Reply, Request, Response, RetryBudget,
    Transport,
};
use stories::{CallId, Calls, Fate, InstantMessage, Tasks, list};
use testbed::lock;

use super::message::{BANK, Message, Payment};

/// The `Caller`'s first key. Smaller keys are for requests that are sent by hand.
const FIRST_KEY: u64 = 100;
/// Longer than any game, so that only the player ends a try.
const NEVER: Duration = Duration::from_secs(1_000_000);
/// Longer than all pauses of one call together.
const PAUSES: Duration = Duration::from_secs(1);

#[derive(Debug, Clone, Copy)]
pub(crate) enum Input {
    Send { key: u64 },
    Pay { euros: u32 },
    Connect(bool),
}

type Outcome = Result<(), CallError>;

pub(crate) struct Order {
    pub(crate) payment: Payment,
    pub(crate) euros: u32,
    /// None while the call is running.
    pub(crate) outcome: Option<Outcome>,
}

struct Connection {
    tries: Calls<Request, Result<Response, NetworkError>>,
    is_open: AtomicBool,
    try_count: AtomicUsize,
    /// The refused tries that no picture has taken yet.
    refused: Mutex<Vec<InstantMessage>>,
}

impl Transport for Connection {
    fn send(&self, request: Request) -> Reply {
        let number = self.try_count.fetch_add(1, Ordering::Relaxed) + 1;
        if !self.is_open.load(Ordering::Relaxed) {
            let text = format!("try {number}");
            lock(&self.refused).push(InstantMessage::new("shop", "bank", text, Fate::Refused));
            return Box::pin(async { Err(NetworkError::ConnectionRefused) });
        }
        let tries = self.tries.clone();
        Box::pin(async move { tries.call(BANK, request).await })
    }
}

pub(crate) struct Shop {
    tasks: Tasks,
    connection: Arc<Connection>,
    /// Created for the first order. During a call, the call's task owns it.
    caller: Option<Caller>,
    finished_call: Rc<Cell<Option<(Caller, Outcome)>>>,
    waiting_try: Option<CallId>,
    outbox: Vec<Message>,
    /// Every request sent so far, which the picture shows.
    pub(super) sent: Vec<Message>,
    responses: usize,
    pub(crate) orders: Vec<Order>,
}

impl Shop {
    pub(crate) fn new() -> Self {
        Self {
            tasks: Tasks::default(),
            connection: Arc::new(Connection {
                tries: Calls::new(0),
                is_open: AtomicBool::new(true),
                try_count: AtomicUsize::new(0),
                refused: Mutex::default(),
            }),
            caller: None,
            finished_call: Rc::default(),
            waiting_try: None,
            outbox: Vec::new(),
            sent: Vec::new(),
            responses: 0,
            orders: Vec::new(),
        }
    }

    pub(crate) fn is_calling(&self) -> bool {
        self.orders
            .last()
            .is_some_and(|order| order.outcome.is_none())
    }

    pub(crate) fn parse(&self, words: &[&str]) -> Result<Input, String> {
        let argument = words[1..].join(" ");
        match words {
            ["send", ..] => match argument.parse() {
                Ok(key) if key < FIRST_KEY => Ok(Input::Send { key }),
                _ => Err(format!(
                    "expected a key below {FIRST_KEY}, as in `do shop send 7`"
                )),
            },
            ["pay", ..] if self.is_calling() => {
                Err("the last call is still waiting; try `settle` or `timeout shop`".to_owned())
            }
            ["pay", ..] => argument
                .parse()
                .map(|euros| Input::Pay { euros })
                .map_err(|_| "expected whole euros, as in `do shop pay 10`".to_owned()),
            ["connect"] => Ok(Input::Connect(true)),
            ["disconnect"] => Ok(Input::Connect(false)),
            _ => Err(format!("`{}` takes no argument", words[0])),
        }
    }

    pub(crate) fn handle(&mut self, input: Input) {
        match input {
            Input::Send { key } => self.outbox.push(Message::Charge {
                payment: Payment::ByHand { key },
                request: Request {
                    key,
                    body: b"10".to_vec(),
                    time_left: NEVER,
                },
            }),
            Input::Pay { euros } => self.start_call(euros),
            Input::Connect(is_open) => self.connection.is_open.store(is_open, Ordering::Relaxed),
        }
    }

    fn start_call(&mut self, euros: u32) {
        self.orders.push(Order {
            payment: Payment::Order(self.orders.len()),
            euros,
            outcome: None,
        });
        let caller = self.caller.take();
        let connection = Arc::clone(&self.connection);
        let finished_call = Rc::clone(&self.finished_call);
        self.tasks.spawn(async move {
            let mut caller = caller.unwrap_or_else(|| {
                let retries = PartialFailureHandler {
                    try_timeout: NEVER,
                    ..PartialFailureHandler::default()
                };
                Caller::new(connection, retries, RetryBudget::new(1000), FIRST_KEY)
            });
            let result = caller.call(euros.to_string().as_bytes(), NEVER).await;
            finished_call.set(Some((caller, result.map(drop))));
        });
    }

    pub(crate) fn receive(&mut self, response: Response) {
        self.responses += 1;
        self.end_try(Ok(response));
    }

    pub(crate) fn time_out(&mut self) {
        self.end_try(Err(NetworkError::Timeout));
    }

    fn end_try(&mut self, result: Result<Response, NetworkError>) {
        if let Some(id) = self.waiting_try.take() {
            self.connection.tries.respond(id, result);
        }
    }

    /// Runs the call until it returns or waits for the bank, and returns the requests to send.
    pub(crate) fn run(&mut self) -> Vec<Message> {
        self.tasks.run_for(PAUSES);
        if let Some(order) = self.orders.last_mut() {
            for (_, id, request) in self.connection.tries.take_requests() {
                self.waiting_try = Some(id);
                self.outbox.push(Message::Charge {
                    payment: order.payment,
                    request,
                });
            }
            if let Some((caller, outcome)) = self.finished_call.take() {
                self.caller = Some(caller);
                order.outcome = Some(outcome);
            }
        }
        self.sent.extend_from_slice(&self.outbox);
        std::mem::take(&mut self.outbox)
    }

    pub(crate) fn take_refused_tries(&self) -> Vec<InstantMessage> {
        std::mem::take(&mut lock(&self.connection.refused))
    }

    pub(crate) fn facts(&self) -> Vec<(&'static str, String)> {
        let calls = self.orders.iter().map(|order| match order.outcome {
            None => format!("{}:waiting", order.euros),
            Some(Ok(())) => format!("{}:paid", order.euros),
            Some(Err(error)) => format!("{}:{error:?}", order.euros),
        });
        vec![
            ("calls", list(calls)),
            ("responses", self.responses.to_string()),
        ]
    }
}
