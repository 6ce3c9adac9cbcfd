//! Tests of the servers as real processes, with real files, on loopback.
#![cfg(unix)]

mod feed;
mod guide;
mod metrics;
mod orders;
mod raft;
mod startup;
mod support;
mod wait;
