//! Checks what the runner observes when it runs honest and hostile tests.

use std::assert_matches;
use std::net::{TcpListener, UdpSocket};
use std::path::PathBuf;
use std::time::{Duration, Instant};

use libtest_mimic::Trial;
use nix::sys::resource::Resource::{RLIMIT_NOFILE, RLIMIT_STACK};
use nix::sys::resource::{getrlimit, setrlimit};
use sandbox::{Ask, Ending, Limits, Observation, Profile, Runner, RunnerSpec, SandboxError};

use super::child::{BEHAVIOURS, MARKER};
use crate::support::trial;

/// Returns the settings for running this binary as the child.
pub fn spec(profile: Profile) -> RunnerSpec {
    RunnerSpec {
        profile,
        binary: std::env::current_exe().unwrap(),
        limits: Limits {
            memory_mib: 512,
            cpu_seconds: 2,
            ..Limits::default()
        },
        environment: vec![
            (MARKER.into(), "1".into()),
            ("MALLOC_ARENA_MAX".into(), "2".into()),
        ],
        loopback: true,
    }
}

pub fn ask(behaviour: &str) -> Ask {
    let id = BEHAVIOURS.iter().position(|(name, _)| *name == behaviour);
    let id = id.unwrap_or_else(|| panic!("no behaviour `{behaviour}`")) as u64;
    Ask {
        id,
        mutant: 0,
        deadline: Duration::from_secs(20),
    }
}

/// Returns the child's report, and panics unless there is exactly one.
fn only_report(seen: &Observation) -> &str {
    match &seen.panics[..] {
        [panic] => &panic.message,
        _ => panic!("expected exactly one report: {seen:?}"),
    }
}

type Check = fn(&mut Runner, Profile);

const ALL: &[Profile] = &Profile::ALL;
const CONFINED: &[Profile] = &[Profile::Full, Profile::Contained];
const LIMITED: &[Profile] = &[Profile::Full, Profile::Contained, Profile::Unprivileged];
const FULL: &[Profile] = &[Profile::Full];

fn observe(runner: &mut Runner, behaviour: &str) -> Observation {
    runner.run(&ask(behaviour)).unwrap()
}

pub fn observe_within(runner: &mut Runner, behaviour: &str, deadline: Duration) -> Observation {
    let mut ask = ask(behaviour);
    ask.deadline = deadline;
    runner.run(&ask).unwrap()
}

fn assert_stopped(runner: &mut Runner, behaviour: &str) {
    let seen = observe(runner, behaviour);
    assert_eq!(only_report(&seen), "stopped", "{seen:?}");
    assert!(!seen.proves_completion());
}

const CHECKS: &[(&str, &[Profile], Check)] = &[
    ("a_test_that_ends_properly_is_proven", ALL, |runner, _| {
        let seen = observe(runner, "finishes");
        assert!(seen.proves_completion(), "{seen:?}");
        assert_eq!((seen.panics.len(), seen.stdout.text.as_str()), (0, ""));
    }),
    ("an_early_exit_proves_nothing", ALL, |runner, _| {
        let seen = observe(runner, "exits early");
        assert_eq!(seen.ending, Ending::Exited(0));
        assert!(!seen.proof && !seen.garbled && !seen.proves_completion());
    }),
    ("a_panic_is_reported_with_its_place", ALL, |runner, _| {
        let seen = observe(runner, "panics");
        let panic = &seen.panics[0];
        assert!(
            panic.hidden && panic.message.starts_with("get(A)"),
            "{seen:?}"
        );
        assert_eq!(
            (panic.file.as_str(), panic.line, panic.column),
            ("src/lib.rs", 3, 5)
        );
        assert_eq!(seen.ending, Ending::Exited(1));
    }),
    (
        "a_hang_is_ended_at_its_deadline_and_costs_nothing_else",
        ALL,
        |runner, _| {
            let started = Instant::now();
            let deadline = Duration::from_millis(200);
            let seen = observe_within(runner, "hangs", deadline);
            assert_eq!(seen.ending, Ending::TimedOut);
            assert!(started.elapsed() >= deadline && !seen.proof);
            assert!(observe(runner, "finishes").proves_completion());
        },
    ),
    (
        "a_spin_is_ended_by_its_processor_time",
        LIMITED,
        |runner, _| {
            assert_eq!(observe(runner, "spins").ending, Ending::CpuExhausted);
        },
    ),
    (
        "the_number_of_threads_is_limited",
        LIMITED,
        |runner, profile| {
            let seen = observe(runner, "starts threads without end");
            let count = only_report(&seen).strip_prefix("stopped after ").unwrap();
            // Without a user namespace, the limit is shared with other workers, so it is higher.
            let bound = if profile == Profile::Full {
                256
            } else {
                4 * 256
            };
            assert!(count.parse::<u64>().unwrap() <= bound, "{count}");
            assert!(observe(runner, "finishes").proves_completion());
        },
    ),
    (
        "endless_allocation_is_reported_as_out_of_memory",
        LIMITED,
        |runner, _| {
            assert_eq!(
                observe(runner, "allocates without end").ending,
                Ending::OutOfMemory
            );
        },
    ),
    ("an_overflow_of_the_stack_is_a_crash", ALL, |runner, _| {
        let seen = observe(runner, "overflows the stack");
        assert_matches!(seen.ending, Ending::Signalled(_), "{:?}", seen.ending);
    }),
    (
        "endless_output_is_left_to_the_deadline",
        ALL,
        |runner, _| {
            let seen = observe_within(runner, "floods its output", Duration::from_secs(1));
            assert_eq!(seen.ending, Ending::TimedOut);
            assert!(seen.stdout.text.len() <= 64 * 1024);
        },
    ),
    (
        "output_is_kept_up_to_its_bound_and_harms_nothing",
        ALL,
        |runner, _| {
            let seen = observe(runner, "prints and finishes");
            assert!(seen.proves_completion());
            assert_eq!(
                (seen.stdout.text.len(), seen.stdout.truncated),
                (64 * 1024, true)
            );
            assert!(seen.stdout.text.ends_with("oothe end\n"));
            assert_eq!(
                (seen.stderr.text.as_str(), seen.stderr.truncated),
                ("a word of warning", false)
            );
        },
    ),
    ("garbage_on_the_channel_proves_nothing", ALL, |runner, _| {
        for behaviour in [
            "writes garbage on the channel",
            "sends a wrong nonce",
            "sends the proof twice",
        ] {
            let seen = observe(runner, behaviour);
            assert!(
                seen.garbled && !seen.proof && !seen.proves_completion(),
                "{seen:?}"
            );
        }
    }),
    ("a_flood_on_the_channel_is_stopped", ALL, |runner, _| {
        let seen = observe(runner, "floods the channel");
        assert_eq!(seen.ending, Ending::Flooded);
        assert!(seen.garbled && !seen.proves_completion());
    }),
    (
        "a_proof_is_void_if_the_test_then_fails_or_hangs",
        ALL,
        |runner, _| {
            assert!(!observe(runner, "sends the proof and fails").proves_completion());
            let deadline = Duration::from_millis(200);
            let seen = observe_within(runner, "sends the proof and hangs", deadline);
            assert!(!seen.proves_completion());
        },
    ),
    (
        "swallowed_assertions_and_controls_are_recognised",
        ALL,
        |runner, _| {
            let swallowed = observe(runner, "swallows an assertion");
            assert!(swallowed.swallowed && !swallowed.proves_completion());
            let control = observe(runner, "is a negative control");
            assert!(control.control_ended && !control.proves_completion());
        },
    ),
    ("an_abort_is_a_signal", ALL, |runner, _| {
        assert_eq!(observe(runner, "aborts").ending, Ending::Signalled(6));
    }),
    (
        "no_file_of_the_machine_can_be_read",
        CONFINED,
        |runner, _| assert_stopped(runner, "reads files"),
    ),
    ("the_binary_cannot_be_found", CONFINED, |runner, _| {
        assert_stopped(runner, "finds its binary")
    }),
    ("the_root_shows_next_to_nothing", FULL, |runner, _| {
        let seen = observe(runner, "lists the root");
        // Landlock refuses the listing itself.
        assert_eq!(only_report(&seen), "[]");
    }),
    ("a_test_may_talk_to_itself", FULL, |runner, _| {
        let seen = observe(runner, "talks to itself");
        assert!(seen.proves_completion(), "{seen:?}");
    }),
    ("no_process_can_be_started", CONFINED, |runner, _| {
        assert_stopped(runner, "starts a process")
    }),
    (
        "dangerous_system_calls_are_refused",
        LIMITED,
        |runner, _| {
            assert_stopped(runner, "makes system calls");
        },
    ),
    ("nothing_else_can_be_executed", CONFINED, |runner, _| {
        assert_stopped(runner, "executes the loader")
    }),
    ("no_file_can_be_written", CONFINED, |runner, _| {
        assert_stopped(runner, "writes files")
    }),
    ("ordinary_programs_work", ALL, |runner, _| {
        let seen = observe(runner, "uses what every program needs");
        assert!(seen.proves_completion(), "{seen:?}");
    }),
    ("the_environment_is_what_was_given", ALL, |runner, _| {
        let seen = observe(runner, "tells its environment");
        let expect = [("MALLOC_ARENA_MAX", "2"), (MARKER, "1")];
        assert_eq!(only_report(&seen), format!("{expect:?}"));
    }),
    (
        "hostile_tests_do_not_touch_the_next_one",
        CONFINED,
        |runner, _| {
            for behaviour in [
                "makes system calls",
                "allocates without end",
                "floods the channel",
            ] {
                observe(runner, behaviour);
                assert!(
                    observe(runner, "finishes").proves_completion(),
                    "after one that {behaviour}"
                );
            }
        },
    ),
];

/// Creates a trial for each check and each profile that it applies to.
pub fn trials() -> Vec<Trial> {
    let mut trials = Vec::new();
    for (name, profiles, check) in CHECKS {
        for profile in crate::support::profiles().filter(|it| profiles.contains(it)) {
            let test = move || check(&mut Runner::open(&spec(profile)).unwrap(), profile);
            trials.push(trial(format!("{profile}::{name}"), test));
        }
    }
    trials.extend(trials![
        higher_limits_of_the_grader_are_not_inherited,
        sockets_need_a_permission,
        the_network_ends_at_the_sandbox,
        a_missing_binary_is_a_sandbox_error,
        an_invalid_binary_is_a_sandbox_error,
        the_binary_may_be_removed_once_the_runner_is_open,
    ]);
    trials
}

fn higher_limits_of_the_grader_are_not_inherited() {
    for (resource, higher) in [(RLIMIT_STACK, 16 << 20), (RLIMIT_NOFILE, 4096)] {
        let (soft, hard) = getrlimit(resource).unwrap();
        setrlimit(resource, soft.max(higher).min(hard), hard).unwrap();
    }
    for profile in crate::support::profiles() {
        let mut runner = Runner::open(&spec(profile)).unwrap();
        let seen = observe(&mut runner, "tells its limits");
        assert_eq!(only_report(&seen), "8192 KiB, 512 files", "{profile}");
    }
}

/// The run without a sandbox shows that the servers can be reached at all.
fn the_network_ends_at_the_sandbox() {
    for (profile, expected) in [(Profile::Off, true), (Profile::Full, false)] {
        let tcp = TcpListener::bind("127.0.0.1:0").unwrap();
        let udp = UdpSocket::bind("127.0.0.1:0").unwrap();
        let mut spec = spec(profile);
        for (name, address) in [
            ("TCP_SERVER", tcp.local_addr()),
            ("UDP_SERVER", udp.local_addr()),
        ] {
            spec.environment
                .push((name.into(), address.unwrap().to_string()));
        }
        let seen = observe(&mut Runner::open(&spec).unwrap(), "connects outside");
        assert!(seen.proves_completion(), "{seen:?}");

        tcp.set_nonblocking(true).unwrap();
        udp.set_nonblocking(true).unwrap();
        assert_eq!(tcp.accept().is_ok(), expected, "TCP in `{profile}`");
        assert_eq!(udp.recv(&mut [0]).is_ok(), expected, "UDP in `{profile}`");
    }
}

fn sockets_need_a_permission() {
    let mut runner = Runner::open(&RunnerSpec {
        loopback: false,
        ..spec(Profile::Full)
    })
    .unwrap();
    assert!(!observe(&mut runner, "talks to itself").proves_completion());
    assert!(observe(&mut runner, "uses what every program needs").proves_completion());
}

fn open(binary: impl Into<PathBuf>, profile: Profile) -> Result<Runner, SandboxError> {
    Runner::open(&RunnerSpec {
        binary: binary.into(),
        ..spec(profile)
    })
}

fn a_missing_binary_is_a_sandbox_error() {
    for profile in crate::support::profiles() {
        let error = open("/no/such/binary", profile).unwrap_err();
        assert_matches!(error, SandboxError::Binary { .. }, "{error}");
    }
}

fn an_invalid_binary_is_a_sandbox_error() {
    for profile in crate::support::profiles() {
        let mut runner = open("/etc/passwd", profile).unwrap();
        let error = runner.run(&ask("finishes")).unwrap_err();
        assert_matches!(error, SandboxError::Broken(_), "{error}");
    }
}

fn the_binary_may_be_removed_once_the_runner_is_open() {
    let folder = tempfile::tempdir().unwrap();
    let binary = folder.path().join("tests");
    std::fs::copy(std::env::current_exe().unwrap(), &binary).unwrap();
    let mut runner = open(binary, Profile::Full).unwrap();
    drop(folder);
    assert!(observe(&mut runner, "finishes").proves_completion());
}
