//! Shrinks a failing run to the few faults that it needs.

use spacetime::failure::Kind;

use crate::faults::instance::Fault;
use crate::faults::list::FaultList;
use crate::faults::source::FaultSource;
use crate::report::failure::{Broken, Failure, Origin};
use crate::report::trace::{MAX_FAULTS, Trace};

pub(crate) struct RunOutcome {
    pub(crate) broken: Option<Broken>,
    pub(crate) steps: u64,
    pub(crate) delivered: u64,
    pub(crate) trace: Option<Trace>,
}

/// The environment variable that turns shrinking off when it is set to `0`.
///
/// `cargo xtask verify` sets it for mutants, where it only matters whether a test fails.
pub const SHRINK_VARIABLE: &str = "SPLITBRAIN_SHRINK";

/// Whether a failure is to be shrunk.
pub(crate) fn is_wanted() -> bool {
    is_enabled(std::env::var(SHRINK_VARIABLE).ok().as_deref())
}

fn is_enabled(variable: Option<&str>) -> bool {
    variable != Some("0")
}

/// Shrinking stops after this many runs, or after [`MAX_STEPS`] steps in total.
const MAX_RUNS: usize = 400;
const MAX_STEPS: u64 = 1_000_000;
/// Runs that end in an endless exchange are long and hardly shrink, so they get fewer steps.
const MAX_EXCHANGE_STEPS: u64 = 100_000;

/// Whether the shrinker may make another run, given the runs and steps that it has used.
pub(crate) fn has_budget(runs: usize, steps: u64) -> bool {
    is_wanted() && runs < MAX_RUNS && steps < MAX_STEPS
}

/// Repeats the failing run with the given faults. The flag says whether to record a trace.
pub(crate) type Rerun<'a> = &'a mut dyn FnMut(FaultSource, bool) -> RunOutcome;

/// Shrinks the run of `seed` that broke a rule, and records it.
pub(crate) fn diagnose(seed: u64, first: Broken, steps: u64, rerun: Rerun<'_>) -> Failure {
    if first.exchange.is_some() && steps > MAX_EXCHANGE_STEPS / 2 {
        return unshrunk_failure(first, seed);
    }

    // Repeat the run to record its faults. It can be shrunk only if it fails in the same way.
    let recorded = rerun(FaultSource::Drawn, true);
    let same_rule = recorded
        .broken
        .is_some_and(|broken| broken.rule == first.rule);
    let repeatable = same_rule && recorded.steps == steps;
    let trace = recorded.trace.unwrap_or_default();
    if !repeatable {
        return Failure {
            repeatable,
            ..unshrunk_failure(first, seed)
        };
    }

    // Remove the faults and choices that the failure does not need.
    let size_before = trace.faults.len();
    let choices = trace
        .choices
        .into_iter()
        .map(|(index, _)| Part::Choice(index));
    let parts = trace.faults.into_iter().map(Part::Fault).chain(choices);
    let (parts, reruns) = shrink_parts(parts.collect(), &first, rerun);

    // Record the shrunk run for the report.
    let last = rerun(listed_faults(&parts), true);
    let broken = last.broken.unwrap_or(first);
    Failure {
        size_before,
        reruns,
        ..recorded_failure(broken, seed, last.trace.unwrap_or_default())
    }
}

/// Creates a failure that has no trace.
pub(crate) fn unshrunk_failure(broken: Broken, seed: u64) -> Failure {
    recorded_failure(broken, seed, Trace::default())
}

/// Creates a failure from a `trace`. The caller fills in the statistics of shrinking.
pub(crate) fn recorded_failure(broken: Broken, seed: u64, trace: Trace) -> Failure {
    Failure {
        kind: broken.kind,
        exchange: broken.exchange,
        is_sim: trace.is_sim,
        explanation: String::new(),
        brief_explanation: String::new(),
        diagram: None,
        rule: broken.rule,
        message: broken.message,
        origin: Origin::Seed(seed),
        faults: trace.faults,
        requests: trace.choices.into_iter().map(|(_, text)| text).collect(),
        runs: None,
        size_before: 0,
        reruns: 0,
        schedule: trace.events.into(),
        marks: trace.marks,
        forgotten: trace.forgotten,
        repeatable: true,
    }
}

/// Something that the shrinker can remove from a run.
#[derive(Clone)]
enum Part {
    Fault(Fault),
    Choice(u32),
}

fn listed_faults(parts: &[Part]) -> FaultSource {
    let mut list = FaultList::new(parts.iter().filter_map(|part| match part {
        Part::Fault(fault) => Some(fault),
        Part::Choice(_) => None,
    }));
    for part in parts {
        if let Part::Choice(index) = part {
            list.keep(*index);
        }
    }
    FaultSource::Listed(list)
}

/// Whether two messages describe the same violation. They may differ from their first number,
/// string or list on.
pub(crate) fn is_same_violation(one: &str, other: &str) -> bool {
    let gist = |text: &str| {
        let text = Kind::Panic.strip_mark(text).unwrap_or(text);
        let is_detail = |letter: char| letter.is_ascii_digit() || "\n\"[{".contains(letter);
        text.split(is_detail).next().unwrap_or_default().to_owned()
    };
    gist(one) == gist(other)
}

/// Whether a shrunk run still fails in the way that the `first` did.
pub(crate) fn is_same_failure(broken: &Broken, first: &Broken) -> bool {
    // All panics break the same rule, so only their messages tell them apart.
    broken.rule == first.rule
        && (first.kind != Kind::Panic || is_same_violation(&broken.message, &first.message))
}

fn shrink_parts(mut parts: Vec<Part>, first: &Broken, rerun: Rerun<'_>) -> (Vec<Part>, usize) {
    let mut runs = 0;
    let mut steps = 0;
    let mut exchange_steps = 0;
    let mut fails = |kept: &[Part]| {
        if !has_budget(runs, steps) || exchange_steps > MAX_EXCHANGE_STEPS {
            return None;
        }
        let outcome = rerun(listed_faults(kept), false);
        runs += 1;
        steps += outcome.steps;
        Some(outcome.broken.is_some_and(|broken| {
            if broken.exchange.is_some() {
                exchange_steps += outcome.steps;
            }
            is_same_failure(&broken, first)
        }))
    };

    // Try removing whole kinds of fault first, since most failures need only one or two kinds.
    let kinds: [fn(&Fault) -> bool; 4] = [
        |fault| matches!(fault, Fault::Delayed { .. }),
        |fault| matches!(fault, Fault::Duplicated { .. }),
        |fault| matches!(fault, Fault::Lost { .. }),
        |fault| matches!(fault, Fault::Planned(_)),
    ];
    for is_kind in kinds {
        let mut rest = parts.clone();
        rest.retain(|part| !matches!(part, Part::Fault(fault) if is_kind(fault)));
        if rest.len() < parts.len() && fails(&rest) == Some(true) {
            parts = rest;
        }
    }
    if parts.len() < MAX_FAULTS {
        parts = minimise(parts, &mut fails);
    }
    (parts, runs)
}

/// Removes as many `items` as possible while `fails` still holds. Given enough runs, no single item
/// of the result can be removed. This is a variant of delta debugging (Zeller, Hildebrandt:
/// Simplifying and Isolating Failure-Inducing Input, 2002).
///
/// `fails` can return `None` to stop early.
pub fn minimise<T: Clone>(
    mut items: Vec<T>,
    fails: &mut dyn FnMut(&[T]) -> Option<bool>,
) -> Vec<T> {
    let mut chunk = items.len();
    while chunk > 0 {
        let before = items.len();
        let mut start = 0;
        while start < items.len() {
            let end = items.len().min(start + chunk);
            let rest = [&items[..start], &items[end..]].concat();
            match fails(&rest) {
                Some(true) => items = rest,
                Some(false) => start = end,
                None => return items,
            }
        }
        let settled = items.len() == before;
        chunk = if chunk == 1 && !settled { 1 } else { chunk / 2 };
    }
    items
}

#[cfg(test)]
mod tests {
    use super::{MAX_RUNS, MAX_STEPS, has_budget, is_enabled, minimise};

    #[test]
    fn only_the_value_zero_disables_shrinking() {
        assert!(is_enabled(None));
        assert!(is_enabled(Some("1")));
        assert!(!is_enabled(Some("0")));
    }

    /// Shrinks `0..size` where exactly the sets that hold `needed` fail.
    fn shrunk(size: u32, needed: &[u32]) -> (Vec<u32>, usize) {
        let mut runs = 0;
        let found = minimise((0..size).collect(), &mut |kept| {
            runs += 1;
            Some(needed.iter().all(|item| kept.contains(item)))
        });
        (found, runs)
    }

    #[test]
    fn exactly_what_is_needed_remains() {
        for needed in [&[][..], &[0], &[999], &[499, 500], &[1, 500, 998]] {
            assert_eq!(shrunk(1_000, needed).0, needed);
        }
        assert_eq!(shrunk(3, &[0, 1, 2]).0, [0, 1, 2]);
    }

    #[test]
    fn few_runs_suffice_for_few_culprits() {
        assert_eq!(shrunk(10_000, &[]).1, 1);
        assert!(shrunk(10_000, &[77]).1 <= 32);
        assert!(shrunk(10_000, &[77, 5_000, 9_999]).1 <= 90);
    }

    #[test]
    fn removing_one_item_can_make_another_removable() {
        // An even number below 5 is only superfluous once all odd ones are gone.
        let fails = |kept: &[u32]| {
            let odd = kept.iter().any(|item| item % 2 == 1);
            let even = kept.iter().filter(|item| *item % 2 == 0).count();
            Some(kept.contains(&4) && (!odd || even == 3))
        };
        assert_eq!(minimise(vec![0, 1, 2, 3, 4], &mut { fails }), [4]);
    }

    #[test]
    fn nothing_is_tried_once_no_run_is_allowed() {
        let mut asked = 0;
        let found = minimise((0..1_000).collect(), &mut |_| {
            asked += 1;
            None
        });
        assert_eq!((found.len(), asked), (1_000, 1));
    }

    #[test]
    fn the_budget_limits_both_runs_and_steps() {
        assert!(has_budget(MAX_RUNS - 1, MAX_STEPS - 1));
        assert!(!has_budget(MAX_RUNS, 0) && !has_budget(0, MAX_STEPS));
    }
}
