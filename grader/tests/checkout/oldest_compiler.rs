//! The grader compiles its harness with the Rust of the machine that it runs on, which may be as old as the
//! workspace's `rust-version`. As a module of this file, the harness is checked by clippy, which names all that is newer.
#![cfg(unix)]
#![deny(clippy::incompatible_msrv)]

#[path = "../../verdict/src/stage/harness/template.rs"]
#[allow(dead_code, unexpected_cfgs)]
#[rustfmt::skip]
mod harness;
