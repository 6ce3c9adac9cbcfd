//! Grades the sample submissions and checks their verdicts. It also checks that cheats fail at run
//! time even if they get past the policy.
//!
//! This program cannot use libtest, because the grader restarts it as a helper process.

#[cfg(target_os = "linux")]
#[macro_use]
mod support;

#[cfg(target_os = "linux")]
mod submissions {
    pub mod example;
    pub mod layers;
    pub mod leftovers;
    pub mod pictures;
    pub mod samples;
    pub mod table;
    pub mod trials;
}

fn main() {
    verdict::become_helper_if_asked();
    // The hostile samples must run in the sandbox, which is available only on Linux.
    #[cfg(target_os = "linux")]
    submissions::trials::run();
}
