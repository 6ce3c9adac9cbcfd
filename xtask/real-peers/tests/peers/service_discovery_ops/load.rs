//! Keeps calling a server in the background while a test kills it.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::task::JoinHandle;
use tokio::time::sleep;

use super::until;

pub struct Load {
    /// Whether each call succeeded, in order.
    results: Arc<Mutex<Vec<bool>>>,
    task: JoinHandle<()>,
}

impl Load {
    /// Starts making calls one after another, passing each its sequence number.
    pub fn start<F: Future<Output = bool> + Send>(
        call: impl Fn(usize) -> F + Send + 'static,
    ) -> Self {
        let results = Arc::new(Mutex::new(Vec::new()));
        let shared = results.clone();
        let task = tokio::spawn(async move {
            for number in 0..100_000 {
                let succeeded = call(number).await;
                shared.lock().unwrap().push(succeeded);
                if !succeeded {
                    sleep(Duration::from_millis(10)).await;
                }
            }
        });
        Self { results, task }
    }

    /// Waits until `count` more calls have succeeded.
    pub async fn wait_for_successes(&self, count: usize) {
        self.wait_for(count, true).await;
    }

    /// Waits until `count` more calls have failed.
    pub async fn wait_for_failures(&self, count: usize) {
        self.wait_for(count, false).await;
    }

    async fn wait_for(&self, count: usize, success: bool) {
        let counted = || {
            self.results
                .lock()
                .unwrap()
                .iter()
                .filter(|&&result| result == success)
                .count()
        };
        let goal = counted() + count;
        until(
            &format!("{count} more calls with success = {success}"),
            async || counted() >= goal,
        )
        .await;
    }

    /// Ends the load, and returns the numbers of the calls that have succeeded.
    pub async fn stop(self) -> Vec<usize> {
        self.task.abort();
        let ended = self.task.await;
        assert!(
            !ended.is_err_and(|error| error.is_panic()),
            "a call has panicked"
        );
        let results = self.results.lock().unwrap();
        (0..results.len())
            .filter(|&number| results[number])
            .collect()
    }
}
