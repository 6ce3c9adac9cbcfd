//! Tests of the servers as real processes, with real files, on loopback.
#![cfg(unix)]

mod emptied;
mod feed;
mod folders;
mod guide;
mod metrics;
mod orders;
mod raft;
mod recovery;
mod space;
mod startup;
mod support;
mod trio;
mod verdicts;
mod wait;
