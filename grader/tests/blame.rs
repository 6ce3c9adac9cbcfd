//! Whose fault it is: what the course or the machine does wrong takes no point from anybody, and is
//! not called the student's.
//!
//! The trials grade submissions to a tiny course of their own, on a machine with odd cargo settings:
//! the first run of this program starts it again among them. Not a libtest program: the sandbox and
//! the compile stage start this binary again, too.

#[cfg(target_os = "linux")]
#[macro_use]
mod support;

#[cfg(target_os = "linux")]
mod blame {
    pub mod tiny_course;
    pub mod trials;
}

fn main() {
    grader::become_helper_if_asked();
    #[cfg(target_os = "linux")]
    blame::trials::run();
}
