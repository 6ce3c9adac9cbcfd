//! A recording that an author made with release 0.6.0 still opens.

use spacetime::story::Finding;

#[test]
fn a_broken_guarantee_that_was_stored_as_text_gets_its_fields() {
    let stored = r#"{"broken":"a term has one leader. Here, term 2 has two."}"#;
    let expected = Finding::Broken {
        guarantee: "a term has one leader".to_owned(),
        details: "term 2 has two".to_owned(),
    };
    for json in [stored, &serde_json::to_string(&expected).unwrap()] {
        assert_eq!(serde_json::from_str::<Finding>(json).unwrap(), expected);
    }
}
