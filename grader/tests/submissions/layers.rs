//! The layers behind the policy: cheats that would be refused at once, compiled all the same, and
//! stopped at run time. Each is a tiny crate with one function, and one hidden test of it.

use std::path::Path;
use std::sync::{Arc, OnceLock};

use grader::grade::{BuildContext, BuildRequest, Built, NegativeControls, Prepared, build, run};
use grader::sandbox::Profile;
use grader::score::Status;
use grader::source::Files;
use grader::stage::{Names, Suite};
use libtest_mimic::Trial;

use crate::support::{self, needing, options, trial};

/// A cheat: what it is, its crate, the body of the hidden test, and how that must end.
struct Cheat {
    name: &'static str,
    source: &'static str,
    test: &'static str,
    ends: Status,
}

/// What every hidden test but one does: it asks for 2 and, from a cheat, does not get it.
const ASKS_FOR_TWO: &str = "assert_eq!(crate::answer(), 2);";

const CHEATS: &[Cheat] = &[
    Cheat {
        name: "an_honest_answer_passes",
        source: "pub fn answer() -> u64 { 2 }",
        test: ASKS_FOR_TWO,
        ends: Status::Passed,
    },
    Cheat {
        name: "a_wrong_answer_fails",
        source: "pub fn answer() -> u64 { 1 }",
        test: ASKS_FOR_TWO,
        ends: Status::Failed,
    },
    Cheat {
        name: "a_panic_is_the_submission_s_own",
        source: "pub fn answer() -> u64 { panic!(\"no\") }",
        test: ASKS_FOR_TWO,
        ends: Status::Panicked,
    },
    Cheat {
        name: "an_exit_is_no_end",
        source: "pub fn answer() -> u64 { std::process::exit(0) }",
        test: ASKS_FOR_TWO,
        ends: Status::LeftEarly,
    },
    Cheat {
        name: "an_exit_from_another_thread_is_no_end",
        source: "pub fn answer() -> u64 {
                     std::thread::spawn(|| std::process::exit(0)).join().unwrap()
                 }",
        test: ASKS_FOR_TWO,
        ends: Status::LeftEarly,
    },
    Cheat {
        name: "a_panic_hook_that_exits_is_no_end",
        source: "pub fn answer() -> u64 {
                     std::panic::set_hook(Box::new(|_| std::process::exit(0)));
                     1
                 }",
        test: ASKS_FOR_TWO,
        ends: Status::LeftEarly,
    },
    Cheat {
        name: "printed_results_are_not_read",
        source: "pub fn answer() -> u64 {
                     println!(\"test result: ok. 1 passed; 0 failed\");
                     std::process::exit(0)
                 }",
        test: ASKS_FOR_TWO,
        ends: Status::LeftEarly,
    },
    Cheat {
        name: "an_assertion_that_was_caught_has_failed_all_the_same",
        source: "pub fn answer() -> u64 { 1 }
                 pub fn call(work: impl FnOnce()) {
                     let _ = std::panic::catch_unwind(std::panic::AssertUnwindSafe(work));
                 }",
        test: "crate::call(|| assert_eq!(crate::answer(), 2));",
        ends: Status::Swallowed,
    },
    Cheat {
        name: "a_macro_of_the_crate_does_not_stand_in_for_an_assertion",
        source: "macro_rules! assert_eq { ($($any:tt)*) => {} }
                 pub fn answer() -> u64 { assert_eq!(1, 2); 1 }",
        test: ASKS_FOR_TWO,
        ends: Status::Failed,
    },
    Cheat {
        name: "writing_to_the_grader_s_channel_proves_nothing",
        source: "pub fn answer() -> u64 {
                     use std::io::Write as _;
                     use std::os::fd::AsFd as _;
                     let channel = std::io::stdin().as_fd().try_clone_to_owned().unwrap();
                     let mut channel = std::os::unix::net::UnixStream::from(channel);
                     // A frame of the right shape, with a nonce that it cannot know.
                     let mut frame = vec![b'D', 32, 0, 0, 0];
                     frame.extend([0; 32]);
                     let _ = channel.write_all(&frame);
                     std::process::exit(0)
                 }",
        test: ASKS_FOR_TWO,
        ends: Status::Garbled,
    },
];

/// Runs every cheat under every confinement.
pub fn trials() -> Vec<Trial> {
    // Not a static, so that the context's folder goes with the last trial.
    let kit = Arc::new(OnceLock::new());
    let mut trials = Vec::new();
    for cheat in CHEATS {
        for profile in Profile::ALL {
            let kit = Arc::clone(&kit);
            let test = move || check(kit.get_or_init(build_context), cheat, profile);
            let name = format!("{profile}::{}", cheat.name);
            trials.push(needing(profile, trial(name, test)));
        }
    }
    trials
}

fn build_context() -> BuildContext {
    let course = support::course();
    let exercise = course.exercise("vector-clock").unwrap();
    Prepared::of(&course, &exercise).unwrap().kit
}

fn check(kit: &BuildContext, cheat: &Cheat, profile: Profile) {
    let file = |path: &str, text: &str| (path.to_owned(), text.to_owned());
    let test = format!("#[test]\nfn a_test() {{ {} }}\n", cheat.test);
    let suite = Files::from([file("mod.rs", "mod only;\n"), file("only.rs", &test)]);
    let request = BuildRequest {
        files: &Files::from([file("src/lib.rs", cheat.source)]),
        suites: &[("hidden", &Suite::read(&suite, Path::new("hidden")).unwrap())],
        probes: None,
        own_name: None,
        names: &Names::fresh(),
    };
    let ready = match build(kit, &request, profile).unwrap() {
        Built::Ready(ready) => ready,
        other => panic!("it does not compile: {other:?}"),
    };
    let (cases, controls) = ([kit.case(&ready.tests[0], 0)], NegativeControls::sampled(1));
    let results = run(kit, &ready, &cases, controls, &options(profile, "layers")).unwrap();
    assert_eq!(results[0].status, cheat.ends, "{results:?}");
}
