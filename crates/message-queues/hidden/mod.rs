//! The hidden tests run the submission against mock brokers, over real sockets. A test crashes or
//! freezes a broker, or holds back one of its commands, and then checks what the client returns and
//! what the broker has stored. Long timeouts and outages pass by advancing tokio's clock.
//!
//! Each file tests the criterion of the same name, except for four helpers:
//!
//! - `brokers` starts the brokers, and wraps the calls that must succeed.
//! - `waits` waits for messages and other effects.
//! - `unanswered` makes each kind of call to a frozen broker, for `outages`.
//! - `report` has the checks, which name the broker in their failure messages.
//!
//! A *worker* is a `PointToPoint` subscriber, and a *listener* is a `PubSub` subscriber.

// generated: modules
mod at_least_once;
mod at_most_once;
mod brokers;
mod confirms;
mod exactly_once;
mod kafka;
mod nats;
mod outages;
mod patterns;
mod rabbitmq;
mod redis_streams;
mod report;
mod unanswered;
mod waits;
// end generated

use report::{check, check_eq};
