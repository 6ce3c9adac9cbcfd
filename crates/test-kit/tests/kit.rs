//! Tests the kit. A test of a hang runs this program again, and selects the tests in `victims`.

use std::process::{Command, Stdio};
use std::time::Duration;
use std::{env, thread};

const IS_CHILD: &str = "TEST_KIT_CHILD";

/// These tests do nothing unless another test has started them.
mod victims {
    use super::*;

    #[test_kit::test]
    fn hang_in_a_loop() {
        test_kit::for_seeds(5, |run| {
            run.step("node 1 votes");
            while run.seed() == 3 && env::var_os(IS_CHILD).is_some() {
                std::hint::spin_loop();
            }
        });
    }

    #[test_kit::test(start_paused = true)]
    async fn hang_in_a_wait() {
        if env::var_os(IS_CHILD).is_some() {
            std::future::pending::<()>().await;
        }
    }

    #[test_kit::test]
    fn fail() {
        assert!(env::var_os(IS_CHILD).is_none(), "two leaders");
    }

    #[test_kit::test]
    fn catch_a_panic() {
        std::panic::catch_unwind(|| panic!("on purpose")).unwrap_err();
    }

    #[test_kit::test]
    fn print_without_end() {
        while env::var_os(IS_CHILD).is_some() {
            println!("{:999}", "again");
        }
    }

    #[test_kit::test]
    fn panic_twice() {
        struct Guard;
        impl Drop for Guard {
            fn drop(&mut self) {
                assert!(!thread::panicking(), "poisoned");
            }
        }
        let _guard = Guard;
        assert!(env::var_os(IS_CHILD).is_none(), "two leaders");
    }

    #[test_kit::test]
    fn suspended() {
        if cfg!(unix) && env::var_os(IS_CHILD).is_some() {
            let script = "kill -STOP $PPID; sleep 5; kill -CONT $PPID; sleep 0.5";
            Command::new("sh").args(["-c", script]).status().unwrap();
        }
    }
}

/// Runs the tests that match `filters` under a limit, and returns the exit code and the report.
fn run_victims(filters: &str, limit_seconds: &str) -> (Option<i32>, String) {
    let output = Command::new(env::current_exe().unwrap())
        .args(filters.split(' '))
        .arg("--test-threads=2")
        .env("SPLITBRAIN_MEMORY_MIB", "100")
        .envs([(IS_CHILD, "1"), ("SPLITBRAIN_STEP_SECONDS", limit_seconds)])
        .stdout(Stdio::null())
        .output()
        .unwrap();
    let report = String::from_utf8(output.stderr).unwrap();
    (output.status.code(), report)
}

#[test]
fn a_hang_is_named_with_its_steps() {
    for (test, steps) in [
        ("victims::hang_in_a_loop", "seed 3\n  node 1 votes\n"),
        ("victims::hang_in_a_wait", ""),
    ] {
        let (code, report) = run_victims(test, "1");
        let is_named = report.contains(&format!("test {test} hangs"));
        assert!(is_named && report.contains(steps), "{test}: {report}");
        assert_eq!(code, Some(101));
    }
}

#[test]
fn an_early_end_hides_no_failure() {
    for (filters, limit_seconds, reason) in [
        ("::catch ::fail ::hang_in_a_wait", "2", "wait hangs"),
        ("::catch ::fail ::print", "60", "end is still running after"),
        ("::panic_twice", "60", "a poisoned lock"),
    ] {
        let (_, report) = run_victims(filters, limit_seconds);
        let is_complete = report.contains("two leaders") && report.contains(reason);
        assert!(is_complete, "expected the failure and `{reason}`: {report}");
        assert!(!report.contains("on purpose"), "{report}");
    }
}

#[test]
fn a_suspension_is_no_hang() {
    let passed = (Some(0), String::new());
    assert_eq!(run_victims("victims::suspended", "4"), passed);
}

#[test]
#[should_panic(expected = "flush()")]
fn a_step_that_hangs_fails_its_test() {
    let steps = || "flush()".to_owned();
    test_kit::watch_steps(Duration::from_millis(100), steps, || {
        thread::sleep(Duration::MAX);
    });
}

#[test]
fn shrinking_keeps_only_the_steps_that_a_failure_needs() {
    // The 9 can go only after the 1 has gone, which takes a second pass.
    let play = |steps: &[u8]| match steps {
        [1, 5, 9] | [5, 9] | [5] => Err(steps.len()),
        _ => Ok(()),
    };
    assert_eq!(test_kit::shrink(vec![1, 5, 9], play), Err((vec![5], 1)));
    assert_eq!(test_kit::shrink(vec![1, 9], play), Ok(()));
}
