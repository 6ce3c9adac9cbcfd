//! The grader compiles its test harness with the user's toolchain, which may be as old as our
//! `rust-version`. Including the harness here lets clippy report any use of a newer API.
#![cfg(unix)]
#![deny(clippy::incompatible_msrv)]

#[path = "../../submission/verdict/src/stage/harness/template.rs"]
#[allow(dead_code, unexpected_cfgs)]
#[rustfmt::skip]
mod harness;
