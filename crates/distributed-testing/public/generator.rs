//! Which histories a search tries.

use std::cell::{Cell, RefCell};
use std::collections::HashSet;

use super::watched::watched;
use crate::{Action, Outcome, Step, System, find, run};

const THREE_ACTIONS: [(&str, &[u64]); 3] = [("write", &[]), ("crash", &[]), ("read", &[])];

/// Section 1.5, hint 1.
#[test_kit::test]
fn all_81_histories_of_four_steps_are_tried() {
    // Three ways to have three possible steps.
    for actions in [
        &THREE_ACTIONS[..],
        &[("write", &[2])],
        &[("write", &[0, 1]), ("read", &[])],
    ] {
        let tried = RefCell::new(HashSet::new());
        let record = |steps: &[Step]| {
            if steps.len() == 4 {
                tried.borrow_mut().insert(steps.to_vec());
            }
            None
        };
        let found = find(|| watched(actions, record), 1, 242);
        assert_eq!(found, None, "no check fails, so there is nothing to report");
        assert_eq!(
            tried.borrow().len(),
            81,
            "the search should try all 81 four-step histories of the actions {actions:?}, because \
             all 121 histories of up to four steps fit in half of the 242 runs"
        );
    }
}

/// Section 1.5, hint 2.
#[test_kit::test]
fn a_bug_at_the_twelfth_step_is_found_and_fails_again() {
    let make = || {
        watched(&THREE_ACTIONS, |steps| {
            (steps.len() >= 12).then(|| "the log overflows".into())
        })
    };
    let found = find(make, 1, 250).expect("some random histories should have 12 steps or more");
    assert_eq!(
        run(make, &found.steps),
        Outcome::Failed(found),
        "the reported steps should fail in the same way when they run again"
    );
}

/// Section 1.5, hint 6.
#[test_kit::test]
fn a_read_meets_the_key_of_an_earlier_write() {
    let actions: [(&str, &[u64]); 3] =
        [("write", &[999_999]), ("crash", &[]), ("read", &[999_999])];
    // Small keys and the limit do not count, because they come up often anyway.
    let is_lost = |steps: &[Step]| {
        let read = steps.last().filter(|step| step.name == "read")?;
        let crash = steps.iter().rposition(|step| step.name == "crash")?;
        let was_written = steps[..crash].contains(&Step::new("write", &read.args));
        (was_written && (1_000..999_999).contains(&read.args[0])).then(|| "lost".into())
    };
    assert!(
        find(|| watched(&actions, is_lost), 1, 20_000).is_some(),
        "the search should find a history such as write(730412), crash(), read(730412), because it \
         reuses numbers from earlier steps"
    );
}

/// Section 1.5, hint 11.
#[test_kit::test]
fn a_failure_that_does_not_repeat_is_flaky() {
    for length in [0, 2, 12] {
        let has_failed = Cell::new(false);
        let once = |steps: &[Step]| {
            if steps.len() != length || has_failed.get() {
                return None;
            }
            has_failed.set(true);
            Some("a timeout".into())
        };
        assert_eq!(
            find(|| watched(&THREE_ACTIONS, once), 1, 250).map(|found| found.flaky),
            Some(true),
            "the failure should be marked as flaky, because a history of {length} steps fails only \
             the first time"
        );
    }
}

/// Section 1.5, hint 2.
#[test_kit::test]
fn random_steps_stay_within_their_limits() {
    for actions in [
        &[][..],
        &[("write", &[0, 1, 17, 1_000][..])],
        &[("write", &[16, 18])],
    ] {
        let above_limit = |steps: &[Step]| {
            let step = steps.last()?;
            let (_, limits) = actions[0];
            let mut args = step.args.iter().zip(limits);
            args.any(|(arg, limit)| arg > limit)
                .then(|| "above its limit".into())
        };
        assert_eq!(
            find(|| watched(actions, above_limit), 1, 250),
            None,
            "a system with the actions {actions:?} is correct, as long as no argument is above its \
             limit"
        );
    }
}

/// A correct broker. Only an impossible step, an acknowledgement without a delivery, breaks its
/// property. Once all messages are acknowledged, it allows no step at all.
struct Broker {
    undelivered: i32,
    unacknowledged: i32,
}

impl System for Broker {
    fn actions(&self) -> Vec<Action> {
        vec![Action::new("deliver", &[]), Action::new("acknowledge", &[])]
    }

    fn allows(&self, step: &Step) -> bool {
        match step.name {
            "deliver" => self.undelivered > 0,
            _ => self.unacknowledged > 0,
        }
    }

    fn apply(&mut self, step: &Step) {
        if step.name == "deliver" {
            self.undelivered -= 1;
            self.unacknowledged += 1;
        } else {
            self.unacknowledged -= 1;
        }
    }

    fn check(&self) -> Result<(), String> {
        match self.unacknowledged {
            0.. => Ok(()),
            _ => Err("a message was acknowledged before its delivery".to_owned()),
        }
    }
}

/// Section 1.5, hint 7.
#[test_kit::test]
fn a_correct_broker_survives_all_200_runs() {
    let made = Cell::new(0);
    let make = || {
        made.set(made.get() + 1);
        Broker {
            undelivered: 5,
            unacknowledged: 0,
        }
    };
    assert_eq!(
        find(make, 1, 200),
        None,
        "the broker is correct, as long as it gets only steps that it allows"
    );
    assert!(
        matches!(made.get(), 200 | 201),
        "expected 200 systems for 200 runs, and perhaps one to ask for the actions; got {}",
        made.get()
    );
}
