//! Function pointer types and `for<…>`: the ordinary forms, and those that can extend a lifetime.

use super::{check, check_each, refusals, rules};

#[test]
fn pointers_that_hide_no_lifetime_are_accepted() {
    let texts = [
        "type F = fn(u8) -> u8; struct S { f: Vec<fn()> }",
        "struct S<T>(PhantomData<fn() -> T>);",
        "struct Key([u8; 20]); fn f() { let valid: fn(&Key, &[u8]) -> bool = g; }",
        "use std::cmp::Ordering; type Id = String; const F: fn(&Id, &Id) -> Ordering = g;",
        "mod key { pub enum Key {} } use key::Key; type F = fn(Option<&crate::key::Key>) -> Key;",
        "enum Error {} type Result<T, E = Error> = std::result::Result<T, E>; \
         type F = fn(&str) -> Result<u8>;",
        "struct Node; impl Node { fn on(&mut self, step: fn(&mut Self, u64) -> &'static str) {} }",
        "type F = fn(&str) -> Box<dyn std::error::Error + Send>;",
        "macro_rules! m { ($n:ident) => { $n + 1 } } type F = fn(u64, u64) -> bool;",
        "macro_rules! m { ($($a:tt)*) => { eprintln!($($a)*) } } type F = fn(&[u8]) -> Vec<u8>; \
         fn f(e: E) { m!(\"{}\", e.r#type as u8) }",
        "use std::collections::*; type F = fn(u8); fn f() { vec![Vec::<u8>::new()]; }",
    ];
    check_each(&[], &texts);
}

#[test]
fn pointers_that_show_a_lifetime_are_refused() {
    let texts = [
        "type F = fn(&'static &'static (), &str);",
        "type F<'a> = fn(&'a str) -> &'static str;",
        "type F = fn(&str) -> &&str;",
        "type F = fn(&str) -> &dyn Any;",
        "fn f() { let f: fn(_, &str) = g; }",
        "type F = fn() -> fn(&'static &'static (), &str);",
    ];
    check_each(&["fn-pointer"], &texts);
    check(
        "fn f<'b, T>() { let f: for<'x> fn(_, &'x T) -> &'b T = g; }",
        &["for-lifetimes", "fn-pointer"],
    );
}

#[test]
fn pointers_whose_names_may_hide_a_lifetime_are_refused() {
    let declarations = [
        "type Key = &'static &'static ();",
        "type Key = (A,); type A = B; type B = &'static &'static ();",
        "type Key<T = &'static &'static ()> = T;",
        "struct Key<'a: 'static>(&'a ());",
        "struct Wrap<T: 'static>(T); type Key = Wrap<&'static ()>;",
        "struct Key; fn f<Key>() {}",
        "struct Key; mod m { type r#Key = &'static &'static (); }",
        "struct Key; mod m { use super::Other as Key; }",
        "struct Key; mod m { use std::fmt; use fmt::Key; }",
        "struct Key; mod m { use std::fmt::*; }",
        "struct Key; macro_rules! m { ($n:ident) => { type $n = &'static &'static (); } }",
        "struct Key; fn g<'b>(_: <&'static &'b () as Trait>::Out, _: &'b [u8]) {}",
        "struct Key; trait Trait { type Out<T: 'static>; }",
        "use serde_json::Key;",
        "macro_rules! m { ($($a:tt)*) => { print!($($a)*) } } m!({ type Key = &'static (); });",
        // Each of these assembles `<A as B>::Out`.
        "struct Key; macro_rules! m { ($($a:tt)*) => { n!($($a)* ::Out) } } m!(<A as B>);",
        "struct Key; macro_rules! m { ($($a:tt)*) => { n!(<A as B> $($a)*) } } m!(::Out);",
        "struct Key; macro_rules! m { ($($a:tt),*) => { n!($($a)*) } } m!(<, A, as, B, >, ::, Out);",
        "struct Key; macro_rules! m { ($([$($a:tt)*])*) => { n!($($($a)*)*) } } m!([<A as B>] [::Out]);",
        "struct Key; macro_rules! m { ($($a:tt)*) => { n!(x $(, $($a)*)? ::Out) } } m!(<A as B>);",
    ];
    for declaration in declarations {
        let text = format!("{declaration} type F = fn(&Key, &[u8]) -> bool;");
        check(&text, &["fn-pointer"]);
    }
    let texts = [
        "fn f<A, B>(f: fn(A) -> B) {}",
        "impl<T> Trait for T { fn f(g: fn(Self, &str)) {} }",
        "fn f<T: Trait>(g: fn(T::String, &str)) {}",
        "struct Vec<T: 'static>(T); type F = fn(Vec<&()>, &str);",
        "macro_rules! m { ($x:ty) => { fn($x) } }",
    ];
    check_each(&["fn-pointer"], &texts);
}

#[test]
fn a_refusal_points_to_the_line_that_casts_doubt_on_a_harmless_type() {
    for cause in [
        "macro_rules! id { ($n:ident) => { struct $n(u64); } }",
        "mod m { use std::fmt::*; }",
        "fn f<Key>() {}",
        "fn f(_: <A as B>::Out) {}",
    ] {
        let text = format!("struct Key;\n{cause}\ntype F = fn(&Key);\ntype G = fn(Key);");
        let found = refusals(&text, &rules());
        let lines: Vec<usize> = found.iter().map(|refusal| refusal.line).collect();
        assert_eq!(lines, [2], "{found:#?}");
        assert!(found[0].reason.contains("src/lib.rs:3"), "{found:#?}");
    }
}

#[test]
fn a_binder_is_accepted_only_if_the_bound_can_be_written_without_it() {
    let accepted = [
        "fn f(g: Box<dyn for<'a> Fn(&'a u8)>) {}",
        "fn f<G: for<'a> FnMut(&'a mut Node, u8) -> BoxFuture<'a, u8>>(g: G) {}",
        "fn f<G: for<'a> FnOnce(Key<'a>) -> u8>(g: G) {}",
        "use serde::Deserialize; fn f<T: for<'de> Deserialize<'de>>() {}",
        "use serde::*; m!(struct S;); fn f<T>() where for<'de> T: Clone + Deserialize<'de> {}",
        "#[serde(bound = \"T: for<'a> serde::Deserialize<'a>\")] struct S<T>(T);",
    ];
    check_each(&[], &accepted);
    let refused = [
        "fn f(g: &dyn for<'a, 'b> Fn(&'a &'b (), &'b u8) -> &'a u8) {}",
        "fn f(g: &dyn for<'b> Fn(&'static &'b (), &'b u8)) {}",
        "fn f(g: &dyn for<'a> Fn(&'a Witness, &u8) -> &'a u8) {}",
        "fn f(g: &dyn for<'a> Fn(Key<'a>, &u8) -> &'a u8) {}",
        "fn f(g: &dyn for<'a> Fn(twice!('a))) {}",
        "fn f<T: for<'a> Subtrait<'a, 'static>>() {}",
        "trait Deserialize<'a> {} fn f<T: for<'de> Deserialize<'de>>() {}",
        "m!(trait); fn f<T: for<'de> Deserialize<'de>>() {}",
        "m!(trait); #[serde(bound = \"T: for<'a> Deserialize<'a>\")] struct S<T>(T);",
        "fn f<G>(g: G) where for<'a> &'a G: Fn(&'a u8) {}",
        "fn f<T>() where for<'a> T: Deserialize<'a> + Subtrait<'a, 'static> {}",
    ];
    check_each(&["for-lifetimes"], &refused);
}
