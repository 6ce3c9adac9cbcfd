//! Criterion "documents": one winner at all replicas, and the values that lost.

use testbed::check_eq;

use super::replicas::agree;
use super::sides::{reference_side, submission_side};
use crate::{AutoCommit, Value};

#[test]
fn documents_agree_with_the_reference() {
    agree::<reference_side::Document, submission_side::Document>("documents");
}

#[test]
fn a_put_stays_until_another_has_seen_it() {
    agree::<reference_side::Puts, submission_side::Puts>("puts");
    new_documents_keep_each_others_puts();
}

fn new_documents_keep_each_others_puts() {
    let (mut here, mut there) = (AutoCommit::new(), AutoCommit::new());
    let keys = || (0..1_100).map(|key| key.to_string());
    for key in keys() {
        here.put(&key, Value::Int(1))
            .expect("`put` should always succeed");
        there
            .put(&key, Value::Int(2))
            .expect("`put` should always succeed");
    }

    here.merge(&there);
    check_eq(
        "two documents from `new` each put a value under the same 1,100 keys, and are merged: the \
         number of keys that have both values",
        keys().filter(|key| here.get_all(key).len() == 2).count(),
        1_100,
        "`new` must give each document an actor with a new random name. A merge must keep \
         concurrent puts. (1.10)",
    );
}
