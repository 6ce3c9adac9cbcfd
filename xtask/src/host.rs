//! Decides which program runs a command that this one was built without.

use commands::exit::Failure;
use commands::host::{Feature, Host};

use crate::hand_over;

/// The program behind `cargo xtask`.
pub struct Xtask;

impl Host for Xtask {
    fn name(&self) -> &'static str {
        "cargo xtask"
    }

    fn hand_over(&self, needed: Feature) -> Result<u8, Failure> {
        match needed {
            Feature::Start => hand_over::to_start(),
            Feature::Authoring => hand_over::to_splitbrain(),
        }
    }

    fn diagnosis_program(&self) -> Option<std::process::Command> {
        Some(hand_over::start_program())
    }

    fn dist(&self) -> Result<u8, Failure> {
        hand_over::to_optimised_splitbrain()
    }
}
