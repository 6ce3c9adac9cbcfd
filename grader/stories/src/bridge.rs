//! Runs async code as a simulated node. Its remote calls become messages, its clock advances only
//! on request, and a crash drops its tasks.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use testbed::{NodeId, lock};
use tokio::runtime::Runtime;
use tokio::sync::oneshot;
use tokio::task::LocalSet;

/// The resolution of tokio's timers.
const TICK: Duration = Duration::from_millis(1);

/// The tasks of one node, on a paused clock of their own.
pub struct Tasks {
    local: LocalSet,
    runtime: Runtime,
}

impl Default for Tasks {
    fn default() -> Self {
        Self {
            local: LocalSet::new(),
            runtime: testbed::paused_runtime!(),
        }
    }
}

impl Drop for Tasks {
    fn drop(&mut self) {
        // A destructor in a task may read the clock or spawn.
        let _context = self.runtime.enter();
        drop(std::mem::take(&mut self.local));
    }
}

impl Tasks {
    /// Adds a task, which starts the next time that the tasks are run.
    pub fn spawn(&self, task: impl Future<Output = ()> + 'static) {
        self.local.spawn_local(task);
    }

    /// Runs a future that waits for no message, such as a constructor or a getter.
    pub fn block_on<T>(&self, future: impl Future<Output = T>) -> T {
        self.local.block_on(&self.runtime, future)
    }

    /// Runs until every task waits. That costs a millisecond, because the paused clock moves only
    /// then.
    pub fn run_until_idle(&self) {
        self.run_for(TICK);
    }

    /// Advances the clock by `time`, firing every timeout that falls due.
    pub fn run_for(&self, time: Duration) {
        self.block_on(async { tokio::time::sleep(time).await });
    }
}

/// Matches a response with its request, across restarts too.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct CallId {
    restarts: u64,
    number: u64,
}

/// The remote calls of one node. Its transport holds a clone.
pub struct Calls<Request, Response>(Arc<Mutex<OpenCalls<Request, Response>>>);

struct OpenCalls<Request, Response> {
    last: CallId,
    unsent: Vec<(NodeId, CallId, Request)>,
    waiting: BTreeMap<CallId, oneshot::Sender<Response>>,
}

impl<Request, Response> Clone for Calls<Request, Response> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<Request, Response> Calls<Request, Response> {
    /// Creates an empty set of calls. Pass `restarts` from the node's [`testbed::Boot`].
    #[must_use]
    pub fn new(restarts: u64) -> Self {
        let last = CallId {
            restarts,
            number: 0,
        };
        Self(Arc::new(Mutex::new(OpenCalls {
            last,
            unsent: Vec::new(),
            waiting: BTreeMap::new(),
        })))
    }

    /// Sends `request` and waits for the response. If either is lost, the future never completes.
    pub async fn call(&self, to: NodeId, request: Request) -> Response {
        let (sender, response) = oneshot::channel();
        {
            let mut calls = lock(&self.0);
            calls.last.number += 1;
            let id = calls.last;
            calls.unsent.push((to, id, request));
            calls.waiting.insert(id, sender);
        }
        response.await.expect("a sender is removed only to send")
    }

    /// Takes the requests that have yet to be sent, each with its receiver.
    #[must_use]
    pub fn take_requests(&self) -> Vec<(NodeId, CallId, Request)> {
        std::mem::take(&mut lock(&self.0).unsent)
    }

    /// Completes a call. A duplicate, or a response to a call that was given up, has no effect.
    pub fn respond(&self, id: CallId, response: Response) {
        if let Some(sender) = lock(&self.0).waiting.remove(&id) {
            let _ = sender.send(response);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::rc::Rc;

    use testbed::ms;

    use super::{CallId, Calls, Tasks};

    /// Starts a call, and returns its id and a cell for its result. A timeout stores `Some(None)`.
    fn start_call(tasks: &Tasks, calls: &Calls<(), u8>) -> (CallId, Rc<Cell<Option<Option<u8>>>>) {
        let result = Rc::new(Cell::new(None));
        let transport = calls.clone();
        let slot = Rc::clone(&result);
        tasks.spawn(async move {
            slot.set(Some(
                tokio::time::timeout(ms(500), transport.call(2, ()))
                    .await
                    .ok(),
            ))
        });
        tasks.run_until_idle();
        (calls.take_requests()[0].1, result)
    }

    #[test]
    fn a_call_gets_its_first_response_and_none_from_before_a_restart() {
        let (old, _) = start_call(&Tasks::default(), &Calls::new(0));
        let tasks = Tasks::default();
        let calls = Calls::new(1);
        let (id, result) = start_call(&tasks, &calls);
        for (id, response) in [(old, 1), (id, 2), (id, 3)] {
            calls.respond(id, response);
        }
        tasks.run_until_idle();
        assert_eq!(result.get(), Some(Some(2)));
    }

    #[test]
    fn a_lost_message_is_silence_until_the_timeout() {
        let tasks = Tasks::default();
        let (_, result) = start_call(&tasks, &Calls::new(0));
        tasks.run_for(ms(490));
        assert_eq!(result.get(), None);
        tasks.run_for(ms(20));
        assert_eq!(result.get(), Some(None));
    }

    #[test]
    fn a_panic_in_a_task_is_reported() {
        let tasks = Tasks::default();
        tasks.spawn(async { panic!("in a task") });
        let panic = crate::guard::catch_panic(|| tasks.run_until_idle()).unwrap_err();
        assert!(
            panic.contains("bridge.rs:") && panic.ends_with("in a task"),
            "{panic}"
        );
    }
}
