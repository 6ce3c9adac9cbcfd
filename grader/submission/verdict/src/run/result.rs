//! The result of one test. The same type is used from the sandbox through to the gradebook.

use sandbox::{Ending, Observation};
use serde::{Deserialize, Serialize};
use source::Place;
use spacetime::Run;
use spacetime::failure::{Kind, Record};

use super::deadlines::{Deadline, ShortenedBecause};
use super::explain;
use super::messages::Failure;
use super::status::{self, Status};

/// The result of one hidden test.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct TestResult {
    /// The test's name, in the form `file::test`.
    pub name: String,
    /// How the test ended.
    pub status: Status,
    /// An explanation of the failure for the student. A test that passed has a message only if it
    /// measured something.
    pub message: Option<String>,
    /// The location of the failure, if it happened in the submission's code.
    pub place: Option<Place>,
    /// The end of the test's output. Only tests that did not pass have it.
    pub output: Option<String>,
    /// How the test failed, unless it passed or did not run. The message has the same information
    /// as text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failure: Option<Record>,
    /// The essential rules that could not be shown to hold, because this test did not finish its
    /// checks. A rule in the verdict's `broken_rules` is not listed. For a test that failed
    /// because of unfinished work, or a submission without points, rules are listed only if the cap
    /// lowers the points.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unproven_rules: Vec<String>,
    /// The test's running time, in milliseconds.
    pub elapsed_ms: u64,
    /// Why the test was stopped before its ordinary deadline, if it was.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shortened: Option<ShortenedBecause>,
    /// The steps that led a simulated cluster to break a rule. The message contains the same steps
    /// as a text diagram.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picture: Option<Run>,
    /// The line of the message at which the text diagram begins, and the line after its end. Both
    /// are counted from 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picture_lines: Option<(usize, usize)>,
}

impl TestResult {
    /// Creates the result for a test that did not run.
    pub fn not_run(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            status: Status::NotRun,
            message: None,
            place: None,
            output: None,
            failure: None,
            unproven_rules: Vec::new(),
            elapsed_ms: 0,
            shortened: None,
            picture: None,
            picture_lines: None,
        }
    }

    /// Returns whether the test passed. No other status earns points.
    pub fn passed(&self) -> bool {
        self.status == Status::Passed
    }

    /// Returns the end of the test's output. This is empty for a test that passed.
    pub fn printed(&self) -> &str {
        self.output.as_deref().unwrap_or_default()
    }

    /// Returns the message without the text diagram of its picture.
    pub(crate) fn message_without_picture(&self) -> String {
        let (start, end) = self.picture_lines.unwrap_or_default();
        let message = self.message.as_deref().unwrap_or_default();
        message
            .split_inclusive('\n')
            .enumerate()
            .filter(|(index, _)| !(start..end).contains(index))
            .map(|(_, line)| line)
            .collect()
    }

    /// Builds the result from what the sandbox observed. The marks in the test's messages begin
    /// with `secret`.
    pub(super) fn of(
        name: &str,
        deadline: Deadline,
        observation: &Observation,
        secret: &str,
    ) -> Self {
        let status = status::classify(observation);
        let mut result = Self {
            status,
            elapsed_ms: u64::try_from(observation.elapsed.as_millis()).unwrap_or(u64::MAX),
            ..Self::not_run(name)
        };
        if status == Status::Passed {
            result.message = spacetime::measurement::read(&observation.stderr.text, secret);
            return result;
        }

        let (stderr, last_report) =
            Record::extract_grader_message(&observation.stderr.text, secret);
        let failure = Failure::decode(
            status,
            deadline,
            observation,
            last_report.as_deref(),
            secret,
        );
        let (_, stdout) = Record::read(&observation.stdout.text, secret);
        result.message = Some(failure.message);
        result.picture = failure.picture;
        result.picture_lines = failure.picture_lines;
        result.place = failure.place;
        result.output = join_streams([&stdout, &stderr]);
        result.failure = Some(failure.record);
        if observation.ending == Ending::TimedOut {
            result.shortened = deadline.in_place_of.map(|(_, why)| why);
        }
        result
    }

    /// Marks this result as forged, because the test's negative control claimed to have passed.
    pub(super) fn forged(self) -> Self {
        Self {
            status: Status::Forged,
            message: Some(explain::FORGED.to_owned()),
            failure: Some(Record::new(Kind::Other, explain::FORGED)),
            ..self
        }
    }
}

#[cfg(test)]
impl TestResult {
    /// Creates a result that has nothing but its `status`.
    pub(crate) fn ended(name: &str, status: Status) -> Self {
        Self {
            status,
            ..Self::not_run(name)
        }
    }

    /// Creates the result of a test that failed with the `record` that `testbed` would send.
    pub(crate) fn with_record(name: &str, record: Record) -> Self {
        Self {
            message: Some(record.to_string()),
            failure: Some(record),
            ..Self::ended(name, Status::Failed)
        }
    }

    /// Makes this the result of a test that failed with a plain `message`.
    pub(crate) fn fail(&mut self, status: Status, kind: Kind, message: &str) {
        self.status = status;
        self.message = Some(message.to_owned());
        self.failure = Some(Record {
            kind,
            what: message.to_owned(),
            ..Record::default()
        });
    }
}

fn join_streams(streams: [&str; 2]) -> Option<String> {
    let parts: Vec<&str> = streams
        .map(str::trim_end)
        .into_iter()
        .filter(|text| !text.is_empty())
        .collect();
    (!parts.is_empty()).then(|| parts.join("\n"))
}
