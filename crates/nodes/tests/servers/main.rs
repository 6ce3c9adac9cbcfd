//! Tests of the servers as real processes, with real files, on loopback.
#![cfg(unix)]

mod feed;
mod folders;
mod guide;
mod metrics;
mod operator;
mod orders;
mod raft;
mod space;
mod startup;
mod support;
mod trio;
mod verdicts;
mod wait;
