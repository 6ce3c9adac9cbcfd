//! The result of one test: the same type from the sandbox to the gradebook.

use serde::{Deserialize, Serialize};

use super::deadlines::{Deadline, ShortenedBecause};
use super::explain;
use super::status::{self, Status, cause};
use crate::stage::{IN_THE_BACKGROUND, Staged};
use rules::source::Place;
use sandbox::{Ending, Observation, PanicReport};
use spacetime::Run;
use spacetime::phrase::{NOT_RETURNED, PANICS, PANICS_TOO_OFTEN, RETURNED};

/// What came of one hidden test.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct TestResult {
    /// The test, as `file::test`.
    pub name: String,
    /// What happened.
    pub status: Status,
    /// What a student can act on; none for a pass.
    pub message: Option<String>,
    /// Where in the submission it happened, if it did there.
    pub place: Option<Place>,
    /// The last part of what the code printed; only for tests that did not pass.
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

    /// The message without the letters that draw its picture.
    pub(crate) fn message_without_picture(&self) -> String {
        let message = self.message.clone().unwrap_or_default();
        match &self.picture {
            Some(_) => Run::without_text(&message),
            None => message,
        }
    }

    /// What a run with this deadline comes to.
    pub(super) fn of(name: &str, deadline: Deadline, seen: &Observation) -> Self {
        let status = status::of(seen);
        let result = Self {
            status,
            elapsed_ms: u64::try_from(seen.elapsed.as_millis()).unwrap_or(u64::MAX),
            ..Self::not_run(name)
        };
        if status == Status::Passed {
            return result;
        }
        let message = assertion_with_calls(seen).filter(|_| status == Status::Failed);
        let message = message.unwrap_or_else(|| explain::explain(status, deadline, seen));
        let (mut message, picture) = Run::of_message(&message);
        let (stderr, stuck_call) = without_notes(&seen.stderr.text);
        if let Some(call) = stuck_call.filter(|_| status == Status::TimedOut) {
            message = format!("{call}\n{message}");
        }
        let panic = submissions_panic(status, seen);
        if let Some(panic) =
            panic.filter(|_| status != Status::Panicked && !message.contains(PANICS))
        {
            let text = &panic.message;
            message = match message.split_once(text) {
                Some((before, after)) => format!("{before}{PANICS}{text}{after}"),
                None => format!("{PANICS}{text}\nThen the test failed: {message}"),
            };
        }
        let timed_out = seen.ending == Ending::TimedOut;
        Self {
            message: Some(message),
            picture,
            place: panic.and_then(place),
            output: output([&seen.stdout.text, &stderr]),
            shortened: deadline
                .in_place_of
                .filter(|_| timed_out)
                .map(|(_, why)| why),
            ..result
        }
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
fn assertion_with_calls(seen: &Observation) -> Option<String> {
    let [.., inner, last] = seen.panics.as_slice() else {
        return None;
    };
    let (calls, _) = last
        .message
        .split_once(&format!("{PANICS}{}", inner.message))?;
    let rest = last.message[calls.len() + PANICS.len()..].replace(PANICS_TOO_OFTEN, "");
    (inner.hidden && last.hidden).then(|| format!("{calls}{rest}"))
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

/// Standard error without a comparison's notes on slow calls, and the note on the call that has still not returned.
fn without_notes(stderr: &str) -> (String, Option<String>) {
    let (mut rest, mut note, mut is_in_note) = (String::new(), None::<String>, false);
    for line in stderr.lines() {
        let begins_note = line.starts_with("after ") && line.ends_with(NOT_RETURNED);
        is_in_note = begins_note || is_in_note && line.starts_with("  ");
        match &mut note {
            _ if begins_note => note = Some(line.to_owned()),
            Some(note) if is_in_note => note.extend(["\n", line]),
            _ if line == RETURNED => note = None,
            _ => rest.extend([line, "\n"]),
        }
    }
    (rest, note)
}

fn output(streams: [&str; 2]) -> Option<String> {
    let parts: Vec<&str> = streams
        .map(str::trim_end)
        .into_iter()
        .filter(|text| !text.is_empty())
        .collect();
    (!parts.is_empty()).then(|| parts.join("\n"))
}
