//! Documents with concurrent puts.

use crate::{AutoCommit, Value};

/// Section 1.10.
#[test_kit::test]
fn both_documents_pick_the_same_winner() {
    let [mut laptop, mut phone] = [("laptop", 6), ("phone", 4)].map(|(actor, guests)| {
        let mut document = AutoCommit::with_actor(actor);
        document
            .put("guests", Value::Int(guests))
            .expect("a put should always succeed");
        document
    });
    let before = phone.clone();
    phone.merge(&laptop);
    laptop.merge(&before);
    for (name, document) in [("laptop", laptop), ("phone", phone)] {
        assert_eq!(
            document.get("guests"),
            Some(&Value::Int(4)),
            "at the {name}, the phone's put should win: the counters are equal, and its actor has \
             the greater name"
        );
        assert_eq!(
            document.get_all("guests"),
            [&Value::Int(4), &Value::Int(6)],
            "the {name} should keep both puts, with the winner first"
        );
    }
}
