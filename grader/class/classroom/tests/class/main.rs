//! Grades whole classes of the tiny course, from a platform's download to the gradebook.

// The grader starts the program that uses it again, which libtest's `main` does not allow.
#[cfg(target_os = "linux")]
mod class;
#[cfg(target_os = "linux")]
mod feedback_folder;
#[cfg(target_os = "linux")]
mod known_mistakes;
#[cfg(target_os = "linux")]
mod simulated_verdicts;
#[cfg(target_os = "linux")]
mod situations;
#[cfg(target_os = "linux")]
mod student_tests;
#[cfg(target_os = "linux")]
mod trials;

fn main() {
    #[cfg(target_os = "linux")]
    trials::run();
}
