//! Tests what random histories draw, and how a failing one is shrunk.

use std::cell::RefCell;
use std::sync::Mutex;

use test_kit::{Run, for_histories, for_histories_in_real_time};

fn digits(run: &Run) -> (u64, Vec<u64>) {
    (run.setting(100), run.history(40, || run.draw(0..=9)))
}

#[test]
fn histories_include_defaults_extremes_long_runs_and_bursts() {
    let drawn = RefCell::new(Vec::new());
    for_histories(120, digits, |setting, steps, _| {
        drawn.borrow_mut().push((*setting, steps.to_vec()));
        Ok(())
    });
    let drawn = drawn.into_inner();

    let count = |wanted| drawn.iter().filter(|(it, _)| *it == wanted).count();
    assert!(count(100) >= 40, "{} of 120 are defaults", count(100));
    assert!(count(10) > 0 && count(1000) > 0, "an extreme is missing");
    let long = drawn.iter().filter(|(_, steps)| steps.len() >= 2000);
    assert_eq!(long.count(), 6);
    let bursts = drawn.iter().flat_map(|(_, steps)| steps.chunk_by(u64::eq));
    assert!(bursts.map(<[u64]>::len).max() >= Some(100));
}

#[test]
fn a_failure_in_a_long_history_is_shrunk_to_the_steps_that_matter() {
    let draw = |_: &Run| ("settings", (0..3000).collect());
    let play = |_: &&str, steps: &[u32], run: &Run| {
        for step in steps {
            run.step(format!("step {step}"));
        }
        match steps.contains(&7) && steps.contains(&2900) {
            true => Err("a rule broke".to_owned()),
            false => Ok(()),
        }
    };
    let cause = std::panic::catch_unwind(|| for_histories(1, draw, play)).unwrap_err();
    let expected = "a rule broke\nin the run with seed 0\n  \"settings\"\n  step 7\n  step 2900\n\
                    To repeat only this run, set SPLITBRAIN_RUN=0.";
    assert_eq!(cause.downcast_ref::<String>().unwrap(), expected);
}

#[test]
fn threads_play_each_history_once_and_report_the_one_that_fails() {
    let seeds = Mutex::new(Vec::new());
    for_histories_in_real_time(100, digits, |_, _, run| {
        seeds.lock().unwrap().push(run.seed());
        Ok(())
    });
    let mut seeds = seeds.into_inner().unwrap();
    seeds.sort_unstable();
    assert_eq!(seeds, (0..100).collect::<Vec<_>>());

    let play = |_: &u64, _: &[u64], run: &Run| match run.seed() {
        60 => Err("a rule broke".to_owned()),
        _ => Ok(()),
    };
    let cause = std::panic::catch_unwind(|| for_histories_in_real_time(100, digits, play));
    let expected = "a rule broke\nin the run with seed 60\n  100\nTo repeat only this run, set SPLITBRAIN_RUN=60.";
    assert_eq!(
        cause.unwrap_err().downcast_ref::<String>().unwrap(),
        expected
    );
}

#[test]
fn settings_and_names_are_shrunk_as_far_as_the_failure_allows() {
    let draw = |run: &Run| {
        let names: Vec<&str> = (0..run.number(2..=9))
            .map(|_| run.pick(&["a", "Zoë", "x y"]))
            .collect();
        let settings = (run.setting(100), run.chance(90), names);
        let steps = run.history(40, || run.number(0..=settings.2.len() - 1));
        (settings, steps)
    };
    let play = |(timeout, _, names): &(u64, bool, Vec<&str>), steps: &[usize], _: &Run| {
        // The steps always fit the settings.
        let used: Vec<&str> = steps.iter().map(|node| names[*node]).collect();
        match *timeout < 100 && used.len() > 1 {
            true => Err("a rule broke".to_owned()),
            false => Ok(()),
        }
    };
    let cause = std::panic::catch_unwind(|| for_histories(30, draw, play)).unwrap_err();
    let message = cause.downcast_ref::<String>().unwrap();
    assert!(message.contains("0, false, [\"a\", \"a\"])"), "{message}");
}

#[test]
fn a_history_that_panics_is_shrunk_to_the_same_panic() {
    let draw = |_: &Run| ((), (0..500).collect());
    let play = |(): &(), steps: &[u32], _: &Run| {
        assert!(steps.contains(&0), "another panic");
        assert!(!steps.contains(&300), "the panic after {steps:?}");
        Ok(())
    };
    let cause = std::panic::catch_unwind(|| for_histories(1, draw, play)).unwrap_err();
    assert_eq!(
        cause.downcast_ref::<String>().unwrap(),
        "the panic after [0, 300]"
    );
}

#[test]
fn a_failure_is_not_shrunk_if_the_tools_say_so() {
    let test = "a_failure_in_a_long_history_is_shrunk_to_the_steps_that_matter";
    let mut program = std::process::Command::new(std::env::current_exe().unwrap());
    let output = program.arg(test).env("SPLITBRAIN_SHRINK", "0").output();
    let report = String::from_utf8_lossy_owned(output.unwrap().stdout);
    assert!(report.contains("\n  step 2999\n"), "{report}");
}
