//! Every sample submission gets the verdict that the table declares for it, and the layers
//! behind the policy stop the cheats that get past it.
//!
//! Not a libtest program: the sandbox and the compile stage start this binary again.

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
    grader::become_helper_if_asked();
    // Code that nobody trusts is confined or not run, and only Linux confines it.
    #[cfg(target_os = "linux")]
    submissions::trials::run();
}
