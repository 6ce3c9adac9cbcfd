//! Criterion "linearizability".

use std::fmt;

use testbed::strategy::{Strategy, any, vec};

use super::orders::{Drawn, agrees, choices};
use super::recorded::{Mix, histories, reference_side, submission_side};
use super::script::VerdictKind::{self, Linearizable, Violation};
use super::script::{SHORTHAND, checker, history, kind_of};
use super::{check, id};
use crate::{History, LinearizabilityChecker, Model, RegisterModel, RegisterOp, RegisterRet};

/// Scripts with their verdicts.
fn judge(cases: &[(&str, VerdictKind)], rule: &str) {
    for (script, want) in cases {
        let verdict = kind_of(&checker().check(&history(script)));
        let done = format!("the history [{script}] ({SHORTHAND})");
        check(
            verdict == *want,
            &done,
            &verdict,
            &format!("{want}. {rule}"),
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
    judge(
        &cases,
        "If operation A returned before operation B was invoked, the checker must place A before B. (1.12)",
    );
    let many = "a:w1 a. a:w2 a. ".repeat(60);
    let cases = [
        (format!("{many}b:r2 b."), Linearizable),
        (format!("{many}b:r1 b."), Violation),
    ];
    judge(
        &cases
            .each_ref()
            .map(|(script, want)| (script.as_str(), *want)),
        "A read that returns an overwritten value is a violation, however many operations came before it. (1.12)",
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
    judge(
        &cases,
        "Concurrent operations may take effect in any order, but all clients must see the same order. (1.12)",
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
    judge(
        &cases,
        "An operation that never returned may or may not take effect. If it does, it takes effect once, at any \
         time after its invocation. (1.12)",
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
    judge(
        &cases,
        "An operation that never returned can take effect only once. If two such operations could explain a \
         result, the search must try both, because a later result may need the other one. (1.12)",
    );
}

#[test]
fn what_failed_did_not_happen() {
    let cases = [
        ("a:w1 a! b:r0 b.", Linearizable),
        ("a:w1 b:r1 b. a!", Violation),
    ];
    judge(
        &cases,
        "An operation that was marked with `fail` never took effect. (1.12)",
    );
}

#[test]
fn compare_and_set_is_one_step() {
    let cases = [
        ("a:c01t a. b:r1 b.", Linearizable),
        ("a:c12f a. b:r0 b.", Linearizable),
        ("a:c12t a.", Violation),
        ("a:c01f a.", Violation),
        ("a:c01t b:c02t a. b.", Violation),
        ("a:c01t b:c12t b. a. c:r2 c.", Linearizable),
    ];
    judge(
        &cases,
        "A compare-and-set writes the new value only if the register holds the expected value, and returns \
         whether it wrote. (1.12)",
    );
}

#[test]
fn keys_are_objects_of_their_own() {
    let cases = [
        ("a:w1 a. b:r0@ b. b:r1 b.", Linearizable),
        ("a:w1 a. a:w2@ a. b:r2@ b. c:r0 c.", Violation),
    ];
    judge(
        &cases,
        "Each key is a separate register with its own state. (1.12)",
    );
    let history = history("a:r5 a. a:r5@ a. b:w1 b. a:r5@ a.");
    let model = RegisterModel { initial: 5 };
    let came = kind_of(&LinearizabilityChecker::new(model).check(&history));
    check(
        came == Linearizable,
        "with `initial` 5: reads of 5 from two keys, and from the second one again after a write to the first",
        &came,
        "linearizable, because every key starts with the value `initial` (1.12)",
    );
}

/// An operation of a register, from numbers.
fn operation((kind, one, two): (u64, u64, u64)) -> RegisterOp {
    let key = id("x");
    match kind {
        0 => RegisterOp::Write { key, value: one },
        1 => RegisterOp::CompareAndSet {
            key,
            expected: one,
            new: two,
        },
        _ => RegisterOp::Read { key },
    }
}

#[test]
fn verdicts_agree_with_trying_all_orders() {
    let operations = (0..4_u64, 0..3_u64, 0..3_u64).prop_map(operation);
    testbed::property(
        "linearizability::verdicts_agree_with_trying_all_orders",
        400,
        choices(operations).prop_map(Drawn),
        |Drawn(choices)| agrees(&RegisterModel { initial: 0 }, &choices),
    );
}

/// A machine of three states: what each of three operations makes of each of them, and answers.
#[derive(Clone)]
struct Machine(Vec<(usize, bool)>);

impl fmt::Debug for Machine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let table: Vec<_> = self.0.chunks(3).collect();
        write!(
            f,
            "a model whose `init` is 0 and whose `apply` returns {table:?}[state][op]"
        )
    }
}

impl Model for Machine {
    type State = usize;
    type Op = usize;
    type Ret = bool;

    fn init(&self) -> usize {
        0
    }

    fn apply(&self, state: &usize, op: &usize) -> (usize, bool) {
        self.0[state * 3 + op]
    }
}

#[test]
fn verdicts_agree_for_machines_of_every_kind() {
    let machine = vec((0..3_usize, any::<bool>()), 9);
    testbed::property(
        "linearizability::verdicts_agree_for_machines_of_every_kind",
        750,
        (machine, choices(0..3_usize)).prop_map(Drawn),
        |Drawn((machine, choices))| agrees(&Machine(machine), &choices),
    );
}

#[test]
fn verdicts_on_long_histories_are_those_of_the_reference() {
    let mix = Mix {
        keys: 3,
        compare_and_set: true,
        fail: true,
    };
    testbed::compare_sides!(
        "linearizability::long",
        40,
        move || histories(mix, 600),
        Recorder::new()
    );
}

#[test]
fn verdicts_hold_for_many_keys_and_many_operations_at_once() {
    for (what, keys, returns) in [
        ("in turn to 270 keys", 270, true),
        ("in turn to one key", 1, true),
        ("to one key, all open", 1, false),
    ] {
        let count = if returns { 540 } else { 140 };
        let key = |number: u64| (number % keys).to_string();
        for (wrong_by, want) in [(0, Linearizable), (1 << 50, Violation)] {
            let history = History::new();
            // Each sets the value that the next one of its key expects, so there is only one order.
            let value = |number: u64| (number / keys) << 32;
            for number in 0..count {
                let swap = RegisterOp::CompareAndSet {
                    key: key(number),
                    expected: value(number),
                    new: value(number + keys),
                };
                let swap = history.invoke(number, swap);
                if returns {
                    history.ok(swap, RegisterRet::Swapped(true));
                }
                // Trying all subsets of the open operations may take too long, so these have no wrong read.
                let error = if returns && number == count - 101 {
                    wrong_by
                } else {
                    0
                };
                let read = history.invoke(u64::MAX, RegisterOp::Read { key: key(number) });
                history.ok(read, RegisterRet::Value(value(number + keys) + error));
            }
            let want = if returns { want } else { Linearizable };
            let came = kind_of(&checker().check(&history));
            check(
                came == want,
                &format!("{count} compare-and-sets {what}, each followed by a read"),
                &came,
                &format!(
                    "{want}, because this history is a violation only if a read returned a value that was never \
                     written (1.12)"
                ),
            );
        }
    }
    let readers = || (0..140).filter_map(|number| char::from_u32(0x100 + number));
    let begin: String = readers().map(|reader| format!("{reader}:r0 ")).collect();
    let end: String = readers().map(|reader| format!("{reader}. ")).collect();
    judge(
        &[(&format!("{begin}{end}a:w1 a. b:r1 b."), Linearizable)],
        "The checker must handle any number of overlapping operations. (1.12)",
    );
}
