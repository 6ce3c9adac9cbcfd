//! Criterion "linearizability". `script.rs` explains the notation of the histories.

use std::fmt;

use testbed::strategy::{Strategy, any, vec};

use super::checker::with_budget;
use super::orders::{Drawn, check_accepted, check_against_brute_force, choices, correct_choices};
use super::recorded::{Mix, histories, reference_side, submission_side};
use super::script::VerdictKind::{self, Linearizable, Unknown, Violation};
use super::script::{Register, SHORTHAND, checker, history, kind_of};
use super::{check, check_eq, id};
use crate::{History, LinearizabilityChecker, Model, RegisterModel, RegisterOp, RegisterRet};

/// Checks that each script gets its verdict.
fn check_verdicts(cases: &[(&str, VerdictKind)], rule: &str) {
    // One checker judges all scripts, and must remember nothing between them.
    let checker = checker();
    for (script, expected) in cases {
        let verdict = kind_of(&checker.check(&history(script)));
        let action = format!("the history [{script}] ({SHORTHAND})");
        check(
            verdict == *expected,
            &action,
            &verdict,
            &format!("{expected}. {rule}"),
        );
    }
}

#[test]
fn reads_see_what_was_written_before_them() {
    let cases = [
        ("", Linearizable),
        ("a:r0 a.", Linearizable),
        ("a:w1 a. b:r1 b. c:w2 c. b:r2 b.", Linearizable),
        ("a:w1 a. b:r0 b.", Violation),
        ("a:w1 a. c:w2 c. b:r1 b.", Violation),
        ("b:r1 b. a:w1 a.", Violation),
        ("a:w1 a. b:r2 b. a:w2 a.", Violation),
    ];
    check_verdicts(
        &cases,
        "If operation A returned before operation B was invoked, the checker must place A before \
         B. (1.12)",
    );

    let many = "a:w1 a. a:w2 a. ".repeat(60);
    check_verdicts(
        &[
            (&format!("{many}b:r2 b."), Linearizable),
            (&format!("{many}b:r1 b."), Violation),
        ],
        "A read that returns an overwritten value is a violation, however many operations came \
         before it. (1.12)",
    );
}

#[test]
fn what_overlaps_may_come_in_any_order() {
    let cases = [
        ("a:w1 b:r0 b. a.", Linearizable),
        ("a:w1 b:r1 b. a.", Linearizable),
        ("a:w1 c:w2 a. c. b:r1 b.", Linearizable),
        ("a:w1 c:w2 a. c. b:r2 b.", Linearizable),
        ("a:w1 c:w2 a. c. b:r1 b. b:r2 b.", Violation),
        ("a:w1 b:r1 b. d:r0 d. a.", Violation),
        ("a:w1 c:w2 a. c. b:c13t b.", Linearizable),
        ("a:w1 c:w2 a. c. b:c23t b.", Linearizable),
        ("a:w1 b:r1 d:r0 b. d. a.", Linearizable),
        ("a:w1 c:w2 b:r2 b. b:r1 b. a. c. b:r1 b.", Linearizable),
        ("a:w0 c:w1 c. b:r0 b. a.", Linearizable),
        ("a:w0 c:w1 a. c. b:r0 b.", Linearizable),
        ("a:w0 a. c:w1 c. b:r0 b.", Violation),
        ("a:w0 c:w1 d:r1 a. d. c. b:r0 b.", Linearizable),
        (
            "a:w1 d:w1 b:w2 e:r1 e. d. e:r2 e. e:r1 e. a. b.",
            Linearizable,
        ),
        (
            "d:w1 a:w1 b:w2 e:r1 e. d. e:r2 e. e:r1 e. a. b.",
            Linearizable,
        ),
    ];
    check_verdicts(
        &cases,
        "Concurrent operations may take effect in any order, but all clients must see the same \
         order. (1.12)",
    );
}

#[test]
fn what_never_returned_stays_open() {
    let cases = [
        ("a:w1 b:r0 b. b:r0 b.", Linearizable),
        ("a:w1 b:r0 b. b:r0 b. b:r1 b. b:r1 b.", Linearizable),
        ("a:w1 b:r1 b. b:r0 b.", Violation),
        ("a:w1 b:w2 b. b:r2 b. b:r1 b. b:r2 b.", Violation),
        ("b:r1 b. a:w1", Violation),
        (
            "a:w1 c:w1 b:r1 b. b:w2 b. b:r1 b. b:w2 b. b:r1 b.",
            Violation,
        ),
        ("a:r5 b:r0 b.", Linearizable),
        ("a:c01t b:r1 b. b:r1 b.", Linearizable),
    ];
    check_verdicts(
        &cases,
        "An operation that never returned may or may not take effect. If it does, it takes effect \
         once, at any time after its invocation. (1.12)",
    );
}

#[test]
fn one_open_operation_is_not_another() {
    let cases = [
        ("a:w1 d:c01t b:r1 b. b:w2 b. b:r1 b.", Linearizable),
        ("d:c01t a:w1 b:r1 b. b:w2 b. b:r1 b.", Linearizable),
        ("a:c01t d:c01t b:r1 b. b:w2 b. b:r1 b.", Violation),
        (
            "a:w1 d:c01t b:r1 b. b:w2 b. b:r1 b. b:w2 b. b:r1 b.",
            Violation,
        ),
    ];
    check_verdicts(
        &cases,
        "An operation that never returned can take effect only once. If two such operations could \
         explain a result, the search must try both, because a later result may need the other \
         one. (1.12)",
    );
}

#[test]
fn what_failed_did_not_happen() {
    let cases = [
        ("a:w1 a! b:r0 b.", Linearizable),
        ("a:w1 b:r1 b. a!", Violation),
        ("a:w1 b:w2 a! b. a:r2 a.", Linearizable),
        ("a:w1 b:w2 a! b. a:r0 a.", Violation),
        ("a:c01t a! b:r1 b.", Violation),
    ];
    check_verdicts(
        &cases,
        "An operation that was marked with `fail` never took effect. (1.12)",
    );
}

#[test]
fn compare_and_set_is_one_step() {
    let cases = [
        ("a:c01t a. b:r1 b.", Linearizable),
        ("a:c12f a. b:r0 b.", Linearizable),
        ("a:c00t a. b:c10f b.", Linearizable),
        ("a:c12t a.", Violation),
        ("a:c01f a.", Violation),
        ("a:c01t b:c02t a. b.", Violation),
        ("a:c01t b:c12t b. a. c:r2 c.", Linearizable),
    ];
    check_verdicts(
        &cases,
        "A compare-and-set writes the new value only if the register holds the expected value, \
         and returns whether it wrote. (1.12)",
    );
}

#[test]
fn keys_are_objects_of_their_own() {
    let cases = [
        ("a:w1 a. b:r0@ b. b:r1 b.", Linearizable),
        ("a:w1 a. a:w2@ a. b:r2@ b. c:r0 c.", Violation),
    ];
    check_verdicts(
        &cases,
        "Each key is a separate register with its own state. (1.12)",
    );

    let history = history("a:r5 a. a:r5@ a. b:w1 b. a:r5@ a.");
    let model = RegisterModel { initial: 5 };
    let actual = kind_of(&LinearizabilityChecker::new(model).check(&history));
    check(
        actual == Linearizable,
        "with `initial` 5: reads of 5 from two keys, and from the second one again after a write \
         to the first",
        &actual,
        "linearizable, because every key starts with the value `initial` (1.12)",
    );
}

/// Generates operations on one register with three values. Half of them are reads.
fn operations() -> impl Strategy<Value = RegisterOp> {
    (0..4_u64, 0..3_u64, 0..3_u64).prop_map(|(kind, value, new)| {
        let key = id("x");
        match kind {
            0 => RegisterOp::Write { key, value },
            1 => RegisterOp::CompareAndSet {
                key,
                expected: value,
                new,
            },
            _ => RegisterOp::Read { key },
        }
    })
}

#[test]
fn verdicts_agree_with_trying_all_orders() {
    testbed::property(
        "linearizability::verdicts_agree_with_trying_all_orders",
        400,
        choices(operations()).prop_map(Drawn),
        |Drawn(choices)| check_against_brute_force(&RegisterModel { initial: 0 }, &choices),
    );
    testbed::property(
        "linearizability::correct_registers",
        200,
        correct_choices(operations()).prop_map(Drawn),
        |Drawn(choices)| check_accepted(&RegisterModel { initial: 1 }, &choices),
    );
}

const STATES: usize = 3;
const OPS: usize = 3;

/// A model whose table holds the next state and the result for each state and operation.
#[derive(Clone)]
struct TableModel(Vec<(usize, bool)>);

impl fmt::Debug for TableModel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let table: Vec<_> = self.0.chunks(OPS).collect();
        write!(
            f,
            "a model whose `init` is 0 and whose `apply` returns {table:?}[state][op]"
        )
    }
}

impl Model for TableModel {
    type State = usize;
    type Op = usize;
    type Ret = bool;

    fn init(&self) -> usize {
        0
    }

    fn apply(&self, state: &usize, op: &usize) -> (usize, bool) {
        self.0[state * OPS + op]
    }
}

#[test]
fn verdicts_agree_for_machines_of_every_kind() {
    let machine = || vec((0..STATES, any::<bool>()), STATES * OPS);
    testbed::property(
        "linearizability::verdicts_agree_for_machines_of_every_kind",
        750,
        (machine(), choices(0..OPS)).prop_map(Drawn),
        |Drawn((machine, choices))| check_against_brute_force(&TableModel(machine), &choices),
    );
    testbed::property(
        "linearizability::correct_machines",
        200,
        (machine(), correct_choices(0..OPS)).prop_map(Drawn),
        |Drawn((machine, choices))| check_accepted(&TableModel(machine), &choices),
    );
}

/// A slow search may run out on a large history. With this budget, it does so in time.
const SMALL_BUDGET: u64 = 30_000;

#[test]
fn verdicts_on_long_histories_are_those_of_the_reference() {
    let mix = Mix {
        keys: 3,
        compare_and_set: true,
        fail: true,
    };
    let calls = move || histories(mix, 600);
    testbed::compare("linearizability::long", 40, calls, |calls| {
        let mut reference = reference_side::Recorder::new();
        let mut submission = submission_side::Recorder::new();
        submission.budget = SMALL_BUDGET;
        match testbed::lockstep(calls, &mut reference, &mut submission) {
            Err(_) if submission.is_undecided => Ok(()),
            result => result,
        }
    });
}

#[test]
fn verdicts_hold_for_many_keys_and_many_operations_at_once() {
    long_chains_are_judged_correctly();
    a_chain_of_open_operations_is_linearizable();
    many_overlapping_reads_are_linearizable();
}

#[derive(Clone, Copy, PartialEq)]
enum Chain {
    Correct,
    /// The read with this number returns a value that was never written.
    WrongRead(u64),
    /// No compare-and-set returns.
    Open,
}

/// Records `count` compare-and-sets on `keys` keys in turn, each followed by a read. Each sets the
/// value that the next one on its key expects, so only one order is possible.
fn record_chain(count: u64, keys: u64, chain: Chain) -> Register {
    // All values are equal in their lower 32 bits, in case the checker truncates them.
    const READ_ERROR: u64 = 1 << 50;
    let value = |number: u64| (number / keys) << 32;

    let history = History::new();
    for number in 0..count {
        let key = (number % keys).to_string();
        let new = value(number + keys);
        let swap = RegisterOp::CompareAndSet {
            key: key.clone(),
            expected: value(number),
            new,
        };
        let swap = history.invoke(number, swap);
        if chain != Chain::Open {
            history.ok(swap, RegisterRet::Swapped(true));
        }

        let read = history.invoke(u64::MAX, RegisterOp::Read { key });
        let is_wrong = chain == Chain::WrongRead(number);
        let result = if is_wrong { new + READ_ERROR } else { new };
        history.ok(read, RegisterRet::Value(result));
    }
    history
}

/// More operations than fit in a `u128` that is used as a set.
const CONCURRENT: u64 = 140;
const CHAIN_RULE: &str =
    "This history is a violation only if a read returned a value that was never written. (1.12)";

fn long_chains_are_judged_correctly() {
    // There are more keys than a `u8` can count, and the wrong read comes late in the history.
    for keys in [270, 1] {
        for (chain, expected) in [
            (Chain::Correct, Linearizable),
            (Chain::WrongRead(439), Violation),
        ] {
            check_eq(
                &format!("540 compare-and-sets on {keys} key(s) in turn, each followed by a read"),
                kind_of(&checker().check(&record_chain(540, keys, chain))),
                expected,
                CHAIN_RULE,
            );
        }
    }
}

/// There is no case with a wrong read, because trying all subsets of the open operations may take
/// too long.
fn a_chain_of_open_operations_is_linearizable() {
    check_eq(
        &format!("{CONCURRENT} open compare-and-sets on one key, each followed by a read"),
        kind_of(&checker().check(&record_chain(CONCURRENT, 1, Chain::Open))),
        Linearizable,
        CHAIN_RULE,
    );
}

fn many_overlapping_reads_are_linearizable() {
    // A script names each client with one letter, and ASCII has too few of them.
    let readers = || ('\u{100}'..).take(CONCURRENT as usize);
    let begin: String = readers().map(|reader| format!("{reader}:r0 ")).collect();
    let end: String = readers().map(|reader| format!("{reader}. ")).collect();
    let actual = with_budget(&format!("{begin}{end}a:w1 a. b:r1 b."), SMALL_BUDGET);
    let has_run_out = actual.verdict == Unknown && actual.calls > SMALL_BUDGET / 2;
    check(
        actual.verdict == Linearizable || has_run_out,
        &format!("the check of {CONCURRENT} overlapping reads of 0, a write, and a read of it"),
        &actual,
        &format!("linearizable, or unknown if the budget of {SMALL_BUDGET} calls runs out (1.12)"),
    );
}
