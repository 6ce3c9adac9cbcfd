//! Runs one command, confined.

use std::time::Duration;

#[cfg(unix)]
use super::bare;
use super::command::Command;
use super::error::SandboxError;
#[cfg(target_os = "linux")]
use super::linux::{inherited, staging::Staging};
use super::outcome::Output;
#[cfg(not(unix))]
use super::portable as bare;
use super::profile::Profile;
use super::watched::Extender;

impl Command {
    /// Runs the command to completion, and kills any processes that it leaves behind.
    ///
    /// Under [`Profile::Off`] every file of the machine is visible and no limit holds but those on
    /// time and output.
    ///
    /// Returns an error only if the sandbox itself fails, or if the command may have failed because
    /// a hard limit of the machine is lower than its own.
    pub fn run(&self, profile: Profile) -> Result<Output, SandboxError> {
        self.run_extended(profile, &mut |_| Duration::ZERO)
    }

    /// Works like [`Command::run`], but lets `extend` move the deadline.
    pub fn run_extended(
        &self,
        profile: Profile,
        extend: Extender<'_>,
    ) -> Result<Output, SandboxError> {
        #[cfg(target_os = "linux")]
        inherited::raise_soft_limits(&self.limits);
        let output = match profile {
            Profile::Off => bare::run_command(self, extend),
            #[cfg(target_os = "linux")]
            Profile::Unprivileged => self.run_on_copies(extend),
            #[cfg(target_os = "linux")]
            _ => self.run_in_worker(profile, extend),
            #[cfg(not(target_os = "linux"))]
            profile => Err(super::remedy::not_here(profile)),
        }?;
        #[cfg(target_os = "linux")]
        inherited::check_command(&self.limits, &output)?;
        Ok(output)
    }

    #[cfg(target_os = "linux")]
    fn run_on_copies(&self, extend: Extender<'_>) -> Result<Output, SandboxError> {
        let profile = Profile::Unprivileged;
        let staging = Staging::new(self).map_err(|trouble| SandboxError::Unsupported {
            profile,
            remedy: super::remedy::remedy(&trouble),
            trouble,
        })?;
        let output = staging.adapt(self).run_in_worker(profile, extend)?;
        staging.finish(output).map_err(SandboxError::Broken)
    }

    #[cfg(target_os = "linux")]
    fn run_in_worker(
        &self,
        profile: Profile,
        extend: Extender<'_>,
    ) -> Result<Output, SandboxError> {
        use super::wire::{Job, Reply};
        use super::worker_link::{Worker, unexpected};

        let job = Job::Command(profile, Box::new(self.clone()));
        let mut worker = Worker::start(profile, &job)?;
        match worker.result(self.deadline, extend)? {
            Reply::Finished(output) => Ok(*output),
            other => Err(unexpected(&other)),
        }
    }
}
