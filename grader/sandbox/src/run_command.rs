//! Runs one command, confined.

#[cfg(target_os = "linux")]
use std::time::Duration;

#[cfg(unix)]
use super::bare;
use super::command::Command;
use super::error::SandboxError;
use super::outcome::Output;
#[cfg(not(unix))]
use super::portable as bare;
use super::profile::Profile;

impl Command {
    /// Runs the command to completion, and kills any processes that it leaves behind.
    ///
    /// Under [`Profile::Off`] every file of the machine is visible and no limit holds but those on
    /// time and output.
    ///
    /// # Errors
    ///
    /// Returns an error only if the sandbox itself fails.
    pub fn run(&self, profile: Profile) -> Result<Output, SandboxError> {
        match profile {
            Profile::Off => bare::run_command(self),
            #[cfg(target_os = "linux")]
            _ => self.run_in_worker(profile),
            #[cfg(not(target_os = "linux"))]
            profile => Err(super::remedy::not_here(profile)),
        }
    }

    #[cfg(target_os = "linux")]
    fn run_in_worker(&self, profile: Profile) -> Result<Output, SandboxError> {
        use super::wire::{Job, Reply};
        use super::worker_link::{Worker, unexpected};

        let job = Job::Command(profile, Box::new(self.clone()));
        let mut worker = Worker::start(profile, &job)?;
        match worker.reply(self.deadline.saturating_add(Duration::from_secs(60)))? {
            Reply::Finished(output) => Ok(*output),
            other => Err(unexpected(&other)),
        }
    }
}
