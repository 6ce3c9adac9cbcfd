//! Suspends futures, as `kill -STOP` suspends a process.

use std::pin::pin;

use tokio::sync::watch;

/// Suspends the futures that run through it while it is closed.
#[derive(Debug, Clone)]
pub(crate) struct Gate {
    stopped: watch::Receiver<bool>,
}

impl Gate {
    /// Creates an open gate. Sending `true` closes it, and sending `false` opens it again.
    pub(crate) fn new() -> (watch::Sender<bool>, Self) {
        let (sender, stopped) = watch::channel(false);
        (sender, Self { stopped })
    }

    /// Polls `program` only while the gate is open. Time passes even while it is closed.
    pub(crate) async fn pass<T>(mut self, program: impl Future<Output = T>) -> T {
        let mut program = pin!(program);
        let mut going = self.stopped.clone();
        loop {
            // The sender was dropped, so the program has ended.
            if self.stopped.wait_for(|stopped| !stopped).await.is_err() {
                std::future::pending::<()>().await;
            }
            tokio::select! {
                biased;
                _ = going.wait_for(|stopped| *stopped) => {}
                done = &mut program => return done,
            }
        }
    }
}
