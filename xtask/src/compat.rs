//! Lets programs that were written for version 0.2.0 use [`Xtask`] as a [`Program`].

use commands::Program;
use commands::cli::{CorrectArgs, GradeArgs, SimilarArgs, SimulateArgs};
use commands::exit::Failure;

use crate::hand_over;
use crate::host::Xtask;

impl Program for Xtask {
    fn name(&self) -> &'static str {
        "cargo xtask"
    }

    fn run_authoring(&self) -> Result<u8, Failure> {
        hand_over::to_splitbrain()
    }

    fn run_start(&self) -> Result<u8, Failure> {
        hand_over::to_start()
    }

    fn run_with_archives(&self) -> Result<u8, Failure> {
        hand_over::to_start()
    }

    fn diagnosis_program(&self) -> Option<std::process::Command> {
        Some(hand_over::start_program())
    }

    fn grade_class(&self, _arguments: &GradeArgs) -> Result<u8, Failure> {
        hand_over::to_splitbrain()
    }

    fn correct(&self, _arguments: &CorrectArgs) -> Result<u8, Failure> {
        hand_over::to_splitbrain()
    }

    fn find_similar(&self, _arguments: &SimilarArgs) -> Result<u8, Failure> {
        hand_over::to_splitbrain()
    }

    fn simulate_class(&self, _arguments: &SimulateArgs) -> Result<u8, Failure> {
        hand_over::to_splitbrain()
    }

    fn dist(&self) -> Result<u8, Failure> {
        hand_over::to_optimised_splitbrain()
    }
}
