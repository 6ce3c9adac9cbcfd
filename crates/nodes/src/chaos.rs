//! Chaos testing of real server processes.
//!
//! A [`Cluster`] starts the processes, with a [`Proxy`] on every link. While [`Clients`] send
//! requests and record the results in a [`Load`], [`run`] injects the faults of a [`Scenario`]. A
//! [`Judgement`] then checks the results. [`Feed`] and [`Regions`] are ready-made clusters of
//! `feed_node` and `order_node`.

mod call;
mod client;
mod cluster;
mod feed;
mod history;
mod judge;
mod ledger;
mod ports;
mod proxy;
mod regions;
mod scenario;

pub use client::{Clients, Load, Outcome};
pub use cluster::{Cluster, Launch, Limits};
pub use feed::Feed;
pub use judge::{Finding, Judgement};
pub use ports::free_ports;
pub use proxy::Proxy;
pub use regions::{REGIONS, Regions};
pub use scenario::{Scenario, run};
