use super::forms::{BRANCHING_FORMS, FORMS, nested};
use super::{DEEPEST, TokeniseError, tokenise};

fn is_too_deep(text: &str) -> bool {
    match tokenise(text) {
        Ok(_) => false,
        Err(TokeniseError::TooDeep(_)) => true,
        Err(TokeniseError::Invalid(error)) => panic!("invalid tokens: {error}"),
    }
}

#[test]
fn every_form_of_nesting_is_counted_link_by_link() {
    for form in FORMS {
        assert!(is_too_deep(&nested(form, DEEPEST + 1)), "{form:?}");
        assert!(!is_too_deep(&nested(form, DEEPEST / 20)), "{form:?}");
    }
    for form in BRANCHING_FORMS {
        assert!(is_too_deep(&nested(form, 30)), "{form:?}");
        assert!(!is_too_deep(&nested(form, 15)), "{form:?}");
    }
}

#[test]
fn the_place_is_where_it_gets_too_deep() {
    let text = format!(
        "fn a() {{}}\nfn b() {{\n{}1{} }}",
        "(".repeat(5_000),
        ")".repeat(5_000)
    );
    let Err(TokeniseError::TooDeep(place)) = tokenise(&text) else {
        panic!("expected the text to be too deep");
    };
    assert_eq!(place.start().line, 3);
}

/// What people and their tools write in thousands, none of it inside another.
#[test]
fn what_stands_side_by_side_is_not_nested() {
    let repeated = [
        "fn f(a: &[u8], b: u8) -> Option<u8> { a.first().copied() }\n",
        "#[derive(Debug)] pub(crate) struct S(u8, A<u8, u8>);\n",
        "impl<T: Clone + Send> A<T> for B { type C = Vec<T>; }\n",
        "/// Documented.\n#[must_use]\npub fn f() -> u8 { 1 }\n",
        "const A: u64 = 1 << 7 | 3;\n",
        "use a::b::{c, d};\n",
    ];
    for item in repeated {
        assert!(!is_too_deep(&item.repeat(2 * DEEPEST)), "{item}");
    }
    let inside = [
        ("[", "(\"a\", -1, A::B | A::C),", "]"),
        ("[", "-1.5 + 2.0, ", "]"),
        ("{", "a.b(&c)?; *d += 1;", "}"),
        ("{", "if a < b { c } ", "}"),
        ("match x {", "A::B(c) if c > 1 => c + 1, ", "}"),
        ("match x {", "(A::B, Some(_)) => {} ", "}"),
        ("match x {", "'a'..='z' | '_' => { 1 } ", "}"),
        ("S {", "a: B::<u8, u8>::new(), ", "}"),
    ];
    for (open, part, close) in inside {
        let text = format!("fn f() {{ {open}{}{close} }}", part.repeat(2 * DEEPEST));
        assert!(!is_too_deep(&text), "{part}");
    }
}
