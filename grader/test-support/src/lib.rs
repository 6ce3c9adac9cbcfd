//! Helpers that the tests of several tools share: a headless browser, copies of folders, and a
//! check of the manual's generated blocks. The exercises' tests use `testbed` instead.
//!
//! This package is only a dev-dependency, and may change in any release.
#![doc(hidden)]

pub mod browser;
pub mod files;
pub mod manual;

// Runs the examples of the book's chapter on async Rust.
#[cfg(doctest)]
#[doc = include_str!("../../../docs/book/async-rust.md")]
struct AsyncChapter;
