//! Core NATS: the server passes a message to the subscribers that it has now, and stores nothing.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use async_nats::{Client, ConnectOptions, Subscriber};
use futures_util::StreamExt;
use tokio::sync::mpsc;
use tokio::time::timeout;

use crate::convert::from_nats;
use crate::error::NatsError;
use crate::message::Message;
use crate::settings::{NATS_BUFFER, TIMEOUT};

/// The library drops what exceeds its own buffer without an exact count, so that buffer must never
/// fill.
const LIBRARY_BUFFER: usize = 1 << 24;

/// A connection that is restored, with its subscriptions, when it breaks.
pub struct NatsClient {
    // solution
    client: Client,
    // end solution
    // starter: // Your fields.
}

/// Connects to a URL such as `nats://127.0.0.1:4222`.
pub async fn nats_connect(server: &str) -> Result<NatsClient, NatsError> {
    let connect = ConnectOptions::new()
        .subscription_capacity(LIBRARY_BUFFER)
        .connect(server);
    Ok(NatsClient {
        client: timeout(TIMEOUT, connect).await??,
    })
}

impl NatsClient {
    /// Queues the message for sending. No server confirms it.
    pub async fn publish(&self, subject: &str, payload: &[u8]) -> Result<(), NatsError> {
        let publish = self
            .client
            .publish(subject.to_owned(), payload.to_vec().into());
        Ok(timeout(TIMEOUT, publish).await??)
    }

    /// Returns when the server has handled all that this client has sent before.
    pub async fn flush(&self) -> Result<(), NatsError> {
        // The library's `flush` only writes to the socket. A message to ourselves makes the round
        // trip.
        let echo = async {
            let inbox = self.client.new_inbox();
            let mut echoes = self.client.subscribe(inbox.clone()).await?;
            self.client.publish(inbox, "".into()).await?;
            echoes
                .next()
                .await
                .map(drop)
                .ok_or_else(|| NatsError("the connection is closed".into()))
        };
        timeout(TIMEOUT, echo).await?
    }

    /// Subscribes to all messages whose subject matches.
    pub async fn subscribe(&self, subject: &str) -> Result<NatsSubscription, NatsError> {
        let subscribe = self.client.subscribe(subject.to_owned());
        self.start(timeout(TIMEOUT, subscribe).await??).await
    }

    /// Shares the messages whose subject matches with the other members of `group`.
    pub async fn queue_subscribe(
        &self,
        subject: &str,
        group: &str,
    ) -> Result<NatsSubscription, NatsError> {
        let subscribe = self
            .client
            .queue_subscribe(subject.to_owned(), group.to_owned());
        self.start(timeout(TIMEOUT, subscribe).await??).await
    }

    /// Starts to buffer messages, and waits until the server knows the subscription.
    async fn start(&self, subscriber: Subscriber) -> Result<NatsSubscription, NatsError> {
        let (sender, messages) = mpsc::channel(NATS_BUFFER);
        let dropped = Arc::default();
        tokio::spawn(fill_buffer(subscriber, sender, Arc::clone(&dropped)));
        self.flush().await?;
        Ok(NatsSubscription { messages, dropped })
    }
}

/// Moves messages into `buffer`, and counts those that do not fit. Returns when the
/// [`NatsSubscription`] is dropped, which drops `subscriber` and so unsubscribes.
async fn fill_buffer(
    mut subscriber: Subscriber,
    buffer: mpsc::Sender<Message>,
    dropped: Arc<AtomicU64>,
) {
    loop {
        let received = tokio::select! {
            received = subscriber.next() => received,
            () = buffer.closed() => None,
        };
        let Some(message) = received else { return };
        if buffer.try_send(from_nats(&message)).is_err() {
            dropped.fetch_add(1, Ordering::Relaxed);
        }
    }
}

/// The messages of a subject. Dropping it unsubscribes.
pub struct NatsSubscription {
    // solution
    messages: mpsc::Receiver<Message>,
    dropped: Arc<AtomicU64>,
    // end solution
    // starter: // Your fields.
}

impl NatsSubscription {
    /// Waits for the next message, even during an outage.
    pub async fn next(&mut self) -> Option<Message> {
        self.messages.recv().await
    }

    /// How many messages were dropped because [`NATS_BUFFER`] others were waiting.
    pub fn dropped(&self) -> u64 {
        self.dropped.load(Ordering::Relaxed)
    }
}
