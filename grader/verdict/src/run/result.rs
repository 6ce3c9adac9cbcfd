//! The result of one test. The same type is used from the sandbox through to the gradebook.

use serde::{Deserialize, Serialize};

use super::deadlines::{Deadline, ShortenedBecause};
use super::status::{self, Status, cause};
use super::{explain, stored};
use crate::stage::{IN_THE_BACKGROUND, Staged};
use rules::source::Place;
use sandbox::{Ending, Observation, PanicReport};
use spacetime::Run;
use spacetime::failure::{Kind, Record};
use spacetime::phrase::PANICS_TOO_OFTEN;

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
    // Other programs construct this struct, so adding a field would break them. This field
    // therefore holds two JSON fields, `output` and `failure`.
    /// The output and the failure record of a test that did not pass. Read them with `printed` and
    /// `failure`.
    #[serde(flatten, with = "stored")]
    #[cfg_attr(feature = "schema", schemars(with = "stored::Parts"))]
    pub output: Option<String>,
    /// The test's running time, in milliseconds.
    pub elapsed_ms: u64,
    /// Why the test was stopped before its ordinary deadline, if it was.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shortened: Option<ShortenedBecause>,
    /// The steps that led a simulated cluster to break a rule. The message contains the same steps
    /// as a text diagram.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picture: Option<Run>,
}

impl TestResult {
    /// Creates the result for a test that did not run.
    #[must_use]
    pub fn not_run(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            status: Status::NotRun,
            message: None,
            place: None,
            output: None,
            elapsed_ms: 0,
            shortened: None,
            picture: None,
        }
    }

    /// Returns whether the test passed. No other status earns points.
    #[must_use]
    pub fn passed(&self) -> bool {
        self.status == Status::Passed
    }

    /// Returns the end of the test's output. This is empty for a test that passed.
    #[must_use]
    pub fn printed(&self) -> &str {
        stored::printed(&self.output)
    }

    pub(crate) fn map_printed(&mut self, map: impl FnOnce(String) -> String) {
        let parts = stored::split(&self.output);
        self.output = stored::join(parts.output.map(map), parts.failure);
    }

    /// Returns the message without the text diagram of its picture.
    pub(crate) fn message_without_picture(&self) -> String {
        let message = self.message.clone().unwrap_or_default();
        match &self.picture {
            Some(_) => Run::without_text(&message),
            None => message,
        }
    }

    /// Builds the result from what the sandbox observed. The marks in the test's messages begin
    /// with `secret`.
    pub(super) fn of(
        name: &str,
        deadline: Deadline,
        observation: &Observation,
        secret: &str,
    ) -> Self {
        let status = status::of(observation);
        let mut result = Self {
            status,
            elapsed_ms: u64::try_from(observation.elapsed.as_millis()).unwrap_or(u64::MAX),
            ..Self::not_run(name)
        };
        if status == Status::Passed {
            result.message = spacetime::measurement::read(&observation.stderr.text, secret);
            return result;
        }
        let panic_mark = Kind::Panic.mark_with(Some(secret));
        let message =
            assertion_with_calls(observation, &panic_mark).filter(|_| status == Status::Failed);
        let message = message.unwrap_or_else(|| explain::explain(status, deadline, observation));
        let (mut message, picture) = Run::of_message(&message);
        let (stderr, told) = Record::extract_grader_message(&observation.stderr.text, secret);
        let mut timeout_kind = Kind::Hang;
        if let Some(told) = told
            && status == Status::TimedOut
        {
            match Record::read(&told, secret).0.kind {
                Kind::Hang => message = format!("{told}\n{message}"),
                // Every call returned, but the nodes kept each other busy.
                Kind::Stall => {
                    timeout_kind = Kind::Stall;
                    message = format!("{told}\n  The test ran out of time.");
                }
                _ => {}
            }
        }
        let panic = submissions_panic(status, observation);
        if let Some(panic) = panic
            && status != Status::Panicked
            && !message.contains(&panic_mark)
        {
            message = with_panic(&message, &panic.message);
        }
        let (mut record, message) = Record::read(&message, secret);
        record.panic = panic.map(|panic| Record::read(&panic.message, secret).1);
        record.kind = match status {
            _ if panic.is_some() => Kind::Panic,
            Status::Failed => record.kind,
            Status::Swallowed => Kind::WrongValue,
            Status::TimedOut => timeout_kind,
            Status::OutOfMemory | Status::Flooded => Kind::Hang,
            Status::Crashed if explain::has_overflowed(observation) => Kind::Hang,
            _ => Kind::Other,
        };
        let (_, stdout) = Record::read(&observation.stdout.text, secret);
        result.message = Some(message);
        result.picture = picture;
        result.place = panic.and_then(place);
        result.output = stored::join(output([&stdout, &stderr]), Some(record));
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
            ..self
        }
    }
}

/// Returns the location of a panic if it is in the submission. Locations in the hidden tests are
/// never reported.
fn place(panic: &PanicReport) -> Option<Place> {
    let file = Staged::student_file(&panic.file)?.to_owned();
    Some(Place {
        file,
        line: panic.line,
        column: panic.column,
    })
}

/// Repairs the message of a search that mistook a failed hidden assertion for a panic of the
/// submission. The result keeps the calls from the search's message, but no longer speaks of a
/// panic.
fn assertion_with_calls(observation: &Observation, panic_mark: &str) -> Option<String> {
    let [.., inner, last] = observation.panics.as_slice() else {
        return None;
    };
    let quoted = format!("{panic_mark}{}{}", Kind::Panic.label(), inner.message);
    let (calls, rest) = last.message.split_once(&quoted)?;
    let rest = rest.replace(PANICS_TOO_OFTEN, "");
    (inner.hidden && last.hidden).then(|| format!("{calls}{}{rest}", inner.message))
}

/// Adds the submission's panic `text` to the `message` of a test that did not notice the panic.
fn with_panic(message: &str, text: &str) -> String {
    let panics = Kind::Panic.label();
    match message.split_once(text) {
        Some((before, after)) => format!("{before}{panics}{text}{after}"),
        None => format!("{panics}{text}\nThen the test failed: {message}"),
    }
}

/// Finds the panic in the submission that made the test fail. The panic may have:
///
/// - ended the test,
/// - been caught and quoted by a hidden test, or
/// - ended a task or a thread, so that the test timed out or saw a wrong value.
fn submissions_panic(status: Status, observation: &Observation) -> Option<&PanicReport> {
    let mut panics = observation.panics.iter().filter(|panic| !panic.hidden);
    let in_background = |panic: &&PanicReport| {
        let is_theirs = place(panic).is_some() || panic.file.starts_with("/rustc/");
        is_theirs && panic.message.ends_with(IN_THE_BACKGROUND)
    };
    let is_quoted = |panic: &&PanicReport| {
        let text = panic.message.trim_end_matches(IN_THE_BACKGROUND);
        !text.is_empty() && cause(observation).is_some_and(|cause| cause.message.contains(text))
    };
    match status {
        Status::Panicked => cause(observation),
        Status::Failed => panics
            .clone()
            .find(in_background)
            .or(panics.rfind(is_quoted)),
        Status::TimedOut => panics.find(in_background),
        _ => None,
    }
}

fn output(streams: [&str; 2]) -> Option<String> {
    let parts: Vec<&str> = streams
        .map(str::trim_end)
        .into_iter()
        .filter(|text| !text.is_empty())
        .collect();
    (!parts.is_empty()).then(|| parts.join("\n"))
}
