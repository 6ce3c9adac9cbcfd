//! The settings for a grading run.

use std::sync::mpsc::Sender;

use sandbox::Profile;

/// The settings for a grading run.
#[derive(Debug, Clone)]
pub struct Options {
    /// The sandbox profile, which determines how strictly the code is confined.
    pub profile: Profile,
    /// How many tests run at the same time.
    pub jobs: usize,
    /// The seed for every random choice that a test makes.
    pub seed: String,
    /// Whether a failing simulation is shrunk before it is reported. Shrinking may take hundreds of
    /// runs, so turn it off if you only need to know whether a test fails.
    pub shrink: bool,
    /// The channel that receives progress updates.
    pub progress: Option<Sender<Step>>,
}

/// A progress update, sent when a step of the pipeline begins.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Step {
    /// The name of the exercise that is being graded.
    pub exercise: String,
    /// A description of the step, such as "compiling".
    pub doing: &'static str,
}

impl Options {
    /// Sends a progress update, if there is a channel for it.
    pub fn report_step(&self, exercise: &str, doing: &'static str) {
        if let Some(progress) = &self.progress {
            // Keep grading even if the receiver has been dropped.
            let _ = progress.send(Step {
                exercise: exercise.to_owned(),
                doing,
            });
        }
    }
}
