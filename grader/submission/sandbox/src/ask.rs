//! The inputs of a runner: a compiled submission, and requests to run its tests.

use std::path::PathBuf;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::limits::Limits;
use super::profile::Profile;

/// The configuration of a [`Runner`](super::Runner).
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct RunnerSpec {
    /// How strictly the tests are confined.
    pub profile: Profile,
    /// The compiled tests, which speak the proof protocol on descriptor 0.
    pub binary: PathBuf,
    /// What each test may consume.
    pub limits: Limits,
    /// The complete environment of each test.
    pub environment: Vec<(String, String)>,
    /// Whether tests may open TCP and UDP sockets. Under [`Profile::Full`] these reach a private
    /// loopback and nothing else; under [`Profile::Contained`], whatever the container reaches.
    pub loopback: bool,
}

/// A request to run one test.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ask {
    /// The test's number in the binary.
    pub id: u64,
    /// The number of the mutant to activate, or 0 for none.
    pub mutant: u64,
    /// The time after which the test is killed.
    pub deadline: Duration,
}
