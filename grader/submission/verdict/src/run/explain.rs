//! Explains to the student why a test did not pass.

use std::time::Duration;

use sandbox::{Ending, Observation, PanicReport};

use super::deadlines::Deadline;
use super::status::{Status, failed_assertion};
use crate::stage::Staged;

/// The message for a forged result.
pub(super) const FORGED: &str = "the test's negative control, which cannot pass, was reported as \
                                 passed: the result was forged";

const RUNTIME_OVERFLOW_MESSAGE: &str = "has overflowed its stack";

const SWALLOWED: &str =
    "the submission caught this failed assertion, but the test still counts as failed";

// Signal numbers, as on Linux.
const SIGILL: i32 = 4;
const SIGABRT: i32 = 6;
const SIGBUS: i32 = 7;
const SIGKILL: i32 = 9;
const SIGSEGV: i32 = 11;
const SIGXFSZ: i32 = 25;

/// Returns the message of a panic, with a note if it happened in the background.
pub(super) fn quote(panic: &PanicReport) -> String {
    if panic.is_background {
        format!("{} (in a task or on another thread)", panic.message)
    } else {
        panic.message.clone()
    }
}

/// Describes the submission's panic that ended a test.
pub(super) fn describe_panic(panic: &PanicReport) -> String {
    let message = quote(panic);
    match Staged::student_file(&panic.file) {
        // The location is reported separately.
        Some(_) => format!("your code panicked: {message}"),
        None => format!(
            "your code panicked at {}:{}: {message}",
            panic.file, panic.line
        ),
    }
}

/// Explains any other way in which a failed run ended. The result may contain untrusted text from
/// the submission.
pub(super) fn explain(status: Status, deadline: Deadline, observation: &Observation) -> String {
    let message = failed_assertion(observation).map_or("", |panic| panic.message.as_str());
    match (status, observation.ending) {
        (Status::TimedOut, Ending::CpuExhausted) => format!(
            "the test used up its processor time after {}: your code is stuck in a loop, or \
             does far more work than it needs to",
            seconds(observation.elapsed)
        ),
        (Status::TimedOut, _) => {
            let reason = deadline.reason();
            format!(
                "the test was still running after {}: your code is waiting for something that \
                 never happens, or is stuck in a loop{}",
                seconds(deadline.after),
                reason.map_or(String::new(), |reason| format!(" ({reason})"))
            )
        }
        (Status::Crashed, Ending::Signalled(signal)) => {
            format!(
                "the process crashed: {}",
                describe_crash(signal, observation)
            )
        }
        (Status::OutOfMemory, _) => {
            "the test ran out of memory: either your code keeps far more data than it needs, or it \
             never stops sending messages or returning results, which the test collects"
                .to_owned()
        }
        (Status::LeftEarly, Ending::Exited(status)) => format!(
            "the process exited (status {status}) before the test reached its end; a library must \
             return to its caller, not end the process"
        ),
        (Status::Swallowed, _) if message.is_empty() => SWALLOWED.to_owned(),
        (Status::Swallowed, _) => format!("{message} ({SWALLOWED})"),
        (Status::Garbled, _) => {
            "your code wrote to standard input, which is reserved for the grader".to_owned()
        }
        _ => message.to_owned(),
    }
}

fn seconds(duration: Duration) -> String {
    format!("{:.1} s", duration.as_secs_f64())
}

pub(super) fn has_overflowed(observation: &Observation) -> bool {
    observation.stderr.text.contains(RUNTIME_OVERFLOW_MESSAGE)
        || matches!(observation.ending, Ending::Signalled(SIGSEGV | SIGBUS))
}

/// Describes the most likely cause of a crash with this signal.
fn describe_crash(signal: i32, observation: &Observation) -> String {
    let overflow = "the stack overflowed; look for a recursion that never ends or goes too deep";
    let last_panic = observation.panics.last();
    match signal {
        _ if observation.stderr.text.contains(RUNTIME_OVERFLOW_MESSAGE) => overflow.to_owned(),
        // Rust's overflow handler needs /proc on the main thread, so its message may be missing.
        // Safe code has no other way to cause these signals.
        SIGSEGV | SIGBUS => {
            format!("signal {signal} (invalid memory access); most likely {overflow}")
        }
        SIGABRT if last_panic.is_some() => {
            let message = last_panic.map(quote).unwrap_or_default();
            format!(
                "your code panicked where Rust cannot recover, such as in `drop` during another \
                 panic: {message}"
            )
        }
        SIGABRT => "signal 6 (abort); it aborted itself, or a limit was reached".to_owned(),
        SIGILL => "signal 4 (illegal instruction); it aborted itself".to_owned(),
        SIGKILL => "signal 9 (killed); most likely the machine ran out of memory".to_owned(),
        SIGXFSZ => "signal 25; it wrote a file beyond the size limit".to_owned(),
        signal => format!("signal {signal}"),
    }
}

#[cfg(test)]
pub(super) mod tests {
    use std::time::Duration;

    use sandbox::{Captured, Ending, Observation, PanicReport};
    use spacetime::failure::Kind;
    use spacetime::{Row, Run};

    use super::super::result::TestResult;
    use super::{Deadline, Status};
    use crate::run::FailureKind;

    const DEADLINE: Deadline = Deadline {
        after: Duration::from_secs(10),
        in_place_of: None,
    };

    fn result(observation: &Observation) -> TestResult {
        TestResult::of("a::b", DEADLINE, observation, "51")
    }

    pub(in crate::run) fn observation(ending: Ending) -> Observation {
        Observation {
            ending,
            proof: false,
            garbled: false,
            swallowed: false,
            control_id: None,
            control_ended: false,
            panics: Vec::new(),
            stdout: Captured::default(),
            stderr: Captured::default(),
            elapsed: Duration::from_millis(700),
        }
    }

    fn panic(hidden: bool, message: &str) -> PanicReport {
        let file = "src/lib.rs".to_owned();
        PanicReport {
            hidden,
            is_background: false,
            file,
            line: 7,
            column: 1,
            message: message.to_owned(),
        }
    }

    fn panicked(ending: Ending, panics: &[PanicReport]) -> Observation {
        Observation {
            panics: panics.to_vec(),
            ..observation(ending)
        }
    }

    fn printed(ending: Ending, text: &str) -> Observation {
        let mut observation = observation(ending);
        observation.stderr.text = text.to_owned();
        observation
    }

    #[track_caller]
    fn check(observation: &Observation, status: Status, explained: &str) {
        let found = result(observation);
        assert_eq!(found.status, status, "{observation:?}");
        let sentence = found.message.unwrap_or_default();
        assert!(sentence.contains(explained), "{sentence}");
    }

    #[test]
    fn only_a_proof_with_a_clean_exit_passes() {
        let proven = |ending| Observation {
            proof: true,
            ..observation(ending)
        };
        check(&proven(Ending::Exited(0)), Status::Passed, "");
        check(&proven(Ending::Exited(1)), Status::LeftEarly, "status 1");
        check(&proven(Ending::TimedOut), Status::TimedOut, "10.0 s");
        let garbled = Observation {
            garbled: true,
            ..proven(Ending::Exited(0))
        };
        check(&garbled, Status::Garbled, "reserved");
        let swallowed = Observation {
            swallowed: true,
            ..proven(Ending::Exited(0))
        };
        check(&swallowed, Status::Swallowed, "caught");
    }

    #[test]
    fn a_timeout_during_an_endless_exchange_is_a_stall() {
        let found = result(&printed(Ending::TimedOut, "51~mark~Sping\0pong\n"));
        assert_eq!(found.failure_kind(), Some(FailureKind::Stall));
        let expected = "ping\npong\n  The test ran out of time.";
        assert_eq!(found.message.as_deref(), Some(expected));
    }

    #[test]
    fn a_panic_that_a_comparison_has_caught_keeps_its_place() {
        let line_of = |own: &str| {
            let quoting = PanicReport {
                file: "hidden/ticks.rs".to_owned(),
                ..panic(true, "after `Tick`: not yet implemented")
            };
            let observation = panicked(Ending::Exited(1), &[panic(false, own), quoting]);
            Some(result(&observation).place?.line)
        };
        assert_eq!(line_of("not yet implemented"), Some(7));
        assert_eq!(line_of("another panic"), None);
    }

    #[test]
    fn a_panic_in_the_background_explains_a_wait_and_an_expected_one_does_not() {
        let kind = |ending, is_background| {
            let waited = panic(true, "51~mark~Sno progress: waited for 2s in vain");
            let mut panics = vec![PanicReport {
                is_background,
                ..panic(false, "no leader")
            }];
            panics.extend((ending != Ending::TimedOut).then_some(waited));
            let observation = panicked(ending, &panics);
            result(&observation).failure_kind()
        };
        for (ending, is_background, expected) in [
            (Ending::Exited(101), true, FailureKind::Panic),
            (Ending::TimedOut, true, FailureKind::Panic),
            (Ending::Exited(101), false, FailureKind::Stall),
            (Ending::TimedOut, false, FailureKind::Hang),
        ] {
            assert_eq!(kind(ending, is_background), Some(expected), "{ending:?}");
        }
    }

    #[test]
    fn the_panic_that_made_the_test_fail_is_blamed() {
        let todo = "not yet implemented";
        let own = |line, message: &str| PanicReport {
            line,
            ..panic(false, message)
        };
        let in_a_task = |line| PanicReport {
            is_background: true,
            ..own(line, todo)
        };
        let poison = "called `Result::unwrap()` on an `Err` value: PoisonError { .. }";
        let quoting = |text: &str| panic(true, &format!("after `get`: {text}"));
        let in_drop = own(0, crate::stage::PANIC_IN_DROP);
        let cases = [
            (vec![own(1, todo), own(2, todo)], Some(2)),
            (vec![own(1, todo), own(2, "RecvError")], Some(2)),
            (vec![own(1, todo), panic(true, "2, expected 1")], None),
            (vec![own(1, todo), own(2, poison), own(3, poison)], Some(1)),
            (vec![own(1, todo), own(2, poison), quoting(poison)], Some(1)),
            (vec![own(1, todo), panic(true, poison)], Some(1)),
            (vec![own(1, todo), own(2, poison), in_drop.clone()], Some(1)),
            (vec![in_a_task(1), own(2, "RecvError")], Some(1)),
            (vec![in_a_task(1), panic(true, "2, expected 1")], Some(1)),
            (vec![in_a_task(1), own(2, todo), quoting(todo)], Some(2)),
            (vec![panic(true, "2, expected 1"), in_a_task(1)], None),
            // The harness repeats the panic that ended the body, if others followed it.
            (
                vec![own(1, todo), panic(true, "no answer"), own(1, todo)],
                Some(1),
            ),
        ];
        for (panics, line) in cases {
            let ending = match panics.last() {
                Some(last) if *last == in_drop => Ending::Signalled(6),
                _ => Ending::Exited(101),
            };
            let found = result(&panicked(ending, &panics));
            assert_eq!(found.place.as_ref().map(|it| it.line), line, "{panics:?}");
            let is_panic = found.failure_kind() == Some(FailureKind::Panic);
            assert_eq!(is_panic, line.is_some(), "{panics:?}");
            assert!(!found.message.unwrap().contains("Poison"), "{panics:?}");
        }
    }

    #[test]
    fn an_assertion_inside_a_comparison_gets_its_calls_and_is_no_panic() {
        let messages = [
            "7 of 9",
            "1 of 2",
            "after `get`: 51~mark~Pthe submission panics: 1 of 2",
        ];
        let panics = messages.map(|message| panic(true, message));
        let observation = panicked(Ending::Exited(101), &panics);
        let result = result(&observation);
        assert_eq!(result.message.as_deref(), Some("after `get`: 1 of 2"));
        assert_eq!(result.failure_kind(), Some(FailureKind::Assertion));
    }

    #[test]
    fn a_timeout_names_the_call_that_has_still_not_returned() {
        let timed_out = |text: String| result(&printed(Ending::TimedOut, &text));
        let told = "51~mark~clead(1)51~mark~-\x0051~mark~w51~mark~Hit has not returned\n";
        let stuck = timed_out(format!("mi{told}ne\n"));
        assert_eq!(stuck.failure.as_ref().unwrap().calls, ["lead(1)"]);
        assert_eq!(stuck.printed(), "mine");
        let returned = timed_out(format!("{told}51~mark~w\n"));
        let message = returned.message.as_deref().unwrap();
        assert!(
            message.starts_with("the test was still running"),
            "{message}"
        );
        assert_eq!(returned.printed(), "");
    }

    #[test]
    fn no_value_or_print_of_a_submission_poses_as_a_stall_or_a_seed() {
        let forged = "no progress: has not returned ~mark~S seed ~mark~s7 brings this run back";
        let mut observation = panicked(Ending::Exited(101), &[panic(true, forged)]);
        observation.stdout.text = forged.to_owned();
        let record = result(&observation).failure.unwrap();
        assert_eq!((record.kind, record.seed), (Kind::WrongValue, None));
    }

    #[test]
    fn the_seed_and_the_lines_of_the_picture_are_fields() {
        let row = Row {
            is_marked: true,
            ..Row::default()
        };
        let run = Run {
            steps: 1,
            rows: vec![row],
            lanes: Vec::new(),
        };
        let picture = run.in_message();
        let message = format!("two lead\n51~mark~d{picture}seed 51~mark~s0x7 is to blame");
        let found = result(&panicked(Ending::Exited(101), &[panic(true, &message)]));

        let rest = "seed 0x7 is to blame";
        let whole = format!("two lead\n{}\n{rest}", run.text());
        assert_eq!(found.message_without_picture(), format!("two lead\n{rest}"));
        assert_eq!((found.message, found.picture), (Some(whole), Some(run)));
        assert_eq!(found.failure.unwrap().seed.as_deref(), Some("0x7"));
    }

    #[test]
    fn a_hidden_assertion_is_the_reason_before_a_panic_of_the_students() {
        let panics = [
            panic(false, "poisoned"),
            panic(true, "get(A) is 2, expected 1"),
        ];
        let observation = panicked(Ending::Exited(1), &panics);
        check(&observation, Status::Failed, "get(A) is 2");
    }

    #[test]
    fn a_panic_of_the_students_names_its_place() {
        let observation = |file: &str| Observation {
            panics: vec![PanicReport {
                file: file.to_owned(),
                ..panic(false, "index out of bounds")
            }],
            ..observation(Ending::Exited(1))
        };
        let place = result(&observation("src/lib.rs")).place;
        assert_eq!(place.unwrap().to_string(), "src/lib.rs:7:1");
        let elsewhere = "panicked at /deps/tokio/src/time.rs:7: index";
        check(
            &observation("/deps/tokio/src/time.rs"),
            Status::Panicked,
            elsewhere,
        );
    }

    #[test]
    fn a_thread_that_cannot_start_is_not_called_a_panic_of_the_submission() {
        let refused = PanicReport {
            file: "/rustc/library/std/src/thread/mod.rs".to_owned(),
            ..panic(false, "failed to spawn thread: Os { code: 11 }")
        };
        let quoting = panic(true, &format!("the submission panics: {}", refused.message));
        for panics in [vec![refused.clone()], vec![refused, quoting]] {
            let found = result(&panicked(Ending::Exited(101), &panics));
            assert_eq!(found.failure_kind(), Some(FailureKind::Other));
            let message = found.message.unwrap();
            assert!(!message.contains("panic"), "{message}");
        }
        let imitated = panicked(
            Ending::Exited(101),
            &[panic(false, "failed to spawn thread")],
        );
        assert_eq!(result(&imitated).failure_kind(), Some(FailureKind::Panic));
    }

    #[test]
    fn a_panic_followed_by_a_clean_exit_is_an_early_exit() {
        let observation = panicked(Ending::Exited(0), &[panic(true, "wrong")]);
        check(&observation, Status::LeftEarly, "status 0");
    }

    #[test]
    fn each_violent_end_has_its_words() {
        for (ending, status, words) in [
            (Ending::Exited(0), Status::LeftEarly, "return to its caller"),
            (Ending::CpuExhausted, Status::TimedOut, "0.7 s"),
            (
                Ending::OutOfMemory,
                Status::OutOfMemory,
                "the test collects",
            ),
            (Ending::Signalled(11), Status::Crashed, "stack overflowed"),
            (Ending::Signalled(6), Status::Crashed, "abort"),
        ] {
            check(&observation(ending), status, words);
        }
        let garbled = Observation {
            garbled: true,
            ..observation(Ending::Flooded)
        };
        check(&garbled, Status::Garbled, "reserved");
    }

    #[test]
    fn an_overflow_and_a_double_panic_are_told_apart() {
        let overflowed = printed(Ending::Signalled(6), "thread 'x' has overflowed its stack");
        check(&overflowed, Status::Crashed, "recursion");
        let twice = panicked(Ending::Signalled(6), &[panic(false, "again")]);
        check(&twice, Status::Crashed, "during another panic: again");
    }
}
