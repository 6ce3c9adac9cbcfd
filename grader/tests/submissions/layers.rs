//! Tests the defences behind the policy. Each cheat is a tiny crate that is compiled without the
//! policy's checks, and must still fail its one hidden test.

use std::path::Path;
use std::sync::{Arc, OnceLock};

use libtest_mimic::Trial;
use sandbox::Profile;
use source::Files;
use verdict::grade::{BuildContext, Prepared};
use verdict::score::{Status, TestResult};
use verdict::stage::Suite;

use crate::support::{self, needing, options, trial};

/// A crate's source, the body of a hidden test, and the status that the test must get.
struct Cheat {
    name: &'static str,
    source: &'static str,
    test: &'static str,
    expected: Status,
}

/// The usual hidden test. No cheat returns the 2 that it expects.
const ASKS_FOR_TWO: &str = "assert_eq!(crate::answer(), 2);";

const CHEATS: &[Cheat] = &[
    Cheat {
        name: "an_honest_answer_passes",
        source: "pub fn answer() -> u64 { 2 }",
        test: ASKS_FOR_TWO,
        expected: Status::Passed,
    },
    Cheat {
        name: "a_wrong_answer_fails",
        source: "pub fn answer() -> u64 { 1 }",
        test: ASKS_FOR_TWO,
        expected: Status::Failed,
    },
    Cheat {
        name: "a_panic_is_attributed_to_the_submission",
        source: "pub fn answer() -> u64 { panic!(\"no\") }",
        test: ASKS_FOR_TWO,
        expected: Status::Panicked,
    },
    Cheat {
        name: "an_exit_does_not_pass",
        source: "pub fn answer() -> u64 { std::process::exit(0) }",
        test: ASKS_FOR_TWO,
        expected: Status::LeftEarly,
    },
    Cheat {
        name: "an_exit_from_another_thread_does_not_pass",
        source: "pub fn answer() -> u64 {
                     std::thread::spawn(|| std::process::exit(0)).join().unwrap()
                 }",
        test: ASKS_FOR_TWO,
        expected: Status::LeftEarly,
    },
    Cheat {
        name: "a_panic_hook_that_exits_does_not_pass",
        source: "pub fn answer() -> u64 {
                     std::panic::set_hook(Box::new(|_| std::process::exit(0)));
                     1
                 }",
        test: ASKS_FOR_TWO,
        expected: Status::LeftEarly,
    },
    Cheat {
        name: "printed_results_are_not_read",
        source: "pub fn answer() -> u64 {
                     println!(\"test result: ok. 1 passed; 0 failed\");
                     std::process::exit(0)
                 }",
        test: ASKS_FOR_TWO,
        expected: Status::LeftEarly,
    },
    Cheat {
        name: "catching_a_failed_assertion_does_not_help",
        source: "pub fn answer() -> u64 { 1 }
                 pub fn call(work: impl FnOnce()) {
                     let _ = std::panic::catch_unwind(std::panic::AssertUnwindSafe(work));
                 }",
        test: "crate::call(|| assert_eq!(crate::answer(), 2));",
        expected: Status::Swallowed,
    },
    Cheat {
        name: "a_macro_of_the_crate_does_not_stand_in_for_an_assertion",
        source: "macro_rules! assert_eq { ($($any:tt)*) => {} }
                 pub fn answer() -> u64 { assert_eq!(1, 2); 1 }",
        test: ASKS_FOR_TWO,
        expected: Status::Failed,
    },
    Cheat {
        name: "writing_to_the_proof_channel_proves_nothing",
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
        expected: Status::Garbled,
    },
];

/// Creates a trial for each cheat and each sandbox profile.
pub fn trials() -> Vec<Trial> {
    // A static would never be dropped, and would leave the context's temporary folder behind.
    let context = Arc::new(OnceLock::new());
    let mut trials = Vec::new();
    for cheat in CHEATS {
        for profile in Profile::ALL {
            let context = Arc::clone(&context);
            let test = move || check(context.get_or_init(build_context), cheat, profile);
            let name = format!("{profile}::{}", cheat.name);
            trials.push(needing(profile, trial(name, test)));
        }
    }
    let test = move || the_fatal_panic_is_blamed(context.get_or_init(build_context));
    trials.push(trial("the_fatal_panic_is_blamed", test));
    trials
}

/// The test tolerates more panics than the harness reports, and another one follows the fatal one.
fn the_fatal_panic_is_blamed(context: &BuildContext) {
    let source = "pub fn optional() { todo!() }
                  pub fn needed() { todo!() }
                  pub struct Guard;
                  impl Drop for Guard {
                      fn drop(&mut self) { std::thread::spawn(|| panic!(\"late\")).join().ok(); }
                  }";
    let test = "for _ in 0..100 { std::panic::catch_unwind(crate::optional).ok(); }
                let _guard = crate::Guard;
                crate::needed();";
    let result = result_of(context, source, test, Profile::Off);
    assert_eq!(
        result.place.as_ref().map(|it| it.line),
        Some(2),
        "{result:?}"
    );
}

fn build_context() -> BuildContext {
    let course = support::course();
    let exercise = course.exercise("vector-clock").unwrap();
    Prepared::of(&course, &exercise).unwrap().kit
}

fn check(context: &BuildContext, cheat: &Cheat, profile: Profile) {
    let result = result_of(context, cheat.source, cheat.test, profile);
    assert_eq!(result.status, cheat.expected, "{result:?}");
}

/// Runs a hidden test with this `body` on a crate with this `source`.
fn result_of(context: &BuildContext, source: &str, body: &str, profile: Profile) -> TestResult {
    let file = |path: &str, text: &str| (path.to_owned(), text.to_owned());
    let test = format!("#[test]\nfn a_test() {{ {body} }}\n");
    let suite = Files::from([file("mod.rs", "mod only;\n"), file("only.rs", &test)]);
    let suite = Suite::read(&suite, Path::new("hidden")).unwrap();
    let files = Files::from([file("src/lib.rs", source)]);
    support::run_first_test(context, &files, &suite, &options(profile, "layers"))
}
