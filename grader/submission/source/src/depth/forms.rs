//! Ways to nest code. The tests of `source-checks` include this file too.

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
