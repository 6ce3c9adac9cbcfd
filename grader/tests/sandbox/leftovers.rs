//! Checks that no process outlives its test, its runner or a grader that is killed.

use std::io::{BufRead, BufReader, Write};
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use libtest_mimic::Trial;
use nix::libc;
use sandbox::{Ask, Profile, Runner};

use super::tests_of_runs::{ask, observe_within, spec};
use crate::support::{self, Process, processes};

/// The environment variable that makes this binary act as a grader. Its value is the profile.
pub const MARKER: &str = "SPLITBRAIN_TEST_GRADER";

/// If this variable is set too, the grader checks its own descendants instead of waiting to be
/// killed.
const CHECK_CLEANUP: &str = "SPLITBRAIN_TEST_TIDY";

/// Acts as a grader. It needs its own process, so that its descendants can be told apart from those
/// of other tests.
pub fn be_a_grader() -> ! {
    let profile = std::env::var(MARKER).unwrap().parse().unwrap();
    let mut runner = Runner::open(&spec(profile)).unwrap();
    if std::env::var_os(CHECK_CLEANUP).is_some() {
        check_cleanup(profile, runner);
        std::process::exit(0)
    }
    // A shell starts its background jobs with Ctrl-C ignored.
    // SAFETY: restoring the default action installs no handler.
    #[allow(unsafe_code)]
    unsafe {
        libc::signal(libc::SIGINT, libc::SIG_DFL)
    };
    println!("open");
    std::io::stdout().flush().unwrap();
    let hang = Ask {
        deadline: Duration::from_secs(120),
        ..ask("hangs")
    };
    let _ = runner.run(&hang);
    std::process::exit(0)
}

/// Checks which processes remain after each hostile test, and after the runner is dropped.
fn check_cleanup(profile: Profile, mut runner: Runner) {
    let me = std::process::id();
    for behaviour in [
        "hangs",
        "starts threads without end",
        "floods its output",
        "aborts",
    ] {
        observe_within(&mut runner, behaviour, Duration::from_millis(300));
        assert_eq!(
            descendants(me).len(),
            helper_count(profile),
            "after one that {behaviour}"
        );
    }
    drop(runner);
    eventually("the sandbox ends with its runner", || {
        descendants(me).is_empty()
    });
}

/// How many processes a runner is made of: the worker, and under `full` the first process of its
/// namespace. Under `off` it is the shell that leads a running test's process group.
fn helper_count(profile: Profile) -> usize {
    if profile == Profile::Full { 2 } else { 1 }
}

/// The living descendants of a process.
fn descendants(root: u32) -> Vec<Process> {
    let mut living = processes();
    living.retain(|process| !process.is_zombie);
    support::descendants(root, &living)
}

/// Waits until `condition` holds, and panics with `what` if that takes too long.
fn eventually(what: &str, mut condition: impl FnMut() -> bool) {
    let started = Instant::now();
    while !condition() {
        assert!(started.elapsed() < Duration::from_secs(20), "{what}");
        std::thread::sleep(Duration::from_millis(5));
    }
}

fn has_exited(id: u32) -> bool {
    !processes().iter().any(|it| it.id == id && !it.is_zombie)
}

fn killing_the_grader_kills_everything(profile: Profile) {
    end_a_grader_during_a_hang(profile, libc::SIGKILL);
}

fn ctrl_c_ends_everything(profile: Profile) {
    end_a_grader_during_a_hang(profile, libc::SIGINT);
}

/// Sends `signal` to the grader's process group, as a terminal does.
fn end_a_grader_during_a_hang(profile: Profile, signal: i32) {
    let mut grader = Command::new(std::env::current_exe().unwrap())
        .process_group(0)
        .env(MARKER, profile.to_string())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut line = String::new();
    BufReader::new(grader.stdout.take().unwrap())
        .read_line(&mut line)
        .unwrap();
    assert_eq!(line, "open\n");
    let mut family = Vec::new();
    eventually("the test starts", || {
        family = descendants(grader.id());
        family.len() == helper_count(profile) + 1
    });
    // SAFETY: the call takes no pointers.
    #[allow(unsafe_code)]
    unsafe {
        libc::killpg(grader.id().cast_signed(), signal)
    };
    assert_eq!(grader.wait().unwrap().signal(), Some(signal));
    for Process { id, name, .. } in family {
        eventually(&format!("`{name}` ends with its grader"), || has_exited(id));
    }
}

fn nothing_is_left_of_a_test_or_a_runner(profile: Profile) {
    let status = Command::new(std::env::current_exe().unwrap())
        .env(MARKER, profile.to_string())
        .env(CHECK_CLEANUP, "1")
        .status()
        .unwrap();
    assert!(status.success());
}

pub fn trials() -> Vec<Trial> {
    let mut trials = Vec::new();
    for profile in crate::support::profiles() {
        trials.extend(trials![format!("{profile}::"); (profile) =>
            killing_the_grader_kills_everything,
            ctrl_c_ends_everything,
        ]);
    }
    for profile in [Profile::Full, Profile::Contained] {
        trials.extend(trials![format!("{profile}::"); (profile) =>
            nothing_is_left_of_a_test_or_a_runner,
        ]);
    }
    trials
}
