//! Tests `verify` on a tiny course. It must accept the course as it is, and when we plant one
//! mistake in a copy, it must report that mistake and nothing else.
//!
//! This program cannot use libtest, because the grader restarts it as a helper process.

#[cfg(target_os = "linux")]
#[macro_use]
mod support;

#[cfg(target_os = "linux")]
mod gate {
    pub mod breaches;
    pub mod stories;
    pub mod students;
    pub mod tiny;
    pub mod trials;
}

fn main() {
    verdict::become_helper_if_asked();
    // The sandbox is available only on Linux.
    #[cfg(target_os = "linux")]
    gate::trials::run();
}
