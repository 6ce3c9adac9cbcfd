//! Checks essential rules on the submission alone, without the reference.

use std::cell::Cell;

use crate::compare::{Difference, Step, coverage, record_progress, run_steps};

/// How a submission breaks an essential rule.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BrokenRule {
    /// The name of the value that was checked.
    pub what: String,
    /// The actual value.
    pub found: String,
    /// The expected value.
    pub expected: String,
    /// The rule of the handout, with its section.
    pub rule: &'static str,
}

/// Makes the calls on the submission until it breaks an essential rule. A panic merely skips the
/// remaining calls, because other tests cover it, but [`compare`](crate::compare()) fails if almost
/// all calls are skipped.
///
/// # Errors
///
/// The [`Difference`] between what was found and what the rule requires.
pub fn until_broken<C>(
    calls: &[C],
    mut call: impl FnMut(&C) -> Result<(), BrokenRule>,
) -> Result<(), Difference> {
    run_until_broken(calls.len(), &mut |index| call(&calls[index]))
}

/// Makes up to `count` calls, and stops at the first broken rule. It is not generic, so that it is
/// compiled only once.
fn run_until_broken(
    count: usize,
    call: &mut dyn FnMut(usize) -> Result<(), BrokenRule>,
) -> Result<(), Difference> {
    run_steps(count, &mut |index, wanted, found| {
        let mut result = Ok(());
        if coverage::catch_panic(count - index, &mut || result = call(index)) {
            return Step::Open;
        }
        coverage::record_compared_step();
        if let Err(broken) = result {
            wanted.text(&broken.what, broken.expected, broken.rule);
            found.text(&broken.what, broken.found, broken.rule);
        }
        Step::Compare
    })
}

/// Like [`until_broken`], but for a `check` that makes all the `calls` itself. A panic leaves the
/// whole list unchecked. Before each call, `check` passes its number, from 1, to the function that
/// it gets: a report then names the call that hangs or panics.
///
/// # Errors
///
/// The [`Difference`] that `check` finds.
pub fn unless_it_panics<C>(
    calls: &[C],
    mut check: impl FnMut(&dyn Fn(usize)) -> Result<(), Difference>,
) -> Result<(), Difference> {
    let mut result = Ok(());
    let last = Cell::new(calls.len());
    let begin_call = |number| {
        last.set(number);
        record_progress(number, calls.len());
    };
    let panicked = run_until_broken(1, &mut |_| {
        result = check(&begin_call);
        Ok(())
    });
    panicked.map_err(|panic| Difference {
        after: last.get(),
        ..panic
    })?;
    result
}

#[cfg(test)]
mod tests {
    use super::{BrokenRule, unless_it_panics, until_broken};
    use crate::compare::compare;
    use crate::panics::outcome_of;
    use crate::strategy::vec;

    #[test]
    fn a_hang_is_reported_with_the_calls_up_to_the_one_that_hangs() {
        let calls = || proptest::strategy::Just(vec!["grant", "revoke", "compact"]);
        let outcome = outcome_of(|| {
            compare("hangs", 1, calls, |calls| {
                unless_it_panics(calls, |begin_call| {
                    begin_call(1);
                    begin_call(2);
                    loop {
                        std::thread::park();
                    }
                })
            });
        });
        let message = outcome.unwrap_err();
        let listed = ["grant", "revoke", "compact"].map(|call| message.contains(call));
        assert_eq!(listed, [true, true, false], "{message}");
    }

    #[test]
    fn a_check_fails_only_if_panics_leave_next_to_nothing_of_it() {
        let panicking_below = |limit: u32| {
            let calls = || vec(0..1_000_u32, 1..=1);
            outcome_of(|| {
                compare("panics", 200, calls, move |calls| {
                    unless_it_panics(calls, |_| {
                        assert!(calls[0] >= limit, "another mistake");
                        Ok(())
                    })
                });
            })
        };
        assert!(panicking_below(300).is_ok());
        let message = panicking_below(1_000).unwrap_err();
        assert!(message.contains("another mistake"), "{message}");
    }

    #[test]
    fn only_a_broken_rule_fails_and_a_panic_ends_the_calls() {
        let call = |n: &u32| {
            assert!(*n != 9, "another mistake");
            match *n {
                5 => Err(BrokenRule {
                    what: "number".to_owned(),
                    found: "five".to_owned(),
                    expected: "less than 5".to_owned(),
                    rule: "numbers are small (1.3)",
                }),
                _ => Ok(()),
            }
        };
        assert_eq!(until_broken(&[1, 9, 5], call), Ok(()));
        let broken = until_broken(&[1, 5], call).unwrap_err();
        let expected = "number\n  got:      five\n  expected: less than 5\n  why:      numbers \
            are small (1.3)";
        assert_eq!((broken.after, broken.message.as_str()), (2, expected));
    }
}
