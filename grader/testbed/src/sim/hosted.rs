//! The adapter that runs a [`Service`] in a [`World`](crate::World), and gives it a disk and
//! clients.

use std::cell::RefCell;
use std::fmt::{self, Debug};
use std::rc::Rc;

use super::BootFn;
use super::disk::Disk;
use super::environment::{Actions, Environment};
use super::service::{Command, Io, RequestId, Service};
use super::warning::Warning;
use super::watchdog::Code;
use crate::process::{Boot, Effects, NodeId, Process};
use crate::report::change::{Change, Facts, describe_fact};

/// A [`Service`] as a [`Process`], which the rest of the simulator and the package `stories` can
/// run.
#[doc(hidden)]
pub struct Hosted<S: Service> {
    pub service: S,
    id: NodeId,
    disk: Disk<S::Record, S::Timer>,
    pub(super) environment: Rc<Environment<S>>,
    /// The request of the last step, until the history takes it.
    pub(super) request: RefCell<Option<Numbered<S::Request>>>,
    /// The responses of the last step, until the history takes them.
    pub(super) responses: RefCell<Vec<(RequestId, S::Response)>>,
    /// The requests since the node booted, which the playground shows.
    pub received: Vec<Numbered<S::Request>>,
    /// The responses since the node booted, which the playground shows.
    pub answered: Vec<Numbered<S::Response>>,
    last_facts: Facts,
    /// The changed facts and the responses of a recorded step, until a report takes it.
    pub(super) change: RefCell<Option<Change>>,
}

impl<S: Service> Hosted<S> {
    /// Returns the function with which a world boots its nodes.
    pub(super) fn factory(
        boot: BootFn<S>,
        environment: Rc<Environment<S>>,
    ) -> impl Fn(Boot<Vec<S::Record>>) -> Self {
        move |settings| {
            environment.activity.enter(Code::Boot {
                node: settings.id,
                restarts: settings.restarts,
            });
            Self {
                id: settings.id,
                disk: Disk::new(settings.durable.clone(), settings.seed),
                service: boot(settings),
                environment: environment.clone(),
                request: RefCell::default(),
                responses: RefCell::default(),
                received: Vec::new(),
                answered: Vec::new(),
                last_facts: Vec::new(),
                change: RefCell::default(),
            }
        }
    }

    fn ignores(&self, from: Option<NodeId>, cause: &dyn Debug, fx: &Effects<Self>) -> bool {
        self.environment.ignores(fx.elapsed(), self.id, from, cause)
    }

    /// Makes one step, in which `handler` calls the service's `method`.
    fn step(
        &mut self,
        method: &'static str,
        fx: &mut Effects<Self>,
        handler: impl FnOnce(&mut S, &mut Io<'_, S>),
    ) {
        self.environment.activity.enter(Code::Node {
            node: self.id,
            method,
        });
        let mut commands = Vec::new();
        let mut io = Io {
            node: &mut fx.context,
            commands: &mut commands,
            has_read_clock: &self.environment.has_read_clock,
        };
        handler(&mut self.service, &mut io);

        let earlier_responses = self.answered.len();
        let mut actions = Actions::default();
        for command in commands {
            self.carry_out(command, fx, &mut actions);
        }
        actions.has_unsynced_records = self.disk.has_unsynced_records();
        self.environment.actions.set(actions);

        if fx.is_recorded() {
            self.note_changes(fx, earlier_responses);
        }
    }

    fn carry_out(&mut self, command: Command<S>, fx: &mut Effects<Self>, actions: &mut Actions) {
        let environment = &self.environment;
        match command {
            Command::Send(to, message) => {
                if !(1..=fx.nodes()).contains(&to) {
                    environment.warn(Warning::UnknownNode { from: self.id, to });
                }
                actions.sent += usize::from(to != self.id);
                fx.send(to, message);
            }
            Command::Respond(id, response) => {
                actions.has_responded = true;
                self.answered.push(Numbered(id, response.clone()));
                self.responses.get_mut().push((id, response));
            }
            Command::SetTimer(timer, after) => {
                environment.record_timer_set(&timer);
                let due = fx.elapsed().saturating_add(after);
                let lateness = environment.timer_lateness(self.id, due);
                fx.set_timer(Timer::Own(timer), after.saturating_add(lateness));
            }
            Command::CancelTimer(timer) => fx.cancel_timer(&Timer::Own(timer)),
            Command::Write(record) => self.disk.write(record),
            Command::Sync(then) => {
                let slowdown = environment.disk_slowdown(self.id, fx.elapsed());
                if let Some(wait) = self.disk.start_sync(then, fx.elapsed(), slowdown) {
                    fx.set_timer(Timer::Sync, wait);
                }
            }
        }
    }

    /// Records the node's facts and responses for a report, unless there is nothing new.
    fn note_changes(&mut self, fx: &mut Effects<Self>, earlier_responses: usize) {
        let responses = &self.answered[earlier_responses..];
        let facts = self.service.facts();
        if facts == self.last_facts && responses.is_empty() {
            return;
        }
        let answers: Vec<String> = responses
            .iter()
            .map(|Numbered(id, response)| format!("answers #{id} with {response:?}"))
            .collect();
        let all = facts.iter().map(describe_fact).chain(answers.clone());
        fx.note(|| all.collect::<Vec<_>>().join(", "));

        self.change.replace(Some(Change {
            before: std::mem::replace(&mut self.last_facts, facts.clone()),
            after: facts,
            answers,
        }));
    }
}

impl<S: Service> Process for Hosted<S> {
    type Message = S::Message;
    type Timer = Timer<S::Timer>;
    type Input = Numbered<S::Request>;
    type Durable = Vec<S::Record>;

    fn on_start(&mut self, fx: &mut Effects<Self>) {
        self.step("on_start", fx, S::on_start);
    }

    fn on_message(&mut self, from: NodeId, message: S::Message, fx: &mut Effects<Self>) {
        if self.ignores(Some(from), &message, fx) {
            return;
        }
        self.step("on_message", fx, |service, io| {
            service.on_message(from, message, io)
        });
    }

    fn on_timer(&mut self, timer: Self::Timer, fx: &mut Effects<Self>) {
        if self.ignores(None, &timer, fx) {
            return;
        }
        match timer {
            Timer::Own(timer) => {
                self.environment.record_timer_fired(&timer);
                self.step("on_timer", fx, |service, io| service.on_timer(timer, io));
            }
            Timer::Sync => {
                let timers = self.disk.finish_syncs(self.environment.generation);
                if let Some(wait) = self.disk.next_wait(fx.elapsed()) {
                    fx.set_timer(Timer::Sync, wait);
                }
                self.step("on_timer", fx, |service, io| {
                    for timer in timers {
                        service.on_timer(timer, io);
                    }
                });
            }
        }
    }

    fn on_input(&mut self, input: Self::Input, fx: &mut Effects<Self>) {
        self.received.push(input.clone());
        self.request.replace(Some(input.clone()));
        if self.ignores(None, &input, fx) {
            return;
        }
        let Numbered(id, request) = input;
        self.step("on_request", fx, |service, io| {
            service.on_request(id, request, io)
        });
    }

    fn persist(self) -> Vec<S::Record> {
        self.environment.activity.enter(Code::Drop);
        self.disk.crash()
    }
}

/// A timer of a [`Hosted`] service.
#[doc(hidden)]
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer<T> {
    Own(T),
    Sync,
}

impl<T: Debug> Debug for Timer<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Own(timer) => timer.fmt(f),
            Self::Sync => f.write_str("Sync"),
        }
    }
}

/// A request or a response, with the number of the request.
#[doc(hidden)]
#[derive(Clone)]
pub struct Numbered<R>(pub RequestId, pub R);

impl<R: Debug> Debug for Numbered<R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "#{} {:?}", self.0, self.1)
    }
}
