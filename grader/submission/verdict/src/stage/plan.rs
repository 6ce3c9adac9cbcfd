//! The input to staging, and the description of a staged test.

use source::Files;

use super::names::Names;
use super::suite::Suite;

/// The sources and test suites to stage.
#[derive(Debug)]
pub struct BuildRequest<'a> {
    /// The crate's name in Rust code. If it is set, code inside the crate can use that name too, as
    /// the handout's example does.
    pub own_name: Option<&'a str>,
    /// The submission's sources.
    pub files: &'a Files,
    /// The suites of tests, each under the name that its tests are reported with.
    pub suites: &'a [(&'a str, &'a Suite)],
    /// Generated code that compiles only if the submission matches the contract.
    pub probes: Option<&'a str>,
    /// The random names to use.
    pub names: &'a Names,
}

impl<'a> BuildRequest<'a> {
    /// Returns the plan for `files` with these `suites`, and nothing else.
    pub fn new(files: &'a Files, suites: &'a [(&'a str, &'a Suite)], names: &'a Names) -> Self {
        Self {
            own_name: None,
            files,
            suites,
            probes: None,
            names,
        }
    }
}

/// One test of a staged binary.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StagedTest {
    /// The name of the suite that the test belongs to.
    pub suite: String,
    /// The test's name within the suite, in the form `file::test`.
    pub name: String,
    /// The random id that selects the test.
    pub id: u64,
    /// The random id that selects the test's negative control, which runs the same body but fails
    /// at the end.
    pub control: u64,
}
