//! Makes Cargo compile the parser of Rust once instead of twice.
//!
//! Cargo chooses a library's features separately for macros and for programs, and the grader needs
//! more of `syn` and `proc-macro2` than the macros do. As build dependencies, they get the same
//! features on both sides. Without this, `cargo xtask start` would take a tenth longer.

use {proc_macro2 as _, syn as _};

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
}
