//! Lets several calls take turns in a random order, on one thread.

use std::future::poll_fn;
use std::pin::{Pin, pin};
use std::task::Poll;

use rand::RngExt;
use rand::rngs::SmallRng;
use tokio::sync::RwLock;
use tokio::task::yield_now;

use super::runner::{MAX_POLLS, finish, poll_once};

/// Calls that will overlap.
#[derive(Default)]
pub(super) struct Race<'a> {
    names: Vec<String>,
    tasks: Vec<Pin<Box<dyn Future<Output = ()> + 'a>>>,
}

impl<'a> Race<'a> {
    pub(super) fn add(&mut self, name: impl Into<String>, call: impl Future + 'a) {
        self.names.push(name.into());
        self.tasks.push(Box::pin(async { drop(call.await) }));
    }

    /// Holds a lock until all calls have started. They queue up behind it, and then get in
    /// wherever one of them releases a lock or waits for another.
    pub(super) fn hold<T>(&mut self, random: &mut SmallRng, name: &str, lock: &'a RwLock<T>) {
        if random.random_bool(0.3) {
            let name = format!("the test holds {name}.read() for a moment");
            self.add(name, release_later(finish(lock.read())));
        } else {
            let name = format!("the test holds {name}.write() for a moment");
            self.add(name, release_later(finish(lock.write())));
        }
    }

    /// Runs the calls, and fails unless all return. Returns their description, for later messages.
    pub(super) fn run(mut self, random: &mut SmallRng) -> Result<String, String> {
        let calls = format!(
            "The calls started in this order:\n  {}",
            self.names.join("\n  ")
        );

        // Start each call in order, and keep those that have to wait.
        self.tasks
            .retain_mut(|task| poll_once(task.as_mut()).is_pending());

        for _ in 0..MAX_POLLS {
            if self.tasks.is_empty() {
                return Ok(calls);
            }
            let index = random.random_range(0..self.tasks.len());
            if poll_once(self.tasks[index].as_mut()).is_ready() {
                drop(self.tasks.remove(index));
            }
        }
        Err(format!(
            "every call should return (1.5), but {} of them never did. {calls}",
            self.tasks.len()
        ))
    }
}

async fn release_later<Guard>(guard: Guard) {
    yield_now().await;
    drop(guard);
}

/// Drops `call` if it has not returned after this many turns.
pub(super) async fn cancel_after(mut turns: u32, call: impl Future<Output = ()>) {
    let mut call = pin!(call);
    poll_fn(|context| {
        if turns == 0 {
            return Poll::Ready(());
        }
        turns -= 1;
        call.as_mut().poll(context)
    })
    .await;
}
