//! Decodes the messages of a failed test.
//!
//! A test fails by panicking in another process, so its failure arrives as text, with marks that
//! [`Record`] can read. Tests in overlays and students' code may panic with any text at all. This
//! module turns those messages into a [`Failure`] for the later stages.

use sandbox::{Observation, PanicReport};
use source::Place;
use spacetime::Run;
use spacetime::failure::{Kind, Record};
use spacetime::phrase::{PANICS_TOO_OFTEN, is_about_a_refused_thread};

use super::blame::blame;
use super::deadlines::Deadline;
use super::explain;
use super::status::Status;
use crate::stage::Staged;

/// A panic about a thread is located in a library, so it does not show who asked for the thread.
const NO_THREAD: &str = "the test ended because the system refused to start another thread. The \
    test and your code share one limit on threads. If your code starts threads, check that they \
    end. If it starts none, the fault is the test's or the machine's, so please report it.";

/// Everything that a test's messages say about its failure.
pub(super) struct Failure {
    /// The explanation for the student, without marks.
    pub(super) message: String,
    pub(super) record: Record,
    pub(super) picture: Option<Run>,
    /// The lines of the message that draw the picture.
    pub(super) picture_lines: Option<(usize, usize)>,
    /// Where the submission panicked, if it did.
    pub(super) place: Option<Place>,
}

impl Failure {
    /// Decodes the failure of a test whose marks begin with `secret`. `last_report` is what the
    /// test sent to the grader while it was still running.
    pub(super) fn decode(
        status: Status,
        deadline: Deadline,
        observation: &Observation,
        last_report: Option<&str>,
        secret: &str,
    ) -> Self {
        // A panic in the submission is the real cause, even if the test saw only its effects.
        let blame = blame(status, observation);
        let panic = blame.as_ref().map(|blame| blame.panic);
        let has_ended_the_test = matches!(status, Status::Panicked | Status::Crashed);
        let panic_mark = Kind::Panic.mark_with(Some(secret));
        let mut message = match (panic, assertion_with_calls(observation, &panic_mark)) {
            (Some(panic), _) if has_ended_the_test => explain::describe_panic(panic),
            (_, Some(message)) if status == Status::Failed => message,
            _ => explain::explain(status, deadline, observation),
        };
        if let Some(blame) = &blame
            && let Some(symptom) = blame.symptom
        {
            message = message.replace(symptom, &explain::quote(blame.panic));
        }
        let (mut message, drawn) = Run::of_message(&message);

        // A test that timed out was killed, so only its last report can say what it was doing.
        let mut timeout_kind = Kind::Hang;
        if let Some(report) = last_report
            && status == Status::TimedOut
        {
            match Record::read(report, secret).0.kind {
                Kind::Hang => message = format!("{report}\n{message}"),
                // Every call returned, but the nodes kept each other busy.
                Kind::Stall => {
                    timeout_kind = Kind::Stall;
                    message = format!("{report}\n  The test ran out of time.");
                }
                _ => {}
            }
        }

        if panic.is_some_and(|it| place(it).is_none() && is_about_a_refused_thread(&it.message)) {
            return Self {
                message: NO_THREAD.to_owned(),
                record: Record::new(Kind::Other, NO_THREAD),
                picture: None,
                picture_lines: None,
                place: None,
            };
        }
        if let Some(panic) = panic
            && !has_ended_the_test
            && !message.contains(&panic_mark)
        {
            message = with_panic(&message, &explain::quote(panic));
        }

        let (mut record, message) = Record::read(&message, secret);
        record.panic = panic.map(|panic| Record::read(&explain::quote(panic), secret).1);
        record.kind = match status {
            _ if panic.is_some() => Kind::Panic,
            Status::Failed => record.kind,
            Status::Swallowed => Kind::WrongValue,
            Status::TimedOut => timeout_kind,
            Status::OutOfMemory => Kind::Hang,
            Status::Crashed if explain::has_overflowed(observation) => Kind::Hang,
            _ => Kind::Other,
        };
        let (picture, diagram) = drawn.unzip();
        Self {
            picture_lines: diagram.and_then(|diagram| lines_of(&diagram, &message)),
            message,
            record,
            picture,
            place: panic.and_then(place),
        }
    }
}

/// Returns the line of `text` at which `part` begins, and the line after its end.
fn lines_of(part: &str, text: &str) -> Option<(usize, usize)> {
    let (before, _) = text.split_once(part)?;
    let start = before.matches('\n').count();
    Some((start, start + part.lines().count()))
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
