use super::{DEEPEST, TokeniseError, tokenise};

/// Ways to nest with each link one level, all of which the compiler's grammar knows: what comes
/// first, what is repeated, what stands inside, what closes each level, and what comes last.
pub(crate) const FORMS: &[[&str; 5]] = &[
    ["fn f() { ", "(", "1", ")", " }"],
    ["fn f() { ", "{", "1", "}", " }"],
    ["fn f() { ", "[", "1", "]", " }"],
    ["fn f() { ", "!", "x", "", " }"],
    ["fn f() { ", "- ", "x", "", " }"],
    ["fn f() { ", "&&", "x", "", " }"],
    ["fn f() { ", "x + ", "1", "", " }"],
    ["fn f() { ", "x = ", "1", "", " }"],
    ["fn f() { ", "return ", "1", "", " }"],
    ["fn f() { ", "1 + f::<u8, u8>() + ", "1", "", " }"],
    ["fn f() { x", ".m()", "", "", " }"],
    ["fn f() { x", ".m(1, 2)", "", "", " }"],
    ["fn f() { x", "(1, 2)", "", "", " }"],
    ["fn f() { x", "?", "", "", " }"],
    ["fn f() { x", " as u8", "", "", " }"],
    ["fn f() { ", "if x { 1 } else ", "{ 1 }", "", " }"],
    ["fn f() { ", "if x { a(); } else ", "{ 1 }", "", " }"],
    ["fn f() { ", "if ", "x", " { 1 }", " }"],
    ["fn f() { ", "match ", "x", " { _ => 1 }", " }"],
    ["fn f() { ", "for S { a, b } in ", "x", " { }", " }"],
    ["fn f() { ", "if let S { a, b } = ", "x", " { }", " }"],
    ["fn f() { ", "|| ", "1", "", " }"],
    ["fn f() { ", "|a, b| ", "1", "", " }"],
    ["fn f() { ", "|a, b| - - ", "1", "", " }"],
    ["fn f() { ", "move |a: A<u8, u8>, b| ", "1", "", " }"],
    ["fn f() { ", "break 'a |a, b| ", "1", "", " }"],
    ["fn f() { ", "match x { _ => ", "1", " }", " }"],
    ["fn f() { ", "async { ", "1", " }", " }"],
    ["fn f() { ", "fn g() { ", "1", " }", " }"],
    ["type T = ", "A<", "u8", ">", ";"],
    ["type T = ", "A<u8, ", "u8", ">", ";"],
    ["type T = ", "A<fn(u8) -> u8, ", "u8", ">", ";"],
    ["type T = ", "&", "u8", "", ";"],
    ["type T = ", "*const ", "u8", "", ";"],
    ["type T = ", "fn() -> ", "u8", "", ";"],
    ["type T = ", "for<'a, 'b> fn(u8, u8) -> ", "u8", "", ";"],
    ["type T = ", "impl A<u8, B = ", "u8", ">", ";"],
    ["use ", "a::", "b", "", ";"],
    ["fn f(", "a @ ", "b", "", ": u8) {}"],
    ["macro_rules! m { () => { ", "(", "1", ")", " } }"],
    ["m! { ", "[", "1", "]", " }"],
    ["#[a(", "(", "1", ")", ")] fn f() {}"],
];

/// Ways to branch, each of which counts many levels.
pub(crate) const BRANCHING_FORMS: &[[&str; 5]] = &[
    ["use ", "a::{b, ", "b", "}", ";"],
    ["use ", "a::", "{b, b}", "", ";"],
    ["m! { ", "a::", "{b, b}", "", " }"],
    ["", "mod a { ", "", "}", ""],
];

/// Returns code in which `open` and `close` are nested `links` times.
pub(crate) fn nested([before, open, inside, close, after]: &[&str; 5], links: usize) -> String {
    let (open, close) = (open.repeat(links), close.repeat(links));
    format!("{before}{open}{inside}{close}{after}")
}

/// The deepest text of a form that is still parsed.
pub(crate) fn deepest(form: &[&str; 5]) -> String {
    let mut parsed = 0;
    let mut refused = DEEPEST + 1;
    while refused - parsed > 1 {
        let links = (parsed + refused) / 2;
        if is_too_deep(&nested(form, links)) {
            refused = links;
        } else {
            parsed = links;
        }
    }
    nested(form, parsed)
}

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
