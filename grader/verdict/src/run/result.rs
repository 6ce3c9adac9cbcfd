//! The result of one test: the same type from the sandbox to the gradebook.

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

/// What came of one hidden test.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct TestResult {
    /// The test, as `file::test`.
    pub name: String,
    /// What happened.
    pub status: Status,
    /// What a student can act on. A test that has passed has none, unless it has measured something.
    pub message: Option<String>,
    /// Where in the submission it happened, if it did there.
    pub place: Option<Place>,
    // Programs build this struct, so it can get no further field. In JSON these are two: `output` and `failure`.
    /// What the test's process left behind, if it did not pass. Read it with `printed` and `failure`.
    #[serde(flatten, with = "stored")]
    #[cfg_attr(feature = "schema", schemars(with = "stored::Parts"))]
    pub output: Option<String>,
    /// How long it took, in milliseconds.
    pub elapsed_ms: u64,
    /// Why the test was stopped before its ordinary deadline, if it was.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shortened: Option<ShortenedBecause>,
    /// The steps that led to a broken rule of a simulated cluster. The message has them in letters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picture: Option<Run>,
}

impl TestResult {
    /// The result of a test that did not run.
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

    /// Whether the test passed. Nothing else earns a point.
    #[must_use]
    pub fn passed(&self) -> bool {
        self.status == Status::Passed
    }

    /// The last part of what the code printed; empty for a test that passed.
    #[must_use]
    pub fn printed(&self) -> &str {
        stored::printed(&self.output)
    }

    pub(crate) fn map_printed(&mut self, map: impl FnOnce(String) -> String) {
        let parts = stored::split(&self.output);
        self.output = stored::join(parts.output.map(map), parts.failure);
    }

    /// The message without the letters that draw its picture.
    pub(crate) fn message_without_picture(&self) -> String {
        let message = self.message.clone().unwrap_or_default();
        match &self.picture {
            Some(_) => Run::without_text(&message),
            None => message,
        }
    }

    /// What a run with this deadline comes to. The marks in its messages begin with `secret`.
    pub(super) fn of(name: &str, deadline: Deadline, seen: &Observation, secret: &str) -> Self {
        let status = status::of(seen);
        let mut result = Self {
            status,
            elapsed_ms: u64::try_from(seen.elapsed.as_millis()).unwrap_or(u64::MAX),
            ..Self::not_run(name)
        };
        if status == Status::Passed {
            result.message = spacetime::measurement::read(&seen.stderr.text, secret);
            return result;
        }
        let panic_mark = Kind::Panic.mark_with(Some(secret));
        let message = assertion_with_calls(seen, &panic_mark).filter(|_| status == Status::Failed);
        let message = message.unwrap_or_else(|| explain::explain(status, deadline, seen));
        let (mut message, picture) = Run::of_message(&message);
        let (stderr, told) = Record::split_told(&seen.stderr.text, secret);
        if let Some(told) = told
            && status == Status::TimedOut
            && Record::read(&told, secret).0.kind == Kind::Hang
        {
            message = format!("{told}\n{message}");
        }
        let panic = submissions_panic(status, seen);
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
            Status::TimedOut | Status::OutOfMemory | Status::Flooded => Kind::Hang,
            Status::Crashed if explain::has_overflowed(seen) => Kind::Hang,
            _ => Kind::Other,
        };
        let (_, stdout) = Record::read(&seen.stdout.text, secret);
        result.message = Some(message);
        result.picture = picture;
        result.place = panic.and_then(place);
        result.output = stored::join(output([&stdout, &stderr]), Some(record));
        if seen.ending == Ending::TimedOut {
            result.shortened = deadline.in_place_of.map(|(_, why)| why);
        }
        result
    }

    /// The result of a test whose negative control, which cannot pass, brought a proof that it had.
    pub(super) fn forged(self) -> Self {
        Self {
            status: Status::Forged,
            message: Some(explain::FORGED.to_owned()),
            ..self
        }
    }
}

/// Where in the submission a panic was; a place on the hidden side is not reported.
fn place(panic: &PanicReport) -> Option<Place> {
    let file = Staged::student_file(&panic.file)?.to_owned();
    Some(Place {
        file,
        line: panic.line,
        column: panic.column,
    })
}

/// A search takes an assertion that fails inside one of its runs for a panic of the submission. It is none, but the
/// search's message has the calls that lead to it.
fn assertion_with_calls(seen: &Observation, panic_mark: &str) -> Option<String> {
    let [.., inner, last] = seen.panics.as_slice() else {
        return None;
    };
    let quoted = format!("{panic_mark}{}{}", Kind::Panic.label(), inner.message);
    let (calls, rest) = last.message.split_once(&quoted)?;
    let rest = rest.replace(PANICS_TOO_OFTEN, "");
    (inner.hidden && last.hidden).then(|| format!("{calls}{}{rest}", inner.message))
}

/// The `message` of a test that does not know that the submission has panicked with this `text`.
fn with_panic(message: &str, text: &str) -> String {
    let panics = Kind::Panic.label();
    match message.split_once(text) {
        Some((before, after)) => format!("{before}{panics}{text}{after}"),
        None => format!("{panics}{text}\nThen the test failed: {message}"),
    }
}

/// The panic of the submission that made the test fail: one that ended the test, one that a hidden test has caught and
/// quotes, or one that ended a task or a thread, so that the test waited in vain or saw a wrong value.
fn submissions_panic(status: Status, seen: &Observation) -> Option<&PanicReport> {
    let mut panics = seen.panics.iter().filter(|panic| !panic.hidden);
    let in_background = |panic: &&PanicReport| {
        let is_theirs = place(panic).is_some() || panic.file.starts_with("/rustc/");
        is_theirs && panic.message.ends_with(IN_THE_BACKGROUND)
    };
    let is_quoted = |panic: &&PanicReport| {
        let text = panic.message.trim_end_matches(IN_THE_BACKGROUND);
        !text.is_empty() && cause(seen).is_some_and(|cause| cause.message.contains(text))
    };
    match status {
        Status::Panicked => cause(seen),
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
