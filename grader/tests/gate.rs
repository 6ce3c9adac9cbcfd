//! The gate itself: `verify` finds nothing in a tiny course that keeps every law, and in a copy with
//! one planted breach that breach, by its name, and nothing beside it.
//!
//! Not a libtest program: the compile stage starts this binary again.

#[cfg(target_os = "linux")]
#[macro_use]
mod support;

#[cfg(target_os = "linux")]
mod gate {
    pub mod breaches;
    pub mod copy;
    pub mod stories;
    pub mod students;
    pub mod tiny;
    pub mod trials;
}

fn main() {
    grader::become_helper_if_asked();
    // Graded code runs on Linux alone.
    #[cfg(target_os = "linux")]
    gate::trials::run();
}
