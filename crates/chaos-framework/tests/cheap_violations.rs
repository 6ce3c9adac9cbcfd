//! The reference finds a cheap violation before it spends its budget on a hard key. The handout
//! does not ask for that, so no hidden test checks it.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use chaos_framework::{
    History, LinearizabilityChecker, Model, RegisterModel, RegisterOp, RegisterRet, Verdict,
};

/// A register that counts how often it is applied.
struct Counting(Arc<AtomicU64>);

impl Model for Counting {
    type State = u64;
    type Op = RegisterOp;
    type Ret = RegisterRet;

    fn init(&self) -> u64 {
        0
    }

    fn apply(&self, state: &u64, op: &RegisterOp) -> (u64, RegisterRet) {
        self.0.fetch_add(1, Ordering::SeqCst);
        RegisterModel { initial: 0 }.apply(state, op)
    }

    fn key(&self, op: &RegisterOp) -> String {
        RegisterModel { initial: 0 }.key(op)
    }
}

/// Records a read of a value that was never written, and returns its number.
fn impossible_read(history: &History<RegisterOp, RegisterRet>, key: &str) -> usize {
    let key = key.to_owned();
    let read = history.invoke(99, RegisterOp::Read { key });
    history.ok(read, RegisterRet::Value(99));
    read
}

#[test]
fn a_cheap_violation_does_not_wait_for_a_hard_key() {
    for (hard, easy) in [("x", "y"), ("y", "x")] {
        let history = History::new();
        let write = |value| {
            let key = hard.to_owned();
            history.invoke(value, RegisterOp::Write { key, value })
        };
        // 24 writes at once have more orders than any budget.
        let writes: Vec<usize> = (1..=24).map(write).collect();
        for write in writes {
            history.ok(write, RegisterRet::Written);
        }
        let reads = [hard, easy].map(|key| impossible_read(&history, key));

        let calls = Arc::new(AtomicU64::new(0));
        let checker = LinearizabilityChecker::new(Counting(Arc::clone(&calls)));
        let verdict = checker.with_budget(30_000).check(&history);

        let found =
            matches!(&verdict, Verdict::Violation { operation, .. } if reads.contains(operation));
        assert!(found, "hard key {hard}: {verdict:?}");
        let calls = calls.load(Ordering::SeqCst);
        assert!(calls <= 3_000, "hard key {hard}: {calls} calls of apply");
    }
}
