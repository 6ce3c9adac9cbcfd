//! The API of version 0.2.0, for programs that embed these commands. It converts to and from the
//! types of `args`. A new command needs no change here, and neither does a new field in an existing
//! struct.

mod adapter;
pub mod cli;
mod convert;
pub mod program;
pub mod run;
mod types;

pub use adapter::main;

/// Chooses the sandbox profile, based on what this machine supports.
pub mod confinement {
    use sandbox::Profile;
    use verdict::course::Course;

    use super::types::GradeArgs;
    use crate::exit::Failure;
    pub use crate::sandboxing::Confinement;
    use crate::sandboxing::profile_and_exercises;

    /// Returns the sandbox profile to grade in: the requested one, or else the strictest that
    /// works.
    ///
    /// # Errors
    ///
    /// Fails if this machine cannot confine untrusted code as strictly as the exercises require.
    pub fn profile(course: &Course, arguments: &GradeArgs) -> Result<Profile, Failure> {
        profile_and_exercises(course, &arguments.into()).map(|(profile, _)| profile)
    }
}

#[cfg(test)]
mod tests;
