//! Checks that a student is never blamed, and loses no points, when the course or the machine
//! fails.
//!
//! The tests grade submissions to a tiny course. This program first restarts itself with unusual
//! Cargo settings, which must not affect any grade. It cannot use libtest, because the grader also
//! starts it as a helper process.

#[cfg(target_os = "linux")]
#[macro_use]
mod support;

#[cfg(target_os = "linux")]
mod blame {
    pub mod own_code;
    pub mod tiny_course;
    pub mod trials;
}

fn main() {
    verdict::become_helper_if_asked();
    #[cfg(target_os = "linux")]
    blame::trials::run();
}
