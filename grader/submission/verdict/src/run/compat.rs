//! Supports test results that have no failure record, because an earlier release stored them or
//! another program constructed them.

use spacetime::failure::{Kind, Record};
use spacetime::phrase::{BROKEN, IN_SETUP, NO_PROGRESS, NOT_RETURNED, PANICS};

use super::deadlines::TIME_IS_UP;
use super::explain::STACK_OVERFLOWED;
use super::result::TestResult;
use super::status::Status;

/// Reconstructs as much of the record as the result's message allows.
pub(super) fn record_from_message(result: &TestResult) -> Record {
    let mut record = Record::default();
    record.what = result.message_without_picture();
    record.kind = infer_kind(result, &record.what);
    record
}

fn infer_kind(result: &TestResult, message: &str) -> Kind {
    let says = |phrase| message.contains(phrase);
    match result.status {
        Status::Panicked => Kind::Panic,
        Status::Failed | Status::TimedOut if says(PANICS) => Kind::Panic,
        Status::TimedOut | Status::OutOfMemory | Status::Flooded => Kind::Hang,
        Status::Crashed if says(STACK_OVERFLOWED) => Kind::Hang,
        Status::Failed if says(NOT_RETURNED) => Kind::Hang,
        Status::Failed if result.place.is_some() => Kind::Panic,
        Status::Failed if says(NO_PROGRESS) => Kind::Stall,
        Status::Failed if says(IN_SETUP) => Kind::Setup,
        Status::Failed if message.starts_with(BROKEN) => Kind::BrokenGuarantee,
        Status::Failed | Status::Swallowed => Kind::WrongValue,
        _ => Kind::Other,
    }
}

/// Returns whether a test's message says that the time for the whole submission ran out. New code
/// should read [`TestResult::shortened`] instead.
pub fn ended_with_all(message: &str) -> bool {
    message.contains(&format!("because {TIME_IS_UP}"))
}
